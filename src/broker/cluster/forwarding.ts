import type {
  ControllerApi,
  ControllerChannel,
  ControllerRequest,
  ControllerRequestContext,
  ControllerResponse,
} from '../../controller/channel.ts'
import type { Clock, Clocks } from '../../env/time/clock.ts'
import type { Peer } from '../../network/handler.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'

export interface ForwardingServices {
  readonly controller: ControllerChannel
  readonly clocks: Clocks
  /**
   * The sender locates the active controller itself, so NOT_CONTROLLER is returned instead of
   * retried.
   */
  readonly isForwarded?: boolean
}

export interface ForwardingContext extends ControllerRequestContext {
  /** The connection that awaits the response. Undefined if the request outlives it. */
  readonly peer: Peer | undefined
  /** Called whenever the request has to wait for an active controller. */
  readonly onRetry?: () => void
}

/** Maximum time to wait for an active controller (`retryTimeoutMs` in Kafka's `BrokerServer`). */
const RETRY_TIMEOUT_MS = 60_000
const RETRY_BACKOFF_MS = 50

/**
 * Forwards a request to the active controller, retrying while there is none and the client is still
 * connected (Kafka's `ForwardingManager`, KIP-590).
 *
 * @param timeoutMs how long the client waits for the operation to start
 * @throws KafkaError REQUEST_TIMED_OUT if it did not start in time
 */
export async function forward<A extends ControllerApi>(
  { controller, clocks: { pacing }, isForwarded }: ForwardingServices,
  api: A,
  version: number,
  request: ControllerRequest<A>,
  context: ForwardingContext,
  timeoutMs = RETRY_TIMEOUT_MS,
): Promise<ControllerResponse<A>> {
  const deadlineMs = pacing.monotonicMs() + Math.min(timeoutMs, RETRY_TIMEOUT_MS)
  const client = new WaitingClient(context.peer)
  try {
    while (timeoutMs > 0 && !client.isDisconnected && !controller.isClosed) {
      try {
        return await controller.request(api, version, request, context)
      } catch (error) {
        const isNotController =
          error instanceof KafkaError && error.code === ErrorCode.NOT_CONTROLLER
        if (!isNotController || isForwarded) throw error
      }
      if (pacing.monotonicMs() + RETRY_BACKOFF_MS > deadlineMs) break
      context.onRetry?.()
      await client.pause(pacing, RETRY_BACKOFF_MS)
    }
  } finally {
    client.close()
  }
  throw new KafkaError(ErrorCode.REQUEST_TIMED_OUT)
}

/** A backoff timer that ends early when the client disconnects. */
class WaitingClient {
  isDisconnected = false
  #wake: () => void = () => {}
  private readonly peer: Peer | undefined

  constructor(peer: Peer | undefined) {
    this.peer = peer
    peer?.endListeners.add(this.#onDisconnect)
  }

  pause(clock: Clock, delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = clock.after(delayMs, resolve)
      this.#wake = () => {
        timer.cancel()
        resolve()
      }
    })
  }

  close(): void {
    this.peer?.endListeners.delete(this.#onDisconnect)
  }

  readonly #onDisconnect = (): void => {
    this.isDisconnected = true
    this.#wake()
  }
}
