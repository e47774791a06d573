import {
  baseOffset,
  batchSize,
  HEADER_SIZE,
  isControl,
  MAGIC_V2,
  magic,
  producerId,
  recordsCount,
} from '../../../../protocol/records/batch.ts'

/** Record counts from batch headers. In truncated data, only batches with a complete header count. */
export interface RecordCounts {
  readonly all: number
  /** Transaction markers. */
  readonly control: number
  /** Records of aborted transactions. */
  readonly aborted: number
}

/**
 * @param abortedTransactions from a Fetch response; each lasts until its producer's next marker
 * @param isWhole whether the capture has all bytes, so that the client too receives an incomplete batch
 */
export function countRecords(
  records: Buffer | null,
  abortedTransactions: readonly {
    readonly producerId: number
    readonly firstOffset: number
  }[] = [],
  isWhole = false,
): RecordCounts {
  const counts = { all: 0, control: 0, aborted: 0 }
  if (records === null) return counts
  const upcoming = abortedTransactions.toSorted((a, b) => b.firstOffset - a.firstOffset)
  const abortedProducers = new Set<number>()
  for (let at = 0; at + HEADER_SIZE <= records.length; at += Math.max(1, batchSize(records, at))) {
    if (isWhole && at + batchSize(records, at) > records.length) break
    if (magic(records, at) !== MAGIC_V2) {
      counts.all++
      continue
    }
    const count = recordsCount(records, at)
    counts.all += count
    while (upcoming.length > 0 && upcoming.at(-1)!.firstOffset <= baseOffset(records, at)) {
      abortedProducers.add(upcoming.pop()!.producerId)
    }
    if (isControl(records, at)) {
      counts.control += count
      abortedProducers.delete(producerId(records, at))
    } else if (abortedProducers.has(producerId(records, at))) counts.aborted += count
  }
  return counts
}
