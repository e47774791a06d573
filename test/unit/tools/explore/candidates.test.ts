import { t } from '#tap'
import { Candidates } from '../../../../src/tools/explore/planning/candidates.ts'
import { planId } from '../../../../src/tools/explore/planning/plan.ts'
import type { TrialRecord } from '../../../../src/tools/explore/trial/trial.ts'

t.test(
  "the first round disturbs the results, although the test's input is written first",
  async (t) => {
    const step = (api: string, topic: string) => ({
      api,
      atMs: 1,
      numbers: new Map([[topic, [1, 1]]]),
    })
    const baseline = {
      plan: [],
      steps: [step('Produce', 'in'), step('Fetch', 'in'), step('Produce', 'out')],
      setupSteps: [],
      inputs: new Map([['in', new Set([0])]]),
      totals: new Map(),
      durationMs: 10,
    } as unknown as TrialRecord
    const candidates = new Candidates(baseline, {
      isAllowed: () => true,
      variesData: false,
      canRepartition: true,
    })
    const ids: string[] = []
    while (candidates.isInFirstRound) ids.push(planId(candidates.next()!.plan))
    t.strictSame(
      ids.filter((id) => id.endsWith(':10000ms')),
      ['error:Produce:in:1:10000ms', 'error:Produce:out:1:10000ms'],
    )
  },
)

t.test(
  'a mispredicted commit is tried again with the measured period, at most twice',
  async (t) => {
    const step = (api: string, atMs: number) => ({ api, atMs, numbers: new Map([['in', [1, 1]]]) })
    const baseline = {
      plan: [],
      steps: [step('Fetch', 100)],
      setupSteps: [],
      inputs: new Map(),
      totals: new Map([['Fetch', 10]]),
      durationMs: 1000,
      commitPeriodMs: 4440,
    } as unknown as TrialRecord
    const periodsIfDeliveredAt = (atMs: number) => {
      const candidates = new Candidates(baseline, {
        isAllowed: ([first]) => first!.kind === 'kill-at-commit',
        variesData: false,
        canRepartition: true,
      })
      const steps = [step('Fetch', atMs), step('OffsetCommit', 5000)]
      const trial = {
        steps,
        stops: [],
        firedMs: 100,
        commitPeriodMs: 4990,
      } as unknown as TrialRecord
      const periods = []
      while (candidates.isInFirstRound) {
        const candidate = candidates.next()!
        periods.push(planId(candidate.plan).split(':').at(-1))
        candidates.learn(candidate, trial)
      }
      return periods
    }
    t.strictSame(periodsIfDeliveredAt(4900), ['4500ms'])
    t.strictSame(periodsIfDeliveredAt(4430), ['4500ms', '4990ms', '4990ms'])
  },
)

t.test('the default period is tried if manual commits may hide automatic ones', async (t) => {
  const idsFor = (others: Partial<TrialRecord>): string[] => {
    const baseline = {
      plan: [],
      steps: [],
      setupSteps: [],
      inputs: new Map(),
      totals: new Map([['Fetch', 10]]),
      mayCommitInBackground: true,
      stops: [{ atMs: 5000 }],
      ...others,
    } as unknown as TrialRecord
    const candidates = new Candidates(baseline, {
      isAllowed: ([first]) => first!.kind === 'kill-at-commit',
      variesData: false,
      canRepartition: true,
      isQuick: true,
    })
    const ids: string[] = []
    while (candidates.isInFirstRound) {
      const candidate = candidates.next()!
      ids.push(planId(candidate.plan).replace('kill-at-commit:Fetch::', ''))
      candidates.learn(candidate, baseline)
    }
    return ids
  }
  t.strictSame(idsFor({ commitPeriodMs: 100 }), ['1:5000ms'])
  t.strictSame(
    idsFor({ commitPeriodMs: 100, stops: [] }),
    ['1:5000ms', '1:5000ms'],
    'a miss is repeated once',
  )
  t.strictSame(idsFor({ commitPeriodMs: 400 }), ['2:500ms', '1:5000ms'])
  t.strictSame(idsFor({ commitPeriodMs: 4990 }), ['2:5000ms'])
  t.strictSame(idsFor({ commitPeriodMs: undefined }), [])
  t.strictSame(idsFor({ commitPeriodMs: 400, mayCommitInBackground: false }), ['2:500ms'])
})
