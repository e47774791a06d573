import type { Clock } from '../../../env/time/clock.ts'

/** Minimum time in ms between releases, so that a high rate produces batches. */
const TICK_MS = 5
/** The part of a stall in ms that a burst makes up for. The rest postpones the schedule. */
const MAX_BURST_MS = 1000

/** Relates a schedule, whose times are in ms from any origin, to a clock. */
export interface Timing {
  /** Waits until a time of the schedule. Returns the time up to which records are then due. */
  reach(dueMs: number): Promise<number>
  /** Converts a time of the schedule to epoch milliseconds. Call {@link reach} first. */
  wallTime(dueMs: number): number
}

/** Returns a timing that never waits. */
export const withoutWaiting = (wallTime: Timing['wallTime']): Timing => ({
  reach: async () => Number.POSITIVE_INFINITY,
  wallTime,
})

/** Follows a schedule, which starts with the first call of {@link reach}. Timer errors do not accumulate. */
export class Pacer implements Timing {
  /** The total time in ms by which stalls have postponed the schedule. */
  delayMs = 0
  #start: { dueMs: number; monotonicMs: number; wallMs: number } | undefined
  #releasedMs = Number.NEGATIVE_INFINITY
  private readonly clock: Pick<Clock, 'now' | 'monotonicMs'>
  /** Waits for at most this time in ms, or throws to end the write. */
  private readonly wait: (ms: number) => Promise<void>

  constructor(clock: Pick<Clock, 'now' | 'monotonicMs'>, wait: (ms: number) => Promise<void>) {
    this.clock = clock
    this.wait = wait
  }

  /** The time in ms since the start. */
  get elapsedMs(): number {
    return this.#start === undefined ? 0 : this.clock.monotonicMs() - this.#start.monotonicMs
  }

  get #positionMs(): number {
    return this.#start!.dueMs + (this.elapsedMs - this.delayMs)
  }

  async reach(dueMs: number): Promise<number> {
    this.#start ??= { dueMs, monotonicMs: this.clock.monotonicMs(), wallMs: this.clock.now() }
    const isBehind = dueMs <= this.#releasedMs
    const releaseMs = isBehind ? dueMs : Math.max(dueMs, this.#releasedMs + TICK_MS)
    while (this.#positionMs < releaseMs) await this.wait(Math.ceil(releaseMs - this.#positionMs))
    const positionMs = this.#positionMs
    this.#releasedMs = Math.min(positionMs, dueMs + MAX_BURST_MS)
    this.delayMs += positionMs - this.#releasedMs
    return this.#releasedMs
  }

  /** Ignores the delay, so that timestamps keep their gaps. */
  wallTime(dueMs: number): number {
    return this.#start!.wallMs + (dueMs - this.#start!.dueMs)
  }
}

/** Yields the items of a chunk when they are due, in order. */
export async function* whenDue<T extends { readonly dueMs: number }>(
  items: readonly T[],
  timing: Timing,
): AsyncGenerator<readonly T[]> {
  for (let start = 0; start < items.length;) {
    const untilMs = await timing.reach(items[start]!.dueMs)
    let end = start + 1
    while (end < items.length && items[end]!.dueMs <= untilMs) end++
    yield items.slice(start, end)
    start = end
  }
}
