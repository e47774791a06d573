import { inputBytes } from './terminal.js'

const LINE_FEED = 0x0a
const CARRIAGE_RETURN = 0x0d
/** The default `socket.request.max.bytes`, which no record can exceed. */
const MAX_LINE_BYTES = 100 * 1024 * 1024

/**
 * Yields the lines of the input as bytes, in one batch per chunk. As in Java, a line ends at LF, CR or
 * CRLF. `node:readline` is unsuitable for data: it replaces invalid UTF-8, and Node 24's also splits at
 * U+2028 and U+2029.
 *
 * @throws RangeError if a line is longer than `maxLineBytes`
 */
export async function* inputLines(
  input: AsyncIterable<Buffer> = inputBytes(),
  maxLineBytes: number = MAX_LINE_BYTES,
): AsyncGenerator<readonly Buffer[]> {
  let unfinished: Buffer[] = []
  let unfinishedBytes = 0
  let lineNumber = 1
  let previous: number | undefined
  const append = (part: Buffer): void => {
    unfinished.push(part)
    unfinishedBytes += part.length
    if (unfinishedBytes <= maxLineBytes) return
    throw new RangeError(`input line ${lineNumber} is longer than ${maxLineBytes} bytes`)
  }
  for await (const chunk of input) {
    const lines: Buffer[] = []
    let start = 0
    for (let at = 0; at < chunk.length; previous = chunk[at++]) {
      const byte = chunk[at]
      if (byte !== LINE_FEED && byte !== CARRIAGE_RETURN) continue
      if (byte === CARRIAGE_RETURN || previous !== CARRIAGE_RETURN) {
        append(chunk.subarray(start, at))
        lines.push(unfinished.length === 1 ? unfinished[0]! : Buffer.concat(unfinished))
        unfinished = []
        unfinishedBytes = 0
        lineNumber++
      }
      start = at + 1
    }
    if (lines.length > 0) yield lines
    if (start < chunk.length) append(chunk.subarray(start))
  }
  if (unfinishedBytes > 0) yield [Buffer.concat(unfinished)]
}
