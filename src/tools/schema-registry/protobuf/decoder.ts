/**
 * Compiles a message into closures that write it as JSON. Fields keep their schema names and their order, unsafe
 * 64-bit integers become strings, and bytes become Base64.
 */
import { type DescMessage, fromBinary, ScalarType } from '@bufbuild/protobuf'
import { WireType } from '@bufbuild/protobuf/wire'
import {
  AnySchema,
  hasCustomJsonRepresentation,
  isWrapperDesc,
  FeatureSet_FieldPresence as Presence,
} from '@bufbuild/protobuf/wkt'
import { quoted } from '../../../util/json.ts'
import { JsonOutput, Literal } from '../decoding/json-output.ts'
import { ARRAY_END, ARRAY_START, COMMA, OBJECT_END, OBJECT_START } from '../decoding/map-writer.ts'
import type { FieldAliases } from '../decoding/typed-json.ts'
import type { RangeDecoder } from '../format.ts'
import { ANY, packedType, UNKNOWN_FIELDS } from './json-mapping.ts'
import { compiledOnce, entryTable, type FieldLayout, messageTable, type Reading } from './layout.ts'
import { type Index, MessageReader, NO_PART, type Part } from './message-reader.ts'
import { type WriteParts, wellKnownWriter } from './well-known.ts'
import { messageCheck } from './wire-check.ts'
import { WireReader } from './wire-reader.ts'
import {
  enumSymbols,
  enumWriter,
  quotedWriter,
  scalarWriter,
  type WriteScalar,
} from './wire-scalars.ts'

/** Far above the default maximum record size of a broker. */
const BYTES_MAX = 8 * 2 ** 20
/** Limits the nesting of `Any` messages. */
const ANY_DEPTH_MAX = 10
/** Starts with the encoding of the zero value of every number. */
const ZEROS = Buffer.alloc(8)
const UNKNOWN_KEY = new Literal(`,"${UNKNOWN_FIELDS}":`)
const VALUE_KEY = new Literal(',"value":')

/** Writes the value of one field of an indexed message. */
type WriteField = (reader: MessageReader, output: JsonOutput, index: Index) => void

/**
 * Compiles the decoder of a record's message, without the prefix that Confluent serializers add.
 *
 * @param names select a field, as far as they lead through singular messages
 */
export function recordDecoder(
  reading: Reading,
  desc: DescMessage,
  names: readonly string[] = [],
): RangeDecoder {
  const check = messageCheck(reading, desc)
  const { write, depth } = selectionOf(reading, desc, names) ?? {
    write: messageWriter(reading, desc),
    depth: 0,
  }
  const reader = new MessageReader(ZEROS)
  return {
    depth,
    decode: (bytes, start, end, output) => {
      if (end - start > BYTES_MAX) throw new Error(`the record has more than ${BYTES_MAX} bytes`)
      const part = reader.reset(bytes, start, end)
      reader.seek(part)
      check(reader, 0)
      output.truncate(0)
      write(reader, output, part)
      return true
    },
  }
}

interface Selection {
  readonly write: WriteParts
  /** The number of names that lead to the field. */
  readonly depth: number
}

function selectionOf(
  reading: Reading,
  desc: DescMessage,
  [name = '', ...innerNames]: readonly string[],
): Selection | undefined {
  const ownName = aliasesOf(desc).get(name) ?? name
  const slot = desc.fields.findIndex((each) => each.name === ownName)
  if (slot < 0 || hasCustomJsonRepresentation(desc)) return undefined
  const table = messageTable(reading, desc)
  const field = table.fields[slot]!
  const child = field.kind === 'single' ? field.message : undefined
  const inner = child && selectionOf(reading, child, innerNames)
  const { write, isAlwaysShown } = memberOf(reading, field)
  return {
    write: (reader, output, parts) => {
      const index = reader.index(table, parts)
      const first = reader.first(index, slot)
      if (first === NO_PART && !isAlwaysShown) return
      if (inner === undefined) write(reader, output, index)
      else inner.write(reader, output, first)
    },
    depth: 1 + (inner?.depth ?? 0),
  }
}

const messageWriter: (reading: Reading, desc: DescMessage) => WriteParts = compiledOnce(
  (reading, desc) => {
    if (!hasCustomJsonRepresentation(desc)) return objectWriter(reading, desc)
    if (desc.typeName === ANY) return anyWriter(reading, objectWriter(reading, desc))
    return isWrapperDesc(desc) ? wrapperWriter(reading, desc) : wellKnownWriter(desc)
  },
)

function objectWriter(reading: Reading, desc: DescMessage): WriteParts {
  const aliases = aliasesOf(desc)
  const writeMembers = membersWriter(reading, desc)
  return (reader, output, parts) => {
    const start = output.length
    output.note(aliases)
    writeMembers(reader, output, parts)
    // The brace replaces the first comma.
    if (output.length === start) output.byte(OBJECT_START)
    else output.bytes[start] = OBJECT_START
    output.byte(OBJECT_END)
  }
}

/** Writes each member after a comma: the fields, the extensions in the order of the data, and the unknown fields. */
const membersWriter: (reading: Reading, desc: DescMessage) => WriteParts = compiledOnce(
  (reading, desc) => {
    const table = messageTable(reading, desc)
    const fields = table.fields.map((field) => memberOf(reading, field))
    const extensions = fields.splice(desc.fields.length)
    return (reader, output, parts) => {
      const index = reader.index(table, parts)
      writeMembers(fields, reader, output, index)
      if (extensions.length > 0) {
        const firstOf = ({ slot }: Member): Part => reader.first(index, slot)
        const present = extensions.filter((each) => firstOf(each) !== NO_PART)
        present.sort((a, b) => firstOf(a) - firstOf(b))
        writeMembers(present, reader, output, index)
      }
      const unknown = reader.first(index, table.fields.length)
      if (unknown !== NO_PART) {
        output.literal(UNKNOWN_KEY)
        output.note('string')
        output.ascii(`"${reader.join(unknown).toString('base64')}"`)
      }
      reader.release(index)
    }
  },
)

interface Member {
  readonly slot: number
  /** The JSON between the previous value and this one. */
  readonly key: Literal
  /** False for a field that has presence. */
  readonly isAlwaysShown: boolean
  readonly write: WriteField
}

function memberOf(reading: Reading, field: FieldLayout): Member {
  const { desc, slot, kind } = field
  const name = desc.kind === 'extension' ? `[${desc.typeName}]` : desc.name
  return {
    slot,
    key: new Literal(`,${quoted(name)}:`),
    isAlwaysShown: kind !== 'single' || (desc.presence === Presence.IMPLICIT && !desc.oneof),
    write: fieldWriter(reading, field),
  }
}

function writeMembers(
  members: readonly Member[],
  reader: MessageReader,
  output: JsonOutput,
  index: Index,
): void {
  for (const member of members) {
    if (!member.isAlwaysShown && reader.first(index, member.slot) === NO_PART) continue
    output.literal(member.key)
    member.write(reader, output, index)
  }
}

function fieldWriter(reading: Reading, field: FieldLayout): WriteField {
  const { slot, kind, message } = field
  if (kind === 'map') return mapWriter(reading, field)
  if (message !== undefined) {
    const write = childWriter(reading, message)
    if (kind === 'list') return messageListWriter(slot, write)
    return (reader, output, index) => write(reader, output, reader.first(index, slot))
  }
  const write = field.enum ? enumWriter(field.enum) : scalarWriter(field.scalar!)
  return kind === 'list' ? scalarListWriter(field, write) : lastValueWriter(field, write)
}

/** Compiles the message on first use, because messages can be recursive. */
function childWriter(reading: Reading, desc: DescMessage): WriteParts {
  let write: WriteParts | undefined
  return (reader, output, parts) => {
    write ??= messageWriter(reading, desc)
    reader.count()
    write(reader, output, parts)
  }
}

/** Writes the last value of a singular field, or else the default of its type. */
function lastValueWriter(field: FieldLayout, write: WriteScalar): WriteField {
  const { slot, wireType } = field
  const zero = new JsonOutput(true)
  if (field.enum === undefined)
    write(new WireReader(ZEROS, 0, wireType === WireType.LengthDelimited ? 0 : ZEROS.length), zero)
  const zeroText = new Literal(field.enum ? quoted(field.enum.values[0]!.name) : zero.text())
  const zeroType = field.enum ? enumSymbols(field.enum) : zero.rootType
  const countsZero = field.enum === undefined && field.kind !== 'key'
  return (reader, output, index) => {
    const part = reader.last(index, slot)
    if (part !== NO_PART) {
      reader.seek(part)
      write(reader, output)
      return
    }
    if (countsZero) reader.count()
    output.note(zeroType)
    output.literal(zeroText)
  }
}

function scalarListWriter({ slot, wireType }: FieldLayout, write: WriteScalar): WriteField {
  // An empty part is an empty string, or else a packed list without items.
  const isDelimited = wireType === WireType.LengthDelimited
  return (reader, output, index) => {
    output.byte(ARRAY_START)
    const start = output.length
    for (let part = reader.first(index, slot); part !== NO_PART; part = reader.next(part)) {
      reader.seek(part)
      for (let hasItem = isDelimited || !reader.isAtEnd; hasItem; hasItem = !reader.isAtEnd) {
        if (output.length > start) output.byte(COMMA)
        reader.count()
        write(reader, output)
      }
    }
    output.byte(ARRAY_END)
  }
}

function messageListWriter(slot: number, write: WriteParts): WriteField {
  return (reader, output, index) => {
    output.byte(ARRAY_START)
    for (let part = reader.first(index, slot); part !== NO_PART;) {
      const next = reader.detach(part)
      write(reader, output, part)
      if (next !== NO_PART) output.byte(COMMA)
      part = next
    }
    output.byte(ARRAY_END)
  }
}

function mapWriter(reading: Reading, { desc, slot }: FieldLayout): WriteField {
  const table = entryTable(desc)
  const [key, value] = table.fields as [FieldLayout, FieldLayout]
  const writeKey = lastValueWriter(key, quotedWriter(key.scalar!))
  const writeValue = fieldWriter(reading, value)
  return (reader, output, index) => {
    const { maps } = reader
    const map = maps.open(output)
    for (let part = reader.first(index, slot); part !== NO_PART;) {
      const next = reader.detach(part)
      const entry = reader.index(table, part)
      maps.startKey(output, map)
      writeKey(reader, output, entry)
      maps.endKey(output)
      writeValue(reader, output, entry)
      reader.release(entry)
      part = next
    }
    maps.close(output, map)
  }
}

function wrapperWriter(reading: Reading, desc: DescMessage): WriteParts {
  const table = messageTable(reading, desc)
  const field = table.fields[0]!
  // As in ProtoJSON, a wrapped 64-bit integer is always a string.
  const isLong = field.scalar === ScalarType.INT64 || field.scalar === ScalarType.UINT64
  const write = lastValueWriter(field, (isLong ? quotedWriter : scalarWriter)(field.scalar!))
  return (reader, output, parts) => {
    const index = reader.index(table, parts)
    if (isLong) output.note('number')
    write(reader, output, index)
    reader.release(index)
  }
}

/** @param writeFields is used if the type is unknown, or the content is not a value of it */
function anyWriter(reading: Reading, writeFields: WriteParts): WriteParts {
  return (reader, output, parts) => {
    const { typeUrl, value } = fromBinary(AnySchema, reader.join(parts))
    const type = typeUrl.includes('/') && packedType(reading.registry, typeUrl)
    const isUnpacked =
      type &&
      reader.anyDepth < ANY_DEPTH_MAX &&
      unpack(reading, type, typeUrl, value, reader, output)
    if (!isUnpacked) writeFields(reader, output, parts)
  }
}

/** @returns false, with an unchanged output, if the content is malformed */
function unpack(
  reading: Reading,
  type: DescMessage,
  typeUrl: string,
  content: Uint8Array,
  reader: MessageReader,
  output: JsonOutput,
): boolean {
  const [outerBytes, start, mapTop] = [reader.bytes, output.length, reader.maps.top]
  reader.bytes = Buffer.from(content.buffer, content.byteOffset, content.length)
  reader.anyDepth++
  try {
    const part = reader.createPart(0, content.length)
    reader.seek(part)
    messageCheck(reading, type)(reader, 0)
    output.note(aliasesOf(type))
    output.appendText(`{"@type":${quoted(typeUrl)}`)
    if (hasCustomJsonRepresentation(type)) {
      output.literal(VALUE_KEY)
      messageWriter(reading, type)(reader, output, part)
    } else membersWriter(reading, type)(reader, output, part)
    output.byte(OBJECT_END)
    return true
  } catch {
    output.truncate(start)
    reader.maps.top = mapTop
    return false
  } finally {
    reader.bytes = outerBytes
    reader.anyDepth--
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
