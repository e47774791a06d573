import { type DescEnum, ScalarType } from '@bufbuild/protobuf'
import { type JsonOutput, Literal } from '../decoding/json-output.ts'
import type { WireReader } from './wire-reader.ts'

/** Writes the reader's next value. A string or bytes extend to the reader's end. */
export type WriteScalar = (reader: WireReader, output: JsonOutput) => void

/** Unsafe 64-bit integers become strings, and bytes become Base64. */
export function scalarWriter(type: ScalarType): WriteScalar {
  switch (type) {
    case ScalarType.STRING:
      return (reader, output) => {
        output.note('string')
        writeString(reader, output)
      }
    case ScalarType.BYTES:
      return (reader, output) => {
        output.note('string')
        output.base64(reader.bytes, reader.position, reader.end)
        reader.position = reader.end
      }
    case ScalarType.BOOL:
      return (reader, output) => output.boolean(reader.varint() > 0)
    case ScalarType.FLOAT:
      return (reader, output) => output.float(reader.bytes.readFloatLE(reader.advance(4)), 'float')
    case ScalarType.DOUBLE:
      return (reader, output) =>
        output.float(reader.bytes.readDoubleLE(reader.advance(8)), 'double')
    default:
      return (reader, output) => output.integer(readInteger(type, reader))
  }
}

/** Writes a string, a boolean or an integer as a string without a type. */
export function quotedWriter(type: ScalarType): WriteScalar {
  if (type === ScalarType.STRING) return writeString
  if (type === ScalarType.BOOL)
    return (reader, output) => output.ascii(reader.varint() > 0 ? '"true"' : '"false"')
  return (reader, output) => output.ascii(`"${readInteger(type, reader)}"`)
}

/** Returns the names that the decoder writes, which are one for each number. */
export const enumSymbols = ({ value: byNumber }: DescEnum): string[] =>
  Object.values(byNumber).map(({ name }) => name)

/** Writes a number that the enum lacks as that number. */
export function enumWriter(desc: DescEnum): WriteScalar {
  const { values, value: byNumber } = desc
  const note = enumSymbols(desc)
  const symbols = new Map(
    values.map(({ number }) => [number, new Literal(JSON.stringify(byNumber[number]!.name))]),
  )
  return (reader, output) => {
    const number = reader.int32()
    const symbol = symbols.get(number)
    if (symbol === undefined) output.integer(number)
    else {
      output.note(note)
      output.literal(symbol)
    }
  }
}

function writeString(reader: WireReader, output: JsonOutput): void {
  output.string(reader.bytes, reader.position, reader.end)
  reader.position = reader.end
}

function readInteger(type: ScalarType, reader: WireReader): number | bigint {
  const { bytes } = reader
  switch (type) {
    case ScalarType.INT32:
      return reader.int32()
    case ScalarType.INT64: {
      const value = reader.varint()
      return typeof value === 'number' ? value : BigInt.asIntN(64, value)
    }
    case ScalarType.UINT32:
      return reader.int32() >>> 0
    case ScalarType.SINT32: {
      const value = reader.int32()
      return (value >>> 1) ^ -(value & 1)
    }
    case ScalarType.SINT64: {
      const value = reader.varint()
      if (typeof value === 'number') return value % 2 === 0 ? value / 2 : -(value + 1) / 2
      return (value >> 1n) ^ -(value & 1n)
    }
    case ScalarType.FIXED32:
      return bytes.readUInt32LE(reader.advance(4))
    case ScalarType.SFIXED32:
      return bytes.readInt32LE(reader.advance(4))
    case ScalarType.FIXED64:
      return bytes.readBigUInt64LE(reader.advance(8))
    case ScalarType.SFIXED64:
      return bytes.readBigInt64LE(reader.advance(8))
    default:
      return reader.varint()
  }
}
