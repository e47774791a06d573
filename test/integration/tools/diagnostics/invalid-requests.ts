// Generates invalid requests from a schema: a plausible request, in which one field at a time has a wrong value.

import { type Fields, type WireType, ZERO_UUID } from '../../../../src/protocol/codec/field.ts'
import { type AnyMessage, includes } from '../../../../src/protocol/codec/index.ts'
import { type FieldPlan, planStruct } from '../../../../src/protocol/codec/plan.ts'

/** The plausible values, by field name. The value of an array of primitives is that of its element. */
export type Values = Readonly<Record<string, unknown>>

/** Replaces the value of the field at `path`. */
export interface Mutation {
  readonly path: string
  readonly label: string
  readonly apply: (plausible: unknown) => unknown
}

const UNKNOWN_UUID = 'dW5rbm93bi10b3BpYy1pZA'
const WRONG_NUMBERS = [-7, -1, 0, 77]

function wrongValues(type: WireType): readonly unknown[] {
  switch (type.kind) {
    case 'bool':
      return [true, false]
    case 'bigint':
      return WRONG_NUMBERS.map(BigInt)
    case 'uint16':
    case 'uint32':
      return [0, 77]
    case 'uuid':
      return [ZERO_UUID, UNKNOWN_UUID]
    case 'string':
      return ['', 'unknown', '__consumer_offsets', '(no name', 'x'.repeat(5000)]
    case 'bytes':
    case 'records':
      return [Buffer.alloc(0), Buffer.alloc(70, 2)]
    case 'array':
      return [[]]
    case 'struct':
      return []
    default:
      return WRONG_NUMBERS
  }
}

export class RequestGenerator {
  private readonly message: AnyMessage
  private readonly version: number

  constructor(message: AnyMessage, version: number) {
    this.message = message
    this.version = version
  }

  *mutations(): Iterable<Mutation> {
    yield { path: '', label: 'unchanged', apply: (value) => value }
    yield* this.#mutationsIn({ kind: 'struct', fields: this.message.fields } as WireType, '')
  }

  build(values: Values, mutation: Mutation): object {
    return this.#struct(this.message.fields, '', values, mutation)
  }

  #fieldsOf(fields: Fields): readonly FieldPlan[] {
    const isFlexible = includes(this.message.flexible, this.version)
    return planStruct(fields, this.version, isFlexible).fields.filter(({ present }) => present)
  }

  *#mutationsIn(type: WireType, path: string, isNullable = false): Iterable<Mutation> {
    for (const value of [...wrongValues(type), ...(isNullable ? [null] : [])]) {
      yield { path, label: String(value).slice(0, 20), apply: () => value }
    }
    if (type.kind === 'array') {
      yield { path, label: 'twice', apply: (all) => [all, all].flat() }
      yield* this.#mutationsIn(type.element, `${path}[]`)
    } else if (type.kind === 'struct') {
      for (const field of this.#fieldsOf(type.fields)) {
        yield* this.#mutationsIn(field.type, `${path}.${field.name}`, field.nullable)
      }
    }
  }

  #struct(fields: Fields, path: string, values: Values, mutation: Mutation): object {
    const entries = this.#fieldsOf(fields).map((field) => [
      field.name,
      this.#value(field, field.type, `${path}.${field.name}`, values, mutation),
    ])
    return Object.fromEntries(entries)
  }

  #value(
    field: FieldPlan,
    type: WireType,
    path: string,
    values: Values,
    mutation: Mutation,
  ): unknown {
    const plausible = (): unknown => {
      const given = values[field.name]
      // A given array or null is complete, unless the mutation is inside it.
      const isWhole = given === null || Array.isArray(given)
      const isMutated = mutation.path.startsWith(path)
      if (isWhole && !isMutated && type === field.type && (given !== null || field.nullable))
        return given
      if (type.kind === 'struct') return this.#struct(type.fields, path, values, mutation)
      if (type.kind === 'array')
        return [this.#value(field, type.element, `${path}[]`, values, mutation)]
      const value = isWhole ? undefined : given
      return primitive(
        type,
        value ?? (type === field.type ? field.fallback : undefined),
        field.nullable && type === field.type,
      )
    }
    return mutation.path === path ? mutation.apply(plausible()) : plausible()
  }
}

function primitive({ kind }: WireType, value: unknown, isNullable: boolean): unknown {
  if (value === null && isNullable) return null
  switch (kind) {
    case 'bool':
      return value === true
    case 'bigint':
      return typeof value === 'number' || typeof value === 'bigint' ? BigInt(value) : 0n
    case 'uuid':
      return typeof value === 'string' && value.length === ZERO_UUID.length ? value : ZERO_UUID
    case 'string':
      return typeof value === 'string' ? value : ''
    case 'bytes':
    case 'records':
      return Buffer.isBuffer(value) ? value : Buffer.alloc(0)
    default:
      return typeof value === 'number' ? value : 0
  }
}
