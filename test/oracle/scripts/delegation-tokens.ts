import { systemRandom } from '../../../src/env/random.js'
import { ApiKey } from '../../../src/protocol/api-keys.js'
import { scramClient } from '../../../src/security/sasl/scram/client.js'
import { ADMIN, passwordOf, secured } from '../../support/requests/secured.js'
import type { Body, Session } from '../../support/requests/session.js'
import { type Script, versionsOf } from '../script.js'

const USERS = [ADMIN, 'alice', 'bob', 'carol']
const DAY_MS = 86_400_000

/** Clients have to log in, and only `admin` may do what isn't allowed to everybody. */
const SECURED = {
  ...secured(USERS),
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
  'listener.name.plaintext.scram-sha-256.sasl.jaas.config':
    'org.apache.kafka.common.security.scram.ScramLoginModule required;',
}

const WITH_TOKENS = { 'delegation.token.secret.key': 'a secret of all nodes' }
const NO_HMAC = Buffer.alloc(64, 1)

/** Tokens by which clients log in are made, renewed, shown and ended (KIP-48). */
export const delegationTokens: Script = {
  name: 'delegation-tokens',
  config: { ...SECURED, ...WITH_TOKENS },
  async run(t) {
    for (const user of USERS) await logIn(t, user)
    for (const version of versionsOf(ApiKey.CreateDelegationToken)) await ownTokens(t, version)
    await othersTokens(t)
    await shared(t)
    await loggedInByToken(t)
  },
}

/** The same questions where there are none. */
export const noDelegationTokens: Script = {
  name: 'no-delegation-tokens',
  config: SECURED,
  async run(t) {
    await logIn(t, 'alice')
    await askAll(t, 'alice')
  },
}

/** The same questions by somebody who hasn't proved who they are. */
export const anonymousDelegationTokens: Script = {
  name: 'anonymous-delegation-tokens',
  config: WITH_TOKENS,
  run: (t) => askAll(t, 'nobody'),
}

async function askAll(t: Session, on: string): Promise<void> {
  for (const version of versionsOf(ApiKey.CreateDelegationToken)) {
    await create(t, 'one', on, {}, version)
  }
  await create(t, 'with a renewer that is no user', on, { renewers: [principal('x', 'Group')] })
  await create(t, 'for somebody else', on, owned('bob'))
  for (const version of versionsOf(ApiKey.RenewDelegationToken)) {
    await renew(t, 'one', on, NO_HMAC, 1, version)
    await expire(t, 'one', on, NO_HMAC, 1, version)
  }
  for (const version of versionsOf(ApiKey.DescribeDelegationToken)) {
    await describe(t, 'all', on, null, version)
  }
}

async function ownTokens(t: Session, version: number): Promise<void> {
  const { hmac } = await create(t, 'one', 'alice', {}, version)
  await known(t, 'alice', hmac)
  await describe(t, 'all', 'alice', null, version)
  await describe(t, 'nobody’s', 'alice', [], version)
  const other = Math.min(version, 2)
  await renew(t, 'by its owner', 'alice', hmac, -1, other)
  await renew(t, 'by somebody else', 'bob', hmac, -1, other)
  await renew(t, 'one that is none', 'alice', NO_HMAC, -1, other)
  await expire(t, 'by somebody else', 'bob', hmac, -1, other)
  await expire(t, 'one that is none', 'alice', Buffer.alloc(0), -1, other)
  await expire(t, 'later', 'alice', hmac, DAY_MS, other)
  await expire(t, 'at once', 'alice', hmac, -1, other)
  await gone(t, 'alice', hmac)
  await expire(t, 'once more', 'alice', hmac, -1, other)
  await describe(t, 'none left', 'alice', null, version)
}

async function othersTokens(t: Session): Promise<void> {
  await create(t, 'for somebody else, unasked', 'alice', owned('bob'))
  await create(t, 'for somebody who is no user', 'admin', owned('bob', 'Group'))
  await create(t, 'for an owner without a name', 'alice', owned(''))
  await create(t, 'for themselves by name', 'alice', owned('alice'))
  await create(t, 'renewed by no user', 'alice', { renewers: [principal('x', 'Group')] })
  const { hmac } = await create(t, 'for somebody else', 'admin', owned('bob'))
  await known(t, 'bob', hmac)
  await renew(t, 'by its owner', 'bob', hmac, DAY_MS)
  await renew(t, 'by who has asked for it', 'admin', hmac, DAY_MS)
  await expire(t, 'by its owner', 'bob', hmac, -1)
  await gone(t, 'bob', hmac)
}

async function shared(t: Session): Promise<void> {
  const { hmac } = await create(t, 'with renewers', 'carol', {
    renewers: [principal('alice'), principal('nobody')],
    maxLifetimeMs: DAY_MS / 2,
  })
  await known(t, 'carol', hmac)
  await renew(t, 'by a renewer', 'alice', hmac, 1000)
  for (const user of ['carol', 'alice', 'bob', 'admin']) {
    await describe(t, `as ${user} sees it`, user, [principal('carol')])
  }
  await describe(t, 'of two owners', 'admin', [principal('carol'), principal('bob')])
  await describe(t, 'of a renewer', 'admin', [principal('nobody')])
  await expire(t, 'by a renewer', 'alice', hmac, -1)
}

const NOT_FOUND = 62

/** The nodes of Apache Kafka hear of a token, and of its end, some time after the answer. */
async function known(t: Session, on: string, hmac: Buffer): Promise<void> {
  const body = { hmac, renewPeriodMs: -1 }
  const until = ({ errorCode }: Body): boolean => errorCode !== NOT_FOUND
  await t.requestUnrecorded(ApiKey.RenewDelegationToken, 2, body, { on, until })
  await shown(t, on, hmac, true)
}

/** To renew it now could bring it back. */
async function gone(t: Session, on: string, hmac: Buffer): Promise<void> {
  const body = { hmac, expiryTimePeriodMs: -1 }
  const until = ({ errorCode }: Body): boolean => errorCode === NOT_FOUND
  await t.requestUnrecorded(ApiKey.ExpireDelegationToken, 2, body, { on, until })
  await shown(t, on, hmac, false)
}

async function shown(t: Session, on: string, hmac: Buffer, isThere: boolean): Promise<void> {
  const until = ({ tokens }: Body): boolean =>
    tokens.some((token: Body) => hmac.equals(token.hmac)) === isThere
  await t.requestUnrecorded(ApiKey.DescribeDelegationToken, 3, { owners: null }, { on, until })
}

const principal = (principalName: string, principalType = 'User') => ({
  principalType,
  principalName,
})

const owned = (name: string, type = 'User') => ({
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

/** Who comes by a token is its owner, but may not ask for tokens. */
async function loggedInByToken(t: Session): Promise<void> {
  const { hmac, tokenId } = await create(t, 'to log in by', 'admin', owned('bob'))
  await known(t, 'bob', hmac)
  await logInByToken(t, 'a token', tokenId, hmac)
  await create(t, 'by a token', 'a token', {})
  await renew(t, 'by a token', 'a token', hmac, -1)
  await expire(t, 'by a token', 'a token', hmac, -1)
  await describe(t, 'by a token', 'a token', null)
  await expire(t, 'the one that somebody is logged in by', 'bob', hmac, -1)
  await gone(t, 'bob', hmac)
  await logInByToken(t, 'a token that has ended', tokenId, hmac)
}

async function logInByToken(t: Session, on: string, user: string, hmac: Buffer) {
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
  t.record(`the login by ${on}`, { kind: 'response', body, bytes: Buffer.alloc(0) })
}

/** Has the connection of that name be the user's. */
async function logIn(t: Session, user: string): Promise<Body> {
  const on = user
  await t.requestUnrecorded(ApiKey.SaslHandshake, 1, { mechanism: 'PLAIN' }, { on })
  const authBytes = Buffer.from(`\0${user}\0${passwordOf(user)}`)
  return t.requestUnrecorded(ApiKey.SaslAuthenticate, 2, { authBytes }, { on })
}
