// @timeout 900

import { chownSync, cpSync, existsSync, mkdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { t } from '#tap'
import { NodeDisk } from '../../../src/env/disk/node-disk.ts'
import { isWindows, skipUnlessLinux } from '../../support/platform.ts'
import { freePort, freePorts } from '../../support/ports.ts'
import { Samsa } from '../../support/samsa-command.ts'
import { until } from '../../support/until.ts'
import { FILE, Machine, OVERRIDE_FILE } from './machine.ts'

const A = `a/${FILE}`
const SILENT = { exitCode: 0, stderr: '' }
const ORDERS = 'seed: { topics: { orders: { records: [{ value: tea }] } } }'
const OTHER_USER = 4321
const needsRoot = { skip: process.getuid?.() !== 0 && 'only root can give a file to another user' }

t.test('a project without a file is found from its subdirectories, and protected', async (t) => {
  await using machine = new Machine(t, { 'a/.git': '', 'a/src/x': '', [`b/${FILE}`]: '{}' })
  machine.defaultPort = await freePort()
  t.match(await machine.run('a', 'up'), SILENT)
  t.equal(
    readFileSync(machine.path('a/samsa-data/.gitignore'), 'utf8'),
    '# The data of a samsa broker\n*\n',
  )
  t.match(await machine.run('a/src', 'up'), { ...SILENT, stdout: /already running/ })
  for (const line of ['topics purge orders', 'stop', 'up'])
    t.match(await machine.run('b', line), { exitCode: 1, stderr: /the project in \S+a\b/ }, line)
  t.match(await machine.run('a/src', 'down'), { ...SILENT, stdout: /^stopped/ })
  t.match(await machine.run('a/src', 'up'), SILENT)
  t.notOk(existsSync(machine.path('a/src/samsa-data')))
})

t.test("the broker of another file in the directory is not the project's", async (t) => {
  await using machine = new Machine(t, {
    [A]: `port: 0\n${ORDERS}`,
    'a/remote.yaml': `port: 0\ndirectory: remote\n${ORDERS}`,
    'a/src/x': '',
  })
  await machine.run('a', 'start --background --project remote.yaml')
  const remote = machine.brokerProcesses()
  const { addresses, action } = JSON.parse((await machine.run('a', 'up --json')).stdout)
  t.equal(action, 'started')
  t.has(await machine.run('a/src', 'topics purge orders'), SILENT)
  t.match((await machine.run('a', `records orders -b ${addresses}`)).stdout, /^(?!.*tea)/s)
  t.match(await machine.run('a', 'down'), { ...SILENT, stdout: `stopped ${addresses}\n` })
  t.match(await machine.run('a', 'down'), { exitCode: 0, stderr: /keeps running.*remote.yaml/ })
  t.strictSame(machine.brokerProcesses(), remote)
})

t.test('the suggested lines give a worktree every port that it needs', async (t) => {
  const [port, docker, registry] = [await freePort(), await freePort(), await freePort()]
  const text = `port: ${port}\ndockerPort: ${docker}\nschemaRegistry: { port: ${registry} }\n${ORDERS}`
  await using machine = new Machine(t, { [A]: text, [`w/${FILE}`]: text })
  for (const line of ['up', 'up', 'status']) t.match(await machine.run('a', line), SILENT, line)
  const [, content] = /set this in \S+:\n(.*)/s.exec((await machine.run('w', 'up')).stderr)!
  machine.write({ [`w/${OVERRIDE_FILE}`]: content! })
  t.match(await machine.run('w', 'up'), { exitCode: 0, stdout: /with samsa.config.override.yaml/ })
  t.has(await machine.run('w', 'topics purge orders'), SILENT)
  t.match((await machine.run('a', 'records orders')).stdout, /tea/)
  await machine.run('w', 'down')
  rmSync(machine.path(`w/${OVERRIDE_FILE}`))
  await machine.run('w', 'start --background --port 0 --docker-port 0 --schema-registry=0')
  t.match(await machine.run('w', 'produce orders cake'), SILENT, 'a broker with flags comes first')
  t.notMatch((await machine.run('a', 'records orders')).stdout, /cake/)
})

t.test('--host opens the Docker port and the registry, and each report names them', async (t) => {
  const [port, docker, registry] = await freePorts(3)
  const text = `port: ${port}\ndockerPort: ${docker}\nschemaRegistry: { port: ${registry} }`
  await using machine = new Machine(t, { [A]: text })
  const exposure = new RegExp(`Ports ${port}, ${docker} and ${registry} listen on all interfaces`)
  for (const line of ['start --background --host 0.0.0.0', 'status'])
    t.match((await machine.run('a', line)).stderr, exposure, line)
})

t.test('an override file adds settings and seeds, and its mistakes name it', async (t) => {
  await using machine = new Machine(t, {
    [A]: `port: 0\nconfig: { num.partitions: 3, log.retention.ms: 5000000 }\n${ORDERS}`,
    [`a/${OVERRIDE_FILE}`]: '# port: 1\n',
  })
  await machine.run('a', 'up')
  machine.write({
    [`a/${OVERRIDE_FILE}`]: 'config: { log.retention.ms: -1 }\nseed: { topics: { own: } }',
  })
  t.match(await machine.run('a', 'up'), { ...SILENT, stdout: /override.yaml changed/ })
  t.match((await machine.run('a', 'topics')).stdout, /orders +3 +1\nown +3/)
  t.match((await machine.run('a', 'configs topic own --all')).stdout, /^retention.ms +-1/m)
  machine.write({ [`a/${OVERRIDE_FILE}`]: '\nprot: 1' })
  t.match((await machine.run('a', 'up')).stderr, /override.yaml: prot: unknown key.*line 2/)
  rmSync(machine.path(A))
  t.match(
    (await machine.run('a', 'topics')).stderr,
    /ignored \S+override.yaml, because there is no/,
  )
})

t.test("another user's file is never ignored silently", needsRoot, async (t) => {
  await using machine = new Machine(t, { [A]: 'port: 0', 'a/src/x': '' })
  machine.defaultPort = await freePort()
  chownSync(machine.path(A), OTHER_USER, OTHER_USER)
  for (const line of [
    'exec -- true',
    'down',
    'status',
    'topics',
    'start --background --memory',
    'stop',
  ])
    t.match((await machine.run('a/src', line)).stderr, /ignored \S+config.yaml.*another user/, line)
  machine.write({ [`a/${OVERRIDE_FILE}`]: 'port: 0' })
  chownSync(machine.path(`a/${OVERRIDE_FILE}`), OTHER_USER + 1, OTHER_USER)
  t.match(await machine.run('a', 'up'), { exitCode: 1, stderr: /override.yaml belongs to another/ })
})

t.test(
  'a secured cluster with its own directory is found without the state directory',
  async (t) => {
    const text = `port: 0\nbrokers: 2\ndirectory: .data/kafka\nusers: { ada: secret }\n${ORDERS}`
    await using machine = new Machine(t, { [A]: text, 'a/src/x': '' })
    await machine.run('a', 'up')
    const record = machine.path('a/.data/kafka/.samsa-broker')
    if (!isWindows) t.equal(statSync(record).mode & 0o777, 0o600)
    const run = (line: string) =>
      machine.run('a/src', line, { XDG_STATE_HOME: machine.path('other') })
    t.match(await run('records orders'), { ...SILENT, stdout: /tea/ })
    t.match(await run('up'), { ...SILENT, stdout: /already running/ })
    t.match(await run('logs'), { ...SILENT, stdout: /is ready/ })
    t.match(await run('stop'), { exitCode: 0, stdout: /^stopped/ })
    t.strictSame(machine.brokerProcesses(), [])
    t.notOk(existsSync(record))
  },
)

t.test('the record in copied data, or of a crashed broker, stops no process', async (t) => {
  await using machine = new Machine(t, { [A]: 'port: 0' })
  await machine.run('a', 'up')
  const filter = (path: string) => !path.endsWith('.sock') && !path.endsWith('.lock')
  cpSync(machine.path('a'), machine.path('b'), { recursive: true, filter })
  t.match(await machine.run('b', 'down'), { ...SILENT, stdout: /^no broker/ })
  t.equal(machine.brokerProcesses().length, 1)
  await machine.killBrokers()
  const lock = await new NodeDisk().lock(machine.path('a/samsa-data'))
  for (const line of ['down', 'up'])
    t.match(await machine.run('a', line), { exitCode: 1, stderr: /samsa-data is in use/ })
  lock.release()
})

t.test('up restarts for another profile, and names the data that it leaves', async (t) => {
  await using machine = new Machine(t, { [A]: 'port: 0' })
  await machine.run('a', 'up')
  const ci = { SAMSA_PROFILE: 'ci' }
  t.match((await machine.run('a', 'up', ci)).stdout, /profile fast instead of ci/)
  t.match((await machine.run('a', 'up', ci)).stdout, /already running/)
  await machine.run('a', 'down')
  machine.write({ [A]: 'port: 0\ndirectory: data' })
  t.match((await machine.run('a', 'up')).stderr, /earlier data stays in samsa-data/)
  machine.write({
    [A]: 'port: 0\ndirectory: data\nseed: data/x.jsonl',
    'a/data/x.jsonl': '{"id":1}',
  })
  t.match((await machine.run('a', 'up')).stderr, /contains x.jsonl, and its .gitignore hides/)
})

t.test('--fresh accepts the client files that a start has renamed', async (t) => {
  await using machine = new Machine(t, { [A]: 'port: 0\nusers: { ada: x }' })
  for (const line of ['up', 'down']) await machine.run('a', line)
  machine.write({ 'a/samsa-data/kcat.conf': 'edited' })
  t.match((await machine.run('a', 'up')).stderr, /kcat.conf.old-1/)
  t.match(await machine.run('a', 'up --fresh'), SILENT)
})

t.test('a running broker reports a seeded group that is gone', async (t) => {
  const text = 'port: 0\nseed: { topics: { o: }, groups: { g: { offsets: { o: 0 } } } }'
  await using machine = new Machine(t, { [A]: text })
  t.match(await machine.run('a', 'up'), SILENT)
  await machine.run('a', 'groups delete g')
  const report = /group g has expired or was deleted/
  await t.resolves(until(async () => report.test((await machine.run('a', 'status')).stderr), 'it'))
})

t.test("exec names the project's broker first, and only if it runs", async (t) => {
  await using machine = new Machine(t, { [A]: 'port: 0' })
  const withSamsa = `exec -- ${process.execPath} ${machine.main} topics`
  t.match(await machine.run('a', withSamsa), SILENT)
  const { addresses } = JSON.parse((await machine.run('a', 'up --json')).stdout)
  machine.write({ 'a/test.js': 'console.error("running")' })
  const { stderr } = await machine.run('a', `exec -- ${process.execPath} test.js`)
  const port = addresses.split(':')[1]
  const order = `can reach ${addresses}.*\nrunning\n.*used ${addresses}.*stop ${port}, and pass --port ${port}`
  t.match(stderr, new RegExp(order))
})

t.test('advice inside a project names up', async (t) => {
  await using machine = new Machine(t, { [A]: `port: ${await freePort()}` })
  for (const line of ['doctor', 'topics', 'console', 'restart', 'reset', 'up -d', 'down -v'])
    t.match((await machine.run('a', line)).stderr, /samsa up/, line)
  t.match((await machine.run('a', 'ps')).stderr, /samsa status/)
})

t.test(
  "a worktree without the file, an alias and a tombstone spare another project's data",
  async (t) => {
    await using machine = new Machine(t, {
      [A]: ORDERS,
      'a/.git/worktrees/w/HEAD': '',
      'a/w/.git': 'gitdir: ../.git/worktrees/w\n',
      [`b/${FILE}`]: '{}',
      'b/src/x': '',
    })
    machine.defaultPort = await freePort()
    await machine.run('a', 'up')
    const refused = { exitCode: 1, stderr: /project in \S+a, so nothing was changed/ }
    t.match(await machine.run('a/w', 'topics delete orders'), refused)
    t.match(await machine.run('b', 'produce orders -k a --tombstone'), refused)
    machine.write({
      [`b/${FILE}`]: 'port: 0',
      'samsa/brokers.properties': 'default=localhost:9092',
    })
    await machine.run('b', 'up')
    t.match(await machine.run('b/src', 'produce orders x'), { ...SILENT, stdout: /created topic/ })
  },
)

t.test("data hides neither a parent's file nor a subdirectory's own data", async (t) => {
  await using machine = new Machine(t, { 'a/sub/x': '', 'a/empty/x': '' })
  machine.defaultPort = await freePort()
  for (const line of ['start --background', 'produce own x', 'down'])
    await machine.run('a/sub', line)
  await machine.run('a', 'up')
  t.match((await machine.run('a/empty', 'down')).stdout, /^no broker/, 'outside a repository')
  await machine.run('a', 'down')
  machine.write({ 'a/.git': '' })
  await machine.run('a/sub', 'up')
  t.match((await machine.run('a/sub', 'topics')).stdout, /own/)
  await machine.run('a/sub', 'down')
  machine.write({ [A]: `port: 0\n${ORDERS}` })
  await machine.run('a', 'up')
  t.match(await machine.run('a/sub', 'topics'), { ...SILENT, stdout: /orders/ })
})

t.test("down stops the broker of another file that has the project's data", async (t) => {
  await using machine = new Machine(t, { [A]: 'port: 0', 'a/ci.yaml': 'port: 0' })
  await machine.run('a', 'start --background --project ci.yaml')
  t.match(await machine.run('a', 'down'), { ...SILENT, stdout: /^stopped/ })
})

for (const flag of ['--project dev.yaml', '--data-dir var/samsa-data']) {
  t.test(`without a project file, up and down accept a broker with ${flag}`, async (t) => {
    await using machine = new Machine(t, { 'a/dev.yaml': '{}' })
    machine.defaultPort = await freePort()
    await machine.run('a', `start --background ${flag}`)
    const running = { exitCode: 0, stdout: /already running/, stderr: /started with flags/ }
    t.match(await machine.run('a', 'up'), running)
    t.match(await machine.run('a', 'up --fresh'), { exitCode: 1, stderr: /was not restarted/ })
    t.match(await machine.run('a', 'down'), { ...SILENT, stdout: /^stopped/ })
  })
}

t.test('down ignores a file with the name of a data directory', async (t) => {
  await using machine = new Machine(t, { 'a/samsa-cluster': '#!/bin/sh' })
  t.match(await machine.run('a', 'down'), { ...SILENT, stdout: /^no broker/ })
})

t.test(
  "up requires write access only to the broker's own directories",
  skipUnlessLinux("needs util-linux's setpriv"),
  async (t) => {
    await using machine = new Machine(t, { [A]: 'port: 0' })
    const limits = ['--bounding-set=-dac_override', '--inh-caps=-dac_override']
    const node = [...(process.getuid!() === 0 ? ['setpriv', ...limits] : []), process.execPath]
    const upWithReadOnly = async (name: string) => {
      mkdirSync(machine.path(`a/samsa-data/${name}`), 0o555)
      const up = new Samsa(t, machine.path('a'), ['up'], machine.environment, node)
      const exitCode = await up.ended()
      await machine.run('a', 'down')
      return { exitCode, stderr: up.stderr }
    }
    for (const line of ['up', 'down']) await machine.run('a', line)
    t.match(await upWithReadOnly('.snapshot'), SILENT)
    t.match(await upWithReadOnly('backup'), SILENT)
    t.match(await upWithReadOnly('orders-0'), { exitCode: 1, stderr: /orders-0 is not writable/ })
  },
)

t.test("the broker of another file is not the target of a project's subdirectory", async (t) => {
  const other = 'port: 0\ndirectory: ci-data\nseed: { topics: { orders: {} } }'
  await using machine = new Machine(t, { 'a/.git': '', 'a/src/x': '', 'a/ci.yaml': other })
  machine.defaultPort = await freePort()
  for (const line of ['up', 'down', 'start --background --project ci.yaml'])
    await machine.run('a', line)
  const deleted = await machine.run('a/src', 'topics delete orders')
  t.match(deleted, { exitCode: 1, stderr: /broker is not running/ })
})

t.test('the broker of a file beside the project file needs an address', async (t) => {
  const other = 'port: 0\ndirectory: ci-data\nseed: { topics: { orders: {} } }'
  await using machine = new Machine(t, { [A]: 'port: 0', 'a/src/x': '', 'a/ci.yaml': other })
  machine.defaultPort = await freePort()
  await machine.run('a', 'start --background --project ci.yaml')
  t.match(await machine.run('a/src', 'topics'), { exitCode: 1, stderr: /no fixed port/ })
  await machine.run('a', 'up')
  t.match(await machine.run('a/src', 'topics'), { exitCode: 0, stdout: /^(?!.*orders)/s })
})

t.test('stop and logs prefer that broker to an unrelated one', async (t) => {
  const other = 'port: 0\ndirectory: ci-data'
  await using machine = new Machine(t, {
    [A]: 'port: 0',
    'a/src/x': '',
    'a/ci.yaml': other,
    'b/x': '',
  })
  await machine.run('b', 'start --background --memory --port 0')
  const unrelated = machine.brokerProcesses()
  await machine.run('a', 'start --background --project ci.yaml')
  t.match(await machine.run('a/src', 'logs'), SILENT)
  t.match(await machine.run('a/src', 'stop'), { exitCode: 0 })
  t.strictSame(machine.brokerProcesses(), unrelated)

  await machine.run('b', 'start --background --project ../a/ci.yaml')
  t.match(await machine.run('a/src', 'stop'), { exitCode: 1, stderr: /ci\.yaml.*samsa stop \d+/s })
  t.equal(machine.brokerProcesses().length, 2)
})
