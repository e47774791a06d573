import type { DescEnum, DescField, DescFile, DescMessage } from '@bufbuild/protobuf'
import {
  FeatureSet_FieldPresence as Presence,
  FieldDescriptorProto_Type as Type,
} from '@bufbuild/protobuf/wkt'
import { scalarKind } from './kinds.ts'

/** `{reader}` and `{writer}` are replaced with "new" and "old", depending on the direction. */
const DESCRIPTIONS = {
  PACKAGE_CHANGED:
    "The package at path '*' in the {reader} schema differs from the package in the {writer} schema",
  MESSAGE_REMOVED:
    "The {reader} schema is missing a field of type MESSAGE at path '*' in the {writer} schema",
  FIELD_KIND_CHANGED:
    "The type of a field at path '*' in the {reader} schema does not match its type in the {writer} schema",
  FIELD_SCALAR_KIND_CHANGED:
    "The kind of a SCALAR field at path '*' in the {reader} schema does not match its kind in the {writer} schema",
  FIELD_NAMED_TYPE_CHANGED:
    "The type of a MESSAGE field at path '*' in the {reader} schema does not match its type in the {writer} schema",
  FIELD_NUMERIC_LABEL_CHANGED:
    "The label of a numeric field at path '*' in the {reader} schema does not match its label in the {writer} schema",
  REQUIRED_FIELD_ADDED:
    "The {writer} schema is missing a required field at path '*' in the {reader} schema",
  REQUIRED_FIELD_REMOVED:
    "The {reader} schema is missing a required field at path '*' in the {writer} schema",
  ONEOF_FIELD_REMOVED:
    "The {reader} schema is missing a ONEOF field at path '*' in the {writer} schema",
  MULTIPLE_FIELDS_MOVED_TO_ONEOF:
    "Multiple fields in the oneof at path '*' in the {reader} schema are outside of a oneof in the {writer} schema",
  FIELD_MOVED_TO_EXISTING_ONEOF:
    "A field in the existing oneof at path '*' in the {reader} schema is outside of it in the {writer} schema",
} as const

export interface Difference {
  readonly errorType: keyof typeof DESCRIPTIONS
  readonly description: string
}

interface Pair {
  readonly reader: DescMessage
  readonly writer: DescMessage
  readonly path: string
}

/** @returns why `reader` cannot read data written with `writer` */
export const compareFiles = (reader: DescFile, writer: DescFile): Difference[] =>
  new Comparison(reader, writer).run()

class Comparison {
  readonly #reader: DescFile
  readonly #writer: DescFile
  readonly #found: Difference[] = []
  /** A work queue, so that a long chain of message references cannot overflow the stack. */
  readonly #waiting: Pair[] = []
  readonly #seen = new Set<string>()

  constructor(reader: DescFile, writer: DescFile) {
    this.#reader = reader
    this.#writer = writer
  }

  run(): Difference[] {
    if (this.#reader.proto.package !== this.#writer.proto.package)
      this.#add('PACKAGE_CHANGED', '#/')
    this.#messages(this.#reader.messages, this.#writer.messages, '#')
    for (const pair of this.#waiting) this.#pair(pair)
    return this.#found
  }

  #add(errorType: Difference['errorType'], path: string): void {
    const description = DESCRIPTIONS[errorType].replace('*', () => path)
    this.#found.push({ errorType, description })
  }

  /**
   * Matches messages by name, because records select their message by its index in the writer's
   * schema.
   */
  #messages(readers: readonly DescMessage[], writers: readonly DescMessage[], path: string): void {
    const byName = new Map(readers.map((reader) => [reader.name, reader]))
    for (const writer of writers) {
      const reader = byName.get(writer.name)
      const place = `${path}/${writer.name}`
      if (reader) this.#later({ reader, writer, path: place })
      else this.#add('MESSAGE_REMOVED', place)
    }
  }

  #later(pair: Pair): void {
    const key = `${pair.reader.typeName} ${pair.writer.typeName}`
    if (this.#seen.has(key)) return
    this.#seen.add(key)
    this.#waiting.push(pair)
  }

  #pair({ reader, writer, path }: Pair): void {
    const written = new Map(writer.fields.map((field) => [field.number, field]))
    const read = new Map(reader.fields.map((field) => [field.number, field]))
    for (const [number, field] of written) {
      const other = read.get(number)
      if (other) this.#field(other, field, `${path}/${number}`)
      else if (isRequired(field)) this.#add('REQUIRED_FIELD_REMOVED', `${path}/${number}`)
    }
    for (const [number, field] of read) {
      const other = written.get(number)
      if (isRequired(field) && (!other || other.oneof)) {
        this.#add('REQUIRED_FIELD_ADDED', `${path}/${number}`)
      }
    }
    this.#oneofs(reader, writer, written, path)
    // A group's type is added and removed with its field.
    const groups = new Set(writer.fields.map((field) => isGroup(field) && field.message))
    const declared = writer.nestedMessages.filter((message) => !groups.has(message))
    this.#messages(reader.nestedMessages, declared, path)
  }

  #oneofs(
    reader: DescMessage,
    writer: DescMessage,
    written: ReadonlyMap<number, DescField>,
    path: string,
  ): void {
    const writers = new Map(writer.oneofs.map((oneof) => [oneof.name, oneof]))
    for (const oneof of reader.oneofs) {
      const place = `${path}/${oneof.name}`
      const existing = writers.get(oneof.name)
      // Members are matched by number, so renaming the oneof does not hide a move.
      const before = oneof.fields.flatMap(({ number }) => written.get(number) ?? [])
      const moved = before.filter((field) => field.oneof === undefined).length
      if (moved > 1) this.#add('MULTIPLE_FIELDS_MOVED_TO_ONEOF', place)
      else if (moved === 1 && before.length > 1) this.#add('FIELD_MOVED_TO_EXISTING_ONEOF', place)
      const numbers = new Set(oneof.fields.map(({ number }) => number))
      for (const field of existing?.fields ?? []) {
        if (numbers.has(field.number)) continue
        this.#add('ONEOF_FIELD_REMOVED', `${place}/${field.number}`)
      }
    }
  }

  #field(reader: DescField, writer: DescField, path: string): void {
    if (reader.fieldKind === 'map' && writer.fieldKind === 'map') {
      if (scalarKindOfKey(reader) !== scalarKindOfKey(writer)) {
        this.#add('FIELD_SCALAR_KIND_CHANGED', `${path}/1`)
      }
      this.#value(reader, writer, `${path}/2`)
    } else if (reader.fieldKind === 'map' || writer.fieldKind === 'map') {
      this.#add('FIELD_KIND_CHANGED', path)
    } else if (this.#value(reader, writer, path)) {
      const isPackable = !['text', undefined].includes(scalarKind(reader))
      const [readLabel, writtenLabel] = [labelOf(reader), labelOf(writer)]
      // Like Confluent, compare only labels that both schemas spell out.
      const labelChanged = readLabel && writtenLabel && readLabel !== writtenLabel
      if (isPackable && labelChanged) this.#add('FIELD_NUMERIC_LABEL_CHANGED', path)
    }
  }

  /**
   * Compares the types of two fields, ignoring labels.
   *
   * @returns whether they are compatible
   */
  #value(reader: DescField, writer: DescField, path: string): boolean {
    const [readKind, writtenKind] = [scalarKind(reader), scalarKind(writer)]
    if (readKind !== undefined && writtenKind !== undefined) {
      if (readKind === writtenKind) return true
      this.#add('FIELD_SCALAR_KIND_CHANGED', path)
    } else if (reader.message && writer.message && isDelimited(reader) === isDelimited(writer)) {
      if (localName(reader.message) === localName(writer.message)) {
        this.#later({ reader: reader.message, writer: writer.message, path })
        return true
      }
      this.#add('FIELD_NAMED_TYPE_CHANGED', path)
    } else this.#add('FIELD_KIND_CHANGED', path)
    return false
  }
}

/** Strips the package, so that a type can move to or between imported files. */
export const localName = ({ typeName, file }: DescMessage | DescEnum): string =>
  file.proto.package === '' ? typeName : typeName.slice(file.proto.package.length + 1)

/** Returns the label that the source text has. */
function labelOf(field: DescField): 'optional' | 'required' | 'repeated' | undefined {
  if (field.fieldKind === 'list') return 'repeated'
  if (isRequired(field)) return 'required'
  const isProto2 = ['', 'proto2'].includes(field.parent.file.proto.syntax)
  return field.proto.proto3Optional || (isProto2 && !field.oneof) ? 'optional' : undefined
}

const isGroup = ({ proto }: DescField): boolean => proto.type === Type.GROUP

const isRequired = ({ presence }: DescField): boolean => presence === Presence.LEGACY_REQUIRED

const isDelimited = (field: DescField): boolean =>
  'delimitedEncoding' in field && field.delimitedEncoding === true

const scalarKindOfKey = (field: DescField & { fieldKind: 'map' }): string | undefined =>
  scalarKind({ scalar: field.mapKey })
