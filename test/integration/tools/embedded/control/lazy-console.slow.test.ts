import { type Test, t } from '#tap'
import type { HttpHandler } from '../../../../../src/env/net/http.ts'
import { systemHttp } from '../../../../../src/env/net/node-http.ts'
import { startBroker } from '../../../../../src/index.ts'
import { LIMITS } from '../../../../../src/tools/embedded/control/control-server.ts'
import { COMMAND_USER_AGENT } from '../../../../../src/tools/embedded/control/endpoint.ts'
import type { EmbeddedBroker } from '../../../../../src/tools/embedded/embedded-broker.ts'
import { lazyHandler } from '../../../../../src/tools/http/lazy-handler.ts'
import { ControlFixture, RawHttp } from '../../../../support/harness/control/control-fixture.ts'
import { until } from '../../../../support/until.ts'

const respond = (status: number, body = '') => ({ status, headers: {}, body })

/** Serves a handler whose loads the test completes. It records bodies, and admits one request at a time. */
async function startServer(t: Test) {
  const loads: { succeed(): void; fail(): void }[] = []
  const bodies: string[] = []
  const errors: unknown[] = []
  const loaded: HttpHandler = {
    admit: () => undefined,
    respond: async ({ body }) => {
      bodies.push(String(body))
      return respond(200)
    },
    refuse: () => respond(429),
  }
  const load = (): Promise<HttpHandler> =>
    new Promise((resolve, reject) => {
      loads.push({ succeed: () => resolve(loaded), fail: () => reject(new Error('ENOENT')) })
    })
  const handler = { ...lazyHandler(load, (error) => errors.push(error)), refuse: loaded.refuse }
  const limits = { ...LIMITS, maxRequests: 1 }
  const listener = await systemHttp.listen({ port: 0 }, async () => handler, limits)
  t.teardown(() => listener.close())
  const post = async (body: string): Promise<RawHttp> => {
    const raw = await RawHttp.connect(listener.address.port)
    t.teardown(() => raw.close())
    raw.send(`POST / HTTP/1.1\r\nHost: x\r\nContent-Length: ${body.length}\r\n\r\n${body}`)
    return raw
  }
  return { loads, bodies, errors, post }
}

async function statusOf(raw: RawHttp): Promise<number> {
  await until(() => raw.statuses.length > 0, 'the response')
  return raw.statuses[0]!
}

t.test("the console's first request is rejected before its body arrives", async (t) => {
  const control = await ControlFixture.start(t)
  const raw = await control.raw()
  t.teardown(() => raw.close())
  raw.send('POST /console/api/topics HTTP/1.1\r\nHost: other.example\r\nContent-Length: 9\r\n\r\n')
  t.equal(await statusOf(raw), 403)
})

t.test('a request that waits for the load is in flight, and keeps its body', async (t) => {
  const { loads, bodies, post } = await startServer(t)
  const first = await post('a')
  await until(() => loads.length === 1, 'the load')
  t.equal(await statusOf(await post('b')), 429)
  loads[0]!.succeed()
  t.equal(await statusOf(first), 200)
  t.equal(await statusOf(await post('c')), 200)
  t.strictSame([bodies, loads.length], [['a', 'c'], 1])
})

t.test('a client that disconnects during the load frees its place', async (t) => {
  const { loads, bodies, post } = await startServer(t)
  const first = await post('')
  await until(() => loads.length === 1, 'the load')
  first.close()
  await until(() => first.isClosed, 'the disconnect')
  t.equal(await statusOf(await post('b')), 429)
  loads[0]!.succeed()
  t.equal(await statusOf(await post('c')), 200)
  t.strictSame(bodies, ['c'])
})

t.test('a failed load is reported, and repeated for the next request', async (t) => {
  const { loads, errors, post } = await startServer(t)
  const first = await post('a')
  await until(() => loads.length === 1, 'the load')
  loads[0]!.fail()
  t.equal(await statusOf(first), 500)
  t.equal(errors.length, 1)
  const second = await post('b')
  await until(() => loads.length === 2, 'the second load')
  loads[1]!.succeed()
  t.equal(await statusOf(second), 200)
})

t.test("a command's request counts as use, also if it loads the console", async (t) => {
  const broker = (await startBroker()) as EmbeddedBroker
  t.teardown(() => broker.close())
  const response = await fetch(`${broker.consoleUrl}api/topics`, {
    headers: { 'user-agent': COMMAND_USER_AGENT },
  })
  await response.text()
  t.strictSame([response.status, broker.hasServedCommand], [200, true])
})
