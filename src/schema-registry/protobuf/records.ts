import { type DescField, fromBinary, type Registry, toJson } from '@bufbuild/protobuf'
import { type ReflectMessage, reflect, type ScalarValue } from '@bufbuild/protobuf/reflect'
import { type Any, FeatureSet_FieldPresence as Presence } from '@bufbuild/protobuf/wkt'
import { isBytes } from '../../util/realms.js'
import type { Schema } from './load.js'
import { messageAt } from './message-indexes.js'

/** Far above the default maximum record size of a broker. */
const BYTES_MAX = 8 * 2 ** 20
const VALUES_MAX = 100_000
/** Limits the nesting of `Any` messages. */
const ANY_DEPTH_MAX = 10
/** Well-known types that map to a single JSON value. */
const SIMPLE = /^google\.protobuf\.(Timestamp|Duration|FieldMask|Struct|ListValue|\w*Value)$/

/**
 * Decodes a record. Fields keep their schema names, unsafe 64-bit integers become strings, and bytes
 * become Base64.
 *
 * @param indexes the path to the message: its index in the file, then in each enclosing message. Empty
 *   selects the first message
 * @throws Error if the bytes are malformed or exceed a limit
 */
export function decodeRecord(
  schema: Schema,
  indexes: readonly number[],
  bytes: Uint8Array,
): unknown {
  if (bytes.length > BYTES_MAX) throw new Error(`the record has more than ${BYTES_MAX} bytes`)
  const message = messageAt(schema, indexes)
  return new RecordDecoder(schema.registry).message(reflect(message, fromBinary(message, bytes)))
}

class RecordDecoder {
  readonly #registry: Registry
  #values = 0
  #anyDepth = 0

  constructor(registry: Registry) {
    this.#registry = registry
  }

  message(value: ReflectMessage): unknown {
    const { desc, message } = value
    if (SIMPLE.test(desc.typeName)) return toJson(desc, message, { registry: this.#registry })
    if (desc.typeName === 'google.protobuf.Any') return this.#any(value, message as Any)
    return this.#fields(value)
  }

  #fields(value: ReflectMessage): object {
    const shown = value.fields.filter(
      (field) => value.isSet(field) || (!field.oneof && !hasPresence(field)),
    )
    return Object.fromEntries(shown.map((field) => [field.name, this.#field(value, field)]))
  }

  #any(value: ReflectMessage, { typeUrl, value: bytes }: Any): unknown {
    const type = this.#registry.getMessage(typeUrl.slice(typeUrl.lastIndexOf('/') + 1))
    if (!type || this.#anyDepth >= ANY_DEPTH_MAX) return this.#fields(value)
    this.#anyDepth++
    const content = this.message(reflect(type, fromBinary(type, bytes)))
    this.#anyDepth--
    return { '@type': typeUrl, ...(isObject(content) ? content : { value: content }) }
  }

  #field(value: ReflectMessage, field: DescField): unknown {
    if (field.fieldKind === 'list') {
      return Array.from(value.get(field), (item) => this.#one(item, field))
    }
    if (field.fieldKind !== 'map') return this.#one(value.get(field), field)
    const entries = Array.from(value.get(field), ([key, item]) => [key, this.#one(item, field)])
    return Object.fromEntries(entries)
  }

  #one(value: unknown, field: DescField): unknown {
    if (++this.#values > VALUES_MAX) {
      throw new Error(`the record has more than ${VALUES_MAX} values`)
    }
    if (field.message) return this.message(value as ReflectMessage)
    if (field.enum) return field.enum.value[value as number]?.name ?? value
    return scalar(value as ScalarValue)
  }
}

const hasPresence = ({ presence, fieldKind }: DescField): boolean =>
  presence !== Presence.IMPLICIT && fieldKind !== 'list' && fieldKind !== 'map'

const isObject = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

function scalar(value: ScalarValue): string | number | boolean {
  if (isBytes(value)) return Buffer.from(value).toString('base64')
  if (typeof value === 'bigint') {
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value)
  }
  return typeof value === 'number' && !Number.isFinite(value) ? String(value) : value
}
