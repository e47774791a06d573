import { ErrorCode, errorName, type KafkaError } from '../../protocol/errors.ts'
import { invariant } from '../../util/invariant.ts'
import { EMPTY_OUTCOME, type Outcome } from '../runtime/state-machine.ts'
import { TopicPartitions } from './topic-partitions.ts'
import { type Transaction, transactionRecord } from './transaction.ts'
import type {
  TransactionMarker,
  TransactionServices,
  WrittenMarker,
} from './transaction-services.ts'
import { isPrepared, TransactionState } from './transaction-state.ts'
import { completed } from './transitions.ts'

const FIRST_BACKOFF_MS = 20
const MAX_BACKOFF_MS = 1000

/** A prepared transaction whose markers are being written. */
interface PendingCompletion {
  readonly transaction: Transaction
  /** The partitions whose markers are not yet written. */
  readonly remaining: TopicPartitions
  /** The remaining partitions with no request in flight. */
  unsent: TopicPartitions
  /** Number of retries so far. */
  failures: number
  /** Whether a retry is scheduled. */
  isRetryScheduled: boolean
  /** Whether a newer coordinator has taken over the transaction. */
  isAbandoned: boolean
  /** Callbacks to run on completion. */
  readonly callbacks: Set<() => void>
}

const NO_OP = (): void => {}

/**
 * Writes the markers of prepared transactions, then their completion records (Kafka's
 * `TransactionMarkerChannelManager`).
 *
 * All of this is soft state. The next coordinator finds the transaction prepared and starts again,
 * and duplicate markers are harmless.
 */
export class MarkerSender {
  readonly #completions = new Map<string, PendingCompletion>()
  private readonly services: TransactionServices

  constructor(services: TransactionServices) {
    this.services = services
  }

  /** Starts completing a transaction whose prepare record is committed. */
  start(transaction: Transaction): void {
    const partitions = () => TopicPartitions.of(transaction.partitions.topics())
    invariant(isPrepared(transaction.state), 'markers are sent only for a decided transaction')
    const completion: PendingCompletion = {
      transaction,
      remaining: partitions(),
      unsent: partitions(),
      failures: 0,
      isRetryScheduled: false,
      isAbandoned: false,
      callbacks: new Set(),
    }
    this.#completions.set(transaction.transactionalId, completion)
    this.#advance(completion)
  }

  isSending(transaction: Transaction): boolean {
    return this.#completions.get(transaction.transactionalId)?.transaction === transaction
  }

  /**
   * Registers a callback for the completion of the transaction being completed. It is never called
   * if there is none, or if another coordinator takes over.
   *
   * @returns a function that unregisters the callback
   */
  whenEnded(transactionalId: string, callback: () => void): () => void {
    const completion = this.#completions.get(transactionalId)
    if (completion === undefined) return NO_OP
    completion.callbacks.add(callback)
    return () => completion.callbacks.delete(callback)
  }

  /** Returns the partitions whose markers are not yet written. */
  remainingPartitions(transaction: Transaction): TopicPartitions | undefined {
    const completion = this.#completions.get(transaction.transactionalId)
    return completion?.transaction === transaction ? completion.remaining : undefined
  }

  /** Abandons all work in flight. */
  close(): void {
    this.#completions.clear()
  }

  #advance(completion: PendingCompletion): void {
    if (completion.remaining.isEmpty) this.#complete(completion)
    else this.#send(completion)
  }

  #send(completion: PendingCompletion): void {
    const marker = this.#markerFor(completion)
    completion.unsent = new TopicPartitions()
    for (const written of this.services.markers.writeMarker(marker)) {
      void written.then((response) => this.#onResponse(completion, response))
    }
  }

  #markerFor({ transaction, unsent }: PendingCompletion): TransactionMarker {
    const { producerId, producerEpoch, state, clientTransactionVersion } = transaction
    return {
      producerId,
      producerEpoch,
      transactionResult: state === TransactionState.PREPARE_COMMIT,
      topics: unsent.topics().map(({ topic, partitionIds }) => ({
        name: topic,
        partitionIndexes: partitionIds,
      })),
      coordinatorEpoch: this.services.context.leaderEpoch,
      transactionVersion: clientTransactionVersion,
    }
  }

  /** Handles the response of one leader. Others may still be pending. */
  #onResponse(completion: PendingCompletion, { topics }: WrittenMarker): void {
    if (!this.#isCurrent(completion)) return
    for (const { name, partitions } of topics) {
      for (const { partitionIndex, errorCode } of partitions) {
        this.#onPartitionResult(completion, name, partitionIndex, errorCode as ErrorCode)
      }
    }
    if (completion.isAbandoned) return
    if (completion.remaining.isEmpty) this.#complete(completion)
    else if (!completion.unsent.isEmpty) this.#scheduleRetry(completion)
  }

  /** Handles the result of one partition. */
  #onPartitionResult(
    completion: PendingCompletion,
    topic: string,
    partition: number,
    errorCode: ErrorCode,
  ): void {
    const { transactionalId } = completion.transaction
    const details = { transactionalId, topic, partition, error: errorName(errorCode) }
    switch (errorCode) {
      case ErrorCode.NONE:
      // The partition was deleted.
      case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
      // The partition cannot contain transactional data.
      case ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT:
      case ErrorCode.UNSUPPORTED_VERSION:
        completion.remaining.delete(topic, partition)
        return
      case ErrorCode.INVALID_PRODUCER_EPOCH:
        // The partition has a later producer epoch, so this transaction has already ended there.
        this.services.logger.warn(details, 'transaction marker rejected: stale producer epoch')
        completion.remaining.delete(topic, partition)
        return
      case ErrorCode.TRANSACTION_COORDINATOR_FENCED:
        this.services.logger.warn(details, 'transaction marker rejected: coordinator fenced')
        completion.isAbandoned = true
        return
      default:
        this.services.logger.debug(details, 'retrying transaction marker')
        completion.unsent.add(topic, partition)
    }
  }

  #scheduleRetry(completion: PendingCompletion): void {
    const { context, clocks } = this.services
    const { transactionalId } = completion.transaction
    if (completion.isRetryScheduled) return
    completion.isRetryScheduled = true
    const delayMs = Math.min(FIRST_BACKOFF_MS * 2 ** completion.failures++, MAX_BACKOFF_MS)
    const timer = { kind: 'transaction', name: 'markers', key: transactionalId }
    context.timers.set(timer, clocks.pacing, delayMs, () => {
      completion.isRetryScheduled = false
      if (this.#isCurrent(completion) && !completion.isAbandoned) this.#advance(completion)
      return EMPTY_OUTCOME
    })
  }

  #complete(completion: PendingCompletion): void {
    const { transactionalId } = completion.transaction
    void this.services.context.schedule(transactionalId, 'transaction completion', () =>
      this.#completion(completion),
    )
  }

  #completion(completion: PendingCompletion): Outcome<void> {
    const { transactions, clocks, transactionVersion } = this.services
    const { transactionalId } = completion.transaction
    if (!this.#isCurrent(completion)) return EMPTY_OUTCOME
    if (transactions.get(transactionalId) !== completion.transaction) {
      // An earlier attempt appended the record, but its commit was not confirmed.
      this.#end(completion)
      return EMPTY_OUTCOME
    }
    const next = completed(completion.transaction, clocks.logical.now())
    return {
      records: [transactionRecord(next, transactionVersion())],
      response: undefined,
      completed: (error) => this.#onCompleted(completion, error),
    }
  }

  #onCompleted(completion: PendingCompletion, error: KafkaError | null): void {
    if (!this.#isCurrent(completion)) return
    if (error === null) this.#end(completion)
    // The markers are written, so retry the completion record indefinitely.
    else if (error.code !== ErrorCode.NOT_COORDINATOR) this.#scheduleRetry(completion)
  }

  #end({ transaction, callbacks }: PendingCompletion): void {
    this.#completions.delete(transaction.transactionalId)
    for (const callback of callbacks) callback()
  }

  #isCurrent(completion: PendingCompletion): boolean {
    return this.#completions.get(completion.transaction.transactionalId) === completion
  }
}
