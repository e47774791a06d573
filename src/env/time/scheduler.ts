/*
 * Cooperative scheduling. Nothing may block the event loop for more than 50 ms, so longer work is
 * divided into slices, with I/O and timers in between:
 *
 * - A `Scheduler` shares each iteration among many independent tasks, such as connections.
 * - One long job yields by itself: an async function through a `WorkBudget`, a generator through
 *   `runInSlices`. It counts its work instead of timing it, so a seed determines where it yields.
 *
 * Any state can change during a yield. Check it again afterwards.
 */
import { Queue } from '../../util/queue.ts'
import type { Clock } from './clock.ts'
import { setImmediate } from './machine-time.ts'

/** The event loop to yield to. Every `Disk` is one, which lets simulations control the order. */
export interface EventLoop {
  /** Calls `task` after the current iteration has handled all pending I/O. */
  atTurnEnd(task: () => void): void
}

export const nodeEventLoop: EventLoop = { atTurnEnd: (task) => setImmediate(task) }

/** Resolves after other pending work has had a chance to run. */
export function yieldToEventLoop(loop: EventLoop = nodeEventLoop): Promise<void> {
  return new Promise((resolve) => loop.atTurnEnd(resolve))
}

/** Time per iteration for one scheduler, in ms. Several slices must fit into the 50 ms bound. */
export const SLICE_MS = 10

export interface SchedulerOptions {
  /** Measures the time that tasks take. Without it, only their estimated costs count. */
  readonly clock?: Pick<Clock, 'monotonicMs'>
  readonly loop?: EventLoop
}

/** Runs tasks in FIFO order, for at most one time slice per event-loop iteration. */
export class Scheduler {
  readonly #clock: Pick<Clock, 'monotonicMs'> | undefined
  readonly #loop: EventLoop
  /** Bounded by the callers, which queue at most one task per connection, request or log. */
  readonly #queue = new Queue<{ readonly task: () => void; readonly costMs: number }>()
  #isDrainScheduled = false
  /** Tasks from an earlier iteration are still queued, and they get the next slice. */
  #hasBacklog = false
  #sliceStartMs = 0
  #reservedMs = 0

  constructor({ clock, loop = nodeEventLoop }: SchedulerOptions = {}) {
    this.#clock = clock
    this.#loop = loop
  }

  /**
   * Admits work to the current slice.
   *
   * @param costMs estimated cost that the clock will not measure, such as an asynchronous continuation
   * @returns false if it does not fit: {@link defer} the work instead
   */
  tryReserve(costMs = 0): boolean {
    if (this.#hasBacklog) return false
    this.#scheduleDrain()
    const remainingMs = this.#remainingMs()
    if (remainingMs <= 0 || costMs > remainingMs) return false
    this.#reservedMs += costMs
    return true
  }

  /** Runs `task` at the end of this iteration or a later one, after the tasks already queued. */
  defer(task: () => void, costMs = 0): void {
    this.#queue.push({ task, costMs })
    this.#scheduleDrain()
  }

  #scheduleDrain(): void {
    if (this.#isDrainScheduled) return
    this.#isDrainScheduled = true
    this.#startSlice()
    this.#loop.atTurnEnd(this.#drain)
  }

  #startSlice(): void {
    this.#sliceStartMs = this.#clock?.monotonicMs() ?? 0
    this.#reservedMs = 0
  }

  #remainingMs(): number {
    const elapsedMs = (this.#clock?.monotonicMs() ?? 0) - this.#sliceStartMs
    return SLICE_MS - this.#reservedMs - elapsedMs
  }

  readonly #drain = (): void => {
    if (this.#hasBacklog) this.#startSlice()
    this.#hasBacklog = false
    try {
      // Tasks queued by these tasks wait for the next iteration, so they cannot starve I/O.
      for (let count = this.#queue.size; count > 0 && this.#remainingMs() > 0; count--) {
        const { task, costMs } = this.#queue.shift()!
        this.#reservedMs += costMs
        task()
      }
    } finally {
      this.#hasBacklog = this.#queue.size > 0
      if (this.#hasBacklog) this.#loop.atTurnEnd(this.#drain)
      else this.#isDrainScheduled = false
    }
  }
}

/** Makes an async job yield after a fixed amount of work, in any unit (partitions, bytes). */
export class WorkBudget {
  #spent = 0
  private readonly unitsPerSlice: number
  private readonly loop: EventLoop

  constructor(unitsPerSlice: number, loop: EventLoop = nodeEventLoop) {
    this.unitsPerSlice = unitsPerSlice
    this.loop = loop
  }

  /** The units that use up the current slice. */
  get remaining(): number {
    return this.unitsPerSlice - this.#spent
  }

  /** Counts work. Returns a promise to await if that used up the slice. */
  spend(units = 1): Promise<void> | undefined {
    this.#spent += units
    if (this.#spent < this.unitsPerSlice) return undefined
    this.#spent = 0
    return yieldToEventLoop(this.loop)
  }

  /** Like `Array.map`, spending one unit per item. Does not await promises that `visit` returns. */
  async map<T, U>(items: readonly T[], visit: (item: T, index: number) => U): Promise<U[]> {
    const results: U[] = []
    for (const item of items) {
      const yielded = this.spend()
      if (yielded !== undefined) await yielded
      results.push(visit(item, results.length))
    }
    return results
  }
}

/** A long job written as a generator. Each `yield` ends a slice. */
export type Slices<T> = Generator<void, T>

/** Runs all slices without yielding to the event loop. */
export function runToCompletion<T>(job: Slices<T>): T {
  for (;;) {
    const step = job.next()
    if (step.done === true) return step.value
  }
}

/** Runs one slice per event-loop iteration, the first synchronously. Rejects if the job throws. */
export function runInSlices<T>(loop: EventLoop, job: Slices<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const runSlice = (): void => {
      try {
        const step = job.next()
        if (step.done === true) resolve(step.value)
        else loop.atTurnEnd(runSlice)
      } catch (error) {
        reject(error as Error)
      }
    }
    runSlice()
  })
}
