import { hasCode, isRetriablePartitionError, RETRY_TIMEOUT_MS } from '../../../client/retry.ts'
import { NetworkError } from '../../../env/net/network.ts'
import type { Clock } from '../../../env/time/clock.ts'
import { ErrorCode } from '../../../protocol/errors.ts'

const MAX_WARNINGS = 100

export const isTemporary = (error: unknown): boolean =>
  error instanceof NetworkError ||
  isRetriablePartitionError(error) ||
  // The offset has been looked up again, and is in range.
  hasCode(error, ErrorCode.OFFSET_OUT_OF_RANGE)

export interface FailureSettings {
  /** Whether a temporary error is only a warning, even if it outlasts the retry timeout. */
  readonly retriesForever: boolean
  readonly warn: (message: string) => void
}

/** The consecutive failures of one subject. */
interface Streak {
  readonly firstMs: number
  lastMs: number
  longestAttemptMs: number
}

/** Decides whether a consumer retries after an error. */
export class ConsumerFailures {
  readonly #streaks = new Map<string, Streak>()
  readonly #warnings = new Set<string>()
  #excludedMs = 0
  private readonly clock: Clock
  private readonly settings: FailureSettings

  constructor(clock: Clock, settings: FailureSettings) {
    this.clock = clock
    this.settings = settings
  }

  /** @throws the error, unless the subject may be retried */
  add(subject: string, error: unknown, mayRetry = isTemporary(error)): void {
    if (!mayRetry) throw error
    if (this.settings.retriesForever) {
      this.warnOnce(`${(error as Error).message}; retrying`)
      return
    }
    const nowMs = this.clock.monotonicMs() - this.#excludedMs
    const streak = this.#streaks.getOrInsertComputed(subject, () => ({
      firstMs: nowMs,
      lastMs: nowMs,
      longestAttemptMs: 0,
    }))
    // The longest attempt does not count, because an unresponsive broker costs a whole request timeout.
    streak.longestAttemptMs = Math.max(streak.longestAttemptMs, nowMs - streak.lastMs)
    streak.lastMs = nowMs
    if (nowMs - streak.firstMs - streak.longestAttemptMs >= RETRY_TIMEOUT_MS) throw error
  }

  clear(subject: string): void {
    this.#streaks.delete(subject)
  }

  /** Extends the timeouts by a time in which the consumer could not retry. */
  exclude(durationMs: number): void {
    this.#excludedMs += durationMs
  }

  warnOnce(message: string): void {
    if (this.#warnings.has(message) || this.#warnings.size >= MAX_WARNINGS) return
    this.#warnings.add(message)
    this.settings.warn(message)
  }
}
