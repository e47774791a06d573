import { NANOS_PER_MS } from '../../../util/iso-8601.ts'
import { type Json, printJson } from '../../../util/json.ts'
import { TypedScalar, unitNanos } from '../../schema-registry/decoding/typed-json.ts'
import { DATE_ORDERS, needsDateOrder, withYearFirst } from '../values/date-order.ts'
import { textOf } from '../values/operand.ts'
import { compactDateMs, timestampMs } from '../values/timestamp.ts'
import { AS_EVENTS, type Reading, ReadingError, type RowOptions } from './row-options.ts'

type Unit = NonNullable<RowOptions['timestampUnit']>

export const UNIT_NANOS = { s: 1_000_000_000n, ms: NANOS_PER_MS, us: 1000n, ns: 1n }
const UNIT_NAMES: Readonly<Record<Unit, string>> = {
  s: 'epoch seconds',
  ms: 'epoch milliseconds',
  us: 'epoch microseconds',
  ns: 'epoch nanoseconds',
  date: 'the digits of a date',
}
export const EPOCH_NUMBER = /^(\d{1,19})(?:\.(\d{1,20}))?$/
/** Epoch seconds in January 2038. By default, a topic refuses a record that is so far ahead. */
const MAX_PLAUSIBLE_SECONDS = 2 ** 31

const inUnit = (timestampUnit: Unit): Reading => ({
  action: `read it as ${UNIT_NAMES[timestampUnit]}`,
  options: { timestampUnit },
})

/** As milliseconds, the numbers of a smaller unit would be centuries away. */
const unitReadings = (likely: Unit): Reading[] =>
  likely === 'us' || likely === 'ns' ? [inUnit(likely)] : [inUnit(likely), inUnit('ms')]

/** Returns the likely unit of an epoch time. Milliseconds have 12 or 13 digits from 1973 to 2286. */
export function unitByDigits(digits: number): Unit {
  if (digits < 12) return 's'
  if (digits < 14) return 'ms'
  return digits < 17 ? 'us' : 'ns'
}

export interface TimestampOptions extends Pick<RowOptions, 'timestampUnit' | 'dateOrder'> {
  /** Whether the digits of an epoch time since 2001 decide its unit, because a schema has selected it. */
  readonly infersUnit?: boolean
}

/** Converts the timestamps of one file to epoch milliseconds. */
export class TimestampColumn {
  #isFirst = true
  private readonly options: TimestampOptions

  constructor(options: TimestampOptions) {
    this.options = options
  }

  /** Converts an event's field. @throws TypeError if it is invalid, or its unit is unclear */
  ofEvent(at: string, json: Json): number {
    const text = textOf(json).trim()
    const type =
      json instanceof TypedScalar && /^date|timestamp/.test(json.type) ? json.type : undefined
    const likely = this.options.timestampUnit || type ? 'ms' : this.#likelyUnit(text)
    const inferred =
      likely !== 'ms' && this.options.infersUnit && /^\d{10}/.test(text) ? likely : undefined
    if (likely !== 'ms' && inferred === undefined)
      throw new ReadingError(unclearUnit(at, text), unitReadings(likely))
    const ms = this.#convert(text, type, inferred ?? this.options.timestampUnit)
    if (ms !== undefined && ms >= 0) return ms
    const found = printJson(json).slice(0, 40)
    if (needsDateOrder(text)) throw this.#dateOrderError(`${at} is ${found}`, text)
    if (/^-\d/.test(text))
      throw new TypeError(`${at} is ${found}, but Kafka timestamps cannot be negative`)
    throw new TypeError(
      `${at} must be an epoch time or an ISO 8601 date since 1970, but is ${found}`,
    )
  }

  /** Converts a record's `timestamp`, if it is a number with a given unit, or a date that needs an order. @throws TypeError */
  ofRecord(at: string, text: string): number | undefined {
    const hasUnit = this.options.timestampUnit !== undefined && EPOCH_NUMBER.test(text)
    return hasUnit || needsDateOrder(text) ? this.ofEvent(`${at}.timestamp`, text) : undefined
  }

  /** Offers the orders in which a date is valid. */
  #dateOrderError(subject: string, text: string): TypeError {
    const readings = DATE_ORDERS.filter(
      (order) => (timestampMs(withYearFirst(text, order)) ?? -1) >= 0,
    ).map((dateOrder) => ({ action: `read dates as ${dateOrder}`, options: { dateOrder } }))
    if (readings.length === 0) return new TypeError(`${subject}, which is no date since 1970`)
    const { dateOrder } = this.options
    const problem = dateOrder ? `is no ${dateOrder} date` : 'needs the order of day and month'
    return new ReadingError(`${subject}, which ${problem}`, readings)
  }

  /**
   * Checks that a record's `timestamp` looks like milliseconds. Tests use small values on purpose.
   *
   * @throws ReadingError
   */
  checkRecord(at: string, text: string): void {
    const likely = this.#likelyUnit(text)
    const areSeconds = /^\d{10}\b/.test(text) && Number(text) < MAX_PLAUSIBLE_SECONDS
    if (likely === 'ms' || (likely === 's' && !areSeconds)) return
    const readings = [...unitReadings(likely), AS_EVENTS]
    throw new ReadingError(unclearUnit(`${at}.timestamp`, text), readings)
  }

  #likelyUnit(text: string): Unit {
    const digits = EPOCH_NUMBER.exec(text)?.[1]?.length
    if (digits === undefined) return 'ms'
    // Some milliseconds in 1976 look like dates, so only the first row is evidence.
    const isDate = this.#isFirst && compactDateMs(text) !== undefined
    this.#isFirst = false
    return isDate ? 'date' : unitByDigits(digits)
  }

  /** @param type an Avro logical type */
  #convert(text: string, type: string | undefined, unit: Unit | undefined): number | undefined {
    const { dateOrder } = this.options
    const [, whole, fraction = ''] = EPOCH_NUMBER.exec(text) ?? []
    if (whole === undefined) return timestampMs(withYearFirst(text, dateOrder))
    if (unit === 'date') return compactDateMs(text)
    const nanos = type && !unit ? unitNanos(type) : UNIT_NANOS[unit ?? 'ms']
    const scale = NANOS_PER_MS * 10n ** BigInt(fraction.length)
    return timestampMs(Number((BigInt(whole + fraction) * nanos) / scale))
  }
}

const unclearUnit = (at: string, text: string): string =>
  `${at} is ${text}, which may not be epoch milliseconds`
