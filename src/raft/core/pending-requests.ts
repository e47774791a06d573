import type { RaftRequest } from './messages.js'

interface Peer {
  inFlight:
    | { readonly correlationId: number; readonly request: RaftRequest; readonly deadlineMs: number }
    | undefined
  backoffUntilMs: number
  /** See {@link PendingRequests.isSilent}. */
  silentUntilMs: number
}

/** At most one request is under way to a peer (Kafka's `RequestManager`). */
export class PendingRequests {
  readonly #peers = new Map<number, Peer>()
  #lastCorrelationId = 0

  constructor(
    private readonly config: { readonly requestTimeoutMs: number; readonly retryBackoffMs: number },
  ) {}

  #peer(id: number): Peer {
    let peer = this.#peers.get(id)
    if (!peer) {
      peer = { inFlight: undefined, backoffUntilMs: 0, silentUntilMs: 0 }
      this.#peers.set(id, peer)
    }
    return peer
  }

  /** When a request may be sent to the peer, ms; in the past when it may now. */
  readyAt(id: number): number {
    const peer = this.#peer(id)
    return peer.inFlight?.deadlineMs ?? peer.backoffUntilMs
  }

  /** An answer may still come. */
  isUnderWay(id: number, nowMs: number): boolean {
    return nowMs < (this.#peer(id).inFlight?.deadlineMs ?? 0)
  }

  /** It left a request without an answer, and may go on doing so. */
  isSilent(id: number, nowMs: number): boolean {
    return nowMs < this.#peer(id).silentUntilMs
  }

  /** @returns the request's correlation id, undefined when it may not be sent now */
  begin(id: number, request: RaftRequest, nowMs: number): number | undefined {
    if (nowMs < this.readyAt(id)) return undefined
    const correlationId = ++this.#lastCorrelationId
    const { requestTimeoutMs } = this.config
    const peer = this.#peer(id)
    peer.inFlight = { correlationId, request, deadlineMs: nowMs + requestTimeoutMs }
    peer.silentUntilMs = peer.inFlight.deadlineMs + requestTimeoutMs
    return correlationId
  }

  /** @returns the request that this answers, undefined when nobody waits for it (any more) */
  complete(id: number, correlationId: number): RaftRequest | undefined {
    const peer = this.#peer(id)
    if (peer.inFlight?.correlationId !== correlationId) return undefined
    const { request } = peer.inFlight
    peer.inFlight = undefined
    peer.silentUntilMs = 0
    return request
  }

  /** No answer will come to that request. */
  fail(id: number, correlationId: number, nowMs: number): void {
    const peer = this.#peer(id)
    if (peer.inFlight?.correlationId !== correlationId) return
    // To ask again who refuses at once loses no time.
    if (peer.inFlight.deadlineMs - nowMs > this.config.requestTimeoutMs / 2) peer.silentUntilMs = 0
    peer.inFlight = undefined
    this.backOff(id, nowMs)
  }

  backOff(id: number, nowMs: number): void {
    this.#peer(id).backoffUntilMs = nowMs + this.config.retryBackoffMs
  }

  /** The peer has become another: what it refused before, it may grant now. */
  trustAgain(id: number): void {
    this.#peer(id).backoffUntilMs = 0
  }

  /** Forgets what is under way; who answered badly still backs off, and who was silent still is. */
  reset(nowMs: number): void {
    for (const [id, peer] of this.#peers) {
      if (this.isUnderWay(id, nowMs)) peer.silentUntilMs = 0
      peer.inFlight = undefined
    }
  }
}
