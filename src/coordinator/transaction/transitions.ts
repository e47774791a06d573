import { ErrorCode, type KafkaError } from '../../protocol/errors.ts'
import { explained, withCode } from '../../protocol/rejection.ts'
import { invariant } from '../../util/invariant.ts'
import { TopicPartitions } from './topic-partitions.ts'
import {
  FIRST_EPOCH,
  isEpochExhausted,
  isLastEpoch,
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  NO_TIMESTAMP,
  type Transaction,
  TV_0,
  TV_2,
} from './transaction.ts'
import {
  isIdle,
  isValidTransition,
  TransactionState,
  transactionStateName,
} from './transaction-state.ts'

/** Checks whether ending a transaction bumps the producer epoch (KIP-890). */
export function bumpsEpochs(transactionVersion: number): boolean {
  return transactionVersion >= TV_2
}

/** Initializes the producer with the next epoch. */
export function nextEpoch(
  from: Transaction,
  timeoutMs: number,
  expectedEpoch: number | undefined,
  nowMs: number,
): Transaction {
  if (isEpochExhausted(from.producerEpoch)) {
    // Kafka does not expect a stale epoch from a producer whose epochs are exhausted.
    throw withCode(
      wrongEpoch(from, expectedEpoch ?? NO_PRODUCER_EPOCH),
      ErrorCode.UNKNOWN_SERVER_ERROR,
    )
  }
  return initialized(from, timeoutMs, nowMs, epochs(from, expectedEpoch))
}

/** @throws KafkaError PRODUCER_FENCED */
function epochs(
  from: Transaction,
  expectedEpoch: number | undefined,
): Pick<Transaction, 'producerEpoch' | 'lastProducerEpoch'> {
  const { producerEpoch, lastProducerEpoch } = from
  const bumped = producerEpoch + 1
  if (expectedEpoch === undefined) {
    return { producerEpoch: bumped, lastProducerEpoch: NO_PRODUCER_EPOCH }
  }
  if (producerEpoch === NO_PRODUCER_EPOCH || expectedEpoch === producerEpoch) {
    return { producerEpoch: bumped, lastProducerEpoch: producerEpoch }
  }
  // A retry of the request that caused the last bump.
  if (expectedEpoch === lastProducerEpoch) return { producerEpoch, lastProducerEpoch }
  throw wrongEpoch(from, expectedEpoch)
}

/** Creates the error for a request with another epoch than the current one. */
export const wrongEpoch = ({ producerEpoch }: Transaction, received: number): KafkaError =>
  explained(
    ErrorCode.PRODUCER_FENCED,
    `expected producer epoch ${producerEpoch}, but received ${received}`,
  )

/** Initializes the producer with a new producer id. */
export function nextProducer(
  from: Transaction,
  producerId: number,
  timeoutMs: number,
  expectedEpoch: number | undefined,
  nowMs: number,
): Transaction {
  const hasExpectedEpoch = expectedEpoch !== undefined
  return initialized(from, timeoutMs, nowMs, {
    producerId,
    producerEpoch: FIRST_EPOCH,
    lastProducerEpoch: hasExpectedEpoch ? from.producerEpoch : NO_PRODUCER_EPOCH,
  })
}

function initialized(
  from: Transaction,
  timeoutMs: number,
  nowMs: number,
  producer: Partial<Transaction>,
): Transaction {
  return transition(from, TransactionState.EMPTY, {
    ...producer,
    timeoutMs,
    partitions: new TopicPartitions(),
    startTimestampMs: NO_TIMESTAMP,
    lastUpdateTimestampMs: nowMs,
  })
}

export function withPartitions(
  from: Transaction,
  added: TopicPartitions,
  clientTransactionVersion: number,
  nowMs: number,
): Transaction {
  return transition(from, TransactionState.ONGOING, {
    partitions: from.partitions.with(added),
    startTimestampMs: isIdle(from.state) ? nowMs : from.startTimestampMs,
    lastUpdateTimestampMs: nowMs,
    clientTransactionVersion,
  })
}

/**
 * Moves the transaction to PrepareCommit or PrepareAbort.
 *
 * @param nextProducerId the replacement id if the producer's epochs are exhausted
 */
export function prepared(
  from: Transaction,
  committed: boolean,
  transactionVersion: number,
  nextProducerId: number,
  nowMs: number,
): Transaction {
  const state = committed ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT
  const bump = bumpsEpochs(transactionVersion)
  return transition(from, state, {
    ...(bump ? { producerEpoch: epochAfter(from), lastProducerEpoch: from.producerEpoch } : {}),
    nextProducerId,
    startTimestampMs: isIdle(from.state) ? nowMs : from.startTimestampMs,
    lastUpdateTimestampMs: nowMs,
    clientTransactionVersion: transactionVersion,
  })
}

/** Aborts the transaction and fences its producer (Kafka's PrepareEpochFence). */
export function fenced(
  from: Transaction,
  transactionVersion: number,
  nextProducerId: number,
  nowMs: number,
): Transaction {
  if (bumpsEpochs(transactionVersion)) {
    return prepared(from, false, transactionVersion, nextProducerId, nowMs)
  }
  return {
    ...prepared(from, false, TV_0, NO_PRODUCER_ID, nowMs),
    producerEpoch: epochAfter(from),
    lastProducerEpoch: NO_PRODUCER_EPOCH,
  }
}

function epochAfter({ producerEpoch }: Transaction): number {
  return isLastEpoch(producerEpoch) ? producerEpoch : producerEpoch + 1
}

/** Completes the transaction after all markers are written. */
export function completed(from: Transaction, nowMs: number): Transaction {
  const { state, nextProducerId, clientTransactionVersion } = from
  const { PREPARE_COMMIT, COMPLETE_COMMIT, COMPLETE_ABORT } = TransactionState
  const isReplaced = bumpsEpochs(clientTransactionVersion) && nextProducerId !== NO_PRODUCER_ID
  return transition(from, state === PREPARE_COMMIT ? COMPLETE_COMMIT : COMPLETE_ABORT, {
    ...(isReplaced ? { producerId: nextProducerId, producerEpoch: FIRST_EPOCH } : {}),
    nextProducerId: NO_PRODUCER_ID,
    partitions: new TopicPartitions(),
    lastUpdateTimestampMs: nowMs,
  })
}

function transition(
  from: Transaction,
  state: TransactionState,
  changes: Partial<Transaction>,
): Transaction {
  if (!isValidTransition(from.state, state)) {
    const names = [from.state, state].map(transactionStateName)
    throw new Error(`invalid transaction state transition from ${names.join(' to ')}`)
  }
  const next = { ...from, previousProducerId: from.producerId, ...changes, state }
  invariant(
    next.producerId !== from.producerId || next.producerEpoch >= from.producerEpoch,
    'the epoch of a producer id never decreases',
  )
  return next
}
