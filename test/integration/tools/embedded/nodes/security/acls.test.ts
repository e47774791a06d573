import { Kafka } from 'kafkajs'
import { t } from '#tap'
import { startBroker } from '../../../../../../src/index.ts'

const ANONYMOUS = 'ANONYMOUS'

t.test('denies what is not allowed, but not internal requests', async (t) => {
  const broker = await startBroker({
    acls: [{ user: ANONYMOUS, allow: ['write', 'describe'], topic: 'orders' }],
    seed: { topics: { orders: {}, secrets: { records: [{ value: 'hush' }] } } },
  })
  t.teardown(() => broker.close())
  const kafka = new Kafka({ ...broker.clients.kafkajs(), retry: { retries: 0 } })
  const producer = kafka.producer()
  await producer.connect()
  t.teardown(() => producer.disconnect())
  const send = (topic: string) => producer.send({ topic, messages: [{ value: 'a' }] })
  const denied = { message: /Not authorized to access topics/ }
  await send('orders')
  await t.rejects(send('secrets'), denied)

  await broker.acls.add({ user: ANONYMOUS, allow: 'write', topic: { prefix: 'sec' } })
  await send('secrets')
  await broker.topic('secrets').produce('by the broker')
  t.equal(await broker.topic('secrets').count(), 3)
  await broker.acls.remove({ topic: 'orders' })
  await t.rejects(send('orders'), denied)

  await broker.reset()
  await send('orders')
  t.strictSame(
    broker.acls.list().map(({ operation }) => operation),
    ['WRITE', 'DESCRIBE'],
  )
})

t.test('without acls, every client has full access', async (t) => {
  const broker = await startBroker()
  t.teardown(() => broker.close())
  t.strictSame(broker.acls.list(), [])
  await t.rejects(broker.acls.add({ user: 'alice', allow: 'all' }), {
    message: 'Authorization is disabled: start the broker with the acls option, which may be []',
  })
})
