// Derives values that cannot be decoded from a valid one.
import type { PoisonKind } from '../planning/plan.ts'

/** The magic byte and the schema id of the schema registry's wire format. */
const SCHEMA_HEADER_BYTES = 5
const UNKNOWN_SCHEMA_ID = 0x7fff_fff0
/** A lead byte without its continuation, and a byte that never occurs in UTF-8. */
const INVALID_UTF8 = [0xc3, 0xff]

type Format = 'schema' | 'json' | 'text' | 'binary'

const KINDS: Readonly<Record<Format, readonly PoisonKind[]>> = {
  schema: ['poison-schema', 'poison-truncated'],
  json: ['poison-truncated', 'poison-utf8'],
  text: ['poison-utf8'],
  binary: ['poison-truncated'],
}

function formatOf(value: Buffer): Format {
  // A big-endian number also starts with zeros, but no schema has the id 0.
  const hasHeader = value.length > SCHEMA_HEADER_BYTES && value[0] === 0
  if (hasHeader && value.readInt32BE(1) > 0) return 'schema'
  const text = value.toString()
  if (/[^\P{Cc}\s]|\ufffd/u.test(text)) return 'binary'
  return /^\s*(\{.*\}|\[.*\])\s*$/s.test(text) ? 'json' : 'text'
}

/** Returns the kinds of damage that apply to a topic with this value. */
export const poisonKindsFor = (value: Buffer | null): readonly PoisonKind[] =>
  value?.length ? KINDS[formatOf(value)] : []

/** Whether a correct service may accept the damaged value, because its format has no known syntax. */
export const mayDecode = (value: Buffer): boolean => ['text', 'binary'].includes(formatOf(value))

export function poisoned(kind: PoisonKind, value: Buffer): Buffer {
  switch (kind) {
    case 'poison-truncated':
      // Half of a Protobuf message can be valid, but a part of its last field cannot.
      return value.subarray(
        0,
        formatOf(value) === 'json' ? value.toString('latin1').trimEnd().length >> 1 : -1,
      )
    case 'poison-utf8':
      // Inside a JSON string, a lenient decoder would replace the bytes and get a valid record.
      return Buffer.concat([Buffer.from(INVALID_UTF8), value])
    case 'poison-schema': {
      const copy = Buffer.from(value)
      copy.writeInt32BE(UNKNOWN_SCHEMA_ID, 1)
      return copy
    }
  }
}
