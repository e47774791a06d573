import {
  isArray,
  isObject,
  type Json,
  JsonNumber,
  type JsonObject,
  printJson,
} from '../../../util/json.ts'
import { compareDecimals, type Decimal, decimal, isMultipleOf } from './decimal.ts'
import { Pattern } from './pattern.ts'
import type { Schema } from './schema.ts'
import { canonical, typeNames, typeOfValue } from './types.ts'
import { describeViolation, jsonExcerpt, TYPE_RULE, type Violation } from './violation.ts'

/** Limits for one value. Nested alternatives take exponential time, and references can form a loop. */
const MIN_STEPS = 2_000_000
const STEPS_PER_CHARACTER = 1000
const MAX_DEPTH = 1000
/** Limits the memory for the violations of nested alternatives. */
const MAX_EXPLAINED_UNIONS = 10_000

/** A value under validation. */
interface Instance<Value extends Json = Json> {
  readonly value: Value
  readonly path: string
  /** The properties or indexes that a subschema accepted, if an `unevaluated` keyword needs them. */
  readonly evaluated: Set<string | number> | undefined
}

/**
 * Validates data against a JSON Schema. Unlike ajv, it compares numbers exactly and generates no code
 * from the schema. `format` is only an annotation, as the specification says.
 */
export class Validator {
  readonly #patterns = new Map<string, Pattern>()
  readonly #enumRules = new Map<JsonObject, string>()
  #steps = 0
  #maxSteps = MIN_STEPS
  #depth = 0
  #failedUnions = 0
  private readonly root: Schema

  constructor(root: Schema) {
    this.root = root
  }

  /**
   * @param length the length of the value's text
   * @throws Error with the path and the violated rule
   */
  validate(value: Json, length = 0): void {
    this.#maxSteps = MIN_STEPS + STEPS_PER_CHARACTER * length
    this.#steps = 0
    this.#depth = 0
    this.#failedUnions = 0
    const found = this.#child(this.root, value, '')
    if (found !== undefined) throw new Error(describeViolation(found))
  }

  #child(schema: Schema, value: Json, path: string): Violation | undefined {
    return this.#apply(schema, { value, path, evaluated: undefined })
  }

  /** Applies a schema. If the value matches, adds its evaluated members to `outer`. */
  #apply(schema: Schema, outer: Instance): Violation | undefined {
    if (++this.#steps > this.#maxSteps)
      throw new Error(`validation takes more than ${this.#maxSteps} steps`)
    if (++this.#depth > MAX_DEPTH) {
      throw new Error(`validation nests more than ${MAX_DEPTH} schemas deep`)
    }
    const { value, path } = outer
    const isTracked = outer.evaluated !== undefined || hasUnevaluated(schema)
    const evaluated = isTracked ? new Set<string | number>() : undefined
    const rule = this.#ownRule(schema, value)
    const found =
      (rule === undefined ? undefined : { value, path, rule }) ??
      (schema.isCombined ? this.#combined(schema, { value, path, evaluated }) : undefined) ??
      (isObject(value) ? this.#properties(schema, { value, path, evaluated }) : undefined) ??
      (isArray(value) ? this.#items(schema, { value, path, evaluated }) : undefined)
    if (found === undefined) for (const member of evaluated ?? []) outer.evaluated?.add(member)
    this.#depth--
    return found
  }

  /** Returns the first violated keyword that has no subschema. */
  #ownRule(schema: Schema, value: Json): string | undefined {
    if (schema.isNever) return 'is not allowed'
    const { types, values } = schema
    if ((types & typeOfValue(value)) === 0) return `${TYPE_RULE} ${typeNames(types)}`
    if (values !== undefined && !values.has(canonical(value))) {
      return this.#enumRule(values)
    }
    if (value instanceof JsonNumber) return numberRule(schema, value)
    if (isArray(value)) return arrayRule(schema, value)
    if (isObject(value)) return objectRule(schema, value)
    if (typeof value !== 'string') return undefined
    const pattern = schema.get('pattern')
    if (typeof pattern === 'string' && !this.#matches(pattern, value)) {
      return `must match the pattern ${pattern}`
    }
    return countRule(schema, 'Length', codePointCount(value), 'characters')
  }

  #combined(schema: Schema, instance: Instance): Violation | undefined {
    const { value, path } = instance
    const accepts = (part: Schema): boolean => this.#apply(part, instance) === undefined
    const condition = schema.draft >= 7 ? schema.part('if') : undefined
    const branch = condition && schema.part(accepts(condition) ? 'then' : 'else')
    const required = [...schema.references, ...schema.list('allOf'), ...(branch ? [branch] : [])]
    if (isObject(value)) required.push(...dependentSchemas(schema, value))
    for (const part of required) {
      const found = this.#apply(part, instance)
      if (found !== undefined) return found
    }
    for (const keyword of ['anyOf', 'oneOf']) {
      const found = this.#alternatives(keyword, schema.list(keyword), instance)
      if (found !== undefined) return found
    }
    const negated = schema.part('not')
    if (negated === undefined || this.#child(negated, value, path)) return undefined
    return { value, path, rule: 'must not match the schema in "not"' }
  }

  #alternatives(
    keyword: string,
    schemas: readonly Schema[],
    instance: Instance,
  ): Violation | undefined {
    if (schemas.length === 0) return undefined
    const violations: Violation[] = []
    const failedBefore = this.#failedUnions
    for (const schema of schemas) {
      const found = this.#apply(schema, instance)
      if (found !== undefined) violations.push(found)
    }
    const count = schemas.length - violations.length
    if (count > 0) this.#failedUnions = failedBefore
    if (count === 1 || (count > 1 && keyword === 'anyOf')) return undefined
    const { value, path } = instance
    const rule = `matches ${count || 'none'} of the schemas in ${keyword}`
    if (count > 0 || ++this.#failedUnions > MAX_EXPLAINED_UNIONS) return { value, path, rule }
    return { value, path, rule, branches: { schemas, violations } }
  }

  #properties(schema: Schema, instance: Instance<JsonObject>): Violation | undefined {
    const { value, path, evaluated } = instance
    const names = schema.part('propertyNames')
    for (const [name, item] of value) {
      for (const part of this.#propertySchemas(schema, name, evaluated?.has(name) === true)) {
        if (part.isNever) return { value, path, rule: `must not have the property ${name}` }
        const found = this.#child(part, item, `${path}/${name}`)
        if (found !== undefined) return found
        evaluated?.add(name)
      }
      const found = names && this.#child(names, name, `${path}/${name}`)
      if (found !== undefined) return found
    }
    return undefined
  }

  /** Returns the subschemas that apply to a property's value. */
  #propertySchemas(schema: Schema, name: string, isEvaluated: boolean): Schema[] {
    const named = schema.table('properties').get(name)
    const parts = named === undefined ? [] : [named]
    for (const [pattern, part] of schema.table('patternProperties')) {
      if (this.#matches(pattern, name)) parts.push(part)
    }
    if (parts.length > 0) return parts
    const additional = schema.part('additionalProperties')
    if (additional !== undefined) return [additional]
    if (isEvaluated || schema.draft < 2019) return []
    const unevaluated = schema.part('unevaluatedProperties')
    return unevaluated === undefined ? [] : [unevaluated]
  }

  #items(schema: Schema, instance: Instance<readonly Json[]>): Violation | undefined {
    const { value, path, evaluated } = instance
    const contains = schema.draft >= 6 ? schema.part('contains') : undefined
    if (contains !== undefined) {
      const matching = [...value.keys()].filter((i) => !this.#child(contains, value[i]!, path))
      const rule = countRule(schema, 'Contains', matching.length, 'items that match "contains"', 1)
      if (rule !== undefined) return { value, path, rule }
      if (schema.draft === 2020) for (const i of matching) evaluated?.add(i)
    }
    const { firstItems, otherItems } = schema
    const unevaluated = schema.draft >= 2019 ? schema.part('unevaluatedItems') : undefined
    for (const [i, item] of value.entries()) {
      const part = firstItems[i] ?? otherItems ?? (evaluated?.has(i) ? undefined : unevaluated)
      if (part === undefined) continue
      const found = this.#child(part, item, `${path}/${i}`)
      if (found !== undefined) return found
      evaluated?.add(i)
    }
    return undefined
  }

  /** Caches the text, because valid data also violates the enums of alternatives. */
  #enumRule(values: JsonObject): string {
    const rule =
      this.#enumRules.get(values) ?? `must be one of ${jsonExcerpt([...values.values()])}`
    this.#enumRules.set(values, rule)
    return rule
  }

  #matches(source: string, text: string): boolean {
    const pattern = this.#patterns.get(source) ?? new Pattern(source)
    this.#patterns.set(source, pattern)
    return pattern.test(text)
  }
}

const hasUnevaluated = (schema: Schema): boolean =>
  (schema.get('unevaluatedProperties') ?? schema.get('unevaluatedItems')) !== undefined

function dependentSchemas(schema: Schema, object: JsonObject): Schema[] {
  const all = [...schema.table('dependencies'), ...schema.table('dependentSchemas')]
  return all.filter(([name]) => object.has(name)).map(([, part]) => part)
}

function codePointCount(text: string): number {
  let count = 0
  for (let at = 0; at < text.length; at += text.codePointAt(at)! > 0xffff ? 2 : 1) count++
  return count
}

function numberRule(schema: Schema, { text }: JsonNumber): string | undefined {
  let number: Decimal | undefined
  for (const side of ['minimum', 'maximum'] as const) {
    const bound = schema.bound(side)
    if (bound === undefined) continue
    number ??= decimal(text)
    const order = compareDecimals(number, bound.value) * (side === 'minimum' ? 1 : -1)
    if (order > 0 || (order === 0 && !bound.isExclusive)) continue
    const exclusive = schema.get(side === 'minimum' ? 'exclusiveMinimum' : 'exclusiveMaximum')
    const limit = bound.isExclusive && exclusive !== true ? exclusive : schema.get(side)
    return `violates the ${bound.isExclusive ? 'exclusive ' : ''}${side} of ${printJson(limit!)}`
  }
  const factor = schema.number('multipleOf')
  if (factor === undefined || isMultipleOf(number ?? decimal(text), factor)) return undefined
  return `must be a multiple of ${printJson(schema.get('multipleOf')!)}`
}

function arrayRule(schema: Schema, items: readonly Json[]): string | undefined {
  if (schema.get('uniqueItems') === true && new Set(items.map(canonical)).size < items.length) {
    return 'must not have duplicate items'
  }
  return countRule(schema, 'Items', items.length, 'items')
}

function objectRule(schema: Schema, object: JsonObject): string | undefined {
  const isMissing = (name: string): boolean => !object.has(name)
  let missing = schema.names('required').find(isMissing)
  for (const keyword of ['dependencies', 'dependentRequired']) {
    for (const [name, names] of schema.nameTable(keyword)) {
      if (object.has(name)) missing ??= names.find(isMissing)
    }
  }
  if (missing !== undefined) return `must have the property ${missing}`
  return countRule(schema, 'Properties', object.size, 'properties')
}

/** Checks a pair of keywords such as `minItems` and `maxItems`. */
function countRule(
  schema: Schema,
  suffix: string,
  count: number,
  unit: string,
  defaultMin = 0,
): string | undefined {
  const [min = defaultMin, max = Infinity] = ['min', 'max'].map((side) => {
    const limit = schema.get(side + suffix)
    return limit instanceof JsonNumber ? Number(limit.text) : undefined
  })
  if (count < min) return `must have at least ${min} ${unit}`
  return count > max ? `must have at most ${max} ${unit}` : undefined
}
