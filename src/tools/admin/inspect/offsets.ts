import type { RequestClient } from '../../../client/node-client.ts'
import { ErrorCode } from '../../../protocol/errors.ts'
import {
  groupByTopic,
  partitionName,
  type TopicPartition,
} from '../../../protocol/topic-partition.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import {
  EARLIEST,
  LATEST,
  type OffsetResult,
  type Offsets,
  READ_COMMITTED,
  timestampQuery,
} from '../../cluster-client/list-offsets.ts'

/** Encoding a larger request would pause a broker in this process. */
const PARTITIONS_PER_LOCAL_REQUEST = 500

/** Partition indexes by topic name. */
export type PartitionIndexes = ReadonlyMap<string, readonly number[]>

/** Groups partition indexes by topic, deduplicated and sorted. */
export function partitionIndexes(partitions: Iterable<TopicPartition>): Map<string, number[]> {
  const indexesOf = (own: TopicPartition[]) =>
    [...new Set(own.map(({ partition }) => partition))].sort((a, b) => a - b)
  return new Map(groupByTopic(partitions).map(([topic, own]) => [topic, indexesOf(own)]))
}

export interface PartitionOffsets {
  readonly logStartOffset: number
  readonly highWatermark: number
  readonly lastStableOffset: number
}

/** A map keyed by topic and partition. */
export class PartitionMap<T> {
  readonly #byTopic = new Map<string, Map<number, T>>()

  get(topic: string, partition: number): T | undefined {
    return this.#byTopic.get(topic)?.get(partition)
  }

  set(topic: string, partition: number, value: T): void {
    const values = this.#byTopic.getOrInsertComputed(topic, () => new Map())
    values.set(partition, value)
  }
}

/** Returns the offsets of all partitions that have a leader. */
export async function partitionOffsets(
  brokers: Brokers,
  byTopic: PartitionIndexes,
): Promise<PartitionMap<PartitionOffsets>> {
  const all = partitionsOf(byTopic)
  // Over sockets, each further request could wait for an unresponsive broker.
  const size = brokers.withFailover === undefined ? PARTITIONS_PER_LOCAL_REQUEST : all.length
  const found = new PartitionMap<PartitionOffsets>()
  for (let start = 0; start < all.length; start += size) {
    const some = all.slice(start, start + size)
    const [starts, highs, stables] = await Promise.all([
      offsetMapAt(brokers, some, EARLIEST),
      offsetMapAt(brokers, some, LATEST),
      offsetMapAt(brokers, some, LATEST, READ_COMMITTED),
    ])
    for (const { topic, partition } of some) {
      const logStartOffset = starts.get(topic, partition)
      const highWatermark = highs.get(topic, partition)
      if (logStartOffset === undefined || highWatermark === undefined) continue
      const lastStableOffset = stables.get(topic, partition) ?? highWatermark
      found.set(topic, partition, { logStartOffset, highWatermark, lastStableOffset })
    }
  }
  return found
}

const partitionsOf = (byTopic: PartitionIndexes): readonly TopicPartition[] =>
  [...byTopic].flatMap(([topic, own]) => own.map((partition) => ({ topic, partition })))

/**
 * Returns each partition's first offset at or after a timestamp, or -1 if there is none.
 *
 * @param timestamp milliseconds since the Unix epoch, {@link EARLIEST} or {@link LATEST}
 */
export async function offsetsAt(
  brokers: Brokers | Pick<Brokers, 'clients'>,
  byTopic: PartitionIndexes,
  timestamp: bigint,
  isolationLevel?: number,
): Promise<Offsets> {
  const found = await queryOffsets(brokers, partitionsOf(byTopic), timestamp, isolationLevel)
  return new Map(found.map((each) => [partitionName(each), each.offset]))
}

/** Like {@link offsetsAt}, without the cost of a name for each partition. */
async function offsetMapAt(
  ...query: Parameters<typeof queryOffsets>
): Promise<PartitionMap<number>> {
  const offsets = new PartitionMap<number>()
  for (const each of await queryOffsets(...query))
    offsets.set(each.topic, each.partition, each.offset)
  return offsets
}

/** Returns the successful results. If a partition has several, the last one is valid. */
async function queryOffsets(
  brokers: Brokers | Pick<Brokers, 'clients'>,
  all: readonly TopicPartition[],
  timestamp: bigint,
  isolationLevel?: number,
): Promise<readonly OffsetResult[]> {
  if (all.length === 0) return []
  const query = timestampQuery(timestamp, isolationLevel)
  const leaders =
    'leader' in brokers && brokers.isLocalOnly
      ? all.map(({ topic, partition }) => brokers.leader(topic, partition))
      : []
  const clients = [...new Set([...brokers.clients, ...leaders])]
  const results = await broadcast(clients, (client) => query(client, all))
  const found = results.flat().filter(({ errorCode }) => errorCode === ErrorCode.NONE)
  // A deposed leader also responds until it receives the new metadata. The highest offset wins.
  return results.length === 1 ? found : found.sort((a, b) => a.offset - b.offset)
}

/** Sends a request to every broker and ignores failures, unless all requests fail. */
export async function broadcast<T>(
  clients: readonly RequestClient[],
  send: (client: RequestClient) => Promise<T>,
): Promise<readonly T[]> {
  const outcomes = await Promise.allSettled(clients.map(send))
  const responses = outcomes.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []))
  const failure = outcomes.find((each) => each.status === 'rejected')
  if (responses.length === 0 && failure !== undefined) throw failure.reason
  return responses
}
