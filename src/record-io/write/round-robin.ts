import type { SourceRecord } from '../read/record-source.js'

type Place = NonNullable<SourceRecord['stored']>

/** The end of a resume token: `@COUNT`, and `,PARTITION=END_OFFSET` for each source partition. */
const SUFFIX = /@(\d+),(\d+=\d+(?:,\d+=\d+)*)$/

/** Returns the part of a resume token that describes the written records. */
export const withoutRoundRobin = (token: string | undefined): string | undefined =>
  token?.replace(SUFFIX, '')

/**
 * Distributes the resent records that have neither a key nor an original partition. A resumed resend must
 * choose the same partitions although its source has grown, so its token describes the first selection.
 */
export class RoundRobin {
  /** The end offsets of the first attempt's records, by source partition. */
  readonly #ends = new Map<number, number>()
  readonly #turns = new Map<Place, number>()

  /**
   * @param token from the error of an earlier attempt
   * @throws TypeError if that attempt had other records
   */
  constructor(records: readonly { topic: string; stored: Place }[], token: string | undefined) {
    const sorted = records.toSorted(
      ({ stored: a }, { stored: b }) => a.partition - b.partition || a.offset - b.offset,
    )
    if (token === undefined) {
      for (const { stored } of sorted) this.#ends.set(stored.partition, stored.offset + 1)
    }
    const [, count = '0', ends = ''] = SUFFIX.exec(token ?? '') ?? []
    for (const [, partition, end] of ends.matchAll(/(\d+)=(\d+)/g)) {
      this.#ends.set(Number(partition), Number(end))
    }
    const nextTurns = new Map<string, number>()
    for (const { topic, stored } of sorted) {
      if (stored.offset >= (this.#ends.get(stored.partition) ?? 0)) continue
      const turn = nextTurns.get(topic) ?? 0
      this.#turns.set(stored, turn)
      nextTurns.set(topic, turn + 1)
    }
    if (token === undefined || this.#turns.size === Number(count)) return
    throw new TypeError(
      `the resume token belongs to a selection with ${count} records without a key, not ${this.#turns.size}: select the same records, or omit the token and accept duplicates`,
    )
  }

  /** The text to append to a resume token. */
  get tokenSuffix(): string {
    const ends = [...this.#ends].map(([partition, end]) => `${partition}=${end}`)
    return ends.length === 0 ? '' : `@${this.#turns.size},${ends.join()}`
  }

  /** Returns a record's target partition. The offset decides for one that arrived after the first attempt. */
  partitionOf(stored: Place, partitions: number): number {
    return (this.#turns.get(stored) ?? stored.offset) % partitions
  }
}
