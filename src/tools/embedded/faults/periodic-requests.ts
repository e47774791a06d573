import type { Peer } from '../../../network/handler.ts'
import type { Exchange } from '../../../network/interceptor.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import { fetchingReplica } from '../../../protocol/fetch-replica.ts'
import type { FetchRequest } from '../../../protocol/schema/fetch.ts'
import type { ShareFetchRequest } from '../../../protocol/schema/share-fetch.ts'
import { evictOldest } from '../../../util/evict-oldest.ts'
import type { TopicNames } from './entities.ts'
import type { FaultSpec } from './fault-spec.ts'
import { FETCHES, type RequestHead, type RequestMatcher } from './request-matcher.ts'

/** Maximum number of connections, and of each one's requests, topics and partitions. The oldest are evicted. */
const MAX_TRACKED = 1000

const PERIODIC: ReadonlySet<number> = new Set([
  ...FETCHES,
  ApiKey.Heartbeat,
  ApiKey.ConsumerGroupHeartbeat,
  ApiKey.ShareGroupHeartbeat,
  ApiKey.StreamsGroupHeartbeat,
])

/** A fetch or a heartbeat that a client repeats on one connection. */
export interface PeriodicRequest extends RequestHead {
  readonly request: { readonly groupId: string }
  readonly isFollower: boolean
  /** The fetched partitions by topic name. An incremental request omits most of them. */
  readonly partitions: Map<string, Set<number>>
}

/** Tracks the requests that clients send without any action of the test. */
export class PeriodicRequests {
  readonly #byPeer = new Map<Peer, Map<string, PeriodicRequest>>()
  private readonly topicNames: TopicNames

  constructor(topicNames: TopicNames) {
    this.topicNames = topicNames
  }

  /** Includes those of connections that the broker has closed, because their clients reconnect. */
  get all(): readonly PeriodicRequest[] {
    return [...this.#byPeer.values()].flatMap((requests) => [...requests.values()])
  }

  /** @returns the periodic request that an exchange is or announces, if any */
  note({ nodeId, context, request }: Exchange): PeriodicRequest | undefined {
    // A classic member sends its first heartbeat one interval after its SyncGroup request.
    const apiKey = context.apiKey === ApiKey.SyncGroup ? ApiKey.Heartbeat : context.apiKey
    if (!PERIODIC.has(apiKey)) return undefined
    const { peer, clientId, connectionId } = context
    const groupId = (request as Partial<ShareFetchRequest>).groupId ?? ''
    const requests = entryOf(this.#byPeer, peer, () => {
      peer.closeListeners.add(() => {
        if (peer.clientClosedMs !== undefined) this.#byPeer.delete(peer)
      })
      return new Map()
    })
    const periodic = entryOf(requests, `${apiKey} ${groupId}`, () => ({
      nodeId,
      context: { apiKey, peer, clientId, connectionId },
      request: { groupId },
      isFollower: apiKey === ApiKey.Fetch && fetchingReplica(request as FetchRequest) >= 0,
      partitions: new Map(),
    }))
    if (FETCHES.has(apiKey)) this.#addPartitions(periodic, request as FetchRequest)
    return periodic
  }

  #addPartitions(periodic: PeriodicRequest, { topics }: FetchRequest | ShareFetchRequest): void {
    for (const each of topics) {
      const name = ('topic' in each && each.topic) || this.topicNames(each.topicId)
      if (name === undefined) continue
      const indexes = entryOf(periodic.partitions, name, () => new Set())
      for (const one of each.partitions)
        evictOldest(
          indexes.add('partition' in one ? one.partition : one.partitionIndex),
          MAX_TRACKED,
        )
    }
  }
}

function entryOf<K, V>(all: Map<K, V>, key: K, create: () => NoInfer<V>): V {
  if (!all.has(key)) evictOldest(all.set(key, create()), MAX_TRACKED)
  return all.get(key)!
}

/** Whether a fault selects the next repetition of a request, regardless of the records in its response. */
export function selectsRepetition(
  { kind }: FaultSpec,
  matcher: RequestMatcher,
  periodic: PeriodicRequest,
): boolean {
  if (kind === 'corrupt' || matcher.records !== undefined) return false
  const isFetch = FETCHES.has(periodic.context.apiKey)
  if (kind === 'hold' && (!isFetch || periodic.isFollower)) return false
  if (!matcher.concerns(periodic)) return false
  if (isFetch) {
    return [...periodic.partitions].some(([topic, indexes]) =>
      [...indexes].some((index) => matcher.isPartition(topic, index)),
    )
  }
  const { group, ...others } = matcher.selection ?? {}
  return Object.keys(others).length === 0 && (group?.(periodic.request.groupId) ?? true)
}
