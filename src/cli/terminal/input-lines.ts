import { dispatchPendingSignals } from '../../env/process/signals.js'
import { lineChunks, splitLines } from '../../util/text.js'
import { inputBytes } from './terminal.js'

const LINE_FEED = 0x0a
const CARRIAGE_RETURN = 0x0d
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
    // Ctrl-C also ends the writer of a pipe, often within a line. The caller must learn of that signal first.
    if (isUnterminated) await dispatchPendingSignals()
    else texts.pop()
    yield texts.map((text) => Buffer.from(text, 'latin1'))
  }
}

/** Yields strings with one character per byte. A final CR becomes CRLF, so that its line does not wait. */
async function* byteStrings(input: AsyncIterable<Buffer>): AsyncGenerator<string> {
  let endsWithCr = false
  for await (const chunk of input) {
    if (chunk.length === 0) continue
    const text = chunk.toString('latin1', endsWithCr && chunk[0] === LINE_FEED ? 1 : 0)
    endsWithCr = chunk.at(-1) === CARRIAGE_RETURN
    yield endsWithCr ? `${text}\n` : text
  }
}
