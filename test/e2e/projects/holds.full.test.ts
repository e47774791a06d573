// @timeout 900

// The start, the duration and the end of a hold.
import { readFileSync, renameSync } from 'node:fs'
import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { PROJECT_MARKER_FILE, SEED_RECORD_FILE } from '../../../src/storage/file-names.ts'
import { PENDING_UNDO_FILE, UNDO_FILE } from '../../../src/tools/embedded/nodes/content-files.ts'
import { freePort } from '../../support/ports.ts'
import { until } from '../../support/until.ts'
import { warningLog } from '../../support/warning-log.ts'
import { query } from './checkout.ts'
import { FILE, Machine } from './machine.ts'
import {
  A,
  awaitRetention,
  CONFIRM,
  countRecords,
  DAY_MS,
  heldTopics,
  hold,
  KEEP,
  OVERRIDE,
  project,
  seedOf,
  writeOldRecords,
  YEAR,
} from './retention-project.ts'

/** Starts a broker that holds `orders`, because its default retention has become seven days. */
async function startHeld(machine: Machine): Promise<void> {
  machine.write({ [A]: project(KEEP) })
  await machine.run('a', 'up')
  await writeOldRecords(machine, 10)
  machine.write({ [A]: project('') })
  await machine.run('a', 'up')
}

t.test(
  'up, status and doctor name a held topic, until the running broker gets a confirmation',
  async (t) => {
    await using machine = new Machine(t)
    await startHeld(machine)
    const { stderr } = hold('log.retention.ms')
    t.match(await machine.run('a', 'up'), { stdout: /already running/, stderr })
    t.match(await machine.run('a', 'status'), { exitCode: 0, stderr })
    t.match(
      (await machine.run('a', 'doctor --json')).stdout,
      /deletes no records of orders.*accept-data-loss/,
    )
    const setting = {
      topic: 'orders',
      setting: 'log.retention.ms',
      before: '-1',
      after: '604800000',
    }
    t.strictSame(JSON.parse((await machine.run('a', 'up --json')).stdout).heldTopics, [setting])
    t.match(await machine.run('a', CONFIRM), { exitCode: 0, stdout: /clean-up is confirmed/ })
    await until(async () => (await countRecords(machine)) === 0, 'the deletion')
    t.match(await machine.run('a', CONFIRM), { stdout: /already running/, stderr: /^$/ })
  },
)

t.test(
  "a client's change of the setting ends the hold, and a change of another does not",
  async (t) => {
    await using machine = new Machine(t)
    await startHeld(machine)
    await machine.run('a', 'configs set topic orders retention.bytes=1000000000')
    t.equal((await heldTopics(machine)).length, 1)
    await machine.run('a', `configs set topic orders retention.ms=${30 * DAY_MS}`)
    t.strictSame(await heldTopics(machine), [])
    await machine.killBrokers()
    t.equal((await machine.run('a', 'up')).stderr, '')
    await machine.run('a', 'configs set topic orders retention.ms=1000')
    await until(async () => (await countRecords(machine)) === 0, 'the deletion')
  },
)

t.test("a client's stricter default causes no hold at the next start", async (t) => {
  await using machine = new Machine(t, { [A]: project(KEEP) })
  await machine.run('a', 'up')
  await writeOldRecords(machine, 1)
  await machine.run('a', `configs set broker 1 log.retention.ms=${YEAR}`)
  await machine.run('a', 'down')
  t.equal((await machine.run('a', 'up')).stderr, '')
})

t.test('start holds a topic too, until its own confirmation', async (t) => {
  await using machine = new Machine(t, { [A]: project(KEEP) })
  await machine.run('a', 'up')
  await writeOldRecords(machine, 10)
  await machine.run('a', 'down')
  machine.write({ [A]: project('') })
  t.match(await machine.run('a', 'start --background'), hold('log.retention.ms has changed'))
  await awaitRetention(machine)
  t.equal(await countRecords(machine), 2)
  t.match(await machine.run('a', 'up'), { stdout: /already running/ })
  await machine.run('a', 'down')
  t.has(await machine.run('a', 'start --background --accept-data-loss'), { stderr: '' })
  await until(async () => (await countRecords(machine)) === 0, 'the deletion')
  t.has(await machine.run('a', 'up'), { stderr: '' }, 'the flag does not make the broker differ')
})

t.test("only the profile kafka has Kafka's retention", async (t) => {
  const properties = 'process.roles=broker,controller\nlog.dirs=kafka-logs'
  await using machine = new Machine(t, { 'a/server.properties': properties })
  machine.defaultPort = await freePort()
  const starts = {
    up: '-1',
    'start --background': '-1',
    'start --background --memory --brokers 1': '-1',
    'start --background --set log.retention.minutes=1': '60000',
    'start --background --set log.retention.hours=168': '604800000',
    'start --background --memory --profile kafka': '604800000',
    'start --background server.properties': '604800000',
    'start --background --memory --container': '604800000',
    'start --background --memory --control-port 0': '-1',
  }
  for (const [line, expected] of Object.entries(starts)) {
    t.has(await machine.run('a', line), { exitCode: 0 }, line)
    await machine.run('a', 'topics create orders')
    const { configs } = await query(machine.defaultPort, 'configs topic orders --all')
    t.equal(configs.find(({ name }: { name: string }) => name === 'retention.ms').value, expected)
    await machine.run('a', 'stop')
  }
})

t.test("every start on a project's directory records its settings, and holds", async (t) => {
  const properties = 'process.roles=broker,controller\nlog.retention.check.interval.ms=100'
  await using machine = new Machine(t, { [A]: project(''), 'a/server.properties': properties })
  machine.defaultPort = await freePort()
  const variables = { SAMSA_BOOTSTRAP: 'localhost:9092' }
  for (const line of ['up', 'down', 'start --background --no-project']) await machine.run('a', line)
  machine.write({
    'old.jsonl': JSON.stringify({ value: 'old', timestamp: Date.now() - 30 * DAY_MS }),
  })
  t.has(await machine.run('a', 'import orders ../old.jsonl', variables), { exitCode: 0 })
  await machine.run('a', 'stop')
  const forKafka = 'start --background --no-project --data-dir samsa-data server.properties'
  t.match(await machine.run('a', forKafka), {
    exitCode: 0,
    stderr: /deletes no records of orders.* restart the broker with --accept-data-loss/,
  })
  await machine.run('a', 'stop')
  const { logger, warnings } = warningLog()
  const directory = machine.path('a/samsa-data')
  const config = { 'log.retention.hours': '168' }
  const broker = await startBroker({ directory, config, clock: 'virtual', logger })
  await broker.clock.advance('10m')
  t.equal(await broker.topic('orders').count(), 1)
  t.match(warnings.join(), /deletes no records of orders/)
  await broker.close()
  t.match(await machine.run('a', 'up'), hold('log.retention.ms has changed from -1'))
})

for (const rest of ['', 'brokers: 2']) {
  const withControl = (config: string): string => project(config, '', `controlPort: 0\n${rest}`)

  t.test(`a hold survives a reset, its undo and a restart ${rest}`, async (t) => {
    await using machine = new Machine(t, { [A]: withControl(KEEP) })
    await machine.run('a', 'up')
    await writeOldRecords(machine, 10)
    machine.write({ [A]: withControl('') })
    await machine.run('a', 'up')
    machine.write({ 'empty.json': '{}' })
    for (const lines of [
      ['reset', 'reset --undo'],
      ['reset', 'down', 'up', 'reset --undo'],
      // A later seed makes the held records part of the baseline.
      ['seed ../empty.json', 'reset'],
      // In `orders`, a new record could share the segment of the restored ones, and so retain them.
      ['produce other new', 'reset', 'reset --undo'],
      ['down', 'up'],
    ]) {
      for (const line of lines) t.has(await machine.run('a', line), { exitCode: 0 }, line)
      await awaitRetention(machine)
      t.equal((await heldTopics(machine)).length, 1)
      t.match((await machine.run('a', 'records orders')).stdout, /old\n.*old\n/)
    }
    await machine.run('a', CONFIRM)
    await machine.run('a', 'seed ../empty.json')
    await machine.run('a', 'reset')
    await awaitRetention(machine)
    t.equal(await countRecords(machine), 0, 'a reset does not undo the confirmation')
    t.strictSame(await heldTopics(machine), [])
  })

  t.test(`an undo holds the records of earlier settings ${rest}`, async (t) => {
    await using machine = new Machine(t, { [A]: withControl(KEEP) })
    await machine.run('a', 'up')
    await writeOldRecords(machine, 10)
    await machine.run('a', 'reset')
    machine.write({ [A]: withControl('') })
    t.has(await machine.run('a', 'up'), { stderr: '' })
    await machine.run('a', 'reset --undo')
    await awaitRetention(machine)
    t.equal(await countRecords(machine), 2)
    t.match(await machine.run('a', 'status'), hold('log.retention.ms has changed from -1'))
  })
}

t.test('a start that rolls back an interrupted reset holds the returned records', async (t) => {
  const withControl = (configs = ''): string => project(KEEP, configs, 'controlPort: 0')
  await using machine = new Machine(t, { [A]: withControl() })
  await machine.run('a', 'up')
  await writeOldRecords(machine, 10)
  for (const line of ['reset', 'down']) await machine.run('a', line)
  const data = machine.path('a/samsa-data')
  renameSync(`${data}/${UNDO_FILE}`, `${data}/${PENDING_UNDO_FILE}`)
  machine.write({ [A]: withControl('retention.ms: 1000') })
  t.match(await machine.run('a', 'up'), hold('the topic config retention.ms'))
  await awaitRetention(machine)
  t.equal(await countRecords(machine), 2)
})

t.test('the unconfirmed settings in the marker of 0.8.0 hold their topic', async (t) => {
  await using machine = new Machine(t, { [A]: project('') })
  await machine.run('a', 'up')
  await writeOldRecords(machine, 5)
  await machine.run('a', 'down')
  const metadata = readFileSync(machine.path('a/samsa-data/orders-0/partition.metadata'), 'utf8')
  const id = /topic_id: (\S+)/.exec(metadata)![1]!
  const earlier = { 'retention.ms': '-1', 'retention.bytes': '-1', 'cleanup.policy': 'delete' }
  const record = `a/samsa-data/${SEED_RECORD_FILE}`
  machine.write({ [record]: readFileSync(machine.path(record), 'utf8').replace(',"kept":{}', '') })
  const marker = { file: FILE, unconfirmed: { [id]: earlier } }
  machine.write({ [`a/samsa-data/${PROJECT_MARKER_FILE}`]: JSON.stringify(marker) })
  for (const line of ['start --background', 'down']) await machine.run('a', line)
  t.match(await machine.run('a', 'up'), hold('log.retention.ms has changed from -1'))
  for (const line of [CONFIRM, 'down']) await machine.run('a', line)
  t.equal((await machine.run('a', 'up')).stderr, '')
})

t.test('a project file for the data of a plain start causes no hold', async (t) => {
  await using machine = new Machine(t, { 'a/.git': '' })
  await machine.run('a', 'start --background --port 0')
  await machine.run('a', 'produce orders x')
  await machine.run('a', 'stop')
  machine.write({ [A]: 'port: 0' })
  t.match(await machine.run('a', 'up'), { exitCode: 0, stderr: /^$/ })
})

t.test('a failed start with a longer retention causes no hold', async (t) => {
  await using machine = new Machine(t, { [A]: project('') })
  await machine.run('a', 'up')
  await writeOldRecords(machine, 1)
  await machine.run('a', 'down')
  machine.write({
    [A]: project(KEEP),
    [OVERRIDE]: 'seed: { groups: { g: { offsets: { absent: 1 } } } }',
  })
  t.equal((await machine.run('a', 'up')).exitCode, 1)
  machine.write({ [A]: project(''), [OVERRIDE]: '' })
  t.match(await machine.run('a', 'up'), { exitCode: 0, stderr: /^$/ })
})

t.test('two seeds may raise both compaction lags', async (t) => {
  const lags = (min: number, max: number) =>
    `min.compaction.lag.ms: ${min}, max.compaction.lag.ms: ${max}`
  await using machine = new Machine(t, { [A]: project(KEEP, lags(10, 100)) })
  await machine.run('a', 'up')
  await writeOldRecords(machine, 1)
  machine.write({
    [A]: project(KEEP, lags(1000, 5000)),
    [OVERRIDE]: seedOf('configs: { max.compaction.lag.ms: 9000 }'),
  })
  t.equal((await machine.run('a', 'up')).exitCode, 0)
  t.match((await machine.run('a', 'configs topic orders')).stdout, /max.compaction.lag.ms +9000/)
})

t.test('a confirmed start deletes the records, and later ones need no confirmation', async (t) => {
  await using machine = new Machine(t, { [A]: project(KEEP) })
  await machine.run('a', 'up')
  await writeOldRecords(machine, 10)
  machine.write({ [A]: project('log.initial.task.delay.ms: 0') })
  t.match(await machine.run('a', CONFIRM), { exitCode: 0 })
  await until(async () => (await countRecords(machine)) === 0, 'the deletion')
  await machine.run('a', 'produce orders new')
  await machine.run('a', 'down')
  machine.days = 8
  t.match(await machine.run('a', 'up'), { exitCode: 0 })
})

t.test('a change that retains as much, or a topic without records, causes no hold', async (t) => {
  await using machine = new Machine(t, { [A]: project(KEEP) })
  await machine.run('a', 'up')
  await writeOldRecords(machine, 10)
  for (const text of [
    project('log.retention.ms: "9223372036854775807"'),
    project(`${KEEP}, log.cleaner.delete.retention.ms: 1`),
    project('log.initial.task.delay.ms: 0', 'retention.ms: -1'),
  ]) {
    machine.write({ [A]: text })
    t.match(await machine.run('a', 'up'), { exitCode: 0, stdout: /is ready/ }, text)
    t.strictSame(await heldTopics(machine), [], text)
  }
  await awaitRetention(machine)
  t.equal(await countRecords(machine), 2)
  await machine.run('a', 'topics purge orders')
  machine.write({ [A]: project('', 'retention.ms: 1000') })
  await machine.run('a', 'up')
  t.strictSame(await heldTopics(machine), [], 'purged records do not count')
})

t.test('a dynamic default keeps the records that the file does not', async (t) => {
  await using machine = new Machine(t, { [A]: project(KEEP) })
  await machine.run('a', 'up')
  await writeOldRecords(machine, 10)
  t.match(await machine.run('a', 'configs set broker 1 log.retention.ms=-1'), { exitCode: 0 })
  machine.write({ [A]: project('log.initial.task.delay.ms: 0') })
  t.match(await machine.run('a', 'up'), { exitCode: 0 })
  t.equal(await countRecords(machine), 2)
})

t.test('the records that a held branch retains survive the return from it', async (t) => {
  await using machine = new Machine(t, { [A]: project('', 'retention.ms: 604800000') })
  await machine.run('a', 'up')
  await writeOldRecords(machine, 1)
  machine.write({ [A]: project('', 'retention.ms: -1, retention.bytes: 100000000') })
  t.match(await machine.run('a', 'up'), hold('the topic config retention.bytes'))
  await writeOldRecords(machine, 20)
  machine.write({ [A]: project('', 'retention.ms: 604800000') })
  t.match(await machine.run('a', 'up'), hold('the topic config retention.ms'))
})

t.test('a topic that has never had records is not held', async (t) => {
  await using machine = new Machine(t, { [A]: project(KEEP) })
  await machine.run('a', 'up')
  machine.write({ [A]: project('') })
  t.match(await machine.run('a', 'up'), { exitCode: 0, stderr: /^$/ })
})
