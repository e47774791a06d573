/** zsh expands a leading `=`, and fish a leading `%`. */
const PLAIN_WORD = /^(?![=%])[\w@%+=:,./-]+$/
/** Characters that a terminal interprets, or that reorder the text or break its line. */
const UNPRINTABLE = /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/u
/** A quote, and the backslashes that fish reads as an escape even between single quotes. */
const UNQUOTABLE = /'|\\(?=[\\']|$)/g

export const isPrintable = (text: string): boolean => !UNPRINTABLE.test(text)

/**
 * Quotes a word for sh, bash, zsh and fish. A word with unprintable characters becomes `$'…'`, which only
 * bash and zsh decode. No shell runs any part of the result.
 */
export function shellQuote(text: string): string {
  if (PLAIN_WORD.test(text)) return text
  if (isPrintable(text)) return `'${text.replace(UNQUOTABLE, "'\\$&'")}'`
  return `$'${[...text].map(escapeCharacter).join('')}'`
}

function escapeCharacter(character: string): string {
  if (character === '\n') return '\\n'
  if (character === '\t') return '\\t'
  if (isPrintable(character) && !"'`\\".includes(character)) return character
  const bytes = [...new TextEncoder().encode(character)]
  return bytes.map((byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join('')
}

/** Formats an option with its value. A separate value that starts with a dash would be another option. */
export const shellOption = (option: string, value: string): string =>
  `${option}${/^-./.test(value) ? '=' : ' '}${shellQuote(value)}`

/**
 * Formats a `samsa` command for a shell.
 *
 * @param name such as `groups reset`
 * @param options flags, and the results of {@link shellOption}
 */
export function samsaCommand(
  name: string,
  operands: readonly string[],
  options: readonly string[] = [],
): string {
  const quoted = operands.map(shellQuote)
  const looksLikeOption = operands.some((operand) => /^-./.test(operand))
  const words = looksLikeOption ? [...options, '--', ...quoted] : [...quoted, ...options]
  return ['samsa', name, ...words].join(' ')
}
