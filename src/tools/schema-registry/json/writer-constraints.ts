import type { Json, JsonNumber } from '../../../util/json.ts'
import { type Bound, type Side, stricter } from './bound.ts'
import { type Decimal, decimal } from './decimal.ts'
import { Schema, type Scope } from './schema.ts'
import { ANY, NUMBER, STRING, typeOfValue } from './types.ts'
import { unevaluatedItems, unevaluatedProperties } from './unevaluated.ts'

/** Follows a chain of schemas that consist only of a `$ref`. */
export function targetOf(start: Schema): Schema {
  let schema = start
  while (schema.isReference) schema = schema.references[0]!
  return schema
}

/** Returns all schemas that apply with the given ones, through references and `allOf`. */
export function flatten(schemas: readonly Schema[]): readonly Schema[] {
  const found = new Set<Schema>()
  const waiting = [...schemas].reverse()
  while (waiting.length > 0) {
    const schema = targetOf(waiting.pop()!)
    if (schema.isEmpty || found.has(schema)) continue
    found.add(schema)
    for (const more of [schema.references, schema.list('allOf')]) {
      for (const one of more) waiting.push(one)
    }
    for (const rest of [unevaluatedProperties(schema, false), unevaluatedItems(schema, false)]) {
      if (rest) waiting.push(rest)
    }
  }
  return [...found]
}

const ownTypes = (schema: Schema): number => {
  let types = schema.types
  if (schema.values) types &= [...schema.values.values()].reduce<number>(orType, 0)
  return types
}
const orType = (types: number, value: Json): number => types | typeOfValue(value)

export const UNIONS = ['anyOf', 'oneOf'] as const

/** Returns a superset of the types that valid data can have. */
export function allowedTypes(parts: readonly Schema[]): number {
  return parts.reduce((types, part) => types & ownTypes(part), ANY)
}

const MAX_ALTERNATIVES = 100

const emptyScope: Scope = {
  schemaOf: (json, parent) => new Schema(json, parent, emptyScope),
  resolve: (reference) => {
    throw new SyntaxError(`cannot resolve ${reference}`)
  },
}
const NO_NAMES: ReadonlyMap<string, Json> = new Map()
const resource = {
  uri: '',
  draft: 7,
  root: true,
  anchors: NO_NAMES,
  dynamicAnchors: NO_NAMES,
} as const

const schemaOf = (keyword: string, value: Json): Schema =>
  new Schema(new Map([[keyword, value]]), resource, emptyScope)

const ONE_TYPE = ['null', 'boolean', 'string', 'number', 'array', 'object'].map((type) =>
  schemaOf('type', type),
)

/** The constraints on data that is valid under several writer schemas. */
export class WriterConstraints {
  readonly parts: readonly Schema[]
  readonly types: number
  readonly taken: readonly object[]

  /** @param taken the unions that already have a branch among `schemas` */
  constructor(schemas: readonly Schema[], taken: readonly object[] = []) {
    this.taken = taken
    this.parts = flatten(schemas)
    let types = allowedTypes(this.parts)
    for (const part of this.parts) {
      for (const kind of UNIONS) {
        if (part.list(kind).length === 0) continue
        types &= part.unionTypes(kind, (branch) => allowedTypes(flatten([branch])))
      }
    }
    this.types = types
  }

  #values: readonly Json[] | undefined | null = null

  /** All possible values, if `enum` or `const` lists them. */
  get values(): readonly Json[] | undefined {
    if (this.#values === null) this.#values = this.#findValues()
    return this.#values
  }

  #findValues(): readonly Json[] | undefined {
    const [first, ...others] = this.parts.flatMap((part) => [
      ...(part.values ? [part.values] : []),
      ...UNIONS.flatMap((kind) => part.unionValues(kind) ?? []),
    ])
    if (!first) return undefined
    return [...first]
      .filter(([key]) => others.every((other) => other.has(key)))
      .map(([, value]) => value)
      .filter((value) => (typeOfValue(value) & this.types) !== 0)
  }

  /**
   * Splits the data into cases by type or by value. The data matches at least one of them.
   *
   * @returns undefined if it cannot be split
   */
  get alternatives(): readonly Schema[] | undefined {
    const { values } = this
    if (values) {
      const isFew = values.length > 1 && values.length <= MAX_ALTERNATIVES
      return isFew ? values.map((value) => schemaOf('const', value)) : undefined
    }
    const types = ONE_TYPE.filter(({ types }) => (types & this.types) !== 0)
    return types.length > 1 ? types : undefined
  }

  get numbers(): readonly Decimal[] | undefined {
    return this.values
      ?.filter((value) => (typeOfValue(value) & NUMBER) !== 0)
      .map((value) => decimal((value as JsonNumber).text))
  }

  get strings(): readonly string[] | undefined {
    return this.values?.filter((value) => typeOfValue(value) === STRING) as string[] | undefined
  }

  /** The constraints on property names. */
  get names(): readonly Schema[] {
    const closed = this.parts.filter(
      (part) => part.part('additionalProperties')?.isNever && part.patterns.length === 0,
    )
    return [
      ONE_TYPE.find(({ types }) => types === STRING)!,
      ...this.parts.flatMap((part) => part.part('propertyNames') ?? []),
      ...closed.map((part) => schemaOf('enum', [...part.table('properties').keys()])),
    ]
  }

  bound(side: Side): Bound | undefined {
    let bound: Bound | undefined
    for (const part of this.parts) bound = stricter(side, bound, part.bound(side))
    return bound
  }

  /** Returns the strictest value of a keyword such as `maxLength`. */
  limit(keyword: string, side: Side): Decimal | undefined {
    let strictest: Bound | undefined
    for (const part of this.parts) {
      const value = part.number(keyword)
      strictest = stricter(side, strictest, value && { value, isExclusive: false })
    }
    return strictest?.value
  }
}
