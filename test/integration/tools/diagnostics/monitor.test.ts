import { type Consumer, Kafka } from 'kafkajs'
import { t } from '#tap'
import { systemClock } from '../../../../src/env/time/clock.ts'
import {
  gatherEvidence,
  MAX_GROUPS,
} from '../../../../src/tools/diagnostics/diagnosis/evidence/evidence.ts'
import { ProblemMonitor } from '../../../../src/tools/diagnostics/diagnosis/report/monitor.ts'
import type { TestParts } from '../../../../src/tools/embedded/embedded-kafka.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { startKafka } from '../../../support/client/kafka-fixture.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'
import { until } from '../../../support/until.ts'

t.test('the monitor reports a slow group but not a batch job, and stops when unused', async (t) => {
  const start = { offsets: { orders: 0 } }
  const groups = { closed: start, healthy: start, slow: start, batch: start }
  const { broker, kafka } = await startKafka(t, { seed: { topics: { orders: {} }, groups } })
  const join = async (groupId: string): Promise<Consumer> => {
    const consumer = new Kafka(broker.clients.kafkajs('app')).consumer({
      groupId,
      maxWaitTimeInMs: 50,
    })
    t.teardown(() => consumer.disconnect())
    await consumer.subscribe({ topic: 'orders' })
    await consumer.run({ autoCommit: false, eachMessage: async () => {} })
    return consumer
  }
  const commit = (consumer: Consumer, offset: number) =>
    consumer.commitOffsets([{ topic: 'orders', partition: 0, offset: String(offset) }])
  const [healthy, slow, batch] = await Promise.all([join('healthy'), join('slow'), join('batch')])
  const clock = new ManualClock()
  const monitor = new ProblemMonitor({
    clock,
    journal: () => [],
    source: () => ({ brokers: kafka.brokers, wallMs: clock.now() }),
  })
  const sampleAfter = async (ms: number): Promise<void> => {
    clock.advance(ms)
    await until(() => clock.pendingTimers > 0)
  }
  const problems = async () => (await monitor.observe()).diagnosis.problems
  await monitor.observe()
  for (let i = 1; i <= 4; i++) {
    await broker.topic('orders').produce(...Array.from({ length: 20 }, () => ({ value: 'x' })))
    await Promise.all([commit(healthy, 20 * i - 1), commit(slow, 5 * i)])
    await sampleAfter(30_000)
  }
  t.equal(monitor.lagOf('closed', 0).length, 1, 'only a diagnosis samples an empty group')
  assertMatch(t, await problems(), [
    {
      id: 'growing-lag:group:slow',
      cause: /^`orders-0` has 100 % of the lag, and is the only partition/,
      remedy: /add partitions and consumers/,
      findings: [
        { text: /^The lag has grown from 15 to 60 in 90 s.* the group committed 0.17 records/ },
      ],
    },
  ])
  t.strictSame(
    monitor.lagOf('slow', 0).map(({ lag }) => lag),
    [0, 15, 30, 45, 60],
  )
  await commit(healthy, 80)
  await Promise.all([commit(slow, 80), commit(batch, 80)])
  await sampleAfter(5000)
  t.strictSame(await problems(), [])
  clock.advance(600_000)
  await until(() => monitor.lagOf('slow', 0).length === 0)
  t.equal(clock.pendingTimers, 0)
})

t.test('live groups are checked first, and only they are sampled', async (t) => {
  const start = { offsets: { orders: 0 } }
  const names = Array.from({ length: MAX_GROUPS }, (_, i) => `empty-${i}`)
  const groups = Object.fromEntries([...names, 'left'].map((name) => [name, start]))
  const { broker, kafka } = await startKafka(t, { seed: { topics: { orders: {} }, groups } })
  for (const groupId of ['left', 'running']) {
    const consumer = new Kafka(broker.clients.kafkajs()).consumer({ groupId, maxWaitTimeInMs: 20 })
    t.teardown(() => consumer.disconnect())
    await consumer.subscribe({ topic: 'orders' })
    await consumer.run({ eachMessage: async () => {} })
    if (groupId === 'left') await consumer.disconnect()
  }
  await kafka.commitOffsets('manual', { orders: 0 })
  const { parts } = broker as unknown as { parts: TestParts }
  const source = { brokers: parts.usable, histories: parts.instruments.histories(), wallMs: 0 }
  const clock = new ManualClock()
  clock.monotonicMs = () => systemClock.monotonicMs()
  const checked = async (more: object): Promise<readonly string[]> => {
    const evidence = await gatherEvidence({ ...source, nowMs: clock.monotonicMs(), ...more })
    return evidence.groups.map(({ groupId }) => groupId).filter((id) => !names.includes(id))
  }
  const live = ['left', 'manual', 'running']
  t.strictSame(await checked({}), live)
  t.strictSame(await checked({ histories: [] }), ['running'], 'with only admin requests')

  const monitor = new ProblemMonitor({ clock, journal: () => [], source: () => source })
  monitor.keepAlive()
  clock.advance(5000)
  await until(() => clock.pendingTimers > 0)
  t.strictSame(
    [...names, ...live].filter((id) => monitor.lagOf(id, 0).length > 0),
    live,
  )
})
