import type { Logger } from './logger.ts'
import type { Clock } from './time/clock.ts'

export interface LogRateLimits {
  /** Each distinct message is logged at most once in this period. */
  readonly periodMs: number
  /** Maximum number of distinct messages in one period. */
  readonly maxMessages: number
}

export interface AllowedMessage {
  readonly text: string
  /** Number of messages that were suppressed since the previous allowed one. */
  readonly suppressed: number
}

/** Limits log messages that clients can trigger at any rate. */
export class LogRateLimiter {
  readonly #logged = new Set<string>()
  #periodStartMs = Number.NEGATIVE_INFINITY
  #suppressed = 0
  private readonly clock: Clock
  private readonly limits: LogRateLimits

  constructor(clock: Clock, limits: LogRateLimits) {
    this.clock = clock
    this.limits = limits
  }

  /**
   * @param textOf returns the text that identifies duplicates; not called once the period's limit is reached
   * @returns undefined if the message must be suppressed
   */
  next(textOf: () => string): AllowedMessage | undefined {
    const { periodMs, maxMessages } = this.limits
    const nowMs = this.clock.monotonicMs()
    if (nowMs - this.#periodStartMs >= periodMs) {
      this.#logged.clear()
      this.#periodStartMs = nowMs
    }
    const text = this.#logged.size < maxMessages ? textOf() : undefined
    if (text === undefined || this.#logged.has(text)) {
      this.#suppressed++
      return undefined
    }
    const allowed = { text, suppressed: this.#suppressed }
    this.#logged.add(text)
    this.#suppressed = 0
    return allowed
  }
}

/** Returns a function that logs each distinct warning at most once a minute, up to 20 of them. */
export function throttledWarnings(logger: Logger, clock: Clock): (message: string) => void {
  const limiter = new LogRateLimiter(clock, { periodMs: 60_000, maxMessages: 20 })
  return (message) => {
    if (limiter.next(() => message) !== undefined) logger.warn({}, message)
  }
}
