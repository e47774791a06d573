import type { Clock, Timer } from '../../src/env/time/clock.ts'
import type { VirtualClock } from '../../src/env/time/virtual-clock.ts'

/** The deviation of one machine's clock from true time. */
export interface Skew {
  readonly offsetMs: number
  /** Clock milliseconds per true millisecond. */
  readonly rate: number
}

/** The clock of one simulated process on its own machine. */
export class ProcessClock implements Clock {
  readonly #timers = new Set<Timer>()
  #killed = false
  #wallStepsMs = 0
  private readonly clock: VirtualClock
  private readonly skew: Skew

  constructor(clock: VirtualClock, skew: Skew = { offsetMs: 0, rate: 1 }) {
    this.clock = clock
    this.skew = skew
  }

  now(): number {
    return this.monotonicMs() + this.#wallStepsMs
  }

  /** Steps the wall time, backward if `byMs` is negative. Timers and monotonic time are unaffected. */
  stepWallTime(byMs: number): void {
    this.#wallStepsMs += Math.round(byMs)
  }

  monotonicMs(): number {
    const { startMs } = this.clock
    const { rate, offsetMs } = this.skew
    return Math.floor(startMs + (this.clock.now() - startMs) * rate + offsetMs)
  }

  after(delayMs: number, callback: () => void): Timer {
    if (this.#killed) return { cancel: () => {} }
    const timer = this.clock.after(delayMs / this.skew.rate, () => {
      this.#timers.delete(timer)
      callback()
    })
    this.#timers.add(timer)
    return {
      cancel: () => {
        this.#timers.delete(timer)
        timer.cancel()
      },
    }
  }

  /** Cancels all current and future timers, as when the process dies. */
  kill(): void {
    this.#killed = true
    for (const timer of this.#timers) timer.cancel()
    this.#timers.clear()
  }
}
