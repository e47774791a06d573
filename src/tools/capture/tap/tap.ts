import { LogRateLimiter } from '../../../env/log-rate-limiter.ts'
import type { Logger } from '../../../env/logger.ts'
import { addressText } from '../../../env/net/address-text.ts'
import {
  type Network,
  type NetworkAddress,
  NetworkError,
  type NetworkListener,
  type NetworkSocket,
} from '../../../env/net/network.ts'
import type { TlsClient } from '../../../env/net/tls.ts'
import type { Clock } from '../../../env/time/clock.ts'
import type { FrameListener } from '../../../network/frame-listener.ts'
import { newPeer } from '../../../network/peer.ts'
import type { BrokerAddress } from './broker-addresses.ts'
import { TappedConnection } from './tapped-connection.ts'

/** Maximum number of proxied brokers and controllers. Further addresses are not rewritten. */
const MAX_PORTS = 1000
/** The number of ports tried after the first, before falling back to an ephemeral port. */
const PORTS_TRIED = 100
const LAST_PORT = 0xffff
/** Rate limit for logging unreachable brokers. */
const LOG_RATE_LIMIT = { periodMs: 10_000, maxMessages: 100 }
const CONNECT_TIMEOUT_MS = 10_000
const NOTHING = Buffer.alloc(0)

export interface TapOptions {
  readonly network: Network
  /** The pacing clock. */
  readonly clock: Clock
  readonly logger: Logger
  /** Bootstrap servers. The first proxy port connects to the first one that is reachable. */
  readonly upstream: readonly NetworkAddress[]
  /** TLS settings for the upstream listener (default: plaintext). */
  readonly tls?: TlsClient | undefined
  /** The host that all proxy ports listen on. */
  readonly host: string
  /** The first proxy port; 0 selects an ephemeral port. */
  readonly port: number
  /** The host advertised to clients (default: the address that the client connected to). */
  readonly advertisedHost?: string | undefined
  /** Creates the frame listener for a connection to a broker, whose id may not be known yet. */
  readonly frameListenerFor: (broker: number | undefined) => FrameListener
}

/** A broker's proxy port. */
interface Port {
  readonly listener: NetworkListener
  /** The broker id, once a response has revealed it. */
  nodeId: number | undefined
}

/**
 * A proxy between clients and a Kafka cluster. Each broker gets a local port, and the addresses in responses
 * are rewritten to point to these ports.
 */
export class Tap {
  /** Keyed by the broker's real address; undefined if no port could be opened. */
  readonly #ports = new Map<string, Port | undefined>()
  readonly #opening = new Map<string, Promise<void>>()
  readonly #connections = new Set<TappedConnection>()
  readonly #unreachableLog: LogRateLimiter
  #lastConnection = 0
  #nextPort: number
  #isClosed = false
  private readonly options: TapOptions

  private constructor(options: TapOptions) {
    this.options = options
    this.#unreachableLog = new LogRateLimiter(options.clock, LOG_RATE_LIMIT)
    this.#nextPort = options.port + 1
  }

  /** @throws NetworkError if the port cannot be opened */
  static async open(options: TapOptions): Promise<Tap> {
    const tap = new Tap(options)
    const { upstream, port } = options
    const listener = await tap.#listen(upstream, port)
    tap.#ports.set(nameOf(upstream), { listener, nodeId: undefined })
    return tap
  }

  /** The bootstrap address for clients. */
  get address(): NetworkAddress {
    return this.#ports.get(nameOf(this.options.upstream))!.listener.address
  }

  /** Closes the ports and all connections. */
  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all(this.#opening.values())
    await Promise.all([...this.#ports.values()].map((port) => port?.listener.close()))
    for (const connection of [...this.#connections]) connection.close()
  }

  #listen(upstream: readonly NetworkAddress[], port: number): Promise<NetworkListener> {
    const { network, host } = this.options
    return network.listen(host, port, (socket) => this.#accept(socket, upstream))
  }

  #accept(client: NetworkSocket, upstream: readonly NetworkAddress[]): void {
    if (this.#isClosed) {
      client.destroy()
      return
    }
    const { clock, frameListenerFor, logger, advertisedHost = client.local.host } = this.options
    const number = ++this.#lastConnection
    const listener = frameListenerFor(this.#ports.get(nameOf(upstream))?.nodeId)
    const connection: TappedConnection = new TappedConnection(client, {
      number,
      clock,
      listener,
      proxyAddressOf: (host, port) => {
        const here = this.#ports.get(nameOf([{ host, port }]))
        return here && { host: advertisedHost, port: here.listener.address.port }
      },
      isKnown: (address) => this.#isKnown(address),
      open: (addresses) => this.#openFor(addresses),
      onClose: () => this.#connections.delete(connection),
    })
    this.#connections.add(connection)
    connection
      .open((signal) => this.#connect(upstream, signal))
      .catch(({ message: reason }: Error) => {
        if (this.#isClosed) return
        const broker = nameOf(upstream)
        const peer = newPeer({ local: upstream[0]!, remote: client.remote, number })
        listener.refused(
          peer,
          `cannot connect to the upstream broker at ${broker}: ${reason}`,
          NOTHING,
        )
        if (this.#unreachableLog.next(() => broker) === undefined) return
        logger.warn({ broker, reason }, 'Cannot connect to the upstream broker')
      })
  }

  #isKnown(address: BrokerAddress): boolean {
    const name = nameOf([address])
    const port = this.#ports.get(name)
    return this.#ports.has(name) && (port === undefined || port.nodeId === idIn(address, port))
  }

  /** Connects to the first reachable address. */
  async #connect(
    [first, ...others]: readonly NetworkAddress[],
    given: AbortSignal,
  ): Promise<NetworkSocket> {
    const { network, tls, clock } = this.options
    const { host, port } = first!
    const abort = new AbortController()
    const giveUp = () => abort.abort()
    given.addEventListener('abort', giveUp)
    const timer = clock.after(CONNECT_TIMEOUT_MS, giveUp)
    try {
      return await network.connect(host, port, abort.signal, tls)
    } catch (error) {
      if (others.length === 0 || given.aborted) throw error
      return await this.#connect(others, given)
    } finally {
      timer.cancel()
      given.removeEventListener('abort', giveUp)
    }
  }

  /** Ensures that each broker has a proxy port. */
  async #openFor(addresses: readonly BrokerAddress[]): Promise<void> {
    for (const address of addresses) {
      const { host, port } = address
      const name = nameOf([address])
      if (!this.#opening.has(name) && !this.#ports.has(name)) {
        this.#opening.set(name, this.#openPort({ host, port }))
      }
      await this.#opening.get(name)
      this.#opening.delete(name)
      const opened = this.#ports.get(name)
      if (opened !== undefined) opened.nodeId = idIn(address, opened)
    }
  }

  async #openPort(upstream: NetworkAddress): Promise<void> {
    const name = nameOf([upstream])
    const { logger } = this.options
    try {
      if (this.#ports.size >= MAX_PORTS) throw new NetworkError('EMFILE', 'too many brokers')
      const listener = await this.#listenNext([upstream])
      this.#ports.set(name, { listener, nodeId: undefined })
      logger.info({ broker: name, port: listener.address.port }, 'Opened a proxy port for a broker')
    } catch (error) {
      this.#ports.set(name, undefined)
      const { message: reason } = error as Error
      logger.warn(
        { broker: name, reason },
        'Cannot open a proxy port; clients will connect to this broker directly',
      )
    }
  }

  /** Prefers the ports after the first one, so that firewall rules can allow a range. */
  async #listenNext(upstream: readonly NetworkAddress[]): Promise<NetworkListener> {
    if (this.options.port === 0) return this.#listen(upstream, 0)
    const last = Math.min(this.options.port + PORTS_TRIED, LAST_PORT)
    while (this.#nextPort <= last) {
      try {
        return await this.#listen(upstream, this.#nextPort++)
      } catch (error) {
        if (!(error instanceof NetworkError) || error.code !== 'EADDRINUSE') throw error
      }
    }
    return this.#listen(upstream, 0)
  }
}

const nameOf = (addresses: readonly NetworkAddress[]): string =>
  addresses.map(({ host, port }) => addressText({ host, port })).join(',')

/** Returns the id of the broker now at an address, which another broker may have taken over. */
const idIn = ({ nodeId, brokerId }: BrokerAddress, { nodeId: known }: Port): number | undefined =>
  nodeId ?? brokerId ?? known
