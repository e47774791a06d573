import { NetworkError } from '../env/net/network.ts'
import { ErrorCode, KafkaError } from '../protocol/errors.ts'

/** The errors that a stopping or unreachable node causes. */
const UNAVAILABLE: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.BROKER_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NETWORK_EXCEPTION,
  ErrorCode.NOT_CONTROLLER,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.REQUEST_TIMED_OUT,
])

/** Returns the log fields of a failed operation. They omit the stack trace if a node was only unavailable. */
export function failureFields(error: unknown): { reason: string } | { err: unknown } {
  if (error instanceof NetworkError) return { reason: error.message }
  if (error instanceof KafkaError && UNAVAILABLE.has(error.code)) return { reason: error.message }
  return { err: error }
}
