import { type ConsumerConfig, Kafka, logLevel } from 'kafkajs'
import { type Test, t } from '#tap'
import { type BrokerOptions, startBroker } from '../../../../src/index.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { ZERO_UUID } from '../../../../src/protocol/codec/field.ts'
import { encodeVersioned } from '../../../../src/protocol/consumer-protocol.ts'
import { ConsumerProtocolSubscription } from '../../../../src/protocol/schema/consumer-protocol.ts'
import type { ClientsOverview } from '../../../../src/tools/console/clients/clients.ts'
import { DEFAULT_TRACKING } from '../../../../src/tools/diagnostics/history/fetch-tracker.ts'
import type { TestParts } from '../../../../src/tools/embedded/embedded-kafka.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { producerOf } from '../../../support/clients/kafkajs.ts'
import { commandLine } from '../../../support/command-line.ts'
import { diagnoseLater } from '../../../support/problems.ts'
import { type FetchPartition, fetchBody } from '../../../support/requests/fetch-requests.ts'
import { joinBody } from '../../../support/requests/group-requests.ts'
import { until } from '../../../support/until.ts'
import { WireClient } from '../../../support/wire-client.ts'

const messages = [{ value: 'a' }, { value: 'b' }, { value: 'c' }]
const topics = {
  orders: { records: messages },
  ordres: {},
  wide: { partitions: 2, records: [{ value: 'a', partition: 1 }] },
  small: { configs: { 'max.message.bytes': '100' } },
}
/** A busy machine can add a pause to any sentence. */
const PAUSE = /; it (has not fetched for|stopped fetching) [^;]*/

async function setUp(t: Test, options: BrokerOptions = {}) {
  const broker = await startBroker({ seed: { topics }, ...options })
  t.teardown(() => broker.close())
  const kafka = (clientId: string): Kafka =>
    new Kafka({ ...broker.clients.kafkajs(clientId), logLevel: logLevel.NOTHING })
  const consume = async (
    clientId: string,
    topic: string | RegExp,
    fromBeginning = false,
    config: Partial<ConsumerConfig> = {},
  ) => {
    const quick = { maxWaitTimeInMs: 20, heartbeatInterval: 20 }
    const consumer = kafka(clientId).consumer({ groupId: 'g', ...quick, ...config })
    t.teardown(() => consumer.disconnect())
    await consumer.subscribe({ topic, fromBeginning })
    await consumer.run({ eachMessage: async () => {} })
    return consumer
  }
  const connect = (clientId: string) => {
    const wire = WireClient.to(broker.bootstrapServers)
    t.teardown(() => wire.close())
    const send = (apiKey: ApiKey, version: number, body: object) =>
      wire.send(apiKey, version, body, { clientId })
    const fetch = (topic: string, partition: FetchPartition = {}, more = {}) =>
      send(ApiKey.Fetch, 11, fetchBody(11, { topic }, [partition], more))
    const listOffset = (name: string, timestamp: bigint) =>
      send(ApiKey.ListOffsets, 2, {
        replicaId: -1,
        topics: [{ name, partitions: [{ partitionIndex: 0, timestamp }] }],
      })
    return { send, fetch, listOffset, close: () => wire.close() }
  }
  /** Waits for a sentence about a client id. */
  const says = async (clientId: string, expected: string | RegExp): Promise<void> => {
    let texts: string[] = []
    const isFound = async (): Promise<boolean> => {
      const { activity } = await diagnoseLater(broker)
      texts = activity
        .filter(({ client }) => client === clientId)
        .map(({ text }) => text.replace(PAUSE, ''))
      return texts.some((text) =>
        typeof expected === 'string' ? text === expected : expected.test(text),
      )
    }
    t.ok(await until(isFound, '', 15_000).catch(() => false), String(expected), { texts })
  }
  const notes = async (rule: string) =>
    (await diagnoseLater(broker)).notes.filter((note) => note.rule === rule)
  const hints = async (): Promise<string> =>
    (await diagnoseLater(broker)).hints.map(({ text }) => text).join('\n')
  return { broker, kafka, consume, connect, says, notes, hints }
}

t.test(
  'a start at the end remains a note after a commit and a restart, until a reset',
  async (t) => {
    const { broker, kafka, consume, says, notes, hints } = await setUp(t)
    const first = await consume('app', 'orders')
    const start =
      'received 0 records from orders: it started at the end, after 3 records (its group had no committed offset)'
    await says('app', start)
    await first.commitOffsets([{ topic: 'orders', partition: 0, offset: '3' }])
    await first.disconnect()
    const second = await consume('app', 'orders', true)
    await says(
      'app',
      "received 0 records from orders: it resumed at its group's committed offset 3, at the end of the log",
    )
    t.match(
      await hints(),
      /overrides `fromBeginning: true`.*groups reset g --topic orders --to earliest.*processed records again/,
    )
    await second.disconnect()
    await says('app', `${start}; it committed offset 3`)
    t.ok((await broker.report()).includes(`app (kafkajs) ${start}`))
    assertMatch(t, await notes('started-at-end'), [
      {
        name: 'g',
        remedy:
          /fromBeginning: true.*`samsa groups reset g --topic orders --partition 0 --to earliest/,
      },
    ])
    const admin = kafka('admin').admin()
    t.teardown(() => admin.disconnect())
    await broker.group('g').commit({ orders: { 0: 0 } })
    t.strictSame(await notes('started-at-end'), [])
    await consume('app', 'orders')
    await says(
      'app',
      'received 3 records from orders: it started at the beginning; it committed offset 3',
    )
    t.strictSame(await notes('started-at-end'), [])
    t.notMatch(await hints(), /overrides/)
    await admin.listGroups()
    await says('admin', 'sent ListGroups, and neither produced nor fetched')
  },
)

t.test('a consumer without a group has its own note, sentence and row', async (t) => {
  const { broker, consume, connect, says, notes } = await setUp(t, { controlPort: 0 })
  await consume('kafkajs', 'wide', true)
  const reader = connect('kafkajs')
  await reader.listOffset('orders', -1n)
  await reader.fetch('orders', { fetchOffset: 3 })
  await says('kafkajs', 'received 0 records from orders: it started at the end, after 3 records')
  await says('kafkajs', /^received 1 record from wide.*committed/)
  assertMatch(t, await notes('started-at-end'), [{ id: 'started-at-end:client:kafkajs' }])
  const response = await fetch(`${broker.controlUrl}/console/api/clients`)
  const { clients } = (await response.json()) as ClientsOverview
  assertMatch(
    t,
    clients.filter(({ sentences }) => sentences.length > 0),
    [
      { label: 'in g', hasNote: false, sentences: [{ text: /^received 1 record from wide/ }] },
      {
        label: 'without a group',
        hasNote: true,
        sentences: [{ text: /^received 0 records from orders/ }],
      },
    ],
  )
  reader.close()
  await broker.topic('orders').produce(...messages)
  await says('kafkajs', /after 3 records; 3 records were written after its last completed fetch$/)
})

t.test('a sentence names the zero topic id', async (t) => {
  const { connect, says } = await setUp(t)
  await connect('zero').send(ApiKey.Fetch, 16, fetchBody(16, { topicId: ZERO_UUID }, [{}]))
  await says('zero', /^received 0 records from A{22}: /)
})

t.test('a sentence shows a wrong topic, partition or offset', async (t) => {
  const { connect, says, hints } = await setUp(t)
  await connect('typo').fetch('ordres')
  await says(
    'typo',
    'received 0 records from ordres: the topic has no records (the similar topic orders has records)',
  )
  t.match(await hints(), /^No client has sent a Produce.*\n.*has fetched: orders and wide\.$/)
  await connect('first').fetch('wide')
  await says(
    'first',
    'received 0 records from wide: its partition held no records; it fetched only wide-0, and wide-1 has records',
  )
  await connect('absent').fetch('wide', { partition: 2 })
  await says('absent', /it fetched wide-2, but the topic has 2 partitions; Fetch for wide failed/)
  await connect('beyond').fetch('orders', { fetchOffset: 9 })
  await says(
    'beyond',
    'received 0 records from orders: its offset 9 was out of range in orders-0 (log start 0, end 3)',
  )
  const seeker = connect('seeker')
  await seeker.fetch('orders', { fetchOffset: 1 })
  await says('seeker', 'received 2 records from orders: it started at offset 1')
  await seeker.fetch('orders', { fetchOffset: 1 })
  await says(
    'seeker',
    /^received 4 records.*returned 1 time to offset 1 of orders-0, so the count includes repeats$/,
  )
})

t.test('a sentence shows deleted records, and a consumer that has stopped fetching', async (t) => {
  const { broker, connect, says } = await setUp(t)
  const partitions = [{ partitionIndex: 0, offset: 3 }]
  await connect('admin').send(ApiKey.DeleteRecords, 1, {
    topics: [{ name: 'orders', partitions }],
    timeoutMs: 9000,
  })
  const reader = connect('reader')
  await reader.listOffset('orders', -2n)
  await reader.fetch('orders', { fetchOffset: 3 })
  await says('reader', /at the beginning \(offset 3\); all records were deleted, by retention/)
  await broker.topic('orders').produce(...messages)
  const { activity } = await diagnoseLater(broker, 60_000)
  t.match(
    activity[0]!.text,
    /it has not fetched for [\d.]+ s; the log has 3 records after its position$/,
  )
})

t.test('a sentence shows why a member has no partition', async (t) => {
  const { consume, says, hints } = await setUp(t)
  await consume('pattern', /^absent/, true, { groupId: 'other' })
  await says(
    'pattern',
    /^received 0 records: it subscribed to no topics, as with a pattern that matches none/,
  )
  t.match(await hints(), /^Existing topics: orders, ordres, small and wide\./)
  await consume('a', 'orders', true)
  await consume('b', 'orders', true)
  await says(
    'b',
    'received 0 records: it subscribed to orders, and was assigned no partition; the only partition went to 1 other member of its group: a',
  )
})

t.test('a sentence does not rewrite what happened earlier', async (t) => {
  const { connect, says } = await setUp(t)
  const shop = connect('shop')
  await shop.send(ApiKey.Metadata, 4, { topics: [{ name: 'small' }] })
  await connect('admin').send(ApiKey.DeleteTopics, 4, { topicNames: ['small'], timeoutMs: 9000 })
  await says('shop', /^requested metadata for the deleted topic "small"/)
  const member = connect('member')
  await member.send(ApiKey.ConsumerGroupHeartbeat, 1, {
    groupId: 'g',
    memberId: 'a',
    memberEpoch: 3,
  })
  await says('member', /^sent heartbeats of a member that had joined earlier/)
})

t.test('clients that stop before they produce or fetch get the usual causes', async (t) => {
  const { broker, connect, says, hints } = await setUp(t)
  t.match(await hints(), /^No client has sent a request.*--docker-port/)
  const shop = connect('shop')
  await shop.send(ApiKey.Metadata, 4, { topics: [{ name: 'orders' }] })
  shop.close()
  await says(
    'shop',
    'requested metadata for orders (1 partition), and disconnected without producing or fetching',
  )
  t.match(await hints(), /^Usual causes.*flush\(\).*--docker-port/)
  const hasty = connect('hasty')
  await hasty.send(ApiKey.FindCoordinator, 1, { key: 'g' })
  await says('hasty', 'requested the coordinator of group g, and has neither joined nor fetched')
  await hasty.send(ApiKey.JoinGroup, 5, joinBody('g'))
  hasty.close()
  await says(
    'hasty',
    /subscribed to the missing topic "a", and disconnected .* into its group join/,
  )
  assertMatch(t, await diagnoseLater(broker, 3_600_000), {
    activity: [],
    checked: { brokers: 1, topics: 4 },
  })
})

t.test('counts omit rejected, open and aborted records, and markers', async (t) => {
  const { kafka, consume, says } = await setUp(t)
  const plain = producerOf(kafka('plain'))
  const producer = producerOf(kafka('pay'), { transactionalId: 'tx' })
  t.teardown(() => Promise.all([plain.disconnect(), producer.disconnect()]))
  await Promise.all([plain.connect(), producer.connect()])
  const large = [{ value: 'x'.repeat(200), partition: 0 }]
  await t.rejects(
    plain.sendBatch({
      topicMessages: ['wide', 'small'].map((topic) => ({ topic, messages: large })),
    }),
  )
  await says(
    'plain',
    /^wrote 1 record to wide \(only partition 0\);.*Produce for small failed with MESSAGE_TOO_LARGE$/,
  )
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'ordres', messages })
  await consume('reader', 'ordres', true)
  await says('pay', 'wrote 3 records to ordres; as tx, it has not committed its last transaction')
  await says('reader', /^received 0 records.*an open transaction holds back ordres-0 from offset 0/)
  await transaction.abort()
  await says('pay', 'wrote 3 records to ordres; as tx, it aborted 1 transaction')
  await says(
    'reader',
    /^received 0 records.*skipped 3 records of aborted transactions \(read_committed\)(?!.*compaction)/,
  )
  await consume('late', 'ordres', false, { groupId: 'late' })
  await says('late', /it started at the end, after 3 records/)
})

t.test('records that wait for a minimum size are a note, until the size is lowered', async (t) => {
  const { connect, says, notes } = await setUp(t)
  await connect('filled').fetch('orders', {}, { minBytes: 10, maxWaitMs: 60_000 })
  t.strictSame(await notes('fetch-min-bytes'), [])
  const slow = connect('slow')
  await slow.fetch('orders', {}, { minBytes: 10_000, maxWaitMs: 1000 })
  await says('slow', /each fetch waits up to 1 s for its minimum size of 10000 bytes$/)
  assertMatch(t, await notes('fetch-min-bytes'), [
    { name: 'slow', remedy: /`fetch.min.bytes` to 1/ },
  ])
  slow.close()
  await connect('slow').fetch('orders', {}, { maxWaitMs: 60_000 })
  await until(async () => (await notes('fetch-min-bytes')).length === 0)
})

t.test('a count is qualified if the history or the scan has reached its limit', async (t) => {
  const { broker, connect, says } = await setUp(t)
  const partitions = Array.from({ length: 501 }, (_, partition) => ({ partition }))
  const { parts } = broker as unknown as { parts: TestParts }
  for (const history of parts.instruments.histories()) history.tracking = DEFAULT_TRACKING
  await connect('wide').send(ApiKey.Fetch, 11, fetchBody(11, { topic: 'orders' }, partitions))
  await says('wide', /^received at least 3 records from orders.*its history may be incomplete$/)
  await broker.topic('ordres').produce(...Array<string>(10_001).fill('x'))
  const late = connect('late')
  await late.listOffset('ordres', -1n)
  await late.fetch('ordres', { fetchOffset: 10_001 })
  await says('late', /it started at the end, after up to 10001 records$/)
})

t.test(
  'a subscription is known if it lacks the fields of its version, as in kafka-go',
  async (t) => {
    const { connect, says } = await setUp(t)
    const metadata = encodeVersioned(ConsumerProtocolSubscription, { topics: ['orders'] }, 0)
    metadata.writeInt16BE(1)
    await connect('go').send(
      ApiKey.JoinGroup,
      5,
      joinBody('g', { protocols: [{ name: 'range', metadata }] }),
    )
    await says('go', /it subscribed to orders,/)
  },
)

t.test('a group command is not a consumer, and causes no failure', async (t) => {
  const { broker, kafka, hints } = await setUp(t)
  const producer = producerOf(kafka('shop'))
  await producer.connect()
  await producer.send({ topic: 'orders', messages })
  await producer.disconnect()
  await commandLine(t).run(
    `groups reset g --topic orders --to earliest -b ${broker.bootstrapServers}`.split(' '),
  )
  assertMatch(t, await diagnoseLater(broker), {
    activity: [{ client: 'shop' }],
    recentFailures: [],
  })
  t.match(await hints(), /fetched: orders and wide\. No consumer has connected.*bootstrap address/)
})

t.test('topics and partitions that are created after a join are named', async (t) => {
  const { broker, kafka, consume, says, hints } = await setUp(t)
  await consume('app', /^orders/, true)
  await says('app', /committed offset 3/)
  t.notMatch(await hints(), /created after/)
  const admin = kafka('admin').admin()
  t.teardown(() => admin.disconnect())
  await admin.createTopics({ topics: [{ topic: 'orders.asia' }] })
  await broker.topic('orders.asia').produce('a')
  t.match(await hints(), /^orders.asia was created after group g had subscribed/m)
  await admin.createPartitions({ topicPartitions: [{ topic: 'orders', count: 2 }] })
  await broker.topic('orders').produce({ value: 'a', partition: 1 })
  assertMatch(t, (await diagnoseLater(broker, 11_000)).problems, [
    {
      remedy: /^First set `fromBeginning: true`.* Then restart a consumer\.$/,
      findings: [{ text: /orders-1.*The partition count was increased after/ }],
    },
  ])
})

t.test('the usual causes end with a successful run, whose count can include repeats', async (t) => {
  const { broker, connect, says, hints } = await setUp(t)
  const first = connect('app')
  await first.send(ApiKey.Metadata, 4, { topics: [{ name: 'orders' }] })
  first.close()
  await says('app', /disconnected/)
  t.match(await hints(), /Usual causes.*fork/)
  // An immediate successor would use the first connection as its bootstrap.
  await until(async () => (await diagnoseLater(broker)).activity[0]!.ageMs > 600)
  const second = connect('app')
  await second.fetch('orders')
  await says('app', /disconnected without/)
  t.notMatch(await hints(), /Usual causes/)
  await second.fetch('orders', { fetchOffset: 2 })
  await says('app', /^received 4 records.*the count includes repeats$/)
})
