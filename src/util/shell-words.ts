/** The start of a command line, as a shell splits it. */
export interface ShellWords {
  /** Without their quotes. The last one is incomplete, and is empty after a space. */
  readonly words: readonly string[]
  /** The quote that the last word has not closed. */
  readonly openQuote: string | undefined
}

/** Splits a command line at unquoted spaces, without expanding anything. */
export function shellWords(line: string): ShellWords {
  const words: string[] = []
  let word: string | undefined
  let openQuote: string | undefined
  for (let at = 0; at < line.length; at++) {
    const character = line[at]!
    if (openQuote === undefined && ' \t\n'.includes(character)) {
      if (word !== undefined) words.push(word)
      word = undefined
      continue
    }
    word ??= ''
    if (character === openQuote) openQuote = undefined
    else if (openQuote === undefined && `'"`.includes(character)) openQuote = character
    else if (character === '\\' && isEscape(line[at + 1] ?? '', openQuote)) word += line[++at] ?? ''
    else word += character
  }
  return { words: [...words, word ?? ''], openQuote }
}

const isEscape = (next: string, openQuote: string | undefined): boolean =>
  openQuote === undefined || (openQuote === '"' && '$`"\\'.includes(next))
