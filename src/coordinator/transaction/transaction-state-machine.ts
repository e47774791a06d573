import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import type { TransactionLogKey } from '../../protocol/schema/transaction-records.ts'
import type { CoordinatorRecord } from '../runtime/record.ts'
import { EMPTY_OUTCOME, type Outcome, type StateMachine } from '../runtime/state-machine.ts'
import {
  type DecisionInputs,
  decideAddPartitions,
  decideClassicEnd,
  decideEnd,
  decideInit,
  FENCE,
  NEEDS_PRODUCER_ID,
  type Producer,
  producerAfter,
  successorOf,
} from './decisions.ts'
import { MarkerSender } from './marker-sender.ts'
import type { TopicPartitions } from './topic-partitions.ts'
import {
  newTransaction,
  type Transaction,
  transactionOf,
  transactionRecord,
  transactionTombstone,
} from './transaction.ts'
import { TransactionQueries } from './transaction-queries.ts'
import type { TransactionServices, TransactionStore } from './transaction-services.ts'
import { isIdle, isPrepared } from './transaction-state.ts'
import { bumpsEpochs, fenced } from './transitions.ts'

/** The outcome of an operation that may need a new producer id. */
export type MaybeNeedsProducerId<R> = Outcome<R | typeof NEEDS_PRODUCER_ID>

const RETRY_WITH_PRODUCER_ID: Outcome<typeof NEEDS_PRODUCER_ID> = {
  records: [],
  response: NEEDS_PRODUCER_ID,
  isImmediate: true,
}

/**
 * The transactional ids of one `__transaction_state` partition (Kafka's `TransactionStateManager`
 * and `TransactionCoordinator`). Operations on an id run sequentially.
 */
export class TransactionStateMachine implements StateMachine {
  readonly queries: TransactionQueries
  readonly #transactions: TransactionStore
  /** The transactions at the high watermark, which reads use. */
  readonly #committed = new Map<string, Transaction>()
  /** Soft state. */
  readonly #markers: MarkerSender
  private readonly services: TransactionServices

  constructor(services: TransactionServices) {
    this.services = services
    this.#transactions = services.transactions
    this.#markers = new MarkerSender(services)
    this.queries = new TransactionQueries(this.#committed, this.#markers, services.clocks.logical)
  }

  replay(record: CoordinatorRecord): void {
    const { context } = this.services
    const { transactionalId } = record.key as TransactionLogKey
    if (record.value === null) {
      this.#transactions.delete(transactionalId)
      context.whenCommitted(() => this.#committed.delete(transactionalId))
      return
    }
    const transaction = transactionOf(record)
    this.#transactions.set(transaction)
    context.whenCommitted(() => this.#committed.set(transactionalId, transaction))
  }

  onLoaded(): void {
    for (const { transactionalId, state } of this.#transactions.all()) {
      if (isPrepared(state)) this.#sendMarkersWhenCommitted(transactionalId)
    }
  }

  onUnloaded(): void {
    this.#markers.close()
  }

  /**
   * @returns FENCE if an ongoing transaction is aborted first, after which the client retries
   * @throws KafkaError CONCURRENT_TRANSACTIONS, PRODUCER_FENCED
   */
  initProducerId(
    transactionalId: string,
    timeoutMs: number,
    expected: Producer | undefined,
    newProducerId: number | undefined,
  ): MaybeNeedsProducerId<Producer | typeof FENCE> {
    const inputs = this.#inputs(newProducerId)
    const current = this.#transactions.get(transactionalId)
    if (current === undefined && newProducerId === undefined) return RETRY_WITH_PRODUCER_ID
    const from = current ?? newTransaction(transactionalId, newProducerId!, inputs.nowMs)
    const next = decideInit(from, timeoutMs, expected, inputs)
    if (next === NEEDS_PRODUCER_ID) return RETRY_WITH_PRODUCER_ID
    if (next === FENCE) return this.#fence(from, inputs, FENCE)
    const { producerId, producerEpoch } = next
    return { records: [this.#record(next)], response: { producerId, producerEpoch } }
  }

  /** @throws KafkaError INVALID_PRODUCER_ID_MAPPING, PRODUCER_FENCED, CONCURRENT_TRANSACTIONS */
  addPartitions(
    transactionalId: string,
    producer: Producer,
    added: TopicPartitions,
    clientTransactionVersion: number,
  ): Outcome<void> {
    const current = this.#transactions.require(transactionalId)
    const nowMs = this.#now()
    const next = decideAddPartitions(current, producer, added, clientTransactionVersion, nowMs)
    if (next === undefined) return this.#unchanged(current, undefined)
    return { records: [this.#record(next)], response: undefined }
  }

  /**
   * @returns the producer id and epoch for the next transaction
   * @throws KafkaError INVALID_PRODUCER_ID_MAPPING, PRODUCER_FENCED, CONCURRENT_TRANSACTIONS,
   *   INVALID_TXN_STATE
   */
  endTransaction(
    transactionalId: string,
    producer: Producer,
    committed: boolean,
    clientTransactionVersion: number,
    newProducerId: number | undefined,
  ): MaybeNeedsProducerId<Producer> {
    const current = this.#transactions.require(transactionalId)
    const inputs = this.#inputs(newProducerId)
    const next = bumpsEpochs(clientTransactionVersion)
      ? decideEnd(current, producer, committed, clientTransactionVersion, inputs)
      : decideClassicEnd(current, producer, committed, inputs.nowMs)
    if (next === NEEDS_PRODUCER_ID) return RETRY_WITH_PRODUCER_ID
    if (next === undefined) return this.#unchanged(current, producerAfter(current))
    return this.#prepare(next, producerAfter(next))
  }

  /** See {@link MarkerSender.whenEnded}. */
  whenEnded(transactionalId: string, callback: () => void): () => void {
    return this.#markers.whenEnded(transactionalId, callback)
  }

  /** Returns the transactional ids whose transactions have timed out. */
  timedOut(): string[] {
    return idsOf(this.#transactions.ongoing(), (each) => this.#transactions.hasTimedOut(each))
  }

  /** Returns the ids whose markers are being written. */
  prepared(): string[] {
    return idsOf(this.#transactions.all(), ({ state }) => isPrepared(state))
  }

  /** Aborts a timed-out transaction and fences its producer. */
  abortTimedOut(
    transactionalId: string,
    newProducerId: number | undefined,
  ): MaybeNeedsProducerId<void> {
    const inputs = this.#inputs(newProducerId)
    const current = this.#transactions.get(transactionalId)
    if (current === undefined || !this.#transactions.hasTimedOut(current)) return EMPTY_OUTCOME
    const { producerId, timeoutMs } = current
    const details = { transactionalId, producerId, timeoutMs }
    this.services.logger.info(details, 'aborting a timed-out transaction')
    return this.#fence(current, inputs, undefined)
  }

  /** Returns the transactional ids that have been idle past their expiration time. */
  expired(): string[] {
    const nowMs = this.#now()
    return idsOf(this.#transactions.all(), (each) => this.#hasExpired(each, nowMs))
  }

  expire(transactionalId: string): Outcome<void> {
    const current = this.#transactions.get(transactionalId)
    if (current === undefined || !this.#hasExpired(current, this.#now())) return EMPTY_OUTCOME
    return { records: [transactionTombstone(transactionalId)], response: undefined }
  }

  #hasExpired({ state, lastUpdateTimestampMs }: Transaction, nowMs: number): boolean {
    const { transactionalIdExpirationMs } = this.services.config
    return isIdle(state) && lastUpdateTimestampMs <= nowMs - transactionalIdExpirationMs
  }

  /**
   * Runs the decision of a client's request. An uncommitted change can still be lost, so it must not
   * cause a rejection, which is usually fatal for the producer.
   *
   * @throws KafkaError the decision's error, or CONCURRENT_TRANSACTIONS
   */
  decide<R>(transactionalId: string, decision: () => Outcome<R>): Outcome<R> {
    try {
      return decision()
    } catch (error) {
      if (!(error instanceof KafkaError) || this.#isCommitted(transactionalId)) throw error
      throw new KafkaError(ErrorCode.CONCURRENT_TRANSACTIONS)
    }
  }

  #isCommitted(transactionalId: string): boolean {
    return this.#committed.get(transactionalId) === this.#transactions.get(transactionalId)
  }

  /** Returns an outcome without records. It waits only if the transaction itself is uncommitted. */
  #unchanged<R>({ transactionalId }: Transaction, response: R): Outcome<R> {
    return { records: [], response, isImmediate: this.#isCommitted(transactionalId) }
  }

  /** Aborts a transaction and fences its producer. */
  #fence<R>(current: Transaction, inputs: DecisionInputs, response: R): MaybeNeedsProducerId<R> {
    const { nowMs, newProducerId } = inputs
    const transactionVersion = this.services.transactionVersion()
    const successor = successorOf(current, transactionVersion, newProducerId)
    if (successor === NEEDS_PRODUCER_ID) return RETRY_WITH_PRODUCER_ID
    return this.#prepare(fenced(current, transactionVersion, successor, nowMs), response)
  }

  /** Appends a prepare record. The markers are sent once it is committed. */
  #prepare<R>(next: Transaction, response: R): Outcome<R> {
    const { transactionalId } = next
    return {
      records: [this.#record(next)],
      response,
      completed: (error) => {
        if (error === null) this.#sendMarkers(transactionalId)
        // The record may be in the log and get committed later.
        else if (error.code === ErrorCode.REQUEST_TIMED_OUT)
          this.#sendMarkersWhenCommitted(transactionalId)
      },
    }
  }

  #sendMarkersWhenCommitted(transactionalId: string): void {
    void this.services.context.schedule(transactionalId, 'transaction markers', () => ({
      records: [],
      response: undefined,
      completed: (error) => {
        if (error === null) this.#sendMarkers(transactionalId)
        else if (error.code === ErrorCode.REQUEST_TIMED_OUT)
          this.#sendMarkersWhenCommitted(transactionalId)
      },
    }))
  }

  #sendMarkers(transactionalId: string): void {
    const current = this.#transactions.get(transactionalId)
    if (current === undefined || !isPrepared(current.state)) return
    if (!this.#markers.isSending(current)) this.#markers.start(current)
  }

  #record(transaction: Transaction): CoordinatorRecord {
    return transactionRecord(transaction, this.services.transactionVersion())
  }

  #inputs(newProducerId: number | undefined): DecisionInputs {
    return { nowMs: this.#now(), newProducerId }
  }

  #now(): number {
    return this.services.clocks.logical.now()
  }
}

function idsOf(
  transactions: Iterable<Transaction>,
  predicate: (transaction: Transaction) => boolean,
): string[] {
  const ids: string[] = []
  for (const transaction of transactions) {
    if (predicate(transaction)) ids.push(transaction.transactionalId)
  }
  return ids
}
