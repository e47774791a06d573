import { excerpt } from '../../../util/format.ts'
import {
  buildJson,
  isObject,
  type Json,
  JsonError,
  JsonNumber,
  printJson,
} from '../../../util/json.ts'
import type { DecodedJson } from '../../schema-registry/decoding/data-job.ts'
import {
  typedBuilder,
  unitNanos,
  withoutBranchName,
} from '../../schema-registry/decoding/typed-json.ts'
import { jsonPath } from '../json/json-path.ts'
import { caseMatcher } from '../read/delimited-text.ts'
import type { RowOptions } from '../read/row-options.ts'
import { EPOCH_NUMBER, UNIT_NANOS, unitByDigits } from '../read/timestamp-column.ts'
import { EXACT_JSON } from '../values/exact-records.ts'
import { compactDate, dateText, epochTime, type WrittenTime } from './time-notation.ts'

/** Epoch seconds have nine digits from 1973 on. */
const MIN_EPOCH_DIGITS = 9

export interface ShiftOptions
  extends Pick<RowOptions, 'timestampField' | 'timestampUnit' | 'dateOrder'> {
  /** The names or paths of the value's fields whose times move with the record. */
  readonly shiftFields: readonly string[]
  /** The divisor of the gaps between times (default: 1). */
  readonly speed?: number | undefined
}

/** A string or a number, with its place in the text. */
class Token extends JsonNumber {
  readonly offset: number
  readonly value: string

  constructor(text: string, offset: number, value: string) {
    super(text)
    this.offset = offset
    this.value = value
  }
}

/** Moves the times in a JSON text, and leaves all other characters unchanged. */
export class FieldShifter {
  /** The fields that no value has had so far. */
  readonly unseen: Set<string>
  readonly #finders: ReadonlyMap<string, (root: Json) => readonly Json[]>
  private readonly options: ShiftOptions

  /** @throws TypeError for an invalid path */
  constructor(options: ShiftOptions) {
    this.options = options
    this.unseen = new Set(options.shiftFields)
    this.#finders = new Map(options.shiftFields.map((path) => [path, finderOf(path)]))
  }

  /**
   * Moves `fromMs` to `toMs`, and the other times with it. Absent, null and empty fields are skipped.
   *
   * @param fromMs by default, the time in the first field
   * @throws TypeError if a field is not a time
   */
  shift(at: string, value: DecodedJson, fromMs: number | undefined, toMs: number): string {
    const root = parseTokens(at, value)
    const { speed = 1 } = this.options
    const replacements = new Map<Token, string>()
    let originMs = fromMs
    for (const [path, find] of this.#finders) {
      for (const found of find(root)) {
        this.unseen.delete(path)
        if (found === null || (found instanceof Token && found.value.trim() === '')) continue
        const time = found instanceof Token ? this.#timeOf(path, found, value) : undefined
        if (!(found instanceof Token) || time === undefined) {
          throw new TypeError(
            `${at}.${path} is ${excerpt(printJson(found), 40)}, which cannot be shifted: expected a date, or an epoch time of a known unit`,
          )
        }
        originMs ??= time.ms
        const ms = toMs + Math.round((time.ms - originMs) / speed)
        const text = found.value.replace(found.value.trim(), time.write(ms))
        replacements.set(found, found.text.startsWith('"') ? JSON.stringify(text) : text)
      }
    }
    let { json } = value
    for (const [{ offset, text }, next] of [...replacements].sort(
      ([a], [b]) => b.offset - a.offset,
    )) {
      json = json.slice(0, offset) + next + json.slice(offset + text.length)
    }
    return json
  }

  #timeOf(path: string, token: Token, { types }: DecodedJson): WrittenTime | undefined {
    const text = token.value.trim()
    const type = types?.get(token.offset)
    // ProtoJSON omits a fraction of zero.
    if (type === 'Timestamp') return dateText(text.replace(/(:\d\d)Z$/, '$1.000Z'))
    const digits = EPOCH_NUMBER.exec(text)?.[1]?.length
    if (digits === undefined) return dateText(text, this.options.dateOrder)
    const { timestampField, timestampUnit } = this.options
    const inUnit = (unit: RowOptions['timestampUnit']) =>
      unit && (unit === 'date' ? compactDate(text) : epochTime(text, UNIT_NANOS[unit]))
    if (timestampUnit && path === timestampField) return inUnit(timestampUnit)
    if (typeof type === 'string' && /^date|timestamp/.test(type)) {
      return epochTime(text, unitNanos(type))
    }
    const unit = digits >= MIN_EPOCH_DIGITS ? unitByDigits(digits) : timestampUnit
    return compactDate(text) ?? inUnit(unit)
  }
}

/** Returns a search for a field by its name, in any letter case, or else by its path. */
function finderOf(path: string): (root: Json) => readonly Json[] {
  // A column's name need not be a valid path.
  const byPath = /[.[]|^\w+$/.test(path) ? jsonPath(path) : () => []
  return (root) => {
    if (!isObject(root)) return byPath(root)
    const field = root.get(root.has(path) ? path : caseMatcher([...root.keys()])(path))
    return field === undefined ? byPath(root) : [withoutBranchName(field)]
  }
}

function parseTokens(at: string, { json, types }: DecodedJson): Json {
  try {
    return buildJson<Json>(
      json,
      {
        ...typedBuilder(types),
        literal: (value, text, offset) =>
          typeof value === 'string' ? new Token(text, offset, value) : value,
        number: (text, offset) => new Token(text, offset, text),
      },
      { maxDepth: EXACT_JSON.maxDepth },
    )
  } catch (cause) {
    if (!(cause instanceof JsonError)) throw cause
    const problem = `${at}.value is not JSON, so its fields cannot be shifted: ${cause.reason}`
    throw new TypeError(problem, { cause })
  }
}
