/** Calls the listed methods of Faker, with limited arguments. */
import { listed } from '../../../../util/format.ts'
import { type Json, JsonNumber, printJson } from '../../../../util/json.ts'
import { TRIAL_TIME_MS } from '../values/compiler.ts'
import { MAX_RECORD_SIZE, Sequence } from '../values/sequence.ts'
import { computed, plainText, type Shape } from '../values/shape.ts'
import { uuid } from '../values/uuid.ts'
import { type Call, CallError, MAX_COUNT } from './call.ts'
import { FAKER_METHODS } from './method-list.ts'
import { OWN_METHODS } from './own-methods.ts'

type Modules = Record<string, Record<string, (...args: unknown[]) => unknown>>

const MAX_CALLS = 10_000
const TWO_ARGUMENTS = ['lorem.sentences', 'lorem.paragraphs', 'string.fromCharacters']
/** The methods whose numbers are values. In the others, they are counts or lengths. */
const NUMERIC_METHOD = /^(number\.|date\.|image\.|commerce\.price|finance\.amount)/
const TEXT_METHOD = /^(helpers\.|string\.fromCharacters|location\.zipCode)/
/** The arguments and options in which Faker converts text to a number. */
const NUMERIC_OPTION = /^$|length|count|^min|^max|^dec|digits/i
const COUNT_OPTIONS = ['count', 'dec', 'fractionDigits']

/** @throws CallError */
export function fakerShape(call: Call): Shape {
  const { name } = call
  const [module = '', method = '', ...rest] = name.split('.')
  if (!FAKER_METHODS.get(module)?.includes(method) || rest.length > 0) {
    throw new CallError(unknownMethod(module, method))
  }
  const maxArguments = TWO_ARGUMENTS.includes(name) ? 2 : 1
  if (call.args.length > maxArguments) {
    throw new CallError(
      'it has too many arguments. Pass options as one object, as in {"min": 1, "max": 9}',
    )
  }
  const args = JSON.parse(printJson(call.args)) as unknown[]
  for (const [i, argument] of args.entries()) {
    const isText = i === 0 && TEXT_METHOD.test(name)
    checkArgument(argument, isText ? 'text' : '', !NUMERIC_METHOD.test(name))
  }
  const invoke = (sequence: Sequence, values: readonly unknown[]): Json => {
    if (name === 'string.uuid' && values.length === 0) return uuid(sequence)
    try {
      return toJson((sequence.faker as unknown as Modules)[module]![method]!(...values))
    } catch (error) {
      throw call.error(`the arguments are invalid: ${(error as Error).message}`)
    }
  }
  let isChecked = args.length === 0
  return computed((sequence) => {
    if (!isChecked) checkOptions(call, args, (values) => invoke(trialSequence(), values))
    isChecked = true
    const value = invoke(sequence, args)
    sequence.size += plainText(value).length
    if (sequence.size > MAX_RECORD_SIZE) throw call.error('the record exceeds the limit of 1 MiB')
    if (++sequence.calls <= MAX_CALLS) return value
    throw call.error(`the record exceeds the limit of ${MAX_CALLS} placeholders`)
  })
}

function trialSequence(): Sequence {
  const sequence = new Sequence(0)
  sequence.startRecord(TRIAL_TIME_MS)
  return sequence
}

function unknownMethod(module: string, method: string): string {
  const all = [...FAKER_METHODS].flatMap(([each, names]) => names.map((name) => `${each}.${name}`))
  all.push(...OWN_METHODS.keys())
  const wanted = (method || module).toLowerCase().replaceAll('_', '')
  const similar = all.filter((name) => name.toLowerCase().split('.').at(-1) === wanted)
  if (similar.length > 0) return `unknown method. Did you mean ${similar.join(' or ')}?`
  const methods = all.filter((name) => name.startsWith(`${module}.`))
  if (methods.length > 0) {
    const names = methods.map((name) => name.slice(module.length + 1))
    return `unknown method. The methods of ${module} are ${listed(names, Infinity)}`
  }
  return `unknown method. Use counter, now, or a method of ${[...FAKER_METHODS.keys()].join(', ')}`
}

/**
 * @param option the name of the value; empty for a whole argument
 * @param isCount whether numbers are counts or lengths
 * @throws CallError
 */
function checkArgument(value: unknown, option: string, isCount: boolean): void {
  const isNumeric =
    typeof value === 'number' || (typeof value === 'string' && NUMERIC_OPTION.test(option))
  if (isNumeric && isCount && Math.abs(Number(value)) > MAX_COUNT) {
    throw new CallError(`${value} exceeds the limit of ${MAX_COUNT} for a count or length`)
  }
  if (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER) {
    throw new CallError('a number exceeds 2^53. Use number.bigInt, with its bounds in quotes')
  }
  // Some methods expand braces as a pattern or as a template.
  if (typeof value === 'string' && (value.length > MAX_COUNT || value.includes('{'))) {
    throw new CallError(`a string argument must have at most ${MAX_COUNT} characters, and no {`)
  }
  if (typeof value !== 'object' || value === null) return
  for (const [name, item] of Object.entries(value)) {
    if (name === 'autoFormat') throw new CallError("autoFormat depends on the machine's locale")
    checkArgument(
      item,
      Array.isArray(value) ? option : name,
      isCount || COUNT_OPTIONS.includes(name),
    )
  }
}

/** Finds misspelled options, which Faker ignores, by recording the options that a method reads. */
function checkOptions(
  call: Call,
  [options, ...others]: readonly unknown[],
  invoke: (args: readonly unknown[]) => void,
): void {
  if (typeof options !== 'object' || options === null || Array.isArray(options)) return
  const read = new Set<string>()
  const get = (target: object, name: string | symbol): unknown => {
    if (typeof name === 'string') read.add(name)
    return Reflect.get(target, name)
  }
  invoke([new Proxy(options, { get }), ...others])
  const unknown = Object.keys(options).find((name) => !read.has(name))
  if (unknown === undefined) return
  const known = read.size > 0 ? `; its options are ${[...read].join(', ')}` : ''
  throw call.error(`the method does not use the option ${unknown}${known}`)
}

function toJson(value: unknown): Json {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return value
  if (typeof value === 'bigint' || Number.isFinite(value)) return new JsonNumber(String(value))
  if (value instanceof Date) return value.toISOString()
  if (Array.isArray(value)) return value.map(toJson)
  if (typeof value !== 'object') throw new TypeError(`the result is ${value}`)
  return new Map(Object.entries(value).map(([name, item]) => [name, toJson(item)]))
}
