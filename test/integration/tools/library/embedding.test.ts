import { Console } from 'node:console'
import { readdirSync } from 'node:fs'
import { Writable } from 'node:stream'
import { Kafka, type KafkaConfig, logLevel } from 'kafkajs'
import pino from 'pino'
import { t } from '#tap'
import { startBroker } from '../../../../src/index.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { type Body, Fixture, metadataBody } from '../../../support/broker-fixture.ts'
import { LOOPBACK_ADDRESSES } from '../../../support/loopback.ts'
import { temporaryDirectory } from '../../../support/teardown.ts'
import { until } from '../../../support/until.ts'
import { WireClient } from '../../../support/wire-client.ts'

t.test('listens on both loopback addresses and advertises the one each client used', async (t) => {
  const { broker } = await Fixture.start(t)
  const port = Number(broker.bootstrapServers.split(':')[1])
  const find = { keyType: 0, coordinatorKeys: ['g'] }
  for (const host of [...LOOPBACK_ADDRESSES, 'localhost']) {
    const client = new WireClient(host, port)
    t.teardown(() => client.close())
    const metadata = await client.send(ApiKey.Metadata, 9, metadataBody([]))
    const { brokers } = (metadata as { body: Body }).body
    t.equal(brokers[0].port, port)
    if (host !== 'localhost') t.equal(brokers[0].host, host)
    else t.match(brokers[0].host, /^(127\.0\.0\.1|::1)$/)
    const found = await client.send(ApiKey.FindCoordinator, 4, find)
    t.equal((found as { body: Body }).body.coordinators[0].host, brokers[0].host)
    const cluster = await client.send(ApiKey.DescribeCluster, 1, {
      includeClusterAuthorizedOperations: false,
      endpointType: 1,
    })
    t.equal((cluster as { body: Body }).body.brokers[0].host, brokers[0].host)
  }
})

t.test('the advertised address can be changed after startup', async (t) => {
  const fixture = await Fixture.start(t)
  const { broker } = fixture
  const client = fixture.client()
  const advertisedAddress = async () => {
    const { brokers } = await client.request('Metadata', 9, metadataBody([]))
    return `${brokers[0].host}:${brokers[0].port}`
  }
  const own = broker.bootstrapServers
  broker.advertise('kafka.test:19092')
  t.equal(await advertisedAddress(), 'kafka.test:19092')
  t.equal(broker.bootstrapServers, 'kafka.test:19092')
  t.strictSame(broker.clients.kafkajs().brokers, ['kafka.test:19092'])
  broker.advertise('[::1]:19092')
  t.equal(await advertisedAddress(), '::1:19092')
  broker.advertise(null)
  t.equal(await advertisedAddress(), own)
  for (const wrong of ['kafka', 'kafka:0', 'kafka:70000', ':1', 'a b:1', '::1:9092']) {
    t.throws(() => broker.advertise(wrong), TypeError, wrong)
  }
})

t.test('advertised.listeners takes precedence', async (t) => {
  const config = { 'advertised.listeners': 'PLAINTEXT://kafka.test:19092' }
  const broker = await startBroker({ port: 0, config })
  t.teardown(() => broker.close())
  t.equal(broker.bootstrapServers, 'kafka.test:19092')
})

t.test('the profile determines the initial rebalance delay', async (t) => {
  // A rebalance delay would never elapse on a virtual clock.
  const frozen = await Fixture.start(t, { clock: 'virtual' })
  const { broker } = frozen
  const join = { groupId: 'g', sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 10_000, memberId: '' }
  const protocols = [{ name: 'range', metadata: Buffer.alloc(0) }]
  const client = frozen.client()
  await client.request('FindCoordinator', 4, { keyType: 0, coordinatorKeys: ['g'] })
  await until(async () => {
    const response = await client.request('JoinGroup', 3, { ...join, protocolType: 'x', protocols })
    return response.errorCode === 0
  }, 'a group of one')
  t.equal(broker.topic('__consumer_offsets').partitions().length, 1)
  t.equal(broker.profile, 'test')
  const fixture = await Fixture.start(t, { profile: 'kafka' })
  await fixture.client().request('FindCoordinator', 4, { keyType: 0, coordinatorKeys: ['g'] })
  t.equal(fixture.broker.topic('__consumer_offsets').partitions().length, 50)
  await t.rejects(
    startBroker({ profile: 'prod' as never }),
    /one of test, kafka, strict, fast, ci, got "prod"/,
  )
})

t.test('a deleted topic can be recreated immediately', async (t) => {
  const directory = temporaryDirectory(t)
  const fixture = await Fixture.start(t, { directory })
  const { broker } = fixture
  const client = fixture.client()
  for (let round = 0; round < 5; round++) {
    await fixture.createTopic('orders')
    await client.produce({ orders: [0] })
    t.equal(await broker.topic('orders').count(), 1)
    const { responses } = await client.request('DeleteTopics', 5, {
      topicNames: ['orders'],
      timeoutMs: 10_000,
    })
    assertMatch(t, responses, [{ errorCode: 0 }])
    t.notOk(broker.topic('orders').exists())
  }
  const leftOver = () => readdirSync(directory).filter((name) => name.startsWith('orders'))
  await until(() => leftOver().length === 0, 'the files to be gone')
})

t.test('advancing a virtual clock expires sessions and applies retention', async (t) => {
  const fixture = await Fixture.start(t, {
    clock: 'virtual',
    config: { 'log.retention.ms': '60000', 'log.roll.ms': '1000' },
  })
  const { broker } = fixture
  t.ok(broker.clock.isVirtual)
  await fixture.createTopic('orders')
  const kafka = new Kafka(broker.clients.kafkajs())
  const consumer = kafka.consumer({
    groupId: 'g',
    heartbeatInterval: 29_000,
    sessionTimeout: 30_000,
  })
  await consumer.connect()
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({ eachMessage: async () => {} })
  await broker.waitForGroup('g', { members: 1, state: 'Stable' })
  const hole = broker.faults.blackhole('test')
  await broker.clock.advance('29s')
  t.match(await broker.group('g').describe(), { members: { length: 1 } })
  await broker.clock.advance('2s')
  t.match(await broker.group('g').describe(), { members: { length: 0 }, state: 'Empty' })
  await hole.stop()
  await consumer.disconnect()
  await fixture.client().produce({ orders: [0] })
  await broker.clock.advance('10s')
  await fixture.client().produce({ orders: [0] })
  const before = broker.clock.now()
  await broker.clock.advance('2h')
  t.equal(broker.clock.now() - before, 7_200_000)
  const starts = () => broker.topic('orders').partitions()[0]!.logStartOffset
  await until(() => starts() > 0, 'old segments to be deleted')
  await t.rejects(broker.clock.advance('soon' as never), TypeError)
  const real = await Fixture.start(t)
  await t.rejects(real.broker.clock.advance(1), /is not virtual/)
})

t.test('a restart keeps the port, data, faults and journal', async (t) => {
  const fixture = await Fixture.start(t)
  const { broker } = fixture
  await fixture.createTopic('orders')
  await fixture.client().produce({ orders: [0] })
  const address = broker.bootstrapServers
  const fault = broker.faults.error('Produce', 'NOT_LEADER_OR_FOLLOWER').once()
  const { lastNumber } = broker.journal
  await broker.restart()
  t.equal(broker.bootstrapServers, address)
  const { responses } = await fixture.client().produce({ orders: [0] })
  t.equal(responses[0].partitionResponses[0].errorCode, 6)
  t.equal(fault.hits, 1)
  await fixture.client().produce({ orders: [0] })
  t.equal((await broker.waitForMessages('orders', 2)).length, 2)
  t.ok(broker.journal.lastNumber > lastNumber)
})

t.test('close releases everything, even with requests held by a fault', async (t) => {
  await until(() => process.getActiveResourcesInfo().every((each) => each !== 'Timeout'), 'idle')
  const before = process.getActiveResourcesInfo().sort()
  for (let cycle = 0; cycle < 5; cycle++) {
    const broker = await startBroker(cycle % 2 === 0 ? {} : { clock: 'virtual' })
    const client = WireClient.to(broker.bootstrapServers)
    const delayedClient = WireClient.to(broker.bootstrapServers)
    const delay = broker.faults.delay('ApiVersions', 3_600_000)
    const delayed = delayedClient.send(ApiKey.ApiVersions, 0, {})
    await delay.waitForHits()
    const drop = broker.faults.drop('Metadata')
    const response = client.send(ApiKey.Metadata, 9, metadataBody([]))
    await drop.waitForHits()
    const waiting = t.rejects(broker.waitForMessages('none', 1), /The broker was closed/)
    await broker.close()
    t.match(await response, { kind: 'closed' })
    t.match(await delayed, { kind: 'closed' })
    await waiting
    client.close()
    delayedClient.close()
  }
  const isAsBefore = () =>
    process.getActiveResourcesInfo().sort().join() === before.join() ? true : undefined
  await until(isAsBefore, 'handles and timers to be gone')
  t.strictSame(process.getActiveResourcesInfo().sort(), before)
})

t.test('close completes pending fetches and joins', async (t) => {
  const fixture = await Fixture.start(t, { profile: 'kafka' })
  const { broker } = fixture
  await fixture.createTopic('orders')
  const [reader, member, idle] = [fixture.client(), fixture.client(), fixture.client()]
  await idle.request('Metadata', 9, metadataBody([]))
  await reader.request('FindCoordinator', 4, { keyType: 0, coordinatorKeys: ['g'] })
  const fetch = reader.send('Fetch', 12, {
    maxWaitMs: 3_600_000,
    minBytes: 1,
    topics: [
      { topic: 'orders', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] },
    ],
    forgottenTopicsData: [],
  })
  // The group waits for others to join it.
  const join = member.send('JoinGroup', 3, {
    groupId: 'g',
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 10_000,
    memberId: '',
    protocolType: 'x',
    protocols: [{ name: 'range', metadata: Buffer.alloc(0) }],
  })
  await broker.waitForGroup('g', { state: 'PreparingRebalance' })
  await until(() => broker.journal.entries({ api: 'Fetch' }).length === 1, 'the fetch')
  await broker.close()
  t.match(await fetch, { kind: 'response' })
  t.match(await join, { kind: 'response', body: { errorCode: ErrorCode.NOT_COORDINATOR } })
  t.match(await idle.send('Metadata', 9, metadataBody([])).catch(() => ({ kind: 'closed' })), {
    kind: 'closed',
  })
})

/** Mimics winston: the message comes first, and only enumerable error fields are logged. */
class WinstonLike {
  readonly transports = []
  readonly format = JSON
  readonly out: Writable

  constructor(out: Writable) {
    this.out = out
  }
  readonly debug = (message: string, meta: object) => this.#write('debug', message, meta)
  readonly info = (message: string, meta: object) => this.#write('info', message, meta)
  readonly warn = (message: string, meta: object) => this.#write('warn', message, meta)
  readonly error = (message: string, meta: object) => this.#write('error', message, meta)

  #write(level: string, message: string, meta: { readonly message?: string }): void {
    const whole = meta.message === undefined ? message : `${message} ${meta.message}`
    this.out.write(this.format.stringify({ ...meta, level, message: whole }))
  }
}

t.test("common loggers show an error's message and stack", async (t) => {
  const loggers = {
    pino: (out: Writable) => pino(out),
    console: (out: Writable) => new Console(out),
    winston: (out: Writable) => new WinstonLike(out) as unknown as Console,
  }
  for (const [name, loggerTo] of Object.entries(loggers)) {
    let logged = ''
    const write = (text: Buffer, _: string, done: () => void) => {
      logged += text
      done()
    }
    const { broker } = await Fixture.start(t, { logger: loggerTo(new Writable({ write })) })
    broker.faults.ioError({ operation: 'write' })
    await t.rejects(broker.seed({ topics: { a: { records: [{ value: 'x' }] } } }), name)
    await until(() => logged.includes('Fatal error in the broker'), name)
    t.match(logged, /All log directories have failed/, name)
    t.match(logged, / at .*shared-server/, name)
  }
  const incomplete = { logger: { info: () => {} } as unknown as Console }
  await t.rejects(startBroker(incomplete), /logger.debug must be a function/)
})

t.test('kafkajs logs handler errors, but not errors caused by a restart', async (t) => {
  const logged = t.capture(console, 'error')
  const { broker } = await Fixture.start(t, {
    seed: { topics: { a: { records: [{ value: '1' }] } } },
  })
  const consume = async (groupId: string, options: KafkaConfig) => {
    const consumer = new Kafka(options).consumer({ groupId, maxWaitTimeInMs: 50 })
    await consumer.connect()
    t.teardown(() => consumer.disconnect())
    await consumer.subscribe({ topic: 'a', fromBeginning: true })
    let calls = 0
    const eachMessage = async () => {
      if (++calls === 1) throw new Error('mine')
    }
    await consumer.run({ eachMessage })
    await broker.waitForCommit(groupId, { topic: 'a', offset: 1 })
  }
  await consume('g', broker.clients.kafkajs())
  await broker.restart()
  await broker.waitForRequest('Fetch', undefined, { after: broker.journal.lastNumber })
  const own = logged()
  assertMatch(t, own, [
    { args: [/calling eachMessage for a-0 at offset 0:$/, { message: 'mine' }] },
  ])
  t.equal(own.length, 1)
  await consume('h', { ...broker.clients.kafkajs(), logLevel: logLevel.ERROR })
  t.match(
    logged()[0]?.args[0],
    /^\{"level":"ERROR",.*"message":"\[/,
    "uses kafkajs's default format",
  )
})
