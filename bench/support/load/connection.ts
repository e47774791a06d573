import type { Message } from '../../../src/protocol/codec/index.ts'
import type { Body } from '../../../test/support/requests/session.ts'
import { RawConnection } from './raw-connection.ts'
import { bodyOf, requestFrame } from './requests.ts'

/** A client connection with one request in flight at a time. */
export class Connection {
  #onResponse: (response: Buffer) => void = () => {}
  #failed: (error: Error) => void = () => {}
  readonly #raw: RawConnection

  private constructor(raw: RawConnection) {
    this.#raw = raw
    raw.onDisconnect(() => this.#failed(new Error('The broker closed the connection')))
  }

  static async open(port: number): Promise<Connection> {
    const raw = await RawConnection.open(
      port,
      (_, response) => connection.#onResponse(response),
      true,
    )
    const connection = new Connection(raw)
    return connection
  }

  /** Sends a request and returns the response body. */
  call<V, I>(message: Message<V, I>, version: number, body: I): Promise<Body> {
    return this.callFrame(message, version, requestFrame(message, version, body))
  }

  /** Sends an already encoded request and returns the response body. */
  async callFrame<V, I>(message: Message<V, I>, version: number, frame: Buffer): Promise<Body> {
    const response = new Promise<Buffer>((resolve, reject) => {
      this.#onResponse = resolve
      this.#failed = reject
    })
    this.#raw.send(frame)
    return bodyOf(message, version, await response)
  }

  close(): void {
    this.#raw.close()
  }
}
