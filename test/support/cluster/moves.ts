import {
  ControlRecordType,
  controlRecordType,
  isControl,
  producerId,
  recordsOf,
} from '../../../src/protocol/records/index.js'
import { assertInvariant } from '../broken-invariant.js'

interface Batch {
  readonly producer: number
  readonly values: readonly string[]
  fate: 'open' | 'committed' | 'aborted'
}

/** Checks the records that transactions have copied from one topic to all partitions of another. */
export class Moves {
  /** The batches of each partition at or after its first open transaction. */
  readonly #unread = new Map<string, Batch[]>()
  /** The end offset copied so far, by target and source partition. */
  readonly #ends = new Map<string, Map<string, number>>()
  /** The highest offset that a client knows to be committed, by source partition. */
  readonly #promised = new Map<string, number>()

  promised(source: string, end: number): void {
    this.#promised.set(source, Math.max(end, this.#promised.get(source) ?? 0))
  }

  /** Adds a batch that is below the high watermark. */
  add(partition: string, batch: Buffer): void {
    const unread = this.#unread.get(partition) ?? []
    this.#unread.set(partition, unread)
    const producer = producerId(batch, 0)
    const records = [...recordsOf(batch, 0)]
    if (!isControl(batch, 0)) {
      unread.push({ producer, values: records.map(({ value }) => `${value}`), fate: 'open' })
      return
    }
    const isCommit = controlRecordType(records[0]!.key) === ControlRecordType.COMMIT
    for (const each of unread) {
      if (each.producer === producer && each.fate === 'open') {
        each.fate = isCommit ? 'committed' : 'aborted'
      }
    }
    // Transactions may end in any order, but consumers read them in log order.
    while (unread.length > 0 && unread[0]!.fate !== 'open') {
      const { values, fate } = unread.shift()!
      if (fate === 'committed') for (const value of values) this.#moved(partition, value)
    }
  }

  /** Returns the lowest offset that an OffsetFetch sent now may return. */
  promisedEnd(source: string): number {
    return this.#promised.get(source) ?? 0
  }

  /**
   * Checks the offset at which a group member resumes a partition.
   * @param promised the result of {@link promisedEnd} before the member fetched the offset
   */
  resumed(source: string, offset: number, promised: number): void {
    assertInvariant(
      'a group resumes from its committed offset',
      offset >= promised,
      () => `${source} is read again from ${offset}, after ${promised} was committed`,
    )
  }

  /**
   * Returns whether every target partition has all source records.
   * @param sources the end offsets of the source partitions
   */
  isComplete(partitions: number, sources: ReadonlyMap<string, number>): boolean {
    if (this.#ends.size < partitions) return false
    return [...this.#ends.values()].every((ends) =>
      [...sources].every(([source, end]) => ends.get(source) === end),
    )
  }

  describe(): string {
    const describe = (ends: ReadonlyMap<string, number>): string =>
      [...ends].map(([source, end]) => `${source} to ${end}`).join(', ')
    return [...this.#ends]
      .map(([partition, ends]) => `${partition} has ${describe(ends)}`)
      .join('; ')
  }

  #moved(partition: string, value: string): void {
    const [source = '', offset] = value.split(' ')
    let ends = this.#ends.get(partition)
    if (ends === undefined) {
      ends = new Map()
      this.#ends.set(partition, ends)
    }
    const end = ends.get(source) ?? 0
    assertInvariant(
      'transactions copy each record exactly once',
      Number(offset) === end,
      () => `${partition} has ${value} after ${end} records of ${source}`,
    )
    ends.set(source, end + 1)
  }
}
