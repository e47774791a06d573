// Restored batches must not make the log take a new write for a duplicate, or for a gap.
import { type Test, t } from '#tap'
import { type RunningBroker, startBroker } from '../../../../../src/index.ts'
import { clientOf, producerOf } from '../../../../support/clients/kafkajs.ts'
import { freePort } from '../../../../support/ports.ts'

async function connect(t: Test, { bootstrapServers }: RunningBroker) {
  const producer = producerOf(clientOf(bootstrapServers), { idempotent: true })
  await producer.connect()
  t.teardown(() => producer.disconnect())
  return (value: string) => producer.send({ topic: 'orders', messages: [{ value }] })
}

async function start(t: Test, options = {}) {
  const broker = await startBroker({ seed: { topics: { orders: {} } }, ...options })
  t.teardown(() => broker.close())
  return broker
}

const stored = async (broker: RunningBroker) =>
  (await broker.topic('orders').records()).map(({ value }) => value)

t.test('an isolated broker stores the first write after a seeded transaction', async (t) => {
  const seed = { topics: { orders: { records: [{ value: 'paid', transaction: 'committed' }] } } }
  const broker = await start(t, { controlPort: 0, seed })
  const id = await Reflect.get(broker, 'isolated').start()
  const isolated = Reflect.get(broker, 'isolated').running.get(id)
  const send = await connect(t, isolated)
  await send('new')
  t.strictSame(await stored(isolated), ['paid', 'new'])
})

t.test('another broker stores the first write after a restore', async (t) => {
  const [first, second] = [await start(t), await start(t)]
  await (await connect(t, first))('old')
  await second.restore(await first.snapshot())
  await (await connect(t, second))('new')
  t.strictSame(await stored(second), ['old', 'new'])
})

t.test('a producer continues when its own earlier batches are restored', async (t) => {
  const broker = await start(t)
  const send = await connect(t, broker)
  await send('fixture')
  await broker.seed({})
  const snapshot = await broker.snapshot()
  const operations = {
    reset: () => broker.reset(),
    keepTopics: () => broker.reset({ keepTopics: true }),
    restore: () => broker.restore(snapshot),
  }
  for (const [name, operation] of Object.entries(operations)) {
    await send('removed')
    await operation()
    await send(name)
    t.strictSame(await stored(broker), ['fixture', name])
  }
})

t.test('a producer that outlives its broker does not share its id with a new one', async (t) => {
  const port = await freePort()
  const first = await start(t, { port })
  const sendOld = await connect(t, first)
  await sendOld('before')
  await first.close()
  const second = await start(t, { port })
  const sendNew = await connect(t, second)
  for (const value of ['new 0', 'new 1']) await sendNew(value)
  await sendOld('old')
  t.strictSame(await stored(second), ['new 0', 'new 1', 'old'])
})
