import { ErrorCode } from '../../protocol/errors.ts'
import { explained } from '../../protocol/rejection.ts'
import {
  TransactionLogKey,
  type TransactionLogValue,
} from '../../protocol/schema/transaction-records.ts'
import type { CoordinatorRecord } from '../runtime/record.ts'
import { TopicPartitions } from './topic-partitions.ts'
import { requireTransactionState, TransactionState } from './transaction-state.ts'

export const NO_PRODUCER_ID = -1
export const NO_PRODUCER_EPOCH = -1
export const FIRST_EPOCH = 0
const MAX_EPOCH = 2 ** 15 - 1
/** The last epoch is reserved, so that a producer can always be fenced. */
export const LAST_USABLE_EPOCH = MAX_EPOCH - 1
export const NO_TIMESTAMP = -1
/** The timeout value of a transaction that never times out (KIP-939). */
export const NO_TIMEOUT_MS = 2 ** 31 - 1

/** Levels of the `transaction.version` feature. From TV_2, each transaction has its own epoch. */
export const TV_0 = 0
export const TV_2 = 2

/** A transactional id, its producer, and its current or last transaction (Kafka's `TransactionMetadata`). */
export interface Transaction {
  readonly transactionalId: string
  readonly producerId: number
  /** The producer id before the last transition, or -1. */
  readonly previousProducerId: number
  /** The id that replaces an exhausted producer id when the transaction completes, or -1. */
  readonly nextProducerId: number
  /** -1 until the first producer initializes. */
  readonly producerEpoch: number
  /**
   * The previous epoch if the same producer requested the bump, so it can retry (KIP-360), or -1.
   */
  readonly lastProducerEpoch: number
  readonly timeoutMs: number
  readonly state: TransactionState
  readonly partitions: TopicPartitions
  /** -1 before the first transaction. */
  readonly startTimestampMs: number
  readonly lastUpdateTimestampMs: number
  /** The version of the client that ended the last transaction or is writing the current one. */
  readonly clientTransactionVersion: number
}

/** In-memory fields that some or all record versions do not store. */
type Unwritten = Pick<
  Transaction,
  'lastProducerEpoch' | 'previousProducerId' | 'nextProducerId' | 'clientTransactionVersion'
>

/** A record appended by this coordinator, with the fields that a reload would lose. */
interface TransactionRecord extends CoordinatorRecord {
  readonly unwritten: Unwritten
}

export function newTransaction(
  transactionalId: string,
  producerId: number,
  nowMs: number,
): Transaction {
  return {
    transactionalId,
    producerId,
    previousProducerId: NO_PRODUCER_ID,
    nextProducerId: NO_PRODUCER_ID,
    producerEpoch: NO_PRODUCER_EPOCH,
    lastProducerEpoch: NO_PRODUCER_EPOCH,
    timeoutMs: 0,
    state: TransactionState.EMPTY,
    partitions: new TopicPartitions(),
    startTimestampMs: NO_TIMESTAMP,
    lastUpdateTimestampMs: nowMs,
    clientTransactionVersion: TV_0,
  }
}

export function isEpochExhausted(epoch: number): boolean {
  return epoch >= LAST_USABLE_EPOCH
}

export function isLastEpoch(epoch: number): boolean {
  return epoch >= MAX_EPOCH
}

/**
 * @param transactionVersion the cluster's level, which determines the record version
 * @throws KafkaError UNSUPPORTED_VERSION if the client uses a higher level than the cluster
 */
export function transactionRecord(
  transaction: Transaction,
  transactionVersion: number,
): TransactionRecord {
  const { previousProducerId, nextProducerId, clientTransactionVersion } = transaction
  const version = transactionVersion === TV_0 ? 0 : 1
  if (version === 0 && clientTransactionVersion > TV_0) {
    throw explained(
      ErrorCode.UNSUPPORTED_VERSION,
      'this version of the request needs transaction.version 2, but it is 0',
    )
  }
  const isEmpty = transaction.state === TransactionState.EMPTY
  const value = {
    producerId: transaction.producerId,
    producerEpoch: transaction.producerEpoch,
    transactionTimeoutMs: transaction.timeoutMs,
    transactionStatus: transaction.state,
    transactionPartitions: isEmpty ? null : transaction.partitions.topics(),
    transactionLastUpdateTimestampMs: transaction.lastUpdateTimestampMs,
    transactionStartTimestampMs: transaction.startTimestampMs,
    ...(version === 0 ? {} : { previousProducerId, nextProducerId, clientTransactionVersion }),
  }
  const { lastProducerEpoch } = transaction
  return {
    type: TransactionLogKey.key,
    key: { transactionalId: transaction.transactionalId },
    version,
    value,
    unwritten: { lastProducerEpoch, previousProducerId, nextProducerId, clientTransactionVersion },
  }
}

export function transactionTombstone(transactionalId: string): CoordinatorRecord {
  return { type: TransactionLogKey.key, key: { transactionalId }, version: 0, value: null }
}

/** @throws RangeError for an unknown state */
export function transactionOf(record: CoordinatorRecord): Transaction {
  const { transactionalId } = record.key as TransactionLogKey
  const value = record.value as TransactionLogValue
  const { unwritten } = record as Partial<TransactionRecord>
  const state = requireTransactionState(value.transactionStatus)
  return {
    transactionalId,
    producerId: value.producerId,
    previousProducerId: value.previousProducerId,
    nextProducerId: value.nextProducerId,
    producerEpoch: value.producerEpoch,
    lastProducerEpoch: NO_PRODUCER_EPOCH,
    timeoutMs: value.transactionTimeoutMs,
    state,
    partitions: TopicPartitions.of(value.transactionPartitions ?? []),
    startTimestampMs: value.transactionStartTimestampMs,
    lastUpdateTimestampMs: value.transactionLastUpdateTimestampMs,
    clientTransactionVersion: value.clientTransactionVersion,
    ...unwritten,
  }
}
