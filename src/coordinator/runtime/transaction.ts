import { buildEndTxnMarker, ControlRecordType } from '../../protocol/records/index.ts'
import type { VerificationGuard } from '../../storage/producer/transaction-verification.ts'

/**
 * The transaction features that a client supports, by request version (Kafka's
 * `TransactionSupportedOperation`, KIP-890):
 * - `defaultError`: gets INVALID_TXN_STATE if its transaction can only be aborted
 * - `genericError`: gets TRANSACTION_ABORTABLE in that case
 * - `addPartition`: the write itself adds the partition to the transaction (transaction version 2)
 */
export type SupportedOperation = 'defaultError' | 'genericError' | 'addPartition'

/** A transactional producer, as the transaction coordinator identifies it. */
export interface TransactionalWriter {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
  readonly operation: SupportedOperation
}

/** The producer whose transaction a batch belongs to. */
export interface TransactionalProducer {
  readonly producerId: number
  readonly producerEpoch: number
  /** Proof that the transaction coordinator has verified the partition. */
  readonly guard: VerificationGuard | undefined
}

/** The contents of a transaction marker (KIP-98). */
export interface TransactionEnd {
  readonly producerId: number
  readonly producerEpoch: number
  /** Leader epoch of the transaction coordinator's partition. */
  readonly coordinatorEpoch: number
  /** False if the transaction was aborted. */
  readonly committed: boolean
  /** 0 if unknown. */
  readonly transactionVersion: number
}

/** Builds the control batch that ends a transaction in one partition. */
export function markerOf(end: TransactionEnd, timestamp: number): Buffer {
  const { producerId, producerEpoch, coordinatorEpoch, committed } = end
  return buildEndTxnMarker({
    type: committed ? ControlRecordType.COMMIT : ControlRecordType.ABORT,
    producerId,
    producerEpoch,
    coordinatorEpoch,
    timestamp,
  })
}
