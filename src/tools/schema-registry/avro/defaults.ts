import { isArray, isObject, type Json, type JsonObject, printJson } from './json.ts'
import { PairMap } from './pairs.ts'
import type { Field, ForwardReference, RecordSchema, Schema } from './schema.ts'

const MAX_SHOWN = 100

/** Returns an error message if the default of a field does not match its type. */
export function defaultError(field: Field, validator: DefaultValidator): string | undefined {
  if (field.default === undefined || validator.fits(field.type, field.default)) return undefined
  const text = printJson(field.default)
  const shown = text.length > MAX_SHOWN ? `${text.slice(0, MAX_SHOWN)}…` : text
  return `the default ${shown} of field ${field.name} does not match its type`
}

/** The state of type resolution while defaults are checked. */
export interface TypeResolution {
  /** Resolves a forward reference. Returns undefined if the definition is not parsed yet. */
  definition(schema: ForwardReference): Schema | undefined
  /** Returns whether the types of all fields are resolved. */
  isComplete(record: RecordSchema): boolean
}

/** Checks whether values are valid defaults for types. */
export class DefaultValidator {
  /** Whether any checked default was a record. */
  sawRecord = false
  readonly #resolution: TypeResolution
  /** Memoized, because all branches of a union may check the same part of a value. */
  readonly #seen = new PairMap<RecordSchema, object, boolean>()

  constructor(resolution: TypeResolution) {
    this.#resolution = resolution
  }

  fits(schema: Schema, value: Json): boolean {
    switch (schema.type) {
      case 'null':
        return value === null
      case 'boolean':
        return typeof value === 'boolean'
      case 'int':
        return typeof value === 'bigint' && BigInt.asIntN(32, value) === value
      case 'long':
        return typeof value === 'bigint' && BigInt.asIntN(64, value) === value
      case 'float':
      case 'double':
        return typeof value === 'bigint' || typeof value === 'number'
      case 'array':
        return isArray(value) && this.#fitAll(schema.items, value)
      case 'map':
        return isObject(value) && this.#fitAll(schema.values, value.values())
      case 'union':
        for (const branch of schema.branches) if (this.fits(branch, value)) return true
        return false
      case 'later':
        return this.#fitsLater(schema, value)
      case 'record':
        return isObject(value) && this.#fitsRecord(schema, value)
      default:
        return typeof value === 'string'
    }
  }

  /** Avro treats an unresolved type as a record. */
  #fitsLater(schema: ForwardReference, value: Json): boolean {
    const definition = this.#resolution.definition(schema)
    if (definition) return this.fits(definition, value)
    this.sawRecord ||= isObject(value)
    return isObject(value)
  }

  #fitsRecord(record: RecordSchema, value: JsonObject): boolean {
    this.sawRecord = true
    const known = this.#seen.get(record, value)
    if (known !== undefined) return known
    const fits = this.#resolution.isComplete(record) && this.#fitFields(record, value)
    this.#seen.set(record, value, fits)
    return fits
  }

  // Loops are used because `every` and `some` would double the stack use for deeply nested values.
  #fitAll(schema: Schema, values: Iterable<Json>): boolean {
    for (const value of values) if (!this.fits(schema, value)) return false
    return true
  }

  #fitFields({ fields }: RecordSchema, value: JsonObject): boolean {
    for (const field of fields) {
      const item = value.get(field.name)
      const fits = item === undefined ? field.default !== undefined : this.fits(field.type, item)
      if (!fits) return false
    }
    return true
  }
}
