import type { RE2JS } from 're2js'
import type { Clock } from '../../env/time/clock.ts'
import type { Input } from '../../protocol/codec/index.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { compileRe2 } from '../../protocol/java/re2.ts'
import { explained } from '../../protocol/rejection.ts'
import type { DescribeTransactionsResponse } from '../../protocol/schema/describe-transactions.ts'
import type {
  ListTransactionsRequest,
  ListTransactionsResponse,
} from '../../protocol/schema/list-transactions.ts'
import { type Producer, requireWritable } from './decisions.ts'
import type { MarkerSender } from './marker-sender.ts'
import type { TopicPartitions } from './topic-partitions.ts'
import type { Transaction } from './transaction.ts'
import { uninitializedId } from './transaction-config.ts'
import { transactionStateName, transactionStateOf } from './transaction-state.ts'

export type DescribedTransaction = Input<
  typeof DescribeTransactionsResponse
>['transactionStates'][number]
export type ListedTransaction = Input<typeof ListTransactionsResponse>['transactionStates'][number]

/** The ListTransactions filters. */
export interface TransactionFilter {
  /** The requested state names that do not exist. */
  readonly unknownStates: readonly string[]
  matches(transaction: Transaction, nowMs: number): boolean
}

/** @throws KafkaError INVALID_REGULAR_EXPRESSION */
export function transactionFilter({
  stateFilters,
  producerIdFilters,
  durationFilter,
  transactionalIdPattern,
}: ListTransactionsRequest): TransactionFilter {
  const states = new Set(stateFilters.map(transactionStateOf))
  const producerIds = new Set(producerIdFilters)
  const pattern = transactionalIdPattern ? compile(transactionalIdPattern) : undefined
  return {
    unknownStates: [...new Set(stateFilters)].filter(
      (name) => transactionStateOf(name) === undefined,
    ),
    matches: (transaction, nowMs) =>
      (producerIds.size === 0 || producerIds.has(transaction.producerId)) &&
      (states.size === 0 || states.has(transaction.state)) &&
      (durationFilter < 0 || nowMs - transaction.startTimestampMs > durationFilter) &&
      (pattern === undefined || pattern.matches(transaction.transactionalId)),
  }
}

/** Uses RE2, so that no pattern can block the broker. KIP-1152 specifies Java's syntax. */
function compile(pattern: string): RE2JS {
  try {
    return compileRe2(pattern)
  } catch (error) {
    throw explained(ErrorCode.INVALID_REGULAR_EXPRESSION, (error as Error).message)
  }
}

/** Queries of the committed transactions of one partition. */
export class TransactionQueries {
  private readonly transactions: ReadonlyMap<string, Transaction>
  private readonly markers: MarkerSender
  private readonly clock: Clock

  constructor(transactions: ReadonlyMap<string, Transaction>, markers: MarkerSender, clock: Clock) {
    this.transactions = transactions
    this.markers = markers
    this.clock = clock
  }

  /**
   * Returns the partitions to which the producer may write. As in Kafka, an uncommitted end of the
   * transaction does not matter, because the append checks that no marker has arrived since.
   *
   * @throws KafkaError INVALID_PRODUCER_ID_MAPPING, PRODUCER_FENCED, CONCURRENT_TRANSACTIONS
   */
  writablePartitions(transactionalId: string, producer: Producer): TopicPartitions {
    const transaction = this.transactions.get(transactionalId)
    if (transaction === undefined) throw uninitializedId(transactionalId)
    requireWritable(transaction, producer)
    return transaction.partitions
  }

  list(filter: TransactionFilter): ListedTransaction[] {
    const nowMs = this.clock.now()
    const listed: ListedTransaction[] = []
    for (const transaction of this.transactions.values()) {
      if (!filter.matches(transaction, nowMs)) continue
      const { transactionalId, producerId, state } = transaction
      listed.push({ transactionalId, producerId, transactionState: transactionStateName(state) })
    }
    return listed
  }

  describe(transactionalId: string): DescribedTransaction {
    const transaction = this.transactions.get(transactionalId)
    if (transaction === undefined) {
      return describeTransactionError(transactionalId, ErrorCode.TRANSACTIONAL_ID_NOT_FOUND)
    }
    const partitions = this.markers.remainingPartitions(transaction) ?? transaction.partitions
    return {
      errorCode: ErrorCode.NONE,
      transactionalId,
      transactionState: transactionStateName(transaction.state),
      transactionTimeoutMs: transaction.timeoutMs,
      transactionStartTimeMs: transaction.startTimestampMs,
      producerId: transaction.producerId,
      producerEpoch: transaction.producerEpoch,
      topics: partitions
        .inHashOrder()
        .topics()
        .map(({ topic, partitionIds }) => ({ topic, partitions: partitionIds })),
    }
  }
}

export function describeTransactionError(
  transactionalId: string,
  errorCode: ErrorCode,
): DescribedTransaction {
  return {
    errorCode,
    transactionalId,
    transactionState: '',
    transactionTimeoutMs: 0,
    transactionStartTimeMs: 0,
    producerId: 0,
    producerEpoch: 0,
    topics: [],
  }
}
