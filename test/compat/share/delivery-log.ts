/** `took 5x1 6x1`: values, and which delivery each is. `done` or `unsure` follows, with the values. */
const DELIVERY = /^(\d+)x(\d+)$/
/** Poison records are released on every delivery. */
const isPoison = (value: string): boolean => value.endsWith('7')

/** Parses and validates the deliveries that Kills.java prints. */
export class DeliveryLog {
  readonly problems: string[] = []
  /** The highest delivery count of each value. */
  readonly #taken = new Map<string, number>()
  readonly #settled = new Map<string, number>()
  private readonly limit: number

  /** @param limit how often a record may be delivered */
  constructor(lines: readonly string[], limit: number) {
    this.limit = limit
    for (const line of lines) {
      const [what, ...words] = line.split(' ')
      if (what === 'took') for (const word of words) this.#take(word)
      else if (what === 'done') for (const value of words) this.#settle(value)
    }
  }

  #take(word: string): void {
    const [, value = '', digits] = DELIVERY.exec(word) ?? []
    const count = Number(digits)
    if (count > this.limit) this.problems.push(`${value} was delivered ${count} times`)
    // An earlier delivery may have been buffered in a client until its lock expired.
    if (count >= (this.#settled.get(value) ?? Number.POSITIVE_INFINITY)) {
      this.problems.push(`${value} was redelivered after it was accepted`)
    }
    this.#taken.set(value, Math.max(count, this.#taken.get(value) ?? 0))
  }

  #settle(value: string): void {
    if (!isPoison(value)) this.#settled.set(value, this.#taken.get(value)!)
  }

  /** How many records have been delivered. */
  get size(): number {
    return this.#taken.size
  }

  /** The number of poison records that reached the delivery limit. */
  get exhaustedCount(): number {
    return [...this.#taken].filter(([value, count]) => isPoison(value) && count === this.limit)
      .length
  }
}
