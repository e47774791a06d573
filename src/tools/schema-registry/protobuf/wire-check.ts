/**
 * Compiles a message into closures that check its wire types, lengths, strings and closed enums. Without this
 * check, the data of another schema would be decoded to wrong values.
 */
import { type DescMessage, type Registry, ScalarType } from '@bufbuild/protobuf'
import { WireType } from '@bufbuild/protobuf/wire'
import { hasCustomJsonRepresentation } from '@bufbuild/protobuf/wkt'
import {
  compiledOnce,
  entryTable,
  type FieldLayout,
  isPacked,
  messageTable,
  type Reading,
} from './layout.ts'
import { RequiredFields } from './required-fields.ts'
import { MAX_DEPTH, WireReader } from './wire-reader.ts'

/**
 * Advances past the fields of a message, or past the value of one field.
 *
 * @param depth the number of enclosing messages
 * @param group the field number, if an end-group tag ends the message
 * @throws Error
 */
type Check = (reader: WireReader, depth: number, required?: RequiredFields, group?: number) => void

export const messageCheck: (reading: Reading, desc: DescMessage) => Check =
  compiledOnce(compileMessage)

/** Also checks required fields. It builds no values, so it has no size limit. @throws Error */
export function validateMessage(registry: Registry, root: DescMessage, bytes: Buffer): void {
  const required = new RequiredFields(root)
  messageCheck({ registry }, root)(new WireReader(bytes), 0, required)
  required.check()
}

function compileMessage(reading: Reading, desc: DescMessage): Check {
  const table = messageTable(reading, desc)
  const checks = table.fields.map((field) => fieldCheck(reading, field))
  // The JSON form of a well-known type cannot hold unknown fields.
  const allowsUnknown = !hasCustomJsonRepresentation(desc)
  return (reader, depth, required, group) => {
    while (reader.nextTag()) {
      if (reader.wireType === WireType.EndGroup) {
        if (reader.number === group) return
        throw new Error(`${desc} has an unmatched end-group tag`)
      }
      const field = table.fieldAt(reader)
      required?.add(reader.number)
      if (field !== undefined) checkField(field, checks[field.slot]!, reader, depth, required)
      else if (allowsUnknown) reader.skip()
      else throw new Error(`${desc} has no field ${reader.number}`)
    }
    if (group !== undefined) throw new Error(`${desc} has no end-group tag`)
  }
}

function checkField(
  field: FieldLayout,
  check: Check,
  reader: WireReader,
  depth: number,
  required: RequiredFields | undefined,
): void {
  const { wireType } = reader
  if (wireType === field.wireType) check(reader, depth, required)
  else if (isPacked(field, wireType)) {
    const outerEnd = reader.enter()
    while (!reader.isAtEnd) check(reader, depth)
    reader.end = outerEnd
  } else {
    throw new Error(
      `${field.desc} has wire type ${wireType}, but the schema requires wire type ${field.wireType}`,
    )
  }
}

function fieldCheck(reading: Reading, field: FieldLayout): Check {
  const { desc, message, enum: enumeration, wireType } = field
  if (field.kind === 'map') return entryCheck(reading, field)
  if (message !== undefined) return childCheck(reading, field, message)
  if (enumeration?.open === false) {
    return (reader) => {
      const number = reader.int32()
      if (!enumeration.value[number]) throw new Error(`${enumeration} has no value ${number}`)
    }
  }
  if (field.scalar !== ScalarType.STRING) return (reader) => reader.skip(wireType)
  return (reader) => {
    if (!reader.skipString()) throw new Error(`${desc} is not valid UTF-8`)
  }
}

function entryCheck(reading: Reading, { desc }: FieldLayout): Check {
  const table = entryTable(desc)
  const checks = table.fields.map((field) => fieldCheck(reading, field))
  return (reader, depth, parent) => {
    const outerEnd = reader.enter()
    while (reader.nextTag()) {
      const field = table.fieldAt(reader)
      if (!field) throw new Error(`an entry of ${desc} has the unknown field ${reader.number}`)
      checkField(field, checks[field.slot]!, reader, depth, parent)
    }
    reader.end = outerEnd
  }
}

/** Compiles the message on first use, because messages can be recursive. */
function childCheck(reading: Reading, field: FieldLayout, message: DescMessage): Check {
  const { number } = field
  const isSingular = field.desc.fieldKind === 'message'
  let check: Check | undefined
  return (reader, depth, parent) => {
    if (depth >= MAX_DEPTH)
      throw new Error(`the record is nested more than ${MAX_DEPTH} levels deep`)
    check ??= messageCheck(reading, message)
    const required =
      parent && (isSingular ? parent.child(number, message) : new RequiredFields(message))
    if (field.wireType === WireType.StartGroup) check(reader, depth + 1, required, number)
    else {
      const outerEnd = reader.enter()
      check(reader, depth + 1, required)
      reader.end = outerEnd
    }
    if (!isSingular) required?.check()
  }
}
