import { isBytes } from '../../util/realms.ts'

/** Converts a protocol message to JSON values: bytes become Base64, and integers beyond 2^53 strings. */
export function toJsonValue(value: unknown): unknown {
  if (typeof value === 'bigint') {
    const number = Number(value)
    return Number.isSafeInteger(number) ? number : String(value)
  }
  if (typeof value !== 'object' || value === null) return value
  if (isBytes(value)) {
    return { base64: Buffer.from(value.buffer, value.byteOffset, value.length).toString('base64') }
  }
  if (Array.isArray(value)) return value.map(toJsonValue)
  const copy: Record<string, unknown> = { ...value }
  for (const name of Object.keys(copy)) copy[name] = toJsonValue(copy[name])
  return copy
}

/** Returns the bytes in Base64 if `text` does not represent them exactly, as with invalid UTF-8. */
export function base64IfBinary(text: string | null, bytes: Buffer | null): string | undefined {
  // Decoding replaces invalid UTF-8 with U+FFFD.
  if (bytes === null || !text?.includes('\ufffd') || Buffer.from(text).equals(bytes))
    return undefined
  return bytes.toString('base64')
}
