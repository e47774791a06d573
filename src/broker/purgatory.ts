import type { Clock, Timer } from '../env/time/clock.ts'

/** An operation that waits until it can complete or its timeout expires. */
export interface DelayedOperation<Key = unknown> {
  /**
   * Completes the operation if possible. Not called again after it returns true.
   *
   * @param changed the key that changed; undefined on the first call, when any key may have changed
   * @returns whether it completed
   */
  tryComplete(changed?: Key): boolean
  /** Completes the operation with the current state after the timeout. */
  onExpiration(): void
}

const NOTHING_TO_CANCEL = (): void => {}

interface Waiting<Key> {
  readonly operation: DelayedOperation<Key>
  readonly keys: Key[]
  timer: Timer | undefined
}

/**
 * Holds delayed operations until one of their keys changes (Kafka's `DelayedOperationPurgatory`).
 * Bounded by the number of in-flight requests.
 */
export class Purgatory<Key> {
  readonly #watchers = new Map<Key, Set<Waiting<Key>>>()
  readonly #waiting = new Map<DelayedOperation<Key>, Waiting<Key>>()
  #isClosed = false
  private readonly clock: Clock

  constructor(clock: Clock) {
    this.clock = clock
  }

  get size(): number {
    return this.#waiting.size
  }

  /**
   * Completes the operation now if possible, otherwise when a key changes or after `delayMs`.
   *
   * @returns a function that cancels the operation without completing it
   */
  tryCompleteElseWatch(
    operation: DelayedOperation<Key>,
    keys: readonly Key[],
    delayMs: number,
  ): () => void {
    if (operation.tryComplete()) return NOTHING_TO_CANCEL
    if (this.#isClosed) {
      operation.onExpiration()
      return NOTHING_TO_CANCEL
    }
    const waiting: Waiting<Key> = { operation, keys: [], timer: undefined }
    this.#waiting.set(operation, waiting)
    for (const key of keys) this.watch(operation, key)
    waiting.timer = this.clock.after(delayMs, () => this.#expire(waiting))
    return () => this.#remove(waiting)
  }

  /** Adds a key to an operation. Has no effect unless the operation is waiting. */
  watch(operation: DelayedOperation<Key>, key: Key): void {
    const waiting = this.#waiting.get(operation)
    if (waiting === undefined) return
    waiting.keys.push(key)
    const watchers = this.#watchers.get(key)
    if (watchers === undefined) this.#watchers.set(key, new Set([waiting]))
    else watchers.add(waiting)
  }

  /** Tries to complete the operations that watch `key`. */
  checkAndComplete(key: Key): void {
    const watchers = this.#watchers.get(key)
    if (watchers === undefined) return
    for (const waiting of watchers) {
      const { operation } = waiting
      if (this.#waiting.get(operation) === waiting && operation.tryComplete(key))
        this.#remove(waiting)
    }
  }

  /** Expires all current and future operations immediately. */
  close(): void {
    this.#isClosed = true
    for (const waiting of this.#waiting.values()) this.#expire(waiting)
  }

  #expire(waiting: Waiting<Key>): void {
    this.#remove(waiting)
    waiting.operation.onExpiration()
  }

  #remove(waiting: Waiting<Key>): void {
    waiting.timer?.cancel()
    if (this.#waiting.get(waiting.operation) === waiting) this.#waiting.delete(waiting.operation)
    for (const key of waiting.keys) {
      const watchers = this.#watchers.get(key)
      watchers?.delete(waiting)
      if (watchers?.size === 0) this.#watchers.delete(key)
    }
  }
}
