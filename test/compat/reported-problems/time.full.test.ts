import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { assertMatch } from '../../support/assert-match.ts'
import { errorOf } from '../../support/clients/kafkajs.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { ClientFixture, send } from './clients.ts'

const VIRTUAL = { clock: 'virtual' } as const

t.test('sessions expire only in real time', async (t) => {
  const fixture = await ClientFixture.start(t, VIRTUAL)
  const { broker } = fixture
  const collector = await fixture.consume('orders', { kafka: fixture.kafka({ clientId: 'lost' }) })
  await broker.waitForAssignment('billing')

  await t.test('advancing the clock expires a silent member immediately', async () => {
    const silence = broker.faults.blackhole('lost')
    // Wait until the fault takes effect, so that no heartbeat is in flight.
    await silence.waitForHits()
    await broker.clock.advance('29s')
    await broker.waitForGroup('billing', { members: 1 })
    await broker.clock.advance('45s')
    await broker.waitForGroup('billing', { members: 0, state: 'Empty' })
    await silence.stop()
  })

  await t.test('the member rejoins', async () => {
    await broker.waitForAssignment('billing', { clientId: 'lost' })
    await send(await fixture.producer(), 'orders', 'a')
    await collector.until('a')
  })
})

t.test('retention and segment rolls happen only in real time', async (t) => {
  const directory = temporaryDirectory(t)
  const fixture = await ClientFixture.start(t, { ...VIRTUAL, directory })
  const { broker } = fixture
  const admin = await fixture.admin()
  const producer = await fixture.producer()
  const create = (topic: string, configs: Record<string, string>) =>
    admin.createTopics({
      topics: [
        {
          topic,
          configEntries: Object.entries(configs).map(([name, value]) => ({ name, value })),
        },
      ],
    })

  await t.test('records older than retention.ms are deleted', async (t) => {
    await create('hourly', { 'retention.ms': '3600000' })
    await send(producer, 'hourly', 'old')
    await broker.clock.advance('50m')
    t.equal(await broker.topic('hourly').count(), 1)
    await broker.clock.advance('30m')
    t.equal(await broker.topic('hourly').count(), 0)
    assertMatch(t, broker.topic('hourly').partitions(), [{ logStartOffset: 1, logEndOffset: 1 }])
  })

  await t.test('a segment rolls after segment.ms', async (t) => {
    await create('daily', { 'segment.ms': '86400000' })
    const segments = () => readdirSync(join(directory, 'daily-0')).filter((f) => /\.log$/.test(f))
    const at = async (value: string) => {
      const timestamp = String(broker.clock.now())
      await producer.send({ topic: 'daily', messages: [{ value, timestamp }] })
    }
    await at('Monday')
    await broker.clock.advance('20h')
    await at('still Monday')
    t.equal(segments().length, 1)
    await broker.clock.advance('8h')
    await at('Tuesday')
    t.equal(segments().length, 2)
  })
})

t.test('transactions time out only in real time', async (t) => {
  const fixture = await ClientFixture.start(t, VIRTUAL)
  const { broker } = fixture
  const options = { transactionalId: 'payments', maxInFlightRequests: 1, idempotent: true }
  const producer = await fixture.producer(fixture.kafka(), options)
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'payments', messages: [{ value: 'a' }] })
  assertMatch(t, await broker.transactions(), [{ state: 'Ongoing' }])
  await broker.clock.advance('90s')
  await until(async () => {
    const [{ state } = { state: '' }] = await broker.transactions()
    return state === 'CompleteAbort'
  }, 'the transaction to be aborted')
  const { type } = await errorOf(transaction.commit())
  t.match(String(type), /INVALID_PRODUCER_EPOCH|PRODUCER_FENCED|INVALID_TXN_STATE/)
  t.equal(await broker.topic('payments').count(), 0)
})
