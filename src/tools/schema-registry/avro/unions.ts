/** The rules that select a union branch for a JSON value. */
import { isObject, type Json, JsonNumber, type JsonObject } from '../../../util/json.ts'
import { fits } from '../decoding/numbers.ts'
import { isNumeric } from './decimals.ts'
import { isUuid, logicalTypeOf } from './logical-values.ts'
import { isNamed, type Schema, type UnionSchema } from './schema.ts'

/** How a branch reads a value, in order of preference. */
const Rank = { NULL: 0, UNCHANGED: 1, BYTES: 2, CONVERTED: 3, DOUBLE: 4, LAST: 5 } as const

export const typeName = (schema: Schema): string =>
  isNamed(schema) ? schema.name.full : schema.type

/** Returns the branch that a value such as `{ "string": "x" }` names, and its content. */
export function namedBranch({ branches }: UnionSchema, value: Json): [Schema, Json] | undefined {
  if (!isObject(value) || value.size !== 1) return undefined
  const branch = branches.find((each) => value.has(typeName(each)))
  return branch && [branch, value.get(typeName(branch))!]
}

/** Tests whether a branch accepts the keys of an object, regardless of their values. */
export function acceptsKeys(branch: Schema, value: JsonObject): boolean {
  if (logicalTypeOf(branch) === 'decimal') return value.size === 1 && value.has('hex')
  if (branch.type !== 'record') return branch.type === 'map'
  let known = 0
  for (const field of branch.fields) {
    if (value.has(field.name)) known++
    else if (field.default === undefined) return false
  }
  return known === value.size
}

/** Returns the branches to try for a value that names none, in order of preference. */
export function candidates({ branches }: UnionSchema, value: Json): readonly Schema[] {
  const matching = isObject(value) ? branches.filter((each) => acceptsKeys(each, value)) : []
  const hasString = branches.some(({ type }) => type === 'string')
  const rank = (branch: Schema): number => {
    if (branch.type === 'null') return Rank.NULL
    if (typeof value === 'string') return textRank(branch, value, hasString)
    if (logicalTypeOf(branch) === 'decimal') return Rank.CONVERTED
    return value instanceof JsonNumber ? numberRank(branch, value) : Rank.UNCHANGED
  }
  return (matching.length > 0 ? matching : branches).toSorted((a, b) => rank(a) - rank(b))
}

function textRank(branch: Schema, text: string, hasString: boolean): number {
  const logical = logicalTypeOf(branch)
  if (branch.type === 'string') return logical && !isUuid(text) ? Rank.LAST : Rank.UNCHANGED
  if (logical === 'decimal' && isNumeric(text)) return Rank.UNCHANGED
  if (logical !== undefined && logical !== 'decimal') return Rank.CONVERTED
  const isBinary = branch.type === 'bytes' || branch.type === 'fixed'
  return isBinary && hasString ? Rank.BYTES : Rank.UNCHANGED
}

function numberRank({ type }: Schema, { text }: JsonNumber): number {
  if ((type !== 'float' && type !== 'double') || fits(text, type)) return Rank.UNCHANGED
  return type === 'double' ? Rank.DOUBLE : Rank.LAST
}
