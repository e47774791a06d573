import type { Chunk, DiskError } from '../disk/disk.ts'
import type { TlsClient, TlsServer } from './tls.ts'

/** A failure to listen or to connect. */
export class NetworkError extends Error {
  readonly code: string

  /** @param code the system error code, such as EADDRINUSE, EACCES or ECONNREFUSED */
  constructor(code: string, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
    this.name = 'NetworkError'
  }
}

/** An IP address and a port. */
export interface NetworkAddress {
  readonly host: string
  readonly port: number
}

/** Receives the events of a {@link NetworkSocket}. */
export interface SocketListener {
  /** Reports a TLS client's first bytes. If this method exists, the handshake waits for a call of `start`. */
  onHandshake?(start: () => void): void
  /**
   * Reports a completed TLS handshake, before any data.
   *
   * @param certificate the peer's certificate in DER, if it presented one
   */
  onSecured?(certificate: Buffer | undefined): void
  /**
   * Reports a failed TLS handshake, with Node's error code. The listener should give the client time to read the
   * alert; {@link onClose} follows when the client disconnects.
   */
  onInsecure?(error: NetworkError): void
  /** Receives data. The listener owns the buffer, unless it {@link borrowsBytes}. */
  onData(bytes: Buffer): void
  /** Whether the bytes of {@link onData} may be overwritten as soon as it returns. */
  readonly borrowsBytes?: boolean | undefined
  /** Reports that a backlog of writes has been passed to the operating system. */
  onDrain(): void
  /** Reports a file region that cannot be sent. The socket then closes, because its data is incomplete. */
  onRegionFailed?(error: DiskError): void
  /** Reports that the peer has ended its side, after all its data. It may still read. */
  onEnd(): void
  /** Reports that the connection is closed. It is called once, and last. */
  onClose(): void
}

/** One connection, as a stream of bytes in both directions. */
export interface NetworkSocket {
  readonly remote: NetworkAddress
  readonly local: NetworkAddress
  /** Bytes written but not yet accepted by the operating system. */
  readonly queuedBytes: number
  /** Bytes that the operating system has accepted. It advances during a large write. */
  readonly sentBytes: number
  /** Starts reading. Must be called at most once. */
  start(listener: SocketListener): void
  /** Stops reading, which applies TCP back-pressure to the peer. */
  pause(): void
  resume(): void
  /**
   * Queues buffers, which must not change until `done`. Writes in the same tick are combined.
   *
   * @param done called once, when the operating system has accepted the bytes or they have been discarded
   */
  write(buffers: readonly Buffer[], done?: () => void): void
  /** Like {@link write}, with file regions, which `done` may release. Undefined if the socket cannot send them. */
  readonly writeRegions?: ((chunks: readonly Chunk[], done?: () => void) => void) | undefined
  /** Ends this side after the queued writes. Reading continues until the peer ends its side too. */
  end(): void
  /** Closes immediately, discarding queued writes. */
  destroy(): void
}

/** An open port. */
export interface NetworkListener {
  /** The bound address, including the port selected for port 0. */
  readonly address: NetworkAddress
  /** Stops accepting connections. Existing ones stay open. */
  close(): Promise<void>
}

/** The network, as byte streams between addresses. */
export interface Network {
  /**
   * Listens on a port.
   *
   * @param host a name or an IP address; empty for all interfaces
   * @param port 0 selects a free port
   * @param tls enables TLS; `onConnection` is called before the handshake
   * @throws NetworkError
   */
  listen(
    host: string,
    port: number,
    onConnection: (socket: NetworkSocket) => void,
    tls?: TlsServer,
  ): Promise<NetworkListener>
  /** Returns whether one more socket than `sockets` still leaves enough file descriptors for the logs. */
  canOpenSocket(sockets: number): boolean
  /**
   * @param signal aborts the attempt until it has connected
   * @param tls enables TLS; the promise resolves after the handshake
   * @throws NetworkError
   */
  connect(host: string, port: number, signal?: AbortSignal, tls?: TlsClient): Promise<NetworkSocket>
}
