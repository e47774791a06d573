import { ScalarType } from '@bufbuild/protobuf'
import { listText } from '../../../util/format.ts'
import { agesOf, type Finding, fails, warns } from '../format.ts'
import { scalarKind } from './kinds.ts'
import {
  absentValue,
  holdsAllNumbers,
  isList,
  type WireField,
  type WireMessage,
} from './wire-shape.ts'

/** The usual names of a field that has given its name to a successor. */
const RETIRED_NAME = /(^|_)(deprecated|legacy|obsolete|old)(_|$)/i

const isRetired = (field: WireField | undefined): boolean =>
  field !== undefined && (field.isDeprecated === true || RETIRED_NAME.test(field.name))

const byNumber = (message: WireMessage): ReadonlyMap<number, WireField> =>
  new Map(message.fields().map((field) => [field.number, field]))

/** Describes what happens to the fields of one message. The caller compares their enums and messages. */
export class FieldExplanation {
  readonly findings: Finding[] = []
  /** The fields whose values arrive. */
  readonly matches: (readonly [reader: WireField, writer: WireField])[] = []
  readonly #ages: ReturnType<typeof agesOf>
  readonly #isReaderNew: boolean

  constructor(reader: WireMessage, writer: WireMessage, isReaderNew: boolean) {
    this.#isReaderNew = isReaderNew
    this.#ages = agesOf(isReaderNew)
    const [read, written] = [byNumber(reader), byNumber(writer)]
    const byName = new Map(writer.fields().map((field) => [field.name, field]))
    for (const field of reader.fields()) {
      const source = written.get(field.number)
      const namesake = byName.get(field.name) ?? source
      if (namesake !== source) {
        // Each number keeps its values if the field that has moved, or the one in its place, is retired.
        const successor = read.get(namesake!.number)
        const isHandedOver = isReaderNew
          ? source === undefined && successor !== undefined && [field, successor].some(isRetired)
          : source !== undefined && successor === undefined && [source, namesake].some(isRetired)
        if (!isHandedOver) {
          this.#renumbered(field, namesake!)
          continue
        }
      }
      if (source === undefined) this.#unwritten(field, writer)
      else this.#matched(field, source)
    }
    this.#oneofs(reader, writer, written)
  }

  #oldOf(reader: WireField, writer: WireField): WireField {
    return this.#isReaderNew ? writer : reader
  }

  #renumbered(reader: WireField, writer: WireField): void {
    this.findings.push(
      fails(
        `The field ${reader.fullName} is written as number ${writer.number} and read as number ${reader.number}, so its value is lost or appears in another field.`,
        `Keep the number ${this.#oldOf(reader, writer).number}.`,
      ),
    )
  }

  #unwritten(field: WireField, writer: WireMessage): void {
    const { number, fullName } = field
    const reserved = writer.desc?.proto.reservedRange ?? []
    if (field.label === 'required') {
      this.#missingRequired(field)
    } else if (!this.#isReaderNew) {
      this.findings.push(
        warns(
          `The field ${fullName} is missing in new records, so consumers always get its default value.`,
          `To be safe, keep writing it until no running consumer uses it, and then add "reserved ${number};".`,
        ),
      )
    } else if (reserved.some(({ start, end }) => number >= start && number < end)) {
      this.findings.push(
        warns(
          `The field ${fullName} has the number ${number}, which the old schema reserves, so still earlier records can have another value there.`,
          'Keep it reserved, and use a new number.',
        ),
      )
    }
  }

  #missingRequired({ fullName }: WireField): void {
    this.findings.push(
      fails(
        `The field ${fullName} is required in the ${this.#ages.reader} schema, but ${this.#ages.writer} records can lack it.`,
        this.#isReaderNew ? 'Make it optional.' : 'Keep the field required.',
      ),
    )
  }

  #matched(reader: WireField, writer: WireField): void {
    const old = this.#oldOf(reader, writer)
    const other = reader.name === writer.name ? '' : ` into ${reader.name}`
    const change = `The field ${writer.fullName} (number ${writer.number}) is written as ${writer.typeText} and read as ${reader.typeText}${other}`
    const keepType = `${old.name} as ${old.typeText} at number ${old.number}, and use a new number for the new type.`
    const loss = lossOf(reader, writer)
    if (loss !== undefined) {
      this.findings.push(fails(`${change}, ${loss}.`, `Keep ${keepType}`))
      return
    }
    this.matches.push([reader, writer])
    const condition = conditionOf(reader, writer)
    if (condition !== undefined)
      this.findings.push(
        warns(`${change}, ${condition}.`, `If that changes its meaning, keep ${keepType}`),
      )
    if (reader.name !== writer.name && ![reader.label, writer.label].includes('entry')) {
      this.findings.push(
        warns(
          `Number ${reader.number} is written as ${writer.fullName} and read as ${reader.name}.`,
          'That is safe if it is the same field under a new name. Otherwise, use a new number.',
        ),
      )
    }
    if (writer.label === 'optional') this.#absent(reader, writer)
    if (writer.label === 'optional' && writer.hasPresence && reader.hasPresence === false) {
      this.findings.push(
        warns(
          `The field ${writer.fullName} can be unset in ${this.#ages.writer} records, which consumers cannot distinguish from its default value.`,
          'That is safe if both mean the same.',
        ),
      )
    }
  }

  #absent(reader: WireField, writer: WireField): void {
    if (reader.label === 'required') {
      this.#missingRequired(reader)
      return
    }
    // A oneof shows which of its fields a record has.
    if (isList(reader) || writer.message || (reader.oneof && writer.oneof)) return
    const [read, written] = [absentValue(reader), absentValue(writer)]
    if (read === written) return
    this.findings.push(
      fails(
        `If a record lacks the field ${writer.fullName}, that means ${written} in the ${this.#ages.writer} schema, but consumers get ${read}.`,
        'Keep the default value. Without a "default", that is zero or the first value of the enum.',
      ),
    )
  }

  #oneofs(reader: WireMessage, writer: WireMessage, written: ReadonlyMap<number, WireField>): void {
    for (const oneof of reader.desc?.oneofs ?? []) {
      const sources = oneof.fields.flatMap(({ number }) => written.get(number) ?? [])
      const origins = new Set(sources.map((field) => field.oneof ?? field))
      if (origins.size > 1) {
        this.findings.push(
          fails(
            `The oneof ${reader.name}.${oneof.name} has fields that ${this.#ages.writer} records can set together, so consumers get only the last one.`,
            'Move no existing field into or out of a oneof.',
          ),
        )
      }
    }
    const read = byNumber(reader)
    for (const { name, fields } of writer.desc?.oneofs ?? []) {
      const unknown = fields.filter(({ number }) => !read.has(number))
      if (unknown.length === 0 || unknown.length === fields.length) continue
      this.findings.push(
        warns(
          `The oneof ${writer.name}.${name} can have ${listText(unknown.map((each) => each.name))} in ${this.#ages.writer} records, which the ${this.#ages.reader} schema lacks. Consumers then find its other fields unset.`,
          this.#isReaderNew
            ? 'Keep the fields of the oneof.'
            : 'Update all consumers before any producer sets a new field of it.',
        ),
      )
    }
  }
}

/** Returns the clause that says how a value is lost, if one can be. */
function lossOf(reader: WireField, writer: WireField): string | undefined {
  const LOST = 'so its value is lost or wrong'
  if (Boolean(reader.isGroup) !== Boolean(writer.isGroup))
    return 'but only one schema encodes it as a group, so its value is lost'
  if (isList(writer) && !isList(reader)) return 'so its values are lost, or all but the last'
  if (writer.message) {
    if (reader.message) return areUnrelated(reader.message, writer.message) ? LOST : undefined
    return reader.scalar === ScalarType.BYTES ? undefined : LOST
  }
  if (reader.message && writer.scalar === ScalarType.BYTES)
    return 'which fails for bytes that are not such a message'
  if (scalarKind(reader) !== scalarKind(writer)) return LOST
  if (reader.scalar === ScalarType.STRING && writer.scalar === ScalarType.BYTES)
    return 'which fails for bytes that are no UTF-8 text'
  if (!holdsAllNumbers(reader, writer))
    return 'so a value outside that type changes without an error'
  if (reader.enum?.open === false && !writer.enum && !hasBooleans(reader, writer))
    return 'so a number that the enum lacks is lost'
  return undefined
}

const hasBooleans = (reader: WireField, writer: WireField): boolean =>
  writer.scalar === ScalarType.BOOL && [0, 1].every((number) => number in reader.enum!.value)

/** Tests whether another type has replaced a message, and reads none of its fields. */
function areUnrelated(reader: WireMessage, writer: WireMessage): boolean {
  if (reader.desc?.name === writer.desc?.name || writer.fields().length === 0) return false
  return new Set(byNumber(reader).keys()).isDisjointFrom(byNumber(writer))
}

/** Returns the clause that says how a value arrives in another form, if it does. */
function conditionOf(reader: WireField, writer: WireField): string | undefined {
  if (writer.message && !reader.message) return 'so consumers get the encoded message'
  if (reader.label === 'map' && writer.label === 'repeated')
    return 'so consumers get only the last entry of each key'
  const [read, written] = [reader.message?.desc, writer.message?.desc]
  if (read && written && read.name !== written.name)
    return 'which is safe only if both messages mean the same'
  return undefined
}
