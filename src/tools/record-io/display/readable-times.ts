// Shows Avro's dates and times as the ISO 8601 text that a write accepts, instead of as numbers.

import { NANOS_PER_DAY, NANOS_PER_MS } from '../../../util/iso-8601.ts'
import {
  type JsonText,
  type TypeNote,
  unitNanos,
} from '../../schema-registry/decoding/typed-json.ts'

/** A long beyond 2^53 is in quotes. */
const INTEGER = /"?(-?\d+)"?/y
const MIN_MS = BigInt(Date.parse('0001-01-01T00:00:00Z'))
const MAX_MS = BigInt(Date.parse('9999-12-31T23:59:59.999Z'))

const isTemporal = (type: TypeNote): type is TypeNote & string =>
  typeof type === 'string' && /^(date|time|local-)/.test(type)

/** Returns decoded JSON in which each date and time is a string. */
export function withReadableTimes({ json, types }: JsonText): string {
  let result = ''
  let end = 0
  for (const [offset, type] of types ?? []) {
    if (!isTemporal(type)) continue
    INTEGER.lastIndex = offset
    const match = INTEGER.exec(json)
    const text = match && readableTime(type, match[1]!)
    if (!text) continue
    result += `${json.slice(end, offset)}"${text}"`
    end = offset + match[0].length
  }
  return result + json.slice(end)
}

/** @returns undefined for another type, and for a value that ISO 8601 cannot represent */
export function readableTime(type: TypeNote, digits: string): string | undefined {
  if (!isTemporal(type)) return undefined
  const nanos = BigInt(digits) * unitNanos(type)
  const belowMs = ((nanos % NANOS_PER_MS) + NANOS_PER_MS) % NANOS_PER_MS
  const ms = (nanos - belowMs) / NANOS_PER_MS
  if (ms < MIN_MS || ms > MAX_MS) return undefined
  const [day, clock] = new Date(Number(ms)).toISOString().slice(0, -1).split('T')
  if (type === 'date') return day
  const time = `${clock}${String(belowMs).padStart(6, '0')}`.replace(/\.?(000)+$/, '')
  if (type.startsWith('time-')) return nanos >= 0n && nanos < NANOS_PER_DAY ? time : undefined
  return `${day}T${time}${type.startsWith('local-') ? '' : 'Z'}`
}
