import { MAX_RECORD_SIZE, VALUE_SIZE } from './sequence.ts'
import { fieldError, fieldPath, plainText, type Shape } from './shape.ts'

/** A shape within another, and the number of its values that the other requires. */
interface Part {
  readonly shape: Shape
  readonly count: number
  /** The name of a field, or `[]` for an item. */
  readonly name?: string
}

/** The size of the smallest value of each shape. It ends recursion, and finds shapes without a value. */
export class SmallestSizes {
  /** All shapes, with their paths. A shape follows its parts, unless it is recursive. */
  readonly paths = new Map<Shape, string>()
  /** The shapes that can contain a recursive type. */
  readonly recursive = new Set<Shape>()
  readonly #sizes = new Map<Shape, number>()
  private readonly root: Shape
  private readonly failures: ReadonlyMap<Shape, string>

  /** @param failures the reasons why further shapes have no value */
  constructor(root: Shape, failures: ReadonlyMap<Shape, string>) {
    this.root = root
    this.failures = failures
    this.#visit(root, '', new Set())
    for (let isChanged = true; isChanged;) {
      isChanged = false
      for (const shape of this.paths.keys()) {
        const size = this.#compute(shape)
        if (size >= this.of(shape)) continue
        this.#sizes.set(shape, size)
        isChanged = true
      }
    }
  }

  of(shape: Shape): number {
    return this.#sizes.get(shape) ?? Number.POSITIVE_INFINITY
  }

  isPossible(shape: Shape): boolean {
    return this.of(shape) <= MAX_RECORD_SIZE
  }

  /** @throws TypeError that names the field, if the root has no value */
  requireValue(rootPath: string): void {
    if (this.isPossible(this.root)) return
    const seen = new Set<Shape>()
    let [shape, path] = [this.root, rootPath]
    while (!seen.has(shape)) {
      seen.add(shape)
      const reason = shape.kind === 'impossible' ? shape.reason : this.failures.get(shape)
      if (reason !== undefined) throw fieldError(path, reason)
      const cause = partsOf(shape).find((part) => part.count > 0 && !this.isPossible(part.shape))
      if (cause === undefined) {
        throw fieldError(path, 'its smallest value exceeds the limit of 1 MiB for a record')
      }
      shape = cause.shape
      path = pathOf(path, cause)
    }
    throw fieldError(path, 'it must contain itself, so no value is finite')
  }

  #visit(shape: Shape, path: string, seen: Set<Shape>): void {
    if (seen.has(shape)) return
    seen.add(shape)
    if (shape.kind === 'reference') this.recursive.add(shape)
    for (const part of partsOf(shape)) {
      this.#visit(part.shape, pathOf(path, part), seen)
      // A part without a path is still being visited, so it encloses this shape.
      if (this.recursive.has(part.shape) || !this.paths.has(part.shape)) this.recursive.add(shape)
    }
    this.paths.set(shape, path)
  }

  #compute(shape: Shape): number {
    if (shape.kind === 'impossible' || this.failures.has(shape)) return Number.POSITIVE_INFINITY
    const required = partsOf(shape).filter(({ count }) => count > 0)
    const sizes = required.map((part) => part.count * this.of(part.shape))
    // A union is larger than its branch, so that the smallest branch never leads back to it.
    if (shape.kind === 'union') return 1 + sizes.reduce((a, b) => Math.min(a, b), Infinity)
    return sizes.reduce((sum, size) => sum + size, ownSize(shape))
  }
}

function pathOf(parent: string, { name }: Part): string {
  if (name === undefined) return parent
  return name === '[]' ? `${parent}[]` : fieldPath(parent, name)
}

function ownSize(shape: Shape): number {
  if (shape.kind === 'reference' || shape.kind === 'checked') return 0
  if (shape.kind === 'constant') return VALUE_SIZE + plainText(shape.value).length
  if (shape.kind === 'string') return VALUE_SIZE + (shape.length?.min ?? 0)
  return VALUE_SIZE + (shape.kind === 'computed' ? (shape.size ?? 0) : 0)
}

function partsOf(shape: Shape): readonly Part[] {
  switch (shape.kind) {
    case 'object':
      return shape.fields.map(({ name, shape, presence }) => {
        return { name, shape, count: presence === 'required' ? 1 : 0 }
      })
    case 'array': {
      const { first = [], items, length } = shape
      return [
        ...first.map((item, i) => ({ name: '[]', shape: item, count: i < length.min ? 1 : 0 })),
        { name: '[]', shape: items, count: Math.max(0, length.min - first.length) },
      ]
    }
    case 'map':
      return [shape.keys, shape.values].map((part) => {
        return { name: '[]', shape: part, count: shape.length.min }
      })
    case 'union':
      return shape.branches.map((branch) => ({ shape: branch.shape, count: 1 }))
    case 'computed':
      return shape.parts.map((part) => ({ shape: part, count: 1 }))
    case 'checked':
    case 'reference':
      return [{ shape: shape.shape, count: 1 }]
    default:
      return []
  }
}
