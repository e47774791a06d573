import { isArray, isObject, type Json, JsonNumber, type JsonObject } from '../../../util/json.ts'
import { type Bound, type Side, stricter } from './bound.ts'
import { type Decimal, decimal } from './decimal.ts'
import type { Draft } from './draft.ts'
import { IN_PLACE, REFERENCES } from './keywords.ts'
import { Pattern } from './pattern.ts'
import { canonical, typesOf } from './types.ts'

/** The target of a URI: a document, or a subschema with its own `$id`. */
export interface Resource {
  readonly uri: string
  readonly draft: Draft
  readonly root: Json
  /** Subschemas by `$anchor` and related keywords. */
  readonly anchors: ReadonlyMap<string, Json>
  /** Subschemas by `$dynamicAnchor`. The key '' holds the one with `$recursiveAnchor`. */
  readonly dynamicAnchors: ReadonlyMap<string, Json>
}

/** Resolves schemas. Repeated lookups return the same instance. */
export interface Scope {
  schemaOf(json: Json, parent: Resource): Schema
  /** @throws SyntaxError if the reference cannot be resolved */
  resolve(reference: string, from: Resource, isDynamic: boolean): Schema
}

/** The keywords of one schema, independent of its draft. */
export class Schema {
  readonly #keywords: JsonObject
  readonly #resource: Resource
  readonly #scope: Scope
  #references: readonly Schema[] | undefined
  #isCombined: boolean | undefined
  #cache: Map<string, unknown> | undefined
  readonly json: Json

  constructor(json: Json, resource: Resource, scope: Scope) {
    this.json = json
    this.#resource = resource
    this.#scope = scope
    this.#keywords = keywordsOf(json, resource.draft)
  }

  /** Whether the schema has no keywords and so accepts everything. */
  get isEmpty(): boolean {
    return this.json === true || (isObject(this.json) && this.json.size === 0)
  }

  /** Whether the schema rejects everything. */
  get isNever(): boolean {
    return this.json === false
  }

  get keywords(): Iterable<string> {
    return this.#keywords.keys()
  }

  get draft(): Draft {
    return this.#resource.draft
  }

  get(keyword: string): Json | undefined {
    return this.#keywords.get(keyword)
  }

  /** Returns the value of a numeric keyword, such as `minLength`. */
  number(keyword: string): Decimal | undefined {
    const value = this.#keywords.get(keyword)
    return value instanceof JsonNumber ? this.#once(keyword, () => decimal(value.text)) : undefined
  }

  /** The referenced schemas, which also apply. */
  get references(): readonly Schema[] {
    this.#references ??= REFERENCES.flatMap((keyword) => {
      const reference = this.#keywords.get(keyword)
      if (typeof reference !== 'string') return []
      return [this.#scope.resolve(reference, this.#resource, keyword !== '$ref')]
    })
    return this.#references
  }

  /** Whether other schemas may apply to the same value. */
  get isCombined(): boolean {
    this.#isCombined ??= IN_PLACE.some((keyword) => this.#keywords.has(keyword))
    return this.#isCombined
  }

  /** Whether the schema consists only of a `$ref`. */
  get isReference(): boolean {
    return this.#keywords.size === 1 && this.#keywords.has('$ref')
  }

  /** Returns the subschema of a keyword such as `not`. */
  part(keyword: string): Schema | undefined {
    const json = this.#keywords.get(keyword)
    if (typeof json !== 'boolean' && !isObject(json)) return undefined
    return this.#scope.schemaOf(json, this.#resource)
  }

  /** Memoizes a value by name. */
  #once<T>(name: string, make: () => T): T {
    this.#cache ??= new Map()
    if (!this.#cache.has(name)) this.#cache.set(name, make())
    return this.#cache.get(name) as T
  }

  /** Returns the subschemas of a keyword such as `anyOf`. */
  list(keyword: string): readonly Schema[] {
    const json = this.#keywords.get(keyword)
    if (!isArray(json)) return []
    return this.#once(keyword, () => json.map((item) => this.#scope.schemaOf(item, this.#resource)))
  }

  /** Returns the names of a keyword such as `required`. */
  names(keyword: string): readonly string[] {
    const json = this.#keywords.get(keyword)
    return isArray(json) ? (json as readonly string[]) : []
  }

  /** Returns the name lists of a keyword such as `dependentRequired`. */
  nameTable(keyword: string): ReadonlyMap<string, readonly string[]> {
    const json = this.#keywords.get(keyword)
    if (!isObject(json)) return NO_NAMES
    const lists = [...json].filter(([, names]) => isArray(names))
    return new Map(lists as [string, readonly string[]][])
  }

  /** Returns the named subschemas of a keyword such as `properties`. */
  table(keyword: string): ReadonlyMap<string, Schema> {
    const json = this.#keywords.get(keyword)
    if (!isObject(json)) return NO_SCHEMAS
    return this.#once(keyword, () => {
      const schemas = [...json].filter(([, value]) => !isArray(value))
      return new Map(
        schemas.map(([name, value]) => [name, this.#scope.schemaOf(value, this.#resource)]),
      )
    })
  }

  /** Creates a synthetic schema in the same resource. */
  derive(name: string, keywords: readonly (readonly [string, Json])[]): Schema {
    return this.#once(name, () => new Schema(new Map(keywords), this.#resource, this.#scope))
  }

  /** The types that its own `type` allows. */
  get types(): number {
    return this.isNever ? 0 : typesOf(this.#keywords.get('type'))
  }

  /** The values that `enum` and `const` allow, by canonical text. */
  get values(): ReadonlyMap<string, Json> | undefined {
    const [constant, list] = [this.#keywords.get('const'), this.#keywords.get('enum')]
    const values = isArray(list) ? list : constant === undefined ? undefined : [constant]
    return (
      values &&
      this.#once('values', () => {
        const only = constant === undefined ? undefined : canonical(constant)
        const entries = values.map((value) => [canonical(value), value] as const)
        return new Map(entries.filter(([key]) => only === undefined || key === only))
      })
    )
  }

  /** A lower or upper bound on a number. */
  bound(side: Side): Bound | undefined {
    const exclusiveKeyword = side === 'minimum' ? 'exclusiveMinimum' : 'exclusiveMaximum'
    const value = this.number(side)
    const exclusive = this.number(exclusiveKeyword)
    // In draft 4, the exclusive keyword is a boolean that modifies the inclusive one.
    if (!exclusive) {
      return value && { value, isExclusive: this.#keywords.get(exclusiveKeyword) === true }
    }
    if (!value) return { value: exclusive, isExclusive: true }
    return stricter(side, { value, isExclusive: false }, { value: exclusive, isExclusive: true })
  }

  /** The compiled `patternProperties`. */
  get patterns(): readonly (readonly [Pattern, Schema])[] {
    const table = this.table('patternProperties')
    if (table.size === 0) return NO_PATTERNS
    return this.#once('patterns', () =>
      [...table].map(([text, schema]) => [new Pattern(text), schema] as const),
    )
  }

  /** Returns the values of an `anyOf` or `oneOf`, if every branch lists its values. */
  unionValues(keyword: string): ReadonlyMap<string, Json> | undefined {
    const branches = this.list(keyword)
    if (branches.length === 0) return undefined
    return this.#once(`values of ${keyword}`, () => {
      const values = branches.map((branch) => branch.values)
      if (values.some((found) => !found)) return undefined
      return new Map(values.flatMap((found) => [...found!]))
    })
  }

  /** Returns the union of the types that the branches of an `anyOf` or `oneOf` allow. */
  unionTypes(keyword: string, typesOf: (branch: Schema) => number): number {
    return this.#once(`types of ${keyword}`, () =>
      this.list(keyword).reduce((types, branch) => types | typesOf(branch), 0),
    )
  }

  /** The keyword that holds the tuple item schemas. */
  get firstItemsKeyword(): string {
    return this.#resource.draft === 2020 ? 'prefixItems' : 'items'
  }

  get firstItems(): readonly Schema[] {
    return this.list(this.firstItemsKeyword)
  }

  /** The keyword that holds the schema of the remaining items. */
  get otherItemsKeyword(): string {
    const isTuple = this.#resource.draft !== 2020 && isArray(this.#keywords.get('items'))
    return isTuple ? 'additionalItems' : 'items'
  }

  get otherItems(): Schema | undefined {
    return this.part(this.otherItemsKeyword)
  }
}

const NONE: JsonObject = new Map()
const NO_NAMES: ReadonlyMap<string, readonly string[]> = new Map()
const NO_SCHEMAS: ReadonlyMap<string, Schema> = new Map()
const NO_PATTERNS: readonly (readonly [Pattern, Schema])[] = []

/** Up to draft 7, keywords next to a `$ref` are ignored. */
function keywordsOf(json: Json, draft: Draft): JsonObject {
  if (!isObject(json)) return NONE
  const reference = json.get('$ref')
  return draft <= 7 && typeof reference === 'string' ? new Map([['$ref', reference]]) : json
}
