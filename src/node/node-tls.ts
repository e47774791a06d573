import type { DynamicBrokerConfig } from '../broker/config/dynamic-broker-config.ts'
import type { Logger } from '../env/logger.ts'
import type { ClientAuth } from '../env/net/tls.ts'
import type { Clock } from '../env/time/clock.ts'
import type { BrokerConfig } from '../metadata/config/broker-config.ts'
import { ConfigException } from '../metadata/config/config-exception.ts'
import { listenerConfig } from '../metadata/config/listener-config.ts'
import type { ListenerTls } from '../security/tls/listener-tls.ts'

export interface NodeTlsOptions {
  readonly config: DynamicBrokerConfig
  /** The logical clock, against which certificate validity is checked. */
  readonly clock: Clock
  readonly logger: Logger
}

/** The TLS configuration of a node's own listeners and of its connections to other nodes. */
export class NodeTls {
  private readonly options: NodeTlsOptions
  private readonly listeners: ReadonlyMap<string, ListenerTls>

  private constructor(options: NodeTlsOptions, listeners: ReadonlyMap<string, ListenerTls>) {
    this.options = options
    this.listeners = listeners
    options.config.checks.push((next) => this.#prepare(next))
  }

  /**
   * Loads the configured keys and certificates.
   *
   * @returns undefined for a node without TLS
   * @throws ConfigException
   */
  static async open(options: NodeTlsOptions): Promise<NodeTls | undefined> {
    const { current } = options.config
    const names = [...current.securityProtocols]
      .filter(([name, protocol]) => protocol.endsWith('SSL') && isUsed(current, name))
      .map(([name]) => name)
    if (names.length === 0) return undefined
    const { ListenerTls } = await import('../security/tls/listener-tls.ts')
    const listeners = names.map((listener) => {
      const tls = new ListenerTls(listenerConfig(current, listener), {
        listener,
        clientAuth: clientAuthOf(current, listener),
        isBound: current.listeners.some(({ name }) => name === listener),
        isInterBroker: current.hasRole('broker') && listener === current.interBrokerListenerName,
        logger: options.logger,
        now: () => options.clock.now(),
      })
      return [listener, tls] as const
    })
    return new NodeTls(options, new Map(listeners))
  }

  of(listener: string): ListenerTls | undefined {
    return this.listeners.get(listener)
  }

  /** Reloads the configuration and the files that it names. If they are invalid, the old certificates stay in use. */
  update(): void {
    const { config, logger } = this.options
    try {
      for (const apply of this.#prepare(config.current)) apply()
    } catch (error) {
      if (!(error instanceof ConfigException)) throw error
      logger.error(
        { reason: error.message },
        'Failed to reload the TLS certificates; keeping the previous ones',
      )
    }
  }

  #prepare(config: BrokerConfig): (() => void)[] {
    return [...this.listeners].map(([name, tls]) => tls.prepare(listenerConfig(config, name)))
  }
}

function isUsed(config: BrokerConfig, listener: string): boolean {
  const controllers = config.get('controller.listener.names')
  return (
    config.listeners.some(({ name }) => name === listener) ||
    controllers.some((name) => name.toUpperCase() === listener)
  )
}

/** As in Kafka, `ssl.client.auth` applies to a SASL_SSL listener only when it has the listener's prefix. */
function clientAuthOf(config: BrokerConfig, listener: string): ClientAuth {
  const isSasl = config.securityProtocols.get(listener) === 'SASL_SSL'
  const prefixed = `listener.name.${listener.toLowerCase()}.ssl.client.auth`
  if (isSasl && !config.originals.has(prefixed)) return 'none'
  return listenerConfig(config, listener).get('ssl.client.auth') as ClientAuth
}
