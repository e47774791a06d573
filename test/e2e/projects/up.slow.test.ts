// @timeout 900

import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { t } from '#tap'
import { isAlive } from '../../../src/env/process/processes.ts'
import { freePort } from '../../support/ports.ts'
import { until } from '../../support/until.ts'
import { FILE, Machine } from './machine.ts'

const A = `a/${FILE}`
const SILENT = { exitCode: 0, stderr: '' }
const project = (value = 'tea', rest = '', port = 0): string =>
  `profile: fast\nport: ${port}\nseed: { topics: { orders: { records: [{ value: ${value} }] } } }\n${rest}`
const INVALID_RECORD = `port: 0
seed:
  schemas: { o: { versions: [{ schema: '"int"' }] } }
  topics: { o: { valueSchema: o, records: [{ value: { id: A1 } }] } }`

t.test('status and doctor report edits and differences, and their advice works', async (t) => {
  await using machine = new Machine(t, { [A]: project(), 'a/src/x': '' })
  const run = (line: string) => machine.run('a/src', line)
  t.match(await run('up'), SILENT)
  t.match(await run('up'), { ...SILENT, stdout: /already running/ })
  t.match(await run('status'), SILENT)
  machine.write({ [A]: project('cake') })
  t.match((await run('status')).stderr, /samsa.config.yaml changed .* run: samsa up\n/)
  t.match(
    (await machine.run('a', 'start --background')).stderr,
    /already running .* run: samsa up\n/,
  )
  t.match(await run('up'), { exitCode: 0, stderr: /topic orders .* edited.* samsa up --fresh/ })
  t.match((await run('doctor')).stdout, /topic orders .* edited/)
  const fresh = await run('up --fresh')
  t.match(fresh, SILENT)
  t.ok(existsSync(`${/old data is in (.*)/.exec(fresh.stdout)![1]}/orders-0`))
  t.equal(
    readFileSync(machine.path('a/samsa-data/.gitignore'), 'utf8'),
    '# The data of a samsa broker\n*\n',
  )
  t.match(await run('down'), { ...SILENT, stdout: /^stopped/ })
  t.match(await run('down'), { ...SILENT, stdout: /^no broker/ })
  t.strictSame(readdirSync(machine.path('a/src')), ['x'])
})

t.test('on a branch without the file, start holds only for an explicit retention', async (t) => {
  await using machine = new Machine(t, { [A]: project('tea', 'config: { log.retention.ms: -1 }') })
  t.match(await machine.run('a', 'up'), SILENT)
  await machine.run('a', 'down')
  rmSync(machine.path(A))
  t.match(await machine.run('a', 'start --background --port 0'), SILENT)
  await machine.run('a', 'stop')
  t.match(
    (await machine.run('a', 'start --background --port 0 --set log.retention.hours=168')).stderr,
    /deletes no records of orders, because .* from -1 to 604800000/,
  )
})

t.test('up names each setting that is stricter than the earlier one', async (t) => {
  await using machine = new Machine(t)
  for (const [config, stderr] of [
    ['log.cleanup.policy: "compact,delete"', /^$/],
    ['log.cleanup.policy: compact', /^$/],
    ['', /orders, because log.cleanup.policy has changed from compact to delete\. /],
    [
      'log.cleanup.policy: "compact,delete", log.cleaner.delete.retention.ms: 1',
      /log.cleanup.policy .*, and log.cleaner.delete.retention.ms has changed from 86400000 to 1\. /,
    ],
  ] as const) {
    machine.write({
      [A]: project('tea, key: k', `config: { log.retention.hours: 168, ${config} }`),
    })
    t.match(await machine.run('a', 'up'), { exitCode: 0, stderr }, config)
  }
})

t.test('up reports an edited schema of seed records, and replaces deleted data', async (t) => {
  const withType = (type: string): string => `port: 0
schemaRegistry: { port: 0 }
seed:
  schemas: { o: { versions: [{ schema: '"${type}"' }] } }
  topics: { o: { valueSchema: o, records: [{ value: 1 }] } }`
  await using machine = new Machine(t, { [A]: withType('int') })
  t.match(await machine.run('a', 'up'), SILENT)
  machine.write({ [A]: withType('double') })
  t.match((await machine.run('a', 'up')).stderr, /topic o .* their schema were edited/)
  rmSync(machine.path('a/samsa-data'), { recursive: true, maxRetries: 5 })
  t.match(await machine.run('a', 'up'), { ...SILENT, stdout: /is ready/ })
})

t.test('a mistake is printed, and stops no broker', async (t) => {
  const port = await freePort()
  await using machine = new Machine(t, { [A]: INVALID_RECORD, [`b/${FILE}`]: `port: ${port}` })
  t.match(await machine.run('a', 'up'), {
    exitCode: 1,
    stderr: /^samsa: warning: .*\nsamsa: .*records\[0\].*\n$/,
  })
  machine.write({ [A]: project() })
  t.match(await machine.run('a', 'up'), SILENT)
  await machine.run('b', 'up')
  for (const text of [INVALID_RECORD, 'prot: 1', project('tea', '', port)]) {
    machine.write({ [A]: text })
    t.match(await machine.run('a', 'up'), { exitCode: 1, stderr: /keeps running unchanged/ })
    t.match(await machine.run('a', 'topics'), { ...SILENT, stdout: /orders/ })
  }
})

t.test('up restarts no broker that is in the foreground, in memory or has flags', async (t) => {
  await using machine = new Machine(t, { [A]: project() })
  const foreground = machine.spawn('a', 'start')
  await foreground.ready()
  t.match(await machine.run('a', 'up'), { ...SILENT, stdout: /already running/ })
  machine.write({ [A]: project('cake') })
  for (const line of ['up', 'down'])
    t.match(await machine.run('a', line), { exitCode: 1, stderr: /foreground/ })
  await foreground.kill('SIGTERM')
  for (const [flag, stderr] of [
    ['--memory', /in memory/],
    ['--no-console', /with flags/],
  ] as const) {
    await machine.run('a', `start --background ${flag}`)
    t.match(await machine.run('a', 'up --fresh'), { exitCode: 1, stderr })
    t.match((await machine.run('a', 'down')).stdout, /^stopped/)
  }
})

t.test('--fresh renames only a data directory', async (t) => {
  await using machine = new Machine(t, { 'a/data/rows.csv': 'id\n1', 'a/src/x': '' })
  for (const directory of ['.', '..', 'data', 'src']) {
    machine.write({ [A]: `port: 0\ndirectory: ${directory}\nseed: data/rows.csv` })
    t.match(await machine.run('a', 'up --fresh'), { exitCode: 1, stderr: /cannot rename/ })
  }
})

t.test("--fresh does not move a user's files with the data", async (t) => {
  const security = 'tls: true\nusers: { a: x, b: y }\n'
  for (const nodes of ['', 'brokers: 2']) {
    await using machine = new Machine(t, {
      [A]: project('tea', `${security}directory: data\n${nodes}`),
    })
    await machine.run('a', 'up')
    for (const file of ['rows.csv', 'postgres-16/base', 'other/meta.properties']) {
      const [name] = file.split('/')
      machine.write({ [`a/data/${file}`]: 'x' })
      const stderr = new RegExp(`keeps running unchanged.* contains ${name}`)
      t.match(await machine.run('a', 'up --fresh'), { exitCode: 1, stderr })
      rmSync(machine.path(`a/data/${name}`), { recursive: true })
    }
    t.match(await machine.run('a', 'up --fresh'), SILENT)
  }
})

t.test("commands name another project's broker, and change nothing there", async (t) => {
  const port = await freePort()
  const text = project('tea', '', port)
  await using machine = new Machine(t, { [A]: text, [`b/${FILE}`]: text })
  await machine.run('a', 'up')
  const stderr = /the project in \S+a\b/
  for (const line of ['topics', 'health', 'logs']) {
    t.match(await machine.run('b', line), { exitCode: 0, stderr }, line)
  }
  for (const line of [
    'up',
    'topics alter orders --set segment.ms=99999',
    'produce orders x',
    'stop',
    'topics describe absent',
    'topics delete orders',
    'topics alter orders --set retention.ms=1',
  ]) {
    t.match(await machine.run('b', line), { exitCode: 1, stderr }, line)
  }
  await machine.run('b', 'down')
  t.match(await machine.run('b', `topics delete orders -b ${port}`), SILENT)
})

t.test("start mentions a parent's file, up to the repository's root", async (t) => {
  await using machine = new Machine(t, { [A]: project(), 'a/src/x': '', 'a/module/.git': '' })
  const line = 'start --background --memory --port 0'
  await machine.run('a', 'up')
  t.match((await machine.run('a/src', line)).stdout, /it ignores \S+samsa.config.yaml.*samsa up/)
  t.match((await machine.run('a/src', 'topics')).stdout, /orders/, "the project's broker")
  t.notMatch((await machine.run('a/module', line)).stdout, /ignores/)
})

for (const signal of ['SIGINT', 'SIGKILL']) {
  t.test(`${signal} to a waiting command also ends its broker`, async (t) => {
    await using machine = new Machine(t, {
      [A]: 'port: 0\nseed: rows.jsonl',
      'a/rows.jsonl': '{"id":1}\n'.repeat(200_000),
    })
    await machine.run('a', 'up', { INTERRUPT_AT: 'samsa-data', PARENT_SIGNAL: signal })
    const pid = Number(readFileSync(machine.path('interrupted'), 'utf8'))
    await until(() => !isAlive(pid), 'the broker to exit')
    t.strictSame(readdirSync(machine.path('samsa')), [])
  })
}

t.test('a number of nodes that cannot work is refused before the directory changes', async (t) => {
  await using machine = new Machine(t, { [A]: project() })
  await machine.run('a', 'up')
  machine.write({ [A]: project('tea', 'brokers: 3') })
  t.match(await machine.run('a', 'up'), { exitCode: 0, stderr: /earlier data stays in samsa-data/ })
  await machine.run('a', 'down')
  const names = () => readdirSync(machine.path('a/samsa-cluster'), { recursive: true })
  const before = names()
  for (const nodes of ['brokers: 1', 'brokers: 3\ncontrollers: 3']) {
    machine.write({ [A]: project('tea', nodes) })
    t.match(await machine.run('a', 'up'), {
      exitCode: 1,
      stderr: /(3 brokers|1 controller).*\n.*up --fresh/,
    })
    t.strictSame(names(), before)
  }
  t.match(await machine.run('a', 'up --fresh'), { exitCode: 0 })
})

t.test('a directory without a history, and a reset, cause no report', async (t) => {
  await using machine = new Machine(t, {
    [A]: project('tea', 'controlPort: 0\ncontrolToken: hidden\nclock: virtual'),
  })
  for (const line of ['up', 'produce orders more', 'down']) await machine.run('a', line)
  rmSync(machine.path('a/samsa-data/samsa-seeded-subjects'))
  for (const line of ['up', 'clock advance 1h', 'produce orders more', 'reset', 'down', 'up']) {
    t.match(await machine.run('a', line), SILENT, line)
  }
  t.notMatch((await machine.run('a', 'status --json')).stdout, /hidden|token=/)
})

t.test('the generated client settings connect', async (t) => {
  const scram = 'users: { ada: x }\nconfig: { sasl.enabled.mechanisms: SCRAM-SHA-512 }'
  const certificates = 'tls: { clientCertificates: required }'
  for (const setUp of [
    certificates,
    `${certificates}\nacls: [{ user: ada, allow: All }]`,
    `${certificates}\n${scram}`,
    `${scram}\nbrokers: 2`,
    'tls: true\nconfig: { listener.name.ssl.ssl.client.auth: required }',
  ]) {
    await using machine = new Machine(t, { [A]: project('tea', setUp) })
    t.match(await machine.run('a', 'up --fresh'), SILENT, setUp)
    t.match(await machine.run('a', 'records orders'), { ...SILENT, stdout: /tea/ }, setUp)
  }
})

t.test('a command names its user if ACLs restrict it', async (t) => {
  const access =
    'users: { ada: x, root: y }\nacls: [{ user: ada, allow: [Read, DescribeConfigs], topic: other }, { user: root, allow: all }]'
  await using machine = new Machine(t, { [A]: project('tea', access) })
  const [, origin] = /console is at (\S+)\/console/.exec((await machine.run('a', 'up')).stdout)!
  const [, option] = /as ada.*(--command-config \S+)/.exec(
    (await machine.run('a', 'topics')).stderr,
  )!
  t.match(await machine.run('a', `topics ${option}`), { ...SILENT, stdout: /orders/ })
  const health = `health --control ${origin}`
  t.match(await machine.run('a', health), SILENT)
  t.match(
    (await machine.run('a', `${health} --control-token wrong`)).stderr,
    /token is missing or wrong.*--control-token/,
  )
})

t.test(
  "a killed broker's address does not lead to the next user of its console port",
  async (t) => {
    await using machine = new Machine(t)
    const [first, second, control] = [await freePort(), await freePort(), await freePort()]
    const start = (port: number) =>
      machine.spawn('', `start --memory --port ${port} --control-port ${control}`)
    const killed = start(first)
    await killed.ready()
    await killed.kill('SIGKILL')
    await start(second).ready()
    for (const name of ['doctor', 'health']) {
      t.not((await machine.run('', `${name} -b ${first}`)).exitCode, 0)
      t.match(await machine.run('', `${name} -b ${second}`), SILENT)
    }
  },
)

const seeded = (topics: string) => ({
  [A]: `profile: fast\nport: 0\nseed: { topics: { ${topics} } }`,
})
const ordersWith = (value: string): string => `orders: { records: [{ value: ${value} }] }`

t.test('up reports each difference once, and its advice works', async (t) => {
  const extra = `${ordersWith('tea')}, extra: {}`
  await using machine = new Machine(t, seeded(extra))
  const up = async (topics: string): Promise<string> => {
    machine.write(seeded(topics))
    return (await machine.run('a', 'up')).stderr
  }
  await up(extra)
  t.match(
    await up(ordersWith('tea')),
    /extra is no longer in the seed. .* run: samsa topics delete extra\n$/,
  )
  for (const topics of [ordersWith('tea'), extra, ordersWith('tea')]) t.equal(await up(topics), '')
  t.match((await machine.run('a', 'status')).stderr, /extra is no longer in the seed/)
  const advice =
    /^[^;]*orders was loaded before.* run: samsa topics delete orders; samsa up .*--fresh/
  t.match(await up(ordersWith('cake')), advice)
  t.equal(await up(ordersWith('cake')), '')
  t.match(await up(ordersWith('pie')), advice, 'another edit is a new difference')
  await machine.run('a', 'topics delete orders')
  t.match(await machine.run('a', 'up'), {
    stdout: /because the seed restores topic orders/,
    stderr: /^$/,
  })
  t.match((await machine.run('a', 'records orders')).stdout, /pie/)
})

t.test('up restarts only for a topic or a group that a start restores', async (t) => {
  const file = (partitions: number) => ({
    [A]: `profile: fast\nport: 0\nseed: { topics: { orders: { partitions: ${partitions} }, empty: {} }, groups: { billing: { offsets: { orders: 0 } } } }`,
  })
  await using machine = new Machine(t, file(2))
  const run = (line: string) => machine.run('a', line)
  const reports = (pattern: RegExp) =>
    until(async () => pattern.test((await run('status')).stderr), `the report ${pattern}`)
  await run('up')
  await run('topics delete empty')
  await reports(/empty was deleted/)
  await run('topics create empty')
  t.match((await run('up')).stdout, /already running/)

  machine.write(file(3))
  await run('up')
  await run('groups delete billing')
  await reports(/billing has expired or was deleted/)
  t.match((await run('up')).stdout, /already running/)
  await run('topics alter orders --partitions 3')
  await reports(/the next start seeds it again/)
  t.match((await run('up')).stdout, /restores group billing/)
  t.match((await run('groups')).stdout, /billing/)
})

t.test('the advice for a leftover config removes it', async (t) => {
  await using machine = new Machine(t, seeded('orders: { configs: { segment.ms: 5000 } }'))
  await machine.run('a', 'up')
  machine.write(seeded('orders: {}'))
  const [, advice] = /run: samsa (.*)/.exec((await machine.run('a', 'up')).stderr)!
  t.equal(advice, 'configs unset topic orders segment.ms')
  await machine.run('a', advice!)
  t.strictSame(JSON.parse((await machine.run('a', 'up --json')).stdout).differences, [])
})

t.test('the advice for more partitions deletes no topic', async (t) => {
  await using machine = new Machine(t, seeded('orders: { partitions: 2 }'))
  await machine.run('a', 'up')
  machine.write(seeded('orders: { partitions: 4 }'))
  t.match(
    (await machine.run('a', 'up')).stderr,
    /run: samsa topics alter orders --partitions 4; samsa up\n/,
  )
})

t.test(
  "up leaves the broker running after a reset, and after a client's change of a config",
  async (t) => {
    const orders = 'orders: { configs: { retention.ms: 3600000 }, records: [{ value: tea }] }'
    await using machine = new Machine(t, {
      [A]: `${seeded(orders)[A]}\ncontrolPort: ${await freePort()}`,
    })
    await machine.run('a', 'up')
    t.equal((await machine.run('a', 'reset')).exitCode, 0)
    t.match(await machine.run('a', 'up'), { stdout: /already running/, stderr: /^$/ })
    await machine.run('a', 'configs set topic orders retention.ms=-1')
    t.match(await machine.run('a', 'up'), {
      stdout: /already running/,
      stderr:
        /can delete older records.* run: samsa configs set topic orders \S?retention.ms=3600000/,
    })
  },
)

t.test('the advice for a topic that must be deleted has no other step for it', async (t) => {
  await using machine = new Machine(t, seeded(ordersWith('tea')))
  await machine.run('a', 'up')
  machine.write(seeded('orders: { partitions: 2, records: [{ value: pie }] }'))
  t.match(
    (await machine.run('a', 'up')).stderr,
    /match the seed, run: samsa topics delete orders; samsa up /,
  )
})
