import { systemClock, type Timer } from '../../../env/time/clock.ts'
import { type Disturbance, describe } from '../planning/plan.ts'

const MAX_EVENTS = 1000
const POLL_MS = 50

export interface TimedEvent {
  readonly atMs: number
  readonly event: string
  /** Marks the events that the verdict depends on. A late write has outlived its client. */
  readonly kind?: 'disturbance' | 'restart' | 'late-write' | undefined
}

/** The time, timers and events of one trial. */
export class TrialClock {
  readonly events: TimedEvent[] = []
  /** The time at which each disturbance took effect. */
  readonly fired = new Map<Disturbance, number>()
  isOver = false
  #active = 0
  #faultsEndedMs = 0
  #startMs = systemClock.monotonicMs()
  readonly #waits = new Map<Timer, () => void>()

  /** Returns the ms since the commands were started. */
  readonly nowMs = (): number => systemClock.monotonicMs() - this.#startMs

  start(elapsedMs = 0): void {
    this.#startMs = systemClock.monotonicMs() - elapsedMs
  }

  /** The time at which the last disturbance ended; the current time while one lasts. */
  get faultsEndedMs(): number {
    return this.#active > 0 ? this.nowMs() : this.#faultsEndedMs
  }

  /** Marks the trial as disturbed until `end` settles. */
  async during<T>(end: Promise<T>): Promise<T> {
    this.#active++
    try {
      return await end
    } finally {
      this.#active--
      this.#faultsEndedMs = this.nowMs()
    }
  }

  /** Polls a condition. Resolves with false after `ms`, or when the trial ends. */
  async until(isMet: () => boolean | Promise<boolean>, ms: number): Promise<boolean> {
    for (const endMs = this.nowMs() + ms; !this.isOver && this.nowMs() < endMs;) {
      if (await isMet()) return true
      await this.wait(POLL_MS)
    }
    return false
  }

  note(event: string, kind?: TimedEvent['kind']): void {
    if (this.events.length < MAX_EVENTS) this.events.push({ atMs: this.nowMs(), event, kind })
  }

  fire(disturbance: Disturbance): void {
    this.fired.set(disturbance, this.nowMs())
    this.note(`DISTURBANCE: ${describe(disturbance)}`, 'disturbance')
  }

  /** Resolves after `ms`, or when the trial ends. */
  wait(ms: number): Promise<void> {
    if (this.isOver) return Promise.resolve()
    return new Promise((resolve) => {
      const timer = systemClock.after(ms, () => {
        this.#waits.delete(timer)
        resolve()
      })
      this.#waits.set(timer, resolve)
    })
  }

  end(): void {
    this.isOver = true
    for (const [timer, resolve] of this.#waits) {
      timer.cancel()
      resolve()
    }
  }
}
