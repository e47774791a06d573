import type { Input } from '../../protocol/codec/index.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import type {
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse,
} from '../../protocol/schema/add-partitions-to-txn.ts'
import { TopicPartitions } from './topic-partitions.ts'

export type TransactionToAddTo = AddPartitionsToTxnRequest['transactions'][number]
export type AddedToTransaction = NonNullable<
  Input<typeof AddPartitionsToTxnResponse>['resultsByTransaction']
>[number]

/** The first AddPartitionsToTxn version that brokers send, with several transactions (KIP-890). */
export const VERSION_WITH_BATCHES = 4

/** Returns the transactions of a request of any version. */
export function transactionsToAddTo(
  apiVersion: number,
  request: AddPartitionsToTxnRequest,
): readonly TransactionToAddTo[] {
  if (apiVersion >= VERSION_WITH_BATCHES) return request.transactions
  return [
    {
      transactionalId: request.v3AndBelowTransactionalId,
      producerId: request.v3AndBelowProducerId,
      producerEpoch: request.v3AndBelowProducerEpoch,
      verifyOnly: false,
      topics: request.v3AndBelowTopics,
    },
  ]
}

export function partitionsToAdd({ topics }: TransactionToAddTo): TopicPartitions {
  return TopicPartitions.of(
    topics.map(({ name, partitions }) => ({ topic: name, partitionIds: partitions })),
  )
}

/**
 * Builds the response.
 *
 * @param errorCode the top-level error, which only the inter-broker versions have
 */
export function addPartitionsResponse(
  apiVersion: number,
  results: readonly AddedToTransaction[],
  errorCode: ErrorCode = ErrorCode.NONE,
): Input<typeof AddPartitionsToTxnResponse> {
  return apiVersion >= VERSION_WITH_BATCHES
    ? { errorCode, resultsByTransaction: [...results] }
    : { resultsByTopicV3AndBelow: results[0]!.topicResults }
}

/** Builds a transaction's result with the same error code for every partition. */
export function uniformResult(
  { transactionalId, topics }: TransactionToAddTo,
  partitionErrorCode: ErrorCode,
): AddedToTransaction {
  return {
    transactionalId,
    topicResults: topics.map(({ name, partitions }) => ({
      name,
      resultsByPartition: partitions.map((partitionIndex) => ({
        partitionIndex,
        partitionErrorCode,
      })),
    })),
  }
}

/** Builds a transaction's result with an error code per distinct partition. */
export function perPartitionResult(
  transaction: TransactionToAddTo,
  errorOf: (topic: string, partition: number) => ErrorCode,
): AddedToTransaction {
  return {
    transactionalId: transaction.transactionalId,
    topicResults: partitionsToAdd(transaction)
      .inHashOrder()
      .topics()
      .map(({ topic, partitionIds }) => ({
        name: topic,
        resultsByPartition: partitionIds.map((partitionIndex) => ({
          partitionIndex,
          partitionErrorCode: errorOf(topic, partitionIndex),
        })),
      })),
  }
}
