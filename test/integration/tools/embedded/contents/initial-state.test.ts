// A clone is the initial state, and an image brings its own replicas, clean-up and seed digests.
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expectWarning, type Test, t } from '#tap'
import { DEFAULT_MAX_IN_FLIGHT } from '../../../../../src/client/socket-transport.ts'
import { type RunningBroker, startBroker, startCluster } from '../../../../../src/index.ts'
import { parseCommandLine } from '../../../../../src/tools/cli/program.ts'
import type { EmbeddedCluster } from '../../../../../src/tools/embedded/embedded-cluster.ts'
import { RemoteSchemas } from '../../../../../src/tools/schema-registry/remote-schemas.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { clientOf, producerOf } from '../../../../support/clients/kafkajs.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'
import { warningLog } from '../../../../support/warning-log.ts'

const CLONE = 'test/golden/clone-v1'
const USER = { type: 'record', name: 'User', fields: [{ name: 'name', type: 'string' }] }
const PROJECT = {
  schemas: {
    'shop.orders-value': { versions: [{ schema: '"int"' }] },
    'users-value': { versions: [{ schema: USER, id: 42 }] },
  },
  topics: {
    'shop.orders': { partitions: 5, configs: { 'retention.ms': 60_000 }, records: [{ value: 1 }] },
    users: { records: [{ value: { name: 'seeded' } }] },
  },
  groups: {
    billing: { offsets: { 'shop.orders': { 0: 0 } } },
    audit: { offsets: { 'shop.orders': { 4: 0 }, users: 1 } },
    search: { offsets: { 'shop.orders': { 0: 1 } } },
  },
}

type Brokers = Pick<RunningBroker, 'topic' | 'group' | 'groups' | 'schemaRegistry'>

async function start(t: Test, options: Parameters<typeof startBroker>[0]) {
  const broker = await startBroker(options)
  t.teardown(() => broker.close())
  return broker
}

const valuesOf = async (broker: Brokers, topic: string) =>
  (await broker.topic(topic).records()).map(({ value }) => value)

const offsetsOf = async (broker: Brokers) =>
  (await broker.topic('shop.orders').records({ partition: 0 })).map(({ offset }) => offset)

async function checkMerged(t: Test, broker: Brokers) {
  t.strictSame(await offsetsOf(broker), [2, 3, 7])
  t.equal(broker.topic('shop.orders').partitions().length, 2)
  t.strictSame(await broker.groups(), ['audit', 'billing'])
  assertMatch(t, await broker.group('billing').offsets(), [{ offset: 2, metadata: 'note' }])
  assertMatch(t, await broker.group('audit').offsets(), [{ topic: 'users', offset: 1 }])
  const schemas = new RemoteSchemas(broker.schemaRegistry!.url)
  t.equal((await schemas.version('shop.orders-value', 2)).id, 42)
  t.not((await schemas.version('users-value', 1)).id, 42)
  t.match(JSON.stringify(await valuesOf(broker, 'users')), /seeded/)
}

t.test('a startup clone wins in any order, and the other seeds supply the rest', async (t) => {
  for (const seed of [
    [PROJECT, CLONE],
    [CLONE, PROJECT],
  ]) {
    const warnings: string[] = []
    const ignore = () => {}
    const warn = (_: object, message: string) => warnings.push(message)
    const logger = { debug: ignore, info: ignore, warn, error: ignore }
    const options = { seed, directory: temporaryDirectory(t), logger }
    const first = await startBroker(options)
    await checkMerged(t, first)
    await first.close()
    const replaced = /replaces this seed's topic shop.orders, group billing and subject shop/
    assertMatch(t, warnings, seed[0] === CLONE ? [replaced] : [])
    const restarted = await start(t, options)
    await checkMerged(t, restarted)
    await restarted.reset()
    await checkMerged(t, restarted)
  }
})

t.test("a seed can give another group an offset in the clone's records", async (t) => {
  const debug = { groups: { debug: { offsets: { 'shop.orders': { 0: 3 } } } } }
  const broker = await start(t, { seed: [CLONE, debug] })
  assertMatch(t, await broker.group('debug').offsets(), [{ offset: 3 }])
})

t.test('a clone wins on a running broker that has only seeds, as in the kits', async (t) => {
  const broker = await start(t, { controlPort: 0 })
  await broker.seed(PROJECT)
  const scope = await broker.beginTest()
  await broker.seed(CLONE)
  await checkMerged(t, broker)
  await broker.reset()
  await checkMerged(t, broker)
  const health = await (await fetch(`${broker.controlUrl}/health`)).json()
  t.match(health, { schemaRegistryUrl: broker.schemaRegistry!.url })
  const { isolated } = broker as never as {
    isolated: { start(): number; running: Map<number, Brokers> }
  }
  await checkMerged(t, isolated.running.get(await isolated.start())!)
  await scope.end()
  await broker.reset()
  t.equal(broker.topic('shop.orders').partitions().length, 5)
})

t.test("a clone never replaces a client's records, also after a later seed", async (t) => {
  const broker = await start(t, { seed: { topics: { 'shop.orders': {} } }, schemaRegistry: false })
  await broker.topic('shop.orders').produce('mine')
  await broker.seed({})
  await t.rejects(broker.seed(CLONE), /has had other records/)
  t.strictSame(await valuesOf(broker, 'shop.orders'), ['mine'])
})

t.test("a clone replaces a seed's open transaction, but not a client's", async (t) => {
  const records = [{ value: 'seeded', transaction: 'open' as const }]
  const seed = { topics: { 'shop.orders': { records }, other: {} } }
  const broker = await start(t, { seed, schemaRegistry: false })
  const producer = producerOf(clientOf(broker.bootstrapServers), { transactionalId: 'id' })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'other', messages: [{ value: 'mine' }] })
  await t.rejects(broker.seed(CLONE), /has had other records/)
  await transaction.commit()
  await producer.disconnect()
  await broker.waitForMessages('other', 1)
  t.strictSame(await valuesOf(broker, 'other'), ['mine'])
  await broker.reset()
  await t.resolves(broker.seed(CLONE))
})

t.test("a later seed adds records, but keeps the clone's clean-up", async (t) => {
  expectWarning(t, /^The clone keeps its own configs of shop\.orders\./)
  const broker = await start(t, { seed: CLONE, clock: 'virtual' })
  const records = [{ partition: 0, value: Buffer.from('added') }]
  const configs = { 'retention.ms': 60_000 }
  await broker.seed({ topics: { 'shop.orders': { partitions: 3, configs, records } } })
  await broker.clock.advance('1h')
  t.strictSame(await offsetsOf(broker), [2, 3, 7, 8])
})

t.test('a clone enables the registry in a container, unless it is turned off', async (t) => {
  t.match(await parseCommandLine(['start', '--container', '--seed', CLONE]), {
    args: { schemaRegistryPort: 8081 },
  })
  const broker = await start(t, { schemaRegistry: false })
  await broker.seed(CLONE)
  t.equal(broker.schemaRegistry, undefined)
})

t.test('a second clone does not replace the first', async (t) => {
  const broker = await start(t, { seed: CLONE })
  await t.rejects(broker.seed(CLONE), /has had other records/)
})

t.test('a reset does not need the file of the topic rules', async (t) => {
  const rules = join(temporaryDirectory(t), 'rules.yaml')
  writeFileSync(rules, '{}')
  const seed = { topics: { a: { records: [{ value: 'seeded' }] } } }
  const options = { directory: temporaryDirectory(t), seed, config: { 'samsa.topic.rules': rules } }
  await (await startBroker(options)).close()
  const broker = await start(t, options)
  rmSync(rules)
  await broker.reset()
  t.strictSame(await valuesOf(broker, 'a'), ['seeded'])
})

t.test('a directory refuses another clone, and an unrelated trimmed topic', async (t) => {
  const directory = temporaryDirectory(t)
  const first = await startBroker({ directory })
  await first.createTopic('shop.orders', { partitions: 2, configs: { 'retention.ms': 1 } })
  for (const partition of [0, 1])
    await first.topic('shop.orders').produce(...Array(20).fill({ partition, value: 'unrelated' }))
  await first.reset({ keepTopics: true })
  await first.close()
  await t.rejects(startBroker({ directory, seed: CLONE }), /has had other records/)
  t.strictSame(await (await start(t, { directory })).groups(), [])
})

t.test('a start recognizes the clone that a running broker has loaded', async (t) => {
  const directory = temporaryDirectory(t)
  const first = await startBroker({ directory })
  await first.seed(CLONE)
  await first.reset()
  await first.topic('shop.orders').produce({ partition: 0, value: Buffer.from('later') })
  await first.close()
  t.strictSame(await offsetsOf(await start(t, { directory, seed: CLONE })), [2, 3, 7, 8])
})

t.test('a reset that keeps the topics uses the ids of the existing schemas', async (t) => {
  const directory = temporaryDirectory(t)
  const users = { 'users-value': { versions: [{ schema: USER }] } }
  const topics = { users: PROJECT.topics.users }
  await (await startBroker({ directory, seed: { schemas: users, topics } })).close()
  const schemas = { 'added-value': { versions: [{ schema: '"long"' }] }, ...users }
  const broker = await start(t, { directory, seed: { schemas, topics } })
  const ids = []
  for (const keepTopics of [true, false, true]) {
    await broker.reset({ keepTopics })
    const [record] = await broker.topic('users').records()
    ids.push(Buffer.from(record!.valueBytes!).readInt32BE(1))
  }
  t.strictSame(ids, [1, 2, 2])
})

t.test('replication factors are kept, as far as there are brokers', async (t) => {
  await using cluster = await startCluster({ brokers: 3, controlPort: 0 })
  for (const replicas of [1, 2, 3]) await cluster.createTopic(`r${replicas}`, { replicas })
  const factors = (brokers: Pick<Brokers, 'topic'>) =>
    ['r1', 'r2', 'r3'].map((name) => brokers.topic(name).partitions()[0]!.replicas.length)
  const snapshot = await cluster.snapshot()
  await cluster.restore(snapshot)
  t.strictSame(factors(cluster), [1, 2, 3])
  await cluster.reset()
  await cluster.undoReset()
  t.strictSame(factors(cluster), [1, 2, 3])
  const single = await start(t, {})
  await single.restore(snapshot)
  t.strictSame(factors(single), [1, 1, 1])
  await cluster.restore(await single.snapshot())
  t.strictSame(factors(cluster), [3, 3, 3], 'a single broker has no choice')
})

t.test('every replica has the offset of an empty partition when a restore returns', async (t) => {
  const source = await start(t, { seed: { topics: { a: { partitions: 1 } } } })
  await source.topic('a').produce('deleted')
  await source.reset({ keepTopics: true })
  const snapshot = await source.snapshot()
  await using cluster = await startCluster({ brokers: 3 })
  await cluster.restore(snapshot)
  const ends = [0, 1, 2].map((id) => (cluster as EmbeddedCluster).logOf(id, 'a', 0)?.logEndOffset)
  t.strictSame(ends, [1, 1, 1])
})

t.test('every replica has the offsets of many empty partitions', async (t) => {
  // More than the requests that one connection allows in flight.
  const partitions = Array.from({ length: 3 * DEFAULT_MAX_IN_FLIGHT }, (_, partition) => partition)
  const source = await start(t, { seed: { topics: { a: { partitions: partitions.length } } } })
  for (const partition of partitions) await source.topic('a').produce({ partition, value: 'x' })
  await source.topic('a').produce({ partition: 7, value: 'x' })
  await source.reset({ keepTopics: true })
  const snapshot = await source.snapshot()
  const { logger, warnings } = warningLog()
  await using cluster = await startCluster({ brokers: 2, logger })
  await cluster.restore(snapshot)
  t.notOk(warnings.includes('Failed to replicate partition'), 'no lookup fails')
  const expected = partitions.map((partition) => (partition === 7 ? 2 : 1))
  for (const id of [0, 1]) {
    const logs = partitions.map((each) => (cluster as EmbeddedCluster).logOf(id, 'a', each))
    t.strictSame(
      logs.map((log) => log?.logEndOffset),
      expected,
    )
  }
})

t.test("a broker's stricter defaults delete no restored record", async (t) => {
  const source = await start(t, { config: { 'log.retention.ms': '-1' } })
  for (const value of ['a', 'b'])
    await source.topic('old').produce({ key: 'k', value, timestamp: 1 })
  const snapshot = await source.snapshot()
  for (const policy of ['delete', 'compact']) {
    const config = { 'log.retention.ms': '1000', 'log.cleanup.policy': policy }
    const broker = await start(t, { config, clock: 'virtual' })
    await broker.restore(snapshot)
    await broker.clock.advance('8d')
    await broker.topic('old').produce({ key: 'other', value: 'c' })
    await broker.clock.advance('1h')
    t.strictSame(await valuesOf(broker, 'old'), ['a', 'b', 'c'], policy)
  }
})

t.test('a snapshot has a transaction whose commit has just been acknowledged', async (t) => {
  await using cluster = await startCluster({
    brokers: 3,
    seed: { topics: { a: { partitions: 3 } } },
  })
  const producer = producerOf(clientOf(cluster.bootstrapServers), { transactionalId: 'id' })
  await producer.connect()
  t.teardown(() => producer.disconnect())
  const transaction = await producer.transaction()
  const messages = [0, 1, 2].map((partition) => ({ partition, value: 'paid' }))
  await transaction.send({ topic: 'a', messages })
  await transaction.commit()
  await cluster.restore(await cluster.snapshot())
  t.strictSame(await valuesOf(cluster, 'a'), ['paid', 'paid', 'paid'])
})

t.test("a reset that keeps the topics moves a share group's start with the records", async (t) => {
  const broker = await start(t, {
    seed: {
      topics: { jobs: { records: [{ value: 'done' }, { value: 'open' }] } },
      shareGroups: { workers: { offsets: { jobs: 1 } } },
    },
  })
  await broker.reset({ keepTopics: true })
  assertMatch(t, await broker.shareGroup('workers').offsets(), [{ offset: 3, lag: 1 }])
})
