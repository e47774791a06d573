import type { Peer } from '../../../network/handler.ts'
import { ZERO_UUID } from '../../../protocol/codec/index.ts'
import type { OffsetFetchRequest } from '../../../protocol/schema/offset-fetch.ts'
import {
  type Candidate,
  type FetchingConnection,
  mayBelongTo,
  type Opening,
} from '../attribution.ts'
import type { FetchPosition } from '../history/fetch-position.ts'
import type { FetchTracker } from '../history/fetch-tracker.ts'

/** A partition, whose topic Fetch requests identify by name or by id. */
export interface WatchedPartition {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
}

/** A request count, and the monotonic time at which it was reached. */
export interface Moment {
  readonly at: number
  readonly atMs: number
}

/** A request to join a group. */
export interface Joining {
  readonly groupId: string
  /** Empty until the coordinator has assigned one. */
  readonly memberId: string
  /** Empty if they are unknown. */
  readonly topics: readonly string[]
  readonly isClassic: boolean
}

/** @param topic a name or an id */
export const partitionKey = ({ topic, partition }: Omit<WatchedPartition, 'topicId'>): string =>
  `${topic}/${partition}`

/** One connection's group requests, and its fetches. Times are request counts, not clock times. */
export class WatchedConnection implements FetchingConnection, Opening {
  readonly groupIds = new Set<string>()
  readonly memberIds = new Set<string>()
  /** Its current member of each group. */
  readonly members = new Map<string, Candidate>()
  /** When each partition's committed offset was first requested, as a member does for its assignment. */
  readonly assigned = new Map<string, number>()
  /** Whether a member has joined on this connection, instead of only sending heartbeats. */
  hasJoined = false
  firstMemberAt: number | undefined
  lastAt = 0
  /** Whether a JoinGroup request still lacks its SyncGroup request. */
  isJoining = false
  /** The group whose offsets it last requested. */
  offsetsGroupId: string | undefined
  offsetsRequestedAt = -1
  latestJoin: Joining | undefined
  /** Whether its member has left the group since that join. */
  hasLeft = false
  hasFetched = false
  openedFor: string | undefined
  isSurplus = false
  /** When its member last completed a rejoin after a reset. */
  rejoined: Moment = { at: 0, atMs: 0 }
  closedAt: number | undefined
  readonly peer: Peer
  readonly broker: number
  readonly clientId: string
  readonly firstSeen: number
  readonly fetches: FetchTracker

  /** @param clientId empty for a null id, as in the description of a group */
  constructor(
    peer: Peer,
    broker: number,
    clientId: string,
    firstSeen: number,
    fetches: FetchTracker,
  ) {
    this.peer = peer
    this.broker = broker
    this.clientId = clientId
    this.firstSeen = firstSeen
    this.fetches = fetches
  }

  get isOpen(): boolean {
    return this.closedAt === undefined && !this.peer.hasEnded
  }

  get partitions(): ReadonlySet<string> {
    return new Set(this.fetches.positions.filter(({ isFetched }) => isFetched).map(partitionKey))
  }

  positionIn({ topic, topicId, partition }: WatchedPartition): FetchPosition | undefined {
    return this.fetches.position(this.fetches.usesTopicIds ? topicId : topic, partition)
  }

  /** Returns when it first requested a partition's committed offset, or infinity. */
  assignedAt({ topic, topicId, partition }: WatchedPartition): number {
    const times = [topic, topicId].map((each) =>
      this.assigned.get(partitionKey({ topic: each, partition })),
    )
    return Math.min(...times.map((at) => at ?? Infinity))
  }

  /**
   * Whether its consumer would use this connection for any of the partitions. Clients that name topics by id fetch
   * all partitions of a broker on one connection.
   */
  serves(partitions: Pick<ReadonlySet<string>, 'has'>): boolean {
    const { usesTopicIds, positions } = this.fetches
    return usesTopicIds || positions.some((each) => partitions.has(partitionKey(each)))
  }

  /** Whether it may fetch for the member that uses another connection to its coordinator. */
  mayServe({ members, assigned }: WatchedConnection): boolean {
    return (
      [...members.values()].some((member) => mayBelongTo(this, member)) && this.serves(assigned)
    )
  }

  offsetFetch({ groupId, topics, groups }: OffsetFetchRequest, now: number): void {
    this.offsetsRequestedAt = now
    this.offsetsGroupId = groups[0]?.groupId ?? groupId
    for (const each of [...(topics ?? []), ...groups.flatMap((group) => group.topics ?? [])]) {
      const topic = 'topicId' in each && each.topicId !== ZERO_UUID ? `${each.topicId}` : each.name
      for (const partition of each.partitionIndexes) {
        const key = partitionKey({ topic, partition })
        this.assigned.getOrInsert(key, now)
      }
    }
  }

  /** Takes over the assignments of the same consumer's earlier connection. */
  continueFrom({ assigned }: WatchedConnection): void {
    for (const [key, at] of assigned)
      this.assigned.set(key, Math.min(at, this.assigned.get(key) ?? at))
  }

  beginJoin(join: Joining): void {
    this.latestJoin = join
    this.isJoining = join.isClassic
    this.hasLeft = false
  }

  addMember(groupId: string, memberId: string): void {
    this.groupIds.add(groupId)
    this.memberIds.add(memberId)
    if (this.members.get(groupId)?.memberId === memberId) return
    this.members.set(groupId, { groupId, memberId, clientId: this.clientId })
  }
}
