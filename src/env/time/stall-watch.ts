import { clearInterval, monotonicMs, setInterval } from './machine-time.ts'

const INTERVAL_MS = 250

/** Measures the longest time for which the event loop was blocked. Its timer keeps the process alive. */
export class StallWatch {
  /** Once this returns false, the timer no longer keeps the process alive. */
  keepsAlive = (): boolean => true
  #tickMs = monotonicMs()
  #longestMs = 0
  readonly #timer = setInterval(() => this.#tick(), INTERVAL_MS)

  /** A lower bound, which includes a stall in progress. */
  get longestMs(): number {
    return Math.max(this.#longestMs, monotonicMs() - this.#tickMs - INTERVAL_MS)
  }

  /** Forgets the stalls so far. */
  clear(): void {
    this.#tickMs = monotonicMs()
    this.#longestMs = 0
  }

  close(): void {
    clearInterval(this.#timer)
  }

  #tick(): void {
    this.#longestMs = this.longestMs
    this.#tickMs = monotonicMs()
    if (!this.keepsAlive()) this.#timer.unref()
  }
}
