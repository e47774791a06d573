import type { Clock, Timer } from './clock.js'

interface Entry {
  readonly dueMs: number
  /** Timers due at the same time fire in creation order. */
  readonly order: number
  callback: (() => void) | undefined
}

const isBefore = (a: Entry, b: Entry): boolean =>
  a.dueMs < b.dueMs || (a.dueMs === b.dueMs && a.order < b.order)

/** A clock that advances only on request, so that a simulation can cover days in an instant. */
export class VirtualClock implements Clock {
  #nowMs: number
  #lastOrder = 0
  /** A binary min-heap ordered by due time. */
  readonly #heap: Entry[] = []

  constructor(readonly startMs: number) {
    this.#nowMs = startMs
  }

  now(): number {
    return this.#nowMs
  }

  monotonicMs(): number {
    return this.#nowMs
  }

  after(delayMs: number, callback: () => void): Timer {
    const order = ++this.#lastOrder
    const entry: Entry = { dueMs: this.#nowMs + Math.max(0, delayMs), order, callback }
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
