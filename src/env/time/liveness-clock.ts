import { type Clock, systemClock, type Timer } from './clock.ts'

/**
 * A clock whose monotonic time excludes stalls of this process. Nodes that share the process use it to
 * detect each other's failures: a blocked event loop or a debugger stops all of them.
 */
export class LivenessClock implements Clock {
  #stalledMs = 0
  #lastTickMs = 0
  #tick: Timer | undefined
  private readonly tickMs: number
  private readonly base: Clock

  /** @param tickMs the sampling interval; one event-loop iteration counts as at most twice this time */
  constructor(tickMs: number, base: Clock = systemClock) {
    this.tickMs = tickMs
    this.base = base
  }

  /** Starts to detect stalls. */
  start(): void {
    this.stop()
    this.#lastTickMs = this.base.monotonicMs()
    this.#tick = this.base.after(this.tickMs, () => this.start())
  }

  stop(): void {
    this.#stalledMs += this.#currentStallMs(this.base.monotonicMs())
    this.#tick?.cancel()
    this.#tick = undefined
  }

  readonly now = (): number => this.base.now()

  readonly monotonicMs = (): number => {
    const nowMs = this.base.monotonicMs()
    return nowMs - this.#stalledMs - this.#currentStallMs(nowMs)
  }

  readonly after = (delayMs: number, callback: () => void): Timer => {
    const dueMs = this.monotonicMs() + delayMs
    const check = (): void => {
      const remainingMs = dueMs - this.monotonicMs()
      if (remainingMs > 0) timer = this.base.after(remainingMs, check)
      else callback()
    }
    let timer = this.base.after(delayMs, check)
    return { cancel: () => timer.cancel() }
  }

  #currentStallMs(nowMs: number): number {
    return this.#tick === undefined ? 0 : Math.max(0, nowMs - this.#lastTickMs - 2 * this.tickMs)
  }
}
