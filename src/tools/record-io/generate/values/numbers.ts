/** Generates exact numbers. Each is an integer multiple of a decimal step. */

import { JsonNumber } from '../../../../util/json.ts'
import { TypedScalar } from '../../../schema-registry/decoding/typed-json.ts'
import type { Bound } from '../../../schema-registry/json/bound.ts'
import { type Decimal, decimal } from '../../../schema-registry/json/decimal.ts'
import type { Meaning } from './field-names.ts'
import type { Sequence, ValueGenerator } from './sequence.ts'
import { impossible, type NumberShape, type Shape } from './shape.ts'
import { epochText } from './time-units.ts'

/** The multiples of a step between two inclusive factors. */
interface Multiples {
  readonly step: Decimal
  readonly first: bigint
  readonly last: bigint
}

export const ONE: Decimal = { digits: 1n, exponent: 0 }
/** Beyond the exponents of a double, and small enough for quick arithmetic. */
const MAX_EXPONENT = 400
const UNBOUNDED = 10n ** 1500n
const USUAL_RANGE = [0, 1000] as const
const USUAL_PLACES = 2
/** A narrow range gets more decimal places, until it has this number of values. */
const MIN_VALUES = 20n
/** Wider constraints usually describe a type, and not the expected values. */
const MAX_COVERED_VALUES = 10_000_000n

export const inclusive = (value: number | bigint | string): Bound => ({
  value: decimal(String(value)),
  isExclusive: false,
})

/** Returns the shape of an integer type. */
export function integerShape(bits: 32 | 64, isSigned = true): NumberShape {
  const limit = 2n ** BigInt(isSigned ? bits - 1 : bits)
  const [min, max] = [inclusive(isSigned ? -limit : 0), inclusive(limit - 1n)]
  return { kind: 'number', min, max, step: ONE, bounds: 'type' }
}

/** Returns the shape, or an impossible one if no number meets its constraints. */
export function satisfiable(shape: NumberShape): Shape {
  const numbers = [shape.min?.value, shape.max?.value, shape.step]
  if (numbers.some((each) => each && Math.abs(each.exponent) > MAX_EXPONENT)) {
    return impossible(`its bounds exceed the limit of ${MAX_EXPONENT} for an exponent`)
  }
  const { first, last } = multiplesOf(shape, USUAL_PLACES)
  if (first <= last) return shape
  const step = shape.step && formatDecimal(1n, shape.step)
  const what = step === undefined ? 'number' : step === '1' ? 'integer' : `multiple of ${step}`
  return impossible(`no ${what} is ${boundText(shape.min!, '>')} and ${boundText(shape.max!, '<')}`)
}

const boundText = ({ value, isExclusive }: Bound, sign: string): string =>
  `${sign}${isExclusive ? '' : '='} ${formatDecimal(1n, value)}`

export function numberGenerator(shape: NumberShape, meaning: Meaning | undefined): ValueGenerator {
  const generate = exactGenerator(shape, meaning)
  return shape.isFloat ? (sequence) => asFloat(generate(sequence) as JsonNumber) : generate
}

/** Adds a fraction to a long integer, because serializers refuse to round an integer. */
export const asFloat = (number: JsonNumber): JsonNumber =>
  /^-?\d{8,}$/.test(number.text) ? new JsonNumber(`${number.text}.0`) : number

function exactGenerator(shape: NumberShape, meaning: Meaning | undefined): ValueGenerator {
  if (shape.bounds === 'annotation') return uniform(multiplesOf(shape, USUAL_PLACES))
  const all = multiplesOf(shape, USUAL_PLACES)
  const isCovered = shape.bounds === 'constraint' && all.last - all.first <= MAX_COVERED_VALUES
  const usual = isCovered ? all : usualPart(all)
  const generateUsual = uniform(usual)
  const realistic = realisticGenerator(shape, meaning, usual) ?? generateUsual
  const generateVaried = variedGenerator(all, usual)
  return (sequence) => (sequence.isRetry ? generateVaried(sequence) : realistic(sequence))
}

function realisticGenerator(
  shape: NumberShape,
  meaning: Meaning | undefined,
  usual: Multiples,
): ValueGenerator | undefined {
  if (meaning?.time) return epochGenerator(shape, meaning, uniform(usual))
  if (meaning?.range === undefined) return undefined
  const [min, max, places = 0] = meaning.range
  const all = multiplesOf(shape, places)
  const part = within(all, min, max)
  const generate = uniform(part.first < part.last ? part : usual)
  if (!meaning.isCounter) return generate
  const first = all.first > 1n ? all.first : 1n
  if (first > all.last) return generate
  const count = all.last - first + 1n
  // The id of a nested object usually refers to another entity.
  return (sequence) =>
    sequence.depth > 1
      ? generate(sequence)
      : new JsonNumber(formatDecimal(first + (BigInt(sequence.index) % count), all.step))
}

/** Generates an epoch time. Its default unit is milliseconds, or seconds for a narrow or fractional type. */
function epochGenerator(
  shape: NumberShape,
  meaning: Meaning,
  other: ValueGenerator,
): ValueGenerator {
  const { step, first, last } = multiplesOf(shape, 0)
  if (step.digits !== 1n || step.exponent !== 0) return other
  const unit =
    shape.timeUnit ?? meaning.unit ?? (last < 2 ** 42 || shape.isFloat ? 'seconds' : 'millis')
  return (sequence) => {
    const epoch = new JsonNumber(epochText(meaning.time!(sequence), unit))
    if (BigInt(epoch.text) < first || BigInt(epoch.text) > last) return other(sequence)
    // The type gives a timestamp field its unit.
    return unit === 'seconds' ? epoch : new TypedScalar(`timestamp-${unit}`, epoch)
  }
}

/** Generates small, negative and large numbers too, for constraints such as `not`. */
function variedGenerator(all: Multiples, usual: Multiples): ValueGenerator {
  const wide = [within(all, -10, 10), within(all, -1000, 1000), within(all, -1e9, 1e9)]
  const generators = [usual, ...wide].filter(({ first, last }) => first <= last).map(uniform)
  return (sequence) => sequence.pick(generators)(sequence)
}

/** Returns the usual range, or else the part of the bounds that is nearest to it. */
function usualPart(all: Multiples): Multiples {
  const part = within(all, ...USUAL_RANGE)
  if (part.last - part.first >= MIN_VALUES) return part
  const width = 100_000n / (all.step.exponent < 0 ? 1n : 100n)
  if (all.last <= MIN_VALUES) return { ...all, first: larger(all.first, all.last - width) }
  const first = larger(all.first, 0n)
  return { ...all, first, last: smaller(all.last, first + width) }
}

function within({ step, first, last }: Multiples, min: number, max: number): Multiples {
  return {
    step,
    first: larger(first, firstFactor(inclusive(min), step)),
    last: smaller(last, lastFactor(inclusive(max), step)),
  }
}

/** @param places the decimal places to use, unless the shape needs more or allows fewer */
function multiplesOf(shape: NumberShape, places: number): Multiples {
  const { min, max, scale = MAX_EXPONENT + 2 } = shape
  const withStep = (step: Decimal): Multiples => ({
    step,
    first: min ? firstFactor(min, step) : -UNBOUNDED,
    last: max ? lastFactor(max, step) : UNBOUNDED,
  })
  if (shape.step) return withStep(shape.step)
  const needed = Math.max(0, -(min?.value.exponent ?? 0), -(max?.value.exponent ?? 0)) + 2
  for (let count = Math.min(places, scale); ; count++) {
    const multiples = withStep({ digits: 1n, exponent: -count })
    const isFinest = count >= Math.min(scale, needed)
    if (isFinest || multiples.last - multiples.first >= MIN_VALUES) return multiples
  }
}

/** Returns the largest factor of the step that an upper bound allows. */
function lastFactor({ value, isExclusive }: Bound, step: Decimal): bigint {
  const shift = value.exponent - step.exponent
  const dividend = value.digits * 10n ** BigInt(Math.max(shift, 0))
  const divisor = step.digits * 10n ** BigInt(Math.max(-shift, 0))
  const rest = dividend % divisor
  return dividend / divisor - (rest < 0n || (rest === 0n && isExclusive) ? 1n : 0n)
}

function firstFactor({ value, isExclusive }: Bound, step: Decimal): bigint {
  return -lastFactor({ value: { ...value, digits: -value.digits }, isExclusive }, step)
}

function uniform({ step, first, last }: Multiples): ValueGenerator {
  const count = last - first + 1n
  if (count > 2n ** 48n) {
    return (sequence) => new JsonNumber(formatDecimal(first + below(sequence, count), step))
  }
  const maxOffset = Number(count) - 1
  return (sequence) =>
    new JsonNumber(formatDecimal(first + BigInt(sequence.int(0, maxOffset)), step))
}

function below(sequence: Sequence, limit: bigint): bigint {
  let bits = 0n
  for (let range = 1n; range < limit << 32n; range <<= 32n) {
    bits = (bits << 32n) | BigInt(sequence.int(0, 2 ** 32 - 1))
  }
  return bits % limit
}

/** Formats a multiple of a step, without an exponent or trailing zeros. */
export function formatDecimal(factor: bigint, { digits, exponent }: Decimal): string {
  const product = factor * digits
  if (product === 0n || exponent === 0) return String(product)
  if (exponent > 0) return String(product) + '0'.repeat(exponent)
  const text = String(product < 0n ? -product : product).padStart(1 - exponent, '0')
  const fraction = text.slice(exponent).replace(/0+$/, '')
  return `${product < 0n ? '-' : ''}${text.slice(0, exponent)}${fraction && '.'}${fraction}`
}

const larger = (a: bigint, b: bigint): bigint => (a > b ? a : b)
const smaller = (a: bigint, b: bigint): bigint => (a < b ? a : b)
