/** Kafka's `RecordState`, with the same ids. */
export const RecordState = {
  AVAILABLE: 0,
  ACQUIRED: 1,
  ACKNOWLEDGED: 2,
  /** Being written to the dead-letter topic. Only `share.version` 2 uses this state. */
  ARCHIVING: 3,
  ARCHIVED: 4,
} as const
export type RecordState = (typeof RecordState)[keyof typeof RecordState]

/** An inclusive range of offsets. */
export interface OffsetRange {
  readonly firstOffset: number
  readonly lastOffset: number
}

/** Consecutive records with identical share group state. */
export class Run implements OffsetRange {
  /** The member that holds the lock, or an empty string. */
  memberId = ''
  /** Expiry of the acquisition lock, in monotonic time. */
  lockedUntilMs = 0
  /** Whether a state transition is being persisted and could still be rolled back. */
  isChanging = false

  /** Whether a member rejected the records. This is not persisted. */
  isRejected = false
  /** The range of records that were first acquired together with this run. */
  batch: {
    readonly length: number
    /** Whether any of them has been delivered. */
    readonly isDelivered: boolean
  }
  firstOffset: number
  lastOffset: number
  state: RecordState
  deliveryCount: number

  /** @param deliveryCount 0 if never delivered */
  constructor(firstOffset: number, lastOffset: number, state: RecordState, deliveryCount: number) {
    this.firstOffset = firstOffset
    this.lastOffset = lastOffset
    this.state = state
    this.deliveryCount = deliveryCount
    this.batch = { length: this.length, isDelivered: deliveryCount > 0 }
  }

  get length(): number {
    return this.lastOffset - this.firstOffset + 1
  }

  get isAvailable(): boolean {
    return this.state === RecordState.AVAILABLE && !this.isChanging
  }

  /** Whether it will never be delivered again. */
  get isComplete(): boolean {
    return this.state === RecordState.ACKNOWLEDGED || this.state === RecordState.ARCHIVED
  }

  /**
   * Keeps the records before `offset`.
   *
   * @returns a new run with the others
   */
  splitAt(offset: number): Run {
    const rest = new Run(offset, this.lastOffset, this.state, this.deliveryCount)
    rest.batch = this.batch
    rest.memberId = this.memberId
    rest.isRejected = this.isRejected
    rest.lockedUntilMs = this.lockedUntilMs
    this.lastOffset = offset - 1
    return rest
  }
}

/** Non-overlapping runs in offset order, possibly with gaps. */
export class RunList implements Iterable<Run> {
  readonly #runs: Run[] = []

  get first(): Run | undefined {
    return this.#runs[0]
  }

  [Symbol.iterator](): Iterator<Run> {
    return this.#runs.values()
  }

  /** @param run must follow all existing runs */
  push(run: Run): void {
    this.#runs.push(run)
  }

  /** Returns the runs that overlap the range, including those that extend beyond it. */
  overlapping({ firstOffset, lastOffset }: OffsetRange): Run[] {
    const found: Run[] = []
    for (let index = this.#indexOf(firstOffset); index < this.#runs.length; index++) {
      const run = this.#runs[index]!
      if (run.firstOffset > lastOffset) break
      found.push(run)
    }
    return found
  }

  /** Splits a run at the bounds of the range and returns the inner part. All parts stay in the list. */
  cut(run: Run, { firstOffset, lastOffset }: OffsetRange): Run {
    const index = this.#indexOf(run.firstOffset)
    const after = run.lastOffset > lastOffset ? [run.splitAt(lastOffset + 1)] : []
    if (run.firstOffset >= firstOffset) {
      this.#runs.splice(index + 1, 0, ...after)
      return run
    }
    const within = run.splitAt(firstOffset)
    this.#runs.splice(index + 1, 0, within, ...after)
    return within
  }

  /** Removes all records before `offset`. */
  dropBefore(offset: number): void {
    this.#runs.splice(0, this.#indexOf(offset))
    const { first } = this
    if (first !== undefined && first.firstOffset < offset) first.firstOffset = offset
  }

  /** Returns the index of the first run that ends at or after `offset`. */
  #indexOf(offset: number): number {
    let low = 0
    let high = this.#runs.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#runs[middle]!.lastOffset < offset) low = middle + 1
      else high = middle
    }
    return low
  }
}
