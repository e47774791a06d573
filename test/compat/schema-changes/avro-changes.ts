// Random Avro schemas, each with one or two of the edits that people make.
import type { Random } from '../../../src/env/random.ts'
import { pick } from '../../support/schema-registry/protobuf/model.ts'

interface Type {
  type: string
  name?: string
  namespace?: string
  symbols?: string[]
  default?: string
  size?: number
  fields?: Field[]
  items?: Branches
  values?: Branches
}
type Branches = Type | Type[]
interface Field {
  name: string
  type: Branches
  aliases?: string[]
  default?: unknown
}

const SCALARS = [
  ...['boolean', 'int', 'long', 'float', 'double', 'string', 'bytes'].map((type) => ({ type })),
  { type: 'int', logicalType: 'date' },
  { type: 'long', logicalType: 'timestamp-millis' },
  { type: 'long', logicalType: 'timestamp-micros' },
  { type: 'long', logicalType: 'local-timestamp-millis' },
  { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 },
  { type: 'bytes', logicalType: 'decimal', precision: 5, scale: 2 },
  { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 3 },
]
const KINDS = [['int', 'long', 'float', 'double'], ['string', 'bytes'], ['boolean']]

export class AvroChanges {
  readonly #random: Random
  #names = 0

  constructor(random: Random) {
    this.#random = random
  }

  pair(): [old: string, edited: string] {
    const root = this.#record(2)
    const old = JSON.stringify(root)
    for (let left = 1 + this.#random.int(2); left > 0; left--) this.#edit(root)
    return [old, JSON.stringify(root)]
  }

  #name(): string {
    return `n${this.#names++}`
  }

  #record(depth: number): Type {
    const fields = Array.from({ length: 1 + this.#random.int(3) }, () => ({
      name: this.#name(),
      type: this.#branches(depth),
    }))
    return { type: 'record', name: this.#name(), namespace: 'a', fields }
  }

  #branches(depth: number): Branches {
    const type = this.#type(depth)
    return this.#random.int(3) === 0 ? [{ type: 'null' }, type] : type
  }

  #type(depth: number): Type {
    const kind = this.#random.int(depth === 0 ? 7 : 10)
    const named = { name: this.#name(), namespace: 'a' }
    if (kind < 5) return { ...pick(this.#random, SCALARS) }
    if (kind === 5) return { type: 'enum', ...named, symbols: ['A', 'B', 'C'] }
    if (kind === 6) return { type: 'fixed', ...named, size: 2 }
    if (kind === 7) return { type: 'array', items: this.#branches(depth - 1) }
    if (kind === 8) return { type: 'map', values: this.#branches(depth - 1) }
    return this.#record(depth - 1)
  }

  #edit(root: Type): void {
    const type = pick(this.#random, typesIn(root))
    const choice = this.#random.int(6)
    if (type.name !== undefined && choice === 0) type.namespace = 'b'
    else if (type.fields) this.#editFields(type.fields)
    else if (type.size) type.size++
    else if (type.symbols) {
      type.symbols = pick(this.#random, [
        ['C', 'A'],
        ['C', 'B', 'A'],
        ['A', 'B', 'C', 'D'],
      ])
      if (choice % 2 === 0) type.default = 'A'
    } else {
      const kind = KINDS.find((each) => each.includes(type.type))
      if (kind === undefined) return
      const others = SCALARS.filter((each) => choice === 0 || kind.includes(each.type))
      for (const key of Object.keys(type)) Reflect.deleteProperty(type, key)
      Object.assign(type, pick(this.#random, others))
    }
  }

  #editFields(fields: Field[]): void {
    const field = pick(this.#random, fields)
    const choice = field === undefined ? 0 : this.#random.int(7)
    if (choice === 0) fields.push({ name: this.#name(), type: this.#branches(0) })
    if (choice === 1)
      fields.unshift({ name: this.#name(), type: [{ type: 'null' }], default: null })
    if (choice === 2) fields.splice(fields.indexOf(field), 1)
    if (choice === 3) Object.assign(field, { aliases: [field.name], name: this.#name() })
    if (choice === 4) field.name = this.#name()
    if (choice === 5) fields.reverse()
    if (choice === 6 && !('default' in field))
      field.type = Array.isArray(field.type) ? field.type[1]! : [{ type: 'null' }, field.type]
  }
}

function typesIn(branches: Branches | undefined): Type[] {
  return [branches ?? []].flat().flatMap((type) => {
    const parts = [type.items, type.values, ...(type.fields ?? []).map((field) => field.type)]
    return [type, ...parts.flatMap(typesIn)]
  })
}
