/** Converts events, which are rows of application data, to records whose value is the whole row. */

import { isObject, type Json, printJson } from '../../../util/json.ts'
import { withoutBranchName } from '../../schema-registry/decoding/typed-json.ts'
import { fieldNames, jsonPath } from '../json/json-path.ts'
import { textOf } from '../values/operand.ts'
import { bytesOf } from '../values/seed-value.ts'
import type { PreparedRecord } from '../write/packed-records.ts'
import { caseMatcher } from './delimited-text.ts'
import type { RowOptions } from './row-options.ts'
import { TimestampColumn, type TimestampOptions } from './timestamp-column.ts'

const NO_HEADERS: PreparedRecord['headers'] = []
/** Fields that suggest a record or a seed. A timestamp does not, because most events have one. */
const RECORD_FIELD =
  /^(key|value|topics?|partition|headers|header\..*|records|schemas|compressed|partitioncount)$/

/** Tests whether the fields of a first row are clearly not those of a record, even a misspelled one. */
export function areEventFields(fields: readonly string[]): boolean {
  const names = fields.map((name) => name.toLowerCase())
  const has = (...all: string[]): boolean => all.every((name) => names.includes(name))
  if (has('key', 'value') || has('offset', 'partition') || has('offset', 'payload')) return false
  const own = names.filter((name) => RECORD_FIELD.test(name)).length
  return names.filter((name) => name !== '' && name !== 'timestamp').length - own > own
}

/** Converts the events of one file. */
export class EventConverter {
  /** Whether the key or the timestamp comes from the event, which otherwise need not be parsed. */
  readonly usesFields: boolean
  readonly #timestamps: TimestampColumn
  private readonly options: RowOptions & TimestampOptions

  constructor(options: RowOptions & TimestampOptions) {
    this.options = options
    this.usesFields = (options.keyField ?? options.timestampField) !== undefined
    this.#timestamps = new TimestampColumn(options)
  }

  /** Returns a record with a null value and the current time. @throws TypeError if it needs a key field */
  tombstone(at: string): PreparedRecord {
    const { keyField } = this.options
    if (keyField !== undefined) throw new TypeError(`${at} is null, so it has no field ${keyField}`)
    return {
      partition: undefined,
      key: null,
      value: null,
      headers: NO_HEADERS,
      timestamp: undefined,
    }
  }

  /** @throws TypeError if the key or the timestamp is missing or invalid */
  record(
    at: string,
    event: Json,
    value: Buffer = Buffer.from(printJson(event)),
    key: Buffer | null = this.#keyOf(at, event),
  ): PreparedRecord {
    const { timestampField } = this.options
    return {
      partition: undefined,
      key,
      value,
      headers: NO_HEADERS,
      timestamp:
        timestampField === undefined
          ? undefined
          : this.timestampFrom(at, fieldOf(at, event, timestampField)),
    }
  }

  /** Converts the value of an event's key field. */
  keyFrom(at: string, field: Json): Buffer | null {
    return keyFrom(`${at}.${this.options.keyField}`, field)
  }

  /** Converts the value of an event's timestamp field. @throws TypeError if it is invalid */
  timestampFrom(at: string, field: Json): number {
    return this.#timestamps.ofEvent(`${at}.${this.options.timestampField}`, field)
  }

  #keyOf(at: string, event: Json): Buffer | null {
    const { keyField } = this.options
    return keyField === undefined ? null : keyOf(at, event, keyField)
  }
}

/** Returns the text of a field as a key, which is null if the field is null or empty. @throws TypeError */
export function keyOf(at: string, event: Json, path: string): Buffer | null {
  return keyFrom(`${at}.${path}`, fieldOf(at, event, path))
}

const keyFrom = (at: string, field: Json): Buffer | null =>
  field === null ? null : bytesOf(at, textOf(field) || null)

const mayBePath = (field: string): boolean => /[.[]/.test(field)

/** Returns the keys that lead to a field that is no top-level member, if they are all that its path has. */
export function pathNamesOf(field: string): readonly string[] | undefined {
  try {
    return mayBePath(field) ? fieldNames(field) : undefined
  } catch {
    // The text can still be the name of a member.
    return undefined
  }
}

function findFields(event: Json, path: string): readonly Json[] {
  const fields = withoutBranchName(event)
  if (isObject(fields)) {
    const name = fields.has(path) ? path : caseMatcher([...fields.keys()])(path)
    if (fields.has(name)) return [withoutBranchName(fields.get(name)!)]
  }
  return mayBePath(path) ? jsonPath(path)(event) : []
}

export const hasField = (event: Json, path: string): boolean => findFields(event, path).length > 0

/** Returns the field with a name, or else at a path. @throws TypeError unless there is exactly one */
export function fieldOf(at: string, event: Json, path: string): Json {
  const found = findFields(event, path)
  if (found.length === 1) return found[0]!
  if (found.length > 1) throw new TypeError(`${at} has ${found.length} values at ${path}`)
  const names = isObject(event) ? `; its fields: ${[...event.keys()].join(', ')}` : ''
  throw new TypeError(`${at} has no field ${path}${names}`)
}
