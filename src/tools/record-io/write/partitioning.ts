// Divides the rows of an input among partitions, rounds and batches.

import { HEADER_SIZE } from '../../../protocol/records/batch.ts'
import type { PackedRecords } from './packed-records.ts'

/** Batch limits, well below the default `max.message.bytes`. A share consumer acquires a whole batch. */
const MAX_BATCH_RECORDS = 1000
export const MAX_BATCH_BYTES = 256 * 1024
/** The average number of records per partition in a round. Keys give some partitions more. */
const ROUND_RECORDS = 900
/** An upper bound on the length, attributes and deltas of a record. */
const ROW_OVERHEAD = 21

/** The rows of packed records that are for one partition, in order. */
export interface PartitionRows {
  readonly partition: number
  readonly records: PackedRecords
  readonly rows: readonly number[]
}

/** The rows of one batch. */
export interface BatchRows extends PartitionRows {
  /** An upper bound on its uncompressed size in bytes. */
  readonly size: number
}

/** Names a row in a list, such as `line 5`. */
export const placeOf = (records: PackedRecords, row: number): string =>
  records.placeOf(row)?.replace(/: the (record|event)$/, '') ??
  `record ${records.positionOf(row) + 1}`

/**
 * Divides the records of an input among partitions. A record has an explicit partition, or else gets the one
 * that the Java client would choose for its key. Records with neither are distributed round-robin.
 */
export class Partitioner {
  #turn = 0
  readonly partitions: number

  constructor(partitions: number) {
    this.partitions = partitions
  }

  partitionOf(records: PackedRecords, row: number): number {
    const { partitions } = this
    const given = records.partitionOf(row)
    if (given !== undefined || partitions === 1) return given ?? 0
    return records.partitionByKey(row, partitions) ?? this.#turn++ % partitions
  }

  /** Returns the partitions in ascending order. */
  divide(records: PackedRecords, rows: readonly number[]): PartitionRows[] {
    const divided: PartitionRows[] = []
    const byPartition: number[][] = []
    for (const row of rows) {
      const partition = this.partitionOf(records, row)
      if (byPartition[partition] === undefined) {
        byPartition[partition] = []
        divided.push({ partition, records, rows: byPartition[partition] })
      }
      byPartition[partition].push(row)
    }
    return divided.sort((a, b) => a.partition - b.partition)
  }
}

/**
 * Cuts rows into rounds with about one batch per partition. The partitions of a topic then advance together, so
 * that consumers receive an input roughly in its order. A record that exceeds a batch has a round of its own.
 */
export function* roundsOf(
  records: PackedRecords,
  rows: readonly number[],
  partitions: number,
): Generator<number[]> {
  const maxRows = partitions * ROUND_RECORDS
  const maxBytes = partitions * (MAX_BATCH_BYTES - HEADER_SIZE)
  let start = 0
  let bytes = 0
  for (let i = 0; i < rows.length; i++) {
    const size = records.sizeOf(rows[i]!)
    const weight = size > MAX_BATCH_BYTES ? maxBytes : ROW_OVERHEAD + size
    if (i > start && (i - start === maxRows || bytes + weight > maxBytes)) {
      yield rows.slice(start, i)
      start = i
      bytes = 0
    }
    bytes += weight
  }
  if (start < rows.length) yield rows.slice(start)
}

/** Cuts the rows of a partition into batches. A record that needs compression has a batch of its own. */
export function* batchesOf(part: PartitionRows, maxBytes: number): Generator<BatchRows> {
  const { partition, records, rows } = part
  const hasCompressed = records.compressed.size > 0
  let start = 0
  let size = HEADER_SIZE
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!
    const rowSize = ROW_OVERHEAD + records.sizeOf(row)
    const isAlone =
      hasCompressed && (records.compressed.has(row) || records.compressed.has(rows[start]!))
    if (i > start && (isAlone || i - start === MAX_BATCH_RECORDS || size + rowSize > maxBytes)) {
      yield { partition, records, rows: rows.slice(start, i), size }
      start = i
      size = HEADER_SIZE
    }
    size += rowSize
  }
  if (start < rows.length) yield { partition, records, rows: rows.slice(start), size }
}
