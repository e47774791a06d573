import { HIDDEN } from '../../../../../metadata/config/parse.ts'
import type { Section } from '../../../../capture/decode/section.ts'
import type { Part } from '../../../../capture/explain/explain.ts'
import { escapeControls } from '../../../terminal/terminal.ts'
import { padEnd, textWidth } from '../../../terminal/text-width.ts'

/** Number of leading bytes to show for long values. */
const MAX_BYTES = 8
const BYTES_WIDTH = 3 * MAX_BYTES
const MAX_VALUE = 60
const MAX_FIELD_WIDTH = 60
const MAX_VALUE_WIDTH = 24
const INDENT = '  '

/** A part with its nesting depth and the buffer that contains it. */
interface Row {
  readonly depth: number
  readonly part: Part
  readonly bytes: Buffer
  /** File offset of `bytes`; undefined for decompressed data. */
  readonly base: number | undefined
}

/** Formats a section with one line per part: offset, bytes, field, value and note. */
export function* sectionLines({ title, notes, offset, bytes, parts }: Section): Generator<string> {
  yield escapeControls(bytes.length === 0 ? title : `${title} (${bytes.length} bytes)`)
  for (const note of notes) yield `  ${escapeControls(note)}`
  const widths = { field: 0, value: 0 }
  for (const row of flattenParts(parts, bytes, offset, 0)) {
    const { part, depth } = row
    widths.field = Math.min(
      MAX_FIELD_WIDTH,
      Math.max(widths.field, textWidth(fieldText(part, depth))),
    )
    widths.value = Math.min(MAX_VALUE_WIDTH, Math.max(widths.value, textWidth(valueText(row))))
  }
  const offsetWidth = Math.max(4, String(offset + bytes.length).length)
  for (const row of flattenParts(parts, bytes, offset, 0)) {
    const { part, depth, base } = row
    const columns = [
      String((base ?? 0) + part.offset).padStart(offsetWidth),
      hexText(row).padEnd(BYTES_WIDTH),
      padEnd(fieldText(part, depth), widths.field),
      padEnd(valueText(row), widths.value),
      escapeControls(
        [isShownAsValue(part) ? '' : part.note, part.encoding].filter(Boolean).join('; '),
      ),
    ]
    yield columns.join(INDENT).trimEnd()
  }
  yield ''
}

function* flattenParts(
  parts: readonly Part[],
  bytes: Buffer,
  base: number | undefined,
  depth: number,
): Generator<Row> {
  for (const part of parts) {
    yield { depth, part, bytes, base }
    const { inside } = part
    if (inside === undefined) continue
    const { offset } = inside
    const within =
      offset === undefined
        ? Buffer.from(inside.bytes ?? '', 'base64')
        : bytes.subarray(offset, offset + inside.length)
    const start = offset === undefined || base === undefined ? undefined : base + offset
    yield* flattenParts(inside.parts, within, start, depth + 1)
  }
}

function fieldText({ path, type }: Part, depth: number): string {
  const structure = /^(tag|unknown tag|left over|malformed|omitted)/.test(type) ? `(${type})` : ''
  return INDENT.repeat(depth) + escapeControls(`${path} ${structure}`.trim())
}

/** Bytes that hold text are shown as text. */
const isShownAsValue = ({ type, note }: Part): boolean => type === 'bytes' && /^"/.test(note ?? '')

function valueText(row: Row): string {
  const { part } = row
  const { type, value, note, length, inside } = part
  if (inside !== undefined) return inside.name
  if (value === null) return 'null'
  // The value is the reason.
  if (type === 'malformed' || type === 'omitted') return escapeControls(String(value))
  if (isShownAsValue(part)) return truncate(note!)
  if (type === 'bytes' && value === HIDDEN) return HIDDEN
  if (type === 'bytes' || type === 'records') return `${dataLength(row)} bytes`
  if (type === 'left over') return `${length} bytes`
  const isQuoted = type === 'string' && !/^lines\[/.test(part.path)
  return truncate(isQuoted ? JSON.stringify(value) : String(value))
}

/** Returns the length of a bytes field without its length prefix, if it has one. */
function dataLength({ part: { offset, length, value }, bytes }: Row): number {
  const hex = String(value)
  if (!hex.endsWith('…')) return hex.length / 2
  // A truncated value is the start of the data, so its position is the length of the prefix.
  const field = bytes.subarray(offset, offset + length)
  return length - Math.max(0, field.indexOf(hex.slice(0, -1), 0, 'hex'))
}

const truncate = (text: string): string =>
  escapeControls(text.length > MAX_VALUE ? `${text.slice(0, MAX_VALUE)}…` : text)

function hexText({ part, bytes }: Row): string {
  if (part.value === HIDDEN) return '··'
  const shown = bytes.subarray(part.offset, part.offset + Math.min(part.length, MAX_BYTES))
  const hex = shown.toString('hex').replace(/..(?=.)/g, '$& ')
  return part.length > MAX_BYTES ? `${hex}…` : hex
}
