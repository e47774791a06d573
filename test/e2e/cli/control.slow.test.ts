import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { request, Samsa, samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { CommandLine } from './command-line.ts'

const CONTROL = /^its control API is at (http:\/\/127\.0\.0\.1:\d+)$/m

const controlUrl = (broker: Samsa): Promise<string> =>
  until(() => CONTROL.exec(broker.stdout)?.[1], 'the control API')

t.test('a broker can start with a seed and faults', async (t) => {
  const directory = temporaryDirectory(t)
  writeFileSync(
    join(directory, 'seed.yaml'),
    'topics:\n  orders:\n    records:\n      - value: a\n',
  )
  writeFileSync(join(directory, 'payments.jsonl'), '{"value":1}\n')
  const broker = new Samsa(t, directory, [
    ...['start', '--memory', '--port', '0', '--control-port', '0'],
    ...['--seed', 'seed.yaml', '--seed', 'payments.jsonl', '--clock', 'virtual'],
    ...['--fault', 'error:CreateTopics:POLICY_VIOLATION,once', '--as-version', '2.8'],
  ])
  const { port } = await broker.ready()
  const control = ['--control', await controlUrl(broker)]
  const commandLine = new CommandLine(t, directory)
  const listing = await commandLine.run('topics', ...control)
  t.match(listing, {
    exitCode: 0,
    stdout:
      'TOPIC     PARTITIONS  MESSAGES\norders             1         1\npayments           1         1\n',
    stderr: '',
  })
  const topics = [
    { name: 'a', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] },
  ]
  const body = { topics, timeoutMs: 10_000, validateOnly: false }
  assertMatch(t, await request(port, ApiKey.CreateTopics, 7, body), { topics: [{ errorCode: 44 }] })
  assertMatch(t, await request(port, ApiKey.CreateTopics, 7, body), { topics: [{ errorCode: 0 }] })
  const { apiKeys } = await request(port, ApiKey.ApiVersions, 0, {})
  const known = (apiKeys as { apiKey: number }[]).map(({ apiKey }) => apiKey)
  t.notOk(known.includes(ApiKey.DescribeTransactions), 'the API was added in 3.0')
  const advanced = await commandLine.run('clock', 'advance', '45s', ...control)
  t.match(advanced, { exitCode: 0, stdout: /Z, virtual\n$/ })
  const json = await commandLine.run('health', '--json', ...control)
  t.match(JSON.parse(json.stdout), { status: 'ok', profile: 'fast' })
  const timedOut = await samsa(t, directory, 'wait', 'group', 'x', '--timeout', '20ms', ...control)
  t.match(timedOut, { exitCode: 1, stdout: '' })
  t.match(timedOut.stderr, /^samsa: waited 20 ms for group x[^\n]*the group does not exist\n$/)
  t.match(await commandLine.run('topics', 'all', 'x', ...control), {
    exitCode: 2,
    stdout: '',
    stderr: /^samsa: [^\n]*unknown subcommand[^\n]*\n$/,
  })
  t.equal(await broker.kill('SIGTERM'), 143)
})

t.test('topics named in the container environment are created', async (t) => {
  const directory = temporaryDirectory(t)
  const environment = { KAFKA_CREATE_TOPICS: 'orders:3:1,state:1:1:compact' }
  const options = ['--container', '--memory', '--port', '0', '--control-port', '0']
  const broker = new Samsa(t, directory, [...options, '--profile', 'test'], environment)
  const SAMSA_CONTROL_URL = await controlUrl(broker)
  const topics = new Samsa(t, directory, ['topics', '--json'], { SAMSA_CONTROL_URL })
  t.equal(await topics.ended(), 0)
  assertMatch(t, JSON.parse(topics.stdout).topics, [
    { name: 'orders', partitionCount: 3 },
    { name: 'state', partitionCount: 1 },
  ])
})

t.test('the control API can restart a broker whose disk was full', async (t) => {
  const directory = temporaryDirectory(t)
  const options = ['--memory', '--port', '0', '--profile', 'test', '--log-level', 'silent']
  const broker = new Samsa(t, directory, [...options, '--control-port', '0'])
  const control = ['--control', await controlUrl(broker)]
  const commandLine = new CommandLine(t, directory)
  const cli = async (...args: string[]) => (await commandLine.run(...args, ...control)).exitCode
  t.equal(await cli('topics', 'create', 'orders'), 0)
  t.equal(await cli('faults', 'add', 'diskFull'), 0)
  t.equal(await cli('produce', 'orders', 'a'), 1)
  t.equal(await cli('health'), 1)
  t.equal(await cli('faults', 'clear'), 0)
  t.equal(await cli('restart'), 0)
  t.equal(await cli('produce', 'orders', 'a'), 0)
  t.equal(broker.exitCode, undefined, 'the broker keeps running')
  t.equal(await broker.kill('SIGTERM'), 143)
})

t.test(
  'without a control API, the process exits on a full disk, as Apache Kafka does',
  async (t) => {
    const directory = temporaryDirectory(t)
    const options = ['--memory', '--port', '0', '--log-level', 'silent', '--seed', 'a.csv']
    writeFileSync(join(directory, 'a.csv'), 'value\nx\n')
    const broker = new Samsa(t, directory, [...options, '--fault', 'diskFull'])
    const { port } = await broker.ready()
    const topics = [
      { name: 'b', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] },
    ]
    request(port, ApiKey.CreateTopics, 7, { topics, timeoutMs: 10_000, validateOnly: false }).catch(
      () => {},
    )
    t.equal(await broker.ended(), 1)
  },
)

t.test('the commands print help', async (t) => {
  const directory = temporaryDirectory(t)
  const help = await samsa(t, directory, 'faults', '--help')
  t.match(help, { exitCode: 0, stdout: /^Usage: samsa faults .*\n {2}add FAULT/s })
  const misused = await samsa(t, directory, 'faults', '--frobnicate')
  t.match(misused, { exitCode: 2, stderr: /\(see 'samsa faults[ \w]* --help'\)\n$/ })
})
