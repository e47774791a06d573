import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { type RunningBroker, type Seed, startBroker } from '../../../../../src/index.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { DeclaredState } from '../../../../../src/tools/embedded/seed/declared-state.ts'
import { loadSeed } from '../../../../../src/tools/embedded/seed/seed-file.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'
import { nextWorkerJob } from '../../../../support/worker-job.ts'

const ORDER = {
  type: 'record',
  name: 'Order',
  fields: [
    { name: 'id', type: 'long' },
    { name: 'userId', type: 'string' },
    { name: 'email', type: 'string' },
    { name: 'createdAt', type: 'string' },
  ],
}
const SEED: Seed = {
  schemas: { 'orders-value': { versions: [{ schema: ORDER }] } },
  topics: {
    orders: { valueSchema: 'orders-value', keyField: 'userId', generate: { count: 250, keys: 3 } },
    users: { keyField: 'id', generate: { count: 3, keys: 3, template: { id: '{{string.uuid}}' } } },
  },
}

const contentOf = async (broker: RunningBroker, topic: string) =>
  (await broker.topic(topic).records()).map(({ key, value, decodedValue }) => ({
    key,
    value: decodedValue ?? value,
  }))

t.test('every broker gets the same records, with keys that join', async (t) => {
  await using first = await startBroker({ profile: 'fast', seed: SEED })
  await using second = await startBroker({ profile: 'fast', seed: SEED })
  const orders = await contentOf(first, 'orders')
  t.equal(orders.length, 250)
  t.match(orders[249]!.value, { id: 250, email: /@/, createdAt: '2026-01-01T00:04:09.000Z' })
  t.strictSame(await contentOf(second, 'orders'), orders)
  const users = await contentOf(first, 'users')
  t.strictSame(
    [...new Set(orders.map(({ key }) => key))],
    users.map(({ key }) => key),
  )
})

t.test(
  'a seed file keeps its template exact, and samsa seed uploads a template file',
  async (t) => {
    const directory = temporaryDirectory(t)
    const path = join(directory, 'seed.yaml')
    writeFileSync(join(directory, 'b.json'), '{"at": "{{now(\\"s\\")}}"}')
    writeFileSync(
      path,
      `topics:
  a:
    generate: { count: 1, template: { n: '{{counter}}', 1: 9007199254740993, records: [1.10] } }
  b:
    generate: { count: 2, template: b.json, startTime: 2030-01-01T00:00:00Z }
`,
    )
    await using broker = await startBroker({ profile: 'fast', controlPort: 0 })
    await runCommand('seed', [path, '--control', broker.controlUrl!], {})
    t.strictSame(await contentOf(broker, 'a'), [
      { key: null, value: '{"n":1,"1":9007199254740993,"records":[1.10]}' },
    ])
    t.strictSame(
      (await contentOf(broker, 'b')).map(({ value }) => value),
      ['{"at":1893456000}', '{"at":1893456001}'],
    )
    writeFileSync(path, "topics:\n  c:\n    generate: { count: 1, template: { a: '{{nope}}' } }\n")
    await t.rejects(
      broker.seed(path),
      /seed\.yaml: topics\.c\.generate: cannot generate the field a: \{\{nope\}\}.* \(line 3\)$/,
    )
  },
)

t.test('keySchema serializes the key field', async (t) => {
  const key = { type: 'record', name: 'Key', fields: [{ name: 'id', type: 'int' }] }
  const schemas = { ...SEED.schemas, 'orders-key': { versions: [{ schema: key }] } }
  const orders = { keySchema: 'orders-key', valueSchema: 'orders-value', generate: { count: 2 } }
  const seed = { schemas, topics: { orders: { ...orders, keyField: 'id' } } }
  await using broker = await startBroker({ profile: 'fast', seed })
  const records = await broker.topic('orders').records()
  t.strictSame(
    records.map(({ decodedKey }) => decodedKey),
    [{ id: 1 }, { id: 2 }],
  )
  await t.rejects(broker.seed({ topics: { orders } }), /keySchema requires keyField/)
})

t.test('the control API accepts a seed with a template', async (t) => {
  await using broker = await startBroker({ profile: 'fast', controlPort: 0 })
  const body = JSON.stringify({
    topics: { a: { generate: { count: 1, template: { n: '{{counter}}' } } } },
  })
  const headers = { 'content-type': 'application/json' }
  const response = await fetch(`${broker.controlUrl}/seed`, { method: 'POST', headers, body })
  t.ok(response.ok, await response.text())
  t.strictSame(await contentOf(broker, 'a'), [{ key: null, value: '{"n":1}' }])
})

t.test('an invalid generator writes nothing', async (t) => {
  await using broker = await startBroker({ profile: 'fast' })
  const template = { id: '{{counter({"start": 9223372036854775807})}}' }
  const cases: [object, RegExp][] = [
    [{ generate: { count: 1 } }, /generate requires a template, or a valueSchema/],
    [{ generate: { count: 2e6, template } }, /generate\.count must be at most 1000000/],
    [{ generate: { count: 1, template, keys: 2 } }, /generate\.keys requires keyField/],
    [{ generate: { count: 1, template }, records: [] }, /generate cannot be used with records/],
    [{ generate: { count: 1, template }, format: 'csv' }, /format requires a file/],
    [
      { generate: { count: 1, template: 'missing.json' } },
      /generate\.template: missing\.json: no such file/,
    ],
    [
      { generate: { count: 2, template }, valueSchema: 'orders-value' },
      /generate: record 2: .* does not match the type long/,
    ],
  ]
  for (const [a, message] of cases)
    await t.rejects(broker.seed({ schemas: SEED.schemas!, topics: { a } }), message)
  t.notOk(broker.topics().includes('a'))
})

t.test('a running broker serves clients while a worker generates a seed', async (t) => {
  await using broker = await startBroker({ profile: 'fast' })
  const environment = { SAMSA_BOOTSTRAP: broker.bootstrapServers }
  const isGenerating = nextWorkerJob('generate-seed')
  // This takes longer than the test, which ends the worker.
  const seeding = broker.seed({
    topics: {
      codes: { generate: { count: 1_000_000, template: Array(5000).fill('{{number.int(1)}}') } },
    },
  })
  const worker = await isGenerating
  await runCommand('topics', ['create', 'other'], environment)
  t.strictSame(broker.topics(), ['other'])
  await t.rejects(broker.reset(), /already in progress/)
  await Promise.all([t.rejects(seeding, /topics\.codes\.generate: /), worker.terminate()])

  const recordTemplate = { key: 'k', value: null, headers: { a: '{{counter}}' } }
  const configs = new Proxy({ 'retention.ms': '-1' }, {})
  const first = nextWorkerJob('generate-seed')
  await broker.seed({ topics: { whole: { configs, generate: { count: 1, recordTemplate } } } })
  assertMatch(t, await broker.topic('whole').records(), [
    { key: 'k', value: null, headers: [{ value: '1' }] },
  ])
  const second = nextWorkerJob('generate-seed')
  await broker.seed(SEED)
  t.equal(await second, await first, 'the thread is reused')
  await using started = await startBroker({ profile: 'fast', seed: SEED })
  t.strictSame(await contentOf(broker, 'orders'), await contentOf(started, 'orders'))
})

t.test('only an edit changes the digest that a data directory records', async (t) => {
  const digestOf = async (generate: { count: number; template: object; randomSeed?: number }) =>
    new DeclaredState([await loadSeed({ topics: { a: { generate } } })]).topics.get('a')!.digest
  const generate = { count: 5, template: { name: '{{person.fullName}}' } }
  // Data directories store this digest, so it must be the same in every release.
  t.equal(await digestOf(generate), 'bGwuKNHF2xz8938W931hoNKlbporL9LZYY91/lLeISc=')
  for (const edit of [{ count: 6 }, { randomSeed: 1 }, { template: {} }]) {
    t.not(await digestOf({ ...generate, ...edit }), await digestOf(generate))
  }
})

t.test('records from a schema have the digest that 0.8.0 stored', async (t) => {
  const schema =
    '{"type":"record","name":"User","fields":[{"name":"id","type":"long"},{"name":"at","type":"long"}]}'
  const generate = { count: 5, keys: 2, randomSeed: 3, startTime: 'now' }
  const seed = await loadSeed({
    schemas: { 'users-value': { versions: [{ schema }] } },
    topics: {
      users: { valueSchema: 'users-value', keyField: 'id', timestampField: 'at', generate },
    },
  })
  const { digest } = new DeclaredState([seed]).topics.get('users')!
  t.equal(digest, 'lYi3KZd+mPfA60D9+voHOv+4OkF4qHrBaiiIOcE9mYA=')
})

t.test("a topic's name does not make its records a template", async (t) => {
  const file = join(temporaryDirectory(t), 'seed.yaml')
  writeFileSync(file, 'topics: { a.generate.template: { records: [{ key: 007, value: 0x10 }] } }')
  await using broker = await startBroker({ profile: 'fast', seed: file })
  t.strictSame(await contentOf(broker, 'a.generate.template'), [{ key: '007', value: '0x10' }])
})
