/** Milliseconds by unit. The console's page uses this module too. */
const UNITS: readonly (readonly [names: RegExp, ms: number])[] = [
  [/^(ms|milliseconds?)$/, 1],
  [/^(s|secs?|seconds?)$/, 1000],
  [/^(m|mins?|minutes?)$/, 60_000],
  [/^(h|hrs?|hours?)$/, 3_600_000],
  [/^(d|days?)$/, 86_400_000],
  [/^(w|weeks?)$/, 604_800_000],
]
const TERM = /(\d+(?:\.\d+)?)\s*([a-z]+)\s*/gy

/**
 * Parses a relative time such as `90s`, `1h ago`, `1h30m`, `2 days ago` or `now`.
 *
 * @returns the age in whole milliseconds, or undefined if the text is not a relative time
 */
export function parseAge(text: string): number | undefined {
  const terms = text
    .trim()
    .toLowerCase()
    .replace(/\sago$/, '')
  if (terms === 'now') return 0
  let [ageMs, length] = [0, 0]
  for (const [term, count, unit] of terms.matchAll(TERM)) {
    const found = UNITS.find(([names]) => names.test(unit!))
    if (found === undefined) return undefined
    ageMs += Number(count) * found[1]
    length += term.length
  }
  return length > 0 && length === terms.length ? Math.round(ageMs) : undefined
}
