/** The placeholders that do not call Faker. The `helpers` among them keep numbers exact, and have limits. */
import { isArray, isObject, type Json, JsonNumber, type JsonObject } from '../../../../util/json.ts'
import { choice, computed, type LengthRange, type Shape } from '../values/shape.ts'
import { constrainedString } from '../values/strings.ts'
import { type Call, CallError, MAX_COUNT } from './call.ts'

const TIME_FORMATS = new Map<Json, (ms: number) => Json>([
  ['iso', (ms) => new Date(ms).toISOString()],
  ['date', (ms) => new Date(ms).toISOString().slice(0, 10)],
  ['datetime', (ms) => new Date(ms).toISOString().slice(0, 19).replace('T', ' ')],
  ['s', (ms) => new JsonNumber(String(Math.floor(ms / 1000)))],
  ['ms', (ms) => new JsonNumber(String(ms))],
  ['us', (ms) => new JsonNumber(String(BigInt(ms) * 1000n))],
  ['ns', (ms) => new JsonNumber(String(BigInt(ms) * 1_000_000n))],
])

export const OWN_METHODS: ReadonlyMap<string, (call: Call) => Shape> = new Map([
  ['counter', counter],
  ['now', now],
  ['text', text],
  ['helpers.arrayElement', arrayElement],
  ['helpers.arrayElements', arrayElements],
  ['helpers.weightedArrayElement', weightedArrayElement],
  ['helpers.multiple', multiple],
  ['helpers.fromRegExp', fromRegExp],
])

function counter({ args }: Call): Shape {
  const usage = 'expected no argument, or integers as in {"start": 100, "step": 5}'
  const options = optionsOf(args[0], ['start', 'step'], usage)
  const [start, step] = ['start', 'step'].map((name) => {
    const value = options.has(name) ? options.get(name) : new JsonNumber('1')
    if (value instanceof JsonNumber && /^-?\d+$/.test(value.text)) return BigInt(value.text)
    throw new CallError(usage)
  })
  if (args.length > 1) throw new CallError(usage)
  return computed(({ index }) => new JsonNumber(String(start! + step! * BigInt(index))))
}

function now({ args }: Call): Shape {
  const format = TIME_FORMATS.get(args.length === 0 ? 'iso' : args[0]!)
  if (format && args.length < 2) return computed(({ nowMs }) => format(nowMs))
  const names = [...TIME_FORMATS.keys()].map((name) => `"${name}"`)
  throw new CallError(`expected no argument, or one of ${names.join(', ')}`)
}

function text({ args }: Call): Shape {
  const [value] = args
  if (typeof value === 'string' && args.length === 1) return { kind: 'constant', value }
  throw new CallError('expected one string')
}

function arrayElement({ args, template }: Call): Shape {
  const usage = 'expected one array that is not empty, as in ["a", "b"]'
  if (args.length > 1) throw new CallError(usage)
  return choice(itemsOf(args[0], usage).map(template))
}

function arrayElements({ args, template }: Call): Shape {
  const usage = 'expected an array that is not empty, and optionally a count'
  const items = itemsOf(args[0], usage)
  if (args.length > 2) throw new CallError(usage)
  if (items.length > MAX_COUNT) throw new CallError(`the array exceeds ${MAX_COUNT} items`)
  const count = args[1] === undefined ? { min: 1, max: items.length } : countOf(args[1])
  return computed(
    ({ faker }, values) => faker.helpers.arrayElements(values, count),
    items.map(template),
  )
}

function weightedArrayElement({ args, template }: Call): Shape {
  const usage = 'expected one array with positive weights, as in [{"weight": 9, "value": "a"}]'
  if (args.length > 1) throw new CallError(usage)
  const branches = itemsOf(args[0], usage).map((item) => {
    const entry = optionsOf(item, ['weight', 'value'], usage)
    const weight = numberOf(entry.get('weight'))
    if (!(weight > 0 && weight < Infinity) || !entry.has('value')) throw new CallError(usage)
    return { weight, shape: template(entry.get('value')!) }
  })
  const indexes = branches.map(({ weight }, value) => ({ weight, value }))
  return computed(
    ({ faker }, values) => values[faker.helpers.weightedArrayElement(indexes)]!,
    branches.map(({ shape }) => shape),
  )
}

function multiple({ args, template }: Call): Shape {
  const usage =
    'expected a template, and optionally {"count": 3} or {"count": {"min": 1, "max": 5}}'
  if (args.length < 1 || args.length > 2) throw new CallError(usage)
  const count = optionsOf(args[1], ['count'], usage).get('count')
  const length = count === undefined ? { min: 3, max: 3 } : countOf(count)
  return { kind: 'array', items: template(args[0]!), length, coversLength: true }
}

function fromRegExp({ args }: Call): Shape {
  const [pattern] = args
  if (typeof pattern !== 'string' || args.length > 1) throw new CallError('expected one string')
  return constrainedString({ kind: 'string', pattern, isWholeMatch: true })
}

function itemsOf(json: Json | undefined, usage: string): readonly Json[] {
  if (isArray(json) && json.length > 0) return json
  throw new CallError(usage)
}

function optionsOf(json: Json | undefined, names: readonly string[], usage: string): JsonObject {
  if (json === undefined) return new Map()
  if (isObject(json) && [...json.keys()].every((name) => names.includes(name))) return json
  throw new CallError(usage)
}

const numberOf = (json: Json | undefined): number =>
  json instanceof JsonNumber ? Number(json.text) : Number.NaN

function countOf(json: Json): LengthRange {
  const usage = `a count must be an integer from 0 to ${MAX_COUNT}, or {"min": 1, "max": 5}`
  const range = isObject(json) ? optionsOf(json, ['min', 'max'], usage) : undefined
  const min = numberOf(range ? range.get('min') : json)
  const max = numberOf(range ? range.get('max') : json)
  const isValid = Number.isInteger(min) && Number.isInteger(max) && min >= 0 && min <= max
  if (isValid && max <= MAX_COUNT) return { min, max }
  throw new CallError(usage)
}
