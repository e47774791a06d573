import { ALL_DIRECTORIES, validateBrokerConfig } from './broker-config-rules.ts'
import { brokerConfigs, samsaConfigs } from './broker-configs.ts'
import { Config } from './config.ts'
import { ConfigException } from './config-exception.ts'
import { withDefaultsOfRules } from './confluent-cloud-defaults.ts'
import {
  type Listener,
  parseListeners,
  parseProtocolMap,
  parseSecurityProtocol,
  type SecurityProtocolName,
} from './listeners.ts'
import { type OldRelease, oldRelease } from './release-configs.ts'
import { schemaValidationConfigs } from './schema-validation.ts'
import { topicConfigs } from './topic-configs.ts'
import { unknownNames } from './unknown-names.ts'

/** Addresses that bind all interfaces. */
export const WILDCARDS: readonly (string | null)[] = ['0.0.0.0', '::']
const MINUTE_MS = 60_000
const HOUR_MS = 60 * MINUTE_MS

export const isLoopback = (host: string | null): boolean =>
  host !== null && /^(localhost|127\..*|::1)$/i.test(host)

/** `node.id` and `broker.id` are synonyms (`AbstractKafkaConfig.populateSynonyms`). */
function withSynonyms(properties: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const filled = new Map(properties)
  const nodeId = properties.get('node.id') ?? properties.get('broker.id')
  if (nodeId === undefined) return filled
  if (!properties.has('node.id')) filled.set('node.id', nodeId)
  if (!properties.has('broker.id')) filled.set('broker.id', nodeId)
  return filled
}

/** A node's configuration: all Kafka settings and the values derived from them. */
export class BrokerConfig extends Config<typeof brokerConfigs> {
  /** Settings that Kafka does not have. */
  readonly own: Config<typeof samsaConfigs>
  /** Undefined unless the node acts as a release before Apache Kafka 4. */
  readonly oldRelease: OldRelease | undefined
  /** The definitions of the topic configs. */
  readonly topicTable: typeof topicConfigs & typeof schemaValidationConfigs

  /** @throws ConfigException for the first invalid or conflicting value */
  constructor(properties: ReadonlyMap<string, string>) {
    const own = new Config(samsaConfigs, properties)
    const release = oldRelease(own.get('samsa.kafka.release'))
    const rules = own.get('samsa.topic.rules')
    const table = withDefaultsOfRules(release?.brokerConfigs ?? brokerConfigs, rules)
    super(table, withSynonyms(properties))
    this.own = own
    this.oldRelease = release
    this.topicTable = {
      ...withDefaultsOfRules(release?.topicConfigs ?? topicConfigs, rules),
      ...schemaValidationConfigs,
    }
    validateBrokerConfig(this)
  }

  /** Whether to serve the API versions that Kafka 3.9 had and 4.0 removed. */
  get servesLegacyVersions(): boolean {
    const name = 'samsa.legacy.api.versions.enable'
    return this.originals.has(name) ? this.own.get(name) : this.oldRelease !== undefined
  }

  /** Path of the JAAS file, used by listeners that have no `sasl.jaas.config`. */
  get jaasFile(): string | null {
    return this.own.get('java.security.auth.login.config')
  }

  override unknownNames(): string[] {
    return unknownNames(super.unknownNames())
  }

  get nodeId(): number {
    return this.get('node.id')
  }

  hasRole(role: 'broker' | 'controller'): boolean {
    return this.get('process.roles').includes(role)
  }

  /** The log directories, from `log.dirs` or else `log.dir`. */
  get logDirs(): readonly string[] {
    return this.get('log.dirs') ?? this.get('log.dir')
  }

  /** Returns whether a log directory is excluded from receiving new partitions (KIP-1066). */
  isCordoned(path: string): boolean {
    const cordoned = this.get('cordoned.log.dirs') ?? []
    return cordoned[0] === ALL_DIRECTORIES || cordoned.includes(path)
  }

  /** Security protocol by listener name. Controller listeners need no entry if all listeners are PLAINTEXT. */
  get securityProtocols(): ReadonlyMap<string, SecurityProtocolName> {
    const name = 'listener.security.protocol.map'
    const map = parseProtocolMap(this.get(name), name)
    if (this.originals.has(name)) return map
    const secured = /^(SSL|SASL_SSL|SASL_PLAINTEXT)$/
    const controllers = this.get('controller.listener.names')
    const schemes = this.get('listeners').map((text) => text.slice(0, text.indexOf(':')))
    if ([...controllers, ...schemes].some((listener) => secured.test(listener))) return map
    for (const listener of controllers) map.set(listener.toUpperCase(), 'PLAINTEXT')
    return map
  }

  get listeners(): readonly Listener[] {
    return parseListeners(this.get('listeners'), this.securityProtocols, true)
  }

  isControllerListener(listener: Listener): boolean {
    return this.get('controller.listener.names').includes(listener.name)
  }

  /** The listeners for clients and other brokers. */
  get brokerListeners(): readonly Listener[] {
    return this.listeners.filter((listener) => !this.isControllerListener(listener))
  }

  get controllerListeners(): readonly Listener[] {
    return this.listeners.filter((listener) => this.isControllerListener(listener))
  }

  /** The advertised listeners, before port 0 and missing hosts are resolved. */
  get advertisedBrokerListeners(): readonly Listener[] {
    return this.#advertised().filter((listener) => !this.isControllerListener(listener))
  }

  get advertisedControllerListeners(): readonly Listener[] {
    const advertised = this.get('advertised.listeners') === null ? [] : this.#advertised()
    // Other nodes cannot connect to a wildcard address, so advertise the host name instead, as Kafka does.
    const opened = this.listeners.map((listener) =>
      WILDCARDS.includes(listener.host) ? { ...listener, host: null } : listener,
    )
    const listeners = [...advertised, ...opened]
    return this.get('controller.listener.names').flatMap(
      (name) => listeners.find((listener) => listener.name === name.toUpperCase()) ?? [],
    )
  }

  #advertised(): readonly Listener[] {
    const advertised = this.get('advertised.listeners')
    if (advertised === null) return this.listeners
    return parseListeners(advertised, this.securityProtocols, false)
  }

  get interBrokerListenerName(): string {
    const name = this.get('inter.broker.listener.name')
    const protocolConfig = 'security.inter.broker.protocol'
    if (name === null) return parseSecurityProtocol(this.get(protocolConfig), protocolConfig)
    if (this.originals.has(protocolConfig)) {
      throw new ConfigException(
        `Only one of inter.broker.listener.name and ${protocolConfig} should be set.`,
      )
    }
    const listener = name.toUpperCase()
    if (this.securityProtocols.has(listener)) return listener
    throw new ConfigException(
      `Listener with name ${listener} defined in inter.broker.listener.name not found in listener.security.protocol.map.`,
    )
  }

  /** Voters of a static quorum; empty for a dynamic one. */
  get quorumVoters(): readonly { id: number; host: string; port: number }[] {
    return this.get('controller.quorum.voters').map((voter) => {
      const [, id, host, port] = /^(\d+)@(.+):(\d+)$/.exec(voter)!
      return { id: Number(id), host: host!, port: Number(port) }
    })
  }

  /** Whether this node is a controller and the configuration names no other controller. */
  get isOnlyVoter(): boolean {
    if (!this.hasRole('controller')) return false
    const { length } = this.quorumVoters
    return length > 0 ? length === 1 : this.#isOwnBootstrapServer()
  }

  /** Returns whether `controller.quorum.bootstrap.servers` can only refer to this node. */
  #isOwnBootstrapServer(): boolean {
    const servers = this.get('controller.quorum.bootstrap.servers')
    const [own] = this.advertisedControllerListeners
    if (servers.length !== 1 || own === undefined) return false
    const [, host = '', port] = /^\[?([^\]]+)\]?:(\d+)$/.exec(servers[0]!) ?? []
    if (Number(port) !== own.port) return false
    if (host === own.host || (isLoopback(host) && isLoopback(own.host))) return true
    // A node that binds all interfaces can be reachable under names it does not know, as in containers.
    const isUnsure = own.host === null || isLoopback(own.host) || isLoopback(host)
    return isUnsure && !this.get('controller.quorum.auto.join.enable')
  }

  /** The retention time from `log.retention.ms`, `.minutes` or `.hours`; -1 for unlimited. */
  get logRetentionMs(): number {
    const minutes = this.get('log.retention.minutes')
    const ms =
      this.get('log.retention.ms') ??
      (minutes === null ? this.get('log.retention.hours') * HOUR_MS : minutes * MINUTE_MS)
    return ms < 0 ? -1 : ms
  }

  get logRollMs(): number {
    return this.get('log.roll.ms') ?? this.get('log.roll.hours') * HOUR_MS
  }

  get logRollJitterMs(): number {
    return this.get('log.roll.jitter.ms') ?? this.get('log.roll.jitter.hours') * HOUR_MS
  }
}
