import { readdirSync, rmSync } from 'node:fs'
import t from 'tap'
import { freePort } from '../../support/ports.js'
import { until } from '../../support/until.js'
import { FILE, Machine, OVERRIDE_FILE } from './machine.js'

const A = `a/${FILE}`
const OVERRIDE = `a/${OVERRIDE_FILE}`
const KEEP = 'log.retention.ms: -1'
const CONFIRM = 'up --accept-data-loss'
const DAY_MS = 86_400_000

const project = (config: string, configs = '', rest = ''): string => `profile: fast
port: 0
config: { log.retention.check.interval.ms: 100, log.cleaner.backoff.ms: 100, ${config} }
seed: { topics: { orders: { configs: { ${configs} } } } }
${rest}`

const refusal = (cause: string) => ({
  exitCode: 1,
  stderr: new RegExp(`delete records of orders, because ${cause}.*\\n.*\\n.*samsa ${CONFIRM}\\n`),
})

/** Imports two records with the same key, in separate batches. */
async function writeOldRecords(machine: Machine, days: number): Promise<void> {
  const timestamp = Date.now() - days * DAY_MS
  machine.write({ 'old.jsonl': JSON.stringify({ key: 'k', value: 'old', timestamp }) })
  for (let i = 0; i < 2; i++) await machine.run('a', 'import orders ../old.jsonl')
}

const countRecords = async (machine: Machine): Promise<number> =>
  JSON.parse((await machine.run('a', 'records orders --json')).stdout).records.length

const CHANGES: readonly (readonly [before: string, after: string, cause: string])[] = [
  [project(KEEP), project(''), 'log.retention.ms changes from -1 to 604800000'],
  [project(KEEP), project('log.retention.hours: 1'), 'log.retention.ms changes from -1 to 3600000'],
  [project(KEEP), project(KEEP, 'retention.ms: 1000'), 'the topic config retention.ms changes'],
  [project(KEEP), project(`${KEEP}, log.retention.bytes: 0`), 'log.retention.bytes changes'],
  [project(KEEP), project(KEEP, 'cleanup.policy: compact'), 'the topic config cleanup.policy'],
  // The first retention check would run before the seed has set the config.
  [project(KEEP), project('', 'retention.ms: -1'), 'log.retention.ms changes'],
  [project('log.cleanup.policy: compact'), project(''), 'log.cleanup.policy changes'],
  [project(KEEP, '', 'brokers: 2'), project('', '', 'brokers: 2'), 'log.retention.ms'],
  [project(KEEP, '', 'users: { a: b }'), project('', '', 'users: { a: b }'), 'log.retention.ms'],
]

for (const [before, after, cause] of CHANGES) {
  t.test(`up refuses, also while the broker is stopped: ${cause}`, async (t) => {
    await using machine = new Machine(t, { [A]: before })
    await machine.run('a', 'up')
    await writeOldRecords(machine, 10)
    const running = machine.brokerProcesses()
    machine.write({ [A]: after })
    t.match(await machine.run('a', 'up'), refusal(cause))
    t.strictSame(machine.brokerProcesses(), running)
    await machine.killBrokers()
    t.match(await machine.run('a', 'up'), refusal(cause))
    machine.write({ [A]: before })
    t.match(await machine.run('a', 'up'), { exitCode: 0 })
    t.equal(await countRecords(machine), 2)
  })
}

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

t.test('a change that deletes nothing needs no confirmation', async (t) => {
  await using machine = new Machine(t, { [A]: project(KEEP) })
  await machine.run('a', 'up')
  await writeOldRecords(machine, 10)
  for (const text of [
    project('log.retention.hours: 1000'),
    project(`${KEEP}, log.retention.bytes: 1`),
    project('log.initial.task.delay.ms: 30000', 'retention.ms: -1'),
  ]) {
    machine.write({ [A]: text })
    t.match(await machine.run('a', 'up'), { exitCode: 0, stdout: /is ready/ }, text)
  }
  t.equal(await countRecords(machine), 2)
  await machine.run('a', 'topics purge orders')
  machine.write({ [A]: project('', 'retention.ms: 1000') })
  t.match(await machine.run('a', 'up'), { exitCode: 0 }, 'purged records do not count')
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

t.test('records that expire only by a later start need a confirmation then', async (t) => {
  await using machine = new Machine(t, { [A]: project(KEEP) })
  await machine.run('a', 'up')
  await writeOldRecords(machine, 5)
  machine.write({ [A]: project('') })
  t.match(await machine.run('a', 'up'), { exitCode: 0, stderr: /warning: log.retention.ms/ })
  await machine.run('a', 'down')
  machine.days = 3
  t.match(await machine.run('a', 'up'), refusal('log.retention.ms changes from -1'))
  machine.write({ [A]: project(KEEP) })
  t.match(await machine.run('a', 'up'), { exitCode: 0 })
  t.equal(await countRecords(machine), 2)
})

t.test('up needs a confirmation only once to run without a file that it had', async (t) => {
  for (const directory of ['', 'directory: data']) {
    await using machine = new Machine(t, {
      [A]: project(KEEP, '', directory),
      'a/.git': '',
      'a/src/x': '',
    })
    machine.defaultPort = await freePort()
    for (const line of ['up', 'down']) await machine.run('a', line)
    rmSync(machine.path(A))
    t.match(await machine.run('a/src', 'up'), {
      exitCode: 1,
      stderr: /there is no \S+samsa.config.yaml/,
    })
    for (const line of [CONFIRM, 'down', 'up'])
      t.match(await machine.run('a/src', line), { exitCode: 0 }, line)
    t.strictSame(readdirSync(machine.path('a/src')), ['x'])
  }
})

t.test('up keeps the records of a start with flags, and of data without a marker', async (t) => {
  await using machine = new Machine(t, { 'a/.git': '' })
  machine.defaultPort = await freePort()
  await machine.run('a', 'start --background --set log.retention.ms=-1')
  await writeOldRecords(machine, 10)
  await machine.run('a', 'stop')
  t.match(await machine.run('a', 'up'), refusal('log.retention.ms changes from -1'))
  rmSync(machine.path('a/samsa-data/samsa-seeded-subjects'))
  machine.write({ [A]: project('') })
  t.match(await machine.run('a', 'up'), refusal('log.retention.ms is 604800000, and its earlier'))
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
  t.match(await machine.run('a', 'up'), { exitCode: 1 }, 'the first check would be too early')
  machine.write({ [A]: project(`${KEEP}, log.initial.task.delay.ms: 30000`) })
  t.match(await machine.run('a', 'up'), { exitCode: 0, stderr: /^.*Removed retention.ms=.*\n$/ })
  t.notMatch((await machine.run('a', 'configs topic orders')).stdout, /retention/)
  t.equal(await countRecords(machine), 2)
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

const seedOf = (orders: string, rest = ''): string =>
  `seed: { topics: { orders: { ${orders} } }, ${rest} }`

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
  t.match(await machine.run('a', 'up'), {
    exitCode: 1,
    stderr: /absent.*retention.ms .* to 31536000000.*cleanup.policy .* from compact to delete/,
  })
  machine.write(override())
  t.match(await machine.run('a', 'up'), { exitCode: 0, stderr: '' })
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

t.test('a config that retains records does not wait for later seeds', async (t) => {
  const topic = (configs: string) => `topics: { orders: { configs: { ${configs} } } }`
  await using machine = new Machine(t, {
    [A]: project(KEEP),
    'a/keep.yaml': topic('retention.ms: -1'),
    'a/broken.yaml': 'groups: { g: { offsets: { absent: 1 } } }',
    'a/tune.yaml': topic('max.message.bytes: 2000000'),
  })
  await machine.run('a', 'up')
  await writeOldRecords(machine, 10)
  await machine.run('a', 'down')
  // The second seed stops the start where a slow one would let the first retention check run.
  machine.write({ [A]: 'port: 0\nseed: [keep.yaml, broken.yaml, tune.yaml]' })
  const failed = await machine.run('a', 'start --background')
  t.match(failed, { exitCode: 1, stderr: /keep\.yaml: The seed changed retention\.ms/ })
  t.notMatch(failed.stderr, /max\.message\.bytes/)
  machine.write({ [A]: 'port: 0' })
  await machine.run('a', 'start --background')
  t.match((await machine.run('a', 'topics describe orders')).stdout, /retention\.ms\W+-1/)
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
    stderr: /strict\.yaml: The seed changed retention\.ms .* will delete/,
  })
  t.match(await configs(), /retention\.ms\W+1000/)
})

t.test('any other config takes effect with the first seed that has its final value', async (t) => {
  const topic = (configs: string) => `topics: { orders: { configs: { ${configs} } } }`
  await using machine = new Machine(t, {
    [A]: project(KEEP),
    'a/first.yaml': topic(
      'cleanup.policy: compact, max.message.bytes: 2000000, delete.retention.ms: 1',
    ),
    'a/broken.yaml': 'groups: { g: { offsets: { absent: 1 } } }',
    'a/last.yaml': topic(
      'cleanup.policy: compact, delete.retention.ms: 2, min.compaction.lag.ms: 3',
    ),
  })
  await machine.run('a', 'up')
  await writeOldRecords(machine, 10)
  await machine.run('a', 'down')
  // Only the policy protects the records from the default retention.
  machine.write({ [A]: 'port: 0\nseed: [first.yaml, broken.yaml, last.yaml]' })
  t.match(await machine.run('a', 'start --background'), { exitCode: 1, stderr: /absent/ })
  machine.write({ [A]: 'port: 0' })
  await machine.run('a', 'start --background')
  const { stdout } = await machine.run('a', 'topics describe orders')
  t.match(stdout, /cleanup\.policy\W+compact/)
  t.match(stdout, /max\.message\.bytes\W+2000000/)
  t.notMatch(stdout, /delete\.retention\.ms|min\.compaction\.lag\.ms/)
})
