// A table that fits a terminal. The cells for which a row has no space get lines of their own.

import { once } from '../../../protocol/once.ts'
import { cell } from './table.ts'
import { padEnd, textWidth } from './text-width.ts'

const GAP = '  '
/** Aligns the lines of the usual cells: `value:` and `headers:`. */
const LABEL_WIDTH = 11
/** A cell is truncated after this number of lines. */
const MAX_LINES = 5
/** More characters than this per terminal column are not measured. */
const MAX_CHARACTERS_PER_COLUMN = 4
/** The text up to the last place at which a line can end between two words or JSON members. */
const WORD_END = /^.*[ ,]/
const graphemes = once(() => new Intl.Segmenter())

export interface FittedColumn {
  readonly name: string
  readonly width: number
  readonly isNumber: boolean
  /** Whether the cell starts a line when it leaves the row. Otherwise it can follow another. */
  readonly startsLine: boolean
}

export class FittedTable {
  /** The columns in the row itself. */
  readonly #inline: readonly FittedColumn[]
  private readonly columns: readonly FittedColumn[]
  private readonly movable: readonly string[]
  private readonly width: number
  private readonly onTruncated: () => void

  /** @param movable the names of the columns that can leave the row, in the order in which they do */
  constructor(
    columns: readonly FittedColumn[],
    movable: readonly string[],
    width: number,
    onTruncated: () => void,
  ) {
    this.columns = columns
    this.movable = movable
    this.width = width
    this.onTruncated = onTruncated
    let inline = columns
    for (const name of movable) {
      if (inline.reduce((sum, each) => sum + GAP.length + each.width, -GAP.length) <= width) break
      inline = inline.filter((each) => each.name !== name)
    }
    this.#inline = inline
  }

  header(): string[] {
    return this.#wrapped('', this.#line(this.#inline.map(({ name }) => name)))
  }

  /** @param row a cell for each column. An empty one takes no line. */
  lines(row: readonly unknown[]): string[] {
    const maxLength = MAX_LINES * this.width * MAX_CHARACTERS_PER_COLUMN
    const texts = new Map(
      this.columns.map(({ name }, i) => {
        const text = cell(row[i])
        if (text.length <= maxLength) return [name, text]
        this.onTruncated()
        return [name, `${text.slice(0, maxLength)}…`]
      }),
    )
    const moved = new Set(this.columns.filter((each) => !this.#inline.includes(each)))
    const line = (): string =>
      this.#line(this.#inline.map((each) => (moved.has(each) ? '' : texts.get(each.name)!)))
    for (const name of this.movable) {
      if (textWidth(line()) <= this.width) break
      const column = this.#inline.find((each) => each.name === name)
      if (column !== undefined) moved.add(column)
    }
    const lines = this.#wrapped('', line())
    let isShared = false
    for (const [i, column] of this.columns.entries()) {
      if (!moved.has(column) || row[i] === null || row[i] === '') continue
      const label = `${GAP}${column.name.toLowerCase()}: `
      const text = texts.get(column.name)!
      const joined = lines.at(-1) + label + text
      const own = this.#wrapped(column.startsLine ? padEnd(label, LABEL_WIDTH) : label, text)
      const follows: boolean = isShared && !column.startsLine && textWidth(joined) <= this.width
      if (follows) lines[lines.length - 1] = joined
      else lines.push(...own)
      isShared = !column.startsLine && own.length === 1
    }
    return lines
  }

  #line(texts: readonly string[]): string {
    const cells = this.#inline.map(({ width, isNumber }, i) =>
      isNumber ? texts[i]!.padStart(width) : padEnd(texts[i]!, width),
    )
    return cells.join(GAP).trimEnd()
  }

  /** Breaks a text into lines, of which the first starts with the label and the others with as many spaces. */
  #wrapped(label: string, text: string): string[] {
    // A wide character and the ellipsis need three columns.
    const capacity = Math.max(3, this.width - label.length)
    if (textWidth(text) <= capacity) return [label + text]
    const lines = ['']
    let used = 0
    for (const { segment } of graphemes().segment(text)) {
      const isLastLine = lines.length === MAX_LINES
      const width = textWidth(segment)
      if (used + width > capacity - Number(isLastLine)) {
        if (isLastLine) {
          lines[MAX_LINES - 1] += '…'
          this.onTruncated()
          break
        }
        const full = lines.pop()!
        const end = WORD_END.exec(full)?.[0].length ?? 0
        const at = end > full.length / 2 ? end : full.length
        lines.push(full.slice(0, at), full.slice(at))
        used = textWidth(full.slice(at))
      }
      lines[lines.length - 1] += segment
      used += width
    }
    return lines.map((line, i) => (i === 0 ? label : ' '.repeat(label.length)) + line)
  }
}
