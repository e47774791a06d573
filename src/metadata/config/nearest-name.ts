/** Maximum edit distance per character of the name. */
const MAX_ERRORS = 0.2

/** Returns the known name closest to a misspelled one, or undefined if none is similar. */
export function nearestName(
  written: string,
  names: Iterable<string>,
  maxErrors = MAX_ERRORS,
): string | undefined {
  let nearest: string | undefined
  let fewest = Math.floor(written.length * maxErrors) + 1
  for (const known of names) {
    if (Math.abs(known.length - written.length) >= fewest) continue
    const errors = editDistance(written, known)
    if (errors < fewest) [nearest, fewest] = [known, errors]
  }
  return nearest
}

/** Computes the Levenshtein distance. */
function editDistance(from: string, to: string): number {
  let row = Array.from({ length: to.length + 1 }, (_, i) => i)
  for (let i = 1; i <= from.length; i++) {
    const next = [i]
    for (let j = 1; j <= to.length; j++) {
      const changed = row[j - 1]! + (from[i - 1] === to[j - 1] ? 0 : 1)
      next.push(Math.min(row[j]! + 1, next[j - 1]! + 1, changed))
    }
    row = next
  }
  return row[to.length]!
}
