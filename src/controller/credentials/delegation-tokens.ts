import { randomUuid } from '../../env/random.ts'
import { METADATA_VERSION } from '../../metadata/features.ts'
import type { NewRecord } from '../../metadata/record.ts'
import { principalParts, principalText, USER_TYPE } from '../../network/principal.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import type {
  CreateDelegationTokenRequest,
  CreateDelegationTokenResponse,
} from '../../protocol/schema/create-delegation-token.ts'
import type {
  ExpireDelegationTokenRequest,
  ExpireDelegationTokenResponse,
} from '../../protocol/schema/expire-delegation-token.ts'
import type {
  RenewDelegationTokenRequest,
  RenewDelegationTokenResponse,
} from '../../protocol/schema/renew-delegation-token.ts'
import {
  type DelegationToken,
  hasExpired,
  tokenHmac,
  tokenOfHmac,
  tokenOwner,
} from '../../security/delegation-tokens.ts'
import type { Decision, DecisionContext, PeriodicDecision } from '../decision.ts'

/**
 * Creates a token that authenticates a client as the token's owner (KIP-48, Kafka's
 * `DelegationTokenControlManager`).
 *
 * @param requester the requesting principal, which is the owner unless the request names another
 */
export function createDelegationToken(
  context: DecisionContext,
  request: CreateDelegationTokenRequest,
  _version: number,
  requester: string,
): Decision<CreateDelegationTokenResponse> {
  const owner = tokenOwner(request, requester)
  const requesterParts = principalParts(requester)
  const common = {
    errorCode: ErrorCode.NONE as number,
    ...principalParts(owner),
    tokenRequesterPrincipalType: requesterParts.principalType,
    tokenRequesterPrincipalName: requesterParts.principalName,
  }
  try {
    const { record, hmac } = newToken(context, request, owner, requester)
    const { issueTimestamp, expirationTimestamp, maxTimestamp, tokenId } = record
    const times = {
      issueTimestampMs: issueTimestamp,
      expiryTimestampMs: expirationTimestamp,
      maxTimestampMs: maxTimestamp,
    }
    return {
      records: [{ type: 'DelegationTokenRecord', version: 0, data: record }],
      response: { ...common, ...times, tokenId, hmac },
    }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    const none = { issueTimestampMs: 0, expiryTimestampMs: 0, maxTimestampMs: 0, tokenId: '' }
    const response = { ...common, errorCode: error.code, ...none, hmac: Buffer.alloc(0) }
    return { records: [], response }
  }
}

/** @throws KafkaError */
function newToken(
  context: DecisionContext,
  { renewers, maxLifetimeMs }: CreateDelegationTokenRequest,
  owner: string,
  requester: string,
) {
  const { config, nowMs, random } = context
  const secretKey = requireSecretKey(context)
  if (renewers.some(({ principalType }) => principalType !== USER_TYPE)) {
    throw new KafkaError(ErrorCode.INVALID_PRINCIPAL_TYPE)
  }
  const limitMs = Number(config.get('delegation.token.max.lifetime.ms'))
  const lifetimeMs = maxLifetimeMs > 0 ? Math.min(maxLifetimeMs, limitMs) : limitMs
  const maxTimestamp = addDuration(nowMs, lifetimeMs)
  const tokenId = randomUuid(random)
  const record = {
    owner,
    requester,
    renewers: renewers.map(principalText),
    issueTimestamp: nowMs,
    maxTimestamp,
    expirationTimestamp: Math.min(
      maxTimestamp,
      addDuration(nowMs, config.get('delegation.token.expiry.time.ms')),
    ),
    tokenId,
  }
  return { record, hmac: tokenHmac(secretKey, tokenId) }
}

/**
 * Extends a token's expiry time, up to its maximum timestamp.
 *
 * @throws KafkaError
 */
export function renewDelegationToken(
  context: DecisionContext,
  { hmac, renewPeriodMs }: RenewDelegationTokenRequest,
  _version: number,
  principal: string,
): Decision<RenewDelegationTokenResponse> {
  const { config, nowMs } = context
  const token = requireToken(context, hmac)
  requireUnexpired(token, nowMs)
  requireRenewer(token, principal)
  const limitMs = Number(config.get('delegation.token.expiry.time.ms'))
  const periodMs = renewPeriodMs > 0 ? Math.min(renewPeriodMs, limitMs) : limitMs
  const { records, expiryTimestampMs } = updateExpiry(token, addDuration(nowMs, periodMs))
  return { records, response: { errorCode: ErrorCode.NONE, expiryTimestampMs } }
}

/**
 * Sets a token's expiry time. A negative period removes the token immediately.
 *
 * @throws KafkaError
 */
export function expireDelegationToken(
  context: DecisionContext,
  { hmac, expiryTimePeriodMs }: ExpireDelegationTokenRequest,
  _version: number,
  principal: string,
): Decision<ExpireDelegationTokenResponse> {
  const { nowMs } = context
  const token = requireToken(context, hmac)
  requireRenewer(token, principal)
  if (expiryTimePeriodMs < 0) {
    const response = { errorCode: ErrorCode.NONE, expiryTimestampMs: nowMs }
    return { records: [removeTokenRecord(token)], response }
  }
  requireUnexpired(token, nowMs)
  const { records, expiryTimestampMs } = updateExpiry(token, addDuration(nowMs, expiryTimePeriodMs))
  return { records, response: { errorCode: ErrorCode.NONE, expiryTimestampMs } }
}

const removeTokenRecord = ({ tokenId }: DelegationToken): NewRecord => ({
  type: 'RemoveDelegationTokenRecord',
  version: 0,
  data: { tokenId },
})

/** Removes expired tokens (Kafka's `sweepExpiredDelegationTokens`). */
export function removeExpiredTokens({ image, nowMs }: DecisionContext): PeriodicDecision {
  const tokens = [...image.security.delegationTokens.values()]
  const records = tokens.filter((token) => hasExpired(token, nowMs)).map(removeTokenRecord)
  return { records, isIncomplete: false }
}

/** The first `metadata.version` with delegation token records (3.6-IV2). */
const VERSION_WITH_TOKENS = 14

/**
 * Returns the secret key for token HMACs.
 *
 * @throws KafkaError if delegation tokens are disabled or unsupported
 */
function requireSecretKey({ config, image }: DecisionContext): string {
  const secretKey = config.get('delegation.token.secret.key')
  if (!secretKey) throw new KafkaError(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED)
  if ((image.features.get(METADATA_VERSION) ?? 0) < VERSION_WITH_TOKENS) {
    throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION)
  }
  return secretKey
}

/** @throws KafkaError if delegation tokens are unavailable or no token has this HMAC */
function requireToken(context: DecisionContext, hmac: Buffer): DelegationToken {
  const secretKey = requireSecretKey(context)
  const { delegationTokens } = context.image.security
  const token = tokenOfHmac(delegationTokens.values(), secretKey, hmac)
  if (token === undefined) throw new KafkaError(ErrorCode.DELEGATION_TOKEN_NOT_FOUND)
  return token
}

function requireUnexpired(token: DelegationToken, nowMs: number): void {
  if (hasExpired(token, nowMs)) throw new KafkaError(ErrorCode.DELEGATION_TOKEN_EXPIRED)
}

/** @throws KafkaError unless the principal is the token's owner or one of its renewers */
function requireRenewer({ owner, renewers }: DelegationToken, principal: string): void {
  if (owner === principal || renewers.includes(principal)) return
  throw new KafkaError(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH)
}

/** Adds a duration to a timestamp, both in ms, saturating at the largest safe integer. */
const addDuration = (nowMs: number, durationMs: number | bigint): number =>
  Math.min(nowMs + Number(durationMs), Number.MAX_SAFE_INTEGER)

/**
 * Returns the record that sets a token's expiry time, capped at its maximum timestamp.
 *
 * @param expiryMs the new expiry time, in ms since the Unix epoch
 */
function updateExpiry(
  token: DelegationToken,
  expiryMs: number,
): { readonly records: readonly NewRecord[]; readonly expiryTimestampMs: number } {
  const expirationTimestamp = Math.min(token.maxTimestamp, expiryMs)
  const data = { ...token, expirationTimestamp }
  const records: NewRecord[] = [{ type: 'DelegationTokenRecord', version: 0, data }]
  return { records, expiryTimestampMs: expirationTimestamp }
}
