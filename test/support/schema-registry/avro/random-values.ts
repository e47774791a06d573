// Random Avro schemas, and their values in the binary encoding.
import type { Schema } from '../../../../src/tools/schema-registry/avro/schema.ts'
import type { Random } from '../json/random.ts'
import {
  floatBytes,
  randomBytes,
  randomDouble,
  randomInteger,
  randomText,
  times,
  zigzag,
} from '../random-scalars.ts'

const MAX_DEPTH = 4
const PRIMITIVES = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string']
const LOGICAL_TYPES = [
  { type: 'int', logicalType: 'date' },
  { type: 'int', logicalType: 'time-millis' },
  { type: 'long', logicalType: 'timestamp-millis' },
  { type: 'long', logicalType: 'local-timestamp-nanos' },
  { type: 'string', logicalType: 'uuid' },
  { type: 'bytes', logicalType: 'big-decimal' },
]

interface Type {
  readonly type: string
  readonly name?: string
  readonly [attribute: string]: unknown
}

/** Returns the text of a schema. Field names and symbols repeat, so that many unions are ambiguous. */
export function randomAvroSchema(random: Random): string {
  const generator = new SchemaGenerator(random)
  return JSON.stringify(random.chance(0.7) ? generator.record(0) : generator.any(0))
}

class SchemaGenerator {
  readonly #names = new Set<string>()
  private readonly random: Random

  constructor(random: Random) {
    this.random = random
  }

  any(depth: number): Type | Type[] {
    const { random } = this
    if (random.chance(0.6)) return this.#single(depth)
    if (random.chance(0.3)) return [{ type: 'null' }, this.#single(depth, PRIMITIVES.slice(1))]
    const branches = times(1 + random.below(5), () => this.#single(depth))
    return [...new Map(branches.map((each) => [each.name ?? each.type, each])).values()]
  }

  record(depth: number): Type {
    const { random } = this
    const name = this.#name()
    const names = random.some(['f0', 'f1', 'hex', 'string', 'next'], depth === 0 ? 0.8 : 0.35)
    const fields = names.map((field) =>
      field === 'next'
        ? { name: field, type: ['null', name], default: null }
        : { name: field, type: this.any(depth + 1) },
    )
    return { type: 'record', name, fields }
  }

  #single(depth: number, primitives = PRIMITIVES): Type {
    const { random } = this
    if (depth < MAX_DEPTH && random.chance(0.35)) {
      return random.pick([
        () => this.record(depth),
        () => ({ type: 'array', items: this.any(depth + 1) }),
        () => ({ type: 'map', values: this.any(depth + 1) }),
      ])()
    }
    if (random.chance(0.6)) return { type: random.pick(primitives) }
    const precision = random.pick([1, 4, 15, 18, 38])
    const decimal = { logicalType: 'decimal', precision, scale: random.below(precision + 1) }
    return random.pick<() => Type>([
      () => random.pick(LOGICAL_TYPES),
      () => ({ type: 'enum', name: this.#name(), symbols: ['A', ...random.some(['B', 'NaN'])] }),
      () => ({ type: 'fixed', name: this.#name(), size: random.below(4) }),
      () => ({ type: 'fixed', name: this.#name(), size: 16, logicalType: 'uuid' }),
      () => ({ type: 'fixed', name: this.#name(), size: random.pick([2, 8, 16]), ...decimal }),
      () => ({ type: 'bytes', ...decimal }),
    ])()
  }

  #name(): string {
    const special = this.random.pick(['hex', 'f0', 'A'])
    const name = this.#names.has(special) ? `T${this.#names.size}` : special
    this.#names.add(name)
    return name
  }
}

const sized = (bytes: Buffer): Buffer => Buffer.concat([zigzag(bytes.length), bytes])

/** Maps can repeat a key, and blocks can have a size. */
export function randomAvroValue(random: Random, schema: Schema, depth = 0): Buffer {
  const inner = (type: Schema): Buffer => randomAvroValue(random, type, depth + 1)
  const text = (): Buffer => sized(Buffer.from(randomText(random)))
  switch (schema.type) {
    case 'boolean':
      return Buffer.of(random.below(2))
    case 'int':
    case 'long':
      return zigzag(randomInteger(random, schema.type === 'int' ? 32 : 64))
    case 'float':
    case 'double':
      return floatBytes(randomDouble(random), schema.type)
    case 'string':
      return text()
    case 'bytes':
      return random.chance(0.3) ? text() : sized(twosComplement(random, random.below(10)))
    case 'fixed':
      return twosComplement(random, schema.size)
    case 'enum':
      return zigzag(random.below(schema.symbols.length))
    case 'union': {
      const index = depth > 2 * MAX_DEPTH ? 0 : random.below(schema.branches.length)
      return Buffer.concat([zigzag(index), inner(schema.branches[index]!)])
    }
    case 'record':
      return Buffer.concat(schema.fields.map(({ type }) => inner(type)))
    case 'array':
      return blocks(random, () => inner(schema.items))
    case 'map':
      return blocks(random, () => Buffer.concat([text(), inner(schema.values)]))
    default:
      return Buffer.alloc(0)
  }
}

function twosComplement(random: Random, size: number): Buffer {
  return randomBytes(random, size).fill(random.pick([0, 0xff]), 0, random.below(size + 1))
}

function blocks(random: Random, item: () => Buffer): Buffer {
  const parts = times(random.below(3), () => {
    const count = random.chance(0.005) ? 60 : 1 + random.below(2)
    const items = Buffer.concat(times(count, item))
    return Buffer.concat(
      random.chance(0.2) ? [zigzag(-count), sized(items)] : [zigzag(count), items],
    )
  })
  return Buffer.concat([...parts, zigzag(0)])
}
