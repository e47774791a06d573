import { ScalarType } from '@bufbuild/protobuf'
import type { Json } from '../../../util/json.ts'
import { floatJson, integerJson, TypedScalar } from '../decoding/typed-json.ts'
import { WireReader } from './wire-reader.ts'

/** The encoding of the zero value of every scalar type. */
const ZEROS = Buffer.alloc(8)

export const zeroReader = (): WireReader => new WireReader(ZEROS)

/** Reads a scalar. Unsafe 64-bit integers become strings, and bytes become Base64. */
export function readScalar(type: ScalarType, reader: WireReader): Json {
  const { bytes } = reader
  switch (type) {
    case ScalarType.STRING:
    case ScalarType.BYTES: {
      const start = reader.skipDelimited()
      const encoding = type === ScalarType.BYTES ? 'base64' : undefined
      return new TypedScalar('string', bytes.toString(encoding, start, reader.position))
    }
    case ScalarType.BOOL:
      return reader.varint() > 0
    case ScalarType.FLOAT:
      return floatJson(bytes.readFloatLE(reader.advance(4)), 'float')
    case ScalarType.DOUBLE:
      return floatJson(bytes.readDoubleLE(reader.advance(8)), 'double')
    default:
      return integerJson(readInteger(type, reader))
  }
}

function readInteger(type: ScalarType, reader: WireReader): number | bigint {
  const { bytes } = reader
  switch (type) {
    case ScalarType.INT32:
      return reader.int32()
    case ScalarType.UINT32:
      return reader.int32() >>> 0
    case ScalarType.SINT32: {
      const value = reader.int32()
      return (value >>> 1) ^ -(value & 1)
    }
    case ScalarType.FIXED32:
      return bytes.readUInt32LE(reader.advance(4))
    case ScalarType.SFIXED32:
      return bytes.readInt32LE(reader.advance(4))
    case ScalarType.FIXED64:
      return bytes.readBigUInt64LE(reader.advance(8))
    case ScalarType.SFIXED64:
      return bytes.readBigInt64LE(reader.advance(8))
    case ScalarType.SINT64: {
      const value = BigInt(reader.varint())
      return (value >> 1n) ^ -(value & 1n)
    }
    case ScalarType.INT64: {
      const value = reader.varint()
      return typeof value === 'number' ? value : BigInt.asIntN(64, value)
    }
    default:
      return reader.varint()
  }
}
