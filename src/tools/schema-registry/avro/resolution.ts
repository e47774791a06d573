/** The rules of "Schema Resolution" in the Avro specification. */
import type { Field, NamedSchema, RecordSchema, Schema } from './schema.ts'

/** The writer types that each reader type accepts by promotion. */
const PROMOTIONS: Partial<Record<Schema['type'], readonly Schema['type'][]>> = {
  long: ['int'],
  float: ['int', 'long'],
  double: ['int', 'long', 'float'],
  bytes: ['string'],
  string: ['bytes'],
}

export const isPromotion = (reader: Schema, writer: Schema): boolean =>
  PROMOTIONS[reader.type]?.includes(writer.type) ?? false

/** Namespaces are ignored, except in aliases. */
export const hasSameName = (reader: NamedSchema, writer: NamedSchema): boolean =>
  reader.name.name === writer.name.name ||
  reader.aliases.some(({ full }) => full === writer.name.full)

/** Tests whether two types are of one kind and name. Their parts can still differ. */
function isSameType(reader: Schema, writer: Schema): boolean {
  if (reader.type !== writer.type) return false
  if (reader.type === 'fixed' && writer.type === 'fixed' && reader.size !== writer.size)
    return false
  return !('name' in reader && 'name' in writer) || hasSameName(reader, writer)
}

/**
 * Returns the reader's type, or the branch of its union, that reads a value.
 *
 * @param writer no union
 */
export function readingType(reader: Schema, writer: Schema): Schema | undefined {
  const branches = reader.type === 'union' ? reader.branches : [reader]
  const same = branches.filter((each) => isSameType(each, writer))
  const fullName = 'name' in writer ? writer.name.full : undefined
  return (
    same.find((each) => 'name' in each && each.name.full === fullName) ??
    same[0] ??
    branches.find((each) => isPromotion(each, writer))
  )
}

/** Thrown when a reader field matches several writer fields. */
export class AmbiguousField extends Error {
  constructor(field: string, writer: string) {
    super(`Reader record field ${field} matches multiple fields in writer record schema ${writer}`)
  }
}

const fieldsByName = new WeakMap<RecordSchema, ReadonlyMap<string, Field>>()

/** Finds the writer field that a reader field resolves to, by name or alias. @throws AmbiguousField */
export function writtenField({ name, aliases }: Field, writer: RecordSchema): Field | undefined {
  let fields = fieldsByName.get(writer)
  if (!fields) {
    fields = new Map(writer.fields.map((field) => [field.name, field]))
    fieldsByName.set(writer, fields)
  }
  let source = fields.get(name)
  for (const alias of aliases) {
    const other = fields.get(alias)
    if (source && other) throw new AmbiguousField(name, writer.name.full)
    source ??= other
  }
  return source
}
