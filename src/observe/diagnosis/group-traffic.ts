import type { CaptureWindow, Exchange } from '../../wire/capture/exchange.js'
import { MEMBERSHIP_APIS } from './routine-errors.js'

const GROUP_APIS: ReadonlySet<string> = new Set([...MEMBERSHIP_APIS, 'OffsetCommit', 'OffsetFetch'])

/** Recently captured exchanges, indexed by group and client. */
export class GroupTraffic {
  /** Time since which no request is missing. */
  readonly completeSinceMs: number
  readonly nowMs: number
  readonly #ofGroups = new Map<string, Exchange[]>()
  readonly #fetches = new Map<string | null | undefined, Exchange[]>()

  constructor({ exchanges, completeSinceMs, nowMs }: CaptureWindow) {
    this.completeSinceMs = completeSinceMs
    this.nowMs = nowMs
    for (const each of exchanges) {
      const { api } = each
      if (api === 'Fetch' || api === 'ShareFetch') add(this.#fetches, each.clientId, each)
      else if (GROUP_APIS.has(api!)) {
        for (const groupId of each.groups) add(this.#ofGroups, groupId, each)
      }
    }
  }

  /** Returns a group's membership and offset requests, oldest first. */
  requestsOf(groupId: string): readonly Exchange[] {
    return this.#ofGroups.get(groupId) ?? []
  }

  /** Returns a client's fetch requests, oldest first. */
  fetchesOf(clientId: string): readonly Exchange[] {
    return this.#fetches.get(clientId) ?? []
  }
}

function add<K>(lists: Map<K, Exchange[]>, key: K, exchange: Exchange): void {
  const list = lists.get(key)
  if (list === undefined) lists.set(key, [exchange])
  else list.push(exchange)
}
