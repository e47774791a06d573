import { createHash, createHmac } from '../../../env/crypto.ts'
import { isSameSecret } from '../../../env/secret.ts'
import type { TokenClaims } from '../oauth/server.ts'
import { accessDenied, type SignedRequest } from './signed-request.ts'
import { IAM_USERS, type IamUsers } from './users.ts'

const ALGORITHM = 'AWS4-HMAC-SHA256'
const SIGNATURE = 'X-Amz-Signature'
export const FIXED_PARAMETERS = {
  Action: 'kafka-cluster:Connect',
  'X-Amz-Algorithm': ALGORITHM,
  'X-Amz-SignedHeaders': 'host',
}
const CREDENTIAL = /^(.+)\/(\d{8}\/[^/]+\/kafka-cluster\/aws4_request)$/
const TIMESTAMP = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/
/** An unknown key ID in any other format may be a misplaced secret, and is not reported. */
const AWS_KEY_ID = /^A[KS]IA[A-Z0-9]{1,20}$/
/** The limit of Signature Version 4: seven days. */
const MAX_EXPIRES_SECONDS = 604_800
/** How far a client's clock may be ahead. */
const MAX_CLOCK_SKEW_MS = 300_000

/**
 * Verifies a request's signature and expiry. Any region, host and session token is accepted if it was signed.
 * @throws SaslError
 */
export function verifyRequest(request: SignedRequest, users: IamUsers, nowMs: number): TokenClaims {
  for (const [name, value] of Object.entries(FIXED_PARAMETERS)) {
    if (parameter(request, name) !== value) throw accessDenied(`${name} must be ${value}`)
  }
  const signedAtMs = signingTimeMs(request)
  const expiresAtMs = signedAtMs + lifetimeMs(request)
  const { keyId, scope } = credentialOf(request)
  const secret = users.get(keyId)
  if (secret === undefined) {
    const key = AWS_KEY_ID.test(keyId) ? `access key ID ${keyId}` : 'access key ID'
    throw accessDenied(`unknown ${key}; add it with --iam-user, iamUsers or ${IAM_USERS}`)
  }
  const subject = `the signature of ${keyId}`
  if (!isSameSecret(parameter(request, SIGNATURE), signatureOf(request, scope, secret))) {
    throw accessDenied(`${subject} does not match; check the secret access key`)
  }
  const brokerTime = `broker time: ${timeText(nowMs)}`
  if (signedAtMs > nowMs + MAX_CLOCK_SKEW_MS) {
    throw accessDenied(
      `${subject} is not valid until ${timeText(signedAtMs)} (${brokerTime}); check the client's clock`,
    )
  }
  if (expiresAtMs <= nowMs) {
    throw accessDenied(
      `${subject} expired at ${timeText(expiresAtMs)} (${brokerTime}); generate a new token`,
    )
  }
  return { principalName: keyId, expiresAtMs }
}

function parameter({ query }: SignedRequest, name: string): string {
  const value = query.get(name)
  if (value === undefined) throw accessDenied(`the signed request has no ${name}`)
  return value
}

function credentialOf(request: SignedRequest): { keyId: string; scope: string } {
  const [, keyId, scope] = CREDENTIAL.exec(parameter(request, 'X-Amz-Credential')) ?? []
  if (keyId === undefined || scope === undefined) {
    throw accessDenied('X-Amz-Credential must be KEY_ID/DATE/REGION/kafka-cluster/aws4_request')
  }
  const [date] = parameter(request, 'X-Amz-Date').split('T')
  if (!scope.startsWith(`${date}/`)) {
    throw accessDenied('X-Amz-Credential and X-Amz-Date have different dates')
  }
  return { keyId, scope }
}

function signingTimeMs(request: SignedRequest): number {
  const text = parameter(request, 'X-Amz-Date')
  const timeMs = Date.parse(text.replace(TIMESTAMP, '$1-$2-$3T$4:$5:$6Z'))
  if (TIMESTAMP.test(text) && !Number.isNaN(timeMs)) return timeMs
  throw accessDenied('X-Amz-Date must be a time such as 20250131T235959Z')
}

function lifetimeMs(request: SignedRequest): number {
  const seconds = Number(parameter(request, 'X-Amz-Expires'))
  if (seconds > 0 && seconds <= MAX_EXPIRES_SECONDS) return Math.floor(seconds * 1000)
  throw accessDenied(
    `X-Amz-Expires must be positive and at most ${MAX_EXPIRES_SECONDS} seconds; the client's credentials may have expired`,
  )
}

/** @param scope `DATE/REGION/SERVICE/aws4_request` */
export function signatureOf(request: SignedRequest, scope: string, secret: string): string {
  const { host, path, query } = request
  const names = [...query.keys()].filter((name) => name !== SIGNATURE).sort()
  const pairs = names.map((name) => `${uriEncode(name)}=${uriEncode(query.get(name)!)}`)
  const canonical = ['GET', path, pairs.join('&'), `host:${host}\n`, 'host', sha256('')].join('\n')
  const stringToSign = [ALGORITHM, query.get('X-Amz-Date'), scope, sha256(canonical)].join('\n')
  let key: Buffer = Buffer.from(`AWS4${secret}`)
  for (const part of scope.split('/')) key = createHmac('sha256', key).update(part).digest()
  return createHmac('sha256', key).update(stringToSign).digest('hex')
}

/** Percent-encodes every UTF-8 byte except RFC 3986's unreserved characters. */
export function uriEncode(text: string): string {
  const bytes = Buffer.from(text).toString('latin1')
  return bytes.replace(/[^\w.~-]/g, (byte) => {
    const hex = byte.charCodeAt(0).toString(16)
    return `%${hex.toUpperCase().padStart(2, '0')}`
  })
}

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex')

const timeText = (timeMs: number): string => new Date(timeMs).toISOString()
