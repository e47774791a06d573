import { GrowingBuffer } from '../../../util/growing-buffer.ts'
import type { TableLayout } from '../layout/table-layout.ts'
import { caseMatcher } from './delimited-text.ts'
import { EventBlock, eventAt } from './event-block.ts'
import { EventConverter } from './events.ts'
import { ReadingError } from './row-options.ts'
import type { Row, RowTable } from './row-table.ts'

const SPACE = 0x20
const QUOTE = 0x22
const BACKSLASH = 0x5c
const MAX_ASCII = 0x7f
const JSON_END = Buffer.from('"}')
/** The columns of a field that is not requested, and of one that is no named column. */
const NO_FIELD = -1
const OTHER_FIELD = -2

/** The columns of an event, and the JSON before each of their cells. */
interface RowFormat {
  readonly columns: readonly number[]
  readonly prefixes: readonly Buffer[]
}

function rowFormat(names: readonly string[], columns: readonly number[]): RowFormat {
  const prefixes = columns.map((column, i) =>
    Buffer.from(`${i === 0 ? '{' : '",'}${JSON.stringify(names[column])}:"`),
  )
  return { columns, prefixes }
}

/** Converts each row of a table to a JSON object of strings. */
export class CsvEventReader {
  readonly #events: EventConverter
  /** Whether the spaces around cells are removed. */
  readonly #isPadded: boolean
  /** The columns that must be empty. */
  readonly #unnamed: readonly number[]
  readonly #plain: RowFormat
  readonly #labelled: RowFormat
  readonly #keyColumn: number
  readonly #timeColumn: number
  /** The JSON of the current row. */
  readonly #json = new GrowingBuffer()
  /** The range of the key in that JSON. It is empty if the key is not there as it is. */
  #keyStart = 0
  #keyEnd = 0
  /** The size of the last block, as an estimate for the next. */
  #blockBytes = 0
  private readonly header: Row
  private readonly topic: string
  private readonly options: TableLayout

  /** @throws TypeError for a duplicate column */
  constructor(header: Row, topic: string, options: TableLayout) {
    this.header = header
    this.topic = topic
    this.options = options
    const names = header.cells
    const duplicate = names.find((name, i) => name !== '' && names.indexOf(name) < i)
    if (duplicate) throw this.#headerError(`duplicate column ${duplicate}`)
    // Spaces are data (RFC 4180), unless the header row or all cells show that they are layout.
    this.#isPadded = options.hasPadding || header.untrimmed.some((name, i) => name !== names[i])
    const columnFor = caseMatcher(names)
    const keyField = options.keyField && columnFor(options.keyField)
    const timestampField = options.timestampField && columnFor(options.timestampField)
    this.#events = new EventConverter({ ...options, keyField, timestampField })
    this.#keyColumn = columnOf(keyField, names)
    this.#timeColumn = columnOf(timestampField, names)
    const named = [...names.keys()].filter((i) => names[i] !== '')
    // An empty name in the option `columns` skips a column.
    const firstChecked = Array.isArray(options.columns) ? options.columns.length : 1
    this.#unnamed = [...names.keys()].filter((i) => i >= firstChecked && names[i] === '')
    this.#plain = rowFormat(names, named)
    // pandas and R write row labels in an unnamed first column.
    this.#labelled = names[0] === '' ? rowFormat(names, [0, ...named]) : this.#plain
  }

  /** @param check throws for a row that does not fit the header @throws TypeError */
  read(table: RowTable, rows: readonly number[], check: (row: number) => void): EventBlock {
    const block = new EventBlock(this.topic, this.#blockBytes + (this.#blockBytes >> 3))
    block.cellsOf = (index) => this.#cellsOf(table, rows[index]!)
    for (const row of rows) {
      check(row)
      this.#add(block, table, row)
    }
    this.#blockBytes = block.records.content.length
    return block
  }

  #add(block: EventBlock, table: RowTable, row: number): void {
    const line = table.lines[row]!
    const first = table.firstCellOf(row)
    for (const column of this.#unnamed) {
      if (!this.#isEmpty(table, first + column))
        throw this.#headerError(`${eventAt(line)} has data in unnamed column ${column + 1}`)
    }
    this.#writeJson(table, row)
    const json = this.#json
    if (this.#keyColumn === OTHER_FIELD || this.#timeColumn === OTHER_FIELD) {
      block.add(this.#events.record(eventAt(line), this.#cellsOf(table, row), json.take()), line)
      return
    }
    if (this.#keyColumn === NO_FIELD) block.append(null)
    else if (this.#keyEnd > this.#keyStart)
      block.appendRange(json.bytes, this.#keyStart, this.#keyEnd)
    else
      block.append(
        this.#events.keyFrom(eventAt(line), this.#textOf(table, first + this.#keyColumn)),
      )
    block.appendRange(json.bytes, 0, json.length)
    const timestamp =
      this.#timeColumn === NO_FIELD
        ? undefined
        : this.#events.timestampFrom(eventAt(line), this.#textOf(table, first + this.#timeColumn))
    block.endEvent(line, timestamp)
  }

  #writeJson(table: RowTable, row: number): void {
    const json = this.#json
    const first = table.firstCellOf(row)
    const { columns, prefixes } = this.#formatOf(table, row)
    json.length = 0
    for (let i = 0; i < columns.length; i++) {
      const cell = first + columns[i]!
      json.append(prefixes[i]!)
      const start = json.length
      const textStart = table.startOf(cell, this.#isPadded)
      const isPlain = appendPlain(json, table.text, textStart, table.endOf(cell, this.#isPadded))
      if (!isPlain) json.appendText(JSON.stringify(this.#textOf(table, cell)).slice(1, -1))
      if (columns[i] !== this.#keyColumn) continue
      this.#keyStart = start
      this.#keyEnd = isPlain ? json.length : start
    }
    json.append(JSON_END)
  }

  #cellsOf(table: RowTable, row: number): Map<string, string> {
    const first = table.firstCellOf(row)
    const cells = new Map<string, string>()
    for (const column of this.#formatOf(table, row).columns)
      cells.set(this.header.cells[column]!, this.#textOf(table, first + column))
    return cells
  }

  #formatOf(table: RowTable, row: number): RowFormat {
    return this.#isEmpty(table, table.firstCellOf(row)) ? this.#plain : this.#labelled
  }

  #isEmpty(table: RowTable, cell: number): boolean {
    return table.startOf(cell, this.#isPadded) === table.endOf(cell, this.#isPadded)
  }

  #textOf(table: RowTable, cell: number): string {
    return table.textOf(cell, this.#isPadded)
  }

  #headerError(problem: string): TypeError {
    if (this.options.columns) return new TypeError(problem)
    const advice = `line ${this.header.line} must be a header row that names the columns`
    return new ReadingError(`${problem}: ${advice}`, [
      { action: 'load that line as data', options: { firstRow: 'data' } },
    ])
  }
}

function columnOf(field: string | undefined, names: readonly string[]): number {
  if (field === undefined) return NO_FIELD
  return field !== '' && names.includes(field) ? names.indexOf(field) : OTHER_FIELD
}

/** Appends a range of text, if it is ASCII that JSON does not escape. @returns whether it is */
function appendPlain(output: GrowingBuffer, text: string, start: number, end: number): boolean {
  const bytes = output.reserve(end - start)
  let length = output.length
  for (let at = start; at < end; at++) {
    const code = text.charCodeAt(at)
    if (code < SPACE || code > MAX_ASCII || code === QUOTE || code === BACKSLASH) return false
    bytes[length++] = code
  }
  output.length = length
  return true
}
