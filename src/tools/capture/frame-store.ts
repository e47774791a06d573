/** The allocation size. */
const BLOCK_BYTES = 1024 * 1024

/**
 * Copies frames out of reused buffers into large shared blocks, which is cheaper than one allocation per
 * frame. A block is garbage-collected once none of its copies is referenced.
 */
export class FrameStore {
  #block = Buffer.alloc(0)
  #at = 0

  /**
   * Copies a range of the concatenated pieces.
   * @param length must not exceed the available bytes
   */
  copy(pieces: readonly Buffer[], from: number, length: number): Buffer {
    if (length > this.#block.length - this.#at) {
      this.#block = Buffer.allocUnsafeSlow(Math.max(length, BLOCK_BYTES))
      this.#at = 0
    }
    const begin = this.#at
    const end = begin + length
    let skip = from
    for (const piece of pieces) {
      if (this.#at === end) break
      if (skip < piece.length) {
        this.#at += piece.copy(this.#block, this.#at, skip, skip + end - this.#at)
      }
      skip = Math.max(0, skip - piece.length)
    }
    return this.#block.subarray(begin, end)
  }
}
