import { invalidKey } from '../../../util/key-path.ts'
import { kindOf, type SeedValue } from './seed-value.ts'
import { timestampMs } from './timestamp.ts'

/**
 * A record to produce. Keys and values other than strings, bytes and null are serialized as JSON.
 */
export interface RecordSeed {
  /** Defaults to the Java client's hash of the key, or to round-robin without a key. */
  readonly partition?: number
  readonly key?: SeedValue
  /** Null is a tombstone. */
  readonly value?: SeedValue
  /** Values by name, or a list if a name repeats. */
  readonly headers?: Readonly<Record<string, SeedValue>> | readonly HeaderSeed[]
  /**
   * Milliseconds since the Unix epoch, a Date or an ISO 8601 string (default: the current time).
   */
  readonly timestamp?: number | string | Date
}

export interface HeaderSeed {
  readonly name: string
  readonly value: SeedValue
}

export const RECORD_FIELDS: readonly string[] = [
  'partition',
  'key',
  'value',
  'headers',
  'timestamp',
]

/** @throws TypeError */
export function checkRecord(at: string, value: unknown, moreFields: readonly string[] = []): void {
  const fields = RECORD_FIELDS.concat(moreFields)
  const { partition, headers, timestamp } = objectAt(at, value, fields)
  if (partition !== undefined) requireInteger(`${at}.partition`, partition, 0)
  if (headers !== undefined) checkHeaders(`${at}.headers`, headers)
  if (timestamp === undefined || timestampMs(timestamp) !== undefined) return
  const found =
    typeof timestamp === 'string' ? `, but is ${JSON.stringify(timestamp.slice(0, 40))}` : ''
  throw invalidKey(`${at}.timestamp`, `must be epoch milliseconds or an ISO 8601 date${found}`)
}

function checkHeaders(at: string, headers: unknown): void {
  if (!Array.isArray(headers)) {
    objectAt(at, headers)
    return
  }
  for (const [i, header] of headers.entries()) {
    const { name } = objectAt(`${at}[${i}]`, header, ['name', 'value'])
    if (typeof name !== 'string') throw invalidKey(`${at}[${i}].name`, 'must be a string')
  }
}

/**
 * @param fields the allowed fields; any by default
 * @throws TypeError
 */
export function objectAt(
  at: string,
  value: unknown,
  fields?: readonly string[],
): Record<string, unknown> {
  // Reject objects such as a URL or Map, which would appear empty.
  if (kindOf(value) !== '[object Object]') throw invalidKey(at, 'must be an object')
  const unknown = fields && Object.keys(value as object).find((name) => !fields.includes(name))
  if (unknown !== undefined) {
    throw invalidKey(at, `has an unknown field ${unknown}; valid fields: ${fields!.join(', ')}`)
  }
  return value as Record<string, unknown>
}

/** @throws TypeError */
export function requireInteger(at: string, value: unknown, min: number): void {
  if (Number.isSafeInteger(value) && (value as number) >= min) return
  throw invalidKey(at, `must be an integer of at least ${min}`)
}
