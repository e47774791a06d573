const MIN_CAPACITY_ENTRIES = 4

/** Fixed-size index entries in memory, in the layout of the index file. */
export class IndexEntries {
  count: number
  #bytes: Buffer
  private readonly entrySize: number

  /** @param bytes the file's content; this object takes ownership of the buffer */
  constructor(entrySize: number, bytes: Buffer = Buffer.alloc(0)) {
    this.entrySize = entrySize
    this.#bytes = bytes
    this.count = Math.floor(bytes.length / entrySize)
  }

  /** The buffer that {@link at} refers to. It is valid until the next {@link add}. */
  get buffer(): Buffer {
    return this.#bytes
  }

  /** Size of the entries in bytes. */
  get size(): number {
    return this.count * this.entrySize
  }

  /** Allocated memory in bytes. */
  get capacity(): number {
    return this.#bytes.length
  }

  at(entry: number): number {
    return entry * this.entrySize
  }

  /** Allocates an entry and returns its position. */
  add(): number {
    const position = this.size
    if (position + this.entrySize > this.#bytes.length) {
      const entries = Math.max(MIN_CAPACITY_ENTRIES, this.count * 2)
      const grown = Buffer.alloc(entries * this.entrySize)
      this.#bytes.copy(grown, 0, 0, position)
      this.#bytes = grown
    }
    this.count++
    return position
  }

  /** Returns the last entry that satisfies the predicate, or -1, by binary search. */
  lastWhere(isAtMost: (position: number) => boolean): number {
    let low = -1
    let high = this.count - 1
    while (low < high) {
      const middle = (low + high + 1) >> 1
      if (isAtMost(middle * this.entrySize)) low = middle
      else high = middle - 1
    }
    return low
  }

  /** Returns the content of the index file. */
  toBuffer(): Buffer {
    return this.#bytes.subarray(0, this.size)
  }
}
