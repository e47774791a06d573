import {
  baseOffset,
  batchSize,
  HEADER_SIZE,
  isControl,
  MAGIC_V2,
  magic,
  nextOffset,
  recordsCount,
} from '../../../protocol/records/batch.ts'
import { nextMessage } from '../../../protocol/records/legacy/message.ts'
import { RecordRegion } from '../../../protocol/records/record-region.ts'
import type { FetchResponse } from '../../../protocol/schema/fetch.ts'
import { AbortedTransactions } from '../../cluster-client/consumer/aborted-transactions.ts'

export type FetchedPartition = FetchResponse['responses'][number]['partitions'][number]

export interface SentRecords {
  /**
   * The number of records for the application, without markers and the records of listed aborted transactions. It
   * can be too high if the fetch starts inside a compacted batch.
   */
  count: number
  /** The number of records of listed aborted transactions. */
  aborted: number
  markers: number
  /** The base offset of the first batch, if that is below the fetch offset. */
  baseOffset: number
  /** The offset after the last complete batch, or the fetch offset if there is none. */
  endOffset: number
}

/** Summarizes the records of a Fetch response from their batch headers. */
export function summarizeRecords(fetched: FetchedPartition, fetchOffset: number): SentRecords {
  const { records, abortedTransactions } = fetched
  if (records instanceof RecordRegion) return summarizeRegion(records, fetchOffset)
  const aborted = abortedTransactions?.length
    ? new AbortedTransactions(abortedTransactions)
    : undefined
  const sent = { count: 0, aborted: 0, markers: 0, baseOffset: fetchOffset, endOffset: fetchOffset }
  // Every message format starts with the offset and the size. The last batch can be incomplete.
  for (let at = 0; records && nextMessage(records, at) !== -1; at += batchSize(records, at)) {
    if (batchSize(records, at) < HEADER_SIZE || magic(records, at) !== MAGIC_V2) {
      // A legacy message has the offset of its last record.
      add(sent, baseOffset(records, at) + 1, Number.POSITIVE_INFINITY)
      continue
    }
    if (at === 0) sent.baseOffset = Math.min(baseOffset(records, at), fetchOffset)
    const isHidden = aborted?.has(records, at) || isControl(records, at)
    if (isControl(records, at)) sent.markers++
    else if (isHidden) sent.aborted += recordsCount(records, at)
    add(sent, nextOffset(records, at), isHidden ? 0 : recordsCount(records, at))
  }
  return sent
}

function summarizeRegion(
  { baseOffset, endOffset }: RecordRegion,
  fetchOffset: number,
): SentRecords {
  const count = endOffset - Math.max(baseOffset, fetchOffset)
  return { count, aborted: 0, markers: 0, baseOffset: Math.min(baseOffset, fetchOffset), endOffset }
}

function add(sent: SentRecords, endOffset: number, count: number): void {
  if (endOffset <= sent.endOffset) return
  sent.count += Math.min(count, endOffset - sent.endOffset)
  sent.endOffset = endOffset
}
