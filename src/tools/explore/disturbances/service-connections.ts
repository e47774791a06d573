import type { Peer } from '../../../network/handler.ts'

/** The service's connections, which a kill or an outage disconnects. */
export class ServiceConnections {
  readonly #open = new Set<Peer>()
  readonly #killed = new WeakSet<Peer>()
  readonly #exited = new WeakSet<Peer>()
  #outageEndMs = 0
  /** The time since which no connection has been open. */
  closedSinceMs: number | undefined
  private readonly nowMs: () => number

  constructor(nowMs: () => number) {
    this.nowMs = nowMs
  }

  add(peer: Peer): void {
    if (this.#open.has(peer)) return
    this.#open.add(peer)
    this.closedSinceMs = undefined
    peer.closeListeners.add(() => {
      this.#open.delete(peer)
      if (this.#open.size === 0) this.closedSinceMs = this.nowMs()
    })
  }

  isDisconnected(peer: Peer): boolean {
    return this.#killed.has(peer) || this.nowMs() < this.#outageEndMs
  }

  killAll(): void {
    for (const peer of this.#open) this.#killed.add(peer)
  }

  /** Notes that all processes have exited. Their connections stay open while requests are queued. */
  noteExit(): void {
    for (const peer of this.#open) this.#exited.add(peer)
  }

  isAbandoned(peer: Peer): boolean {
    return peer.hasEnded || this.#exited.has(peer)
  }

  startOutage(ms: number): void {
    this.#outageEndMs = this.nowMs() + ms
  }
}
