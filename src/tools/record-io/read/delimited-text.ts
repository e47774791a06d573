import { LINE_END, SizeLimitError } from '../../../util/text.ts'
import { DEFAULT_LIMITS } from './read-limits.ts'
import { AS_LINES, ReadingError } from './row-options.ts'
import { isSpace, RowTable } from './row-table.ts'

/** A `sep=` first line, which tells spreadsheets the delimiter. The groups are leading space and the delimiter. */
export const DELIMITER_LINE = /^(\s*)"?sep=(.)"?(?![^\r\n])/i
const MISPLACED_QUOTE =
  'a cell with a quote must be enclosed in quotes, with its own quotes doubled'
const ESCAPED_QUOTE = 'a backslash does not escape a quote: replace each \\" in the file with ""'
const TAB = 0x09
const LINE_FEED = 0x0a
const CARRIAGE_RETURN = 0x0d
const QUOTE = 0x22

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

/**
 * Splits CSV (RFC 4180) or TSV into rows, and omits blank ones. TSV has no quoting, but spreadsheets
 * quote whole cells anyway, so there a quote is literal unless it encloses its cell.
 */
export class RowSplitter {
  #text = ''
  #at = 0
  #line: number
  /** An incomplete row is parsed again when it has doubled in length, which keeps the cost linear. */
  #retryLength = 0
  readonly #delimiter: number
  /** Whether the current row has a quoted cell, which may span lines. */
  #hasQuotedCell = false
  private readonly hasQuoting: boolean
  private readonly limits

  constructor(delimiter: string, hasQuoting: boolean, limits = DEFAULT_LIMITS, startLine = 1) {
    this.#delimiter = delimiter.charCodeAt(0)
    this.hasQuoting = hasQuoting
    this.limits = limits
    this.#line = startLine
  }

  /** Returns the rows that a chunk of text completes. @throws TypeError with the line */
  split(chunk: string, isLast: boolean): RowTable {
    this.#text += chunk
    const table = new RowTable(this.#text)
    if (!isLast && this.#text.length < this.#retryLength) return table
    let start = 0
    for (this.#at = 0; start < this.#text.length; start = this.#at) {
      if (!this.#row(table, isLast)) break
    }
    this.#text = this.#text.slice(start)
    const { rowLength } = this.limits
    if (this.#text.length > rowLength) {
      throw new SizeLimitError(
        `line ${this.#line}: the row exceeds the limit of ${rowLength} characters, or a quote is not closed`,
      )
    }
    this.#retryLength = Math.min(2 * this.#text.length, rowLength + 1)
    return table
  }

  /** Adds a row. Returns false instead if it may continue in the next chunk. */
  #row(table: RowTable, isLast: boolean): boolean {
    const rowStart = this.#at
    const text = this.#text
    this.#hasQuotedCell = false
    for (let count = 0; ; count++) {
      // One more character is needed to recognize CRLF.
      if (!this.#cell(table, isLast) || (!isLast && this.#at + 1 >= text.length)) return false
      if (count === this.limits.rowCells)
        throw new SizeLimitError(`line ${this.#line}: the row exceeds the limit of ${count} cells`)
      if (this.#codeAt(this.#at) !== this.#delimiter) break
      this.#at++
    }
    const end = this.#at
    const isCrlf = this.#codeAt(end) === CARRIAGE_RETURN && this.#codeAt(end + 1) === LINE_FEED
    this.#at += isCrlf ? 2 : 1
    const whole = this.#hasQuotedCell ? text.slice(rowStart, end) : ''
    const multiline = whole !== '' && LINE_END.test(whole) ? whole : undefined
    table.endRow(this.#line, multiline)
    this.#line += multiline?.split(LINE_END).length ?? 1
    return true
  }

  /** Adds a cell, and moves to its separator. Returns false if a quote may close in the next chunk. */
  #cell(table: RowTable, isLast: boolean): boolean {
    const text = this.#text
    const start = this.#at
    const open = this.#skipBlanks(start)
    if (this.hasQuoting && this.#codeAt(open) === QUOTE) {
      let close = text.indexOf('"', open + 1)
      while (close >= 0 && this.#codeAt(close + 1) === QUOTE) close = text.indexOf('"', close + 2)
      if (close < 0 && !isLast) return false
      this.#at = this.#skipBlanks(close + 1)
      if (close >= 0 && this.#endsCell(this.#codeAt(this.#at))) {
        this.#hasQuotedCell = true
        table.addCell(open + 1, close, true)
        return true
      }
      if (this.#delimiter !== TAB) this.#failAtQuote(open, close)
    }
    let end = open
    while (end < text.length && !this.#endsCell(text.charCodeAt(end))) end++
    this.#at = end
    table.addCell(start, end, false)
    return true
  }

  #skipBlanks(start: number): number {
    let at = start
    while (isSpace(this.#codeAt(at)) && !this.#endsCell(this.#codeAt(at))) at++
    return at
  }

  /** Reads the end of the text as a line end. */
  #codeAt(at: number): number {
    return at < this.#text.length ? this.#text.charCodeAt(at) : LINE_FEED
  }

  #endsCell(code: number): boolean {
    return code === this.#delimiter || code === LINE_FEED || code === CARRIAGE_RETURN
  }

  /** @param close -1 if the quote is not closed */
  #failAtQuote(open: number, close: number): never {
    let problem = close < 0 ? 'a quote is not closed' : MISPLACED_QUOTE
    if (this.#text.slice(open, close + 1).includes('\\"')) problem = ESCAPED_QUOTE
    throw new ReadingError(`line ${this.#line}: ${problem}`, [AS_LINES])
  }
}
