import type { Clock } from '../../../../env/time/clock.ts'

/**
 * Time in ms after which a state ends even if no request has observed it. Otherwise a client could get an
 * error long after Apache Kafka would have stopped returning it.
 */
export const EXPIRY_MS = 500
/**
 * Time in ms within which a repeated request fails again. Apache Kafka needs about as long to create a topic,
 * and the usual client back-off (100 ms with 20% jitter) is longer.
 */
export const MIN_BACKOFF_MS = 75
/** Maximum number of states of one kind. Beyond it, the oldest ends. */
const MAX_STATES = 10_000

/** Transient states by key, which expire. */
export class ExpiringStates<State> {
  readonly #entries = new Map<string, { readonly state: State; readonly endMs: number }>()
  private readonly clock: Clock
  private readonly expiryMs

  /** @param clock the pacing clock */
  constructor(clock: Clock, expiryMs = EXPIRY_MS) {
    this.clock = clock
    this.expiryMs = expiryMs
  }

  get isEmpty(): boolean {
    this.#evict()
    return this.#entries.size === 0
  }

  get(key: string): State | undefined {
    this.#evict()
    return this.#entries.get(key)?.state
  }

  entries(): readonly (readonly [string, State])[] {
    this.#evict()
    return [...this.#entries].map(([key, { state }]) => [key, state])
  }

  set(key: string, state: State): void {
    this.#entries.delete(key)
    this.#entries.set(key, { state, endMs: this.clock.monotonicMs() + this.expiryMs })
    this.#evict()
  }

  /** Ends a state and returns it. */
  take(key: string): State | undefined {
    const state = this.get(key)
    this.#entries.delete(key)
    return state
  }

  #evict(): void {
    for (const [key, { endMs }] of this.#entries) {
      if (this.#entries.size <= MAX_STATES && endMs > this.clock.monotonicMs()) return
      this.#entries.delete(key)
    }
  }
}

/** The creation of a topic that a request has triggered. It completes when a client retries after a back-off. */
export class PendingCreation {
  readonly #clientIds = new Set<string | null>()
  #earliestEndMs: number
  #isComplete = false
  private readonly clock: Clock

  constructor(clock: Clock) {
    this.clock = clock
    this.#earliestEndMs = clock.monotonicMs() + MIN_BACKOFF_MS
  }

  /** Requires another back-off from now. */
  restartBackoff(): void {
    this.#earliestEndMs = this.clock.monotonicMs() + MIN_BACKOFF_MS
  }

  /** Counts a request, and returns whether it fails. */
  fails(clientId: string | null): boolean {
    this.#isComplete ||=
      this.#clientIds.has(clientId) && this.clock.monotonicMs() >= this.#earliestEndMs
    if (this.#clientIds.size < MAX_STATES) this.#clientIds.add(clientId)
    return !this.#isComplete
  }
}
