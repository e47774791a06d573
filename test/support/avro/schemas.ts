import { type Random, seededRandom } from '../../../src/env/random.ts'

export interface Source {
  readonly schema: string
  readonly references: readonly { readonly name: string; readonly schema: string }[]
}

export interface Pair {
  readonly reader: Source
  readonly writer: Source
}

type Json = null | boolean | number | string | Literal | Json[] | { [property: string]: Json }

/** JSON text that JSON.stringify cannot produce, such as 1.0. */
class Literal {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

const PRIMITIVES = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string']
const NAMES = ['A', 'B', 'C', 'Order', 'int', 'record', 'D_1', 'Größe']
const NAMESPACES = ['a', 'a.b', 'shop']
const FIELDS = ['id', 'name', 'next', 'x', 'y', 'total', 'ñ']
const SYMBOLS = ['RED', 'GREEN', 'BLUE', 'a', 'Z', '_']
const LOGICAL = [
  'date',
  'time-millis',
  'timestamp-micros',
  'uuid',
  'decimal',
  'duration',
  'own',
  'map',
]
const NUMBERS = [
  '0',
  '1',
  '-1',
  '-0',
  '2147483648',
  '9223372036854775807',
  '9223372036854775808',
  '1.0',
  '-0.0',
  '1.5',
  '1e3',
  '1E7',
  '1.25e-5',
  '0.001',
  '1e400',
  '12345678.5',
  '100',
]
const BROKEN_NAMES = ['', '1a', 'a-b', 'a..b', '.c', 'a.1.b', 'a b', '😀', 'a.']

/** Generates schema pairs from a seed. Most pairs differ in one place. */
export function generatePairs(seed: number, count: number): Pair[] {
  const generator = new SchemaGenerator(seededRandom(seed))
  return Array.from({ length: count }, () => generator.pair())
}

class SchemaGenerator {
  readonly #random: Random
  /** The names of the types defined so far. */
  #defined: string[] = []

  constructor(random: Random) {
    this.#random = random
  }

  pair(): Pair {
    this.#defined = []
    const references = Array.from({ length: this.#chance(0.2) ? 1 + this.#randomInt(2) : 0 }, () =>
      this.#named(2),
    )
    const reader = this.#chance(0.6) ? this.#named(4) : this.#schema(4)
    if (this.#chance(0.3)) this.#defined = []
    const writer = this.#chance(0.75) ? this.#mutate(reader) : this.#schema(4)
    const others = this.#chance(0.2) ? references.map((each) => this.#mutate(each)) : references
    return { reader: this.#source(reader, references), writer: this.#source(writer, others) }
  }

  #source(schema: Json, references: readonly Json[]): Source {
    return {
      schema: serialize(schema),
      references: references.map((each, index) => ({ name: `${index}`, schema: serialize(each) })),
    }
  }

  #randomInt(bound: number): number {
    return this.#random.int(bound)
  }

  #chance(probability: number): boolean {
    return this.#random.fraction() < probability
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#randomInt(items.length)]!
  }

  #schema(depth: number): Json {
    const kind = depth === 0 ? 0 : this.#random.fraction()
    if (kind < 0.3) return this.#primitive()
    if (kind < 0.4) return this.#defined.length > 0 ? this.#pick(this.#defined) : 'string'
    if (kind < 0.75) return this.#named(depth)
    if (kind < 0.8) return this.#withAttributes({ type: 'array', items: this.#schema(depth - 1) })
    if (kind < 0.85) return this.#withAttributes({ type: 'map', values: this.#schema(depth - 1) })
    return this.#union(depth)
  }

  #primitive(): Json {
    const type = this.#pick(PRIMITIVES)
    if (this.#chance(0.7)) return type
    const logicalType = this.#pick(LOGICAL)
    if (this.#chance(0.5)) return this.#withAttributes({ type })
    return { type, logicalType, precision: this.#randomInt(12), scale: this.#randomInt(6) }
  }

  #union(depth: number): Json {
    const branches = Array.from({ length: this.#randomInt(4) }, () => this.#schema(depth - 1))
    return this.#chance(0.5)
      ? ['null', ...branches.filter((branch) => branch !== 'null')]
      : branches
  }

  #name(): string {
    if (this.#chance(0.01)) return this.#pick(BROKEN_NAMES)
    const name = this.#pick(NAMES)
    return this.#chance(0.15) ? `${this.#pick(NAMESPACES)}.${name}` : name
  }

  #named(depth: number): Json {
    const name = this.#name()
    const named: Record<string, Json> = { name }
    if (this.#chance(0.3)) named.namespace = this.#pick(['', ...NAMESPACES])
    if (this.#chance(0.2)) named.doc = this.#pick(['', 'what it is', 'a "quoted"\n\u001fline \\ é'])
    if (this.#chance(0.2)) named.aliases = [this.#name(), this.#name()]
    // Register the name before the fields, so that a type can refer to itself.
    this.#defined.push(name, ...(named.namespace ? [`${named.namespace}.${name}`] : []))
    const kind = this.#random.fraction()
    if (kind < 0.2) {
      const symbols = SYMBOLS.filter(() => this.#chance(0.5))
      if (this.#chance(0.3)) named.default = this.#pick(SYMBOLS)
      return this.#withAttributes({ type: 'enum', ...named, symbols })
    }
    if (kind < 0.35) {
      if (this.#chance(0.3))
        Object.assign(named, { logicalType: this.#pick(LOGICAL), precision: 5 })
      return this.#withAttributes({ type: 'fixed', ...named, size: this.#randomInt(17) })
    }
    const names = FIELDS.filter(() => this.#chance(0.4))
    const fields = names.map((field) => this.#field(field, depth - 1))
    const type = this.#chance(0.05) ? 'error' : 'record'
    return this.#withAttributes({ type, ...named, fields })
  }

  #field(name: string, depth: number): Json {
    const type = this.#schema(Math.max(depth, 0))
    const field: Record<string, Json> = { name, type }
    if (this.#chance(0.15)) field.doc = this.#pick(['', 'a field'])
    if (this.#chance(0.4))
      field.default = this.#chance(0.9) ? this.#value(type) : this.#randomJson(2)
    if (this.#chance(0.1)) field.order = this.#pick(['ascending', 'descending', 'IGNORE'])
    if (this.#chance(0.15)) field.aliases = [this.#pick(FIELDS)]
    return this.#withAttributes(field)
  }

  /** Generates a value of a type, without resolving named types. */
  #value(type: Json): Json {
    if (Array.isArray(type)) return type.length > 0 ? this.#value(this.#pick(type)) : null
    if (typeof type === 'string') return this.#value({ type })
    const { type: name, fields, items, values } = type as Record<string, Json>
    if (name === 'null') return null
    if (name === 'boolean') return true
    if (name === 'int' || name === 'long') return this.#randomInt(100)
    if (name === 'float' || name === 'double') {
      return this.#chance(0.2)
        ? this.#pick(['1.5', 'NaN', ' 2 ', '-Infinity', '1e2f'])
        : this.#number()
    }
    if (name === 'array') return this.#chance(0.5) ? [] : [this.#value(items!)]
    if (name === 'map') return this.#chance(0.5) ? {} : { k: this.#value(values!) }
    if (!Array.isArray(fields))
      return this.#chance(0.8) ? this.#pick(['', 'RED', 'é', 'Ā\u0001']) : {}
    const given = (fields as { name: string; type: Json; default?: Json }[]).filter(
      (field) => field.default === undefined || this.#chance(0.5),
    )
    return Object.fromEntries(given.map((field) => [field.name, this.#value(field.type)]))
  }

  #number(): Json {
    return new Literal(this.#pick(NUMBERS))
  }

  #randomJson(depth: number): Json {
    const kind = this.#randomInt(depth === 0 ? 4 : 6)
    if (kind === 0) return null
    if (kind === 1) return this.#chance(0.5)
    if (kind === 2) return this.#number()
    if (kind === 3) return this.#pick(['', 'text', '\u0000/\\"', '😀'])
    const items = Array.from({ length: this.#randomInt(3) }, () => this.#randomJson(depth - 1))
    if (kind === 4) return items
    return Object.fromEntries(
      items.map((item, index) => [this.#pick(['b', 'a', '1']) + index, item]),
    )
  }

  #withAttributes(schema: Record<string, Json>): Json {
    if (this.#chance(0.85)) return schema
    const name = this.#pick([
      'b',
      'a',
      '2',
      'connect.name',
      'default',
      'items',
      'order',
      'logicalType',
    ])
    return { ...schema, [name]: schema[name] ?? this.#randomJson(2) }
  }

  /** Returns a copy with one random change. */
  #mutate(schema: Json): Json {
    const copy = copyOf(schema)
    const locations = [...locationsIn(copy)]
    if (locations.length === 0) return this.#schema(2)
    const [parent, key] = this.#pick(locations)
    const kind = this.#random.fraction()
    if (kind < 0.25) delete parent[key]
    else if (key === 'name') parent[key] = this.#pick([...NAMES, ...FIELDS])
    else if (SYMBOLS.includes(parent[key] as string))
      parent[key] = this.#pick([...SYMBOLS, 'NEW', '1'])
    else if (key === 'symbols') parent[key] = SYMBOLS.filter(() => this.#chance(0.5))
    else if (key === 'size') parent[key] = this.#randomInt(17)
    else if (key === 'default') parent[key] = this.#randomJson(1)
    else if (kind < 0.7 || typeof parent[key] !== 'object') parent[key] = this.#schema(2)
    else parent[key] = this.#randomJson(2)
    return Array.isArray(parent) ? withoutHoles(copy) : copy
  }
}

function copyOf(json: Json): Json {
  if (Array.isArray(json)) return json.map(copyOf)
  if (json === null || typeof json !== 'object' || json instanceof Literal) return json
  return Object.fromEntries(Object.entries(json).map(([name, value]) => [name, copyOf(value)]))
}

const withoutHoles = (json: Json): Json => {
  if (Array.isArray(json)) return json.filter(() => true).map(withoutHoles)
  if (json === null || typeof json !== 'object' || json instanceof Literal) return json
  return Object.fromEntries(
    Object.entries(json).map(([name, value]) => [name, withoutHoles(value)]),
  )
}

type Parent = { [property: string]: Json }

function* locationsIn(json: Json): Generator<[Parent, string]> {
  if (json === null || typeof json !== 'object' || json instanceof Literal) return
  for (const [key, value] of Object.entries(json)) {
    yield [json as Parent, key]
    yield* locationsIn(value)
  }
}

function serialize(json: Json): string {
  if (json instanceof Literal) return json.text
  if (Array.isArray(json)) return `[${json.map(serialize).join(', ')}]`
  if (json === null || typeof json !== 'object') return JSON.stringify(json)
  const properties = Object.entries(json).map(
    ([name, value]) => `${JSON.stringify(name)}: ${serialize(value)}`,
  )
  return `{${properties.join(', ')}}`
}
