import { apis } from '../../protocol/apis.ts'
import { looksLikeToken } from '../../protocol/mistakes/credentials.ts'
import type { Exchange } from './exchange.ts'

/** Size of the API key, API version and correlation id. */
const HEADER_START = 8
/** All API versions are below this value, and printable characters are not. */
const FIRST_PRINTABLE = 0x20

/**
 * Classifies a frame from a client. A raw SASL token is recognized by the preceding SaslHandshake or, if that
 * was not captured, by its format.
 */
export function contentOf(frame: Buffer, isTokenExpected: boolean): Exchange['content'] {
  const hasApi = frame.length >= HEADER_START && apis.has(frame.readInt16BE(0))
  if (hasApi && frame.readUInt16BE(2) < FIRST_PRINTABLE) return 'request'
  if (isTokenExpected || looksLikeToken(frame)) return 'token'
  return hasApi ? 'request' : 'unknown'
}
