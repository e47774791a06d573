const TAB = 0x09
const CARRIAGE_RETURN = 0x0d
const SPACE = 0x20
const MAX_ASCII = 0x7f

/** Tests for a character that `String.prototype.trim` removes. */
export function isSpace(code: number): boolean {
  if (code > MAX_ASCII) return /\s/.test(String.fromCharCode(code))
  return code <= SPACE && (code === SPACE || (code >= TAB && code <= CARRIAGE_RETURN))
}

export interface Row {
  /** The 1-based line on which the row starts. */
  readonly line: number
  readonly cells: readonly string[]
  /** The cells with the spaces around unquoted ones. */
  readonly untrimmed: readonly string[]
}

/** The rows in a part of a table, as positions in its text. The cells of all rows are numbered consecutively. */
export class RowTable {
  readonly text: string
  /** The 1-based line on which each row starts. */
  readonly lines: number[] = []
  /** The text of the rows that span lines. */
  readonly multiline = new Map<number, string>()
  /** It has a further entry for the next row. */
  readonly #firstCells: number[] = [0]
  /** The position of a quoted cell's content is stored as its bitwise complement. */
  readonly #starts: number[] = []
  readonly #ends: number[] = []

  constructor(text: string) {
    this.text = text
  }

  get count(): number {
    return this.lines.length
  }

  /** Adds a cell to the next row. The range excludes enclosing quotes. */
  addCell(start: number, end: number, isQuoted: boolean): void {
    this.#starts.push(isQuoted ? ~start : start)
    this.#ends.push(end)
  }

  /** Completes the next row, or discards it if all its cells are blank. */
  endRow(line: number, multiline: string | undefined): void {
    const first = this.firstCellOf(this.count)
    let cell = first
    while (cell < this.#ends.length && this.#isBlank(cell)) cell++
    if (cell === this.#ends.length) {
      this.#starts.length = first
      this.#ends.length = first
      return
    }
    if (multiline !== undefined) this.multiline.set(this.count, multiline)
    this.lines.push(line)
    this.#firstCells.push(this.#ends.length)
  }

  firstCellOf(row: number): number {
    return this.#firstCells[row]!
  }

  widthOf(row: number): number {
    return this.firstCellOf(row + 1) - this.firstCellOf(row)
  }

  /** @param trims whether to skip the spaces around an unquoted cell */
  startOf(cell: number, trims: boolean): number {
    const start = this.#starts[cell]!
    if (start < 0) return ~start
    return trims ? this.#skipSpaces(start, this.#ends[cell]!) : start
  }

  endOf(cell: number, trims: boolean): number {
    let end = this.#ends[cell]!
    if (!trims || this.#starts[cell]! < 0) return end
    const start = this.startOf(cell, true)
    while (end > start && isSpace(this.text.charCodeAt(end - 1))) end--
    return end
  }

  textOf(cell: number, trims: boolean): string {
    const text = this.text.slice(this.startOf(cell, trims), this.endOf(cell, trims))
    return this.#starts[cell]! < 0 ? text.replaceAll('""', '"') : text
  }

  cellsOf(row: number, trims = true): string[] {
    const cells: string[] = []
    for (let cell = this.firstCellOf(row); cell < this.firstCellOf(row + 1); cell++)
      cells.push(this.textOf(cell, trims))
    return cells
  }

  rowAt(row: number): Row {
    return { line: this.lines[row]!, cells: this.cellsOf(row), untrimmed: this.cellsOf(row, false) }
  }

  #isBlank(cell: number): boolean {
    const end = this.#ends[cell]!
    return this.#skipSpaces(this.startOf(cell, false), end) === end
  }

  #skipSpaces(start: number, end: number): number {
    let at = start
    while (at < end && isSpace(this.text.charCodeAt(at))) at++
    return at
  }
}
