export interface Range {
  readonly start: number
  readonly last: number
}

/** @throws SyntaxError if a range is empty or two ranges overlap */
export function checkRanges(ranges: readonly Range[], where: string): void {
  const sorted = [...ranges].sort((a, b) => a.start - b.start)
  sorted.forEach(({ start, last }, index) => {
    if (last < start) throw new SyntaxError(`${where}: the range ${start} to ${last} is empty`)
    const next = sorted[index + 1]
    if (next && next.start <= last) {
      throw new SyntaxError(`${where}: reserved or extension ranges overlap at ${next.start}`)
    }
  })
}

/** Finds the range that contains a number. The ranges must be sorted and disjoint. */
export function rangeOf(ranges: readonly Range[], number: number): Range | undefined {
  let [low, high] = [0, ranges.length - 1]
  while (low <= high) {
    const middle = (low + high) >> 1
    const range = ranges[middle]!
    if (number < range.start) high = middle - 1
    else if (number > range.last) low = middle + 1
    else return range
  }
  return undefined
}
