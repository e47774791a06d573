import { evictOldest } from '../../../util/evict-oldest.ts'

const MAX_CLIENT_IDS = 10_000
/** Maximum number of groups that are remembered for one client id. */
const MAX_GROUPS = 100

interface Usage {
  hasRequestedMetadata: boolean
  hasFetched: boolean
  isMember: boolean
  /** When a fetching connection last closed, as a request count. */
  readerClosedAt?: number
  /** The groups whose coordinators it has looked up. */
  readonly groupIds: Set<string>
}

/** Records the use of each client id, to recognize clients that have two. */
export class ClientIds {
  readonly #usages = new Map<string, Usage>()

  requestedMetadata(clientId: string): void {
    this.#usageOf(clientId).hasRequestedMetadata = true
  }

  foundCoordinator(clientId: string, groupId: string): void {
    evictOldest(this.#usageOf(clientId).groupIds.add(groupId), MAX_GROUPS)
  }

  fetched(clientId: string): void {
    this.#usageOf(clientId).hasFetched = true
  }

  readerClosed(clientId: string, at: number): void {
    this.#usageOf(clientId).readerClosedAt = at
  }

  /** Whether several groups use an id, and one of its fetching connections has closed since a time. */
  hasLostSharedReader(clientId: string, since: number): boolean {
    const usage = this.#usages.get(clientId)
    return usage !== undefined && usage.groupIds.size > 1 && (usage.readerClosedAt ?? -1) >= since
  }

  joined(clientId: string): void {
    this.#usageOf(clientId).isMember = true
  }

  /** Returns an id that has looked up a group's coordinator and fetched, without ever joining a group. */
  simpleConsumerOf(groupId: string): string | undefined {
    const found = [...this.#usages].findLast(
      ([, each]) => each.hasFetched && !each.isMember && each.groupIds.has(groupId),
    )
    return found?.[0]
  }

  /** Whether nothing relates a client id to a member, or to another group. */
  isUnmatched(clientId: string, groupId: string): boolean {
    const usage = this.#usages.get(clientId)
    if (usage === undefined) return true
    return !usage.isMember && (usage.groupIds.size === 0 || usage.groupIds.has(groupId))
  }

  /**
   * Whether a group's client may fetch with another client id. Every client needs metadata, so an id that has never
   * requested any is only a part of one. brod, for example, joins with such an id.
   */
  isSecondId(
    fetchId: string,
    client: { readonly groupId: string; readonly clientId: string },
  ): boolean {
    const fetcher = this.#usages.get(fetchId)
    const own = this.#usages.get(client.clientId)
    if (own?.hasFetched || fetcher?.isMember) return false
    if (own?.hasRequestedMetadata) return !fetcher?.hasRequestedMetadata
    return fetcher?.groupIds.has(client.groupId) ?? false
  }

  #usageOf(clientId: string): Usage {
    let usage = this.#usages.get(clientId)
    if (usage === undefined) {
      usage = {
        hasRequestedMetadata: false,
        hasFetched: false,
        isMember: false,
        groupIds: new Set(),
      }
      evictOldest(this.#usages.set(clientId, usage), MAX_CLIENT_IDS)
    }
    return usage
  }
}
