// Keeps `samsa produce` from storing the lines of an indented JSON document. Other invalid JSON is a valid test input.
import { withAdvice } from '../../../../util/error-message.ts'
import type { LineBlock } from '../../terminal/input-lines.ts'

const LAST_BYTES = new Set(Buffer.from('{[,: \t'))
/** The first line of a document, possibly after a key. */
const OPENING = /^\s*(\{\s*".*[,:]|\[\s*[{["].*,|\[)\s*$|[{[]\s*$/
const CONTINUATION = /^\s*("(?:[^"\\]|\\.)*"\s*(:|,?\s*$)|[\]}]\s*$)/
const ELEMENT = /^\s*[{["\d-]/
const MAX_TESTED_BYTES = 100_000

/** A first line after which an element of an array follows. */
const OPEN_ARRAY = /^\s*[[{].*,\s*$|\[\s*$/

const textAt = (block: LineBlock, index: number): string =>
  block.lineAt(index).toString('latin1', 0, MAX_TESTED_BYTES)

function opensDocument(block: LineBlock, index: number): boolean {
  return LAST_BYTES.has(block.bytes[block.ends[index]! - 1]!) && OPENING.test(textAt(block, index))
}

function continues(first: string, next: string): boolean {
  return (
    CONTINUATION.test(next) || (first.includes('[') && OPEN_ARRAY.test(first) && ELEMENT.test(next))
  )
}

/**
 * Passes blocks of lines on. Only a line that opens a document waits for the next one.
 *
 * @param advice how to store documents
 * @throws Error before the block in which a document starts
 */
export async function* withoutFragments(
  blocks: AsyncIterable<LineBlock>,
  advice: string,
): AsyncGenerator<LineBlock> {
  let held: LineBlock | undefined
  for await (const arrived of blocks) {
    const block = held?.concat([arrived]) ?? arrived
    let heldFrom = block.count
    for (let index = 0; index < block.count; index++) {
      if (!opensDocument(block, index)) continue
      let next = index + 1
      while (next < block.count && block.lineAt(next).length === 0) next++
      if (next === block.count) heldFrom = index
      else if (continues(textAt(block, index), textAt(block, next))) {
        const problem = `line ${block.first + index + 1} starts a JSON document with several lines`
        throw withAdvice(new Error(problem), advice, 'To store each line, add --raw')
      }
    }
    const [complete, rest] = heldFrom < block.count ? block.splitAt(heldFrom) : [block]
    held = rest
    yield complete
  }
  if (held !== undefined) yield held
}
