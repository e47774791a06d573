// Finds the first record of a time. ListOffsets alone cannot, because it also finds transaction markers, which have
// the broker's time, and aborted records. Concurrent searches share their requests.

import { isRetriablePartitionError } from '../../../client/retry.ts'
import { type Clock, pause } from '../../../env/time/clock.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { partitionName } from '../../../protocol/topic-partition.ts'
import { listOffset, MAX_TIMESTAMP } from '../list-offsets.ts'
import { namedError } from '../response-errors.ts'
import type { Isolation } from './fetch.ts'
import { damageText, type OffsetRange, offsetsText } from './fetched-records.ts'
import { EMPTY_BACKOFF_MS, MAX_EMPTY_RESPONSES, PartitionScan } from './partition-scan.ts'
import type { Leaders } from './shared-fetch.ts'
import type { TimeRange } from './time-range.ts'

/** The errors of records that cannot be read, although their offsets are available. */
const UNREADABLE: ReadonlySet<number> = new Set([
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.INVALID_RECORD,
  ErrorCode.MESSAGE_TOO_LARGE,
])

export interface SearchOptions {
  /** `read_committed` (the default) skips aborted records. Those of open transactions can still be committed. */
  readonly isolation?: Isolation | undefined
  /** Makes the search fail if the topic is recreated. */
  readonly topicId?: string | undefined
  /** Makes every error of a fetch an obstacle, for a caller that reports it and needs no records. */
  readonly toleratesErrors?: boolean
}

export interface SearchResult {
  /** The record's offset, or the end of the range if there is no such record. */
  readonly offset: number
  /** The record's timestamp; undefined if none was found. */
  readonly timestampMs?: number
  /** The reason why the search has stopped at `offset`. No wanted record is before it. */
  readonly obstacle?: string
}

/** Brokers in this process have no clock, and never respond without the records that they have. */
type SearchedBrokers = Leaders & { readonly clock?: Clock }

/**
 * Finds the first data record of a range that is at or after a time.
 *
 * @param range must have been read before this call, so that a record that arrives meanwhile is after its end
 * @throws KafkaError
 */
export async function findTime(
  brokers: SearchedBrokers,
  range: OffsetRange,
  timeMs: number,
  options: SearchOptions = {},
): Promise<SearchResult> {
  const rest = await skipOlder(brokers, range, timeMs, options)
  return findRecord(brokers, rest, { fromMs: timeMs }, options)
}

/** The first step of {@link findTime}. Removes the offsets from a range that a lookup proves to be older. */
export async function skipOlder(
  brokers: SearchedBrokers,
  range: OffsetRange,
  timeMs: number,
  options: SearchOptions,
): Promise<OffsetRange> {
  if (range.from >= range.to) return range
  return { ...range, from: Math.max(range.from, await lookUp(brokers, range, timeMs, options)) }
}

/** Returns an offset before which all records are older than a time. */
async function lookUp(
  brokers: SearchedBrokers,
  range: OffsetRange,
  timeMs: number,
  { topicId }: SearchOptions,
): Promise<number> {
  // Negative timestamps have special meanings in ListOffsets.
  if (timeMs < 0) return range.from
  const route = { topicId, isRetriable: isRetriablePartitionError }
  const query = (timestamp: bigint) => listOffset(brokers, range, timestamp, route)
  const find = async (): Promise<number> => {
    const { errorCode, offset } = await query(BigInt(timeMs))
    if (errorCode !== ErrorCode.NONE) throw namedError(partitionName(range), errorCode)
    return offset
  }
  const offset = await find()
  if (offset >= 0) return offset
  // Apache Kafka searches only one segment, and finds nothing if that one has no timestamps, or if its matches
  // have been deleted. Only the maximum proves that there is no later record.
  const { errorCode, timestamp = -1n } = await query(MAX_TIMESTAMP)
  if (errorCode === ErrorCode.NONE && 0n <= timestamp && timestamp < timeMs) return range.to
  // The maximum can also be that of a new record.
  return find()
}

/** Finds the first data record of a range whose timestamp is within `times`. @throws KafkaError */
export async function findRecord(
  brokers: SearchedBrokers,
  range: OffsetRange,
  times: TimeRange,
  { isolation = 'read_committed', topicId, toleratesErrors }: SearchOptions = {},
): Promise<SearchResult> {
  let found: SearchResult | undefined
  const stopAt = (offset: number, obstacle: string): void => {
    found ??= { offset: Math.max(offset, range.from), obstacle }
  }
  const scan = new PartitionScan(brokers, range, {
    isolation,
    topicId,
    times,
    passesOpenTransactions: true,
    sharesRequests: true,
    onDeleted: (deleted) => stopAt(deleted.from, `${offsetsText(deleted)} have been deleted`),
    onDamage: (damage) => {
      stopAt(damage.from, damageText(damage))
      return 'skip'
    },
  })
  try {
    for (let emptyResponses = 0; emptyResponses < MAX_EMPTY_RESPONSES; emptyResponses++) {
      await scan.read((_batch, _at, { offset, timestamp }) => {
        found ??= { offset, timestampMs: timestamp }
        return false
      })
      if (found || scan.offset >= range.to || brokers.clock === undefined) {
        return found ?? { offset: range.to }
      }
      await pause(brokers.clock, EMPTY_BACKOFF_MS)
    }
    stopAt(scan.offset, `the leader returns no records at offset ${scan.offset}`)
  } catch (error) {
    if (!(error instanceof KafkaError && (toleratesErrors || UNREADABLE.has(error.code))))
      throw error
    stopAt(scan.offset, error.message)
  }
  return found!
}
