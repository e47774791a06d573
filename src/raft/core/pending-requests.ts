import type { RaftRequest } from './messages.ts'

interface Peer {
  inFlight:
    | { readonly correlationId: number; readonly request: RaftRequest; readonly deadlineMs: number }
    | undefined
  backoffUntilMs: number
  /** See {@link PendingRequests.isUnresponsive}. */
  unresponsiveUntilMs: number
}

/** Tracks outbound requests, at most one in flight per peer (Kafka's `RequestManager`). */
export class PendingRequests {
  readonly #peers = new Map<number, Peer>()
  #lastCorrelationId = 0
  private readonly config: { readonly requestTimeoutMs: number; readonly retryBackoffMs: number }

  constructor(config: { readonly requestTimeoutMs: number; readonly retryBackoffMs: number }) {
    this.config = config
  }

  #peer(id: number): Peer {
    return this.#peers.getOrInsertComputed(id, () => ({
      inFlight: undefined,
      backoffUntilMs: 0,
      unresponsiveUntilMs: 0,
    }))
  }

  /** Returns the earliest time in ms at which a request may be sent to the peer. */
  readyAt(id: number): number {
    const peer = this.#peer(id)
    return peer.inFlight?.deadlineMs ?? peer.backoffUntilMs
  }

  /** Checks whether a request is in flight and has not timed out. */
  isInFlight(id: number, nowMs: number): boolean {
    return nowMs < (this.#peer(id).inFlight?.deadlineMs ?? 0)
  }

  /** Checks whether the peer recently failed to respond. */
  isUnresponsive(id: number, nowMs: number): boolean {
    return nowMs < this.#peer(id).unresponsiveUntilMs
  }

  /** @returns the correlation id, or undefined if the request cannot be sent yet */
  begin(id: number, request: RaftRequest, nowMs: number): number | undefined {
    if (nowMs < this.readyAt(id)) return undefined
    const correlationId = ++this.#lastCorrelationId
    const { requestTimeoutMs } = this.config
    const peer = this.#peer(id)
    peer.inFlight = { correlationId, request, deadlineMs: nowMs + requestTimeoutMs }
    peer.unresponsiveUntilMs = peer.inFlight.deadlineMs + requestTimeoutMs
    return correlationId
  }

  /** @returns the matching request, or undefined if it is no longer pending */
  complete(id: number, correlationId: number): RaftRequest | undefined {
    const peer = this.#peer(id)
    if (peer.inFlight?.correlationId !== correlationId) return undefined
    const { request } = peer.inFlight
    peer.inFlight = undefined
    peer.unresponsiveUntilMs = 0
    return request
  }

  /** Records that a request will get no response. */
  fail(id: number, correlationId: number, nowMs: number): void {
    const peer = this.#peer(id)
    if (peer.inFlight?.correlationId !== correlationId) return
    // A peer that fails fast is cheap to retry, so it does not count as unresponsive.
    if (peer.inFlight.deadlineMs - nowMs > this.config.requestTimeoutMs / 2)
      peer.unresponsiveUntilMs = 0
    peer.inFlight = undefined
    this.backOff(id, nowMs)
  }

  backOff(id: number, nowMs: number): void {
    this.#peer(id).backoffUntilMs = nowMs + this.config.retryBackoffMs
  }

  /** Ends the backoff, because a state change may make the peer accept requests. */
  clearBackoff(id: number): void {
    this.#peer(id).backoffUntilMs = 0
  }

  /** Drops the requests in flight. Backoffs and earlier timeouts remain in effect. */
  reset(nowMs: number): void {
    for (const [id, peer] of this.#peers) {
      if (this.isInFlight(id, nowMs)) peer.unresponsiveUntilMs = 0
      peer.inFlight = undefined
    }
  }
}
