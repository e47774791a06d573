import { type Clock, pause } from '../env/time/clock.js'
import { ErrorCode, KafkaError } from '../protocol/errors.js'

/** Errors caused by a leader or coordinator that is moving, down or loading. */
const RETRIABLE_ERRORS: readonly ErrorCode[] = [
  ErrorCode.BROKER_NOT_AVAILABLE,
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  // A new leader has not established its high watermark yet.
  ErrorCode.OFFSET_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
]

export type ErrorTest = (error: unknown) => boolean

/** Creates a predicate that matches the standard retriable errors and the additional ones. */
export const retriable =
  (...additional: readonly ErrorCode[]): ErrorTest =>
  (error) =>
    error instanceof KafkaError && [...RETRIABLE_ERRORS, ...additional].includes(error.code)

/** Also matches while the previous transaction is still being committed or aborted. */
export const isRetriableTransactionError = retriable(ErrorCode.CONCURRENT_TRANSACTIONS)

export interface RetryPolicy {
  /** The pacing clock. */
  readonly clock: Clock
  readonly timeoutMs: number
  readonly backoffMs: number
}

/** Retries an operation until it succeeds or the timeout expires, then throws the last error. */
export async function retry<T>(
  attempt: () => Promise<T>,
  shouldRetry: ErrorTest,
  { clock, timeoutMs, backoffMs }: RetryPolicy,
): Promise<T> {
  const deadlineMs = clock.monotonicMs() + timeoutMs
  for (;;) {
    try {
      return await attempt()
    } catch (error) {
      if (!shouldRetry(error) || clock.monotonicMs() >= deadlineMs) throw error
    }
    await pause(clock, backoffMs)
  }
}
