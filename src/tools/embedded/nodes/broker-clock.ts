import type { Disk } from '../../../env/disk/disk.ts'
import { type Clock, type Clocks, systemClock, systemClocks } from '../../../env/time/clock.ts'
import { VirtualClock } from '../../../env/time/virtual-clock.ts'
import { durationMs } from '../../../util/duration.ts'
import type { BrokerClock } from './logical-clock.ts'

export { durationMs }

/** A larger step could exceed the range of a Date. */
const MAX_ADVANCE_MS = durationMs('36525d')

/** Runs zero-delay timers without waiting for the clock to advance. */
function immediateTimers(logical: Clock): Pick<Clock, 'after'> {
  return {
    after: (delayMs, callback, isIdle) =>
      delayMs > 0 ? logical.after(delayMs, callback, isIdle) : systemClock.after(0, callback),
  }
}

/** A broker's clocks, and the handle that tests use to advance the logical one. */
export interface MovableClocks {
  readonly clocks: Clocks
  readonly clock: BrokerClock
  /** Moves a virtual clock back to an earlier time. Timers keep their remaining delay. */
  rewindTo(timeMs: number): Promise<void>
}

/** @param disk the broker's disk, which reports when the work started by a timer has finished */
export const brokerClocks = (kind: 'system' | 'virtual' = 'system', disk: Disk): MovableClocks =>
  kind === 'virtual' ? virtualClocks((task) => disk.atTurnEnd(task)) : realClocks()

/** Returns clocks that both follow the system time. */
export function realClocks(): MovableClocks {
  return {
    clocks: systemClocks,
    clock: {
      isVirtual: false,
      now: () => systemClocks.logical.now(),
      advance: () =>
        Promise.reject(new TypeError("The clock is not virtual: start with clock: 'virtual'")),
    },
    rewindTo: () => Promise.resolve(),
  }
}

/**
 * Returns a logical clock that starts at the current time and moves only when advanced, and a pacing clock
 * that follows the system time.
 * @param turnEnd runs a task after the work started by a timer has finished
 */
export function virtualClocks(turnEnd: (task: () => void) => void): MovableClocks {
  const logical = new VirtualClock(systemClock.now())
  let rewoundMs = 0
  const now = (): number => logical.now() - rewoundMs
  const monotonicMs = (): number => logical.monotonicMs()
  const behindMs = (): number => Math.max(0, systemClock.now() - now())
  const inFlight = new Set<Promise<unknown>>()
  const waitFor = (work: Promise<unknown>): void => {
    const ended = (): boolean => inFlight.delete(work)
    inFlight.add(work)
    work.then(ended, ended)
  }
  const settled = async (): Promise<void> => {
    do await new Promise<void>((resolve) => turnEnd(resolve))
    while (inFlight.size > 0)
  }
  let moving: Promise<void> = Promise.resolve()
  const advance = async (ms: number): Promise<void> => {
    const untilMs = logical.now() + ms
    for (;;) {
      logical.skipIdleChecks(untilMs)
      const { nextDueMs } = logical
      if (nextDueMs === undefined || nextDueMs > untilMs) break
      logical.runNext()
      // The work that this timer started may set timers that are due before the next one.
      await settled()
    }
    logical.advanceTo(untilMs)
    await settled()
  }
  return {
    clocks: {
      logical: { ...immediateTimers(logical), now, monotonicMs, waitFor, behindMs },
      pacing: systemClock,
    },
    rewindTo: async (timeMs) => {
      await moving
      rewoundMs += Math.max(0, now() - timeMs)
    },
    clock: {
      isVirtual: true,
      now,
      advance: async (duration) => {
        const ms = durationMs(duration)
        if (ms > MAX_ADVANCE_MS) {
          throw new TypeError(`Cannot advance the clock by ${duration}: the maximum is 100 years`)
        }
        // Run concurrent calls in order, even if the caller does not await them.
        moving = moving.then(() => advance(ms))
        await moving
      },
    },
  }
}
