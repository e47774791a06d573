import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { exportJWK, generateKeyPair, SignJWT } from 'jose'
import { t } from '#tap'
import { silentLogger } from '../../../../src/env/logger.ts'
import { systemClock } from '../../../../src/env/time/clock.ts'
import { brokerConfigs } from '../../../../src/metadata/config/broker-configs.ts'
import { Config } from '../../../../src/metadata/config/config.ts'
import { singleNodeProperties } from '../../../../src/metadata/config/defaults.ts'
import { signedValidator } from '../../../../src/security/sasl/oauth/signed-validator.ts'
import { temporaryDirectory } from '../../../support/teardown.ts'

const NOW_SECONDS = 1_800_000_000
const AUDIENCE = 'sasl.oauthbearer.expected.audience'
const good = {
  sub: 'alice',
  iat: NOW_SECONDS,
  exp: NOW_SECONDS + 3600,
  aud: 'kafka',
  iss: 'https://issuer.test',
  scope: 'a b',
}
const [known, unknown] = [await generateKeyPair('ES256'), await generateKeyPair('ES256')]
const keys = JSON.stringify({ keys: [{ ...(await exportJWK(known.publicKey)), kid: 'known' }] })

const tokenOf = (claims: object = {}, { privateKey } = known): Promise<string> =>
  new SignJWT({ ...good, ...claims })
    .setProtectedHeader({ alg: 'ES256', kid: 'known' })
    .sign(privateKey)

/** Checks a token as a listener with these settings does. */
function validatorWith(url: string, settings: Readonly<Record<string, string>> = {}) {
  const originals = new Map([
    ...singleNodeProperties,
    ['sasl.oauthbearer.jwks.endpoint.url', url] as const,
    [AUDIENCE, 'kafka,other'] as const,
    ['sasl.oauthbearer.expected.issuer', 'https://issuer.test'] as const,
    ...Object.entries(settings),
  ])
  const clock = { ...systemClock, now: () => 1000 * NOW_SECONDS }
  const validator = signedValidator(new Config(brokerConfigs, originals), clock, silentLogger)
  return async (token: string) => validator.validate(token)
}

/** Claims that Apache Kafka also rejects. */
const rejected: Readonly<Record<string, object>> = {
  'for another audience': { aud: 'x' },
  'without an audience': { aud: undefined },
  'of another issuer': { iss: 'x' },
  'of no issuer': { iss: undefined },
  expired: { exp: NOW_SECONDS - 60 },
  'not valid yet': { nbf: NOW_SECONDS + 600 },
  'without an expiration time': { exp: undefined },
  'without an issue time': { iat: undefined },
  'without a subject': { sub: undefined },
  'with a blank subject': { sub: '  ' },
  'with a number for a subject': { sub: 5 },
  'with a scope twice': { scope: ['a', 'a'] },
  'with a blank scope': { scope: ' ' },
}
const accepted: Readonly<Record<string, object>> = {
  'with the default claims': {},
  'for several audiences': { aud: ['x', 'other'] },
  'expired a moment ago': { iat: NOW_SECONDS - 100, exp: NOW_SECONDS - 10 },
  'issued in the future': { iat: NOW_SECONDS + 600 },
  'with spaces around its subject': { sub: ' alice ' },
  'with a number for a scope': { scope: 5 },
  'without a scope': { scope: undefined },
}

t.test('verifies tokens with a JWKS file', async (t) => {
  const file = join(temporaryDirectory(t), 'keys.json')
  writeFileSync(file, keys)
  const url = `${pathToFileURL(file)}`
  const validate = validatorWith(url)
  for (const [what, claims] of Object.entries(rejected)) {
    await t.rejects(validate(await tokenOf(claims)), { name: 'TokenError' }, what)
  }
  for (const [what, claims] of Object.entries(accepted)) {
    const { principalName } = await validate(await tokenOf(claims))
    t.equal(principalName, 'alice', what)
  }
  await t.rejects(validate(await tokenOf({}, unknown)), { name: 'TokenError' })
  const validateWithoutAudience = validatorWith(url, { [AUDIENCE]: '' })
  await t.rejects(validateWithoutAudience(await tokenOf()), /expected.audience is not set/)
  const unverified = { [AUDIENCE]: '', 'sasl.oauthbearer.allow.unverified.audience': 'true' }
  t.match(await validatorWith(url, unverified)(await tokenOf()), { principalName: 'alice' })
  const withoutIssuer = new Map([
    ...singleNodeProperties,
    ['sasl.oauthbearer.jwks.endpoint.url', url],
    ['sasl.oauthbearer.allow.unverified.issuer', 'false'],
  ])
  t.throws(
    () => signedValidator(new Config(brokerConfigs, withoutIssuer), systemClock, silentLogger),
    /requires sasl.oauthbearer.expected.issuer/,
  )
  t.throws(() => validatorWith(`${url}x`), /jwks.endpoint.url: ENOENT/)
  t.throws(() => validatorWith('keys.json'), /must be a file, http or https URL/)
})

t.test('fetches the JWKS over HTTP', async (t) => {
  const server = createServer((_, response) => response.end(keys)).listen(0, '127.0.0.1')
  await new Promise((resolve) => server.once('listening', resolve))
  t.teardown(() => server.close())
  const { port } = server.address() as AddressInfo
  const validate = validatorWith(`http://127.0.0.1:${port}/keys`)
  t.equal((await validate(await tokenOf())).principalName, 'alice')
  server.closeAllConnections()
})
