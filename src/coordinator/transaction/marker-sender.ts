import { ErrorCode, errorName, type KafkaError } from '../../protocol/errors.js'
import { NOTHING, type Outcome } from '../runtime/state-machine.js'
import type { TransactionMarker, WrittenMarker } from './marker-channel.js'
import { TopicPartitions } from './topic-partitions.js'
import { type Transaction, transactionRecord } from './transaction.js'
import type { TransactionServices } from './transaction-services.js'
import { TransactionState } from './transaction-state.js'
import { completed } from './transitions.js'

const FIRST_BACKOFF_MS = 20
const MAX_BACKOFF_MS = 1000

/** A transaction whose outcome is decided. */
interface Ending {
  readonly transaction: Transaction
  /** Those whose markers aren't written yet. */
  readonly left: TopicPartitions
  /** Those of them to which no marker is under way. */
  unsent: TopicPartitions
  /** How often something was to be tried again. */
  failures: number
  /** It will be tried again. */
  isWaiting: boolean
  /** Another coordinator has been elected, and goes on with it. */
  isAbandoned: boolean
  /** To be called when it has ended. */
  readonly waiting: Set<() => void>
}

const NOBODY_WAITS = (): void => {}

/**
 * Tells the partitions of transactions how these ended, and then the log that they have (Kafka's
 * `TransactionMarkerChannelManager`).
 *
 * All of it is soft state: when it is lost, whoever loads the log finds the transaction prepared, and
 * begins anew. A marker that comes twice does no harm.
 */
export class MarkerSender {
  readonly #endings = new Map<string, Ending>()

  constructor(private readonly services: TransactionServices) {}

  /** The decision is committed: sends the markers, and goes on by itself until the transaction has ended. */
  begin(transaction: Transaction): void {
    const partitions = () => TopicPartitions.of(transaction.partitions.topics())
    const ending: Ending = {
      transaction,
      left: partitions(),
      unsent: partitions(),
      failures: 0,
      isWaiting: false,
      isAbandoned: false,
      waiting: new Set(),
    }
    this.#endings.set(transaction.transactionalId, ending)
    this.#goOn(ending)
  }

  isSending(transaction: Transaction): boolean {
    return this.#endings.get(transaction.transactionalId)?.transaction === transaction
  }

  /**
   * Calls back when the transaction that is ending now has ended; never if there is none, or if another
   * coordinator goes on with it.
   *
   * @returns what makes it not call any more
   */
  whenEnded(transactionalId: string, callback: () => void): () => void {
    const ending = this.#endings.get(transactionalId)
    if (ending === undefined) return NOBODY_WAITS
    ending.waiting.add(callback)
    return () => ending.waiting.delete(callback)
  }

  /** The partitions that wait for their markers. */
  partitionsLeft(transaction: Transaction): TopicPartitions | undefined {
    const ending = this.#endings.get(transaction.transactionalId)
    return ending?.transaction === transaction ? ending.left : undefined
  }

  /** What is under way has no effect any more. */
  close(): void {
    this.#endings.clear()
  }

  #goOn(ending: Ending): void {
    if (ending.left.isEmpty) this.#complete(ending)
    else this.#send(ending)
  }

  #send(ending: Ending): void {
    const marker = this.#markerFor(ending)
    ending.unsent = new TopicPartitions()
    for (const written of this.services.markers.writeMarker(marker)) {
      void written.then((answer) => this.#answered(ending, answer))
    }
  }

  #markerFor({ transaction, unsent }: Ending): TransactionMarker {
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

  /** One of the leaders has answered; others may have, or not yet. */
  #answered(ending: Ending, { topics }: WrittenMarker): void {
    if (!this.#isCurrent(ending)) return
    for (const { name, partitions } of topics) {
      for (const { partitionIndex, errorCode } of partitions) {
        this.#written(ending, name, partitionIndex, errorCode as ErrorCode)
      }
    }
    if (ending.isAbandoned) return
    if (ending.left.isEmpty) this.#complete(ending)
    else if (!ending.unsent.isEmpty) this.#tryAgain(ending)
  }

  /** What one partition said to its marker. */
  #written(ending: Ending, topic: string, partition: number, errorCode: ErrorCode): void {
    const { transactionalId } = ending.transaction
    const details = { transactionalId, topic, partition, error: errorName(errorCode) }
    switch (errorCode) {
      case ErrorCode.NONE:
      // It is gone.
      case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
      // It can't have anything of a transaction.
      case ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT:
      case ErrorCode.UNSUPPORTED_VERSION:
        ending.left.delete(topic, partition)
        return
      case ErrorCode.INVALID_PRODUCER_EPOCH:
        // It knows of a later transaction, so that this one has ended there.
        this.services.logger.warn(details, 'a marker came too late')
        ending.left.delete(topic, partition)
        return
      case ErrorCode.TRANSACTION_COORDINATOR_FENCED:
        this.services.logger.warn(details, 'another coordinator ends the transaction')
        ending.isAbandoned = true
        return
      default:
        this.services.logger.debug(details, 'a marker is to be sent again')
        ending.unsent.add(topic, partition)
    }
  }

  #tryAgain(ending: Ending): void {
    const { context, clocks } = this.services
    const { transactionalId } = ending.transaction
    if (ending.isWaiting) return
    ending.isWaiting = true
    const delayMs = Math.min(FIRST_BACKOFF_MS * 2 ** ending.failures++, MAX_BACKOFF_MS)
    const timer = { kind: 'transaction', name: 'markers', key: transactionalId }
    context.timers.set(timer, clocks.pacing, delayMs, () => {
      ending.isWaiting = false
      if (this.#isCurrent(ending) && !ending.isAbandoned) this.#goOn(ending)
      return NOTHING
    })
  }

  #complete(ending: Ending): void {
    const { transactionalId } = ending.transaction
    this.services.context.schedule(transactionalId, 'end of a transaction', () =>
      this.#completion(ending),
    )
  }

  #completion(ending: Ending): Outcome<void> {
    const { transactions, clocks, transactionVersion } = this.services
    const { transactionalId } = ending.transaction
    if (!this.#isCurrent(ending)) return NOTHING
    if (transactions.get(transactionalId) !== ending.transaction) {
      // It was on the log before; only whether that was committed wasn't known.
      this.#end(ending)
      return NOTHING
    }
    const next = completed(ending.transaction, clocks.logical.now())
    return {
      records: [transactionRecord(next, transactionVersion())],
      response: undefined,
      completed: (error) => this.#completed(ending, error),
    }
  }

  #completed(ending: Ending, error: KafkaError | null): void {
    if (!this.#isCurrent(ending)) return
    if (error === null) this.#end(ending)
    // The markers are written, and so shall this be, however long that takes.
    else if (error.code !== ErrorCode.NOT_COORDINATOR) this.#tryAgain(ending)
  }

  #end({ transaction, waiting }: Ending): void {
    this.#endings.delete(transaction.transactionalId)
    for (const callback of waiting) callback()
  }

  #isCurrent(ending: Ending): boolean {
    return this.#endings.get(ending.transaction.transactionalId) === ending
  }
}
