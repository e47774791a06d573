import type { BrokerConfig } from '../../metadata/config/broker-config.ts'
import { ErrorCode, type KafkaError } from '../../protocol/errors.ts'
import { explained, invalidField } from '../../protocol/rejection.ts'
import type { InitProducerIdRequest } from '../../protocol/schema/init-producer-id.ts'
import { NO_TIMEOUT_MS } from './transaction.ts'

/** The internal topic that stores transaction state. */
export const TRANSACTION_STATE_TOPIC = '__transaction_state'

/** The broker's transaction configs. Times are in milliseconds. */
export interface TransactionCoordinatorConfig {
  /** Interval between scans for timed-out transactions. */
  readonly abortTimedOutIntervalMs: number
  /** The maximum transaction timeout that a producer may request. */
  readonly maxTimeoutMs: number
  /** Interval between scans for expired transactional ids. */
  readonly removeExpiredIntervalMs: number
  /** Maximum time that a request waits for its records to be committed. */
  readonly requestTimeoutMs: number
  readonly stateLogLoadBufferSize: number
  readonly stateLogNumPartitions: number
  /** Idle time after which a transactional id is removed. */
  readonly transactionalIdExpirationMs: number
  /** Whether producers may request two-phase commit, which has no timeout (KIP-939). */
  readonly twoPhaseCommitEnable: boolean
}

export function transactionCoordinatorConfig(config: BrokerConfig): TransactionCoordinatorConfig {
  return {
    abortTimedOutIntervalMs: config.get(
      'transaction.abort.timed.out.transaction.cleanup.interval.ms',
    ),
    maxTimeoutMs: config.get('transaction.max.timeout.ms'),
    removeExpiredIntervalMs: config.get(
      'transaction.remove.expired.transaction.cleanup.interval.ms',
    ),
    requestTimeoutMs: config.get('request.timeout.ms'),
    stateLogLoadBufferSize: config.get('transaction.state.log.load.buffer.size'),
    stateLogNumPartitions: config.get('transaction.state.log.num.partitions'),
    transactionalIdExpirationMs: config.get('transactional.id.expiration.ms'),
    twoPhaseCommitEnable: config.get('transaction.two.phase.commit.enable'),
  }
}

/**
 * Validates an InitProducerId request and returns its transaction timeout.
 *
 * @throws KafkaError INVALID_REQUEST, INVALID_TRANSACTION_TIMEOUT,
 *   TRANSACTIONAL_ID_AUTHORIZATION_FAILED, UNSUPPORTED_VERSION
 */
export function transactionTimeoutMs(
  { twoPhaseCommitEnable, maxTimeoutMs }: TransactionCoordinatorConfig,
  request: InitProducerIdRequest,
): number {
  const { transactionalId, transactionTimeoutMs: timeoutMs, enable2Pc, keepPreparedTxn } = request
  requireNotEmpty(transactionalId)
  if (enable2Pc && !twoPhaseCommitEnable) {
    throw invalidField(
      ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
      'enable2Pc',
      'false without transaction.two.phase.commit.enable',
      true,
    )
  }
  // Kafka 4.4 does not support this either (KIP-939).
  if (keepPreparedTxn)
    throw invalidField(ErrorCode.UNSUPPORTED_VERSION, 'keepPreparedTxn', 'false', true)
  if (enable2Pc) return NO_TIMEOUT_MS
  if (timeoutMs > 0 && timeoutMs <= maxTimeoutMs) return timeoutMs
  throw invalidField(
    ErrorCode.INVALID_TRANSACTION_TIMEOUT,
    'transactionTimeoutMs',
    `1 to ${maxTimeoutMs}`,
    timeoutMs,
  )
}

/** @throws KafkaError INVALID_REQUEST */
export function requireNotEmpty(transactionalId: string | null): void {
  if (transactionalId === '')
    throw explained(ErrorCode.INVALID_REQUEST, 'transactionalId must not be empty')
}

/** Creates the error for a request whose transactional id has no state. */
export const uninitializedId = (transactionalId: string): KafkaError =>
  explained(
    ErrorCode.INVALID_PRODUCER_ID_MAPPING,
    `the transactional id ${transactionalId} has expired, or InitProducerId has not initialized it`,
  )
