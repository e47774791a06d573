import { NetworkError } from '../../env/net/network.js'
import type { Clock } from '../../env/time/clock.js'
import { ErrorCode } from '../../protocol/errors.js'
import { hasCode, isRetriablePartitionError, RETRY_TIMEOUT_MS } from '../retry.js'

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

/** Decides whether a consumer retries after an error. */
export class ConsumerFailures {
  /** The time of the first of each subject's consecutive failures. */
  readonly #sinceMs = new Map<string, number>()
  readonly #warnings = new Set<string>()
  #excludedMs = 0

  constructor(
    private readonly clock: Clock,
    private readonly settings: FailureSettings,
  ) {}

  /** @throws the error, unless the subject may be retried */
  add(subject: string, error: unknown): void {
    if (!isTemporary(error)) throw error
    if (this.settings.retriesForever) {
      this.warnOnce(`${(error as Error).message}; retrying`)
      return
    }
    const nowMs = this.clock.monotonicMs() - this.#excludedMs
    const sinceMs = this.#sinceMs.get(subject) ?? nowMs
    if (nowMs - sinceMs >= RETRY_TIMEOUT_MS) throw error
    this.#sinceMs.set(subject, sinceMs)
  }

  clear(subject: string): void {
    this.#sinceMs.delete(subject)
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
