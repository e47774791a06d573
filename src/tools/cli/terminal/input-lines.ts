import { dispatchPendingSignals } from '../../../env/process/signals.ts'
import { SizeLimitError } from '../../../util/text.ts'
import { inputBytes } from './terminal.ts'

const LINE_FEED = 0x0a
const CARRIAGE_RETURN = 0x0d
/** The default `socket.request.max.bytes`, which no record can exceed. */
const MAX_LINE_BYTES = 100 * 1024 * 1024

/** Consecutive lines of an input, without an object for each. */
export class LineBlock {
  readonly bytes: Buffer
  readonly ends: readonly number[]
  readonly first: number

  /**
   * @param bytes the lines, each followed by LF
   * @param ends the positions of those LFs
   * @param first the zero-based number of the first line
   */
  constructor(bytes: Buffer, ends: readonly number[], first: number) {
    this.bytes = bytes
    this.ends = ends
    this.first = first
  }

  static of(lines: readonly Buffer[], first: number): LineBlock {
    let end = -1
    const ends = lines.map(({ length }) => {
      end += length + 1
      return end
    })
    return new LineBlock(
      Buffer.concat(lines.flatMap((line) => [line, Buffer.of(LINE_FEED)])),
      ends,
      first,
    )
  }

  get count(): number {
    return this.ends.length
  }

  startOf(index: number): number {
    return index === 0 ? 0 : this.ends[index - 1]! + 1
  }

  lineAt(index: number): Buffer {
    return this.bytes.subarray(this.startOf(index), this.ends[index])
  }

  lines(): Buffer[] {
    return this.ends.map((_, index) => this.lineAt(index))
  }

  /** Returns the lines before an index, and the others. */
  splitAt(index: number): [LineBlock, LineBlock] {
    const { bytes, ends, first } = this
    const at = this.startOf(index)
    const laterEnds = ends.slice(index).map((end) => end - at)
    return [
      new LineBlock(bytes.subarray(0, at), ends.slice(0, index), first),
      new LineBlock(bytes.subarray(at), laterEnds, first + index),
    ]
  }

  /** Returns these lines, and those of the blocks that follow. */
  concat(blocks: readonly LineBlock[]): LineBlock {
    const all = [this, ...blocks]
    const ends: number[] = []
    let offset = 0
    for (const block of all) {
      for (const end of block.ends) ends.push(offset + end)
      offset += block.bytes.length
    }
    return new LineBlock(Buffer.concat(all.map(({ bytes }) => bytes)), ends, this.first)
  }
}

/**
 * Yields the lines of the input as bytes, in one block per chunk. As in Java and in an import, a line ends at
 * LF, CR or CRLF. `node:readline` is unsuitable for data: it replaces invalid UTF-8, and it also splits
 * at U+2028 and U+2029.
 *
 * @throws SizeLimitError if a line is longer than `maxLineBytes`
 */
export async function* lineBlocks(
  input: AsyncIterable<Buffer>,
  maxLineBytes: number = MAX_LINE_BYTES,
): AsyncGenerator<LineBlock> {
  let held: Buffer[] = []
  let heldBytes = 0
  let count = 0
  for await (const chunk of withLineFeeds(input)) {
    const end = chunk.lastIndexOf(LINE_FEED) + 1
    if (end > 0) {
      const bytes = Buffer.concat([...held, chunk.subarray(0, end)])
      const block = new LineBlock(bytes, lineEnds(bytes), count)
      count += block.count
      held = []
      heldBytes = 0
      yield block
    }
    held.push(chunk.subarray(end))
    heldBytes += chunk.length - end
    if (heldBytes <= maxLineBytes) continue
    throw new SizeLimitError(`line ${count + 1} exceeds the limit of ${maxLineBytes} characters`)
  }
  if (heldBytes === 0) return
  // Ctrl-C also ends the writer of a pipe, often within a line. The caller must learn of that signal first.
  await dispatchPendingSignals()
  yield LineBlock.of([Buffer.concat(held)], count)
}

/** Like {@link lineBlocks}, with a buffer for each line. */
export async function* inputLines(
  input: AsyncIterable<Buffer> = inputBytes(),
  maxLineBytes?: number,
): AsyncGenerator<readonly Buffer[]> {
  for await (const block of lineBlocks(input, maxLineBytes)) yield block.lines()
}

function lineEnds(bytes: Buffer): number[] {
  const ends: number[] = []
  for (let at = bytes.indexOf(LINE_FEED); at >= 0; at = bytes.indexOf(LINE_FEED, at + 1))
    ends.push(at)
  return ends
}

/** Converts each line end to LF. A line that ends with CR does not wait for the next chunk. */
async function* withLineFeeds(input: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let endsWithCr = false
  for await (const chunk of input) {
    if (chunk.length === 0) continue
    const bytes = chunk.subarray(endsWithCr && chunk[0] === LINE_FEED ? 1 : 0)
    endsWithCr = chunk.at(-1) === CARRIAGE_RETURN
    if (bytes.includes(CARRIAGE_RETURN))
      yield Buffer.from(bytes.toString('latin1').replace(/\r\n?/g, '\n'), 'latin1')
    else yield bytes
  }
}
