// Decides what a failed trial shows, and whether anything but a bug explains it.
import { type Comparison, compareWithRuns } from '../comparison/comparison.ts'
import { mayDecode } from '../disturbances/poison.ts'
import type { ExploreDoubt, ExploreSymptom } from '../exploration.ts'
import { addsInstance, isAtRequest, isPoison, isSetup } from '../planning/plan.ts'
import type { TrialRecord } from '../trial/trial.ts'

/** Progress within this time before the end of a failed test may have come too late for it, in ms. */
export const LATE_MS = 200
/** The fraction by which durations may vary between trials. */
export const JITTER = 0.25
/** Allowance for the backoff of a client that ends with its test, in ms. */
export const BACKOFF_MS = 12_000
/** Allowance between the first request of a restarted service and its readiness, in ms. */
const READY_MS = 3000
/** Allowance between closing the clients of a test and its end, in ms. */
export const TEARDOWN_MS = 3000

export interface Assessment {
  readonly trial: TrialRecord
  readonly symptom: ExploreSymptom
  /** Undefined if either run has no end state. */
  readonly comparison: Comparison | undefined
  /** The reason not to report the failure, if the trial itself shows one. */
  readonly doubt: ExploreDoubt | undefined
  /** The time by which the service was behind when the test gave up, in ms; 0 if waiting would not have helped. */
  readonly latenessMs: number
  /** Whether the service had committed all input, with all results, when the test ended. */
  readonly wasDone: boolean
  /** Present if a disturbance stopped the service during the test, and it had committed offsets. */
  readonly lastCommit: LastCommit | undefined
}

/** The last commit of a stopped service. */
export interface LastCommit {
  /** The time from the delivery of its newest record to the stop, in ms. */
  readonly ageMs: number
  /** Whether the undisturbed test needed longer than that after its last delivery. */
  readonly mayBeEarly: boolean
}

/**
 * @param undisturbed the undisturbed runs that have passed
 * @param tolerated the symptoms with which the test has passed before
 */
export function assess(
  given: TrialRecord,
  undisturbed: readonly TrialRecord[],
  tolerated: ReadonlySet<ExploreSymptom> = new Set(),
): Assessment {
  const trial = brokerWithLoss(given, undisturbed) ?? given
  const comparison = compareWithRuns(trial.states, undisturbed)
  const symptom = symptomsOf(trial, comparison).find((each) => !tolerated.has(each)) ?? 'undecided'
  const before = compareWithRuns([trial.aftermath?.stateAtTestEnd ?? null], undisturbed)
  const wasDone = before !== undefined && isCommitted(before) && !before.hasFewerResults
  const [baseline] = undisturbed
  const lastCommit = baseline && lastCommitOf(trial, baseline)
  const found = { trial, symptom, comparison, doubt: undefined, latenessMs: 0, wasDone, lastCommit }
  // A hang explains a test that waits in vain, but no harm to the results that exist.
  const isWaiting = trial.status === undefined || comparison?.hasFewerResults !== false
  if (trial.hasKnownHang && symptom !== 'lost' && (isWaiting || symptom === 'undecided'))
    return { ...found, doubt: 'client' }
  // The undisturbed run had the same faults, and no combination of faults justifies a loss.
  if (trial.hasOwnFaults && symptom !== 'lost') return { ...found, doubt: 'faults' }
  if (baseline === undefined) return found
  if (hasMissedStart(found, baseline)) return { ...found, doubt: 'latest' }
  if (symptom === 'lost' || symptom === 'stuck' || symptom === 'crashed') return found
  if (mayHaveAcceptedPoison(found, baseline)) return { ...found, doubt: 'poison' }
  return { ...found, doubt: doubtOf(found, before), latenessMs: latenessOf(found, baseline) }
}

/**
 * Whether the test may have reached a timeout that ended another trial after `patienceMs`. A timeout is a
 * coincidence if the service had just finished, so the durations must then be closer.
 */
export const mayHaveTimedOut = ({ trial, wasDone }: Assessment, patienceMs: number): boolean =>
  trial.durationMs >= patienceMs * (1 - (wasDone ? JITTER / 2 : JITTER))

/** Returns the time from the last delivery to the end of the test, in ms. Work outside Kafka takes at most this long. */
export function workMsOf({ steps, durationMs }: TrialRecord): number {
  return durationMs - (steps.findLast(({ api }) => api === 'Fetch')?.atMs ?? durationMs)
}

function lastCommitOf(trial: TrialRecord, baseline: TrialRecord): LastCommit | undefined {
  const stop = trial.stops.findLast(({ status }) => status === undefined)
  if (stop === undefined || stop.atMs > trial.durationMs) return undefined
  // A graceful shutdown commits after the signal.
  const commit = trial.steps.findLast(({ deliveredMs = Infinity }) => deliveredMs <= stop.atMs)
  if (commit === undefined) return undefined
  const ageMs = Math.max(stop.atMs, commit.atMs) - commit.deliveredMs!
  return { ageMs, mayBeEarly: ageMs < workMsOf(baseline) }
}

/** The exit code does not tell which of several brokers served the failed test, so only a loss is attributed to one. */
function brokerWithLoss(
  trial: TrialRecord,
  undisturbed: readonly TrialRecord[],
): TrialRecord | undefined {
  const { brokers, brokerCount, events } = trial
  return brokers
    ?.map((each) => ({ ...trial, ...each, brokerCount, events: [...each.events, events.at(-1)!] }))
    .filter(({ fired }) => fired.length > 0)
    .find((each) => symptomsOf(each, compareWithRuns(each.states, undisturbed)).includes('lost'))
}

/** A consumer that starts at the latest offset rightly misses what is produced while its start is delayed. */
function hasMissedStart(
  { trial, symptom, comparison }: Assessment,
  baseline: TrialRecord,
): boolean {
  const firstFetchMs = trial.steps.find(({ api }) => api === 'Fetch')?.atMs ?? Infinity
  return (
    (symptom === 'lost' || symptom === 'undecided') &&
    trial.fired.every((each) => isAtRequest(each) && isSetup(each.api)) &&
    trial.firedMs! < firstFetchMs &&
    baseline.totals.has('ListOffsets') &&
    (comparison?.hasStartedLate ?? !baseline.behaviours.has('earliest'))
  )
}

/** A service need only process the valid records. The test may reject a result or a dead letter for the other one. */
function mayHaveAcceptedPoison({ trial, comparison }: Assessment, baseline: TrialRecord): boolean {
  const poison = trial.fired.find(isPoison)
  if (poison === undefined) return false
  if (comparison?.expectsResults) return !comparison.hasShortTopic
  return mayDecode(baseline.samples.get(poison.topic)!.value!)
}

/** Returns the symptoms that the end state proves, the most severe first. */
export function symptomsOf(
  { aftermath, states, hasKnownHang, fired }: TrialRecord,
  comparison: Comparison | undefined,
): readonly ExploreSymptom[] {
  if (aftermath?.end === 'crashing') return ['crashed']
  if (comparison === undefined) return []
  const { hasAllInput, hasFewerResults, hasLastResults, hasGap, uncommitted, unfetched } =
    comparison
  const lacksResults = hasAllInput && hasFewerResults
  const hasWork = uncommitted.length + unfetched.length + states.at(-1)!.openTransactions.length > 0
  // Clients that end with the test take their pending retries with them.
  const isFinal = aftermath?.end !== 'busy' || hasKnownHang
  const hasContinued = lacksResults && hasLastResults
  const isSettled = aftermath !== undefined && aftermath.end !== 'busy'
  const isBlocked = fired.some(isPoison) && !comparison.expectsResults && hasWork
  const proven = {
    stuck:
      aftermath?.end === 'stalled' &&
      (unfetched.length > 0 || isBlocked || (lacksResults && hasWork && !hasLastResults)),
    lost: comparison.isMatched && (hasGap ? isFinal || hasContinued : isSettled && hasContinued),
    reordered: comparison.reordered.length > 0,
    // Duplicates are harmless to most tests, so they do not explain a failure with missing results.
    duplicated: comparison.duplicated.length > 0 && !hasFewerResults,
  }
  return (Object.keys(proven) as (keyof typeof proven)[]).filter((each) => proven[each])
}

const isCommitted = ({ offsets, uncommitted }: Comparison): boolean =>
  offsets.length > 0 && uncommitted.length === 0

/** @param before the comparison at the end of the test, if the service was watched after it */
function doubtOf(
  { trial, symptom, comparison }: Assessment,
  before: Comparison | undefined,
): ExploreDoubt | undefined {
  const { aftermath, fired } = trial
  if (fired.at(-1)?.kind === 'split' && trial.plan.length > 1) return 'slow'
  if (endedWhileDown(trial)) return doubtAfterStop(trial, comparison)
  if (aftermath?.end === 'busy' || (!aftermath && trial.isRebalancing)) return 'slow'
  if (symptom !== 'undecided' || comparison?.hasGap) return undefined
  const isComplete =
    comparison?.isMatched && !comparison.hasOtherValues && !comparison.hasFewerResults
  if (isComplete && before?.hasFewerResults) return 'slow'
  if (fired.some(addsInstance)) return before?.uncommitted.length ? 'slow' : 'instances'
  // A longer timeout would not have helped a test whose clients had closed long before its end.
  const { closedSinceMs = Infinity, endMs = trial.durationMs } = trial
  if (!aftermath && comparison?.hasFewerResults && closedSinceMs < endMs - TEARDOWN_MS)
    return 'retries'
  // With all its input in Kafka, a service has no caller to which it could have reported the error.
  const mayHaveReported = !aftermath || !comparison?.hasAllInput || isComplete
  return trial.hasUnretriedFailure &&
    mayHaveReported &&
    !trial.stops.some(({ status }) => status === undefined)
    ? 'retries'
    : undefined
}

function doubtAfterStop(trial: TrialRecord, comparison: Comparison | undefined): ExploreDoubt {
  const { aftermath, durationMs, stops, firedMs } = trial
  // A restarted producer that has dropped its records sends no request, so it seems to be down.
  const hasNothingToSend =
    aftermath?.end === 'idle' && comparison?.hasFewerResults && trial.inputs.size === 0
  if (hasNothingToSend && durationMs > stops.at(-1)!.atMs + READY_MS) return 'retries'
  return durationMs - firedMs! < BACKOFF_MS ? 'down' : 'slow'
}

/** Whether the test ended between a stop of the service and its return. */
function endedWhileDown({ stops, steps, setupSteps, durationMs, events }: TrialRecord): boolean {
  const stop = stops.findLast(({ atMs }) => atMs <= durationMs + LATE_MS)
  if (stop === undefined) return false
  const restartMs =
    events.find(({ atMs, kind }) => atMs >= stop.atMs && kind === 'restart')?.atMs ?? stop.atMs
  const firstMs = (all: typeof steps): number =>
    all.find(({ atMs }) => atMs > restartMs)?.atMs ?? Infinity
  return durationMs < Math.min(firstMs(steps), firstMs(setupSteps) + READY_MS)
}

function latenessOf(
  { trial, comparison, symptom, wasDone }: Assessment,
  baseline: TrialRecord,
): number {
  const { firedMs = 0, faultsEndedMs, progressMs, endMs = trial.durationMs, steps } = trial
  if (!trial.fired.some((each) => isAtRequest(each) || each.kind === 'hold')) return 0
  if (trial.aftermath === undefined) {
    // Clients that end with the test cannot be observed catching up. Their backoff may double an outage.
    const isDone = comparison !== undefined && isCommitted(comparison)
    const mayCatchUp = !isDone && endMs - firedMs <= 2 * (faultsEndedMs - firedMs) + BACKOFF_MS
    return (mayCatchUp ? endMs : Math.max(progressMs, firedMs)) - firedMs
  }
  const lastMs = Math.max(progressMs, faultsEndedMs)
  // Work outside Kafka continues after the last request.
  const unseenMs =
    symptom === 'undecided' && !wasDone ? baseline.durationMs - baseline.progressMs : 0
  if (lastMs + unseenMs <= endMs - LATE_MS || lastMs < firedMs + LATE_MS) return 0
  // A slow start of the undisturbed run must not hide the delay.
  const slowStartMs = baseline.steps[0]!.atMs - (steps[0]?.atMs ?? Infinity)
  return lastMs - baseline.progressMs + Math.max(0, slowStartMs)
}
