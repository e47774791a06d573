import { isDirectoryRemoved } from '../../env/disk/disk.ts'
import { addressText } from '../../env/net/address-text.ts'
import { registrySettings } from '../../metadata/config/schema-validation.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import type { Log } from '../../storage/log/log.ts'
import { configTexts } from '../admin/config-texts.ts'
import type { WaitOptions } from './api/expectations.ts'
import { IsolatedBrokers, isolatedOptions } from './api/isolated-brokers.ts'
import type { ClusterBroker, RunningCluster } from './api/running-cluster.ts'
import { WaitTimeoutError } from './checks/errors.ts'
import { ClusterParts } from './cluster/cluster-parts.ts'
import { type ExtraListener, machineOf } from './cluster/cluster-settings.ts'
import type { ConsoleLoader, ControlContext } from './control/context.ts'
import { EmbeddedKafka, type Placement, seedsOf } from './embedded-kafka.ts'
import type { FaultSpec } from './faults/fault-spec.ts'
import type { BrokerNode } from './nodes/broker-node.ts'
import { BrokerSecurity } from './nodes/security/broker-security.ts'
import { checkClusterOptions, checkIsolation, checkLink } from './options/check-options.ts'
import type { Isolation, LinkOptions } from './options/link-options.ts'
import { scratchOptions } from './options/scratch-options.ts'
import type { ClusterOptions } from './options/start-options.ts'
import { withDefaultLogger } from './options/user-logger.ts'
import { CleanupHold } from './seed/cleanup-hold.ts'
import { withCloneRegistry } from './seed/loaded-seed.ts'
import { loadSeed } from './seed/seed-file.ts'

/** Settings that only the CLI provides. */
export interface CliClusterOptions {
  /** Cluster id for new directories (default: random). */
  readonly clusterId?: string | undefined
  /** The port of each broker (default: consecutive ports). */
  readonly ports?: readonly number[] | undefined
  readonly extraListener?: ExtraListener
  /** Whether to start the journal and the metrics now, instead of at the first use of the control API. */
  readonly isForTests?: boolean | undefined
  readonly cleanupHold?: CleanupHold | undefined
  /** Faults to inject at startup. */
  readonly faults?: readonly FaultSpec[]
  /** Default: derived from the options. */
  readonly security?: BrokerSecurity
  /** Called when all brokers or all controllers have failed, unless an injected fault may be the cause. */
  readonly onFailure?: (error: Error) => void
}

/** An in-process cluster. */
export class EmbeddedCluster extends EmbeddedKafka implements RunningCluster {
  readonly brokers: ClusterBroker[]
  readonly isolated = new IsolatedBrokers<EmbeddedCluster>(() => this.#startCopy())
  #adding: Promise<unknown> = Promise.resolve()

  /**
   * Starts a cluster. Resolves when clients can connect.
   * @throws Error with a user-facing message
   */
  static async start(
    given: ClusterOptions,
    loadConsole: ConsoleLoader,
    setting?: CliClusterOptions,
    placement?: Placement,
  ): Promise<EmbeddedCluster> {
    checkClusterOptions(given)
    const seeds = await Promise.all(seedsOf(given).map(loadSeed))
    // The command has chosen the registry's port itself.
    const options = withDefaultLogger(setting ? given : withCloneRegistry(given, seeds))
    const security = (setting ?? placement)?.security ?? (await BrokerSecurity.create(options))
    const parts = new ClusterParts(
      options,
      security,
      setting?.clusterId,
      (setting ?? placement)?.ports,
      setting?.extraListener,
      setting === undefined && options.directory !== undefined
        ? new CleanupHold()
        : setting?.cleanupHold,
    )
    parts.instruments.begin(options, setting)
    if (seeds.length > 0) for (const node of parts.nodes) node.holdClients()
    let cluster: EmbeddedCluster | undefined
    parts.onFailure = (error) => {
      if (!cluster?.faults.active.length || isDirectoryRemoved(error)) setting?.onFailure?.(error)
    }
    try {
      await parts.start()
      cluster = new EmbeddedCluster(options, parts, loadConsole, setting)
      await cluster.begin(seeds)
      if (setting === undefined) cluster.startCleanup()
      await cluster.addFaults(setting?.faults)
      for (const node of parts.nodes) node.admitClients()
      await cluster.openRegistry(options)
      await cluster.openControl(options, loadConsole)
      return cluster
    } catch (error) {
      await (cluster?.close() ?? parts.stop())
      throw error
    }
  }
  private readonly options: ClusterOptions
  readonly parts: ClusterParts
  private readonly loadConsole: ConsoleLoader
  private readonly setting: CliClusterOptions | undefined

  private constructor(
    options: ClusterOptions,
    parts: ClusterParts,
    loadConsole: ConsoleLoader,
    setting: CliClusterOptions | undefined,
  ) {
    super(options, parts)
    this.options = options
    this.parts = parts
    this.loadConsole = loadConsole
    this.setting = setting
    this.brokers = parts.nodes.map((node) => new ClusterNode(node, parts))
  }

  async #startCopy(): Promise<EmbeddedCluster> {
    const security = this.parts.security.copy()
    const options = isolatedOptions({
      ...this.options,
      controlToken: this.controlToken,
      ...this.registryOption,
    })
    const copy = await EmbeddedCluster.start(options, this.loadConsole, {
      security,
      isForTests: true,
    })
    await copy.beginAsCopyOf(this, this.setting?.faults)
    return copy
  }

  protected startScratch(settings: readonly [string, string][]): Promise<EmbeddedCluster> {
    const { asVersion, config } = this.options
    const registry = registrySettings(this.registry !== undefined)
    const options = scratchOptions(asVersion, [...registry, ...configTexts(config), ...settings])
    const { profile, brokers } = this
    return EmbeddedCluster.start({ ...options, profile, brokers: brokers.length }, this.loadConsole)
  }

  protected get controls(): Pick<ControlContext, 'cluster' | 'clusterParts'> {
    return { cluster: this, clusterParts: this.parts }
  }

  get bootstrapServers(): string {
    return this.brokers.map(({ address }) => address).join()
  }

  /** Starts an empty broker with the next node id. Resolves when the other brokers advertise it. */
  addBroker(): Promise<ClusterBroker> {
    const added = this.#adding.then(async () => {
      await this.afterRestart(async () => {
        this.brokers.push(new ClusterNode(await this.parts.addNode(), this.parts))
        await this.parts.view.waitForMetadata()
      })
      return this.brokers.at(-1)!
    })
    this.#adding = added.catch(() => {})
    return added
  }

  /** Returns one broker's replica of a partition; undefined if it has none or is stopped. */
  logOf(nodeId: number, topic: string, partition = 0): Log | undefined {
    const node = this.parts.nodes[nodeId]
    return node?.isRunning ? node.running.log(topic, partition) : undefined
  }

  leaderOf(topic: string, partition = 0): ClusterBroker | undefined {
    const leader = this.metadata.topicsByName.get(topic)?.partitions.get(partition)?.leader ?? -1
    return this.parts.isReachable(leader) ? this.brokers[leader] : undefined
  }

  isolate(nodeId: number, ways: Isolation = 'both'): void {
    this.#requireNode(nodeId)
    checkIsolation(ways)
    this.parts.isolated.add(nodeId)
    this.parts.network.cut(machineOf(nodeId), { in: ways !== 'out', out: ways !== 'in' })
  }

  degrade(link: LinkOptions): void {
    checkLink(link)
    const { from, to, delayMs = 0, loss = 0 } = link
    for (const nodeId of [from, to]) if (nodeId !== undefined) this.#requireNode(nodeId)
    this.parts.network.degrade({ from, to, delayMs, loss })
  }

  heal(): void {
    this.parts.heal()
  }

  protected async endOutages(nodes: readonly BrokerNode[], isLastTest: boolean): Promise<void> {
    const { parts } = this
    parts.heal()
    for (const node of parts.nodes) parts.resume(node)
    await parts.startControllers()
    await Promise.all(parts.nodes.map((node) => node.settled()))
    await Promise.all(nodes.filter(({ isRunning }) => !isRunning).map((node) => node.start()))
    if (!parts.nodes.some(({ isRunning }) => isRunning)) return
    try {
      await this.waiting.until('the cluster to recover', {}, async () => {
        await parts.view.waitForMetadata()
        return { found: this.#hasRecovered() || undefined, saw: undefined, summary: '' }
      })
    } catch (error) {
      // The test may have caused this deliberately, with a replication throttle for example.
      if (!(error instanceof WaitTimeoutError)) throw error
      const warning = 'Some brokers are still fenced or out of sync after the faults ended'
      if (!isLastTest) parts.instruments.checks.warn(warning)
    }
    await parts.view.waitForMetadata()
  }

  /** Whether exactly the running brokers are unfenced, and their replicas are in sync. */
  #hasRecovered(): boolean {
    const { nodes } = this.parts
    const { brokers, topicsByName } = this.metadata
    const isStopped = (nodeId: number): boolean => !nodes[nodeId]?.isRunning
    const partitions = [...topicsByName.values()].flatMap((topic) => [...topic.partitions.values()])
    return (
      nodes.every(({ nodeId }) => (brokers.get(nodeId)?.fenced ?? true) === isStopped(nodeId)) &&
      partitions.every(({ leader, replicas, isr }) =>
        leader < 0
          ? replicas.some(isStopped)
          : replicas.every((id) => isStopped(id) || isr.includes(id)),
      )
    )
  }

  protected describeOutages(): readonly string[] {
    const { nodes, isolated, network } = this.parts
    const named = (nodeId?: number): string =>
      nodeId === undefined ? 'any node' : `node ${nodeId}`
    return [
      ...this.brokers
        .filter(({ state }) => state !== 'running')
        .map(
          ({ nodeId, state }) =>
            `Broker ${nodeId} ${nodes[nodeId]!.isKilled ? 'was killed' : `is ${state}`}`,
        ),
      ...[...isolated].map((nodeId) => `Node ${nodeId} is isolated`),
      ...network.degraded.map(
        ({ from, to, delayMs, loss }) =>
          `Traffic from ${named(from)} to ${named(to)} is degraded: delay ${delayMs} ms, loss ${loss}`,
      ),
    ]
  }

  async waitForInSync(topic?: string, options: WaitOptions = {}): Promise<void> {
    this.waiting.checkOptions('waitForInSync', options)
    const isCommitted = this.#committedCheck()
    await this.waiting.until(
      `all replicas of ${topic ?? 'all topics'} to be in sync`,
      options,
      async () => {
        const topics = [...this.metadata.topicsByName.values()].filter(
          ({ name }) => topic === undefined || name === topic,
        )
        const behind = topics.flatMap(({ name, partitions }) =>
          [...partitions]
            .filter(([partition, { isr, replicas }]) => {
              return isr.length < replicas.length || !isCommitted(name, partition)
            })
            .map(([partition, { isr, replicas }]) => `${name}-${partition}: ${isr} of ${replicas}`),
        )
        const exists = topics.length > 0 || topic === undefined
        const found = exists && behind.length === 0 ? true : undefined
        return {
          found,
          saw: behind,
          summary: exists ? behind.join('; ') : 'the topic does not exist',
        }
      },
    )
    await this.parts.view.waitForMetadata()
  }

  #requireNode(nodeId: number): void {
    if (!this.parts.hasNode(nodeId)) throw new TypeError(`Node ${nodeId} does not exist`)
  }

  /** Returns a test of whether a partition has committed everything that its leader had at the first call. */
  #committedCheck(): (topic: string, partition: number) => boolean {
    const ends = new Map<Log, number>()
    return (topic, partition) => {
      const log = this.parts.view.log(topic, partition)
      // An unused partition with one replica has no log yet.
      if (log === undefined) return this.leaderOf(topic, partition) !== undefined
      const end = ends.getOrInsert(log, log.logEndOffset)
      return log.highWatermark >= end
    }
  }

  async waitForLeader(
    topic: string,
    partition = 0,
    options: WaitOptions & { readonly not?: number } = {},
  ): Promise<ClusterBroker> {
    this.waiting.checkOptions('waitForLeader', options, { not: true })
    const { not } = options
    const what = `a leader of ${topic}-${partition}${not === undefined ? '' : ` other than broker ${not}`}`
    const broker = await this.waiting.until(what, options, async () => {
      if (!this.metadata.topicsByName.get(topic)?.partitions.has(partition)) {
        return { found: undefined, saw: undefined, summary: 'none: the partition does not exist' }
      }
      const leader = this.leaderOf(topic, partition)
      const found = leader?.nodeId === not ? undefined : leader
      return {
        found,
        saw: leader?.nodeId,
        summary: leader === undefined ? 'none' : `${leader.nodeId}`,
      }
    })
    // The broker that was queried may have learned of the election before the leader did.
    await this.parts.view.waitForMetadata()
    return broker
  }
}

class ClusterNode implements ClusterBroker {
  readonly nodeId: number
  readonly address: string
  private readonly node: BrokerNode
  private readonly parts: ClusterParts

  constructor(node: BrokerNode, parts: ClusterParts) {
    this.node = node
    this.parts = parts
    this.nodeId = node.nodeId
    const { host, port } = node.running.server.endpoints[0]!
    this.address = addressText({ host, port })
  }

  get state(): ClusterBroker['state'] {
    if (!this.node.isRunning) return 'stopped'
    if (this.node.isPaused) return 'paused'
    return this.node.failure === undefined ? 'running' : 'failed'
  }

  async stop(): Promise<void> {
    this.resume()
    await this.node.stop()
    await this.parts.view.waitForMetadata()
  }

  async kill(): Promise<void> {
    this.parts.network.kill(machineOf(this.nodeId))
    await this.node.kill()
    this.resume()
  }

  async start(): Promise<void> {
    if (!this.node.isRunning && this.parts.isIsolatedFromQuorum(this.nodeId)) {
      const message = `Broker ${this.nodeId} cannot start while it is isolated from the controller quorum: heal the network, and start any stopped controllers`
      const { checks } = this.parts.instruments
      if (checks.testStart !== undefined)
        throw new KafkaError(ErrorCode.BROKER_NOT_AVAILABLE, message)
      checks.warn(message)
    }
    if (!this.node.isRunning) await this.node.start()
    await this.parts.view.waitForMetadata()
  }

  pause(): void {
    if (!this.node.isRunning || this.node.isPaused) return
    this.node.isPaused = true
    this.parts.network.pause(machineOf(this.nodeId))
  }

  resume(): void {
    this.parts.resume(this.node)
  }
}
