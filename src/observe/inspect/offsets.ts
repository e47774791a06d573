import type { Brokers } from '../../client/brokers.js'
import type { RequestClient } from '../../client/node-client.js'
import { ErrorCode } from '../../protocol/errors.js'
import { ListOffsetsRequest, ListOffsetsResponse } from '../../protocol/schema/list-offsets.js'

const LIST_OFFSETS_VERSION = 9
const CONSUMER = -1
const READ_UNCOMMITTED = 0
const READ_COMMITTED = 1
/** Special ListOffsets timestamps. */
export const LATEST = -1n
export const EARLIEST = -2n

/** Partition indexes by topic name. */
export type PartitionIndexes = ReadonlyMap<string, readonly number[]>

export interface TopicPartition {
  readonly topic: string
  readonly partition: number
}

/** Compares by topic, then by partition. */
export function byTopicPartition(a: TopicPartition, b: TopicPartition): number {
  if (a.topic !== b.topic) return a.topic < b.topic ? -1 : 1
  return a.partition - b.partition
}

/** Groups partition indexes by topic, deduplicated and sorted. */
export function groupByTopic(partitions: Iterable<TopicPartition>): Map<string, number[]> {
  const byTopic = new Map<string, Set<number>>()
  for (const { topic, partition } of partitions) {
    const indexes = byTopic.get(topic)
    if (indexes === undefined) byTopic.set(topic, new Set([partition]))
    else indexes.add(partition)
  }
  return new Map(
    [...byTopic].map(([topic, indexes]) => [topic, [...indexes].sort((a, b) => a - b)]),
  )
}

export interface PartitionOffsets {
  readonly logStartOffset: number
  readonly highWatermark: number
  readonly lastStableOffset: number
}

/** A map keyed by topic and partition. */
export class PartitionMap<T> {
  readonly #values = new Map<string, T>()

  get(topic: string, partition: number): T | undefined {
    return this.#values.get(`${partition}/${topic}`)
  }

  set(topic: string, partition: number, value: T): void {
    this.#values.set(`${partition}/${topic}`, value)
  }
}

/**
 * Returns the offsets of all partitions that have a leader, with one request per broker and offset
 * type.
 */
export async function partitionOffsets(
  brokers: Brokers,
  byTopic: PartitionIndexes,
): Promise<PartitionMap<PartitionOffsets>> {
  const [starts, highs, stables] = await Promise.all([
    offsetsAt(brokers, byTopic, EARLIEST),
    offsetsAt(brokers, byTopic, LATEST),
    offsetsAt(brokers, byTopic, LATEST, READ_COMMITTED),
  ])
  const found = new PartitionMap<PartitionOffsets>()
  for (const [topic, partitions] of byTopic) {
    for (const partition of partitions) {
      const logStartOffset = starts.get(topic, partition)
      const highWatermark = highs.get(topic, partition)
      if (logStartOffset === undefined || highWatermark === undefined) continue
      const lastStableOffset = stables.get(topic, partition) ?? highWatermark
      found.set(topic, partition, { logStartOffset, highWatermark, lastStableOffset })
    }
  }
  return found
}

/**
 * Returns each partition's first offset at or after a timestamp, or -1 if there is none.
 *
 * @param timestamp milliseconds since the Unix epoch, {@link EARLIEST} or {@link LATEST}
 */
export async function offsetsAt(
  { clients }: Pick<Brokers, 'clients'>,
  byTopic: PartitionIndexes,
  timestamp: bigint,
  isolationLevel = READ_UNCOMMITTED,
): Promise<PartitionMap<number>> {
  const found = new PartitionMap<number>()
  if (byTopic.size === 0) return found
  const send = (client: RequestClient) =>
    client.send(ListOffsetsRequest, ListOffsetsResponse, LIST_OFFSETS_VERSION, {
      replicaId: CONSUMER,
      isolationLevel,
      topics: [...byTopic].map(([name, partitions]) => ({
        name,
        partitions: partitions.map((partitionIndex) => ({ partitionIndex, timestamp })),
      })),
    })
  for (const { topics } of await broadcast(clients, send)) {
    for (const { name, partitions } of topics) {
      for (const { partitionIndex, errorCode, offset } of partitions) {
        if (errorCode === ErrorCode.NONE) found.set(name, partitionIndex, offset)
      }
    }
  }
  return found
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
