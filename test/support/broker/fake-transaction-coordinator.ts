import type { TransactionPartitions } from '../../../src/broker/transactions/transaction-coordinators.js'
import type { Input } from '../../../src/protocol/codec/index.js'
import { ErrorCode } from '../../../src/protocol/errors.js'
import type {
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse,
} from '../../../src/protocol/schema/add-partitions-to-txn.js'

/** A transaction coordinator that answers what it is told to. */
export class FakeTransactionCoordinator implements TransactionPartitions {
  /** Of every partition that is asked about. */
  errorCode: ErrorCode = ErrorCode.NONE
  /** What was asked, in order. */
  readonly asked: AddPartitionsToTxnRequest['transactions'][number][] = []
  /** While set, answers wait for it. */
  hold: Promise<void> | undefined
  /** To be called when the transaction before has ended. */
  readonly waiting = new Set<() => void>()

  partitionFor(): number {
    return 0
  }

  whenEnded(_transactionalId: string, callback: () => void): () => void {
    this.waiting.add(callback)
    return () => this.waiting.delete(callback)
  }

  async addPartitionsToTxn(
    _context: { readonly apiVersion: number },
    { transactions }: AddPartitionsToTxnRequest,
  ): Promise<Input<typeof AddPartitionsToTxnResponse>> {
    this.asked.push(...transactions)
    await this.hold
    return {
      errorCode: ErrorCode.NONE,
      resultsByTransaction: transactions.map(({ transactionalId, topics }) => ({
        transactionalId,
        topicResults: topics.map(({ name, partitions }) => ({
          name,
          resultsByPartition: partitions.map((partitionIndex) => ({
            partitionIndex,
            partitionErrorCode: this.errorCode,
          })),
        })),
      })),
    }
  }
}
