import { excerpt } from '../../../util/format.ts'
import { isObject, type Json, printJson } from '../../../util/json.ts'
import type { Schema } from './schema.ts'
import { canonical } from './types.ts'

const MAX_SHOWN = 100

export interface Violation {
  readonly value: Json
  readonly path: string
  /** The predicate of a sentence about the value: `must be at least 1`. */
  readonly rule: string
  /** The branches of a `oneOf` or `anyOf` that all failed, and the first violation of each. */
  readonly branches?: {
    readonly schemas: readonly Schema[]
    readonly violations: readonly Violation[]
  }
}

export const TYPE_RULE = 'must have the type'

export const jsonExcerpt = (value: Json): string => excerpt(printJson(value), MAX_SHOWN)

export function describeViolation(violation: Violation): string {
  if (violation.branches === undefined) return sentence(violation)
  return `${sentence(violation)}; in the closest one, ${sentence(closest(violation))}`
}

const sentence = ({ value, rule, path }: Violation): string =>
  `${jsonExcerpt(value)} ${rule} (at ${path || '/'})`

/** Returns the deepest violation, and prefers branches whose type and discriminator fit the value. */
function closest(outer: Violation): Violation {
  if (outer.branches === undefined) return outer
  const { schemas, violations } = outer.branches
  const ranked = violations.map(closest).map((violation, i) => {
    const { path, rule } = violation
    if (path === outer.path && rule.startsWith(TYPE_RULE)) return { violation, rank: -1 }
    const rank = hasOtherDiscriminator(schemas[i]!, outer.value) ? 0 : path.split('/').length
    return { violation, rank }
  })
  return ranked.reduce((best, each) => (each.rank > best.rank ? each : best)).violation
}

/** Tests whether a property differs from the only value that a branch allows for it. */
function hasOtherDiscriminator(branch: Schema, value: Json): boolean {
  if (!isObject(value)) return false
  const properties = [branch, ...branch.references].flatMap((each) => [...each.table('properties')])
  return properties.some(
    ([name, { values }]) =>
      values?.size === 1 && value.has(name) && !values.has(canonical(value.get(name)!)),
  )
}
