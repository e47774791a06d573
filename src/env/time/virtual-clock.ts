import type { Clock, Timer } from './clock.ts'

interface Entry {
  dueMs: number
  /** Timers due at the same time fire in creation order. */
  order: number
  callback: (() => void) | undefined
  /** Present for a periodic check. */
  readonly check?: { readonly intervalMs: number; readonly isIdle: () => boolean } | undefined
}

const isBefore = (a: Entry, b: Entry): boolean =>
  a.dueMs < b.dueMs || (a.dueMs === b.dueMs && a.order < b.order)

/** A clock that advances only on request, so that a simulation can cover days in an instant. */
export class VirtualClock implements Clock {
  #nowMs: number
  #lastOrder = 0
  /** A binary min-heap ordered by due time. */
  readonly #heap: Entry[] = []
  readonly startMs: number

  constructor(startMs: number) {
    this.startMs = startMs
    this.#nowMs = startMs
  }

  now(): number {
    return this.#nowMs
  }

  monotonicMs(): number {
    return this.#nowMs
  }

  after(delayMs: number, callback: () => void, isIdle?: () => boolean): Timer {
    const order = ++this.#lastOrder
    const check = isIdle && delayMs > 0 ? { intervalMs: delayMs, isIdle } : undefined
    const entry: Entry = { dueMs: this.#nowMs + Math.max(0, delayMs), order, callback, check }
    this.#push(entry)
    return {
      cancel: () => {
        entry.callback = undefined
      },
    }
  }

  /** Due time of the next timer, or undefined if there is none. */
  get nextDueMs(): number | undefined {
    while (this.#heap.length > 0 && this.#heap[0]!.callback === undefined) this.#pop()
    return this.#heap[0]?.dueMs
  }

  /**
   * Advances to the next timer and fires it.
   *
   * @returns whether there was one
   */
  runNext(): boolean {
    if (this.nextDueMs === undefined) return false
    const entry = this.#pop()
    this.#nowMs = Math.max(this.#nowMs, entry.dueMs)
    const { callback } = entry
    entry.callback = undefined
    callback!()
    return true
  }

  /** Postpones the periodic checks by whole intervals, until `untilMs` has passed or any timer has work. */
  skipIdleChecks(untilMs: number): void {
    const firstMs = this.nextDueMs
    if (firstMs === undefined || this.#heap[0]!.check === undefined) return
    const entries = this.#heap.filter(({ callback }) => callback !== undefined)
    let busyMs = untilMs + 1
    for (const { dueMs, check } of entries) if (!check) busyMs = Math.min(busyMs, dueMs)
    for (const entry of entries) if (entry.check) busyMs = this.#firstBusyMs(entry, busyMs)
    if (busyMs <= firstMs) return
    const skipped = entries.filter(({ dueMs }) => dueMs < busyMs)
    // Of two checks with the same rhythm, one that is due later has just run, and so comes first.
    skipped.sort((a, b) => b.dueMs - a.dueMs || a.order - b.order)
    for (const entry of skipped) {
      const { intervalMs } = entry.check!
      entry.dueMs += Math.ceil((busyMs - entry.dueMs) / intervalMs) * intervalMs
    }
    // Each would have been set one interval before it is due.
    const setMs = ({ dueMs, check }: Entry): number => dueMs - check!.intervalMs
    for (const entry of skipped.sort((a, b) => setMs(a) - setMs(b))) entry.order = ++this.#lastOrder
    this.#heap.length = 0
    for (const entry of entries) this.#push(entry)
  }

  /** Returns the time of a check's first run with work, or `limitMs` if that is earlier. */
  #firstBusyMs({ dueMs, check }: Entry, limitMs: number): number {
    const { intervalMs, isIdle } = check!
    const isIdleAtRun = (run: number): boolean => this.#holdsAt(dueMs + run * intervalMs, isIdle)
    let busy = Math.ceil((limitMs - dueMs) / intervalMs) - 1
    if (busy < 0 || isIdleAtRun(busy)) return limitMs
    let idle = -1
    while (busy - idle > 1) {
      const middle = Math.floor((idle + busy) / 2)
      if (isIdleAtRun(middle)) idle = middle
      else busy = middle
    }
    return dueMs + busy * intervalMs
  }

  #holdsAt(timeMs: number, condition: () => boolean): boolean {
    const nowMs = this.#nowMs
    this.#nowMs = timeMs
    try {
      return condition()
    } catch {
      // The check itself handles a failure, such as that of a disk.
      return false
    } finally {
      this.#nowMs = nowMs
    }
  }

  /** Advances the time. No timer may be due before `nowMs`. */
  advanceTo(nowMs: number): void {
    this.#nowMs = Math.max(this.#nowMs, nowMs)
  }

  #push(entry: Entry): void {
    const heap = this.#heap
    let at = heap.length
    heap.push(entry)
    while (at > 0) {
      const parent = (at - 1) >> 1
      if (!isBefore(entry, heap[parent]!)) break
      heap[at] = heap[parent]!
      at = parent
    }
    heap[at] = entry
  }

  #pop(): Entry {
    const heap = this.#heap
    const first = heap[0]!
    const last = heap.pop()!
    if (heap.length === 0) return first
    let at = 0
    for (;;) {
      let child = 2 * at + 1
      if (child >= heap.length) break
      if (child + 1 < heap.length && isBefore(heap[child + 1]!, heap[child]!)) child++
      if (!isBefore(heap[child]!, last)) break
      heap[at] = heap[child]!
      at = child
    }
    heap[at] = last
    return first
  }
}
