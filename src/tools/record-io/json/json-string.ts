import type { GrowingBuffer } from '../../../util/growing-buffer.ts'

const SPACE = 0x20
const QUOTE = 0x22
const BACKSLASH = 0x5c
const DELETE = 0x7f

/**
 * Appends bytes as a JSON string, if they are printable ASCII.
 *
 * @returns false if they are not, without appending anything
 */
export function appendAsciiString(
  output: GrowingBuffer,
  bytes: Buffer,
  start: number,
  end: number,
): boolean {
  const target = output.reserve(2 * (end - start) + 2)
  let at = output.length
  target[at++] = QUOTE
  for (let i = start; i < end; i++) {
    const byte = bytes[i]!
    if (byte < SPACE || byte >= DELETE) return false
    if (byte === QUOTE || byte === BACKSLASH) target[at++] = BACKSLASH
    target[at++] = byte
  }
  target[at++] = QUOTE
  output.length = at
  return true
}
