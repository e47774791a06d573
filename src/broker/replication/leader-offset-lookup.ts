import { LATEST_VERSION } from '../../client/node-client.ts'
import type { SocketTransport } from '../../client/socket-transport.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { ListOffsetsRequest, ListOffsetsResponse } from '../../protocol/schema/list-offsets.ts'
import { partitionName } from '../../protocol/topic-partition.ts'
import type { FollowedPartition, LeaderOffsets } from './followed-partition.ts'

const LATEST = -1n
const EARLIEST = -2n

export interface LeaderOffsetLookupOptions {
  readonly nodeId: number
  readonly config: { readonly timeoutMs: number }
  readonly leader: () => SocketTransport
}

type ListedOffset = ListOffsetsResponse['topics'][number]['partitions'][number]
/** Keyed by partition name. */
type ListedOffsets = ReadonlyMap<string, ListedOffset>

/**
 * Looks up a leader's log start and end offsets. Concurrent lookups share their requests, because a
 * connection allows fewer requests in flight than a fetch response can have partitions.
 */
export class LeaderOffsetLookup {
  readonly #options: LeaderOffsetLookupOptions
  #waiting: FollowedPartition[] = []
  #next: Promise<{ starts: ListedOffsets; ends: ListedOffsets }> | undefined

  constructor(options: LeaderOffsetLookupOptions) {
    this.#options = options
  }

  /** @throws KafkaError the leader's error for this partition; NetworkError */
  async offsetsOf(followed: FollowedPartition): Promise<LeaderOffsets> {
    this.#waiting.push(followed)
    this.#next ??= Promise.resolve().then(() => this.#listWaiting())
    const { starts, ends } = await this.#next
    const name = partitionName(followed.partition)
    return { endOffset: offsetOf(ends.get(name)!), startOffset: offsetOf(starts.get(name)!) }
  }

  async #listWaiting(): Promise<{ starts: ListedOffsets; ends: ListedOffsets }> {
    const waiting = this.#waiting
    this.#waiting = []
    this.#next = undefined
    const ends = await this.#list(waiting, LATEST)
    const starts = await this.#list(waiting, EARLIEST)
    return { starts, ends }
  }

  async #list(followed: readonly FollowedPartition[], timestamp: bigint): Promise<ListedOffsets> {
    const byTopic = Map.groupBy(followed, ({ partition }) => partition.topic)
    const topics = [...byTopic].map(([name, own]) => ({
      name,
      partitions: own.map(({ partition, leaderEpoch }) => ({
        partitionIndex: partition.partition,
        currentLeaderEpoch: leaderEpoch,
        timestamp,
      })),
    }))
    const { nodeId, config, leader } = this.#options
    const response = await leader().send(
      ListOffsetsRequest,
      ListOffsetsResponse,
      LATEST_VERSION,
      { replicaId: nodeId, isolationLevel: 0, topics },
      config.timeoutMs,
    )
    const listed = new Map<string, ListedOffset>()
    for (const { name: topic, partitions } of response.topics) {
      for (const each of partitions) {
        listed.set(partitionName({ topic, partition: each.partitionIndex }), each)
      }
    }
    return listed
  }
}

function offsetOf({ errorCode, offset }: ListedOffset): number {
  if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode as ErrorCode)
  return offset
}
