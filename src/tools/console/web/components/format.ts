import { plural } from '../../../../util/format.ts'

const two = (n: number): string => String(n).padStart(2, '0')

/** Formats the browser's time zone at a time, such as `+09:00`, or `Z` for UTC. */
export function formatZone(atMs: number): string {
  const minutes = -Math.round(new Date(atMs).getTimezoneOffset())
  if (minutes === 0) return 'Z'
  const length = Math.abs(minutes)
  return `${minutes < 0 ? '-' : '+'}${two(Math.floor(length / 60))}:${two(length % 60)}`
}

/** Formats a time of day in the browser's time zone, such as `14:02:11.480+09:00`. */
export function formatTime(atMs: number): string {
  const at = new Date(atMs)
  const ms = String(at.getMilliseconds()).padStart(3, '0')
  return `${two(at.getHours())}:${two(at.getMinutes())}:${two(at.getSeconds())}.${ms}${formatZone(atMs)}`
}

const TIME_UNITS = [
  ['day', 86_400_000],
  ['h', 3_600_000],
  ['min', 60_000],
  ['s', 1000],
] as const

/** Formats a duration in at most two units, such as `480 ms`, `2.3 s`, `14 min 18 s` or `7 days`. */
export function formatDuration(ms: number): string {
  if (ms < 1000) return `${Math.floor(ms)} ms`
  if (ms < 10_000) return `${Math.floor(ms / 100) / 10} s`
  const first = TIME_UNITS.findIndex(([, length]) => ms >= length)
  const parts: string[] = []
  let rest = ms
  for (const [unit, length] of TIME_UNITS.slice(first, first + 2)) {
    const count = Math.floor(rest / length)
    rest %= length
    if (count > 0) parts.push(unit === 'day' ? formatCount(count, unit) : `${count} ${unit}`)
  }
  return parts.join(' ')
}

/** Formats a quantity with thin spaces, such as `12 480`. Offsets and IDs are shown as plain digits. */
export const formatNumber = (n: number): string =>
  String(n).replace(/\B(?=(\d{3})+(?!\d))/g, '\u2009')

/** Formats a count with its noun, such as `1 partition` or `3 partitions`. */
export const formatCount = (n: number, thing: string): string =>
  `${formatNumber(n)} ${plural(n, thing)}`

const SIZE_UNITS = ['bytes', 'kB', 'MB', 'GB', 'TB']

/** Formats a size, such as `812 bytes` or `1.4 MB`. */
export function formatBytes(bytes: number): string {
  if (bytes === 1) return '1 byte'
  let unit = 0
  let size = bytes
  while (size >= 1000 && unit < SIZE_UNITS.length - 1) {
    size /= 1000
    unit++
  }
  return `${unit === 0 || size >= 100 ? Math.round(size) : size.toFixed(1)} ${SIZE_UNITS[unit]}`
}

/**
 * Formats a timestamp in the browser's time zone, such as `2026-01-31 14:30:05.123+09:00`.
 *
 * @param isTime whether -1 is a time too, instead of a missing timestamp
 */
export function formatTimestamp(atMs: number, isTime = false): string {
  if (atMs === -1 && !isTime) return 'none'
  const local = new Date(atMs - Math.round(new Date(atMs).getTimezoneOffset()) * 60_000)
  // A producer can set a timestamp beyond the range of dates.
  if (Number.isNaN(local.getTime())) return String(atMs)
  return local.toISOString().slice(0, -1).replace('T', ' ') + formatZone(atMs)
}

const MAX_LONG = '9223372036854775807'
const MS_PER_UNIT: Readonly<Record<string, number>> = {
  ms: 1,
  seconds: 1000,
  minutes: 60_000,
  hours: 3_600_000,
}

/** Explains a config value in everyday units, such as `1 day` or `unlimited`; undefined if it needs none. */
export function explainConfig(name: string, value: string | null): string | undefined {
  const isRetention = /^(log\.)?(local\.)?retention\.(ms|minutes|hours|bytes)$/.test(name)
  if (value === MAX_LONG || (value === '-1' && isRetention)) return 'unlimited'
  if (value === null || !/^\d+$/.test(value)) return undefined
  const unit = name.slice(name.lastIndexOf('.') + 1)
  const amount = Number(value)
  if (unit === 'bytes') return amount >= 1000 ? formatBytes(amount) : undefined
  const ms = amount * (MS_PER_UNIT[unit] ?? 0)
  return ms >= 1000 ? formatDuration(ms) : undefined
}

/** Formats the time since an event in whole seconds, so that it does not flicker. */
export const formatAge = (ms: number): string =>
  ms < 1000 ? 'now' : `${formatDuration(Math.round(ms / 1000) * 1000)} ago`
