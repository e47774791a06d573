import { errorAt, invalidKey } from '../../../util/key-path.ts'
import { stringifySigned } from '../../../util/stringify.ts'

/** A string, bytes (`{ base64 }` in files) or a value to serialize as JSON. */
export type SeedValue =
  null | string | number | boolean | object | Uint8Array | { readonly base64: string }

/** Both alphabets of RFC 4648, with optional padding. */
const BASE64 = /^(?:[A-Za-z\d+/]*|[\w-]*)(={0,2})$/
/** Objects that `JSON.stringify` turns into `{}`. */
const OPAQUE = /^\[object (Map|Set|ArrayBuffer)\]$/

/** A value from a file or a request, which never passes through JavaScript numbers or objects. */
export class JsonText {
  readonly json: string
  /** The text to store if there is no schema. It differs for YAML scalars such as `007`. */
  readonly written: string

  constructor(json: string, written: string = json) {
    this.json = json
    this.written = written
  }
}

/** Whether a value is null or raw bytes, which need no serialization. */
export const isBytes = (value: SeedValue | undefined): boolean =>
  value === undefined || value === null || ArrayBuffer.isView(value) || isBase64(value)

/**
 * Converts a key, value or header value to the bytes to store.
 *
 * @param at the value's name in errors
 * @throws TypeError if the conversion would change the value
 */
export function bytesOf(at: string, value: SeedValue | undefined): Buffer | null {
  if (value === undefined || value === null) return null
  if (typeof value === 'string') return Buffer.from(wellFormed(at, value))
  if (value instanceof JsonText) return Buffer.from(value.written)
  if (ArrayBuffer.isView(value)) {
    return Buffer.from(value.buffer, value.byteOffset, value.byteLength)
  }
  return isBase64(value) ? base64Bytes(at, value.base64) : Buffer.from(jsonTextOf(at, value))
}

/** @throws TypeError if JSON cannot represent the value */
export function jsonTextOf(at: string, value: SeedValue | undefined, negativeZero = '0'): string {
  if (value instanceof JsonText) return value.json
  return stringifySigned(value, negativeZero, (each) => {
    const isLostNumber =
      typeof each === 'bigint' || (typeof each === 'number' && !Number.isFinite(each))
    const lost = isLostNumber ? String(each) : OPAQUE.exec(kindOf(each))?.[1]
    if (lost === undefined) return each
    const fix = isLostNumber ? 'a string' : 'a plain object or an array'
    throw errorAt(at, `${lost} cannot be serialized as JSON; convert it to ${fix}`)
  })
}

/** @throws TypeError if UTF-8 cannot represent the text */
export function wellFormed(at: string, text: string): string {
  if (text.isWellFormed()) return text
  throw invalidKey(at, 'has an unpaired surrogate, which UTF-8 cannot represent')
}

/** Avoids instanceof, because test runners that isolate modules create objects in other realms. */
export const kindOf = (value: unknown): string => Object.prototype.toString.call(value)

function isBase64(value: object | string | number | boolean): value is { readonly base64: string } {
  const keys = typeof value === 'object' ? Object.keys(value) : []
  return keys.length === 1 && typeof (value as { base64?: unknown }).base64 === 'string'
}

/** Unlike `Buffer.from`, fails on invalid text. Text may be wrapped after complete groups. */
function base64Bytes(at: string, text: string): Buffer {
  const lines = text.trim().split(/\s+/)
  const joined = lines.join('')
  const padding = BASE64.exec(joined)?.[1]
  const isWrapped = lines.slice(0, -1).every(({ length }) => length % 4 === 0)
  const hasValidLength = padding === '' ? joined.length % 4 !== 1 : joined.length % 4 === 0
  if (padding !== undefined && isWrapped && hasValidLength) return Buffer.from(joined, 'base64')
  const problem = padding === undefined || !isWrapped ? 'an invalid character' : 'an invalid length'
  throw invalidKey(at, `is not valid Base64: it has ${problem}`)
}
