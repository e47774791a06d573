import type { Clock, Timer } from '../../env/time/clock.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { Queue } from '../../util/queue.ts'

/** Called once, when the offset is committed or with the reason why the outcome is unknown. */
export type CommitCallback = (error: KafkaError | null) => void

interface Waiting {
  readonly offset: number
  readonly done: CommitCallback
  /** Time at which the wait times out. */
  readonly dueMs: number
}

/** The timeout after which a wait fails with REQUEST_TIMED_OUT. */
export interface CommitTimeout {
  /** The pacing clock, because replication takes real time. */
  readonly clock: Clock
  readonly ms: number
}

/** Callbacks that wait for the high watermark, in offset order (Kafka's `DeferredEventQueue`). */
export class CommitQueue {
  readonly #waiting = new Queue<Waiting>()
  /**
   * One timer for all waits, set for the first or for an earlier one that has completed. Most waits complete
   * quickly, so this avoids a timer for each.
   */
  #timer: Timer | undefined
  private readonly maxWaiting: number
  private readonly timeout: CommitTimeout | undefined

  /**
   * @param maxWaiting the limit for {@link isFull}. {@link add} does not enforce it, because every append
   *   needs a response.
   * @param timeout if omitted, callbacks wait until the leadership ends
   */
  constructor(maxWaiting: number, timeout?: CommitTimeout) {
    this.maxWaiting = maxWaiting
    this.timeout = timeout
  }

  /** Whether further appends should be rejected. */
  get isFull(): boolean {
    return this.#waiting.size >= this.maxWaiting
  }

  /** @param offset must not be lower than any earlier offset */
  add(offset: number, done: CommitCallback): void {
    const { timeout } = this
    this.#waiting.push({
      offset,
      done,
      dueMs: timeout ? timeout.clock.monotonicMs() + timeout.ms : 0,
    })
    if (timeout && this.#timer === undefined) this.#arm(timeout, timeout.ms)
  }

  /** Completes the waits up to `offset`. */
  advance(offset: number): void {
    const waiting = this.#waiting
    while (waiting.size > 0 && waiting.first!.offset <= offset) waiting.shift()!.done(null)
  }

  /** Fails all waits, because their outcome is unknown on this broker. */
  fail(error: KafkaError): void {
    this.#timer?.cancel()
    this.#timer = undefined
    const failed = Array.from({ length: this.#waiting.size }, () => this.#waiting.shift()!)
    for (const { done } of failed) done(error)
  }

  #arm(timeout: CommitTimeout, delayMs: number): void {
    // A timeout callback may have added a wait and set a timer.
    this.#timer?.cancel()
    this.#timer = timeout.clock.after(delayMs, () => {
      this.#timer = undefined
      const nowMs = timeout.clock.monotonicMs()
      const waiting = this.#waiting
      while (waiting.size > 0 && waiting.first!.dueMs <= nowMs) {
        waiting.shift()!.done(new KafkaError(ErrorCode.REQUEST_TIMED_OUT))
      }
      if (waiting.size > 0) this.#arm(timeout, waiting.first!.dueMs - nowMs)
    })
  }
}
