import { createHash, createHmac } from 'node:crypto'
import { t } from '#tap'
import { systemRandom } from '../../../../src/env/random.ts'
import { scramServer } from '../../../../src/security/sasl/scram/server.ts'

const clientKey = Buffer.alloc(32, 1)
const storedKey = createHash('sha256').update(clientKey).digest()
const credential = { salt: Buffer.from('salt'), iterations: 4096, storedKey, serverKey: storedKey }
const credentials = { scram: () => credential, token: () => undefined }

/** Authenticates with the client nonce `abc`, and a proof that is valid for the final nonce. */
async function authenticate(isLegacy: boolean, finalNonce: (nonce: string) => string) {
  const exchange = scramServer('SCRAM-SHA-256', credentials, systemRandom, isLegacy).begin()
  const first = 'n=alice,r=abc'
  const challenge = String((await exchange.next(Buffer.from(`n,,${first}`))).challenge)
  const final = `c=biws,r=${finalNonce(/^r=([^,]+)/.exec(challenge)![1]!)}`
  const signature = createHmac('sha256', storedKey)
    .update(`${first},${challenge},${final}`)
    .digest()
  const proof = Buffer.from(signature.map((byte, i) => byte ^ clientKey[i]!)).toString('base64')
  return (await exchange.next(Buffer.from(`${final},p=${proof}`))).authenticated
}

t.test('a repeated client nonce is accepted only with legacy versions', async (t) => {
  const repeated = (nonce: string) => `abc${nonce}`
  t.strictSame(await authenticate(true, repeated), { name: 'alice' })
  await t.rejects(authenticate(false, repeated), /librdkafka before 2\.6\.1.*samsa\.legacy/)
})

t.test('the nonce of another exchange is always rejected', async (t) => {
  for (const isLegacy of [false, true]) {
    t.strictSame(await authenticate(isLegacy, (nonce) => nonce), { name: 'alice' })
    for (const other of ['abc', 'abcearlier', 'abcabcearlier']) {
      await t.rejects(
        authenticate(isLegacy, () => other),
        /invalid client nonce/,
      )
    }
  }
})
