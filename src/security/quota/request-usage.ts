import type { FetchQuota, RequestContext } from '../../network/handler.ts'
import type { MeasuredRequest } from '../../network/quotas.ts'
import { ApiKey } from '../../protocol/api-keys.ts'
import type { ProduceRequest } from '../../protocol/schema/produce.ts'
import type { RateQuota } from './rate-quota.ts'

export interface RequestRates {
  /** In bytes. */
  readonly produce: RateQuota
  /** In bytes. */
  readonly fetch: RateQuota
  /** In percent of one CPU. */
  readonly request: RateQuota
}

/** Measures one request. The client is throttled for the longest time that any quota requires. */
export class RequestUsage implements FetchQuota {
  readonly #startedMs: number
  #handledMs: number | undefined
  #isSettled = false
  private readonly rates: RequestRates
  private readonly measured: MeasuredRequest
  private readonly stopwatch: () => number

  constructor(rates: RequestRates, measured: MeasuredRequest, stopwatch: () => number) {
    this.rates = rates
    this.measured = measured
    this.stopwatch = stopwatch
    this.#startedMs = stopwatch()
  }

  get maxBytes(): number {
    return this.rates.fetch.maxBurst(this.#context)
  }

  /** Marks the end of the handler's synchronous work. */
  handled(): void {
    this.#handledMs ??= this.stopwatch()
  }

  allows(bytes: number): boolean {
    const { fetch } = this.rates
    this.#isSettled = true
    const timeMs = this.#useTime()
    if (!this.#throttle(fetch, fetch.use(this.#context, bytes), timeMs)) return true
    fetch.unrecord(this.#context, bytes)
    return false
  }

  /** Records the usage when the request completes. */
  settle(): void {
    if (this.#isSettled) return
    this.#isSettled = true
    const { request, bytes } = this.measured
    const { produce } = this.rates
    const isProduce = this.#context.apiKey === ApiKey.Produce
    const bytesMs = isProduce ? produce.use(this.#context, bytes) : 0
    const hasResponse = !isProduce || (request as ProduceRequest).acks !== 0
    this.#throttle(produce, bytesMs, hasResponse ? this.#useTime() : 0)
  }

  get #context(): RequestContext {
    return this.measured.context
  }

  #useTime(): number {
    this.handled()
    return this.rates.request.use(this.#context, (this.#handledMs! - this.#startedMs) / 10)
  }

  /**
   * Throttles the client for the longer of the two times.
   * @param quota the byte rate quota
   * @returns whether the client is throttled
   */
  #throttle(quota: RateQuota, bytesMs: number, timeMs: number): boolean {
    const ms = Math.max(bytesMs, timeMs)
    if (ms === 0) return false
    const stricter = bytesMs > timeMs ? quota : this.rates.request
    stricter.recordThrottle(this.#context, ms)
    this.#context.throttleTimeMs = Math.max(this.#context.throttleTimeMs, ms)
    return true
  }
}
