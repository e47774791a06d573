import { readFileSync } from 'node:fs'
import { t } from '#tap'
import { systemRandom } from '../../../../src/env/random.ts'
import { looksLikeToken } from '../../../../src/protocol/mistakes/credentials.ts'
import { iamExchange } from '../../../../src/security/sasl/iam/exchange.ts'
import { parseIamUsers } from '../../../../src/security/sasl/iam/users.ts'

/** Signed at {@link SIGNED_AT_MS} by AWS's JavaScript signer (the URL) and the kafkajs plug-in (the payload). */
const { url, payload } = JSON.parse(readFileSync('test/golden/msk-iam.json', 'utf8'))
const SIGNED_AT_MS = Date.parse('2025-01-31T12:00:00Z')
const users = new Map([['AKIATEST', 'madeUpSecret']])

async function login(mechanism: string, message: string, ageMs = 0) {
  const options = { users, now: () => SIGNED_AT_MS + ageMs, random: systemRandom }
  return (await iamExchange(mechanism, options).next(Buffer.from(message))).authenticated
}
const bearer = (text: string): string =>
  `n,,\x01auth=Bearer ${Buffer.from(text).toString('base64url')}\x01\x01`

const MESSAGES = { AWS_MSK_IAM: JSON.stringify(payload), OAUTHBEARER: bearer(url) }
for (const [mechanism, message] of Object.entries(MESSAGES)) {
  t.test(`a session of ${mechanism} lasts until its signature expires`, async (t) => {
    t.strictSame(await login(mechanism, message), { name: 'AKIATEST', lifetimeMs: 900_000 })
    t.match(await login(mechanism, message, 899_999), { lifetimeMs: 1 })
    await t.rejects(login(mechanism, message, 900_000), /expired at 2025-01-31T12:15:00/)
    t.ok(await login(mechanism, message, -300_000))
    await t.rejects(login(mechanism, message, -300_001), /check the client's clock/)
    t.ok(looksLikeToken(Buffer.from(message)), 'captures hide it without a handshake')
  })
}

t.test('a changed payload is rejected with its cause', async (t) => {
  const credential = (from: string, to: string) => payload['x-amz-credential'].replace(from, to)
  const cases: [field: string, value: unknown, cause: RegExp][] = [
    ['version', '1', /version must be 2020_10_22/],
    ['host', null, /has no host/],
    ['host', 'other', /does not match/],
    ['action', 's3:GetObject', /Action must be kafka-cluster:Connect/],
    ['x-amz-algorithm', 'none', /X-Amz-Algorithm must be/],
    ['x-amz-signature', undefined, /has no X-Amz-Signature/],
    ['x-amz-signature', '', /does not match/],
    ['x-amz-security-token', '\ud800', /does not match/],
    ['x-amz-expires', '901', /does not match/],
    ['x-amz-expires', '604801', /X-Amz-Expires must be/],
    ['x-amz-expires', 'never', /X-Amz-Expires must be/],
    ['x-amz-date', '20250131T120001Z', /does not match/],
    ['x-amz-date', '20250131T990000Z', /X-Amz-Date must be/],
    ['x-amz-date', '20250130T120000Z', /different dates/],
    ['x-amz-credential', credential('kafka-cluster', 's3'), /X-Amz-Credential must be/],
    ['x-amz-credential', credential('eu-west-1', 'us-east-1'), /does not match/],
    ['x-amz-credential', credential('TEST', 'OTHER'), /unknown access key ID AKIAOTHER;/],
    ['x-amz-credential', credential('AKIATEST', 'made/UpSecret'), /unknown access key ID;/],
  ]
  for (const [field, value, cause] of cases) {
    await t.rejects(login('AWS_MSK_IAM', JSON.stringify({ ...payload, [field]: value })), cause)
  }
})

t.test('malformed messages are rejected without being quoted', async (t) => {
  await t.rejects(login('AWS_MSK_IAM', 'madeUp'), {
    message: 'Access denied: the payload is not valid JSON',
  })
  await t.rejects(login('AWS_MSK_IAM', 'null'), /version must be/)
  await t.rejects(login('AWS_MSK_IAM', ' '.repeat(65_537)), /longer than 65536/)
  await t.rejects(login('OAUTHBEARER', bearer('{"alg":"none"}')), /not a presigned URL/)
  await t.rejects(login('OAUTHBEARER', bearer(`${url}&X-Amz-Expires=900`)), /repeats a query/)
  await t.rejects(login('OAUTHBEARER', bearer(`${url}&extra=1`)), /does not match/)
})

t.test('parses access keys', async (t) => {
  const parse = (...entries: string[]) => parseIamUsers(entries, '--iam-user')
  t.strictSame(Object.fromEntries(parse('a:b:c/+', 'd:e')), { a: 'b:c/+', d: 'e' })
  t.throws(() => parse('madeUp'), { message: '--iam-user: expected KEY_ID:SECRET' })
  t.throws(() => parse(':b'), /a key ID must/)
  t.throws(() => parse('a:'), /a secret must/)
  t.throws(() => parse('a:b,c:d'), /a secret must/)
  t.throws(() => parse('a:b', 'a:c'), /specified twice/)
})
