// @tools npm
// @timeout 1200

// 0.10.0 writes clones, snapshots, undo files and held topics, which the current version then opens.

import { join, resolve } from 'node:path'
import { deserialize, serialize } from 'node:v8'
import { expectWarning, type Test, t } from '#tap'
import { type RunningBrokers, type Seed, startBroker, startCluster } from '../../../src/index.ts'
import { FixtureClient } from '../../support/broker-fixture.ts'
import { clientOf, producerOf } from '../../support/clients/kafkajs.ts'
import { directoryWith, writeFiles } from '../../support/files.ts'
import { run } from '../../support/run.ts'
import { MAIN, Samsa } from '../../support/samsa-command.ts'
import { ShareMember } from '../../support/share-member.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { WireClient } from '../../support/wire-client.ts'
import { buildRelease } from './releases.ts'

const current = { startBroker, startCluster }
const dist = await buildRelease('ef700e36')
const OLD_MAIN = join(dist, 'cli.cjs')
const old: typeof current = await import(join(dist, 'index.js'))

const DAY_MS = 86_400_000
const PAYMENTS: Seed = {
  topics: {
    payments: {
      records: [
        { value: 'paid', transaction: 'committed' },
        { value: 'refused', transaction: 'aborted' },
      ],
    },
  },
}
const SEEDS = [resolve('test/packaging/upgrade/seed.yaml'), PAYMENTS]

async function closing<T extends RunningBrokers>(t: Test, starting: Promise<T>): Promise<T> {
  const broker = await starting
  t.teardown(() => broker.close())
  return broker
}

/** Writes a record with a new idempotent producer. */
async function pay(broker: RunningBrokers, value: string): Promise<void> {
  const producer = producerOf(clientOf(broker.bootstrapServers, 20), { idempotent: true })
  await producer.connect()
  await producer
    .send({ topic: 'payments', messages: [{ value }] })
    .finally(() => producer.disconnect())
}

const payments = async (broker: RunningBrokers): Promise<unknown[]> =>
  (await broker.topic('payments').records()).map(({ value }) => value)

/** Returns the records, with their decoded values, and the committed offsets. */
async function contentsOf(broker: RunningBrokers): Promise<unknown> {
  const records = []
  for (const topic of ['orders', 'jobs', 'payments']) {
    for (const each of await broker.topic(topic).records()) {
      const { partition, offset, timestampMs, key, valueBytes, decodedValue } = each
      records.push({ topic, partition, offset, timestampMs, key, valueBytes, decodedValue })
    }
  }
  const offsets = await broker.group('billing').offsets()
  return { records, offsets: offsets.map(({ topic, offset }) => [topic, offset]) }
}

/** Starts 0.10.0 with schemas, groups, transactions and an idempotent batch. */
async function startSource(t: Test) {
  const source = await closing(t, old.startBroker({ seed: SEEDS, schemaRegistry: true }))
  await pay(source, 'idempotent')
  t.strictSame(await payments(source), ['paid', 'idempotent'])
  t.has((await source.topic('orders').records()).find(({ key }) => key === 'a')!.decodedValue, {
    id: 7,
  })
  return { source, expected: await contentsOf(source) }
}

async function writeClone(t: Test) {
  const { source, expected } = await startSource(t)
  const root = temporaryDirectory(t)
  const clone = join(root, 'incident')
  const selection = ['--topics=orders,jobs,payments', '--groups=billing', '--from=earliest']
  const args = [OLD_MAIN, 'clone', clone, `--bootstrap=${source.bootstrapServers}`, ...selection]
  t.has(await run(process.execPath, args), { code: 0 })
  return { root, clone, expected }
}

async function checkNewProducer(t: Test, broker: RunningBrokers): Promise<void> {
  const before = await payments(broker)
  await pay(broker, 'new')
  t.strictSame(await payments(broker), [...before, 'new'], "a new producer's record is stored")
}

t.test('a new broker loads a clone', async (t) => {
  const { clone, expected } = await writeClone(t)
  const broker = await closing(t, current.startBroker({ seed: clone }))
  t.strictSame(await contentsOf(broker), expected)
  await checkNewProducer(t, broker)
})

/** Ways to start a release on `ROOT/data` with a clone. Each returns the address and a function that stops it. */
const STARTS = {
  'samsa start': async (t: Test, root: string, clone: string, isOld: boolean) => {
    const args = ['start', '--port=0', '--data-dir=data', '--schema-registry=0', `--seed=${clone}`]
    const samsa = new Samsa(t, root, args, {}, undefined, isOld ? OLD_MAIN : MAIN)
    const { host, port } = await samsa.ready()
    return { address: `${host}:${port}`, stop: () => samsa.kill('SIGTERM') }
  },
  startBroker: async (t: Test, root: string, clone: string, isOld: boolean) => {
    const options = { directory: join(root, 'data'), seed: clone }
    const broker = await closing(t, (isOld ? old : current).startBroker(options))
    return { address: broker.bootstrapServers, stop: () => broker.close() }
  },
}

for (const [name, start] of Object.entries(STARTS)) {
  t.test(`${name} keeps the progress in a directory that has loaded the clone`, async (t) => {
    const { root, clone } = await writeClone(t)
    const command = async (address: string, line: string): Promise<string> => {
      const result = await run(process.execPath, [MAIN, ...line.split(' '), '-b', address])
      if (result.code !== 0) throw new Error(`samsa ${line}: ${result.stderr}`)
      return result.stdout
    }
    const first = await start(t, root, clone, true)
    await command(first.address, 'produce jobs e')
    await command(first.address, 'groups reset billing --topic jobs --to latest --execute')
    await first.stop()

    for (const round of ['the first start', 'the second start']) {
      const { address, stop } = await start(t, root, clone, false)
      t.equal(await command(address, 'records jobs --format %o%s'), '0a1b2c3d4e', round)
      t.equal(await command(address, 'records payments --format %s,'), 'paid,idempotent,', round)
      t.match(await command(address, 'groups offsets billing'), /jobs +0 +5\b/, round)
      t.match(await command(address, 'schemas show orders-value'), /Order/, round)
      await stop()
    }
  })
}

t.test('a directory keeps its clone after an old undo, and with overridden configs', async (t) => {
  expectWarning(t, /The seed changed (min|max)\.compaction\.lag\.ms of the existing topic/)
  expectWarning(t, /^The clone replaces this seed's topic shop\.orders/)
  const clone = resolve('test/golden/clone-v1')
  const configs = { 'min.compaction.lag.ms': 5, 'max.compaction.lag.ms': 100_000 }
  const seed = [clone, { topics: { 'shop.orders': { configs } } }]
  const options = { directory: temporaryDirectory(t), seed }
  const first = await old.startBroker(options)
  await first.topic('shop.orders').produce({ value: Buffer.from('later') })
  const count = await first.topic('shop.orders').count()
  await first.reset()
  await first.close()
  const second = await startBroker(options)
  await second.undoReset()
  await second.close()
  const third = await closing(t, startBroker(options))
  t.equal(await third.topic('shop.orders').count(), count)
})

t.test('a new broker restores a serialized snapshot', async (t) => {
  const { source, expected } = await startSource(t)
  const client = WireClient.to(source.bootstrapServers)
  t.teardown(() => client.close())
  const member = new ShareMember(new FixtureClient(client, 'test'), 'workers', 'first', ['jobs'])
  await member.join()
  await until(async () => (await member.fetch()).length > 0, 'records of the share group')
  t.strictSame(await member.acknowledge({ topic: 'jobs', first: 0 }), [0])
  t.strictSame(await member.acknowledge({ topic: 'jobs', first: 2 }), [0])
  const bytes = serialize(await source.snapshot())

  const broker = await closing(t, current.startBroker({ schemaRegistry: true }))
  await broker.restore(deserialize(bytes))
  t.strictSame(await contentsOf(broker), expected)
  const available = await broker.shareGroup('workers').records({ state: 'available' })
  t.strictSame(
    available.map(({ offset }) => offset),
    [1, 3],
  )
  await checkNewProducer(t, broker)
})

for (const start of ['startBroker', 'startCluster'] as const) {
  t.test(`${start} undoes the last reset`, async (t) => {
    const { source, expected } = await startSource(t)
    const options = { directory: join(temporaryDirectory(t), 'data'), schemaRegistry: true }
    const first = await closing<RunningBrokers>(t, old[start](options))
    await first.restore(await source.snapshot())
    await first.reset()
    await first.createTopic('later')
    await first.topic('later').produce('since the reset')
    await first.close()

    const broker = await closing<RunningBrokers>(t, current[start](options))
    await broker.undoReset()
    t.strictSame(await contentsOf(broker), expected)
    await checkNewProducer(t, broker)
    await broker.undoReset()
    t.equal(await broker.topic('later').count(), 1, 'a second undo')
  })
}

const KEEP = 'log.retention.ms: -1'
const WEEK = `log.retention.ms: ${7 * DAY_MS}`

const projectFile = (config: string, topicConfigs = ''): string => `profile: fast
port: 0
controlPort: 0
config: { log.retention.check.interval.ms: 100, log.cleaner.backoff.ms: 100, ${config} }
seed: { topics: { orders: { configs: { segment.ms: 100, ${topicConfigs} } } } }`

const RECORDS = 3

/** A project directory, with its own state directory. */
class Project {
  /** The script of the installed release. */
  main = OLD_MAIN
  readonly #root: string

  constructor(t: Test) {
    const line = (days: number): string =>
      `${JSON.stringify({ key: 'k', value: 'old', timestamp: Date.now() - days * DAY_MS })}\n`
    this.#root = directoryWith(t, { 'older.jsonl': line(11) + line(11), 'old.jsonl': line(10) })
  }

  /** The diagnostics of the last command. */
  stderr = ''

  async up(file: string): Promise<void> {
    writeFiles(this.#root, { 'samsa.config.yaml': file })
    await this.run('up')
  }

  async run(line: string): Promise<string> {
    const cwd = this.#root
    const env = { XDG_STATE_HOME: cwd, XDG_CONFIG_HOME: cwd, TMPDIR: cwd }
    const result = await run(process.execPath, [this.main, ...line.split(' ')], { cwd, env })
    if (result.code !== 0) throw new Error(`samsa ${line}: ${result.stdout}${result.stderr}`)
    this.stderr = result.stderr
    return result.stdout
  }

  async count(topic: string): Promise<number> {
    return JSON.parse(await this.run(`records ${topic} --json`)).records.length
  }

  async heldTopics(): Promise<string[]> {
    const [{ heldTopics }] = JSON.parse(await this.run('status --json')).brokers
    return [...new Set<string>(heldTopics.map(({ topic }: { topic: string }) => topic))]
  }

  /** Resolves when a retention check and a compaction have run. */
  async awaitCleanup(): Promise<void> {
    const configs = {
      expiring: 'retention.ms=1 --config cleanup.policy=delete',
      compacted: 'segment.ms=100 --config cleanup.policy=compact',
    }
    for (const [topic, config] of Object.entries(configs)) {
      await this.run(`topics create ${topic} --config ${config}`)
      await this.writeRecords(topic)
      await until(async () => (await this.count(topic)) < RECORDS, `the clean-up of ${topic}`)
    }
  }

  /** Writes old records with one key. The last one rolls the segment, so that the others can be compacted. */
  async writeRecords(topic: string): Promise<void> {
    for (const file of ['older.jsonl', 'old.jsonl']) {
      await this.run(`import ${topic} ${file} --accept-data-loss`)
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.run('down')
  }
}

/** The stricter project files, and whether a reset moves the held records to the undo file. */
const HOLDS = {
  'a broker default': { file: projectFile(WEEK), isReset: false },
  "a seed's retention.ms": { file: projectFile(KEEP, 'retention.ms: 1000'), isReset: false },
  'cleanup.policy': { file: projectFile(KEEP, 'cleanup.policy: compact'), isReset: false },
  'a broker default, in an undo file': { file: projectFile(WEEK), isReset: true },
}

for (const [cause, { file, isReset }] of Object.entries(HOLDS)) {
  t.test(`a held topic keeps its records until the confirmation: ${cause}`, async (t) => {
    await using project = new Project(t)
    await project.up(projectFile(KEEP))
    await project.writeRecords('orders')
    await project.up(file)
    t.strictSame(await project.heldTopics(), ['orders'], '0.10.0 holds the topic')
    if (isReset) await project.run('reset')
    await project.run('down')

    project.main = MAIN
    await project.run('up')
    if (isReset) await project.run('reset --undo')
    await project.awaitCleanup()
    t.equal(await project.count('orders'), RECORDS)
    t.strictSame(await project.heldTopics(), ['orders'])

    await project.run('up --accept-data-loss')
    await until(async () => (await project.count('orders')) < RECORDS, 'the deletion')
    t.strictSame(await project.heldTopics(), [])
  })
}

/** A project file without a retention. */
const plainFile = (keys: string): string => `${keys}
port: 0
controlPort: 0
config: { log.retention.check.interval.ms: 100, log.initial.task.delay.ms: 0, log.cleaner.backoff.ms: 100 }
seed: { topics: { orders: { configs: { segment.ms: 100 } }, jobs: { records: [{ value: a }, { value: b }] } } }`

for (const nodes of ['', 'brokers: 3']) {
  t.test(`a project without a profile starts whole and without a warning: ${nodes}`, async (t) => {
    await using project = new Project(t)
    await project.up(plainFile(nodes))
    await project.writeRecords('orders')
    // These groups are in different partitions of the 50 that the earlier default created.
    const groups = ['billing', 'shipping']
    for (const group of groups)
      await project.run(`consume jobs -g ${group} --from earliest --num 1`)
    const offsets = () => Promise.all(groups.map((each) => project.run(`groups offsets ${each}`)))
    const committed = await offsets()
    await project.run('down')

    project.main = MAIN
    t.match(await project.run('up'), /its profile is fast/)
    t.equal(project.stderr, '')
    t.strictSame(await offsets(), committed)
    t.match(await project.run('consume jobs -g billing --num 1'), /^b$/m)
    t.match(JSON.parse(await project.run('doctor --json')).problems, { length: 0 })
    await project.awaitCleanup()
    t.equal(await project.count('orders'), RECORDS)
    t.strictSame(await project.heldTopics(), [])
  })

  t.test(`the retention of the profile kafka needs a confirmation: ${nodes}`, async (t) => {
    await using project = new Project(t)
    await project.up(plainFile(`profile: kafka\n${nodes}`))
    await project.writeRecords('orders')
    await project.run('down')

    project.main = MAIN
    await project.run('up')
    t.match(project.stderr, /log.retention.ms has changed from -1 to 604800000/)
    await project.awaitCleanup()
    t.equal(await project.count('orders'), RECORDS)

    await project.run('up --accept-data-loss')
    await until(async () => (await project.count('orders')) < RECORDS, 'the deletion')
  })
}
