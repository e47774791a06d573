import { authenticationFailed, type SaslError } from '../exchange.ts'

/** The only version of the AWS_MSK_IAM messages. */
export const PAYLOAD_VERSION = '2020_10_22'
/** The query parameters, whose names are in lower case in an AWS_MSK_IAM payload. */
const PARAMETERS = [
  'Action',
  'X-Amz-Algorithm',
  'X-Amz-Credential',
  'X-Amz-Date',
  'X-Amz-Expires',
  'X-Amz-Security-Token',
  'X-Amz-Signature',
  'X-Amz-SignedHeaders',
]
/** Far above the size of a request with a session token. */
const MAX_LENGTH = 65_536

/** A presigned GET request (AWS Signature Version 4). */
export interface SignedRequest {
  readonly host: string
  readonly path: string
  /** The decoded query parameters, including the signature. */
  readonly query: ReadonlyMap<string, string>
}

/** @param reason shown to the client, in the log and in the console, so it must not quote the request */
export const accessDenied = (reason: string): SaslError =>
  authenticationFailed(`Access denied: ${reason}`)

/** Parses an OAUTHBEARER token, which is a presigned URL in base64url. @throws SaslError */
export function parseToken(token: string): SignedRequest {
  checkLength(token)
  const text = Buffer.from(token, 'base64').toString()
  if (!URL.canParse(text)) {
    throw accessDenied('the token is not a presigned URL; generate it with an MSK IAM signer')
  }
  const { host, pathname, searchParams } = new URL(text)
  const query = new Map(searchParams)
  if (query.size < searchParams.size) throw accessDenied('the token repeats a query parameter')
  // The signers add this after signing.
  query.delete('User-Agent')
  return { host, path: pathname, query }
}

/** Parses an AWS_MSK_IAM payload, which is a JSON object. @throws SaslError */
export function parsePayload(text: string): SignedRequest {
  checkLength(text)
  const fields = parseJson(text)
  if (fields?.version !== PAYLOAD_VERSION) {
    throw accessDenied(`the payload's version must be ${PAYLOAD_VERSION}`)
  }
  if (typeof fields.host !== 'string') throw accessDenied('the payload has no host')
  const query = new Map<string, string>()
  for (const name of PARAMETERS) {
    const value = fields[name.toLowerCase()]
    if (typeof value === 'string' || typeof value === 'number') query.set(name, String(value))
  }
  return { host: fields.host, path: '/', query }
}

function checkLength(text: string): void {
  if (text.length <= MAX_LENGTH) return
  throw accessDenied(`the signed request is longer than ${MAX_LENGTH} characters`)
}

function parseJson(text: string): Record<string, unknown> | null {
  try {
    return JSON.parse(text)
  } catch {
    // The parser's message quotes the payload.
    throw accessDenied('the payload is not valid JSON')
  }
}
