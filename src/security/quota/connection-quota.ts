import { addressOf } from '../../env/net/host.ts'
import type { Clock } from '../../env/time/clock.ts'
import { type EntityQuotas, QuotaEntityType } from '../../metadata/client-quota.ts'
import { type QuotaWindow, SampledRate } from '../../util/sampled-rate.ts'
import { ClientUsage } from './client-usage.ts'

const KEY = 'connection_creation_rate'

/** Limits the connection creation rate per IP address (KIP-612). */
export class ConnectionQuota {
  #limits: ReadonlyMap<string, number> = new Map()
  #default: number | undefined
  readonly #usage = new ClientUsage(() => new SampledRate())
  private readonly clock: Clock
  private readonly window: QuotaWindow

  /** @param clock the pacing clock */
  constructor(clock: Clock, window: QuotaWindow) {
    this.clock = clock
    this.window = window
  }

  /** Replaces the limits. Hosts are resolved asynchronously, so their limits apply after a short delay. */
  set(quotas: Iterable<EntityQuotas>): void {
    const limits = new Map<string, number>()
    this.#limits = limits
    this.#default = undefined
    for (const { entity, quotas: values } of quotas) {
      const limit = values.get(KEY)
      const host = entity.get(QuotaEntityType.IP)
      if (limit === undefined || host === undefined) continue
      if (host === null) this.#default = limit
      else {
        void addressOf(host).then((address) => {
          if (address !== undefined) limits.set(address, limit)
        })
      }
    }
  }

  /**
   * Records a connection unless it exceeds the quota.
   * @returns the throttle time in ms, or 0 if the connection is accepted
   */
  open(address: string): number {
    const limit = this.#limits.get(address) ?? this.#default
    if (limit === undefined) return 0
    const nowMs = this.clock.monotonicMs()
    const rate = this.#usage.of(address, nowMs)
    rate.record(1, nowMs, this.window)
    const throttleMs = Math.min(rate.excessMs(limit, nowMs, this.window), this.window.sampleMs)
    if (throttleMs > 0) rate.record(-1, nowMs, this.window)
    return throttleMs
  }
}
