import { t } from '#tap'
import { UsageError } from '../../../../src/tools/cli/parsing/usage.ts'
import { runCommand } from '../../../../src/tools/cli/run.ts'
import { labs } from '../../../../src/tools/labs/index.ts'
import { assertMatch } from '../../../support/assert-match.ts'

const NO_WAIT = '--no-wait'

t.test('samsa lab lists all labs', async (t) => {
  const lines = await runCommand('lab', [], {})
  for (const { name } of labs) {
    t.ok(
      lines.some((line) => line.startsWith(`${name} `)),
      name,
    )
  }
})

t.test('samsa lab NAME narrates a lab or prints its findings as JSON', async (t) => {
  const output: string[] = []
  await runCommand('lab', ['order', NO_WAIT], {}, (line) => output.push(line))
  t.equal(output[0], 'Ordering within and across partitions')
  t.ok(output.some((line) => /http:\/\/127\.0\.0\.1:\d+\/console\/#\/topics\/by-player/.test(line)))
  const [json] = await runCommand('lab', ['order', '--json'], {})
  assertMatch(t, JSON.parse(json!), {
    name: 'order',
    steps: [{ findings: { 0: { rows: [{}, {}, {}] } } }, {}, {}],
  })
})

t.test('an unknown lab name is rejected with a suggestion', (t) =>
  t.rejects(
    runCommand('lab', ['key'], {}),
    new UsageError("unknown lab 'key'; did you mean keys?", 'lab'),
  ),
)

t.test('--set changes the run, and rejects what the lab does not list', async (t) => {
  const [json] = await runCommand('lab', ['order', '--set', 'partitions=1', '--json'], {})
  assertMatch(t, JSON.parse(json!), {
    settings: { partitions: '1' },
    steps: [{}, { findings: { 1: { answer: 'Yes' } } }, {}],
  })
  for (const [pair, message] of Object.entries({
    partitions: "--set expects NAME=VALUE, got 'partitions'",
    'partitions=7': "partitions must be one of 3, 1, got '7'",
    'acks=1': "lab order has no setting 'acks'; its settings are: partitions",
  })) {
    await t.rejects(runCommand('lab', ['order', '--set', pair], {}), new UsageError(message, 'lab'))
  }
  await t.rejects(runCommand('lab', ['--set', 'a=b'], {}), /--set requires a lab name/)
})
