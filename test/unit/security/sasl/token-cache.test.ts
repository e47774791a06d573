import { t } from '#tap'
import { cachedToken, type IssuedToken } from '../../../../src/security/sasl/oauth/token-cache.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'

function setUp() {
  const clock = new ManualClock()
  const requests: PromiseWithResolvers<IssuedToken>[] = []
  const warnings: string[] = []
  const retrieve = (): Promise<IssuedToken> => {
    requests.push(Promise.withResolvers())
    return requests.at(-1)!.promise
  }
  const token = cachedToken(retrieve, clock, ({ message }) => warnings.push(message))
  /** Requests a token, and completes the latest retrieval. */
  const tokenAfter = (result: IssuedToken | Error): Promise<string> => {
    const pending = token()
    if (result instanceof Error) requests.at(-1)!.reject(result)
    else requests.at(-1)!.resolve(result)
    return pending
  }
  return { clock, requests, warnings, token, tokenAfter }
}

t.test('logins share a token for 10 s, or for half of a short lifetime', async (t) => {
  const { clock, requests, warnings, token, tokenAfter } = setUp()
  t.strictSame(await Promise.all([token(), tokenAfter({ value: 'a' })]), ['a', 'a'])
  clock.advance(9999)
  t.equal(await token(), 'a')
  clock.advance(1)
  t.equal(await tokenAfter({ value: 'b', lifetimeMs: 4000 }), 'b')
  clock.advance(2000)
  t.equal(await tokenAfter({ value: 'c' }), 'c')
  t.strictSame([requests.length, warnings], [3, []])
})

t.test('during an outage, the previous token is used until it expires', async (t) => {
  for (const isJwt of [true, false]) {
    const { clock, warnings, tokenAfter } = setUp()
    const outage = new Error('outage')
    const jwt = `a.${btoa(JSON.stringify({ exp: clock.now() / 1000 + 60 }))}.c`
    const issued = isJwt ? { value: jwt } : { value: 'opaque', lifetimeMs: 60_000 }
    await t.rejects(tokenAfter(outage), outage)
    await tokenAfter(issued)
    clock.advance(58_000)
    t.equal(await tokenAfter(outage), issued.value)
    clock.advance(1500)
    await t.rejects(tokenAfter(outage), outage)
    t.strictSame(warnings, ['outage'])
  }
})

t.test('a token without a lifetime is no fallback', async (t) => {
  const { clock, tokenAfter } = setUp()
  await tokenAfter({ value: 'a' })
  clock.advance(10_000)
  await t.rejects(tokenAfter(new Error('outage')), /outage/)
})

t.test('a slow renewal delays a login for 2 s, unless the token has expired', async (t) => {
  const { clock, requests, token, tokenAfter } = setUp()
  await tokenAfter({ value: 'a', lifetimeMs: 15_000 })
  clock.advance(10_000)
  const early = token()
  clock.advance(2000)
  t.equal(await early, 'a')
  const late = token()
  clock.advance(2000)
  await new Promise(setImmediate)
  requests[1]!.resolve({ value: 'b' })
  t.equal(await late, 'b')
})
