interface Timed {
  readonly timestampMs: number
}

export interface MergedRow<R> {
  readonly row: R
  /** The index of the row's list. */
  readonly list: number
}

/**
 * Merges lists by always taking the earliest of their first rows, or that of the first list in a tie. The order within
 * each list is preserved, even if its timestamps are not sorted.
 *
 * @param sign -1 takes the latest row instead
 */
export function mergeByTime<R extends Timed>(
  lists: readonly (readonly R[])[],
  sign: 1 | -1,
): readonly MergedRow<R>[] {
  // A row cannot precede the earlier rows of its list, so it is ranked by the highest time so far.
  const ranked = lists.flatMap((rows, list) => {
    let rank = Number.NEGATIVE_INFINITY
    return rows.map((row) => {
      rank = Math.max(rank, sign * row.timestampMs)
      return { row, list, rank }
    })
  })
  return ranked.sort((a, b) => a.rank - b.rank)
}
