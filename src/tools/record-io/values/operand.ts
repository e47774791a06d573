import {
  type DateTime,
  epochNanos,
  NANOS_PER_DAY,
  parseDateTime,
  parseTime,
} from '../../../util/iso-8601.ts'
import { isArray, type Json, JsonNumber, printJson, quoted } from '../../../util/json.ts'
import type { JsonOutput } from '../../schema-registry/decoding/json-output.ts'
import {
  isEnumNote,
  type TemporalType,
  TypedScalar,
  unitNanos,
  type ValueType,
} from '../../schema-registry/decoding/typed-json.ts'
import { compareDecimals, type Decimal, decimal } from '../../schema-registry/json/decimal.ts'

/**
 * A number as for sorting, or NaN if the values differ but have no order. If they cannot be compared, a
 * description of the field's type and of the operands that it accepts.
 */
export type Comparison = number | string

const NOT_FINITE = /^(NaN|-?Infinity)$/
/** Marks an identifier, such as a postal code or a phone number. */
const SIGNIFICANT_PREFIX = /^(0\d|\+)/

/** The right side of a condition, which is read according to the type of each value. */
export class Operand {
  readonly #number: Decimal | undefined
  readonly #double: number
  readonly #dateTime: DateTime | undefined
  /** The JSON of the only string that is equal, if this is a test for that. */
  readonly #equalJson: Buffer | undefined
  private readonly text: string
  private readonly isQuoted: boolean
  private readonly isOrdering: boolean

  /** @param isOrdering false for a test of equality */
  constructor(text: string, isQuoted: boolean, isOrdering: boolean) {
    this.text = text
    this.isQuoted = isQuoted
    this.isOrdering = isOrdering
    this.#number = isQuoted ? undefined : numberIn(text)
    this.#double = this.#number ? Number(text) : Number.NaN
    this.#dateTime = parseDateTime(text)
    const isText = !isOrdering && this.isPlainText && (isQuoted || text !== 'null')
    this.#equalJson = isText ? Buffer.from(quoted(text)) : undefined
  }

  /** Whether a string without a schema type is equal only if it has the same characters. */
  get isPlainText(): boolean {
    return this.isQuoted || (this.#number === undefined && this.#dateTime === undefined)
  }

  compare(value: Json): Comparison {
    const { text, isOrdering } = this
    if (text === 'null' && !this.isQuoted) {
      if (isOrdering) return 'compared with null, which supports only = and !='
      return value === null ? 0 : Number.NaN
    }
    if (value === null) return Number.NaN
    if (typeof value === 'string') return this.compareText(value)
    if (value instanceof TypedScalar) return this.#typed(value.type, textOf(value))
    if (value instanceof JsonNumber) return this.#numeric(value.text)
    if (typeof value === 'boolean') {
      const isValid = !isOrdering && (text === 'true' || text === 'false')
      return isValid ? order(String(value), text) : 'a boolean: use =true or =false'
    }
    if (!isOrdering && /^[[{]/.test(text)) return order(printJson(value), text)
    return isArray(value)
      ? 'an array: select its elements with [*]'
      : 'an object: select one of its fields'
  }

  /** Like {@link compare}, but allocates nothing. Returns undefined unless the value is a simple number or string. */
  compareOutput(output: JsonOutput): number | undefined {
    if (this.#number !== undefined) {
      // Rounding keeps the order, so only equal doubles need all their digits.
      const difference = output.shortNumber() - this.#double
      return difference < 0 || difference > 0 ? difference : undefined
    }
    const type = output.rootType
    if (this.#equalJson === undefined || (type !== 'string' && !isEnumNote(type))) return undefined
    return output.equals(this.#equalJson) ? 0 : Number.NaN
  }

  /** Compares text without a schema type, which may hold a number or a date. */
  compareText(value: string): Comparison {
    const { text } = this
    const number = this.#number && numberIn(value)
    if (!this.isOrdering) {
      const isAmount = number && !SIGNIFICANT_PREFIX.test(value) && !SIGNIFICANT_PREFIX.test(text)
      return isAmount ? compareDecimals(number, this.#number!) : this.#textEquality(value)
    }
    if (number) return compareDecimals(number, this.#number!)
    if (this.#number) return 'not a number: quote the operand to compare text'
    if (this.isQuoted || this.#dateTime === undefined) return order(value, text)
    const time = parseDateTime(value)
    if (time === undefined) return 'not an ISO 8601 date: quote the operand to compare text'
    return this.#chronological(time)
  }

  /** Compares dates as the ordering operators do, and anything else as text. */
  #textEquality(value: string): number {
    const time = this.isQuoted ? undefined : this.#dateTime && parseDateTime(value)
    return time && this.#chronological(time) === 0 ? 0 : order(value, this.text)
  }

  #chronological(time: DateTime): Comparison {
    const isLocal = time.offsetNanos === undefined
    return this.#instant(isLocal ? time.localNanos : epochNanos(time), isLocal)
  }

  #typed(type: ValueType, value: string): Comparison {
    const { text, isOrdering } = this
    switch (type) {
      case 'string':
        return isOrdering ? this.compareText(value) : this.#textEquality(value)
      case 'uuid':
        return order(value.toLowerCase(), text.toLowerCase())
      case 'number':
        return this.#numeric(value)
      case 'enum':
        return isOrdering || this.#number
          ? 'an enum: use = or != with a symbol'
          : order(value, text)
      case 'Timestamp':
        return this.#instant(epochNanos(parseDateTime(value)!), false)
      case 'Duration': {
        const seconds = text.endsWith('s') ? numberIn(text.slice(0, -1)) : undefined
        if (seconds === undefined) return 'a duration: compare it with seconds, such as 1.5s'
        return compareDecimals(decimal(value.slice(0, -1)), seconds)
      }
      default:
        return numberIn(text) ? this.#numeric(value) : this.#temporal(type, BigInt(value))
    }
  }

  #numeric(value: string): Comparison {
    const { text } = this
    if (this.isQuoted && !this.isOrdering) return order(value, text)
    if (this.#number === undefined && !NOT_FINITE.test(text)) {
      return 'a number: compare it with an unquoted number'
    }
    // Rounding keeps the order, so only equal doubles need all their digits.
    const difference = Number(value) - this.#double
    if (difference < 0 || difference > 0) return difference
    const number = numberIn(value)
    if (number && this.#number) return compareDecimals(number, this.#number)
    return value === text ? 0 : Number(value) - Number(text)
  }

  #temporal(type: TemporalType, value: bigint): Comparison {
    const nanos = value * unitNanos(type)
    if (!type.startsWith('time-')) return this.#instant(nanos, !type.startsWith('timestamp-'))
    const time = parseTime(this.text)
    return time === undefined
      ? 'a time of day: compare it with a time such as 10:30:00'
      : order(nanos, time)
  }

  /** Compares a point in time. An operand without a time stands for its whole day. */
  #instant(nanos: bigint, isLocal: boolean): Comparison {
    const bound = this.#dateTime
    if (bound === undefined) {
      return 'a date or timestamp: compare it with a valid ISO 8601 value, such as 2026-01-31 or 2026-01-31T10:00:00'
    }
    if (!bound.hasTime) {
      const midnight = (localNanos: bigint): bigint =>
        isLocal ? localNanos : epochNanos({ ...bound, localNanos })
      if (nanos < midnight(bound.localNanos)) return -1
      return Number(nanos >= midnight(bound.localNanos + NANOS_PER_DAY))
    }
    if (!isLocal) return order(nanos, epochNanos(bound))
    if (bound.offsetNanos === undefined) return order(nanos, bound.localNanos)
    return "a date or time without a time zone: remove the operand's time zone"
  }
}

/** Returns the content of a string, and the JSON of any other value. */
export function textOf(json: Json): string {
  const value = json instanceof TypedScalar ? json.value : json
  return typeof value === 'string' ? value : printJson(value)
}

const order = <T extends string | bigint>(a: T, b: T): number => (a < b ? -1 : Number(a > b))

const NUMBER = /^(?:(-)|\+)?(?=\.?\d)(\d*)(?:\.(\d*))?([eE][+-]?\d+)?$/
/** Longer digit strings are compared as text, because converting them takes too long. */
const MAX_NUMBER_LENGTH = 1000

function numberIn(text: string): Decimal | undefined {
  const match = text.length > MAX_NUMBER_LENGTH ? null : NUMBER.exec(text.trim())
  if (match === null) return undefined
  const [, sign = '', whole, fraction = '', exponent = ''] = match
  return decimal(`${sign}0${whole}.${fraction}0${exponent}`)
}
