import type { Comparison } from './comparison.ts'
import { checkDependencies } from './dependencies.ts'
import {
  escapeName,
  NONE,
  type Problem,
  type ProblemType,
  problem,
  under,
} from './incompatibility.ts'
import { checkLimits, PROPERTY_COUNTS } from './scalars.ts'
import type { Schema } from './schema.ts'
import { OBJECT } from './types.ts'
import type { WriterConstraints } from './writer-constraints.ts'

export function checkObjects(
  reader: Schema,
  written: WriterConstraints,
  comparison: Comparison,
): readonly Problem[] {
  if ((written.types & OBJECT) === 0) return NONE
  return [
    ...checkLimits(PROPERTY_COUNTS, reader, written),
    ...checkProperties(reader, written, comparison),
    ...checkRemoved(reader, written, comparison),
    ...checkPatternProperties(reader, written, comparison),
    ...checkAdditional(reader, written, comparison),
    ...checkRequired(reader, written, comparison),
    ...checkNames(reader, written, comparison),
    ...checkDependencies(reader, written, comparison),
  ]
}

/**
 * Returns the subschemas that apply to a property.
 *
 * @param isKnown true for only those that certainly apply, false for all that may apply
 */
function schemasOf(
  schema: Schema,
  name: string,
  comparison: Comparison,
  isKnown: boolean,
): readonly Schema[] {
  const named = schema.table('properties').get(name)
  const schemas = named ? [named] : []
  let isAdditional = !named
  for (const [pattern, patternSchema] of schema.patterns) {
    comparison.spend(pattern.effort(name))
    const matches = pattern.matches(name)
    if (matches || (matches === undefined && !isKnown)) schemas.push(patternSchema)
    if (matches || (matches === undefined && isKnown)) isAdditional = false
  }
  const additional = schema.part('additionalProperties')
  return isAdditional && additional ? [...schemas, additional] : schemas
}

/** Returns the writer subschemas that certainly apply to a property. */
const writtenSchemas = (written: WriterConstraints, name: string, comparison: Comparison) =>
  written.parts
    .flatMap((part) => schemasOf(part, name, comparison, true))
    .filter((schema) => !schema.isEmpty)

const hasProperty = (written: WriterConstraints, name: string): boolean =>
  written.parts.some((part) => part.table('properties').has(name))

/** Checks the properties that the reader declares. */
function checkProperties(
  reader: Schema,
  written: WriterConstraints,
  comparison: Comparison,
): readonly Problem[] {
  return [...reader.table('properties')].flatMap(([name, schema]) => {
    const schemas = writtenSchemas(written, name, comparison)
    const found = comparison.compare(schema, schemas)
    if (found.length === 0) return NONE
    const path = `/properties/${escapeName(name)}`
    if (hasProperty(written, name)) return under(path, found)
    return problem(addedProblem(schemas), path)
  })
}

const addedProblem = (schemas: readonly Schema[]): ProblemType =>
  schemas.length === 0
    ? 'PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL'
    : 'PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL'

/** Checks the writer's properties against the reader's pattern and additional properties. */
function checkRemoved(
  reader: Schema,
  written: WriterConstraints,
  comparison: Comparison,
): readonly Problem[] {
  if (reader.patterns.length === 0 && !reader.part('additionalProperties')) return NONE
  const names = new Set(written.parts.flatMap((part) => [...part.table('properties').keys()]))
  const own = reader.table('properties')
  return [...names].flatMap((name) => {
    const schemas = writtenSchemas(written, name, comparison)
    const failing = schemasOf(reader, name, comparison, false)
      .filter((schema) => schema !== own.get(name))
      .find((schema) => comparison.compare(schema, schemas).length > 0)
    if (!failing) return NONE
    return problem(
      failing.isNever
        ? 'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL'
        : 'PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL',
      `/properties/${escapeName(name)}`,
    )
  })
}

/** The writer's constraints on undeclared properties. */
interface Others {
  /** All of these apply. */
  readonly schemas: readonly Schema[]
  /** At least one schema of each list applies. */
  readonly choices: readonly (readonly Schema[])[]
}

/**
 * @param pattern a pattern that the properties match, if any
 * @param isLeftOut selects the patterns that they do not match
 */
function othersOf(
  written: WriterConstraints,
  pattern: string | undefined,
  isLeftOut: (pattern: string) => boolean,
): Others {
  const schemas: Schema[] = []
  const choices: (readonly Schema[])[] = []
  for (const part of written.parts) {
    const patterns = part.table('patternProperties')
    const exact = pattern === undefined ? undefined : patterns.get(pattern)
    const additional = part.part('additionalProperties')
    const possible = [...patterns].filter(([text]) => !isLeftOut(text)).map(([, schema]) => schema)
    if (exact) schemas.push(exact)
    else if (additional && possible.length === 0) schemas.push(additional)
    else if (additional) choices.push([...possible, additional])
  }
  return { schemas: schemas.filter((schema) => !schema.isEmpty), choices }
}

function allowsOthers(reader: Schema, others: Others, comparison: Comparison): boolean {
  const { schemas, choices } = others
  if (comparison.compare(reader, schemas).length === 0) return true
  return choices.some((choice) =>
    choice.every((schema) => comparison.compare(reader, [...schemas, schema]).length === 0),
  )
}

function checkPatternProperties(
  reader: Schema,
  written: WriterConstraints,
  comparison: Comparison,
): readonly Problem[] {
  return [...reader.table('patternProperties')].flatMap(([pattern, schema]) => {
    const others = othersOf(written, pattern, () => false)
    if (allowsOthers(schema, others, comparison)) return NONE
    const path = `/patternProperties/${escapeName(pattern)}`
    const isInBoth = written.parts.some((part) => part.table('patternProperties').has(pattern))
    if (isInBoth) return under(path, comparison.compare(schema, others.schemas))
    return problem(addedProblem([...others.schemas, ...others.choices.flat()]), path)
  })
}

function checkAdditional(
  reader: Schema,
  written: WriterConstraints,
  comparison: Comparison,
): readonly Problem[] {
  const additional = reader.part('additionalProperties')
  if (!additional) return NONE
  const own = reader.table('patternProperties')
  const others = othersOf(written, undefined, (pattern) => own.has(pattern))
  if (allowsOthers(additional, others, comparison)) return NONE
  const path = '/additionalProperties'
  if (additional.isNever) return problem('ADDITIONAL_PROPERTIES_REMOVED', path)
  if (others.schemas.length === 0) return problem('ADDITIONAL_PROPERTIES_NARROWED', path)
  return under(path, comparison.compare(additional, others.schemas))
}

function checkRequired(
  reader: Schema,
  written: WriterConstraints,
  comparison: Comparison,
): readonly Problem[] {
  const required = new Set(written.parts.flatMap((part) => part.names('required')))
  const properties = reader.table('properties')
  return reader.names('required').flatMap((name) => {
    if (required.has(name)) return NONE
    // The reader falls back to the default.
    if (!comparison.isExact && properties.get(name)?.get('default') !== undefined) return NONE
    if (hasProperty(written, name))
      return problem('REQUIRED_ATTRIBUTE_ADDED', `/required/${escapeName(name)}`)
    const isOpen = writtenSchemas(written, name, comparison).length === 0
    return problem(
      isOpen ? 'REQUIRED_ATTRIBUTE_ADDED' : 'REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL',
      `/properties/${escapeName(name)}`,
    )
  })
}

/** Checks `propertyNames`. */
function checkNames(
  reader: Schema,
  written: WriterConstraints,
  comparison: Comparison,
): readonly Problem[] {
  const names = reader.part('propertyNames')
  if (!names) return NONE
  return under('/propertyNames', comparison.compare(names, written.names))
}
