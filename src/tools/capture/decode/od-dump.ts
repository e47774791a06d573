import { MAX_DUMP_BYTES } from './hex-dump.ts'
import { TextBytesError } from './text-bytes-error.ts'

interface Row {
  readonly offset: string
  readonly words: readonly string[]
  /** Whether a `*` line follows, meaning that this row repeats until the next offset. */
  isRepeated: boolean
}

interface WordFormat {
  readonly pattern: RegExp
  /** The prefix that gives `BigInt` the radix. */
  readonly prefix: string
  readonly bytes: number
}

/** The zero-padded formats, which the width of a word identifies. */
const FORMATS: readonly WordFormat[] = [
  { pattern: /^[\da-f]{2}$/i, prefix: '0x', bytes: 1 },
  { pattern: /^[\da-f]{4}$/i, prefix: '0x', bytes: 2 },
  { pattern: /^[\da-f]{8}$/i, prefix: '0x', bytes: 4 },
  { pattern: /^[\da-f]{16}$/i, prefix: '0x', bytes: 8 },
  { pattern: /^[0-3][0-7]{2}$/, prefix: '0o', bytes: 1 },
  { pattern: /^[01][0-7]{5}$/, prefix: '0o', bytes: 2 },
  { pattern: /^[0-3][0-7]{10}$/, prefix: '0o', bytes: 4 },
  { pattern: /^[01][0-7]{21}$/, prefix: '0o', bytes: 8 },
]
/** Offsets have seven digits, or six with `od -A x`. */
const OFFSET = /^[\da-f]{6,7}$/i
const ROW_BYTES = 16
/** Shorter input that resembles octal words is more likely to be hexadecimal. */
const MIN_OCTAL_WORDS = 4

const unsupported = (what: string): TextBytesError =>
  new TextBytesError(
    `the input is a dump ${what}. Create it with od -t x1, or pass the file itself`,
  )

/**
 * Parses the output of od, and of hexdump without `-C`: little-endian words in octal or hexadecimal.
 *
 * @returns undefined for other text
 * @throws TextBytesError for a dump whose bytes cannot be determined
 */
export function bytesOfOd(text: string): Buffer | undefined {
  const lines = text
    .split(/\r\n?|\n/)
    // `od -t x1z` appends the characters.
    .map((line) => line.split(/\s>/, 1)[0]!.trim())
    .filter((line) => line !== '')
    .map((line) => line.split(/\s+/))
  if (isOctalWithoutOffsets(lines)) throw unsupported('in octal without offsets')
  const rows = rowsOf(lines)
  if (rows === undefined) return undefined
  const format = FORMATS.find(({ pattern }) =>
    rows.every(({ words }) => words.every((word) => pattern.test(word))),
  )
  if (format === undefined) {
    // Hexadecimal bytes followed by a column of characters.
    if (rows.every(({ words }) => FORMATS[0]!.pattern.test(words[0] ?? '00'))) return undefined
    throw unsupported('in decimal, characters or another unsupported format')
  }
  // Both hexdump and `od -x` print hexadecimal 16-bit words, and only od prints octal offsets.
  const isHexLikely = rows[0]!.offset.length === 6 || format === FORMATS[1]
  for (const radix of isHexLikely ? [16, 8, 10] : [8, 16, 10]) {
    const bytes = joinRows(rows, format, radix)
    if (bytes !== undefined) return bytes
  }
  throw unsupported('whose offsets do not match its lines')
}

/** Recognizes `od -A n`, whose digits would also be valid hexadecimal. */
function isOctalWithoutOffsets(lines: readonly (readonly string[])[]): boolean {
  const words = lines.flat().filter((word) => word !== '*')
  return FORMATS.some(
    ({ pattern, prefix, bytes }) =>
      prefix === '0o' &&
      words.length >= MIN_OCTAL_WORDS &&
      (lines.length === 1 || lines[0]!.length * bytes === ROW_BYTES) &&
      words.every((word) => pattern.test(word)),
  )
}

function rowsOf(lines: readonly (readonly string[])[]): readonly Row[] | undefined {
  const rows: Row[] = []
  for (const [offset = '', ...words] of lines) {
    const last = rows.at(-1)
    if (offset === '*' && last !== undefined) last.isRepeated = true
    // Offsets grow beyond their usual width in large files.
    else if (!(last === undefined ? OFFSET : /^[\da-f]{6,12}$/i).test(offset)) return undefined
    else rows.push({ offset, words, isRepeated: false })
  }
  const [first] = rows
  if (first === undefined || first.words.length === 0) return undefined
  if (first.offset.length === 7) return rows
  // Six digits can also be three bytes, so require the first offset and the final one.
  return first.offset === '000000' && rows.at(-1)!.words.length === 0 ? rows : undefined
}

/** @returns undefined if the offsets, read in this radix, do not match the lengths of the rows */
function joinRows(rows: readonly Row[], format: WordFormat, radix: number): Buffer | undefined {
  const starts = rows.map(({ offset }) => Number.parseInt(offset, radix))
  if (starts.at(-1)! - starts[0]! > MAX_DUMP_BYTES) return undefined
  const pieces: Buffer[] = []
  for (const [index, { words, isRepeated }] of rows.entries()) {
    const bytes = bytesOfWords(words, format)
    const length = (starts[index + 1] ?? starts[index]! + bytes.length) - starts[index]!
    // Only the last word of the dump is padded with zeros.
    const maxPadding = rows[index + 1]?.words.length ? 0 : format.bytes - 1
    const padding = bytes.length - length
    const isConsistent = isRepeated
      ? length > 0 && length % bytes.length === 0
      : padding >= 0 && padding <= maxPadding
    if (!isConsistent) return undefined
    pieces.push(isRepeated ? Buffer.alloc(length, bytes) : bytes.subarray(0, length))
  }
  return Buffer.concat(pieces)
}

function bytesOfWords(words: readonly string[], { prefix, bytes }: WordFormat): Buffer {
  const result = Buffer.alloc(words.length * bytes)
  const word = Buffer.alloc(8)
  for (const [index, digits] of words.entries()) {
    word.writeBigUInt64LE(BigInt(prefix + digits))
    word.copy(result, index * bytes, 0, bytes)
  }
  return result
}
