import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { invalidField } from '../../protocol/rejection.ts'
import type { Log, TimestampAndOffset } from '../../storage/log/log.ts'
import type { Partition } from '../partition.ts'

/** The special negative timestamps of ListOffsets, with the first version that supports each. */
const SPECIAL = {
  LATEST: { timestamp: -1n, since: 1 },
  EARLIEST: { timestamp: -2n, since: 1 },
  /** KIP-734 */
  MAX_TIMESTAMP: { timestamp: -3n, since: 7 },
  /** KIP-405 */
  EARLIEST_LOCAL: { timestamp: -4n, since: 8 },
  /** KIP-1005 */
  LATEST_TIERED: { timestamp: -5n, since: 9 },
  /** KIP-1023 */
  EARLIEST_PENDING_UPLOAD: { timestamp: -6n, since: 11 },
} as const
type Special = keyof typeof SPECIAL
const SPECIAL_NAMES = Object.keys(SPECIAL) as Special[]

/** A special offset, or a timestamp in ms since the Unix epoch. */
export type OffsetLookup = Special | number

export const OffsetLookup = {
  /**
   * @param timestamp as sent in a request of version `apiVersion`
   * @throws KafkaError UNSUPPORTED_VERSION if that version does not support the special timestamp
   */
  of(timestamp: bigint, apiVersion: number): OffsetLookup {
    if (timestamp >= 0n) return Number(timestamp)
    for (const name of SPECIAL_NAMES) {
      const special = SPECIAL[name]
      if (special.timestamp === timestamp && apiVersion >= special.since) return name
    }
    const supported = Object.values(SPECIAL).filter(({ since }) => apiVersion >= since)
    const lowest = Math.min(...supported.map((each) => Number(each.timestamp)))
    const expected = `${lowest} or more in version ${apiVersion}`
    throw invalidField(ErrorCode.UNSUPPORTED_VERSION, 'timestamp', expected, timestamp)
  },
}

export interface FoundOffset {
  /** -1 for a special offset. */
  readonly timestamp: bigint
  /** -1 if there is no such offset. */
  readonly offset: number
  /** -1 when unknown. */
  readonly leaderEpoch: number
}

export interface LookupOptions {
  /** Whether the local replica must be the leader. */
  readonly onlyLeader: boolean
  /** -1 if the client does not know it. */
  readonly currentLeaderEpoch: number
  /** Consumers see only committed offsets. Other clients see the whole log. */
  readonly isConsumer: boolean
  readonly readCommitted: boolean
}

const NO_TIMESTAMP = -1n
const UNKNOWN = -1

/**
 * Looks up an offset in a partition (Kafka's `Partition.fetchOffsetForTimestamp`).
 *
 * @returns undefined if no record has that timestamp or a later one
 * @throws KafkaError as {@link Partition.leaderLog} or {@link Partition.replicaLog};
 * OFFSET_NOT_AVAILABLE shortly after an election
 */
export async function findOffset(
  partition: Partition,
  lookup: OffsetLookup,
  options: LookupOptions,
): Promise<FoundOffset | undefined> {
  const { currentLeaderEpoch, onlyLeader } = options
  const log = onlyLeader
    ? partition.leaderLog(currentLeaderEpoch)
    : partition.replicaLog(currentLeaderEpoch)
  const isLagging = options.isConsumer && partition.isHighWatermarkLagging
  if (lookup === 'LATEST') {
    if (isLagging) throw new KafkaError(ErrorCode.OFFSET_NOT_AVAILABLE)
    return special(lastFetchable(log, options), partition.leaderEpoch)
  }
  if (lookup === 'EARLIEST' || lookup === 'EARLIEST_LOCAL') {
    return special(log.logStartOffset, log.epochForOffset(log.logStartOffset) ?? UNKNOWN)
  }
  // Tiered storage is not supported.
  if (lookup === 'LATEST_TIERED' || lookup === 'EARLIEST_PENDING_UPLOAD') {
    return special(UNKNOWN, UNKNOWN)
  }
  const found = await search(log, lookup)
  if (found === undefined) return undefined
  if (found.offset >= lastFetchable(log, options)) {
    if (isLagging) throw new KafkaError(ErrorCode.OFFSET_NOT_AVAILABLE)
    return undefined
  }
  const { timestamp, offset, leaderEpoch } = found
  return { timestamp: BigInt(timestamp), offset, leaderEpoch }
}

function special(offset: number, leaderEpoch: number): FoundOffset {
  return { timestamp: NO_TIMESTAMP, offset, leaderEpoch }
}

function lastFetchable(log: Log, { isConsumer, readCommitted }: LookupOptions): number {
  if (!isConsumer) return log.logEndOffset
  return readCommitted ? log.lastStableOffset : log.highWatermark
}

function search(
  log: Log,
  lookup: 'MAX_TIMESTAMP' | number,
): Promise<TimestampAndOffset | undefined> {
  return typeof lookup === 'number' ? log.offsetForTimestamp(lookup) : log.offsetForMaxTimestamp()
}

export interface SegmentLookup {
  /** Maximum number of offsets to return. */
  readonly maxCount: number
  /** Consumers see only committed offsets. Other clients see the whole log. */
  readonly isConsumer: boolean
  readonly nowMs: number
}

/**
 * Returns the base offsets of the segments last modified by `timestamp`, and the log end offset, in
 * descending order (Kafka 3.9's `Partition.legacyFetchOffsetsForTimestamp`).
 *
 * @param timestamp ms since the Unix epoch, -1 for latest or -2 for earliest
 * @throws KafkaError NOT_LEADER_OR_FOLLOWER
 */
export function findSegmentOffsets(
  partition: Partition,
  timestamp: bigint,
  { maxCount, isConsumer, nowMs }: SegmentLookup,
): number[] {
  const log = partition.leaderLog()
  // Ignore a segment whose first write is still in flight.
  const starts = log.segmentStarts().filter(({ offset }) => offset <= log.logEndOffset)
  if (starts.at(-1)?.offset !== log.logEndOffset) {
    starts.push({ offset: log.logEndOffset, modifiedMs: nowMs })
  }
  let last = starts.length - 1
  if (timestamp === SPECIAL.EARLIEST.timestamp) last = 0
  else if (timestamp !== SPECIAL.LATEST.timestamp) {
    while (last >= 0 && starts[last]!.modifiedMs > timestamp) last--
  }
  const count = Math.max(0, Math.min(maxCount, last + 1))
  const offsets = starts.slice(last + 1 - count, last + 1).map(({ offset }) => offset)
  offsets.sort((a, b) => b - a)
  const { highWatermark } = log
  if (!isConsumer || !offsets.some((offset) => offset > highWatermark)) return offsets
  return [highWatermark, ...offsets.filter((offset) => offset <= highWatermark)]
}
