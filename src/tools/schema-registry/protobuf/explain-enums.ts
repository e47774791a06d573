import type { DescEnum } from '@bufbuild/protobuf'
import { listText } from '../../../util/format.ts'
import { agesOf, type Finding, fails, warns } from '../format.ts'

export interface EnumPair {
  readonly reader: DescEnum
  readonly writer: DescEnum
  /** The start of a sentence, such as `The field Order.status`. */
  readonly subject: string
  /** Whether a record without a known value is invalid. */
  readonly isRequired?: boolean
}

/** Describes what happens to the values of an enum. */
export function explainEnums(pair: EnumPair, isReaderNew: boolean): Finding[] {
  const { reader, writer } = pair
  const numbers = new Map(reader.values.map(({ name, number }) => [name, number]))
  const moved = writer.values.filter(({ name, number }) => (numbers.get(name) ?? number) !== number)
  if (moved.length > 0) {
    return [
      fails(
        `The enum ${reader.name} has other numbers for ${namesOf(moved)} in the two schemas, so consumers get wrong values.`,
        'Keep the number of each value.',
      ),
    ]
  }
  return [
    ...renamedValues(pair, numbers),
    ...unknownValues(pair, isReaderNew),
    ...(isReaderNew ? reusedNumbers(pair) : []),
  ]
}

const namesOf = (values: DescEnum['values']): string => listText(values.map(({ name }) => name))

function renamedValues(
  { reader, writer }: EnumPair,
  known: ReadonlyMap<string, number>,
): Finding[] {
  const changes: string[] = []
  // Several names can have one number.
  for (const [number, values] of Map.groupBy(writer.values, (each) => each.number)) {
    const read = reader.value[number]
    if (read === undefined || values.some(({ name }) => known.has(name))) continue
    changes.push(`${values[0]!.name} (${number}) as ${read.name}`)
  }
  if (changes.length === 0) return []
  return [
    warns(
      `Consumers of the enum ${reader.name} read ${listText(changes)}.`,
      'That is safe if only the name is new. For a new meaning, use a new number.',
    ),
  ]
}

function unknownValues(pair: EnumPair, isReaderNew: boolean): Finding[] {
  const { reader, writer, subject } = pair
  const unknown = writer.values.filter(({ number }) => reader.value[number] === undefined)
  if (unknown.length === 0) return []
  const [ages, names] = [agesOf(isReaderNew), namesOf(unknown)]
  const cause = `${subject} can be ${names} in ${ages.writer} records, which the ${ages.reader} enum lacks.`
  const remedy = isReaderNew
    ? `Keep ${names}.`
    : `Update all consumers before any producer writes ${names}.`
  if (reader.open) return [warns(`${cause} Consumers get only its number.`, remedy)]
  if (pair.isRequired) return [fails(`${cause} The field is required, so consumers fail.`, remedy)]
  return [warns(`${cause} Consumers find the field unset.`, remedy)]
}

function reusedNumbers({ reader, writer }: EnumPair): Finding[] {
  const reused = reader.values.filter(({ number }) =>
    writer.proto.reservedRange.some(({ start, end }) => number >= start && number <= end),
  )
  if (reused.length === 0) return []
  return [
    warns(
      `The old enum ${writer.name} reserves the number of ${namesOf(reused)}, so still earlier records can use it for another value.`,
      'Keep it reserved, and use a new number.',
    ),
  ]
}
