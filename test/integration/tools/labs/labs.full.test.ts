import { readFileSync } from 'node:fs'
import { t } from '#tap'
import { seededRandom } from '../../../../src/env/random.ts'
import { type Lab, resolveSettings, type Settings } from '../../../../src/tools/labs/lab.ts'
import { type LabReport, Reporter } from '../../../../src/tools/labs/report.ts'
import { runLab } from '../../../../src/tools/labs/run-lab.ts'
import type { Stage } from '../../../../src/tools/labs/stage.ts'
import { course } from '../../../../src/tools/labs/terminal/index.ts'
import { findWinner } from '../../../../src/tools/labs/terminal/throughput.ts'
import { ciOrSoak } from '../../../support/soak.ts'

const labs = course.flatMap((chapter) => chapter.labs)

const eachValue = ({ settings }: Lab): Settings[] => [
  {},
  ...settings.flatMap(({ name, values }) => values.slice(1).map((value) => ({ [name]: value }))),
]

const allCombinations = ({ settings }: Lab): Settings[] =>
  settings.reduce<Settings[]>(
    (all, { name, values }) =>
      all.flatMap((others) => values.map((value) => ({ ...others, [name]: value }))),
    [{}],
  )

/**
 * A setting must change an answer. In these labs, it must instead decide whether the JSON of the findings has this text.
 * Whole findings cannot be compared, because times and checksums differ in every run.
 */
const EFFECTS: Readonly<Record<string, string>> = {
  keys: '"alice #1","bob #1","carol #1"',
  batching: '["batched",2,',
  throughput: 'the delay of 10 ms between the brokers.","holds":true',
  compaction: 'The tombstone remains.',
  'page-cache': '[100,90,',
  frames: '"name":"header.clientId","value":"my-client"',
  versions: ',8]]',
  'compact-types': '"hex":"ac 02","name":"(tag)"',
  'record-batch': '"name":"[0].relativeOffset","value":4}',
}

function stableResult({ name, steps }: LabReport): string {
  const findings = steps.flatMap((step) => step.findings)
  const effect = EFFECTS[name]
  if (effect !== undefined) return String(JSON.stringify(findings).includes(effect))
  return JSON.stringify(findings.filter((each) => 'answer' in each))
}

t.test('labs', async (t) => {
  // Labs spend most of their time waiting. On the root test, this would also affect the next files.
  t.jobs = 3
  for (const lab of labs) {
    t.test(`${lab.name}: all claims hold, and the run answers each prediction`, async (t) => {
      const results = new Map<string, string>()
      const keyOf = (settings: Settings) => JSON.stringify(resolveSettings(lab, settings))
      for (const settings of ciOrSoak(eachValue, allCombinations)(lab)) {
        const reporter = new Reporter()
        await t.resolves(runLab(lab, reporter, settings), JSON.stringify(settings))
        const { steps } = reporter.report
        t.ok(
          steps.some(({ prediction }) => prediction),
          'has a prediction',
        )
        for (const { says, prediction, findings } of steps) {
          t.ok(
            findings.some((finding) => 'claim' in finding),
            `checked: ${says}`,
          )
          const answers = findings.flatMap((each) => ('answer' in each ? each.answer : []))
          t.strictSame(
            answers.map((each) => prediction?.choices.includes(each)),
            prediction ? [true] : [],
            `answer: ${answers}`,
          )
        }
        results.set(keyOf(settings), stableResult(reporter.report))
      }
      t.ok(lab.settings.length > 0, 'has a setting')
      for (const { name, values } of lab.settings) {
        const distinct = new Set(values.map((value) => results.get(keyOf({ [name]: value }))))
        t.ok(distinct.size > 1, `${name} changes the result`)
      }
    })
  }
})

t.test('docs/guides/study/labs.md lists all labs', async (t) => {
  const page = readFileSync('docs/guides/study/labs.md', 'utf8')
  const listed = [...page.matchAll(/\| `([\w-]+)` \| ([^|]+) \|/g)].map(([, name, title]) => {
    return { name, title }
  })
  const all = labs.map(({ name, title }) => ({ name, title }))
  t.strictSame(
    listed.filter(({ name }) => all.some((lab) => lab.name === name)),
    all,
  )
})

t.test('every step links to an existing console page', async (t) => {
  const source = readFileSync('src/tools/console/web/pages.ts', 'utf8')
  const pages = [...source.matchAll(/\{ name: '([\w-]+)'/g)].map(([, name]) => name!)
  for (const lab of labs) {
    const steps = lab.steps(
      {
        cluster: { topic: () => {}, clock: { now: () => 0 } },
        random: seededRandom(1),
        onClose: () => {},
      } as unknown as Stage,
      resolveSettings(lab),
    )
    const brokenLinks = steps.flatMap(({ consolePage }) =>
      consolePage === undefined || pages.includes(consolePage.split(/[/?]/)[0]!) ? [] : consolePage,
    )
    t.strictSame(brokenLinks, [], lab.name)
  }
})

t.test('throughput declares no winner within the noise', async (t) => {
  const against = (rate: (round: number) => number) =>
    findWinner([
      { name: 'steady', rates: Array(20).fill(100) },
      { name: 'other', rates: Array.from({ length: 20 }, (_, round) => rate(round)) },
    ])
  t.equal(
    against((round) => (round < 3 ? 1 : 200)),
    'other',
    'a few stalls do not matter',
  )
  t.equal(
    against(() => 50),
    'steady',
  )
  t.equal(
    against(() => 105),
    'No clear winner',
    'a small lead',
  )
  t.equal(
    against((round) => (round % 3 ? 200 : 50)),
    'No clear winner',
    'an unreliable lead',
  )
})
