// The tests that are the same in every runner. ../scenarios.ts has the expected result of each.
const assert = require('node:assert/strict')
const { existsSync, readFileSync } = require('node:fs')
const { Kafka } = require('kafkajs')
const { kafka, startBilling } = require('./billing.cjs')

const importedAddress = process.env.KAFKA_BOOTSTRAP_SERVERS
const importedRegistry = process.env.SCHEMA_REGISTRY_URL
const values = async (topic) => (await topic.records()).map(({ value }) => value)

function brokerPerTest({ useBroker, test, describe, beforeEach, afterEach }) {
  const broker = useBroker()
  const orders = broker.topic('orders')
  const client = new Kafka(broker.clients.kafkajs())
  const order = async () => {
    broker.defer(await startBilling())
    await orders.produce('tea')
    await broker.waitForIdle({ groups: ['billing'] })
    assert.deepEqual([...(await values(broker.topic('invoices')))], ['tea'])
  }

  test('an order', order)
  test('a new broker', async () => assert.equal(broker.topics().length, 0))
  test('a client from before the test', async () => {
    const admin = client.admin()
    broker.defer(() => admin.disconnect())
    assert.equal((await admin.describeCluster()).clusterId, broker.clusterId)
  })
  test('the registry', async () => {
    assert.equal(await (await fetch(`${importedRegistry}/subjects`)).text(), '[]')
  })
  test('a blocking fault', async () => {
    await order()
    await broker.faults.blackhole().waitForHits()
  })
  test('a stopped broker', async () => {
    await order()
    await broker.stop()
  })
  test('an uncommitted record', async () => {
    const consumer = kafka.consumer({ groupId: 'reader' })
    broker.defer(() => consumer.disconnect())
    await orders.produce('tea')
    await consumer.subscribe({ topic: 'orders', fromBeginning: true })
    await new Promise((eachMessage) => consumer.run({ autoCommit: false, eachMessage }))
  })
  test('an assertion', async () => {
    await order()
    broker.faults.error('Produce', 'NOT_LEADER_OR_FOLLOWER', { topic: 'invoices' })
    await broker.faults.blackhole().waitForHits()
    assert.fail('own error')
  })
  test('a misspelt fault', async () => {
    broker.faults.error('Produce', 'NOT_LEADER_OR_FOLLOWER', { topic: 'invoice' })
    await order()
  })
  test('a skipped record', async () => {
    await orders.produce('tea')
    broker.defer(await startBilling({ fromBeginning: false }))
    await broker.waitForIdle({ groups: ['billing'] })
  })
  test('a short timeout', () => broker.waitForMessages('invoices'), 1000)
  test('a test beyond 5 s', () => broker.waitForMessages('invoices', 1, { timeoutMs: 5100 }))
  test('a failing clean-up', async () => {
    broker.defer(() => assert.fail('clean-up error'))
  })

  const calls = []
  describe('hooks', () => {
    let stop
    beforeEach(async () => {
      stop = await startBilling()
    })
    afterEach(async () => {
      await stop()
      calls.push('afterEach')
    })
    test('a fault before afterEach', async () => {
      broker.defer(() => calls.push('first'))
      broker.defer(() => calls.push(`second, ${broker.faults.active.length} faults`))
      await broker.faults.blackhole().waitForHits()
    })
  })
  describe('after the hooks', () => {
    test('the order of the clean-up', async () => {
      assert.deepEqual(calls, ['afterEach', 'second, 0 faults', 'first'])
    })
  })
  describe('a failing beforeEach', () => {
    let stop
    beforeEach(async () => {
      stop = await startBilling()
      assert.fail('hook error')
    })
    afterEach(() => stop())
    test('a test after a failing beforeEach', async () => {})
  })
  describe('a failing afterEach', () => {
    afterEach(async () => assert.fail('hook error'))
    test('a test before a failing afterEach', async () => {})
  })
  describe('a failing hook of the test', () => {
    test('a test with a failing t.after', async (...[context]) => {
      context?.after?.(() => assert.fail('hook error'))
    })
  })
  describe('an inner broker', () => {
    const inner = useBroker({ seed: { topics: { inner: {} } } })
    test('the inner broker has the address', async () => {
      assert.equal(inner.bootstrapServers, importedAddress)
      assert.equal(process.env.KAFKA_BOOTSTRAP_SERVERS, importedAddress)
      assert.notEqual(broker.bootstrapServers, importedAddress)
      assert.equal(inner.topics()[0], 'inner')
    })
  })
}

function sharedBroker({ useBroker, test, beforeAll }) {
  const broker = useBroker({ reset: 'keep-topics' })
  beforeAll(async () => {
    broker.defer(await startBilling({ fromBeginning: false, handlerMs: 100 }))
    await broker.waitForAssignment('billing')
  })
  test('unfinished work', () => broker.topic('orders').produce('tea'))
  test('a shared broker after unfinished work', async () => {
    await broker.topic('orders').produce('cake')
    await broker.waitForIdle({ groups: ['billing'] })
    assert.deepEqual([...(await values(broker.topic('invoices')))], ['cake'])
  })
}

function securedBroker({ useBroker, test }) {
  const broker = useBroker({ tls: true, users: { alice: 'secret' } })
  let client
  // The application reads its variables once.
  const connect = async () => {
    const { env } = process
    client ??= new Kafka({
      brokers: [importedAddress],
      ssl: { ca: readFileSync(env.KAFKA_SSL_CA_LOCATION, 'utf8') },
      sasl: {
        mechanism: env.KAFKA_SASL_MECHANISM,
        username: env.KAFKA_SASL_USERNAME,
        password: env.KAFKA_SASL_PASSWORD,
      },
    })
    const admin = client.admin()
    broker.defer(() => admin.disconnect())
    assert.equal((await admin.describeCluster()).clusterId, broker.clusterId)
    assert.equal(env.KAFKA_SECURITY_PROTOCOL, 'SASL_SSL')
    securedBroker.authorityFile = env.KAFKA_SSL_CA_LOCATION
  }
  test('TLS', connect)
  test('TLS again', connect)
}

function cluster({ useBroker, test }) {
  const brokers = useBroker({ project: 'cluster.config.yaml' })
  test('a cluster from a project file', async () => {
    assert.equal(brokers.brokers.length, 2)
    assert.equal(process.env.KAFKA_BOOTSTRAP_SERVERS, brokers.bootstrapServers)
    brokers.defer(await startBilling())
    assert.equal((await brokers.waitForMessages('invoices'))[0].value, 'seeded')
  })
  test('no trace of TLS', async () => {
    assert.equal(process.env.KAFKA_SASL_PASSWORD, undefined)
    assert.equal(existsSync(securedBroker.authorityFile), false)
  })
}

function mistakes({ useBroker, test, describe, beforeAll }) {
  describe('beforeAll', () => {
    useBroker()
    const retry = { retries: 0 }
    beforeAll(() => new Kafka({ brokers: [importedAddress], retry, logLevel: 0 }).admin().connect())
    test('a broker in beforeAll', async () => {})
  })
  describe('a consumer', () => {
    useBroker()
    const consumer = kafka.consumer({
      groupId: 'forgotten',
      retry: { retries: 0, restartOnFailure: async () => false },
    })
    test('a consumer that is not stopped', async () => {
      await consumer.subscribe({ topic: 'orders' })
      await consumer.run({ eachMessage: async () => {} })
    })
    test('its late stop', () => consumer.disconnect().catch(() => {}))
  })
  describe('a seed', () => {
    useBroker({ seed: 'missing.yaml' })
    test('a missing seed', async () => {})
  })
}

module.exports = (runner) => {
  for (const define of [brokerPerTest, sharedBroker, securedBroker, mistakes, cluster]) {
    runner.describe(define.name, () => define(runner))
  }
}
