// Watches the service after its test has failed, to learn whether it was only late.
import { type Comparison, compare, compareWithRuns } from '../comparison/comparison.ts'
import type { EndState } from '../evidence/end-state.ts'
import type { Observation, Probe } from './probe.ts'
import type { ServiceStop } from './supervisor.ts'
import type { TrialClock } from './trial-clock.ts'

/** Time without progress after which a service is stuck, in ms. Request timeouts and backoffs of 30 s are common. */
export const STUCK_MS = 35_000
/** Time without progress after which a service is idle, in ms: with all results, and with no known work. */
const COMPLETE_MS = 1000
const IDLE_MS = 6000
const CRASH_LOOP_EXITS = 3
/** The watch ends after this multiple of the time after which a service is stuck. */
const MAX_STUCK_PERIODS = 3
const POLL_MS = 250

export interface Aftermath {
  /** `stalled` means that work remains, and `busy` that the service was still working or rebalancing. */
  readonly end: 'idle' | 'stalled' | 'crashing' | 'busy'
  /** The time without progress or a disturbance, in ms. */
  readonly quietMs: number
  readonly stateAtTestEnd: EndState | null
}

/**
 * The work that remains, according to the records and offsets in Kafka. It is `unknown` if all input is
 * consumed, but the results are incomplete or not in Kafka.
 */
type RemainingWork = 'input' | 'unknown' | 'last-commit' | 'nothing'

/** The service at one moment after its test. Durations are in ms. */
interface ServiceStatus {
  readonly work: RemainingWork
  readonly hadAllResultsAtTestEnd: boolean
  /** The time without progress or a disturbance. */
  readonly quietMs: number
  /** The part of `quietMs` since the last crash, less the time that a restart takes. */
  readonly idleMs: number
  /** The value of `idleMs` above which the service is stuck. */
  readonly stuckMs: number
  /** The number of exits with an error during `quietMs`. */
  readonly crashes: number
  /** Whether a join is pending. The coordinator may be waiting for a session to expire. */
  readonly isJoining: boolean
  /** Whether a failed request may still be repeated. */
  readonly mayRetry: boolean
  /** Whether the service has fetched, written or committed within `stuckMs`. */
  readonly isActive: boolean
  readonly isLastPoll: boolean
}

interface EndRule {
  readonly end: Aftermath['end']
  readonly applies: (status: ServiceStatus) => boolean
}

/** The first rule that applies ends the watch. */
const END_RULES: readonly EndRule[] = [
  { end: 'idle', applies: hasCompleted },
  { end: 'crashing', applies: isInCrashLoop },
  { end: 'idle', applies: hasNoKnownWork },
  { end: 'stalled', applies: hasStalled },
]

function hasCompleted({ work, hadAllResultsAtTestEnd, quietMs }: ServiceStatus): boolean {
  if (quietMs <= COMPLETE_MS) return false
  // If the test ended before the last result, it was not waiting for the last commit.
  return work === 'nothing' || (work === 'last-commit' && !hadAllResultsAtTestEnd)
}

function isInCrashLoop({ crashes, quietMs }: ServiceStatus): boolean {
  return crashes >= CRASH_LOOP_EXITS && quietMs > IDLE_MS
}

function hasNoKnownWork({ work, isJoining, mayRetry, idleMs }: ServiceStatus): boolean {
  if (isJoining || work === 'input') return false
  if (work === 'unknown' && mayRetry) return false
  return idleMs > IDLE_MS
}

function hasStalled({ isJoining, idleMs, stuckMs, isActive, isLastPoll }: ServiceStatus): boolean {
  if (isJoining || idleMs <= stuckMs) return false
  // A service that repeats its work may recover when its retries are exhausted. kafkajs needs over a minute.
  return isLastPoll || !isActive
}

/** Polls the service until one of the rules applies. */
export async function watchAftermath(
  probe: Probe,
  clock: TrialClock,
  stops: readonly ServiceStop[],
  undisturbed: readonly Observation[],
  stuckMs: number,
): Promise<Aftermath> {
  const stateAtTestEnd = await probe.readState()
  const tracker = new ProgressTracker(probe, clock, stops, summarize(stateAtTestEnd, undisturbed))
  let pollMs = POLL_MS
  while (!clock.isOver && !probe.knownHangs.isDetected) {
    const status = tracker.status(stuckMs)
    const rule = END_RULES.find(({ applies }) => applies(status))
    if (rule !== undefined) return { end: rule.end, quietMs: status.quietMs, stateAtTestEnd }
    if (status.isLastPoll) break
    await clock.wait(pollMs)
    const readMs = clock.nowMs()
    tracker.update(summarize(await probe.readState(), undisturbed))
    // Comparing many records blocks the broker, which must keep serving the service.
    pollMs = Math.max(POLL_MS, 2 * (clock.nowMs() - readMs))
  }
  return { end: 'busy', quietMs: 0, stateAtTestEnd }
}

interface Summary {
  readonly work: RemainingWork
  readonly progress: string
}

/** Derives the status of the service from successive states. */
class ProgressTracker {
  readonly #startMs: number
  readonly #restartMs: number
  #current: Summary
  #changedMs: number
  #notJoiningMs: number
  private readonly probe: Probe
  private readonly clock: TrialClock
  private readonly stops: readonly ServiceStop[]
  private readonly atTestEnd: Summary

  constructor(probe: Probe, clock: TrialClock, stops: readonly ServiceStop[], atTestEnd: Summary) {
    this.probe = probe
    this.clock = clock
    this.stops = stops
    this.atTestEnd = atTestEnd
    this.#startMs = clock.nowMs()
    // A restart takes about as long as the first start.
    this.#restartMs = stops.length > 0 ? (probe.traffic.steps[0]?.atMs ?? 0) : 0
    this.#current = atTestEnd
    this.#changedMs = probe.progressMs
    this.#notJoiningMs = this.#startMs
  }

  get #isJoining(): boolean {
    return this.clock.nowMs() > this.#notJoiningMs + COMPLETE_MS
  }

  update(summary: Summary): void {
    const nowMs = this.clock.nowMs()
    if (this.probe.disturber.joining === 0) this.#notJoiningMs = nowMs
    if (this.#isJoining || summary.progress !== this.#current.progress) this.#changedMs = nowMs
    this.#current = summary
  }

  status(stuckMs: number): ServiceStatus {
    const { clock, stops, atTestEnd } = this
    const { steps, unretried } = this.probe.traffic
    const nowMs = clock.nowMs()
    const quietSinceMs = Math.max(this.#changedMs, clock.faultsEndedMs)
    const crashes = stops.filter(({ atMs, status }) => status && atMs > quietSinceMs)
    const deadlineMs = Math.max(this.#startMs, clock.faultsEndedMs) + MAX_STUCK_PERIODS * stuckMs
    return {
      work: this.#current.work,
      hadAllResultsAtTestEnd: atTestEnd.work === 'last-commit' || atTestEnd.work === 'nothing',
      quietMs: nowMs - quietSinceMs,
      idleMs: nowMs - (crashes.at(-1)?.atMs ?? quietSinceMs) - this.#restartMs,
      stuckMs,
      crashes: crashes.length,
      isJoining: this.#isJoining,
      mayRetry: stops.length === 0 && unretried.size > 0,
      isActive: nowMs - (steps.at(-1)?.atMs ?? 0) < stuckMs,
      isLastPoll: nowMs > deadlineMs,
    }
  }
}

function summarize(state: EndState | null, undisturbed: readonly Observation[]): Summary {
  if (state === null) return { work: 'input', progress: '' }
  const comparison = compareWithRuns([state], undisturbed)
  return { work: remainingWork(state, comparison), progress: progressOf(state, comparison) }
}

function remainingWork(state: EndState, comparison: Comparison | undefined): RemainingWork {
  const { uncommitted, unfetched } = comparison ?? compare(state, [state])
  const hasAllResults = comparison?.isMatched && !comparison.hasFewerResults
  if (hasAllResults) return uncommitted.length === 0 ? 'nothing' : 'last-commit'
  if (uncommitted.length + unfetched.length > 0) return 'input'
  const hasNotStarted =
    state.hasGroups && state.partitions.every((each) => each.position === undefined)
  return comparison === undefined && hasNotStarted ? 'input' : 'unknown'
}

/** Returns a value that changes with each new result or commit, but not if the service repeats itself. */
function progressOf(state: EndState, comparison: Comparison | undefined): string {
  const { distinctResults } = comparison ?? compare(state, [state])
  return `${distinctResults} ${state.partitions.map(({ committed }) => committed)}`
}
