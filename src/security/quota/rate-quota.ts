import type { Clock } from '../../env/time/clock.ts'
import { type QuotaWindow, SampledRate } from '../../util/sampled-rate.ts'
import {
  type ClientLimit,
  NO_LIMITS,
  parseQuotaKey,
  type QuotaClient,
  quotaKeyOf,
} from './client-limits.ts'
import { ClientUsage } from './client-usage.ts'

/** The window for the average throttle time, as in Kafka's metrics. */
const THROTTLE_WINDOW: QuotaWindow = { samples: 2, sampleMs: 30_000 }

/** The usage and throttle times of the clients that share a quota. */
class Measure {
  readonly used = new SampledRate()
  readonly #throttles = new SampledRate()
  readonly #throttledMs = new SampledRate()

  recordThrottle(ms: number, nowMs: number): void {
    this.#throttles.record(1, nowMs, THROTTLE_WINDOW)
    this.#throttledMs.record(ms, nowMs, THROTTLE_WINDOW)
  }

  avgThrottleMs(nowMs: number): number {
    const throttles = this.#throttles.sum(nowMs, THROTTLE_WINDOW)
    return throttles === 0 ? 0 : this.#throttledMs.sum(nowMs, THROTTLE_WINDOW) / throttles
  }
}

/** The current metrics of the clients that share a quota. */
export interface QuotaUsage {
  /** Empty if the quota is shared across users. */
  readonly user: string
  /** Empty if the quota is shared across client ids. */
  readonly clientId: string
  readonly perSecond: number
  readonly avgThrottleMs: number
}

/** A per-second client quota (Kafka's `ClientQuotaManager`). */
export class RateQuota {
  limits = NO_LIMITS
  readonly #usage = new ClientUsage(() => new Measure())
  private readonly clock: Clock
  private readonly window: QuotaWindow
  private readonly maxThrottleMs

  /**
   * @param clock the pacing clock
   * @param maxThrottleMs the maximum throttle time
   */
  constructor(clock: Clock, window: QuotaWindow, maxThrottleMs = Number.POSITIVE_INFINITY) {
    this.clock = clock
    this.window = window
    this.maxThrottleMs = maxThrottleMs
  }

  /** Records usage and returns the throttle time in ms. */
  use(client: QuotaClient, amount: number): number {
    const limit = this.limits.of(client)
    if (limit === undefined) return 0
    const nowMs = this.clock.monotonicMs()
    const { used } = this.#measureOf(limit, nowMs)
    used.record(amount, nowMs, this.window)
    return Math.min(used.excessMs(limit.perSecond, nowMs, this.window), this.maxThrottleMs)
  }

  /** Reverts recorded usage. */
  unrecord(client: QuotaClient, amount: number): void {
    const limit = this.limits.of(client)
    if (limit === undefined) return
    const nowMs = this.clock.monotonicMs()
    this.#measureOf(limit, nowMs).used.record(-amount, nowMs, this.window)
  }

  /** Records that the client was throttled by this quota. */
  recordThrottle(client: QuotaClient, ms: number): void {
    const limit = this.limits.of(client)
    if (limit === undefined) return
    const nowMs = this.clock.monotonicMs()
    this.#measureOf(limit, nowMs).recordThrottle(ms, nowMs)
  }

  /** Returns the largest amount that a client can use in one burst without being throttled. */
  maxBurst(client: QuotaClient): number {
    const limit = this.limits.of(client)
    if (limit === undefined) return Number.POSITIVE_INFINITY
    const { samples, sampleMs } = this.window
    return Math.trunc((limit.perSecond * (samples - 1) * sampleMs) / 1000)
  }

  usages(): QuotaUsage[] {
    const nowMs = this.clock.monotonicMs()
    return [...this.#usage.entries(nowMs)].map(([key, measure]) => ({
      ...parseQuotaKey(key),
      perSecond: measure.used.perSecond(nowMs, this.window),
      avgThrottleMs: measure.avgThrottleMs(nowMs),
    }))
  }

  #measureOf(limit: ClientLimit, nowMs: number): Measure {
    return this.#usage.of(quotaKeyOf(limit), nowMs)
  }
}
