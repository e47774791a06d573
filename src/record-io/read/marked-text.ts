// Decodes an input only if a byte order mark identifies it as text, because its lines may be binary.
import { textChunks } from '../../util/text.js'
import { binaryFormatOf } from './file-content.js'

/** The byte order marks of UTF-8 and UTF-16, in hex. */
const MARKS = ['efbbbf', 'fffe', 'feff']
const UTF_8_MARK_BYTES = 3
/** Four characters of ASCII text in UTF-16, in hex. */
const UNMARKED_UTF_16 = /^(?:(?:(?:0[9ad]|[2-7].)00){4}|(?:00(?:0[9ad]|[2-7].)){4})/
/** The number of bytes that must be valid UTF-16, unless the first line or the input ends earlier. */
const SAMPLE_BYTES = 1024

/**
 * Removes the byte order mark of UTF-8, and converts UTF-16 with a mark to UTF-8. All other input is unchanged.
 *
 * @param warn is called before the first chunk, if the input is probably not meant to be split into lines
 * @throws TypeError if the input starts as UTF-16, and then is invalid
 */
export async function* decodeMarkedText(
  input: AsyncIterable<Buffer>,
  warn: (problem: string) => void,
): AsyncGenerator<Buffer> {
  const iterator = input[Symbol.asyncIterator]()
  try {
    let start = Buffer.alloc(0)
    let isWhole = false
    while (!isWhole && isUndecided(start)) {
      const next = await iterator.next()
      if (next.done) isWhole = true
      else start = Buffer.concat([start, next.value])
    }
    const hex = start.toString('hex', 0, 8)
    const format = binaryFormatOf(start)
    const chunks = async function* (first: Buffer): AsyncGenerator<Buffer> {
      yield first
      if (!isWhole) yield* { [Symbol.asyncIterator]: () => iterator }
    }
    if (hex.startsWith('efbbbf')) return yield* chunks(start.subarray(UTF_8_MARK_BYTES))
    const sample = format === undefined ? utf16Sample(start, isWhole) : undefined
    if (sample !== undefined && isEvidentlyText(sample)) {
      for await (const text of textChunks(chunks(start))) yield Buffer.from(text)
      return
    }
    if (format !== undefined) warn(describe(format.name, format.advice))
    else if (sample !== undefined || UNMARKED_UTF_16.test(hex))
      warn(describe('UTF-16 text', 'save it as UTF-8'))
    yield* chunks(start)
  } finally {
    await iterator.return?.()
  }
}

const describe = (format: string, advice: string): string =>
  `the input appears to be ${format}, but its bytes are split into lines and stored unchanged. To store its content, ${advice}`

/** Tests whether more bytes are needed. It must not delay a complete line of a pipe or a terminal. */
function isUndecided(start: Buffer): boolean {
  const hex = start.toString('hex', 0, UTF_8_MARK_BYTES)
  if (MARKS.some((mark) => mark.length > hex.length && mark.startsWith(hex))) return true
  const encoding = utf16Of(start)
  return encoding !== undefined && start.length < SAMPLE_BYTES && firstLineEnd(start) === undefined
}

function utf16Of(start: Buffer): string | undefined {
  const hex = start.toString('hex', 0, 2)
  if (hex === 'fffe') return 'utf-16le'
  return hex === 'feff' ? 'utf-16be' : undefined
}

/** Returns the index after the first line feed of a UTF-16 text with a mark. */
function firstLineEnd(start: Buffer): number | undefined {
  const lineFeed = start[0] === 0xff ? 0x0a00 : 0x000a
  for (let at = 2; at + 2 <= Math.min(start.length, SAMPLE_BYTES); at += 2) {
    if (start.readUInt16BE(at) === lineFeed) return at + 2
  }
  return undefined
}

/** Decodes the first line of an input with the mark of UTF-16. Returns undefined if that is impossible. */
function utf16Sample(start: Buffer, isWhole: boolean): string | undefined {
  const encoding = utf16Of(start)
  if (encoding === undefined) return undefined
  const end = firstLineEnd(start)
  const sample = start.subarray(0, end ?? SAMPLE_BYTES)
  // In UTF-16, a line feed byte outside a line end is rare. Without any line end, it ends a binary line.
  if (end === undefined && sample.length < SAMPLE_BYTES && sample.at(-1) === 0x0a) return undefined
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(sample, { stream: !isWhole })
  } catch {
    return undefined
  }
}

/**
 * A binary value can start with the bytes of a mark too, and almost any bytes are valid UTF-16. Text also has
 * a line end or another ASCII character, and no other control characters.
 */
const isEvidentlyText = (sample: string): boolean =>
  sample === '' || (/[\n -~]/.test(sample) && !/(?![\t\r\n])\p{Cc}/u.test(sample))
