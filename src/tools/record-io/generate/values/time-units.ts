/** Finds the unit of an epoch time in a field's name or description. */

export type TimeUnit = 'seconds' | 'millis' | 'micros' | 'nanos'

const UNITS: readonly (readonly [unit: TimeUnit, words: string])[] = [
  ['nanos', 'ns|nsecs?|nanos?|nanoseconds?'],
  ['micros', '(?<=[._(]|in )us|usecs?|micros?|microseconds?'],
  ['millis', 'ms|msecs?|millis?|milliseconds?'],
  ['seconds', 's|secs?|seconds'],
]
const UNIT_GROUPS = UNITS.map(([, words]) => `(${words})`).join('|')
const FIRST_UNIT = new RegExp(`(?:^|[ (._])(?:${UNIT_GROUPS})(?![a-z])`, 'i')
/** `expires_in` is a duration. */
const NAME_SUFFIX = new RegExp(
  `(?<!expires)([._](in|utc|gmt|local|unix|since|epoch|${UNIT_GROUPS}))+$`,
)
const EPOCH_DOC =
  /\b(since|from) .{0,30}(epoch|1970)|\b(unix|posix|epoch)[ -](epoch|time|sec|milli)/i

export interface TimeHints {
  /** The name without its unit. */
  readonly stem: string
  readonly unit: TimeUnit | undefined
  /** Whether the field is stated to be an epoch time. */
  readonly isEpoch: boolean
}

/** @param name in snake case */
export function timeUnitOf(name: string, doc: string): TimeHints {
  const suffix = NAME_SUFFIX.exec(name)?.[0] ?? ''
  const isUnix = /unix|posix/i.test(name + doc)
  return {
    stem: name.slice(0, name.length - suffix.length),
    unit: unitIn(suffix) ?? unitIn(doc) ?? (isUnix ? 'seconds' : undefined),
    isEpoch: /unix|utc|[._]epoch[._]/.test(suffix) || EPOCH_DOC.test(doc),
  }
}

function unitIn(text: string): TimeUnit | undefined {
  const groups = FIRST_UNIT.exec(text)?.slice(1) ?? []
  return UNITS[groups.findIndex(Boolean)]?.[0]
}

export function epochText(ms: number, unit: TimeUnit): string {
  if (unit === 'seconds') return String(Math.floor(ms / 1000))
  return String(BigInt(ms) * { millis: 1n, micros: 1000n, nanos: 1_000_000n }[unit])
}
