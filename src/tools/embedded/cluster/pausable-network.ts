import type {
  Network,
  NetworkListener,
  NetworkSocket,
  SocketListener,
} from '../../../env/net/network.ts'
import type { TlsClient, TlsServer } from '../../../env/net/tls.ts'

/** A network that can be paused to simulate SIGSTOP: the process then neither receives nor sends. */
export class PausableNetwork implements Network {
  readonly #sockets = new Set<PausableSocket>()
  #isHeld = false
  private readonly network: Network

  constructor(network: Network) {
    this.network = network
  }

  hold(): void {
    this.#isHeld = true
    for (const socket of this.#sockets) socket.hold()
  }

  /** Delivers the data that was received or written while paused. */
  release(): void {
    this.#isHeld = false
    for (const socket of [...this.#sockets]) socket.release()
  }

  listen(
    host: string,
    port: number,
    onConnection: (socket: NetworkSocket) => void,
    tls?: TlsServer,
  ): Promise<NetworkListener> {
    return this.network.listen(host, port, (socket) => onConnection(this.#held(socket)), tls)
  }

  canOpenSocket(sockets: number): boolean {
    return this.network.canOpenSocket(sockets)
  }

  async connect(
    host: string,
    port: number,
    signal?: AbortSignal,
    tls?: TlsClient,
  ): Promise<NetworkSocket> {
    return this.#held(await this.network.connect(host, port, signal, tls))
  }

  #held(socket: NetworkSocket): NetworkSocket {
    const held = new PausableSocket(socket, () => this.#sockets.delete(held))
    this.#sockets.add(held)
    if (this.#isHeld) held.hold()
    return held
  }
}

interface Write {
  readonly buffers: readonly Buffer[]
  readonly done: (() => void) | undefined
}

class PausableSocket implements NetworkSocket {
  #isHeld = false
  #isPaused = false
  #hasEnded = false
  /** Writes queued while the process is paused. */
  #writes: Write[] = []
  #queuedBytes = 0
  private readonly socket: NetworkSocket
  private readonly onClosed: () => void

  constructor(socket: NetworkSocket, onClosed: () => void) {
    this.socket = socket
    this.onClosed = onClosed
  }

  get remote() {
    return this.socket.remote
  }

  get local() {
    return this.socket.local
  }

  get queuedBytes(): number {
    return this.socket.queuedBytes + this.#queuedBytes
  }

  get sentBytes(): number {
    return this.socket.sentBytes
  }

  hold(): void {
    this.#isHeld = true
    this.socket.pause()
  }

  release(): void {
    this.#isHeld = false
    for (const { buffers, done } of this.#writes.splice(0)) this.socket.write(buffers, done)
    this.#queuedBytes = 0
    if (this.#hasEnded) this.socket.end()
    if (!this.#isPaused) this.socket.resume()
  }

  start(listener: SocketListener): void {
    this.socket.start({
      onHandshake: (start) => (listener.onHandshake ? listener.onHandshake(start) : start()),
      onSecured: (certificate) => listener.onSecured?.(certificate),
      onInsecure: (error) => listener.onInsecure?.(error),
      onData: (bytes) => listener.onData(bytes),
      borrowsBytes: listener.borrowsBytes,
      onDrain: () => listener.onDrain(),
      onEnd: () => listener.onEnd(),
      onClose: () => {
        this.onClosed()
        listener.onClose()
      },
    })
    if (this.#isHeld) this.socket.pause()
  }

  pause(): void {
    this.#isPaused = true
    this.socket.pause()
  }

  resume(): void {
    this.#isPaused = false
    if (!this.#isHeld) this.socket.resume()
  }

  write(buffers: readonly Buffer[], done?: () => void): void {
    if (!this.#isHeld) {
      this.socket.write(buffers, done)
      return
    }
    this.#writes.push({ buffers, done })
    for (const { length } of buffers) this.#queuedBytes += length
  }

  end(): void {
    this.#hasEnded = true
    if (!this.#isHeld) this.socket.end()
  }

  destroy(): void {
    for (const { done } of this.#writes.splice(0)) done?.()
    this.socket.destroy()
  }
}
