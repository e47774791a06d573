// Runs the trials of a search or a replay, and confirms failures. README.md describes the stages.
import { HAS_SIGNALS } from '../../env/process/processes.ts'
import { systemClock } from '../../env/time/clock.ts'
import type { ConsoleLoader } from '../embedded/control/context.ts'
import { durationMs } from '../embedded/nodes/broker-clock.ts'
import { loadSeed } from '../embedded/seed/seed-file.ts'
import { checkExploreOptions } from './check-options.ts'
import type {
  Exploration,
  ExploreCaveat,
  ExploreDisturbance,
  ExploreDoubt,
  ExploreFailure,
  ExploreGap,
  ExploreOptions,
  ExploreSuspicion,
  ExploreSymptom,
  ExploreTrial,
} from './exploration.ts'
import { awaitsHiddenCommit, type Candidate, Candidates } from './planning/candidates.ts'
import { Patience, TEST_SHARE } from './planning/patience.ts'
import {
  addsInstance,
  describePlan,
  isAtRequest,
  isExtraRecords,
  isPoison,
  isSetup,
  needsCluster,
  needsSignals,
  type Plan,
  parsePlan,
  parseSelector,
  planId,
  splitsInput,
  stopsService,
} from './planning/plan.ts'
import { STUCK_MS } from './trial/aftermath.ts'
import {
  delayOf,
  runTrial,
  type TrialOptions,
  type TrialRecord,
  type TrialSetup,
} from './trial/trial.ts'
import {
  type Assessment,
  assess,
  JITTER,
  LATE_MS,
  mayHaveTimedOut,
  symptomsOf,
} from './verdict/assessment.ts'
import {
  CLIENT_ADVICE,
  endedAtStop,
  mayBeLost,
  mayNeedTime,
  timeoutAdvice,
  verdictOf,
} from './verdict/coverage.ts'
import { evidenceOf, explainBroken, explainFailure } from './verdict/failure.ts'

const DEFAULT_BUDGET = '120s'
/** Minimum timeout of the undisturbed run, in ms. It may also use the whole budget. */
const MIN_BASELINE_TIMEOUT_MS = 30_000
/** A disturbed trial may take this multiple of the undisturbed run, plus an allowance in ms. */
const TIMEOUT_FACTOR = 3
const TIMEOUT_ALLOWANCE_MS = 15_000
/** Replaces the duration of the undisturbed run until it is known, in ms. */
const ASSUMED_DURATION_MS = 10_000
/** A failure is repeated at least once, and more often if that fits into this time in ms. */
const CONFIRMATION_MS = 20_000
const MAX_REPEATS = 3
/** Attempts to repeat a failure whose disturbance races with a timer of the client, or with the end of the test. */
const RACE_ATTEMPTS = 3
const MAX_NOTES = 10
/** Maximum number of undisturbed runs that are compared to find generated fields. */
const MAX_UNDISTURBED = 4
/** Duration of a split in a control run, in ms. */
const CONTROL_SPLIT_MS = 1500

const NOT_REPEATED = 'The loss did not occur in every repetition, so a replay may pass'

class Interrupted extends Error {}

/** Ends an exploration that cannot give a result. */
class Broken extends Error {
  readonly failure: ExploreFailure

  constructor(failure: ExploreFailure) {
    super(failure.likelyCause)
    this.failure = failure
  }
}

/**
 * Searches for a disturbance that makes the test fail.
 * @throws TypeError or KafkaError if an option or the seed is invalid
 */
export async function runExploration(
  options: ExploreOptions,
  loadConsole: ConsoleLoader,
): Promise<Exploration> {
  checkExploreOptions(options)
  const seed = options.seed === undefined ? undefined : await loadSeed(options.seed)
  return new Explorer({ ...options, seed, loadConsole }).run()
}

const named = (plan: Plan): ExploreDisturbance => ({
  id: planId(plan),
  description: describePlan(plan),
})

function suspicionOf(assessment: Assessment): ExploreSuspicion {
  const { plan, testOutput, serviceOutput } = assessment.trial
  return { ...named(plan), evidence: evidenceOf(assessment), testOutput, serviceOutput }
}

function resultOf({ status, fired, plan, skipReason }: TrialRecord): ExploreTrial['result'] {
  if (skipReason !== undefined) return 'not-reached'
  if (status === 0) return fired.length < plan.length ? 'not-reached' : 'passed'
  return status === undefined ? 'timed-out' : 'failed'
}

const failedWhenDisturbed = ({ status, fired, skipReason }: TrialRecord): boolean =>
  status !== 0 && fired.length > 0 && skipReason === undefined

const isFailedReplay = ({ purpose, result }: ExploreTrial): boolean =>
  purpose === 'replay' && (result === 'failed' || result === 'timed-out')

/** Returns a key that is equal for failures that are probably one bug. Hangs and crashes differ only by their trigger. */
function findingKey({ symptom, likelyCause, id }: ExploreFailure): string {
  const isSpecific = symptom === 'lost' || symptom === 'duplicated' || symptom === 'reordered'
  return `${symptom} ${likelyCause} ${isSpecific || id.split('+').at(-1)!.split(':', 2)}`
}

function mayKillAtCommit({ run, replay, only = [], skip = [] }: ExploreOptions): boolean {
  const selectsAll = (text: string): boolean => ['kill', 'kill-at-commit', 'Fetch'].includes(text)
  if (run === undefined || replay !== undefined || skip.some(selectsAll)) return false
  return (
    only.length === 0 || only.some((each) => selectsAll(each) || each.startsWith('kill-at-commit:'))
  )
}

class Explorer {
  readonly #startMs = systemClock.monotonicMs()
  readonly #budgetMs: number
  readonly #trials: ExploreTrial[] = []
  readonly #findings = new Map<string, ExploreFailure>()
  readonly #unconfirmed: Exploration['unconfirmed'][number][] = []
  readonly #notJudged: ExploreGap[] = []
  readonly #missingResults: ExploreSuspicion[] = []
  /** The first loss that did not repeat. It is reported unless the search finds one that does. */
  #rareLoss: ExploreFailure | undefined
  readonly #recoveredCrashes: Exploration['recoveredCrashes'][number][] = []
  readonly #warnings = new Map<string, Exploration['warnings'][number]>()
  readonly #notes = new Set<string>()
  /** The symptoms with which the test has passed. */
  readonly #tolerated = new Set<ExploreSymptom>()
  /** The shortest time after which the test has given up on a service that was merely slow. */
  #gaveUpMs = Infinity
  /** The first undisturbed run that passed, and the latest ones. */
  readonly #undisturbed: TrialRecord[] = []
  #candidates: Candidates | undefined
  #patience: Patience | undefined
  private readonly setup: TrialSetup

  constructor(setup: TrialSetup) {
    this.setup = setup
    this.#budgetMs = durationMs(setup.budget ?? DEFAULT_BUDGET)
  }

  get #elapsedMs(): number {
    return systemClock.monotonicMs() - this.#startMs
  }

  get #baseline(): TrialRecord | undefined {
    return this.#undisturbed[0]
  }

  async run(): Promise<Exploration> {
    const { replay, onTrial } = this.setup
    let outcome: Exploration['outcome'] = 'passed'
    let broken: ExploreFailure | null = null
    try {
      await (replay === undefined ? this.#search() : this.#replay(parsePlan(replay)))
    } catch (error) {
      if (error instanceof Broken) broken = error.failure
      else if (!(error instanceof Interrupted)) throw error
      outcome = broken === null ? 'interrupted' : 'broken'
    }
    for (const each of this.#trials.filter(isFailedReplay)) onTrial?.(each)
    const findings = [...this.#findings.values()]
    if (this.#rareLoss && !findings.some(({ symptom }) => symptom === 'lost'))
      findings.push(this.#rareLoss)
    if (findings.length > 0 && outcome !== 'interrupted') outcome = 'failed'
    if (broken && findings.length > 0)
      this.#notes.add(`The search ended early. ${broken.likelyCause}`)
    if (outcome === 'passed' && this.#candidates?.isInFirstRound)
      this.#notes.add('The budget ended before each kind of disturbance was tried.')
    const inconclusive = outcome === 'passed' ? this.#caveats() : []
    return {
      outcome: inconclusive.length > 0 ? 'inconclusive' : outcome,
      inconclusive,
      quick: this.setup.quick ?? false,
      failure: findings[0] ?? broken,
      findings,
      unconfirmed: this.#unconfirmed,
      notJudged: this.#notJudged,
      missingResults: this.#missingResults,
      recoveredCrashes: this.#recoveredCrashes,
      notes: [...this.#notes],
      untried: this.#candidates?.remaining.map(named) ?? [],
      trials: this.#trials,
      warnings: [...this.#warnings.values()],
      durationMs: this.#elapsedMs,
    }
  }

  #caveats(): readonly ExploreCaveat[] {
    const last = this.#trials.at(-1)!
    const hasJudged = this.#trials.some(
      ({ purpose, result }) => purpose === 'search' && result === 'passed',
    )
    const applies: Record<ExploreCaveat, boolean> = {
      'missing-results': this.#missingResults.length > 0,
      unconfirmed: this.#unconfirmed.some(({ isSuspicious }) => isSuspicious || !hasJudged),
      'not-reached': last.purpose === 'replay' && last.result === 'not-reached',
    }
    return (Object.keys(applies) as ExploreCaveat[]).filter((each) => applies[each])
  }

  /** @throws Broken if there is nothing to explore */
  async #runBaseline(): Promise<TrialRecord> {
    const trial = await this.#trial('baseline', [])
    this.#addWarnings(trial)
    if (trial.status !== 0 || trial.steps.length === 0) throw new Broken(explainBroken(trial))
    return trial
  }

  async #replay(plan: Plan): Promise<void> {
    // Extra records are modelled on those of the undisturbed run.
    if (plan.some(isExtraRecords)) await this.#runBaseline()
    const trial = await this.#trial('replay', plan)
    if (trial.skipReason !== undefined)
      throw new Broken(explainBroken(trial, `The disturbance does not apply: ${trial.skipReason}.`))
    if (trial.status === 0) return
    if (this.#baseline === undefined && trial.fired.length > 0) await this.#trial('control', [])
    if (trial.fired.length === 0) throw new Broken(explainBroken(trial))
    if (this.#baseline === undefined) this.#notes.add('The test also fails without a disturbance')
    const assessment = await this.#assess(trial)
    const reason = assessment.doubt ?? (await this.#checkPatience(assessment))
    if (reason === undefined) this.#report(assessment, 1)
    else this.#dismiss(assessment, reason)
  }

  async #search(): Promise<void> {
    const { budget, keepGoing } = this.setup
    const baseline = await this.#runBaseline()
    const candidates = this.#candidatesAfter(baseline)
    this.#candidates = candidates
    if (this.setup.poisonRecords && !candidates.remaining.some((plan) => plan.some(isPoison)))
      this.#notes.add(
        'No poison record was tried: none is selected, or applies to the consumed topics',
      )
    let hasDisturbed = false
    // Waits for commits that may never occur do not count against the budget.
    let commitWaitMs = baseline.commitWaitMs ?? 0
    while (
      this.#elapsedMs + baseline.durationMs < this.#budgetMs + commitWaitMs ||
      (budget === undefined && candidates.isInFirstRound)
    ) {
      const candidate = candidates.next()
      if (candidate === undefined) break
      const startMs = this.#elapsedMs
      const fired = await this.#try(candidate, candidates)
      if (awaitsHiddenCommit(candidate)) commitWaitMs += this.#elapsedMs - startMs
      hasDisturbed ||= fired.some(({ kind }) => kind !== 'split')
      if (this.#findings.size > 0 && !keepGoing) return
    }
    if (hasDisturbed) return
    const advice =
      candidates.remaining.length > 0
        ? 'Increase the budget.'
        : `None of the selected ones ${this.setup.quick ? 'is in the short set and ' : ''}applies to this test.`
    throw new Broken(explainBroken(baseline, `No disturbance was tried. ${advice}`))
  }

  /** @returns the disturbances that took effect */
  async #try(candidate: Candidate, candidates: Candidates): Promise<Plan> {
    const { plan } = candidate
    const timeoutMs = this.#patience?.missingTimeoutMs(plan)
    if (timeoutMs !== undefined) {
      this.#notJudged.push({ ...named(plan), ...timeoutAdvice(timeoutMs), wasTried: false })
      return []
    }
    const trial = await this.#trial('search', plan)
    if (trial.skipReason !== undefined) {
      if (plan.some(addsInstance)) candidates.remove((other) => other.some(addsInstance))
      return []
    }
    if (trial.status === 0) candidates.learn(candidate, trial)
    else {
      const failed = await this.#shrink(await this.#assess(trial))
      const reason = await this.#confirm(failed)
      if (reason !== undefined) this.#dismiss(failed, reason)
    }
    return trial.fired
  }

  #candidatesAfter(baseline: TrialRecord): Candidates {
    const { run, seed, varyData = false, poisonRecords = false, only = [], skip = [] } = this.setup
    const [wanted, unwanted] = [only.map(parseSelector), skip.map(parseSelector)]
    if (run === undefined) unwanted.push((plan) => plan.some(stopsService))
    else if (!HAS_SIGNALS) {
      unwanted.push((plan) => plan.some(needsSignals))
      this.#notes.add('Skipped sigterm, second-instance and handover: Windows has no SIGTERM')
    }
    if (baseline.isAttached) {
      unwanted.push((plan) => plan.some(needsCluster))
      this.#notes.add(
        'The test starts its own brokers. They are not moved or stopped, and --seed, --set, --profile, --port, --vary-data and --poison-records do not apply to them',
      )
    }
    return new Candidates(baseline, {
      isAllowed: (plan) =>
        !unwanted.some((each) => each(plan)) &&
        (only.length === 0 || wanted.some((each) => each(plan))),
      variesData: varyData && !baseline.isAttached,
      addsPoison: poisonRecords && !baseline.isAttached,
      isQuick: this.setup.quick ?? false,
      canRepartition: Object.keys({ ...seed?.groups, ...seed?.shareGroups }).length === 0,
    })
  }

  /** Tries the second disturbance of a failed pair alone. */
  async #shrink(pair: Assessment): Promise<Assessment> {
    // A split only makes sure that the test sees the effect of the second disturbance.
    const second = pair.trial.plan[0]?.kind === 'split' ? [] : pair.trial.fired.slice(1)
    if (second.length === 0 || this.#trials.some(({ id }) => id === planId(second))) return pair
    const trial = await this.#trial('search', second)
    const alone = failedWhenDisturbed(trial) ? await this.#assess(trial) : pair
    const isWeaker = alone.doubt || (pair.symptom !== 'undecided' && alone.symptom !== pair.symptom)
    return isWeaker && pair.doubt === undefined ? pair : alone
  }

  /** Reports a failure if its control runs pass and it repeats. @returns the reason if it is not confirmed */
  async #confirm(first: Assessment): Promise<ExploreDoubt | undefined> {
    const failed = first.trial
    if (failed.fired.length === 0) return (await this.#checkSetup(first)) ?? 'flaky'
    if (first.doubt !== undefined) return first.doubt
    if (this.#findings.has(findingKey(explainFailure(first, 1)))) return undefined
    const doubt = (await this.#checkPatience(first)) ?? (await this.#checkSetup(first))
    if (doubt !== undefined) return doubt
    // Each failure that did not repeat makes a coincidence more likely.
    const flakes = this.#unconfirmed.filter(({ reason }) => reason === 'flaky').length
    const affordable = Math.floor(
      CONFIRMATION_MS / (failed.durationMs + (failed.aftermath?.quietMs ?? 1)),
    )
    const repeats =
      Math.max(1, Math.min(MAX_REPEATS, affordable)) + Math.min(MAX_REPEATS, 2 * flakes)
    let last = first
    for (let i = 0; i < repeats; i++) {
      const again = await this.#repeat(failed)
      if (last.symptom === 'lost' && (again?.symptom !== 'lost' || again.doubt)) {
        const failure = explainFailure(last, i + 1)
        this.#rareLoss ??= { ...failure, evidence: [...failure.evidence, NOT_REPEATED] }
        return undefined
      }
      if (again === undefined) return 'flaky'
      last = again
      const later =
        last.doubt ?? (last.symptom === first.symptom ? undefined : await this.#checkPatience(last))
      if (later !== undefined) return later
    }
    this.#report(last, repeats + 1)
    return undefined
  }

  /** @returns undefined if the failure does not recur */
  async #repeat({ plan, status }: TrialRecord): Promise<Assessment | undefined> {
    const isRace = plan.some(({ kind }) => kind === 'kill-at-commit')
    for (let i = 0; i < RACE_ATTEMPTS; i++) {
      // A trial that timed out may only have been slow.
      const trial = await this.#trial('repeat', plan, status === undefined ? 2 : 1)
      if (failedWhenDisturbed(trial)) return this.#assess(trial)
      if (!isRace && resultOf(trial) !== 'not-reached') break
    }
    return undefined
  }

  /** If the service was still catching up when the test gave up, tries a harmless delay that is slightly longer. */
  async #checkPatience(failed: Assessment): Promise<'slow' | undefined> {
    const { trial, latenessMs, wasDone } = failed
    const ms = Math.round(latenessMs * (1 + JITTER))
    if (ms < LATE_MS) return undefined
    if (mayHaveTimedOut(failed, this.#gaveUpMs)) return 'slow'
    const { api, topic, nth } =
      trial.plan.find(isAtRequest) ?? ({ api: 'Fetch', topic: '', nth: 1 } as const)
    const control = await this.#trial('control', [
      { kind: isSetup(api) ? 'slow' : 'pause', api, topic, nth, ms },
    ])
    if (control.status === 0) return undefined
    this.#gaveUpMs = Math.min(this.#gaveUpMs, control.durationMs)
    return !wasDone || mayHaveTimedOut(failed, this.#gaveUpMs) ? 'slow' : undefined
  }

  /** Runs the test with only the harmless parts of a plan: its split and its cluster. @throws Broken */
  async #checkSetup({ trial: { plan }, symptom }: Assessment): Promise<'setup' | undefined> {
    const split = plan
      .filter(isAtRequest)
      .filter(splitsInput)
      .map((each) => ({ ...each, kind: 'split' as const, ms: CONTROL_SPLIT_MS }))
    const cluster: Plan = plan.some(needsCluster) ? [{ kind: 'cluster' }] : []
    if (cluster.length + split.length === 0) return this.#checkUndisturbed()
    const control = await this.#trial('control', [...cluster, ...split])
    if (control.status === 0) return undefined
    await this.#checkUndisturbed()
    // The setup explains missing results only if it causes them by itself.
    if (symptom === 'lost' && assess(control, this.#undisturbed).symptom !== 'lost')
      return undefined
    const needs = [splitsInput, needsCluster].filter((each) => plan.some(each))
    this.#candidates!.remove((other) => needs.every((each) => other.some(each)))
    return 'setup'
  }

  /** @throws Broken if the test no longer passes without a disturbance */
  async #checkUndisturbed(): Promise<undefined> {
    const { id, result } = this.#trials.at(-1)!
    if (id === '' && result === 'passed') return
    const control = await this.#trial('control', [])
    if (control.status !== 0) throw new Broken(explainBroken(control))
  }

  /** If results have unknown values, another undisturbed run shows whether they differ in every run. */
  async #assess(trial: TrialRecord): Promise<Assessment> {
    const hasPassed = trial.status === 0
    const current = () => assess(trial, this.#undisturbed, hasPassed ? undefined : this.#tolerated)
    const first = current()
    if (!first.comparison?.hasOtherValues || (hasPassed && this.#undisturbed.length > 1))
      return first
    await this.#trial('control', [])
    return current()
  }

  /** Notes the differences that a passed test has tolerated. */
  async #checkPassed(record: TrialRecord): Promise<void> {
    const assessment = await this.#assess(record)
    const symptoms = symptomsOf(assessment.trial, assessment.comparison)
    for (const each of symptoms)
      if (each !== 'stuck' && each !== 'crashed') this.#tolerated.add(each)
    if (symptoms.includes('lost')) this.#missingResults.push(suspicionOf(assessment))
  }

  #dismiss(assessment: Assessment, reason: ExploreDoubt): void {
    const { trial } = assessment
    const dismissal = { ...assessment, reason, baseline: this.#baseline }
    const { kind, evidence = [] } = verdictOf(dismissal)
    const suspicion = suspicionOf(assessment)
    this.#patience ??= new Patience(this.#baseline ?? trial, this.setup.run !== undefined)
    const advice =
      kind === 'client'
        ? CLIENT_ADVICE
        : timeoutAdvice(this.#patience.recommendMs(trial), endedAtStop(dismissal))
    const needsTime = kind === 'suspicious' && mayNeedTime(dismissal)
    this.#unconfirmed.push({
      ...suspicion,
      evidence: suspicion.evidence.concat(evidence, needsTime ? advice.remedy : []),
      reason,
      mayBeLost: mayBeLost(dismissal),
      isSuspicious: kind === 'suspicious',
    })
    if (kind === 'suspicious') return
    if (kind === 'timeout') this.#patience.learn(trial)
    this.#notJudged.push({ ...named(trial.plan), ...advice, wasTried: true })
  }

  #report(assessment: Assessment, failures: number): void {
    const failure = explainFailure(assessment, failures)
    this.#findings.set(findingKey(failure), failure)
    this.#addWarnings(assessment.trial)
  }

  #notePassed(record: TrialRecord): void {
    const { plan } = record
    const warnings = plan.some(needsCluster) ? [] : record.brokerWarnings
    for (const each of warnings)
      if (this.#notes.size < MAX_NOTES) this.#notes.add(`Broker warning: ${each}`)
    if (plan.length === 0 && record.steps.length > 0) this.#undisturbed.push(record)
    if (this.#undisturbed.length > MAX_UNDISTURBED) this.#undisturbed.splice(1, 1)
    this.#noteCrash(record)
  }

  /** Records a crash in a passed trial. Of a service that crashes without a disturbance, only the first is recorded. */
  #noteCrash({ fired, crashOutput, skipReason }: TrialRecord): void {
    if (crashOutput === undefined || skipReason !== undefined) return
    if (this.#recoveredCrashes[0]?.id === '') return
    this.#recoveredCrashes.push({ ...named(fired), serviceOutput: crashOutput })
  }

  #addWarnings({ warnings }: TrialRecord): void {
    for (const each of warnings) this.#warnings.set(`${each.kind} ${each.subject}`, each)
  }

  #timeouts(plan: Plan, factor: number): Pick<TrialOptions, 'timeoutMs' | 'suggestedTimeoutMs'> {
    const { timeout } = this.setup
    const { durationMs: usualMs = ASSUMED_DURATION_MS, brokerCount = 1 } = this.#baseline ?? {}
    const derivedMs =
      TIMEOUT_FACTOR * usualMs + brokerCount * (2 * delayOf(plan) + TIMEOUT_ALLOWANCE_MS)
    const neededMs = timeout === undefined ? factor * derivedMs : durationMs(timeout)
    const isKnown = timeout !== undefined || this.#baseline !== undefined
    const timeoutMs = isKnown ? neededMs : Math.max(MIN_BASELINE_TIMEOUT_MS, this.#budgetMs)
    return { timeoutMs, suggestedTimeoutMs: Math.round(TEST_SHARE * Math.min(neededMs, timeoutMs)) }
  }

  /** @throws Interrupted */
  async #trial(purpose: ExploreTrial['purpose'], plan: Plan, factor = 1): Promise<TrialRecord> {
    const { signal, onTrial, timeout } = this.setup
    if (signal?.aborted) throw new Interrupted()
    const limitMs = timeout === undefined ? undefined : durationMs(timeout)
    const record = await runTrial(this.setup, {
      plan,
      ...this.#timeouts(plan, factor),
      undisturbed: this.#undisturbed,
      stuckMs: purpose === 'control' ? undefined : (limitMs ?? STUCK_MS),
      learnsCommitPeriod: purpose === 'baseline' && mayKillAtCommit(this.setup),
    })
    if (signal?.aborted) throw new Interrupted()
    if (record.skipReason !== undefined)
      this.#notes.add(`Skipped ${planId(plan)}: ${record.skipReason}`)
    if (record.status === 0) this.#notePassed(record)
    const trial = {
      number: this.#trials.length + 1,
      purpose,
      ...named(plan),
      result: resultOf(record),
      durationMs: record.durationMs,
      serviceExits: record.stops.filter(({ status }) => status !== undefined).length,
    }
    this.#trials.push(trial)
    if (!isFailedReplay(trial)) onTrial?.(trial)
    if (record.status === 0 && record.fired.length > 0 && purpose !== 'replay')
      await this.#checkPassed(record)
    return record
  }
}
