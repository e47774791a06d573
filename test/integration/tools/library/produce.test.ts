import { t } from '#tap'
import { startBroker, startCluster } from '../../../../src/index.ts'

t.test('a test adds data without a client', async (t) => {
  const broker = await startBroker()
  t.teardown(() => broker.close())
  const orders = await broker.createTopic('orders', {
    partitions: 2,
    configs: { 'retention.ms': 5000 },
  })
  t.equal(orders.partitions().length, 2)
  await t.rejects(broker.createTopic('orders'), { code: 36 })
  for (const wrong of [{ partitions: 0 }, { partition: 2 }, { replicas: '1' }, 2]) {
    await t.rejects(broker.createTopic('wrong', wrong as object), TypeError)
  }
  await orders.produce('a', { key: 'k', value: { total: 1 }, partition: 1 }, { value: null })
  const records = await orders.records()
  t.strictSame(
    records.map(({ partition, key, value }) => [partition, key, value]),
    [
      [0, null, 'a'],
      [1, 'k', '{"total":1}'],
      [1, null, null],
    ],
  )
  await broker.topic('new').produce('as for any producer')
  t.equal(await broker.topic('new').count(), 1)
  await t.rejects(orders.produce({ value: 'a', partition: -1 }), TypeError)

  const billing = broker.group('billing')
  await billing.commit({ orders: { 0: 1 } })
  t.equal(await billing.lag('orders'), 2)
  await t.rejects(broker.waitForProcessed('billing', 'orders', { timeoutMs: 20 }), {
    message:
      'waited 20 ms for group billing to process orders, and saw instead: a lag of 2: orders-0 at 1, lag 0; orders-1 has no committed offset',
  })
  await t.rejects(broker.waitForProcessed('billing', { timeoutMs: 0 }), /process all its topics/)
  const processed = broker.waitForProcessed('billing', 'orders')
  await billing.commit({ orders: { 1: 2 } })
  await processed
  await t.rejects(billing.commit({ orders: -1 }), TypeError)
})

t.test('produce does not create topics when auto-creation is off', async (t) => {
  const broker = await startBroker({ config: { 'auto.create.topics.enable': 'false' } })
  t.teardown(() => broker.close())
  await t.rejects(broker.topic('orders').produce('a'), { message: 'Topic orders does not exist' })
})

t.test('a broker can be stopped and started', async (t) => {
  const broker = await startBroker()
  t.teardown(() => broker.close())
  const { bootstrapServers } = broker
  await broker.topic('orders').produce('a')
  await broker.stop()
  await broker.stop()
  await t.rejects(broker.topic('orders').produce('b'), { name: 'NotRunningError' })
  await broker.start()
  await broker.start()
  t.equal(broker.bootstrapServers, bootstrapServers)
  t.equal(await broker.topic('orders').count(), 1)
  await broker.stop()
  await broker.close()
  await t.rejects(broker.start(), { name: 'NotRunningError' })
})

t.test('a test adds data to a cluster', async (t) => {
  const cluster = await startCluster({ brokers: 3 })
  t.teardown(() => cluster.close())
  const orders = await cluster.createTopic('orders', { partitions: 3, replicas: 2 })
  await orders.produce('a', 'b', 'c')
  t.equal(await orders.count(), 3)
  await cluster.group('billing').commit({ orders: 1 })
  await cluster.waitForProcessed('billing')
})
