import type { OffsetAndEpoch } from '../client.ts'

/** The first offset written in an epoch. */
export interface EpochStart {
  readonly epoch: number
  readonly startOffset: number
}

/**
 * The start offset of each epoch in the log, by which two replicas find where their logs diverge
 * without reading them (KIP-101, KIP-279). Epochs and offsets both increase.
 */
export class EpochHistory {
  #starts: EpochStart[]
  #endOffset: number
  #base: OffsetAndEpoch

  /**
   * @param base the snapshot that precedes the log, or offset 0 and epoch 0
   * @param starts the epochs in the log
   */
  constructor(base: OffsetAndEpoch, starts: readonly EpochStart[], endOffset: number) {
    this.#base = base
    this.#starts = starts.filter((start) => start.startOffset < endOffset)
    this.#endOffset = endOffset
  }

  get endOffset(): number {
    return this.#endOffset
  }

  /** The epoch of the last record, or of the snapshot if the log is empty. */
  get lastEpoch(): number {
    return this.#starts.at(-1)?.epoch ?? this.#base.epoch
  }

  get startOffset(): number {
    return this.#base.offset
  }

  append(epoch: number, endOffset: number): void {
    if (epoch < this.lastEpoch || endOffset <= this.#endOffset) {
      throw new Error(
        `an append of epoch ${epoch} up to ${endOffset} does not follow epoch ${this.lastEpoch} at ${this.#endOffset}`,
      )
    }
    if (this.#starts.length === 0 || epoch > this.lastEpoch) {
      this.#starts.push({ epoch, startOffset: this.#endOffset })
    }
    this.#endOffset = endOffset
  }

  truncateTo(offset: number): void {
    this.#starts = this.#starts.filter((start) => start.startOffset < offset)
    this.#endOffset = Math.min(this.#endOffset, offset)
  }

  /** Drops the history before the snapshot. */
  advanceStart(snapshot: OffsetAndEpoch): void {
    this.#base = snapshot
    const first = this.#starts.findLastIndex((start) => start.startOffset <= snapshot.offset)
    if (first < 0) return
    const rest = this.#starts.slice(first)
    rest[0] = { epoch: rest[0]!.epoch, startOffset: snapshot.offset }
    this.#starts = rest.filter((start) => start.startOffset < this.#endOffset)
  }

  /** Restarts the history for an empty log after the snapshot. */
  resetTo(snapshot: OffsetAndEpoch): void {
    this.#base = snapshot
    this.#starts = []
    this.#endOffset = snapshot.offset
  }

  /** Returns the epoch of the record at `offset`, which must be in the log. */
  epochAt(offset: number): number {
    return this.#starts.findLast((start) => start.startOffset <= offset)?.epoch ?? this.#base.epoch
  }

  /**
   * Returns the largest epoch up to `epoch` with its end offset, or the log start if there is none.
   */
  endOffsetForEpoch(epoch: number): OffsetAndEpoch {
    const index = this.#starts.findLastIndex((start) => start.epoch <= epoch)
    if (index < 0) return this.#base
    const end = this.#starts[index + 1]?.startOffset ?? this.#endOffset
    return { offset: end, epoch: this.#starts[index]!.epoch }
  }

  starts(): readonly EpochStart[] {
    return this.#starts
  }
}
