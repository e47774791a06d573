import type { Logger } from '../../env/logger.ts'
import type { Clock, Clocks } from '../../env/time/clock.ts'
import type { Input } from '../../protocol/codec/index.ts'
import type {
  WriteTxnMarkersRequest,
  WriteTxnMarkersResponse,
} from '../../protocol/schema/write-txn-markers.ts'
import type { StateMachineContext } from '../runtime/state-machine.ts'
import { NO_TIMEOUT_MS, type Transaction } from './transaction.ts'
import type { TransactionCoordinatorConfig } from './transaction-config.ts'
import { uninitializedId } from './transaction-config.ts'
import { TransactionState } from './transaction-state.ts'

/** The dependencies of the operations on one partition's transactions. */
export interface TransactionServices {
  readonly clocks: Clocks
  readonly logger: Logger
  readonly config: TransactionCoordinatorConfig
  readonly context: StateMachineContext
  readonly markers: TransactionMarkerChannel
  /** The finalized level of the feature `transaction.version`. */
  readonly transactionVersion: () => number
  readonly transactions: TransactionStore
}

/** A transaction marker and the partitions to write it to. */
export type TransactionMarker = WriteTxnMarkersRequest['markers'][number]
/** The per-partition results of writing a marker. */
export type WrittenMarker = Input<typeof WriteTxnMarkersResponse>['markers'][number]

/**
 * The transaction coordinator's channel to partition leaders (Kafka's
 * `TransactionMarkerChannelManager`).
 */
export interface TransactionMarkerChannel {
  /**
   * Sends a marker to the leaders of its partitions.
   *
   * @returns one promise per leader; none rejects. UNKNOWN_TOPIC_OR_PARTITION means that the
   *   partition was deleted and the transaction completes without it. Errors from moved or
   *   unavailable leaders are retriable.
   */
  writeMarker(marker: TransactionMarker): readonly Promise<WrittenMarker>[]
}

/** The transactional ids of one partition. */
export class TransactionStore {
  readonly #transactions = new Map<string, Transaction>()
  /** The monotonic start times of the ongoing transactions, usually a small subset. */
  readonly #ongoing = new Map<string, number>()
  private readonly clock: Clock

  constructor(clock: Clock) {
    this.clock = clock
  }

  get(transactionalId: string): Transaction | undefined {
    return this.#transactions.get(transactionalId)
  }

  /** @throws KafkaError INVALID_PRODUCER_ID_MAPPING if the id is unknown */
  require(transactionalId: string): Transaction {
    const transaction = this.#transactions.get(transactionalId)
    if (transaction !== undefined) return transaction
    throw uninitializedId(transactionalId)
  }

  set(transaction: Transaction): void {
    const { transactionalId, state, startTimestampMs } = transaction
    const isSameStart = this.get(transactionalId)?.startTimestampMs === startTimestampMs
    this.#transactions.set(transactionalId, transaction)
    if (state !== TransactionState.ONGOING) this.#ongoing.delete(transactionalId)
    else if (!isSameStart || !this.#ongoing.has(transactionalId)) {
      // Only the stored wall time gives the age of a transaction that is loaded from the log.
      const ageMs = Math.max(0, this.clock.now() - startTimestampMs)
      this.#ongoing.set(transactionalId, this.clock.monotonicMs() - ageMs)
    }
  }

  hasTimedOut({ transactionalId, timeoutMs }: Transaction): boolean {
    const startMs = this.#ongoing.get(transactionalId)
    if (startMs === undefined || timeoutMs === NO_TIMEOUT_MS) return false
    return this.clock.monotonicMs() - startMs > timeoutMs
  }

  delete(transactionalId: string): void {
    this.#transactions.delete(transactionalId)
    this.#ongoing.delete(transactionalId)
  }

  *ongoing(): Generator<Transaction> {
    for (const transactionalId of this.#ongoing.keys())
      yield this.#transactions.get(transactionalId)!
  }

  all(): IterableIterator<Transaction> {
    return this.#transactions.values()
  }
}
