import type { Logger } from '../../../env/logger.ts'
import type { HttpHandler, HttpLimits, HttpListener } from '../../../env/net/http.ts'
import { NetworkError } from '../../../env/net/network.ts'
import { systemHttp } from '../../../env/net/node-http.ts'
import { systemRandom } from '../../../env/random.ts'
import type { BrokerServer } from '../../../node/broker-server.ts'
import type { ListenerSecurity } from '../../../node/listener-security.ts'
import type { LazyRegistry } from '../lazy-registry.ts'
import type { Around, RegistryObserver } from './registry-handler.ts'

/** Records in `_schemas` are limited to 1 MiB, but schemas are stored without whitespace. */
const MAX_BODY_BYTES = 2 * 1024 * 1024

const LIMITS: HttpLimits = {
  maxBodyBytes: MAX_BODY_BYTES,
  maxHeldBytes: 64 * 1024 * 1024,
  maxRequests: 1024,
  maxConnections: 1024,
  requestTimeoutMs: 30_000,
}

/** The peers that can use a registry. */
export interface RegistryReach {
  /** Listens on all interfaces, as needed in a container, where loopback is unreachable from outside. */
  readonly bindsAllInterfaces?: boolean | undefined
  /** Tests a peer's address (default: any that can connect). */
  readonly admits?: ((host: string) => boolean) | undefined
}

export interface RegistryServerOptions extends RegistryReach {
  /** 0 selects a free port. */
  readonly port: number
  /** The registry to serve. It is closed with the server. */
  readonly registry: LazyRegistry
  /** Returns the broker whose authentication and certificate apply. Called on each use. */
  readonly server: () => BrokerServer
  readonly logger: Logger
}

/** The HTTP server of the schema registry. Until the first request, it only holds its port. */
export class RegistryServer {
  /** Wraps each later request. Used for faults, the journal, and holding requests during a reset. */
  around: Around | undefined
  /** Receives the outcome of each later request. */
  observer: RegistryObserver | undefined
  #listener: HttpListener | undefined
  #isSecure = false
  private readonly options: RegistryServerOptions

  private constructor(options: RegistryServerOptions) {
    this.options = options
  }

  /** @throws Error with a message for the user */
  static async open(options: RegistryServerOptions): Promise<RegistryServer> {
    const server = new RegistryServer(options)
    await server.#open()
    return server
  }

  /** `http://127.0.0.1:8081` */
  get url(): string {
    const { host, port } = this.#listener!.address
    // Certificates are issued for host names rather than addresses.
    if (this.#isSecure) return `https://localhost:${port}`
    return `http://${this.options.bindsAllInterfaces ? 'localhost' : host}:${port}`
  }

  get #security(): ListenerSecurity {
    return this.options.server().security.strictestListener
  }

  /** Aborts in-flight requests and closes all connections. */
  async close(): Promise<void> {
    await this.#listener?.close()
    await this.options.registry.close()
  }

  async #open(): Promise<void> {
    const { port, bindsAllInterfaces = false, admits } = this.options
    const { tls } = this.#security
    this.#isSecure = tls !== undefined
    // The broker may have a different certificate after a restart.
    const current = tls && {
      clientAuth: tls.clientAuth,
      context: () => this.#security.tls!.context(),
    }
    try {
      this.#listener = await systemHttp.listen(
        { port, bindsAllInterfaces, admits, tls: current },
        () => this.#handler(),
        LIMITS,
      )
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error
      const reason = error.code === 'EADDRINUSE' ? `port ${port} is in use` : error.message
      throw new Error(`cannot start the schema registry: ${reason}`, { cause: error })
    }
  }

  async #handler(): Promise<HttpHandler> {
    const { server, logger } = this.options
    try {
      const [{ RegistryHandler }, { RegistryAccess }] = await Promise.all([
        import('./registry-handler.ts'),
        import('./access.ts'),
      ])
      return new RegistryHandler({
        registry: await this.options.registry.get(),
        clusterId: () => server().clusterId,
        around: () => this.around,
        observer: () => this.observer,
        access: new RegistryAccess(server, systemRandom),
        logger,
      })
    } catch (error) {
      logger.error({ err: error }, 'Failed to load the schema registry')
      throw error
    }
  }
}
