import type { OnOmitted } from './fetched-records.ts'

/** The late records that one read has omitted. */
interface Count {
  /** The offset at which the read has started. */
  readonly from: number
  count: number
  /** Whether the read has passed a record at or after the end time. */
  hasEnded: boolean
}

/**
 * Counts the records of a partition that a time range omits although they have arrived within it: they are older than
 * its start, and precede the first record at or after its end.
 */
export class OmittedRecords {
  /** Only those of the reads that have omitted a record. */
  readonly #counts = new Set<Count>()
  private readonly untilMs: number

  constructor(untilMs: number) {
    this.untilMs = untilMs
  }

  get count(): number {
    let total = 0
    for (const { count, hasEnded } of [...this.#counts].sort((a, b) => a.from - b.from)) {
      total += count
      if (hasEnded) break
    }
    return total
  }

  /** Returns the listener of a read that starts at an offset. The reads can be in any order, but must not overlap. */
  listenerAt(from: number): OnOmitted {
    const own: Count = { from, count: 0, hasEnded: false }
    return (timestampMs, count) => {
      if (own.hasEnded) return
      this.#counts.add(own)
      if (timestampMs >= this.untilMs) own.hasEnded = true
      else own.count += count
    }
  }
}
