import {
  clearTimeout,
  monotonicMs,
  setImmediate,
  setTimeout,
  type TimerHandle,
  wallClockMs,
} from './machine-time.ts'

/** A callback scheduled on a {@link Clock}. */
export interface Timer {
  /** Prevents the callback. Has no effect if it has already run. */
  cancel(): void
}

/** Provides wall time, monotonic time and timers. */
export interface Clock {
  /**
   * Returns the wall time in ms since the Unix epoch. It can step in either direction, so use it
   * only for timestamps that are stored or shown, and to compare with such timestamps.
   */
  now(): number
  /**
   * Returns a time in ms that never steps, for delays, back-offs and timeouts. It has no meaning
   * outside this process. Its origin is in the distant past, so 0 can represent "long ago".
   */
  monotonicMs(): number
  /**
   * Calls `callback` once, after at least `delayMs` of monotonic time.
   *
   * @param isIdle for a callback that sets the same timer again: tests whether it would do nothing else now, so that a
   *   virtual clock can skip it. The test must change nothing, and time alone must never turn it from false to true.
   */
  after(delayMs: number, callback: () => void, isIdle?: () => boolean): Timer
  /**
   * Keeps a virtual clock from advancing until `work` settles, so that a test sees its effects.
   *
   * @param work must finish without this clock's timers
   */
  waitFor?(work: Promise<unknown>): void
  /** Returns the ms by which a virtual clock trails the system time, which clients use for timestamps. */
  behindMs?(): number
}

/**
 * A broker's two clocks. Tests may advance `logical`, which drives sessions, transactions,
 * retention and segment age. `pacing` drives the timing that real clients depend on: long polls,
 * join waits, throttling and idle connections.
 */
export interface Clocks {
  readonly logical: Clock
  readonly pacing: Clock
}

const MAX_DELAY_MS = 2 ** 31 - 1
/** The monotonic time at process start. It is far from the wall time, so mixing the two fails tests. */
const MONOTONIC_START_MS = 1e11

class SystemTimer implements Timer {
  #handle: TimerHandle | undefined
  readonly #dueMs: number
  private readonly callback: () => void

  constructor(delayMs: number, callback: () => void) {
    this.callback = callback
    this.#dueMs = monotonicMs() + delayMs
    this.#arm(delayMs)
  }

  cancel(): void {
    clearTimeout(this.#handle)
  }

  // Node fires immediately for delays above 2^31-1 ms, so longer delays use several timers.
  #arm(delayMs: number): void {
    this.#handle = setTimeout(
      () => {
        const leftMs = this.#dueMs - monotonicMs()
        if (delayMs > MAX_DELAY_MS && leftMs > 0) this.#arm(leftMs)
        else this.callback()
      },
      Math.min(delayMs, MAX_DELAY_MS),
    )
  }
}

/** Resolves after `ms` milliseconds. */
export const pause = (clock: Clock, ms: number): Promise<void> =>
  new Promise((resolve) => {
    clock.after(ms, resolve)
  })

/** Returns the result of some work, or that of `onTimeout` after `ms` milliseconds. The work is not cancelled. */
export async function withTimeout<T>(
  clock: Clock,
  ms: number,
  work: T | Promise<T>,
  onTimeout: () => T,
): Promise<T> {
  let timer: Timer | undefined
  const timeout = new Promise<void>((resolve) => {
    timer = clock.after(ms, resolve)
  })
  try {
    return await Promise.race([work, timeout.then(onTimeout)])
  } finally {
    timer?.cancel()
  }
}

/** Converts a monotonic time to the wall time, for display. */
export const toWallTime = (clock: Clock, timeMs: number): number =>
  clock.now() + (timeMs - clock.monotonicMs())

export const systemClock: Clock = {
  now: () => wallClockMs(),
  monotonicMs: () => MONOTONIC_START_MS + Math.floor(monotonicMs()),
  after: (delayMs, callback) => new SystemTimer(Math.max(0, delayMs), callback),
}

/** The system clock, except that a zero delay fires in the next event-loop iteration. */
export const promptClock: Clock = {
  ...systemClock,
  after(delayMs, callback) {
    if (delayMs > 0) return systemClock.after(delayMs, callback)
    let isCancelled = false
    setImmediate(() => {
      if (!isCancelled) callback()
    })
    return {
      cancel: () => {
        isCancelled = true
      },
    }
  },
}

export const systemClocks: Clocks = { logical: systemClock, pacing: systemClock }

/** The drift in ms at which {@link preciseNow} follows the wall clock, for example after a suspend. */
const MAX_DRIFT_MS = 1000

/** Returns a wall clock function with sub-millisecond precision, for displaying short durations. */
export function preciseNow(wallMs = wallClockMs, elapsedMs = monotonicMs): () => number {
  let epochMs = wallMs() - elapsedMs()
  return () => {
    const elapsed = elapsedMs()
    const currentEpochMs = wallMs() - elapsed
    if (Math.abs(currentEpochMs - epochMs) > MAX_DRIFT_MS) epochMs = currentEpochMs
    return epochMs + elapsed
  }
}
