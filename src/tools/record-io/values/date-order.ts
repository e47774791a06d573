// Dates such as `12/1/2010 8:26`, whose order of day and month must be stated.

export const DATE_ORDERS = ['day-first', 'month-first'] as const
export type DateOrder = (typeof DATE_ORDERS)[number]

const YEAR_LAST = /^(\d\d?)([-/.])(\d\d?)\2(\d{4}|\d\d)((?!\d).*)$/
const YEAR_FIRST = /^(\d{4})\/(\d+)\/(\d+)(.*)$/

export const needsDateOrder = (text: string): boolean => YEAR_LAST.test(text)

/** Rewrites such a date as `2010/12/1 8:26`. Any other text is unchanged, as is all text without an order. */
export function withYearFirst(text: string, order: DateOrder | undefined): string {
  const [, first, , second, year, time] = (order && YEAR_LAST.exec(text)) ?? []
  if (year === undefined) return text
  const [month, day] = order === 'month-first' ? [first, second] : [second, first]
  return `${fullYear(year)}/${month}/${day}${time}`
}

/** Reverses {@link withYearFirst}, with the separator and the length of the year of an original date. */
export function withYearLast(text: string, order: DateOrder, original: string): string {
  const [, , separator, , originalYear] = YEAR_LAST.exec(original)!
  const [, year, month, day, time] = YEAR_FIRST.exec(text)!
  const parts = order === 'month-first' ? [month, day] : [day, month]
  return [...parts, year!.slice(-originalYear!.length)].join(separator) + time
}

/** Adds the century to a year of two digits, as RFC 2822 does in section 4.3. */
export const fullYear = (year: string): string => year.padStart(4, Number(year) < 50 ? '20' : '19')
