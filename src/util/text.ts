const UTF_8 = 'utf-8'
const UTF_16_LE = 'utf-16le'
const UTF_16_BE = 'utf-16be'
const LINE_FEED = 0x0a
export const LINE_END = /\r\n|\r|\n/
/** Enough for the Base64 of a record of the default `socket.request.max.bytes`. */
export const MAX_LINE_LENGTH = 150_000_000

/** An input, or a part of it, is too large to read. */
export class SizeLimitError extends TypeError {}

/**
 * Decodes a file or request body as UTF-8 or UTF-16, which Windows editors and shells also write.
 * Detects the encoding from the byte order mark or the first character, and strips the mark.
 *
 * @throws TypeError for invalid input, with the line number; a lenient decoder would silently
 * change the text
 */
export function textOf(bytes: Uint8Array): string {
  const encoding = encodingOf(bytes)
  const text = tryDecode(bytes, encoding)
  if (text !== undefined) return text
  throw encodingError(encoding, bytes, 0)
}

/** Like {@link textOf}, but for a stream. The first chunk must have the first two bytes. */
export async function* textChunks(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): AsyncGenerator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined
  let lineFeeds = 0
  let lastLine: Uint8Array = new Uint8Array()
  const decode = (chunk: Uint8Array, stream: boolean): string => {
    decoder ??= new TextDecoder(encodingOf(chunk), { fatal: true })
    try {
      return decoder.decode(chunk, { stream })
    } catch {
      if (!stream) throw new TypeError('the text ends within a character, so it is incomplete')
      throw encodingError(decoder.encoding, Uint8Array.from([...lastLine, ...chunk]), lineFeeds)
    }
  }
  for await (const chunk of chunks) {
    yield decode(chunk, true)
    for (let at = chunk.indexOf(LINE_FEED); at >= 0; at = chunk.indexOf(LINE_FEED, at + 1))
      lineFeeds++
    lastLine = chunk.subarray(chunk.lastIndexOf(LINE_FEED) + 1)
  }
  yield decode(new Uint8Array(), false)
}

/** Splits at LF, CRLF and CR. A string is a faster separator than a pattern. */
export const splitLines = (text: string): string[] =>
  text.split(text.includes('\r') ? LINE_END : '\n')

/** Consecutive complete lines of a text. */
export interface LineChunk {
  readonly lines: string
  /** The 1-based number of the first line. */
  readonly firstLine: number
  /** Set for the last line of a text that has no final line end. */
  readonly isUnterminated?: boolean
}

/**
 * Regroups a stream of text at line ends. LF, CRLF and CR each end a line.
 *
 * @throws SizeLimitError if a line exceeds `maxLength`
 */
export async function* lineChunks(
  chunks: AsyncIterable<string> | Iterable<string>,
  maxLength = MAX_LINE_LENGTH,
): AsyncGenerator<LineChunk> {
  let held = ''
  let firstLine = 1
  for await (const chunk of chunks) {
    // A final CR may be the first half of a CRLF.
    const end = Math.max(chunk.lastIndexOf('\n'), chunk.slice(0, -1).lastIndexOf('\r')) + 1
    if (end > 0) {
      const lines = held + chunk.slice(0, end)
      held = ''
      yield { lines, firstLine }
      firstLine += splitLines(lines).length - 1
    }
    held += chunk.slice(end)
    if (held.length <= maxLength) continue
    throw new SizeLimitError(`line ${firstLine} exceeds the limit of ${maxLength} characters`)
  }
  if (held === '') return
  // The held text can start with a line whose CR ended a chunk.
  const last = held.lastIndexOf('\r') + 1
  if (last > 0) yield { lines: held.slice(0, last), firstLine }
  if (last === held.length) return
  firstLine += splitLines(held.slice(0, last)).length - 1
  yield { lines: held.slice(last), firstLine, isUnterminated: true }
}

/** @param linesBefore the number of lines that precede the bytes */
function encodingError(encoding: string, bytes: Uint8Array, linesBefore: number): TypeError {
  if (encoding !== UTF_8) return new TypeError('the text starts as UTF-16 but is not valid UTF-16')
  return new TypeError(
    `line ${linesBefore + firstInvalidLine(bytes)} is not valid UTF-8 (it may be Windows-1252 or Latin-1): save the file as UTF-8`,
  )
}

/** Like {@link textOf}, but falls back to Latin-1 for invalid input. */
export function textOrLatin1(bytes: Uint8Array): string {
  return tryDecode(bytes, encodingOf(bytes)) ?? Buffer.from(bytes).toString('latin1')
}

/** Without a byte order mark, a NUL byte in the first character indicates UTF-16. */
function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xff && second === 0xfe) return UTF_16_LE
  if (first === 0xfe && second === 0xff) return UTF_16_BE
  if (first === 0 && second !== 0 && second !== undefined) return UTF_16_BE
  return second === 0 && first !== 0 ? UTF_16_LE : UTF_8
}

function tryDecode(bytes: Uint8Array, encoding: string): string | undefined {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes)
  } catch {
    return undefined
  }
}

/** Returns a 1-based line number. In UTF-8, the line feed byte is never part of another character. */
function firstInvalidLine(bytes: Uint8Array): number {
  let line = 1
  for (let start = 0; ; line++) {
    const end = bytes.indexOf(LINE_FEED, start)
    if (end < 0 || tryDecode(bytes.subarray(start, end), UTF_8) === undefined) return line
    start = end + 1
  }
}
