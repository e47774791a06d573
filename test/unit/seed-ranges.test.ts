import { t } from '#tap'
import { type SeedPlan, selectSeeds } from '../support/seed-ranges.ts'

const PLAN: SeedPlan = {
  name: 'clusters',
  fixed: [[1, 90]],
  daily: [{ count: 700 }, { base: 3_000_000, count: 100 }],
}

function select(variables: NodeJS.ProcessEnv) {
  const printed: string[] = []
  const selection = selectSeeds(PLAN, variables, (line) => printed.push(line))
  return { ...selection, printed }
}

t.test('the seeds are fixed by default', async (t) => {
  t.strictSame(select({}), { source: 'fixed', ranges: [[1, 90]], printed: [] })
})

t.test('SOAK_SEEDS selects a range or one seed', async (t) => {
  t.strictSame(select({ SOAK_SEEDS: '5-8' }), { source: 'explicit', ranges: [[5, 8]], printed: [] })
  t.strictSame(select({ SOAK_SEEDS: '3000001' }).ranges, [[3_000_001, 3_000_001]])
})

t.test('SOAK_DATE selects and prints the seeds of that date', async (t) => {
  t.strictSame(select({ SOAK_DATE: '1970-01-03' }), {
    source: 'date',
    ranges: [
      [1_101_400, 1_102_099],
      [3_100_200, 3_100_299],
    ],
    printed: [
      '# clusters on 1970-01-03: SOAK_SEEDS=1101400-1102099',
      '# clusters on 1970-01-03: SOAK_SEEDS=3100200-3100299',
    ],
  })
})

t.test('consecutive dates use each seed of their million at most once', async (t) => {
  const ranges = Array.from({ length: Math.floor(900_000 / 700) }, (_, index) => {
    const date = new Date(Date.UTC(2027, 0, 1 + index)).toISOString().slice(0, 10)
    return select({ SOAK_DATE: date }).ranges[0]!
  }).sort(([a], [b]) => a - b)
  const overlapping = ranges.slice(1).filter(([from], index) => from <= ranges[index]![1])
  t.strictSame(overlapping, [])
  t.equal(ranges[0]![0], 1_100_000)
  t.equal(ranges.at(-1)![1], 1_999_499)
})

t.test('an invalid selection is an error', async (t) => {
  for (const SOAK_SEEDS of ['9-1', '1-', '1-2-3', 'all']) {
    t.throws(() => select({ SOAK_SEEDS }), /SOAK_SEEDS must be a seed or a range/)
  }
  for (const SOAK_DATE of ['today', '2027-02-30', '2027-01-02T03:00Z', '1969-12-31']) {
    t.throws(() => select({ SOAK_DATE }), /SOAK_DATE must be a date/)
  }
  t.throws(() => select({ SOAK_SEEDS: '1', SOAK_DATE: '2027-01-02' }), /not both/)
})
