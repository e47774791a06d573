import { isUtf8 } from '../../../env/values.ts'
import { readableJson } from '../../../util/json-escapes.ts'
import { exceedsValues } from '../../../util/json-size.ts'
import type { DecodedText } from '../../schema-registry/decoding/data-job.ts'
import type { DecodedData } from '../../schema-registry/decoding/decoder.ts'
import type { SchemaType } from '../../schema-registry/model.ts'
import { binaryText, type FormText } from './record-texts.ts'

/** A key or value, decoded with a registered schema or with its topic's file. */
export type DecodedPart = DecodedText & {
  readonly schema:
    | DecodedData['schema']
    | { readonly schemaType: SchemaType; readonly file: string }
  /** The JSON with dates and times as text, if it has any. */
  readonly readable?: string
}

/** A key, value or header value, prepared for display. */
export interface DisplayBytes {
  /** `none` stands for null, such as the value of a tombstone. */
  readonly kind: 'none' | 'json' | 'text' | 'bytes'
  /** Base64 if `kind` is `bytes`. */
  readonly text: string
  /** Full length in bytes; `text` may be truncated. */
  readonly length: number
  /** The value decoded with its schema. */
  readonly decoded?: DecodedPart
  readonly isDecodedTruncated?: boolean
}

/** Control characters that indicate binary data. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern detects them
const CONTROL = /[\0-\x08\x0e-\x1a\x1c-\x1f\x7f]/
/** Number of trailing bytes searched for the closing bracket of JSON. */
const MAX_SPACE = 8
const MAX_PARSED_VALUES = 100_000

/** @param maxLength maximum number of bytes to display */
export function displayBytes(bytes: Buffer | null, maxLength: number): DisplayBytes {
  if (bytes === null) return { kind: 'none', text: '', length: 0 }
  const { length } = bytes
  const text = isUtf8(bytes) ? bytes.toString('utf8', 0, textEnd(bytes, maxLength)) : undefined
  if (text === undefined || CONTROL.test(text)) {
    return { kind: 'bytes', text: bytes.toString('base64', 0, maxLength), length }
  }
  return { kind: isJson(bytes, text) ? 'json' : 'text', text, length }
}

/** Returns the integer or the UUID in bytes that are no text. */
export function binaryId(bytes: Buffer): FormText | undefined {
  const binary = binaryText(bytes)
  return binary && displayBytes(bytes, bytes.length).kind === 'bytes' ? binary : undefined
}

/** Returns a key or a header's value for a person: JSON with its characters, and a binary id as its text. */
export function readableText(bytes: Buffer): string {
  const id = binaryId(bytes)
  return id ? `${id.text} (${id.form})` : readableJson(bytes.toString())
}

/** Returns a truncation point that does not split a UTF-8 character. */
function textEnd(bytes: Buffer, maxLength: number): number {
  let end = Math.min(bytes.length, maxLength)
  while (end > 0 && end < bytes.length && (bytes[end]! & 0xc0) === 0x80) end--
  return end
}

/** Truncated or very large text counts as JSON if its first and last characters are matching brackets. */
function isJson(bytes: Buffer, text: string): boolean {
  const end = bytes
    .toString('latin1', bytes.length - MAX_SPACE)
    .trimEnd()
    .slice(-1)
  if (!['{}', '[]'].includes(text.trimStart().charAt(0) + end)) return false
  if (Buffer.byteLength(text) < bytes.length || exceedsValues(text, MAX_PARSED_VALUES)) return true
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}
