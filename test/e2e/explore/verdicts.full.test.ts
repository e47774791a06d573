// @weight 2
// @timeout 600

// A loss never gets a clean result. The reasons that need no control run are in test/unit/tools/explore.
import { join } from 'node:path'
import { t } from '#tap'
import { type ExploreTrial, explore } from '../../../src/index.ts'
import { reportLines } from '../../../src/tools/explore/verdict/report.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { SERVICES } from '../../support/explore-cases.ts'
import { samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

const library = new URL('../../../src/index.ts', import.meta.url)
const seed = {
  topics: { orders: { records: [0, 1, 2].map((i) => ({ value: `o${i}` })) }, results: null },
}
const embedded = (options: object) => ({
  test: [process.execPath, 'embedded.mjs', JSON.stringify(options)],
  cwd: SERVICES,
  seed,
})
const ERROR = 'error:Produce:results:1:NOT_ENOUGH_REPLICAS'

t.jobs = 3

for (const [name, options] of Object.entries({
  'its own broker': {},
  'a broker that it does not close': { throwsBeforeClose: true },
  'two brokers': { counts: [2, 3] },
  'generated topic names': { hasRandomTopics: true },
})) {
  t.test(`committed input without any result is lost, in a test with ${name}`, async (t) => {
    const reported: ExploreTrial[] = []
    const result = await explore({
      ...embedded({ library, isBuggy: true, ...options }),
      replay: 'error:Produce::1:60000ms',
      onTrial: (trial) => reported.push(trial),
    })
    t.match(result, {
      outcome: 'failed',
      failure: { symptom: 'lost', likelyCause: /committed before/ },
    })
    assertMatch(t, reported, [{ purpose: 'control' }, { purpose: 'replay', result: 'failed' }])
  })
}

const fields = ['id', 'order'].map((name) => ({ name, type: 'string' }))
for (const [format, schema] of Object.entries({
  json: undefined,
  avro: { schemaType: 'AVRO', schema: JSON.stringify({ type: 'record', name: 'Result', fields }) },
  protobuf: {
    schemaType: 'PROTOBUF',
    schema: 'syntax = "proto3"; message Result { string id = 1; string order = 2; }',
  },
} as const)) {
  t.test(`a lost ${format} result is identified despite a generated id`, async (t) => {
    const { failure } = await explore({
      ...embedded({ format, isBuggy: true }),
      seed: { ...seed, schemas: schema ? { 'results-value': { versions: [schema] } } : {} },
      replay: 'error:Produce:results:2',
    })
    assertMatch(t, failure, {
      symptom: 'lost',
      evidence: [
        /^Missing.* 1 record in results-0 at 1$/,
        /^Input/,
        /^Not compared.*: value.id in results$/,
      ],
    })
  })
}

t.test('flaky does not excuse a loss', async (t) => {
  const counter = join(temporaryDirectory(t), 'runs')
  const result = await explore({ ...embedded({ counter }), only: [ERROR] })
  t.match(result, { outcome: 'failed', failure: { symptom: 'lost', failures: 1 } })
  t.match(result.failure!.evidence.at(-1), /a replay may pass/)
})

t.test('setup excuses a test that needs one broker, but not a loss', async (t) => {
  const only = ['move-leader:Produce:results:1']
  const run = (isBuggy: boolean) =>
    explore({ ...embedded({ isBuggy, needsOneBroker: true }), only })
  assertMatch(t, await run(false), { failure: null, unconfirmed: [{ reason: 'setup' }] })
  t.match((await run(true)).failure, { symptom: 'lost' })
})

t.test('a loss that the test accepts leads the report', async (t) => {
  const run = (isBuggy: boolean) =>
    explore({ ...embedded({ isBuggy, isWeak: true }), only: [ERROR] })
  const result = await run(true)
  assertMatch(t, result, {
    outcome: 'inconclusive',
    inconclusive: ['missing-results'],
    missingResults: [{ id: ERROR }],
  })
  t.match(
    reportLines(result, []).join('\n'),
    /^INCONCLUSIVE: results are missing in 1 trial.*Missing, with the offsets/s,
  )
  t.match(reportLines(await run(false), [])[0], /^No failure found/)
})

t.test('an unconfirmed replay shows the output, and exits with 3', async (t) => {
  const code = `const producer = new (require('kafkajs').Kafka)({ brokers: [process.env.SAMSA_BOOTSTRAP], logLevel: 0 })
      .producer({ retry: { retries: 2 } })
    producer.connect().then(() => producer.send({ topic: 'results', messages: [{ value: 'a' }] }))
      .then(() => process.exit(0), () => { console.log('not sent'); process.exit(1) })`
  const replay = (...options: string[]) =>
    samsa(t, SERVICES, 'explore', '--replay', ...options, '--', process.execPath, '-e', code)
  t.match(await replay('error:Produce::1:60000ms'), {
    exitCode: 3,
    stdout:
      /^\nINCONCLUSIVE: 1 trial failed without confirmation, and records may be lost in 1 .*Test output:\n( {2}\(node:\d+\) TimeoutNegativeWarning([^\n]*\n){3})? {2}not sent/s,
  })
  for (const [id, ...expected] of [
    ['error:Produce::1:60000ms', 3, 'inconclusive', ['unconfirmed']],
    ['error:Produce::9', 3, 'inconclusive', ['not-reached']],
    ['error:Produce::1', 0, 'passed', []],
  ] as const) {
    const { exitCode, stdout } = await replay(id, '--json')
    const { outcome, inconclusive } = JSON.parse(stdout)
    t.strictSame([exitCode, outcome, inconclusive], expected)
  }
})
