// Usage: node neighbours.cjs CASE. Runs samsa beside a replaced global, and prints "ok". The process must exit by itself.
const assert = require('node:assert')
const crypto = require('node:crypto')
const { once } = require('node:events')
const { mkdtempSync } = require('node:fs')
const { get } = require('node:http')
const { mock } = require('node:test')

const NativePromise = Promise
const tool = (name) => require(`${process.env.SAMSA_TEST_RUNTIMES}/node_modules/${name}`)

/** Uses timers, random ids, elections and the clocks. */
async function useCluster(samsa) {
  const cluster = await samsa.startCluster({ brokers: 3 })
  await NativePromise.all(['a', 'b'].map((name) => cluster.topic(name).produce(name)))
  const [{ timestampMs }] = await cluster.waitForMessages('a', 1)
  assert(timestampMs > Date.UTC(2020), 'the broker uses the real time')
  await assert.rejects(cluster.waitForMessages('a', 2, { timeoutMs: 10 }), samsa.WaitTimeoutError)
  await cluster.reset()
  await cluster.restart()
  await cluster.close()
}

async function useOtherPromise() {
  const samsa = require('samsa')
  const broker = await samsa.startBroker({ profile: 'fast', controlPort: 0 })
  await require('./client.cjs').runClient(broker.clients.kafkajs())
  // Node 26's own fetch fails with Bluebird.
  const [response] = await once(get(`${broker.controlUrl}/topics`, { agent: false }), 'response')
  assert.strictEqual(response.resume().statusCode, 200)
  await broker.close()
  await useCluster(samsa)
}

function stubRandomnessAndClocks() {
  mock.method(crypto, 'randomBytes', (length) => Buffer.alloc(length, 1))
  mock.method(crypto, 'randomFillSync', (bytes) => bytes.fill(1))
  mock.method(crypto, 'randomInt', () => 1)
  mock.method(performance, 'now', () => 1)
  mock.method(Date, 'now', () => 1)
}

const CASES = {
  bluebird() {
    globalThis.Promise = tool('bluebird')
    return useOtherPromise()
  },

  zone() {
    tool('zone.js/bundles/zone-node.umd.js')
    return useOtherPromise()
  },

  async 'no-promise'() {
    const samsa = require('samsa')
    globalThis.Promise = undefined
    await useCluster(samsa)
  },

  async 'mock-timers'() {
    mock.timers.enable()
    const samsa = require('samsa')
    const cause = /fake timers were active when samsa was loaded/
    await assert.rejects(samsa.startBroker(), cause)
    await assert.rejects(samsa.explore({ run: 'true', test: 'true' }), cause)
    mock.timers.reset()
    await useCluster(samsa)
    mock.timers.enable()
    await useCluster(samsa)
  },

  async 'mock-timeout-and-interval'() {
    mock.timers.enable({ apis: ['setTimeout', 'setInterval'] })
    await assert.rejects(require('samsa').startCluster(), /setTimeout/)
    const warnings = []
    process.on('warning', ({ message }) => warnings.push(message))
    const broker = await require('samsa').startBroker()
    await broker.topic('a').produce('a')
    await broker.close()
    assert.match(warnings.join(), /can hang.*setTimeout/)
  },

  async 'mock-immediate'() {
    mock.timers.enable({ apis: ['setImmediate'] })
    await assert.rejects(require('samsa').startBroker(), /setImmediate/)
  },

  async 'mock-timeout'() {
    mock.timers.enable({ apis: ['setTimeout'] })
    await useCluster(require('samsa'))
  },

  async 'mock-interval'() {
    mock.timers.enable({ apis: ['setInterval'] })
    await useCluster(require('samsa'))
  },

  async stubs() {
    stubRandomnessAndClocks()
    const samsa = require('samsa')
    await useCluster(samsa)
    mock.restoreAll()
    await useCluster(samsa)
  },

  async sinon() {
    const samsa = require('samsa')
    const running = await samsa.startBroker()
    const clock = tool('sinon').useFakeTimers()
    const starts = [
      samsa.startBroker(),
      samsa.startBroker({ directory: mkdtempSync('data-') }),
      samsa.startCluster(),
    ]
    await Promise.all(starts.map((start) => assert.rejects(start, /toNotFake/)))
    clock.restore()
    await running.close()
    await useCluster(samsa)
  },

  async 'sinon-with-real-ticks'() {
    tool('sinon').useFakeTimers({ toNotFake: ['nextTick', 'queueMicrotask'] })
    await useCluster(require('samsa'))
  },

  async 'sinon-advancing'() {
    tool('sinon').useFakeTimers({ shouldAdvanceTime: true })
    await (await require('samsa').startBroker()).close()
    tool('sinon').restore()
  },
}

void CASES[process.argv[2]]().then(() => console.log('ok'))
