import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import type { Teardown } from '../../../../support/teardown.ts'

/** Starts a broker with a schema registry, and returns a function that sends it requests. */
async function start(t: Teardown) {
  const broker = await startBroker({ schemaRegistry: true, controlPort: 0 })
  t.teardown(() => broker.close())
  const { url } = broker.schemaRegistry!
  const request = async (method: string, path: string, body?: object) => {
    const response = await fetch(`${url}${path}`, {
      method,
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      headers: { 'content-type': 'application/vnd.schemaregistry.v1+json' },
    })
    return { status: response.status, body: await response.json() }
  }
  return { broker, request }
}

const VERSIONS = '/subjects/orders-value/versions'
const types = (request: (method: string, path: string) => Promise<{ status: number }>) =>
  request('GET', '/schemas/types')

t.test('fails only the next registration', async (t) => {
  const { broker, request } = await start(t)
  const fault = broker.faults.error('POST /subjects/*/versions', 42201).once()
  t.equal((await types(request)).status, 200)
  t.strictSame(await request('POST', VERSIONS, { schema: '"string"' }), {
    status: 422,
    body: { error_code: 42201, message: 'Injected fault' },
  })
  await fault.waitForHits()
  broker.faults.error('/**', 503, { message: 'not today', times: 1 })
  t.match(await types(request), { status: 503, body: { error_code: 503, message: 'not today' } })
  t.equal((await types(request)).status, 200)
  t.strictSame(broker.faults.active, [])
})

t.test('delays and drops registry responses', async (t) => {
  const { broker, request } = await start(t)
  const delay = broker.faults.delay('GET /schemas/types', 150)
  const startMs = performance.now()
  t.equal((await types(request)).status, 200)
  t.ok(performance.now() - startMs >= 149)
  await delay.stop()

  for (const when of ['before', 'after'] as const) {
    await using _ = broker.faults.disconnect('GET /schemas/types', when)
    await t.rejects(types(request), when)
  }
  const drop = broker.faults.drop('/schemas/**')
  const dropped = types(request)
  await drop.waitForHits()
  await drop.stop()
  t.equal((await dropped).status, 200, 'the response is sent when the fault is stopped')

  broker.faults.drop('/**')
  const lost = types(request)
  lost.catch(() => {})
  await broker.faults.active[0]!.waitForHits()
  await broker.reset()
  await t.rejects(lost, 'a reset closes held connections')
  t.equal((await types(request)).status, 200)
})

t.test('rejects faults that the registry does not support', async (t) => {
  const { broker } = await start(t)
  const unsupported: [spec: object, message: RegExp][] = [
    [{ kind: 'throttle', api: '/**', ms: 1 }, /support only error, delay, disconnect, drop/],
    [{ kind: 'delay', api: '/**', ms: 1, topic: 'orders' }, /do not support the topic selector/],
    [{ kind: 'error', api: '/**', error: 'NOT_CONTROLLER' }, /error_code such as 42201/],
    [{ kind: 'error', api: '/**', error: 200 }, /error_code such as 42201/],
    [{ kind: 'delay', api: ['/**', 'Produce'], ms: 1 }, /must be a Kafka API name/],
  ]
  for (const [spec, message] of unsupported) {
    t.throws(() => broker.faults.add(spec as never), { message }, JSON.stringify(spec))
  }
})

t.test('the control API injects registry faults and finds registry requests', async (t) => {
  const { broker, request } = await start(t)
  const control = async (path: string, body?: object) => {
    const response = await fetch(`${broker.controlUrl}${path}`, {
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
      headers: { 'content-type': 'application/json' },
    })
    return response.json()
  }
  await control('/faults', { kind: 'error', api: 'GET /schemas/*', error: 50001, once: true })
  t.equal((await types(request)).status, 500)
  const entry = { api: 'GET /schemas/types', errors: ['50001'], response: { status: 500 } }
  for (const query of ['api=/schemas/**', 'error=50001']) {
    assertMatch(t, await control(`/journal?${query}`), { entries: [entry] }, query)
  }
  assertMatch(t, await control('/wait/request', { api: 'GET /schemas/*' }), entry)
  t.match(await control('/journal?api=schemas'), { error: { code: 'BAD_REQUEST' } })
})

t.test('the journal includes registry requests', async (t) => {
  const { broker, request } = await start(t)
  await types(request)
  broker.faults.error('POST /subjects/*/versions', 42201)
  const metadata = { properties: { owner: 'a', pin: '1234' }, sensitive: ['pin'] }
  await request('POST', `${VERSIONS}?normalize=true`, { schema: '"string"', metadata })
  const [entry] = broker.journal.entries({ api: 'POST /subjects/**' })
  assertMatch(t, entry, {
    broker: -1,
    api: `POST ${VERSIONS}`,
    listener: 'SCHEMA_REGISTRY',
    request: { query: { normalize: 'true' }, body: { schema: '"string"' } },
    response: { status: 422, body: { error_code: 42201 } },
    outcome: 'answered',
    errors: ['42201'],
    faults: [1],
  })
  t.match(entry!.request.body, { metadata: { properties: { owner: 'a', pin: '[hidden]' } } })
  t.equal(broker.journal.entries({ error: '42201' }).length, 1)
  t.equal(broker.journal.entries({ api: '/**' }).length, 2)
  t.match(await broker.waitForRequest('GET /schemas/types'), { response: { status: 200 } })
  await t.rejects(broker.waitForRequest('/mode', undefined, { timeoutMs: 1 }), {
    message: /POST \/subjects\/orders-value\/versions \(42201\)/,
  })
})
