const NO_TIMESTAMP = -1
/** The largest value that a Date can hold. */
const MAX_DATE_MS = 8.64e15

/** Formats a protocol timestamp (ms since the Unix epoch). Returns undefined if it is out of range. */
export function formatTimestamp(timestamp: number | bigint): string | undefined {
  const ms = Number(timestamp)
  if (ms === NO_TIMESTAMP) return 'no timestamp'
  return ms < 0 || ms > MAX_DATE_MS ? undefined : new Date(ms).toISOString()
}
