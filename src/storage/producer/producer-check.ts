import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import {
  baseSequence,
  incrementSequence,
  isControl,
  isTransactional,
  NO_PRODUCER_EPOCH,
  producerEpoch,
  producerId,
} from '../../protocol/records/batch.ts'
import { endTxnMarkerCoordinatorEpoch } from '../../protocol/records/control-records.ts'
import { type LogRecord, recordsOf } from '../../protocol/records/record.ts'
import { describeReason, RejectionError } from '../../protocol/rejection.ts'
import { AppendOrigin, type TransactionContext } from '../log/log.ts'
import type { ProducerEntry } from './producer-entry.ts'
import type { Verification } from './transaction-verification.ts'

/** From this transaction version on, a marker has a higher epoch than its transaction's batches (KIP-890). */
const TRANSACTION_VERSION_WITH_EPOCH_BUMP = 2
const MAX_PRODUCER_EPOCH = 0x7fff

/** The state against which a producer's batch is validated. */
export interface ProducerCheck {
  /** Undefined for an unknown producer. */
  readonly entry: ProducerEntry | undefined
  /** Undefined if no verification is pending for the producer. */
  readonly verification: Verification | undefined
  /** Whether a transactional batch needs a verification, unless its transaction is already open in this log. */
  readonly requiresVerification: boolean
  readonly origin: AppendOrigin
  readonly context: TransactionContext
}

/**
 * Validates a batch that is not a duplicate (Kafka's `ProducerAppendInfo` and
 * `UnifiedLog.analyzeAndValidateProducerState`).
 *
 * @throws KafkaError INVALID_PRODUCER_EPOCH, OUT_OF_ORDER_SEQUENCE_NUMBER, INVALID_TXN_STATE,
 *   TRANSACTION_COORDINATOR_FENCED
 */
export function checkProducerBatch(batches: Buffer, at: number, check: ProducerCheck): void {
  const { entry } = check
  const epoch = producerEpoch(batches, at)
  if (isTransactional(batches, at)) requireTransaction(batches, at, check)
  if (isControl(batches, at)) {
    if (entry !== undefined) checkMarker(batches, at, entry, check.context)
    return
  }
  if (entry !== undefined) requireCurrentEpoch(entry, epoch)
  if (check.origin === AppendOrigin.CLIENT) {
    requireValidEpoch(producerId(batches, at), epoch)
    checkSequence(epoch, baseSequence(batches, at), check)
  }
  if (entry !== undefined && entry.currentTxnFirstOffset >= 0 && !isTransactional(batches, at)) {
    throw new RejectionError(
      ErrorCode.INVALID_TXN_STATE,
      { kind: 'missing-transactional-flag' },
      `producer ${entry.producerId} has a transaction open and sent a batch outside of it`,
    )
  }
}

/** @throws KafkaError INVALID_PRODUCER_EPOCH */
export function requireCurrentEpoch(entry: ProducerEntry, epoch: number): void {
  if (epoch >= entry.epoch) return
  throw new RejectionError(
    ErrorCode.INVALID_PRODUCER_EPOCH,
    { kind: 'stale-epoch', current: entry.epoch, received: epoch },
    `producer ${entry.producerId} wrote with epoch ${epoch}, but its current epoch is ${entry.epoch}`,
  )
}

/** An unknown producer has the epoch -1, so lower ones are stale. */
function requireValidEpoch(id: number, epoch: number): void {
  if (epoch >= NO_PRODUCER_EPOCH) return
  throw new KafkaError(
    ErrorCode.INVALID_PRODUCER_EPOCH,
    `producer ${id} wrote with epoch ${epoch}, which is below ${NO_PRODUCER_EPOCH}`,
  )
}

/** Returns whether the producer has an open transaction with this epoch in the log. */
export function isInTransaction(entry: ProducerEntry | undefined, epoch: number): boolean {
  return entry !== undefined && entry.currentTxnFirstOffset >= 0 && entry.epoch === epoch
}

/**
 * Accepts a transaction's first batch only if the coordinator has confirmed that the transaction includes the
 * partition.
 */
function requireTransaction(
  batches: Buffer,
  at: number,
  { entry, verification, requiresVerification, context }: ProducerCheck,
): void {
  const epoch = producerEpoch(batches, at)
  if (isInTransaction(entry, epoch)) return
  if (entry !== undefined) requireCurrentEpoch(entry, epoch)
  if (!requiresVerification || isControl(batches, at)) return
  if (context.guard !== undefined && context.guard === verification?.guard) return
  throw new RejectionError(
    ErrorCode.INVALID_TXN_STATE,
    { kind: 'partition-not-in-transaction' },
    `a batch of producer ${producerId(batches, at)} is not part of an ongoing transaction`,
  )
}

function checkMarker(
  batches: Buffer,
  at: number,
  entry: ProducerEntry,
  { transactionVersion = 0 }: TransactionContext,
): void {
  checkMarkerEpoch(entry, producerEpoch(batches, at), transactionVersion)
  const marker = recordsOf(batches, at).next().value as LogRecord
  const coordinatorEpoch = endTxnMarkerCoordinatorEpoch(marker.value)
  if (coordinatorEpoch >= entry.coordinatorEpoch) return
  throw new KafkaError(
    ErrorCode.TRANSACTION_COORDINATOR_FENCED,
    `a marker for producer ${entry.producerId} has coordinator epoch ${coordinatorEpoch}, ` +
      `which is older than ${entry.coordinatorEpoch}`,
  )
}

function checkMarkerEpoch(entry: ProducerEntry, epoch: number, transactionVersion: number): void {
  const bumpsEpoch = transactionVersion >= TRANSACTION_VERSION_WITH_EPOCH_BUMP
  if (!bumpsEpoch || epoch !== entry.epoch) {
    requireCurrentEpoch(entry, epoch)
    return
  }
  // A retried marker has no effect, and the maximum epoch cannot be bumped.
  if (entry.currentTxnFirstOffset < 0 || epoch === MAX_PRODUCER_EPOCH) return
  throw new KafkaError(
    ErrorCode.INVALID_PRODUCER_EPOCH,
    `a marker for producer ${entry.producerId} has epoch ${epoch}, which must be higher than the epoch of its transaction`,
  )
}

function checkSequence(
  epoch: number,
  sequence: number,
  { entry, verification }: ProducerCheck,
): void {
  if (verification !== undefined) {
    // With an epoch bump per transaction, a producer without batches must start at sequence 0.
    const isMissingFirst = verification.supportsEpochBump && sequence !== 0 && !entry?.lastBatch
    if (isMissingFirst) throw outOfOrder(0, sequence, true)
    if (sequence > verification.lowestSequence) {
      throw outOfOrder(verification.lowestSequence, sequence, false)
    }
  }
  // An unknown producer may start at any sequence, because retention may have deleted its batches.
  if (entry === undefined || entry.epoch === NO_PRODUCER_EPOCH) return
  const isFirst = epoch !== entry.epoch
  if (isFirst ? sequence === 0 : entry.isNextSequence(sequence)) return
  const expected = isFirst ? 0 : incrementSequence(entry.lastSequence, 1)
  throw outOfOrder(expected, sequence, isFirst || !entry.lastBatch)
}

function outOfOrder(expected: number, received: number, isFirst: boolean): KafkaError {
  const reason = { kind: 'wrong-sequence', expected, received, isFirst } as const
  return new RejectionError(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, reason, describeReason(reason))
}
