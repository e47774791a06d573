import { X509Certificate } from '../../env/keys.ts'
import type { Logger } from '../../env/logger.ts'
import type { ClientAuth, SecureContext, TlsClient } from '../../env/net/tls.ts'
import { ConfigException } from '../../metadata/config/config-exception.ts'
import type { ListenerConfig } from '../../metadata/config/listener-config.ts'
import type { ServerTls } from '../../network/authentication.ts'
import { ANONYMOUS } from '../../network/handler.ts'
import { userPrincipal } from '../../network/principal.ts'
import { trustProblem, validityProblem } from './certificate-path.ts'
import { requireCompatible } from './compatible-stores.ts'
import { type ConfiguredStores, configuredStores } from './configured-stores.ts'
import { subjectName } from './distinguished-name.ts'
import { PrincipalMapping } from './principal-mapping.ts'
import { secureContext, selectKeys, trustedBy } from './secure-context.ts'

export interface ListenerTlsOptions {
  /** The listener name, such as `SSL`. */
  readonly listener: string
  readonly clientAuth: ClientAuth
  /** Whether this node binds the listener, rather than only connecting to it on other nodes. */
  readonly isBound: boolean
  /** Whether this is the inter-broker listener, on which brokers must trust each other. */
  readonly isInterBroker: boolean
  readonly logger: Logger
  /** Returns the time in ms since the Unix epoch. */
  readonly now: () => number
}

/** The stores and TLS contexts built from a listener's configuration. */
interface TlsState {
  readonly stores: ConfiguredStores
  readonly server: SecureContext
  readonly client: SecureContext
}

/**
 * TLS for one listener and for this node's connections to the listeners of the same name, which share their
 * settings in Kafka. Certificates can be reloaded at runtime.
 */
export class ListenerTls implements ServerTls {
  readonly clientAuth: ClientAuth
  readonly client: TlsClient
  readonly #options: ListenerTlsOptions
  readonly #mapping: PrincipalMapping
  /** The startup configuration. As in Kafka, dynamic updates affect only the stores. */
  readonly #settings: ListenerConfig
  #current: TlsState

  /** @throws ConfigException */
  constructor(settings: ListenerConfig, options: ListenerTlsOptions) {
    this.clientAuth = options.clientAuth
    this.#options = options
    this.#settings = settings
    this.#mapping = new PrincipalMapping(settings.get('ssl.principal.mapping.rules'))
    this.#current = this.#load(settings)
    this.client = {
      context: () => this.#current.client,
      checksHost: settings.get('ssl.endpoint.identification.algorithm') !== '',
    }
    this.#warnOfCertificate()
  }

  readonly context = (): SecureContext => this.#current.server

  principalOf(certificate: Buffer | undefined): string {
    if (certificate === undefined) return ANONYMOUS
    return userPrincipal(this.#mapping.map(subjectName(certificate)))
  }

  /**
   * Reloads and validates the stores, whose files may have changed.
   * @returns a function that applies them to new connections
   * @throws ConfigException if the listener cannot use them
   */
  prepare(settings: ListenerConfig): () => void {
    const next = this.#load(settings, this.#current)
    return () => {
      this.#current = next
      this.#warnOfCertificate()
    }
  }

  #load(configured: ListenerConfig, previous?: TlsState): TlsState {
    const { listener, isInterBroker } = this.#options
    const settings = this.#settings
    try {
      const stores = configuredStores(configured)
      if (previous !== undefined) requireCompatible(settings, previous.stores, stores)
      if (isInterBroker) this.#requireTrusted(stores)
      const trusts = this.clientAuth !== 'none'
      return {
        stores,
        server: secureContext(settings, stores, { isClient: false, trusts }),
        client: secureContext(settings, stores, { isClient: true, trusts: true }),
      }
    } catch (error) {
      if (!(error instanceof ConfigException)) throw error
      throw new ConfigException(`Listener ${listener} cannot use TLS: ${error.message}`)
    }
  }

  #requireTrusted({ keyStore, trustStore }: ConfiguredStores): void {
    const [entry] = selectKeys(keyStore)
    const reason =
      entry === undefined
        ? 'there is no key in ssl.keystore.location'
        : trustProblem(entry.chain, trustStore && trustedBy(trustStore), this.#options.now())
    if (reason === undefined) return
    throw new ConfigException(`inter-broker connections would fail: ${reason}`)
  }

  /** As in Kafka, a listener starts even if no client can accept its certificate, so log the reason. */
  #warnOfCertificate(): void {
    const { listener, isBound, logger, now } = this.#options
    if (!isBound) return
    const [entry] = selectKeys(this.#current.stores.keyStore)
    const reason =
      entry === undefined
        ? 'no key or certificate is configured (ssl.keystore.location)'
        : validityProblem(new X509Certificate(entry.chain[0]!), now())
    if (reason !== undefined)
      logger.warn({ listener, reason }, 'Clients cannot connect to a TLS listener')
  }
}
