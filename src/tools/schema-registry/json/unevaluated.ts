import type { Json } from '../../../util/json.ts'
import type { Schema } from './schema.ts'

/** Keywords that apply subschemas to the same instance conditionally. */
export const CONDITIONAL = ['anyOf', 'oneOf', 'if', 'then', 'else', 'dependentSchemas']

function conditionalParts(schema: Schema): readonly Schema[] {
  return CONDITIONAL.flatMap((keyword) => [
    ...schema.list(keyword),
    ...(schema.part(keyword) ? [schema.part(keyword)!] : []),
    ...(keyword === 'dependentSchemas' ? schema.table(keyword).values() : []),
  ])
}

/** Returns a schema and the subschemas that apply to the same instance. */
function inPlaceSchemas(schema: Schema, isCertain: boolean): readonly Schema[] {
  const found = new Set<Schema>([schema])
  for (const part of found) {
    const parts = [...part.references, ...part.list('allOf')]
    for (const next of isCertain ? parts : [...parts, ...conditionalParts(part)]) found.add(next)
  }
  return [...found]
}

/**
 * Rewrites `unevaluatedProperties` as `additionalProperties`, which sees only sibling properties and
 * not those in `allOf` or behind a `$ref`.
 *
 * @param isSure true to count only properties that are always evaluated, false for all that may be
 */
export function unevaluatedProperties(schema: Schema, isCertain: boolean): Schema | undefined {
  const rest = schema.part('unevaluatedProperties')
  if (!rest) return undefined
  const places = inPlaceSchemas(schema, isCertain)
  const hasAll = places.some(
    (part) =>
      part.get('additionalProperties') !== undefined ||
      (part !== schema && part.get('unevaluatedProperties') !== undefined),
  )
  if (hasAll) return undefined
  const named = (keyword: string): Json =>
    new Map(places.flatMap((part) => [...part.table(keyword).keys()]).map((name) => [name, true]))
  return schema.derive(`unevaluatedProperties ${isCertain}`, [
    ['properties', named('properties')],
    ['patternProperties', named('patternProperties')],
    ['additionalProperties', rest.json],
  ])
}

/** Returns whether a `contains` may apply. Matching items count as evaluated at any position. */
export const mayContain = (schema: Schema): boolean =>
  inPlaceSchemas(schema, false).some((part) => part.get('contains') !== undefined)

/** Like {@link unevaluatedProperties}, but for items. */
export function unevaluatedItems(schema: Schema, isCertain: boolean): Schema | undefined {
  const rest = schema.part('unevaluatedItems')
  if (!rest) return undefined
  const places = inPlaceSchemas(schema, isCertain)
  const hasAll = places.some(
    (part) => part.otherItems || (part !== schema && part.get('unevaluatedItems') !== undefined),
  )
  if (hasAll || (!isCertain && mayContain(schema))) return undefined
  const length = places.reduce((longest, part) => Math.max(longest, part.firstItems.length), 0)
  return schema.derive(`unevaluatedItems ${isCertain}`, [
    [schema.firstItemsKeyword, Array.from({ length }, () => true)],
    [schema.draft === 2020 ? 'items' : 'additionalItems', rest.json],
  ])
}
