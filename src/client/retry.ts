import { type Clock, pause } from '../env/time/clock.ts'
import { ErrorCode, isRetriableCode, KafkaError } from '../protocol/errors.ts'

/** Time in ms allowed for a failover, or for a new topic to elect its leaders. */
export const RETRY_TIMEOUT_MS = 15_000

export type ErrorTest = (error: unknown) => boolean

export const hasCode = (error: unknown, ...codes: readonly ErrorCode[]): boolean =>
  error instanceof KafkaError && codes.includes(error.code)

/**
 * Matches every retriable error, and that of an unreachable broker. It is for a partition that is known to
 * exist, whose leader may learn of it later than other brokers.
 */
export const isRetriablePartitionError: ErrorTest = (error) =>
  error instanceof KafkaError &&
  (isRetriableCode(error.code) || error.code === ErrorCode.BROKER_NOT_AVAILABLE)

/** Like {@link isRetriablePartitionError}, but an unknown topic is an answer. */
export const isRetriable: ErrorTest = (error) =>
  isRetriablePartitionError(error) &&
  !hasCode(error, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.UNKNOWN_TOPIC_ID)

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
