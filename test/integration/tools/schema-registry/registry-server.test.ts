import { t } from '#tap'
import { silentLogger } from '../../../../src/env/logger.ts'
import { startBroker, startCluster } from '../../../../src/index.ts'
import type { RegistryAccess } from '../../../../src/tools/schema-registry/http/access.ts'
import { RegistryHandler } from '../../../../src/tools/schema-registry/http/registry-handler.ts'
import { containing } from '../../../support/assert-match.ts'
import { RegistryFixture, V1 } from '../../../support/schema-registry/registry-fixture.ts'
import { registryOn } from '../../../support/schema-registry/started-registry.ts'

const JSON_TYPE = 'application/json'
const NO_VERSION = 'application/vnd.schemaregistry+json'

t.test('the registry listens as configured and is disabled by default', async (t) => {
  const broker = await startBroker()
  t.teardown(() => broker.close())
  t.equal(broker.schemaRegistry, undefined)
  const first = await RegistryFixture.start(t)
  t.match(first.url, /^http:\/\/127\.0\.0\.1:\d+$/)
  t.match(await first.request('GET', '/'), { status: 200, type: V1, text: '{}' })
  const port = Number(new URL(first.url).port)
  const taken = startBroker({ schemaRegistry: { port } })
  await t.rejects(taken, { message: `cannot start the schema registry: port ${port} is in use` })
  await first.broker.close()
  await t.rejects(first.request('GET', '/'))
  const second = await RegistryFixture.start(t, { schemaRegistry: { port } })
  t.equal(second.url, first.url)
  // @ts-expect-error unknown option
  await t.rejects(startBroker({ schemaRegistry: { ports: 1 } }), {
    message: /Unknown option ports/,
  })
})

t.test('an idle connection stays open for 30 s', async (t) => {
  const registry = await RegistryFixture.start(t)
  const { headers } = await fetch(registry.url)
  t.equal(headers.get('keep-alive'), 'timeout=30')
})

t.test('a cluster has one shared registry', async (t) => {
  const cluster = await startCluster({ brokers: 2, schemaRegistry: true })
  t.teardown(() => cluster.close())
  const response = await fetch(`${cluster.schemaRegistry!.url}/v1/metadata/id`)
  const clusters = {
    'kafka-cluster': cluster.clusterId,
    'schema-registry-cluster': 'schema-registry',
  }
  t.strictSame(await response.json(), { scope: { path: [], clusters } })
})

t.test('invalid requests get the matching HTTP status', async (t) => {
  const registry = await RegistryFixture.start(t)
  const assertRejected = async (
    status: number,
    message: string,
    ...args: Parameters<typeof registry.request>
  ) => {
    const result = await registry.request(...args)
    t.match(result, { status, body: { error_code: status } }, `${args}`)
    t.match(result.body.message, containing(message))
  }
  await assertRejected(404, 'HTTP 404 Not Found: no route matches /nothing', 'GET', '/nothing')
  for (const path of ['/dek-registry/v1/keks', '/exporters', '/associations', '/roles']) {
    await assertRejected(404, 'HTTP 404 Not Found', 'GET', path)
  }
  await assertRejected(404, 'the schema id must be an integer, not one', 'GET', '/schemas/ids/one')
  await assertRejected(404, 'the schema id must be an integer', 'GET', '/schemas/ids/99999999999')
  await assertRejected(
    405,
    'HTTP 405 Method Not Allowed: /subjects allows only GET',
    'DELETE',
    '/subjects',
  )
  await assertRejected(
    400,
    'invalid percent-encoding in the path segment %ff',
    'GET',
    '/subjects/%ff/versions',
  )
  await assertRejected(400, 'offset must be an integer', 'GET', '/subjects?offset=x')
  const text = { 'content-type': 'text/plain' }
  await assertRejected(415, 'HTTP 415 Unsupported Media Type', 'POST', '/subjects/x', '{}', text)
  const html = { accept: 'text/html' }
  await assertRejected(406, 'HTTP 406 Not Acceptable', 'GET', '/subjects', undefined, html)
  await assertRejected(400, 'the body is not valid JSON', 'POST', '/subjects/x', '{')
  await assertRejected(400, 'the body must be an object', 'POST', '/subjects/x', '[]')
  await assertRejected(400, 'the body.schema must be a string', 'POST', '/subjects/x', {
    schema: {},
  })
})

t.test('a response has the requested media type', async (t) => {
  const registry = await RegistryFixture.start(t)
  const typeFor = async (accept: string) => {
    return (await registry.request('GET', '/schemas/types', undefined, { accept })).type
  }
  t.equal(await typeFor('*/*'), V1)
  t.equal(await typeFor('application/*'), V1)
  t.equal(await typeFor(JSON_TYPE), JSON_TYPE)
  t.equal(await typeFor(NO_VERSION), NO_VERSION)
  t.equal(await typeFor(`${V1}, ${NO_VERSION}, ${JSON_TYPE}`), V1)
  t.equal(await typeFor(`${V1};q=0.5, ${JSON_TYPE}`), JSON_TYPE)
  t.equal(await typeFor(`${V1};q=0, */*;q=0.1`), NO_VERSION)
  t.equal(await typeFor('text/html, */*;q=0.1'), V1)
})

t.test('cross-origin requests are rejected', async (t) => {
  const registry = await RegistryFixture.start(t)
  const headers = { origin: 'http://evil.example' }
  t.match(await registry.request('GET', '/subjects', undefined, headers), {
    status: 403,
    body: { error_code: 403 },
  })
})

t.test('a broker can close while registry requests are in flight', async (t) => {
  const errors: unknown[] = []
  const logger = { ...silentLogger, error: (...error: unknown[]) => errors.push(error) }
  const registry = await RegistryFixture.start(t, { logger })
  const pending = Array.from({ length: 40 }, (_, i) => {
    const body = { schema: JSON.stringify({ type: 'record', name: `r${i}`, fields: [] }) }
    const result = registry.request('POST', `/subjects/s${i % 4}/versions`, body)
    return result.then(
      ({ status }) => status,
      () => 'disconnected',
    )
  })
  await Promise.race(pending)
  await registry.broker.close()
  const outcomes = new Set(await Promise.all(pending))
  t.ok(outcomes.size > 0)
  for (const outcome of outcomes)
    t.ok([200, 409, 500, 'disconnected'].includes(outcome), `${outcome}`)
  t.strictSame(errors, [])
})

t.test('an internal error is logged and hidden from clients', async (t) => {
  const fault = new TypeError('x is undefined')
  const logged: object[] = []
  const handler = new RegistryHandler({
    registry: registryOn(() => {
      throw fault
    }),
    clusterId: () => 'x',
    around: () => undefined,
    access: { admit() {}, async requireAllowed() {} } as unknown as RegistryAccess,
    logger: { ...silentLogger, error: (fields: object) => logged.push(fields) },
  })
  const head = { method: 'GET', target: '/subjects', headers: {} }
  const result = await handler.respond({
    ...head,
    body: Buffer.alloc(0),
    onAbandoned() {},
  } as never)
  const body = { error_code: 50001, message: 'internal schema registry error' }
  t.match(result, { status: 500, body: JSON.stringify(body) })
  t.strictSame(logged, [{ err: fault }])
})
