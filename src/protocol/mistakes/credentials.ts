import { ApiKey } from '../api-keys.ts'
import { apis } from '../apis.ts'
import { type Fields, structFields } from '../codec/field.ts'
import { type AnyMessage, hasVersion } from '../codec/message.ts'
import { diagnosisOf, type FrameDiagnosis, MISTAKES } from './mistake.ts'

/** Longer tokens are recognized only by the preceding SaslHandshake. */
const MAX_TOKEN_BYTES = 4096
/** The start of a SCRAM or OAUTHBEARER token. */
const TOKEN_START = /^([nyp][,=]|c=)/
/** An AWS_MSK_IAM payload. */
const IAM_PAYLOAD = /^\{.*"x-amz-/s
/** A PLAIN token: an optional authorization id, a user name and a password. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: NUL separates the fields of a PLAIN token
const PLAIN_TOKEN = /^[^\0-\x1f]*\0[^\0-\x1f]+\0[^\0-\x1f]+$/

/** Recognizes a SASL token without a request header by its format. */
export function looksLikeToken(frame: Buffer): boolean {
  const text = frame.toString('latin1', 0, MAX_TOKEN_BYTES)
  return TOKEN_START.test(text) || PLAIN_TOKEN.test(text) || IAM_PAYLOAD.test(text)
}

/** Returns whether a message can hold a credential. If it is malformed, that can be in any of its bytes. */
export const mayHoldCredentials = ({ name, fields }: AnyMessage): boolean =>
  /AlterConfigsRequest$|^Envelope/.test(name) || hasSecrets(fields)

function hasSecrets(fields: Fields): boolean {
  return Object.values(fields).some(({ type, modifiers }) => {
    const inner = structFields(type)
    return modifiers.secret || (inner !== undefined && hasSecrets(inner))
  })
}

/**
 * Returns the offset from which a malformed frame must be hidden, or undefined if it holds no credential.
 *
 * @param response the schema, if the frame is a response
 */
export function credentialsOffset(frame: Buffer, response?: AnyMessage): number | undefined {
  if (response !== undefined) return mayHoldCredentials(response) ? 4 : undefined
  if (looksLikeToken(frame)) return 0
  if (frame.length < 10) return undefined
  const api = apis.get(frame.readInt16BE(0)) ?? apis.get(frame.readInt16LE(0))
  if (api === undefined || !mayHoldCredentials(api.request)) return undefined
  // A client id with a wrong length may extend into the credential.
  const end = 10 + Math.max(0, frame.readInt16BE(8))
  return end < frame.length && /^[\w .:@-]*$/.test(frame.toString('latin1', 10, end)) ? end : 8
}

/** Removes the lengths from a decoding error, because they may have been read from a credential. */
export const withoutLengths = (reason: string): string =>
  reason
    .replace(/(needs|string of) \d+ bytes?/, '$1 more bytes')
    .replace(/claims \d+/, 'claims more')
    .replace(/\btag -?\d+/, 'a tag')

/** Checks that a frame after SaslHandshake has the framing that the handshake's version requires. */
export function diagnoseSaslFraming(
  frame: Buffer,
  handshakeVersion: number,
): FrameDiagnosis | undefined {
  const isRequest =
    frame.length >= 4 &&
    frame.readInt16BE(0) === ApiKey.SaslAuthenticate &&
    hasVersion(apis.get(ApiKey.SaslAuthenticate)!.request, frame.readInt16BE(2))
  if (handshakeVersion === 0 ? !isRequest : !looksLikeToken(frame)) return undefined
  const kind = 'sasl-framing'
  const sent = isRequest ? 'SaslAuthenticate' : 'a raw token'
  const place = { path: 'header', offset: 0, found: null, expected: null, count: 1, otherPaths: [] }
  return diagnosisOf(`${sent} follows SaslHandshake v${handshakeVersion}`, [
    { kind, ...place, rule: MISTAKES[kind][1] },
  ])
}
