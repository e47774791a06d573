import type { HandlerResponse, Peer } from '../../../network/handler.ts'
import type { Exchange } from '../../../network/interceptor.ts'
import { isLibrdkafka } from '../../../network/peer.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import { isAtRequest } from '../planning/plan.ts'
import type { TrialClock } from '../trial/trial-clock.ts'
import { errorsOf, problemOf } from './traffic.ts'

const ENDS_WAIT: ReadonlySet<number> = new Set([
  ApiKey.TxnOffsetCommit,
  ApiKey.EndTxn,
  ApiKey.InitProducerId,
])
/** Time without the expected request after which the client counts as stuck, in ms. */
const STUCK_MS = 3000

/**
 * Detects two defects of librdkafka 2.16, which would end the search for every application that uses it:
 * - After a producer has lost the connection to its only broker, `send_offsets_to_transaction` never sends
 *   its second request. Apache Kafka has the same effect on it.
 * - A consumer does not repeat an OffsetFetch request that missed the coordinator, and never fetches.
 */
export class KnownHangs {
  #wasDetected = false
  /** The time of an AddOffsetsToTxn response that no TxnOffsetCommit has followed yet. */
  #waitingSinceMs = Infinity
  /** An OffsetFetch request that missed the coordinator, and that no other has followed yet. */
  #failedLookup: { readonly peer: Peer; readonly atMs: number } | undefined
  private readonly clock: TrialClock

  constructor(clock: TrialClock) {
    this.clock = clock
  }

  /** @param response the response that the client receives */
  observe({ context: { apiKey, peer } }: Exchange, response: HandlerResponse<unknown>): void {
    if (ENDS_WAIT.has(apiKey) && typeof response !== 'symbol') this.#waitingSinceMs = Infinity
    if (!isLibrdkafka(peer)) return
    const atMs = this.clock.nowMs()
    if (apiKey === ApiKey.AddOffsetsToTxn && problemOf(response) === '') this.#waitingSinceMs = atMs
    if (apiKey !== ApiKey.OffsetFetch || this.clock.fired.size === 0) return
    const hasMissed = errorsOf(response).some(
      (error) => error === 'NOT_COORDINATOR' || error === 'COORDINATOR_NOT_AVAILABLE',
    )
    this.#failedLookup = hasMissed ? { peer, atMs } : undefined
  }

  /** Stays true when the client disconnects, as it does at the end of its test. */
  get isDetected(): boolean {
    this.#wasDetected ||= this.#isHanging()
    return this.#wasDetected
  }

  #isHanging(): boolean {
    const lookup = this.#failedLookup
    // A service that exits on the error recovers.
    if (lookup && !lookup.peer.hasEnded && this.clock.nowMs() > lookup.atMs + STUCK_MS) return true
    const disconnects = [...this.clock.fired].flatMap(([each, atMs]) =>
      // The client's backoff may double an outage.
      isAtRequest(each) && (each.kind === 'lose-response' || each.kind === 'outage')
        ? atMs + 2 * each.ms
        : [],
    )
    const sinceMs = Math.max(this.#waitingSinceMs, ...disconnects)
    return disconnects.length > 0 && this.clock.nowMs() > sinceMs + STUCK_MS
  }
}
