// Formats environment variables so that their readers take each value as text.

import { isPrintable, shellQuote } from '../../../util/shell-quote.ts'

/** Null marks a variable that must not be set. */
export type Variables = Readonly<Record<string, string | null>>

/** Returns commands for a POSIX shell. They also remove the values of an earlier broker. */
export function shellLines(variables: Variables): readonly string[] {
  const entries = Object.entries(variables)
  const unset = entries.filter(([, value]) => value === null).map(([name]) => name)
  return [
    ...entries.flatMap(([name, value]) =>
      value === null ? [] : `export ${name}=${posixQuote(value)}`,
    ),
    ...(unset.length === 0 ? [] : [`unset ${unset.join(' ')}`]),
  ]
}

/** dash does not decode the `$'…'` of {@link shellQuote}. */
const posixQuote = (text: string): string =>
  isPrintable(text) ? shellQuote(text) : `'${text.replaceAll("'", "'\\''")}'`

/** The spellings that Node, dotenv, python-dotenv and a POSIX shell read alike, each with the values that fit. */
const DOTENV_QUOTES: readonly (readonly [quote: string, fits: (value: string) => boolean])[] = [
  ['', (value) => /^[\w@%+:,./-]+$/.test(value)],
  // Some readers decode `\\` and `\'`, and expand `${NAME}`, even between single quotes.
  ["'", (value) => !/['\r]|\\(\\|$)|\$\{/.test(value)],
  ['"', (value) => !/["\r\\$`]/.test(value)],
]

/** Returns the lines of a `.env` file. @throws Error for a value that its readers would disagree about */
export function dotenvLines(variables: Variables): readonly string[] {
  return Object.entries(variables).flatMap(([name, value]) => {
    if (value === null) return []
    const [quote] = DOTENV_QUOTES.find(([, fits]) => fits(value)) ?? []
    if (quote !== undefined) return `${name}=${quote}${value}${quote}`
    throw new Error(
      `cannot write ${name} to a .env file, because programs read its combination of quotes, backslashes, $ or carriage returns differently. Use --format shell or --json`,
    )
  })
}
