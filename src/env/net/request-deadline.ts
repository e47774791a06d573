import type { Socket } from 'node:net'
import { systemClock, type Timer } from '../time/clock.ts'

/**
 * Closes an HTTP connection whose next request does not arrive in time. Node enforces its own request
 * timeouts only in a server that listens on a port.
 */
export class RequestDeadline {
  #timer: Timer | undefined
  /** The number of complete requests without a response. */
  #pending = 0
  private readonly socket: Socket
  private readonly timeoutMs: number
  private readonly idleMs: number

  /** @param idleMs additional time between a response and the next request */
  constructor(socket: Socket, timeoutMs: number, idleMs: number) {
    this.socket = socket
    this.timeoutMs = timeoutMs
    this.idleMs = idleMs
    socket.once('close', () => this.#timer?.cancel())
    this.#start(timeoutMs)
  }

  /** Suspends the deadline, because a response may take any time. */
  received(): void {
    this.#pending++
    this.#timer?.cancel()
  }

  /** @param wasReceived false if the request was refused before it was complete */
  responded(wasReceived: boolean): void {
    if (wasReceived) this.#pending--
    if (this.#pending === 0 && !this.socket.destroyed) this.#start(this.idleMs + this.timeoutMs)
  }

  #start(ms: number): void {
    this.#timer?.cancel()
    this.#timer = systemClock.after(ms, () => this.socket.destroy())
  }
}
