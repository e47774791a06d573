/** Compiles a shape into functions that generate its values. */

import type { Json } from '../../../../util/json.ts'
import { NamedBranch } from '../../../schema-registry/decoding/typed-json.ts'
import { canonical } from '../../../schema-registry/json/types.ts'
import { IDENTIFIER, type Meaning, meaningOf } from './field-names.ts'
import { numberGenerator } from './numbers.ts'
import { FULL_SIZE, Sequence, VALUE_SIZE, type ValueGenerator } from './sequence.ts'
import {
  type ArrayShape,
  type Branch,
  type CheckedShape,
  type Field,
  fieldError,
  isNull,
  type LengthRange,
  type MapShape,
  type ObjectShape,
  plainText,
  type Shape,
  type UnionShape,
} from './shape.ts'
import { SmallestSizes } from './sizes.ts'
import { stringGenerator, timeOf } from './strings.ts'

/** The attempts to meet a constraint, for one value and for a whole record. */
const MAX_ATTEMPTS = 300
const MAX_REJECTIONS = 3000
/** The items that an array or map has at most beyond its minimum, usually and if its range is covered. */
const USUAL_ITEMS = 3
const MAX_ADDED_ITEMS = 1000
/** The time at which constraints are tried. */
export const TRIAL_TIME_MS = Date.UTC(2026, 0, 1)

/** A constraint that no attempt has met. */
class UnmetConstraint extends TypeError {
  readonly reason: string

  constructor(reason: string, path: string) {
    super(fieldError(path, reason).message)
    this.reason = reason
  }
}

/** The name of a field, and what it suggests. */
export interface Naming {
  readonly name: string
  readonly meaning: Meaning | undefined
}

/**
 * Finds a valid value for each constraint first. A constraint without one fails now, unless its field is
 * optional. For the others, that value is the last resort, so that generation cannot fail later.
 *
 * @param keyPath the path of the shape, if it is that of a key field
 * @param typeName the name of the type that has the key field
 * @throws TypeError that names the field
 */
export function compileShape(root: Shape, keyPath?: string, typeName = ''): ValueGenerator {
  const failures = new Map<Shape, string>()
  const fallbacks = new Map<Shape, Json>()
  const sequence = new Sequence(0)
  for (;;) {
    const sizes = new SmallestSizes(root, failures)
    sizes.requireValue(keyPath ?? '')
    const compiler = new ShapeCompiler(sizes, fallbacks)
    const failed = compiler.tryConstraints(sequence)
    if (failed === undefined) {
      return compiler.compile(root, keyPath === undefined ? UNNAMED : keyNaming(typeName, keyPath))
    }
    failures.set(failed.shape, failed.reason)
  }
}

const UNNAMED: Naming = { name: '', meaning: undefined }

/** Keys are identifiers, unless their name suggests other text. Different names then give the same keys. */
function keyNaming(typeName: string, path: string): Naming {
  const meaning = meaningOf(typeName, path)
  return { name: '', meaning: { ...IDENTIFIER, text: meaning?.text ?? IDENTIFIER.text! } }
}

class ShapeCompiler {
  readonly #compiled = new Map<Shape, Map<Meaning | string, ValueGenerator>>()
  private readonly sizes: SmallestSizes
  private readonly fallbacks: Map<Shape, Json>

  constructor(sizes: SmallestSizes, fallbacks: Map<Shape, Json>) {
    this.sizes = sizes
    this.fallbacks = fallbacks
  }

  /** Stores a fallback for each checked shape, innermost first. @returns the first one without a value */
  tryConstraints(sequence: Sequence): { shape: Shape; reason: string } | undefined {
    for (const shape of this.sizes.paths.keys()) {
      if (shape.kind !== 'checked' || this.fallbacks.has(shape)) continue
      if (!this.sizes.isPossible(shape)) continue
      // A small value does not depend on the optional parts, which may not have been tried yet.
      const reason = this.#try(shape, sequence, true) && this.#try(shape, sequence, false)
      if (reason !== undefined) return { shape, reason }
    }
    return undefined
  }

  /** @returns the unmet constraint */
  #try(shape: CheckedShape, sequence: Sequence, isSmall: boolean): string | undefined {
    // A user's counter has its first value.
    sequence.index = -1
    sequence.startRecord(TRIAL_TIME_MS)
    if (isSmall) sequence.size = FULL_SIZE + 1
    try {
      this.fallbacks.set(shape, this.compile(shape, UNNAMED)(sequence))
      return undefined
    } catch (error) {
      if (!(error instanceof UnmetConstraint)) throw error
      return error.reason
    }
  }

  compile(shape: Shape, naming: Naming): ValueGenerator {
    const variants = this.#compiled.getOrInsertComputed(shape, () => new Map())
    const key =
      shape.kind === 'object' ? (shape.name ?? naming.name) : (naming.meaning ?? naming.name)
    const known = variants.get(key)
    if (known !== undefined) return known
    // A recursive shape needs its function before that exists.
    variants.set(key, (sequence) => generate(sequence))
    const generate = this.#compile(shape, naming)
    variants.set(key, generate)
    return generate
  }

  #compile(shape: Shape, naming: Naming): ValueGenerator {
    switch (shape.kind) {
      case 'constant': {
        const size = this.sizes.of(shape) - VALUE_SIZE
        return (sequence) => {
          sequence.size += size
          return shape.value
        }
      }
      case 'number':
        return withExamples(numberGenerator(shape, naming.meaning), shape.examples, naming)
      case 'string':
        return withExamples(stringGenerator(shape, naming.meaning), shape.examples, naming)
      case 'time':
        return (sequence) => shape.format(timeOf(sequence, naming.meaning))
      case 'computed': {
        const parts = shape.parts.map((part) => this.compile(part, naming))
        return (sequence) =>
          shape.compute(
            sequence,
            parts.map((generate) => generate(sequence)),
          )
      }
      case 'object':
        return this.#object(shape, shape.name ?? naming.name)
      case 'array':
        return this.#array(shape, naming)
      case 'map':
        return this.#map(shape, naming)
      case 'union':
        return this.#union(shape, naming)
      case 'checked':
        return this.#checked(shape, naming)
      case 'reference': {
        const generate = this.compile(shape.shape, naming)
        return (sequence) => {
          sequence.recursion++
          const value = generate(sequence)
          sequence.recursion--
          return value
        }
      }
      case 'impossible':
        throw new TypeError(shape.reason)
    }
  }

  #object(shape: ObjectShape, typeName: string): ValueGenerator {
    const possible = shape.fields.filter((field) => this.sizes.isPossible(field.shape))
    const groups = Map.groupBy(possible, (field): Field | string => field.oneof ?? field)
    const members = [...groups.values()].map((fields) =>
      fields.map(({ name, shape, presence, doc }) => {
        const generate = this.compile(shape, { name, meaning: meaningOf(typeName, name, doc) })
        return { name, presence, generate, isRecursive: this.sizes.recursive.has(shape) }
      }),
    )
    return (sequence) => {
      const object = new Map<string, Json>()
      sequence.depth++
      for (const group of members) {
        const fields = group.filter(
          ({ presence, isRecursive }) => presence === 'required' || sequence.allows(isRecursive),
        )
        if (fields.length === 0) continue
        const { name, presence, generate } = fields.length > 1 ? sequence.pick(fields) : fields[0]!
        if (presence === 'optional' && sequence.omits()) continue
        sequence.size += VALUE_SIZE + name.length
        object.set(name, generate(sequence))
      }
      sequence.depth--
      return object
    }
  }

  #array(shape: ArrayShape, naming: Naming): ValueGenerator {
    const shapes = [...(shape.first ?? []), shape.items]
    const end = shapes.findIndex((item) => !this.sizes.isPossible(item))
    const items = (end < 0 ? shapes : shapes.slice(0, end)).map((item) =>
      this.compile(item, naming),
    )
    const length = { ...shape.length, max: Math.min(shape.length.max, end < 0 ? Infinity : end) }
    return (sequence) => {
      const values: Json[] = []
      const seen = shape.isUnique ? new Set<string>() : undefined
      sequence.depth++
      for (let count = itemCount(sequence, length, shape.coversLength); count > 0; count--) {
        if (values.length >= length.min && !this.#canGrow(shape, values.length, sequence)) break
        const generate = items[Math.min(values.length, items.length - 1)]!
        sequence.addItem()
        const value = seen ? distinctValue(generate, sequence, seen) : generate(sequence)
        if (value === undefined) break
        values.push(value)
      }
      sequence.depth--
      return values
    }
  }

  #map(shape: MapShape, naming: Naming): ValueGenerator {
    const { keys, values, length, coversLength } = shape
    if (!this.sizes.isPossible(keys) || !this.sizes.isPossible(values)) return () => new Map()
    const [key, value] = [this.compile(keys, UNNAMED), this.compile(values, naming)]
    return (sequence) => {
      const map = new Map<string, Json>()
      const seen = new Set<string>()
      sequence.depth++
      for (let count = itemCount(sequence, length, coversLength); count > 0; count--) {
        if (map.size >= length.min && !this.#canGrow(shape, map.size, sequence)) break
        const name = distinctValue(key, sequence, seen)
        if (name === undefined) break
        sequence.addItem()
        map.set(plainText(name), value(sequence))
      }
      sequence.depth--
      return map
    }
  }

  #canGrow(shape: ArrayShape | MapShape, count: number, sequence: Sequence): boolean {
    if (count > 0 && sequence.isLarge && !shape.coversLength) return false
    return sequence.allows(this.sizes.recursive.has(shape))
  }

  #union(shape: UnionShape, naming: Naming): ValueGenerator {
    const { sizes } = this
    const branches = shape.branches.filter((branch) => sizes.isPossible(branch.shape))
    const compile = ({ shape, label }: Branch): ValueGenerator => {
      const generate = this.compile(shape, naming)
      if (label === undefined) return generate
      return (sequence) => new NamedBranch([[label, generate(sequence)]])
    }
    const values = branches.filter((branch) => shape.isUniform || !isNull(branch.shape))
    if (values.length === 0) return () => null
    const isNullable = values.length < branches.length
    const all = values.map(compile)
    const preferred = all.filter((_, i) => !values[i]!.isLastResort)
    const smallest = compile(
      branches.reduce((a, b) => (sizes.of(b.shape) < sizes.of(a.shape) ? b : a)),
    )
    const canGrow = (branch: Branch): boolean => !isSmallScalar(branch.shape, sizes)
    // A uniform choice lists its values, so it is not recursive.
    const isLimited = !shape.isUniform && values.some(canGrow)
    const isRecursive = sizes.recursive.has(shape)
    return (sequence) => {
      if (isLimited && !sequence.allows(isRecursive)) return smallest(sequence)
      if (isNullable && sequence.omits()) return null
      const generators = sequence.isRetry || preferred.length === 0 ? all : preferred
      return (generators.length > 1 ? sequence.pick(generators) : generators[0]!)(sequence)
    }
  }

  #checked(shape: CheckedShape, naming: Naming): ValueGenerator {
    const generate = this.compile(shape.shape, naming)
    return (sequence) => {
      const { isRetry, size, calls, depth, recursion } = sequence
      let unmet: string | UnmetConstraint | undefined
      for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
        const value = valueOrError(generate, sequence)
        sequence.isRetry = isRetry
        if (value instanceof UnmetConstraint) unmet = value
        else {
          unmet = shape.check(value)
          if (unmet === undefined) return value
        }
        Object.assign(sequence, { size, calls, depth, recursion })
        if (++sequence.rejections > MAX_REJECTIONS) break
        sequence.isRetry = isRetry || attempt % 4 !== 1
      }
      sequence.isRetry = isRetry
      const fallback = shape.isCustomized ? undefined : this.fallbacks.get(shape)
      if (fallback !== undefined) return fallback
      throw typeof unmet === 'string'
        ? new UnmetConstraint(unmet, this.sizes.paths.get(shape)!)
        : unmet
    }
  }
}

/** Prefers the schema's examples, except for an identifier, whose values must differ. */
function withExamples(
  generate: ValueGenerator,
  examples: readonly Json[] | undefined,
  { meaning }: Naming,
): ValueGenerator {
  if (!examples?.length || meaning?.isCounter) return generate
  return (sequence) => (sequence.isRetry ? generate(sequence) : sequence.pick(examples))
}

function valueOrError(generate: ValueGenerator, sequence: Sequence): Json | UnmetConstraint {
  try {
    return generate(sequence)
  } catch (error) {
    if (error instanceof UnmetConstraint) return error
    throw error
  }
}

function isSmallScalar(shape: Shape, sizes: SmallestSizes): boolean {
  return ['constant', 'number', 'string', 'time'].includes(shape.kind) && sizes.of(shape) < 1000
}

function itemCount(sequence: Sequence, { min, max }: LengthRange, isCovered = false): number {
  const fewest = isCovered || sequence.isRetry ? min : Math.min(max, Math.max(min, 1))
  return sequence.int(fewest, Math.min(max, min + (isCovered ? MAX_ADDED_ITEMS : USUAL_ITEMS)))
}

/** Generates a value that is not in a set, and adds it. @returns undefined if there seems to be none */
export function distinctValue(
  generate: ValueGenerator,
  sequence: Sequence,
  seen: Set<string>,
): Json | undefined {
  const { isRetry, size, calls } = sequence
  try {
    // The last value of a small set takes as many attempts as the set has values, on average.
    for (let attempt = 1; attempt <= 20 * (seen.size + 1); attempt++) {
      const value = generate(sequence)
      const text = canonical(value)
      if (!seen.has(text)) {
        seen.add(text)
        return value
      }
      sequence.size = size
      sequence.calls = calls
      sequence.isRetry = isRetry || attempt >= 10
    }
    return undefined
  } finally {
    sequence.isRetry = isRetry
  }
}
