import {
  ControlRecordType,
  controlRecordType,
  isControl,
  producerId,
  recordsOf,
} from '../../../src/protocol/records/index.ts'
import { assertInvariant } from '../broken-invariant.ts'

interface Batch {
  readonly producer: number
  readonly values: readonly string[]
  state: 'open' | 'committed' | 'aborted'
}

/** Checks the records that transactions have copied from one topic to all partitions of another. */
export class CopiedRecords {
  /** The batches of each partition at or after its first open transaction. */
  readonly #unread = new Map<string, Batch[]>()
  /** The end offset copied so far, by target and source partition. */
  readonly #ends = new Map<string, Map<string, number>>()
  /** The highest offset that a client knows to be committed, by source partition. */
  readonly #acknowledgedEnds = new Map<string, number>()

  acknowledge(source: string, end: number): void {
    this.#acknowledgedEnds.set(source, Math.max(end, this.#acknowledgedEnds.get(source) ?? 0))
  }

  /** Adds a batch that is below the high watermark. */
  add(partition: string, batch: Buffer): void {
    const unread = this.#unread.get(partition) ?? []
    this.#unread.set(partition, unread)
    const producer = producerId(batch, 0)
    const records = [...recordsOf(batch, 0)]
    if (!isControl(batch, 0)) {
      unread.push({ producer, values: records.map(({ value }) => `${value}`), state: 'open' })
      return
    }
    const isCommit = controlRecordType(records[0]!.key) === ControlRecordType.COMMIT
    for (const each of unread) {
      if (each.producer === producer && each.state === 'open') {
        each.state = isCommit ? 'committed' : 'aborted'
      }
    }
    // Transactions may end in any order, but consumers read them in log order.
    while (unread.length > 0 && unread[0]!.state !== 'open') {
      const { values, state } = unread.shift()!
      if (state === 'committed') for (const value of values) this.#checkCopy(partition, value)
    }
  }

  /** Returns the lowest offset that an OffsetFetch sent now may return. */
  acknowledgedEnd(source: string): number {
    return this.#acknowledgedEnds.get(source) ?? 0
  }

  /**
   * Checks the offset at which a group member resumes a partition.
   * @param acknowledgedEnd the result of {@link acknowledgedEnd} before the member fetched the offset
   */
  checkResumeOffset(source: string, offset: number, acknowledgedEnd: number): void {
    assertInvariant(
      'a group resumes from its committed offset',
      offset >= acknowledgedEnd,
      () => `${source} is read again from ${offset}, after ${acknowledgedEnd} was committed`,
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

  #checkCopy(partition: string, value: string): void {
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
