import type { ClientWarning } from '../../diagnostics/diagnosis/checks/warnings/client-warning.ts'
import { clientWarnings } from '../../diagnostics/diagnosis/checks/warnings/client-warnings.ts'
import { type Evidence, historyEvidence } from '../../diagnostics/diagnosis/evidence/evidence.ts'
import { INTER_BROKER_LISTENER } from '../../embedded/cluster/cluster-settings.ts'
import type { EmbeddedKafka, TestParts } from '../../embedded/embedded-kafka.ts'
import { GroupFaults } from '../../embedded/faults/group-faults.ts'
import type { DisturbanceContext } from '../disturbances/disturbance.ts'
import { Disturber } from '../disturbances/disturber.ts'
import { HeldPartitions } from '../disturbances/held-partitions.ts'
import { Members } from '../disturbances/members.ts'
import { type EndState, readEndState } from '../evidence/end-state.ts'
import { KnownHangs } from '../evidence/known-hangs.ts'
import { type Step, Traffic } from '../evidence/traffic.ts'
import { isAtRequest, type Plan, type StepApi } from '../planning/plan.ts'
import type { TimedEvent } from './trial-clock.ts'

/** The service has its own listener, because its client ids may be the same as the test's. */
export const SERVICE_LISTENER = 'SERVICE'
/** Steps beyond this multiple of the baseline run's are a retry loop, not progress. */
const MAX_REPETITIONS = 3

export type ProbedBrokers = EmbeddedKafka & { readonly parts: TestParts }

export interface ProbeOptions extends Pick<DisturbanceContext, 'clock' | 'service' | 'leadership'> {
  readonly plan: Plan
  readonly baselineTotals?: Traffic['totals'] | undefined
  /** If present, each test on the broker has its own end state, and the disturbed test ends the observation. */
  readonly onTestEnd?: () => void
}

/** The events of one trial on one broker or cluster. */
export interface Observation
  extends Pick<
    Traffic,
    'steps' | 'setupSteps' | 'inputs' | 'totals' | 'behaviours' | 'duplicates' | 'redelivered'
  > {
  readonly brokerCount: number
  /** The observation of each broker, if there are several. */
  readonly brokers?: readonly Observation[]
  /** The disturbances that took effect, and the time of the last one. */
  readonly fired: Plan
  readonly firedMs: number | undefined
  /** The time at which the last disturbance ended. */
  readonly faultsEndedMs: number
  /** The end of the disturbed test, if the broker was notified of it. */
  readonly endMs: number | undefined
  readonly firstRequestMs: number | undefined
  /** The time of the last useful step, which may follow the end of the test. */
  readonly progressMs: number
  readonly events: readonly TimedEvent[]
  readonly partitionCounts: ReadonlyMap<string, number>
  /** One end state per test, up to the disturbed one. */
  readonly states: readonly (EndState | null)[]
  readonly hasGroups: boolean
  readonly hasOwnFaults: boolean
  /** Whether a request that was made to fail has not been repeated successfully. */
  readonly hasUnretriedFailure: boolean
  /** The time since which the disturbed clients have had no connection. */
  readonly closedSinceMs: number | undefined
  readonly isRebalancing: boolean
  /** Whether a known defect of the client library occurred. */
  readonly hasKnownHang: boolean
  readonly warnings: readonly ClientWarning[]
  /** The failing-test report of the last test. */
  readonly report: string
}

/** The position of a test's end in the sequence of steps and faults. */
interface TestEnd {
  readonly progressMs: number
  readonly lastFaultId: number
}

/** The state of an unfinished test, and the time of the last step that it includes. */
interface InterimState {
  readonly state: EndState | null
  readonly progressMs: number
}

/** Disturbs and observes the clients of a broker or cluster. */
export class Probe {
  readonly traffic: Traffic
  readonly members: Members
  readonly disturber: Disturber
  readonly knownHangs: KnownHangs
  /** The reason why the plan does not apply to the service. */
  skipReason: string | undefined
  progressMs = 0
  readonly #stepCounts = new Map<StepApi, number>()
  readonly #states: (EndState | null)[] = []
  readonly #partitionCounts = new Map<string, number>()
  readonly #warnings: ClientWarning[] = []
  #report = ''
  #previousTest: TestEnd = { progressMs: 0, lastFaultId: 0 }
  /** Set when the disturbed test has ended. */
  #finalObservation: Observation | undefined
  #interim: InterimState | undefined
  private readonly brokers: ProbedBrokers
  private readonly options: ProbeOptions

  constructor(brokers: ProbedBrokers, options: ProbeOptions) {
    this.brokers = brokers
    this.options = options
    const { plan, clock, onTestEnd } = options
    const { instruments } = brokers.parts
    this.traffic = new Traffic(this.#topicName, clock.nowMs)
    this.members = new Members(brokers, new GroupFaults(this.running, instruments.gate))
    this.knownHangs = new KnownHangs(clock)
    const held = new HeldPartitions(this.traffic, clock)
    this.disturber = new Disturber({
      ...options,
      disturbances: plan.filter(isAtRequest),
      isTarget: ({ context }) => this.#isTarget(context),
      traffic: this.traffic,
      members: this.members,
      held,
      knownHangs: this.knownHangs,
      skip: (reason) => {
        if (!clock.isOver) this.skipReason = reason
        clock.end()
      },
      onProgress: (step) => this.#recordProgress(step),
    })
    for (const each of plan) if (each.kind === 'hold') held.hold(each, this.running)
    instruments.record()
    instruments.recording.begin()
    instruments.addInterceptors([this.disturber])
    if (onTestEnd !== undefined) instruments.onTestEnd = () => this.#endTest().then(onTestEnd)
  }

  readonly running = () => this.brokers.parts.running

  readState(): Promise<EndState | null> {
    return readEndState(this.brokers, this.running, this.traffic)
  }

  /** Adds the end state, the warnings and the report of a test to the observation. */
  async capture(): Promise<void> {
    const state = await this.readState()
    this.#states.push(state)
    for (const { topic, partition } of state?.partitions ?? [])
      this.#partitionCounts.set(topic, partition + 1)
    const requests = this.brokers.parts.instruments.journal.entries().filter(this.#isTarget)
    if (!this.#hasOwnFaults)
      this.#warnings.push(...(await clientWarnings(requests, this.#topicName, this.#evidence)))
    this.#report = await this.brokers.report()
  }

  /** Reads the state of an unfinished test, whose process may exit without closing its broker. @returns whether it has changed */
  async captureInterim(): Promise<boolean> {
    const { progressMs } = this
    if (!this.#hasTestProgressed || this.#isInterimCurrent) return false
    // The test may delete a topic or close the broker in the meantime.
    this.#interim = { state: await this.readState().catch(() => null), progressMs }
    return true
  }

  observation(): Observation {
    if (this.#finalObservation !== undefined) return this.#finalObservation
    const { fired, events, faultsEndedMs } = this.options.clock
    const { steps, setupSteps, inputs, totals, behaviours, duplicates, redelivered } = this.traffic
    return {
      steps: [...steps],
      setupSteps: [...setupSteps],
      inputs,
      totals: new Map(totals),
      behaviours,
      duplicates,
      redelivered,
      brokerCount: 1,
      fired: [...fired.keys()],
      firedMs: [...fired.values()].at(-1),
      faultsEndedMs,
      endMs: undefined,
      firstRequestMs: this.disturber.firstRequestMs,
      progressMs: this.progressMs,
      events: [...events],
      partitionCounts: this.#partitionCounts,
      states: this.#endStates(),
      hasGroups: this.members.hasJoined,
      hasOwnFaults: fired.size > 0 && this.#hasOwnFaults,
      hasUnretriedFailure: this.traffic.unretried.size > 0,
      closedSinceMs: this.disturber.closedSinceMs,
      isRebalancing: this.disturber.joining > 0,
      hasKnownHang: this.knownHangs.isDetected,
      warnings: this.#warnings,
      report: this.#report,
    }
  }

  #endStates(): readonly (EndState | null)[] {
    if (this.#hasTestProgressed && this.#isInterimCurrent)
      return [...this.#states, this.#interim!.state]
    const isDisturbedTestRunning = this.#isAttached && this.options.clock.fired.size > 0
    return isDisturbedTestRunning ? [] : this.#states
  }

  /** Whether the tests have started the broker, and report the end of each test. */
  get #isAttached(): boolean {
    return this.options.onTestEnd !== undefined
  }

  get #hasTestProgressed(): boolean {
    return this.progressMs > this.#previousTest.progressMs
  }

  get #isInterimCurrent(): boolean {
    return this.#interim?.progressMs === this.progressMs
  }

  /** Whether the current test of an attached broker injects faults, and so expects exactly those. */
  get #hasOwnFaults(): boolean {
    return this.#isAttached && this.brokers.faults.lastId > this.#previousTest.lastFaultId
  }

  async #endTest(): Promise<void> {
    const { clock } = this.options
    if (clock.isOver) return
    const [endMs, isDisturbed] = [clock.nowMs(), clock.fired.size > 0]
    if (isDisturbed || this.#hasTestProgressed) await this.capture()
    else if (this.#states.length === 0) this.#report = await this.brokers.report()
    if (isDisturbed) {
      this.#finalObservation = { ...this.observation(), states: this.#states, endMs }
      clock.end()
    } else this.traffic.forgetRecords()
    this.#previousTest = { progressMs: this.progressMs, lastFaultId: this.brokers.faults.lastId }
  }

  readonly #topicName = (id: string): string | undefined =>
    this.brokers.parts.nodes.some(({ isRunning }) => isRunning)
      ? this.running().services.metadata.topicsById.get(id)?.name
      : undefined

  readonly #evidence = async (): Promise<Evidence | undefined> => {
    try {
      return await historyEvidence(this.running(), this.brokers.parts.instruments.histories())
    } catch {
      // A trial can end during an outage, which its report describes.
      return undefined
    }
  }

  readonly #isTarget = ({ listener }: { readonly listener: string }): boolean =>
    this.options.service ? listener === SERVICE_LISTENER : listener !== INTER_BROKER_LISTENER

  #recordProgress({ api, numbers }: Step): void {
    const { baselineTotals, clock } = this.options
    const [first, last] = numbers.get('')!
    const count = (this.#stepCounts.get(api) ?? 0) + last - first + 1
    this.#stepCounts.set(api, count)
    const limit =
      baselineTotals === undefined ? Infinity : MAX_REPETITIONS * (baselineTotals.get(api) ?? 0)
    if (count <= limit) this.progressMs = clock.nowMs()
  }
}
