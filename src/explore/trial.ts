import { withTemporaryDirectory } from '../env/disk/temporary-directory.js'
import { silentLogger } from '../env/logger.js'
import { type Command, type ProcessTree, startProcessTree } from '../env/process/process-tree.js'
import { systemClock } from '../env/time/clock.js'
import type { ClientWarning } from '../observe/diagnosis/client-warning.js'
import { clientWarnings } from '../observe/diagnosis/client-warnings.js'
import type { ConsoleLoader } from '../runtime/control/context.js'
import type { Seed } from '../runtime/seed/seed.js'
import { TestBroker } from '../runtime/test-broker.js'
import { HEARTBEAT_WAIT_MS } from './disturbance-handlers.js'
import { Disturber } from './disturber.js'
import { ExtraRecordWriter } from './extra-records.js'
import { HeldPartitions, MAX_HOLD_MS } from './held-partitions.js'
import { Members } from './members.js'
import { type Disturbance, isAtRequest, isExtraRecords, type Plan } from './plan.js'
import { StuckProducer } from './stuck-producer.js'
import { describeExit, Supervisor } from './supervisor.js'
import { type Step, Traffic } from './traffic.js'
import { type TimedEvent, TrialClock } from './trial-clock.js'

/** The service has its own listener, because its client ids may be the same as the test's. */
const SERVICE_LISTENER = 'SERVICE'
const CONFIG = {
  listeners: `PLAINTEXT://127.0.0.1:0,${SERVICE_LISTENER}://127.0.0.1:0`,
  'listener.security.protocol.map': `PLAINTEXT:PLAINTEXT,${SERVICE_LISTENER}:PLAINTEXT`,
  // Members of consumer groups (KIP-848) learn of a rebalance only from a heartbeat.
  'group.consumer.heartbeat.interval.ms': '500',
  'group.consumer.min.heartbeat.interval.ms': '500',
}
const PARTITION_FACTOR = 3
/** Number of characters retained from the end of each command's output. */
const MAX_OUTPUT_LENGTH = 16_384
/** Steps beyond this multiple of the undisturbed run's are a loop, not progress. */
const MAX_REPETITIONS = 3
/** After a failure, the service counts as idle after this time without progress, in ms. */
const IDLE_MS = 1500
/** Allowance for a client's backoff after a disturbance has ended, in ms. */
const BACKOFF_MS = 5000
const POLL_MS = 50

/** The settings that all trials share. */
export interface TrialSetup {
  readonly test: Command
  readonly run: Command | undefined
  readonly seed: Seed | undefined
  readonly cwd: string | undefined
  readonly env: Readonly<Record<string, string>> | undefined
  readonly signal: AbortSignal | undefined
  readonly loadConsole: ConsoleLoader
}

export interface TrialOptions {
  readonly plan: Plan
  readonly timeoutMs: number
  readonly baseline?: TrialRecord | undefined
  /** After a failure, keeps the service running to learn whether it was only late. */
  readonly awaitsRecovery?: boolean
}

/** The state of a trial when its test ended. */
export interface TrialRecord {
  readonly plan: Plan
  /** The test's exit code or signal; undefined if it was killed. */
  readonly status: number | string | undefined
  readonly durationMs: number
  /** The time at which the last disturbance took effect; undefined unless all did. */
  readonly firedMs: number | undefined
  readonly firstRequestMs: number | undefined
  /** The time of the last useful step, which may follow the end of the test. */
  readonly progressMs: number
  readonly traffic: Pick<Traffic, 'steps' | 'samples' | 'inputs' | 'totals'>
  readonly duplicates: ReadonlyMap<string, number>
  readonly redelivered: ReadonlyMap<string, number>
  readonly events: readonly TimedEvent[]
  readonly partitionCounts: ReadonlyMap<string, number>
  readonly openTransactions: readonly string[]
  readonly hasGroups: boolean
  /** Whether the trial ended early, because of a defect in the client library. */
  readonly isClientStuck: boolean
  readonly serviceExits: number
  readonly warnings: readonly ClientWarning[]
  readonly testOutput: string
  readonly serviceOutput: string
}

/** Returns the maximum time for which a disturbance itself delays the service, in ms. */
export function delayOf(each: Disturbance): number {
  if (each.kind === 'rebalance' || each.kind === 'evict') return HEARTBEAT_WAIT_MS
  if (each.kind === 'hold') return MAX_HOLD_MS
  return isAtRequest(each) ? each.ms : 0
}

/** Runs the test once against a fresh broker. No process is left when it settles. */
export async function runTrial(setup: TrialSetup, options: TrialOptions): Promise<TrialRecord> {
  const hasMorePartitions = options.plan.some(({ kind }) => kind === 'partitions')
  const config = { ...CONFIG, 'num.partitions': `${hasMorePartitions ? PARTITION_FACTOR : 1}` }
  const broker = await TestBroker.start(
    { config, controlPort: 0, schemaRegistry: true, logger: silentLogger },
    setup.loadConsole,
  )
  try {
    return await withTemporaryDirectory('samsa-explore-', (directory) =>
      new Trial(setup, options, broker, directory).run(),
    )
  } finally {
    await broker.close()
  }
}

class Trial {
  readonly #clock = new TrialClock()
  readonly #stuck = new StuckProducer(this.#clock)
  readonly #output = { test: '', service: '' }
  readonly #traffic: Traffic
  readonly #members: Members
  readonly #disturber: Disturber
  readonly #held: HeldPartitions
  readonly #writers: readonly ExtraRecordWriter[]
  #supervisor: Supervisor | undefined
  #progressMs = 0

  constructor(
    private readonly setup: TrialSetup,
    private readonly options: TrialOptions,
    private readonly broker: TestBroker,
    private readonly directory: string,
  ) {
    const { plan, baseline } = options
    const clock = this.#clock
    this.#traffic = new Traffic(this.#topicName, clock.nowMs)
    this.#members = new Members(broker.faults)
    this.#held = new HeldPartitions(this.#traffic, clock)
    this.#writers = plan.filter(isExtraRecords).flatMap((extra) => {
      const sample = baseline?.traffic.samples.get(extra.topic)
      if (sample === undefined) return []
      return new ExtraRecordWriter(extra, sample, this.#running, clock, systemClock.now)
    })
    this.#disturber = new Disturber({
      disturbances: plan.filter(isAtRequest),
      isTarget: ({ context }) => this.#isTarget(context),
      clock,
      traffic: this.#traffic,
      members: this.#members,
      held: this.#held,
      stuck: this.#stuck,
      killService: async () => this.#supervisor?.kill(),
      onProgress: (step) => this.#noteProgress(step),
    })
    broker.parts.instruments.addInterceptors([this.#disturber, ...this.#writers])
  }

  readonly #running = () => this.broker.parts.running

  readonly #topicName = (id: string): string | undefined =>
    this.#running().services.metadata.topicsById.get(id)?.name

  #isTarget({ listener }: { readonly listener: string }): boolean {
    return this.setup.run === undefined || listener === SERVICE_LISTENER
  }

  async run(): Promise<TrialRecord> {
    const { run, test: testCommand, signal } = this.setup
    const clock = this.#clock
    clock.start()
    await this.#seed()
    clock.start()
    if (run !== undefined) {
      const launch = () => this.#launch('service', run)
      this.#supervisor = new Supervisor(launch, clock, () => this.#members.expireAll())
    }
    const tasks = Promise.allSettled([
      this.#supervisor?.done,
      ...this.options.plan.map(
        (each) => each.kind === 'hold' && this.#held.run(each, this.#running),
      ),
      ...this.#writers.map((each) => each.run()),
    ])
    const interrupt = (): void => clock.end()
    signal?.addEventListener('abort', interrupt)
    if (signal?.aborted) interrupt()
    let test: ProcessTree | undefined
    try {
      test = this.#launch('test', testCommand)
      const timeout = clock.wait(this.options.timeoutMs)
      const status = await Promise.race([test.exited, timeout, this.#stuck.detect()])
      const record = await this.#record(status ?? undefined)
      await test.kill()
      const mayRecover = status !== 0 && !record.isClientStuck
      if (mayRecover && this.options.awaitsRecovery) await this.#awaitRecovery(record)
      return { ...record, progressMs: this.#progressMs, testOutput: this.#output.test }
    } finally {
      signal?.removeEventListener('abort', interrupt)
      clock.end()
      await Promise.all([test?.kill(), this.#supervisor?.kill(), tasks])
    }
  }

  async #seed(): Promise<void> {
    const { seed } = this.setup
    const { plan, baseline } = this.options
    for (const writer of this.#writers) {
      const { topic } = writer.extra
      if (!Object.hasOwn(seed?.topics ?? {}, topic) || this.broker.topic(topic).exists()) continue
      const partitions = seed!.topics![topic]?.partitions ?? baseline!.partitionCounts.get(topic)!
      await this.broker.createTopic(topic, { partitions })
      await writer.writeIfDue()
    }
    const more = plan.find(({ kind }) => kind === 'partitions')
    if (more !== undefined) this.#clock.fire(more)
    if (seed !== undefined) await this.broker.applySeed(more ? withMorePartitions(seed) : seed)
    for (const writer of this.#writers) await writer.writeIfDue()
  }

  #launch(role: 'service' | 'test', command: Command): ProcessTree {
    const { broker, setup } = this
    const { host, port } = broker.endpoints[role === 'service' ? 1 : 0]!
    return startProcessTree(command, {
      cwd: setup.cwd,
      clock: systemClock,
      environment: {
        // With this variable, `node --test` would report to our own test runner and always exit with 0.
        NODE_TEST_CONTEXT: undefined,
        ...setup.env,
        KAFKA_BOOTSTRAP_SERVERS: `${host}:${port}`,
        SAMSA_BOOTSTRAP: `${host}:${port}`,
        SAMSA_CONTROL_URL: broker.controlUrl,
        SAMSA_RUN_DIR: this.directory,
        SCHEMA_REGISTRY_URL: broker.schemaRegistry!.url,
      },
      onOutput: (text) => {
        this.#output[role] = (this.#output[role] + text).slice(-MAX_OUTPUT_LENGTH)
      },
    })
  }

  #noteProgress({ api }: Step): void {
    const usual = this.options.baseline?.traffic.totals
    const limit = usual === undefined ? Infinity : MAX_REPETITIONS * (usual.get(api) ?? 0)
    if (this.#traffic.totals.get(api)! <= limit) this.#progressMs = this.#clock.nowMs()
  }

  /** Waits until the service has resumed work and become idle, or has had enough time to resume. */
  async #awaitRecovery({ firedMs, durationMs, plan }: TrialRecord): Promise<void> {
    const clock = this.#clock
    if (firedMs === undefined || this.#supervisor === undefined) return
    const delayMs = delayOf(plan.at(-1)!)
    const startupMs = this.#disturber.firstRequestMs ?? 0
    const giveUpMs = firedMs + 2 * (delayMs + startupMs) + BACKOFF_MS
    const endMs = (): number => {
      if (this.#progressMs <= firedMs + delayMs + POLL_MS) return giveUpMs
      return Math.min(this.#progressMs + IDLE_MS, Math.max(giveUpMs, durationMs) + BACKOFF_MS)
    }
    while (!clock.isOver && clock.nowMs() < endMs()) await clock.wait(POLL_MS)
  }

  async #record(status: number | string | undefined): Promise<TrialRecord> {
    const { broker } = this
    const { plan } = this.options
    const { fired, events, nowMs } = this.#clock
    const { steps, samples, inputs, totals, duplicates, redelivered } = this.#traffic
    const end = status === undefined ? 'test timed out' : `test ended (${describeExit(status)})`
    const requests = broker.journal.entries().filter((each) => this.#isTarget(each))
    const isOpen = ({ state }: { readonly state: string }) => state === 'Ongoing'
    return {
      plan,
      status,
      durationMs: nowMs(),
      firedMs: fired.size === plan.length ? Math.max(0, ...fired.values()) : undefined,
      firstRequestMs: this.#disturber.firstRequestMs,
      progressMs: this.#progressMs,
      traffic: { steps: [...steps], samples, inputs, totals },
      duplicates: new Map(duplicates),
      redelivered: new Map(redelivered),
      events: [...events, { atMs: nowMs(), event: end }],
      partitionCounts: new Map(
        broker.topics().map((topic) => [topic, broker.topic(topic).partitions().length]),
      ),
      hasGroups: this.#members.hasJoined,
      isClientStuck: this.#stuck.isDetected,
      serviceExits: this.#supervisor?.exits ?? 0,
      warnings: clientWarnings(requests, this.#topicName),
      testOutput: this.#output.test,
      serviceOutput: this.#output.service,
      openTransactions: (await broker.transactions()).filter(isOpen).map((t) => t.transactionalId),
    }
  }
}

/** Multiplies all partition counts, so that co-partitioned topics stay co-partitioned. */
function withMorePartitions(seed: Seed): Seed {
  const topics = Object.entries(seed.topics ?? {}).map(([name, topic]) => [
    name,
    topic?.partitions ? { ...topic, partitions: topic.partitions * PARTITION_FACTOR } : topic,
  ])
  return { ...seed, topics: Object.fromEntries(topics) }
}
