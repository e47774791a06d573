import type { Logger } from '../../../env/logger.ts'
import { configTexts } from '../../admin/config-texts.ts'
import type { BrokerSecurity } from '../nodes/security/broker-security.ts'
import { producerIdDefaults } from '../options/producer-ids.ts'
import { type ProfileName, profileProperties } from '../options/profiles.ts'

/** Node id of the first controller. Broker ids start at 0. */
export const FIRST_CONTROLLER = 3000
const INTER_BROKER_PORT = 9094
const CONTROLLER_PORT = 9093
/** Name of the inter-broker listener. */
export const INTER_BROKER_LISTENER = 'INTERNAL'
export const CONTROLLER_LISTENER = 'CONTROLLER'
const MAX_REPLICAS = 3

/** Shorter timeouts for nodes that share one process. */
const TEST_PROFILE: Readonly<Record<string, string>> = {
  // Fence an unresponsive broker after one second instead of nine.
  'broker.heartbeat.interval.ms': '100',
  'broker.session.timeout.ms': '1000',
  'replica.lag.time.max.ms': '1000',
  'replica.fetch.backoff.ms': '50',
  'controller.quorum.election.timeout.ms': '100',
  'controller.quorum.election.backoff.max.ms': '100',
  'controller.quorum.fetch.timeout.ms': '500',
  'controller.quorum.request.timeout.ms': '500',
}

/** The `host:port` at which other nodes reach a node, by node id. */
export interface NodeAddresses {
  readonly inner: (nodeId: number, clientPorts: readonly number[]) => string
  readonly controller: (nodeId: number) => string
}

/** A second plaintext listener for clients. Only the first broker uses `port`; the others select free ports. */
export interface ExtraListener {
  readonly name: string
  readonly port: number
}

export interface ClusterSettingsOptions {
  readonly brokers: number
  readonly controllers: number
  readonly profile: ProfileName
  /** Port of the first broker; 0 selects free ports. */
  readonly port: number
  /** The port of each broker, in place of `port`. */
  readonly ports?: readonly number[] | undefined
  readonly extraListener?: ExtraListener | undefined
  /** Indexed by node id. */
  readonly racks: readonly string[]
  /** The user's settings, applied to all nodes. */
  readonly config: Readonly<Record<string, string>>
  readonly security: Pick<BrokerSecurity, 'settings' | 'protocol'>
  /** Default: addresses on the in-memory network. */
  readonly addresses?: NodeAddresses
}

/** Returns a node's host name on the in-memory network. */
export const machineOf = (nodeId: number): string =>
  nodeId < FIRST_CONTROLLER ? `broker-${nodeId}` : `controller-${nodeId}`

const IN_MEMORY_ADDRESSES: NodeAddresses = {
  inner: (nodeId, clientPorts) => {
    // A node's listeners need distinct ports, even on different networks.
    let port = INTER_BROKER_PORT
    while (clientPorts.includes(port)) port++
    return `${machineOf(nodeId)}:${port}`
  },
  controller: (nodeId) => `${machineOf(nodeId)}:${CONTROLLER_PORT}`,
}

/** Returns `count` consecutive node ids. */
export const idsFrom = (first: number, count: number): number[] =>
  Array.from({ length: count }, (_, index) => first + index)

/** Builds each node's `server.properties`. */
export class ClusterSettings {
  readonly #common: ReadonlyMap<string, string>
  readonly #addresses: NodeAddresses
  private readonly options: ClusterSettingsOptions

  constructor(options: ClusterSettingsOptions) {
    this.options = options
    const {
      brokers,
      controllers,
      profile,
      config,
      security,
      addresses = IN_MEMORY_ADDRESSES,
    } = options
    this.#addresses = addresses
    const replicas = `${Math.min(brokers, MAX_REPLICAS)}`
    const minIsr = `${Math.min(brokers, MAX_REPLICAS - 1)}`
    const voters = idsFrom(FIRST_CONTROLLER, controllers).map(
      (id) => `${id}@${addresses.controller(id)}`,
    )
    const extra = options.extraListener ? `,${options.extraListener.name}:PLAINTEXT` : ''
    // A separate process can stall by itself on a busy machine, and would then be fenced.
    const hasShortTimeouts = profile !== 'kafka' && addresses === IN_MEMORY_ADDRESSES
    this.#common = new Map([
      ['default.replication.factor', replicas],
      ['offsets.topic.replication.factor', replicas],
      ['transaction.state.log.replication.factor', replicas],
      ['transaction.state.log.min.isr', minIsr],
      ['share.coordinator.state.topic.replication.factor', replicas],
      ['share.coordinator.state.topic.min.isr', minIsr],
      ...(hasShortTimeouts ? Object.entries(TEST_PROFILE) : []),
      ...producerIdDefaults(...(options.ports ?? [options.port])),
      ...profileProperties(profile),
      ...security.settings,
      ...configTexts(config),
      ['controller.quorum.voters', voters.join()],
      ['controller.listener.names', CONTROLLER_LISTENER],
      [
        'listener.security.protocol.map',
        `${security.protocol}:${security.protocol},${INTER_BROKER_LISTENER}:PLAINTEXT,${CONTROLLER_LISTENER}:PLAINTEXT${extra}`,
      ],
    ])
  }

  /** Warns about the user's settings that the cluster replaces with its own values. */
  reportOverridden(logger: Logger): void {
    const effective = this.broker(0, '')
    const configs = [...configTexts(this.options.config)]
      .filter(([name, value]) => name === 'log.dir' || effective.get(name) !== value)
      .map(([name]) => name)
    if (configs.length === 0) return
    logger.warn(
      { configs },
      `Ignoring settings that the cluster assigns to each node: ${configs.join(', ')}`,
    )
  }

  broker(nodeId: number, logDir: string): Map<string, string> {
    const { port, ports, security, racks, extraListener: extra } = this.options
    const second = extra ? `,${extra.name}://localhost:${nodeId === 0 ? extra.port : 0}` : ''
    const rack = racks[nodeId]
    const clientPort = ports?.[nodeId] ?? (port === 0 ? 0 : port + nodeId)
    const outer = `${security.protocol}://localhost:${clientPort}`
    const inner = this.#addresses.inner(nodeId, [clientPort, extra?.port ?? 0])
    return new Map([
      ...this.#common,
      ['process.roles', 'broker'],
      ['node.id', `${nodeId}`],
      ['listeners', `${outer}${second},${INTER_BROKER_LISTENER}://${inner}`],
      ['inter.broker.listener.name', INTER_BROKER_LISTENER],
      ['log.dirs', logDir.replaceAll(',', '%2C')],
      ...(rack === undefined ? [] : ([['broker.rack', rack]] as const)),
    ])
  }

  controller(nodeId: number, logDir: string): Map<string, string> {
    return new Map([
      ...this.#common,
      ['process.roles', 'controller'],
      ['node.id', `${nodeId}`],
      ['listeners', `${CONTROLLER_LISTENER}://${this.#addresses.controller(nodeId)}`],
      ['log.dirs', logDir.replaceAll(',', '%2C')],
    ])
  }
}
