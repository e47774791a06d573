/** A map keyed by pairs of objects, compared by identity. */
export class PairMap<One extends object, Other extends object, Value> {
  readonly #values = new Map<One, Map<Other, Value>>()
  #size = 0

  get size(): number {
    return this.#size
  }

  get(one: One, other: Other): Value | undefined {
    return this.#values.get(one)?.get(other)
  }

  set(one: One, other: Other, value: Value): void {
    const values = this.#values.getOrInsertComputed(one, () => new Map())
    if (!values.has(other)) this.#size++
    values.set(other, value)
  }
}
