/** The shapes of numbers and strings that several JSON Schemas describe together. */

import { isObject, type Json, JsonNumber } from '../../../../util/json.ts'
import { type Bound, type Side, stricter } from '../../../schema-registry/json/bound.ts'
import type { Decimal } from '../../../schema-registry/json/decimal.ts'
import type { Schema } from '../../../schema-registry/json/schema.ts'
import { ONE, satisfiable } from '../values/numbers.ts'
import { impossible, type LengthRange, type Shape } from '../values/shape.ts'
import { constrainedString } from '../values/strings.ts'

/** Keeps the arithmetic of steps quick. */
const MAX_STEP_EXPONENT = 400

export function numberShape(
  all: readonly Schema[],
  isInteger: boolean,
  examples: readonly Json[],
): Shape {
  const bound = (side: Side): Bound | undefined =>
    all.reduce<Bound | undefined>(
      (found, each) => stricter(side, found, each.bound(side)),
      undefined,
    )
  const steps = all.flatMap((schema) => schema.number('multipleOf') ?? [])
  if (steps.some(({ exponent }) => Math.abs(exponent) > MAX_STEP_EXPONENT)) {
    return impossible(`its multipleOf exceeds the limit of ${MAX_STEP_EXPONENT} for an exponent`)
  }
  if (isInteger) steps.push(ONE)
  const step = steps.length > 0 ? steps.reduce(commonMultiple) : undefined
  return satisfiable({
    kind: 'number',
    min: bound('minimum'),
    max: bound('maximum'),
    step,
    bounds: 'constraint',
    examples: examples.filter((each) => each instanceof JsonNumber),
  })
}

/** Returns the least common multiple. */
function commonMultiple(a: Decimal, b: Decimal): Decimal {
  let exponent = Math.min(a.exponent, b.exponent)
  const [x, y] = [a, b].map((each) => each.digits * 10n ** BigInt(each.exponent - exponent))
  let [divisor, rest] = [x!, y!]
  while (rest !== 0n) [divisor, rest] = [rest, divisor % rest]
  let digits = (x! * y!) / divisor
  for (; digits % 10n === 0n; digits /= 10n) exponent++
  return { digits, exponent }
}

export function stringShape(all: readonly Schema[], values: readonly Json[]): Shape {
  const length = countRange(all, 'Length')
  const isBase64 = textsOf(all, 'contentEncoding').includes('base64')
  const isJson = textsOf(all, 'contentMediaType').some((type) => /[/+]json/.test(type))
  const format = textsOf(all, 'format')[0] ?? (isBase64 ? 'byte' : isJson ? 'json' : undefined)
  // These formats describe the values fully, and an example would be old or repeated.
  const isDescribed = ['date-time', 'date', 'uuid'].includes(format!)
  const examples = isDescribed ? [] : values.filter((each) => typeof each === 'string')
  const isLimited = length.min > 0 || length.max < Infinity
  const shapeFor = (pattern?: string): Shape =>
    constrainedString({
      kind: 'string',
      length: isLimited ? length : undefined,
      pattern,
      format,
      examples,
    })
  const patterns = textsOf(all, 'pattern')
  if (patterns.length < 2) return shapeFor(patterns[0])
  return { kind: 'union', branches: patterns.map((pattern) => ({ shape: shapeFor(pattern) })) }
}

/** Returns the values of an annotation. Unlike a constraint, it also counts beside a `$ref` in draft 7. */
export const annotationsOf = (all: readonly Schema[], keyword: string): Json[] =>
  all.flatMap(({ json }) => (isObject(json) && json.get(keyword)) || [])

export const textsOf = (all: readonly Schema[], keyword: string): string[] =>
  all.map((schema) => schema.get(keyword)).filter((value) => typeof value === 'string')

/** Combines a pair of keywords such as `minItems` and `maxItems`. */
export function countRange(all: readonly Schema[], suffix: string): LengthRange {
  const limits = (keyword: string): number[] =>
    all.flatMap((schema) => {
      const limit = schema.get(keyword)
      return limit instanceof JsonNumber ? Number(limit.text) : []
    })
  return { min: Math.max(0, ...limits(`min${suffix}`)), max: Math.min(...limits(`max${suffix}`)) }
}
