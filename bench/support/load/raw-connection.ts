import { connect, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'

/** The receive buffer. All connections share it, because each read is processed synchronously. */
const RECEIVED = Buffer.allocUnsafeSlow(1024 * 1024)

const OVER_TLS = process.env.BENCH_TLS === '1'
/**
 * The key exchange groups that clients usually offer first. A machine's OpenSSL settings may prefer slower
 * ones.
 */
const GROUPS = 'X25519:P-256'

/**
 * A minimal connection, so that the benchmark measures the broker and not the client. It sends pre-encoded
 * frames and by default reads only the size of each response.
 */
export class RawConnection {
  readonly #socket: Socket
  /** Remaining bytes of the current response, once its size is known. */
  #left = 0
  #sizeBytes = 0
  #size = 0
  #received = 0
  /** Chunks of the current response, collected only with `keep`. */
  readonly #kept: Buffer[] = []
  private readonly onResponse: (bytes: number, response: Buffer) => void
  private readonly keep: boolean

  /** @param onResponse receives each response's size and, with `keep`, its bytes without the size prefix */
  private constructor(
    port: number,
    onResponse: (bytes: number, response: Buffer) => void,
    keep: boolean,
  ) {
    this.onResponse = onResponse
    this.keep = keep
    const options = {
      port,
      host: '127.0.0.1',
      noDelay: true,
      onread: {
        buffer: RECEIVED,
        callback: (length: number, buffer: Uint8Array) => {
          this.#receive(buffer as Buffer, length)
          return true
        },
      },
    }
    this.#socket = OVER_TLS
      ? connectTls({ ...options, ecdhCurve: GROUPS, rejectUnauthorized: false })
      : connect(options)
  }

  static open(
    port: number,
    onResponse: (bytes: number, response: Buffer) => void,
    keep = false,
  ): Promise<RawConnection> {
    const connection = new RawConnection(port, onResponse, keep)
    const socket = connection.#socket
    return new Promise((resolve, reject) => {
      socket.once('error', reject)
      socket.once(OVER_TLS ? 'secureConnect' : 'connect', () => resolve(connection))
    })
  }

  /** Total bytes received. */
  get received(): number {
    return this.#received
  }

  send(frame: Buffer): void {
    this.#socket.write(frame)
  }

  /** Calls `listener` if the broker closes the connection. */
  onDisconnect(listener: () => void): void {
    this.#socket.once('end', listener)
    this.#socket.on('error', listener)
  }

  close(): void {
    this.#socket.destroy()
  }

  #receive(buffer: Buffer, length: number): void {
    this.#received += length
    let at = 0
    while (at < length) {
      if (this.#sizeBytes < 4) {
        this.#size = (this.#size << 8) | buffer[at++]!
        if (++this.#sizeBytes === 4) this.#left = this.#size
        continue
      }
      const taken = Math.min(this.#left, length - at)
      if (this.keep) this.#kept.push(Buffer.from(buffer.subarray(at, at + taken)))
      at += taken
      this.#left -= taken
      if (this.#left === 0) this.#finish()
    }
  }

  #finish(): void {
    const size = this.#size
    const response = this.keep ? Buffer.concat(this.#kept.splice(0)) : EMPTY
    this.#sizeBytes = 0
    this.#size = 0
    this.onResponse(size, response)
  }
}

const EMPTY = Buffer.alloc(0)
