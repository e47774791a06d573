import { lineChunks, splitLines } from '../../util/text.js'
import { inputBytes } from './terminal.js'

/** The default `socket.request.max.bytes`, which no record can exceed. */
const MAX_LINE_BYTES = 100 * 1024 * 1024

/**
 * Yields the lines of the input as bytes, in one batch per chunk. As in Java and in an import, a line ends at
 * LF, CR or CRLF. `node:readline` is unsuitable for data: it replaces invalid UTF-8, and Node 24's also splits
 * at U+2028 and U+2029.
 *
 * @throws SizeLimitError if a line is longer than `maxLineBytes`
 */
export async function* inputLines(
  input: AsyncIterable<Buffer> = inputBytes(),
  maxLineBytes: number = MAX_LINE_BYTES,
): AsyncGenerator<readonly Buffer[]> {
  for await (const { lines, isUnterminated } of lineChunks(byteStrings(input), maxLineBytes)) {
    const texts = splitLines(lines)
    if (!isUnterminated) texts.pop()
    yield texts.map((text) => Buffer.from(text, 'latin1'))
  }
}

/** Yields strings with one character per byte. */
async function* byteStrings(input: AsyncIterable<Buffer>): AsyncGenerator<string> {
  for await (const chunk of input) yield chunk.toString('latin1')
}
