import { type AddressInfo, createServer } from 'node:net'
import { t } from '#tap'
import { LazyConnections } from '../../../../src/tools/cli/context/connections.ts'
import { runCommand } from '../../../../src/tools/cli/run.ts'
import { assertMatch, containing } from '../../../support/assert-match.ts'
import {
  produceTo,
  restartDuringRequest,
  startKafka,
  startKafkaCluster,
} from '../../../support/client/kafka-fixture.ts'
import { freePort } from '../../../support/ports.ts'
import { until } from '../../../support/until.ts'

t.test('the client rediscovers a leader or coordinator after it moves', async (t) => {
  const { broker, kafka } = await startKafka(t, { seed: { topics: { orders: {} } } })
  const leader = broker.faults.error('Produce', 'NOT_LEADER_OR_FOLLOWER', { times: 2 })
  assertMatch(t, await produceTo(kafka, 'orders', [{ value: 'a' }]), [{ count: 1 }])
  t.equal(leader.hits, 2)
  const coordinator = broker.faults.error('OffsetCommit', 'NOT_COORDINATOR', { times: 2 })
  t.match(await kafka.commitOffsets('billing', { orders: 0 }), { lag: 1 })
  t.equal(coordinator.hits, 2)
})

t.test('a producer waits for a restarting broker', async (t) => {
  const { broker, kafka } = await startKafka(t, { seed: { topics: { orders: {} } } })
  await produceTo(kafka, 'orders', [{ value: 'before' }])
  let produced: Promise<unknown> = Promise.resolve()
  await restartDuringRequest(broker, kafka, () => {
    produced = produceTo(kafka, 'orders', [{ value: 'after' }])
    return produced
  })
  await produced
  assertMatch(t, await broker.topic('orders').records(), [{ value: 'before' }, { value: 'after' }])
})

t.test('a reader waits for a leaderless partition instead of treating it as empty', async (t) => {
  const seed = { topics: { orders: { records: [{ key: 'k', value: 'there' }] } } }
  const { broker } = await startKafka(t, { seed })
  const environment = { SAMSA_BOOTSTRAP: broker.bootstrapServers }
  for (const options of [[], ['--key', 'k']]) {
    const fenced = await broker.faults.fenceBroker()
    broker.journal.clear()
    const output = runCommand('records', ['orders', ...options], environment)
    const hasRetried = () => broker.journal.entries({ api: 'Metadata' }).length > 5
    await Promise.race([output, until(hasRetried)])
    await fenced.stop()
    t.match(await output, /there/)
  }
})

t.test('an unreachable advertised address is reported', async (t) => {
  const { broker, kafka } = await startKafka(t, { seed: { topics: { orders: {} } } })
  const address = `127.0.0.1:${await freePort()}`
  broker.advertise(address)
  const message = `broker 1 advertises ${address}, which is unreachable from this host`
  await t.rejects(kafka.topics(), { name: 'UnreachableError', message: containing(message) })
  await t.rejects(produceTo(kafka, 'orders', [{ value: 'a' }]), {
    name: 'UnreachableError',
    message: containing(message),
  })
})

t.test('a listener that requires TLS or SASL is reported', async (t) => {
  const server = createServer((socket) => socket.on('data', () => socket.destroy()))
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  t.teardown(() => server.close())
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const connections = new LazyConnections(
    (name) => (name === 'bootstrap' ? address : undefined),
    {},
  )
  await t.rejects(connections.kafka(), { name: 'UnreachableError', message: /TLS or SASL/ })
})

t.test('all operations work after the first broker has died', async (t) => {
  const orders = { partitions: 3, records: [{ value: 'a', partition: 0 }] }
  const { cluster, kafka } = await startKafkaCluster(t, { seed: { topics: { orders } } })
  await cluster.brokers[0]!.kill()
  // The metadata still lists the dead broker as the leader of some partitions.
  assertMatch(t, await kafka.topics(), { topics: [{ name: 'orders', messageCount: 1 }] })
  assertMatch(t, await kafka.groups(), { groups: [] })
  t.match(await kafka.createTopic({ name: 'payments' }), { name: 'payments' })
  assertMatch(t, await produceTo(kafka, 'payments', [{ value: 'paid' }]), [{ count: 1 }])
  await kafka.deleteTopics(['payments'])
  assertMatch(t, await kafka.topics(), { topics: [{ name: 'orders' }] })
})

t.test('a request is retried while the leader has no high watermark', async (t) => {
  const { broker, kafka } = await startKafka(t, { seed: { topics: { orders: {} } } })
  const fault = broker.faults.error('ListOffsets', 'OFFSET_NOT_AVAILABLE').once()
  assertMatch(t, await kafka.topics(), { topics: [{ name: 'orders' }] })
  t.equal(fault.hits, 1)
})
