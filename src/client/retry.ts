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

/** Time in ms allowed for a failover, or for a new topic to elect its leaders. */
export const RETRY_TIMEOUT_MS = 15_000

export type ErrorTest = (error: unknown) => boolean

/** Creates a predicate that matches the standard retriable errors and the additional ones. */
export const retriable =
  (...additional: readonly ErrorCode[]): ErrorTest =>
  (error) =>
    error instanceof KafkaError && [...RETRIABLE_ERRORS, ...additional].includes(error.code)

/** Also matches while the previous transaction is still being committed or aborted. */
export const isRetriableTransactionError = retriable(ErrorCode.CONCURRENT_TRANSACTIONS)

/** Matches the errors of a partition after which the Java clients repeat a read or an idempotent write. */
export const isRetriablePartitionError = retriable(
  // The leader may learn of a new partition later than other brokers.
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.INCONSISTENT_TOPIC_ID,
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.REPLICA_NOT_AVAILABLE,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.NETWORK_EXCEPTION,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
)

export interface RetryPolicy {
  /** The pacing clock. */
  readonly clock: Clock
  readonly timeoutMs: number
  readonly backoffMs: number
  /** Whether the timeout is extended by the duration of the longest attempt. */
  readonly excludesLongestAttempt?: boolean
}

/** Retries an operation until it succeeds or the timeout expires, then throws the last error. */
export async function retry<T>(
  attempt: () => Promise<T>,
  shouldRetry: ErrorTest,
  { clock, timeoutMs, backoffMs, excludesLongestAttempt }: RetryPolicy,
): Promise<T> {
  const deadlineMs = clock.monotonicMs() + timeoutMs
  let excludedMs = 0
  for (;;) {
    const startMs = excludesLongestAttempt ? clock.monotonicMs() : undefined
    try {
      return await attempt()
    } catch (error) {
      const nowMs = clock.monotonicMs()
      if (startMs !== undefined) excludedMs = Math.max(excludedMs, nowMs - startMs)
      if (!shouldRetry(error) || nowMs - excludedMs >= deadlineMs) throw error
    }
    await pause(clock, backoffMs)
  }
}
