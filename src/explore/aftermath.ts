// Watches the service after its test has failed, to learn whether it was only late.
import { compare } from './comparison.js'
import type { EndState } from './end-state.js'
import type { Probe } from './probe.js'
import type { ServiceStop } from './supervisor.js'
import type { TrialClock } from './trial-clock.js'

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

export async function watchAftermath(
  probe: Probe,
  clock: TrialClock,
  stops: readonly ServiceStop[],
  reference: EndState | null | undefined,
  stuckMs: number,
): Promise<Aftermath> {
  const stateAtTestEnd = await probe.readState()
  const startMs = clock.nowMs()
  // A restart takes about as long as the first start.
  const startupMs = stops.length > 0 ? (probe.traffic.steps[0]?.atMs ?? 0) : 0
  let [state, changedMs] = [stateAtTestEnd, probe.progressMs]
  let notJoiningMs = startMs
  while (!clock.isOver && !probe.stuck.isDetected) {
    const sinceMs = Math.max(changedMs, clock.calmSinceMs)
    const quietMs = clock.nowMs() - sinceMs
    const result = (end: Aftermath['end']): Aftermath => ({ end, quietMs, stateAtTestEnd })
    const work = remainingWork(state, reference)
    const crashes = stops.filter(({ atMs, status }) => status && atMs > sinceMs).length
    if (work === 'complete' && quietMs > COMPLETE_MS) return result('idle')
    if (crashes >= CRASH_LOOP_EXITS && quietMs > IDLE_MS) return result('crashing')
    const idleMs = Math.min(
      quietMs,
      clock.nowMs() - (stops.findLast((each) => each.status)?.atMs ?? 0),
    )
    // The coordinator may be waiting for a session to expire.
    if (probe.disturber.joining === 0) notJoiningMs = clock.nowMs()
    const mayRetry = work === 'none' && stops.length === 0 && probe.traffic.unretried.size > 0
    const isLastPoll =
      clock.nowMs() > Math.max(startMs, clock.calmSinceMs) + MAX_STUCK_PERIODS * stuckMs
    // A service that repeats its work may recover when its retries are exhausted. kafkajs needs over a minute.
    const isRetrying = clock.nowMs() - (probe.traffic.steps.at(-1)?.atMs ?? 0) < stuckMs
    if (clock.nowMs() > notJoiningMs + COMPLETE_MS) changedMs = clock.nowMs()
    else if (work !== 'some' && !mayRetry && idleMs > IDLE_MS + startupMs) return result('idle')
    else if (idleMs > stuckMs + startupMs && (isLastPoll || !isRetrying)) return result('stalled')
    if (isLastPoll) break
    await clock.wait(POLL_MS)
    const next = await probe.readState()
    if (progressOf(next) !== progressOf(state)) changedMs = clock.nowMs()
    state = next
  }
  return { end: 'busy', quietMs: 0, stateAtTestEnd }
}

function remainingWork(state: EndState | null, reference: EndState | null | undefined) {
  if (state === null) return 'some'
  const { isExact, hasFewerResults, uncommitted, unfetched } = compare(state, reference ?? state)
  const hasAllResults = Boolean(reference) && isExact && !hasFewerResults
  if (hasAllResults) return uncommitted.length === 0 ? 'complete' : 'commit'
  const hasNotStarted =
    state.hasGroups && state.partitions.every((each) => each.position === undefined)
  return uncommitted.length + unfetched.length > 0 || (!reference && hasNotStarted)
    ? 'some'
    : 'none'
}

/** Returns a value that changes with each new result or commit, but not if the service repeats itself. */
const progressOf = (state: EndState | null): string =>
  `${state?.partitions.map(({ records, committed }) => [new Set(records.map(({ hash }) => hash)).size, committed])}`
