import type { GroupApi, GroupExchange } from './group-exchanges.ts'

/** An arrow between a member and the coordinator in a sequence diagram. */
export interface Arrow {
  /** Number of the captured exchange. */
  readonly exchange: number
  readonly api: GroupApi
  readonly memberId: string
  readonly from: 'member' | 'coordinator'
  readonly atMs: number
  /** A description that follows the member's name. */
  readonly text: string
  readonly isError: boolean
}

export interface RebalancedMember {
  readonly memberId: string
  /** The client id, with the end of the member id if the client id is not unique. */
  readonly name: string
  readonly fate: 'came' | 'stayed' | 'left'
  /** Partitions such as `orders-0`; undefined if the assignment was not captured. */
  readonly before: readonly string[] | undefined
  readonly after: readonly string[] | undefined
  /** The partitions that it owned throughout. An eager member revokes all before it rejoins. */
  readonly retained: readonly string[] | undefined
}

/** Returns the partitions that are in both lists; undefined if that depends on an unknown list. */
export function intersection(
  some: readonly string[] | undefined,
  others: readonly string[] | undefined,
): readonly string[] | undefined {
  if (some?.length === 0 || others?.length === 0) return []
  const included = new Set(others)
  return others && some?.filter((each) => included.has(each))
}

/** Natural order: `worker-2` sorts before `worker-10`. */
export const inOrder = (a: string, b: string): number => a.localeCompare(b, 'en', { numeric: true })
export const byName = (a: RebalancedMember, b: RebalancedMember): number => inOrder(a.name, b.name)

/** One rebalance of a group, reconstructed from captured traffic. */
export interface Rebalance {
  /** Number of its first exchange. */
  readonly id: number
  /** The generation, or the group epoch in the consumer protocol; undefined while in progress. */
  readonly generation: number | undefined
  readonly startedMs: number
  readonly endedMs: number
  /** Complete sentences. */
  readonly causes: readonly string[]
  readonly members: readonly RebalancedMember[]
  /** In chronological order. */
  readonly arrows: readonly Arrow[]
}

/** Creates the arrows for the request and response of an exchange. */
export function arrowsOf(
  groupExchange: GroupExchange,
  memberId: string,
  requestText: string | undefined,
  responseText: string | undefined,
  isError: boolean,
): Arrow[] {
  const { exchange, api, atMs, responseMs } = groupExchange
  const arrows: Arrow[] = []
  const common = { exchange, api, memberId }
  if (requestText !== undefined) {
    arrows.push({ ...common, from: 'member', atMs, text: requestText, isError: false })
  }
  if (responseText !== undefined && responseMs !== undefined) {
    arrows.push({ ...common, from: 'coordinator', atMs: responseMs, text: responseText, isError })
  }
  return arrows
}

/** Returns the {@link RebalancedMember.name} of each member id. */
export function namesOf(clientIds: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const counts = new Map<string, number>()
  for (const clientId of clientIds.values()) counts.set(clientId, (counts.get(clientId) ?? 0) + 1)
  return new Map(
    [...clientIds].map(([memberId, clientId]) => {
      const isUnique = counts.get(clientId) === 1 && clientId !== ''
      return [memberId, isUnique ? clientId : `${clientId} …${memberId.slice(-4)}`]
    }),
  )
}

/** Maximum number of names that fit in a diagram. */
