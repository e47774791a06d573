// Defines the texts of a key, a value or a header. The commands, the console and its links compare only these.

import {
  isArray,
  isObject,
  type Json,
  JsonError,
  JsonNumber,
  parseJson,
} from '../../../util/json.ts'
import { hasJsonEscapes, readableJson, unescapeJson } from '../../../util/json-escapes.ts'

/**
 * `text` is the bytes as UTF-8, or the value that a schema decodes. `json` is the text of JSON without escapes,
 * `field` the only field of an object, `part` one of a key's several fields, `integer` a big-endian number, and `uuid` 16 bytes.
 */
export const TEXT_FORMS = ['text', 'json', 'field', 'part', 'integer', 'uuid'] as const
export type TextForm = (typeof TEXT_FORMS)[number]

export interface FormText {
  readonly form: TextForm
  readonly text: string
}

/** A search looks within the texts, so it needs no fields. Only a key is identified by each of its fields. */
export type Comparison = 'search' | 'equal' | 'equal key'

/** Longer JSON is not parsed for its fields. */
const MAX_PARSED_LENGTH = 100_000
const UUID_BYTES = 16

/** Returns the content of a JSON string, and any other JSON unchanged. */
export const unquoted = (json: string): string => (json.startsWith('"') ? JSON.parse(json) : json)

/** Tests whether a form has no parts that a search could find. */
export const isBinaryForm = (form: TextForm): boolean => form === 'integer' || form === 'uuid'

/**
 * Returns the texts of a key, a value or a header's value, with the most direct one first.
 *
 * @param decoded the JSON that a schema or a deserializer has decoded
 */
export function textsOf(
  bytes: Buffer | null,
  decoded: string | undefined,
  comparison: Comparison,
): FormText[] {
  const isSearch = comparison === 'search'
  const texts: FormText[] = []
  const stored = bytes?.toString()
  if (decoded !== undefined) texts.push({ form: 'text', text: unquoted(decoded) })
  if (decoded?.startsWith('"') && isSearch) texts.push({ form: 'text', text: decoded })
  if (stored !== undefined) texts.push({ form: 'text', text: stored })
  const json = decoded ?? stored
  if (json !== undefined && hasJsonEscapes(json)) {
    const unescaped = unescapeJson(json)
    texts.push({ form: 'json', text: readableJson(json) }, { form: 'json', text: unescaped })
    // A string can hold JSON again, as the payload of an outbox does.
    if (json.includes('\\\\')) texts.push({ form: 'json', text: unescapeJson(unescaped) })
  }
  for (const inner of json === undefined || isSearch ? [] : innerTexts(json)) {
    if (inner.form !== 'part' || comparison === 'equal key') texts.push(inner)
  }
  const binary = bytes && binaryText(bytes)
  if (binary) texts.push(binary)
  return texts
}

/** Returns the content of a JSON string, or the scalar fields of an object. */
export function innerTexts(json: string): FormText[] {
  if (json.length > MAX_PARSED_LENGTH || !/^\s*["{]/.test(json)) return []
  let value: Json
  try {
    value = parseJson(json)
  } catch (error) {
    if (error instanceof JsonError) return []
    throw error
  }
  if (!isObject(value)) return scalarText('json', value)
  // Kafka Connect's JsonConverter wraps the data by default.
  const payload = value.size === 2 && value.has('schema') ? value.get('payload') : undefined
  const data = unwrapped(payload ?? value)
  if (!isObject(data)) return scalarText('field', data)
  return [...data.values()].flatMap((field) => scalarText('part', unwrapped(field)))
}

/** Removes the objects that have one field, such as the branch of an Avro union. */
function unwrapped(json: Json): Json {
  let value = json
  while (isObject(value) && value.size === 1) value = [...value.values()][0]!
  return value
}

function scalarText(form: TextForm, value: Json): FormText[] {
  if (value === null || isObject(value) || isArray(value)) return []
  return [{ form, text: value instanceof JsonNumber ? value.text : String(value) }]
}

/** Reads the bytes as Kafka's Short, Integer or Long, or as a UUID. */
export function binaryText(bytes: Uint8Array): FormText | undefined {
  if (bytes.length === UUID_BYTES) {
    const hex = Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')
    return { form: 'uuid', text: hex.replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-') }
  }
  // The text "12" would be the Short 12594, which is a likely id too.
  const isShort = bytes.length === 2 && !bytes.every((byte) => byte >= 0x20 && byte < 0x7f)
  if (!isShort && bytes.length !== 4 && bytes.length !== 8) return undefined
  let unsigned = 0n
  for (const byte of bytes) unsigned = (unsigned << 8n) | BigInt(byte)
  return { form: 'integer', text: String(BigInt.asIntN(8 * bytes.length, unsigned)) }
}

/** Returns bytes that are part of any data whose {@link binaryText} is this text. */
export function binaryBytes(text: string): Buffer | undefined {
  if (/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/.test(text)) {
    return Buffer.from(text.replaceAll('-', ''), 'hex')
  }
  if (!/^-?\d{1,19}$/.test(text)) return undefined
  const number = BigInt(text)
  const bits = [16, 32, 64].find((each) => BigInt.asIntN(each, number) === number)
  if (bits === undefined) return undefined
  const hex = BigInt.asUintN(bits, number).toString(16)
  return Buffer.from(hex.padStart(bits / 4, '0'), 'hex')
}
