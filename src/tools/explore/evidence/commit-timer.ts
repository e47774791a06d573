import type { Peer } from '../../../network/handler.ts'
import type { Exchange } from '../../../network/interceptor.ts'
import { isLibrdkafka } from '../../../network/peer.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import type { FindCoordinatorRequest } from '../../../protocol/schema/find-coordinator.ts'

const GROUP_KEY = 0

/** Estimates when the consumer started the timer of its automatic commits. */
export class CommitTimer {
  /** The time from the start to the first commit, in ms. If commits are periodic, it is a multiple of their period. */
  periodMs: number | undefined
  /** Whether the timer can fire while the application processes a record, as librdkafka's can. */
  runsInBackground = false
  #startMs: number | undefined
  /** The time of the first request on each connection. */
  readonly #connectedMs = new WeakMap<Peer, number>()
  private readonly nowMs: () => number

  constructor(nowMs: () => number) {
    this.nowMs = nowMs
  }

  /** The time in the trial, in ms. */
  get startMs(): number {
    return this.#startMs ?? 0
  }

  noteCommit(): void {
    this.periodMs ??= this.nowMs() - this.startMs
  }

  /** librdkafka starts the timer when it is created, and other clients when they get their assignment. */
  observe({ context: { apiKey, peer }, request }: Exchange): void {
    this.#connectedMs.getOrInsertComputed(peer, () => this.nowMs())
    if (!isLibrdkafka(peer)) {
      if (apiKey === ApiKey.OffsetFetch) this.#startMs = this.nowMs()
      return
    }
    const seeksGroup =
      apiKey === ApiKey.FindCoordinator && (request as FindCoordinatorRequest).keyType === GROUP_KEY
    if (!seeksGroup) return
    this.#startMs ??= this.#connectedMs.get(peer)
    this.runsInBackground = true
  }
}
