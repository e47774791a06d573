import {
  ControlRecordType,
  controlRecordType,
  isControl,
  isTransactional,
  lastOffset,
  producerId,
  recordsOf,
} from '../../../protocol/records/index.ts'

/**
 * Identifies the fetched batches that belong to aborted transactions. Check batches in offset
 * order.
 */
export class AbortedTransactions {
  /** Producers with an aborted transaction at the current offset. */
  readonly #producerIds = new Set<number>()
  readonly #next: { readonly producerId: number; readonly firstOffset: number }[]

  /** @param listed the aborted transactions of the Fetch response */
  constructor(listed: readonly { readonly producerId: number; readonly firstOffset: number }[]) {
    this.#next = [...listed].sort((a, b) => a.firstOffset - b.firstOffset)
  }

  /** Whether the batch at position `at` is aborted. */
  has(records: Buffer, at: number): boolean {
    const end = lastOffset(records, at)
    while (this.#next.length > 0 && this.#next[0]!.firstOffset <= end) {
      this.#producerIds.add(this.#next.shift()!.producerId)
    }
    if (!isControl(records, at)) {
      return isTransactional(records, at) && this.#producerIds.has(producerId(records, at))
    }
    for (const { key } of recordsOf(records, at)) {
      if (controlRecordType(key) !== ControlRecordType.ABORT) continue
      this.#producerIds.delete(producerId(records, at))
    }
    return false
  }
}
