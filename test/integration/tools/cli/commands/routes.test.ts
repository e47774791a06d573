// A control URL changes how a command's requests travel, and nothing else.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka, logLevel } from 'kafkajs'
import { type Test, t } from '#tap'
import { silentLogger } from '../../../../../src/env/logger.ts'
import { type BrokerOptions, startBroker, startCluster } from '../../../../../src/index.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

const timestamp = Date.parse('2026-01-16T00:00Z')
const records = ['a', 'b', 'c'].map((key) => ({ key, value: key, partition: 0, timestamp }))
const seed = {
  topics: { orders: { partitions: 2, records } },
  groups: { billing: { offsets: { orders: { 0: 1 } } } },
}
const directory = temporaryDirectory(t)
const lines = join(directory, 'lines.jsonl')
const schema = join(directory, 'text.avsc')
writeFileSync(lines, '{"id":1}\n{"id":2}\n')
writeFileSync(schema, '"string"')

const COMMANDS = [
  'topics',
  'topics describe orders',
  'topics describe nope',
  'topics create more --partitions 2 --set retention.ms=86400000',
  'topics create more',
  'topics create wide --replicas 2',
  'topics create a/b',
  'topics alter more --unset retention.ms',
  'topics alter more --set retention.ms=soon',
  'topics add-partitions more --num 1',
  'produce more one two --partition 1',
  'produce more one --partition 7',
  'produce created one',
  `import imported ${lines}`,
  'records orders',
  'records orders --key a',
  'records orders --last 1',
  'records orders --from 1 --num 1 --partition 0',
  'records orders --partition 7',
  'records orders --from 2 --until 1',
  'records orders,more --key a',
  'records nope',
  'consume orders --exit --partition 0',
  'export orders',
  'resend orders --to more --dry-run',
  'groups',
  'groups --lag',
  'groups describe billing',
  'groups describe nope',
  'groups offsets billing',
  'groups offsets billing --topic nope',
  'groups commit billing orders:0=2',
  'groups reset billing --to earliest --topic orders',
  'groups delete billing',
  'groups delete billing',
  'configs set topic more max.message.bytes=5000',
  'configs unset topic more max.message.bytes',
  `schemas register more-value ${schema}`,
  'schemas',
  'transactions',
  'acls',
  'users',
  'topics trim orders --before 1 --partition 0',
  'topics purge orders',
  'topics delete more',
  'topics delete more',
]

type Route = { SAMSA_CONTROL_URL: string } | { SAMSA_BOOTSTRAP: string }

/** Returns everything that the command reports, without what differs between two brokers. */
async function outcome(line: string, environment: Route): Promise<string> {
  const notices: string[] = []
  const [name, ...args] = line.split(' ')
  const notify = (text: string) => void notices.push(text)
  const output = await runCommand(name!, args, environment, undefined, {
    notify,
    printStderr: notify,
  }).catch((error: Error) => [`${error.constructor.name}: ${error.message}`])
  return [...output, ...notices]
    .join('\n')
    .replace(/"(id|topicId|clusterId)": ?"[\w-]{22}"/g, 'ID')
    .replace(/\d{4}-\d\d-\d\dT[\d:.]+Z|\b\d{13}\b/g, 'TIME')
    .replace(/127\.0\.0\.1:\d+/g, 'ADDRESS')
}

async function start(t: Test, options: BrokerOptions = {}) {
  const broker = await startBroker({
    seed,
    controlPort: 0,
    schemaRegistry: true,
    logger: silentLogger,
    ...options,
  })
  t.teardown(() => broker.close())
  const control = { SAMSA_CONTROL_URL: broker.controlUrl! }
  const run = (line: string) => outcome(line, control)
  return { broker, run }
}

for (const format of ['', ' --json']) {
  t.test(`each data command${format} has the same result on both routes`, async (t) => {
    const [direct, routed] = await Promise.all([start(t), start(t)])
    const sockets = { SAMSA_BOOTSTRAP: direct.broker.bootstrapServers }
    const faults = ['Metadata', 'Fetch', 'Produce'] as const
    const armed = faults.map((api) => routed.broker.faults.drop(api, { times: 1 }))
    for (const line of COMMANDS.map((each) => each + format)) {
      const expected = await outcome(line, sockets)
      t.notMatch(expected, /^UsageError: (unknown|missing)/, line)
      t.equal(await routed.run(line), expected, line)
    }
    t.strictSame(routed.broker.journal.entries(), [], 'the journal is empty')
    t.strictSame(
      armed.map(({ hits }) => hits),
      [0, 0, 0],
      'the faults are left for the application',
    )
    await routed.broker.faults.clear()
  })
}

t.test("a produced record has the virtual clock's time", async (t) => {
  const { broker, run } = await start(t, { clock: 'virtual' })
  await broker.clock.advance(86_400_000)
  await run('produce times one')
  const [record] = await broker.topic('times').records()
  t.equal(record!.timestampMs, broker.clock.now())
})

t.test('a typed time refers to the system clock on both routes', async (t) => {
  const { broker, run } = await start(t, { clock: 'virtual' })
  await run('produce times one')
  await broker.clock.advance('2h')
  t.equal(await run('consume times --from 10m --until now'), 'one')
})

t.test("a command writes the test's input, and its reads are the test's own", async (t) => {
  const { broker, run } = await start(t)
  await run('produce refunds one')
  t.ok(Reflect.get(broker, 'content').records.inputTopics.has('refunds'))
  t.match(await broker.report(), /never read:.*refunds/s)
  await run('records refunds')
  t.notMatch(await broker.report(), /never read:.*refunds/s)
})

t.test('with a user of its own, a command is an ordinary client', async (t) => {
  const { broker, run } = await start(t)
  const properties = join(directory, 'client.properties')
  writeFileSync(properties, 'security.protocol=PLAINTEXT')
  await run(`topics --command-config ${properties}`)
  t.not(broker.journal.entries({ api: 'Metadata' }).length, 0)
})

t.test('a request and a response can exceed the limit of a JSON body', async (t) => {
  const config = { 'message.max.bytes': String(32 * 2 ** 20) }
  const { broker, run } = await start(t, { config })
  const value = 'x'.repeat(17 * 2 ** 20)
  t.match(await run(`produce large ${value}`), /1 record/)
  t.equal((await broker.topic('large').records())[0]!.value!.length, value.length)
  t.equal((await run('consume large --exit')).length, value.length)
})

t.test('commands work while a broker is paused or isolated', async (t) => {
  const config = { 'broker.session.timeout.ms': '1500', 'broker.heartbeat.interval.ms': '200' }
  const cluster = await startCluster({ brokers: 3, controlPort: 0, config })
  t.teardown(() => cluster.close())
  const run = (line: string) => outcome(line, { SAMSA_CONTROL_URL: cluster.controlUrl! })
  await run('topics create orders --replicas 3')
  const leader = () => cluster.waitForLeader('orders', 0)
  const isolated = await leader()
  await cluster.isolate(isolated.nodeId)
  t.match(await run('produce orders a'), /1 record/)
  await cluster.heal()
  await cluster.waitForInSync()
  await (await leader()).pause()
  t.match(await run('produce orders b'), /1 record/)
  t.equal(await run('consume orders --exit'), 'a\nb')
})

t.test("a search finds the history at the address of the control API's broker", async (t) => {
  const { broker } = await start(t)
  const environment = {
    SAMSA_CONTROL_URL: broker.controlUrl!,
    SAMSA_BOOTSTRAP: broker.bootstrapServers,
  }
  const kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING })
  const consumer = kafka.consumer({ groupId: 'late', maxWaitTimeInMs: 50 })
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({ eachMessage: async () => {} })
  await broker.waitForAssignment('late')
  await broker.waitForRequest('Fetch')
  await outcome('produce orders d --partition 0', environment)
  await broker.waitForProcessed('late', 'orders')
  await consumer.disconnect()
  for (const target of ['', ` -b ${broker.bootstrapServers}`]) {
    t.match(await outcome(`records * --key a${target}`, environment), /late \(started later\)/)
  }
})
