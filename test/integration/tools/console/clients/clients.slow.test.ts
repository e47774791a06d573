import { Kafka } from 'kafkajs'
import { t } from '#tap'
import type { RunningBroker } from '../../../../../src/index.ts'
import type {
  ClientSummary,
  ClientsOverview,
} from '../../../../../src/tools/console/clients/clients.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { startBroker } from '../../../../support/full-waits.ts'
import type { Teardown } from '../../../../support/teardown.ts'
import { until } from '../../../../support/until.ts'

const records = (count: number, partition = 0) =>
  Array.from({ length: count }, (_, i) => ({ value: `${i}`, partition }))

async function start(t: Teardown): Promise<RunningBroker> {
  const broker = await startBroker({
    controlPort: 0,
    seed: {
      topics: {
        orders: { records: records(20) },
        order: {},
        paid: {},
        places: { partitions: 2, records: records(3, 1) },
      },
      groups: { again: { offsets: { orders: 20 } }, left: { offsets: { orders: 5 } } },
    },
  })
  t.teardown(() => broker.close())
  return broker
}

const request = async <T>(broker: RunningBroker, path: string): Promise<T> =>
  (await fetch(`${broker.controlUrl}/console/api/${path}`)).json() as Promise<T>

async function read(
  t: Teardown,
  broker: RunningBroker,
  clientId: string,
  topic: string,
  groupId = clientId,
) {
  const consumer = new Kafka(broker.clients.kafkajs(clientId)).consumer({
    groupId,
    maxWaitTimeInMs: 100,
    heartbeatInterval: 100,
  })
  t.teardown(() => consumer.disconnect())
  await consumer.connect()
  await consumer.subscribe({ topic })
  await consumer.run({ eachMessage: async () => {} })
}

/** Waits until a client has a finding that matches `text`. */
async function waitForFinding(
  broker: RunningBroker,
  name: string,
  text: RegExp,
): Promise<ClientSummary> {
  let found: ClientSummary | undefined
  await until(async () => {
    const { clients } = await request<ClientsOverview>(broker, 'clients')
    found = clients.find((each) => each.name === name)
    return found?.findings.some((each) => text.test(each.text)) ?? false
  })
  return found!
}

t.test('diagnoses why consumers receive no records', async (t) => {
  const broker = await start(t)
  const { notes } = await request<ClientsOverview>(broker, 'clients')
  assertMatch(t, notes, [
    {
      id: 'no-members:group:left',
      findings: [{ text: /has no members, and a lag of 15/ }],
    },
  ])

  await Promise.all([
    read(t, broker, 'late', 'orders'),
    read(t, broker, 'typo', 'order'),
    read(t, broker, 'again', 'orders'),
    read(t, broker, 'one', 'orders', 'pair'),
    read(t, broker, 'two', 'orders', 'pair'),
  ])
  const late = await waitForFinding(broker, 'late', /^The client started at the end/)
  assertMatch(t, late, {
    groups: ['late'],
    filter: 'client:"late"',
    story: { text: /^late fetches orders-0/ },
  })
  await waitForFinding(
    broker,
    'typo',
    /^No records have been produced to `order-0` yet\. The similar topic `orders`/,
  )
  await waitForFinding(broker, 'again', /^Group `again` has committed the end/)
  await Promise.any(
    ['one', 'two'].map((each) =>
      waitForFinding(broker, each, /has no assigned partitions: 2 members share one/),
    ),
  )

  const why = await request(broker, `exchanges/${late.exchange}/why-empty`)
  assertMatch(t, why, { findings: [{ text: /^The client started at the end/ }] })
})

t.test('diagnoses open and aborted transactions', async (t) => {
  const broker = await start(t)
  const producer = new Kafka(broker.clients.kafkajs('shop')).producer({ transactionalId: 'tx' })
  t.teardown(() => producer.disconnect())
  await producer.connect()
  await request(broker, 'clients')
  await read(t, broker, 'billing', 'paid')
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'paid', messages: [{ value: 'a' }] })
  await waitForFinding(broker, 'billing', /the transaction of `tx` is still open/)
  await transaction.abort()
  await waitForFinding(broker, 'billing', /^All records in `paid-0` belong to aborted transactions/)
})

t.test('attributes errors to injected faults', async (t) => {
  const broker = await start(t)
  await request(broker, 'clients')
  broker.faults.error('Fetch', 'KAFKA_STORAGE_ERROR')
  await read(t, broker, 'billing', 'orders')
  const { findings } = await waitForFinding(
    broker,
    'billing',
    /KAFKA_STORAGE_ERROR.* An injected fault is active/,
  )
  assertMatch(t, findings, [{ tone: 'bad', see: ['faults'] }])
})

t.test('markers and aborted records after the committed offset are no finding', async (t) => {
  const broker = await start(t)
  const producer = new Kafka(broker.clients.kafkajs('shop')).producer({ transactionalId: 'tx' })
  t.teardown(() => producer.disconnect())
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'orders', messages: records(12) })
  await transaction.abort()
  const consumer = new Kafka(broker.clients.kafkajs('books')).consumer({
    groupId: 'again',
    maxWaitTimeInMs: 50,
  })
  t.teardown(() => consumer.disconnect())
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({ autoCommit: false, eachMessage: async () => {} })
  const books = await until(async () => {
    const { clients } = await request<ClientsOverview>(broker, 'clients')
    return clients.find(({ story }) =>
      story?.text.startsWith('books fetches orders-0 from offset 33'),
    )
  })
  t.strictSame(books.findings, [])
})
