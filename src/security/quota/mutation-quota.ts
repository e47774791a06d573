import type { Clock } from '../../env/time/clock.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import type { QuotaWindow } from '../../util/sampled-rate.ts'
import { type ClientLimit, NO_LIMITS, type QuotaClient, quotaKeyOf } from './client-limits.ts'
import { ClientUsage } from './client-usage.ts'

/** The controller mutation quota for one request. */
export interface Mutations {
  /**
   * Records the creation or deletion of this number of partitions.
   * @throws KafkaError THROTTLING_QUOTA_EXCEEDED if the client must wait first
   */
  change(partitions: number): void
  /** The remaining throttle time in ms. */
  readonly pauseMs: number
}

/** Limits the rate of partition creations and deletions (KIP-599). */
export class MutationQuota {
  limits = NO_LIMITS
  readonly #usage = new ClientUsage(() => new TokenBucket())
  private readonly clock: Clock
  private readonly window: QuotaWindow

  /** @param clock the pacing clock */
  constructor(clock: Clock, window: QuotaWindow) {
    this.clock = clock
    this.window = window
  }

  /**
   * @param isStrict whether the client supports THROTTLING_QUOTA_EXCEEDED; others are throttled afterwards
   * @returns undefined for a client without a quota
   */
  of(client: QuotaClient, isStrict: boolean): Mutations | undefined {
    const limit = this.limits.of(client)
    if (limit === undefined) return undefined
    const bucket = this.#usage.of(quotaKeyOf(limit), this.clock.monotonicMs())
    return new ClientMutations(bucket, limit, this.clock, this.window, isStrict)
  }
}

class ClientMutations implements Mutations {
  #throttledUntilMs = 0
  private readonly bucket: TokenBucket
  private readonly limit: ClientLimit
  private readonly clock: Clock
  private readonly window: QuotaWindow
  private readonly isStrict: boolean

  constructor(
    bucket: TokenBucket,
    limit: ClientLimit,
    clock: Clock,
    window: QuotaWindow,
    isStrict: boolean,
  ) {
    this.bucket = bucket
    this.limit = limit
    this.clock = clock
    this.window = window
    this.isStrict = isStrict
  }

  get pauseMs(): number {
    return Math.max(0, this.#throttledUntilMs - this.clock.monotonicMs())
  }

  change(partitions: number): void {
    const { bucket, window, isStrict } = this
    const { perSecond } = this.limit
    const nowMs = this.clock.monotonicMs()
    if (!isStrict) bucket.take(partitions, perSecond, nowMs, window)
    const debtMs = bucket.debtMs(perSecond, nowMs, window)
    if (debtMs > 0) this.#throttledUntilMs = nowMs + debtMs
    if (!isStrict) return
    if (debtMs > 0) throw new KafkaError(ErrorCode.THROTTLING_QUOTA_EXCEEDED)
    bucket.take(partitions, perSecond, nowMs, window)
  }
}

/** Refills at the quota's rate, up to one window's worth (Kafka's `TokenBucket`, KIP-599). */
export class TokenBucket {
  #tokens = 0
  #filledMs = 0

  take(amount: number, limit: number, nowMs: number, window: QuotaWindow): void {
    this.#fill(limit, nowMs, window)
    this.#tokens -= amount
  }

  /** Returns the time in ms until the balance is no longer negative. */
  debtMs(limit: number, nowMs: number, window: QuotaWindow): number {
    this.#fill(limit, nowMs, window)
    return this.#tokens < 0 ? Math.round((-this.#tokens / limit) * 1000) : 0
  }

  #fill(limit: number, nowMs: number, { samples, sampleMs }: QuotaWindow): void {
    const burst = (limit * samples * sampleMs) / 1000
    this.#tokens = Math.min(burst, this.#tokens + (limit * (nowMs - this.#filledMs)) / 1000)
    this.#filledMs = nowMs
  }
}
