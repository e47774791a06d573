import type { KafkaError } from '../../protocol/errors.ts'
import type { LogSlice, TransactionContext } from '../../storage/log/log.ts'
import type { VerificationGuard } from '../../storage/producer/transaction-verification.ts'
import type { TransactionalWriter } from './transaction.ts'

/** Called once, when an append has been written or has failed without writing anything. */
export type CoordinatorAppendCallback = (error: KafkaError | null) => void

/** A coordinator's view of the log of a partition that this node leads. */
export interface CoordinatorLog {
  /** The name for log messages, e.g. `__consumer_offsets-3`. */
  readonly name: string
  readonly leaderEpoch: number
  readonly logStartOffset: number
  /** The offset after the last readable record. */
  readonly logEndOffset: number
  /** All records before this offset are committed. */
  readonly highWatermark: number
  /** Whether the partition has other replicas, for which a commit may have to wait. */
  readonly isReplicated: boolean
  /** The topic's `max.message.bytes`. */
  readonly maxBatchBytes: number

  /**
   * Reads whole batches from `offset`: about `maxBytes`, and at least one batch.
   *
   * @throws KafkaError a storage error, thrown or as a rejection
   */
  read(offset: number, maxBytes: number): LogSlice | Promise<LogSlice>
  /**
   * Appends one batch as the leader, assigning offsets in place. The `done` callbacks run in append
   * order, possibly before this method returns.
   *
   * @returns the offset after the batch's last record
   * @throws KafkaError if the batch is rejected (NOT_ENOUGH_REPLICAS, NOT_LEADER_OR_FOLLOWER,
   *   MESSAGE_TOO_LARGE, KAFKA_STORAGE_ERROR, INVALID_TXN_STATE, …); `done` is then not called
   */
  append(batch: Buffer, done: CoordinatorAppendCallback, context?: TransactionContext): number
  /**
   * Asks the transaction coordinator to verify that this partition is in the writer's transaction,
   * or to add it (KIP-890).
   *
   * @returns the guard for the append, or undefined if the log already knows the transaction.
   *   Rejects with the transaction coordinator's error.
   */
  verifyTransaction(writer: TransactionalWriter): Promise<VerificationGuard | undefined>
  /**
   * Deletes the records before a committed offset.
   *
   * @throws KafkaError POLICY_VIOLATION if the topic is compact-only, or a storage error
   */
  deleteBefore(offset: number): void
  /** Calls `listener` with each new high watermark. Returns a function that unsubscribes. */
  watchHighWatermark(listener: (highWatermark: number) => void): () => void
}
