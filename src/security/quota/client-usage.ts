/** Idle time after which a client's usage is evicted (Kafka's `INACTIVE_SENSOR_EXPIRATION_TIME_SECONDS`). */
const EXPIRY_MS = 3_600_000
/** Above this number, the least recently active client is evicted. */
export const MAX_CLIENTS = 10_000

interface Usage<Measure> {
  readonly measure: Measure
  lastUsedMs: number
}

/** Tracks each client's usage of one quota. */
export class ClientUsage<Measure> {
  /** Least recently used first. */
  readonly #clients = new Map<string, Usage<Measure>>()
  private readonly create: () => Measure

  constructor(create: () => Measure) {
    this.create = create
  }

  get size(): number {
    return this.#clients.size
  }

  /** Yields the entries that have not expired. */
  *entries(nowMs: number): Iterable<readonly [key: string, measure: Measure]> {
    this.#evict(nowMs)
    for (const [key, { measure }] of this.#clients) yield [key, measure]
  }

  of(key: string, nowMs: number): Measure {
    const usage = this.#clients.get(key) ?? { measure: this.create(), lastUsedMs: nowMs }
    usage.lastUsedMs = nowMs
    this.#clients.delete(key)
    this.#clients.set(key, usage)
    this.#evict(nowMs)
    return usage.measure
  }

  #evict(nowMs: number): void {
    for (const [key, { lastUsedMs }] of this.#clients) {
      if (this.#clients.size <= MAX_CLIENTS && nowMs - lastUsedMs < EXPIRY_MS) return
      this.#clients.delete(key)
    }
  }
}
