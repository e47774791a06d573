import type net from 'node:net'
import type { Chunk } from '../disk/disk.ts'
import { freeChunk } from './free-chunk.ts'
import { lendReads } from './lent-reads.ts'
import type { NetworkAddress, NetworkSocket, SocketListener } from './network.ts'
import { SocketWriter } from './socket-writer.ts'

const MAPPED_IPV4 = '::ffff:'

/** Removes the IPv6 prefix that a dual-stack port adds to IPv4 addresses. */
const unmapped = (address = ''): string =>
  address.startsWith(MAPPED_IPV4) ? address.slice(MAPPED_IPV4.length) : address

export function addressesOf(socket: net.Socket): Pick<NetworkSocket, 'remote' | 'local'> {
  return {
    remote: { host: unmapped(socket.remoteAddress), port: socket.remotePort ?? 0 },
    local: { host: unmapped(socket.localAddress), port: socket.localPort ?? 0 },
  }
}

/** Reads all buffered data. `read()` without a size returns only the first chunk. */
export function readBuffered(socket: net.Socket): Buffer | null {
  return socket.read(socket.readableLength)
}

/** Forwards a socket's read events to a listener. */
export function forwardEvents(socket: net.Socket, listener: Omit<SocketListener, 'onDrain'>): void {
  socket.on('data', (bytes: Buffer) => listener.onData(bytes))
  socket.on('end', () => listener.onEnd())
  socket.on('close', () => {
    // Deliver the data that was buffered when a paused connection was reset.
    const rest = readBuffered(socket)
    if (rest !== null) listener.onData(rest)
    listener.onClose()
  })
  // Either event may have fired before there was a listener.
  if (socket.destroyed) listener.onClose()
  else if (socket.readableEnded) listener.onEnd()
}

/** Frees each chunk of the stream after a listener has borrowed it, unless another program observes the stream. */
const freeingChunks = (
  socket: net.Socket,
  listener: SocketListener,
): Omit<SocketListener, 'onDrain'> => ({
  onData: (bytes) => {
    listener.onData(bytes)
    if (socket.listenerCount('data') === 1) freeChunk(bytes)
  },
  onEnd: () => listener.onEnd(),
  onClose: () => listener.onClose(),
})

/** A socket error is always followed by 'close', which is all that listeners need. */
const ignore = (): void => {}

/** A TCP connection, or the client side of a TLS connection. */
export class NodeSocket implements NetworkSocket {
  readonly remote: NetworkAddress
  readonly local: NetworkAddress
  readonly #writer: SocketWriter
  #listener: SocketListener | undefined
  private readonly socket: net.Socket

  constructor(socket: net.Socket) {
    this.socket = socket
    const { remote, local } = addressesOf(socket)
    this.remote = remote
    this.local = local
    this.#writer = new SocketWriter(socket, {
      onDrain: () => this.#listener?.onDrain(),
      onRegionFailed: (error) => this.#listener?.onRegionFailed?.(error),
      // If the peer has already ended its side, there is nothing left to wait for.
      onFinish: () => (socket.readableEnded ? socket.destroy() : socket.end()),
    })
    socket.setNoDelay(true)
    socket.setKeepAlive(true)
    socket.on('error', ignore)
  }

  get queuedBytes(): number {
    return this.#writer.queuedBytes
  }

  get sentBytes(): number {
    return this.#writer.sentBytes
  }

  start(listener: SocketListener): void {
    this.#listener = listener
    const { socket } = this
    if (listener.borrowsBytes) {
      forwardEvents(socket, freeingChunks(socket, listener))
      lendReads(socket, listener)
    } else {
      forwardEvents(socket, listener)
    }
    socket.resume()
  }

  pause(): void {
    this.socket.pause()
  }

  resume(): void {
    if (this.#listener !== undefined) this.socket.resume()
  }

  write(buffers: readonly Buffer[], done?: () => void): void {
    this.#writer.write(buffers, done)
  }

  writeRegions(chunks: readonly Chunk[], done?: () => void): void {
    this.#writer.write(chunks, done)
  }

  end(): void {
    this.#writer.end()
  }

  destroy(): void {
    this.socket.destroy()
  }
}
