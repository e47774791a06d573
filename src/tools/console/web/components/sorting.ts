/** The value that orders a row. Rows without one come last in both directions. */
export type SortKey = string | number | null | undefined

export interface Sort {
  /** The title of the column. */
  readonly title: string
  readonly direction: 'ascending' | 'descending'
}

/** Puts `orders-2` before `orders-10`. */
const collator = new Intl.Collator(undefined, { numeric: true })

/** Returns the sort after a click on a column: ascending, then descending, then the original order. */
export function nextSort(sort: Sort | undefined, title: string): Sort | undefined {
  if (sort?.title !== title) return { title, direction: 'ascending' }
  return sort.direction === 'ascending' ? { title, direction: 'descending' } : undefined
}

/** Returns the indexes of the keys in sorted order. Equal keys keep their order. */
export function sortedIndexes(
  keys: readonly SortKey[],
  direction: Sort['direction'],
): readonly number[] {
  const sign = direction === 'ascending' ? 1 : -1
  return [...keys.keys()].sort((i, j) => {
    const [a, b] = [keys[i], keys[j]]
    if (a == null || b == null) return Number(a == null) - Number(b == null)
    const isNumeric = typeof a === 'number' && typeof b === 'number'
    return sign * (isNumeric ? a - b : collator.compare(String(a), String(b)))
  })
}
