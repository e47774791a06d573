import { t } from '#tap'
import type { EndState, PartitionState } from '../../../../src/tools/explore/evidence/end-state.ts'
import type { Step } from '../../../../src/tools/explore/evidence/traffic.ts'
import type { ExploreDoubt } from '../../../../src/tools/explore/exploration.ts'
import { Patience } from '../../../../src/tools/explore/planning/patience.ts'
import { parsePlan } from '../../../../src/tools/explore/planning/plan.ts'
import type { Aftermath } from '../../../../src/tools/explore/trial/aftermath.ts'
import type { TrialRecord } from '../../../../src/tools/explore/trial/trial.ts'
import { assess, mayHaveTimedOut } from '../../../../src/tools/explore/verdict/assessment.ts'
import {
  mayBeLost,
  mayNeedTime,
  verdictOf,
} from '../../../../src/tools/explore/verdict/coverage.ts'
import { explainFailure } from '../../../../src/tools/explore/verdict/failure.ts'

const recordsOf = (letters: string) =>
  [...letters].map((hash, offset) => ({ hash, offset, key: 'k', fields: { value: hash } }))

/** Returns a state with one result per letter. By default, all four input records are committed. */
const stateOf = (results: string, input: Partial<PartitionState> = {}): EndState => ({
  partitions: [
    {
      topic: 'in',
      partition: 0,
      records: recordsOf('1234'),
      committed: 4,
      start: 0,
      position: 4,
      received: 4,
      ...input,
    },
    { topic: 'out', partition: 0, records: recordsOf(results) },
  ],
  inputs: ['in'],
  outputs: ['out'],
  hasGroups: true,
  openTransactions: [],
})

function trialOf(
  state: EndState,
  end: Aftermath['end'] | undefined,
  others: Partial<TrialRecord> = {},
): TrialRecord {
  const plan = parsePlan('error:Produce::1')
  return {
    plan,
    fired: plan,
    status: 1,
    firedMs: 100,
    faultsEndedMs: 100,
    progressMs: 100,
    durationMs: 15_000,
    states: [state],
    aftermath: end && { end, quietMs: 35_000, stateAtTestEnd: state },
    steps: [{ api: 'Fetch', atMs: 50 }],
    setupSteps: [],
    stops: [],
    events: [],
    warnings: [],
    inputs: new Map([['in', new Set([0])]]),
    behaviours: new Set(),
    totals: new Map([['ListOffsets', 1]]),
    duplicates: new Map(),
    redelivered: new Map(),
    ...others,
  } as TrialRecord
}

const baseline = trialOf(stateOf('abcd'), undefined)
const assessed = (...args: Parameters<typeof trialOf>) => assess(trialOf(...args), [baseline])

t.test('the outcome and its offsets follow from the end state', async (t) => {
  for (const [state, end, symptom, evidence] of [
    [stateOf('ad'), 'idle', 'lost', /^Missing.* 2 records in out-0 at 1-2$/m],
    [stateOf('a', { committed: 1, received: 0 }), 'idle', 'lost', /^Skipped.* in-0 at 1-3$/m],
    [stateOf('a', { committed: 1 }), 'stalled', 'stuck', /committed offset 1, end offset 4/],
    [stateOf('a', { committed: 1 }), 'crashing', 'crashed', /^Missing/],
    [stateOf('ababcd'), 'idle', 'duplicated', /^Duplicated.* at 2-3$/m],
    [stateOf('bcad'), 'idle', 'reordered', /^Written after.* at 2$/m],
    [stateOf('xy'), 'idle', 'lost', /^Missing: 2 records in out$/m],
    [
      stateOf('abxcd'),
      'idle',
      'undecided',
      /^Not in the undisturbed run: 1 record in out-0 at 2$/m,
    ],
    [stateOf('a', { committed: 1 }), undefined, 'undecided', /^Missing/],
    [stateOf('abcd', { committed: 3 }), 'stalled', 'undecided', /^Input/],
    [stateOf('ab', { records: recordsOf('12') }), 'idle', 'undecided', /end offset 2/],
  ] as const) {
    const failure = explainFailure(assessed(state, end), 1)
    t.equal(failure.symptom, symptom)
    t.match(failure.evidence.join('\n'), evidence)
    t.notMatch(
      failure.likelyCause,
      /enable.idempotence|delivered again/,
      'no advice without evidence',
    )
  }
})

t.test('a symptom that the test tolerates is not the outcome', async (t) => {
  t.equal(
    assess(trialOf(stateOf('aabcd'), 'idle'), [baseline], new Set(['duplicated'])).symptom,
    'undecided',
  )
})

t.test('missing results never lead to advice about duplicates', async (t) => {
  const redelivered = new Map([['in', 2]])
  const assessment = assessed(stateOf('aab', { committed: 2 }), undefined, { redelivered })
  t.match(explainFailure(assessment, 1), { symptom: 'undecided', likelyCause: /fewer results/ })
})

// `setup` and `flaky` need further trials, so test/e2e/explore has their tests.
const complete = stateOf('abcd')
const delayedStart = { fired: parsePlan('slow:JoinGroup::1:5ms'), firedMs: 10 }
for (const [doubt, explained, others] of [
  ['slow', complete, { aftermath: { end: 'idle', quietMs: 0, stateAtTestEnd: stateOf('a') } }],
  ['slow', stateOf('a', { committed: 1 }), { aftermath: undefined, isRebalancing: true }],
  ['down', complete, { durationMs: 150, stops: [{ atMs: 100, status: undefined }] }],
  ['retries', complete, { hasUnretriedFailure: true }],
  ['retries', stateOf('', { committed: 0 }), { aftermath: undefined, hasUnretriedFailure: true }],
  ['retries', stateOf('', { committed: 0 }), { aftermath: undefined, closedSinceMs: 1000 }],
  ['instances', complete, { fired: parsePlan('handover:Fetch::1') }],
  ['faults', stateOf('aabcd'), { hasOwnFaults: true }],
  ['client', stateOf('a', { committed: 1 }), { hasKnownHang: true }],
  ['latest', stateOf('cd', { start: 2 }), delayedStart],
] as const) {
  t.test(`${doubt} excuses the failure that it explains, but no loss`, async (t) => {
    t.equal(assessed(explained, 'idle', others).doubt, doubt)
    for (const lost of [stateOf('ad'), stateOf(''), stateOf('a', { committed: 3 })]) {
      const { symptom, doubt, latenessMs } = assessed(lost, 'idle', { durationMs: 5000, ...others })
      t.strictSame([symptom, doubt, latenessMs], ['lost', undefined, 0])
    }
  })
}

t.test('a reason does not excuse other harm', async (t) => {
  for (const others of [
    delayedStart,
    { hasUnretriedFailure: true },
    { hasKnownHang: true },
    { fired: parsePlan('handover:Fetch::1') },
  ]) {
    for (const results of ['aabcd', 'bacd'])
      t.equal(assessed(stateOf(results), 'idle', others).doubt, undefined)
  }
  t.equal(assessed(stateOf('d', { start: 2 }), 'idle', delayedStart).doubt, undefined)
  t.equal(assessed(stateOf('ad'), 'busy').symptom, 'lost')
  t.equal(assessed(stateOf('ab'), 'busy').doubt, 'slow')
  t.equal(assessed(complete, 'idle').doubt, undefined)
})

t.test(
  'slow does not excuse a test that fails after the last commit, well before its timeout',
  async (t) => {
    const timedOut = (state: EndState, durationMs: number) =>
      mayHaveTimedOut(assessed(state, 'idle', { durationMs }), 16_000)
    t.notOk(timedOut(complete, 12_500))
    t.ok(timedOut(complete, 15_500))
    t.ok(timedOut(stateOf('abcd', { committed: 2 }), 12_500))
  },
)

/** The state and the undisturbed run of a service whose results are in a database. Its work takes 1 s. */
const stored = { ...stateOf(''), outputs: [] }
const sink = trialOf(stored, undefined, { durationMs: 1050 })
const fetchAt = (atMs: number) => ({ api: 'Fetch', atMs }) as Step
const late = { steps: [fetchAt(16_000)], progressMs: 16_000, faultsEndedMs: 15_500 }
const killedAtCommit = {
  fired: parsePlan('kill-at-commit:Fetch::1:5000ms'),
  stops: [{ atMs: 5000, status: undefined }],
  steps: [fetchAt(4900), { api: 'OffsetCommit', atMs: 5000, deliveredMs: 4900 } as Step],
}

t.test('a trial is a gap in coverage only without a sign of a loss or a crash', async (t) => {
  const rate = (reason: ExploreDoubt, trial: TrialRecord, usual = baseline) =>
    verdictOf({ ...assess(trial, [usual]), reason, baseline: usual }).kind
  const pending = stateOf('a', { committed: 1 })
  t.equal(rate('slow', trialOf(complete, 'idle', late)), 'timeout')
  t.equal(rate('slow', trialOf(stored, 'idle', late), sink), 'timeout')
  t.equal(rate('retries', trialOf(pending, undefined, late)), 'timeout')
  t.equal(rate('client', trialOf(pending, 'busy', { hasKnownHang: true })), 'client')

  const restartedLate = { ...killedAtCommit, steps: [...killedAtCommit.steps, ...late.steps] }
  for (const [name, kind] of Object.entries({
    'committed input without results': rate('slow', trialOf(stateOf('ab'), 'busy', late)),
    'a loss before a hang': rate('client', trialOf(stateOf('ab'), 'busy', { hasKnownHang: true })),
    'a hang only in the repetition': rate('client', trialOf(stored, 'idle'), sink),
    'a crash': rate('slow', trialOf(complete, 'idle', { ...late, crashOutput: '' })),
    'no recovery': rate('slow', trialOf(stored, 'busy', late), sink),
    'missing results': rate('slow', trialOf(pending, 'idle', late)),
    'no repetition': rate('flaky', trialOf(complete, 'idle', late)),
    'a client that gave up early': rate('retries', trialOf(pending, undefined)),
    'enough time': rate('slow', trialOf(stored, 'idle'), sink),
    'an early commit': rate('slow', trialOf(stored, 'idle', restartedLate), sink),
  }))
    t.equal(kind, 'suspicious', name)
})

t.test('work outside Kafka can be late, although its input arrived in time', async (t) => {
  const uncommitted = { ...stateOf('', { committed: 0 }), outputs: [] }
  const latenessAt = (progressMs: number) =>
    assess(trialOf(uncommitted, 'idle', { progressMs }), [sink]).latenessMs
  t.strictSame([latenessAt(14_500), latenessAt(10_000)], [14_400, 0])
})

t.test('an early commit is named as the cause of a failure outside Kafka', async (t) => {
  const cause = (others: Partial<TrialRecord>) =>
    explainFailure(assess(trialOf(stored, 'idle', others), [sink]), 1).likelyCause
  const redelivered = new Map([['in', 1]])
  t.match(cause(killedAtCommit), /committed before the work.*did not get those records again/)
  t.match(cause({ ...killedAtCommit, redelivered }), /committed before the work.*not idempotent/)
  for (const id of [
    'kill-after:OffsetCommit::1',
    'kill-before:OffsetCommit::2',
    'kill-during:Fetch::1:50ms',
  ]) {
    const killed = { ...killedAtCommit, fired: parsePlan(id), redelivered }
    t.match(cause(killed), /not idempotent.*may be committed before the work/, id)
    t.notMatch(cause({ ...killed, steps: [fetchAt(4900)] }), /committed/, `${id} without a commit`)
  }
  t.notMatch(cause({ ...killedAtCommit, steps: [fetchAt(4900)], redelivered }), /committed/)
  t.notMatch(cause({ ...killedAtCommit, stops: [] }), /committed/)
})

t.test(
  'a disturbance is omitted only if neither the test nor the end state can judge it',
  async (t) => {
    const plan = parsePlan('outage:Fetch::1:15000ms')
    const ids = ['outage:Fetch::3:15000ms', 'error:Fetch::1:12000ms', 'outage:Fetch::1:2000ms']
    const omitted = (usual: TrialRecord, hasService: boolean, suggestedTimeoutMs = 30_000) => {
      const patience = new Patience(usual, hasService)
      const trial = trialOf(stored, 'idle', {
        ...late,
        plan,
        durationMs: 10_000,
        suggestedTimeoutMs,
      })
      patience.learn(trial)
      t.ok(
        patience.recommendMs(trial) > late.progressMs,
        'the recommended timeout covers the recovery',
      )
      return ids.filter((id) => patience.missingTimeoutMs(parsePlan(id)) !== undefined)
    }
    t.strictSame(omitted(sink, false), ids.slice(0, 2))
    t.strictSame(omitted(sink, false, 9000), ids.slice(0, 1), 'the test follows the suggestion')
    t.strictSame(omitted(sink, true), ids.slice(0, 1), 'another kind can show a hang')
    t.strictSame(omitted(baseline, true), [], 'the results can show a loss')
  },
)

t.test(
  'a restarted producer that sends nothing may have lost records, and is not slow',
  async (t) => {
    const produced = (results: string) => ({ ...stateOf(results), inputs: [], hasGroups: false })
    const usual = trialOf(produced('abcd'), undefined)
    const killed = { inputs: new Map(), stops: [{ atMs: 6000, status: undefined }] }
    const assessment = assess(trialOf(produced(''), 'idle', killed), [usual])
    const dismissal = { ...assessment, reason: assessment.doubt!, baseline: usual }
    t.strictSame([mayBeLost(dismissal), mayNeedTime(dismissal)], [true, false])
    t.equal(
      assess(trialOf(produced(''), 'idle', { ...killed, durationMs: 6100 }), [usual]).doubt,
      'down',
    )
  },
)

t.test('a lost write with acks=0 is explained, with the time of its failure', async (t) => {
  const write = {
    api: 'Produce',
    atMs: 0,
    respondedMs: 6000,
    text: 'Produce',
    problem: 'closed',
  } as Step
  const failure = explainFailure(
    assessed(stateOf('ad'), 'idle', { steps: [write], behaviours: new Set(['no-acks']) }),
    1,
  )
  t.match(failure.likelyCause, /acks=all/)
  t.equal(failure.timeline[0]!.event, 'Produce (closed) after 6 s')
})

t.test('a timeout after a kill beside manual commits is only a gap in coverage', async (t) => {
  const rate = (commitPeriodMs: number, mayCommitInBackground: boolean) => {
    const steps = [...killedAtCommit.steps, ...late.steps]
    const others = { ...killedAtCommit, steps, commitPeriodMs, mayCommitInBackground }
    const trial = trialOf(stored, 'idle', others)
    return verdictOf({ ...assess(trial, [sink]), reason: 'down', baseline: sink }).kind
  }
  t.equal(rate(200, true), 'timeout')
  t.equal(rate(5000, true), 'suspicious', 'only periodic commits')
  t.equal(rate(200, false), 'suspicious', 'a client without background commits')
})
