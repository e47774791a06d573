// Reads a bounded sample of a group's unread records.

import { KafkaError } from '../../../protocol/errors.ts'
import type { LogRecord } from '../../../protocol/records/index.ts'
import type { TopicPartition } from '../../../protocol/topic-partition.ts'
import { mapInBatches } from '../../../util/map-in-batches.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { fetchPartition } from '../../cluster-client/consumer/fetch.ts'
import { FetchedRecords } from '../../cluster-client/consumer/fetched-records.ts'
import type { LagRow } from './lag-rates.ts'

/** Maximum number of partitions whose first unread record is read. */
export const MAX_PARTITIONS = 100
const HEAD_BYTES = 8 * 1024
/** Maximum number of fetches in a partition that return only markers and aborted records. */
const MAX_EMPTY_FETCHES = 4
/** Keys are sampled at this many evenly spaced offsets. */
const SAMPLE_POINTS = 8
const RECORDS_PER_POINT = 125
const POINT_BYTES = 64 * 1024
const MAX_KEY_LENGTH = 60
/** A timestamp that is further in the future gives no age. */
const MAX_SKEW_MS = 5000

type Leaders = Pick<Brokers, 'leader'>

export interface OldestRecord extends TopicPartition {
  readonly offset: number
  readonly timestampMs: number
  /** The time since its timestamp, or 0 if that is in the future. */
  readonly ageMs: number
  /** False if a partition that was not read can have an older record. */
  readonly isExact: boolean
}

export interface KeySample {
  readonly records: number
  /** The most frequent key as text, or as `0x` and hexadecimal digits. A long one is truncated. Null is no key. */
  readonly key: string | null
  /** The fraction of the records that have it. */
  readonly share: number
}

export const firstUnread = ({ position, logStartOffset }: LagRow): number =>
  Math.max(position, logStartOffset)

/** Returns undefined if no unread record with a timestamp can be read. */
export async function oldestUnread(
  brokers: Leaders,
  rows: readonly LagRow[],
  wallMs: number,
): Promise<OldestRecord | undefined> {
  const lagging = rows.filter(({ lag }) => lag > 0).sort((a, b) => b.lag - a.lag)
  const heads = await mapInBatches(lagging.slice(0, MAX_PARTITIONS), async (row) => {
    const [record] = await readFrom(brokers, row, firstUnread(row), row.highWatermark, 1)
    if (record === undefined || record.timestamp < 0) return []
    if (record.timestamp > wallMs + MAX_SKEW_MS) return []
    const { topic, partition } = row
    return [{ topic, partition, offset: record.offset, timestampMs: record.timestamp }]
  })
  const found = heads.flat().sort((a, b) => a.timestampMs - b.timestampMs)
  if (found.length === 0) return undefined
  const oldest = found[0]!
  const isExact = found.length === lagging.length && !lagging.some(({ isEstimate }) => isEstimate)
  return { ...oldest, ageMs: Math.max(0, Math.round(wallMs - oldest.timestampMs)), isExact }
}

/** Finds the most frequent key among the unread records of a partition. */
export async function sampleKeys(brokers: Leaders, row: LagRow): Promise<KeySample | undefined> {
  const from = firstUnread(row)
  const offsetAt = (point: number): number =>
    from + Math.floor(((row.highWatermark - from) * point) / SAMPLE_POINTS)
  const counts = new Map<string | undefined, number>()
  let records = 0
  for (let point = 0; point < SAMPLE_POINTS; point++) {
    const [start, end] = [offsetAt(point), offsetAt(point + 1)]
    for (const { key } of await readFrom(brokers, row, start, end, RECORDS_PER_POINT)) {
      const bytes = key?.toString('latin1')
      counts.set(bytes, (counts.get(bytes) ?? 0) + 1)
      records++
    }
  }
  if (records === 0) return undefined
  const [bytes, count] = [...counts].reduce((a, b) => (b[1] > a[1] ? b : a))
  const key = bytes === undefined ? null : keyText(Buffer.from(bytes, 'latin1'))
  return { records, key, share: count / records }
}

function keyText(bytes: Buffer): string {
  const text = bytes.toString()
  const shown = /[\p{C}\ufffd`]/u.test(text) ? `0x${bytes.toString('hex')}` : text
  return shown.length > MAX_KEY_LENGTH ? `${shown.slice(0, MAX_KEY_LENGTH)}…` : shown
}

/** Returns the records of one fetch, or none after an error, such as a denial. */
async function readFrom(
  brokers: Leaders,
  { topic, partition, lastStableOffset }: LagRow,
  from: number,
  to: number,
  maxRecords: number,
): Promise<readonly LogRecord[]> {
  const records: LogRecord[] = []
  const maxBytes = maxRecords === 1 ? HEAD_BYTES : POINT_BYTES
  let offset = from
  try {
    for (let i = 0; i < MAX_EMPTY_FETCHES && offset < to && records.length === 0; i++) {
      const position = { topic, partition, offset }
      const isolation = offset < lastStableOffset ? 'read_committed' : 'read_uncommitted'
      const leader = brokers.leader(topic, partition, { isRetriable: () => false })
      const response = await fetchPartition(leader, position, { isolation, maxBytes })
      const fetched = new FetchedRecords(position, response, () => 'skip', to)
      for (const [, , record] of fetched) if (records.push(record) === maxRecords) break
      offset = fetched.nextOffset
    }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
  }
  return records
}
