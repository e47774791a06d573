import { type Test, t } from '#tap'
import { assertMatch, containing } from '../../../support/assert-match.ts'
import { RegistryFixture, V1 } from '../../../support/schema-registry/registry-fixture.ts'

/** A record with these fields; `?` makes one optional. */
const record = (name: string, ...fields: string[]) => ({
  type: 'record',
  name,
  fields: fields.map((field) =>
    field.endsWith('?')
      ? { name: field.slice(0, -1), type: ['null', 'string'], default: null }
      : { name: field, type: 'string' },
  ),
})
const schemaBody = (schema: unknown, more: object = {}) => ({
  schema: JSON.stringify(schema),
  ...more,
})
const ORDER = record('Order', 'id')
const ORDER_V2 = record('Order', 'id', 'note?')
const INCOMPATIBLE = record('Order', 'id', 'price')

const registry = await RegistryFixture.start(t)

/** Invalid requests, each with the expected error code and message. */
type ErrorCases = readonly (readonly [
  code: number,
  message: string | RegExp,
  method: string,
  path: string,
  body?: unknown,
])[]

async function assertErrors(t: Test, cases: ErrorCases): Promise<void> {
  for (const [code, message, method, path, body] of cases) {
    const response = await registry.request(method, path, body)
    t.match(
      response,
      { type: V1, body: { error_code: code } },
      `${method} ${path}: ${response.text}`,
    )
    t.equal(String(response.status), String(code).slice(0, 3), `${method} ${path}`)
    t.match(response.body.message, typeof message === 'string' ? containing(message) : message)
  }
}

t.test('schemas are registered, and found by id, guid, subject and version', async (t) => {
  await registry.broker.reset()
  const get = (path: string) => registry.get(path)
  t.strictSame(await get('/subjects'), [])
  t.strictSame(await get('/schemas'), [])
  const first = await registry.request('POST', '/subjects/orders-value/versions', schemaBody(ORDER))
  const text = JSON.stringify(ORDER)
  t.match(first, { status: 200, type: V1, body: { id: 1, version: 1, schema: text } })
  const { guid } = first.body
  const content = { guid, schemaType: 'AVRO', schema: text }
  t.strictSame(first.body, { id: 1, version: 1, ...content })
  const { ts } = (await get('/schemas/ids/1')) as { ts: number }
  t.type(ts, 'number')
  const stored = { ...content, ts, deleted: false }
  t.equal(await registry.register('orders-value', ORDER_V2), 2)
  t.equal(await registry.register('others-value', ORDER), 1, 'one id for one schema')

  t.strictSame(await get('/schemas/ids/1'), { subject: 'orders-value', version: 1, ...stored })
  t.match(await get('/schemas/ids/1?fetchMaxId=true'), { maxId: 2 })
  t.strictSame(await get('/schemas/ids/1/schema'), ORDER, 'the raw schema')
  t.strictSame(await get('/schemas/ids/1/subjects'), ['orders-value', 'others-value'])
  t.strictSame(await get('/schemas/ids/1/subjects?offset=1&limit=5'), ['others-value'])
  const versions = [
    { subject: 'orders-value', version: 1 },
    { subject: 'others-value', version: 1 },
  ]
  t.strictSame(await get('/schemas/ids/1/versions'), versions)
  t.strictSame(await get('/schemas/ids/1/versions?limit=1'), versions.slice(0, 1))
  t.match(await get(`/schemas/guids/${guid}`), { guid, schema: text })
  t.strictSame(await get(`/schemas/guids/${guid}/ids`), [{ context: '.', id: 1 }])
  t.strictSame(
    new Set((await get('/schemas/types')) as string[]),
    new Set(['AVRO', 'JSON', 'PROTOBUF']),
  )

  t.strictSame(await get('/subjects'), ['orders-value', 'others-value'])
  t.strictSame(await get('/subjects?subjectPrefix=ot'), ['others-value'])
  t.strictSame(await get('/subjects?limit=1'), ['orders-value'])
  t.strictSame(await get('/subjects?offset=-1&limit=0'), [])
  t.strictSame(await get('/subjects/orders-value/versions'), [1, 2])
  t.strictSame(await get('/subjects/orders-value/versions/'), [1, 2], 'a slash at the end')
  t.strictSame(await get('/subjects/orders-value/versions?offset=1'), [2])
  const version = { subject: 'orders-value', version: 1, id: 1, ...stored }
  t.strictSame(await get('/subjects/orders-value/versions/1'), version)
  for (const name of ['2', 'latest', '-1']) {
    t.match(await get(`/subjects/orders-value/versions/${name}`), { version: 2 }, name)
  }
  t.strictSame(await get('/subjects/orders-value/versions/latest/schema'), ORDER_V2)
  t.match(await registry.request('POST', '/subjects/orders-value', schemaBody(ORDER)), {
    body: version,
  })
  assertMatch(t, await get('/schemas'), [
    { version: 1 },
    { version: 2 },
    { subject: 'others-value' },
  ])
  assertMatch(t, await get('/schemas?subjectPrefix=orders&latestOnly=true'), [{ version: 2 }])
  assertMatch(t, await get('/schemas?offset=2&limit=1'), [{ subject: 'others-value' }])

  const head = await fetch(`${registry.url}/subjects/orders-value/versions`, { method: 'HEAD' })
  t.equal(head.status, 200)
  t.equal(await head.text(), '')
  const none = '00000000-0000-0000-0000-000000000000'
  await assertErrors(t, [
    [40403, 'Schema 9 not found', 'GET', '/schemas/ids/9'],
    [40403, 'Schema 9 not found', 'GET', '/schemas/ids/9/schema'],
    [40403, 'Schema 9 not found', 'GET', '/schemas/ids/9/subjects'],
    [40403, 'Schema 9 not found', 'GET', '/schemas/ids/9/versions'],
    [40403, `Schema ${none} not found`, 'GET', `/schemas/guids/${none}`],
    [40403, `Schema ${none} not found`, 'GET', `/schemas/guids/${none}/ids`],
    [40401, "Subject 'x' not found.", 'GET', '/subjects/x/versions'],
    [40401, "Subject 'x' not found.", 'GET', '/subjects/x/versions/1'],
    [40401, "Subject 'x' not found.", 'GET', '/subjects/x/versions/1/schema'],
    [40401, "Subject 'x' not found.", 'GET', '/subjects/x/versions/1/referencedby'],
    [40401, "Subject 'x' not found.", 'POST', '/subjects/x', schemaBody(ORDER)],
    [40402, 'Version 3 not found.', 'GET', '/subjects/orders-value/versions/3'],
    [40402, 'Version 3 not found.', 'GET', '/subjects/orders-value/versions/3/schema'],
    [40402, 'Version 3 not found.', 'GET', '/subjects/orders-value/versions/3/referencedby'],
    [40403, 'Schema not found', 'POST', '/subjects/orders-value', schemaBody(INCOMPATIBLE)],
    [42201, /./, 'POST', '/subjects/orders-value', { schema: '{"type":"nothing"}' }],
    [42202, "version 'one' is not a valid", 'GET', '/subjects/orders-value/versions/one'],
    [42202, "version '0' is not a valid", 'GET', '/subjects/orders-value/versions/0/schema'],
    [42202, "version '-2' is not", 'GET', '/subjects/orders-value/versions/-2/referencedby'],
  ])
})

t.test('invalid registrations are rejected with the cause', async (t) => {
  await registry.broker.reset()
  await registry.register('orders', ORDER)
  const path = '/subjects/orders/versions'
  const rule = { name: 'a b', kind: 'CONDITION', mode: 'WRITE', type: 'CEL', expr: 'true' }
  await assertErrors(t, [
    [
      409,
      /incompatible with an earlier schema for subject "orders".*price/,
      'POST',
      path,
      schemaBody(INCOMPATIBLE),
    ],
    [42201, 'Invalid schema: the type requires', 'POST', path, { schema: '{"type":"record"}' }],
    [42201, 'Empty schema', 'POST', path, {}],
    [42201, 'Invalid schema type XML', 'POST', path, schemaBody(ORDER, { schemaType: 'XML' })],
    [42205, 'is not in import mode', 'POST', path, schemaBody(ORDER_V2, { id: 7 })],
    [42208, "subject '__GLOBAL' is not", 'POST', '/subjects/__GLOBAL/versions', schemaBody(ORDER)],
    [
      42210,
      "Invalid rule 'a b'",
      'POST',
      path,
      schemaBody(ORDER_V2, { ruleSet: { domainRules: [rule] } }),
    ],
    [
      400,
      'the body.references[0] requires version',
      'POST',
      path,
      schemaBody(ORDER, { references: [{ name: 'a', subject: 'b' }] }),
    ],
    [
      400,
      'the body.references[0] must be',
      'POST',
      path,
      schemaBody(ORDER, { references: [null] }),
    ],
    [400, 'the body.id must be an integer', 'POST', path, schemaBody(ORDER, { id: 1.5 })],
  ])
  await registry.request('PUT', '/mode/orders', { mode: 'READONLY' })
  await assertErrors(t, [[42205, 'read-only mode', 'POST', path, schemaBody(ORDER_V2)]])
  t.equal(await registry.register('orders', ORDER), 1, 'an existing schema returns its id')
})

t.test('subjects and versions are soft-deleted, then permanently deleted', async (t) => {
  await registry.broker.reset()
  const remove = async (path: string) => (await registry.request('DELETE', path)).body
  await registry.register('orders', ORDER)
  await registry.register('orders', ORDER_V2)
  await assertErrors(t, [
    [40401, "Subject 'x' not found.", 'DELETE', '/subjects/x'],
    [40401, "Subject 'x' not found.", 'DELETE', '/subjects/x/versions/1'],
    [40402, 'Version 9 not found.', 'DELETE', '/subjects/orders/versions/9'],
    [42202, "version 'all' is not", 'DELETE', '/subjects/orders/versions/all'],
    [40405, 'was not deleted first', 'DELETE', '/subjects/orders?permanent=true'],
    [40407, 'was not deleted first', 'DELETE', '/subjects/orders/versions/1?permanent=true'],
  ])
  t.equal(await remove('/subjects/orders/versions/1'), 1)
  t.strictSame(await registry.get('/subjects/orders/versions'), [2])
  t.strictSame(await registry.get('/subjects/orders/versions?deleted=true'), [1, 2])
  t.strictSame(await registry.get('/subjects/orders/versions?deletedOnly=true'), [1])
  t.match(await registry.get('/subjects/orders/versions/1?deleted=true'), { deleted: true })
  t.match(
    await registry.get('/schemas/ids/1'),
    { deleted: true },
    'the schema is still available by id',
  )
  t.strictSame(await registry.get('/schemas/ids/1/subjects'), [])
  t.strictSame(await registry.get('/schemas/ids/1/subjects?deleted=true'), ['orders'])
  const found = await registry.request('POST', '/subjects/orders?deleted=true', schemaBody(ORDER))
  t.match(found.body, { version: 1 })
  await assertErrors(t, [
    [40406, 'was soft deleted', 'DELETE', '/subjects/orders/versions/1'],
    [40402, 'Version 1 not found.', 'GET', '/subjects/orders/versions/1'],
    [40403, 'Schema not found', 'POST', '/subjects/orders', schemaBody(ORDER)],
  ])
  t.equal(await remove('/subjects/orders/versions/1?permanent=true'), 1)
  t.strictSame(await remove('/subjects/orders'), [2])
  t.strictSame(await registry.get('/subjects'), [])
  t.strictSame(await registry.get('/subjects?deleted=true'), ['orders'])
  t.strictSame(await registry.get('/subjects?deletedOnly=true'), ['orders'])
  assertMatch(t, await registry.get('/schemas?deleted=true'), [
    { subject: 'orders', deleted: true },
  ])
  await assertErrors(t, [[40404, 'was soft deleted', 'DELETE', '/subjects/orders']])
  t.strictSame(await remove('/subjects/orders?permanent=true'), [2])
  t.strictSame(await registry.get('/subjects?deleted=true'), [])
})

t.test('schemas can reference others, which then cannot be deleted', async (t) => {
  await registry.broker.reset()
  await registry.register('id', record('Id', 'text'))
  const order = { type: 'record', name: 'Order', fields: [{ name: 'id', type: 'Id' }] }
  const references = [{ name: 'Id', subject: 'id', version: 1 }]
  const id = await registry.register('orders', order, { references })
  assertMatch(t, await registry.get(`/schemas/ids/${id}`), { references })
  assertMatch(t, await registry.get('/subjects/orders/versions/1'), { references })
  t.strictSame(await registry.get('/subjects/id/versions/1/referencedby'), [id])
  t.strictSame(await registry.get('/subjects/id/versions/1/referencedby?offset=1'), [])
  await assertErrors(t, [
    [42206, 'One or more references exist', 'DELETE', '/subjects/id'],
    [42206, 'One or more references exist', 'DELETE', '/subjects/id/versions/1'],
  ])
})

t.test('compatibility can be checked before registration', async (t) => {
  await registry.broker.reset()
  await registry.register('orders', ORDER)
  const request = async (path: string, schema: object) =>
    (
      await registry.request(
        'POST',
        `/compatibility/subjects/orders/versions${path}`,
        schemaBody(schema),
      )
    ).body
  t.strictSame(await request('/latest', ORDER_V2), { is_compatible: true })
  t.strictSame(await request('', ORDER_V2), { is_compatible: true })
  t.strictSame(await request('/', INCOMPATIBLE), { is_compatible: false })
  t.strictSame(await request('/1', INCOMPATIBLE), { is_compatible: false })
  assertMatch(t, await request('/1?verbose=true', INCOMPATIBLE), {
    is_compatible: false,
    messages: [/price/, '{oldSchemaVersion: 1}', /oldSchema:/, /BACKWARD/],
  })
  t.strictSame(await request('?verbose=true', ORDER_V2), { is_compatible: true, messages: [] })
  const path = '/compatibility/subjects/orders/versions'
  await assertErrors(t, [
    [
      40401,
      "Subject 'x' not found.",
      'POST',
      '/compatibility/subjects/x/versions/1',
      schemaBody(ORDER),
    ],
    [40402, 'Version 2 not found.', 'POST', `${path}/2`, schemaBody(ORDER)],
    [42201, 'a schema requires', 'POST', path, { schema: '{}' }],
    [42201, 'a schema requires', 'POST', `${path}/1`, { schema: '{}' }],
    [42202, "version 'x' is not", 'POST', `${path}/x`, schemaBody(ORDER)],
  ])
})

t.test('configs apply globally, to a context or to a subject', async (t) => {
  await registry.broker.reset()
  const put = async (path: string, body: object) => (await registry.request('PUT', path, body)).body
  t.strictSame(await registry.get('/config'), { compatibilityLevel: 'BACKWARD' })
  await assertErrors(t, [
    [40408, "Subject 'x' does not have subject-level compatibility", 'GET', '/config/x'],
    [40401, "Subject 'x' not found.", 'DELETE', '/config/x'],
    [42203, 'Invalid compatibility level.', 'PUT', '/config', { compatibility: 'SOME' }],
    [42203, 'Invalid compatibility level.', 'PUT', '/config/x', { compatibility: 'SOME' }],
  ])
  t.strictSame(await put('/config', { compatibility: 'full' }), { compatibility: 'FULL' })
  t.match(await registry.get('/config/x?defaultToGlobal=true'), { compatibilityLevel: 'FULL' })
  const own = { compatibility: 'NONE', normalize: true, unknown: 1 }
  t.strictSame(await put('/config/x', own), { compatibility: 'NONE', normalize: true })
  t.match(await registry.get('/config/x'), { compatibilityLevel: 'NONE', normalize: true })
  const kept = {
    aliasForDeks: 'y',
    validateNewSchemas: true,
    validateRules: true,
    validateFields: false,
    compatibilityPolicy: 'STRICT',
  }
  t.strictSame(await put('/config/x', kept), kept)
  t.match(await registry.get('/config/x'), { compatibilityLevel: 'NONE', ...kept })
  t.match((await registry.request('DELETE', '/config/x')).body, { compatibilityLevel: 'NONE' })
  t.match((await registry.request('DELETE', '/config')).body, { compatibilityLevel: 'FULL' })
  t.match(await registry.get('/config'), { compatibilityLevel: 'BACKWARD' })

  t.strictSame(await registry.get('/mode'), { mode: 'READWRITE' })
  await registry.register('orders', ORDER)
  await assertErrors(t, [
    [40409, "Subject 'x' does not have subject-level mode", 'GET', '/mode/x'],
    [40401, "Subject 'x' not found.", 'DELETE', '/mode/x'],
    [42204, 'Invalid mode.', 'PUT', '/mode', { mode: 'OPEN' }],
    [42204, 'Invalid mode.', 'PUT', '/mode/x', {}],
    [42205, 'Cannot import since found existing subjects', 'PUT', '/mode', { mode: 'IMPORT' }],
  ])
  t.strictSame(await put('/mode?force=true', { mode: 'IMPORT' }), { mode: 'IMPORT' })
  t.equal(await registry.register('imported', ORDER, { id: 1, version: 5 }), 1)
  t.strictSame(await registry.get('/subjects/imported/versions'), [5])
  t.strictSame(await put('/mode/x', { mode: 'READONLY' }), { mode: 'READONLY' })
  t.strictSame(await registry.get('/mode/x'), { mode: 'READONLY' })
  t.strictSame(await registry.get('/mode/y?defaultToGlobal=true'), { mode: 'IMPORT' })
  t.strictSame((await registry.request('DELETE', '/mode/x')).body, { mode: 'READONLY' })
  t.strictSame((await registry.request('DELETE', '/mode?recursive=true')).body, { mode: 'IMPORT' })
  await put('/mode', { mode: 'READONLY' })
  await assertErrors(t, [
    [42205, 'read-only mode', 'DELETE', '/subjects/orders'],
    [42205, 'read-only mode', 'DELETE', '/subjects/orders/versions/1'],
  ])
})

t.test('metadata and rules are returned and can be used to find versions', async (t) => {
  await registry.broker.reset()
  const metadata = { properties: { major: '1', owner: 'Ann' }, tags: { '**.id': ['PII'] } }
  const rule = { name: 'notEmpty', kind: 'CONDITION', mode: 'WRITE', type: 'CEL', expr: 'true' }
  const ruleSet = { domainRules: [rule] }
  await registry.register('orders', ORDER, { metadata, ruleSet })
  await registry.register('orders', ORDER_V2, { metadata: { properties: { major: '2' } } })
  assertMatch(t, await registry.get('/subjects/orders/versions/1'), { metadata, ruleSet })
  const path = '/subjects/orders/metadata'
  t.match(await registry.get(`${path}?key=major&value=1&key=owner&value=Ann`), { version: 1 })
  t.match(await registry.get(`${path}?key=major&value=2`), { version: 2 })
  await assertErrors(t, [
    [40401, "Subject 'x' not found.", 'GET', '/subjects/x/metadata?key=a&value=b'],
    [40403, 'Schema not found', 'GET', `${path}?key=major&value=3`],
    [400, 'the query has 1 key parameters but 0 value parameters', 'GET', `${path}?key=major`],
  ])
  const nothing = { metadata: null, ruleSet: null, references: null, schemaType: null, id: null }
  t.equal(await registry.register('plain', '"string"', nothing), 3, 'some clients send nulls')
})

t.test('subjects may have any name and belong to contexts', async (t) => {
  await registry.broker.reset()
  const names = ['with/slash', 'with space', 'a+b', 'ü%20', 'a?b#c']
  for (const name of names) await registry.register(name, ORDER)
  t.strictSame(await registry.get('/subjects'), [...names].sort())
  for (const name of names) {
    const path = `/subjects/${encodeURIComponent(name)}/versions/latest`
    t.match(await registry.get(path), { subject: name })
  }

  const schema = record('Sale', 'id')
  t.equal(await registry.register(':.sales:orders', schema), 1, 'each context has its own ids')
  const sales = '/contexts/:.sales:'
  t.strictSame(await registry.get('/contexts'), ['.', '.sales'])
  t.strictSame(await registry.get('/contexts?contextPrefix=.s'), ['.sales'])
  for (const url of [sales, '/contexts/.sales', '/contexts/sales']) {
    t.strictSame(await registry.get(`${url}/subjects`), [':.sales:orders'], url)
  }
  t.match(await registry.get(`${sales}/subjects/orders/versions/1`), { subject: ':.sales:orders' })
  t.strictSame(await registry.get(`${sales}/schemas/ids/1/schema`), schema)
  t.strictSame(await registry.get('/schemas/ids/1/schema?subject=:.sales:'), schema)
  t.strictSame(await registry.get('/schemas/ids/1/schema'), ORDER)
  assertMatch(t, await registry.get(`${sales}/schemas`), [{ subject: ':.sales:orders' }])
  t.strictSame(await registry.get('/subjects?subjectPrefix='), [...names].sort())
  t.equal(((await registry.get('/subjects')) as unknown[]).length, names.length + 1)
  await registry.request('PUT', `${sales}/config`, { compatibility: 'NONE' })
  t.match(await registry.get('/config/:.sales:'), { compatibilityLevel: 'NONE' })
  t.match(await registry.get('/config'), { compatibilityLevel: 'BACKWARD' })

  const order = { type: 'record', name: 'All', fields: [{ name: 'sale', type: 'Sale' }] }
  const references = [{ name: 'Sale', subject: 'orders', version: 1 }]
  await registry.register(':.sales:all', order, { references })
  const all = '/subjects/:.sales:all/versions/1'
  assertMatch(t, await registry.get(all), { references: [{ subject: 'orders' }] })
  const qualified = { references: [{ subject: ':.sales:orders' }] }
  assertMatch(t, await registry.get(`${all}?referenceFormat=qualified`), qualified)

  await assertErrors(t, [[42211, 'is not empty', 'DELETE', '/contexts/.sales']])
  for (const subject of ['all', 'orders']) {
    await registry.request('DELETE', `${sales}/subjects/${subject}`)
    await registry.request('DELETE', `${sales}/subjects/${subject}?permanent=true`)
  }
  t.match(await registry.request('DELETE', '/contexts/.sales'), { status: 204, text: '' })
})
