import { partitionName } from '../../../../protocol/topic-partition.ts'
import type { CaptureWindow, Exchange } from '../../../capture/exchange.ts'
import { FetchSessions } from '../../../capture/explain/story/fetch-sessions.ts'
import {
  type AssignedMember,
  type FetchingConnection,
  MEMBERSHIP_APIS,
  mayBelongTo,
  possibleSenders,
} from '../../attribution.ts'
import type { GroupDetail } from './group-detail.ts'
import { isReadable, memberIdOf } from './group-exchanges.ts'

const GROUP_APIS: ReadonlySet<string> = new Set([...MEMBERSHIP_APIS, 'OffsetCommit', 'OffsetFetch'])
/** Number of a connection's latest requests that are decoded to attribute it. */
const MAX_DECODED = 50

export interface CapturedReader extends FetchingConnection {
  /** Oldest first. */
  readonly fetches: readonly Exchange[]
}

export const assignedMembers = ({ groupId, members }: GroupDetail): AssignedMember[] =>
  members.map(({ memberId, clientId, assignment }) => {
    const names = assignment.flatMap(({ topic, partitions }) =>
      partitions.map((partition) => partitionName({ topic, partition })),
    )
    return { groupId, memberId, clientId, partitions: new Set(names) }
  })

/** Recently captured exchanges, indexed by group and connection. */
export class GroupTraffic {
  /** Time since which no request is missing. */
  readonly completeSinceMs: number
  readonly nowMs: number
  /** The connections that have fetched. */
  readonly readers: readonly CapturedReader[]
  readonly #ofGroups = new Map<string, Exchange[]>()

  /** @param groups supplies the names of topic ids */
  constructor(
    { exchanges, completeSinceMs, nowMs }: CaptureWindow,
    groups: readonly GroupDetail[],
  ) {
    this.completeSinceMs = completeSinceMs
    this.nowMs = nowMs
    for (const each of exchanges.filter(({ api }) => GROUP_APIS.has(api!))) {
      for (const groupId of each.groups) {
        this.#ofGroups.getOrInsert(groupId, []).push(each)
      }
    }
    const topics = new Map(
      groups.flatMap(({ partitions }) => partitions.map((each) => [each.topicId, each.topic])),
    )
    this.readers = [...Map.groupBy(exchanges, ({ connection }) => connection.id).values()].flatMap(
      (each) => readerOf(each, (id) => topics.get(id) ?? id) ?? [],
    )
  }

  /** Returns a group's membership and offset requests, oldest first. */
  requestsOf(groupId: string): readonly Exchange[] {
    return this.#ofGroups.get(groupId) ?? []
  }

  /** Returns the fetch requests that a member may have sent, oldest first. */
  fetchesOf(member: AssignedMember, members: readonly AssignedMember[]): readonly Exchange[] {
    return this.readers
      .filter(
        (each) => mayBelongTo(each, member) && possibleSenders(each, members).includes(member),
      )
      .flatMap(({ fetches }) => fetches)
      .sort((a, b) => a.number - b.number)
  }
}

function readerOf(
  exchanges: readonly Exchange[],
  topicName: (id: string) => string,
): CapturedReader | undefined {
  const fetches = exchanges.filter(({ api }) => api === 'Fetch' || api === 'ShareFetch')
  const last = fetches.at(-1)
  if (last === undefined) return undefined
  const named = exchanges
    .filter(({ api }) => MEMBERSHIP_APIS.has(api!) || api === 'ShareFetch')
    .slice(-MAX_DECODED)
  const fetched =
    last.api === 'Fetch' && isReadable(last)
      ? new FetchSessions().of(last, fetches.slice(-MAX_DECODED))
      : undefined
  const names = fetched?.map(({ topic, topicId, partition }) =>
    partitionName({ topic: topic || topicName(topicId), partition }),
  )
  return {
    clientId: last.clientId ?? '',
    broker: last.connection.broker,
    groupIds: new Set(named.flatMap(({ groups }) => groups)),
    memberIds: new Set(named.flatMap((each) => memberIdOf(each) ?? [])),
    partitions: new Set(names),
    fetches,
  }
}
