// Separates failed trials that may hide a bug from those that are only gaps in coverage.

import type { ExploreDoubt, ExploreGap } from '../exploration.ts'
import { hasAssumedHiddenCommit } from '../planning/commit-prediction.ts'
import { roundUp, TEST_SHARE } from '../planning/patience.ts'
import type { TrialRecord } from '../trial/trial.ts'
import { type Assessment, BACKOFF_MS, JITTER, TEARDOWN_MS, workMsOf } from './assessment.ts'

/** A failed trial that is not reported as a bug. */
export interface Dismissal extends Assessment {
  readonly reason: ExploreDoubt
  readonly baseline: TrialRecord | undefined
}

export interface Verdict {
  /** `timeout` and `client` are gaps in coverage. */
  readonly kind: 'suspicious' | 'timeout' | 'client'
  /** The observation that makes a trial suspicious although its reason is harmless. */
  readonly evidence?: string
}

interface Rule extends Verdict {
  readonly applies: (dismissal: Dismissal) => boolean
}

const suspicious = (applies: Rule['applies'], evidence: string): Rule => ({
  kind: 'suspicious',
  applies,
  evidence,
})

/** The first rule that applies decides. */
const RULES: readonly Rule[] = [
  suspicious(hasPassedInput, 'The service committed or skipped input that has no result'),
  suspicious(hasCrashed, 'The service exited with an error'),
  { kind: 'client', applies: ({ reason, trial }) => reason === 'client' && trial.hasKnownHang },
  { kind: 'suspicious', applies: mayBeLost },
  { kind: 'suspicious', applies: isUnrelatedToTime },
  suspicious(hasNotRecovered, 'The service did not finish its work after the test'),
  suspicious(lacksResults, 'Records may be lost: results were still missing after the recovery'),
  suspicious(mayHaveLostElsewhere, 'The service may have committed unfinished work'),
  suspicious(hadTimeToFinish, 'The service had caught up long before the test ended'),
  { kind: 'timeout', applies: () => true },
]

export const verdictOf = (dismissal: Dismissal): Verdict =>
  RULES.find(({ applies }) => applies(dismissal))!

/** Whether a client gave up records, and Kafka has no uncommitted input from which to write them again. */
export function mayBeLost({ reason, comparison }: Dismissal): boolean {
  if (reason !== 'retries' || comparison === undefined) return false
  return comparison.hasFewerResults && comparison.uncommitted.length === 0
}

/** Whether a longer timeout could decide a suspicious trial. */
export function mayNeedTime(dismissal: Dismissal): boolean {
  return ![isUnrelatedToTime, mayBeLost, lacksResults, hadTimeToFinish].some((holds) =>
    holds(dismissal),
  )
}

/** Whether the test ended so soon after a stop that one of its calls to the service may have broken. */
export function endedAtStop({ reason, trial }: Dismissal): boolean {
  return reason === 'down' && trial.stops.some(({ atMs }) => trial.durationMs < atMs + TEARDOWN_MS)
}

function hasPassedInput({ symptom, comparison }: Dismissal): boolean {
  return symptom === 'lost' || Boolean(comparison?.hasGap || comparison?.skipped.length)
}

function hasCrashed({ trial }: Dismissal): boolean {
  return trial.crashOutput !== undefined
}

function isUnrelatedToTime({ reason, trial }: Dismissal): boolean {
  if (reason !== 'retries') return reason !== 'slow' && reason !== 'down'
  // Clients that end with the test may still have been waiting to retry.
  const { aftermath, faultsEndedMs, endMs = trial.durationMs, closedSinceMs = Infinity } = trial
  const wasRetrying = endMs < faultsEndedMs + BACKOFF_MS && endMs < closedSinceMs + TEARDOWN_MS
  return aftermath !== undefined || !wasRetrying
}

function hasNotRecovered({ trial: { aftermath } }: Dismissal): boolean {
  return aftermath !== undefined && aftermath.end !== 'idle'
}

function lacksResults({ trial, comparison }: Dismissal): boolean {
  if (comparison === undefined || !comparison.hasShortTopic) return false
  // Without input in Kafka, nothing shows that the missing results are merely pending.
  if (comparison.offsets.length === 0)
    return trial.aftermath !== undefined || trial.hasUnretriedFailure
  return trial.aftermath !== undefined && comparison.hasAllInput
}

function mayHaveLostElsewhere({ trial, comparison, lastCommit }: Dismissal): boolean {
  // A manual commit after quick work also triggers this kill, so its timing is no evidence.
  if (hasAssumedHiddenCommit(trial)) return false
  return !comparison?.expectsResults && Boolean(lastCommit?.mayBeEarly)
}

/** A late commit does not explain why a test missed results outside Kafka. */
function hadTimeToFinish({ trial, baseline }: Dismissal): boolean {
  if (trial.aftermath === undefined || baseline === undefined) return false
  const workedMs = trial.steps.findLast(({ api }) => api !== 'OffsetCommit')?.atMs ?? 0
  const neededMs = workMsOf(baseline) * (1 + JITTER) + TEARDOWN_MS
  return Math.max(workedMs, trial.faultsEndedMs) + neededMs < trial.durationMs
}

type Advice = Pick<ExploreGap, 'reason' | 'timeoutMs' | 'remedy'>

export const CLIENT_ADVICE: Advice = {
  reason: 'client',
  timeoutMs: null,
  remedy:
    'librdkafka hangs after a failed OffsetFetch (confluentinc/librdkafka#5586), or in send_offsets_to_transaction after a disconnect. No timeout helps: use a release without the defect, and until then restart a service whose lag does not fall',
}

/** @param wasDown whether the test ended while the service was stopped */
export function timeoutAdvice(timeoutMs: number, wasDown = false): Advice {
  const retry = wasDown ? ' and retry any calls to the service' : ''
  const trialMs = roundUp(timeoutMs / TEST_SHARE)
  const remedy = `To outlast the recovery, let the test wait ${timeoutMs / 1000} s${retry}, and specify --timeout ${trialMs / 1000}s`
  return { reason: 'timeout', timeoutMs, remedy }
}
