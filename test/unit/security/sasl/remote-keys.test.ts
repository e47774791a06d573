import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { exportJWK, generateKeyPair } from 'jose'
import { t } from '#tap'
import { silentLogger } from '../../../../src/env/logger.ts'
import { RemoteKeys } from '../../../../src/security/sasl/oauth/remote-keys.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'
import type { Teardown } from '../../../support/teardown.ts'

const REFRESH_MS = 3_600_000
const NO_KEY = { code: 'ERR_JWKS_NO_MATCHING_KEY' }
const jwk = await exportJWK((await generateKeyPair('ES256')).publicKey)
const keySet = (kid: string): string => JSON.stringify({ keys: [{ ...jwk, kid }] })

async function setUp(t: Teardown) {
  const provider = { status: 200, body: keySet('a'), hangs: false, requests: 0 }
  const server = createServer((_, response) => {
    provider.requests++
    if (!provider.hangs) response.writeHead(provider.status).end(provider.body)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => server.close().closeAllConnections())
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)
  const clock = new ManualClock()
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, text: string) => void warnings.push(text) }
  const keys = new RemoteKeys(url, REFRESH_MS, clock, logger)
  await keys.prefetch()
  const get = async (kid: string) => keys.get({ alg: 'ES256', kid }, { payload: '', signature: '' })
  return { provider, clock, warnings, get }
}

t.test('a failed refresh keeps the keys, and a successful one replaces them', async (t) => {
  const { provider, clock, warnings, get } = await setUp(t)
  for (const failure of [{ status: 503 }, { status: 200, body: '<html>' }, { body: '{}' }]) {
    Object.assign(provider, failure, { requests: 0 })
    clock.advance(REFRESH_MS)
    t.ok(await get('a'))
    await t.rejects(get('b'), NO_KEY)
    t.equal(provider.requests, 1)
  }
  t.equal(warnings.length, 1)
  provider.body = keySet('b')
  clock.advance(1000)
  await t.rejects(get('a'), NO_KEY)
  t.ok(await get('b'))
})

t.test('a provider that does not respond delays a known key only briefly', async (t) => {
  const { provider, clock, warnings, get } = await setUp(t)
  provider.hangs = true
  const key = get('a')
  clock.advance(500)
  t.ok(await key)
  t.strictSame(warnings, [], 'the refresh has not timed out yet')
})

t.test('an unknown key causes a refresh after a cooldown in monotonic time', async (t) => {
  const { provider, clock, get } = await setUp(t)
  await get('a')
  provider.body = keySet('b')
  await t.rejects(get('b'), NO_KEY)
  clock.stepWallTime(-REFRESH_MS)
  clock.advance(30_000)
  t.ok(await get('b'))
})
