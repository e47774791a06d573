import {
  baseOffset,
  batchSize,
  HEADER_SIZE,
  isControl,
  isTransactional,
  lastOffset,
  producerId,
} from '../../protocol/records/batch.ts'
import { ControlRecordType, controlRecordType } from '../../protocol/records/control-records.ts'
import { recordsOf } from '../../protocol/records/record.ts'
import type { OffsetRange } from './run-list.ts'

export interface FetchedBatch extends OffsetRange {
  /** Position of its first byte. */
  readonly position: number
  readonly end: number
}

export interface AbortedTransaction {
  readonly producerId: number
  readonly firstOffset: number
}

/** Returns the complete batches in `records`, ignoring a partial one at the end. */
export function batchesIn(records: Buffer): FetchedBatch[] {
  const batches: FetchedBatch[] = []
  for (let position = 0; position + HEADER_SIZE <= records.length;) {
    const end = position + batchSize(records, position)
    if (end > records.length) break
    const firstOffset = baseOffset(records, position)
    batches.push({ firstOffset, lastOffset: lastOffset(records, position), position, end })
    position = end
  }
  return batches
}

/** Returns the batches of aborted transactions, which `read_committed` consumers must not receive. */
export function abortedBatches(
  records: Buffer,
  batches: readonly FetchedBatch[],
  transactions: readonly AbortedTransaction[],
): FetchedBatch[] {
  if (transactions.length === 0) return []
  const pending = [...transactions].sort((one, other) => one.firstOffset - other.firstOffset)
  const aborting = new Set<number>()
  return batches.filter(({ position, lastOffset: last }) => {
    while (pending.length > 0 && pending[0]!.firstOffset <= last) {
      aborting.add(pending.shift()!.producerId)
    }
    const producer = producerId(records, position)
    if (isControl(records, position)) {
      if (isAbort(records, position)) aborting.delete(producer)
      return false
    }
    return isTransactional(records, position) && aborting.has(producer)
  })
}

function isAbort(records: Buffer, position: number): boolean {
  for (const { key } of recordsOf(records, position)) {
    return controlRecordType(key) === ControlRecordType.ABORT
  }
  return false
}

/** Returns the bytes of the batches that overlap the range. The first may start before it. */
export function sliceOf(
  records: Buffer,
  batches: readonly FetchedBatch[],
  { firstOffset, lastOffset: last }: OffsetRange,
): Buffer {
  // As in Apache Kafka, a partial batch after a single complete batch is kept.
  if (batches.length === 1) return records
  const from = batches.findLast((batch) => batch.firstOffset <= firstOffset) ?? batches[0]
  const to = batches.findLast((batch) => batch.firstOffset <= last) ?? from
  return records.subarray(from?.position ?? 0, to?.end ?? 0)
}
