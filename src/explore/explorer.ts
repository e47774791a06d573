import { systemClock } from '../env/time/clock.js'
import { durationMs } from '../runtime/broker-clock.js'
import type { ConsoleLoader } from '../runtime/control/context.js'
import { loadSeed } from '../runtime/seed/seed-file.js'
import { Candidates } from './candidates.js'
import { checkExploreOptions } from './check-options.js'
import type {
  Exploration,
  ExploreDisturbance,
  ExploreOptions,
  ExploreTrial,
} from './exploration.js'
import { explainFailure } from './failure.js'
import { describePlan, isAtRequest, isExtraRecords, type Plan, parsePlan, planId } from './plan.js'
import { delayOf, runTrial, type TrialRecord, type TrialSetup } from './trial.js'

const DEFAULT_BUDGET = '120s'
/** Minimum timeout of the undisturbed run, in ms. It may also use the whole budget. */
const MIN_BASELINE_TIMEOUT_MS = 30_000
/** A disturbed trial may take this multiple of the undisturbed run, plus an allowance in ms. */
const TIMEOUT_FACTOR = 3
const TIMEOUT_ALLOWANCE_MS = 15_000
/** A failure is repeated at least once, and more often if that fits into this time in ms. */
const CONFIRMATION_MS = 20_000
const MAX_REPEATS = 3
/** Progress within this time before the end of a failed test may have come too late for it, in ms. */
const LATE_MS = 200
/** The fraction by which durations may vary between trials. */
const JITTER = 0.25

type Verdict = Pick<Exploration, 'outcome'> & { trial?: TrialRecord; failures?: number }

class Interrupted extends Error {}

/**
 * Searches for a disturbance that makes the test fail.
 * @throws TypeError or KafkaError if an option or the seed is invalid
 */
export async function runExploration(
  options: ExploreOptions,
  loadConsole: ConsoleLoader,
): Promise<Exploration> {
  checkExploreOptions(options)
  const { test, run, cwd, env, signal } = options
  const seed = options.seed === undefined ? undefined : await loadSeed(options.seed)
  return new Explorer(options, { test, run, seed, cwd, env, signal, loadConsole }).run()
}

const named = (plan: Plan): ExploreDisturbance => ({
  id: planId(plan),
  description: describePlan(plan),
})

function resultOf({ status, firedMs }: TrialRecord): ExploreTrial['result'] {
  if (status === 0) return firedMs === undefined ? 'not-reached' : 'passed'
  return status === undefined ? 'timed-out' : 'failed'
}

const failedWhenDisturbed = ({ status, firedMs, isClientStuck }: TrialRecord): boolean =>
  status !== 0 && firedMs !== undefined && !isClientStuck

class Explorer {
  readonly #startMs = systemClock.monotonicMs()
  readonly #budgetMs: number
  readonly #trials: ExploreTrial[] = []
  readonly #unconfirmed: Exploration['unconfirmed'][number][] = []
  /** The shortest time after which the test has given up on a service that was merely slow. */
  #patienceMs = Infinity
  #baseline: TrialRecord | undefined
  #candidates: Candidates | undefined

  constructor(
    private readonly options: ExploreOptions,
    private readonly setup: TrialSetup,
  ) {
    this.#budgetMs = durationMs(options.budget ?? DEFAULT_BUDGET)
  }

  get #elapsedMs(): number {
    return systemClock.monotonicMs() - this.#startMs
  }

  async run(): Promise<Exploration> {
    const { replay } = this.options
    const running = replay === undefined ? this.#search() : this.#replay(parsePlan(replay))
    const {
      outcome,
      trial,
      failures = 1,
    } = await running.catch((error): Verdict => {
      if (error instanceof Interrupted) return { outcome: 'interrupted' }
      throw error
    })
    const warnings = [this.#baseline, trial].flatMap((each) => each?.warnings ?? [])
    return {
      outcome,
      failure: trial === undefined ? null : explainFailure({ ...trial, warnings }, failures),
      unconfirmed: this.#unconfirmed,
      untried: this.#candidates?.remaining.map(named) ?? [],
      trials: this.#trials,
      warnings: [
        ...new Map(warnings.map((each) => [`${each.kind} ${each.subject}`, each])).values(),
      ],
      durationMs: this.#elapsedMs,
    }
  }

  /** @returns a verdict if there is nothing to explore */
  async #runBaseline(): Promise<Verdict | undefined> {
    const trial = await this.#trial('baseline', [])
    this.#baseline = trial
    const isUsable = trial.status === 0 && trial.traffic.steps.length > 0
    return isUsable ? undefined : { outcome: 'broken', trial }
  }

  async #replay(plan: Plan): Promise<Verdict> {
    // Extra records are modelled on those of the undisturbed run.
    const broken = plan.some(isExtraRecords) ? await this.#runBaseline() : undefined
    if (broken !== undefined) return broken
    const trial = await this.#trial('replay', plan)
    if (trial.status === 0) return { outcome: 'passed' }
    if (trial.firedMs !== undefined) return { outcome: 'failed', trial }
    return { outcome: 'broken', trial: { ...trial, plan: [] } }
  }

  async #search(): Promise<Verdict> {
    const broken = await this.#runBaseline()
    if (broken !== undefined) return broken
    const baseline = this.#baseline!
    const { groups, shareGroups } = this.setup.seed ?? {}
    const candidates = new Candidates(baseline, {
      canKill: this.setup.run !== undefined,
      variesData: this.options.varyData ?? false,
      canRepartition: Object.keys({ ...groups, ...shareGroups }).length === 0,
    })
    this.#candidates = candidates
    while (this.#elapsedMs + baseline.durationMs < this.#budgetMs) {
      const candidate = candidates.next()
      if (candidate === undefined) break
      const trial = await this.#trial('search', candidate.plan)
      if (trial.status === 0) candidates.learn(candidate, trial)
      const verdict =
        trial.status === 0 ? undefined : await this.#confirm(await this.#shrink(trial))
      if (verdict !== undefined) return verdict
    }
    return { outcome: 'passed' }
  }

  /** Tries the second disturbance of a failed pair alone. The first has already passed alone. */
  async #shrink(failed: TrialRecord): Promise<TrialRecord> {
    // A split only makes sure that the test sees the effect of the second disturbance.
    const second = failed.plan[0]?.kind === 'split' ? [] : failed.plan.slice(1)
    if (second.length === 0 || this.#trials.some(({ id }) => id === planId(second))) return failed
    const alone = await this.#trial('search', second)
    return failedWhenDisturbed(alone) ? alone : failed
  }

  /** @returns undefined if the search should continue */
  async #confirm(failed: TrialRecord): Promise<Verdict | undefined> {
    const dismiss = (reason: Exploration['unconfirmed'][number]['reason']): undefined => {
      this.#unconfirmed.push({ ...named(failed.plan), reason })
    }
    if (failed.isClientStuck) return dismiss('client')
    const controlPlan = this.#controlFor(failed)
    const isLate = controlPlan.length > 0
    if (isLate && failed.durationMs >= this.#patienceMs * (1 - JITTER)) return dismiss('slow')
    const control = await this.#trial('control', controlPlan)
    if (control.status !== 0) {
      if (!isLate) return { outcome: 'broken', trial: control }
      this.#patienceMs = Math.min(this.#patienceMs, control.durationMs)
      return dismiss('slow')
    }
    // The test gave up while the rest of the input was being withheld.
    if (failed.firedMs === undefined && failed.plan[0]?.kind === 'split') return dismiss('slow')
    // Each failure that did not repeat makes a coincidence more likely.
    const doubts = this.#unconfirmed.filter(({ reason }) => reason === 'flaky').length
    const affordable = Math.floor(CONFIRMATION_MS / (failed.durationMs + 1))
    const repeats =
      Math.max(1, Math.min(MAX_REPEATS, affordable)) + Math.min(MAX_REPEATS, 2 * doubts)
    let trial = failed
    for (let i = 0; i < repeats && failedWhenDisturbed(trial); i++) {
      // A trial that timed out may only have been slow.
      trial = await this.#trial('repeat', failed.plan, failed.status === undefined ? 2 : 1)
    }
    return failedWhenDisturbed(trial)
      ? { outcome: 'failed', trial, failures: repeats + 1 }
      : dismiss('flaky')
  }

  /**
   * Returns the plan that the test must pass for a failure to count. If the service was still catching up
   * when the test gave up, that is a harmless delay that is slightly longer. Otherwise it is no disturbance.
   */
  #controlFor(failed: TrialRecord): Plan {
    const { plan } = failed
    const anchor = plan.find(isAtRequest)
    const isDelaying = anchor !== undefined || plan.some(({ kind }) => kind === 'hold')
    const ms = isDelaying ? Math.round(this.#latenessMs(failed) * (1 + JITTER)) : 0
    return ms < LATE_MS ? [] : [{ api: 'Fetch', topic: '', nth: 1, ...anchor, kind: 'pause', ms }]
  }

  /** Returns by how much the service was late, or 0 if it was not catching up when the test ended. */
  #latenessMs({ plan, firedMs, progressMs, durationMs, traffic }: TrialRecord): number {
    if (firedMs === undefined) return 0
    // Clients that end with the test cannot be observed catching up. Their backoff may double an outage.
    const isWithinOutage = durationMs - firedMs <= 2 * delayOf(plan.at(-1)!)
    if (this.setup.run === undefined && isWithinOutage) return durationMs - firedMs
    const isLate = progressMs > durationMs - LATE_MS && progressMs >= firedMs + LATE_MS
    const baseline = this.#baseline!
    // A slow start of the undisturbed run must not hide the delay.
    const slowStartMs = baseline.traffic.steps[0]!.atMs - (traffic.steps[0]?.atMs ?? Infinity)
    return isLate ? progressMs - baseline.progressMs + Math.max(0, slowStartMs) : 0
  }

  #timeoutMs(plan: Plan, factor: number): number {
    const { timeout } = this.options
    if (timeout !== undefined) return durationMs(timeout)
    if (this.#baseline === undefined) return Math.max(MIN_BASELINE_TIMEOUT_MS, this.#budgetMs)
    const delayMs = plan.reduce((sum, each) => sum + delayOf(each), 0)
    const usualMs = TIMEOUT_FACTOR * this.#baseline.durationMs
    return factor * (usualMs + 2 * delayMs + TIMEOUT_ALLOWANCE_MS)
  }

  /** @throws Interrupted */
  async #trial(purpose: ExploreTrial['purpose'], plan: Plan, factor = 1): Promise<TrialRecord> {
    const { signal, onTrial } = this.options
    if (signal?.aborted) throw new Interrupted()
    const record = await runTrial(this.setup, {
      plan,
      timeoutMs: this.#timeoutMs(plan, factor),
      baseline: this.#baseline,
      awaitsRecovery: purpose === 'search',
    })
    if (signal?.aborted) throw new Interrupted()
    const number = this.#trials.length + 1
    const { durationMs } = record
    const trial = { number, purpose, ...named(plan), result: resultOf(record), durationMs }
    this.#trials.push(trial)
    onTrial?.(trial)
    return record
  }
}
