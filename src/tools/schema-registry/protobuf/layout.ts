/** The fields of a message as a table, which the check and the decoder share. */
import {
  type DescEnum,
  type DescExtension,
  type DescField,
  type DescMessage,
  type Registry,
  ScalarType,
} from '@bufbuild/protobuf'
import { WireType } from '@bufbuild/protobuf/wire'
import type { WireReader } from './wire-reader.ts'

/** The scalar types that are not varints. */
const WIRE_TYPES: Partial<Record<ScalarType, WireType>> = {
  [ScalarType.STRING]: WireType.LengthDelimited,
  [ScalarType.BYTES]: WireType.LengthDelimited,
  [ScalarType.DOUBLE]: WireType.Bit64,
  [ScalarType.FIXED64]: WireType.Bit64,
  [ScalarType.SFIXED64]: WireType.Bit64,
  [ScalarType.FLOAT]: WireType.Bit32,
  [ScalarType.FIXED32]: WireType.Bit32,
  [ScalarType.SFIXED32]: WireType.Bit32,
}
/** Fields with lower numbers are found in an array. */
const MAX_LISTED_NUMBER = 256

export type Field = DescField | DescExtension

/** The types that a message can use, and how it treats a value that its field cannot hold. */
export interface Reading {
  readonly registry: Registry
  /** Whether such a value is an unknown field, as it is for a consumer. Otherwise it is an error. */
  readonly isLenient?: boolean
}

/** A field, an extension, or the key or value of a map's entry. */
export interface FieldLayout {
  /** For a key or a value, the map. */
  readonly desc: Field
  readonly number: number
  /** The index in its table. */
  readonly slot: number
  readonly kind: 'single' | 'list' | 'map' | 'key'
  /** One of these three is defined. For a map, they describe the values. */
  readonly scalar: ScalarType | undefined
  readonly enum: DescEnum | undefined
  readonly message: DescMessage | undefined
  /** The wire type of one value that is not packed, or of a map's entry. */
  readonly wireType: WireType
  /** The slots of all fields of its oneof. */
  readonly oneof: readonly number[] | undefined
}

export class FieldTable {
  readonly fields: readonly FieldLayout[]
  readonly #listed: (FieldLayout | undefined)[] = []
  readonly #byNumber: ReadonlyMap<number, FieldLayout>
  private readonly isLenient: boolean

  constructor(fields: readonly FieldLayout[], isLenient = false) {
    this.fields = fields
    this.isLenient = isLenient
    this.#byNumber = new Map(fields.map((field) => [field.number, field]))
    for (const field of fields) {
      if (field.number < MAX_LISTED_NUMBER) this.#listed[field.number] = field
    }
  }

  /** Finds the field of the reader's last tag. */
  fieldAt(reader: WireReader): FieldLayout | undefined {
    const { number } = reader
    const field = number < this.#listed.length ? this.#listed[number] : this.#byNumber.get(number)
    return this.isLenient && field && !canHold(field, reader) ? undefined : field
  }
}

function canHold(field: FieldLayout, reader: WireReader): boolean {
  if (reader.wireType !== field.wireType) return isPacked(field, reader.wireType)
  if (field.kind === 'map' || field.enum === undefined || field.enum.open) return true
  const { position } = reader
  const number = reader.int32()
  reader.position = position
  return field.enum.value[number] !== undefined
}

/** Tests whether a value with another wire type than its field's is a packed list. */
export const isPacked = ({ kind, message }: FieldLayout, wireType: WireType): boolean =>
  kind === 'list' && message === undefined && wireType === WireType.LengthDelimited

/** Returns the table of a message's fields, followed by its extensions. */
export function messageTable({ registry, isLenient }: Reading, desc: DescMessage): FieldTable {
  const fields: Field[] = [...desc.fields]
  for (const type of desc.proto.extensionRange.length > 0 ? registry : []) {
    if (type.kind === 'extension' && registry.getExtensionFor(desc, type.number) === type)
      fields.push(type)
  }
  const oneofs = new Map(
    desc.oneofs.map((oneof) => [oneof, oneof.fields.map((field) => fields.indexOf(field))]),
  )
  const layouts = fields.map((field, slot) => {
    const { number, fieldKind, oneof } = field
    const kind = fieldKind === 'list' || fieldKind === 'map' ? fieldKind : 'single'
    return layoutOf(field, { number, slot, kind, oneof: oneof && oneofs.get(oneof) }, field)
  })
  return new FieldTable(layouts, isLenient)
}

/** Returns the table of a map's key and value. */
export function entryTable(map: Field): FieldTable {
  const { mapKey } = map as DescField & { fieldKind: 'map' }
  const keyType = { scalar: mapKey, enum: undefined, message: undefined }
  return new FieldTable([
    layoutOf(map, { number: 1, slot: 0, kind: 'key', oneof: undefined }, keyType),
    layoutOf(map, { number: 2, slot: 1, kind: 'single', oneof: undefined }, map),
  ])
}

function layoutOf(
  desc: Field,
  { number, slot, kind, oneof }: Pick<FieldLayout, 'number' | 'slot' | 'kind' | 'oneof'>,
  { scalar, enum: enumeration, message }: Pick<FieldLayout, 'scalar' | 'enum' | 'message'>,
): FieldLayout {
  let wireType = (scalar && WIRE_TYPES[scalar]) ?? WireType.Varint
  if (kind === 'map' || message !== undefined) wireType = WireType.LengthDelimited
  if (message !== undefined && desc.message && desc.delimitedEncoding)
    wireType = WireType.StartGroup
  return { desc, number, slot, kind, scalar, enum: enumeration, message, wireType, oneof }
}

/** Returns a function that compiles each message once for each way of reading it. */
export function compiledOnce<Compiled>(
  compile: (reading: Reading, desc: DescMessage) => Compiled,
): (reading: Reading, desc: DescMessage) => Compiled {
  const strict = new WeakMap<Registry, Map<DescMessage, Compiled>>()
  const lenient = new WeakMap<Registry, Map<DescMessage, Compiled>>()
  return (reading, desc) => {
    const cache = reading.isLenient ? lenient : strict
    if (!cache.has(reading.registry)) cache.set(reading.registry, new Map())
    const compiled = cache.get(reading.registry)!
    if (!compiled.has(desc)) compiled.set(desc, compile(reading, desc))
    return compiled.get(desc)!
  }
}
