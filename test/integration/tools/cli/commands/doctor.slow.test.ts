import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { expectWarning, type Test, t } from '#tap'
import { NodeDisk } from '../../../../../src/env/disk/node-disk.ts'
import { startBroker } from '../../../../../src/index.ts'
import { diagnosisLines } from '../../../../../src/tools/cli/commands/doctor/lines.ts'
import { publishState } from '../../../../../src/tools/cli/discovery/broker-record.ts'
import { createStateDirectory } from '../../../../../src/tools/cli/discovery/state-directory.ts'
import type { Environment } from '../../../../../src/tools/cli/parsing/environment.ts'
import { textWidth } from '../../../../../src/tools/cli/terminal/text-width.ts'
import { EMPTY_DIAGNOSIS } from '../../../../../src/tools/diagnostics/diagnosis/report/diagnose.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { Fixture } from '../../../../support/broker-fixture.ts'
import { commandLine } from '../../../../support/command-line.ts'

/** Starts an HTTP server that is not a console, and returns its address. */
async function otherServer(t: Test, listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => server.close().closeAllConnections())
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}

/** Writes a broker's record, which counts as running until the result is disposed. */
async function publishRecord(
  addresses: string,
  consoleUrl: string,
  environment: Environment,
): Promise<Disposable> {
  const disk = new NodeDisk()
  const directory = createStateDirectory(disk, new URL(consoleUrl).port, environment)
  const none = { directories: null, schemaRegistryUrl: null, logins: null }
  publishState(directory, {
    isBackground: false,
    pid: process.pid,
    startedMs: 0,
    addresses,
    consoleUrl,
    controlUrl: new URL(consoleUrl).origin,
    ...none,
  })
  const lock = await disk.lock(directory)
  return { [Symbol.dispose]: () => lock.release() }
}

t.test("doctor uses admin requests if the recorded console is a crashed broker's", async (t) => {
  const { environment, exitCodes, run } = commandLine(t)
  await using broker = await startBroker()
  const doctor = ['doctor', '-b', broker.bootstrapServers]
  const listeners: RequestListener[] = [
    ({ socket }) => socket.destroy(),
    (_, response) => response.writeHead(404).end('{"error":{"message":"no such route"}}'),
    (_, response) => response.end('another service'),
  ]
  for (const listener of listeners) {
    const record = await publishRecord(
      broker.bootstrapServers,
      `http://${await otherServer(t, listener)}/console/`,
      environment,
    )
    t.equal((await run(doctor)).source, 'admin')
    record[Symbol.dispose]()
    await t.rejects(run(['health', '-b', broker.bootstrapServers]), /no local samsa broker found/)
  }
  using _record = await publishRecord(broker.bootstrapServers, broker.consoleUrl!, environment)
  assertMatch(t, await run(doctor), { source: 'broker', problems: [] })
  t.strictSame(exitCodes, [])
})

t.test('--bootstrap overrides SAMSA_CONTROL_URL', async (t) => {
  const { environment, run } = commandLine(t)
  await using named = await startBroker({ controlPort: 0 })
  await using other = await startBroker({ controlPort: 0 })
  const variables = { SAMSA_CONTROL_URL: other.controlUrl }
  const bootstrap = ['-b', named.bootstrapServers]
  t.equal((await run(['doctor'], variables)).source, 'broker')
  t.equal((await run(['doctor', ...bootstrap], variables)).source, 'admin')
  using _record = await publishRecord(named.bootstrapServers, named.consoleUrl!, environment)
  t.equal((await run(['health'], variables)).clusterId, other.clusterId)
  t.equal((await run(['health', ...bootstrap], variables)).clusterId, named.clusterId)
  t.equal((await run(['console', ...bootstrap], variables)).url, named.consoleUrl)
})

t.test('doctor explains why a console returns no diagnosis', async (t) => {
  const { run } = commandLine(t)
  await using broker = await startBroker({ controlPort: 0, controlToken: 'secret' })
  const doctor = ['doctor', '--control', broker.controlUrl!]
  await t.rejects(run(doctor), /requires a token/)
  t.equal((await run([...doctor, '--control-token', 'secret'])).source, 'broker')
  t.equal((await run(doctor, { SAMSA_CONTROL_TOKEN: 'secret' })).source, 'broker')
  const failing = await otherServer(t, (_, response) =>
    response.writeHead(503).end('{"error":{"message":"stopped"}}'),
  )
  await t.rejects(run(['doctor', '--control', `http://${failing}`]), /failed: stopped$/)
})

const problemOf = (name: string, rule = 'r') => ({
  title: 'T',
  rule,
  kind: 'Group',
  name,
  groups: [name],
  cause: 'C',
  remedy: 'If this is not intended, run `samsa groups reset g --to earliest`.',
  findings: [{ text: 'E' }],
})
const clientOf = (client: string, records: number, group = client) => ({
  client,
  library: null,
  role: 'consumer',
  group,
  possibleGroups: [],
  topics: [`${client}-topic`],
  records,
  text: `received ${records} records from a topic, for a reason that needs more than one line`,
  details: ['D'],
  isConnected: true,
  durationMs: 1000,
})
const range = (length: number): number[] => Array.from({ length }, (_, i) => i)

async function doctorOf(t: Test, report: object) {
  const { exitCodes, run } = commandLine(t)
  const address = await otherServer(t, (_, response) =>
    response.end(JSON.stringify({ ...EMPTY_DIAGNOSIS, ...report })),
  )
  const doctor = (...args: string[]) => run(['doctor', '--control', `http://${address}`, ...args])
  return { exitCodes, doctor }
}

t.test('doctor exits with 1 for a problem, and merges notes', async (t) => {
  const notes = [
    ...range(41).map((i) => problemOf(`g${i}`)),
    ...range(4).map((i) => problemOf('g', `r${i}`)),
  ]
  const { exitCodes, doctor } = await doctorOf(t, {
    problems: [problemOf('g')],
    notes,
    recentFailures: [],
    limitations: [],
  })
  const lines = diagnosisLines(await doctor())
  t.strictSame(exitCodes, [1])
  t.equal(lines[0], '1 problem found')
  t.ok(lines.includes('  T: group g0, group g1 and 39 more [r]'))
  t.equal(lines.at(-1), '  and 1 more; use --all, --client, --group or --topic')
})

t.test('doctor merges, limits, wraps and selects clients', async (t) => {
  const activity = [
    ...range(3).map(() => clientOf('same\x1b', 0, 'g')),
    ...range(20).map((i) => clientOf(`idle-${i}`, 0)),
    clientOf('busy', 5),
  ]
  const failure = {
    client: 'busy',
    api: 'Produce',
    error: 'MESSAGE_TOO_LARGE',
    detail: 'it has many bytes',
    count: 1,
    ageMs: 0,
  }
  const { exitCodes, doctor } = await doctorOf(t, {
    problems: [problemOf('g')],
    activity,
    recentFailures: [failure],
  })
  const report = await doctor()
  const text = diagnosisLines(report).join('\n')
  t.match(text, /same\\x1b +each received 0 .*\[group g, 3 clients, the newest connected for 1 s\]/)
  t.match(text, /idle-7 .*\n +busy .*\n +and 12 more/)
  const wrapped = diagnosisLines(report, { width: 60 })
  t.strictSame(
    wrapped.filter((line) => textWidth(line) > 60),
    [],
  )
  t.match(wrapped.join('\n'), /`samsa groups reset g --to earliest`/)
  t.equal(
    diagnosisLines(report, { isComplete: true }).filter((line) => line.endsWith('- D')).length,
    24,
  )
  for (const option of [
    ['--client', 'busy'],
    ['--group', 'busy'],
    ['--topic', 'busy-topic'],
  ]) {
    assertMatch(t, await doctor(...option), {
      problems: [],
      activity: [{ client: 'busy' }],
      selection: { unmatched: [], omittedProblems: 1 },
    })
  }
  t.strictSame(exitCodes, [1])
  assertMatch(t, (await doctor('--group', 'g')).problems, [{ name: 'g' }])
  t.match(
    diagnosisLines(await doctor('--client', 'absent')).join('\n'),
    /^No recent client is known for --client absent.*\nNo problems found in the selection, which omits 1 problem/,
  )
})

t.test('doctor selects the problems and hints of the given topics', async (t) => {
  const { exitCodes, doctor } = await doctorOf(t, {
    problems: [
      { ...problemOf('g'), findings: [{ rule: 'r', text: 'E', see: ['topics', 'b-topic'] }] },
    ],
    activity: [{ ...clientOf('a', 1, 'g'), library: 'kafkajs' }, clientOf('b', 0, 'g')],
    hints: [
      { text: 'unread', clients: [], groups: [], topics: ['a-topic'] },
      { text: 'causes', clients: ['b'], groups: [], topics: [] },
    ],
  })
  assertMatch(t, await doctor('-t', 'a-topic'), { problems: [], hints: [{ text: 'unread' }] })
  assertMatch(t, await doctor('-t', 'absent'), { problems: [], hints: [] })
  t.strictSame(exitCodes, [])
  assertMatch(t, await doctor('-t', 'a-topic', '-t', 'b-topic'), {
    problems: [{ name: 'g' }],
    activity: [{ client: 'a' }, { client: 'b' }],
  })
  assertMatch(t, await doctor('--client', 'a (kafkajs)'), { activity: [{ client: 'a' }] })
})

t.test('doctor states how much it could see', async (t) => {
  await using broker = await startBroker({ seed: { topics: { orders: {} } } })
  const report = await commandLine(t).run(['doctor', '-b', broker.bootstrapServers])
  t.match(diagnosisLines(report).at(-1), /^Checked 1 broker, 1 topic and 0 groups\. .* not visible/)
})

t.test(
  'doctor causes no problem if it lacks credentials, and recognizes an HTTP port',
  async (t) => {
    const { run } = commandLine(t)
    await using broker = await startBroker({
      controlPort: 0,
      controlToken: 'secret',
      users: { alice: 'password' },
    })
    await t.rejects(run(['doctor', '-b', broker.bootstrapServers]), /cannot connect/)
    const { problems } = await run([
      'doctor',
      '--control',
      broker.controlUrl!,
      '--control-token',
      'secret',
    ])
    t.strictSame(problems, [])
    const address = await otherServer(t, (_, response) => response.end())
    await t.rejects(run(['doctor', '-b', address]), /is an HTTP server/)
  },
)

t.test('commands work with Kafka 3, which cannot list fenced brokers', async (t) => {
  const { exitCodes, run } = commandLine(t)
  await using broker = await startBroker({ asVersion: '3.9' })
  const target = ['-b', broker.bootstrapServers]
  assertMatch(t, await run(['doctor', ...target]), { source: 'admin', problems: [] })
  for (const command of [['brokers'], ['cluster', 'info']])
    assertMatch(t, await run([...command, ...target]), { brokers: [{ isFenced: false }] })
  t.strictSame(exitCodes, [])
})

t.test('doctor gives a full memory store as the cause of failed writes', async (t) => {
  expectWarning(t, /^The in-memory store is full \(1048576 bytes\)/)
  const { run } = commandLine(t)
  const seed = { topics: { orders: {} } }
  const fixture = await Fixture.start(t, { memoryBytes: 2 ** 20, controlPort: 0, seed })
  const { broker } = fixture
  const large = Array(4).fill('a'.repeat(600_000))
  await t.rejects(broker.topic('orders').produce(...large), /in-memory store is full/)
  await fixture.client('shop').produce({ orders: [0] })
  // A retriable error is a problem only after five seconds.
  await sleep(5100)
  const diagnosis = await run(['doctor', '--control', broker.controlUrl!])
  assertMatch(t, diagnosis.problems, [{ cause: /store is full.*Raise memoryBytes/ }])
})
