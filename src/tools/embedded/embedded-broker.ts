import { addressText, parseAddress } from '../../env/net/address-text.ts'
import type { Endpoint } from '../../metadata/cluster.ts'
import { registrySettings } from '../../metadata/config/schema-validation.ts'
import { configTexts } from '../admin/config-texts.ts'
import { IsolatedBrokers, isolatedOptions } from './api/isolated-brokers.ts'
import type { RunningBroker } from './api/running-broker.ts'
import type { ConsoleLoader, ControlContext } from './control/context.ts'
import { EmbeddedKafka, type Placement, seedsOf } from './embedded-kafka.ts'
import type { BrokerNode } from './nodes/broker-node.ts'
import { BrokerParts, type CliNodeOptions, memoryNodeOptions } from './nodes/broker-parts.ts'
import { BrokerSecurity } from './nodes/security/broker-security.ts'
import { checkOptions } from './options/check-options.ts'
import { scratchOptions } from './options/scratch-options.ts'
import type { BrokerOptions } from './options/start-options.ts'
import { withDefaultLogger } from './options/user-logger.ts'
import { withCloneRegistry } from './seed/loaded-seed.ts'
import { loadSeed } from './seed/seed-file.ts'

const LOCALHOST = 'localhost'
const LOOPBACK = '127.0.0.1'

/** A standalone in-process broker. */
export class EmbeddedBroker extends EmbeddedKafka implements RunningBroker {
  readonly nodeId: number
  readonly isolated = new IsolatedBrokers<EmbeddedBroker>(() => this.#startCopy())
  readonly #host: string
  readonly #port: number

  /**
   * Starts a broker. Resolves when clients can connect.
   * @param setting the node configuration from the CLI
   * @throws Error with a user-facing message if a port is in use, a value is invalid, or the directory
   *   belongs to another broker
   */
  static async start(
    given: BrokerOptions,
    loadConsole: ConsoleLoader,
    setting?: CliNodeOptions,
    placement?: Placement,
  ): Promise<EmbeddedBroker> {
    checkOptions(given)
    const seeds = await Promise.all(seedsOf(given).map(loadSeed))
    // The command has chosen the registry's port itself.
    const options = withDefaultLogger(setting ? given : withCloneRegistry(given, seeds))
    if (setting?.declaredTopics) seeds.unshift(setting.declaredTopics)
    const security = (setting ?? placement)?.security ?? (await BrokerSecurity.create(options))
    const parts = BrokerParts.create(options, setting, security)
    parts.instruments.begin(options, setting)
    if (seeds.length > 0) parts.node.holdClients()
    await parts.start()
    await setting?.prepare?.(parts.running).catch(async (error: unknown) => {
      await parts.stop()
      throw error
    })
    const broker = new EmbeddedBroker(options, parts, loadConsole, setting)
    try {
      await broker.begin(seeds)
      if (setting === undefined) broker.startCleanup()
      await broker.addFaults(setting?.faults)
      parts.node.admitClients()
      await broker.openRegistry(options, {
        bindsAllInterfaces: setting?.registryBindsAllInterfaces,
        admits: setting?.registryAdmits,
      })
      await broker.openControl(options, loadConsole, setting?.bindsAllInterfaces)
      return broker
    } catch (error) {
      await broker.close()
      throw error
    }
  }
  private readonly options: BrokerOptions
  readonly parts: BrokerParts
  private readonly loadConsole: ConsoleLoader
  private readonly setting: CliNodeOptions | undefined

  /** @param parts must be running */
  constructor(
    options: BrokerOptions,
    parts: BrokerParts,
    loadConsole: ConsoleLoader,
    setting?: CliNodeOptions,
  ) {
    super(options, parts)
    this.options = options
    this.parts = parts
    this.loadConsole = loadConsole
    this.setting = setting
    const { server } = parts.running
    const { host, port } = server.endpoints[0]!
    this.nodeId = server.nodeId
    // `localhost` also works over ::1, but an IP address needs no DNS lookup.
    this.#host = host === LOCALHOST ? LOOPBACK : host
    this.#port = port
    const { protocol } = parts.security
    const [listener] = server.services.config.current.brokerListeners
    if (listener?.securityProtocol !== protocol) {
      this.isolated.refusal =
        'it would not inherit the security of custom listeners. Use --tls and --user instead'
    }
  }

  async #startCopy(): Promise<EmbeddedBroker> {
    const { loadConsole, setting } = this
    const options = isolatedOptions(
      { ...this.options, controlToken: this.controlToken, ...this.registryOption },
      setting?.properties,
    )
    const copy = await EmbeddedBroker.start(options, loadConsole, {
      ...memoryNodeOptions(options, this.parts.security.copy()),
      initialUsers: setting?.initialUsers,
      isForTests: true,
    })
    await copy.beginAsCopyOf(this, setting?.faults)
    return copy
  }

  protected async startScratch(settings: readonly [string, string][]): Promise<EmbeddedBroker> {
    const { asVersion, config } = this.options
    const own = this.setting?.properties ?? configTexts(config)
    const registry = registrySettings(this.registry !== undefined)
    const { config: given, ...options } = scratchOptions(asVersion, [
      ...registry,
      ...own,
      ...settings,
    ])
    const security = await BrokerSecurity.create(options)
    const node = memoryNodeOptions({ ...options, config: given, profile: this.profile }, security)
    return EmbeddedBroker.start(options, this.loadConsole, node)
  }

  /** The client listeners. */
  get endpoints(): readonly Endpoint[] {
    return this.parts.running.server.endpoints
  }

  get bootstrapServers(): string {
    const { fixed } = this.parts.node.address
    return addressText(fixed ?? { host: this.#host, port: this.#port })
  }

  protected get controls(): Pick<ControlContext, 'advertise'> {
    return { advertise: (address) => this.advertise(address) }
  }

  protected async endOutages(nodes: readonly BrokerNode[]): Promise<void> {
    if (nodes.some(({ isRunning }) => !isRunning)) await this.parts.start()
  }

  protected describeOutages(): readonly string[] {
    return this.parts.node.isRunning ? [] : [`Broker ${this.nodeId} is stopped`]
  }

  stop(): Promise<void> {
    return this.afterRestart(() => this.parts.stop())
  }

  start(): Promise<void> {
    return this.afterRestart(async () => {
      if (!this.parts.node.isRunning) await this.parts.start()
    })
  }

  advertise(address: string | null): void {
    this.parts.node.address.fixed = address === null ? undefined : parseAddress(address)
  }
}
