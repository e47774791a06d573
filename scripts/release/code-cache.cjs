// Usage: node code-cache.cjs COMMAND FILE
// Starts a broker, exercises it, and writes V8's code cache to FILE. Only the same Node build
// accepts it.
const { readFileSync, writeFileSync } = require('node:fs')
const { Script } = require('node:vm')
const { Kafka, logLevel } = require('kafkajs')

const [command, file] = process.argv.slice(2)
if (command === undefined || file === undefined) {
  throw new Error('Usage: node code-cache.cjs COMMAND FILE')
}
const script = new Script(readFileSync(command, 'latin1'), { filename: 'samsa.js' })

/**
 * @param {string} bootstrapServers
 * @param {string} topic
 */
async function produceAndConsume(bootstrapServers, topic) {
  const kafka = new Kafka({ brokers: [bootstrapServers], logLevel: logLevel.NOTHING })
  const producer = kafka.producer({ idempotent: true })
  await producer.connect()
  await producer.send({ topic, messages: [{ value: 'a' }] })
  const consumer = kafka.consumer({ groupId: 'a', maxWaitTimeInMs: 10 })
  await consumer.subscribe({ topic, fromBeginning: true })
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.COMMIT_OFFSETS, resolve)
    consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error))
    consumer.run({ eachMessage: async () => {} }).catch(reject)
  })
  await Promise.all([producer.disconnect(), consumer.disconnect()])
}

/**
 * Runs a typical test as the kits do.
 *
 * @param {string} controlUrl
 */
async function use(controlUrl) {
  /** @type {(method: string, path: string, body?: object) => Promise<Response>} */
  const call = async (method, path, body) => {
    const headers = { 'Content-Type': 'application/json' }
    const response = await fetch(controlUrl + path, { method, headers, body: JSON.stringify(body) })
    if (!response.ok) throw new Error(`${path}: ${await response.text()}`)
    return response
  }
  const { bootstrapServers } = JSON.parse(await (await call('GET', '/health')).text())
  const { id } = JSON.parse(await (await call('POST', '/tests', {})).text())
  await call('POST', '/seed', { topics: { seeded: {} } })
  await call('POST', '/topics', { name: 'a' })
  await call('POST', '/topics/a/records', { records: [{ key: 'a', value: 'b' }] })
  await call('POST', '/faults', { kind: 'delay', api: 'Produce', ms: 1 })
  await produceAndConsume(bootstrapServers, 'a')
  await call('DELETE', `/tests/${id}`)
  await call('POST', '/reset')
}

process.stdout.write = (text) => {
  const controlUrl = /control API is at (\S+)/.exec(String(text))?.[1]
  if (controlUrl === undefined) return true
  void use(controlUrl).then(() => {
    writeFileSync(file, script.createCachedData())
    process.exit()
  })
  return true
}
const options = ['--memory', '--port', '0', '--control-port', '0', '--log-level', 'error']
process.argv = [process.execPath, command, 'start', ...options]
script.runInThisContext()(require)
