/** The end of a resume token: `@COUNT`, and `,PARTITION=END_OFFSET` for each source partition. */
const SUFFIX = /@(\d+),(\d+=\d+(?:,\d+=\d+)*)$/

/** Returns the part of a resume token that describes the written records. */
export const withoutRoundRobin = (token: string | undefined): string | undefined =>
  token?.replace(SUFFIX, '')

/** Returns the turn of a record. Pass the records of each source partition in order. */
export type NextTurn = (topic: string, source: number, offset: number) => number

/**
 * Distributes the resent records that have neither a key nor an original partition. A resumed resend must
 * choose the same partitions although its source has grown, so its token describes the first selection.
 */
export class RoundRobin {
  /** The end offsets of the first attempt's records, by source partition. */
  readonly #ends: number[] = []
  /** The number of those records, by target topic and source partition. */
  readonly #counts = new Map<string, number[]>()
  #total = 0
  readonly #expectedTotal: number | undefined

  /** @param token from the error of an earlier attempt */
  constructor(token: string | undefined) {
    if (token === undefined) return
    const [, count = '0', ends = ''] = SUFFIX.exec(token) ?? []
    this.#expectedTotal = Number(count)
    for (const [, source, end] of ends.matchAll(/(\d+)=(\d+)/g))
      this.#ends[Number(source)] = Number(end)
  }

  /** Counts a record. Add all of them before the first {@link turns}. */
  add(topic: string, source: number, offset: number): void {
    if (this.#expectedTotal === undefined) this.#ends[source] = offset + 1
    if (offset >= (this.#ends[source] ?? 0)) return
    if (!this.#counts.has(topic)) this.#counts.set(topic, [])
    const counts = this.#counts.get(topic)!
    counts[source] = (counts[source] ?? 0) + 1
    this.#total++
  }

  /** @throws TypeError if the earlier attempt had other records */
  check(): void {
    if (this.#total === (this.#expectedTotal ?? this.#total)) return
    throw new TypeError(
      `the resume token belongs to a selection with ${this.#expectedTotal} records without a key, not ${this.#total}: select the same records, or omit the token and accept duplicates`,
    )
  }

  /** The text to append to a resume token. */
  get tokenSuffix(): string {
    const ends = Object.entries(this.#ends).map(([source, end]) => `${source}=${end}`)
    return ends.length === 0 ? '' : `@${this.#total},${ends.join()}`
  }

  /** Starts a pass over the records. The offset decides for one that arrived after the first attempt. */
  turns(): NextTurn {
    const turns = new Map([...this.#counts].map(([topic, counts]) => [topic, firstTurns(counts)]))
    return (topic, source, offset) =>
      offset < (this.#ends[source] ?? 0) ? turns.get(topic)![source]!++ : offset
  }
}

/** The source partitions take their turns in ascending order, whatever the order of the read. */
function firstTurns(counts: readonly number[]): number[] {
  let total = 0
  return counts.map((count) => {
    total += count
    return total - count
  })
}
