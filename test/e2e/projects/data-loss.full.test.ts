// @timeout 900

// Branches, seeds and failed starts that must not delete records.
import { readdirSync, rmSync } from 'node:fs'
import { t } from '#tap'
import { PROJECT_MARKER_FILE, SEED_RECORD_FILE } from '../../../src/storage/file-names.ts'
import { freePort } from '../../support/ports.ts'
import { Machine } from './machine.ts'
import {
  A,
  COMPACT,
  countRecords,
  DAY_MS,
  hold,
  KEEP,
  OVERRIDE,
  project,
  seedOf,
  writeOldRecords,
} from './retention-project.ts'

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
