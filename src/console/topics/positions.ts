import type { Brokers } from '../../client/brokers.js'
import { offsetsAt, partitionOffsets } from '../../observe/inspect/offsets.js'
import { ErrorCode, KafkaError } from '../../protocol/errors.js'
import { partitionName } from '../../protocol/topic-partition.js'
import { PartitionReader } from './partition-reader.js'

/** One offset per partition. Each separates the earlier records from those at or after it. */
export type Offsets = Readonly<Record<number, number>>

/** A start position in a topic. */
export type Position =
  | { readonly edge: 'oldest' | 'newest' }
  /** The same offset in every partition, clamped to its range. */
  | { readonly offset: number }
  /** The first records at or after this Unix time in ms. */
  | { readonly timeMs: number }
  /** A fraction of the topic, from 0 to 1. */
  | { readonly part: number }
  | { readonly offsets: Offsets }

/** The selected partitions of a topic, with their offset ranges. */
export interface Readable {
  readonly topic: string
  readonly readers: readonly PartitionReader[]
}

/**
 * @param floor hides the records before these offsets
 * @throws KafkaError if none of the partitions is available
 */
export async function readable(
  brokers: Brokers,
  topic: string,
  partitions: readonly number[],
  floor: Offsets = {},
): Promise<Readable> {
  const bounds = await partitionOffsets(brokers, new Map([[topic, partitions]]))
  const readers = partitions.flatMap((partition) => {
    const found = bounds.get(topic, partition)
    if (found === undefined) return []
    const { logStartOffset, lastStableOffset: stable, highWatermark: end } = found
    const start = Math.min(Math.max(logStartOffset, floor[partition] ?? 0), end)
    return [new PartitionReader(brokers, topic, partition, { start, stable, end })]
  })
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
  const within = (find: (reader: PartitionReader) => number): Offsets =>
    Object.fromEntries(
      readers.map((reader) => {
        const { start, end } = reader.bounds
        return [reader.partition, Math.min(Math.max(find(reader), start), end)]
      }),
    )
  if ('edge' in position) {
    return within(({ bounds }) => (position.edge === 'oldest' ? bounds.start : bounds.end))
  }
  if ('offset' in position) return within(() => position.offset)
  if ('offsets' in position) {
    // A partition that was added later is read from its start.
    return within(({ partition, bounds }) => position.offsets[partition] ?? bounds.start)
  }
  if ('part' in position) return offsetsAtPart(brokers, { topic, readers }, position.part, within)
  return offsetsAtTime(brokers, { topic, readers }, position.timeMs, within)
}

type Within = (find: (reader: PartitionReader) => number) => Offsets

async function offsetsAtTime(
  brokers: Brokers,
  { topic, readers }: Readable,
  timeMs: number,
  within: Within,
): Promise<Offsets> {
  const places = new Map([[topic, readers.map(({ partition }) => partition)]])
  const found = await offsetsAt(brokers, places, BigInt(Math.max(0, Math.trunc(timeMs))))
  return within(({ partition, bounds }) => {
    const offset = found.get(partitionName({ topic, partition })) ?? -1
    return offset < 0 ? bounds.end : offset
  })
}

/** Finds the timestamp at that fraction of the longest partition, and positions all partitions there. */
async function offsetsAtPart(
  brokers: Brokers,
  { topic, readers }: Readable,
  part: number,
  within: Within,
): Promise<Offsets> {
  const at = ({ bounds: { start, end } }: PartitionReader) => {
    return start + Math.round((end - start) * Math.min(Math.max(part, 0), 1))
  }
  if (readers.length === 1 || part <= 0 || part >= 1) return within(at)
  const longest = readers.reduce((best, each) => (lengthOf(each) > lengthOf(best) ? each : best))
  let timeMs: number | undefined
  await longest.read(at(longest), longest.bounds.end, 1, ({ record }) => {
    timeMs = record.timestamp
    return false
  })
  if (timeMs === undefined || timeMs < 0) return within(at)
  return offsetsAtTime(brokers, { topic, readers }, timeMs, within)
}

const lengthOf = ({ bounds: { start, end } }: PartitionReader): number => end - start
