import { LATEST_VERSION } from '../../client/node-client.ts'
import type {
  AddedToTransaction,
  TransactionToAddTo,
} from '../../coordinator/transaction/added-partitions.ts'
import { TRANSACTION_STATE_TOPIC } from '../../coordinator/transaction/transaction-config.ts'
import type { TransactionRequestContext } from '../../coordinator/transaction/transaction-coordinator.ts'
import type { Logger } from '../../env/logger.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { failureFields } from '../../network/failure-fields.ts'
import type { Input } from '../../protocol/codec/index.ts'
import { ErrorCode, errorName, KafkaError } from '../../protocol/errors.ts'
import { RejectionError } from '../../protocol/rejection.ts'
import {
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse,
} from '../../protocol/schema/add-partitions-to-txn.ts'
import { BrokerQueues, type Queued } from '../cluster/broker-queues.ts'
import type { OtherBrokers } from '../cluster/other-brokers.ts'

/** The transaction coordinator operations that partition leaders use (KIP-890). */
export interface TransactionPartitions {
  /** Returns the `__transaction_state` partition of a transactional id. */
  partitionFor(transactionalId: string): number
  /** Never rejects. */
  addPartitionsToTxn(
    context: { readonly apiVersion: number },
    request: AddPartitionsToTxnRequest,
  ): Promise<Input<typeof AddPartitionsToTxnResponse>>
  /**
   * Calls back when the id's currently completing transaction has completed, which may never
   * happen.
   *
   * @returns a function that cancels the callback
   */
  whenEnded(transactionalId: string, callback: () => void): () => void
}

export interface TransactionCoordinatorsOptions {
  readonly nodeId: number
  readonly metadata: MetadataImage
  readonly own: TransactionPartitions
  readonly brokers: OtherBrokers
  readonly logger: Logger
}

type Topics = AddedToTransaction['topicResults']
type ResponseData = Input<typeof AddPartitionsToTxnResponse>

interface WaitingTransaction extends Queued {
  readonly transaction: TransactionToAddTo
  readonly resolve: (topics: Topics) => void
  readonly reject: (error: KafkaError) => void
}

/** Routes requests to the transaction coordinator of each transactional id. */
export class TransactionCoordinators {
  readonly #queues = new BrokerQueues<WaitingTransaction>((brokerId, batch) =>
    this.#send(brokerId, batch),
  )
  private readonly options: TransactionCoordinatorsOptions

  constructor(options: TransactionCoordinatorsOptions) {
    this.options = options
  }

  /**
   * Adds partitions to a transaction, or verifies them, on its coordinator.
   *
   * @returns each partition's error code; rejects with a KafkaError: COORDINATOR_NOT_AVAILABLE,
   * NETWORK_EXCEPTION, or the coordinator's top-level error
   */
  async addPartitions(transaction: TransactionToAddTo): Promise<Topics> {
    const { nodeId, own } = this.options
    const leader = this.#coordinatorOf(transaction.transactionalId)
    if (leader === nodeId) {
      const context: TransactionRequestContext = {
        apiVersion: AddPartitionsToTxnRequest.versions.max,
      }
      const response = await own.addPartitionsToTxn(context, requestOf([transaction]))
      // Unlike the response, this has the expected value.
      const whole = context.rejections?.find(({ topic }) => topic === undefined)
      if (whole?.reason !== undefined) throw new RejectionError(whole.code, whole.reason)
      return topicsIn(response, transaction)
    }
    const key = transaction.transactionalId
    return new Promise((resolve, reject) =>
      this.#queues.add(leader, { key, transaction, resolve, reject }),
    )
  }

  /**
   * See {@link TransactionPartitions.whenEnded}. Works only for transactions that this broker
   * coordinates.
   */
  whenEnded(transactionalId: string, callback: () => void): () => void {
    return this.options.own.whenEnded(transactionalId, callback)
  }

  /** @throws KafkaError COORDINATOR_NOT_AVAILABLE */
  #coordinatorOf(transactionalId: string): number {
    const { metadata, own } = this.options
    const topic = metadata.topicsByName.get(TRANSACTION_STATE_TOPIC)
    const leader = topic?.partitions.get(own.partitionFor(transactionalId))?.leader
    if (leader !== undefined && metadata.brokers.get(leader)?.fenced === false) return leader
    throw new KafkaError(ErrorCode.COORDINATOR_NOT_AVAILABLE)
  }

  async #send(brokerId: number, batch: readonly WaitingTransaction[]): Promise<void> {
    const response = await this.#sendRequest(
      brokerId,
      batch.map(({ transaction }) => transaction),
    )
    for (const { transaction, resolve, reject } of batch) {
      try {
        resolve(topicsIn(response, transaction))
      } catch (error) {
        reject(error as KafkaError)
      }
    }
  }

  async #sendRequest(brokerId: number, transactions: TransactionToAddTo[]): Promise<ResponseData> {
    const { brokers, logger } = this.options
    try {
      const response = await brokers
        .to(brokerId)
        ?.send(
          AddPartitionsToTxnRequest,
          AddPartitionsToTxnResponse,
          LATEST_VERSION,
          requestOf(transactions),
        )
      if (response?.errorCode) {
        const reason = errorName(response.errorCode)
        logger.error(
          { brokerId, reason },
          `Transaction coordinator on broker ${brokerId} rejected AddPartitionsToTxn`,
        )
      }
      return response ?? { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE }
    } catch (error) {
      logger.warn(
        { brokerId, ...failureFields(error) },
        `Transaction coordinator on broker ${brokerId} is unreachable`,
      )
      return { errorCode: error instanceof KafkaError ? error.code : ErrorCode.NETWORK_EXCEPTION }
    }
  }
}

function requestOf(transactions: TransactionToAddTo[]): AddPartitionsToTxnRequest {
  return {
    transactions,
    v3AndBelowTransactionalId: '',
    v3AndBelowProducerId: 0,
    v3AndBelowProducerEpoch: 0,
    v3AndBelowTopics: [],
  }
}

/** @throws KafkaError if the response has a top-level error */
function topicsIn(response: ResponseData, { transactionalId }: TransactionToAddTo): Topics {
  const { errorCode = ErrorCode.NONE, resultsByTransaction = [] } = response
  // A producer cannot fix the broker's missing permission.
  if (errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
    throw new KafkaError(ErrorCode.INVALID_TXN_STATE)
  }
  if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode as ErrorCode)
  const result = resultsByTransaction.find((each) => each.transactionalId === transactionalId)
  if (result !== undefined) return result.topicResults
  throw new KafkaError(
    ErrorCode.UNKNOWN_SERVER_ERROR,
    'AddPartitionsToTxn response has no result for the transaction',
  )
}
