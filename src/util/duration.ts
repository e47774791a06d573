const UNITS_MS: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
}

/** Converts a duration to whole milliseconds. @throws TypeError if it is invalid */
export function durationMs(duration: number | string): number {
  if (typeof duration === 'number') {
    if (Number.isFinite(duration) && duration >= 0) return Math.round(duration)
  } else {
    const match = /^(\d+(?:\.\d+)?)(ms|s|m|h|d)$/.exec(duration)
    if (match !== null) return Math.round(Number(match[1]) * UNITS_MS[match[2]!]!)
  }
  throw new TypeError(
    `Invalid duration ${duration}: use a value such as 1500, '45s', '1.5h' or '7d'`,
  )
}
