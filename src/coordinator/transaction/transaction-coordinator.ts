import type { Logger } from '../../env/logger.ts'
import type { Clocks } from '../../env/time/clock.ts'
import { addReason, addRejection, type Rejections } from '../../network/rejections.ts'
import { asKafkaError } from '../../network/unexpected-error.ts'
import type { Input } from '../../protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { transactionRecords } from '../../protocol/record-types.ts'
import { CompressionType, NO_SEQUENCE } from '../../protocol/records/index.ts'
import { reasonOf } from '../../protocol/rejection.ts'
import type {
  AddOffsetsToTxnRequest,
  AddOffsetsToTxnResponse,
} from '../../protocol/schema/add-offsets-to-txn.ts'
import type {
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse,
} from '../../protocol/schema/add-partitions-to-txn.ts'
import type { EndTxnRequest, EndTxnResponse } from '../../protocol/schema/end-txn.ts'
import type {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from '../../protocol/schema/init-producer-id.ts'
import type {
  ListTransactionsRequest,
  ListTransactionsResponse,
} from '../../protocol/schema/list-transactions.ts'
import { partitionForKey } from '../partition-for-key.ts'
import { asResponseError } from '../response-error.ts'
import type { CoordinatorLog } from '../runtime/coordinator-log.ts'
import { CoordinatorRuntime } from '../runtime/coordinator-runtime.ts'
import type { Outcome } from '../runtime/state-machine.ts'
import {
  type AddedToTransaction,
  addPartitionsResponse,
  partitionsToAdd,
  perPartitionResult,
  type TransactionToAddTo,
  transactionsToAddTo,
  uniformResult,
  VERSION_WITH_BATCHES,
} from './added-partitions.ts'
import { FENCE, type Producer, type ProducerIds, withProducerId } from './decisions.ts'
import type { TopicPartitions } from './topic-partitions.ts'
import { FIRST_EPOCH, NO_PRODUCER_EPOCH, NO_PRODUCER_ID, TV_0, TV_2 } from './transaction.ts'
import { TransactionCleanups } from './transaction-cleanups.ts'
import {
  requireNotEmpty,
  type TransactionCoordinatorConfig,
  transactionTimeoutMs,
} from './transaction-config.ts'
import {
  type DescribedTransaction,
  describeTransactionError,
  type TransactionQueries,
  transactionFilter,
} from './transaction-queries.ts'
import type { TransactionMarkerChannel } from './transaction-services.ts'
import { TransactionStore } from './transaction-services.ts'
import { type MaybeNeedsProducerId, TransactionStateMachine } from './transaction-state-machine.ts'

/** Request attributes that are not in the request body. */
export interface TransactionRequestContext extends Rejections {
  readonly apiVersion: number
}

export interface TransactionCoordinatorOptions {
  readonly clocks: Clocks
  readonly logger: Logger
  readonly config: TransactionCoordinatorConfig
  readonly producerIds: ProducerIds
  readonly markers: TransactionMarkerChannel
  /** The finalized level of the feature `transaction.version`. */
  readonly transactionVersion: () => number
}

/** The first API versions that support PRODUCER_FENCED (KIP-588). */
const VERSION_WITH_PRODUCER_FENCED = {
  initProducerId: 4,
  addPartitions: 2,
  addOffsets: 2,
  endTxn: 2,
}
/** The first EndTxn version that bumps the producer epoch (KIP-890). */
const VERSION_WITH_EPOCH_BUMP = 5

const NO_PRODUCER: Producer = { producerId: NO_PRODUCER_ID, producerEpoch: NO_PRODUCER_EPOCH }

/**
 * Coordinates the transactions in the `__transaction_state` partitions that this node leads.
 *
 * There is one method per API. Each resolves with a response, including errors, and never rejects.
 * As with Kafka's `KafkaApis`, the caller handles everything that needs cluster metadata or the
 * authorizer: unknown partitions and visibility.
 */
export class TransactionCoordinator {
  /**
   * The partition count of `__transaction_state`; the configured count until the topic is known.
   */
  partitionCount: number
  readonly #options: TransactionCoordinatorOptions
  readonly #runtime: CoordinatorRuntime<TransactionStateMachine>
  readonly #cleanups: TransactionCleanups

  constructor(options: TransactionCoordinatorOptions) {
    const { clocks, logger, config, markers, transactionVersion } = options
    this.#options = options
    this.partitionCount = config.stateLogNumPartitions
    this.#runtime = new CoordinatorRuntime({
      clocks,
      logger,
      recordTypes: transactionRecords,
      // The topic's config would override any other (Kafka's
      // `TransactionLog.ENFORCED_COMPRESSION`).
      compression: CompressionType.NONE,
      // Kafka's transaction coordinator writes ordinary batches, not through `CoordinatorRuntime`.
      baseSequence: NO_SEQUENCE,
      loadBytes: config.stateLogLoadBufferSize,
      commitTimeoutMs: config.requestTimeoutMs,
      create: (context) =>
        new TransactionStateMachine({
          clocks,
          logger,
          config,
          context,
          markers,
          transactionVersion,
          transactions: new TransactionStore(clocks.logical),
        }),
    })
    this.#cleanups = new TransactionCleanups({
      clock: clocks.logical,
      logger,
      config,
      producerIds: options.producerIds,
      runtime: this.#runtime,
    })
  }

  isLoading(partition: number): boolean {
    return this.#runtime.isLoading(partition)
  }

  /** See {@link CoordinatorRuntime.pendingCommits}. */
  pendingCommits(): Promise<void>[] {
    return this.#runtime.pendingCommits()
  }

  /** Returns the `__transaction_state` partition of a transactional id. */
  partitionFor(transactionalId: string): number {
    return partitionForKey(transactionalId, this.partitionCount)
  }

  /**
   * Loads a partition that this node now leads and completes its prepared transactions. Until it is
   * loaded, its ids return COORDINATOR_LOAD_IN_PROGRESS. Ignored if the same or a later epoch is
   * already known.
   */
  onElection(partition: number, leaderEpoch: number, log: CoordinatorLog): void {
    this.#runtime.elect(partition, leaderEpoch, log)
  }

  /** Unloads a partition. Its ids then return NOT_COORDINATOR. */
  onResignation(partition: number): void {
    this.#runtime.resign(partition)
  }

  /** Unloads all transactions, fails pending requests and cancels all timers. */
  close(): void {
    this.#cleanups.close()
    this.#runtime.close()
  }

  /** @param request has both a producer id and an epoch, or neither */
  async initProducerId(
    context: TransactionRequestContext,
    request: InitProducerIdRequest,
  ): Promise<Input<typeof InitProducerIdResponse>> {
    try {
      const { transactionalId } = request
      const producer =
        transactionalId === null
          ? { producerId: await this.#options.producerIds.generate(), producerEpoch: FIRST_EPOCH }
          : await this.#initTransactional(transactionalId, request)
      return { errorCode: ErrorCode.NONE, ...producer }
    } catch (error) {
      const errorCode = this.#errorCode(error, context, VERSION_WITH_PRODUCER_FENCED.initProducerId)
      return { errorCode, ...NO_PRODUCER }
    }
  }

  /** @throws KafkaError */
  async #initTransactional(
    transactionalId: string,
    request: InitProducerIdRequest,
  ): Promise<Producer> {
    const timeoutMs = transactionTimeoutMs(this.#options.config, request)
    const { producerId, producerEpoch } = request
    const expected = producerId === NO_PRODUCER_ID ? undefined : { producerId, producerEpoch }
    const result = await this.#runWithProducerId(transactionalId, (machine, newProducerId) =>
      machine.initProducerId(transactionalId, timeoutMs, expected, newProducerId),
    )
    if (result === FENCE) throw new KafkaError(ErrorCode.CONCURRENT_TRANSACTIONS)
    return result
  }

  /**
   * Adds partitions to transactions. With `verifyOnly`, it only checks them and returns
   * TRANSACTION_ABORTABLE for those not in the transaction. Clients send versions 0 to 3, with one
   * transaction. Brokers send later versions, with several (KIP-890).
   *
   * @param request only existing and authorized partitions
   */
  async addPartitionsToTxn(
    context: TransactionRequestContext,
    request: AddPartitionsToTxnRequest,
  ): Promise<Input<typeof AddPartitionsToTxnResponse>> {
    const { apiVersion } = context
    const transactions = transactionsToAddTo(apiVersion, request)
    return addPartitionsResponse(apiVersion, await this.addToTransactions(context, transactions))
  }

  /**
   * Like {@link addPartitionsToTxn}, for a list of transactions.
   *
   * @returns one entry per transaction, in request order
   */
  addToTransactions(
    context: TransactionRequestContext,
    transactions: readonly TransactionToAddTo[],
  ): Promise<AddedToTransaction[]> {
    return Promise.all(
      transactions.map((transaction) =>
        transaction.verifyOnly
          ? this.#verifyPartitions(context, transaction)
          : this.#addPartitions(context, transaction),
      ),
    )
  }

  async #addPartitions(
    context: TransactionRequestContext,
    transaction: TransactionToAddTo,
  ): Promise<AddedToTransaction> {
    const partitions = partitionsToAdd(transaction)
    const version = context.apiVersion < VERSION_WITH_BATCHES ? TV_0 : TV_2
    try {
      await this.#add(transaction, partitions, version)
      return uniformResult(transaction, ErrorCode.NONE)
    } catch (error) {
      const { addPartitions } = VERSION_WITH_PRODUCER_FENCED
      return uniformResult(transaction, this.#errorCode(error, context, addPartitions))
    }
  }

  /** @throws KafkaError */
  #add(
    { transactionalId, producerId, producerEpoch }: Producer & { readonly transactionalId: string },
    partitions: TopicPartitions,
    clientTransactionVersion: number,
  ): Promise<void> {
    requireNotEmpty(transactionalId)
    const producer = { producerId, producerEpoch }
    return this.#run(transactionalId, (machine) =>
      machine.addPartitions(transactionalId, producer, partitions, clientTransactionVersion),
    )
  }

  async #verifyPartitions(
    context: Rejections,
    transaction: TransactionToAddTo,
  ): Promise<AddedToTransaction> {
    const { transactionalId } = transaction
    try {
      requireNotEmpty(transactionalId)
      const writable = await this.#read(transactionalId, (queries) =>
        queries.writablePartitions(transactionalId, transaction),
      )
      return perPartitionResult(transaction, (topic, partition) =>
        writable.has(topic, partition)
          ? ErrorCode.NONE
          : addReason(
              context,
              ErrorCode.TRANSACTION_ABORTABLE,
              { kind: 'partition-not-in-transaction' },
              { topic, partition },
            ),
      )
    } catch (error) {
      const { code } = this.#reject(context, error, transactionalId)
      return perPartitionResult(transaction, () => code)
    }
  }

  /** @param offsets the `__consumer_offsets` partition of the request's group */
  async addOffsetsToTxn(
    context: TransactionRequestContext,
    request: AddOffsetsToTxnRequest,
    offsets: TopicPartitions,
  ): Promise<Input<typeof AddOffsetsToTxnResponse>> {
    try {
      await this.#add(request, offsets, TV_0)
      return { errorCode: ErrorCode.NONE }
    } catch (error) {
      const errorCode = this.#errorCode(error, context, VERSION_WITH_PRODUCER_FENCED.addOffsets)
      return { errorCode }
    }
  }

  /** Responds once the prepare record is committed. The markers are written afterwards. */
  async endTxn(
    context: TransactionRequestContext,
    request: EndTxnRequest,
  ): Promise<Input<typeof EndTxnResponse>> {
    const { transactionalId, committed } = request
    const bumpsEpoch = context.apiVersion >= VERSION_WITH_EPOCH_BUMP
    try {
      requireNotEmpty(transactionalId)
      const producer = await this.#runWithProducerId(transactionalId, (machine, newProducerId) => {
        const version = bumpsEpoch ? TV_2 : TV_0
        return machine.endTransaction(transactionalId, request, committed, version, newProducerId)
      })
      const result = { errorCode: ErrorCode.NONE }
      return bumpsEpoch ? { ...result, ...producer } : result
    } catch (error) {
      const errorCode = this.#errorCode(error, context, VERSION_WITH_PRODUCER_FENCED.endTxn)
      return { errorCode }
    }
  }

  /** See {@link MarkerSender.whenEnded}. */
  whenEnded(transactionalId: string, callback: () => void): () => void {
    const target = this.partitionFor(transactionalId)
    for (const { partition, machine } of this.#runtime.active()) {
      if (partition === target) return machine.whenEnded(transactionalId, callback)
    }
    return () => {}
  }

  /** Lists this node's transactions. Returns COORDINATOR_LOAD_IN_PROGRESS while any are loading. */
  async listTransactions(
    request: ListTransactionsRequest,
    context: Rejections = {},
  ): Promise<Input<typeof ListTransactionsResponse>> {
    try {
      const filter = transactionFilter(request)
      const lists = await this.#runtime.readAll(({ queries }) => queries.list(filter))
      return {
        errorCode: ErrorCode.NONE,
        unknownStateFilters: [...filter.unknownStates],
        transactionStates: lists.flat(),
      }
    } catch (error) {
      const { code } = this.#reject(context, error)
      return { errorCode: code, unknownStateFilters: [], transactionStates: [] }
    }
  }

  /** @returns one entry per transactional id, in request order */
  describeTransactions(
    transactionalIds: readonly string[],
    context: Rejections = {},
  ): Promise<DescribedTransaction[]> {
    return Promise.all(transactionalIds.map((each) => this.#describe(context, each)))
  }

  async #describe(context: Rejections, transactionalId: string): Promise<DescribedTransaction> {
    try {
      requireNotEmpty(transactionalId)
      return await this.#read(transactionalId, (queries) => queries.describe(transactionalId))
    } catch (error) {
      return describeTransactionError(
        transactionalId,
        this.#reject(context, error, transactionalId).code,
      )
    }
  }

  #read<R>(transactionalId: string, query: (queries: TransactionQueries) => R): Promise<R> {
    return this.#runtime.read(this.partitionFor(transactionalId), ({ queries }) => query(queries))
  }

  #run<R>(
    transactionalId: string,
    operation: (machine: TransactionStateMachine) => Outcome<R>,
  ): Promise<R> {
    return this.#runtime.run(this.partitionFor(transactionalId), (machine) =>
      machine.decide(transactionalId, () => operation(machine)),
    )
  }

  #runWithProducerId<R>(
    transactionalId: string,
    operation: (
      machine: TransactionStateMachine,
      newProducerId: number | undefined,
    ) => MaybeNeedsProducerId<R>,
  ): Promise<R> {
    return withProducerId(this.#options.producerIds, (newProducerId) =>
      this.#run(transactionalId, (machine) => operation(machine, newProducerId)),
    )
  }

  /** @param versionWithFenced earlier versions get INVALID_PRODUCER_EPOCH for PRODUCER_FENCED */
  #errorCode(
    cause: unknown,
    context: TransactionRequestContext,
    versionWithFenced: number,
  ): ErrorCode {
    const error = this.#responseError(cause)
    const isUnsupported =
      error.code === ErrorCode.PRODUCER_FENCED && context.apiVersion < versionWithFenced
    return addReason(
      context,
      isUnsupported ? ErrorCode.INVALID_PRODUCER_EPOCH : error.code,
      reasonOf(error),
    )
  }

  /** Converts an exception to the error for the client, and records it. */
  #reject(context: Rejections, cause: unknown, key?: string): KafkaError {
    const error = this.#responseError(cause)
    addRejection(context, error, { key })
    return error
  }

  #responseError(error: unknown): KafkaError {
    const message = 'unexpected error while handling a transaction request'
    return asResponseError(asKafkaError(error, this.#options.logger, message))
  }
}
