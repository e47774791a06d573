import type { SourceRecord } from '../read/record-source.ts'

/** The length in ms of a lap whose records have no gaps. */
const DEFAULT_LAP_MS = 1000

export interface ScheduledRecord {
  readonly row: SourceRecord
  /** The time in ms after the first record at which this one is sent. It never decreases. */
  readonly dueMs: number
  /** The time in ms by which its new timestamp precedes that. Undefined if it gets none. */
  readonly lateMs?: number
}

/** Assigns times to records. Call it once for each, in order. */
export type Schedule = (row: SourceRecord) => ScheduledRecord

/** @param rate in records per second */
export const dueMsAtRate = (index: number, rate: number): number => (1000 * index) / rate

export function rateSchedule(rate: number): Schedule {
  let count = 0
  return (row) => ({ row, dueMs: dueMsAtRate(count++, rate) })
}

/** Returns a record's timestamp. An export has -1 for a record without one. */
export const eventTimeOf = ({ record: { timestamp } }: SourceRecord): number | undefined =>
  timestamp === undefined || timestamp < 0 ? undefined : timestamp

/**
 * Keeps the gaps between timestamps, divided by the speed. A record without a timestamp, or with an older
 * one than an earlier record, follows its predecessor immediately.
 *
 * @param lapLength the number of records after which the input repeats, one average gap after its newest record
 */
export function speedSchedule(speed: number, lapLength: number): Schedule {
  let count = 0
  let firstMs: number | undefined
  let spanMs = 0
  let lapStartMs = 0
  let dueMs = 0
  return (row) => {
    if (count++ === lapLength) {
      count = 1
      lapStartMs += spanMs === 0 ? DEFAULT_LAP_MS : spanMs + Math.ceil(spanMs / (lapLength - 1))
    }
    const timestamp = eventTimeOf(row)
    if (timestamp === undefined) return { row, dueMs }
    firstMs ??= timestamp
    spanMs = Math.max(spanMs, timestamp - firstMs)
    const eventMs = (lapStartMs + timestamp - firstMs) / speed
    dueMs = Math.max(dueMs, eventMs)
    return { row, dueMs, lateMs: dueMs - eventMs }
  }
}
