import { checkArrays } from './arrays.ts'
import { checkCombined } from './combined.ts'
import type { Comparison } from './comparison.ts'
import { SchemaEquality } from './equality.ts'
import { NONE, type Problem } from './incompatibility.ts'
import { checkObjects } from './objects.ts'
import { checkNumbers, checkStrings, checkTypes, checkValues } from './scalars.ts'
import type { Schema } from './schema.ts'
import { flatten, targetOf, UNIONS, WriterConstraints } from './writer-constraints.ts'

/** Maximum chain of nested comparisons, chosen to fit the stack. */
const MAX_DEPTH = 300
/** Maximum number of independent unions that are split together. Nested unions are always split. */
const MAX_SPLITS = 2

const HARD = [
  'anyOf',
  'contains',
  'if',
  'not',
  'oneOf',
  'patternProperties',
  'unevaluatedItems',
  'unevaluatedProperties',
]

/** Checks whether a reader schema accepts all data that is valid under the writer schemas. */
export class SchemaComparison implements Comparison {
  readonly #ids = new Map<object, number>()
  readonly #known = new Map<string, readonly Problem[]>()
  /** The comparisons in progress, with their depth. */
  readonly #open = new Map<string, number>()
  /** The depth of the outermost comparison in progress that the current result assumes. */
  #reliesOn = Number.POSITIVE_INFINITY
  #steps = 0
  #exact: Comparison | undefined
  readonly equality = new SchemaEquality((steps) => this.spend(steps))

  readonly #maxSteps: number
  readonly isExact

  /**
   * @param maxSteps the work budget; most keywords take two or three steps
   * @param isExact disables Confluent's leniencies: defaults of required properties, overlapping
   *   `oneOf` branches, and Kafka Connect's bytes
   */
  constructor(maxSteps: number, isExact = false) {
    this.isExact = isExact
    this.#maxSteps = maxSteps
  }

  /** The comparison for contexts that invert the result, such as `not`. */
  get exact(): Comparison {
    if (this.isExact) return this
    this.#exact ??= new SchemaComparison(this.#maxSteps, true)
    return this.#exact
  }

  /**
   * @param writers the data is valid under all of them
   * @param taken the unions that are already split
   * @throws SyntaxError if the budget is exceeded
   */
  compare(
    reader: Schema,
    writers: readonly Schema[],
    taken: readonly object[] = [],
  ): readonly Problem[] {
    if (reader.isReference) return this.compare(targetOf(reader), writers, taken)
    if (reader.isEmpty || writers.includes(reader)) return NONE
    this.spend(writers.length)
    const key = `${this.#id(reader)}:${writers.map((writer) => this.#id(targetOf(writer)))}:${taken.map((union) => this.#id(union))}`
    const known = this.#known.get(key)
    if (known) return known
    const above = this.#open.get(key)
    // A recursive schema is compatible if everything outside the cycle is.
    if (above !== undefined) {
      this.#reliesOn = Math.min(this.#reliesOn, above)
      return NONE
    }
    return this.#compareUncached(key, reader, writers, taken)
  }

  #compareUncached(
    key: string,
    reader: Schema,
    writers: readonly Schema[],
    taken: readonly object[],
  ): readonly Problem[] {
    const depth = this.#open.size
    if (depth > MAX_DEPTH) {
      throw new SyntaxError(`the schemas have a chain of more than ${MAX_DEPTH} nested schemas`)
    }
    const outer = this.#reliesOn
    this.#reliesOn = Number.POSITIVE_INFINITY
    this.#open.set(key, depth)
    const problems = this.#check(reader, writers, taken)
    this.#open.delete(key)
    const isCertain = problems.length > 0 || this.#reliesOn >= depth
    if (isCertain) this.#known.set(key, problems)
    this.#reliesOn = isCertain ? outer : Math.min(this.#reliesOn, outer)
    return problems
  }

  /** Compares a subschema that applies to the same instance, with optional extra constraints. */
  compareSame(reader: Schema, { parts, taken }: WriterConstraints, more: readonly Schema[] = []) {
    return this.compare(reader, [...new Set([...parts, ...more])], taken)
  }

  /** @throws SyntaxError if the budget is exceeded */
  spend(steps: number): void {
    this.#steps += steps
    if (this.#steps > this.#maxSteps)
      throw new SyntaxError('the schemas are too complex to compare')
  }

  #check(reader: Schema, writers: readonly Schema[], taken: readonly object[]): readonly Problem[] {
    const written = new WriterConstraints(writers, taken)
    this.spend(written.parts.length)
    if (written.types === 0 || written.parts.includes(reader)) return NONE
    if (this.#isUnchanged(reader, written)) return NONE
    const problems = this.#checkKeywords(reader, written)
    if (problems.length === 0 || taken.length >= MAX_SPLITS) return problems
    return this.#acceptsBranches(reader, written.parts, writers, taken) ? NONE : problems
  }

  /**
   * Returns whether one of the parts has a union whose branches are all accepted. The data matches at
   * least one of them.
   */
  #acceptsBranches(
    reader: Schema,
    parts: readonly Schema[],
    writers: readonly Schema[],
    taken: readonly object[],
  ): boolean {
    if (taken.length > MAX_DEPTH) return false
    return parts.some((part) =>
      UNIONS.some((kind) => {
        const union = part.get(kind) as object | undefined
        if (!union || taken.includes(union)) return false
        const split = [...taken, union]
        return part.list(kind).every((branch) => {
          const known = [...new Set([...writers, branch])]
          if (this.compare(reader, known, split).length === 0) return true
          // Below the limit, `compare` has already split the branch.
          if (split.length < MAX_SPLITS) return false
          return this.#acceptsBranches(reader, flatten([branch]), known, split)
        })
      }),
    )
  }

  /** Some keywords are too hard to compare, but they rarely change between versions. */
  #isUnchanged(reader: Schema, { parts }: WriterConstraints): boolean {
    if (!HARD.some((keyword) => reader.get(keyword) !== undefined)) return false
    return parts.some((part) => this.equality.isSame(reader, part))
  }

  #checkKeywords(reader: Schema, written: WriterConstraints): readonly Problem[] {
    const types = checkTypes(reader, written)
    // If no type matches, the other checks would only repeat that.
    if (types[0]?.type === 'TYPE_CHANGED') {
      // Kafka Connect has changed the JSON type of decimals, and Confluent allows that.
      const isConnectBytes = (schema: Schema) => schema.get('connect.type') === 'bytes'
      const isAllowed =
        !this.isExact && isConnectBytes(reader) && written.parts.some(isConnectBytes)
      return isAllowed ? NONE : types
    }
    return [
      ...types,
      ...checkValues(reader, written),
      ...checkNumbers(reader, written),
      ...checkStrings(reader, written),
      ...checkArrays(reader, written, this),
      ...checkObjects(reader, written, this),
      ...checkCombined(reader, written, this),
    ]
  }

  #id(object: object): number {
    return this.#ids.getOrInsert(object, this.#ids.size)
  }
}
