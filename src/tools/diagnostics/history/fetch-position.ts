/** Beyond this number, the two oldest runs of a partition are merged. */
const MAX_RUNS = 32

/** Orders the requests of all brokers in a cluster. Its times are request counts. */
export interface RequestOrder {
  readonly now: number
  /** When a member last joined any group. */
  readonly lastJoin: number
}

/**
 * Consecutive fetches, each of which continues where the previous response ended. A group join also starts a new
 * run, because the connection may then serve another member.
 */
export interface FetchRun {
  /** The time of its first fetch, in the {@link RequestOrder}. */
  readonly at: number
  readonly from: number
  /** The offset after the last record that was sent. It equals `from` until then. */
  endOffset: number
  /** The base offset of the first batch that was sent. A consumer discards the records before `from`. */
  baseOffset: number
}

/** A connection's position in one partition, and the offsets that were sent to it. It outlasts a reset. */
export class FetchPosition {
  /** The offset of the latest fetch. */
  offset = 0
  /** Whether the connection's latest Fetch includes the partition, directly or by its session. */
  isFetched = true
  /** Whether a fetch has failed with OFFSET_OUT_OF_RANGE since the topics were last replaced. */
  wasOutOfRange = false
  /** Whether it has been fetched since its topic was last deleted. */
  isConfirmed = true
  /** Oldest first. */
  runs: FetchRun[] = []
  #current: FetchRun | undefined
  topic: string
  readonly partition: number
  readonly firstAt: number

  /**
   * @param topic a name or an id, depending on the version of the latest request
   * @param firstAt the time of the first fetch
   */
  constructor(topic: string, partition: number, firstAt: number) {
    this.topic = topic
    this.partition = partition
    this.firstAt = firstAt
  }

  requested(offset: number, { now, lastJoin }: RequestOrder): void {
    this.offset = offset
    this.isFetched = true
    this.isConfirmed = true
    // Several consumers can share a connection, and each continues its own run.
    this.#current = this.runs.findLast(({ at, endOffset }) => at > lastJoin && endOffset === offset)
    if (this.#current !== undefined) return
    this.#current = { at: now, from: offset, endOffset: offset, baseOffset: offset }
    this.runs.push(this.#current)
    if (this.runs.length > MAX_RUNS) this.runs.splice(0, 2, merge(this.runs[0]!, this.runs[1]!))
  }

  sent(baseOffset: number, endOffset: number): void {
    const run = this.#current
    if (run === undefined) return
    run.baseOffset = Math.min(baseOffset, run.baseOffset)
    run.endOffset = endOffset
  }

  /** Discards the run that the latest fetch started: the consumer has yet to find its position. */
  outOfRange(): void {
    this.wasOutOfRange = true
    this.runs = this.runs.filter((run) => run !== this.#current || run.endOffset > run.from)
  }

  /** Must be called when the offsets no longer refer to the same records. */
  forgetDeliveries(): void {
    this.wasOutOfRange = false
    this.isConfirmed = false
    const { offset } = this
    this.#current = {
      at: this.#current?.at ?? 0,
      from: offset,
      endOffset: offset,
      baseOffset: offset,
    }
    this.runs = [this.#current]
  }
}

/** The result can include offsets that were not sent, but never omits one. */
const merge = (older: FetchRun, newer: FetchRun): FetchRun => ({
  at: newer.at,
  from: Math.min(older.from, newer.from),
  endOffset: Math.max(older.endOffset, newer.endOffset),
  baseOffset: Math.min(older.baseOffset, newer.baseOffset),
})
