import type { HttpHandler } from '../env/net/http.js'
import type { Clock } from '../env/time/clock.js'
import type { MetadataImage } from '../metadata/image.js'
import type { BrokerServer } from '../node/broker-server.js'
import { Admin } from '../observe/admin/admin.js'
import { groupIds } from '../observe/inspect/groups.js'
import { transactionViews } from '../observe/inspect/transactions.js'
import type { JournalEntry } from '../observe/journal-entry.js'
import { NotRunningError, type Running } from '../observe/running-server.js'
import type {
  GroupDescription,
  GroupOffsetView,
  RecordQuery,
  RecordView,
  ShareRecordQuery,
  ShareRecordView,
  TransactionView,
} from '../observe/views.js'
import type { RegistryServer } from '../schema-registry/http/registry-server.js'
import { BrokerContent, type ResetOptions, type RestoreResult } from './broker-content.js'
import { ConditionWaiter } from './condition-waiter.js'
import { configTexts } from './config-texts.js'
import type { ConsoleLoader, ControlContext } from './control/context.js'
import { type ControlServer, openControlServer } from './control/control-server.js'
import type {
  AssignmentExpectation,
  CommitExpectation,
  GroupExpectation,
  WaitOptions,
} from './expectations.js'
import type { Instruments } from './instruments.js'
import type { BrokerOptions, ManagedBrokers, TopicOptions } from './running-broker.js'
import { BrokerAcls } from './security/acls.js'
import type { BrokerSecurity } from './security/broker-security.js'
import type { ClientAccess, ClientIdentity } from './security/client-access.js'
import type { LoadedSeed } from './seed/loaded-seed.js'
import { checkTopic, type Seed } from './seed/seed.js'
import { loadSeed } from './seed/seed-file.js'
import type { Instrumented } from './server-faults.js'
import type { BrokerSnapshot } from './snapshot/snapshot.js'
import type { TestGroup, TestShareGroup } from './test-groups.js'
import { TestGroups } from './test-groups.js'
import { TestReporter } from './test-reporter.js'
import { TestTopic } from './test-topic.js'

const INTERNAL_TOPIC = /^__(consumer_offsets|transaction_state|share_group_state)$/

/** The components of a {@link BrokersUnderTest}. */
export interface TestParts extends Instrumented {
  readonly instruments: Instruments
  readonly security: BrokerSecurity
  /** @throws NotRunningError */
  readonly running: Running
  /** The fatal error, if a broker has failed. */
  readonly failure: Error | undefined
  /** @throws Error with a user-facing message */
  start(): Promise<void>
  stop(): Promise<void>
}

/** The test API that a standalone broker and a cluster share. */
export abstract class BrokersUnderTest implements ManagedBrokers {
  readonly profile
  readonly journal
  readonly faults
  readonly clock
  readonly authority
  readonly users
  readonly acls
  readonly clusterId: string
  protected readonly content: BrokerContent
  protected readonly waiting: ConditionWaiter
  readonly #groups: TestGroups
  readonly #reporter: TestReporter
  #server: ControlServer | undefined
  protected registry: RegistryServer | undefined
  readonly #parts: TestParts
  readonly #givenAcls
  #closing: Promise<void> | undefined
  #restarting: Promise<void> | undefined

  /** @param parts must be running */
  protected constructor(options: BrokerOptions, parts: TestParts) {
    const { journal, faults, clocks, gate, removedMembers, serverFaults } = parts.instruments
    const { fetchWatch, shareHistory } = parts.instruments
    this.#parts = parts
    this.#givenAcls = options.acls
    this.authority = parts.security.tls?.authority.certificate
    this.users = parts.security.users
    this.acls = new BrokerAcls(
      () => parts.usable,
      () => this.metadata,
    )
    this.profile = options.profile ?? 'test'
    this.journal = journal
    this.faults = faults
    this.clock = clocks.clock
    this.clusterId = parts.running.services.clusterId
    this.content = new BrokerContent({
      running: () => parts.usable,
      topics: () => this.topics(),
      gate,
      removedMembers,
      shareHistory,
      serverFaults,
      faults,
      journal,
      clocks,
      registry: () => parts.instruments.schemas.get(),
    })
    this.content.isUndoEnabled =
      options.directory !== undefined || options.controlPort !== undefined
    this.#groups = new TestGroups({
      ...{ running: () => parts.running, usable: () => parts.usable },
      ...{ clock: clocks.clocks.pacing, nowMs: () => this.#nowMs },
      ...{ topic: (name) => this.topic(name), topics: () => this.topics() },
      ...{ fetchWatch, shareHistory },
    })
    this.#reporter = new TestReporter(
      parts.instruments,
      () => parts.usable,
      this.#groups.deliveries,
    )
    this.waiting = new ConditionWaiter({
      clock: clocks.clocks.pacing,
      journal,
      topic: (name) => this.topic(name),
      group: (groupId) => this.group(groupId),
      partitionCount: (topic) => this.metadata.topicsByName.get(topic)?.partitions.size,
      isFetching: (...member) => this.#groups.isFetching(...member),
    })
  }

  abstract get bootstrapServers(): string

  get controlUrl(): string | undefined {
    return this.#server?.controlUrl
  }

  get consoleUrl(): string | undefined {
    return this.#server?.consoleUrl
  }

  get schemaRegistry(): RegistryServer | undefined {
    return this.registry
  }

  /** Returns the certificates and credentials that a client needs to connect. */
  clientAccess(identity: ClientIdentity): ClientAccess {
    return this.#parts.security.forClient(identity)
  }

  async createTopic(name: string, options: TopicOptions = {}): Promise<TestTopic> {
    checkTopic(`topic ${name}`, options, ['partitions', 'replicas', 'configs'])
    const { partitions, replicas: replicationFactor, configs } = options
    const topic = { name, partitions, replicationFactor, configs: configTexts(configs) }
    await new Admin(() => this.#parts.usable).createTopics([topic])
    return this.topic(name)
  }

  topic(name: string): TestTopic {
    return new TestTopic(name, {
      running: () => this.#parts.running,
      usable: () => this.#parts.usable,
      clock: this.pacing,
      nowMs: () => this.#nowMs,
    })
  }

  group(groupId: string): TestGroup {
    return this.#groups.group(groupId)
  }

  shareGroup(groupId: string): TestShareGroup {
    return this.#groups.shareGroup(groupId)
  }

  topics(): readonly string[] {
    return [...this.metadata.topicsByName.keys()].filter((n) => !INTERNAL_TOPIC.test(n)).sort()
  }

  groups(): Promise<readonly string[]> {
    return groupIds(this.#parts.running)
  }

  transactions(): Promise<readonly TransactionView[]> {
    return transactionViews(this.#parts.running)
  }

  waitForMessages(
    topic: string,
    n?: number,
    options?: WaitOptions & RecordQuery,
  ): Promise<readonly RecordView[]> {
    return this.waiting.messages(topic, n, options)
  }

  waitForGroup(groupId: string, expected?: GroupExpectation): Promise<GroupDescription> {
    return this.waiting.group(groupId, expected)
  }

  waitForAssignment(groupId: string, expected?: AssignmentExpectation): Promise<GroupDescription> {
    return this.waiting.assignment(groupId, expected)
  }

  waitForCommit(groupId: string, expected: CommitExpectation): Promise<GroupOffsetView> {
    return this.waiting.commit(groupId, expected)
  }

  waitForProcessed(
    groupId: string,
    topic?: string | WaitOptions,
    options?: WaitOptions,
  ): Promise<void> {
    if (typeof topic === 'object') return this.waiting.processed(groupId, undefined, topic)
    return this.waiting.processed(groupId, topic, options)
  }

  waitForShareRecords(
    groupId: string,
    n?: number,
    options?: WaitOptions & ShareRecordQuery,
  ): Promise<readonly ShareRecordView[]> {
    return this.waiting.shareRecords(this.shareGroup(groupId), n, options)
  }

  waitForRequest(
    api: JournalEntry['api'],
    match?: (entry: JournalEntry) => boolean,
    options?: WaitOptions & { readonly after?: number },
  ): Promise<JournalEntry> {
    return this.waiting.request(api, match, options)
  }

  async seed(seed: Seed | string): Promise<void> {
    await this.content.seed(await loadSeed(seed))
  }

  /** Like {@link seed}, for a seed that `loadSeed` has returned. */
  async applySeed(seed: Seed): Promise<void> {
    await this.content.seed(seed)
  }

  async reset(): Promise<void> {
    await this.#reset()
  }

  async report(): Promise<string> {
    return (await this.#reporter.report()).text
  }

  async undoReset(): Promise<void> {
    await this.content.undo()
  }

  async #reset(options?: ResetOptions): Promise<RestoreResult> {
    if (this.#parts.failure !== undefined) {
      // Clear the faults first, so that a disk fault does not fail the restart.
      await this.faults.clear()
      await this.restart()
    }
    await this.#resetAccess()
    const result = await this.content.reset(options)
    this.#reporter.beginTest({ wasReset: true })
    return result
  }

  /** Applies the startup seeds, users and ACLs. */
  protected async begin(seeds: readonly LoadedSeed[]): Promise<void> {
    await this.content.begin(seeds)
    await this.#resetAccess()
  }

  /** Restores the users and ACLs from the options. */
  async #resetAccess(): Promise<void> {
    this.users?.reset()
    if (this.#givenAcls !== undefined) await this.acls.replace(this.#givenAcls)
  }

  snapshot(): Promise<BrokerSnapshot> {
    return this.content.snapshot()
  }

  async restore(snapshot: BrokerSnapshot): Promise<void> {
    await this.content.restore(snapshot)
  }

  restart(): Promise<void> {
    this.#restarting ??= this.#restart().finally(() => {
      this.#restarting = undefined
    })
    return this.#restarting
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #restart(): Promise<void> {
    this.#requireOpen()
    await this.#parts.stop()
    this.#requireOpen()
    await this.#parts.start()
  }

  /** Runs a stop or start after any restart in progress. */
  protected async afterRestart(act: () => Promise<void>): Promise<void> {
    await this.#restarting
    this.#requireOpen()
    await act()
  }

  /** @throws NotRunningError once `close` has been called */
  #requireOpen(): void {
    if (this.#closing !== undefined) throw new NotRunningError()
  }

  async #close(): Promise<void> {
    const { recording, schemas } = this.#parts.instruments
    this.faults.warnOfUnfired()
    recording.close()
    await Promise.all([this.#server, this.registry, schemas].map((each) => each?.close()))
    this.waiting.close()
    // Wait for a restart in progress, so that whatever it starts is stopped below.
    await this.#restarting?.catch(() => {})
    await this.#parts.stop()
  }

  protected get metadata(): MetadataImage {
    return this.#parts.running.services.metadata
  }

  /** The logical time, used for record timestamps. */
  get #nowMs(): number {
    return this.#parts.instruments.clocks.clocks.logical.now()
  }

  protected get pacing(): Clock {
    return this.#parts.instruments.clocks.clocks.pacing
  }

  /**
   * Opens the port of the control API and the console. Their code loads on the first request.
   * @throws Error with a user-facing message
   */
  protected async openControl(
    { controlPort, controlToken, consolePort }: BrokerOptions,
    loadConsole: ConsoleLoader,
    isForOthers = false,
  ): Promise<void> {
    this.#server = await openControlServer({
      ...{ controlPort, controlToken, consolePort, isForOthers },
      config: this.#parts.running.services.config.current,
      handler: () => this.controlHandler(consolePort === false ? undefined : loadConsole),
      logger: this.#parts.instruments.logger,
    })
  }

  /** Opens the schema registry's port, if enabled. @throws Error with a user-facing message */
  protected async openRegistry(options: BrokerOptions, isForOthers = false): Promise<void> {
    this.registry = await openRegistry(options, this.#parts, isForOthers)
  }

  /** Creates the HTTP handler of the control API and, with `loadConsole`, the console. */
  async controlHandler(loadConsole?: ConsoleLoader): Promise<HttpHandler> {
    const { controlHandler } = await import('./control/control-handler.js')
    const { TestScopes } = await import('./test-scopes.js')
    const createConsole = await loadConsole?.()
    const parts = this.#parts
    const { instruments } = parts
    const running = () => parts.usable
    this.content.isUndoEnabled = true
    const context: ControlContext = {
      ...this.controls,
      broker: this,
      content: {
        seed: (seed) => this.content.seed(seed),
        reset: (options) => this.#reset(options),
        undo: () => this.content.undo(),
        restore: (snapshot) => this.content.restore(snapshot),
      },
      tests: new TestScopes({
        ...{ instruments, content: this.content, reporter: this.#reporter },
        reset: (options) => this.#reset(options),
        cluster: this.controls.cluster,
      }),
      report: () => this.#reporter.report(),
      running,
      admin: new Admin(running),
      nodes: parts.nodes,
      metricsOf: (node) => instruments.metricsOf(node),
      recording: instruments.recording,
      attach: () => instruments.attach(),
      record: () => instruments.record(),
      schemas: () => instruments.schemas.get(),
      deliveries: this.#groups.deliveries,
      nowMs: () => this.#nowMs,
      logger: instruments.logger,
    }
    return controlHandler(context, createConsole)
  }

  /** The operations that only a standalone broker, or only a cluster, supports. */
  protected abstract get controls(): Pick<ControlContext, 'advertise' | 'cluster' | 'clusterParts'>
}

export function seedsOf({ seed = [] }: BrokerOptions): readonly (Seed | string)[] {
  return Array.isArray(seed) ? seed : [seed as Seed | string]
}

/**
 * Opens the schema registry's port if the options enable it. Otherwise its code is not loaded.
 * @throws Error with a user-facing message
 */
async function openRegistry(
  { schemaRegistry }: BrokerOptions,
  parts: TestParts,
  isForOthers: boolean,
): Promise<RegistryServer | undefined> {
  if (schemaRegistry === undefined || schemaRegistry === false) return undefined
  const { RegistryServer } = await import('../schema-registry/http/registry-server.js')
  const { schemas, logger, aroundRegistry } = parts.instruments
  const server = await RegistryServer.open({
    port: (schemaRegistry === true ? undefined : schemaRegistry.port) ?? 0,
    isForOthers,
    registry: schemas,
    server: () => runningServer(parts),
    logger,
  })
  server.around = aroundRegistry
  return server
}

/** Returns any running broker. @throws NotRunningError */
function runningServer({ nodes }: TestParts): BrokerServer {
  const node = nodes.find(({ isRunning }) => isRunning)
  if (node === undefined) throw new NotRunningError()
  return node.running.server
}
