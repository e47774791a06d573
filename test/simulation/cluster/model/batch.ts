import {
  baseOffset,
  batchesOf,
  batchSize,
  ControlRecordType,
  controlRecordType,
  type LogRecord,
  lastOffset,
  nextOffset,
  partitionLeaderEpoch,
  recordsOf,
} from '../../../../src/protocol/records/index.ts'
import type { PartitionLog } from '../../../../src/storage/log/partition-log.ts'
import { withoutFaults } from '../disks/failing-disk.ts'

export type TransactionOutcome = 'committed' | 'aborted'

/** Returns one buffer for each complete batch. */
export const splitBatches = (bytes: Buffer): Buffer[] =>
  Array.from(batchesOf(bytes), (at) => bytes.subarray(at, at + batchSize(bytes, at)))

export const recordsIn = (batch: Buffer): LogRecord[] => [...recordsOf(batch, 0)]

export function outcomeOf(marker: Buffer): TransactionOutcome {
  const type = controlRecordType(recordsIn(marker)[0]!.key)
  return type === ControlRecordType.COMMIT ? 'committed' : 'aborted'
}

export const describeBatch = (batch: Buffer): string =>
  `batch ${baseOffset(batch, 0)}-${lastOffset(batch, 0)} of epoch ${partitionLeaderEpoch(batch, 0)}`

/** Reads the batches whose last offset is in `[from, to)` from the segment files, bypassing the indexes. */
export function readBatches(log: PartitionLog, from: number, to: number): Buffer[] {
  const segments = log.files.segments.all
  const batches: Buffer[] = []
  segments.forEach((segment, index) => {
    if ((segments[index + 1]?.baseOffset ?? to) <= from || segment.baseOffset >= to) return
    const buffer = Buffer.allocUnsafe(segment.visibleSize)
    // A segment opens its file on first use.
    const file = withoutFaults(() => segment.file)
    const bytes = buffer.subarray(0, file.readSync(buffer, 0, buffer.length, 0))
    for (const at of batchesOf(bytes)) {
      const end = nextOffset(bytes, at)
      if (end > from && end <= to) batches.push(bytes.subarray(at, at + batchSize(bytes, at)))
    }
  })
  return batches
}
