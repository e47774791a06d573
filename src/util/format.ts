/** Maximum number of items in a list. */
const MAX_NAMED = 3

/** Formats a list as `orders, bills and 4 more`, or `nothing` if it is empty. */
export function listed(all: readonly string[], most = MAX_NAMED): string {
  if (all.length > most)
    return `${all.slice(0, most - 1).join(', ')} and ${all.length - most + 1} more`
  if (all.length < 2) return all[0] ?? 'nothing'
  return `${all.slice(0, -1).join(', ')} and ${all.at(-1)}`
}

/** Like {@link listed}, for the evidence of a diagnosis, which names more items. */
export const listText = (all: readonly string[]): string => listed(all, 6)

/** Returns `record` for a count of 1, and otherwise `records`. */
export const plural = (count: number, one: string, many = `${one}s`): string =>
  count === 1 ? one : many

/** Formats a count as `1 record` or `3 records`. */
export const counted = (count: number, one: string, many?: string): string =>
  `${count} ${plural(count, one, many)}`

/** Formats a duration as `0.4 ms`, `12 ms`, `1.5 s`, `14 min 19 s` or `2 h 5 min`. */
export function formatDuration(ms: number): string {
  if (ms < 10) return `${Number(ms.toFixed(1))} ms`
  if (ms < 1000) return `${Math.round(ms)} ms`
  if (ms < 120_000) return `${Number((ms / 1000).toFixed(1))} s`
  return ms < 3_600_000 ? sexagesimal(ms / 1000, 'min', 's') : sexagesimal(ms / 60_000, 'h', 'min')
}

function sexagesimal(amount: number, largeUnit: string, unit: string): string {
  const rounded = Math.round(amount)
  const rest = rounded % 60
  return `${Math.floor(rounded / 60)} ${largeUnit}${rest === 0 ? '' : ` ${rest} ${unit}`}`
}

export const SIZE_PREFIXES: readonly string[] = ['', 'k', 'M', 'G', 'T']

/** Formats a size as `512 B` or `1.5 GB`. */
export function sizeText(bytes: number): string {
  const power = Math.min(Math.floor(Math.log10(Math.max(1, bytes)) / 3), SIZE_PREFIXES.length - 1)
  return `${Number((bytes / 1000 ** power).toFixed(1))} ${SIZE_PREFIXES[power]}B`
}

/** Truncates a text that exceeds `maxLength`, and then ends it with an ellipsis. */
export const excerpt = (text: string, maxLength: number): string =>
  text.length > maxLength ? `${text.slice(0, maxLength)}…` : text
