import { isTransactional, lastOffset, producerId } from '../../protocol/records/batch.ts'
import { ControlRecordType, controlRecordType } from '../../protocol/records/control-records.ts'
import { type LogRecord, recordsOf } from '../../protocol/records/record.ts'
import type { AbortedTxn } from '../index/transaction-index.ts'

/** An aborted transaction whose marker the cleaner has not reached yet. */
interface OngoingAbort {
  readonly txn: AbortedTxn
  /** Whether the cleaner has seen one of its batches. */
  hasBatches: boolean
}

/**
 * Tracks the open transactions while the cleaner scans a log (Kafka's `CleanedTransactionMetadata`). Aborted
 * batches can be removed, and so can a marker whose transaction has no batches left.
 */
export class CleanedTransactions {
  /** Producers with an open transaction that is not aborted. */
  readonly #committing = new Set<number>()
  readonly #aborting = new Map<number, OngoingAbort>()
  /** Aborted transactions that start later in the log, in descending order. */
  #ahead: AbortedTxn[] = []
  private readonly keepAborted: (txn: AbortedTxn) => void

  /** @param keepAborted called for each transaction whose abort marker is still needed */
  constructor(keepAborted: (txn: AbortedTxn) => void = () => {}) {
    this.keepAborted = keepAborted
  }

  /** Adds aborted transactions that overlap the next batches. */
  add(transactions: readonly AbortedTxn[]): void {
    if (transactions.length === 0) return
    this.#ahead = [...this.#ahead, ...transactions]
    this.#ahead.sort((a, b) => b.firstOffset - a.firstOffset)
  }

  /** Returns whether the batch belongs to an aborted transaction and can be discarded. */
  onBatch(bytes: Buffer, at: number): boolean {
    this.#enter(lastOffset(bytes, at))
    if (!isTransactional(bytes, at)) return false
    const id = producerId(bytes, at)
    const ongoing = this.#aborting.get(id)
    if (ongoing === undefined) this.#committing.add(id)
    else ongoing.hasBatches = true
    return ongoing !== undefined
  }

  /** Returns whether the control batch can be discarded, because its transaction has no batches left. */
  onControlBatch(bytes: Buffer, at: number): boolean {
    this.#enter(lastOffset(bytes, at))
    const marker = recordsOf(bytes, at).next().value as LogRecord | undefined
    // An earlier cleaning has removed the marker.
    if (marker === undefined) return true
    const id = producerId(bytes, at)
    const type = controlRecordType(marker.key)
    if (type === ControlRecordType.COMMIT) return !this.#committing.delete(id)
    if (type !== ControlRecordType.ABORT) return false
    const ongoing = this.#aborting.get(id)
    this.#aborting.delete(id)
    if (ongoing?.hasBatches !== true) return true
    this.keepAborted(ongoing.txn)
    return false
  }

  #enter(offset: number): void {
    for (;;) {
      const next = this.#ahead.at(-1)
      if (next === undefined || next.firstOffset > offset) return
      this.#ahead.pop()
      if (this.#aborting.has(next.producerId)) continue
      this.#aborting.set(next.producerId, { txn: next, hasBatches: false })
    }
  }
}
