import { escapeControls } from './terminal.ts'
import { padEnd, textWidth } from './text-width.ts'

const GAP = '  '
/** A wider cell does not widen its column, because that would pad thousands of rows. */
const MAX_COLUMN_WIDTH = 120

/** Formats rows under a header, with numeric columns right-aligned. */
export function table(
  names: readonly string[],
  rows: readonly (readonly unknown[])[],
): readonly string[] {
  const texts = rows.map((row) => row.map(cell))
  const widths = columnWidths(names, texts)
  const isNumber = names.map(
    (_, i) =>
      rows.some((r) => typeof r[i] === 'number') &&
      rows.every((r) => typeof (r[i] ?? 0) === 'number'),
  )
  const padded = (text: string, i: number): string => {
    if (isNumber[i]) return text.padStart(widths[i]!)
    return i === names.length - 1 ? text : padEnd(text, widths[i]!)
  }
  const line = (cells: readonly string[]): string => cells.map(padded).join(GAP).trimEnd()
  return [line(names), ...texts.map(line)]
}

export function columnWidths(
  names: readonly string[],
  texts: readonly (readonly string[])[],
): number[] {
  return names.map((name, i) =>
    texts.reduce((widest, row) => {
      const width = textWidth(row[i] ?? '')
      return width > MAX_COLUMN_WIDTH ? widest : Math.max(widest, width)
    }, name.length),
  )
}

/** Formats a table with a NOTE column, which is left out if all notes are empty. */
export function tableWithNotes(
  names: readonly string[],
  rows: readonly (readonly unknown[])[],
  notes: readonly string[],
): readonly string[] {
  if (notes.every((note) => note === '')) return table(names, rows)
  return table(
    [...names, 'NOTE'],
    rows.map((row, i) => [...row, notes[i]]),
  )
}

/** Formats a value on one line, with control characters escaped. */
export function cell(value: unknown): string {
  if (value === null || value === undefined) return '-'
  return escapeControls(String(value))
}

/** Formats an assignment as `orders-[0,1] payments-[0]`. */
export function partitionsText(
  assignment: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
): string {
  return (
    assignment.map(({ topic, partitions }) => `${topic}-[${partitions.join(',')}]`).join(' ') || '-'
  )
}

/** Formats epoch milliseconds as ISO 8601. */
export const timeText = (ms: number): string => (ms < 0 ? '-' : new Date(ms).toISOString())
