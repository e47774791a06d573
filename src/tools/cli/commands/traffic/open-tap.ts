import type { Logger } from '../../../../env/logger.ts'
import { addressText } from '../../../../env/net/address-text.ts'
import type { NetworkAddress } from '../../../../env/net/network.ts'
import { systemHttp } from '../../../../env/net/node-http.ts'
import { systemNetwork } from '../../../../env/net/node-network.ts'
import { systemRandom } from '../../../../env/random.ts'
import { systemClock, systemClocks } from '../../../../env/time/clock.ts'
import { ErrorCode, KafkaError } from '../../../../protocol/errors.ts'
import { Admin } from '../../../admin/admin.ts'
import { Recording } from '../../../capture/recording.ts'
import type { BrokerFinder } from '../../../capture/sender.ts'
import { directClient } from '../../../capture/tap/direct-client.ts'
import { Tap } from '../../../capture/tap/tap.ts'
import {
  ClusterClient,
  type ClusterClientOptions,
  tryBootstrapServers,
} from '../../../cluster-client/cluster-client.ts'
import { clientSecurity } from '../../../cluster-client/login/client-config.ts'
import type { ConsoleContext } from '../../../console/context.ts'
import { consoleHandler } from '../../../console/server/console-handler.ts'
import { FrameFeed } from '../../../diagnostics/history/frame-feed.ts'
import { CONSOLE_PATH } from '../../../embedded/control/endpoint.ts'
import { TokenGuard } from '../../../embedded/control/token-guard.ts'
import { LazyRegistry } from '../../../schema-registry/lazy-registry.ts'

const MB = 1024 * 1024
const TOKEN_BYTES = 24
const LIMITS = {
  maxBodyBytes: 16 * MB,
  maxHeldBytes: 64 * MB,
  maxRequests: 64,
  maxConnections: 64,
  requestTimeoutMs: 30_000,
}

export interface OpenTapOptions {
  /** Bootstrap addresses of the cluster. */
  readonly upstream: readonly NetworkAddress[]
  /** Kafka client settings for the upstream connection. */
  readonly properties: ReadonlyMap<string, string>
  readonly listen: NetworkAddress
  /** Defaults to the address that the client connected to. */
  readonly advertisedHost?: string | undefined
  /** 0 picks a free port. */
  readonly consolePort: number
  readonly logger: Logger
}

export interface OpenedTap {
  /** The bootstrap address for clients. */
  readonly address: NetworkAddress
  readonly consoleUrl: string
  close(): Promise<void>
}

/**
 * Opens a proxy in front of a Kafka cluster, and a console that shows its traffic.
 *
 * @throws Error with a user-facing message
 */
export async function openTap(options: OpenTapOptions): Promise<OpenedTap> {
  const { properties, upstream, listen, advertisedHost, logger, consolePort } = options
  const environment = { clock: systemClock, random: systemRandom }
  if (upstream.some((each) => isSameAddress(each, listen))) {
    throw new Error(`--upstream and --listen both refer to local port ${listen.port}`)
  }
  const security = await clientSecurity(properties, environment)
  const recording = new Recording(() => [], systemClock)
  recording.begin()
  const feed = new FrameFeed(systemClock)
  const tap = await Tap.open({
    network: systemNetwork,
    clock: systemClock,
    logger,
    upstream,
    tls: security?.tls,
    ...listen,
    advertisedHost,
    frameListenerFor: (broker) => feed.listener(broker, recording.capture.listener(broker, true)),
  }).catch((error: Error) => {
    throw new Error(`cannot listen at ${addressText(listen)}: ${error.message}`, { cause: error })
  })
  const client: ClusterClientOptions = {
    network: systemNetwork,
    ...environment,
    clientId: 'samsa-tap',
    security,
  }
  const brokers = new UpstreamConnection(upstream, client, logger)
  const quorum = new UpstreamConnection(upstream, client)
  const schemas = new LazyRegistry({ brokers: () => brokers.all, clocks: systemClocks, logger })
  const context: ConsoleContext = {
    brokers: () => brokers.all,
    quorumClient: { send: (...request) => quorum.all.client.send(...request) },
    admin: new Admin(() => brokers.all),
    bootstrapServers: () => addressText(tap.address),
    nowMs: () => systemClock.now(),
    schemas: () => schemas.get(),
    hasControls: false,
    recording,
    histories: () => feed.histories,
    findBroker: (nodeId) => brokers.findBroker(nodeId),
    logger,
  }
  // The console acts with the upstream credentials, so it needs a token.
  const token =
    security === undefined ? undefined : systemRandom.bytes(TOKEN_BYTES).toString('base64url')
  const unguarded = consoleHandler({
    context,
    files: async () => (await import('../../../console/page.ts')).pageFiles(),
    failureOf: () => undefined,
  })
  const handler = token === undefined ? unguarded : new TokenGuard(unguarded, token)
  const closers = [tap, recording, schemas, brokers, quorum].map((each) => () => each.close())
  const close = async (): Promise<void> => {
    await Promise.all(closers.map((each) => each()))
  }
  try {
    const http = await systemHttp.listen({ port: consolePort }, async () => handler, LIMITS)
    closers.push(() => http.close())
    const query = token === undefined ? '' : `?token=${token}`
    const consoleUrl = `http://${addressText(http.address)}${CONSOLE_PATH}/${query}`
    return { address: tap.address, consoleUrl, close }
  } catch (error) {
    await close()
    throw error
  }
}

const LOCAL_HOSTS: ReadonlySet<string> = new Set([
  'localhost',
  '127.0.0.1',
  '::1',
  '0.0.0.0',
  '::',
  '',
])

const isSameAddress = (one: NetworkAddress, other: NetworkAddress): boolean =>
  one.port === other.port &&
  (one.host === other.host || (LOCAL_HOSTS.has(one.host) && LOCAL_HOSTS.has(other.host)))

/** Delay between connection attempts. */
const RETRY_MS = 2000
const CONNECT_TIMEOUT_MS = 5000

/** The console's own connection to the upstream cluster. It retries until it succeeds. */
class UpstreamConnection {
  #connected: ClusterClient | undefined
  #reason = 'still connecting to the brokers'
  #hasFailed = false
  #isClosed = false
  private readonly upstream: readonly NetworkAddress[]
  private readonly options: ClusterClientOptions
  private readonly logger: Logger | undefined

  constructor(upstream: readonly NetworkAddress[], options: ClusterClientOptions, logger?: Logger) {
    this.upstream = upstream
    this.options = options
    this.logger = logger
    void this.#connect()
  }

  /** @throws KafkaError with the reason while not connected */
  get all(): ClusterClient {
    if (this.#connected !== undefined) return this.#connected
    throw new KafkaError(ErrorCode.BROKER_NOT_AVAILABLE, this.#reason)
  }

  /** Falls back to the bootstrap address while there is no metadata, as from a broker under development. */
  async findBroker(nodeId: number | undefined): ReturnType<BrokerFinder> {
    const { network, clock, security } = this.options
    const isDirect =
      this.#connected === undefined && nodeId === undefined && security?.login === undefined
    if (!isDirect) return this.all.findBroker(nodeId)
    const abort = new AbortController()
    const timer = clock.after(CONNECT_TIMEOUT_MS, () => abort.abort())
    try {
      const socket = await tryBootstrapServers(
        'a Kafka broker',
        this.upstream,
        this.options,
        ({ host, port }) => network.connect(host, port, abort.signal, security?.tls),
      )
      return { nodeId, client: directClient(socket, clock) }
    } catch (error) {
      throw new KafkaError(ErrorCode.BROKER_NOT_AVAILABLE, (error as Error).message)
    } finally {
      timer.cancel()
    }
  }

  close(): void {
    this.#isClosed = true
    this.#connected?.close()
  }

  async #connect(): Promise<void> {
    try {
      const connected = await ClusterClient.connect(this.upstream, this.options)
      if (this.#isClosed) connected.close()
      else this.#connected = connected
      if (this.#hasFailed) this.logger?.info({}, 'Connected to the upstream brokers')
    } catch (error) {
      const { message: reason } = error as Error
      if (this.#isClosed) return
      if (reason !== this.#reason) {
        this.logger?.warn({ reason }, 'Console cannot reach the upstream brokers; retrying')
      }
      this.#reason = reason
      this.#hasFailed = true
      systemClock.after(RETRY_MS, () => {
        if (!this.#isClosed) void this.#connect()
      })
    }
  }
}
