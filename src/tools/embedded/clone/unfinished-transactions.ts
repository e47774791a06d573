import {
  isControl,
  isTransactional,
  maxTimestamp,
  producerEpoch,
  producerId,
  recordsCount,
} from '../../../protocol/records/batch.ts'
import { buildEndTxnMarker, ControlRecordType } from '../../../protocol/records/control-records.ts'

interface Transaction {
  readonly producerEpoch: number
  readonly timestamp: number
  readonly isAborted: boolean
}

/**
 * Finds the transactions whose markers follow the end of a copied range. Even a copy that ends at the
 * last stable offset can have some, and they would block `read_committed` consumers forever.
 */
export class UnfinishedTransactions {
  readonly #byProducerId = new Map<number, Transaction>()

  /** Call this for each batch, in offset order. */
  add(batches: Buffer, at: number, isAborted: boolean): void {
    if (!isTransactional(batches, at)) return
    const id = producerId(batches, at)
    if (!isControl(batches, at)) {
      const timestamp = maxTimestamp(batches, at)
      this.#byProducerId.set(id, {
        producerEpoch: producerEpoch(batches, at),
        timestamp,
        isAborted,
      })
    } else if (recordsCount(batches, at) > 0) this.#byProducerId.delete(id)
  }

  /** Returns a marker for each, at consecutive offsets. */
  markers(firstOffset: number): Buffer[] {
    return [...this.#byProducerId].map(([id, { isAborted, ...transaction }], index) =>
      buildEndTxnMarker({
        ...transaction,
        type: isAborted ? ControlRecordType.ABORT : ControlRecordType.COMMIT,
        producerId: id,
        coordinatorEpoch: 0,
        baseOffset: firstOffset + index,
      }),
    )
  }
}
