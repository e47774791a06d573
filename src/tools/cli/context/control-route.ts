// Carries a command's Kafka requests through the control API, where a test's faults and journal do not see them.

import type {
  Network,
  NetworkAddress,
  NetworkSocket,
  SocketListener,
} from '../../../env/net/network.ts'
import { BINARY_TYPE, KAFKA_PATH, TIME_BYTES } from '../../embedded/control/endpoint.ts'
import type { KafkaEntry } from '../../embedded/control/routes/kafka.ts'
import { ControlApiError, type ControlClient } from './control-client.ts'

const SIZE_BYTES = 4

export class ControlRoute implements Network {
  private readonly api: ControlClient
  readonly entry: KafkaEntry
  /** The broker's virtual time at its last response; undefined if it has the system's time. */
  virtualMs: number | undefined

  private constructor(api: ControlClient, entry: KafkaEntry, virtualMs: number | undefined) {
    this.api = api
    this.entry = entry
    this.virtualMs = virtualMs
  }

  /** @throws ControlApiError */
  static async open(api: ControlClient): Promise<ControlRoute> {
    const entry = await api.get<KafkaEntry>(KAFKA_PATH).catch(async (error: ControlApiError) => {
      if (error.code !== 'NOT_FOUND') throw error
      const advice = 'Restart it with this one, or use --bootstrap'
      throw new ControlApiError(
        `the broker at ${(await api.locate()).url} has an earlier release. ${advice}`,
        error.code,
      )
    })
    return new ControlRoute(api, entry, entry.virtualMs)
  }

  async connect(host: string, port: number): Promise<NetworkSocket> {
    return new ControlSocket({ host, port }, (frame) => this.#exchange(port, frame))
  }

  listen(): never {
    throw new Error('A control route cannot listen')
  }

  canOpenSocket(): boolean {
    return true
  }

  async #exchange(port: number, frame: Buffer): Promise<Buffer> {
    const response = await this.api.send<Buffer>(KAFKA_PATH, frame, BINARY_TYPE, { port })
    const timeMs = response.readDoubleBE(0)
    if (!Number.isNaN(timeMs)) this.virtualMs = timeMs
    return response.subarray(TIME_BYTES)
  }
}

/** A connection on which each write is one request. Like a broker, it handles them in order. */
class ControlSocket implements NetworkSocket {
  readonly local = { host: '127.0.0.1', port: 0 }
  readonly queuedBytes = 0
  sentBytes = 0
  #listener: SocketListener | undefined
  #last: Promise<void> = Promise.resolve()
  readonly remote: NetworkAddress
  private readonly exchange: (frame: Buffer) => Promise<Buffer>

  constructor(remote: NetworkAddress, exchange: (frame: Buffer) => Promise<Buffer>) {
    this.remote = remote
    this.exchange = exchange
  }

  start(listener: SocketListener): void {
    this.#listener = listener
  }

  write(buffers: readonly Buffer[], done?: () => void): void {
    const request = Buffer.concat(buffers)
    this.sentBytes += request.length
    done?.()
    this.#last = this.#last.then(() => this.#send(request.subarray(SIZE_BYTES)))
  }

  pause(): void {}

  resume(): void {}

  end(): void {
    this.destroy()
  }

  destroy(): void {
    const listener = this.#listener
    this.#listener = undefined
    listener?.onClose()
  }

  async #send(frame: Buffer): Promise<void> {
    if (this.#listener === undefined) return
    // A stopped broker looks like a closed connection, which the client retries and reports.
    const response = await this.exchange(frame).catch(() => undefined)
    if (response === undefined) this.destroy()
    else this.#listener?.onData(response)
  }
}
