import type { Random } from './random.ts'

type Table = Record<string, Schema>

/** A schema of draft 2020-12, with the keywords that tests look at. */
export interface Part {
  $defs?: Table
  $ref?: string
  type?: string | string[]
  enum?: unknown[]
  const?: unknown
  default?: unknown
  allOf?: Schema[]
  anyOf?: Schema[]
  oneOf?: Schema[]
  then?: Schema
  else?: Schema
  properties?: Table
  patternProperties?: Table
  additionalProperties?: Schema
  required?: string[]
  items?: Schema
  prefixItems?: Schema[]
  [keyword: string]: unknown
}
export type Schema = boolean | Part

// The sets are small so that random data often matches a random schema.
export const NAMES = ['a', 'b', 'c', 'x1', 'x2']
export const VALUES = [
  null,
  true,
  false,
  0,
  1,
  2,
  3,
  4,
  6,
  0.5,
  1.5,
  -1,
  '',
  'a',
  'ab',
  'abc',
  'b1',
]
const PATTERNS = ['^a', 'b', '^x', '[0-9]$']
const TYPES = ['null', 'boolean', 'integer', 'number', 'string', 'array', 'object']

type Generate = (random: Random, depth: number) => unknown

const part: Generate = (random, depth) => randomSchema(random, depth - 1)
const parts: Generate = (random, depth) =>
  Array.from({ length: 1 + random.below(3) }, () => part(random, depth))
const table =
  (names: readonly string[], make: Generate): Generate =>
  (random, depth) =>
    Object.fromEntries(random.some(names).map((name) => [name, make(random, depth)]))
const count: Generate = (random) => random.below(4)
const number: Generate = (random) => random.pick([-1, 0, 0.5, 1, 2, 3, 4])
const names: Generate = (random) => random.some(NAMES, 0.3)
const closed: Generate = (random, depth) => (random.chance(0.6) ? false : part(random, depth))

/** The keywords of each data type, with a generator and a probability. */
const KEYWORDS: Record<string, Record<string, readonly [make: Generate, probability: number]>> = {
  number: {
    minimum: [number, 0.4],
    maximum: [number, 0.4],
    exclusiveMinimum: [number, 0.15],
    exclusiveMaximum: [number, 0.15],
    multipleOf: [(random) => random.pick([0.5, 1, 2, 3]), 0.3],
  },
  string: {
    minLength: [count, 0.4],
    maxLength: [count, 0.4],
    pattern: [(random) => random.pick(PATTERNS), 0.3],
  },
  object: {
    properties: [table(NAMES, part), 0.9],
    additionalProperties: [closed, 0.5],
    required: [names, 0.5],
    patternProperties: [table(PATTERNS, part), 0.15],
    minProperties: [count, 0.1],
    maxProperties: [count, 0.1],
    propertyNames: [(random) => ({ [random.pick(['maxLength', 'minLength'])]: 1 }), 0.05],
    dependentRequired: [table(NAMES, names), 0.1],
    dependentSchemas: [table(NAMES, part), 0.1],
    unevaluatedProperties: [closed, 0.1],
  },
  array: {
    items: [part, 0.6],
    prefixItems: [parts, 0.4],
    minItems: [count, 0.2],
    maxItems: [count, 0.2],
    uniqueItems: [() => true, 0.15],
    contains: [part, 0.15],
    minContains: [count, 0.05],
    maxContains: [count, 0.05],
    unevaluatedItems: [closed, 0.1],
  },
  any: {
    type: [(random) => [...new Set([random.pick(TYPES), ...random.some(TYPES, 0.3)])], 0.3],
    enum: [(random) => [random.pick(VALUES), ...random.some(VALUES, 0.3)], 0.1],
    const: [(random) => random.pick(VALUES), 0.05],
    allOf: [parts, 0.15],
    anyOf: [parts, 0.25],
    oneOf: [parts, 0.25],
    ...Object.fromEntries(['not', 'if', 'then', 'else'].map((keyword) => [keyword, [part, 0.1]])),
    $ref: [(random) => `#/$defs/${random.pick(['one', 'two'])}`, 0.25],
  },
}
const GENERATORS = new Map(
  Object.values(KEYWORDS).flatMap((table) =>
    Object.entries(table).map(([keyword, [make]]) => [keyword, make] as const),
  ),
)
const TYPE_OF = { integer: 'number', null: 'any', boolean: 'any' } as Record<string, string>

function randomSchema(random: Random, depth: number): Schema {
  if (random.chance(0.05)) return random.chance(0.5)
  const type = random.pick([...TYPES, 'object', 'object', 'any', 'any'])
  const schema: Part = type === 'any' ? {} : { type }
  if (depth <= 0) return schema
  for (const [keyword, [make, probability]] of Object.entries(KEYWORDS[TYPE_OF[type] ?? type]!)) {
    if (random.chance(probability)) schema[keyword] = make(random, depth)
  }
  if (random.chance(0.1)) schema.default = random.pick(VALUES)
  return schema
}

/** Generates a root schema, which may contain recursive references. */
export function randomDocument(random: Random): Part {
  const root = randomSchema(random, 2)
  return {
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    ...(root as object),
    $defs: { one: randomSchema(random, 1), two: randomSchema(random, 1) },
  }
}

const TABLES = ['$defs', 'properties', 'patternProperties', 'dependentSchemas']
const DATA_KEYWORDS = ['enum', 'const', 'default', 'required', 'dependentRequired']

/** Returns the direct subschemas. */
function subschemasOf(schema: Part): Part[] {
  const inner = Object.entries(schema).flatMap(([keyword, value]) => {
    if (DATA_KEYWORDS.includes(keyword) || typeof value !== 'object') return []
    return TABLES.includes(keyword) ? Object.values(value as object) : [value].flat()
  })
  return inner.filter((part) => typeof part === 'object')
}

/** Returns a copy with one to three keywords added, removed or changed. */
export function mutate(random: Random, document: Part): Part {
  const changed = structuredClone(document)
  for (let changes = 1 + random.below(3); changes > 0; changes--) {
    let part = changed
    while (random.chance(0.5) && subschemasOf(part).length > 0)
      part = random.pick(subschemasOf(part))
    mutatePart(random, part)
  }
  return changed
}

function mutatePart(random: Random, part: Part): void {
  const present = Object.keys(part).filter((keyword) => GENERATORS.has(keyword))
  const usesExisting = random.chance(0.7) && present.length > 0
  const keyword = random.pick(usesExisting ? present : [...GENERATORS.keys()])
  const value = part[keyword]
  const generate = () => GENERATORS.get(keyword)!(random, 1)
  if (value === undefined) part[keyword] = generate()
  else if (random.chance(0.3)) delete part[keyword]
  else if (typeof value === 'number') part[keyword] = Math.max(0, value + random.pick([-1, 1]))
  else if (Array.isArray(value)) {
    if (value.length > 1 && random.chance(0.5)) value.splice(random.below(value.length), 1)
    else part[keyword] = [...new Set([...value, ...(generate() as unknown[])])]
  } else if (TABLES.includes(keyword)) {
    const name = random.pick(Object.keys(value as object).concat(NAMES))
    if (name in (value as object)) delete (value as Part)[name]
    else (value as Part)[name] = randomSchema(random, 1)
  } else part[keyword] = generate()
}
