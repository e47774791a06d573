import type { Clock } from '../../env/time/clock.ts'
import type { Peer } from '../../network/handler.ts'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts'

/** The wait grows to this many ms, so that idle consumers need little CPU time. */
const LONGEST_WAIT_MS = 750
/** The wait as a fraction of the time that the connection has been idle. */
const GROWTH = 0.25

/**
 * Shortens consumers' long polls (`samsa.fetch.idle.wait.ms`). Many clients cannot close, rejoin or
 * add a partition while a fetch is in flight.
 */
export class IdleFetches {
  readonly #idleSinceMs = new WeakMap<Peer, number>()
  private readonly clock: Clock
  private readonly config: DynamicBrokerConfig

  constructor(clock: Clock, config: DynamicBrokerConfig) {
    this.clock = clock
    this.config = config
  }

  /** Returns the time in ms that a fetch may wait for records. */
  waitMs(peer: Peer, request: { readonly maxWaitMs: number; readonly minBytes: number }): number {
    const shortestMs = this.config.current.own.get('samsa.fetch.idle.wait.ms')
    if (shortestMs < 0 || request.minBytes > 1) return request.maxWaitMs
    const nowMs = this.clock.monotonicMs()
    const sinceMs = this.#idleSinceMs.getOrInsert(peer, nowMs)
    const grownMs = Math.min(Math.ceil((nowMs - sinceMs) * GROWTH), LONGEST_WAIT_MS)
    return Math.min(request.maxWaitMs, Math.max(shortestMs, grownMs))
  }

  /** Ends the idle period of a connection that receives records. */
  reset(peer: Peer): void {
    this.#idleSinceMs.delete(peer)
  }
}
