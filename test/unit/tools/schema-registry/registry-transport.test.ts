import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { t } from '#tap'
import { seededRandom } from '../../../../src/env/random.ts'
import { type Clock, systemClock } from '../../../../src/env/time/clock.ts'
import { RegistryTransport } from '../../../../src/tools/schema-registry/registry-transport.ts'
import type { Teardown } from '../../../support/teardown.ts'

const TIMEOUT_MS = 60_000
const PATH = '/subjects/my%20orders/versions/latest'

type Respond = (response: ServerResponse, expire: () => void) => void

const status =
  (code: number, retryAfter?: string): Respond =>
  (response) =>
    response.writeHead(code, retryAfter ? { 'retry-after': retryAfter } : {}).end('{}')
const disconnect: Respond = (response) =>
  response.writeHead(200).write('[', () => response.destroy())

/** Starts a registry that succeeds after the given responses. Back-offs are recorded and skipped. */
async function setUp(t: Teardown, ...responses: Respond[]) {
  const delays: number[] = []
  let expire = (): void => {}
  const clock: Clock = {
    ...systemClock,
    now: () => 0,
    after(delayMs, callback) {
      if (delayMs === TIMEOUT_MS) expire = callback
      else delays.push(delayMs)
      return systemClock.after(delayMs === TIMEOUT_MS ? delayMs : 0, callback)
    },
  }
  const server = createServer((_, response) => (responses.shift() ?? status(200))(response, expire))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => server.close().closeAllConnections())
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const transport = new RegistryTransport(url, clock, { ...seededRandom(1), int: () => 0 })
  return { request: (method = 'GET') => transport.request(method, PATH, {}), delays, responses }
}

t.test('a temporary failure is retried three times, with growing delays', async (t) => {
  for (const failure of [
    ...[408, 429, 500, 502, 503, 504].map((code) => status(code)),
    disconnect,
  ]) {
    const { request, delays } = await setUp(t, ...Array(7).fill(failure))
    await t.rejects(request(), { name: 'RegistryError' })
    t.same(delays, [500, 1000, 2000])
    t.same(await request(), {})
  }
})

t.test('Retry-After sets the delay, unless it is too long', async (t) => {
  const date = new Date(9000).toUTCString()
  const { request, delays } = await setUp(
    t,
    status(429, '7'),
    status(503, date),
    status(429, '3600'),
  )
  await t.rejects(request(), { message: /status 429 .*retry after 3600 s/ })
  t.same(delays, [7000, 9000])
})

t.test('a rate limit does not fail a request while others succeed', async (t) => {
  const { request, responses } = await setUp(t)
  const preferOther: Respond = (response) => request().then(() => response.writeHead(429).end())
  for (let i = 0; i < 5; i++) responses.push(preferOther, status(200))
  t.same(await request(), {})
})

t.test('a permanent error names the subject and the status', async (t) => {
  const { request } = await setUp(t, status(403))
  await t.rejects(request(), {
    status: 403,
    message: /Forbidden \(status 403 for GET \/subjects\/my orders\//,
  })
})

t.test('a deletion is repeated only if it had no effect', async (t) => {
  const { request } = await setUp(t, status(504), disconnect, status(429))
  await t.rejects(request('DELETE'), { message: /status 504/ })
  await t.rejects(request('DELETE'), { message: /cannot reach/ })
  t.same(await request('DELETE'), {})
})

t.test('a missing or incomplete response times out', async (t) => {
  const { request } = await setUp(
    t,
    (_, expire) => expire(),
    (response, expire) => response.write('[', expire),
  )
  await t.rejects(request(), { message: /timed out after 60000 ms \(GET \/subjects/ })
  await t.rejects(request(), { message: /timed out/ })
})
