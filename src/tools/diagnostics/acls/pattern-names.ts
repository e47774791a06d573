// Finds the names and prefixes that cover the regular expression of a subscription.

export interface CoveringName {
  readonly name: string
  readonly isPrefix: boolean
}

/** The characters of a topic name at the start of an expression, except one that a quantifier follows. */
const FIXED_START = /^\^?((?:(?:[\w-]|\\[.-]|\[\.\])(?![*?{]))*)/
/** An escape, a character class, or any other character. */
const TOKEN = /\\.|\[\^?\]?(?:\[:\w+:\]|\\.|[^\]])*\]|./gs

/**
 * The coordinator matches the whole name of a topic (KIP-848).
 *
 * @returns undefined if a matching name can have any start
 */
export function namesCovering(pattern: string): readonly CoveringName[] | undefined {
  // Flags and quotations change the meaning of the characters that follow them.
  if (/\(\?[^:]|\\Q/.test(pattern)) return undefined
  const names = alternativesOf(pattern).map((alternative) => {
    const [start, literal] = FIXED_START.exec(alternative)!
    const rest = alternative.slice(start.length)
    return { name: literal!.replace(/[\\[\]]/g, ''), isPrefix: rest !== '' && rest !== '$' }
  })
  return names.every(({ name }) => name !== '') ? names : undefined
}

/** Splits an expression at its outermost `|`, also within parentheses that enclose a whole alternative. */
function alternativesOf(pattern: string): readonly string[] {
  const parts = ['']
  let depth = 0
  let groups = 0
  for (const token of pattern.match(TOKEN) ?? []) {
    if (token === '(' && depth++ === 0) groups++
    if (token === ')') depth--
    if (token === '|' && depth === 0) parts.push('')
    else parts[parts.length - 1] += token
  }
  if (parts.length > 1) return parts.flatMap(alternativesOf)
  const inner = groups === 1 && /^\^?\((?:\?:)?(.*)\)\$?$/s.exec(pattern)?.[1]
  return inner ? alternativesOf(inner) : parts
}
