/** Converts CSV cells to the types of a schema's fields. */

import { NANOS_PER_MS } from '../../../util/iso-8601.ts'
import { type Json, JsonNumber, parseJson, printJson } from '../../../util/json.ts'
import { unitNanos } from '../../schema-registry/decoding/typed-json.ts'
import { caseMatcher } from '../read/delimited-text.ts'
import { EXACT_JSON } from '../values/exact-records.ts'
import { FormattedNumbers } from '../values/formatted-numbers.ts'
import { isoDateTime } from '../values/timestamp.ts'
import type { SchemaFields } from './field-types.ts'

const NUMBER = /^(?:\+|(-))?(?=\.?\d)(\d*)(\.\d+)?(e[+-]?\d+)?$/i
/** ISO 8601's basic format. As a number of days, it would be after the year 9999. */
const BASIC_DATE = /^([12]\d{3})(\d\d)(\d\d)$/
const NUMERIC_TYPES = ['int', 'long', 'float', 'double', 'decimal', 'integer', 'number']
/** The serial numbers that spreadsheets have for 1 January of these years. */
const SERIAL_1970 = 25_569
const SERIAL_2100 = 73_051

interface Column {
  readonly field: string
  readonly isNullable: boolean
  readonly isText: boolean
  readonly isEnum: boolean
  readonly isNumeric: boolean
  /** Avro's logical type, if the field accepts only dates or timestamps. */
  readonly dateType: string | undefined
}

/** Converts the rows of one table to JSON. An invalid cell stays text, which the schema rejects. */
export class RowConverter {
  #columns: ReadonlyMap<string, Column> = new Map()
  readonly #numbers = new FormattedNumbers()
  private readonly fields: SchemaFields

  constructor(fields: SchemaFields) {
    this.fields = fields
  }

  /** @throws TypeError for an ambiguous number or date */
  convert(at: string, cells: ReadonlyMap<string, string>): string {
    // The unnamed column of row labels is absent where it is empty.
    if (cells.size > this.#columns.size) this.#columns = this.#match([...cells.keys()])
    const row = new Map<string, Json>()
    for (const [name, text] of cells) {
      const column = this.#columns.get(name)!
      if (text === '' && column.isNullable) row.set(column.field, null)
      else if (column.isText || (column.isEnum && text !== '')) row.set(column.field, text)
      else if (text !== '') row.set(column.field, this.#typed(at, column, text.trim()))
    }
    return printJson(row)
  }

  #match(names: readonly string[]): Map<string, Column> {
    const { types } = this.fields
    const fieldFor = caseMatcher([...types.keys()])
    const columnFor = caseMatcher(names)
    const renamed = new Map<string, string>()
    for (const name of names) {
      const field = fieldFor(name)
      if (field !== name && columnFor(field) === name) renamed.set(name, field)
    }
    return new Map(names.map((name) => [name, columnOf(renamed.get(name) ?? name, this.fields)]))
  }

  #typed(at: string, { field, isNumeric, dateType }: Column, text: string): Json {
    if (isNumeric) {
      try {
        return parseCell(this.#numbers.normalize(text))
      } catch (cause) {
        throw new TypeError(`${at}.${field}: ${(cause as Error).message}`, { cause })
      }
    }
    if (dateType === undefined) return parseCell(text)
    if (dateType === 'date' && BASIC_DATE.test(text)) return text.replace(BASIC_DATE, '$1-$2-$3')
    if (!NUMBER.test(text)) return isoDateTime(text) ?? parseCell(text)
    if (mayBeSerialDate(Number(text)))
      throw serialDateError(`${at}.${field}`, Number(text), dateType)
    return parseCell(text)
  }
}

function columnOf(field: string, fields: SchemaFields): Column {
  const all = fields.types.get(field) ?? []
  const types = all.filter((type) => type !== 'null')
  return {
    field,
    isNullable: all.includes('null'),
    isText: all.length === 0 || all.includes('string'),
    isEnum: all.includes('enum'),
    isNumeric: types.length > 0 && types.every((type) => NUMERIC_TYPES.includes(type)),
    dateType: types.every((type) => /^date$|timestamp/.test(type)) ? types[0] : undefined,
  }
}

const mayBeSerialDate = (number: number): boolean =>
  Number.isInteger(number) && number >= SERIAL_1970 && number < SERIAL_2100

function serialDateError(at: string, number: number, type: string): TypeError {
  const stored = dayOf(number, type)
  const serial = dayOf(number - SERIAL_1970, 'date')
  return new TypeError(
    `${at} is ${number}, which is ${serial} in a spreadsheet, but ${stored} when counted from 1970. Format the column as YYYY-MM-DD`,
  )
}

function dayOf(count: number, type: string): string {
  const ms = Number((BigInt(count) * unitNanos(type)) / NANOS_PER_MS)
  return new Date(ms).toISOString().slice(0, 'YYYY-MM-DD'.length)
}

/** Reads a number, a boolean or a JSON structure. Other text is unchanged. */
export function parseCell(text: string): Json {
  const [number, sign = '', whole = '', fraction = '', exponent = ''] = NUMBER.exec(text) ?? []
  if (number) return new JsonNumber(sign + (whole.replace(/^0+/, '') || '0') + fraction + exponent)
  if (/^(true|false)$/i.test(text)) return text.toLowerCase() === 'true'
  try {
    return /^[[{]/.test(text) ? parseJson(text, EXACT_JSON) : text
  } catch {
    return text
  }
}
