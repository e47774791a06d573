import { DefaultValidator, defaultError, type TypeResolution } from './defaults.ts'
import type { ForwardReference, RecordSchema, Schema } from './schema.ts'

/** Maximum length of a chain of forward references. */
const MAX_DEPTH = 1000
const MAX_STEPS = 10_000_000

/**
 * Resolves the records of a fully parsed text one by one, and rechecks their defaults. A default
 * cannot be a record that is still incomplete, such as the enclosing one. The order is Apache Avro's:
 * a forward reference is resolved, with its dependencies, at its first use.
 */
export class RecordResolver implements TypeResolution {
  readonly #definition: (schema: ForwardReference) => Schema
  readonly #started = new Set<Schema>()
  readonly #complete = new Set<RecordSchema>()
  #depth = 0
  #steps = 0

  constructor(definition: (schema: ForwardReference) => Schema) {
    this.#definition = definition
  }

  definition(schema: ForwardReference): Schema {
    return this.#definition(schema)
  }

  isComplete(record: RecordSchema): boolean {
    return this.#complete.has(record)
  }

  /** @throws SyntaxError if a default does not match its type */
  complete(start: Schema): void {
    const seen = new Set<Schema>()
    const open: (Schema | (() => void))[] = [start]
    if (++this.#depth > MAX_DEPTH)
      throw new SyntaxError('too many types are used before they are defined')
    for (let next = open.pop(); next !== undefined; next = open.pop()) {
      if (++this.#steps > MAX_STEPS) throw new SyntaxError('too many types depend on each other')
      if (typeof next === 'function') {
        next()
      } else if (next.type === 'later') {
        const type = this.#definition(next)
        if (!this.#started.has(type)) this.complete(type)
      } else if (!seen.has(next)) {
        seen.add(next)
        this.#started.add(next)
        if (next.type === 'record') open.push(() => this.#finish(next))
        for (const part of partsOf(next)) open.push(part)
      }
    }
    this.#depth--
  }

  #finish(record: RecordSchema): void {
    if (this.#complete.has(record)) return
    for (const field of record.fields) {
      const mismatch = defaultError(field, new DefaultValidator(this))
      if (mismatch) throw new SyntaxError(`${mismatch} (in ${record.name.full})`)
    }
    this.#complete.add(record)
  }
}

/** Returns the child types. The caller visits the last one first. */
function partsOf(schema: Schema): readonly Schema[] {
  if (schema.type === 'record') return schema.fields.map((field) => field.type).reverse()
  if (schema.type === 'union') return schema.branches
  if (schema.type === 'array') return [schema.items]
  return schema.type === 'map' ? [schema.values] : []
}
