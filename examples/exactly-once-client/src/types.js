// The encodings of docs/protocol/types.md, for flexible versions only.
// A type has `encode(value)`, which returns a Buffer, and `decode(reader)`.

/** A position in a Buffer. */
export class Reader {
  constructor(buffer) {
    this.rest = buffer
  }

  take(length) {
    if (length > this.rest.length) throw new RangeError('The message ends within a field')
    const taken = this.rest.subarray(0, length)
    this.rest = this.rest.subarray(length)
    return taken
  }
}

function fixed(size, name) {
  return {
    encode(value) {
      const buffer = Buffer.alloc(size)
      buffer[`write${name}`](value)
      return buffer
    },
    decode: (reader) => reader.take(size)[`read${name}`](),
  }
}

/** Also used for booleans, as 0 or 1. */
export const int8 = fixed(1, 'Int8')
export const int16 = fixed(2, 'Int16BE')
export const int32 = fixed(4, 'Int32BE')
export const uint32 = fixed(4, 'UInt32BE')
/** A bigint. */
export const int64 = fixed(8, 'BigInt64BE')

export const uuid = {
  encode: (text) => Buffer.from(text, 'base64url'),
  decode: (reader) => reader.take(16).toString('base64url'),
}

const unsignedVarlong = {
  encode(value) {
    const groups = []
    for (; value > 0x7fn; value >>= 7n) groups.push(Number(value & 0x7fn) | 0x80)
    return Buffer.from([...groups, Number(value)])
  },
  decode(reader) {
    let value = 0n
    for (let shift = 0n; ; shift += 7n) {
      const [byte] = reader.take(1)
      value |= BigInt(byte & 0x7f) << shift
      if (byte < 0x80) return value
    }
  },
}

/** Derives a type from another one, with a conversion in each direction. */
function mapped(type, toBase, fromBase) {
  return {
    encode: (value) => type.encode(toBase(value)),
    decode: (reader) => fromBase(type.decode(reader)),
  }
}

const unsignedVarint = mapped(unsignedVarlong, BigInt, Number)
/** A bigint in zigzag encoding. */
export const varlong = mapped(
  unsignedVarlong,
  (value) => (value << 1n) ^ (value >> 63n),
  (value) => (value >> 1n) ^ -(value & 1n),
)
export const varint = mapped(varlong, BigInt, Number)
const compactLength = mapped(
  unsignedVarint,
  (length) => length + 1,
  (value) => value - 1,
)

/** Bytes after their length, or null for the length -1. */
export function bytesAfter(length) {
  return {
    encode: (value) =>
      value === null ? length.encode(-1) : Buffer.concat([length.encode(value.length), value]),
    decode(reader) {
      const size = length.decode(reader)
      return size < 0 ? null : reader.take(size)
    },
  }
}

export const bytes = bytesAfter(compactLength)
export const string = mapped(
  bytes,
  (text) => (text === null ? null : Buffer.from(text)),
  (buffer) => buffer?.toString() ?? null,
)

export function array(element, count = compactLength) {
  return {
    encode: (items) => Buffer.concat([count.encode(items.length), ...items.map(element.encode)]),
    decode(reader) {
      const length = count.decode(reader)
      return length < 0 ? null : Array.from({ length }, () => element.decode(reader))
    },
  }
}

/** Fields in order, without tagged fields. */
export function plainStruct(fields) {
  const entries = Object.entries(fields)
  return {
    encode: (value) => Buffer.concat(entries.map(([name, type]) => type.encode(value[name]))),
    decode: (reader) =>
      Object.fromEntries(entries.map(([name, type]) => [name, type.decode(reader)])),
  }
}

/** Fields in order, and then the tagged fields. Decodes those in `tagged`, and encodes none. */
export function struct(fields, tagged = {}) {
  const plain = plainStruct(fields)
  return {
    encode: (value) => Buffer.concat([plain.encode(value), unsignedVarint.encode(0)]),
    decode(reader) {
      const value = plain.decode(reader)
      for (let count = unsignedVarint.decode(reader); count > 0; count--) {
        const known = tagged[unsignedVarint.decode(reader)]
        const data = reader.take(unsignedVarint.decode(reader))
        if (known) value[known.name] = known.type.decode(new Reader(data))
      }
      return value
    },
  }
}

export function nullable(type) {
  return { decode: (reader) => (int8.decode(reader) < 0 ? null : type.decode(reader)) }
}
