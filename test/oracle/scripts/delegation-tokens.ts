import { systemRandom } from '../../../src/env/random.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { scramClient } from '../../../src/security/sasl/scram/client.ts'
import { UNKNOWN_ID } from '../../support/requests/fixtures.ts'
import { ADMIN, passwordOf, secured } from '../../support/requests/secured.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import { type Script, versionsOf } from '../support/script.ts'

const USERS = [ADMIN, 'alice', 'bob', 'carol']
const DAY_MS = 86_400_000

/** Clients must authenticate, and `admin` is the super user. */
const SECURED = {
  ...secured(USERS),
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
  'listener.name.plaintext.scram-sha-256.sasl.jaas.config':
    'org.apache.kafka.common.security.scram.ScramLoginModule required;',
}

const WITH_TOKENS = { 'delegation.token.secret.key': 'a secret of all nodes' }
const NO_HMAC = Buffer.alloc(64, 1)

/** Creating, renewing, describing and expiring delegation tokens (KIP-48). */
export const delegationTokens: Script = {
  name: 'delegation-tokens',
  config: { ...SECURED, ...WITH_TOKENS },
  async run(t) {
    for (const user of USERS) await authenticate(t, user)
    for (const version of versionsOf(ApiKey.CreateDelegationToken)) await ownTokens(t, version)
    await othersTokens(t)
    await withRenewers(t)
    await tokenAuthentication(t)
  },
}

/** Token requests to a broker that has tokens disabled. */
export const noDelegationTokens: Script = {
  name: 'no-delegation-tokens',
  config: SECURED,
  async run(t) {
    await authenticate(t, 'alice')
    await sendTokenRequests(t, 'alice')
  },
}

/** Token requests from an unauthenticated client. */
export const anonymousDelegationTokens: Script = {
  name: 'anonymous-delegation-tokens',
  config: WITH_TOKENS,
  run: (t) => sendTokenRequests(t, 'anonymous'),
}

async function sendTokenRequests(t: Session, on: string): Promise<void> {
  for (const version of versionsOf(ApiKey.CreateDelegationToken)) {
    await create(t, 'one [ANY_ERROR]', on, {}, version)
  }
  await create(t, 'a renewer of type Group [ANY_ERROR]', on, {
    renewers: [principal('x', 'Group')],
  })
  await create(t, 'for another user [ANY_ERROR]', on, ownedBy('bob'))
  for (const version of versionsOf(ApiKey.RenewDelegationToken)) {
    await renew(t, 'one [ANY_ERROR]', on, NO_HMAC, 1, version)
    await expire(t, 'one [ANY_ERROR]', on, NO_HMAC, 1, version)
  }
  for (const version of versionsOf(ApiKey.DescribeDelegationToken)) {
    await describe(t, 'all [ANY_ERROR]', on, null, version)
  }
}

async function ownTokens(t: Session, version: number): Promise<void> {
  const { hmac } = await create(t, 'one', 'alice', {}, version)
  await awaitToken(t, 'alice', hmac)
  await describe(t, 'all', 'alice', null, version)
  await describe(t, 'no owners', 'alice', [], version)
  const other = Math.min(version, 2)
  await renew(t, 'by its owner', 'alice', hmac, -1, other)
  await renew(t, 'by another user [DELEGATION_TOKEN_OWNER_MISMATCH]', 'bob', hmac, -1, other)
  await renew(t, 'an unknown token [DELEGATION_TOKEN_NOT_FOUND]', 'alice', NO_HMAC, -1, other)
  await expire(t, 'by another user [DELEGATION_TOKEN_OWNER_MISMATCH]', 'bob', hmac, -1, other)
  await expire(
    t,
    'an unknown token [DELEGATION_TOKEN_NOT_FOUND]',
    'alice',
    Buffer.alloc(0),
    -1,
    other,
  )
  await expire(t, 'later', 'alice', hmac, DAY_MS, other)
  await expire(t, 'immediately', 'alice', hmac, -1, other)
  await awaitTokenRemoved(t, 'alice', hmac)
  await expire(t, 'repeated [DELEGATION_TOKEN_NOT_FOUND]', 'alice', hmac, -1, other)
  await describe(t, 'none left', 'alice', null, version)
}

async function othersTokens(t: Session): Promise<void> {
  await create(
    t,
    'for another user, unauthorized [DELEGATION_TOKEN_AUTHORIZATION_FAILED]',
    'alice',
    ownedBy('bob'),
  )
  await create(t, 'an owner of type Group', 'admin', ownedBy('bob', 'Group'))
  await create(t, 'for an owner without a name', 'alice', ownedBy(''))
  await create(t, 'the requester as explicit owner', 'alice', ownedBy('alice'))
  await create(t, 'a renewer of type Group [INVALID_PRINCIPAL_TYPE]', 'alice', {
    renewers: [principal('x', 'Group')],
  })
  const { hmac } = await create(t, 'for another user', 'admin', ownedBy('bob'))
  await awaitToken(t, 'bob', hmac)
  await renew(t, 'by its owner', 'bob', hmac, DAY_MS)
  await renew(t, 'by its requester [DELEGATION_TOKEN_OWNER_MISMATCH]', 'admin', hmac, DAY_MS)
  await expire(t, 'by its owner', 'bob', hmac, -1)
  await awaitTokenRemoved(t, 'bob', hmac)
}

async function withRenewers(t: Session): Promise<void> {
  const { hmac } = await create(t, 'with renewers', 'carol', {
    renewers: [principal('alice'), principal(UNKNOWN_ID)],
    maxLifetimeMs: DAY_MS / 2,
  })
  await awaitToken(t, 'carol', hmac)
  await renew(t, 'by a renewer', 'alice', hmac, 1000)
  for (const user of ['carol', 'alice', 'bob', 'admin']) {
    await describe(t, `as ${user} sees it`, user, [principal('carol')])
  }
  await describe(t, 'of two owners', 'admin', [principal('carol'), principal('bob')])
  await describe(t, 'of a renewer', 'admin', [principal(UNKNOWN_ID)])
  await expire(t, 'by a renewer', 'alice', hmac, -1)
}

const NOT_FOUND = 62

/** Waits until the broker knows a token. Apache Kafka applies token changes after it responds. */
async function awaitToken(t: Session, on: string, hmac: Buffer): Promise<void> {
  const body = { hmac, renewPeriodMs: -1 }
  const until = ({ errorCode }: Body): boolean => errorCode !== NOT_FOUND
  await t.requestUnrecorded(ApiKey.RenewDelegationToken, 2, body, { on, until })
  await awaitDescribed(t, on, hmac, true)
}

/** Waits until a token is removed. Polls by expiring it, because a renewal could restore it. */
async function awaitTokenRemoved(t: Session, on: string, hmac: Buffer): Promise<void> {
  const body = { hmac, expiryTimePeriodMs: -1 }
  const until = ({ errorCode }: Body): boolean => errorCode === NOT_FOUND
  await t.requestUnrecorded(ApiKey.ExpireDelegationToken, 2, body, { on, until })
  await awaitDescribed(t, on, hmac, false)
}

async function awaitDescribed(
  t: Session,
  on: string,
  hmac: Buffer,
  exists: boolean,
): Promise<void> {
  const until = ({ tokens }: Body): boolean =>
    tokens.some((token: Body) => hmac.equals(token.hmac)) === exists
  await t.requestUnrecorded(ApiKey.DescribeDelegationToken, 3, { owners: null }, { on, until })
}

const principal = (principalName: string, principalType = 'User') => ({
  principalType,
  principalName,
})

const ownedBy = (name: string, type = 'User') => ({
  ownerPrincipalType: type,
  ownerPrincipalName: name,
})

function create(t: Session, label: string, on: string, more: object, version = 3) {
  const owner = version < 3 ? {} : { ownerPrincipalType: '', ownerPrincipalName: '' }
  const body = { ...owner, renewers: [], maxLifetimeMs: -1, ...more }
  return t.request(`${label} (${on})`, ApiKey.CreateDelegationToken, version, body, { on })
}

function renew(
  t: Session,
  label: string,
  on: string,
  hmac: Buffer,
  renewPeriodMs: number,
  version = 2,
) {
  const body = { hmac, renewPeriodMs }
  return t.request(`${label} (${on})`, ApiKey.RenewDelegationToken, version, body, { on })
}

function expire(
  t: Session,
  label: string,
  on: string,
  hmac: Buffer,
  expiryTimePeriodMs: number,
  version = 2,
) {
  const body = { hmac, expiryTimePeriodMs }
  return t.request(`${label} (${on})`, ApiKey.ExpireDelegationToken, version, body, { on })
}

function describe(
  t: Session,
  label: string,
  on: string,
  owners: readonly object[] | null,
  version = 3,
) {
  const options = { on, unordered: true }
  return t.request(`${label} (${on})`, ApiKey.DescribeDelegationToken, version, { owners }, options)
}

/** A client that authenticates with a token acts as its owner, but may not send token requests. */
async function tokenAuthentication(t: Session): Promise<void> {
  const { hmac, tokenId } = await create(t, 'a token for authentication', 'admin', ownedBy('bob'))
  await awaitToken(t, 'bob', hmac)
  await authenticateWithToken(t, 'a token', tokenId, hmac)
  await create(
    t,
    'authenticated with a token [DELEGATION_TOKEN_REQUEST_NOT_ALLOWED]',
    'a token',
    {},
  )
  await renew(
    t,
    'authenticated with a token [DELEGATION_TOKEN_REQUEST_NOT_ALLOWED]',
    'a token',
    hmac,
    -1,
  )
  await expire(
    t,
    'authenticated with a token [DELEGATION_TOKEN_REQUEST_NOT_ALLOWED]',
    'a token',
    hmac,
    -1,
  )
  await describe(
    t,
    'authenticated with a token [DELEGATION_TOKEN_REQUEST_NOT_ALLOWED]',
    'a token',
    null,
  )
  await expire(t, 'a token that is in use', 'bob', hmac, -1)
  await awaitTokenRemoved(t, 'bob', hmac)
  await authenticateWithToken(t, 'an expired token [SASL_AUTHENTICATION_FAILED]', tokenId, hmac)
}

async function authenticateWithToken(t: Session, on: string, user: string, hmac: Buffer) {
  const mechanism = 'SCRAM-SHA-256'
  const password = hmac.toString('base64')
  const random = systemRandom
  const { next } = scramClient({ mechanism, user, password, isToken: true, random })
  await t.requestUnrecorded(ApiKey.SaslHandshake, 1, { mechanism }, { on })
  const first = { authBytes: await next(undefined) }
  const response = await t.requestUnrecorded(ApiKey.SaslAuthenticate, 2, first, { on })
  const last = response.errorCode === 0 ? { authBytes: await next(response.authBytes) } : undefined
  const { errorCode, errorMessage } = last
    ? await t.requestUnrecorded(ApiKey.SaslAuthenticate, 2, last, { on })
    : response
  const body = { errorCode, errorMessage }
  t.record(`authentication with ${on}`, { kind: 'response', body, bytes: Buffer.alloc(0) })
}

/** Authenticates the connection that is named after the user. */
async function authenticate(t: Session, user: string): Promise<Body> {
  const on = user
  await t.requestUnrecorded(ApiKey.SaslHandshake, 1, { mechanism: 'PLAIN' }, { on })
  const authBytes = Buffer.from(`\0${user}\0${passwordOf(user)}`)
  return t.requestUnrecorded(ApiKey.SaslAuthenticate, 2, { authBytes }, { on })
}
