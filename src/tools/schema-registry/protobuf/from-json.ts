import {
  type DescEnum,
  type DescExtension,
  type DescField,
  type DescMessage,
  fromJson,
  getExtension,
  type JsonValue,
  type Message,
  type Registry,
  ScalarType,
  setExtension,
  toBinary,
} from '@bufbuild/protobuf'
import { type ReflectMessage, reflect } from '@bufbuild/protobuf/reflect'
import { BinaryReader, base64Decode } from '@bufbuild/protobuf/wire'
import { type Any, hasCustomJsonRepresentation, isWrapperDesc } from '@bufbuild/protobuf/wkt'
import { excerpt, listed } from '../../../util/format.ts'
import { parseDateTime } from '../../../util/iso-8601.ts'
import { isArray, isObject, type Json, JsonNumber, type JsonObject } from '../../../util/json.ts'
import { exactInteger, nearestFloat } from '../decoding/numbers.ts'
import { ANY, packedType, UNKNOWN_FIELDS } from './json-mapping.ts'

const MAX_SHOWN = 100
const MAX_SYMBOLS = 50
const DURATION = /^-?\d+(\.\d{1,9})?s$/
const PACKED_FORM = '{"type_url":"…","value":"BASE64"}'
const { INT64, UINT64, SINT64, FIXED64, SFIXED64, FLOAT, DOUBLE } = ScalarType
const LONGS: readonly ScalarType[] = [INT64, UINT64, SINT64, FIXED64, SFIXED64]

/** The type of a value. Undefined for an unknown field, which `fromJson` reports. */
type ValueType = DescMessage | ScalarType | undefined

/**
 * Serializes the JSON form of a message. `fromJson` reads most of it. A second pass adds the parts that it
 * would reject or change: `Any` messages and unknown fields.
 */
export class MessageEncoder {
  private readonly registry: Registry

  constructor(registry: Registry) {
    this.registry = registry
  }

  /** @throws Error that names the field, if the value does not match the message */
  encode(desc: DescMessage, value: Json, path: string): Uint8Array {
    const message = fromJson(desc, this.#protoJson(value, desc, path), { registry: this.registry })
    this.#complete(reflect(desc, message), value, path)
    return toBinary(desc, message)
  }

  /** Converts exact JSON to the input of `fromJson`, which reads 64-bit integers exactly only from strings. */
  #protoJson(value: Json, type: ValueType, path: string): JsonValue {
    const desc = typeof type === 'object' ? type : undefined
    if (desc && isWrapperDesc(desc)) return this.#protoJson(value, desc.fields[0].scalar, path)
    if (value instanceof JsonNumber) return protoNumber(value, desc ? DOUBLE : type, path)
    if (isArray(value)) return value.map((item, i) => this.#protoJson(item, type, `${path}/${i}`))
    if (desc && typeof value === 'string') checkTime(desc, value, path)
    if (!isObject(value)) return value
    if (desc?.typeName === ANY) return {}
    if (desc === undefined || hasCustomJsonRepresentation(desc)) {
      return mapValues(value, (key, item) => this.#protoJson(item, type, `${path}/${key}`))
    }
    return mapValues(without(value, UNKNOWN_FIELDS), (key, item) => {
      const [field, at] = [this.#field(desc, key, path), `${path}/${key}`]
      if (field?.enum) checkEnum(field.enum, item, at)
      if (field?.fieldKind !== 'map' || !isObject(item))
        return this.#protoJson(item, typeOf(field), at)
      return mapValues(item, (name, each) => this.#protoJson(each, typeOf(field), `${at}/${name}`))
    })
  }

  #field(desc: DescMessage, key: string, path: string): DescField | DescExtension | undefined {
    if (!key.startsWith('['))
      return desc.fields.find((each) => each.name === key || each.jsonName === key)
    const extension = this.registry.getExtension(key.slice(1, -1))
    if (extension?.extendee.typeName === desc.typeName) return extension
    throw invalid(`${desc.typeName} has no extension ${key}`, path)
  }

  #complete(target: ReflectMessage, value: Json, path: string): void {
    if (!isObject(value) || !needsSecondPass(target.desc)) return
    if (target.desc.typeName === ANY) {
      Object.assign(
        target.message,
        value.has('@type') ? this.#pack(value, path) : packed(value, path),
      )
      return
    }
    for (const [key, item] of value) {
      const [field, at] = [this.#field(target.desc, key, path), `${path}/${key}`]
      if (key === UNKNOWN_FIELDS) addUnknownFields(target, item, at)
      if (item === null || !field?.message || !needsSecondPass(field.message)) continue
      if (field.kind === 'extension') {
        const content = getExtension(target.message, field)
        const messages = [content].flat().map((each) => reflect(field.message, each as Message))
        this.#completeEach(messages, item, at)
        setExtension(target.message, field, content)
      } else if (field.fieldKind === 'map') {
        for (const [name, each] of item as JsonObject) {
          const entry = target.get(field).get(mapKey(name, field.mapKey))
          this.#complete(entry as ReflectMessage, each, `${at}/${name}`)
        }
      } else {
        const messages = field.fieldKind === 'list' ? [...target.get(field)] : [target.get(field)]
        this.#completeEach(messages as ReflectMessage[], item, at)
      }
    }
  }

  #completeEach(targets: readonly ReflectMessage[], value: Json, path: string): void {
    if (!isArray(value)) this.#complete(targets[0]!, value, path)
    else for (const [i, item] of value.entries()) this.#complete(targets[i]!, item, `${path}/${i}`)
  }

  #pack(value: JsonObject, path: string): Pick<Any, 'typeUrl' | 'value'> {
    const url = value.get('@type')
    if (typeof url !== 'string') throw invalid('@type must be a string', path)
    const desc = packedType(this.registry, url)
    if (desc === undefined) {
      throw invalid(
        `the schema does not define or import ${url}; write the Any as ${PACKED_FORM}`,
        path,
      )
    }
    const isWrapped = hasCustomJsonRepresentation(desc) && value.has('value') && value.size === 2
    return {
      typeUrl: url.includes('/') ? url : `type.googleapis.com/${url}`,
      value: this.encode(desc, isWrapped ? value.get('value')! : without(value, '@type'), path),
    }
  }
}

const invalid = (problem: string, path: string): Error =>
  new Error(`${problem} (at ${path || '/'})`)

const needsSecondPass = (desc: DescMessage): boolean =>
  desc.typeName === ANY || !hasCustomJsonRepresentation(desc)

const without = (value: JsonObject, key: string): JsonObject =>
  value.has(key) ? new Map([...value].filter(([name]) => name !== key)) : value

/** Normalizes a map key as `fromJson` does. */
function mapKey(text: string, type: ScalarType): string | number {
  if (type === ScalarType.STRING || type === ScalarType.BOOL) return text
  return LONGS.includes(type)
    ? text.replace(/^-?0+$/, '0').replace(/^(-?)0+(?=\d)/, '$1')
    : Number(text)
}

/** Checks the names in the value of a single, repeated or map field. `fromJson` would not list the symbols. */
function checkEnum(desc: DescEnum, value: Json, path: string): void {
  for (const item of isArray(value) || isObject(value) ? value.values() : [value]) {
    if (typeof item !== 'string' || desc.values.some(({ name }) => name === item)) continue
    const symbols = listed(
      desc.values.map(({ name }) => name),
      MAX_SYMBOLS,
    )
    const shown = excerpt(JSON.stringify(item), MAX_SHOWN)
    throw new Error(
      `${shown} does not match the type ${desc.typeName} (at ${path}): the enum's symbols are ${symbols}`,
    )
  }
}

/** Rejects text that `fromJson` would read as another time, such as 30 February. */
function checkTime({ typeName }: DescMessage, text: string, path: string): void {
  if (typeName === 'google.protobuf.Timestamp' && !parseDateTime(text)) {
    throw invalid(`${JSON.stringify(text)} is not a valid timestamp`, path)
  }
  if (typeName === 'google.protobuf.Duration' && !DURATION.test(text)) {
    throw invalid(`${JSON.stringify(text)} is not a duration such as "1.5s"`, path)
  }
}

/** Reads an `Any` whose content is already serialized. */
function packed(value: JsonObject, path: string): Pick<Any, 'typeUrl' | 'value'> {
  const urlKey = value.has('typeUrl') ? 'typeUrl' : 'type_url'
  const typeUrl = value.size === 0 ? '' : value.get(urlKey)
  if (typeof typeUrl !== 'string' || without(value, 'value').size > 1) {
    throw invalid(`an Any must have "@type" and its fields, or be ${PACKED_FORM}`, path)
  }
  return { typeUrl, value: bytesOf(value.get('value') ?? '', `${path}/value`) }
}

function addUnknownFields(target: ReflectMessage, value: Json, path: string): void {
  const reader = new BinaryReader(bytesOf(value, path))
  const fields = target.getUnknown() ?? []
  try {
    while (reader.pos < reader.len) {
      const [no, wireType] = reader.tag()
      fields.push({ no, wireType, data: reader.skip(wireType, no) })
    }
  } catch (error) {
    throw invalid(`the bytes are not Protobuf fields: ${(error as Error).message}`, path)
  }
  target.setUnknown(fields)
}

function bytesOf(value: Json, path: string): Uint8Array {
  if (typeof value !== 'string') throw invalid('expected a Base64 string', path)
  try {
    return base64Decode(value)
  } catch {
    throw invalid('the string is not valid Base64', path)
  }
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
  // The shortest decimal of the largest float exceeds the range until it is rounded.
  if (number !== undefined && type === FLOAT) return Math.fround(Number(number))
  if (number !== undefined) return LONGS.includes(type) ? String(number) : Number(number)
  const name = ScalarType[type].toLowerCase()
  throw new Error(`${value.text} does not match the type ${name} (at ${path || '/'})`)
}
