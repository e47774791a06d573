import { isArray, isObject, type Json } from '../../../util/json.ts'
import { AliasedObject, withoutBranchName } from '../../schema-registry/decoding/typed-json.ts'

/** One path step: a field name, an array index or a wildcard. */
type Step = string | number | typeof EACH
const EACH = Symbol('each')

const STEP = /\.?([\p{L}\p{N}_$@-]+)|\[(\d+)\]|\[?\.?\*\]?|\[(?:'([^']*)'|"([^"]*)")\]/uy

/**
 * Compiles a path such as `customer.address.city`, `items[0].sku`, `items[*].sku`, `items.*.sku` or
 * `['a name.with dots']`. A leading `$.` is optional, and so is the name of a union branch.
 *
 * @param skipped the number of steps that have already led to the value
 * @throws TypeError if the path is invalid
 */
export function jsonPath(text: string, skipped = 0): (value: Json) => readonly Json[] {
  const steps = stepsOf(text).slice(skipped)
  return (value) => steps.reduce<readonly Json[]>(enter, [value]).map(withoutBranchName)
}

/** Returns the name of the top-level field that a path starts with, and the path within that field. */
export function splitPath(
  text: string,
): [name: string, find: (value: Json) => readonly Json[]] | undefined {
  const [name, ...steps] = stepsOf(text)
  if (!isFieldName(name)) return undefined
  return [name, (value) => steps.reduce<readonly Json[]>(enter, [value])]
}

/** Returns the field names of a path, unless it has other steps. @throws TypeError if it is invalid */
export function fieldNames(text: string): readonly string[] | undefined {
  const steps = stepsOf(text)
  return steps.every(isFieldName) ? steps : undefined
}

/** Returns the field names that a path starts with. */
export function leadingNames(text: string): readonly string[] {
  const names: string[] = []
  for (const step of stepsOf(text)) {
    if (!isFieldName(step)) break
    names.push(step)
  }
  return names
}

/** Returns the last field name that a path requires, and whether the path ends there. */
export function lastName(text: string): { name: string; isEnd: boolean } | undefined {
  const steps = stepsOf(text)
  const index = steps.findLastIndex(isFieldName)
  return index < 0 ? undefined : { name: steps[index] as string, isEnd: index === steps.length - 1 }
}

/** A number also selects an array element. */
const isFieldName = (step: Step | undefined): step is string =>
  typeof step === 'string' && Number.isNaN(Number(step))

function stepsOf(text: string): readonly Step[] {
  const path = text.trim().replace(/^\$(?=[.[]|$)/, '')
  const steps: Step[] = []
  STEP.lastIndex = 0
  while (STEP.lastIndex < path.length) {
    const at = STEP.lastIndex
    const match = STEP.exec(path)
    if (match === null) {
      throw new TypeError(`${text} is not a valid JSON path: syntax error at “${path.slice(at)}”`)
    }
    const [, name, index, quoted, doublyQuoted] = match
    if (index !== undefined) steps.push(Number(index))
    else steps.push(name ?? quoted ?? doublyQuoted ?? EACH)
  }
  return steps
}

function enter(values: readonly Json[], step: Step): readonly Json[] {
  return values.flatMap((each) => {
    const value =
      typeof step === 'string' && isObject(each) && each.has(step) ? each : withoutBranchName(each)
    if (!isArray(value) && !isObject(value)) return []
    if (step === EACH) return [...value.values()]
    const name = value instanceof AliasedObject ? value.aliases.get(String(step)) : undefined
    const found = isArray(value) ? value[Number(step)] : value.get(name ?? String(step))
    return found === undefined ? [] : [found]
  })
}

/** Returns a path as it is, and quotes the name of a field that is no path, such as `Order ID`. */
export function pathOrField(text: string): string {
  try {
    stepsOf(text)
    return text
  } catch (error) {
    // A bracket or a quote shows that a path was intended.
    if (!(error instanceof TypeError) || /[[\]"]/.test(text)) throw error
    return `["${text.trim()}"]`
  }
}
