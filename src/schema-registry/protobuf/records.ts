import {
  type DescExtension,
  type DescField,
  type DescMessage,
  fromBinary,
  getExtension,
  isMessage,
  type Registry,
  ScalarType,
  toJson,
} from '@bufbuild/protobuf'
import { type ReflectMessage, reflect, type ScalarValue } from '@bufbuild/protobuf/reflect'
import { BinaryWriter } from '@bufbuild/protobuf/wire'
import {
  type Any,
  hasCustomJsonRepresentation,
  isWrapperDesc,
  FeatureSet_FieldPresence as Presence,
} from '@bufbuild/protobuf/wkt'
import type { Json, JsonObject } from '../../util/json.js'
import { isBytes } from '../../util/realms.js'
import {
  AliasedObject,
  type FieldAliases,
  floatJson,
  integerJson,
  TypedScalar,
} from '../decoding/typed-json.js'
import { ANY, packedType, UNKNOWN_FIELDS } from './json-mapping.js'
import type { Schema } from './load.js'
import { messageAt } from './message-indexes.js'
import { checkWireFormat } from './wire-check.js'

/** Far above the default maximum record size of a broker. */
const BYTES_MAX = 8 * 2 ** 20
const VALUES_MAX = 100_000
/** Limits the nesting of `Any` messages. */
const ANY_DEPTH_MAX = 10

/**
 * Decodes a record. Fields keep their schema names, unsafe 64-bit integers become strings, and bytes
 * become Base64.
 *
 * @param indexes the path to the message: its index in the file, then in each enclosing message. Empty
 *   selects the first message
 * @throws Error if the bytes are malformed or exceed a limit
 */
export function decodeRecord(schema: Schema, indexes: readonly number[], bytes: Uint8Array): Json {
  if (bytes.length > BYTES_MAX) throw new Error(`the record has more than ${BYTES_MAX} bytes`)
  return new RecordDecoder(schema.registry).decode(messageAt(schema, indexes), bytes)
}

class RecordDecoder {
  readonly #registry: Registry
  #values = 0
  #anyDepth = 0

  constructor(registry: Registry) {
    this.#registry = registry
  }

  decode(desc: DescMessage, bytes: Uint8Array): Json {
    checkWireFormat(this.#registry, desc, bytes)
    return this.#message(reflect(desc, fromBinary(desc, bytes)))
  }

  #message(value: ReflectMessage): Json {
    const { desc, message } = value
    if (desc.typeName === ANY) return this.#unpack(message as Any) ?? this.#fields(value)
    if (!hasCustomJsonRepresentation(desc)) return this.#fields(value)
    if (isWrapperDesc(desc)) return wrapped(value.get(desc.fields[0]), desc)
    const json = toJson(desc, message)
    const { name } = desc
    return name === 'Timestamp' || name === 'Duration'
      ? new TypedScalar(name, json as string)
      : dynamic(json)
  }

  #fields(value: ReflectMessage): Json {
    const shown = value.fields.filter(
      (field) => value.isSet(field) || (!field.oneof && !hasPresence(field)),
    )
    const members = new AliasedObject(
      shown.map((field) => [field.name, this.#field(value, field)]),
      aliasesOf(value.desc),
    )
    let unknown: BinaryWriter | undefined
    for (const { no, wireType, data } of value.getUnknown() ?? []) {
      const extension = this.#registry.getExtensionFor(value.desc, no)
      if (extension === undefined) {
        unknown = (unknown ?? new BinaryWriter()).tag(no, wireType).raw(data)
        continue
      }
      const key = `[${extension.typeName}]`
      if (!members.has(key)) members.set(key, this.#extension(value, extension))
    }
    return unknown ? members.set(UNKNOWN_FIELDS, scalar(unknown.finish())) : members
  }

  /** Returns undefined if the type is unknown or the content is not a value of it. */
  #unpack({ typeUrl, value }: Any): Json | undefined {
    const type = typeUrl.includes('/') && packedType(this.#registry, typeUrl)
    if (!type || this.#anyDepth >= ANY_DEPTH_MAX) return undefined
    this.#anyDepth++
    try {
      const content = this.decode(type, value)
      const members = hasCustomJsonRepresentation(type)
        ? new Map([['value', content]])
        : (content as JsonObject)
      return new AliasedObject([['@type', typeUrl], ...members], aliasesOf(type))
    } catch {
      return undefined
    } finally {
      this.#anyDepth--
    }
  }

  #extension({ message }: ReflectMessage, extension: DescExtension): Json {
    const desc = extension.message
    const one = (item: unknown): Json => {
      if (desc === undefined) return this.#one(item, extension)
      // getExtension converts a Struct, and a wrapper that is not repeated, to plain values.
      if (desc.typeName === 'google.protobuf.Struct') return dynamic(item)
      return isMessage(item) ? this.#one(reflect(desc, item), extension) : wrapped(item, desc)
    }
    const value = getExtension(message, extension)
    return Array.isArray(value) ? value.map(one) : one(value)
  }

  #field(value: ReflectMessage, field: DescField): Json {
    if (field.fieldKind === 'list') {
      return Array.from(value.get(field), (item) => this.#one(item, field))
    }
    if (field.fieldKind !== 'map') return this.#one(value.get(field), field)
    return new Map(
      Array.from(value.get(field), ([key, item]) => [String(key), this.#one(item, field)]),
    )
  }

  #one(value: unknown, field: DescField | DescExtension): Json {
    if (++this.#values > VALUES_MAX) {
      throw new Error(`the record has more than ${VALUES_MAX} values`)
    }
    if (field.message) return this.#message(value as ReflectMessage)
    const symbol = field.enum?.value[value as number]?.name
    return symbol === undefined
      ? scalar(value as ScalarValue, field.scalar)
      : new TypedScalar('enum', symbol)
  }
}

const ALIASES = new WeakMap<DescMessage, FieldAliases>()

/** A field's own name takes precedence over another field's ProtoJSON name. */
function aliasesOf(desc: DescMessage): FieldAliases {
  let aliases = ALIASES.get(desc)
  if (aliases === undefined) {
    const names = new Set(desc.fields.map(({ name }) => name))
    const renamed = desc.fields.filter(({ jsonName }) => !names.has(jsonName))
    aliases = new Map(renamed.map(({ jsonName, name }) => [jsonName, name]))
    ALIASES.set(desc, aliases)
  }
  return aliases
}

const hasPresence = ({ presence, fieldKind }: DescField): boolean =>
  presence !== Presence.IMPLICIT && fieldKind !== 'list' && fieldKind !== 'map'

function scalar(value: ScalarValue, type?: ScalarType): Json {
  if (isBytes(value)) return new TypedScalar('string', Buffer.from(value).toString('base64'))
  if (typeof value === 'boolean') return value
  if (typeof value === 'string') return new TypedScalar('string', value)
  if (typeof value === 'bigint') return integerJson(value)
  return floatJson(value, type === ScalarType.FLOAT ? 'float' : 'double')
}

/** Formats the value of a wrapper type. As in ProtoJSON, a 64-bit integer is always a string. */
const wrapped = (value: unknown, { fields }: DescMessage): Json =>
  typeof value === 'bigint'
    ? new TypedScalar('number', String(value))
    : scalar(value as ScalarValue, fields[0]!.scalar)

/** Converts the content of a `Struct`, `ListValue` or `Value`. */
function dynamic(value: unknown): Json {
  if (typeof value === 'number') return floatJson(value, 'double')
  if (typeof value !== 'object' || value === null) return value as Json
  if (Array.isArray(value)) return value.map(dynamic)
  return new Map(Object.entries(value).map(([key, item]) => [key, dynamic(item)]))
}
