import type { Peer } from '../../../network/handler.ts'
import type { FetchWatch } from '../../diagnostics/watch/fetch-watch.ts'
import type { WatchedConnection } from '../../diagnostics/watch/watched-connection.ts'

/** Time in ms after which a member that sends no heartbeat is overdue: Kafka's default session timeout. */
export const SESSION_TIMEOUT_MS = 45_000

/** A removed member that has not rejoined. Times without a unit are those of {@link FetchWatch}. */
export interface Absentee {
  readonly groupId: string
  memberId: string
  readonly clientId: string
  /** Whether it may send Fetch requests with obsolete offsets. */
  hasPosition: boolean
  /** Whether it was its group's only member, and no other has joined. */
  isAlone: boolean
  /** Whether it requested its committed offsets before its first fetch. */
  readonly requestsOffsets: boolean
  /** Empty if they are unknown, as during a rebalance. */
  readonly topics: ReadonlySet<string>
  /** Its connections to the coordinator. */
  readonly connections: Set<WatchedConnection>
  /** The connections on which a fetch has been failed; undefined once a client with its id has begun to join. */
  failedPeers: Set<Peer> | undefined
  /** The connections from whose latest fetch its topics were withheld. */
  readonly withheldPeers: Set<Peer>
  readonly removedAt: number
  /** When a new member with its client id joined. Later connections are taken to be that member's. */
  newcomerAt: number
  deadlineMs: number
  /** Its id once it is in the group again. Fetches from its old position can still be in flight. */
  newMemberId?: string
}

/**
 * - `expected`: it has time left to rejoin, and its fetches are fenced.
 * - `overdue`: it is late, but connected. Its handler may be running.
 * - `reconnecting`: it has closed its connection to the coordinator, but not the one on which it fetches.
 * - `lost`: it has not rejoined in time, although nothing shows that it has exited.
 * - `gone`: it has closed its connections.
 */
export type AbsenceState = 'expected' | 'overdue' | 'reconnecting' | 'lost' | 'gone'

export interface Absence extends Pick<Absentee, 'groupId' | 'topics'> {
  readonly state: AbsenceState
}

export const isConnected = ({ connections }: Absentee): boolean =>
  [...connections].some(({ closedAt }) => closedAt === undefined)

/** A member that only the broker has disconnected will reconnect. */
export const hasDisconnected = (member: Absentee): boolean =>
  !isConnected(member) &&
  [...member.connections].some(({ peer }) => peer.clientClosedMs !== undefined)

export const hasExpired = ({ deadlineMs }: Absentee, nowMs: number): boolean =>
  nowMs >= deadlineMs + SESSION_TIMEOUT_MS

export function stateOf(member: Absentee, watch: FetchWatch, nowMs: number): AbsenceState {
  if (hasDisconnected(member)) {
    if (!hasReader(member, watch)) return 'gone'
    return hasExpired(member, nowMs) ? 'lost' : 'reconnecting'
  }
  if (nowMs < member.deadlineMs) return 'expected'
  return isConnected(member) && !hasExpired(member, nowMs) ? 'overdue' : 'lost'
}

/** Whether more connections can fetch for a disconnected member than the connected members account for. */
function hasReader(member: Absentee, watch: FetchWatch): boolean {
  const own = [...member.connections]
  const lastAt = Math.max(...own.map((each) => each.lastAt))
  // The remaining readers are probably those of the other groups.
  if (watch.clientIds.hasLostSharedReader(member.clientId, lastAt)) return false
  const closedAt = Math.max(...own.map((each) => each.closedAt!))
  const open = watch.connections.filter(({ isOpen }) => isOpen)
  const readers = open
    .filter(({ hasFetched, members }) => hasFetched && members.size === 0)
    .filter(
      (each) =>
        watch.mayFetchFor(each, member) && !(each.isSurplus && each.clientId === member.clientId),
    )
  const readsItsTopics = ({ fetches }: WatchedConnection): boolean =>
    fetches.positions.some(({ topic }) =>
      member.topics.has(watch.options.topicName(topic) ?? topic),
    )
  const earlier = readers.filter(({ firstSeen }) => firstSeen <= closedAt)
  return earlier.filter(readsItsTopics).some((reader) => {
    const owners = open
      .filter(({ hasFetched, broker }) => !hasFetched || broker !== reader.broker)
      .filter(({ assigned }) => assigned.size === 0 || reader.serves(assigned))
      .flatMap(({ members }) => [...members.values()])
      .filter((each) => watch.mayFetchFor(reader, each))
    const count = watch.parallelReaders(reader).filter((each) => readers.includes(each)).length
    const memberIds = new Set(owners.map(({ memberId }) => memberId))
    return count > memberIds.size + simpleOwners(reader, member, watch).size
  })
}

/** Returns the other groups whose consumers, after `assign()`, may use a reader's client id as their second one. */
function simpleOwners(
  reader: WatchedConnection,
  member: Absentee,
  watch: FetchWatch,
): ReadonlySet<string> {
  const groupIds = new Set<string>()
  for (const {
    isOpen,
    members,
    clientId,
    offsetsGroupId: groupId,
    assigned,
  } of watch.connections) {
    if (!isOpen || members.size > 0 || groupId === undefined || groupId === member.groupId) continue
    if (
      reader.serves(assigned) &&
      watch.clientIds.isSecondId(reader.clientId, { groupId, clientId })
    )
      groupIds.add(groupId)
  }
  return groupIds
}
