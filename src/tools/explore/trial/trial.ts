import { withTemporaryDirectory } from '../../../env/disk/temporary-directory.ts'
import {
  type Command,
  type ProcessTree,
  startProcessTree,
} from '../../../env/process/process-tree.ts'
import { systemClock } from '../../../env/time/clock.ts'
import type { ConsoleLoader } from '../../embedded/control/context.ts'
import { EmbeddedCluster } from '../../embedded/embedded-cluster.ts'
import { testVariables } from '../../embedded/nodes/client-variables.ts'
import type { Seed } from '../../embedded/seed/seed.ts'
import { compareWithRuns } from '../comparison/comparison.ts'
import { GRACE_MS } from '../disturbances/deployment.ts'
import { HEARTBEAT_WAIT_MS } from '../disturbances/disturbance-handlers.ts'
import { ExtraRecordWriter } from '../disturbances/extra-records.ts'
import { MAX_HOLD_MS } from '../disturbances/held-partitions.ts'
import { Leadership } from '../disturbances/leadership.ts'
import { poisonKindsFor } from '../disturbances/poison.ts'
import type { Traffic } from '../evidence/traffic.ts'
import type { ExploreOptions } from '../exploration.ts'
import {
  type Disturbance,
  type ExtraRecords,
  isAtRequest,
  isExtraRecords,
  isPoison,
  needsCluster,
  needsSignals,
  type Plan,
} from '../planning/plan.ts'
import { type Aftermath, watchAftermath } from './aftermath.ts'
import { mergeObservations, publishPlan, readObservations } from './attached-brokers.ts'
import { TRIAL_VARIABLE } from './join.ts'
import { type Observation, Probe, type ProbedBrokers } from './probe.ts'
import { describeExit, type ServiceStop, Supervisor } from './supervisor.ts'
import { PARTITION_FACTOR, startBrokers } from './trial-brokers.ts'
import { TrialClock } from './trial-clock.ts'

/** Number of characters retained from the end of each command's output. */
const MAX_OUTPUT_LENGTH = 16_384

/** Maximum time from the first delivery to the first automatic commit, in ms. */
const MAX_COMMIT_WAIT_MS = 16_000

/** The settings that all trials share. */
export interface TrialSetup extends ExploreOptions {
  readonly seed: Seed | undefined
  readonly loadConsole: ConsoleLoader
}

export interface TrialOptions {
  readonly plan: Plan
  readonly timeoutMs: number
  /** The value of `SAMSA_EXPLORE_TIMEOUT_MS`. */
  readonly suggestedTimeoutMs: number
  /** The undisturbed runs that have passed. */
  readonly undisturbed: readonly TrialRecord[]
  /** If present, the service keeps running after a failure, until it has made no progress for this time in ms. */
  readonly stuckMs: number | undefined
  /** Keeps the service running after a passed test, until its first commit. */
  readonly learnsCommitPeriod: boolean
}

/** The result of a trial. */
export interface TrialRecord extends Observation {
  readonly plan: Plan
  /** The test's exit code or signal; undefined if it was killed. */
  readonly status: number | string | undefined
  readonly durationMs: number
  readonly suggestedTimeoutMs: number
  readonly samples: Traffic['samples']
  /** Whether the test started brokers of its own. */
  readonly isAttached: boolean
  readonly skipReason: string | undefined
  readonly stops: readonly ServiceStop[]
  /** Present if a service was watched after a failure, or after a test that passed with missing results. */
  readonly aftermath: Aftermath | undefined
  /** The period of automatic commits or a multiple of it, in ms, if there was a commit. */
  readonly commitPeriodMs: number | undefined
  /** Whether the client library can commit while the application processes a record. */
  readonly mayCommitInBackground: boolean
  /** The time spent on learning that period after the test, in ms. It does not count against the budget. */
  readonly commitWaitMs?: number
  readonly brokerWarnings: readonly string[]
  /** Whether a broker has closed a connection because of the client's data. */
  readonly hasRefusedClient: boolean
  readonly testOutput: string
  readonly serviceOutput: string
  /** The service's output up to its first exit with an error, if there was one. */
  readonly crashOutput: string | undefined
}

/** Returns the time for which the disturbances themselves may delay the service, in ms. */
export const delayOf = (plan: Plan): number => plan.reduce((sum, each) => sum + durationOf(each), 0)

function durationOf(each: Disturbance): number {
  if (each.kind === 'rebalance' || each.kind === 'evict') return HEARTBEAT_WAIT_MS
  if (each.kind === 'hold') return MAX_HOLD_MS
  return Math.max(isAtRequest(each) ? each.ms : 0, needsSignals(each) ? GRACE_MS : 0)
}

/** Runs the test once against fresh brokers. No process is left when it settles. */
export async function runTrial(setup: TrialSetup, options: TrialOptions): Promise<TrialRecord> {
  const warnings = new Set<string>()
  const broker = await startBrokers(setup, options.plan, setup.loadConsole, warnings)
  try {
    const record = await withTemporaryDirectory('samsa-explore-', (run) =>
      withTemporaryDirectory('samsa-trial-', (exchange) =>
        new Trial(setup, options, broker, { run, exchange }).run(),
      ),
    )
    const failures = broker.parts.instruments.histories().flatMap((each) => each.failures.all)
    const hasRefusedClient = failures.some(({ api }) => api === undefined)
    return { ...record, hasRefusedClient, brokerWarnings: [...warnings] }
  } finally {
    await broker.close()
  }
}

class Trial {
  readonly #clock = new TrialClock()
  readonly #output = { test: '', service: '' }
  #crashOutput: string | undefined
  readonly #probe: Probe
  readonly #writers: readonly ExtraRecordWriter[]
  readonly #service: Supervisor | undefined
  readonly #leadership: Leadership | undefined
  /** The ports of the test and the service. */
  readonly #ports: readonly number[]
  private readonly setup: TrialSetup
  private readonly options: TrialOptions
  private readonly broker: ProbedBrokers
  private readonly directories: { readonly run: string; readonly exchange: string }

  constructor(
    setup: TrialSetup,
    options: TrialOptions,
    broker: ProbedBrokers,
    directories: { readonly run: string; readonly exchange: string },
  ) {
    this.setup = setup
    this.options = options
    this.broker = broker
    this.directories = directories
    const { plan } = options
    const [baseline] = options.undisturbed
    const { run } = setup
    const clock = this.#clock
    this.#ports = broker.parts.nodes[0]!.running.server.endpoints.map(({ port }) => port)
    if (run !== undefined) this.#service = new Supervisor(() => this.#launch('service', run), clock)
    if (broker instanceof EmbeddedCluster) this.#leadership = new Leadership(broker)
    this.#probe = new Probe(broker, {
      plan,
      clock,
      service: this.#service,
      leadership: this.#leadership,
      baselineTotals: baseline?.totals,
    })
    this.#writers = plan.filter(isExtraRecords).flatMap((extra) => this.#writerOf(extra) ?? [])
    broker.parts.instruments.addInterceptors(this.#writers)
  }

  #writerOf(extra: ExtraRecords): ExtraRecordWriter | undefined {
    const [baseline] = this.options.undisturbed
    const { traffic, running } = this.#probe
    const sample = baseline?.samples.get(extra.topic)
    if (baseline === undefined || sample === undefined) return undefined
    if (isPoison(extra) && !poisonKindsFor(sample.value).includes(extra.kind)) {
      this.#probe.skipReason = `the records of ${extra.topic} have another format`
      return undefined
    }
    const { totals, behaviours } = baseline
    const startsAtEnd =
      totals.has('ListOffsets') && !behaviours.has('earliest') && !this.setup.seed?.groups
    const isReceiving = (): boolean =>
      !isPoison(extra) ||
      !startsAtEnd ||
      Boolean(traffic.positions.get(extra.topic)?.has(sample.partition))
    return new ExtraRecordWriter(extra, sample, running, this.#clock, systemClock.now, isReceiving)
  }

  async run(): Promise<Omit<TrialRecord, 'brokerWarnings' | 'hasRefusedClient'>> {
    const { signal } = this.setup
    const { plan, timeoutMs } = this.options
    const [clock, probe] = [this.#clock, this.#probe]
    try {
      await this.#seed()
      await this.#leadership?.prepare()
    } catch (error) {
      // The seed has loaded into one broker, so the other trials can still run.
      if (!this.#leadership || this.options.undisturbed.length === 0) throw error
      probe.skipReason = `cannot prepare three brokers: ${(error as Error).message}`
      return this.#record(undefined, 0)
    }
    clock.start()
    for (const each of plan)
      if (each.kind === 'cluster' || each.kind === 'partitions') clock.fire(each)
    publishPlan(this.directories.exchange, plan.some(needsCluster) ? [] : plan)
    const tasks = Promise.allSettled([
      this.#service?.run(() => {
        if (this.#service!.stops.at(-1)?.status) this.#crashOutput ??= this.#output.service
        probe.disturber.noteServiceExit()
        probe.traffic.forgetPositions()
        return probe.members.expireAll()
      }),
      ...this.#writers.map((each) => each.run()),
    ])
    const interrupt = (): void => clock.end()
    signal?.addEventListener('abort', interrupt)
    if (signal?.aborted) interrupt()
    let test: ProcessTree | undefined
    try {
      test = this.#launch('test', this.setup.test)
      const hung = clock.until(() => probe.knownHangs.isDetected, timeoutMs).then(() => undefined)
      const status = await Promise.race([test.exited, hung])
      const durationMs = clock.nowMs()
      probe.disturber.disarm()
      await test.kill()
      const record = await this.#record(status, durationMs)
      if (status !== 0 || !this.options.learnsCommitPeriod) return record
      const commitPeriodMs = await this.#learnCommitPeriod()
      return { ...record, commitPeriodMs, commitWaitMs: clock.nowMs() - durationMs }
    } finally {
      signal?.removeEventListener('abort', interrupt)
      clock.end()
      await Promise.all([test?.kill(), this.#service?.kill(), tasks])
    }
  }

  async #learnCommitPeriod(): Promise<number | undefined> {
    const { steps, totals, commitTimer } = this.#probe.traffic
    const fetch = steps.find(({ api }) => api === 'Fetch')
    const usesOffsets = totals.has('OffsetFetch') && !totals.has('TxnOffsetCommit')
    if (fetch === undefined || !usesOffsets) return undefined
    const waitMs = fetch.atMs + MAX_COMMIT_WAIT_MS - this.#clock.nowMs()
    await this.#clock.until(() => totals.has('OffsetCommit'), waitMs)
    return commitTimer.periodMs
  }

  async #seed(): Promise<void> {
    const { seed } = this.setup
    const { plan } = this.options
    const [baseline] = this.options.undisturbed
    for (const writer of this.#writers) {
      const { topic } = writer.extra
      if (!Object.hasOwn(seed?.topics ?? {}, topic) || this.broker.topic(topic).exists()) continue
      const partitions =
        seed!.topics![topic]?.partitions ?? baseline!.partitionCounts.get(topic) ?? 1
      await this.broker.createTopic(topic, { partitions })
      await writer.writeIfDue()
    }
    const more = plan.some(({ kind }) => kind === 'partitions')
    if (seed !== undefined) await this.broker.applySeed(more ? withMorePartitions(seed) : seed)
    for (const writer of this.#writers) await writer.writeIfDue()
  }

  #launch(role: 'service' | 'test', command: Command): ProcessTree {
    const { broker, setup } = this
    const address = `127.0.0.1:${this.#ports[role === 'service' ? 1 : 0]}`
    return startProcessTree(command, {
      cwd: setup.cwd,
      clock: systemClock,
      environment: {
        // With this variable, `node --test` would report to our own test runner and always exit with 0.
        NODE_TEST_CONTEXT: undefined,
        ...setup.env,
        ...testVariables({
          bootstrapServers: address,
          controlUrl: broker.controlUrl,
          controlToken: broker.controlToken,
          schemaRegistryUrl: broker.schemaRegistry!.url,
          directory: this.directories.run,
          suggestedTimeoutMs: this.options.suggestedTimeoutMs,
        }),
        [TRIAL_VARIABLE]: setup.run === undefined ? this.directories.exchange : undefined,
      },
      onOutput: (text) => {
        this.#output[role] = (this.#output[role] + text).slice(-MAX_OUTPUT_LENGTH)
      },
    })
  }

  async #record(status: TrialRecord['status'], durationMs: number) {
    const { plan, undisturbed, stuckMs } = this.options
    const [clock, probe, stops] = [this.#clock, this.#probe, this.#service?.stops]
    const isSuspect = async () =>
      status !== 0 || compareWithRuns([await probe.readState()], undisturbed)?.hasGap
    const aftermath =
      clock.fired.size > 0 && stops && stuckMs && (await isSuspect())
        ? await watchAftermath(probe, clock, stops, undisturbed, stuckMs)
        : undefined
    await probe.capture()
    const attached = readObservations(this.directories.exchange)
    const observation = mergeObservations([probe.observation(), ...attached])
    const event = status === undefined ? 'test timed out' : `test ended (${describeExit(status)})`
    return {
      ...observation,
      events: [...observation.events, { atMs: durationMs, event }],
      plan,
      status,
      durationMs,
      suggestedTimeoutMs: this.options.suggestedTimeoutMs,
      commitPeriodMs: probe.traffic.commitTimer.periodMs,
      mayCommitInBackground: probe.traffic.commitTimer.runsInBackground,
      samples: probe.traffic.samples,
      isAttached: attached.length > 0,
      skipReason: probe.skipReason,
      stops: [...(stops ?? [])],
      aftermath,
      testOutput: this.#output.test,
      serviceOutput: this.#output.service,
      crashOutput: this.#crashOutput,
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
