import type { MetadataResponse } from '../../../../protocol/schema/metadata.ts'
import type { TopicPartition } from '../../../../protocol/topic-partition.ts'
import {
  PartitionMap,
  type PartitionOffsets,
  partitionIndexes,
  partitionOffsets,
} from '../../../admin/inspect/offsets.ts'
import type { Brokers } from '../../../cluster-client/brokers.ts'
import type { Isolation } from '../../../cluster-client/consumer/fetch.ts'
import { ignoreDamage } from '../../../cluster-client/consumer/fetched-records.ts'
import { PartitionScan } from '../../../cluster-client/consumer/partition-scan.ts'
import { fetchMetadata } from '../../../cluster-client/metadata.ts'

/** Maximum number of partitions whose offsets are queried. */
const MAX_PARTITIONS = 5000
/** Partitions with more offsets are not scanned for readable records. */
const MAX_SCANNED_OFFSETS = 10_000
/** Maximum number of cached results. */
const MAX_CACHED = 1000

/** The current offsets of a partition that has a leader. */
export interface PartitionState extends TopicPartition, PartitionOffsets {
  /** Node id. */
  readonly leader: number
  /** Whether the offsets of another partition of the topic are unknown. */
  readonly isTopicIncomplete?: boolean
}

/** The partitions that have a leader, for every non-internal topic. */
export type TopicStates = ReadonlyMap<string, readonly PartitionState[]>

/** @param queried offsets that the caller has just queried */
export async function topicStates(
  brokers: Brokers,
  metadata?: MetadataResponse,
  queried = new PartitionMap<PartitionOffsets>(),
): Promise<TopicStates> {
  const { topics } = metadata ?? (await fetchMetadata(brokers))
  const all = topics.filter(({ isInternal }) => !isInternal)
  const places = all.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex: partition, leaderId: leader }) => {
      return { topic: name!, partition, leader }
    }),
  )
  const others = places.filter(({ topic, partition }) => !queried.get(topic, partition))
  const offsets = await partitionOffsets(brokers, partitionIndexes(others.slice(0, MAX_PARTITIONS)))
  const now = new Map<string, PartitionState[]>(all.map(({ name }) => [name!, []]))
  const incomplete = new Set(
    others
      .filter(({ topic, partition }) => !offsets.get(topic, partition))
      .map(({ topic }) => topic),
  )
  for (const { topic, partition, leader } of places) {
    const isTopicIncomplete = incomplete.has(topic)
    const known = queried.get(topic, partition) ?? offsets.get(topic, partition)
    if (known !== undefined)
      now.get(topic)!.push({ topic, partition, leader, isTopicIncomplete, ...known })
  }
  return now
}

/** Caches which partitions contain only aborted records. */
export class AbortedPartitions {
  readonly #known = new Map<string, boolean>()

  /** Whether a partition has records, but none that a `read_committed` consumer receives. */
  async has(brokers: Brokers, place: PartitionState): Promise<boolean> {
    const { topic, partition, logStartOffset, lastStableOffset: endOffset } = place
    const size = endOffset - logStartOffset
    if (size === 0 || size > MAX_SCANNED_OFFSETS) return false
    const key = `${logStartOffset}/${endOffset}/${partition}/${topic}`
    const known = this.#known.get(key)
    if (known !== undefined) return known
    const range = { topic, partition, from: logStartOffset, to: endOffset }
    const hasRecord = (isolation: Isolation): Promise<boolean> =>
      new PartitionScan(brokers, range, { isolation, onDamage: ignoreDamage }).hasRecord()
    // Deletion and compaction can leave only transaction markers.
    const isAborted = !(await hasRecord('read_committed')) && (await hasRecord('read_uncommitted'))
    if (this.#known.size >= MAX_CACHED) this.#known.clear()
    this.#known.set(key, isAborted)
    return isAborted
  }
}

/** Counts records, without markers and compacted offsets; undefined if there are too many offsets. */
export async function countRecords(
  brokers: Brokers,
  partitions: readonly PartitionState[],
): Promise<number | undefined> {
  const size = partitions.reduce((sum, each) => sum + each.highWatermark - each.logStartOffset, 0)
  if (size > MAX_SCANNED_OFFSETS) return undefined
  let count = 0
  const options = { isolation: 'read_uncommitted', onDamage: ignoreDamage } as const
  for (const { topic, partition, logStartOffset: from, highWatermark: to } of partitions) {
    await new PartitionScan(brokers, { topic, partition, from, to }, options).read(() => {
      count++
      return true
    })
  }
  return count
}
