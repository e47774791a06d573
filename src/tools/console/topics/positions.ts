import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { partitionOffsets } from '../../admin/inspect/offsets.ts'
import { type Position as PartitionPosition, resolvePosition } from '../../admin/position.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { type TimeRange, testedRange } from '../../cluster-client/consumer/time-range.ts'
import { PartitionReader, ReaderQueue } from './partition-reader.ts'

/** One offset per partition. Each separates the earlier records from those at or after it. */
export type Offsets = Readonly<Record<number, number>>

/** A start position in a topic. */
export type Position =
  | PartitionPosition
  /** A fraction of the topic, from 0 to 1. */
  | { readonly part: number }
  | { readonly offsets: Offsets }

/** The selected partitions of a topic, with their offset ranges. */
export interface Readable {
  readonly topic: string
  readonly readers: readonly PartitionReader[]
}

/** The limits of the records that are read. */
export interface Limits {
  /** Hides the records before these offsets. */
  readonly floor?: Offsets | undefined
  readonly times?: TimeRange | undefined
  /** The start offsets of an earlier page with the same limits, which save the search for the start time. */
  readonly starts?: Offsets | undefined
}

/** @throws KafkaError if none of the partitions is available */
export async function readable(
  brokers: Brokers,
  topic: string,
  partitions: readonly number[],
  { floor = {}, times = {}, starts = {} }: Limits = {},
): Promise<Readable> {
  const offsets = await partitionOffsets(brokers, new Map([[topic, partitions]]))
  const readers: PartitionReader[] = []
  const queue = new ReaderQueue()
  for (const partition of partitions) {
    const found = offsets.get(topic, partition)
    if (found === undefined) continue
    const { logStartOffset, lastStableOffset: stable, highWatermark: end } = found
    const whole = { topic, partition, from: logStartOffset, to: end }
    const position =
      times.fromMs === undefined || partition in starts
        ? { offset: starts[partition] ?? 0 }
        : { timeMs: times.fromMs }
    const { offset } = await resolvePosition(brokers, whole, position)
    const bounds = { start: Math.min(Math.max(offset, floor[partition] ?? 0), end), stable, end }
    readers.push(new PartitionReader(brokers, topic, partition, bounds, queue, testedRange(times)))
  }
  if (readers.length > 0) return { topic, readers }
  throw new KafkaError(
    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
    `No leader is available for ${partitions.map((each) => `${topic}-${each}`).join(', ') || topic}`,
  )
}

/** @throws KafkaError */
export async function offsetsOf(
  brokers: Brokers,
  { topic, readers }: Readable,
  position: Position,
): Promise<Offsets> {
  const offsets: Record<number, number> = {}
  for (const reader of readers) {
    const { partition, bounds } = reader
    const range = { topic, partition, from: bounds.start, to: bounds.end }
    offsets[partition] = (
      await resolvePosition(brokers, range, positionIn(reader, position))
    ).offset
  }
  return offsets
}

function positionIn({ partition, bounds }: PartitionReader, position: Position): PartitionPosition {
  const { start, end } = bounds
  // A partition that was added later is read from its start.
  if ('offsets' in position) return { offset: position.offsets[partition] ?? start }
  // Timestamps cannot align the partitions, because they can be equal or unordered.
  if ('part' in position) return { offset: start + Math.round((end - start) * position.part) }
  return position
}
