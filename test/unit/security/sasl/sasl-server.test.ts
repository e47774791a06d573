import { t } from '#tap'
import { saslAuthenticate } from '../../../../src/broker/api/sasl-authenticate.ts'
import { saslHandshake } from '../../../../src/broker/api/sasl-handshake.ts'
import { type Logger, silentLogger } from '../../../../src/env/logger.ts'
import { VirtualClock } from '../../../../src/env/time/virtual-clock.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { decodeResponseFrame } from '../../../../src/protocol/codec/headers.ts'
import { SaslAuthenticateResponse } from '../../../../src/protocol/schema/sasl-authenticate.ts'
import { NO_TOKEN } from '../../../../src/security/sasl/exchange.ts'
import { plainServer } from '../../../../src/security/sasl/plain.ts'
import { SaslServer } from '../../../../src/security/sasl/sasl-server.ts'
import { newPeer } from '../../../support/broker/data-plane-fixture.ts'
import {
  type RawClient,
  requestFrame,
  type ServerUnderTest,
  serverWith,
} from '../../../support/network/server-fixture.ts'
import type { Teardown } from '../../../support/teardown.ts'
import { until } from '../../../support/until.ts'

const DELAY_MS = 3000
const SESSION_MS = 60_000
const MAX_RECEIVE_BYTES = 1000

interface Fixture extends ServerUnderTest {
  readonly clock: VirtualClock
}

const plain = plainServer((user) => (user === 'alice' ? 'secret' : undefined))

async function fixture(t: Teardown, maxReauthMs = 0, server = plain): Promise<Fixture> {
  const clock = new VirtualClock(1_000_000)
  const sasl = new SaslServer({
    mechanisms: new Map([['PLAIN', { server, maxReauthMs }]]),
    maxReceiveBytes: MAX_RECEIVE_BYTES,
    failureDelayMs: DELAY_MS,
    clock,
    logger: silentLogger,
  })
  const handlers = [saslHandshake({ logger: silentLogger }), saslAuthenticate()]
  const idle = { maxIdleMs: -1 }
  return { ...(await serverWith(t, handlers, idle, clock, () => ({ sasl }))), clock }
}

const handshake = (id = 1): Buffer =>
  requestFrame(ApiKey.SaslHandshake, 1, id, { mechanism: 'PLAIN' })
const token = (text: string, id = 2): Buffer =>
  requestFrame(ApiKey.SaslAuthenticate, 2, id, { authBytes: Buffer.from(text) })
const lastResponse = (client: RawClient) =>
  decodeResponseFrame(SaslAuthenticateResponse, 2, client.frames.at(-1)!).body

t.test('delays a failed authentication without blocking other clients', async (t) => {
  const { client, clock } = await fixture(t)
  const rejected = await client()
  rejected.send(handshake(), token('\0alice\0wrong'))
  await until(() => clock.nextDueMs !== undefined, 'the login to fail')

  const accepted = await client()
  accepted.send(handshake(), token('\0alice\0secret'))
  t.strictSame(await accepted.waitForResponses(2), [1, 2])
  t.strictSame(rejected.correlationIds, [1])

  clock.runNext()
  t.strictSame(await rejected.waitForResponses(2), [1, 2])
  t.equal(
    lastResponse(rejected).errorMessage,
    'Authentication failed: Invalid username or password',
  )
  await rejected.closed()
})

t.test('releases the state of a disconnected client', async (t) => {
  const { client, clock, server } = await fixture(t)
  const rejected = await client()
  rejected.send(handshake(), token('\0alice\0wrong'))
  await until(() => clock.nextDueMs !== undefined, 'the login to fail')
  rejected.socket.resetAndDestroy()
  await until(() => server.connectionCount === 0, 'the connection to be removed')
  t.equal(clock.nextDueMs, undefined)
})

t.test('a session expires unless the client re-authenticates', async (t) => {
  const { client, clock } = await fixture(t, SESSION_MS)
  const [renewing, idle] = [await client(), await client()]
  for (const each of [renewing, idle]) {
    each.send(handshake(), token('\0alice\0secret'))
    await each.waitForResponses(2)
    t.equal(lastResponse(each).sessionLifetimeMs, SESSION_MS)
  }
  clock.advanceTo(clock.now() + SESSION_MS / 2)
  renewing.send(handshake(3), token('\0alice\0secret', 4))
  await renewing.waitForResponses(4)
  t.equal(lastResponse(renewing).sessionLifetimeMs, SESSION_MS)

  clock.advanceTo(clock.now() + SESSION_MS / 2 + 1)
  // Any request will do.
  for (const each of [renewing, idle]) each.send(token('', 5))
  await idle.closed()
  t.strictSame(await renewing.waitForResponses(5), [1, 2, 3, 4, 5])
})

t.test('limits the request size before authentication', async (t) => {
  const { client } = await fixture(t)
  const [anonymous, alice] = [await client(), await client()]
  const large = token('x'.repeat(MAX_RECEIVE_BYTES), 3)
  anonymous.send(handshake())
  await anonymous.waitForResponses(1)
  anonymous.send(large.subarray(0, 8))
  await anonymous.closed()

  alice.send(handshake(), token('\0alice\0secret'))
  await alice.waitForResponses(2)
  alice.send(large)
  t.strictSame(await alice.waitForResponses(3), [1, 2, 3])
})

t.test('accepts a token that arrives in chunks', async (t) => {
  const { client } = await fixture(t)
  const alice = await client()
  const bytes = Buffer.concat([handshake(), token('\0alice\0secret')])
  for (const byte of bytes) alice.send(Buffer.of(byte))
  await alice.waitForResponses(2)
  t.equal(lastResponse(alice).errorCode, 0)
})

t.test('accepts a token whose lifetime exceeds the response field', async (t) => {
  const authenticated = { name: 'alice', lifetimeMs: 1e300 }
  const next = () => ({ challenge: NO_TOKEN, authenticated })
  const { client } = await fixture(t, 0, { begin: () => ({ next }) })
  const alice = await client()
  alice.send(handshake(), token('for ever'))
  t.strictSame(await alice.waitForResponses(2), [1, 2])
  t.equal(Number(lastResponse(alice).sessionLifetimeMs), Number.MAX_SAFE_INTEGER)
})

t.test('client input cannot flood the log', async (t) => {
  const entries: unknown[] = []
  const log = (...line: unknown[]) => entries.push(line)
  const logger = { ...silentLogger, warn: log, error: log } as Logger
  const sasl = new SaslServer({
    mechanisms: new Map(),
    maxReceiveBytes: MAX_RECEIVE_BYTES,
    failureDelayMs: 0,
    clock: new VirtualClock(1_000_000),
    logger,
  })
  sasl.failed(newPeer(), 'x'.repeat(9000), 'y'.repeat(9000))
  t.equal(entries.length, 1)
  t.ok(JSON.stringify(entries).length < 1000)
  sasl.explain(new Error('a file is missing'), 'OAUTHBEARER')
  t.equal(entries.length, 1, 'unexpected failures share the rate limit')
})
