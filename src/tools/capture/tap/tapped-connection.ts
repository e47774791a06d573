import type { NetworkSocket } from '../../../env/net/network.ts'
import type { Clock, Timer } from '../../../env/time/clock.ts'
import { nextTick } from '../../../env/time/machine-time.ts'
import type { FrameListener } from '../../../network/frame-listener.ts'
import type { Peer } from '../../../network/handler.ts'
import { newPeer } from '../../../network/peer.ts'
import { FrameReporter } from './frame-reporter.ts'
import { ResponseForwarder, type ResponseForwarderOptions } from './response-forwarder.ts'

/** Reading from one side pauses while more than this is queued for the other. */
const MAX_QUEUED_BYTES = 1024 * 1024
/** After one side closes, the other has this long to close too. */
const LINGER_MS = 5000

export interface TappedOptions extends Omit<ResponseForwarderOptions, 'send'> {
  readonly number: number
  /** The pacing clock. */
  readonly clock: Clock
  /** Receives the client's requests and the responses sent to it. */
  readonly listener: FrameListener
  /** Called once, when both sides have closed. */
  readonly onClose: () => void
}

/** A proxied connection between a client and a broker. */
export class TappedConnection {
  #broker: NetworkSocket | undefined
  /** Client data received before the broker connection was established. */
  #early: Buffer[] = []
  #hasClientEnded = false
  #isClientClosed = false
  #isBrokerClosed = false
  #linger: Timer | undefined
  readonly #connecting = new AbortController()
  readonly #responses: ResponseForwarder
  #reporter: FrameReporter | undefined
  #peer: Peer | undefined
  #hasBrokerEnded = false
  private readonly client: NetworkSocket
  private readonly options: TappedOptions

  constructor(client: NetworkSocket, options: TappedOptions) {
    this.client = client
    this.options = options
    this.#responses = new ResponseForwarder({
      ...options,
      send: (pieces) => {
        client.write(pieces)
        nextTick(() => this.#reporter?.responded(pieces))
        this.#applyBackpressure()
      },
    })
  }

  /**
   * Connects a newly accepted client to the broker.
   * @throws NetworkError if the broker is unreachable, after closing the client's connection
   */
  async open(connect: (signal: AbortSignal) => Promise<NetworkSocket>): Promise<void> {
    const { client } = this
    client.start({
      onData: (bytes) => this.#fromClient(bytes),
      onDrain: () => this.#applyBackpressure(),
      onEnd: () => this.#clientEnded(),
      onClose: () => this.#clientClosed(),
    })
    client.pause()
    let broker: NetworkSocket
    try {
      broker = await connect(this.#connecting.signal)
    } catch (error) {
      this.#isBrokerClosed = true
      client.destroy()
      throw error
    }
    if (this.#isClientClosed) {
      broker.destroy()
      return
    }
    this.#broker = broker
    const { listener, number } = this.options
    const peer = newPeer({ local: broker.remote, remote: client.remote, number })
    this.#peer = peer
    this.#reporter = new FrameReporter(peer, listener, (request) => this.#responses.expect(request))
    broker.start({
      onData: (bytes) => {
        this.#responses.push(bytes)
        this.#applyBackpressure()
      },
      onDrain: () => client.resume(),
      onEnd: () => this.#brokerEnded(),
      onClose: () => this.#brokerClosed(),
    })
    for (const bytes of this.#early.splice(0)) this.#fromClient(bytes)
    if (this.#hasClientEnded) broker.end()
    client.resume()
  }

  /** Closes both sides immediately. */
  close(): void {
    this.#connecting.abort()
    this.client.destroy()
    this.#broker?.destroy()
  }

  #fromClient(bytes: Buffer): void {
    const broker = this.#broker
    if (broker === undefined) {
      this.#early.push(bytes)
      return
    }
    broker.write([bytes])
    // Frames are reported after they have been forwarded.
    nextTick(() => this.#reporter!.requested(bytes))
    if (broker.queuedBytes > MAX_QUEUED_BYTES) this.client.pause()
  }

  /** Pauses reading from the broker while its responses cannot be forwarded. */
  #applyBackpressure(): void {
    const isFull = this.client.queuedBytes > MAX_QUEUED_BYTES
    if (isFull || this.#responses.isBusy) this.#broker?.pause()
    else this.#broker?.resume()
  }

  /** Half-closes the broker connection so that queued client data is still delivered. */
  #clientEnded(): void {
    this.#hasClientEnded = true
    if (this.#peer && !this.#hasBrokerEnded)
      this.#peer.clientClosedMs = this.options.clock.monotonicMs()
    this.#broker?.end()
  }

  #brokerEnded(): void {
    this.#hasBrokerEnded = true
    this.#responses.end()
    if (!this.#hasClientEnded) nextTick(() => this.#reporter?.dropped(this.#responses))
    this.client.end()
  }

  #clientClosed(): void {
    this.#isClientClosed = true
    if (!this.#hasClientEnded) this.#clientEnded()
    this.#connecting.abort()
    this.#ended(this.#broker)
  }

  #brokerClosed(): void {
    this.#isBrokerClosed = true
    this.#brokerEnded()
    this.#ended(this.client)
  }

  #ended(other: NetworkSocket | undefined): void {
    if (this.#isClientClosed && (this.#isBrokerClosed || this.#broker === undefined)) {
      this.#linger?.cancel()
      nextTick(() => this.#reporter?.closed())
      this.options.onClose()
    } else {
      this.#linger = this.options.clock.after(LINGER_MS, () => other?.destroy())
    }
  }
}
