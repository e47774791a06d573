import { MAX_BATCH_BYTES } from './partitioning.ts'

/** Below the default `max.request.size` of the Java producer, which every cluster accepts. */
const FIRST_BYTES = 1_000_000
const MAX_ROUND_BYTES = 4 * 1024 * 1024
const MAX_WINDOW_BYTES = 4 * MAX_ROUND_BYTES
/** Far below the request timeout, so that twice as many bytes cannot reach it. */
const QUICK_MS = 2000

/** Limits the bytes in flight, so that a slow network or a quota does not make requests time out. */
export class SendWindow {
  #limit = FIRST_BYTES
  #maxRoundBytes = MAX_ROUND_BYTES
  #inFlight = 0
  #isThrottled = false

  /** The bytes that the next round may have, apart from its first batch; 0 if it must wait. */
  get roundBytes(): number {
    if (this.#inFlight >= (this.#isThrottled ? 1 : this.#limit)) return 0
    return Math.min(this.#limit, this.#maxRoundBytes)
  }

  onSent(bytes: number): void {
    this.#inFlight += bytes
  }

  onResponse(bytes: number, elapsedMs: number, throttleTimeMs: number): void {
    const isQuick = elapsedMs + throttleTimeMs < QUICK_MS
    // A window that was mostly unused proves nothing about a larger one.
    const proven = Math.max(this.#limit, 2 * this.#inFlight)
    this.#limit = isQuick
      ? Math.min(proven, MAX_WINDOW_BYTES)
      : Math.max(this.#limit / 2, MAX_BATCH_BYTES)
    this.#isThrottled = throttleTimeMs > 0
    this.#inFlight -= bytes
  }

  /** A cluster can also close the connection because a request is too large. */
  onLost(bytes: number): void {
    this.#limit = MAX_BATCH_BYTES
    if (bytes > FIRST_BYTES) this.#maxRoundBytes = Math.max(FIRST_BYTES, bytes / 2)
    this.#inFlight -= bytes
  }
}
