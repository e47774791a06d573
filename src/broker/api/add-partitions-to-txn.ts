import {
  type AddedToTransaction,
  addPartitionsResponse,
  perPartitionResult,
  type TransactionToAddTo,
  transactionsToAddTo,
  uniformResult,
  VERSION_WITH_BATCHES,
} from '../../coordinator/transaction/added-partitions.ts'
import type { TransactionCoordinator } from '../../coordinator/transaction/transaction-coordinator.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { type Handler, handler, type RequestContext } from '../../network/handler.ts'
import { addReason } from '../../network/rejections.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { missingPartition, otherReason } from '../../protocol/rejection.ts'
import {
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse,
} from '../../protocol/schema/add-partitions-to-txn.ts'
import { AclOperation, type Authorizer, ResourceType } from '../../security/authorizer.ts'
import { requireBroker } from '../cluster/cluster-alteration.ts'
import { isInternalTopic } from '../internal-topic.ts'

export interface AddPartitionsToTxnServices {
  readonly authorizer: Authorizer
  readonly metadata: MetadataImage
  readonly transactions: TransactionCoordinator
}

/**
 * Adds partitions to transactions, or verifies them (Kafka's
 * `KafkaApis.handleAddPartitionsToTxnRequest`). For each transaction, all partitions succeed or
 * none do.
 *
 * Clients send versions 0 to 3, with one transaction. Brokers send version 4 and later, with
 * several (KIP-890).
 */
export const addPartitionsToTxn = (services: AddPartitionsToTxnServices): Handler =>
  handler(AddPartitionsToTxnRequest, AddPartitionsToTxnResponse, {
    handle: async (context, request) => {
      const { apiVersion } = context
      if (apiVersion >= VERSION_WITH_BATCHES) requireBroker(services.authorizer, context)
      const transactions = transactionsToAddTo(apiVersion, request)
      const refused = new Map<TransactionToAddTo, AddedToTransaction>()
      for (const transaction of transactions) {
        const refusal = validateTransaction(services, context, transaction)
        if (refusal !== undefined) refused.set(transaction, refusal)
      }
      const allowed = transactions.filter((each) => !refused.has(each))
      const added = await services.transactions.addToTransactions(context, allowed)
      const results = transactions.map((each) => refused.get(each) ?? added.shift()!)
      return addPartitionsResponse(apiVersion, results)
    },
    refuse: (request, { code }, { apiVersion }) => {
      if (apiVersion >= VERSION_WITH_BATCHES) return addPartitionsResponse(apiVersion, [], code)
      const failed = transactionsToAddTo(apiVersion, request).map((transaction) =>
        uniformResult(transaction, code),
      )
      return addPartitionsResponse(apiVersion, failed, code)
    },
  })

/** Returns the error result for a transaction if any of its partitions cannot be added. */
function validateTransaction(
  { authorizer, metadata }: AddPartitionsToTxnServices,
  context: RequestContext,
  transaction: TransactionToAddTo,
): AddedToTransaction | undefined {
  // A broker has already authorized its client.
  const isFromClient = context.apiVersion < VERSION_WITH_BATCHES
  const may = (type: ResourceType, name: string) =>
    !isFromClient || authorizer.isAllowed(context, AclOperation.WRITE, type, name)
  if (!may(ResourceType.TRANSACTIONAL_ID, transaction.transactionalId)) {
    return uniformResult(transaction, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
  }
  const checkPartition = (topic: string, partition: number): ErrorCode => {
    const { TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode
    if (isFromClient && isInternalTopic(topic)) {
      return addReason(
        context,
        TOPIC_AUTHORIZATION_FAILED,
        otherReason(`${topic} is an internal topic`),
        { topic },
      )
    }
    if (!may(ResourceType.TOPIC, topic)) return TOPIC_AUTHORIZATION_FAILED
    const known = metadata.topicsByName.get(topic)
    if (known?.partitions.has(partition)) return ErrorCode.NONE
    return addReason(
      context,
      UNKNOWN_TOPIC_OR_PARTITION,
      missingPartition(topic, partition, known),
      { topic, partition },
    )
  }
  let isRefused = false
  const result = perPartitionResult(transaction, (topic, partition) => {
    const errorCode = checkPartition(topic, partition)
    isRefused ||= errorCode !== ErrorCode.NONE
    return errorCode || ErrorCode.OPERATION_NOT_ATTEMPTED
  })
  return isRefused ? result : undefined
}
