import { OFFSETS_TOPIC } from '../../coordinator/group/offsets-topic.ts'
import { TRANSACTION_STATE_TOPIC } from '../../coordinator/transaction/transaction-config.ts'
import type { HttpHandler } from '../../env/net/http.ts'
import { failTest } from '../../env/process/fail-test.ts'
import { callWithin } from '../../env/time/call-within.ts'
import { type Clock, withTimeout } from '../../env/time/clock.ts'
import type { StallWatch } from '../../env/time/stall-watch.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { ProduceRequest } from '../../protocol/schema/produce.ts'
import { Mutex } from '../../util/mutex.ts'
import { Admin } from '../admin/admin.ts'
import { configTexts } from '../admin/config-texts.ts'
import { gapText, incompleteText, type Listing } from '../admin/inspect/coordinators.ts'
import { groupIdListing, groupIds } from '../admin/inspect/groups.ts'
import { transactionListing } from '../admin/inspect/transactions.ts'
import type {
  GroupDescription,
  GroupOffsetView,
  RecordQuery,
  RecordView,
  ShareRecordQuery,
  ShareRecordView,
  TransactionView,
} from '../admin/views.ts'
import type { Brokers } from '../cluster-client/brokers.ts'
import { waitForNewLeaders } from '../diagnostics/inspect/leader-state.ts'
import type { JournalEntry } from '../diagnostics/journal-entry.ts'
import { NotRunningError } from '../diagnostics/local-broker.ts'
import type { TopicBindings } from '../record-io/schemas/topic-binding.ts'
import { objectAt } from '../record-io/values/record-seed.ts'
import type { RegistryReach, RegistryServer } from '../schema-registry/http/registry-server.ts'
import { BrokerContent, type RestoreResult } from './api/broker-content.ts'
import { type ClientOptions, clientOptions } from './api/client-options.ts'
import { CommandRequests } from './api/command-requests.ts'
import { ConditionWaiter } from './api/condition-waiter.ts'
import type {
  AssignmentExpectation,
  CommitExpectation,
  GroupExpectation,
  IdleOptions,
  ProcessedOptions,
  WaitOptions,
} from './api/expectations.ts'
import { openRegistry } from './api/open-registry.ts'
import { pendingRetries } from './api/pending-retries.ts'
import { ProcessingWaits } from './api/processing-waits.ts'
import type {
  ResetOptions,
  RunningBrokers,
  TestScope,
  TopicOptions,
  TopicSchemas,
} from './api/running-broker.ts'
import { describeSkipped, SKIP_KINDS, SkippedRecords } from './api/skipped-records.ts'
import type { TestGroup, TestShareGroup } from './api/test-groups.ts'
import { TestGroups } from './api/test-groups.ts'
import { TestJournal } from './api/test-journal.ts'
import { TestReporter } from './api/test-reporter.ts'
import { type InternalTestOptions, RESET_MODES, TestScopes } from './api/test-scopes.ts'
import { TestTopic } from './api/test-topic.ts'
import { type TestFindings, TestWarnings, type Warnings } from './api/test-warnings.ts'
import { IncompleteResultError } from './checks/incomplete-result-error.ts'
import type { ConsoleLoader, ControlContext } from './control/context.ts'
import { type ControlServer, openControlServer } from './control/control-server.ts'
import type { FaultSpec } from './faults/fault-spec.ts'
import type { BrokerSnapshot } from './image/snapshot.ts'
import type { BrokerNode } from './nodes/broker-node.ts'
import type { Instruments } from './nodes/instruments.ts'
import { BrokerAcls } from './nodes/security/acls.ts'
import type { BrokerSecurity } from './nodes/security/broker-security.ts'
import type { ClientAccess, ClientIdentity } from './nodes/security/client-access.ts'
import type { Instrumented } from './nodes/server-faults.ts'
import { checkFailOnWarnings } from './options/check-options.ts'
import { DEFAULT_PROFILE } from './options/profiles.ts'
import type { BrokerOptions } from './options/start-options.ts'
import { describeHold } from './seed/held-topics.ts'
import { hasClonedSchemas, type LoadedSeed } from './seed/loaded-seed.ts'
import { checkTopic, type Seed } from './seed/seed.ts'
import { loadSeed } from './seed/seed-file.ts'

const INTERNAL_TOPIC = /^__(consumer_offsets|transaction_state|share_group_state)$/

/** Maximum time in ms that the end of a test waits for its seeds, which the test's outages can block. */
const LEFTOVER_SEEDS_MS = 1000
/** Time after a start by which a test has run its usual code, and V8 has not yet discarded any, in ms. */
const WARM_UP_MS = 2000

type ResetResult = RestoreResult & { readonly warnings: Warnings }

/** The components of an {@link EmbeddedKafka}. */
export interface TestParts extends Instrumented {
  readonly instruments: Instruments
  readonly security: BrokerSecurity
  /** The fatal error, if a broker has failed. */
  readonly failure: Error | undefined
  /** @throws Error with a user-facing message */
  start(): Promise<void>
  stop(): Promise<void>
}

/** The certificates and ports that consecutive brokers of `useBroker` have in common. */
export interface Placement {
  readonly security: BrokerSecurity
  /** The port of each broker of a cluster. */
  readonly ports: readonly number[] | undefined
}

/** The test API that a standalone broker and a cluster share. */
export abstract class EmbeddedKafka implements RunningBrokers {
  readonly clients: ClientOptions = clientOptions(
    () => this.bootstrapServers,
    (identity) => this.clientAccess(identity),
  )
  readonly profile
  readonly journal
  readonly faults
  readonly clock
  readonly authority
  readonly users
  readonly acls
  readonly clusterId: string
  /** Whether `close` runs the checks of a test's end. A developer's broker only logs the faults that never fired. */
  checksOnClose = false
  abstract readonly isolated: ControlContext['isolated']
  protected readonly content: BrokerContent
  protected readonly waiting: ConditionWaiter
  readonly #groups: TestGroups
  readonly #skipped: SkippedRecords
  protected readonly reporter: TestReporter
  readonly #warnings: TestWarnings
  readonly #scopes: TestScopes
  readonly #seeding = new Mutex()
  #onWarm = (): void => {}
  #hasServedCommand = false
  /** The id of the last fault of the command line. */
  #lastStartupFaultId = 0
  #isCopy = false
  #server: ControlServer | undefined
  protected registry: RegistryServer | undefined
  readonly #parts: TestParts
  readonly #givenAcls
  readonly #allowsRegistry: boolean
  #closing: Promise<void> | undefined
  #restarting: Promise<void> | undefined

  /** @param parts must be running */
  protected constructor(options: BrokerOptions, parts: TestParts) {
    const { journal, faults, clocks, gate, removedMembers, serverFaults } = parts.instruments
    const { deliveryWatch, shareHistory, checks, strict } = parts.instruments
    this.#parts = parts
    this.#givenAcls = options.acls
    this.#allowsRegistry = options.schemaRegistry !== false
    this.authority = parts.security.tls?.authority.certificate
    this.users = parts.security.users
    this.acls = new BrokerAcls(
      () => parts.usable,
      () => this.metadata,
      parts.instruments.histories,
    )
    this.profile = options.profile ?? DEFAULT_PROFILE
    this.journal = new TestJournal(journal, checks)
    this.faults = faults
    this.clock = clocks.clock
    this.clusterId = parts.running.services.clusterId
    this.content = new BrokerContent({
      running: () => parts.usable,
      topics: () => this.topics(),
      gate,
      removedMembers,
      deliveryWatch,
      shareHistory,
      strict,
      serverFaults,
      journal,
      histories: parts.instruments.histories,
      clocks,
      registry: () => parts.instruments.schemas.get(),
      cleanupHold: parts.nodes[0]!.cleanupHold,
      startScratch: async (settings) => {
        const scratch = await this.startScratch(settings)
        return { content: scratch.content, close: () => scratch.close() }
      },
      isUsable: () => parts.failure === undefined && parts.nodes.some(({ isRunning }) => isRunning),
      isTested: () => parts.instruments.isAttached,
      isForTests: () => parts.instruments.isForTests,
      isInMemory: parts.nodes[0]!.disk.isMemoryStore,
    })
    this.content.isUndoEnabled =
      !parts.nodes[0]!.disk.isMemoryStore || options.controlPort !== undefined
    this.#groups = this.#createGroups(parts)
    this.#skipped = new SkippedRecords(() => parts.running, this.content.records, deliveryWatch)
    this.#warnings = this.#createWarnings(options, parts)
    this.reporter = new TestReporter(
      parts.instruments,
      () => parts.usable,
      this.#groups.deliveries,
      () => this.describeOutages(),
      (groupId) => this.#describeSkipped(groupId),
      () => this.content.records.lateTopics(),
      this.#warnings,
    )
    this.#scopes = new TestScopes({
      instruments: parts.instruments,
      content: this.content,
      reporter: this.reporter,
      warnings: this.#warnings,
      nodes: parts.nodes,
      running: () => parts.running,
      reset: (options) => this.#reset(options),
      recover: (nodes, isLastTest) => this.#recover(nodes, isLastTest),
    })
    this.waiting = this.#createWaiter(parts)
    parts.instruments.onAttach = () => this.reporter.reads.assumeRead(this.topics())
  }

  #createGroups(parts: TestParts): TestGroups {
    const { clocks, fetchWatch, removedMembers, deliveryWatch, shareHistory, checks } =
      parts.instruments
    return new TestGroups({
      running: () => parts.running,
      usable: () => parts.usable,
      clock: clocks.clocks.pacing,
      nowMs: () => this.#nowMs,
      topic: (name) => this.topic(name),
      topics: () => this.topics(),
      records: this.content.records,
      fetchWatch,
      removedMembers,
      deliveryWatch,
      shareHistory,
      checks,
    })
  }

  #createWarnings({ failOnWarnings = false }: BrokerOptions, parts: TestParts): TestWarnings {
    return new TestWarnings({
      failOnWarnings,
      instruments: parts.instruments,
      records: this.content.records,
      running: () => parts.usable,
      group: (groupId) => this.#groups.polled.group(groupId),
      wasRead: ({ topic, topicId }) => this.reporter.reads.has({ name: topic, id: topicId }),
      hasOutages: () => this.describeOutages().length > 0,
    })
  }

  #createWaiter(parts: TestParts): ConditionWaiter {
    const { checks, clocks, journal, removedMembers, serverFaults, strict } = parts.instruments
    return new ConditionWaiter({
      checks,
      clock: clocks.clocks.pacing,
      journal,
      waits: parts.instruments.waits,
      topic: (name) => this.topic(name),
      group: (groupId) => this.#groups.polled.group(groupId),
      partitionCount: (topic) => this.metadata.topicsByName.get(topic)?.partitions.size,
      endOffset: (topic, partition) => parts.running.log(topic, partition)?.logEndOffset ?? 0,
      topics: () => this.topics(),
      groupIds: () => groupIds(parts.running),
      timeoutNotes: () => removedMembers.describeWithholding(),
      onProduceFound: ({ request }) => {
        for (const { name, topicId } of request.topicData as ProduceRequest['topicData'])
          this.#warnings.noteRead(name || (serverFaults.topicNames(topicId) ?? ''))
      },
      onSatisfied: () => strict?.revealTransactions(),
      isFetching: (...member) => this.#groups.isFetching(...member),
    })
  }

  get #processing(): ProcessingWaits {
    const { removedMembers, deliveryWatch, checks, journal, faults } = this.#parts.instruments
    return new ProcessingWaits({
      pendingRetries: () => pendingRetries(journal, faults.active, this.pacing.monotonicMs()),
      waiter: this.waiting,
      clock: this.pacing,
      running: () => this.#parts.running,
      topic: (name) => this.topic(name),
      group: (groupId) => this.#groups.polled.group(groupId),
      records: this.content.records,
      skipped: this.#skipped,
      warnings: this.#warnings,
      deliveryWatch,
      removedMembers,
      checks,
    })
  }

  abstract get bootstrapServers(): string

  get controlUrl(): string | undefined {
    return this.#server?.controlUrl
  }

  get controlToken(): string | undefined {
    return this.#server?.controlToken
  }

  get consoleUrl(): string | undefined {
    return this.#server?.consoleUrl
  }

  get schemaRegistry(): RegistryServer | undefined {
    return this.registry
  }

  /** The option that gives a copy the registry, which a clone can have enabled since the start. */
  protected get registryOption(): Pick<BrokerOptions, 'schemaRegistry'> {
    return this.registry === undefined ? {} : { schemaRegistry: true }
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

  topic(name: string, schemas?: TopicSchemas): TestTopic {
    return new TestTopic(name, {
      instruments: this.#parts.instruments,
      schemas: schemas ?? {},
      earlierSeeds: () => this.#seeding.run(async () => {}),
      onProduce: () => this.content.records.inputTopics.add(name),
      onRead: () => this.#warnings.noteRead(name),
      bindings: () => this.content.baseline.bindings,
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

  async groups(): Promise<readonly string[]> {
    return (await this.#listings.groups()).items
  }

  async transactions(): Promise<readonly TransactionView[]> {
    return (await this.#listings.transactions()).items
  }

  readonly #listings: ControlContext['listings'] = {
    groups: () => this.#list('groups', OFFSETS_TOPIC, groupIdListing),
    transactions: () => this.#list('transactions', TRANSACTION_STATE_TOPIC, transactionListing),
  }

  /** Reports a listing that is incomplete. */
  async #list<T>(
    subject: string,
    topic: string,
    list: (brokers: Brokers) => Promise<Listing<T>>,
  ): Promise<Listing<T>> {
    await waitForNewLeaders(() => this.#parts.running, this.pacing, [topic])
    const listing = await list(this.#parts.running)
    if (listing.gaps.length > 0) {
      const message = `The ${incompleteText(subject, listing.gaps.map(gapText))}`
      throw new IncompleteResultError(message)
    } else {
      // The metadata still names the leader of a log whose directory has failed.
      this.#reportOffline(`The list of ${subject}`, [topic])
    }
    return listing
  }

  /** Reports a result that lacks the data of an unavailable partition. */
  async #checkLeaders(result: string, topics: readonly string[]): Promise<void> {
    await waitForNewLeaders(() => this.#parts.running, this.pacing, topics)
    this.#reportOffline(result, topics)
  }

  #reportOffline(result: string, topics: readonly string[]): void {
    for (const name of topics) {
      const partitions = this.topic(name).partitions()
      const offline = partitions.find(({ isAvailable }) => !isAvailable)
      if (offline === undefined) continue
      const message = `${result} is incomplete: ${name}-${offline.partition} has no reachable leader`
      throw new IncompleteResultError(message)
    }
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

  async waitForAssignment(
    groupId: string,
    expected?: AssignmentExpectation,
  ): Promise<GroupDescription> {
    const group = await this.waiting.assignment(groupId, expected)
    const assigned = group.members.flatMap(({ assignment }) => assignment.map(({ topic }) => topic))
    this.content.records.assigned(groupId, expected?.topics ?? assigned)
    return group
  }

  waitForCommit(groupId: string, expected: CommitExpectation): Promise<GroupOffsetView> {
    return this.waiting.commit(groupId, expected)
  }

  async waitForProcessed(
    groupId: string,
    topic?: string | ProcessedOptions,
    options?: ProcessedOptions,
  ): Promise<void> {
    if (typeof topic === 'object') await this.#processing.processed(groupId, undefined, topic)
    else await this.#processing.processed(groupId, topic, options)
  }

  async waitForIdle(options?: IdleOptions): Promise<void> {
    await this.#processing.idle(options)
  }

  waitForShareRecords(
    groupId: string,
    n?: number,
    options?: WaitOptions & ShareRecordQuery,
  ): Promise<readonly ShareRecordView[]> {
    return this.waiting.shareRecords(this.#groups.polled.shareGroup(groupId), n, options)
  }

  waitForRequest(
    api: JournalEntry['api'],
    match?: (entry: JournalEntry) => boolean,
    options?: WaitOptions & { readonly after?: number },
  ): Promise<JournalEntry> {
    return this.waiting.request(api, match, options)
  }

  async seed(seed: Seed | string): Promise<void> {
    await this.#seeding.run(async () => this.#addSeed(await loadSeed(seed)))
  }

  /** Like {@link seed}, for a seed that `loadSeed` has returned. */
  async applySeed(seed: Seed): Promise<void> {
    await this.#seeding.run(() => this.#addSeed(seed))
  }

  /** @returns warnings */
  async #addSeed(seed: LoadedSeed): Promise<readonly string[]> {
    const warnings = await this.content.seed(seed)
    if (hasClonedSchemas(seed) && this.#allowsRegistry && this.#closing === undefined)
      this.registry ??= await openRegistry({ schemaRegistry: true }, this.#parts, {})
    return warnings
  }

  /** Starts temporary in-memory brokers with the settings of these, and with further ones. */
  protected abstract startScratch(settings: readonly [string, string][]): Promise<EmbeddedKafka>

  async reset(options: ResetOptions = {}): Promise<void> {
    this.#parts.instruments.checks.options('reset', options, {
      keepTopics: true,
      restartBrokers: true,
    })
    await this.#resetAndWarn(options, true)
  }

  async beginTest(options: InternalTestOptions = {}): Promise<TestScope> {
    const at = 'The argument of beginTest'
    const { deadline, lastTest, ...documented } = objectAt(at, options)
    objectAt(at, documented, ['reset', 'name', 'failOnWarnings'])
    checkFailOnWarnings(options)
    const { reset = 'all', name } = options
    if (name !== undefined && typeof name !== 'string') throw new TypeError('name must be a string')
    if (!RESET_MODES.includes(reset)) {
      throw new TypeError(`reset must be one of ${RESET_MODES.join(', ')}, got ${reset}`)
    }
    const { id } = await this.#scopes.begin(options)
    const end = async (): Promise<void> => {
      // A failed test can leave seeds behind, which would otherwise outlast its scope.
      await withTimeout(
        this.pacing,
        LEFTOVER_SEEDS_MS,
        this.#seeding.run(async () => {}),
        () => {},
      )
      if (this.#closing === undefined) await this.#scopes.end(id)
    }
    return { end, [Symbol.asyncDispose]: () => end().catch(failTest) }
  }

  async report(): Promise<string> {
    return (await this.reporter.report()).text
  }

  async #describeSkipped(groupId: string): Promise<readonly string[]> {
    const view = this.#groups.polled.group(groupId)
    const written = this.content.records.ofTest()
    if (written.length === 0) return []
    try {
      const group = await view.describe()
      const ranges = await this.#skipped.of(group, await view.report(), written)
      const kinds = SKIP_KINDS.filter((kind) => kind !== 'unproven' && kind !== 'history')
      return kinds.flatMap(
        (kind) => describeSkipped(group, ranges, kind, this.content.records) ?? [],
      )
    } catch (error) {
      // The report names unavailable partitions and coordinators elsewhere.
      if (error instanceof KafkaError) return []
      throw error
    }
  }

  /** Reports stalls of the event loop, and closes the watch with the brokers. */
  watchStalls(stalls: StallWatch): void {
    stalls.clear()
    stalls.keepsAlive = () => this.#parts.nodes.some(({ isRunning }) => isRunning)
    this.reporter.stalls = stalls
  }

  /** Calls `listener` once, when the brokers have closed or have run for {@link WARM_UP_MS}. */
  whenWarm(listener: () => void): void {
    this.#onWarm = callWithin(WARM_UP_MS, listener)
  }

  async undoReset(): Promise<void> {
    await this.content.undo()
  }

  /** @param checksFaults whether a fault that never fired is an error instead of a warning */
  async #resetAndWarn(options: ResetOptions, checksFaults: boolean): Promise<ResetResult> {
    const { idleFaults, warnings, ...result } = await this.#reset(options)
    const issued = checksFaults
      ? this.#warnings.conclude({ idleFaults, warnings })
      : this.#warnings.issue([...warnings, ...idleFaults])
    return { ...result, warnings: issued }
  }

  async #reset(options?: ResetOptions): Promise<RestoreResult & TestFindings> {
    const { onTestEnd } = this.#parts.instruments
    if (onTestEnd) await onTestEnd()
    const warnings = await this.#warnings.beforeReset()
    const idleFaults = this.faults.describeIdle(0, 'reset')
    // Drop held requests: they refer to data that is about to be deleted, and their clients may be gone.
    this.faults.release()
    await this.faults.clear()
    this.faults.forgetUnfired()
    await this.#recover(options?.restartBrokers ? this.#parts.nodes : [])
    await this.#resetAccess()
    const result = await this.content.reset(options)
    this.reporter.beginTest({ wasReset: true })
    return { ...result, warnings, idleFaults }
  }

  /** Must be called after the faults have stopped, so that a disk fault does not fail a restart. */
  async #recover(nodes: readonly BrokerNode[], isLastTest = false): Promise<void> {
    if (this.#parts.failure !== undefined) await this.restart()
    await this.afterRestart(() => this.endOutages(nodes, isLastTest))
  }

  /** Heals the network, starts those of the given nodes that are stopped, and waits until they are usable. */
  protected abstract endOutages(nodes: readonly BrokerNode[], isLastTest: boolean): Promise<void>

  /** Describes each stopped, paused or isolated node and each degraded link. */
  protected abstract describeOutages(): readonly string[]

  /** Applies the startup seeds, users and ACLs. */
  protected async begin(seeds: readonly LoadedSeed[]): Promise<void> {
    this.#parts.nodes[0]!.cleanupHold?.beforeSeeds(this.#parts.running)
    await this.content.begin(seeds)
    await this.#resetAccess()
  }

  /** Injects the faults of the command line. */
  protected async addFaults(faults: readonly FaultSpec[] = []): Promise<void> {
    if (faults.length > 0) this.#parts.instruments.attach()
    for (const fault of faults) await this.faults.add(fault).ready
    this.#lastStartupFaultId = this.faults.lastId
  }

  /** Starts the clean-up of a directory that `samsa start` may have used. The command does that itself. */
  protected startCleanup(): void {
    const { nodes, instruments } = this.#parts
    const hold = nodes[0]!.cleanupHold
    if (hold === undefined) return
    hold.open(() => this.#parts.running)
    const warning = describeHold(
      hold.stricter,
      'run samsa start with that value and --accept-data-loss',
    )
    if (warning !== undefined) instruments.logger.warn({ seed: true }, warning)
  }

  /** Takes over the seeds and the startup faults of a broker, and starts a test. Closes on failure. */
  protected async beginAsCopyOf(
    source: EmbeddedKafka,
    faults: readonly FaultSpec[] = [],
  ): Promise<void> {
    this.isolated.refusal = 'this broker is isolated itself. Use the broker that started it'
    source.#parts.instruments.adoptAccessOf(this.#parts.instruments)
    try {
      // The first request to the control API enables it again.
      this.content.isUndoEnabled = false
      await this.content.copySeeds(source.content)
      await this.addFaults(faults)
      this.#isCopy = true
      await this.#scopes.begin({ reset: 'none' })
    } catch (error) {
      await this.close()
      throw error
    }
  }

  /** Runs the checks of a test's end, before the brokers close. @throws TestWarningsError */
  checkTests(): Promise<Warnings> {
    // Every isolated broker gets the faults of the command line, and not every test needs them.
    const areShared = this.#isCopy || this.isolated.hasStarted
    return this.#scopes.check(areShared ? this.#lastStartupFaultId : 0)
  }

  /** Restores the users and ACLs from the options. */
  async #resetAccess(): Promise<void> {
    this.users?.reset()
    if (this.#givenAcls !== undefined) await this.acls.replace(this.#givenAcls)
  }

  async snapshot(): Promise<BrokerSnapshot> {
    await this.#checkLeaders('The snapshot', [...this.topics(), OFFSETS_TOPIC])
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

  async close(): Promise<void> {
    if (this.#closing !== undefined) return this.#closing
    const checks = this.checksOnClose ? this.checkTests() : undefined
    this.#closing = checks ? checks.catch(() => {}).then(() => this.#close()) : this.#close()
    await this.#closing
    await checks?.catch(failTest)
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
    const { recording, schemas, checks, onTestEnd } = this.#parts.instruments
    if (onTestEnd) await onTestEnd()
    for (const each of this.faults.describeIdle()) checks.warn(each)
    recording.close()
    this.reporter.stalls?.close()
    await Promise.all([this.#server, this.registry, schemas].map((each) => each?.close()))
    this.waiting.close()
    await this.isolated.close()
    // Wait for a restart in progress, so that whatever it starts is stopped below.
    await this.#restarting?.catch(() => {})
    await this.#parts.stop()
    this.#onWarm()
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
    bindsAllInterfaces = false,
  ): Promise<void> {
    this.#server = await openControlServer({
      controlPort,
      controlToken,
      consolePort,
      bindsAllInterfaces,
      config: this.#parts.running.services.config.current,
      handler: () => this.controlHandler(consolePort === false ? undefined : loadConsole),
      logger: this.#parts.instruments.logger,
    })
  }

  /** Whether one of samsa's commands has used the control API. */
  get hasServedCommand(): boolean {
    return this.#hasServedCommand
  }

  /** Reports the schemas that seeds have bound to topics, now and after each seed. */
  watchBindings(listener: (bindings: TopicBindings) => void): void {
    this.content.onBindings = () => listener(this.content.baseline.bindings)
    this.content.onBindings()
  }

  /** Opens the schema registry's port, if enabled. @throws Error with a user-facing message */
  protected async openRegistry(options: BrokerOptions, reach: RegistryReach = {}): Promise<void> {
    this.registry = await openRegistry(options, this.#parts, reach)
  }

  /** Creates the HTTP handler of the control API and, with `loadConsole`, the console. */
  async controlHandler(loadConsole?: ConsoleLoader): Promise<HttpHandler> {
    const { controlHandler } = await import('./control/control-handler.ts')
    const parts = this.#parts
    const { instruments } = parts
    const running = () => parts.usable
    this.content.isUndoEnabled = true
    const context: ControlContext = {
      ...this.controls,
      broker: this,
      content: {
        seed: (seed) => this.#seeding.run(() => this.#addSeed(seed)),
        reset: ({ checkFaults = this.#scopes.hasOpenScope, ...options }) =>
          this.#resetAndWarn(options, checkFaults),
        undo: (options) => this.content.undo(options),
        restore: (snapshot, options) => this.content.restore(snapshot, options),
        preview: (snapshot) => this.content.preview(snapshot),
        baselineNames: () => this.content.baselineNames(),
      },
      isForTests: instruments.isForTests,
      listings: this.#listings,
      checks: instruments.checks,
      tests: this.#scopes,
      checkTests: () => this.checkTests(),
      processing: this.#processing,
      isolated: this.isolated,
      journal: instruments.journal,
      report: () => this.reporter.report(),
      running,
      working: () => parts.working,
      admin: new Admin(running),
      commands: new CommandRequests({
        ...instruments,
        onProduce: (topic) => this.content.records.inputTopics.add(topic),
        onRead: (topic) => {
          this.#warnings.noteRead(topic)
          this.reporter.readByCommands.add(topic)
        },
      }),
      nodes: parts.nodes,
      metricsOf: (node) => instruments.metricsOf(node),
      recording: instruments.recording,
      observe: () => instruments.observe(),
      record: () => instruments.record(),
      schemas: () => instruments.schemas.get(),
      bindings: () => this.content.baseline.bindings,
      deliveries: this.#groups.deliveries,
      nowMs: () => this.#nowMs,
      logger: instruments.logger,
    }
    return controlHandler(context, loadConsole, () => {
      this.#hasServedCommand = true
    })
  }

  /** The operations that only a standalone broker, or only a cluster, supports. */
  protected abstract get controls(): Pick<ControlContext, 'advertise' | 'cluster' | 'clusterParts'>
}

export function seedsOf({ seed = [] }: BrokerOptions): readonly (Seed | string)[] {
  return Array.isArray(seed) ? seed : [seed as Seed | string]
}
