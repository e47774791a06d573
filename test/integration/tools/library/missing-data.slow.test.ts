import { type Test, t } from '#tap'
import { silentLogger } from '../../../../src/env/logger.ts'
import { startBroker, startCluster } from '../../../../src/index.ts'
import { runCommand } from '../../../../src/tools/cli/run.ts'
import { containing } from '../../../support/assert-match.ts'
import { until } from '../../../support/until.ts'

/** Without elections, an outage lasts until the test ends it. */
const NO_FAILOVER = { 'broker.session.timeout.ms': '60000', 'replica.lag.time.max.ms': '60000' }
const RECORDS = [0, 1, 2].map((partition) => ({ partition, value: 'x' }))

async function clusterFor(t: Test, config: Record<string, string>) {
  const cluster = await startCluster({
    controlPort: 0,
    config,
    seed: {
      topics: { orders: { partitions: 3, records: RECORDS } },
      groups: { g: { offsets: { orders: 0 } } },
    },
  })
  t.teardown(() => cluster.close())
  return { cluster, scope: await cluster.beginTest({ reset: 'none' }) }
}

t.test("a new leader's high watermark is not used before it is valid", async (t) => {
  const { cluster } = await clusterFor(t, NO_FAILOVER)
  const topic = await cluster.createTopic('events', { partitions: 3, replicas: 3 })
  await cluster.group('g').commit({ events: 0 })
  const coordinator = cluster.leaderOf('__consumer_offsets')!.nodeId
  const { partition, replicas } = topic
    .partitions()
    .find((each) => each.replicas[1] === coordinator)!
  const [old, next, follower] = replicas as [number, number, number]
  // The next leader receives a record, which cannot be committed while the other follower is paused.
  cluster.brokers[follower]!.pause()
  const producing = topic.produce({ partition, value: 'a' }).catch(() => {})
  await until(async () => {
    const metrics = await (await fetch(`${cluster.controlUrl}/metrics?broker=${next}`)).text()
    return metrics.split('\n').some((line) => /logendoffset.*"events".* 1$/.test(line))
  })
  const stopping = cluster.brokers[old]!.stop()
  await cluster.waitForLeader('events', partition, { not: old })
  t.equal(topic.partitions()[partition]!.isAvailable, false)
  await t.rejects(cluster.waitForProcessed('g', 'events', { timeoutMs: 0 }), /leader/)
  const count = topic.count({ partition })
  cluster.brokers[follower]!.resume()
  t.equal(await count, 1)
  await Promise.all([stopping, producing])
  t.equal(await cluster.group('g').lag('events'), 1)
})

t.test('an unreachable leader or coordinator is reported', async (t) => {
  const { cluster } = await clusterFor(t, NO_FAILOVER)
  const clients = async () => (await fetch(`${cluster.controlUrl}/console/api/clients`)).text()
  const coordinator = cluster.leaderOf('__consumer_offsets')!.nodeId
  cluster.isolate((coordinator + 1) % 3)
  await t.rejects(cluster.group('g').offsets(), /lag of group g is unknown/)
  const report = await cluster.report()
  t.match(report, /lag at least 2 in orders/)
  t.match(report, /a lag of at least 2/)
  t.match(report, /orders: 2 records counted, but the offsets of 1 partition are unavailable/)
  t.match(await clients(), /No leader is available for orders-/)
  cluster.isolate(coordinator)
  await t.rejects(cluster.group('g').describe(), /state of group g is unknown/)
  await t.rejects(cluster.waitForGroup('g', { state: 'Dead', timeoutMs: 0 }), /is unknown/)
  t.match(await cluster.report(), /A group coordinator is unavailable/)
  t.match(await clients(), /"isCoordinatorMissing":true/)
})

t.test('commands avoid an isolated broker, which cannot restart', async (t) => {
  const { cluster, scope } = await clusterFor(t, {})
  cluster.isolate(0)
  for (const { partition } of RECORDS) await cluster.waitForLeader('orders', partition)
  await cluster.topic('orders').produce(...RECORDS)
  const args = ['orders', '--format', '%s', '--filter', 'typo!=1', '--control', cluster.controlUrl!]
  const output: string[] = []
  const print = (text: string) => void output.push(text)
  await runCommand('records', args, {}, print, {
    write: async (data) => print(Buffer.from(data).toString()),
    notify: (message) => print(`\n${message}`),
  })
  t.equal(output.join(''), 'xxxxxx\nno record tested has the field typo')
  const broker = cluster.brokers[0]!
  const stopping = broker.stop()
  await t.rejects(broker.start(), /Broker 0 cannot start while it is isolated/)
  await Promise.all([scope.end(), stopping])
  t.equal(broker.state, 'running', 'the scope waits for a stop')
  const second = await cluster.beginTest({ reset: 'none' })
  await broker.stop()
  await Promise.all([broker.start(), broker.start(), second.end()])
  t.equal(broker.state, 'running', 'concurrent starts are one start')
})

t.test('serializer warnings and the sign of zero are retained', async (t) => {
  const warnings: string[] = []
  const fields = [
    { name: 'id', type: { type: 'string', logicalType: 'uuid' } },
    { name: 'x', type: 'double' },
    { name: 'n', type: 'int' },
  ]
  const schema = JSON.stringify({ type: 'record', name: 'R', fields })
  const broker = await startBroker({
    controlPort: 0,
    logger: { ...silentLogger, warn: (_, message) => warnings.push(message) },
    seed: { schemas: { r: { versions: [{ schema }] } } },
  })
  t.teardown(() => broker.close())
  await broker.topic('r', { valueSchema: 'r' }).produce({ value: { id: 'a-10', x: -0, n: -0 } })
  t.match(warnings.join(), /Topic r, records\[0\]\.value: .*uuid/i)
  const response = await fetch(`${broker.controlUrl}/topics/r/records?decode=true`)
  t.match(await response.text(), containing('{"id":"a-10","x":-0.0,"n":0}'))
  broker.journal.entries({ api: 'POST /subject/*/versions' })
  t.match(warnings.at(-1), /matches no path of the schema registry/)
  await fetch(`${broker.controlUrl}/journal?all=true&api=/schema`)
  t.match(warnings.at(-1), /\/schema matches no path/)
  await fetch(`${broker.controlUrl}/journal?api=/subject`)
  t.match(warnings.at(-1), /\/subject matches no path/)
})

t.test('outside a scope, the start of an isolated broker waits for heal()', async (t) => {
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, text: string) => void warnings.push(text) }
  await using cluster = await startCluster({ profile: 'fast', logger })
  const broker = cluster.brokers[1]!
  await broker.stop()
  cluster.isolate(1)
  const starting = broker.start()
  t.match(warnings.join(), /Broker 1 cannot start while it is isolated/)
  cluster.heal()
  await starting
  t.equal(broker.state, 'running')
})
