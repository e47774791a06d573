import { PairMap } from './pairs.ts'
import { hasSameName, isPromotion, writtenField } from './resolution.ts'
import type { EnumSchema, FixedSchema, NamedSchema, RecordSchema, Schema } from './schema.ts'

/** Maximum number of reported mismatches. A reused type repeats its mismatches. */
const MAX_MISMATCHES = 1000
/** Maximum number of compared type pairs. The worst case is the product of both schema sizes. */
const MAX_PAIRS = 1_000_000

export interface Mismatch {
  readonly type:
    | 'NAME_MISMATCH'
    | 'FIXED_SIZE_MISMATCH'
    | 'MISSING_ENUM_SYMBOLS'
    | 'READER_FIELD_MISSING_DEFAULT_VALUE'
    | 'TYPE_MISMATCH'
    | 'MISSING_UNION_BRANCH'
  /** A JSON pointer into the reader's schema. */
  readonly path: string
  readonly message: string
}

/**
 * The mismatches of two types and their children. It is a tree so that reused types can share results.
 */
type Mismatches = readonly (Mismatch | Mismatches)[]

/** Returns why `reader` cannot read data of `writer`, like Apache Avro's `SchemaCompatibility`. */
export function compareSchemas(reader: Schema, writer: Schema): readonly Mismatch[] {
  const found: Mismatch[] = []
  const open: (Mismatch | Mismatches)[] = [new Comparison().compare({ reader, writer, path: '' })]
  for (let next = open.pop(); next && found.length < MAX_MISMATCHES; next = open.pop()) {
    if ('type' in next) found.push(next)
    else for (let index = next.length - 1; index >= 0; index--) open.push(next[index]!)
  }
  return found
}

/** Two types to compare, and the path of the reader's. */
interface Pair {
  readonly reader: Schema
  readonly writer: Schema
  readonly path: string
}

/** Yields child pairs to compare, receives their mismatches, and returns the combined result. */
type Steps = Generator<Pair, Mismatches, Mismatches>

class Comparison {
  readonly #found = new PairMap<Schema, Schema, Mismatches>()

  /**
   * Compares each pair once, so mismatches carry the path of the first occurrence. A pair that is
   * still being compared counts as compatible. An explicit stack allows any nesting depth.
   */
  compare(pair: Pair): Mismatches {
    const open: { readonly pair: Pair; readonly steps: Steps }[] = []
    let next: Pair | undefined = pair
    let found: Mismatches = []
    do {
      if (next) {
        const known = this.#found.get(next.reader, next.writer)
        if (!known) {
          this.#keep(next, [])
          open.push({ pair: next, steps: this.#steps(next) })
        }
        found = known ?? []
      }
      const last = open.at(-1)!
      const { done, value } = last.steps.next(found)
      next = done ? undefined : value
      if (done) {
        found = value
        this.#keep(last.pair, found)
        open.pop()
      }
    } while (open.length > 0)
    return found
  }

  #keep({ reader, writer }: Pair, found: Mismatches): void {
    this.#found.set(reader, writer, found)
    if (this.#found.size > MAX_PAIRS) {
      throw new SyntaxError('the schemas are too large to compare')
    }
  }

  *#steps({ reader, writer, path }: Pair): Steps {
    if (writer.type === 'union') {
      const found: Mismatches[] = []
      for (const [index, branch] of writer.branches.entries()) {
        const place = `${path}/${index}`
        // The mismatches of a branch are reported only if the reader is not a union.
        const isUnion = reader.type === 'union'
        const mismatches = yield { reader, writer: branch, path: isUnion ? '' : place }
        found.push(isUnion && mismatches.length > 0 ? [missingBranch(branch, place)] : mismatches)
      }
      return join(found)
    }
    if (reader.type === 'union') {
      for (const branch of reader.branches) {
        const mismatches = yield { reader: branch, writer, path: '' }
        if (mismatches.length === 0) return []
      }
      return [missingBranch(writer, path)]
    }
    if (reader.type === 'array' && writer.type === 'array') {
      return yield { reader: reader.items, writer: writer.items, path: `${path}/items` }
    }
    if (reader.type === 'map' && writer.type === 'map') {
      return yield { reader: reader.values, writer: writer.values, path: `${path}/values` }
    }
    if (reader.type === 'record' && writer.type === 'record') {
      const fields = yield* this.#fieldSteps(reader, writer, path)
      return join([compareNames(reader, writer, path), fields])
    }
    return compareLeaves(reader, writer, path)
  }

  *#fieldSteps(reader: RecordSchema, writer: RecordSchema, path: string): Steps {
    const found: Mismatches[] = []
    for (const [index, field] of reader.fields.entries()) {
      const place = `${path}/fields/${index}`
      const source = writtenField(field, writer)
      if (source) {
        found.push(yield { reader: field.type, writer: source.type, path: `${place}/type` })
      } else if (field.default === undefined && hasOwnDefault(field.type)) {
        // Matches Avro, which compares the enum with the writer's record in this case.
        found.push(yield { reader: field.type, writer, path: `${place}/type` })
      } else if (field.default === undefined) {
        const type = 'READER_FIELD_MISSING_DEFAULT_VALUE'
        found.push([{ type, path: place, message: field.name }])
      }
    }
    return join(found)
  }
}

const hasOwnDefault = (schema: Schema): boolean =>
  schema.type === 'enum' && schema.default !== undefined

/** Compares types that have no children or are of different kinds. */
function compareLeaves(reader: Schema, writer: Schema, path: string): readonly Mismatch[] {
  if (reader.type === 'enum' && writer.type === 'enum') {
    return [...compareNames(reader, writer, path), ...compareSymbols(reader, writer, path)]
  }
  if (reader.type === 'fixed' && writer.type === 'fixed') {
    return [...compareNames(reader, writer, path), ...compareSizes(reader, writer, path)]
  }
  if (reader.type === writer.type || isPromotion(reader, writer)) return []
  const [own, other] = [reader.type.toUpperCase(), writer.type.toUpperCase()]
  const message = `reader type: ${own} not compatible with writer type: ${other}`
  return [{ type: 'TYPE_MISMATCH', path, message }]
}

const join = (found: readonly Mismatches[]): Mismatches => {
  const some = found.filter(({ length }) => length > 0)
  return some.length === 1 ? some[0]! : some
}

const missingBranch = (writer: Schema, path: string): Mismatch => ({
  type: 'MISSING_UNION_BRANCH',
  path,
  message: `reader union lacking writer type: ${writer.type.toUpperCase()}`,
})

function compareNames(reader: NamedSchema, writer: NamedSchema, path: string): readonly Mismatch[] {
  if (hasSameName(reader, writer)) return []
  return [{ type: 'NAME_MISMATCH', path: `${path}/name`, message: `expected: ${writer.name.full}` }]
}

function compareSymbols(reader: EnumSchema, writer: EnumSchema, path: string): readonly Mismatch[] {
  if (reader.default !== undefined) return []
  const known = new Set(reader.symbols)
  const missing = writer.symbols.filter((symbol) => !known.has(symbol)).sort()
  if (missing.length === 0) return []
  const message = `[${missing.join(', ')}]`
  return [{ type: 'MISSING_ENUM_SYMBOLS', path: `${path}/symbols`, message }]
}

function compareSizes(reader: FixedSchema, writer: FixedSchema, path: string): readonly Mismatch[] {
  if (reader.size === writer.size) return []
  const message = `expected: ${writer.size}, found: ${reader.size}`
  return [{ type: 'FIXED_SIZE_MISMATCH', path: `${path}/size`, message }]
}
