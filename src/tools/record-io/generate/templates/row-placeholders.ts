/** The placeholders that read a row of a data file. */
import { excerpt } from '../../../../util/format.ts'
import {
  isObject,
  type Json,
  JsonNumber,
  type JsonObject,
  printJson,
} from '../../../../util/json.ts'
import { fieldOf, hasField } from '../../read/events.ts'
import { parseCell } from '../../schemas/typed-cells.ts'
import { FormattedNumbers } from '../../values/formatted-numbers.ts'
import { computed, plainText, type Shape } from '../values/shape.ts'
import { type Call, CallError } from './call.ts'

const TYPES = ['any', 'text', 'number', 'boolean'] as const
const USAGE = `expected {{row.NAME(TYPE, DEFAULT)}} or {{row("NAME", TYPE, DEFAULT)}}, where the optional type is one of "${TYPES.join('", "')}"`
const ADD_ENTRY = 'Add an entry, or a type such as "any" after the table'
const MAX_SHOWN = 40

interface RowField {
  /** A column or a JSON path. It is undefined for the whole row. */
  readonly name: string | undefined
  /** The values that replace these texts. */
  readonly table: JsonObject | undefined
  /** Undefined if the table has to list every text. */
  readonly type: (typeof TYPES)[number] | undefined
  /** The value of a field that is absent, null or empty. */
  readonly fallback: Json | undefined
  readonly numbers: FormattedNumbers
}

export const isRowPlaceholder = (name: string): boolean => /^row(\.|$)/.test(name)

/** The row placeholders of one template, and their values in the current row. */
export class RowPlaceholders {
  /** The names that no row has had so far. */
  readonly unseen = new Set<string>()
  readonly #fields: RowField[] = []
  #values: readonly Json[] = []

  /** @throws CallError */
  add(call: Call): Shape {
    const [name, ...args] =
      call.name === 'row' ? call.args : [call.name.slice('row.'.length), ...call.args]
    const table = isObject(args[0]) ? (args.shift() as JsonObject) : undefined
    const [given = table ? undefined : 'any', fallback, ...rest] = args
    const type = TYPES.find((each) => each === given)
    const isName = name === undefined || typeof name === 'string'
    if (!isName || type !== given || rest.length > 0) throw new CallError(USAGE)
    if (name !== undefined) this.unseen.add(name)
    const field = { name, table, type, fallback, numbers: new FormattedNumbers() }
    const index = this.#fields.push(field) - 1
    return computed(() => this.#values[index]!)
  }

  /** Converts all fields, so that an error does not depend on a random choice. @throws TypeError */
  read(at: string, row: Json): void {
    this.#values = this.#fields.map((field) => {
      const { name, fallback } = field
      if (name === undefined) return row
      if (fallback !== undefined && !hasField(row, name)) return fallback
      this.unseen.delete(name)
      return converted(at, fieldOf(at, row, name), field)
    })
  }
}

function converted(at: string, value: Json, field: RowField): Json {
  const { name, table, type, fallback, numbers } = field
  const replacement = table?.get(plainText(value).trim())
  if (replacement !== undefined) return replacement
  const isEmpty = value === null || (typeof value === 'string' && value.trim() === '')
  if (isEmpty && fallback !== undefined) return fallback
  if (type === undefined)
    throw cellError(`${at}.${name}`, 'in the table of its placeholder', value, ADD_ENTRY)
  if (type === 'any' || value === null) return value
  if (type === 'text') return plainText(value)
  if (isEmpty) return null
  const text = plainText(value).trim()
  if (type === 'boolean' && /^(true|yes|1)$/i.test(text)) return true
  if (type === 'boolean' && /^(false|no|0)$/i.test(text)) return false
  if (type === 'number') {
    const number = numberOf(`${at}.${name}`, text, numbers)
    if (number instanceof JsonNumber) return number
  }
  const expected = type === 'number' ? 'a number' : 'true, false, yes, no, 1 or 0'
  const advice = `To replace this text, put a table such as {${JSON.stringify(excerpt(text, MAX_SHOWN))}: null} before the type`
  throw cellError(`${at}.${name}`, expected, value, advice)
}

const cellError = (at: string, expected: string, value: Json, advice: string): TypeError =>
  new TypeError(
    `${at} must be ${expected}, but is ${excerpt(printJson(value), MAX_SHOWN)}. ${advice}`,
  )

function numberOf(at: string, text: string, numbers: FormattedNumbers): Json {
  try {
    return parseCell(numbers.normalize(text))
  } catch (cause) {
    throw new TypeError(`${at}: ${(cause as Error).message}`, { cause })
  }
}
