import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { type Test, t } from '#tap'
import { NodeDisk } from '../../../../../src/env/disk/node-disk.ts'
import { seededRandom } from '../../../../../src/env/random.ts'
import { type Clock, systemClock } from '../../../../../src/env/time/clock.ts'
import { type BrokerOptions, startBroker } from '../../../../../src/index.ts'
import { ApiKey } from '../../../../../src/protocol/api-keys.ts'
import { MAX_EXAMINED_GROUPS } from '../../../../../src/tools/admin/inspect/topic-groups.ts'
import type { DescribedClients } from '../../../../../src/tools/cli/commands/topics/topic-clients.ts'
import type { CommandHost } from '../../../../../src/tools/cli/context/command.ts'
import { publishState } from '../../../../../src/tools/cli/discovery/broker-record.ts'
import { createStateDirectory } from '../../../../../src/tools/cli/discovery/state-directory.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import type { TopicClientsOverview } from '../../../../../src/tools/console/topics/client-routes.ts'
import { MAX_CLOSED } from '../../../../../src/tools/diagnostics/history/client-history.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { commandLine } from '../../../../support/command-line.ts'
import { fetchBody } from '../../../../support/requests/fetch-requests.ts'
import { until } from '../../../../support/until.ts'
import { WireClient } from '../../../../support/wire-client.ts'

const TOPICS = ['orders', 'payments', 'refunds']
const CONSOLE_TIMEOUT_MS = 2000
const GROUPS_TIMEOUT_MS = 500
/** Extends the default timeouts of the lookup, which a busy machine can exceed. */
const patientClock: Clock = {
  ...systemClock,
  after: (ms, callback) =>
    systemClock.after(
      ms === CONSOLE_TIMEOUT_MS || ms === GROUPS_TIMEOUT_MS ? 60_000 : ms,
      callback,
    ),
}

async function setUp(t: Test, options: BrokerOptions = {}) {
  const topics = Object.fromEntries(TOPICS.map((name) => [name, {}]))
  const broker = await startBroker({ controlPort: 0, seed: { topics }, ...options })
  const clients: { disconnect(): Promise<void> }[] = []
  t.teardown(async () => {
    for (const client of clients) await client.disconnect()
    await broker.close()
  })
  const { environment, run } = commandLine(t)
  const control = ['--control', broker.controlUrl!]
  const kafka = (clientId: string) =>
    new Kafka({ ...broker.clients.kafkajs(clientId), logLevel: logLevel.NOTHING })
  const write = async (clientId: string, ...names: string[]) => {
    const producer = kafka(clientId).producer({
      createPartitioner: Partitioners.DefaultPartitioner,
    })
    await producer.connect()
    for (const topic of names) await producer.send({ topic, messages: [{ value: 'x' }] })
    await producer.disconnect()
  }
  const consume = async (clientId: string, groupId: string, topic: string) => {
    const consumer = kafka(clientId).consumer({ groupId, maxWaitTimeInMs: 20 })
    clients.push(consumer)
    await consumer.subscribe({ topic, fromBeginning: true })
    await consumer.run({ eachMessage: async () => {} })
    await broker.waitForProcessed(groupId)
    return consumer
  }
  const fetchOnce = async (clientId: string, topic: string) => {
    const wire = WireClient.to(broker.bootstrapServers)
    await wire.send(ApiKey.Fetch, 11, fetchBody(11, { topic }, [{}], { maxWaitMs: 0 }), {
      clientId,
    })
    wire.close()
  }
  const clientsOf = async (topic: string, target = control): Promise<DescribedClients> =>
    (await run(['topics', 'describe', topic, '--clients', ...target])).clients
  const text = async (args: readonly string[], host: Partial<CommandHost> = {}) => {
    const lines: string[] = []
    const print = (line: string) => void lines.push(line)
    const overrides = { clock: patientClock, ...host }
    const rest = await runCommand('topics', ['describe', ...args], environment, print, overrides)
    return [...lines, ...rest]
  }
  const publish = async (consoleUrl: string) => {
    const disk = new NodeDisk()
    const directory = createStateDirectory(disk, new URL(consoleUrl).port, environment)
    const none = { directories: null, controlUrl: null, schemaRegistryUrl: null, logins: null }
    const own = { isBackground: false, pid: process.pid, startedMs: 0 }
    publishState(directory, { ...own, ...none, addresses: broker.bootstrapServers, consoleUrl })
    const lock = await disk.lock(directory)
    t.teardown(() => lock.release())
  }
  const bootstrap = ['-b', broker.bootstrapServers]
  return { broker, run, control, bootstrap, write, consume, fetchOnce, clientsOf, text, publish }
}

const writersIn = ({ writers }: Pick<DescribedClients, 'writers'>) =>
  writers?.map(({ client }) => client)

t.test('names the writers, the groups and the other consumers of a topic', async (t) => {
  const { broker, run, bootstrap, write, consume, fetchOnce, clientsOf, text, publish } =
    await setUp(t)
  await write('checkout', 'orders')
  await write('billing', 'payments')
  await consume('biller', 'billing', 'orders')
  await (await consume('auditor', 'audit', 'orders')).disconnect()
  await fetchOnce('tail\u001b', 'orders')
  await run(['records', 'orders', ...bootstrap])
  await run(['groups', 'describe', 'audit', ...bootstrap])
  await until(
    async () => (await clientsOf('orders')).readers!.filter((each) => each.isActive).length === 1,
  )
  await publish(broker.consoleUrl!)

  const lines = await text(['orders', ...bootstrap], { isTerminal: true })
  assertMatch(t, lines.slice(2), [
    '',
    /^Written by: checkout \(last write (just now|.+ ago)\)$/,
    'Read by:    billing (client biller)',
    '            audit (client auditor; inactive)',
    /^ {12}tail\\\w+ \(no known group; inactive\)$/,
    /^Covers the Kafka clients of the last \d.*, since the broker started\.$/,
  ])
  assertMatch(t, await clientsOf('refunds'), { writers: [], readers: [], limitations: [] })
})

t.test('the output for scripts has the clients only with --clients', async (t) => {
  const { broker, run, control, bootstrap, write, text } = await setUp(t)
  await write('checkout', 'orders')
  assertMatch(t, await text(['orders', ...control]), [/^PARTITION /, /^ +0 /])
  t.notOk('clients' in (await run(['topics', 'describe', 'orders', ...control])))
  const [json] = await text(['orders', '--json', ...control], { isTerminal: true })
  t.notOk('clients' in JSON.parse(json!))
  t.match((await text(['orders', '--clients', ...control]))[3], /^Written by: checkout /)

  const lookups = broker.faults.add({ kind: 'delay', api: 'ListGroups', ms: 1 })
  await text(['orders', ...bootstrap])
  t.equal(lookups.hits, 0, 'no group is queried')
  await text(['orders', '--clients', ...bootstrap])
  t.ok(lookups.hits > 0)
})

t.test('without a console, the groups are known and the writers are not', async (t) => {
  const { bootstrap, write, consume, clientsOf, text } = await setUp(t)
  await write('checkout', 'orders')
  await consume('biller', 'billing', 'orders')
  assertMatch(t, await clientsOf('orders', bootstrap), {
    writers: null,
    readers: [{ group: 'billing', clients: ['biller'], isActive: true }],
    period: null,
    limitations: [/^The writers .* are unknown/, /may not describe/],
  })
  t.equal((await text(['orders', '--clients', ...bootstrap]))[3], 'Written by: unknown')
})

t.test('an old, a protected or a silent console does not fail the command', async (t) => {
  const { bootstrap, clientsOf, text, publish } = await setUp(t)
  let status: number | undefined = 404
  let expire = () => {}
  const server = createServer((_, response) => {
    if (status === undefined) expire()
    else response.writeHead(status).end('{"error":{}}')
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => server.close().closeAllConnections())
  await publish(`http://127.0.0.1:${(server.address() as AddressInfo).port}/console/`)
  assertMatch(t, await clientsOf('orders', bootstrap), { writers: null, readers: [] })
  status = 401
  t.match((await clientsOf('orders', bootstrap)).limitations[0], /requires a token/)

  status = undefined
  const clock: Clock = {
    ...systemClock,
    after: (ms, callback) => {
      if (ms === CONSOLE_TIMEOUT_MS) expire = callback
      return patientClock.after(ms, callback)
    },
  }
  t.strictSame((await text(['orders', ...bootstrap], { isTerminal: true, clock })).slice(3), [
    'Written by: unknown',
    'Read by:    none',
    'The writers and the consumers without a group are unknown: the query timed out after 2 s. Use --clients to wait longer.',
    'Groups that this user may not describe are not listed.',
  ])
})

t.test('slow groups do not delay or fail the command', async (t) => {
  const { broker, bootstrap, text } = await setUp(t)
  broker.faults.add({ kind: 'delay', api: 'ListGroups', ms: 600_000 })
  const lines = await text(['orders', ...bootstrap], { isTerminal: true, clock: systemClock })
  t.equal(lines[4], 'Read by:    unknown')
  t.match(lines.at(-1), /^The groups could not be listed: the query timed out after 500 ms/)
})

t.test('states the period and the gaps of the history', async (t) => {
  const { broker, write, fetchOnce, clientsOf } = await setUp(t)
  const many = Array.from({ length: 101 }, (_, index) => `t${index}`)
  await broker.seed({ topics: Object.fromEntries(many.map((name) => [name, {}])) })
  await write('fan-out', ...many)
  t.match((await clientsOf('t0')).limitations[0], /^fan-out used more topics/)

  for (let i = 0; i <= MAX_CLOSED; i++) await fetchOnce('tail', 'orders')
  await until(async () => (await clientsOf('orders')).period!.since === 'eviction')
  await broker.reset()
  assertMatch(t, await clientsOf('orders'), {
    period: { since: 'reset' },
    writers: [],
    limitations: [],
  })
})

t.test(
  'the clients equal those of a generated history, also after topics are recreated',
  async (t) => {
    const { broker, run, control, write, fetchOnce, clientsOf } = await setUp(t)
    const random = seededRandom(1)
    const empty = () => ({ writers: new Set<string>(), readers: new Set<string>() })
    const truth = new Map(TOPICS.map((topic) => [topic, empty()]))
    for (let step = 0; step < 40; step++) {
      const topic = TOPICS[random.int(TOPICS.length)]!
      const client = `client-${random.int(4)}`
      const action = random.int(7)
      if (action < 3) {
        await write(client, topic)
        truth.get(topic)!.writers.add(client)
      } else if (action < 6) {
        await fetchOnce(client, topic)
        truth.get(topic)!.readers.add(client)
      } else {
        await run(['topics', 'delete', topic, ...control])
        await fetchOnce('too-early', topic)
        await run(['topics', 'create', topic, ...control])
        truth.set(topic, empty())
      }
      const response = await fetch(`${broker.controlUrl}/console/api/topic-clients`)
      const { topics } = (await response.json()) as TopicClientsOverview
      const row = topics.find((each) => each.topic === topic) ?? { writers: [], readers: [] }
      const { writers, readers } = truth.get(topic)!
      for (const found of [row, await clientsOf(topic)]) {
        t.strictSame(
          [writersIn(found), found.readers!.flatMap(({ clients }) => clients).sort()],
          [[...writers].sort(), [...readers].sort()],
          `step ${step}`,
        )
      }
    }
  },
)

t.test('only the first 2000 groups are examined, and a sentence states that', async (t) => {
  const { broker, bootstrap, clientsOf } = await setUp(t)
  const ids = Array.from({ length: MAX_EXAMINED_GROUPS + 1 }, (_, index) => `g${10_000 + index}`)
  await broker.seed({
    groups: Object.fromEntries(ids.map((id) => [id, { offsets: { orders: 0 } }])),
  })
  const { readers, limitations } = await clientsOf('orders', bootstrap)
  t.strictSame(
    readers!.map(({ group }) => group),
    ids.slice(0, -1),
  )
  t.match(limitations.at(-1), /only the first 2000 of 2001 groups were examined\.$/)
})

t.test('a finished command is a reader only if it had a group', async (t) => {
  const { run, bootstrap, write, clientsOf } = await setUp(t)
  await write('checkout', 'orders')
  await run(['groups', 'commit', 'manual', 'payments=0', ...bootstrap])
  await run([
    'groups',
    'reset',
    'manual',
    '--topic=orders',
    '--to=earliest',
    '--dry-run',
    ...bootstrap,
  ])
  await runCommand('consume', ['orders', '--group=tail', '--num=1', ...bootstrap], {})
  const readers = await until(async () => {
    const found = (await clientsOf('orders')).readers!
    return found.every(({ isActive }) => !isActive) && found
  })
  assertMatch(t, readers, [{ group: 'tail', clients: ['samsa'] }])
})

t.test("the token of a local broker's console is sent to it", async (t) => {
  const { broker, bootstrap, write, clientsOf, publish } = await setUp(t, {
    controlToken: 'secret',
  })
  await write('checkout', 'orders')
  await publish(`${broker.controlUrl}/console/?token=secret`)
  t.strictSame(writersIn(await clientsOf('orders', bootstrap)), ['checkout'])
})
