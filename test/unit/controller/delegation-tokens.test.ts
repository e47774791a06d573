import { t } from '#tap'
import { removeExpiredTokens } from '../../../src/controller/credentials/delegation-tokens.ts'
import { ErrorCode, KafkaError } from '../../../src/protocol/errors.ts'
import { Cluster, typesOf } from './cluster.ts'

const HOUR_MS = 3_600_000
const ALICE = 'User:alice'

function clusterWithTokens(): Cluster {
  return new Cluster({
    'delegation.token.secret.key': 'a secret of all nodes',
    'delegation.token.max.lifetime.ms': `${10 * HOUR_MS}`,
    'delegation.token.expiry.time.ms': `${2 * HOUR_MS}`,
  })
}

function create(cluster: Cluster, principal = ALICE, more: object = {}) {
  const owner = { ownerPrincipalType: '', ownerPrincipalName: '' }
  const body = { ...owner, renewers: [], maxLifetimeMs: -1, ...more }
  return cluster.request('CreateDelegationToken', body, 3, principal).response
}

const renew = (cluster: Cluster, hmac: Buffer, renewPeriodMs = -1, principal = ALICE) =>
  cluster.request('RenewDelegationToken', { hmac, renewPeriodMs }, 2, principal).response

const expire = (cluster: Cluster, hmac: Buffer, expiryTimePeriodMs: number, principal = ALICE) =>
  cluster.request('ExpireDelegationToken', { hmac, expiryTimePeriodMs }, 2, principal)

const expectedError = (code: ErrorCode) => new KafkaError(code)

t.test('a token expires unless renewed, and always at its maximum lifetime', async (t) => {
  const cluster = clusterWithTokens()
  const startMs = cluster.nowMs
  const { hmac, ...token } = create(cluster)
  t.match(token, {
    issueTimestampMs: startMs,
    expiryTimestampMs: startMs + 2 * HOUR_MS,
    maxTimestampMs: startMs + 10 * HOUR_MS,
  })
  cluster.nowMs += HOUR_MS
  t.equal(renew(cluster, hmac).expiryTimestampMs, startMs + 3 * HOUR_MS)
  t.equal(renew(cluster, hmac, 60_000).expiryTimestampMs, cluster.nowMs + 60_000)
  t.equal(renew(cluster, hmac, 9 * HOUR_MS).expiryTimestampMs, startMs + 3 * HOUR_MS)
  for (let hour = 0; hour < 8; hour++) {
    cluster.nowMs += HOUR_MS
    renew(cluster, hmac)
  }
  t.equal(renew(cluster, hmac).expiryTimestampMs, startMs + 10 * HOUR_MS)
  cluster.nowMs = startMs + 10 * HOUR_MS + 1
  t.throws(() => renew(cluster, hmac), expectedError(ErrorCode.DELEGATION_TOKEN_EXPIRED))
  t.throws(() => expire(cluster, hmac, 1), expectedError(ErrorCode.DELEGATION_TOKEN_EXPIRED))
  t.strictSame(typesOf(expire(cluster, hmac, -1).records), ['RemoveDelegationTokenRecord'])
})

t.test('the requested token lifetime is capped at the configured maximum', async (t) => {
  const cluster = clusterWithTokens()
  const { nowMs } = cluster
  const short = create(cluster, ALICE, { maxLifetimeMs: 5 })
  t.match(short, { expiryTimestampMs: nowMs + 5, maxTimestampMs: nowMs + 5 })
  const long = create(cluster, ALICE, { maxLifetimeMs: Number.MAX_SAFE_INTEGER })
  t.equal(long.maxTimestampMs, nowMs + 10 * HOUR_MS)
})

t.test('only the owner and renewers can renew or expire a token', async (t) => {
  const cluster = clusterWithTokens()
  const renewers = [{ principalType: 'User', principalName: 'bob' }]
  const ofAlice = { ownerPrincipalType: 'User', ownerPrincipalName: 'alice' }
  const { hmac } = create(cluster, 'User:admin', { ...ofAlice, renewers })
  t.equal(renew(cluster, hmac, 1, ALICE).errorCode, ErrorCode.NONE)
  t.equal(renew(cluster, hmac, 1, 'User:bob').errorCode, ErrorCode.NONE)
  for (const principal of ['User:admin', 'User:carol', 'Group:bob']) {
    const mismatch = expectedError(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH)
    t.throws(() => renew(cluster, hmac, 1, principal), mismatch)
    t.throws(() => expire(cluster, hmac, -1, principal), mismatch)
  }
  const forged = Buffer.from(hmac)
  forged[0]! ^= 1
  t.throws(() => renew(cluster, forged), expectedError(ErrorCode.DELEGATION_TOKEN_NOT_FOUND))
})

t.test('expired tokens are removed periodically', async (t) => {
  const cluster = clusterWithTokens()
  create(cluster, ALICE, { maxLifetimeMs: 5 })
  const { tokenId } = create(cluster)
  cluster.nowMs += 6
  cluster.apply(removeExpiredTokens(cluster.context).records)
  t.strictSame([...cluster.state.security.delegationTokens.keys()], [tokenId])
})

t.test('tokens require a secret key and metadata.version 3.6', async (t) => {
  const { errorCode } = create(new Cluster())
  t.equal(errorCode, ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED)
  const old = clusterWithTokens()
  const data = { name: 'metadata.version', featureLevel: 13 }
  old.apply([{ type: 'FeatureLevelRecord', version: 0, data }])
  t.equal(create(old).errorCode, ErrorCode.UNSUPPORTED_VERSION)
})
