/** The burst capacity, in seconds of the average rate. */
const BURST_SECONDS = 4

/** Limits an average rate per second. */
export class TokenBucket {
  #tokens: number
  #atMs = 0
  private readonly perSecond: number

  constructor(perSecond: number) {
    this.perSecond = perSecond
    this.#tokens = this.capacity
  }

  private get capacity(): number {
    return BURST_SECONDS * this.perSecond
  }

  /** @returns false if the bucket is empty; otherwise takes the full amount, even if that overdraws it */
  take(amount: number, nowMs: number): boolean {
    this.#refill(nowMs)
    if (this.#tokens <= 0) return false
    this.#tokens -= amount
    return true
  }

  /** Like {@link take}, but rejected attempts also count, so the bucket stays empty until demand drops. */
  demand(amount: number, nowMs: number): boolean {
    this.#refill(nowMs)
    const hasTokens = this.#tokens > 0
    this.#tokens = Math.max(this.#tokens - amount, -this.perSecond)
    return hasTokens
  }

  #refill(nowMs: number): void {
    const refill = (Math.max(0, nowMs - this.#atMs) * this.perSecond) / 1000
    this.#tokens = Math.min(this.capacity, this.#tokens + Math.max(0, refill))
    this.#atMs = nowMs
  }
}
