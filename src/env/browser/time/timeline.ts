import { Queue } from '../../../util/queue.ts'
import { VirtualClock } from '../../time/virtual-clock.ts'

/** The real event loop. */
export interface TimelineHost {
  nowMs(): number
  /** Calls {@link Timeline.run} in a new task after this delay, in place of an earlier delayed call. */
  wake(delayMs: number): void
}

/** A longer gap in real time is a stall, which the clock does not make up for. */
const MAX_GAP_MS = 100
/** Real time between checks for due timers. */
const TICK_MS = 15
/** After this many tasks in a row, time moves by 1 ms, so that a polling loop cannot stop the clock. */
const MAX_TASKS_PER_MS = 2000

/**
 * An event loop in virtual time. The clock advances only when no task is ready, so computation takes no time, and
 * a slow or suspended machine cannot cause a timeout.
 */
export class Timeline {
  readonly clock = new VirtualClock(0)
  /** Called between timers, when their work has finished. It may call `setRate` and `hold`. */
  onSettled: () => void = () => {}
  readonly #tasks = new Queue<() => void>()
  #rate = Number.POSITIVE_INFINITY
  /** The virtual time up to which the clock may advance at a finite rate. */
  #allowedMs = 0
  /** The real time up to which `allowedMs` is computed. It is in the future during a hold. */
  #accountedMs = 0
  #tasksInRow = 0
  private readonly host: TimelineHost

  constructor(host: TimelineHost) {
    this.host = host
  }

  /** Runs a task without advancing the clock, even while it is paused. */
  enqueue(task: () => void): void {
    this.#tasks.push(task)
    this.host.wake(0)
  }

  /** @param rate virtual ms per real ms; 0 pauses, and Infinity skips all waiting */
  setRate(rate: number): void {
    if (rate === this.#rate) return
    this.#rate = rate
    this.hold(0)
    this.host.wake(0)
  }

  /** Stops the clock for a period of real time. */
  hold(realMs: number): void {
    this.#allowedMs = this.clock.now()
    this.#accountedMs = this.host.nowMs() + realMs
  }

  /** Runs one task or timer. Promise callbacks run between two calls, as they do in Node. */
  run(): void {
    if (this.#tasks.size === 0) {
      this.#tasksInRow = 0
      this.onSettled()
      if (this.#rate > 0) this.#advance(this.#limitMs())
      return
    }
    this.host.wake(0)
    if (++this.#tasksInRow % MAX_TASKS_PER_MS !== 0) this.#tasks.shift()!()
    else if (this.#rate > 0) this.#advance(this.clock.now() + 1)
  }

  #limitMs(): number {
    if (this.#rate === Number.POSITIVE_INFINITY) return this.clock.nextDueMs ?? 0
    const elapsedMs = this.host.nowMs() - this.#accountedMs
    if (elapsedMs < 0) return Number.NEGATIVE_INFINITY
    this.#accountedMs += elapsedMs
    this.#allowedMs = Math.min(
      this.#allowedMs + elapsedMs * this.#rate,
      this.clock.now() + MAX_GAP_MS * this.#rate,
    )
    return Math.floor(this.#allowedMs)
  }

  #advance(limitMs: number): void {
    const isDue = (this.clock.nextDueMs ?? Number.POSITIVE_INFINITY) <= limitMs
    // Before the callback, which may throw.
    this.host.wake(isDue ? 0 : TICK_MS)
    if (isDue) this.clock.runNext()
    else this.clock.advanceTo(limitMs)
  }
}
