import {
  type DescEnum,
  type DescExtension,
  type DescField,
  type DescMessage,
  type Registry,
  ScalarType,
} from '@bufbuild/protobuf'
import { WireType } from '@bufbuild/protobuf/wire'
import { hasCustomJsonRepresentation } from '@bufbuild/protobuf/wkt'
import { RequiredFields } from './required-fields.ts'
import { MAX_DEPTH, WireReader } from './wire-reader.ts'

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

export type Field = DescField | DescExtension

const fieldsByNumber = new WeakMap<DescMessage, ReadonlyMap<number, Field>>()

/** The types that a message can use, and how it treats a value that its field cannot hold. */
export interface Reading {
  readonly registry: Registry
  /** Whether such a value is an unknown field, as it is for a consumer. Otherwise it is an error. */
  readonly isLenient?: boolean
}

/** Finds the field or the extension of the reader's last tag. */
export function fieldOf(
  { registry, isLenient }: Reading,
  desc: DescMessage,
  reader: WireReader,
): Field | undefined {
  let fields = fieldsByNumber.get(desc)
  if (fields === undefined) {
    fields = new Map(desc.fields.map((each) => [each.number, each]))
    fieldsByNumber.set(desc, fields)
  }
  const field = fields.get(reader.number) ?? registry.getExtensionFor(desc, reader.number)
  return isLenient && field && !canHold(field, reader) ? undefined : field
}

function canHold(field: Field, { wireType, bytes, position, end }: WireReader): boolean {
  if (field.fieldKind === 'map') return wireType === WireType.LengthDelimited
  if (field.message !== undefined)
    return wireType === (field.delimitedEncoding ? WireType.StartGroup : WireType.LengthDelimited)
  if (field.fieldKind === 'list' && wireType === WireType.LengthDelimited) return true
  if (wireType !== wireTypeOf(field.enum ?? field.scalar!)) return false
  if (field.enum === undefined || field.enum.open) return true
  return field.enum.value[new WireReader(bytes, position, end).int32()] !== undefined
}

export const wireTypeOf = (type: ScalarType | DescEnum): WireType =>
  (typeof type === 'number' && WIRE_TYPES[type]) || WireType.Varint

/**
 * Checks the wire types, lengths, strings and closed enums of a message. Without this check, the data of
 * another schema would be decoded to wrong values.
 *
 * @throws Error
 */
export function checkWireFormat(reading: Reading, root: DescMessage, reader: WireReader): void {
  new WireCheck(reading).message(root, reader, undefined)
}

/** Like {@link checkWireFormat}, but also checks required fields. It builds no values, so it has no size limit. */
export function validateMessage(registry: Registry, root: DescMessage, bytes: Buffer): void {
  const required = new RequiredFields(root)
  new WireCheck({ registry }).message(root, new WireReader(bytes), required)
  required.check()
}

class WireCheck {
  #depth = 0
  private readonly reading: Reading

  constructor(reading: Reading) {
    this.reading = reading
  }

  /** @param group the field number, if an end-group tag ends the message */
  message(
    desc: DescMessage,
    reader: WireReader,
    required: RequiredFields | undefined,
    group?: number,
  ): void {
    while (reader.nextTag()) {
      const { number, wireType } = reader
      if (wireType === WireType.EndGroup) {
        if (number === group) return
        throw new Error(`${desc} has an unmatched end-group tag`)
      }
      const field = this.#fieldOf(desc, reader)
      required?.add(number)
      if (field === undefined) reader.skip()
      else if (field.fieldKind !== 'map') this.#value(field, reader, wireType, required)
      else {
        requireWireType(field, wireType, WireType.LengthDelimited)
        this.#entry(field, field.mapKey, reader.delimited(), required)
      }
    }
    if (group !== undefined) throw new Error(`${desc} has no end-group tag`)
  }

  #fieldOf(desc: DescMessage, reader: WireReader): Field | undefined {
    const field = fieldOf(this.reading, desc, reader)
    // The JSON form of a well-known type cannot hold unknown fields.
    if (!field && hasCustomJsonRepresentation(desc))
      throw new Error(`${desc} has no field ${reader.number}`)
    return field
  }

  #entry(
    field: Field,
    key: ScalarType,
    reader: WireReader,
    parent: RequiredFields | undefined,
  ): void {
    while (reader.nextTag()) {
      const { number, wireType } = reader
      if (number === 1) checkScalar(field, key, reader, wireType)
      else if (number === 2) this.#value(field, reader, wireType, parent)
      else throw new Error(`an entry of ${field} has the unknown field ${number}`)
    }
  }

  #value(
    field: Field,
    reader: WireReader,
    wireType: WireType,
    parent: RequiredFields | undefined,
  ): void {
    if (field.message === undefined) {
      checkScalar(field, field.enum ?? field.scalar!, reader, wireType)
      return
    }
    const { message, number, delimitedEncoding: isGroup } = field
    requireWireType(field, wireType, isGroup ? WireType.StartGroup : WireType.LengthDelimited)
    if (++this.#depth > MAX_DEPTH) {
      throw new Error(`the record is nested more than ${MAX_DEPTH} levels deep`)
    }
    const isSingular = field.fieldKind === 'message'
    const required =
      parent && (isSingular ? parent.child(number, message) : new RequiredFields(message))
    if (isGroup) this.message(message, reader, required, number)
    else this.message(message, reader.delimited(), required)
    if (!isSingular) required?.check()
    this.#depth--
  }
}

function checkScalar(
  field: Field,
  type: ScalarType | DescEnum,
  reader: WireReader,
  wireType: WireType,
): void {
  const expected = wireTypeOf(type)
  if (
    field.fieldKind === 'list' &&
    wireType === WireType.LengthDelimited &&
    expected !== wireType
  ) {
    const packed = reader.delimited()
    while (!packed.isAtEnd) checkScalar(field, type, packed, expected)
    return
  }
  requireWireType(field, wireType, expected)
  if (typeof type === 'object') {
    const number = reader.int32()
    if (!type.open && !type.value[number]) throw new Error(`${type} has no value ${number}`)
  } else if (type !== ScalarType.STRING) reader.skip(wireType)
  else if (!reader.skipString()) throw new Error(`${field} is not valid UTF-8`)
}

function requireWireType(field: Field, actual: WireType, expected: WireType): void {
  if (actual === expected) return
  throw new Error(`${field} has wire type ${actual}, but the schema requires wire type ${expected}`)
}
