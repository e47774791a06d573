/** Reads exact byte counts from a stream of chunks. */
export class ChunkReader {
  /** The stream offset of the next byte. */
  position = 0
  readonly #chunks: AsyncIterator<Buffer>
  #held: Buffer = Buffer.alloc(0)

  constructor(chunks: AsyncIterable<Buffer>) {
    this.#chunks = chunks[Symbol.asyncIterator]()
  }

  /** Returns the next bytes without consuming them; fewer at the end of the stream. */
  async peek(length: number): Promise<Buffer> {
    const pieces = [this.#held]
    let held = this.#held.length
    while (held < length) {
      const { value, done } = await this.#chunks.next()
      if (done === true) break
      pieces.push(value)
      held += value.length
    }
    if (pieces.length > 1) this.#held = Buffer.concat(pieces)
    return this.#held.subarray(0, length)
  }

  async take(length: number): Promise<Buffer> {
    const taken = await this.peek(length)
    this.#held = this.#held.subarray(taken.length)
    this.position += taken.length
    return taken
  }

  /** Skips the rest of the stream. @returns the number of bytes skipped */
  async skipRest(): Promise<number> {
    const start = this.position
    while ((await this.peek(1)).length > 0) await this.take(this.#held.length)
    return this.position - start
  }
}
