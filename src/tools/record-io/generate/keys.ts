/** Prepares the fields that give a record its key and its timestamp. */
import type { Json } from '../../../util/json.ts'
import type { RowOptions } from '../read/row-options.ts'
import { compileShape, distinctValue, TRIAL_TIME_MS } from './values/compiler.ts'
import { UnknownFieldError, withFields, withoutNull } from './values/fields.ts'
import { Sequence } from './values/sequence.ts'
import { choice, computed, fieldError, type Shape } from './values/shape.ts'

/** Maximum total size of a set of keys, in characters. */
const MAX_KEYS_SIZE = 32 * 2 ** 20

const TIME_UNITS = {
  s: 'seconds',
  ms: 'millis',
  us: 'micros',
  ns: 'nanos',
  date: undefined,
} as const

/**
 * Makes a field present and not null, and independent of its examples, which are few and old. Other paths, such as
 * those into arrays, are checked in each record.
 *
 * @param unit the unit of a time in the field, if the user has specified it
 */
export function withRequiredField(
  root: Shape,
  path: string,
  unit?: RowOptions['timestampUnit'],
): Shape {
  const prepare = (shape: Shape): Shape => {
    switch (shape.kind) {
      case 'string':
        return { ...shape, examples: [] }
      case 'number':
        return { ...shape, examples: [], timeUnit: unit && TIME_UNITS[unit] }
      case 'checked':
        return { ...shape, shape: prepare(shape.shape) }
      case 'union':
        return {
          ...shape,
          branches: shape.branches.map((each) => ({ ...each, shape: prepare(each.shape) })),
        }
      default:
        return shape
    }
  }
  try {
    return changeField(root, path, (shape) => prepare(withoutNull(shape))) ?? root
  } catch (error) {
    if (error instanceof UnknownFieldError) return root
    throw error
  }
}

/**
 * Limits a field to a set of values. The first records use each once, and later ones choose at random.
 * The set does not depend on the random seed, so that the keys of two topics match.
 *
 * @throws TypeError
 */
export function withKeySet(root: Shape, path: string, count: number): Shape {
  const keys: Json[] = []
  const key = computed((sequence) => keys[sequence.index] ?? sequence.pick(keys))
  const originals: Shape[] = []
  const shape = changeField(root, path, (original) => {
    originals.push(withoutNull(original))
    return key
  })
  if (shape === undefined) {
    throw fieldError(path, 'a limited set of keys needs a field of an object, such as customer.id')
  }
  const typeName = root.kind === 'object' ? root.name : undefined
  const generate = compileShape(
    originals.length > 1 ? choice(originals) : originals[0]!,
    path,
    typeName,
  )
  const sequence = new Sequence(0)
  const seen = new Set<string>()
  for (let size = 0; keys.length < count; size += sequence.size) {
    if (size > MAX_KEYS_SIZE) throw fieldError(path, `${count} keys exceed the limit of 32 MiB`)
    sequence.startRecord(TRIAL_TIME_MS + 1000 * keys.length)
    const value = distinctValue(generate, sequence, seen)
    if (value === undefined) {
      throw fieldError(path, `${count} keys were requested, but it has only ${keys.length}`)
    }
    keys.push(value)
  }
  return shape
}

/** @returns undefined if the path does not lead through objects @throws UnknownFieldError */
function changeField(
  root: Shape,
  path: string,
  change: (shape: Shape) => Shape,
): Shape | undefined {
  const descend = (shape: Shape, names: readonly string[], at: string): Shape | undefined => {
    const [name, ...rest] = names
    if (name === undefined) return change(shape)
    const changeChild = (child: Shape | undefined, childPath: string): Shape => {
      const changed = child && descend(child, rest, childPath)
      if (changed) return changed
      throw new UnknownFieldError(`the value has no field ${names.join('.')}${at && ` in ${at}`}`)
    }
    return withFields(shape, new Map([[name, changeChild]]), at)
  }
  const isTopLevel = root.kind === 'object' && root.fields.some(({ name }) => name === path)
  if (isTopLevel) return descend(root, [path], '')
  return path.includes('[') ? undefined : descend(root, path.replace(/^\$\./, '').split('.'), '')
}
