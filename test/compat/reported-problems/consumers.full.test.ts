import { t } from '#tap'
import { assertMatch } from '../../support/assert-match.ts'
import { ClientFixture, send } from './clients.ts'

const longestJoinMs = ({ broker }: ClientFixture): number =>
  Math.max(...broker.journal.entries({ api: 'JoinGroup' }).map(({ durationMs }) => durationMs!))

/** Node.js timers can fire 1 ms early. */
const ROUNDING_MS = 2

t.test('the first message after a subscription is lost', async (t) => {
  await t.test('the symptom can be reproduced', async (t) => {
    // During the initial rebalance delay, the consumer has no position. It then starts at the log
    // end, after the records sent in the meantime.
    const fixture = await ClientFixture.start(t, { profile: 'kafka' })
    const { broker } = fixture
    const producer = await fixture.producer()
    await send(producer, 'orders', 'before')
    const collector = fixture.consume('orders')
    await broker.waitForGroup('billing', { state: 'PreparingRebalance' })
    await send(producer, 'orders', 'lost')
    await broker.waitForAssignment('billing')
    await send(producer, 'orders', 'seen')
    await (await collector).until('seen')
    t.strictSame((await collector).received, ['seen'])
  })

  await t.test('waiting for the assignment prevents the loss', async (t) => {
    const fixture = await ClientFixture.start(t)
    const producer = await fixture.producer()
    for (let n = 0; n < 10; n++) {
      const [topic, groupId] = [`orders-${n}`, `billing-${n}`]
      await send(producer, topic, 'before')
      const collector = fixture.consume(topic, { groupId })
      await fixture.broker.waitForAssignment(groupId)
      await send(producer, topic, 'first')
      await (await collector).until('first')
      t.strictSame((await collector).received, ['first'])
    }
  })

  await t.test('waiting for the assignment also works when ListOffsets is slow', async (t) => {
    const fixture = await ClientFixture.start(t)
    const producer = await fixture.producer()
    await send(producer, 'orders', 'before')
    // The consumer joins long before it has a position.
    fixture.broker.faults.delay('ListOffsets', 500)
    const collector = fixture.consume('orders')
    await fixture.broker.waitForAssignment('billing')
    await send(producer, 'orders', 'first')
    await (await collector).until('first')
    t.strictSame((await collector).received, ['first'])
  })
})

t.test('the first member of a group waits 3 s for others', async (t) => {
  await t.test('the symptom can be reproduced', async (t) => {
    const fixture = await ClientFixture.start(t, { profile: 'kafka' })
    await fixture.consume('orders')
    const durationMs = longestJoinMs(fixture)
    t.ok(durationMs >= 3000 - ROUNDING_MS, `${durationMs} ms`)
  })

  await t.test('samsa does not delay the first rebalance', async (t) => {
    const fixture = await ClientFixture.start(t)
    await fixture.consume('orders')
    await fixture.broker.waitForGroup('billing', { state: 'Stable', members: 1 })
    const durationMs = longestJoinMs(fixture)
    t.ok(durationMs < 3000, `${durationMs} ms`)
  })
})

t.test('a test sees data from the previous test', async (t) => {
  const fixture = await ClientFixture.start(t)
  const { broker } = fixture
  const producer = await fixture.producer()
  const collector = await fixture.consume('orders', { fromBeginning: true })

  await t.test('the symptom can be reproduced', async (t) => {
    await send(producer, 'orders', 'one')
    await collector.until('one')
    collector.received = []
    await collector.consumer.stop()
    await send(producer, 'orders', 'left over')
    await collector.run()
    await send(producer, 'orders', 'two')
    await collector.until('two')
    t.strictSame(collector.received, ['left over', 'two'])
  })

  for (const name of ['first', 'second', 'third']) {
    await t.test(
      `reset() clears the data while clients stay connected: ${name} test`,
      async (t) => {
        await broker.reset()
        collector.received = []
        await send(producer, 'orders', `${name} a`, `${name} b`)
        await collector.until(`${name} b`)
        t.strictSame(collector.received, [`${name} a`, `${name} b`])
        t.equal(await broker.topic('orders').count(), 2)
      },
    )
  }
})

t.test('a broker cannot be restarted while a consumer runs', async (t) => {
  const fixture = await ClientFixture.start(t)
  const { broker } = fixture
  const [producer, collector] = [await fixture.producer(), await fixture.consume('orders')]
  await broker.waitForAssignment('billing')
  const { bootstrapServers } = broker
  await send(producer, 'orders', 'before')
  await collector.until('before')

  await t.test('restart() keeps port and data', async (t) => {
    await broker.restart()
    t.equal(broker.bootstrapServers, bootstrapServers)
    await send(producer, 'orders', 'after')
    await collector.until('after')
    assertMatch(t, await broker.topic('orders').records(), [
      { value: 'before' },
      { value: 'after' },
    ])
  })

  await t.test('down() refuses connections until the broker is up again', async (t) => {
    const down = await broker.faults.down()
    const sent = send(producer, 'orders', 'late')
    await down.stop()
    await sent
    await collector.until('late')
    t.strictSame([...new Set(collector.received)], ['before', 'after', 'late'])
  })
})
