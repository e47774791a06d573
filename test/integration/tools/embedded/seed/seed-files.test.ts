import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { type Test, t } from '#tap'
import { type RunningBroker, startBroker } from '../../../../../src/index.ts'
import { ControlClient } from '../../../../../src/tools/cli/context/control-client.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { SeedUploads } from '../../../../../src/tools/embedded/control/routes/seed-uploads.ts'
import { loadSeed } from '../../../../../src/tools/embedded/seed/seed-file.ts'
import { pathIn } from '../../../../../src/tools/embedded/seed/seed-storage.ts'
import { RemoteSchemas } from '../../../../../src/tools/schema-registry/remote-schemas.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { directoryWith, type Files, writeFiles } from '../../../../support/files.ts'
import { warningLog } from '../../../../support/warning-log.ts'

const record = (name: string, ...fields: object[]): string =>
  JSON.stringify({ type: 'record', namespace: 'shop', name, fields })
const CENTS = { name: 'cents', type: 'long' }
const AVRO = {
  'avro/order.avsc': record('Order', { name: 'total', type: 'Money' }),
  'avro/money.avsc': record('Money', CENTS),
}
const ORDER = 'order: { versions: [{ schema: avro/order.avsc }] }'
const registryOf = (broker: RunningBroker) => new RemoteSchemas(broker.schemaRegistry!.url)

t.test('samsa seed and Node load the same files, with the imports of schemas', async (t) => {
  const directory = directoryWith(t, {
    ...AVRO,
    'proto/shop/cart.proto': `syntax = "proto3"; import "shop/item.proto";
      import "google/protobuf/timestamp.proto"; message Cart { Item item = 1; }`,
    'proto/shop/item.proto': '\ufeffsyntax = "proto3";\r\nmessage Item { string id = 1; }',
    'json/user.json': '{ "properties": { "home": { "$ref": "../address.json#" } } }',
    'address.json': Buffer.from('\ufeff{ "type": "object" }', 'utf16le'),
    'data/orders.gz': gzipSync('{"total":{"cents":1}}\n'),
    'seed.yaml': `
      schemas:
        ${ORDER}
        cart: { versions: [{ schema: proto/shop/cart.proto }] }
        user: { versions: [{ schema: json\\user.json }] }
        address: { versions: [{ schema: ./address.json }] }
      topics: { orders: { file: data/orders.gz, valueSchema: order } }`,
  })
  const seed = join(directory, 'seed.yaml')
  await using local = await startBroker({ seed, schemaRegistry: true })
  await using remote = await startBroker({ controlPort: 0, schemaRegistry: true })
  await runCommand('seed', [seed, '--control', remote.controlUrl!], {})
  await remote.reset()
  for (const broker of [local, remote]) {
    const subjects = await registryOf(broker).subjects({})
    t.strictSame(subjects, ['address', 'cart', 'order', 'shop.Money', 'shop/item.proto', 'user'])
    const [order] = await broker.topic('orders').records()
    t.equal(order?.valueBytes?.toString('hex'), '000000000202')
  }
})

t.test('a problem with a schema file names the file and the line', async (t) => {
  for (const [files, message] of [
    [{}, /seed.yaml: schemas.order: .*order.avsc: no such file \(line 2\)/],
    [{ ...AVRO, 'avro/old.avsc': record('Money') }, /money.avsc and .*old.avsc define/],
    [{ ...AVRO, 'avro/money.avsc': record('Money', { name: 'a', type: 'Order' }) }, /circular/],
  ] as const) {
    const directory = directoryWith(t, { ...files, 'seed.yaml': `schemas:\n  ${ORDER}` })
    await t.rejects(loadSeed(join(directory, 'seed.yaml')), { message })
  }
})

t.test("an upload cannot name a file on the broker's disk", async (t) => {
  const path = join(directoryWith(t, { 'a.csv': 'value\n1' }), 'a.csv')
  await using broker = await startBroker({ controlPort: 0 })
  const api = new ControlClient(broker.controlUrl!)
  const { id } = await api.post<{ id: string }>('/seed-uploads')
  const base64 = btoa(JSON.stringify({ topics: { a: { file: path } } }))
  await api.post(`/seed-uploads/${id}/files`, { path: 'seed.json', base64 })
  await t.rejects(api.post(`/seed-uploads/${id}/apply`, { path: 'seed.json' }), /no such file/)
  const schemas = { a: { versions: [{ schema: 'a.avsc' }] } }
  await t.rejects(api.post('/seed', { schemas }), { code: 'SEED_NAMES_FILES' })
})

t.test('uploads join their chunks, and are bounded', async (t) => {
  const uploads = new SeedUploads(10_000)
  const [abandoned, id] = [uploads.create(), uploads.create()]
  uploads.append(abandoned, 'a', Buffer.alloc(8000))
  for (const chunk of ['x', 'y']) uploads.append(id, 'a', Buffer.from(chunk))
  t.equal(uploads.take(id).read('a', 1)?.toString(), 'xy')
  t.throws(() => uploads.take(abandoned), /does not exist/)
  t.throws(() => uploads.append(uploads.create(), 'a', Buffer.alloc(10_000)), /exceed the limit/)
})

/** Returns a function that stops the previous broker, edits files and starts one on the same data. */
function restarter(t: Test) {
  const directory = directoryWith(t, {})
  let broker: RunningBroker | undefined
  t.teardown(() => broker?.close())
  return async (files: Files) => {
    await broker?.close()
    writeFiles(directory, files)
    const { logger, warnings } = warningLog()
    const paths = { directory: join(directory, 'data'), seed: join(directory, 'seed.yaml') }
    broker = await startBroker({ ...paths, logger, schemaRegistry: true })
    return { broker, warnings }
  }
}

t.test('a restart registers edited schemas, and reports incompatible ones', async (t) => {
  const restart = restarter(t)
  await restart({ ...AVRO, 'seed.yaml': `schemas: { ${ORDER} }` })
  t.strictSame((await restart({})).warnings, [])
  const unit = { name: 'unit', type: 'string', default: 'EUR' }
  const edited = await restart({ 'avro/money.avsc': record('Money', CENTS, unit) })
  assertMatch(t, edited.warnings, [/shop.Money: .* version 2/, /order: .* version 2/])
  const rejected = await restart({ 'avro/order.avsc': record('Order', CENTS) })
  assertMatch(t, rejected.warnings, [
    /not registered.*"compatibility: NONE".*has no default in the new schema/,
  ])
  t.notMatch(rejected.warnings[0], /oldSchema:/)
  const lenient = ORDER.replace('{', '{ compatibility: NONE,')
  const { broker } = await restart({ 'seed.yaml': `schemas: { ${lenient} }` })
  t.strictSame(await registryOf(broker).versions('order', {}), [1, 2, 3])
  t.strictSame(await registryOf(broker).versions('shop.Money', {}), [1, 2], 'nothing is removed')
})

t.test('after a reverted edit, records use the schemas of the files', async (t) => {
  const restart = restarter(t)
  const schemas = `schemas: { shop.Money: { compatibility: NONE }, ${ORDER.replace('{', '{ compatibility: NONE,')} }`
  await restart({ ...AVRO, 'seed.yaml': schemas })
  await restart({ 'avro/money.avsc': record('Money', CENTS, { name: 'unit', type: 'string' }) })
  const topics =
    'topics: { new: { valueSchema: order, records: [{ value: { total: { cents: 1 } } }] } }'
  const { broker, warnings } = await restart({ ...AVRO, 'seed.yaml': `${schemas}\n${topics}` })
  t.strictSame(warnings, [])
  t.strictSame(await registryOf(broker).versions('order', {}), [1, 2])
  const [order] = await broker.topic('new').records()
  t.equal(order?.valueBytes?.toString('hex'), '000000000202')
})

t.test("an unchanged seed leaves a client's schemas and compatibility level", async (t) => {
  const restart = restarter(t)
  const seed =
    'schemas: { money: { compatibility: FULL, versions: [{ schema: avro/money.avsc }] } }'
  let { broker } = await restart({ ...AVRO, 'seed.yaml': seed })
  const call = async (method: string, path: string, body?: object) => {
    const headers = { 'content-type': 'application/json' }
    const request = { method, headers, body: body ? JSON.stringify(body) : null }
    return (await fetch(`${broker.schemaRegistry!.url}${path}`, request)).json()
  }
  await call('PUT', '/config/money', { compatibility: 'NONE' })
  await call('POST', '/subjects/money/versions', { schema: record('Money') })
  for (const query of ['', '?permanent=true'])
    await call('DELETE', `/subjects/money/versions/1${query}`)

  // An earlier release has recorded no subjects.
  const unrecorded = { 'data/samsa-seeded-subjects': '' }
  for (const files of [{}, unrecorded, {}]) {
    const restarted = await restart(files)
    broker = restarted.broker
    assertMatch(t, restarted.warnings, files === unrecorded ? [/is left unchanged/] : [])
    t.strictSame(await call('GET', '/subjects/money/versions'), [2])
    t.match(await call('GET', '/config/money'), { compatibilityLevel: 'NONE' })
  }
  const edited = await restart({ 'avro/money.avsc': `${AVRO['avro/money.avsc']}\n` })
  assertMatch(t, edited.warnings, [/as version 3/])
})

t.test('repeated separators do not change a path', async (t) => {
  t.equal(pathIn('.//', 'a.csv'), 'a.csv')
  t.equal(pathIn('a//', '../b'), 'b')
  t.equal(pathIn('//host/share/', 'a'), '//host/share/a')
})

t.test('a changed partition count is a warning whose command applies it', async (t) => {
  const restart = restarter(t)
  await restart({
    'seed.yaml':
      'topics: { more:, fewer: { partitions: 2 }, removed: { records: [{ value: a }] } }',
  })
  const changed = await restart({
    'seed.yaml': `
      topics: { more: { partitions: 3, records: [{ partition: 2 }] }, fewer: { partitions: 1 } }
      groups: { billing: { offsets: { more: { 2: 1 } } } }`,
  })
  t.equal(changed.warnings.length, 2)
  for (const warning of [...changed.warnings]) {
    await runCommand(
      'topics',
      /run: samsa topics (.* --bootstrap .*)/.exec(warning)![1]!.split(' '),
      {},
    )
  }
  const { broker, warnings } = await restart({})
  t.strictSame(warnings, [])
  assertMatch(t, await broker.topic('more').records(), [{ partition: 2 }])
  assertMatch(t, await broker.group('billing').offsets(), [{ partition: 2, offset: 1 }])
  t.equal(await broker.topic('removed').count(), 1)
})
