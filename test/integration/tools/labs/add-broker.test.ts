import { t } from '#tap'
import { Stage } from '../../../../src/tools/labs/stage.ts'

t.test('added brokers take consecutive ids, hold replicas and survive a restart', async (t) => {
  const stage = await Stage.open()
  t.teardown(() => stage.close())
  const { cluster } = stage
  const added = await Promise.all([cluster.addBroker(), cluster.addBroker()])
  t.strictSame(
    added.map(({ nodeId }) => nodeId),
    [1, 2],
  )
  await cluster.createTopic('unused', { replicas: 1 })
  await t.resolves(cluster.waitForInSync('unused'), 'a partition without a log is in sync')
  await cluster.createTopic('orders', { partitions: 3, replicas: 3 })
  const shop = await stage.producer('shop', { topic: 'orders' })
  for (const partition of [0, 1, 2]) shop.add(null, 'tea', partition)
  await shop.flush()
  t.equal(cluster.journal.entries({ api: 'Produce', broker: 2 }).length, 1)
  await cluster.restart()
  await cluster.waitForInSync('orders')
  t.equal(await cluster.topic('orders').count(), 3)
  cluster.isolate(3000)
  await t.rejects(cluster.addBroker(), /Cannot add broker 3: the controller quorum is unavailable/)
  t.equal(cluster.brokers.length, 3)
})
