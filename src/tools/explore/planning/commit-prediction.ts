// Plans the disturbance `kill-at-commit` from the commits of earlier trials.
import {
  DELIVERIES,
  DELIVERIES_BESIDE_MANUAL_COMMITS,
  MANUAL_COMMIT_LEAD_MS,
} from '../disturbances/auto-commit.ts'
import type { TrialRecord } from '../trial/trial.ts'
import type { RequestDisturbance } from './plan.ts'

/** Commit periods are usually multiples of this, in ms. With a shorter one, any delivery is just before a commit. */
const USUAL_STEP_MS = 500
/** A prediction was right if the commit followed a delayed delivery within this time, in ms. */
const MAX_LEAD_MS = 200
/** The default of `auto.commit.interval.ms`. */
const DEFAULT_PERIOD_MS = 5000

export function predictCommit({
  commitPeriodMs = 0,
  totals,
}: TrialRecord): RequestDisturbance | undefined {
  const count = totals.get('Fetch') ?? 0
  const ms = Math.round(commitPeriodMs / USUAL_STEP_MS) * USUAL_STEP_MS
  if (ms === 0 || count < 2) return undefined
  // Input remains at the kill, so that the service cannot finish a batch of all records.
  const nth = Math.max(1, Math.floor((count - 1) / DELIVERIES))
  return { kind: 'kill-at-commit', api: 'Fetch', topic: '', nth, ms }
}

/** Assumes the default period if the measured one differs, because manual commits hide the automatic ones. */
export function predictHiddenCommit(baseline: TrialRecord): RequestDisturbance | undefined {
  const { mayCommitInBackground, commitPeriodMs, totals } = baseline
  if (!mayCommitInBackground || commitPeriodMs === undefined) return undefined
  if ((totals.get('Fetch') ?? 0) < DELIVERIES_BESIDE_MANUAL_COMMITS) return undefined
  if (predictCommit(baseline)?.ms === DEFAULT_PERIOD_MS) return undefined
  return { kind: 'kill-at-commit', api: 'Fetch', topic: '', nth: 1, ms: DEFAULT_PERIOD_MS }
}

/** Tests whether a trial assumed the default period, although the service committed much earlier. */
export function hasAssumedHiddenCommit(trial: TrialRecord): boolean {
  const { fired, mayCommitInBackground, commitPeriodMs = Infinity } = trial
  return (
    mayCommitInBackground &&
    commitPeriodMs < DEFAULT_PERIOD_MS - MANUAL_COMMIT_LEAD_MS &&
    fired.some((each) => each.kind === 'kill-at-commit' && each.ms === DEFAULT_PERIOD_MS)
  )
}

/** Returns the disturbance with the period that its trial has measured, if the deliveries missed the commit. */
export function correctPrediction(
  tried: RequestDisturbance,
  { steps, stops, firedMs = 0, commitPeriodMs = 0 }: TrialRecord,
): RequestDisturbance | undefined {
  const killedMs = stops[0]?.atMs ?? Infinity
  const commit = steps.findLast(({ api, atMs }) => api === 'OffsetCommit' && atMs <= killedMs)
  if (commit === undefined || commitPeriodMs < USUAL_STEP_MS / 2) return undefined
  const sinceMs = Math.max(firedMs, commit.atMs - MAX_LEAD_MS)
  const wasRight = steps.some(
    ({ api, atMs }) => api === 'Fetch' && atMs > sinceMs && atMs < commit.atMs,
  )
  return wasRight ? undefined : { ...tried, ms: Math.round(commitPeriodMs) }
}
