import { isArray, isObject, type Json, JsonNumber } from '../../../util/json.ts'
import { JsonIndex } from '../../../util/json-index.ts'
import type { Json as SchemaJson } from './json.ts'
import { logicalTypeOf } from './logical-values.ts'
import { type Field, PRIMITIVES, type Schema } from './schema.ts'

const plans = new WeakMap<Schema, Plan>()

export const planOf = (schema: Schema): Plan =>
  plans.getOrInsertComputed(schema, () => new Plan(schema))

const jsonOf = (name: string): Buffer => Buffer.from(JSON.stringify(name))

export interface FieldPlan {
  readonly name: string
  /** The JSON of the name. */
  readonly key: Buffer
  readonly plan: Plan
  readonly default: JsonIndex | undefined
}

/** The facts about a type that the encoder needs for each value. Those of its parts are found on first use, because types can be recursive. */
export class Plan {
  readonly schema: Schema
  readonly type: Schema['type']
  readonly logicalType: string | undefined
  /** The JSON of an enum's symbols. */
  readonly symbols: readonly Buffer[]
  /** The index of a union's branch `null`, or -1. */
  readonly nullBranch: number
  /** The index of a union's only other branch, or -1. */
  readonly onlyBranch: number
  #parts: readonly Plan[] | undefined
  #fields: readonly FieldPlan[] | undefined

  constructor(schema: Schema) {
    this.schema = schema
    // A constant is compared by identity, unlike a name from the schema's text.
    this.type = PRIMITIVES.find((each) => each === schema.type) ?? schema.type
    this.logicalType = logicalTypeOf(schema)
    this.symbols = schema.type === 'enum' ? schema.symbols.map(jsonOf) : []
    const branches = schema.type === 'union' ? schema.branches : []
    const others = branches.filter(({ type }) => type !== 'null')
    this.nullBranch = branches.findIndex(({ type }) => type === 'null')
    this.onlyBranch = others.length === 1 ? branches.indexOf(others[0]!) : -1
  }

  /** A union's branches, or the type of an array's items or of a map's values. */
  get parts(): readonly Plan[] {
    this.#parts ??= partsOf(this.schema).map(planOf)
    return this.#parts
  }

  get fields(): readonly FieldPlan[] {
    this.#fields ??= this.schema.type === 'record' ? this.schema.fields.map(fieldPlanOf) : []
    return this.#fields
  }
}

function partsOf(schema: Schema): readonly Schema[] {
  if (schema.type === 'array') return [schema.items]
  if (schema.type === 'map') return [schema.values]
  return schema.type === 'union' ? schema.branches : []
}

function fieldPlanOf(field: Field): FieldPlan {
  const value = field.default === undefined ? undefined : defaultValue(field.default)
  return {
    name: field.name,
    key: jsonOf(field.name),
    plan: planOf(field.type),
    default: value === undefined ? undefined : new JsonIndex().loadValue(value),
  }
}

function defaultValue(value: SchemaJson): Json {
  if (typeof value === 'bigint') return new JsonNumber(String(value))
  if (typeof value === 'number') {
    return Number.isFinite(value) ? new JsonNumber(String(value)) : String(value)
  }
  if (isArray(value)) return value.map(defaultValue)
  if (!isObject(value)) return value
  return new Map([...value].map(([name, item]) => [name, defaultValue(item)]))
}
