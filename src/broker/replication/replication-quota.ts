import type { Clock } from '../../env/time/clock.ts'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts'

export interface QuotaLimits {
  readonly maxBytesPerSecond: number
  /** Maximum number of samples, each `sampleMs` long, over which the rate is measured. */
  readonly samples: number
  readonly sampleMs: number
}

/** A byte-rate quota shared by all throttled replicas (Kafka's `ReplicationQuotaManager`). */
export class ReplicationQuota {
  /** Oldest first. */
  readonly #samples: { readonly sinceMs: number; bytes: number }[] = []
  private readonly clock: Clock
  private readonly limits: () => QuotaLimits

  /**
   * @param clock the pacing clock
   * @param limits called on each use, so that they can change
   */
  constructor(clock: Clock, limits: () => QuotaLimits) {
    this.clock = clock
    this.limits = limits
  }

  get isExceeded(): boolean {
    const { maxBytesPerSecond, sampleMs } = this.limits()
    if (maxBytesPerSecond === Number.POSITIVE_INFINITY) return false
    const nowMs = this.#dropOld()
    let bytes = 0
    for (const sample of this.#samples) bytes += sample.bytes
    const sinceMs = this.#samples[0]?.sinceMs ?? nowMs
    return (bytes * 1000) / Math.max(nowMs - sinceMs, sampleMs) > maxBytesPerSecond
  }

  /** Records replicated bytes, even beyond the quota. */
  record(bytes: number): void {
    const nowMs = this.#dropOld()
    const last = this.#samples.at(-1)
    if (last !== undefined && nowMs - last.sinceMs < this.limits().sampleMs) last.bytes += bytes
    else this.#samples.push({ sinceMs: nowMs, bytes })
  }

  /** @returns the current time */
  #dropOld(): number {
    const { samples, sampleMs } = this.limits()
    const nowMs = this.clock.monotonicMs()
    while (this.#samples.length > 0 && nowMs - this.#samples[0]!.sinceMs >= samples * sampleMs) {
      this.#samples.shift()
    }
    return nowMs
  }
}

/** Creates the leader or follower replication quota, whose rate is a dynamic config. */
export function replicationQuota(
  clock: Clock,
  config: DynamicBrokerConfig,
  rate: 'leader.replication.throttled.rate' | 'follower.replication.throttled.rate',
): ReplicationQuota {
  return new ReplicationQuota(clock, () => ({
    maxBytesPerSecond: config.dynamicRate(rate),
    samples: config.current.get('replication.quota.window.num'),
    sampleMs: config.current.get('replication.quota.window.size.seconds') * 1000,
  }))
}

/** Creates the quota for moves between log directories, whose rate is a dynamic config. */
export function moveQuota(clock: Clock, config: DynamicBrokerConfig): ReplicationQuota {
  return new ReplicationQuota(clock, () => ({
    maxBytesPerSecond: config.dynamicRate('replica.alter.log.dirs.io.max.bytes.per.second'),
    samples: config.current.get('alter.log.dirs.replication.quota.window.num'),
    sampleMs: config.current.get('alter.log.dirs.replication.quota.window.size.seconds') * 1000,
  }))
}

/** A topic's throttled replicas: `*`, or a list of `partition:broker` pairs. */
export class ThrottledReplicas {
  readonly #all: boolean
  readonly #listed: ReadonlySet<string>

  constructor(replicas: readonly string[]) {
    this.#all = replicas.includes('*')
    this.#listed = new Set(replicas)
  }

  has(partition: number, brokerId: number): boolean {
    return this.#all || this.#listed.has(`${partition}:${brokerId}`)
  }
}
