import type { ControllerChannel } from '../../controller/channel.ts'
import type { Logger } from '../../env/logger.ts'
import type { Clock, Timer } from '../../env/time/clock.ts'
import { errorName, KafkaError } from '../../protocol/errors.ts'

export interface ControllerQueueOptions {
  /** The pacing clock. */
  readonly clock: Clock
  readonly logger: Logger
  readonly retryMs: number
  /** Log message for a failed request. */
  readonly failure: string
  readonly isEmpty: () => boolean
  /**
   * Sends the pending entries and removes those that the controller accepted. Rejects to trigger a
   * retry.
   */
  readonly send: (link: ControllerLink) => Promise<void>
}

/**
 * Schedules a broker's batched requests to the controller. One request is in flight at a time, and
 * entries added meanwhile go into the next.
 */
export class ControllerQueue {
  #link: ControllerLink | undefined
  #isSending = false
  #isClosed = false
  #retry: Timer | undefined
  private readonly options: ControllerQueueOptions

  constructor(options: ControllerQueueOptions) {
    this.options = options
  }

  /** Starts sending, including earlier entries. Call it once the broker is registered. */
  start(link: ControllerLink): void {
    this.#link = link
    this.advance()
  }

  /** Sends the pending entries if possible. Call it after adding one. */
  advance(): void {
    const link = this.#link
    const isBlocked = this.#isClosed || this.#isSending || this.#retry !== undefined
    if (link === undefined || isBlocked || this.options.isEmpty()) return
    this.#isSending = true
    // Defer the send so that entries added synchronously join the batch.
    void Promise.resolve()
      .then(() => this.options.send(link))
      .catch((error: unknown) => this.#failed(error))
      .then(() => {
        this.#isSending = false
        this.advance()
      })
  }

  close(): void {
    this.#isClosed = true
    this.#retry?.cancel()
  }

  #failed(error: unknown): void {
    if (this.#isClosed) return
    const { clock, logger, retryMs, failure } = this.options
    const reason = error instanceof KafkaError ? errorName(error.code) : String(error)
    logger.warn({ reason }, failure)
    this.#retry = clock.after(retryMs, () => {
      this.#retry = undefined
      this.advance()
    })
  }
}

/** The identity and channel that a broker uses for its own requests to the controller. */
export interface ControllerLink {
  readonly nodeId: number
  /** Epoch of the broker's registration. */
  readonly brokerEpoch: () => number
  readonly channel: ControllerChannel
}
