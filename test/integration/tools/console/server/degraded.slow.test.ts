// The console's routes while work is in flight, and while a part of the cluster is down.

import { Kafka, logLevel } from 'kafkajs'
import { type Test, t } from '#tap'
import { silentLogger } from '../../../../../src/env/logger.ts'
import { type Seed, startBroker, startCluster } from '../../../../../src/index.ts'
import { EndTxnRequest, EndTxnResponse } from '../../../../../src/protocol/schema/end-txn.ts'
import { Admin } from '../../../../../src/tools/admin/admin.ts'
import { route } from '../../../../../src/tools/http/route.ts'
import { Router } from '../../../../../src/tools/http/router.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { kafkaAt } from '../../../../support/client/kafka-fixture.ts'
import { findExchanges } from '../../../../support/find-exchanges.ts'
import { until } from '../../../../support/until.ts'

// biome-ignore lint/suspicious/noExplicitAny: the tests read the responses of many routes
type Json = any
type Call = (path: string, body?: object) => Promise<Json>

const callerOf =
  ({ controlUrl }: { controlUrl: string | undefined }): Call =>
  async (path, body) => {
    const init = {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    }
    const response = await fetch(new URL(path, `${controlUrl}/console/api/`), body && init)
    return response.json()
  }

async function start(t: Test, seed?: Seed) {
  const broker = await startBroker({ controlPort: 0, ...(seed && { seed }) })
  t.teardown(() => broker.close())
  return { broker, call: callerOf(broker) }
}

const RECORDS = 40_000
const LINES = Array.from(
  { length: RECORDS },
  (_, i) => `{"key":"${i}","value":"${'v'.repeat(150)}"}\n`,
).join('')
const FILE = { name: 'a.jsonl', base64: Buffer.from(LINES).toString('base64') }

t.test('a stopped import or resend reports its records, and can be resumed', async (t) => {
  const configs = { 'max.message.bytes': '4000' }
  const { broker, call } = await start(t, {
    topics: { orders: { partitions: 1, configs }, copies: { partitions: 1, configs } },
  })
  const stopMidway = async (topic: string, route: string, bodyOf: (resume?: string) => object) => {
    const writing = call(`${route}?writeId=${topic}`, bodyOf())
    while ((await call(`writes/${topic}`)).written === 0);
    await call(`writes/${topic}/stop`, {})
    const { error } = await writing
    const count = await broker.topic(topic).count()
    t.ok(count > 0 && count < RECORDS, `${count} records`)
    t.equal((await call(`writes/${topic}`)).written, count)
    t.match(
      error.message,
      new RegExp(`^The write was stopped \\(${count} of ${RECORDS} .* interruption`),
    )
    const resumed = bodyOf(/resume token (\S+)/.exec(error.message)![1])
    await call(route, resumed)
    t.match((await call(route, resumed)).error.message, /token is outdated/)
    t.equal(await broker.topic(topic).count(), RECORDS)
  }
  await stopMidway('orders', 'topics/orders/import-file', (resume) => ({ ...FILE, resume }))
  await stopMidway('copies', 'topics/orders/resend', (resume) => ({
    confirm: { count: RECORDS, to: 'copies', resume },
  }))
})

t.test('a stop that overtakes its import prevents it', async (t) => {
  const { broker, call } = await start(t, { topics: { orders: {} } })
  await call('writes/early/stop', {})
  const file = { name: 'a.txt', base64: btoa('a\n') }
  const { error } = await call('topics/orders/import-file?writeId=early', file)
  t.equal(error.message, 'The write was stopped. Nothing was written.')
  t.equal(await broker.topic('orders').count(), 0)
})

t.test(
  'with a failed broker, the pages work, and name the partition that they cannot read',
  async (t) => {
    const cluster = await startCluster({ controlPort: 0 })
    t.teardown(() => cluster.close())
    const call = callerOf(cluster)
    const orders = await cluster.createTopic('orders', { partitions: 3, replicas: 1 })
    const produce = () =>
      Promise.allSettled([0, 1, 2].map((partition) => orders.produce({ value: 'a', partition })))
    await produce()
    const page = () =>
      call('topics/orders/messages', { at: { edge: 'oldest' }, direction: 'after' })
    t.equal((await page()).warnings, undefined)
    const { nodeId } = cluster.leaderOf('orders', 1)!
    cluster.faults.diskFull({ broker: nodeId })
    await produce()
    await until(() => cluster.brokers[nodeId]!.state === 'failed')
    for (const path of [
      'clients',
      'topics',
      'topics/orders',
      'schemas',
      'groups',
      'transactions',
      'cluster',
      'acls',
    ])
      t.equal((await call(path)).error, undefined, path)
    assertMatch(t, (await page()).warnings, [/^The records of orders-1 could not be read/])
    t.strictSame(await call('topics', { name: 'new', replicas: 2 }), {})
    await call(`/brokers/${nodeId}/stop`, {})
    t.match((await call(`/brokers/${nodeId}/start`, {})).error, {
      code: 'CANNOT_START',
      message: /ENOSPC/,
    })

    cluster.faults.diskFull()
    for (const partition of [0, 2])
      await call('topics/orders/records', { records: [{ partition }] })
    await until(() => cluster.brokers.every(({ state }) => state !== 'running'))
    t.equal((await call('topics')).error.code, 'BROKER_FAILED')
  },
)

t.test('a fence applies to the shown producer, also after it has bumped its epoch', async (t) => {
  const { broker, call } = await start(t, { topics: { paid: { partitions: 1 } } })
  const { brokers } = await kafkaAt(t, broker.bootstrapServers)
  await call('capture')
  const admin = new Admin(() => brokers)
  let producer = await admin.initProducerId('tx')
  const show = async () => {
    const { transactions, mark } = await call('transactions')
    const [{ producerId, producerEpoch }] = transactions
    return () =>
      call('transactions/fence', {
        transactionalId: 'tx',
        shown: { producerId, producerEpoch, mark },
      })
  }
  const endTransaction = () =>
    brokers.client.send(EndTxnRequest, EndTxnResponse, 5, {
      transactionalId: 'tx',
      producerId: producer.producerId,
      producerEpoch: producer.producerEpoch,
      committed: false,
    })

  const stale = await show()
  producer = await admin.initProducerId('tx')
  t.equal((await stale()).error.code, 'TARGET_CHANGED')
  const busy = await show()
  t.equal((await endTransaction()).producerEpoch, producer.producerEpoch + 1)
  await until(async () => (await call('transactions')).transactions[0].state === 'CompleteAbort')
  t.equal((await stale()).error.code, 'TARGET_CHANGED')
  t.strictSame(await busy(), { done: true })
  t.strictSame(await (await show())(), { done: true })

  producer = await admin.initProducerId('tx')
  const unobserved = await show()
  await fetch(`${broker.controlUrl}/console/api/exchanges`, { method: 'DELETE' })
  await endTransaction()
  t.equal((await unobserved()).error.code, 'TARGET_CHANGED', 'the capture has a gap')
})

t.test('an open transaction blocks only the groups that read committed records', async (t) => {
  const { broker, call } = await start(t, { topics: { paid: { partitions: 1 } } })
  const kafka = new Kafka({ ...broker.clients.kafkajs(), logLevel: logLevel.NOTHING })
  const producer = kafka.producer({ transactionalId: 'tx' })
  await producer.connect()
  t.teardown(() => producer.disconnect())
  await (await producer.transaction()).send({ topic: 'paid', messages: [{ value: 'a' }] })
  for (const [groupId, readUncommitted] of [
    ['careful', false],
    ['eager', true],
  ] as const) {
    const consumer = new Kafka({
      ...broker.clients.kafkajs(),
      clientId: groupId,
      logLevel: logLevel.NOTHING,
    }).consumer({ groupId, readUncommitted, maxWaitTimeInMs: 50 })
    t.teardown(() => consumer.disconnect())
    await consumer.subscribe({ topic: 'paid', fromBeginning: true })
    await consumer.run({ eachMessage: async () => {} })
  }
  const groups = async (): Promise<string[]> => (await call('transactions')).heldBack[0].groups
  await until(async () => (await groups()).includes('careful'))
  t.strictSame(await groups(), ['careful'])
})

t.test('the batches of a compacted segment are not read at their earlier positions', async (t) => {
  const broker = await startBroker({ controlPort: 0, clock: 'virtual' })
  t.teardown(() => broker.close())
  const call = callerOf(broker)
  const configs = {
    'cleanup.policy': 'compact',
    'segment.ms': '1000',
    'min.cleanable.dirty.ratio': '0',
  }
  const topic = await broker.createTopic('kv', { partitions: 1, configs })
  const log = `log-files/${(await call('about')).brokerIds[0]}/kv-0`
  const first = async () => (await call(log)).segments[0]
  await topic.produce({ key: 'k', value: 'a' })
  const { revision } = await first()
  await topic.produce({ key: 'k', value: 'b' })
  const { batches } = await call(`${log}/segments/0?revision=${revision}`)
  const rest = await call(`${log}/segments/0?from=${batches[1].position}`)
  t.strictSame(rest.batches, [batches[1]])
  t.equal((await first()).revision, revision, 'an append changes no position')
  await broker.clock.advance('1m')
  await topic.produce({ key: 'other', value: 'c' })
  await until(async () => {
    await broker.clock.advance('1m')
    return (await first()).revision !== revision
  })
  const { error } = await call(`${log}/segments/0/${batches[1].position}?revision=${revision}`)
  t.match(error.message, /has been compacted/)
  const current = await call(`${log}/segments/0?revision=${(await first()).revision}`)
  assertMatch(t, current.batches, [{ position: 0, lastOffset: 1 }])
})

t.test('the preview of a reset has the data that existed before a seed', async (t) => {
  const { broker, call } = await start(t)
  t.strictSame((await call('/reset/preview')).restored, { topics: [], groups: [] })
  await broker.createTopic('mine')
  await call('/seed', { topics: { orders: {} } })
  await broker.createTopic('later')
  t.strictSame((await call('/reset/preview')).restored.topics.sort(), ['mine', 'orders'])
})

t.test('a refusal states its cause and a remedy', async (t) => {
  const { broker, call } = await start(t, {
    topics: {
      kv: { configs: { 'cleanup.policy': 'compact' }, records: [{ key: 'a', value: 'b' }] },
    },
    groups: { billing: { offsets: { kv: 0 } } },
  })
  const refusal = async (path: string, body: object): Promise<string> =>
    (await call(path, body)).error.message
  t.match(
    await refusal('topics/kv/records', { records: [{ value: 'a' }] }),
    /^Nothing was produced.*Specify a key/,
  )
  t.match(
    await refusal('topics/kv/records', { records: [{ key: { base64: '!' } }] }),
    /^The key is not valid Base64/,
  )
  t.equal(
    await refusal('topics/kv/resend', { confirm: { count: 1, to: '__consumer_offsets' } }),
    '__consumer_offsets is an internal topic, to which only brokers can write. Specify another topic',
  )
  t.match(await refusal('/faults', { kind: 'certificate', problem: 'expired' }), /requires TLS/)
  t.strictSame(broker.faults.active, [])

  const register = (subject: string, type: unknown, references: string) => {
    const schema = JSON.stringify({ type: 'record', name: subject, fields: [{ name: 'a', type }] })
    return call(`schemas/${subject}/register`, { schemaType: 'AVRO', schema, references })
  }
  await register('Id', 'long', '')
  await register('Order', 'Id', 'Id=Id:1')
  t.match(
    await refusal('schemas/Id/delete', { permanent: false }),
    /^Version 1 of Order references version 1 of Id\./,
  )
})

t.test('the preview of an import shows the values as their schema stores them', async (t) => {
  const schema = { type: 'record', name: 'User', fields: [{ name: 'age', type: 'int' }] }
  const { call } = await start(t, {
    topics: { users: {} },
    schemas: { 'users-value': { versions: [{ schema }] } },
  })
  const file = { name: 'a.csv', base64: btoa('age\n30\n'), dryRun: true }
  assertMatch(t, (await call('topics/users/import-file', file)).preview, [{ value: '{"age":30}' }])
})

t.test('a saved capture does not attribute an injected error to its typical cause', async (t) => {
  const { broker, call } = await start(t, { topics: { orders: { partitions: 1 } } })
  await call('capture')
  broker.faults.add({ kind: 'error', api: 'Produce', error: 'NOT_LEADER_OR_FOLLOWER', times: 1 })
  const producer = new Kafka({ ...broker.clients.kafkajs(), logLevel: logLevel.NOTHING }).producer()
  await producer.connect()
  await producer.send({ topic: 'orders', messages: [{ value: 'a' }] })
  await producer.disconnect()
  const saved = await fetch(`${broker.controlUrl}/console/api/exchanges.pcapng`)
  const base64 = Buffer.from(await saved.arrayBuffer()).toString('base64')
  const { file } = await call('exchanges/open', { base64 })
  const exchanges = await findExchanges(call, `file=${file}&filter=error:*`)
  const { story } = await call(`exchanges/${exchanges[0]!.number}?file=${file}`)
  t.match(story.text, /NOT_LEADER_OR_FOLLOWER/)
  t.notMatch(story.causes.join(), /Typical/)
})

t.test('a purge reports the records that it cannot delete below the minimum ISR', async (t) => {
  const cluster = await startCluster({ controlPort: 0 })
  t.teardown(() => cluster.close())
  const call = callerOf(cluster)
  const orders = await cluster.createTopic('orders', {
    replicas: 3,
    configs: { 'min.insync.replicas': 3 },
  })
  const leader = await cluster.waitForLeader('orders')
  const follower = cluster.brokers.find((each) => each !== leader)!
  const producer = new Kafka({
    ...cluster.clients.kafkajs(),
    logLevel: logLevel.NOTHING,
  }).producer()
  t.teardown(() => producer.disconnect())
  await producer.connect()
  await follower.stop()
  await producer.send({ topic: 'orders', acks: 1, messages: [{ value: 'a' }, { value: 'b' }] })
  t.match((await call('topics/orders/purge', {})).error.message, /still has the offsets 0 to 1/)
  await follower.start()
  await cluster.waitForInSync('orders')
  t.strictSame(await call('topics/orders/purge', {}), {})
  t.equal(await orders.count(), 0)
})

t.test('an unexpected error shows its message, and where the log is', async (t) => {
  const handle = () => Promise.reject(new RangeError('a bug'))
  const routes = [route({ method: 'GET', path: '/bug', handle })]
  const router = new Router({ routes, context: undefined, logger: silentLogger })
  const request = { method: 'GET', target: '/bug', headers: {}, body: Buffer.alloc(0) }
  const { status, body } = await router.respond(request as never)
  t.equal(status, 500)
  t.match(String(body), /Unexpected error in samsa: a bug.*stack trace is in the log/)
})
