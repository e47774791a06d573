import { clearInterval, monotonicMs, setInterval } from './machine-time.ts'

const INTERVAL_MS = 50
/** Longer than typical metrics scrape intervals. */
const WATCH_MS = 120_000

/**
 * A histogram of event-loop delay, sampled 20 times per second. Sampling runs only while metrics
 * are being collected, so that an idle process stays idle.
 */
export class EventLoopDelay {
  /** Upper bounds of the buckets in seconds. An additional bucket counts larger values. */
  static readonly limits = [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5]
  /** Sample count per bucket. */
  readonly counts: number[] = Array(EventLoopDelay.limits.length + 1).fill(0)
  /** Sum of all delays in seconds. */
  sum = 0
  #isWatched = false
  #watchedUntilMs = 0

  /** Samples the event loop until two minutes after the last call. */
  watch(): void {
    this.#watchedUntilMs = monotonicMs() + WATCH_MS
    if (this.#isWatched) return
    this.#isWatched = true
    let dueMs = monotonicMs() + INTERVAL_MS
    const timer = setInterval(() => {
      const nowMs = monotonicMs()
      this.#add(Math.max(0, nowMs - dueMs) / 1000)
      dueMs = nowMs + INTERVAL_MS
      if (nowMs < this.#watchedUntilMs) return
      clearInterval(timer)
      this.#isWatched = false
    }, INTERVAL_MS)
    timer.unref()
  }

  #add(seconds: number): void {
    const { limits } = EventLoopDelay
    const bucket = limits.findIndex((limit) => seconds <= limit)
    this.counts[bucket === -1 ? limits.length : bucket]!++
    this.sum += seconds
  }
}
