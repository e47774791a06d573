/** Broker state that is not in the log. A new active controller rebuilds it. */
interface Liveness {
  readonly lastContactMs: number
  /** Whether the broker sent a request to this controller or may be running in another process. */
  readonly alive: boolean
  /** The metadata offset in the broker's last heartbeat. */
  readonly metadataOffset: number
  /** The offset at which its controlled shutdown began, or -1. */
  readonly shutdownOffset: number
}

/** The soft state of brokers (Kafka's `BrokerHeartbeatManager`). */
export class BrokerLiveness {
  readonly #brokers = new Map<number, Liveness>()
  private readonly sessionTimeoutMs: number

  /** @param sessionTimeoutMs time without a heartbeat after which a session expires */
  constructor(sessionTimeoutMs: number) {
    this.sessionTimeoutMs = sessionTimeoutMs
  }

  /** Starts a session for a broker that registered, or that a new controller found registered. */
  add(id: number, nowMs: number): void {
    const fresh = { lastContactMs: nowMs, metadataOffset: -1, shutdownOffset: -1 }
    this.#brokers.set(id, { ...fresh, alive: true })
  }

  /**
   * Tracks a broker that exits with this controller. Its registration may belong to a previous
   * process, so a new incarnation may replace it immediately.
   */
  addLocal(id: number, nowMs: number): void {
    const fresh = { lastContactMs: nowMs, metadataOffset: -1, shutdownOffset: -1 }
    this.#brokers.set(id, { ...fresh, alive: false })
  }

  touch(id: number, nowMs: number, metadataOffset: number): void {
    const shutdownOffset = this.#brokers.get(id)?.shutdownOffset ?? -1
    this.#brokers.set(id, { lastContactMs: nowMs, alive: true, metadataOffset, shutdownOffset })
  }

  /** Restarts all session timeouts. */
  renewAll(nowMs: number): void {
    for (const [id, known] of this.#brokers) {
      this.#brokers.set(id, { ...known, lastContactMs: nowMs })
    }
  }

  /** Removes a broker that has shut down. */
  remove(id: number): void {
    this.#brokers.delete(id)
  }

  setShutdownOffset(id: number, offset: number): void {
    const known = this.#brokers.get(id)
    if (known) this.#brokers.set(id, { ...known, shutdownOffset: offset })
  }

  /** Returns the offset at which the broker's controlled shutdown began, if it is in one. */
  shutdownOffset(id: number): number | undefined {
    const offset = this.#brokers.get(id)?.shutdownOffset ?? -1
    return offset < 0 ? undefined : offset
  }

  metadataOffset(id: number): number {
    return this.#brokers.get(id)?.metadataOffset ?? -1
  }

  /** Checks whether the broker contacted the controller within the session timeout. */
  hasSession(id: number, nowMs: number): boolean {
    const known = this.#brokers.get(id)
    return known?.alive === true && !this.isExpired(id, nowMs)
  }

  isExpired(id: number, nowMs: number): boolean {
    const known = this.#brokers.get(id)
    return known === undefined || nowMs - known.lastContactMs >= this.sessionTimeoutMs
  }

  /** Returns the earliest session expiry of these brokers in ms, if any has a session. */
  nextExpiryMs(ids: Iterable<number>): number | undefined {
    let next: number | undefined
    for (const id of ids) {
      const known = this.#brokers.get(id)
      if (!known) continue
      const expiryMs = known.lastContactMs + this.sessionTimeoutMs
      if (next === undefined || expiryMs < next) next = expiryMs
    }
    return next
  }
}
