// @timeout 3600

// The text and the severity of each finding, which the generated suites do not check.

import { type Test, t } from '#tap'
import { Admin } from '../../../src/tools/admin/admin.ts'
import { commitOffsets } from '../../../src/tools/cluster-client/group-offsets.ts'
import { ClientProcess } from './client-process.ts'
import { type Behaviour, ModelConsumer, Truth } from './model-consumer.ts'
import { PARTITIONS, World } from './world.ts'

const JAVA: Behaviour = {
  groupId: 'billing',
  clientId: 'billing',
  secondId: undefined,
  layout: 'java',
  protocol: 'classic',
  offsetReset: 'earliest',
  commits: 'positions',
  fetches: 'sessions',
  prefetches: false,
  handlerMs: 0,
  intervalMs: 500,
}
const STRICT = { failOnWarnings: true }

function scenario(name: string, run: (t: Test, world: World) => Promise<void>): void {
  t.test(name, async (t) => {
    await World.simulate(1, async (world) => {
      const topics = Object.entries(PARTITIONS).map(([topic, partitions]) => [
        topic,
        { partitions },
      ])
      await world.broker.seed({ topics: Object.fromEntries(topics) })
      await world.broker.beginTest(STRICT)
      await run(t, world)
    })
  })
}

function consume(world: World, changes: Partial<Behaviour> = {}, topics = ['payments']) {
  const behaviour = { ...JAVA, ...changes }
  const consumer = new ModelConsumer(world, behaviour.groupId, behaviour, topics, new Truth())
  void consumer.run()
  return consumer
}

scenario('a position that is kept across a reset fails a wait', async (t, world) => {
  const { broker } = world
  const consumer = consume(world, { protocol: 'assign' })
  await broker.topic('payments').produce('tea')
  await broker.waitForIdle({ groups: ['billing'] })
  consumer.process.stall(100)
  await broker.beginTest(STRICT)
  await broker.topic('payments').produce('cake')
  await t.rejects(broker.waitForIdle({ groups: ['billing'] }), /skipped payments-0@0.*keep-topics/)
})

for (const fetches of ['names', 'sessions'] as const) {
  scenario(`a member's position in a deleted topic fails a wait (${fetches})`, async (t, world) => {
    const { broker } = world
    const consumer = consume(world, { fetches })
    await broker.topic('payments').produce('tea')
    await broker.waitForIdle()
    consumer.process.stall(100)
    await new Admin(() => broker.parts.running).deleteTopics(['payments'])
    await (await broker.createTopic('payments')).produce('cake', 'soup')
    await t.rejects(broker.waitForIdle(), /skipped payments-0@0,.* kept its position/)
  })
}

for (const protocol of ['assign', 'classic'] as const) {
  scenario(`a seek into a batch is only a notice (${protocol})`, async (t, world) => {
    await world.broker.topic('payments').produce('tea', 'cake')
    consume(world, { protocol }).skipsNext = true
    await world.broker.waitForProcessed('billing')
    // Released Python kits fail on the words "which this test wrote".
    t.match(
      world.warnings.splice(0).join(),
      /skipped payments-0@0 of this test.*without having fetched/,
    )
    await world.broker.waitForProcessed('billing', { allowSkipped: true })
    t.strictSame(world.warnings, [])
  })
}

scenario('a start after all input is a warning after assign()', async (t, world) => {
  await world.broker.topic('payments').produce('tea')
  consume(world, { protocol: 'assign', offsetReset: 'latest' })
  await world.broker.waitForRequest('OffsetCommit', () => true)
  await t.rejects(world.broker.waitForProcessed('billing'), {
    name: 'TestWarningsError',
    message: /skipped payments-0@0 of this test.*without having fetched/,
  })
})

scenario('a position that is lost before the first commit is a notice', async (t, world) => {
  const consumer = consume(world, { offsetReset: 'latest', commits: 'manual', handlerMs: 1000 })
  await world.broker.waitForAssignment('billing')
  await world.broker.topic('payments').produce('tea')
  await world.sleep(50)
  consumer.kill()
  consume(world, { offsetReset: 'latest' })
  await world.broker.waitForProcessed('billing')
  t.match(world.warnings.join(), /may have skipped payments-0@0/)
})

scenario('groups with one client id cannot share a delivery', async (t, world) => {
  await world.broker.topic('payments').produce('tea')
  consume(world)
  consume(world, { groupId: 'audit', offsetReset: 'latest' })
  await world.broker.waitForIdle({ groups: ['audit', 'billing'] })
  t.match(world.warnings.join(), /One of the groups audit and billing skipped payments-0@0/)
})

scenario('a timeout names a shared client id first', async (t, world) => {
  await world.broker.topic('payments').produce('tea')
  await world.broker.beginTest({ reset: 'none' })
  consume(world)
  consume(world, { groupId: 'audit', offsetReset: 'latest', commits: 'manual' })
  const shared =
    /saw instead: consumers of payments that share the client id billing.*own client id/
  await t.rejects(world.broker.waitForIdle({ groups: ['audit', 'billing'] }), shared)
  await t.rejects(world.broker.waitForProcessed('audit'), shared)
})

/** Returns the process of a stalled consumer that a reset has removed, beside a healthy group. */
async function removedConsumer(world: World) {
  const { process } = consume(world)
  consume(world, { groupId: 'audit', clientId: 'audit' })
  await world.broker.waitForAssignment('billing')
  process.stall(600_000)
  await world.broker.beginTest(STRICT)
  await world.broker.topic('payments').produce('tea')
  return process
}

scenario('a removed member is awaited until it has closed all connections', async (t, world) => {
  const process = await removedConsumer(world)
  process.disconnect('Heartbeat')
  await world.broker.waitForIdle()
  t.match(world.warnings.splice(0).join(), /billing may not have processed payments/)
  process.exit()
  await world.broker.beginTest({ reset: 'keep-topics' })
  await world.broker.topic('payments').produce('cake')
  await world.broker.waitForIdle()
  t.strictSame(world.warnings, [])
})

for (const isReconnecting of [false, true]) {
  scenario(
    `a wait says that it has given up a member (reconnecting: ${isReconnecting})`,
    async (t, world) => {
      const process = await removedConsumer(world)
      if (isReconnecting) process.disconnect('Heartbeat')
      await world.broker.waitForIdle({ timeoutMs: 120_000 })
      t.match(world.warnings.join(), /billing may not have processed payments/)
    },
  )
}

scenario('a timeout names the partition that has the lag', async (t, world) => {
  consume(world, {}, ['orders'])
  consume(world, { commits: 'manual', handlerMs: 60_000 })
  await world.broker.topic('payments').produce('tea')
  await world.broker.waitForGroup('billing', { members: 2, state: 'Stable' })
  await t.rejects(
    world.broker.waitForProcessed('billing'),
    /payments-0 has no committed offset, lag 1/,
  )
})

scenario('a topic that is never committed does not delay the wait', async (t, world) => {
  await world.broker.topic('orders').produce('reference data')
  await world.broker.topic('payments').produce('tea')
  const { process } = consume(
    world,
    { protocol: 'assign', commits: 'manual', prefetches: true, handlerMs: 1000 },
    ['payments', 'orders'],
  )
  await world.broker.waitForCommit('billing', { topic: 'payments' })
  process.stall(600_000)
  const startMs = world.passedMs
  await world.broker.waitForProcessed('billing')
  t.equal(world.passedMs, startMs)
  t.match(world.warnings.join(), /may not have processed orders/)
})

/** Sets the offset with an admin client that has the consumer's client id. */
async function alterOffset(world: World, offset: number): Promise<void> {
  const admin = new ClientProcess(world, 'admin', { ...JAVA, layout: 'single' })
  const offsets = [{ topic: 'payments', partition: 0, offset }]
  await admin.findCoordinator('billing')
  await commitOffsets({ coordinator: () => admin }, { groupId: 'billing' }, offsets)
  admin.exit()
}

for (const fetches of ['names', 'sessions'] as const) {
  for (const [offset, expected] of [
    [2, /^$/],
    [3, /may not have processed payments-0/],
  ] as const) {
    scenario(
      `an admin client sets ${offset} beside an idle consumer (${fetches})`,
      async (t, world) => {
        const { broker } = world
        const consumer = consume(world, { protocol: 'assign', fetches })
        const values = ['tea', 'cake', 'soup']
        await broker.topic('payments').produce(...values)
        await broker.waitForProcessed('billing')
        consumer.process.stall(600_000)
        await broker.beginTest(STRICT)
        await broker.topic('payments').produce(...values.slice(0, offset))
        await alterOffset(world, offset)
        await broker.waitForProcessed('billing')
        t.match(world.warnings.join(), expected, 'only its old position is a notice')
      },
    )
  }
}

scenario('a rejoined member that commits before its fetch is no admin client', async (t, world) => {
  const { broker } = world
  const { process } = consume(world, { offsetReset: 'latest', intervalMs: 20 })
  // Its requests arrive while the broker delays the other member's OffsetFetch.
  consume(world, { groupId: 'audit', clientId: 'audit', intervalMs: 20 })
  await broker.waitForAssignment('billing')
  process.beforeRequest = async (api) => {
    if (api === 'Fetch') await process.sleep(100)
  }
  process.stall(500)
  await broker.beginTest(STRICT)
  await broker.topic('payments').produce('tea')
  await t.rejects(broker.waitForIdle(), /billing skipped payments-0@0/)
})
