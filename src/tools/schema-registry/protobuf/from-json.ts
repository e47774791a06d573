/** Reads the values of a Protobuf message from JSON: numbers, the well-known types, and serialized parts. */
import {
  type DescMessage,
  fromJson,
  type JsonValue,
  ScalarType,
  toBinary,
} from '@bufbuild/protobuf'
import { BinaryReader, BinaryWriter, base64Decode } from '@bufbuild/protobuf/wire'
import { isWrapperDesc } from '@bufbuild/protobuf/wkt'
import { parseDateTime } from '../../../util/iso-8601.ts'
import type { JsonNumber } from '../../../util/json.ts'
import type { JsonIndex } from '../../../util/json-index.ts'
import { exactInteger, nearestFloatAt } from '../decoding/numbers.ts'
import { isLong } from './scalar-encoding.ts'
import { MAX_DEPTH } from './wire-reader.ts'

const DURATION = /^-?\d+(\.\d{1,9})?s$/
const { FLOAT, DOUBLE } = ScalarType

export const invalid = (problem: string, json: JsonIndex, node: number): Error =>
  new Error(`${problem} (at ${json.pathOf(node)})`)

/** Returns a value with its numbers checked for a type. A 64-bit integer is a string unless it is short. */
export function valueAt(json: JsonIndex, node: number, type: ScalarType): JsonValue {
  switch (json.kindOf(node)) {
    case 'number':
      return numberAt(json, node, type)
    case 'string':
      return json.stringOf(node)
    case 'boolean':
      return json.isTrue(node)
    case 'null':
      return null
    case 'array':
      return json.itemsOf(node).map((item) => valueAt(json, item, type))
    case 'object':
      return Object.fromEntries(
        [...json.membersOf(node)].map(([name, item]) => [name, valueAt(json, item, type)]),
      )
  }
}

function numberAt(json: JsonIndex, node: number, type: ScalarType): number | string {
  if (type === FLOAT || type === DOUBLE) {
    const number = nearestFloatAt(json, node, type === FLOAT ? 'float' : 'double')
    // The shortest decimal of the largest float exceeds the range until it is rounded.
    if (number !== undefined) return type === FLOAT ? Math.fround(number) : number
  } else {
    const short = json.shortNumberOf(node)
    if (Number.isInteger(short)) return short
    const integer = exactInteger(json.outlineOf(node) as JsonNumber)
    if (integer !== undefined) return isLong(type) ? String(integer) : Number(integer)
  }
  const name = ScalarType[type].toLowerCase()
  throw invalid(`${json.print(node)} does not match the type ${name}`, json, node)
}

/** Returns the value of a well-known type as the input of {@link encodeWellKnown}. */
export function wellKnownAt(json: JsonIndex, node: number, desc: DescMessage): JsonValue {
  const value = valueAt(json, node, isWrapperDesc(desc) ? desc.fields[0].scalar : DOUBLE)
  if (typeof value !== 'string') return value
  // The library would read some texts as another time, such as 30 February.
  if (desc.typeName === 'google.protobuf.Timestamp' && !parseDateTime(value))
    throw invalid(`${JSON.stringify(value)} is not a valid timestamp`, json, node)
  if (desc.typeName === 'google.protobuf.Duration' && !DURATION.test(value))
    throw invalid(`${JSON.stringify(value)} is not a duration such as "1.5s"`, json, node)
  return value
}

/** @param depth the number of enclosing messages */
export function encodeWellKnown(desc: DescMessage, value: JsonValue, depth: number): Uint8Array {
  const recursionLimit = MAX_DEPTH - depth
  try {
    return toBinary(desc, fromJson(desc, value, { recursionLimit }))
  } catch (error) {
    const { message } = error as Error
    throw new Error(
      message.replace(`depth of ${recursionLimit} reached`, `depth of ${MAX_DEPTH} reached`),
    )
  }
}

/** Returns the wire format of the unknown fields. */
export function unknownFieldsAt(json: JsonIndex, node: number): Uint8Array {
  const reader = new BinaryReader(bytesAt(json, node))
  const writer = new BinaryWriter()
  try {
    while (reader.pos < reader.len) {
      const [number, wireType] = reader.tag()
      writer.tag(number, wireType).raw(reader.skip(wireType, number))
    }
  } catch (error) {
    throw invalid(`the bytes are not Protobuf fields: ${(error as Error).message}`, json, node)
  }
  return writer.finish()
}

export function bytesAt(json: JsonIndex, node: number): Uint8Array {
  if (json.kindOf(node) !== 'string') throw invalid('expected a Base64 string', json, node)
  try {
    return base64Decode(json.stringOf(node))
  } catch {
    throw invalid('the string is not valid Base64', json, node)
  }
}
