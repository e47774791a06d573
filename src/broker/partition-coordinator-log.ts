import type {
  CoordinatorAppendCallback,
  CoordinatorLog,
} from '../coordinator/runtime/coordinator-log.ts'
import type { TransactionalWriter } from '../coordinator/runtime/transaction.ts'
import type { LogSlice, TransactionContext } from '../storage/log/log.ts'
import type { VerificationGuard } from '../storage/producer/transaction-verification.ts'
import type { Partition } from './partition.ts'
import type { AddPartitionsToTxnManager } from './transactions/add-partitions-to-txn-manager.ts'

/** Adapts a partition that this broker leads to the coordinator's log interface. */
export class PartitionCoordinatorLog implements CoordinatorLog {
  readonly name: string
  private readonly partition: Partition
  private readonly acks: number
  private readonly transactions: AddPartitionsToTxnManager

  /** @param acks -1 rejects appends while the ISR is smaller than `min.insync.replicas` */
  constructor(partition: Partition, acks: number, transactions: AddPartitionsToTxnManager) {
    this.partition = partition
    this.acks = acks
    this.transactions = transactions
    this.name = partition.name
  }

  get leaderEpoch(): number {
    return this.partition.leaderEpoch
  }

  get logStartOffset(): number {
    return this.partition.log.logStartOffset
  }

  get logEndOffset(): number {
    return this.partition.log.logEndOffset
  }

  get highWatermark(): number {
    return this.partition.highWatermark
  }

  get isReplicated(): boolean {
    return !this.partition.isSoleReplica
  }

  get maxBatchBytes(): number {
    return this.partition.settings.log.maxMessageBytes
  }

  read(offset: number, maxBytes: number): LogSlice | Promise<LogSlice> {
    return this.partition.readToEnd(offset, maxBytes)
  }

  append(batch: Buffer, done: CoordinatorAppendCallback, context?: TransactionContext): number {
    return this.partition.appendAsCoordinator(batch, this.acks, done, context).lastOffset + 1
  }

  verifyTransaction(writer: TransactionalWriter): Promise<VerificationGuard | undefined> {
    return this.transactions.verifyPartition(this.partition, writer)
  }

  deleteBefore(offset: number): void {
    this.partition.deleteRecords(offset)
  }

  watchHighWatermark(listener: (highWatermark: number) => void): () => void {
    return this.partition.watchHighWatermark(listener)
  }
}
