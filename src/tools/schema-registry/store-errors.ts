import { NetworkError } from '../../env/net/network.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { type RegistryErrorName, registryError } from './registry-error.ts'

/** The registry error for each broker error. All others map to STORE_ERROR. */
const NAMES = new Map<ErrorCode, RegistryErrorName>([
  [ErrorCode.MESSAGE_TOO_LARGE, 'SCHEMA_TOO_LARGE'],
  [ErrorCode.RECORD_LIST_TOO_LARGE, 'SCHEMA_TOO_LARGE'],
  [ErrorCode.REQUEST_TIMED_OUT, 'OPERATION_TIMEOUT'],
  [ErrorCode.NOT_ENOUGH_REPLICAS, 'OPERATION_TIMEOUT'],
  [ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND, 'OPERATION_TIMEOUT'],
  [ErrorCode.LEADER_NOT_AVAILABLE, 'UNKNOWN_LEADER'],
  [ErrorCode.BROKER_NOT_AVAILABLE, 'UNKNOWN_LEADER'],
  [ErrorCode.NOT_LEADER_OR_FOLLOWER, 'UNKNOWN_LEADER'],
])

/** Returns whether an error means that no leader is reachable. */
export const isLeaderUnavailable = (error: unknown): boolean =>
  error instanceof NetworkError ||
  (error instanceof KafkaError && NAMES.get(error.code) === 'UNKNOWN_LEADER')

/**
 * Converts broker and network errors to RegistryError. Other errors pass through, so that they are
 * logged.
 */
export async function withRegistryErrors<T>(work: Promise<T>): Promise<T> {
  try {
    return await work
  } catch (error) {
    const isKafkaError = error instanceof KafkaError
    if (!isKafkaError && !(error instanceof NetworkError)) throw error
    const name = isKafkaError ? NAMES.get(error.code) : 'UNKNOWN_LEADER'
    throw registryError(
      name ?? 'STORE_ERROR',
      `cannot access the topic _schemas: ${error.message}`,
      error,
    )
  }
}
