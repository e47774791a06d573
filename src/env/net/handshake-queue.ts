import type { Clock, Timer } from '../time/clock.js'
import type { Scheduler } from '../time/scheduler.js'
import { NetworkError } from './network.js'

/** Estimated CPU time of a handshake, in ms. Node spends it after the task that starts it has returned. */
const HANDSHAKE_COST_MS = 2
/**
 * Maximum number of handshakes in progress on one port. Each holds about 60 KB. With a lower limit, stalled
 * handshakes would time out much more slowly than the CPU can start new ones, and would delay other clients.
 */
export const MAX_ACTIVE_HANDSHAKES = 2000
/** The handshake timeout in ms while other clients are waiting. */
export const CONTENDED_HANDSHAKE_MS = 5000

export interface Handshake {
  start(): void
  abort(reason: NetworkError): void
}

/** Starts the TLS handshakes of a port in FIFO order, and limits their CPU time per iteration and their memory. */
export class HandshakeQueue {
  /** Bounded by the connection limits. */
  readonly #waiting = new Set<Handshake>()
  /** Start times, oldest first. */
  readonly #active = new Map<Handshake, number>()
  /** The number of tasks in the scheduler. Each has a reserved slot. */
  #scheduled = 0
  #timer: Timer | undefined

  constructor(
    private readonly clock: Clock,
    private readonly scheduler: Pick<Scheduler, 'defer'>,
  ) {}

  add(handshake: Handshake): void {
    this.#waiting.add(handshake)
    this.#advance()
  }

  /** Reports that a handshake has completed or its connection has closed. */
  remove(handshake: Handshake): void {
    if (this.#waiting.delete(handshake) || this.#active.delete(handshake)) this.#advance()
  }

  #advance(): void {
    const freeSlots = MAX_ACTIVE_HANDSHAKES - this.#active.size
    while (this.#scheduled < Math.min(this.#waiting.size, freeSlots)) {
      this.#scheduled++
      this.scheduler.defer(() => this.#startNext(), HANDSHAKE_COST_MS)
    }
    this.#timer?.cancel()
    if (this.#waiting.size > freeSlots) this.#watchOldest()
  }

  #startNext(): void {
    this.#scheduled--
    const [next] = this.#waiting
    if (next === undefined) return
    this.#waiting.delete(next)
    this.#active.set(next, this.clock.monotonicMs())
    this.#advance()
    next.start()
  }

  #watchOldest(): void {
    const [startMs] = this.#active.values()
    if (startMs === undefined) return
    const delayMs = Math.max(0, startMs + CONTENDED_HANDSHAKE_MS - this.clock.monotonicMs())
    this.#timer = this.clock.after(delayMs, () => this.#abortExpired())
  }

  /** Aborts one expired handshake for each waiting handshake that has no slot. */
  #abortExpired(): void {
    const reason = new NetworkError(
      'ERR_TLS_HANDSHAKE_TIMEOUT',
      `timed out after ${CONTENDED_HANDSHAKE_MS} ms, with more than ${MAX_ACTIVE_HANDSHAKES} handshakes pending`,
    )
    for (const [handshake, startMs] of this.#active) {
      if (this.#active.size + this.#waiting.size <= MAX_ACTIVE_HANDSHAKES) break
      if (this.clock.monotonicMs() - startMs < CONTENDED_HANDSHAKE_MS) break
      this.#active.delete(handshake)
      handshake.abort(reason)
    }
    this.#advance()
  }
}
