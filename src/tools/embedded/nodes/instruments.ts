import type { Logger } from '../../../env/logger.ts'
import type { HttpRequest, HttpResponse } from '../../../env/net/http.ts'
import { EventLoopDelay } from '../../../env/time/event-loop-delay.ts'
import type { TopicImage } from '../../../metadata/topic.ts'
import type { RequestInterceptor } from '../../../network/interceptor.ts'
import { isBrokerClientId } from '../../capture/inter-broker.ts'
import { Recording } from '../../capture/recording.ts'
import type { ClientHistory } from '../../diagnostics/history/client-history.ts'
import { RequestJournal } from '../../diagnostics/journal.ts'
import { BrokerMetrics } from '../../diagnostics/metrics/broker-metrics.ts'
import { ShareHistory } from '../../diagnostics/share-history.ts'
import { DeliveryEvidence } from '../../diagnostics/watch/delivery-evidence.ts'
import { DeliveryWatch } from '../../diagnostics/watch/delivery-watch.ts'
import { FetchWatch } from '../../diagnostics/watch/fetch-watch.ts'
import { LazyRegistry } from '../../schema-registry/lazy-registry.ts'
import { PendingWaits } from '../checks/pending-waits.ts'
import { describeRequests } from '../checks/summaries.ts'
import { UsageChecks } from '../checks/usage-checks.ts'
import { FaultRegistry } from '../faults/fault-registry.ts'
import { GroupFaults } from '../faults/group-faults.ts'
import { RequestGate } from '../faults/request-gate.ts'
import { StrictProfile } from '../faults/strict/strict-profile.ts'
import { isStrict } from '../options/profiles.ts'
import type { BrokerOptions } from '../options/start-options.ts'
import { loggerOf } from '../options/user-logger.ts'
import type { MovableClocks } from './broker-clock.ts'
import type { BrokerNode, NodeInstruments } from './broker-node.ts'
import { RemovedMembers } from './removed-members.ts'
import type { Instrumented } from './server-faults.ts'
import { ServerFaults } from './server-faults.ts'

const RECENT_REQUESTS = 50

/** The request interceptors and observers of a broker or cluster. They survive restarts. */
export class Instruments implements NodeInstruments {
  readonly clocks: MovableClocks
  readonly logger: Logger
  readonly journal: RequestJournal
  readonly checks: UsageChecks
  readonly waits = new PendingWaits()
  readonly faults: FaultRegistry
  readonly serverFaults: ServerFaults
  /** Records wire traffic while a viewer is attached, or permanently after its `begin`. */
  readonly recording: Recording
  readonly gate = new RequestGate()
  readonly fetchWatch: FetchWatch
  readonly deliveryWatch: DeliveryWatch
  readonly removedMembers: RemovedMembers
  readonly shareHistory = new ShareHistory()
  /** The in-process schema registry. It also sees what other writers append to `_schemas`. */
  readonly schemas: LazyRegistry
  /** Called while a test's data still exists: before a reset, the end of a test scope, and closing. */
  onTestEnd: (() => Promise<void>) | undefined
  /** Undefined under the other profiles. */
  readonly strict: StrictProfile | undefined
  /** Called before the interceptors are first installed. */
  onAttach: (() => void) | undefined
  /** Whether the brokers belong to a test, and are therefore observed from their start. */
  isForTests = false
  #isAttached = false
  #isRecording = false
  readonly #added: RequestInterceptor[] = []
  readonly #metrics = new Map<BrokerNode, BrokerMetrics>()
  /** Shared by all nodes, because they share the event loop. */
  readonly #loopDelay = new EventLoopDelay()
  private readonly instrumented: Instrumented

  constructor(options: BrokerOptions, instrumented: Instrumented) {
    this.instrumented = instrumented
    const { journal = {}, asVersion } = options
    this.logger = loggerOf(options.logger)
    this.clocks = instrumented.nodes[0]!.clocks
    const { pacing } = this.clocks.clocks
    this.schemas = new LazyRegistry({
      brokers: () => instrumented.working,
      clocks: this.clocks.clocks,
      logger: this.logger,
    })
    this.journal = new RequestJournal({
      clock: pacing,
      ...journal,
      sendersOf: (peer) => this.fetchWatch.sendersOf(peer),
    })
    this.recording = new Recording(
      () => [...instrumented.nodes, ...(instrumented.controllerNodes ?? [])],
      pacing,
    )
    if (isStrict(options.profile)) {
      this.strict = new StrictProfile(pacing, (context, cause, topic) =>
        this.journal.recordTransient(context, cause, topic),
      )
    }
    this.fetchWatch = new FetchWatch({
      clock: pacing,
      fetchesOf: (id, peer) =>
        instrumented.nodes.find(({ nodeId }) => nodeId === id)!.history.fetchesOf(peer),
      topicName: (id) => this.#topicName(id) ?? this.deliveryWatch.evidence.deletedTopicName(id),
    })
    const evidence = new DeliveryEvidence(this.fetchWatch, (topic) => this.#findTopic(topic))
    this.deliveryWatch = new DeliveryWatch(this.fetchWatch, evidence)
    this.serverFaults = new ServerFaults(instrumented, pacing, this.fetchWatch, this.logger)
    this.checks = new UsageChecks(() => instrumented.running, this.logger)
    this.faults = new FaultRegistry({
      checks: this.checks,
      waits: this.waits,
      brokers: this.serverFaults,
      groups: new GroupFaults(() => instrumented.usable, this.gate),
      logger: this.logger,
      clock: pacing,
      onFire: (context, { id }) => this.journal.recordFault(context, id),
      recentRequests: () => describeRequests(this.journal.entries().slice(-RECENT_REQUESTS)),
      asVersion,
    })
    this.removedMembers = new RemovedMembers(this.fetchWatch, this.faults.fetches, pacing)
  }

  get isAttached(): boolean {
    return this.#isAttached
  }

  /** Installs the interceptors on all nodes. They add overhead to each request. */
  attach(): void {
    if (!this.#isAttached) this.onAttach?.()
    this.#isAttached = true
    for (const node of this.instrumented.nodes) {
      node.attach(this)
      if (node.isRunning) this.#watchServer(node)
    }
  }

  /** Adds interceptors inside the journal and the faults. */
  addInterceptors(interceptors: readonly RequestInterceptor[]): void {
    this.#added.push(...interceptors)
    this.attach()
  }

  around(node: BrokerNode): readonly RequestInterceptor[] {
    const { journal, faults, gate, fetchWatch, removedMembers } = this
    node.history.tracking = fetchWatch.tracking
    const metrics = this.#metrics.get(node)?.requests
    return [
      ...(metrics === undefined ? [] : [metrics]),
      ...(this.#isRecording ? [journal] : []),
      faults,
      ...this.#added,
      node.address,
      gate,
      ...(this.strict?.around(node) ?? []),
      fetchWatch,
      removedMembers,
      this.deliveryWatch,
      ...(this.#isRecording ? [journal.insideFaults] : []),
    ]
  }

  /** Intercepts schema registry requests, as {@link around} does Kafka requests. */
  readonly aroundRegistry = (
    request: HttpRequest,
    proceed: () => Promise<HttpResponse | undefined>,
  ): Promise<HttpResponse | undefined> => {
    const faulty = () => this.faults.interceptHttp(request, () => this.gate.interceptHttp(proceed))
    return this.#isRecording ? this.journal.interceptHttp(request, faulty) : faulty()
  }

  /**
   * Starts what a test can inspect later. Otherwise, the interceptors are attached on first use.
   * @param command set for the CLI, whose brokers are inspected only through the control API
   */
  begin(
    { controlPort, asVersion }: BrokerOptions,
    command: { readonly isForTests?: boolean | undefined } | undefined,
  ): void {
    this.isForTests = command === undefined || command.isForTests === true
    if (this.strict !== undefined || asVersion !== undefined) this.attach()
    if (this.isForTests) this.record()
    if (this.isForTests && controlPort !== undefined) this.observe()
    if (command === undefined) this.recording.begin()
  }

  /** Starts the journal and the metrics. */
  observe(): void {
    this.record()
    for (const node of this.instrumented.nodes) this.metricsOf(node)
  }

  readonly histories = (): readonly ClientHistory[] =>
    this.instrumented.nodes.map(({ history }) => history)

  /** Whether the histories have a Kafka client's connection, also one that was refused before a request. */
  get hasClientConnection(): boolean {
    const connections = this.histories().flatMap((history) => history.connections)
    return connections.some(({ clientId }) => !isBrokerClientId(clientId))
  }

  /** Records the permissions that an isolated broker's clients need with those of these brokers. */
  adoptAccessOf(copy: Instruments): void {
    for (const history of copy.histories()) history.access = this.histories()[0]!.access
  }

  /** Starts the request journal. */
  record(): void {
    if (this.#isRecording) return
    this.#isRecording = true
    this.attach()
  }

  #topicName(id: string): string | undefined {
    return this.#findTopic(id)?.name
  }

  #findTopic(nameOrId: string): TopicImage | undefined {
    for (const node of this.instrumented.nodes) {
      const topic = node.findTopic(nameOrId)
      if (topic !== undefined) return topic
    }
    return undefined
  }

  #watchServer(node: BrokerNode): void {
    node.running.services.shares.onComplete = this.shareHistory.add
    node.onTopicDeleted = (topic) => this.deliveryWatch.evidence.topicDeleted(topic)
  }

  renew(node: BrokerNode): Promise<void> {
    this.#watchServer(node)
    return this.serverFaults.renew(node, this.faults.active)
  }

  /** Returns a node's metrics. Collection starts with the first call. */
  metricsOf(node: BrokerNode): BrokerMetrics {
    let metrics = this.#metrics.get(node)
    if (metrics === undefined) {
      metrics = new BrokerMetrics(
        () => node.running,
        this.clocks.clocks.pacing,
        this.#loopDelay,
        (id) => this.#topicName(id),
      )
      this.#metrics.set(node, metrics)
      node.attach(this)
    }
    return metrics
  }
}
