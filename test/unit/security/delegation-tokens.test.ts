import { t } from '#tap'
import { seededRandom } from '../../../src/env/random.ts'
import { MetadataState } from '../../../src/metadata/metadata-state.ts'
import { tokenHmac, tokenLookup } from '../../../src/security/delegation-tokens.ts'
import { scramCredential } from '../../../src/security/sasl/scram/formulas.ts'
import { ManualClock } from '../../support/storage/storage-fixture.ts'

const TOKEN = {
  owner: 'User:alice',
  requester: 'User:admin',
  renewers: [],
  issueTimestamp: 0,
  maxTimestamp: 9_000_000_000_000,
  expirationTimestamp: 8_000_000_000_000,
  tokenId: 'WH81iMlxTHepvIXB_CECpw',
}

function tokens(secretKey: string | null) {
  const state = new MetadataState('cluster')
  state.replay({ type: 'DelegationTokenRecord', data: TOKEN })
  const clock = new ManualClock()
  const lookup = tokenLookup({ secretKey, image: () => state, clock, random: seededRandom(1) })
  return { state, clock, lookup }
}

t.test('the password of a token is its HMAC in Base64', async (t) => {
  // As Apache Kafka shows it.
  const password =
    'pdZ4or9SrwZ690+z7eVmvnaibDJ0OKlBjcOZLZ4wNaiWYX22zJAClM5YXpK2Ay/Y4XhxJwS3y7sM2snUo0wfYw=='
  t.equal(tokenHmac('x', TOKEN.tokenId).toString('base64'), password)
  const { lookup, clock } = tokens('x')
  for (const mechanism of ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const) {
    const { credential, ...rest } = lookup(mechanism, TOKEN.tokenId)!
    const lifetimeMs = TOKEN.expirationTimestamp - clock.now()
    t.strictSame(rest, { owner: 'User:alice', lifetimeMs })
    t.strictSame(credential, scramCredential(mechanism, password, credential))
    t.equal(lookup(mechanism, TOKEN.tokenId)!.credential, credential, 'the credential is cached')
  }
})

t.test('rejects unknown and expired tokens', async (t) => {
  const { lookup, state } = tokens('x')
  t.equal(lookup('SCRAM-SHA-256', 'alice'), undefined)
  const data = { ...TOKEN, expirationTimestamp: 1 }
  state.replay({ type: 'DelegationTokenRecord', data })
  t.equal(lookup('SCRAM-SHA-256', TOKEN.tokenId), undefined)
  t.equal(tokens(null).lookup('SCRAM-SHA-256', TOKEN.tokenId), undefined, 'there is no key')
})
