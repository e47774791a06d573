// @tools chromium kcat
// @weight 2
// @timeout 900

import { Kafka } from 'kafkajs'
import { t } from '#tap'
import { startBroker, startCluster } from '../../../src/index.ts'
import { until } from '../../support/until.ts'
import { closeBrowser, openPage } from './browser.ts'

t.teardown(closeBrowser)

t.test('shows metadata records, offline replicas and broker configuration', async (t) => {
  const cluster = await startCluster({ controlPort: 0 })
  t.teardown(() => cluster.close())
  const page = await openPage(t, cluster.controlUrl!, 'cluster/decisions')
  await cluster.createTopic('orders', { partitions: 3, replicas: 3 })
  await page.getByText('topic orders was created with 3 partitions').click()
  await page.getByRole('article').getByText('TopicRecord').waitFor()
  await page.getByRole('searchbox', { name: 'Filter' }).fill('orders-1 has replicas on')
  await page.getByText('orders-1 has replicas on brokers').first().waitFor()
  await page.getByText('topic orders was created').first().waitFor({ state: 'hidden' })

  await page.getByRole('link', { name: 'Faults and time' }).click()
  await page.getByRole('tab', { name: 'Brokers' }).click()
  await page.getByRole('button', { name: 'Kill: broker 2' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Kill' }).click()
  await page.getByRole('button', { name: 'Start broker 2' }).waitFor()
  await page.getByRole('link', { name: 'Cluster' }).click()
  await page.getByRole('tab', { name: 'Partitions' }).click()
  await page.getByText('2 offline').first().waitFor()

  await page.getByRole('tab', { name: 'Configuration' }).click()
  await page.getByRole('searchbox', { name: 'Filter by name' }).fill('default.replication')
  const setting = page.getByRole('row', { name: /default.replication.factor/ })
  t.match(await setting.textContent(), /^default.replication.factor3 ?static1 ?$/)
})

t.test('shows a leaderless partition as unavailable', async (t) => {
  const cluster = await startCluster({ controlPort: 0 })
  t.teardown(() => cluster.close())
  const orders = await cluster.createTopic('orders', { partitions: 3, replicas: 1 })
  await orders.produce('a', 'b', 'c')
  await cluster.group('billing').commit({ orders: 1 })
  await cluster.brokers.find(({ nodeId }) => nodeId === 2)!.stop()
  await until(() => orders.partitions().some(({ isAvailable }) => !isAvailable))
  const topics = await openPage(t, cluster.controlUrl!, 'topics')
  const row = topics.getByRole('row', { name: /1 partition unavailable/ })
  t.match(await row.textContent(), /unknown/)
  const group = await openPage(t, cluster.controlUrl!, 'groups/billing')
  const lag = group.getByText('The lag is unknown because')
  t.match(await lag.textContent(), /a partition has no leader/)
})

t.test('shows and aborts an open transaction', async (t) => {
  const broker = await startBroker({ controlPort: 0, seed: { topics: { paid: {} } } })
  t.teardown(() => broker.close())
  const page = await openPage(t, broker.controlUrl!, 'transactions')
  await page.getByRole('heading', { name: 'No transactions yet' }).waitFor()
  const producer = new Kafka(broker.clients.kafkajs()).producer({ transactionalId: 'payer' })
  await producer.connect()
  t.teardown(() => producer.disconnect())
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'paid', messages: [{ value: 'a' }] })
  await page.getByText('paid-0 at offset 0').waitFor()
  await page.getByRole('button', { name: 'Abort transaction: payer' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Abort transaction' }).click()
  await page.getByText('CompleteAbort').waitFor()
  await t.rejects(transaction.commit())
})

t.test('injects faults, advances the clock and resets the broker', async (t) => {
  const topics = { orders: {} }
  const broker = await startBroker({ controlPort: 0, clock: 'virtual', seed: { topics } })
  t.teardown(() => broker.close())
  const producer = new Kafka(broker.clients.kafkajs('shop')).producer()
  await producer.connect()
  t.teardown(() => producer.disconnect())
  const page = await openPage(t, broker.controlUrl!, 'faults')
  await page.getByRole('button', { name: /next Produce fails with NOT_LEADER/ }).click()
  await page.getByText('api Produce, error NOT_LEADER_OR_FOLLOWER, times 1').waitFor()
  await producer.send({ topic: 'orders', messages: [{ value: 'a' }] })
  await page.getByRole('row', { name: /NOT_LEADER_OR_FOLLOWER.* 1 of 1 ended/ }).waitFor()
  const [first] = broker.journal.entries({ api: 'Produce' })
  t.strictSame(first!.errors, ['NOT_LEADER_OR_FOLLOWER'])

  await page.getByText('Custom fault').click()
  await page.getByLabel('Fault type').selectOption('delay')
  await page.getByLabel('Client ID').fill('shop')
  await page.getByLabel('Times to fire').fill('')
  await page.getByRole('button', { name: 'Add fault' }).click()
  await until(() => broker.faults.active.length === 1)
  t.match(broker.faults.active[0]!.spec, {
    kind: 'delay',
    api: 'Produce',
    ms: 500,
    clientId: 'shop',
  })
  await page.getByRole('button', { name: 'Stop all' }).click()
  await until(() => broker.faults.active.length === 0)

  const before = broker.clock.now()
  await page.getByRole('tab', { name: 'Time' }).click()
  await page.getByRole('button', { name: '+ 1h' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Advance the clock' }).click()
  await page.getByRole('dialog').waitFor({ state: 'hidden' })
  await page.getByRole('button', { name: '+ 1h' }).click()
  await until(() => broker.clock.now() === before + 2 * 3_600_000)

  await page.getByRole('tab', { name: 'Data' }).click()
  await page.getByRole('button', { name: 'Reset', exact: true }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Reset' }).click()
  await page.getByText('Reset complete.').waitFor()
  t.equal(await broker.topic('orders').count(), 0)
  await page.getByRole('button', { name: 'Undo the last reset' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Undo the last reset' }).click()
  await page.getByText('Reset undone.').waitFor()
  t.equal(await broker.topic('orders').count(), 1)
})
