/**
 * A min-heap that breaks ties exactly like Java's `PriorityQueue`, because clients can observe the
 * order.
 */
export class PriorityQueue<Item> {
  /** A binary heap: the parent of the item at `n` is at `(n - 1) / 2`. */
  readonly #heap: Item[] = []
  private readonly compare: (a: Item, b: Item) => number

  constructor(compare: (a: Item, b: Item) => number) {
    this.compare = compare
  }

  get size(): number {
    return this.#heap.length
  }

  add(item: Item): void {
    let at = this.#heap.length
    while (at > 0) {
      const above = (at - 1) >>> 1
      const parent = this.#heap[above]!
      if (this.compare(item, parent) >= 0) break
      this.#heap[at] = parent
      at = above
    }
    this.#heap[at] = item
  }

  /** Removes and returns the smallest item. */
  poll(): Item | undefined {
    const smallest = this.#heap[0]
    const last = this.#heap.pop()
    if (last !== undefined && this.#heap.length > 0) this.#sink(last)
    return smallest
  }

  /** Sifts an item down from the root. */
  #sink(item: Item): void {
    const size = this.#heap.length
    let at = 0
    while (2 * at + 1 < size) {
      const left = 2 * at + 1
      const right = left + 1
      const isRightSmaller = right < size && this.compare(this.#heap[left]!, this.#heap[right]!) > 0
      const below = isRightSmaller ? right : left
      const child = this.#heap[below]!
      if (this.compare(item, child) <= 0) break
      this.#heap[at] = child
      at = below
    }
    this.#heap[at] = item
  }
}
