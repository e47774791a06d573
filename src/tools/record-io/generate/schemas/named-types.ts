/** The types that Avro, Kafka Connect and Debezium declare by a name, on top of a number or a string. */

import { NANOS_PER_DAY, NANOS_PER_MS } from '../../../../util/iso-8601.ts'
import { JsonNumber } from '../../../../util/json.ts'
import {
  type TemporalType,
  TypedScalar,
  unitNanos,
} from '../../../schema-registry/decoding/typed-json.ts'
import type { Shape } from '../values/shape.ts'

const TEMPORAL_TYPE = /^(date|(time|timestamp|local-timestamp)-(millis|micros|nanos))$/
const CONNECT_PREFIX = /^(io\.debezium\.(time|data)|org\.apache\.kafka\.connect\.data)\./

/** The logical type or the format of JSON Schema, by the last part of a `connect.name`. */
const CONNECT_TYPES = new Map([
  ['Date', 'date'],
  ['Time', 'time-millis'],
  ['MicroTime', 'time-micros'],
  ['NanoTime', 'time-nanos'],
  ['Timestamp', 'timestamp-millis'],
  ['MicroTimestamp', 'timestamp-micros'],
  ['NanoTimestamp', 'timestamp-nanos'],
  ['ZonedTimestamp', 'date-time'],
  ['ZonedTime', 'time'],
  ['IsoTimestamp', 'date-time'],
  ['Uuid', 'uuid'],
  ['Json', 'json'],
])

/**
 * @param name a `connect.name` or a logical type
 * @param type the underlying Avro type
 * @returns undefined if the name is unknown, or the type cannot hold its values
 */
export function namedTypeShape(name: unknown, type: string): Shape | undefined {
  if (typeof name !== 'string') return undefined
  const known = CONNECT_PREFIX.test(name) ? CONNECT_TYPES.get(name.split('.').at(-1)!) : name
  if (known === undefined) return undefined
  if (type === 'string')
    return { kind: 'string', format: known.includes('timestamp') ? 'date-time' : known }
  const fits = type === 'long' || (type === 'int' && ['date', 'time-millis'].includes(known))
  return fits && TEMPORAL_TYPE.test(known) ? timeShape(known as TemporalType) : undefined
}

export function timeShape(type: TemporalType): Shape {
  const unit = unitNanos(type)
  const format = (ms: number): TypedScalar => {
    const nanos = BigInt(ms) * NANOS_PER_MS
    const sinceMidnight = ((nanos % NANOS_PER_DAY) + NANOS_PER_DAY) % NANOS_PER_DAY
    const start = type === 'date' ? nanos - sinceMidnight : nanos
    const value = (type.startsWith('time-') ? sinceMidnight : start) / unit
    return new TypedScalar(type, new JsonNumber(String(value)))
  }
  return { kind: 'time', format }
}
