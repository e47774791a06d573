import type { DynamicBrokerConfig } from '../broker/config/dynamic-broker-config.ts'
import type { ClientLogin, ClientSecurity } from '../client/authentication.ts'
import type { SecureContext } from '../env/net/tls.ts'
import type { BrokerConfig } from '../metadata/config/broker-config.ts'
import type { ServerTls } from '../network/authentication.ts'
import { THIS_NODE } from '../security/authorizer.ts'
import type { SaslServer } from '../security/sasl/sasl-server.ts'
import {
  nodeLogin,
  reportUnusedIamUsers,
  type SaslEnvironment,
  saslServer,
} from '../security/sasl/server-config.ts'
import { ConnectFailureLog } from './connect-failure-log.ts'
import { NodeTls } from './node-tls.ts'

/** How a listener authenticates its clients. Empty for a PLAINTEXT listener. */
export interface ListenerSecurity {
  readonly tls?: ServerTls
  readonly sasl?: SaslServer
  /** The principal of clients that neither TLS nor SASL identifies (default: `User:ANONYMOUS`). */
  readonly principal?: string
}

export interface SecurityEnvironment extends SaslEnvironment {
  /** Called for each TLS connection. A returned context replaces the configured certificate. */
  readonly certificateOverride?: (() => SecureContext | undefined) | undefined
}

const UNAUTHENTICATED: ListenerSecurity = {}
/** For a listener that only the cluster's own nodes can reach. */
export const TRUSTED_LISTENER: ListenerSecurity = { principal: THIS_NODE }

/** The security settings of a node's listeners and of its connections to other nodes. */
export class NodeSecurity {
  readonly #listeners = new Map<string, ListenerSecurity>()
  readonly #connectFailures: ConnectFailureLog
  #tls: NodeTls | undefined
  #strictestListener: ListenerSecurity | undefined
  private readonly config: DynamicBrokerConfig
  private readonly environment: SecurityEnvironment

  constructor(config: DynamicBrokerConfig, environment: SecurityEnvironment) {
    this.config = config
    this.environment = environment
    this.#connectFailures = new ConnectFailureLog(environment)
  }

  /**
   * Loads keys and certificates. Must be called before clients connect.
   *
   * @throws ConfigException
   */
  async open(): Promise<void> {
    const { clocks, logger } = this.environment
    reportUnusedIamUsers(this.config.current, logger)
    this.#tls = await NodeTls.open({ config: this.config, clock: clocks.logical, logger })
  }

  /** Reloads the certificates after a configuration update, which may signal only that a file has changed. */
  update(): void {
    this.#tls?.update()
  }

  /** @param name the listener name, such as `PLAINTEXT` */
  listener(name: string): ListenerSecurity {
    let security = this.#listeners.get(name)
    if (security === undefined) {
      const { tls, ...others } = this.#listener(name)
      security = tls === undefined ? others : { ...others, tls: this.#withCertificateOverride(tls) }
      this.#listeners.set(name, security)
    }
    return security
  }

  /** The security of the strictest listener. HTTP endpoints use it, so that they offer no easier way in. */
  get strictestListener(): ListenerSecurity {
    this.#strictestListener ??= this.#listener(strictestListenerName(this.config.current))
    return this.#strictestListener
  }

  /** The client settings for `inter.broker.listener.name`; undefined for PLAINTEXT. */
  get brokerClient(): ClientSecurity | undefined {
    const { current } = this.config
    return this.#client(
      current.interBrokerListenerName,
      current.get('sasl.mechanism.inter.broker.protocol'),
    )
  }

  /** The client settings for the first of `controller.listener.names`; undefined for PLAINTEXT. */
  get controllerClient(): ClientSecurity | undefined {
    const { current } = this.config
    const [name] = current.get('controller.listener.names')
    if (name === undefined) return undefined
    return this.#client(name.toUpperCase(), current.get('sasl.mechanism.controller.protocol'))
  }

  #client(listener: string, mechanism: string): ClientSecurity | undefined {
    const { current } = this.config
    const tls = this.#tls?.of(listener)?.client
    const login = isSasl(current, listener) && this.#login(listener, mechanism)
    if (!tls && !login) return undefined
    const onRefused = this.#connectFailures.of(listener)
    return { ...(tls && { tls }), ...(login && { login }), onRefused }
  }

  #login(listener: string, mechanism: string): ClientLogin {
    return nodeLogin(this.config.current, listener, mechanism, this.environment)
  }

  #listener(name: string): ListenerSecurity {
    const { current } = this.config
    const tls = this.#tls?.of(name)
    if (!isSasl(current, name)) return tls === undefined ? UNAUTHENTICATED : { tls }
    return { ...(tls && { tls }), sasl: saslServer(current, name, this.environment) }
  }

  #withCertificateOverride(tls: ServerTls): ServerTls {
    const { certificateOverride } = this.environment
    if (certificateOverride === undefined) return tls
    return {
      clientAuth: tls.clientAuth,
      context: () => certificateOverride() ?? tls.context(),
      principalOf: (certificate) => tls.principalOf(certificate),
    }
  }
}

/** Ordered from least to most strict. */
const PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL']

function strictestListenerName({ brokerListeners }: BrokerConfig): string {
  const rank = ({ securityProtocol }: (typeof brokerListeners)[number]) =>
    PROTOCOLS.indexOf(securityProtocol)
  return brokerListeners.reduce((strictest, each) =>
    rank(each) > rank(strictest) ? each : strictest,
  ).name
}

const isSasl = ({ securityProtocols }: BrokerConfig, listener: string): boolean =>
  securityProtocols.get(listener)?.startsWith('SASL_') ?? false
