import type { TransactionPartitions } from '../../../src/broker/transactions/transaction-coordinators.ts'
import type { Input } from '../../../src/protocol/codec/index.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import type {
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse,
} from '../../../src/protocol/schema/add-partitions-to-txn.ts'

/** A transaction coordinator with scripted responses. */
export class FakeTransactionCoordinator implements TransactionPartitions {
  /** The error code for every requested partition. */
  errorCode: ErrorCode = ErrorCode.NONE
  /** The requested transactions, in order. */
  readonly requests: AddPartitionsToTxnRequest['transactions'][number][] = []
  /** While set, responses wait for this promise. */
  hold: Promise<void> | undefined
  /** The callbacks that wait for the previous transaction to end. */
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
    this.requests.push(...transactions)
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
