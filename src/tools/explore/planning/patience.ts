// Learns how long the test waits, and recommends timeouts.

import { compareWithRuns } from '../comparison/comparison.ts'
import { delayOf, type TrialRecord } from '../trial/trial.ts'
import { BACKOFF_MS, workMsOf } from '../verdict/assessment.ts'
import { isAtRequest, type Plan } from './plan.ts'

/** The part of a trial's timeout that is suggested to the test, which should fail with its own message. */
export const TEST_SHARE = 0.75
/** Multiple of an observed recovery that a timeout should allow, because backoffs are random and double. */
const MARGIN = 2
const ROUNDING_MS = 5000

export const roundUp = (ms: number): number => Math.ceil(ms / ROUNDING_MS) * ROUNDING_MS

/** Returns a key that is equal for the same disturbances at other positions. */
const kindsOf = (plan: Plan): string =>
  plan.map((each) => (isAtRequest(each) ? [each.kind, each.api, each.ms] : each.kind)).join()

/** Returns the time for which a plan certainly blocks the service, in ms. */
function blockedMsOf(plan: Plan): number {
  const blocking = plan
    .filter(isAtRequest)
    .filter(({ kind }) => kind === 'outage' || kind === 'error')
  return Math.max(0, ...blocking.map(({ ms }) => ms))
}

export class Patience {
  /** The longest time after which the test has given up by itself, in ms. */
  #limitMs: number | undefined
  /** The recommended timeouts in ms of the kinds that outlasted the test. */
  readonly #outlasting = new Map<string, number>()
  private readonly baseline: TrialRecord
  private readonly hasService: boolean

  constructor(baseline: TrialRecord, hasService: boolean) {
    this.baseline = baseline
    this.hasService = hasService
  }

  /** Records a trial that outlasted the test. */
  learn(trial: TrialRecord): void {
    const { plan, status, durationMs } = trial
    // A test that uses the suggested timeout has no fixed limit.
    if (status !== undefined && durationMs < trial.suggestedTimeoutMs)
      this.#limitMs = Math.max(this.#limitMs ?? 0, durationMs)
    this.#outlasting.set(kindsOf(plan), this.recommendMs(trial))
  }

  /** Returns the timeout in ms with which the test would outlast a trial's recovery. */
  recommendMs({ plan, durationMs, steps, faultsEndedMs, aftermath }: TrialRecord): number {
    const lastMs = Math.max(durationMs, faultsEndedMs, steps.at(-1)?.atMs ?? 0)
    const observedMs = roundUp(MARGIN * lastMs + workMsOf(this.baseline))
    return aftermath ? observedMs : Math.max(observedMs, this.#estimateMs(plan))
  }

  /** Returns the timeout in ms that a plan needs, if neither the test nor the end state could judge it. */
  missingTimeoutMs(plan: Plan): number | undefined {
    if (this.#outlasting.size === 0 || this.#canShowLoss()) return undefined
    const knownMs = this.#outlasting.get(kindsOf(plan))
    // One trial of each kind shows whether a service hangs or crashes.
    if (knownMs !== undefined || this.hasService) return knownMs
    return blockedMsOf(plan) > (this.#limitMs ?? Infinity) ? this.#estimateMs(plan) : undefined
  }

  #canShowLoss(): boolean {
    return (this.baseline.brokers ?? [this.baseline]).some((run) => {
      const comparison = compareWithRuns(run.states, [run])
      return comparison?.expectsResults && (this.hasService || comparison.hasAllInput)
    })
  }

  #estimateMs(plan: Plan): number {
    return roundUp(this.baseline.durationMs + MARGIN * delayOf(plan) + BACKOFF_MS)
  }
}
