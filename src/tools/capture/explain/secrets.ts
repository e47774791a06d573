import { isSecretConfig } from '../../../broker/config/config-description.ts'
import { HIDDEN } from '../../../metadata/config/parse.ts'
import { ConfigResourceType } from '../../../metadata/config/resource.ts'
import { METADATA_TOPIC } from '../../../protocol/metadata-topic.ts'
import type { Annotation } from '../annotate/annotation.ts'

/** Messages that set configuration values. */
const HAS_CONFIGS = /AlterConfigs|^ConfigRecord/
const BLANK = '*'

/** Checks whether a field holds a credential. Must be called for every field, in order. */
export type IsSecret = (part: Pick<Annotation, 'path' | 'value' | 'secret'>) => boolean

/**
 * Creates the secret detector for one message. It finds fields that the schema marks as secret, and password
 * values in name and value pairs of broker configuration.
 * @param message the message name
 */
export function secretsOf(message: string): IsSecret {
  if (message === 'Envelope') return ({ path, value }) => path.endsWith('Data') && isRedacted(value)
  if (!HAS_CONFIGS.test(message)) return ({ secret }) => secret === true
  let resourceType: number = ConfigResourceType.UNKNOWN
  let isPassword = false
  return ({ path, value, secret }) => {
    const field = path.slice(path.lastIndexOf('.') + 1)
    if (field === 'resourceType') resourceType = Number(value)
    if (field === 'name') isPassword = isSecretConfig(resourceType, String(value))
    return secret === true || (isPassword && field === 'value')
  }
}

/** Whether the capture has replaced an embedded message as a whole. */
const isRedacted = (value: unknown): boolean =>
  Buffer.isBuffer(value) && value.length > 0 && value.every((byte) => byte === BLANK.charCodeAt(0))

/**
 * Returns the bytes with every hidden part replaced by `*`.
 * @param topic the log's topic; in the metadata log, undecoded bytes are also hidden
 */
export function withoutSecrets(
  bytes: Buffer,
  parts: readonly RedactablePart[],
  topic?: string,
): Buffer {
  const hidden = hiddenIn(parts, 0, topic === METADATA_TOPIC)
  if (hidden.length === 0) return bytes
  const shown = Buffer.from(bytes)
  for (const { offset, length } of hidden) shown.fill(BLANK, offset, offset + length)
  return shown
}

type ByteRange = Pick<Annotation, 'offset' | 'length'>

/** The fields of an explained part that redaction needs. */
interface RedactablePart extends ByteRange, Pick<Annotation, 'type'> {
  readonly value: unknown
  readonly inside?: { readonly offset?: number; readonly parts: readonly RedactablePart[] }
}

/** @param start the base for the parts' offsets */
function hiddenIn(
  parts: readonly RedactablePart[],
  start: number,
  isUnreadHidden: boolean,
): ByteRange[] {
  return parts.flatMap(({ offset, length, type, value, inside }) => {
    const range = { offset: start + offset, length }
    const isUnread = type === 'omitted' || type === 'malformed'
    if (value === HIDDEN || (isUnread && isUnreadHidden)) return [range]
    if (inside === undefined) return []
    const isCompressed = inside.offset === undefined
    const found = hiddenIn(inside.parts, start + (inside.offset ?? 0), isUnreadHidden)
    // Compressed data cannot be partially redacted.
    return isCompressed && found.length > 0 ? [range] : found
  })
}
