import { type Consumer, Kafka } from 'kafkajs'
import t from 'tap'
import type { ConsoleContext } from '../../../../src/console/context.js'
import { ProblemMonitor } from '../../../../src/console/problems/monitor.js'
import type { TestParts } from '../../../../src/harness/api/test-brokers.js'
import { Recording } from '../../../../src/traffic/capture/recording.js'
import { assertMatch } from '../../../support/assert-match.js'
import { startKafka } from '../../../support/client/kafka-fixture.js'
import { ManualClock } from '../../../support/storage/storage-fixture.js'
import { until } from '../../../support/until.js'

t.test('the monitor reports a stalled and a slow group, and stops when it is unused', async (t) => {
  const start = { offsets: { orders: 0 } }
  const groups = { closed: start, healthy: start, slow: start, stalled: start }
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
  const [healthy, slow, stalled] = await Promise.all([
    join('healthy'),
    join('slow'),
    join('stalled'),
  ])
  const clock = new ManualClock()
  const recording = new Recording(() => [], clock)
  const context: Partial<ConsoleContext> = {
    brokers: () => kafka.brokers,
    recording,
    nowMs: () => clock.now(),
  }
  const monitor = new ProblemMonitor(context as ConsoleContext)
  const sampleAfter = async (ms: number): Promise<void> => {
    const { latest } = monitor
    clock.advance(ms)
    await until(() => monitor.latest !== latest)
  }
  await monitor.keepAlive()
  for (let i = 1; i <= 4; i++) {
    await broker.topic('orders').produce(...Array.from({ length: 20 }, () => ({ value: 'x' })))
    await Promise.all([commit(healthy, 20 * i - 1), commit(slow, 5 * i)])
    await sampleAfter(30_000)
  }
  assertMatch(t, monitor.latest.findings, [
    { groupId: 'slow', finding: { text: /^The lag has grown from 15 to 60 in 90 s/ } },
    {
      groupId: 'stalled',
      finding: { rule: 'no-progress', record: { topic: 'orders', offset: 0 } },
    },
  ])
  t.strictSame(
    monitor.lagOf('slow', 0).map(({ lag }) => lag),
    [0, 15, 30, 45, 60],
  )
  await commit(healthy, 80)
  await sampleAfter(75_000)
  t.equal(monitor.findingsOf('slow')[0]!.rule, 'growing-lag', 'a long batch is not a stall')
  await sampleAfter(75_000)
  t.equal(monitor.findingsOf('slow')[0]!.rule, 'no-progress')
  await Promise.all([commit(slow, 80), commit(stalled, 80)])
  await sampleAfter(5000)
  t.strictSame(monitor.latest.findings, [])
  await sampleAfter(600_000)
  t.equal(clock.pendingTimers, 0)
})

t.test('a stall mentions a pause only if the partition is not fetched', async (t) => {
  const topics = { orders: { records: [{ value: 'a' }] }, refunds: {} }
  const groups = { billing: { offsets: { orders: 0 } } }
  const { broker } = await startKafka(t, { profile: 'fast', seed: { topics, groups } })
  const { parts } = broker as unknown as { parts: TestParts }
  const { recording } = parts.instruments
  recording.begin()
  const consumer = new Kafka(broker.clients.kafkajs()).consumer({ groupId: 'billing' })
  t.teardown(() => consumer.disconnect())
  await consumer.subscribe({ topics: Object.keys(topics) })
  await consumer.run({ autoCommit: false, eachMessage: async () => {} })
  await broker.waitForAssignment('billing')

  const clock = new ManualClock()
  const monitor = new ProblemMonitor({
    // As in the console, the monitor's own fetches bypass the capture.
    brokers: () => parts.usable,
    recording: { ...recording, clock },
    nowMs: () => clock.now(),
  } as unknown as ConsoleContext)
  const findingAfter = async (ms: number) => {
    const { latest } = monitor
    clock.advance(ms)
    await until(() => monitor.latest !== latest)
    return monitor.findingsOf('billing')[0]?.text
  }
  await monitor.keepAlive()
  t.match(await findingAfter(150_000), /no progress .* `orders-0` \(offset 0, lag 1\)\.$/)

  consumer.pause([{ topic: 'orders' }])
  let fetches = 0
  consumer.on(consumer.events.FETCH, () => fetches++)
  // The first one may have started before the pause.
  await until(() => fetches >= 2)
  t.match(await findingAfter(5000), /includes `orders-0`, so the consumer may have paused it/)
})
