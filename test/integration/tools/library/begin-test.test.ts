import { t } from '#tap'
import { assertMatch, containing } from '../../../support/assert-match.ts'
import { Fixture } from '../../../support/broker-fixture.ts'
import { until } from '../../../support/until.ts'

const seed = { topics: { orders: {} } }
const NOW = { timeoutMs: 0 }

t.test('a suspicious call throws, and names the nearest match', async (t) => {
  const fixture = await Fixture.start(t, {
    seed: { ...seed, groups: { billing: { offsets: { orders: 0 } } } },
  })
  const { broker } = fixture
  await fixture.initTransactions('payments')
  const orders = broker.topic('orders')
  const { faults, journal } = broker
  const remedy = '. If no client creates it in this test, add it to the seed'
  const odrers = `Topic odrers does not exist (did you mean orders?)${remedy}`
  await broker.seed({ topics: { 'shop.t': {}, 'shop.refunds': {} } })
  const biling = 'Group biling does not exist (did you mean billing?)'
  const calls: readonly (readonly [string | RegExp, () => unknown])[] = [
    [odrers, () => broker.topic('odrers').count()],
    [odrers, () => broker.topic('odrers').records()],
    [odrers, () => broker.group('billing').lag('odrers')],
    [odrers, () => faults.redeliver('billing', { topic: 'odrers' })],
    [`Topic invoices does not exist${remedy}`, () => broker.topic('invoices').count()],
    [`Topic shop.dlq does not exist${remedy}`, () => broker.topic('shop.dlq').records()],
    [/did you mean shop.refunds/, () => broker.topic('shop.refnuds').records()],
    [/did you mean shop.refunds/, () => broker.topic('shop-refunds').records()],
    ['Partition orders-1 does not exist', () => orders.records({ partition: 1 })],
    [biling, () => broker.group('biling').lag()],
    [biling, () => broker.group('biling').offsets()],
    [biling, () => faults.evict('biling')],
    ['Group workers does not exist', () => broker.shareGroup('workers').records()],
    ['No member of group billing matches the eviction', () => faults.evict('billing')],
    [
      'Transactional id paymnets does not exist (did you mean payments?)',
      () => faults.fenceProducer('paymnets'),
    ],
    [/isolation must be one of/, () => orders.count({ isolation: 'uncommitted' as never })],
    [/unknown option key/, () => orders.records({ key: 'zzz' } as never)],
    [/unknown option timeout/, () => broker.waitForMessages('orders', 0, { timeout: 1 } as never)],
    [/unknown option client/, () => journal.entries({ client: 'shop' } as never)],
    [/must be an object, got Produse$/, () => journal.entries('Produse' as never)],
    [/Produse \(did you mean Produce\?\)$/, () => journal.entries({ api: 'Produse' as never })],
    [
      'Unknown error INVALID_RECORDS (did you mean INVALID_RECORD?)',
      () => journal.entries({ error: 'INVALID_RECORDS' as never }),
    ],
    [/not exist \(did you mean orders\?\)/, () => broker.waitForMessages('odrers', 1, NOW)],
    [/not exist \(did you mean billing\?\)/, () => broker.waitForProcessed('biling', NOW)],
  ]
  for (const hasScope of [false, true]) {
    await using _ = hasScope ? await broker.beginTest({ reset: 'none' }) : undefined
    for (const [message, call] of calls) {
      const error = await (async () => call())().catch((cause) => cause)
      assertMatch(t, error, { message })
    }
    t.equal(await orders.count(), 0, 'an empty topic')
    t.equal(await broker.group('billing').lag(), 0)
    await t.resolves(faults.fenceProducer('payments'))
  }
})

t.test('a stop, a quota and an advertised address end with their test', async (t) => {
  const fixture = await Fixture.start(t)
  const { broker } = fixture
  const { bootstrapServers } = broker
  const setQuota = (key: string, value: number) => {
    const entity = [{ entityType: 'client-id', entityName: 'shop' }]
    const entries = [{ entity, ops: [{ key, value, remove: false }] }]
    return fixture.client().request('AlterClientQuotas', 1, { entries, validateOnly: false })
  }
  await setQuota('producer_byte_rate', 1000)
  const scope = await broker.beginTest()
  await setQuota('producer_byte_rate', 1)
  await setQuota('consumer_byte_rate', 1)
  broker.advertise('localhost:1')
  await broker.faults.down()
  await broker.stop()
  t.match(await broker.report(), containing(`Broker ${broker.nodeId} is stopped`))
  await scope.end()

  t.equal(broker.bootstrapServers, bootstrapServers)
  const { entries } = await fixture
    .client()
    .request('DescribeClientQuotas', 1, { components: [], strict: false })
  t.same(entries[0].values, [{ key: 'producer_byte_rate', value: 1000 }])
})

t.test('a virtual clock that trails the system time accepts current timestamps', async (t) => {
  const config = { 'log.message.timestamp.after.max.ms': '1' }
  const fixture = await Fixture.start(t, { clock: 'virtual', config, seed })
  const { broker } = fixture
  await until(() => Date.now() > broker.clock.now() + 1, 'the clock to fall behind')
  await broker.reset()
  const orders = broker.topic('orders')
  await fixture.client().produce({ orders: [0] })
  await orders.produce({ timestamp: new Date() })
  t.equal(await orders.count(), 2)
  await t.rejects(
    orders.produce({ timestamp: Date.now() + 3_600_000 }),
    /message.timestamp.after.max.ms/,
  )
})

t.test('keys, Protobuf messages, waits and share groups use schemas', async (t) => {
  const schema = 'syntax = "proto3"; message A {} message B { repeated int32 records = 1; }'
  const { broker } = await Fixture.start(t, {
    seed: {
      schemas: {
        'orders-key': { versions: [{ schema: '"string"' }] },
        events: { versions: [{ schemaType: 'PROTOBUF', schema }] },
      },
      topics: { orders: { keySchema: 'orders-key' } },
      shareGroups: { workers: { offsets: { orders: 0 } } },
    },
  })
  await broker.reset()
  const record = { key: 'a', value: { records: [1, 2] } }
  await broker.topic('orders', { valueSchema: { subject: 'events', message: 'B' } }).produce(record)
  for (const [found] of [
    await broker.waitForMessages('orders'),
    await broker.waitForShareRecords('workers'),
  ]) {
    t.strictSame({ key: found?.decodedKey, value: found?.decodedValue }, record)
  }
})

t.test('overlapping scopes fail only if a reset deletes data', async (t) => {
  const { broker } = await Fixture.start(t, { seed })
  const overlap = async (write: () => Promise<unknown>, reset?: 'keep-topics' | 'none') => {
    const first = await broker.beginTest()
    await write()
    await using _ = await broker.beginTest({ reset })
    await first.end()
  }
  const produce = () => broker.topic('orders').produce('a')
  await t.rejects(overlap(produce), /deleted the records in orders .* its own broker/)
  await t.rejects(overlap(produce, 'keep-topics'), /deleted the records in orders/)
  await t.rejects(
    overlap(() => broker.createTopic('payments')),
    /deleted topic payments/,
  )
  await t.rejects(
    overlap(() => broker.group('billing').commit({ orders: 0 })),
    /deleted group billing/,
  )
  await t.resolves(overlap(produce, 'none'))
  await t.resolves(overlap(async () => {}))

  const beginning = broker.beginTest()
  await t.rejects(broker.beginTest(), /reset it at the same time.* its own broker/)
  const outer = await beginning
  await produce()
  await (await broker.beginTest()).end()
  await t.resolves(outer.end(), 'nested')
})

t.test('names protect the data of a concurrent test', async (t) => {
  const { broker } = await Fixture.start(t, { seed })
  await using _ = await broker.beginTest({ name: 'a' })
  const other = await broker.beginTest({ name: 'b' })
  t.match(await broker.report(), /a and b ran at the same time/)
  await broker.topic('orders').produce('a')
  await other.end()
  await t.rejects(broker.beginTest({ name: 'ab' }), /before ab would delete .* while a is running/)
  await broker.seed({ topics: { payments: {} } })
  t.equal(await broker.topic('orders').count(), 1)
  await t.resolves((await broker.beginTest({ name: 'a/b' })).end())
})
