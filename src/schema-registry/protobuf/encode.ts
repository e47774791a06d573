import {
  type DescField,
  type DescFile,
  type DescMessage,
  fromJson,
  type JsonValue,
  type Registry,
  ScalarType,
  toBinary,
} from '@bufbuild/protobuf'
import { parseDateTime } from '../../util/iso-8601.js'
import { isArray, isObject, type Json, JsonNumber } from '../../util/json.js'
import { exactInteger, nearestFloat } from '../decoding/numbers.js'
import type { Schema } from './load.js'
import { indexesOf } from './message-indexes.js'

const WRAPPER = /^google\.protobuf\.\w+(?<!List)Value$/
const DYNAMIC = /^google\.protobuf\.(Struct|ListValue|Value)$/
const { INT64, UINT64, SINT64, FIXED64, SFIXED64, FLOAT, DOUBLE } = ScalarType
const LONGS: readonly ScalarType[] = [INT64, UINT64, SINT64, FIXED64, SFIXED64]

/** The type of a value. Undefined for an unknown field, which `fromJson` reports. */
type ValueType = DescMessage | ScalarType | undefined

/**
 * Encodes a record, preceded by the message indexes that Confluent serializers add.
 *
 * @param value may use schema or ProtoJSON field names
 * @throws Error that names the field, if the value does not match the message
 */
export function encodeRecord(schema: Schema, message: DescMessage, value: Json): Buffer {
  const { registry } = schema
  const json = protoJson(value, message, '', registry)
  const bytes = toBinary(message, fromJson(message, json, { registry }))
  return Buffer.concat([indexPrefix(schema, message), bytes])
}

/** Returns the serialized indexes that select a message. */
export function indexPrefix(schema: Schema, message: DescMessage): Buffer {
  const indexes = indexesOf(schema, message)
  // A single zero abbreviates the first message.
  const prefix = indexes.join() === '0' ? [0] : [indexes.length, ...indexes].flatMap(zigZagVarint)
  return Buffer.from(prefix)
}

/**
 * @param name with or without the package (default: the first message)
 * @throws TypeError that lists the messages
 */
export function findMessage(file: DescFile, name: string | undefined): DescMessage {
  if (file.messages.length === 0) throw new TypeError('the schema has no message')
  if (name === undefined) return file.messages[0]!
  const withNested = (each: DescMessage): DescMessage[] => [
    each,
    ...each.nestedMessages.flatMap(withNested),
  ]
  const all = file.messages.flatMap(withNested)
  const names = [name, `${file.proto.package}.${name}`]
  const found = all.find(({ typeName }) => names.includes(typeName))
  if (found !== undefined) return found
  const known = all.map(({ typeName }) => typeName).join(', ')
  throw new TypeError(`the schema has no message ${name}; its messages are ${known}`)
}

function zigZagVarint(value: number): number[] {
  const bytes: number[] = []
  let left = 2 * value
  for (; left > 0x7f; left >>>= 7) bytes.push((left & 0x7f) | 0x80)
  return [...bytes, left]
}

/** Converts exact JSON to the input of `fromJson`, which reads 64-bit integers exactly only from strings. */
function protoJson(value: Json, type: ValueType, path: string, registry: Registry): JsonValue {
  const message = typeof type === 'object' ? type : undefined
  const name = message?.typeName ?? ''
  if (WRAPPER.test(name)) return protoJson(value, message!.fields[0]!.scalar, path, registry)
  if (value instanceof JsonNumber) return protoNumber(value, message ? DOUBLE : type, path)
  if (isArray(value)) return value.map((item, i) => protoJson(item, type, `${path}/${i}`, registry))
  if (typeof value === 'string' && name === 'google.protobuf.Timestamp' && !parseDateTime(value)) {
    throw new Error(`${JSON.stringify(value)} is not a valid timestamp (at ${path || '/'})`)
  }
  if (!isObject(value)) return value
  const packed = name === 'google.protobuf.Any' ? String(value.get('@type')) : undefined
  const content = packed ? registry.getMessage(packed.slice(packed.lastIndexOf('/') + 1)) : message
  const isWrapped = packed !== undefined && content?.typeName.startsWith('google.protobuf.')
  const member = (key: string, item: Json, at: string): JsonValue => {
    if (key === '@type' || DYNAMIC.test(name)) return protoJson(item, DOUBLE, at, registry)
    if (isWrapped && key === 'value') return protoJson(item, content, at, registry)
    const field = key.startsWith('[')
      ? registry.getExtension(key.slice(1, -1))
      : content?.fields.find((each) => each.name === key || each.jsonName === key)
    if (field?.fieldKind !== 'map' || !isObject(item)) {
      return protoJson(item, content ? typeOf(field) : type, at, registry)
    }
    return mapValues(item, (k, each) => protoJson(each, typeOf(field), `${at}/${k}`, registry))
  }
  return mapValues(value, (key, item) => member(key, item, `${path}/${key}`))
}

const mapValues = (
  object: ReadonlyMap<string, Json>,
  convert: (key: string, item: Json) => JsonValue,
): JsonValue => Object.fromEntries([...object].map(([key, item]) => [key, convert(key, item)]))

const typeOf = (field: Pick<DescField, 'message' | 'scalar'> | undefined): ValueType =>
  field && (field.message ?? field.scalar ?? ScalarType.INT32)

function protoNumber(value: JsonNumber, type: ValueType, path: string): JsonValue {
  if (typeof type !== 'number') return Number(value.text)
  const isFloat = type === FLOAT || type === DOUBLE
  const number = isFloat
    ? nearestFloat(value, type === FLOAT ? 'float' : 'double')
    : exactInteger(value)
  if (number !== undefined) return LONGS.includes(type) ? String(number) : Number(number)
  const name = ScalarType[type].toLowerCase()
  throw new Error(`${value.text} does not match the type ${name} (at ${path || '/'})`)
}
