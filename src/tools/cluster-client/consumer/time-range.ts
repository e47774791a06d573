// The rules by which every reader selects records by their timestamps.

import { maxTimestamp, TimestampType, timestampType } from '../../../protocol/records/index.ts'

/**
 * Times in ms since the Unix epoch. A read starts at the first record at or after `fromMs`. With `untilMs`, which
 * is exclusive, it also tests each record. A record without a timestamp has the timestamp -1.
 */
export interface TimeRange {
  readonly fromMs?: number | undefined
  readonly untilMs?: number | undefined
}

export const isInRange = (
  { fromMs = -Infinity, untilMs = Infinity }: TimeRange,
  timestampMs: number,
): boolean => fromMs <= timestampMs && timestampMs < untilMs

/** Returns the range against which a read tests each record, if any. A start alone is only a position. */
export const testedRange = (times: TimeRange | undefined): TimeRange | undefined =>
  times?.untilMs === undefined ? undefined : times

/** Whether a batch's header allows a record in the range. The header has no minimum of the create times. */
export function mayBeInRange(times: TimeRange, batch: Buffer, at: number): boolean {
  const maxMs = maxTimestamp(batch, at)
  if (timestampType(batch, at) === TimestampType.LOG_APPEND_TIME) return isInRange(times, maxMs)
  return maxMs >= (times.fromMs ?? -Infinity)
}
