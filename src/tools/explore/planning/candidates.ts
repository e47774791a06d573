// Chooses and ranks the disturbances that are worth trying after a trial.

import { GRACE_MS } from '../disturbances/deployment.ts'
import { poisonKindsFor } from '../disturbances/poison.ts'
import type { Step } from '../evidence/traffic.ts'
import type { TrialRecord } from '../trial/trial.ts'
import { correctPrediction, predictCommit, predictHiddenCommit } from './commit-prediction.ts'
import {
  addsInstance,
  type DataApi,
  ERRORS,
  isAtRequest,
  isCommit,
  type Plan,
  planId,
  type RequestDisturbance,
  type SetupApi,
  type StepApi,
} from './plan.ts'

/** A lower rank is tried earlier. */
export interface Candidate {
  readonly plan: Plan
  readonly rank: number
}

export interface Capabilities {
  readonly isAllowed: (plan: Plan) => boolean
  readonly variesData: boolean
  readonly addsPoison?: boolean
  /** Limits the search to the short set. */
  readonly isQuick?: boolean
  /** Seeded offsets would refer to other records after repartitioning. */
  readonly canRepartition: boolean
}

type Entry = readonly [rank: number, kind: RequestDisturbance['kind'], ms?: number]

/** Longer than the default auto-commit interval. */
const AUTO_COMMIT_WAIT_MS = 6000
/** Longer than the default retries of kafkajs and sarama, in ms. */
const LONG_OUTAGE_MS = 15_000
/** Longer than a typical poll timeout, in ms. */
const SLOW_MS = 2500
/** Duration of an error that must reach all clients of the service, or outlast a single retry, in ms. */
const REPEATED_ERROR_MS = 1500

/**
 * The disturbances of each API. A crash on either side of a commit comes first, because it separates
 * at-most-once, at-least-once and exactly-once processing. Writes with an unknown outcome follow.
 * Disturbances that take seconds, or that clients usually absorb, come last.
 *
 * No outage starts at an OffsetCommit. It would lose the last commits, which is harmless, but fails a test that waits for them.
 */
const CATALOGUE: Readonly<Record<DataApi, readonly Entry[]>> = {
  OffsetCommit: [
    [0, 'kill-after'],
    [1, 'kill-before'],
    [7, 'evict'],
    [16, 'error'],
    [17, 'lose-response'],
    [22, 'rebalance'],
  ],
  ShareAcknowledge: [
    [0, 'kill-after'],
    [1, 'kill-before'],
    [10, 'lose-response'],
  ],
  EndTxn: [
    [0, 'kill-after'],
    [1, 'kill-before'],
    [6, 'lose-response'],
    [8.5, 'stop-coordinator'],
    [14, 'move-coordinator'],
    [15, 'error'],
    [24, 'outage', 2000],
  ],
  TxnOffsetCommit: [
    [4, 'evict'],
    [18, 'error'],
    [20, 'kill-after'],
    [23, 'lose-response'],
  ],
  Produce: [
    [2, 'kill-before', 500],
    [3, 'lose-response'],
    [5, 'kill-after'],
    [6, 'error'],
    [7.5, 'error', 3000],
    [12, 'evict'],
    [13, 'outage', 3000],
    [20, 'kill-before', AUTO_COMMIT_WAIT_MS],
    [18, 'rebalance'],
    [8, 'error-after'],
    [8, 'sigterm'],
    [9, 'stop-leader'],
    [10, 'move-leader'],
    [13, 'sigterm', GRACE_MS],
    [14, 'outage', LONG_OUTAGE_MS],
    [28, 'error', 10_000],
  ],
  Fetch: [
    [12, 'kill-during'],
    [15, 'rebalance'],
    [16, 'evict'],
    [14, 'outage', 2000],
    [17, 'error'],
    [27, 'outage', LONG_OUTAGE_MS],
    [26, 'lose-response'],
  ],
}
/** Replaces the rank of the long stall if the test ends before the first auto-commit. */
const AUTO_COMMIT_RANK = 3.5
const AT_COMMIT_RANK = 3.75
/** This trial waits for a commit that may be disabled, so the quick kills precede it. */
const HIDDEN_COMMIT_RANK = 7.75
/** Maximum number of further trials after a mispredicted commit. */
const MAX_CORRECTIONS = 2
const POISON_RANK = 2.5
const HOLD_RANK = 4
const VARIATION_RANKS = { tombstone: 2, aborted: 3, partitions: 4, 'aborted-later': 10 } as const
/** Added for the first, middle, last and second request of a kind. Any other gets the final value. */
const POSITION_RANKS = [0, 8, 13, 22, 40] as const
const MAX_POSITIONS = 12
/** Added for each further topic or partition. */
const TOPIC_RANK = 1.5
/** Time that the service gets for the first half of its input, in ms. */
const PROCESSING_MS = 700
const COMMIT_ALLOWANCE_MS = 1500
const MAX_HELD_PARTITIONS = 6
/** Only disturbances below this rank are combined. */
const MAX_RANK_IN_PAIR = 8
const PAIR_RANK = 36
/** More partitions often expose a bug only together with a second disturbance. */
const REPARTITIONED_RANK = 9

/** Added for the second error code of an API, and twice for the others. */
const ERROR_RANK = 11
/** Candidates from this rank on are never part of the first round. */
const FIRST_ROUND_RANK = 30

/**
 * The short set: the disturbances that find the bugs of the sample services, and one each for an unknown outcome, a
 * shutdown and a revoked partition. Holds and the requested changes of the input are also part of it.
 */
const SHORT_SET: Readonly<Partial<Record<StepApi, readonly string[]>>> = {
  OffsetCommit: ['kill-after', 'kill-before'],
  ShareAcknowledge: ['kill-after', 'kill-before'],
  EndTxn: ['kill-after', 'kill-before'],
  Produce: ['kill-before', 'lose-response', 'error'],
  Fetch: ['split', 'kill-at-commit', 'kill-during', 'sigterm', 'evict'],
}
const MAX_SHORT_ERROR_MS = 3000

function isInShortSet({ kind, api, ms, error }: RequestDisturbance): boolean {
  if (kind === 'error' && (error !== undefined || ms > MAX_SHORT_ERROR_MS)) return false
  return SHORT_SET[api]?.includes(kind) ?? false
}

/** Tests whether a candidate waits for an automatic commit that the service may have disabled. */
export const awaitsHiddenCommit = ({ plan, rank }: Candidate): boolean =>
  plan[0]?.kind === 'kill-at-commit' && rank === HIDDEN_COMMIT_RANK

/** The disturbances that have not been tried yet. The first round has one of each kind for each API. */
export class Candidates {
  #queue: Candidate[] = []
  #corrections = 0
  #hasRepeatedMiss = false
  readonly #known = new Set<string>()
  readonly #firstRound = new Set<Candidate>()
  private readonly capabilities: Capabilities

  constructor(baseline: TrialRecord, capabilities: Capabilities) {
    this.capabilities = capabilities
    this.#add([...this.#singles(baseline), ...this.#variations(baseline)])
    const atCommit = predictCommit(baseline)
    if (atCommit !== undefined) this.#add([{ plan: [atCommit], rank: AT_COMMIT_RANK }])
    const atHiddenCommit = predictHiddenCommit(baseline)
    if (atHiddenCommit !== undefined)
      this.#add([{ plan: [atHiddenCommit], rank: HIDDEN_COMMIT_RANK }])
    if (capabilities.addsPoison) this.#add(poisons(baseline))
    const kinds = new Set<string>()
    const [input] = baseline.inputs.keys()
    for (const each of this.#queue) {
      const kind = kindOf(each, input)
      if (!kinds.has(kind) && each.rank < FIRST_ROUND_RANK) this.#firstRound.add(each)
      kinds.add(kind)
    }
    this.#sort()
    if (!capabilities.isQuick) return
    this.#queue = this.#queue.filter(
      (each) => this.#firstRound.has(each) && each.plan.filter(isAtRequest).every(isInShortSet),
    )
  }

  get isInFirstRound(): boolean {
    return this.#firstRound.has(this.#queue[0]!)
  }

  /** Removes the candidates that have turned out not to apply. */
  remove(selects: (plan: Plan) => boolean): void {
    this.#queue = this.#queue.filter(({ plan }) => !selects(plan))
  }

  get remaining(): readonly Plan[] {
    return this.#queue.map(({ plan }) => plan)
  }

  next(): Candidate | undefined {
    return this.#queue.shift()
  }

  /** Derives further candidates from a trial that passed. */
  learn({ plan, rank }: Candidate, trial: TrialRecord): void {
    const [first] = plan
    const waitsForCommit = ([a, b]: Plan): boolean =>
      a?.kind === 'split' &&
      b !== undefined &&
      isAtRequest(b) &&
      (isCommit(b.api) || b.api === 'EndTxn')
    // The service does not commit a part of its input.
    if (waitsForCommit(plan) && trial.fired.length < plan.length) this.remove(waitsForCommit)
    if (plan.length > 1 || first === undefined) return
    if (first.kind === 'kill-at-commit') {
      if (rank === HIDDEN_COMMIT_RANK) this.#repeatIfMissed(first, trial)
      else this.#repeatIfMispredicted(first, trial)
      return
    }
    if (trial.firedMs === undefined) {
      if ('topic' in first && !trial.partitionCounts.has(first.topic))
        this.#forget(first.topic, plan)
      return
    }
    if (this.capabilities.isQuick) return
    const isRepartitioned = first.kind === 'partitions'
    if (!isRepartitioned && (!isAtRequest(first) || rank >= MAX_RANK_IN_PAIR)) return
    const seconds = this.#singles(trial).filter(
      (each) => each.plan.length === 1 && (isRepartitioned || each.rank < MAX_RANK_IN_PAIR),
    )
    const base = isRepartitioned ? REPARTITIONED_RANK : PAIR_RANK + rank
    this.#add(seconds.map((each) => ({ plan: [first, ...each.plan], rank: base + each.rank })))
  }

  #repeatIfMispredicted(tried: RequestDisturbance, trial: TrialRecord): void {
    const corrected = correctPrediction(tried, trial)
    if (corrected === undefined || this.#corrections === MAX_CORRECTIONS) return
    this.#corrections++
    this.#tryNext({ plan: [corrected], rank: AT_COMMIT_RANK })
  }

  /** Tries a hidden commit once more. On a busy machine, a miss looks like a disabled commit. */
  #repeatIfMissed(tried: RequestDisturbance, { stops }: TrialRecord): void {
    if (stops.length > 0 || this.#hasRepeatedMiss) return
    this.#hasRepeatedMiss = true
    this.#tryNext({ plan: [tried], rank: HIDDEN_COMMIT_RANK })
  }

  #tryNext(candidate: Candidate): void {
    this.#firstRound.add(candidate)
    this.#queue.unshift(candidate)
  }

  /** Replaces a topic whose name changes in every run with any topic. */
  #forget(topic: string, tried: Plan): void {
    if (topic === '') return
    const all = [{ plan: tried, rank: 0 }, ...this.#queue]
    const names = ({ plan }: Candidate) =>
      plan.some((each) => 'topic' in each && each.topic === topic)
    this.#queue = this.#queue.filter((each) => !names(each))
    this.#add(
      all.filter(names).flatMap((old) => {
        if (!old.plan.every(isAtRequest)) return []
        const renamed = { plan: old.plan.map((each) => ({ ...each, topic: '' })), rank: old.rank }
        if (old.plan === tried || this.#firstRound.has(old)) this.#firstRound.add(renamed)
        return renamed
      }),
    )
  }

  #add(candidates: readonly Candidate[]): void {
    for (const candidate of candidates) {
      const id = planId(candidate.plan)
      if (!this.#known.has(id) && this.capabilities.isAllowed(candidate.plan))
        this.#queue.push(candidate)
      this.#known.add(id)
    }
    this.#sort()
  }

  #sort(): void {
    const round = (each: Candidate): number => (this.#firstRound.has(each) ? 0 : 1)
    this.#queue.sort((a, b) => round(a) - round(b) || a.rank - b.rank)
  }

  /** Returns the disturbances of the requests that followed the trial's own disturbance. */
  #singles(trial: TrialRecord): readonly Candidate[] {
    const sinceMs = trial.plan.some(isAtRequest) ? trial.firedMs! : -1
    const steps = trial.steps.filter(({ atMs }) => atMs > sinceMs)
    const isPossible = (each: RequestDisturbance): boolean => {
      if (each.kind.endsWith('coordinator')) return trial.hasGroups || trial.totals.has('EndTxn')
      return (
        trial.hasGroups ||
        (each.kind !== 'evict' && each.kind !== 'rebalance' && !addsInstance(each))
      )
    }
    const atRequests = Object.keys(CATALOGUE).flatMap((api) => atApi(api as DataApi, steps, trial))
    return [
      ...atRequests,
      ...(sinceMs < 0
        ? [
            ...splits(trial),

            ...holds(trial),
            ...atSetup(trial),
            ...inMidstream(trial),
          ]
        : []),
    ].filter(({ plan }) => plan.filter(isAtRequest).every(isPossible))
  }

  #variations({ samples }: TrialRecord): readonly Candidate[] {
    const { variesData, canRepartition } = this.capabilities
    if (!variesData) return []
    const extras = [...samples.keys()].flatMap((topic, index) =>
      (['tombstone', 'aborted', 'aborted-later'] as const).map((kind) => ({
        plan: [{ kind, topic }],
        rank: VARIATION_RANKS[kind] + index * TOPIC_RANK,
      })),
    )
    const more: Candidate = { plan: [{ kind: 'partitions' }], rank: VARIATION_RANKS.partitions }
    return canRepartition ? [...extras, more] : extras
  }
}

/**
 * Returns a key that omits the position. An early split is a kind of its own: the test may end too soon without it.
 * So is a write to the input topic, which usually comes from the test and not from its service.
 */
function kindOf({ plan, rank }: Candidate, input: string | undefined): string {
  const parts = plan.filter(({ kind }) => kind !== 'split' || rank < MAX_RANK_IN_PAIR)
  return parts
    .map((each) => {
      if (!isAtRequest(each)) return [each.kind, 'topic' in each && each.topic]
      const isInput = each.api === 'Produce' && each.topic === input
      return [each.kind, each.api, each.kind !== 'kill-during' && each.ms, each.error, isInput]
    })
    .join()
}

const at = (kind: Entry[1], api: StepApi, ms = 0, nth = 1): RequestDisturbance => ({
  kind,
  api,
  topic: '',
  nth,
  ms,
})

/** Returns a candidate for each error code of the last disturbance, if that is a single error. */
function withErrors(rank: number, ...plan: readonly RequestDisturbance[]): readonly Candidate[] {
  const last = plan.at(-1)!
  const others = last.kind === 'error' && last.ms === 0 ? ERRORS[last.api].slice(1) : []
  return [undefined, ...others].map((error, index) => ({
    plan: [...plan.slice(0, -1), { ...last, error }],
    rank: rank + Math.min(index, 2) * ERROR_RANK,
  }))
}

/** Returns the disturbances of the first use of each setup API. */
function atSetup({ setupSteps, behaviours }: TrialRecord): readonly Candidate[] {
  const apis = new Set(setupSteps.map(({ api }) => api))
  apis.delete('Heartbeat')
  return [...apis].flatMap((api) => {
    const isOffsetLookup = api === 'OffsetFetch' || api === 'ListOffsets'
    const rank = isOffsetLookup ? 9 : 15
    // Without a transactional id, there is no coordinator that could move.
    if (api === 'InitProducerId' && !behaviours.has('transactions')) {
      return { plan: [{ ...at('error', api), error: 'COORDINATOR_LOAD_IN_PROGRESS' }], rank }
    }
    return [
      withErrors(rank, at('error', api, api === 'Metadata' ? REPEATED_ERROR_MS : 0)),
      withErrors(rank + (isOffsetLookup ? 0 : 10), at('slow', api, SLOW_MS)),
      withErrors(rank + 15, at('lose-response', api)),
      withErrors(rank + 20, at('error', api, REPEATED_ERROR_MS)),
      api === 'SyncGroup'
        ? [...withErrors(19, at('rebalance', api)), ...withErrors(29, at('evict', api))]
        : [],
    ].flat()
  })
}

/** Returns deployments, broker changes and disturbed recoveries, with input left for the time after them. */
function inMidstream({ totals }: TrialRecord): readonly Candidate[] {
  const count = totals.get('Fetch') ?? 0
  const canSplit = count > 1 && !totals.has('ShareAcknowledge')
  const split = canSplit
    ? [at('split', 'Fetch', 2 * AUTO_COMMIT_WAIT_MS, Math.floor(count / 2))]
    : []
  const third = Math.ceil(count / 3)
  const restart = at('kill-during', 'Fetch', PROCESSING_MS)
  const rebalance = at('rebalance', 'Fetch')
  const heartbeat: SetupApi = totals.has('JoinGroup') ? 'Heartbeat' : 'ConsumerGroupHeartbeat'
  const noLeader = at('error', 'Metadata', REPEATED_ERROR_MS)
  const isUsed = ({ api }: RequestDisturbance): boolean => api === 'Heartbeat' || totals.has(api)
  return [
    withErrors(9, ...split, at('stop-coordinator', 'Fetch')),
    withErrors(11, ...split, at('sigterm', 'Fetch')),
    withErrors(12, ...split, at('move-coordinator', 'Fetch')),
    withErrors(16, ...split, at('stop-leader', 'Fetch')),
    withErrors(17, ...split, at('move-leader', 'Fetch')),
    canSplit ? withErrors(10, at('handover', 'Fetch', 0, third)) : [],
    canSplit ? withErrors(13, at('second-instance', 'Fetch', 0, third)) : [],
    withErrors(18, at('error', 'Produce'), noLeader),
    withErrors(23, at('error', 'Fetch'), noLeader),
    withErrors(19, ...split, restart, at('slow', 'OffsetFetch', SLOW_MS)),
    withErrors(18, ...split, restart, at('error', 'OffsetFetch')),
    withErrors(20, ...split, at('error', heartbeat)),
    withErrors(
      24,
      ...split,
      at('error', heartbeat),
      at('error', 'FindCoordinator', REPEATED_ERROR_MS),
    ),
    ...(['JoinGroup', 'SyncGroup', 'OffsetFetch'] as const).flatMap((api) => [
      withErrors(22, ...split, rebalance, at('error', api)),
      withErrors(32, ...split, rebalance, at('lose-response', api)),
      withErrors(34, ...split, rebalance, at('slow', api, SLOW_MS)),
    ]),
  ]
    .flat()
    .filter(({ plan }) => plan.filter(isAtRequest).every(isUsed))
}

function atApi(api: DataApi, steps: readonly Step[], trial: TrialRecord): readonly Candidate[] {
  const own = steps.filter((step) => step.api === api)
  const named = new Set(own.flatMap(({ numbers }) => [...numbers.keys()].filter(Boolean)))
  return (named.size > 0 ? [...named] : ['']).flatMap((topic, topicIndex) =>
    positionsIn(own.filter(({ numbers }) => numbers.has(topic))).flatMap((step, position) => {
      const nth = step.numbers.get(topic)![0]
      const added = (POSITION_RANKS[position] ?? POSITION_RANKS.at(-1)!) + topicIndex * TOPIC_RANK
      return CATALOGUE[api].flatMap(([usual, kind, ms = 0]) => {
        const isEarly =
          ms === AUTO_COMMIT_WAIT_MS && trial.hasGroups && !steps.some((each) => isCommit(each.api))
        const rank = isEarly ? AUTO_COMMIT_RANK : usual
        const durations = kind === 'kill-during' ? processingTimes(step, trial) : [ms]
        return durations.flatMap((each, index) =>
          withErrors(rank + added + index * POSITION_RANKS[1], { kind, api, topic, nth, ms: each }),
        )
      })
    }),
  )
}

/** Returns the first, middle, last and second step, followed by an even sample of the others. */
function positionsIn(steps: readonly Step[]): readonly Step[] {
  const { length } = steps
  const sample = Array.from({ length: MAX_POSITIONS }, (_, i) => (i * length) / MAX_POSITIONS)
  const indexes = new Set([0, length / 2, length - 1, 1, ...sample].map(Math.floor))
  return [...indexes].flatMap((index) => steps[index] ?? []).slice(0, MAX_POSITIONS)
}

/** Returns moments between a delivery and its commit, for side effects that the broker cannot see. */
function processingTimes(fetch: Step, { steps, durationMs }: TrialRecord): readonly number[] {
  const commit = steps.find(({ api, atMs }) => isCommit(api) && atMs >= fetch.atMs)
  const spanMs = (commit?.atMs ?? durationMs) - fetch.atMs
  return [2, 8].map((divisor) => Math.max(1, Math.round(spanMs / divisor)))
}

/**
 * Returns disturbances in the middle of the input. They come first if the service commits only when its
 * work is done, because the test would then end before a crash at that commit has any effect.
 */
function splits({ steps, totals, hasGroups }: TrialRecord): readonly Candidate[] {
  const nth = Math.floor((totals.get('Fetch') ?? 0) / 2)
  if (nth === 0 || totals.has('ShareAcknowledge')) return []
  const api = totals.has('EndTxn') && !totals.has('OffsetCommit') ? 'EndTxn' : 'OffsetCommit'
  const commits = totals.get(api) ?? 0
  const timeOf = (wanted: StepApi) => steps.find((each) => each.api === wanted)?.atMs ?? Infinity
  // A service that commits after a number of records needs the rest of them first.
  const commitWaitMs = 2 * Math.max(0, timeOf(api) - timeOf('Fetch')) + COMMIT_ALLOWANCE_MS
  const holdMs = (at: StepApi) =>
    Math.min(AUTO_COMMIT_WAIT_MS, at === 'Fetch' ? Infinity : Math.ceil(commitWaitMs / 1000) * 1000)
  const after = (rank: number, kind: Entry[1], at: StepApi, ms = 0): Candidate => ({
    plan: [
      { kind: 'split', api: 'Fetch', topic: '', nth, ms: holdMs(at) },
      { kind, api: at, topic: '', nth: 1, ms },
    ],
    rank,
  })
  // Without a commit in the undisturbed run, these trials wait for an auto-commit.
  const base = [9, 0.5][commits] ?? 11
  const atCommit = [after(base, 'kill-before', api), after(base + 1, 'kill-after', api)]
  const evictAt = steps.some((each) => each.api === 'TxnOffsetCommit')
    ? 'TxnOffsetCommit'
    : 'OffsetCommit'
  return [
    ...(commits > 0 || hasGroups ? [...atCommit, after(base + 8, 'evict', evictAt)] : []),
    after(commits === 0 ? 1 : 10, 'kill-during', 'Fetch', PROCESSING_MS),
    // Retries can reorder records only if they are in separate batches.
    ...(steps.filter((each) => each.api === 'Produce').length === 1
      ? [after(7, 'error', 'Produce')]
      : []),
    after(10, 'rebalance', 'Fetch'),
    after(11, 'evict', 'Fetch'),
  ]
}

/** Omits topics that the disturbed clients read only after writing them, such as the results that a test checks. */
function poisons({ samples, states }: TrialRecord): readonly Candidate[] {
  const outputs = states.at(-1)?.outputs ?? []
  return [...samples]
    .filter(([topic], index) => index === 0 || !outputs.includes(topic))
    .flatMap(([topic, { value }]) =>
      poisonKindsFor(value).map((kind) => ({ plan: [{ kind, topic }], rank: POISON_RANK })),
    )
}

function holds({ inputs }: TrialRecord): readonly Candidate[] {
  const topics = inputs.size > 1 ? [...inputs.keys()] : []
  const partitions = [...inputs].flatMap(([topic, all]) =>
    all.size > 1 ? [...all].sort((a, b) => a - b).map((partition) => ({ topic, partition })) : [],
  )
  return [
    ...topics.map((topic) => ({ topic, partition: undefined })),
    ...partitions.slice(0, MAX_HELD_PARTITIONS),
  ].map((each, index) => ({
    plan: [{ kind: 'hold', ...each }],
    rank: HOLD_RANK + index * TOPIC_RANK,
  }))
}
