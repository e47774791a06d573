import type { Peer } from './handler.ts'
import type { RefusalCode } from './refusal-code.ts'
import type { ReportedReason } from './rejections.ts'

/**
 * Observes the frames on a server's connections, in order. The buffers belong to the connection, so a listener must
 * copy them before it returns. Its methods must be fast and must not throw.
 */
export interface FrameListener {
  /**
   * Reports a request frame without its size prefix. It may not be a valid Kafka request.
   *
   * @param length the full size, if `frame` is truncated (as in a capture file)
   */
  requested(peer: Peer, frame: Buffer, length?: number): void
  /**
   * Reports the response to the connection's oldest pending request, in pieces and with its size prefix. It is empty
   * if the client expects no response (Produce with acks=0).
   *
   * @param length the full size without the prefix, if `frame` is truncated
   */
  responded(peer: Peer, frame: readonly Buffer[], length?: number): void
  /** Reports the recorded reasons of a pending request, before its response. */
  rejected?(peer: Peer, correlationId: number, reasons: readonly ReportedReason[]): void
  /**
   * Reports why the server closes the connection.
   *
   * @param bytes the start of the invalid data, if any
   */
  refused(peer: Peer, reason: string, bytes?: Buffer, code?: RefusalCode): void
  /**
   * Reports data that does not match its size prefix, usually because the connection ends within a frame.
   *
   * @param bytes the data from the size prefix on, possibly truncated
   * @param length the number of bytes received
   */
  incomplete?(peer: Peer, kind: 'request' | 'response', bytes: Buffer, length: number): void
  /** Reports that the connection is closed. */
  closed(peer: Peer): void
}
