import type { NodeClients } from '../../client/node-clients.ts'
import { withFields } from '../../env/logger.ts'
import { type NetworkAddress, NetworkError } from '../../env/net/network.ts'
import { topicPartitionHashCode } from '../../protocol/java/hash.ts'
import type { Partition } from '../partition.ts'
import { ReplicaFetcher, type ReplicaFetcherOptions } from './replica-fetcher.ts'

export interface ReplicaFetchersOptions extends Omit<ReplicaFetcherOptions, 'leader'> {
  /** Dedicated clients, because other requests would queue behind long-polling fetches. */
  readonly clients: NodeClients
  /** Returns `num.replica.fetchers`, the number of connections per leader (default: 1). */
  readonly count?: () => number
  /** Returns a broker's current address, if known. */
  readonly addressOf: (brokerId: number) => NetworkAddress | undefined
}

export interface FollowerLag {
  /** Kafka's fetcher thread name, which includes the fetcher number and leader id. */
  readonly fetcher: string
  readonly partition: Partition
  /** In records. */
  readonly lag: number
}

/** Assigns each follower replica to a fetcher for its leader (Kafka's `ReplicaFetcherManager`). */
export class ReplicaFetchers {
  /** Keyed by leader id and fetcher number. Bounded by the cluster's broker count. */
  readonly #fetchers = new Map<string, ReplicaFetcher>()
  /** Partitions added before this broker registered. Leaders identify it by its registration. */
  #waiting: Set<Partition> | undefined = new Set()

  #isClosed = false
  private readonly options: ReplicaFetchersOptions

  constructor(options: ReplicaFetchersOptions) {
    this.options = options
  }

  start(): void {
    const waiting = this.#waiting ?? []
    this.#waiting = undefined
    for (const partition of waiting) this.update(partition)
  }

  /** Handles a new partition, a change of leader or leader epoch, or a new fetcher count. */
  update(partition: Partition): void {
    if (this.#isClosed) return
    if (this.#waiting !== undefined) {
      this.#waiting.add(partition)
      return
    }
    const fetcher = this.#fetcherOf(partition)
    for (const other of this.#fetchers.values()) if (other !== fetcher) other.remove(partition)
    fetcher?.add(partition)
  }

  /** Stops fetching a partition that has left this broker. */
  remove(partition: Partition): void {
    this.#waiting?.delete(partition)
    for (const fetcher of this.#fetchers.values()) fetcher.remove(partition)
  }

  /** Yields the lag of each partition whose leader has responded. */
  *lags(): Iterable<FollowerLag> {
    for (const [key, fetcher] of this.#fetchers) {
      const [leader, number] = key.split('/')
      for (const { partition, lag } of fetcher.followed) {
        if (lag === undefined) continue
        yield { fetcher: `ReplicaFetcherThread-${number}-${leader}`, partition, lag }
      }
    }
  }

  close(): void {
    this.#isClosed = true
    for (const fetcher of this.#fetchers.values()) fetcher.close()
    this.options.clients.close()
  }

  /** Returns undefined if the partition has no leader or this broker leads it. */
  #fetcherOf({ topic, partition, leader }: Partition): ReplicaFetcher | undefined {
    const { nodeId, clients, addressOf, count = () => 1 } = this.options
    if (leader < 0 || leader === nodeId) return undefined
    const number = Math.abs(topicPartitionHashCode(topic, partition)) % count()
    const key = `${leader}/${number}`
    const known = this.#fetchers.get(key)
    if (known !== undefined) return known
    const fetcher = new ReplicaFetcher({
      ...this.options,
      logger: withFields(this.options.logger, { leader }),
      leader: () => {
        const address = addressOf(leader)
        if (address === undefined) {
          throw new NetworkError('EHOSTUNREACH', `Address of broker ${leader} is unknown`)
        }
        return clients.to(leader, address, number)
      },
    })
    this.#fetchers.set(key, fetcher)
    return fetcher
  }
}
