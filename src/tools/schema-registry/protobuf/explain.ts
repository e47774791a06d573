import { type DescField, type DescFile, type DescMessage, ScalarType } from '@bufbuild/protobuf'
import { listText } from '../../../util/format.ts'
import { agesOf, type Finding } from '../format.ts'
import { Comparison, isRequired, type LocatedDifference, localName, type Pair } from './compare.ts'
import { scalarKind } from './kinds.ts'

/** The types that hold every value of a type with the same encoding. */
const WIDER_TYPES: Partial<Record<ScalarType, readonly ScalarType[]>> = {
  [ScalarType.BOOL]: [ScalarType.INT32, ScalarType.INT64, ScalarType.UINT32, ScalarType.UINT64],
  [ScalarType.INT32]: [ScalarType.INT64],
  [ScalarType.UINT32]: [ScalarType.INT64, ScalarType.UINT64],
  [ScalarType.SINT32]: [ScalarType.SINT64],
  [ScalarType.STRING]: [ScalarType.BYTES],
}

/** Describes what happens to the messages of `writer` when `reader` reads them. */
export function explainFiles(reader: DescFile, writer: DescFile, isReaderNew: boolean): Finding[] {
  const renamed = writer.messages.flatMap((message) => {
    const other = renamedMessage(message, reader)
    return other ? [{ reader: other, writer: message, path: '' }] : []
  })
  const { differences, pairs } = new Comparison(reader, writer).run(renamed)
  const explanation = new Explanation(isReaderNew, { reader, writer })
  const explained = new Set(differences.map((each) => each.reader))
  return [
    ...differences.map((each) => explanation.ofDifference(each)),
    ...pairs.flatMap((pair) => explanation.ofAllowedChanges(pair, explained)),
  ]
}

/** Returns the reader's new message in the position of one that it lacks. */
function renamedMessage(message: DescMessage, reader: DescFile): DescMessage | undefined {
  const written = message.file.messages
  const other = reader.messages[written.indexOf(message)]
  if (other === undefined || reader.messages.some(({ name }) => name === message.name))
    return undefined
  return written.some(({ name }) => name === other.name) ? undefined : other
}

const nameOf = (field: DescField): string => `${localName(field.parent)}.${field.name}`
const scalarName = (type: ScalarType): string => ScalarType[type].toLowerCase()

function typeText(field: DescField): string {
  const type = field.message?.name ?? field.enum?.name ?? scalarName(field.scalar!)
  if (field.fieldKind === 'map') return `map<${scalarName(field.mapKey)}, ${type}>`
  return field.fieldKind === 'list' ? `repeated ${type}` : type
}

const fails = (cause: string, remedy: string): Finding => ({ fails: true, cause, remedy })
const warns = (cause: string, remedy: string): Finding => ({ fails: false, cause, remedy })

class Explanation {
  readonly #ages: ReturnType<typeof agesOf>
  private readonly isReaderNew: boolean
  private readonly files: Readonly<Record<'reader' | 'writer', DescFile>>

  constructor(isReaderNew: boolean, files: Readonly<Record<'reader' | 'writer', DescFile>>) {
    this.isReaderNew = isReaderNew
    this.files = files
    this.#ages = agesOf(isReaderNew)
  }

  ofDifference({ errorType, reader, writer }: LocatedDifference): Finding {
    if (reader?.kind === 'field' && writer?.kind === 'field')
      return this.#changedType(errorType, reader, writer)
    if (reader?.kind === 'field') return this.#missingRequired(reader)
    const ages = this.#ages
    if (writer?.kind === 'message') {
      const renamed = renamedMessage(writer, this.files.reader)
      if (renamed !== undefined) {
        return warns(
          `The message ${writer.name} is ${renamed.name} in the ${ages.reader} schema. A consumer that finds its class by that name fails.`,
          'Keep the name of the message.',
        )
      }
      return fails(
        `The message ${localName(writer)} is missing in the ${ages.reader} schema, so a record of that type cannot be read.`,
        this.isReaderNew
          ? 'Keep the message and its name.'
          : 'Update all consumers before any producer writes it as a whole record.',
      )
    }
    if (reader?.kind === 'oneof' && writer !== undefined) {
      return warns(
        `The field ${nameOf(writer)} is missing in the oneof ${reader.name} of the ${ages.reader} schema, so consumers find that oneof unset.`,
        this.isReaderNew
          ? 'Keep the field in the oneof.'
          : 'Update all consumers before any producer sets it.',
      )
    }
    if (reader?.kind === 'oneof') {
      return warns(
        `The oneof ${localName(reader.parent)}.${reader.name} has fields that ${ages.writer} records can set together, so consumers get only the last one.`,
        'Move no existing field into or out of a oneof.',
      )
    }
    if (writer === undefined) return this.#changedPackage()
    return warns(
      `The required field ${nameOf(writer)} is missing in the ${ages.reader} schema, so consumers ignore it.`,
      this.isReaderNew ? 'Keep the field.' : 'Make the field optional.',
    )
  }

  #changedPackage(): Finding {
    const { reader, writer } = this.files
    const [old, edited] = this.isReaderNew ? [writer, reader] : [reader, writer]
    const packageOf = ({ proto }: DescFile): string => proto.package || '(none)'
    return warns(
      `The package changes from ${packageOf(old)} to ${packageOf(edited)}, so a consumer that finds its class by the message's full name fails.`,
      'Keep the package.',
    )
  }

  #missingRequired(field: DescField): Finding {
    return fails(
      `The field ${nameOf(field)} is required in the ${this.#ages.reader} schema, but ${this.#ages.writer} records can lack it.`,
      this.isReaderNew ? 'Make it optional.' : 'Keep the field required.',
    )
  }

  #change(reader: DescField, writer: DescField): string {
    const other = reader.name === writer.name ? '' : ` into ${reader.name}`
    return `The field ${nameOf(writer)} (number ${writer.number}) is written as ${typeText(writer)} and read as ${typeText(reader)}${other}`
  }

  #keepType(reader: DescField, writer: DescField): string {
    const old = this.isReaderNew ? writer : reader
    return `Keep ${old.name} as ${typeText(old)} at number ${old.number}, and use a new number for the new type.`
  }

  #changedType(
    errorType: LocatedDifference['errorType'],
    reader: DescField,
    writer: DescField,
  ): Finding {
    const [change, remedy] = [this.#change(reader, writer), this.#keepType(reader, writer)]
    if (errorType === 'FIELD_NAMED_TYPE_CHANGED')
      return warns(`${change}, which works only if both messages have the same fields.`, remedy)
    if (errorType !== 'FIELD_NUMERIC_LABEL_CHANGED')
      return fails(`${change}, so its value is lost or wrong.`, remedy)
    const cause = `The field ${nameOf(writer)} has another label (optional, required or repeated) in the two schemas.`
    return this.#ofLabels(reader, writer) ?? warns(cause, 'Keep the label.')
  }

  /** Finds the changes that lose values although the registry's rules allow them. */
  ofAllowedChanges({ reader, writer }: Pair, explained: ReadonlySet<unknown>): Finding[] {
    const byNumber = new Map(writer.fields.map((field) => [field.number, field]))
    const byName = new Map(writer.fields.map((field) => [field.name, field]))
    return reader.fields.flatMap((field) => {
      if (explained.has(field)) return []
      const [source, namesake] = [byNumber.get(field.number), byName.get(field.name)]
      if (namesake !== undefined && namesake !== source) return this.#renumbered(field, namesake)
      if (source !== undefined) return this.#ofField(field, source)
      if (this.isReaderNew) return []
      return warns(
        `The field ${nameOf(field)} is missing in new records, so consumers always get its default value.`,
        `To be safe, keep writing it until no running consumer uses it, and then add "reserved ${field.number};".`,
      )
    })
  }

  #renumbered(reader: DescField, writer: DescField): Finding {
    const old = this.isReaderNew ? writer : reader
    return fails(
      `The field ${nameOf(reader)} is written as number ${writer.number} and read as number ${reader.number}, so its value is lost or appears in another field.`,
      `Keep the number ${old.number}.`,
    )
  }

  #ofField(reader: DescField, writer: DescField): Finding[] {
    const findings = [this.#ofLabels(reader, writer), this.#ofValues(reader, writer)]
    if (reader.name !== writer.name) {
      findings.push(
        warns(
          `Number ${reader.number} is written as ${nameOf(writer)} and read as ${reader.name}.`,
          'That is safe if it is the same field under a new name. Otherwise, use a new number.',
        ),
      )
    }
    return findings.filter((each) => each !== undefined)
  }

  #ofLabels(reader: DescField, writer: DescField): Finding | undefined {
    if (isRequired(reader) && !isRequired(writer)) return this.#missingRequired(reader)
    if (writer.fieldKind !== 'list' || reader.fieldKind === 'list') return undefined
    const [change, remedy] = [this.#change(reader, writer), this.#keepType(reader, writer)]
    if (writer.packed) return fails(`${change}, so its values are lost.`, remedy)
    return warns(`${change}, so consumers get only one value.`, remedy)
  }

  #ofValues(reader: DescField, writer: DescField): Finding | undefined {
    if (reader.enum && writer.enum) {
      const unknown = writer.enum.values.filter(({ number }) => !reader.enum!.value[number])
      const renamed = writer.enum.values.filter(({ name, number }) =>
        reader.enum!.values.some((each) => each.name === name && each.number !== number),
      )
      return this.#ofSymbols(reader, unknown.map(symbolName), renamed.map(symbolName))
    }
    if (scalarKind(reader) === undefined) return undefined
    const [read, written] = [reader.scalar, writer.scalar ?? ScalarType.INT32]
    if (read !== undefined && (read === written || WIDER_TYPES[written]?.includes(read)))
      return undefined
    const [change, remedy] = [this.#change(reader, writer), this.#keepType(reader, writer)]
    if (read === ScalarType.STRING)
      return fails(`${change}, which fails for bytes that are no UTF-8 text.`, remedy)
    return warns(`${change}, so a value outside that type changes without an error.`, remedy)
  }

  #ofSymbols(field: DescField, unknown: string[], renumbered: string[]): Finding | undefined {
    if (renumbered.length > 0) {
      return fails(
        `The enum of ${nameOf(field)} has other numbers for ${listText(renumbered)} in the two schemas, so consumers get wrong values.`,
        'Keep the number of each value.',
      )
    }
    if (unknown.length === 0) return undefined
    const symbols = listText(unknown)
    const result = field.enum!.open ? 'get only its number' : 'find the field unset'
    return warns(
      `The field ${nameOf(field)} can be ${symbols} in ${this.#ages.writer} records, which the ${this.#ages.reader} enum lacks. Consumers ${result}.`,
      this.isReaderNew
        ? `Keep ${symbols}.`
        : `Update all consumers before any producer writes ${symbols}.`,
    )
  }
}

const symbolName = ({ name }: { name: string }): string => name
