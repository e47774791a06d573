import type { FrameListener } from '../network/frame-listener.ts'
import type { Message } from '../protocol/codec/index.ts'

/** Selects the highest API version that both sides support. */
export const LATEST_VERSION = Number.POSITIVE_INFINITY

/** Sends requests, either to a fixed node or to the node that a routing rule selects. */
export interface RequestClient {
  /**
   * Sends a request in the highest version up to `maxVersion` that both sides support.
   *
   * @returns the response, including any error codes; the caller owns its buffers
   * @throws KafkaError or NetworkError if no response arrives; the request may have taken effect
   */
  send<V, I, RV, RI>(
    request: Message<V, I>,
    response: Message<RV, RI>,
    maxVersion: number,
    body: I,
  ): Promise<RV>
}

/** The client of one node. It has two transports: `SocketTransport` and `InProcessTransport`. */
export interface NodeClient extends RequestClient {
  /**
   * Sends arbitrary bytes on a dedicated connection, so that a malformed request affects no other.
   * Resolves after the listener has received the response or the reason for a failure.
   *
   * @param frame the request without its size prefix
   * @param signal closes the connection
   */
  sendFrame(frame: Buffer, listener: FrameListener, signal: AbortSignal): Promise<void>
  close(): void
}
