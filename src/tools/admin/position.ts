import { isRetriablePartitionError } from '../../client/retry.ts'
import { partitionName, type TopicPartition } from '../../protocol/topic-partition.ts'
import type { Brokers } from '../cluster-client/brokers.ts'
import type { ClusterClient } from '../cluster-client/cluster-client.ts'
import type { OffsetRange } from '../cluster-client/consumer/fetched-records.ts'
import {
  findRecord,
  findTime,
  type SearchOptions,
  type SearchResult,
} from '../cluster-client/consumer/record-search.ts'
import {
  EARLIEST,
  LATEST,
  offsetIn,
  queryLeaders,
  timestampQuery,
} from '../cluster-client/list-offsets.ts'
import { partitionsIn } from '../cluster-client/metadata.ts'

/** A position in each partition. */
export type Position =
  | { readonly edge: 'oldest' | 'newest' }
  | { readonly offset: number }
  /** The first data record at or after this Unix time in ms, or else the end. */
  | { readonly timeMs: number }

export const FIRST: Position = { edge: 'oldest' }
export const END: Position = { edge: 'newest' }

/**
 * Resolves a position to an offset within the bounds of a partition.
 *
 * @throws KafkaError
 */
export async function resolvePosition(
  brokers: Brokers,
  bounds: OffsetRange,
  position: Position,
  options?: SearchOptions,
): Promise<SearchResult> {
  const { from, to } = bounds
  if ('edge' in position) return { offset: position.edge === 'oldest' ? from : to }
  if ('offset' in position) return { offset: Math.min(Math.max(position.offset, from), to) }
  return findTime(brokers, bounds, position.timeMs, options)
}

/** Like {@link resolvePosition}, and also finds the timestamp of the record that a consumer reads next. */
export async function previewPosition(
  brokers: Brokers,
  bounds: OffsetRange,
  position: Position,
): Promise<SearchResult> {
  const options = { toleratesErrors: true }
  const resolved = await resolvePosition(brokers, bounds, position, options)
  if ('timeMs' in position) return resolved
  const next = await findRecord(brokers, { ...bounds, from: resolved.offset }, {}, options)
  return { ...next, offset: resolved.offset }
}

/**
 * Returns the log start offset and the high watermark of each partition.
 *
 * @param isolationLevel `READ_COMMITTED` selects the last stable offset as the end
 * @throws KafkaError
 */
export async function boundsOf(
  brokers: ClusterClient,
  partitions: readonly TopicPartition[],
  isolationLevel?: number,
): Promise<OffsetRange[]> {
  const names = new Set(partitions.map(partitionName))
  return brokers.withFailover(async () => {
    const topics = await brokers.topics([...new Set(partitions.map(({ topic }) => topic))])
    const led = partitionsIn(topics).filter((each) => names.has(partitionName(each)))
    const starts = await queryLeaders(brokers, led, timestampQuery(EARLIEST))
    const ends = await queryLeaders(brokers, led, timestampQuery(LATEST, isolationLevel))
    return partitions.map(({ topic, partition }) => {
      const [from, to] = [offsetIn(starts, topic, partition), offsetIn(ends, topic, partition)]
      return { topic, partition, from, to }
    })
  }, isRetriablePartitionError)
}

/** Returns the warning that a requested offset was clamped to a partition's range. */
export const clampWarning = (partition: string, requested: number, offset: number): string =>
  `offset ${requested} is outside ${partition}; using ${offset}`

/** Returns the warning that the search for a time, or for the timestamp of a preview, has stopped early. */
export function searchWarning(
  partition: TopicPartition,
  position: Position,
  { offset, obstacle }: SearchResult,
): string | undefined {
  if (obstacle === undefined) return undefined
  const problem =
    'timeMs' in position
      ? 'may be before the first record of that time'
      : 'has an unknown timestamp'
  return `offset ${offset} of ${partitionName(partition)} ${problem}, because the records cannot be read: ${obstacle}`
}

/** @throws TypeError if the search for a time has stopped early, so that a reset to its result could repeat records */
export function requireCertain(
  partition: TopicPartition,
  position: Position,
  result: SearchResult,
): void {
  if (!('timeMs' in position) || result.obstacle === undefined) return
  throw new TypeError(
    `No offset was changed: ${searchWarning(partition, position, result)}. Reset that partition to an offset, and the others separately`,
  )
}
