import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { explained, invalidField } from '../../protocol/rejection.ts'
import type { TopicPartitions } from './topic-partitions.ts'
import {
  FIRST_EPOCH,
  isEpochExhausted,
  LAST_USABLE_EPOCH,
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  type Transaction,
  TV_0,
} from './transaction.ts'
import { isPrepared, TransactionState, transactionStateName } from './transaction-state.ts'
import {
  bumpsEpochs,
  completed,
  nextEpoch,
  nextProducer,
  prepared,
  withPartitions,
  wrongEpoch,
} from './transitions.ts'

/** The producer id and epoch in a request. */
export interface Producer {
  readonly producerId: number
  readonly producerEpoch: number
}

/** A result that asks the caller to retry with a newly allocated producer id. */
export const NEEDS_PRODUCER_ID = Symbol('needs a producer id')
/** A result that means that the ongoing transaction must be aborted first. */
export const FENCE = Symbol('fence')

/** The inputs that a decision needs besides the request. */
export interface DecisionInputs {
  readonly nowMs: number
  /** A newly allocated producer id, if the caller has one. */
  readonly newProducerId: number | undefined
}

/**
 * InitProducerId (Kafka's `prepareInitProducerIdTransit`).
 *
 * @param expected the existing producer that requests an epoch bump (KIP-360)
 * @throws KafkaError CONCURRENT_TRANSACTIONS, PRODUCER_FENCED
 */
export function decideInit(
  current: Transaction,
  timeoutMs: number,
  expected: Producer | undefined,
  { nowMs, newProducerId }: DecisionInputs,
): Transaction | typeof FENCE | typeof NEEDS_PRODUCER_ID {
  if (isPrepared(current.state)) throw new KafkaError(ErrorCode.CONCURRENT_TRANSACTIONS)
  if (expected !== undefined && !isValidProducerId(current, expected)) {
    throw wrongProducerId(ErrorCode.PRODUCER_FENCED, current, expected.producerId)
  }
  if (current.state === TransactionState.ONGOING) return FENCE
  const epoch = expected?.producerEpoch
  const isExhausted = isEpochExhausted(current.producerEpoch)
  if (!isExhausted || (epoch !== undefined && epoch !== current.producerEpoch)) {
    return nextEpoch(current, timeoutMs, epoch, nowMs)
  }
  if (newProducerId === undefined) return NEEDS_PRODUCER_ID
  return nextProducer(current, newProducerId, timeoutMs, epoch, nowMs)
}

function isValidProducerId(current: Transaction, { producerId, producerEpoch }: Producer): boolean {
  return (
    // The entry was just created for a producer whose previous entry expired.
    current.producerEpoch === NO_PRODUCER_EPOCH ||
    producerId === current.producerId ||
    // The producer id was rotated, and the producer missed the response.
    (producerId === current.previousProducerId && isEpochExhausted(producerEpoch))
  )
}

/**
 * AddPartitionsToTxn and AddOffsetsToTxn.
 *
 * @returns undefined if the partitions are already in the transaction
 * @throws KafkaError CONCURRENT_TRANSACTIONS, INVALID_PRODUCER_ID_MAPPING, PRODUCER_FENCED
 */
export function decideAddPartitions(
  current: Transaction,
  producer: Producer,
  added: TopicPartitions,
  clientTransactionVersion: number,
  nowMs: number,
): Transaction | undefined {
  if (isPrepared(current.state)) throw new KafkaError(ErrorCode.CONCURRENT_TRANSACTIONS)
  requireProducer(current, producer)
  const isKnown = current.state === TransactionState.ONGOING && current.partitions.hasAll(added)
  return isKnown ? undefined : withPartitions(current, added, clientTransactionVersion, nowMs)
}

/**
 * Checks that the producer may currently write in its transaction (KIP-890).
 *
 * @throws KafkaError INVALID_PRODUCER_ID_MAPPING, PRODUCER_FENCED, CONCURRENT_TRANSACTIONS
 */
export function requireWritable(current: Transaction, producer: Producer): void {
  requireProducer(current, producer)
  if (isPrepared(current.state)) throw new KafkaError(ErrorCode.CONCURRENT_TRANSACTIONS)
}

function requireProducer(current: Transaction, { producerId, producerEpoch }: Producer): void {
  if (current.producerId !== producerId) {
    throw wrongProducerId(ErrorCode.INVALID_PRODUCER_ID_MAPPING, current, producerId)
  }
  if (current.producerEpoch !== producerEpoch) throw wrongEpoch(current, producerEpoch)
}

const wrongProducerId = (code: ErrorCode, current: Transaction, received: number): KafkaError =>
  invalidField(code, 'producerId', `${current.producerId} for ${current.transactionalId}`, received)

function notEndable({ state }: Transaction, committed: boolean): KafkaError {
  const description = `the request is ${committed ? 'a commit' : 'an abort'}, but no transaction is ongoing: the state is ${transactionStateName(state)}`
  return explained(ErrorCode.INVALID_TXN_STATE, description)
}

/**
 * EndTxn up to version 4.
 *
 * @returns undefined if the transaction already ended with the same result
 * @throws KafkaError INVALID_PRODUCER_ID_MAPPING, PRODUCER_FENCED, CONCURRENT_TRANSACTIONS,
 *   INVALID_TXN_STATE
 */
export function decideClassicEnd(
  current: Transaction,
  producer: Producer,
  committed: boolean,
  nowMs: number,
): Transaction | undefined {
  requireWritable(current, producer)
  if (current.state === TransactionState.ONGOING) {
    return prepared(current, committed, TV_0, NO_PRODUCER_ID, nowMs)
  }
  if (hasEndedWith(current.state, committed)) return undefined
  throw notEndable(current, committed)
}

/**
 * EndTxn from version 5, where each transaction has its own epoch. A request with the previous
 * epoch is a retry (KIP-890).
 *
 * @returns undefined if the transaction already ended with the same result
 * @throws KafkaError CONCURRENT_TRANSACTIONS, INVALID_PRODUCER_ID_MAPPING, PRODUCER_FENCED,
 *   INVALID_TXN_STATE
 */
export function decideEnd(
  current: Transaction,
  producer: Producer,
  committed: boolean,
  transactionVersion: number,
  { nowMs, newProducerId }: DecisionInputs,
): Transaction | undefined | typeof NEEDS_PRODUCER_ID {
  const { state } = current
  if (isPrepared(state)) throw new KafkaError(ErrorCode.CONCURRENT_TRANSACTIONS)
  const isReplaced = hasBeenReplaced(current, producer)
  if (current.producerId !== producer.producerId && !isReplaced) {
    throw wrongProducerId(ErrorCode.INVALID_PRODUCER_ID_MAPPING, current, producer.producerId)
  }
  const hasEnded =
    state === TransactionState.COMPLETE_COMMIT || state === TransactionState.COMPLETE_ABORT
  const isRetry = isReplaced || current.producerEpoch === producer.producerEpoch + 1
  if (producer.producerEpoch !== current.producerEpoch && !(hasEnded && isRetry)) {
    throw wrongEpoch(current, producer.producerEpoch)
  }
  if (isRetry && hasEndedWith(state, committed)) return undefined
  // An empty transaction can be aborted, since the client may not know whether its writes arrived.
  const mayEnd = state === TransactionState.ONGOING || (!committed && !isRetry)
  if (!mayEnd) throw notEndable(current, committed)
  const nextId = successorOf(current, transactionVersion, newProducerId)
  if (nextId === NEEDS_PRODUCER_ID) return NEEDS_PRODUCER_ID
  return prepared(current, committed, transactionVersion, nextId, nowMs)
}

/** Returns the producer id to use after the transaction ends, or -1 to keep the current one. */
export function successorOf(
  current: Transaction,
  transactionVersion: number,
  newProducerId: number | undefined,
): number | typeof NEEDS_PRODUCER_ID {
  if (!bumpsEpochs(transactionVersion)) return NO_PRODUCER_ID
  if (!isEpochExhausted(current.producerEpoch)) return NO_PRODUCER_ID
  return newProducerId ?? NEEDS_PRODUCER_ID
}

/** Checks for a retry with the last epoch of a producer id that has since been rotated. */
function hasBeenReplaced(current: Transaction, { producerId, producerEpoch }: Producer): boolean {
  return (
    current.previousProducerId === producerId &&
    current.producerEpoch === FIRST_EPOCH &&
    producerEpoch === LAST_USABLE_EPOCH
  )
}

function hasEndedWith(state: TransactionState, committed: boolean): boolean {
  const { COMPLETE_COMMIT, COMPLETE_ABORT } = TransactionState
  return state === (committed ? COMPLETE_COMMIT : COMPLETE_ABORT)
}

/** Returns the producer id and epoch that apply once the transaction completes. */
export function producerAfter(ending: Transaction): Producer {
  const { producerId, producerEpoch } = isPrepared(ending.state) ? completed(ending, 0) : ending
  return { producerId, producerEpoch }
}

/** A source of unused producer ids. */
export interface ProducerIds {
  /** Rejects with COORDINATOR_LOAD_IN_PROGRESS if no id is currently available. */
  generate(): Promise<number>
}

/**
 * Runs an operation and, if it needs a producer id, runs it again with one. The operation starts
 * over because the state may have changed in the meantime.
 */
export async function withProducerId<R>(
  producerIds: ProducerIds,
  run: (newProducerId: number | undefined) => Promise<R | typeof NEEDS_PRODUCER_ID>,
): Promise<R> {
  let newProducerId: number | undefined
  for (;;) {
    const result = await run(newProducerId)
    if (result !== NEEDS_PRODUCER_ID) return result
    newProducerId = await producerIds.generate()
  }
}
