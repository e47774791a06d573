// The checks that every runtime and test runner must pass.
const assert = require('node:assert')
const { execFile } = require('node:child_process')
const { mkdtempSync, readFileSync } = require('node:fs')
const { get } = require('node:http')
const { join } = require('node:path')
const { promisify } = require('node:util')
const { CODECS, VALUES, runClient } = require('./client.cjs')

/** The position of a batch's compression type, which is an index into CODECS. */
const ATTRIBUTES_LOW_BYTE = 22
const SCHEMAS = {
  AVRO: '{"type":"record","name":"Order","fields":[{"name":"id","type":"string"}]}',
  JSON: '{"type":"object"}',
  PROTOBUF: 'syntax = "proto3"; message Order { string id = 1; }',
}

/** Fake timers stop kafkajs, so the client then needs its own process. */
const runClientProcess = (options) =>
  promisify(execFile)(process.execPath, [
    ...['-e', "require('./client.cjs').runClient(JSON.parse(process.argv[1]))"],
    JSON.stringify(options),
  ])

const statusOf = (url) =>
  new Promise((resolve, reject) => {
    get(url, { agent: false }, (response) => resolve(response.resume().statusCode)).on(
      'error',
      reject,
    )
  })

async function roundTrip(samsa, client, security, identity) {
  const directory = mkdtempSync(join(process.cwd(), 'data-'))
  const topics = CODECS.map((codec) => [codec, { configs: { 'compression.type': codec } }])
  const seed = { topics: Object.fromEntries(topics) }
  const broker = await samsa.startBroker({ ...security, directory, seed })
  try {
    await client(broker.clients.kafkajs(identity))
    for (const [type, topic] of CODECS.entries()) {
      const records = await broker.topic(topic).records()
      assert(records.map(({ value }) => value).join() === VALUES.join(), `the values of ${topic}`)
      const segment = readFileSync(join(directory, `${topic}-0`, `${'0'.repeat(20)}.log`))
      assert.strictEqual(segment[ATTRIBUTES_LOW_BYTE] & 7, type)
    }
  } finally {
    await broker.close()
  }
}

async function rejectUntrustedClient(samsa, client) {
  const [broker, other] = await Promise.all([0, 1].map(() => samsa.startBroker({ tls: true })))
  try {
    const { brokers, ssl } = broker.clients.kafkajs()
    const { key, cert } = other.clients.kafkajs({ user: 'mallory' }).ssl
    await assert.rejects(client({ brokers, ssl: { ...ssl, key, cert } }), /Connection error|Closed/)
    assert.strictEqual(broker.topics().length, 0)
  } finally {
    await Promise.all([broker.close(), other.close()])
  }
}

/** A runtime that would ignore the setting must refuse to start. */
async function selectCipherSuite(samsa) {
  const config = { 'ssl.cipher.suites': 'TLS_CHACHA20_POLY1305_SHA256' }
  const started = samsa.startBroker({ tls: true, config })
  if (!process.versions.bun && !process.versions.deno) return (await started).close()
  await assert.rejects(started, /(Bun|Deno) cannot restrict TLS to the cipher suite/)
}

async function useTestFeatures(samsa) {
  const topics = { bytes: { records: [{ value: new Uint8Array([1, 2]) }] } }
  const schemas = {}
  for (const [schemaType, schema] of Object.entries(SCHEMAS)) {
    schemas[schemaType] = { versions: [{ schemaType, schema }] }
    topics[schemaType] = { valueSchema: schemaType, records: [{ value: { id: 'a' } }] }
  }
  const broker = await samsa.startBroker({ schemaRegistry: true, seed: { schemas, topics } })
  try {
    const [{ valueBytes, timestampMs }] = await broker.waitForMessages('bytes', 1)
    assert.strictEqual(valueBytes.toString('hex'), '0102')
    assert(timestampMs > Date.UTC(2020), 'the broker uses the real time')
    await assert.rejects(
      broker.waitForMessages('bytes', 2, { timeoutMs: 10 }),
      samsa.WaitTimeoutError,
    )
    assert.strictEqual(await statusOf(broker.consoleUrl), 200)
    assert.strictEqual(await statusOf(`${broker.schemaRegistry.url}/subjects/AVRO/versions/1`), 200)
    await broker.reset()
    await broker.restart()
    assert.strictEqual(await broker.topic('PROTOBUF').count(), 1)
  } finally {
    await broker.close()
  }
}

/** Returns the checks by name. */
exports.checksOf = (samsa, { hasFakeTimers = false } = {}) => {
  const client = hasFakeTimers ? runClientProcess : runClient
  const scram = { tls: true, users: { alice: 'secret' } }
  const mutual = { tls: { clientCertificates: 'required' } }
  return Object.entries({
    plaintext: () => roundTrip(samsa, client, {}),
    'TLS and SCRAM': () => roundTrip(samsa, client, scram, { mechanism: 'SCRAM-SHA-256' }),
    'client certificates': () => roundTrip(samsa, client, mutual, { user: 'alice' }),
    'an untrusted client': () => rejectUntrustedClient(samsa, client),
    'cipher suites': () => selectCipherSuite(samsa),
    'test features': () => useTestFeatures(samsa),
  })
}
