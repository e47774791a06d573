/** Shorter words that differ in one letter are usually variants, such as `eu` and `us`. */
const MIN_WORD_LENGTH = 5

const wordsOf = (name: string): readonly string[] => name.toLowerCase().split(/[._-]+/)
const digitsOf = (name: string): string => String(name.match(/\d+/g))

/** Other numbers in a name indicate another topic of a series, as with retry topics. */
export const haveSameNumbers = (a: string, b: string): boolean => digitsOf(a) === digitsOf(b)

/** Whether two topic names differ only in case, in separators, or by one typing error in a word. */
export function isMisspelling(a: string, b: string): boolean {
  if (a === b || !haveSameNumbers(a, b)) return false
  const [left, right] = [wordsOf(a), wordsOf(b)]
  if (left.join('') === right.join('')) return true
  const different = left.flatMap((word, i) => (word === right[i] ? [] : i))
  if (left.length !== right.length || different.length !== 1) return false
  return isTypingError(left[different[0]!]!, right[different[0]!]!)
}

/** Whether a letter is missing, replaced or swapped with the next one. */
function isTypingError(a: string, b: string): boolean {
  if (a.length < b.length) return isTypingError(b, a)
  if (a.length < MIN_WORD_LENGTH) return false
  const at = [...a].findIndex((letter, i) => letter !== b[i])
  if (a.length > b.length) return a.slice(at + 1) === b.slice(at)
  // The last letter often enumerates topics, as in `topicA` and `topicB`.
  if (a.slice(at + 1) === b.slice(at + 1)) return at < a.length - 1
  return a[at] === b[at + 1] && a[at + 1] === b[at] && a.slice(at + 2) === b.slice(at + 2)
}
