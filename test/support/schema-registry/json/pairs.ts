import { Ajv2020 } from 'ajv/dist/2020.js'
import { json } from '../../../../src/tools/schema-registry/json/index.ts'
import { randomData } from './data.ts'
import { Random } from './random.ts'
import { mutate, type Part, randomDocument, type Schema } from './schemas.ts'

const source = (schema: Schema) => ({ schema: JSON.stringify(schema), references: [] })

/**
 * Relaxes a schema to the rules in Confluent's documentation:
 * - a required property with a default may be absent, because the reader uses the default
 * - branches may be added to `oneOf`, even if data then matches two of them
 */
function asDocumented(schema: unknown): unknown {
  if (Array.isArray(schema)) return schema.map(asDocumented)
  if (typeof schema !== 'object' || schema === null) return schema
  const { oneOf, ...part } = schema as Part
  const tables = ['$defs', 'properties', 'patternProperties', 'dependentSchemas']
  // These keywords hold negated schemas or plain data.
  const literal = [
    'not',
    'if',
    'contains',
    'enum',
    'const',
    'default',
    'required',
    'dependentRequired',
  ]
  const entries = Object.entries(part).map(([keyword, value]) => {
    if (literal.includes(keyword)) return [keyword, value]
    if (!tables.includes(keyword)) return [keyword, asDocumented(value)]
    const inner = Object.entries(value as object).map(([name, part]) => [name, asDocumented(part)])
    return [keyword, Object.fromEntries(inner)]
  })
  const result: Part = Object.fromEntries(entries)
  const hasDefault = (name: string) => {
    const property = part.properties?.[name]
    return typeof property === 'object' && property.default !== undefined
  }
  if (part.required) result.required = part.required.filter((name) => !hasDefault(name))
  if (oneOf) result.allOf = [...(result.allOf ?? []), { anyOf: asDocumented(oneOf) as Schema[] }]
  return result
}

/** Without `allErrors`, ajv ignores a failing `contains` for an empty array next to `prefixItems`. */
const compile = (schema: unknown) =>
  new Ajv2020({ strict: false, logger: false, validateSchema: false, allErrors: true }).compile(
    schema as object,
  )

export interface Outcome {
  readonly isCompatible: boolean
  /** The number of samples that the old schema accepted. */
  readonly samples: number
  /** A sample that the old schema accepts and the new one rejects. */
  readonly counterexample?: { readonly old: Schema; readonly new: Schema; readonly data: unknown }
}

/** Generates a schema and a new version, and validates random data of the old one against the new one. */
export function tryPair(seed: number): Outcome {
  const random = new Random(seed)
  const old = randomDocument(random)
  const changed = mutate(random, old)
  // With `contains`, ajv treats all items as evaluated.
  const texts = JSON.stringify([old, changed])
  if (texts.includes('"contains"') && texts.includes('"unevaluatedItems"')) {
    return { isCompatible: false, samples: 0 }
  }
  let isCompatible: boolean
  try {
    isCompatible = json.compare(source(changed), source(old)).length === 0
  } catch (error) {
    // For example, a $ref that refers to itself.
    if (error instanceof SyntaxError) return { isCompatible: false, samples: 0 }
    throw error
  }
  if (!isCompatible) return { isCompatible, samples: 0 }
  const writerAccepts = compile(old)
  const readerAccepts = compile(asDocumented(changed))
  let samples = 0
  for (let tries = 0; tries < 60; tries++) {
    const schema = random.chance(0.5) ? old : changed
    const data = randomData(random, schema, schema)
    if (!writerAccepts(data)) continue
    samples++
    if (!readerAccepts(data))
      return { isCompatible, samples, counterexample: { old, new: changed, data } }
  }
  return { isCompatible, samples }
}

/** Tries seeds until enough pairs were compatible and accepted some data. Returns the counterexamples. */
export function tryPairs(wanted: { readonly seed: number; readonly compatible: number }) {
  const counterexamples: object[] = []
  let compatible = 0
  let samples = 0
  for (let seed = wanted.seed; compatible < wanted.compatible; seed++) {
    const outcome = tryPair(seed)
    if (outcome.samples === 0) continue
    compatible++
    samples += outcome.samples
    if (outcome.counterexample) counterexamples.push({ seed, ...outcome.counterexample })
  }
  return { compatible, samples, counterexamples }
}
