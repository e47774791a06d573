import { listText } from '../../../util/format.ts'
import { agesOf, type Finding } from '../format.ts'
import { printJson } from './json.ts'
import { logicalTypeOf } from './logical-values.ts'
import { PairMap } from './pairs.ts'
import { AmbiguousField, readingType, writtenField } from './resolution.ts'
import {
  type EnumSchema,
  type Field,
  isNamed,
  type NamedSchema,
  type RecordSchema,
  type Schema,
} from './schema.ts'

/** Maximum number of compared type pairs. */
const MAX_PAIRS = 1_000_000

interface Pair {
  readonly reader: Schema
  readonly writer: Schema
  /** The names of the enclosing fields, as in `items[].price`. */
  readonly path: string
}

/** Describes what happens to the values of `writer` when `reader` reads them. */
export function explainSchemas(reader: Schema, writer: Schema, isReaderNew: boolean): Finding[] {
  return new Explanation(isReaderNew).run({ reader, writer, path: '' })
}

const placeOf = (path: string): string => (path === '' ? 'The value' : `The field ${path}`)
const childPath = (path: string, name: string): string => (path === '' ? name : `${path}.${name}`)
const branchesOf = (schema: Schema): readonly Schema[] =>
  schema.type === 'union' ? schema.branches : [schema]

function typeText(schema: Schema): string {
  if (schema.type === 'union') return schema.branches.map(typeText).join(' or ')
  if (schema.type === 'fixed') return `${schema.name.full} (${schema.size} bytes)`
  if (isNamed(schema)) return schema.name.full
  return meaningOf(schema) ?? schema.type
}

/** Returns the logical type, with the part of its attributes that decides a value. */
function meaningOf(schema: Schema): string | undefined {
  const logical = logicalTypeOf(schema)
  if (logical !== 'decimal' || !('attributes' in schema)) return logical
  return `decimal with scale ${schema.attributes.get('scale') ?? 0}`
}

/** Returns the maximum number of digits of a decimal, or 0 for another type. */
const precisionOf = (schema: Schema): bigint =>
  logicalTypeOf(schema) === 'decimal' && 'attributes' in schema
    ? (schema.attributes.get('precision') as bigint)
    : 0n

const hasFullName = (reader: NamedSchema, writer: NamedSchema): boolean =>
  [reader.name, ...reader.aliases].some(({ full }) => full === writer.name.full)

class Explanation {
  readonly #findings: Finding[] = []
  /** A work queue, so that deep nesting cannot overflow the stack. */
  readonly #waiting: Pair[] = []
  readonly #seen = new PairMap<Schema, Schema, true>()
  readonly #ages: ReturnType<typeof agesOf>
  private readonly isReaderNew: boolean

  constructor(isReaderNew: boolean) {
    this.isReaderNew = isReaderNew
    this.#ages = agesOf(isReaderNew)
  }

  run(root: Pair): Finding[] {
    this.#waiting.push(root)
    for (const pair of this.#waiting) {
      for (const writer of branchesOf(pair.writer)) {
        const reader = readingType(pair.reader, writer)
        if (reader === undefined) this.#unreadableType(pair, writer)
        else this.#matched({ reader, writer, path: pair.path })
      }
      if (this.#waiting.length > MAX_PAIRS)
        throw new SyntaxError('the schemas are too large to compare')
    }
    return this.#findings
  }

  #add(fails: boolean, cause: string, remedy: string): void {
    this.#findings.push({ fails, cause, remedy })
  }

  /** Returns the old and the new one of a reader's and a writer's part. */
  #byAge<T>(reader: T, writer: T): [old: T, edited: T] {
    return this.isReaderNew ? [writer, reader] : [reader, writer]
  }

  #unreadableType(pair: Pair, writer: Schema): void {
    const verb = pair.writer.type === 'union' ? 'can be' : 'is'
    const cause = `${placeOf(pair.path)} ${verb} ${typeText(writer)} in ${this.#ages.writer} records, but the ${this.#ages.reader} schema reads only ${typeText(pair.reader)}.`
    const [old] = this.#byAge(pair.reader, pair.writer)
    const isRenamed = isNamed(writer) && pair.reader.type === writer.type && writer.type !== 'fixed'
    if (isRenamed && this.isReaderNew) {
      this.#add(
        true,
        cause,
        `Keep the name, or add "aliases": ["${writer.name.full}"] to the type.`,
      )
    } else if (isRenamed) {
      this.#add(true, cause, `Keep the name ${typeText(old)}.`)
    } else {
      this.#add(true, cause, keepType(old))
    }
  }

  #matched({ reader, writer, path }: Pair): void {
    if (isNamed(reader) && isNamed(writer)) this.#namespace(reader, writer)
    if (reader.type === 'array' && writer.type === 'array') {
      this.#waiting.push({ reader: reader.items, writer: writer.items, path: `${path}[]` })
    } else if (reader.type === 'map' && writer.type === 'map') {
      this.#waiting.push({ reader: reader.values, writer: writer.values, path: `${path}[]` })
    } else if (reader.type === 'record' && writer.type === 'record') {
      if (this.#seen.get(reader, writer)) return
      this.#seen.set(reader, writer, true)
      this.#fields(reader, writer, path)
    } else if (reader.type === 'enum' && writer.type === 'enum') {
      this.#symbols(reader, writer, path)
    } else {
      this.#scalar({ reader, writer, path })
    }
  }

  #namespace(reader: NamedSchema, writer: NamedSchema): void {
    if (hasFullName(reader, writer)) return
    const [old, edited] = this.#byAge(reader.name, writer.name)
    const namespaces = [old, edited].map(({ namespace }) => namespace ?? '(none)').join(' to ')
    this.#add(
      false,
      `The namespace of ${old.name} changes from ${namespaces}. That breaks generated classes and some libraries, such as avsc and Avro's Python package.`,
      this.#namespaceRemedy(writer),
    )
  }

  #namespaceRemedy({ name }: NamedSchema): string {
    if (!this.isReaderNew) return 'Keep the namespace.'
    return `Keep the namespace, or add "aliases": ["${name.full}"] to the type.`
  }

  #scalar({ reader, writer, path }: Pair): void {
    const [old] = this.#byAge(reader, writer)
    const [read, written] = [meaningOf(reader), meaningOf(writer)]
    const change = `${placeOf(path)} is written as ${written ?? writer.type} and read as ${read ?? reader.type}`
    const isRounded =
      (reader.type === 'float' && writer.type !== 'float') ||
      (reader.type === 'double' && writer.type === 'long')
    // A logical type can describe what a plain number or plain bytes have meant, but text is no decimal.
    const isMisread = written !== undefined || (writer.type === 'string' && reader.type === 'bytes')
    if (reader.type === 'string' && writer.type === 'bytes') {
      this.#add(true, `${change}, so bytes that are no UTF-8 text are lost.`, keepType(old))
    } else if (read !== undefined && read !== written && isMisread) {
      this.#add(true, `${change}, so consumers get wrong values without an error.`, keepType(old))
    } else if (isRounded) {
      this.#add(true, `${change}, which rounds large numbers.`, keepType(old))
    } else if (read !== written) {
      this.#add(false, `${change}. Avro does not convert the stored value.`, keepType(old))
    } else if (precisionOf(reader) < precisionOf(writer)) {
      const digits = `${precisionOf(writer)} digits, but the ${this.#ages.reader} schema allows ${precisionOf(reader)}`
      const remedy = 'Keep the precision, unless your consumers ignore it, as Java does.'
      this.#add(false, `${placeOf(path)} is written with up to ${digits}.`, remedy)
    }
  }

  #symbols(reader: EnumSchema, writer: EnumSchema, path: string): void {
    const known = new Set(reader.symbols)
    const missing = writer.symbols.filter((symbol) => !known.has(symbol))
    if (missing.length === 0) return
    const symbols = listText(missing)
    const cause = `${placeOf(path)} can be ${symbols} in ${this.#ages.writer} records, which the ${this.#ages.reader} enum ${reader.name.name} lacks`
    const later = `Update all consumers before any producer writes ${symbols}.`
    if (reader.default !== undefined) {
      const remedy = this.isReaderNew ? `Keep ${symbols}, if consumers must distinguish it.` : later
      this.#add(false, `${cause}. Consumers get its default ${reader.default}.`, remedy)
    } else {
      const remedy = this.isReaderNew ? `Keep ${symbols}, or give the enum a "default".` : later
      this.#add(true, `${cause}.`, remedy)
    }
  }

  #fields(reader: RecordSchema, writer: RecordSchema, path: string): void {
    const unread = new Set(writer.fields)
    const unwritten: Field[] = []
    for (const field of reader.fields) {
      const place = childPath(path, field.name)
      try {
        const source = writtenField(field, writer)
        if (source === undefined) {
          unwritten.push(field)
          continue
        }
        unread.delete(source)
        if (source.name !== field.name && !hasFullName(reader, writer)) {
          const cause = `${placeOf(place)} is lost or fails in Java, which ignores its alias in a record with another namespace.`
          this.#add(true, cause, this.#namespaceRemedy(writer))
        }
        this.#waiting.push({ reader: field.type, writer: source.type, path: place })
      } catch (error) {
        if (!(error instanceof AmbiguousField)) throw error
        const cause = `${placeOf(place)} matches several fields of ${this.#ages.writer} records, by its name and its aliases.`
        this.#add(true, cause, 'Use each name for only one field.')
      }
    }
    for (const field of unwritten) {
      const other = renamedFrom(field, [...unread])
      if (other !== undefined) unread.delete(other)
      this.#unwrittenField(field, other, childPath(path, field.name))
    }
  }

  /** @param other the writer's field that may be the same one under another name */
  #unwrittenField(field: Field, other: Field | undefined, path: string): void {
    const hasDefault = field.default !== undefined
    // A new field with a default is the usual safe change.
    if (this.isReaderNew && hasDefault && other === undefined) return
    const missing = `${placeOf(path)} is missing in ${this.#ages.writer} records`
    const cause = hasDefault
      ? `${missing}, so consumers always get its default ${printJson(field.default!)}.`
      : `${missing}, and has no default in the ${this.#ages.reader} schema.`
    this.#add(!hasDefault, cause, this.#fieldRemedy(field, other))
  }

  #fieldRemedy(field: Field, other: Field | undefined): string {
    if (!this.isReaderNew) {
      const keep = `keep writing ${field.name} until no running consumer uses it.`
      return other ? `If ${other.name} replaces it, also ${keep}` : `To be safe, ${keep}`
    }
    if (other === undefined) return 'Give it a "default".'
    const alias = `If it is ${other.name} under a new name, add "aliases": ["${other.name}"] to it.`
    return field.default === undefined ? `${alias} Otherwise, give it a "default".` : alias
  }
}

const keepType = (old: Schema): string =>
  `Keep the type ${typeText(old)}, and add a field with a default for the new type.`

/** Finds an unread field whose values a reader's field could take. */
function renamedFrom(field: Field, unread: readonly Field[]): Field | undefined {
  const valuesOf = ({ type }: Field) => branchesOf(type).filter((each) => each.type !== 'null')
  const wanted = valuesOf(field).map(typeText).join()
  const fitting = unread.filter((each) => valuesOf(each).map(typeText).join() === wanted)
  const isAliased = ({ aliases }: Field): boolean => aliases.includes(field.name)
  return unread.find(isAliased) ?? fitting[0]
}
