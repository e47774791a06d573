/** An LRU cache that is bounded by the total length of its keys and values. */
export class TextCache<Value> {
  readonly #values = new Map<string, { readonly value: Value; readonly length: number }>()
  #length = 0
  private readonly maxLength: number

  /** @param maxLength the total length, in characters */
  constructor(maxLength: number) {
    this.maxLength = maxLength
  }

  get(key: string): Value | undefined {
    const found = this.#values.get(key)
    if (found === undefined) return undefined
    // Reinsert to mark the entry as most recently used.
    this.#values.delete(key)
    this.#values.set(key, found)
    return found.value
  }

  /** @param length the length of the value */
  set(key: string, value: Value, length: number): void {
    this.#evict(key)
    this.#values.set(key, { value, length: key.length + length })
    this.#length += key.length + length
    for (const first of this.#values.keys()) {
      if (this.#length <= this.maxLength) return
      this.#evict(first)
    }
  }

  #evict(key: string): void {
    this.#length -= this.#values.get(key)?.length ?? 0
    this.#values.delete(key)
  }
}
