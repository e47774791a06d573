import { TextBytesError } from './text-bytes-error.ts'

/** A dump line: its offset and the text after it. */
interface Row {
  readonly offset: string
  readonly text: string
  /** Whether a `*` line follows, meaning that this row repeats until the next offset. */
  isRepeated: boolean
}

/** An offset, recognized by a following colon, a wide gap or its length. */
const ROW = /^([0-9a-f]{4,16})(?::\s*|\s{2,}|(?<=^[0-9a-f]{6,8})(?:\s|$))(.*)$/i
const MAX_ROW_BYTES = 32
/** Maximum number of bytes that the `*` lines of a dump can expand to. */
export const MAX_DUMP_BYTES = 64 * 1024 * 1024

/**
 * Parses a dump from xxd, `hexdump -C` or Wireshark. Each line has an offset, the bytes and optionally
 * an ASCII column. Returns undefined for other text.
 */
export function bytesOfDump(text: string): Buffer | undefined {
  const rows: Row[] = []
  for (const line of text.split(/\r\n?|\n/)) {
    const trimmed = line.trim()
    if (trimmed === '') continue
    const last = rows.at(-1)
    const [, offset, rest = ''] = ROW.exec(trimmed) ?? []
    if (trimmed === '*' && last !== undefined) last.isRepeated = true
    else if (offset === undefined) return undefined
    else rows.push({ offset, text: rest, isRepeated: false })
  }
  const [first] = rows
  if (first === undefined || !/^0+$/.test(first.offset) || first.text === '') return undefined
  return ofRows(rows, 16) ?? ofRows(rows, 8)
}

/** `0010 | 00 12 | ..`, after any prefix. */
const TABLE_ROW = /(?<![0-9a-z])([0-9a-f]{4,8})\s+\|((?:\s+[0-9a-f]{2})+)\s*(?:\|.*)?$/i

/**
 * Parses dumps whose columns are separated by `|`, ignoring headings and other log lines. Several dumps are
 * concatenated. Returns undefined for other text.
 * @throws TextBytesError if a row is missing or damaged
 */
export function bytesOfTable(text: string): Buffer | undefined {
  // Plain hexadecimal may use `|` between its fields.
  if (!text.includes('|') || /^[0-9a-f |]*$/i.test(text)) return undefined
  const pieces: Buffer[] = []
  let expected = 0
  // biome-ignore lint/suspicious/noControlCharactersInRegex: removes terminal colours
  const lines = text.replace(/\x1b\[[\d;]*m/g, '').split(/\r\n?|\n/)
  for (const [index, line] of lines.entries()) {
    const [, offset, digits = ''] = TABLE_ROW.exec(line.trimEnd()) ?? []
    const start = Number.parseInt(offset ?? '', 16)
    if (start !== 0 && start !== expected) {
      if (pieces.length === 0 || !/\b[0-9a-f]{4,8}\s+\|/i.test(line)) continue
      throw new TextBytesError(
        `line ${index + 1}: expected the dump's row at offset ${expected.toString(16).padStart(4, '0')}`,
      )
    }
    pieces.push(Buffer.from(digits.replace(/\s/g, ''), 'hex'))
    expected = start + pieces.at(-1)!.length
  }
  return pieces.length === 0 ? undefined : Buffer.concat(pieces)
}

/** @param radix the radix of the offsets; od prints them in octal */
function ofRows(rows: readonly Row[], radix: number): Buffer | undefined {
  const starts = rows.map(({ offset }) => Number.parseInt(offset, radix))
  const pieces: Buffer[] = []
  for (const [index, { text, isRepeated }] of rows.entries()) {
    const next = starts[index + 1]
    const length = next === undefined ? undefined : next - starts[index]!
    if (length !== undefined && !(length > 0 && next! <= MAX_DUMP_BYTES)) return undefined
    const bytes = bytesOfRow(text, isRepeated ? undefined : length)
    if (bytes === undefined || (isRepeated && bytes.length === 0)) return undefined
    pieces.push(isRepeated ? Buffer.alloc(length ?? 0, bytes) : bytes.subarray(0, length))
  }
  return Buffer.concat(pieces)
}

/**
 * Parses the bytes at the start of a line. They may be followed by an ASCII column with one character per
 * byte.
 * @param length undefined if the next line's offset does not give it
 */
function bytesOfRow(text: string, length: number | undefined): Buffer | undefined {
  const digits = /^(?:[0-9a-f]{2}\s{0,2})*/i.exec(text)![0]
  const bytes = Buffer.from(digits.replace(/\s/g, ''), 'hex')
  if (length !== undefined) {
    return bytes.length < length ? undefined : bytes.subarray(0, length)
  }
  for (let count = Math.min(bytes.length, MAX_ROW_BYTES); count > 0; count--) {
    const pairs = new RegExp(`^(?:\\s*[0-9a-f]{2}){${count}}`, 'i').exec(text)![0]
    const characters = text.slice(pairs.length).replace(/^\s+/, '')
    if (characters.replace(/^\|(.*)\|$/, '$1').length === count) return bytes.subarray(0, count)
  }
  return bytes.length <= MAX_ROW_BYTES ? bytes : undefined
}
