import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import {
  type BrokerOptions,
  type RunningBroker,
  type Seed,
  startBroker,
} from '../../../../../src/index.ts'
import { checkSeed } from '../../../../../src/tools/embedded/seed/seed.ts'
import type { Teardown } from '../../../../support/teardown.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

const YAML = `
schemas:
  customer-value:
    versions:
      - schemaType: PROTOBUF
        schema: |
          syntax = "proto3";
          message Customer { string name = 1; }
  orders-value:
    compatibility: FULL
    versions:
      - schemaType: JSON
        schema: { title: Order, type: object }
      - schemaType: JSON
        schema: { title: An order, type: object }
`

async function start(t: Teardown, options: BrokerOptions): Promise<RunningBroker> {
  const broker = await startBroker({ schemaRegistry: true, ...options })
  t.teardown(() => broker.close())
  return broker
}

interface ResponseBody {
  readonly id?: number
}

/** Sends a request to the registry and returns the response body. */
async function request(broker: RunningBroker, path: string, body?: object) {
  const response = await fetch(`${broker.schemaRegistry!.url}${path}`, {
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
    headers: { 'content-type': 'application/vnd.schemaregistry.v1+json' },
  })
  return (await response.json()) as ResponseBody
}

const register = (broker: RunningBroker, subject: string, title: string) =>
  request(broker, `/subjects/${subject}/versions`, {
    schemaType: 'JSON',
    schema: JSON.stringify({ title }),
  })

t.test('a seed registers schemas, and a second start leaves them unchanged', async (t) => {
  const directory = temporaryDirectory(t)
  const seed = join(temporaryDirectory(t), 'seed.yaml')
  writeFileSync(seed, YAML)
  const first = await start(t, { seed, directory })
  t.strictSame(await request(first, '/subjects'), ['customer-value', 'orders-value'])
  t.match(await request(first, '/subjects/orders-value/versions/2'), { id: 3, schemaType: 'JSON' })
  t.match(await request(first, '/config/orders-value'), { compatibilityLevel: 'FULL' })
  await fetch(`${first.schemaRegistry!.url}/subjects/customer-value`, { method: 'DELETE' })
  await first.close()
  const second = await start(t, { seed, directory })
  t.strictSame(await request(second, '/subjects'), ['orders-value'])
})

const CUSTOMER = 'syntax = "proto3"; message Customer { string name = 1; int64 visits = 2; }'
const ORDER = { type: 'record', name: 'Order', fields: [{ name: 'total', type: 'int' }] }
const SCHEMAS: Seed['schemas'] = {
  'orders-value': { versions: [{ schema: ORDER }] },
  'customers-value': { versions: [{ schema: CUSTOMER, schemaType: 'PROTOBUF' }] },
  'notes-value': { versions: [{ schema: { type: 'object' }, schemaType: 'JSON' }] },
}

t.test('seed records are serialized with the named schemas', async (t) => {
  const bytes = Buffer.from('as it is')
  const topics: Seed['topics'] = {
    orders: {
      keySchema: 'notes-value',
      valueSchema: 'orders-value',
      records: [{ key: { id: 7 }, value: { total: -1 } }, { value: null }, { value: bytes }],
    },
    customers: {
      valueSchema: 'customers-value',
      records: [{ value: { name: 'Ann', visits: '9007199254740993' } }],
    },
  }
  const broker = await start(t, { seed: { schemas: SCHEMAS, topics } })
  const storedBytes = async (topic: string) =>
    (await broker.topic(topic).records()).map(({ keyBytes, valueBytes }) => {
      return [keyBytes, valueBytes].map((each) => each && Buffer.from(each).toString('latin1'))
    })
  // Schema ids are assigned in seed order.
  t.strictSame(await storedBytes('orders'), [
    ['\0\0\0\0\x03{"id":7}', '\0\0\0\0\x01\x01'],
    [null, null],
    [null, 'as it is'],
  ])
  const customer = '\0\0\0\0\x02\0\x0a\x03Ann\x10\x81\x80\x80\x80\x80\x80\x80\x10'
  t.strictSame(await storedBytes('customers'), [[null, customer]])

  const wrong: [valueSchema: string, value: object, message: RegExp][] = [
    [
      'orders-value',
      { total: 'x' },
      /^topics\.a\.records\[1\]\.value: "x" does not match the type int/,
    ],
    ['customers-value', { age: 1 }, /^topics\.a\.records\[1\]\.value: .*age/],
    ['missing', {}, /^topics\.a\.valueSchema: Subject 'missing' not found/],
  ]
  for (const [valueSchema, value, message] of wrong) {
    const records = [{ value: null }, { value }]
    await t.rejects(broker.seed({ topics: { a: { valueSchema, records } } }), { message })
  }
  t.throws(() => checkSeed({ topics: { a: { valueSchema: 1 } } }), {
    message: /must be a subject name/,
  })
})

t.test('reports why a seed cannot be applied', async (t) => {
  const wrong: [seed: object, message: RegExp][] = [
    [{ schemas: { a: { versions: [{}] } } }, /schemas.a.versions\[0\].schema must be a string/],
    [{ schemas: { a: { versions: [{ schema: '', schemaType: 'XML' }] } } }, /AVRO, JSON, PROTOBUF/],
    [{ schemas: { a: { compatibility: 'SOME' } } }, /must be one of NONE, BACKWARD/],
    [{ schemas: { a: { version: [] } } }, /has an unknown field version/],
    [{ schemas: { a: { versions: [{ schema: '', references: [{}] }] } } }, /a name and a subject/],
  ]
  for (const [seed, message] of wrong) t.throws(() => checkSeed(seed), { message })
  const broker = await start(t, {})
  const refused: Seed = { schemas: { a: { versions: [{ schema: '{', schemaType: 'JSON' }] } } }
  await t.rejects(broker.seed(refused), { message: /^schemas\.a\.versions\[0\]: / })
})

t.test('resets and snapshots include schemas, without stale responses', async (t) => {
  const broker = await start(t, { controlPort: 0 })
  t.match(await register(broker, 'a', 'of the test before'), { id: 1 })
  await broker.reset()
  t.strictSame(await request(broker, '/subjects'), [])
  t.match(await request(broker, '/schemas/ids/1'), { error_code: 40403 })
  t.match(await register(broker, 'b', 'other'), { id: 1 }, 'ids restart at 1')
  t.match(await request(broker, '/schemas/ids/1'), { schema: '{"title":"other"}' })

  await broker.undoReset()
  t.match(await request(broker, '/schemas/ids/1'), { schema: '{"title":"of the test before"}' })
  t.match(await register(broker, 'a2', 'after the undo'), { id: 2 })

  const snapshot = await broker.snapshot()
  await register(broker, 'c', 'later')
  await broker.restore(snapshot)
  t.strictSame(await request(broker, '/subjects'), ['a', 'a2'])
  t.match(await register(broker, 'd', 'after that'), { id: 3 })

  await broker.seed({ schemas: { seeded: { versions: [{ schema: {}, schemaType: 'JSON' }] } } })
  t.match(await request(broker, '/subjects/seeded/versions/1'), { id: 4 })
  await register(broker, 'e', 'of a test')
  await broker.reset()
  t.strictSame(await request(broker, '/subjects'), ['a', 'a2', 'd', 'seeded'])
})

t.test('a registration waits for a reset in progress and then takes effect', async (t) => {
  const broker = await start(t, {})
  await register(broker, 'a', 'first')
  const resets = broker.reset()
  const responses = await Promise.all(['x', 'y', 'z'].map((each) => register(broker, each, each)))
  await resets
  t.strictSame(responses.map(({ id }) => id).sort(), [1, 2, 3])
  t.strictSame(await request(broker, '/subjects'), ['x', 'y', 'z'])
})
