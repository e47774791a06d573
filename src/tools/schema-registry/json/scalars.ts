import { isWithin, type Side } from './bound.ts'
import { decimal, isMultipleOf } from './decimal.ts'
import { NONE, type Problem, type ProblemType, problem } from './incompatibility.ts'
import { Pattern } from './pattern.ts'
import type { Schema } from './schema.ts'
import { canonical, NUMBER, STRING } from './types.ts'
import type { WriterConstraints } from './writer-constraints.ts'

export function checkTypes(reader: Schema, written: WriterConstraints): readonly Problem[] {
  const shared = written.types & reader.types
  if (shared === written.types) return NONE
  return problem(shared === 0 ? 'TYPE_CHANGED' : 'TYPE_NARROWED')
}

export function checkValues(reader: Schema, written: WriterConstraints): readonly Problem[] {
  const { values } = reader
  if (!values || written.values?.every((value) => values.has(canonical(value)))) return NONE
  const before = written.values && new Set(written.values.map(canonical))
  const isSubset = !before || [...values.keys()].every((value) => before.has(value))
  const path = reader.get('enum') === undefined ? '/const' : '/enum'
  return problem(isSubset ? 'ENUM_ARRAY_NARROWED' : 'ENUM_ARRAY_CHANGED', path)
}

/** A limiting keyword, with the problem types for adding and tightening it. */
interface Limit {
  readonly keyword: string
  readonly side: Side
  readonly added: ProblemType
  readonly tightened: ProblemType
}

const lower = (keyword: string, added: ProblemType, tightened: ProblemType): Limit => ({
  keyword,
  side: 'minimum',
  added,
  tightened,
})
const upper = (keyword: string, added: ProblemType, tightened: ProblemType): Limit => ({
  ...lower(keyword, added, tightened),
  side: 'maximum',
})

export const LENGTHS = [
  lower('minLength', 'MIN_LENGTH_ADDED', 'MIN_LENGTH_INCREASED'),
  upper('maxLength', 'MAX_LENGTH_ADDED', 'MAX_LENGTH_DECREASED'),
]
export const ITEM_COUNTS = [
  lower('minItems', 'MIN_ITEMS_ADDED', 'MIN_ITEMS_INCREASED'),
  upper('maxItems', 'MAX_ITEMS_ADDED', 'MAX_ITEMS_DECREASED'),
]
export const PROPERTY_COUNTS = [
  lower('minProperties', 'MIN_PROPERTIES_ADDED', 'MIN_PROPERTIES_INCREASED'),
  upper('maxProperties', 'MAX_PROPERTIES_ADDED', 'MAX_PROPERTIES_DECREASED'),
]

/** @param counts the actual counts if they are known, such as the string lengths of an `enum` */
export function checkLimits(
  limits: readonly Limit[],
  reader: Schema,
  written: WriterConstraints,
  counts?: readonly number[],
): readonly Problem[] {
  return limits.flatMap(({ keyword, side, added, tightened }) => {
    const limit = reader.number(keyword)
    if (!limit || (side === 'minimum' && limit.digits === 0n)) return NONE
    const allowed = { value: limit, isExclusive: false }
    const isKept = (count: number) =>
      isWithin(side, { value: decimal(String(count)), isExclusive: false }, allowed)
    if (counts?.every(isKept)) return NONE
    const before = written.limit(keyword, side)
    if (!before) return problem(added, `/${keyword}`)
    if (isWithin(side, { value: before, isExclusive: false }, allowed)) return NONE
    return problem(tightened, `/${keyword}`)
  })
}

export function checkStrings(reader: Schema, written: WriterConstraints): readonly Problem[] {
  if ((written.types & STRING) === 0) return NONE
  const lengths = written.strings?.map((text) => [...text].length)
  return [
    ...checkLimits(LENGTHS, reader, written, lengths),
    ...checkPatterns(reader.get('pattern'), written),
  ]
}

function checkPatterns(pattern: unknown, written: WriterConstraints): readonly Problem[] {
  if (typeof pattern !== 'string') return NONE
  const patterns = written.parts.flatMap((part) => part.get('pattern') ?? [])
  if (patterns.includes(pattern)) return NONE
  const expression = new Pattern(pattern)
  if (written.strings?.every((text) => expression.matches(text))) return NONE
  return problem(patterns.length > 0 ? 'PATTERN_CHANGED' : 'PATTERN_ADDED', '/pattern')
}

export function checkNumbers(reader: Schema, written: WriterConstraints): readonly Problem[] {
  if ((written.types & NUMBER) === 0) return NONE
  return [
    ...checkBound('minimum', reader, written),
    ...checkBound('maximum', reader, written),
    ...checkMultiple(reader, written),
  ]
}

const BOUNDS = {
  minimum: {
    added: ['MINIMUM_ADDED', 'EXCLUSIVE_MINIMUM_ADDED'],
    tightened: ['MINIMUM_INCREASED', 'EXCLUSIVE_MINIMUM_INCREASED'],
    exclusive: 'exclusiveMinimum',
  },
  maximum: {
    added: ['MAXIMUM_ADDED', 'EXCLUSIVE_MAXIMUM_ADDED'],
    tightened: ['MAXIMUM_DECREASED', 'EXCLUSIVE_MAXIMUM_DECREASED'],
    exclusive: 'exclusiveMaximum',
  },
} as const

function checkBound(side: Side, reader: Schema, written: WriterConstraints): readonly Problem[] {
  const bound = reader.bound(side)
  if (!bound) return NONE
  const keeps = written.numbers?.every((value) =>
    isWithin(side, { value, isExclusive: false }, bound),
  )
  const before = written.bound(side)
  if (keeps || (before && isWithin(side, before, bound))) return NONE
  const { added, tightened, exclusive } = BOUNDS[side]
  const types = before ? tightened : added
  return problem(types[bound.isExclusive ? 1 : 0], `/${bound.isExclusive ? exclusive : side}`)
}

function checkMultiple(reader: Schema, written: WriterConstraints): readonly Problem[] {
  const step = reader.number('multipleOf')
  if (!step || written.numbers?.every((value) => isMultipleOf(value, step))) return NONE
  const steps = written.parts.flatMap((part) => part.number('multipleOf') ?? [])
  if (steps.some((before) => isMultipleOf(before, step))) return NONE
  if (steps.length === 0) return problem('MULTIPLE_OF_ADDED', '/multipleOf')
  const isMultiple = steps.every((before) => isMultipleOf(step, before))
  return problem(isMultiple ? 'MULTIPLE_OF_EXPANDED' : 'MULTIPLE_OF_CHANGED', '/multipleOf')
}
