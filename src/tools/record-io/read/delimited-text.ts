import { LINE_END, SizeLimitError } from '../../../util/text.ts'
import { DEFAULT_LIMITS } from './read-limits.ts'
import { AS_LINES, ReadingError } from './row-options.ts'

/** A `sep=` first line, which tells spreadsheets the delimiter. The groups are leading space and the delimiter. */
export const DELIMITER_LINE = /^(\s*)"?sep=(.)"?(?![^\r\n])/i
const MISPLACED_QUOTE =
  'a cell with a quote must be enclosed in quotes, with its own quotes doubled'
const ESCAPED_QUOTE = 'a backslash does not escape a quote: replace each \\" in the file with ""'
const LINE_FEED = 0x0a
const CARRIAGE_RETURN = 0x0d
const SPACE = 0x20
const QUOTE = 0x22
const MAX_ASCII = 0x7f

const trim = (cell: string): string => cell.trim()

export interface Row {
  /** The 1-based line on which the row starts. */
  readonly line: number
  readonly cells: readonly string[]
  /** The cells with the spaces around unquoted ones. */
  readonly untrimmed: readonly string[]
  /** The text of a row that spans lines. */
  readonly multiline?: string
}

/** Returns the column names of a table without a header row. */
export const defaultNames = (cells: readonly string[]): string[] =>
  cells.map((_, i) => `column${i + 1}`)

/** Returns a function that replaces a name by the only candidate that equals it apart from letter case. */
export function caseMatcher(candidates: readonly string[]): (name: string) => string {
  const unique = new Map<string, string | undefined>()
  for (const candidate of candidates) {
    const lower = candidate.toLowerCase()
    unique.set(lower, unique.has(lower) ? undefined : candidate)
  }
  return (name) => unique.get(name.toLowerCase()) ?? name
}

/** Skips the text before a 1-based line. @throws TypeError if the text ends before it */
export async function* fromLine(
  chunks: AsyncIterable<string>,
  startLine: number,
): AsyncGenerator<string> {
  let line = 1
  let hasStarted = startLine === 1
  let followsReturn = false
  for await (const chunk of chunks) {
    if (hasStarted) {
      yield chunk
      continue
    }
    for (let at = 0; at < chunk.length && !hasStarted; at++) {
      const code = chunk.charCodeAt(at)
      const endsCrlf = followsReturn && code === LINE_FEED
      followsReturn = code === CARRIAGE_RETURN
      if (endsCrlf) continue
      hasStarted = line === startLine
      if (hasStarted) yield chunk.slice(at)
      else if (followsReturn || code === LINE_FEED) line++
    }
  }
  if (!hasStarted) throw new TypeError(`the file ends before the start line ${startLine}`)
}

export const isBlank = ({ cells }: Row): boolean => cells.every((cell) => cell.trim() === '')

/**
 * Splits CSV (RFC 4180) or TSV into rows, and trims unquoted cells. TSV has no quoting, but spreadsheets
 * quote whole cells anyway, so there a quote is literal unless it encloses its cell.
 */
export class RowSplitter {
  #text = ''
  #at = 0
  #line: number
  /** An incomplete row is parsed again when it has doubled in length, which keeps the cost linear. */
  #retryLength = 0
  readonly #unquoted: RegExp
  readonly #blanks: RegExp
  private readonly delimiter: string
  private readonly hasQuoting: boolean
  private readonly limits

  constructor(delimiter: string, hasQuoting: boolean, limits = DEFAULT_LIMITS, startLine = 1) {
    this.delimiter = delimiter
    this.hasQuoting = hasQuoting
    this.limits = limits
    this.#line = startLine
    const escaped = `\\u${delimiter.charCodeAt(0).toString(16).padStart(4, '0')}`
    this.#unquoted = new RegExp(`[^${escaped}\\r\\n]*`, 'y')
    this.#blanks = new RegExp(`[^\\S${escaped}\\r\\n]*`, 'y')
  }

  /** Returns the rows that a chunk of text completes. @throws TypeError with the line */
  split(chunk: string, isLast: boolean): Row[] {
    this.#text += chunk
    if (!isLast && this.#text.length < this.#retryLength) return []
    const rows: Row[] = []
    let start = 0
    for (this.#at = 0; start < this.#text.length; start = this.#at) {
      const row = this.#plainRow() ?? this.#row(isLast)
      if (row === undefined) break
      rows.push(row)
      this.#line += row.multiline?.split(LINE_END).length ?? 1
    }
    this.#text = this.#text.slice(start)
    const { rowLength } = this.limits
    if (this.#text.length > rowLength) {
      throw new SizeLimitError(
        `line ${this.#line}: the row exceeds the limit of ${rowLength} characters, or a quote is not closed`,
      )
    }
    this.#retryLength = Math.min(2 * this.#text.length, rowLength + 1)
    return rows
  }

  /** Splits a complete row without quotes faster than `#row`. */
  #plainRow(): Row | undefined {
    const text = this.#text
    const delimiter = this.delimiter.charCodeAt(0)
    const untrimmed: string[] = []
    let mayHaveSpaces = false
    for (let at = this.#at, start = at; at + 1 < text.length; at++) {
      const code = text.charCodeAt(at)
      if (code !== delimiter && code !== LINE_FEED && code !== CARRIAGE_RETURN) {
        if (code === QUOTE) break
        mayHaveSpaces ||= code <= SPACE || code > MAX_ASCII
        continue
      }
      if (untrimmed.length === this.limits.rowCells) break
      untrimmed.push(text.slice(start, at))
      start = at + 1
      if (code === delimiter) continue
      this.#at = text.startsWith('\r\n', at) ? at + 2 : start
      return { line: this.#line, cells: mayHaveSpaces ? untrimmed.map(trim) : untrimmed, untrimmed }
    }
    return undefined
  }

  /** Returns undefined if the row may continue in the next chunk. */
  #row(isLast: boolean): Row | undefined {
    const rowStart = this.#at
    const text = this.#text
    const cells: string[] = []
    const untrimmed: string[] = []
    for (;;) {
      const start = this.#at
      const cell = this.#cell(isLast)
      // One more character is needed to recognize CRLF.
      if (cell === undefined || (!isLast && this.#at + 1 >= text.length)) return undefined
      if (cells.length === this.limits.rowCells) {
        throw new SizeLimitError(
          `line ${this.#line}: the row exceeds the limit of ${cells.length} cells`,
        )
      }
      cells.push(cell)
      const source = text.slice(start, this.#at)
      untrimmed.push(source.trim() === cell ? source : cell)
      const separator = text[this.#at++]
      if (separator === this.delimiter) continue
      const whole = text.slice(rowStart, this.#at - 1)
      if (separator === '\r' && text[this.#at] === '\n') this.#at++
      const row = { line: this.#line, cells, untrimmed }
      return LINE_END.test(whole) ? { ...row, multiline: whole } : row
    }
  }

  #cell(isLast: boolean): string | undefined {
    const text = this.#text
    const isTsv = this.delimiter === '\t'
    const start = this.#end(this.#blanks, this.#at)
    if (this.hasQuoting && text[start] === '"') {
      let close = text.indexOf('"', start + 1)
      while (close >= 0 && text[close + 1] === '"') close = text.indexOf('"', close + 2)
      if (close < 0 && !isLast) return undefined
      this.#at = this.#end(this.#blanks, close + 1)
      const isEnclosed = close >= 0 && `\r\n${this.delimiter}`.includes(text.charAt(this.#at))
      if (isEnclosed) return text.slice(start + 1, close).replaceAll('""', '"')
      if (!isTsv && text.slice(start, close + 1).includes('\\"')) this.#fail(ESCAPED_QUOTE)
      if (!isTsv) this.#fail(close < 0 ? 'a quote is not closed' : MISPLACED_QUOTE)
    }
    this.#at = this.#end(this.#unquoted, start)
    return text.slice(start, this.#at).trimEnd()
  }

  #end(pattern: RegExp, start: number): number {
    pattern.lastIndex = start
    pattern.test(this.#text)
    return pattern.lastIndex
  }

  #fail(message: string): never {
    throw new ReadingError(`line ${this.#line}: ${message}`, [AS_LINES])
  }
}
