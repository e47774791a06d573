/** Changes single fields of a shape, for templates and key fields. The original shape stays unchanged. */
import { type Branch, fieldPath, isNull, requiredField, type Shape } from './shape.ts'

/** Returns the new shape of a field, given the old one, or undefined for a field that is added. */
export type FieldChange = (shape: Shape | undefined, path: string) => Shape

/** A field that the object does not have. */
export class UnknownFieldError extends TypeError {}

/**
 * Changes fields of an object, and makes them required. A union keeps the branches that have them.
 *
 * @returns undefined if the shape describes no object with named fields
 * @throws UnknownFieldError
 */
export function withFields(
  shape: Shape,
  changes: ReadonlyMap<string, FieldChange>,
  path: string,
  enclosing: readonly Shape[] = [],
): Shape | undefined {
  if (enclosing.includes(shape)) return undefined
  const change = (inner: Shape) => withFields(inner, changes, path, [...enclosing, shape])
  if (shape.kind === 'reference') return change(shape.shape)
  if (shape.kind === 'checked') {
    const inner = change(shape.shape)
    return inner && { ...shape, shape: inner, isCustomized: true }
  }
  if (shape.kind === 'union') {
    const branches = changedBranches(shape.branches, change)
    return branches.length > 0 ? { ...shape, branches } : undefined
  }
  if (shape.kind !== 'object') return undefined
  let fields = shape.fields
  for (const [name, changeField] of changes) {
    const old = shape.fields.find((field) => field.name === name || field.alias === name)
    if (old === undefined && !shape.isOpen) throw unknownField(shape.fields, path, name)
    const field = requiredField(name, changeField(old?.shape, fieldPath(path, name)))
    fields = old ? fields.map((each) => (each === old ? field : each)) : [...fields, field]
    const isRival = (oneof: string | undefined, other: string): boolean =>
      oneof !== undefined && oneof === old?.oneof && !changes.has(other)
    fields = fields.filter((each) => !isRival(each.oneof, each.name))
  }
  return { ...shape, fields }
}

function changedBranches(
  branches: readonly Branch[],
  change: (shape: Shape) => Shape | undefined,
): Branch[] {
  let unknown: UnknownFieldError | undefined
  const changed = branches.flatMap((branch) => {
    try {
      const shape = change(branch.shape)
      return shape ? [{ ...branch, shape }] : []
    } catch (error) {
      if (!(error instanceof UnknownFieldError)) throw error
      unknown ??= error
      return []
    }
  })
  if (changed.length === 0 && unknown) throw unknown
  return changed
}

export function unknownField(
  fields: readonly { readonly name: string }[],
  path: string,
  name: string,
): UnknownFieldError {
  const names = fields.map((field) => field.name).join(', ')
  const known = names && `; the fields${path && ` of ${path}`} are ${names}`
  return new UnknownFieldError(`the value has no field ${fieldPath(path, name)}${known}`)
}

/** Removes null from a nullable shape. */
export function withoutNull(shape: Shape): Shape {
  if (shape.kind === 'checked') return { ...shape, shape: withoutNull(shape.shape) }
  if (shape.kind !== 'union' || shape.isUniform) return shape
  const branches = shape.branches.filter((branch) => !isNull(branch.shape))
  return branches.length > 0 ? { ...shape, branches } : shape
}
