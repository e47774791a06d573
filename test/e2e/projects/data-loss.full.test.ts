// @timeout 900

import { readdirSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { PROJECT_MARKER_FILE, SEED_RECORD_FILE } from '../../../src/storage/file-names.ts'
import { PENDING_UNDO_FILE, UNDO_FILE } from '../../../src/tools/embedded/nodes/content-files.ts'
import { freePort } from '../../support/ports.ts'
import { until } from '../../support/until.ts'
import { warningLog } from '../../support/warning-log.ts'
import { query } from './checkout.ts'
import { FILE, Machine, OVERRIDE_FILE } from './machine.ts'

const A = `a/${FILE}`
const OVERRIDE = `a/${OVERRIDE_FILE}`
const KEEP = 'log.retention.ms: -1'
const CONFIRM = 'up --accept-data-loss'
const DAY_MS = 86_400_000

/** Without other settings, the project has Kafka's retention of seven days. */
const project = (config: string, configs = '', rest = ''): string => `profile: fast
port: 0
config: { log.retention.check.interval.ms: 100, log.cleaner.backoff.ms: 100, log.retention.hours: 168, ${config} }
seed: { topics: { orders: { configs: { ${configs} } } } }
${rest}`

const seedOf = (orders: string, rest = ''): string =>
  `seed: { topics: { orders: { ${orders} } }, ${rest} }`

const hold = (cause: string) => ({
  exitCode: 0,
  stderr: new RegExp(`deletes no records of orders, because ${cause}.*samsa ${CONFIRM}\\n`),
})

const heldTopics = async (machine: Machine): Promise<unknown[]> =>
  JSON.parse((await machine.run('a', 'status --json')).stdout).brokers[0].heldTopics

/** Resolves when a retention check has run. */
async function awaitRetention(machine: Machine): Promise<void> {
  await machine.run(
    'a',
    'topics create canary --config retention.ms=1 --config cleanup.policy=delete',
  )
  await machine.run('a', 'produce canary x')
  await until(async () => (await countRecords(machine, 'canary')) === 0, 'a retention check')
  await machine.run('a', 'topics delete canary')
}

/** Imports two records with the same key, in separate batches. */
async function writeOldRecords(machine: Machine, days: number): Promise<void> {
  const timestamp = Date.now() - days * DAY_MS
  machine.write({ 'old.jsonl': JSON.stringify({ key: 'k', value: 'old', timestamp }) })
  for (let i = 0; i < 2; i++) await machine.run('a', 'import orders ../old.jsonl')
}

const countRecords = async (machine: Machine, topic = 'orders'): Promise<number> =>
  JSON.parse((await machine.run('a', `records ${topic} --json`)).stdout).records.length

const COMPACT = 'cleanup.policy: compact'
const YEAR = `${365 * DAY_MS}`

const CHANGES: readonly (readonly [before: string, after: string, cause: string])[] = [
  [project(KEEP), project(''), 'log.retention.ms has changed from -1 to 604800000'],
  [project(KEEP), project('log.retention.minutes: 60'), 'log.retention.ms .* -1 to 3600000'],
  [project(KEEP), project(KEEP, 'retention.ms: 1000'), 'the topic config retention.ms'],
  [project(KEEP), project(`${KEEP}, log.retention.bytes: 0`), 'log.retention.bytes'],
  [project(KEEP), project(KEEP, COMPACT), 'the topic config cleanup.policy'],
  [
    project('log.cleanup.policy: compact, log.cleaner.enable: false'),
    project(''),
    'log.cleanup.policy',
  ],
  [project('log.cleaner.enable: false', COMPACT), project('', COMPACT), 'log.cleaner.enable'],
  [
    project(`log.cleaner.min.compaction.lag.ms: ${YEAR}`, COMPACT),
    project('', COMPACT),
    'log.cleaner.min.compaction.lag.ms',
  ],
  [project(KEEP, '', 'brokers: 2'), project('', '', 'brokers: 2'), 'log.retention.ms'],
  [project(KEEP, '', 'users: { a: b }'), project('', '', 'users: { a: b }'), 'log.retention.ms'],
]

for (const [before, after, cause] of CHANGES) {
  t.test(
    `up holds a topic, also after a kill, until its earlier value returns: ${cause}`,
    async (t) => {
      await using machine = new Machine(t, { [A]: before })
      await machine.run('a', 'up')
      await writeOldRecords(machine, 10)
      machine.write({ [A]: after })
      t.match(await machine.run('a', 'up'), hold(cause))
      await machine.killBrokers()
      t.match(await machine.run('a', 'up'), hold(cause))
      await awaitRetention(machine)
      machine.write({ [A]: before })
      const { exitCode, stderr } = await machine.run('a', 'up')
      t.equal(exitCode, 0)
      t.notMatch(stderr, CONFIRM)
      t.equal(await countRecords(machine), 2)
    },
  )
}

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

t.test('up keeps the records on a branch without the file, or names their directory', async (t) => {
  for (const directory of ['', 'directory: data']) {
    await using machine = new Machine(t, {
      [A]: project(KEEP, '', directory),
      'a/.git': '',
      'a/src/x': '',
    })
    machine.defaultPort = await freePort()
    await machine.run('a', 'up')
    await writeOldRecords(machine, 10)
    await machine.run('a', 'down')
    rmSync(machine.path(A))
    const stderr = directory === '' ? /^$/ : /earlier data stays in data.*project file is missing/
    t.match(await machine.run('a/src', 'up'), { exitCode: 0, stderr })
    t.strictSame(readdirSync(machine.path('a/src')), ['x'])
    machine.write({ [A]: project(KEEP, '', directory) })
    await machine.run('a/src', 'up')
    t.equal(await countRecords(machine), 2)
  }
})

t.test('up keeps the records of a start with flags, and of data without a marker', async (t) => {
  await using machine = new Machine(t, { 'a/.git': '' })
  machine.defaultPort = await freePort()
  await machine.run('a', 'start --background --set log.retention.ms=-1')
  await writeOldRecords(machine, 10)
  await machine.run('a', 'stop')
  machine.write({ [A]: project('') })
  t.match(await machine.run('a', 'up'), hold('log.retention.ms has changed from -1'))
  await machine.run('a', 'down')
  for (const name of [SEED_RECORD_FILE, PROJECT_MARKER_FILE])
    rmSync(machine.path(`a/samsa-data/${name}`))
  t.match(await machine.run('a', 'up'), hold('log.retention.ms is 604800000, and its earlier'))
})

t.test('a failed start restores the users, the profile and the data', async (t) => {
  const text = project(KEEP, '', 'tls: true\nusers: { ada: secret }')
  await using machine = new Machine(t, { [A]: text })
  await machine.run('a', 'up', { SAMSA_PROFILE: 'test' })
  await writeOldRecords(machine, 10)
  machine.write({ [A]: project(`${KEEP}, node.id: 7`) })
  const restored = { exitCode: 1, stderr: /earlier broker is running again/ }
  t.match(await machine.run('a', 'up'), restored)
  machine.write({ 'fail-start': '' })
  t.match(await machine.run('a', 'up --fresh'), restored)
  const { stdout } = await machine.run('a', 'status --json')
  t.match(JSON.parse(stdout).brokers[0], { profile: 'test', logins: { 0: { user: 'ada' } } })
  t.notMatch(stdout, /secret/)
  t.strictSame(JSON.parse(stdout).brokers[0].differences, [], 'it has no seeds to differ from')
  t.equal(await countRecords(machine), 2)
  machine.write({ [A]: text })
  t.match(await machine.run('a', 'up'), { exitCode: 0, stdout: /restored after a failed start/ })
})

t.test("another branch's topic retention ends with that branch", async (t) => {
  await using machine = new Machine(t, { [A]: project(KEEP) })
  await machine.run('a', 'up')
  await writeOldRecords(machine, 1)
  machine.write({ [A]: project(KEEP, `retention.ms: ${2 * DAY_MS}`) })
  t.match(await machine.run('a', 'up'), { exitCode: 0 })
  await machine.run('a', 'down')
  machine.days = 2
  machine.write({ [A]: project(KEEP) })
  t.match(await machine.run('a', 'up'), { exitCode: 0, stderr: /^.*Removed retention.ms=.*\n$/ })
  t.notMatch((await machine.run('a', 'configs topic orders')).stdout, /retention/)
  t.equal(await countRecords(machine), 2)
})

t.test("another branch's configs end together, and only if the defaults retain more", async (t) => {
  await using machine = new Machine(t, { [A]: project(KEEP, `${COMPACT}, retention.ms: 1000`) })
  const configs = async () => (await machine.run('a', 'configs topic orders')).stdout
  await machine.run('a', 'up')
  machine.write({ [A]: project('') })
  await machine.run('a', 'up')
  t.match(await configs(), /compact/, 'the default policy would delete old records')
  machine.write({ [A]: project(KEEP) })
  await machine.run('a', 'up')
  t.notMatch(await configs(), /compact|retention/)
})

t.test('the retention of a seed from the command line stays', async (t) => {
  await using machine = new Machine(t, {
    [A]: project(KEEP),
    'a/x.yaml': 'topics: { orders: { configs: { retention.ms: 3600000 } } }',
  })
  for (const line of ['start --background --seed x.yaml', 'down', 'up'])
    await machine.run('a', line)
  t.match((await machine.run('a', 'configs topic orders')).stdout, /retention.ms +3600000/)
})

t.test('a retention that a later seed overrides is never in effect', async (t) => {
  const override = (rest = '') => ({
    'a/samsa.config.override.yaml': `seed: { topics: { orders: { configs: { retention.ms: -1 } } }, ${rest} }`,
  })
  await using machine = new Machine(t, { [A]: project(KEEP, 'retention.ms: 1000'), ...override() })
  await machine.run('a', 'up')
  await writeOldRecords(machine, 10)
  await machine.run('a', 'down')
  machine.write(override('groups: { g: { offsets: { absent: 1 } } }'))
  t.match(await machine.run('a', 'up'), { exitCode: 1, stderr: /absent/ })
  machine.write(override())
  t.strictSame((await machine.run('a', 'up')).stderr, '')
  t.equal(await countRecords(machine), 2)
})

t.test('an interrupted --fresh has named the old data', async (t) => {
  await using machine = new Machine(t, { [A]: project(KEEP) })
  await machine.run('a', 'up')
  const interruption = { INTERRUPT_AT: 'samsa-data', PARENT_SIGNAL: 'SIGINT' }
  const { stdout } = await machine.run('a', 'up --fresh', interruption)
  t.match(stdout, /the old data is in \S+samsa-data\.old-/)
})

t.test('the configs of several seeds take effect together', async (t) => {
  const override = (rest = '') => ({
    [OVERRIDE]: seedOf(`configs: { retention.ms: ${365 * DAY_MS} }`, rest),
  })
  await using machine = new Machine(t, { [A]: project('', 'cleanup.policy: compact') })
  await machine.run('a', 'up')
  await writeOldRecords(machine, 10)
  await machine.run('a', 'down')
  // The policy alone would delete the records, by the default retention.
  machine.write({ [A]: project('', 'cleanup.policy: delete, retention.ms: -1') })
  machine.write(override('groups: { g: { offsets: { absent: 1 } } }'))
  t.match(await machine.run('a', 'up'), { exitCode: 1, stderr: /^(?!.*changed).*absent/s })
  machine.write(override())
  t.match(await machine.run('a', 'up'), {
    exitCode: 0,
    stderr: /cleanup.policy .* from compact to delete.*retention.ms .* to 31536000000/s,
  })
  t.equal(await countRecords(machine), 2)
})

t.test('a seed writes to an empty topic with its own configs', async (t) => {
  const base = (rest = '') => `port: 0\n${seedOf(`configs: { cleanup.policy: delete }, ${rest}`)}`
  await using machine = new Machine(t, {
    [A]: base(),
    [OVERRIDE]: seedOf('configs: { cleanup.policy: compact }'),
  })
  for (const line of ['up', 'down']) await machine.run('a', line)
  machine.write({ [A]: base('records: [{ value: keyless }]') })
  t.match(await machine.run('a', 'up'), { exitCode: 0 })
})

t.test('an invalid config among those of several seeds names its file', async (t) => {
  await using machine = new Machine(t, {
    [A]: project(KEEP),
    [OVERRIDE]: seedOf('configs: { retention.ms: -1 }'),
  })
  await machine.run('a', 'up')
  await writeOldRecords(machine, 10)
  await machine.run('a', 'down')
  machine.write({ [A]: project(KEEP, 'min.compaction.lag.ms: 9, max.compaction.lag.ms: 1') })
  const { stderr } = await machine.run('a', 'start --background')
  t.match(stderr, /samsa\.config\.yaml.*compaction\.lag\.ms/)
})

t.test('a failed start leaves no shorter retention of several seeds', async (t) => {
  const configured = (topic: string, configs: string) => `${topic}: { configs: { ${configs} } }`
  const stricter = 'retention.ms: 1000, retention.bytes: 0'
  const failures = [
    'groups: { g: { offsets: { absent: 1 } } }',
    `topics: { ${configured('other', 'segment.ms: soon')} }`,
  ]
  const tuned = ['orders', 'other'].map((name) => configured(name, 'max.message.bytes: 2000000'))
  await using machine = new Machine(t, {
    [A]: project(KEEP),
    'a/tune.yaml': `topics: { ${tuned.join(', ')} }`,
    'a/strict.yaml': `topics: { ${configured('orders', stricter)} }`,
  })
  const configs = async () => (await machine.run('a', 'topics describe orders')).stdout
  await machine.run('a', 'up')
  await writeOldRecords(machine, 10)
  for (const line of ['topics create other', 'produce other x']) await machine.run('a', line)
  for (const failure of failures) {
    for (const order of ['tune broken strict', 'strict tune broken']) {
      await machine.run('a', 'down')
      const seeds = order.split(' ').map((name) => `${name}.yaml`)
      machine.write({
        [A]: `port: 0\nconfig: { ${KEEP} }\nseed: [${seeds.join(', ')}]`,
        'a/broken.yaml': failure,
      })
      const failed = await machine.run('a', 'start --background')
      t.match(failed, { exitCode: 1, stderr: /^(?!.*changed retention).*broken\.yaml/s }, order)
      machine.write({ [A]: project(KEEP) })
      await machine.run('a', 'start --background')
      t.notMatch(await configs(), /retention\./)
      t.equal(await countRecords(machine), 2)
    }
  }
  await machine.run('a', 'down')
  machine.write({ [A]: `port: 0\nconfig: { ${KEEP} }\nseed: [strict.yaml, tune.yaml]` })
  t.match(await machine.run('a', 'start --background'), {
    exitCode: 0,
    stderr: /strict\.yaml: The seed changed retention\.ms .* deletes no records of orders/s,
  })
  t.match(await configs(), /retention\.ms\W+1000/)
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

t.test(
  'a leftover config is named if it retains records, or conflicts with the seed',
  async (t) => {
    await using machine = new Machine(t, {
      [A]: project('', `${COMPACT}, min.compaction.lag.ms: 9000`),
    })
    await machine.run('a', 'up')
    machine.write({ [A]: project('', COMPACT) })
    t.match(
      (await machine.run('a', 'up')).stderr,
      /9000 from an earlier seed \(matching the seed can delete/,
    )
    machine.write({ [A]: project('', `${COMPACT}, max.compaction.lag.ms: 10`) })
    t.match(await machine.run('a', 'up'), {
      exitCode: 1,
      stderr: /orders still has min.compaction.lag.ms=9000, unless the seed sets it/,
    })
  },
)

t.test('a leftover config is named only with an error that it can cause', async (t) => {
  await using machine = new Machine(t, {
    [A]: project('', `${COMPACT}, min.compaction.lag.ms: 9000`),
  })
  await machine.run('a', 'up')
  await machine.run('a', 'down')
  const start = async (orders: string): Promise<string> => {
    machine.write({ 'a/seed.yaml': `topics: { orders: { ${orders} } }` })
    const flags = '--background --no-project --port 0 --seed seed.yaml'
    const { exitCode, stderr } = await machine.run('a', `start ${flags}`)
    t.equal(exitCode, 1)
    return stderr
  }
  const hintsOf = (stderr: string) => stderr.match(/(?<=orders still has )[^,]+/g)
  t.strictSame(hintsOf(await start('records: [{ value: a }]')), ['cleanup.policy=compact'])
  t.strictSame(hintsOf(await start('configs: { max.compaction.lag.ms: 10 }')), [
    'min.compaction.lag.ms=9000',
  ])
  t.equal(hintsOf(await start('records: [{ key: compact, value: a, partition: 7 }]')), null)
})
