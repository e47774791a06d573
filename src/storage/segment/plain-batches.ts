import {
  baseOffset,
  batchSize,
  isControl,
  isTransactional,
  MAGIC_V2,
  magic,
  nextOffset,
  recordsCount,
} from '../../protocol/records/batch.ts'

/**
 * The latest run of plain batches in a segment: they have a record for every offset, and belong to no transaction.
 * The records of such batches can be counted without reading them.
 */
export class PlainBatches {
  /** The file positions of the run. */
  #start = 0
  #end = 0
  /** The offset that continues the run. */
  #nextOffset = -1

  /** Returns whether the run contains the bytes from position `start` to `end`. */
  covers(start: number, end: number): boolean {
    return start >= this.#start && end <= this.#end
  }

  /** Records the batch at `at`, which is at `position` in the file. */
  add(bytes: Buffer, at: number, position: number): void {
    const first = baseOffset(bytes, at)
    const next = nextOffset(bytes, at)
    const isPlain =
      magic(bytes, at) === MAGIC_V2 &&
      recordsCount(bytes, at) === next - first &&
      !isTransactional(bytes, at) &&
      !isControl(bytes, at)
    if (position !== this.#end || first !== this.#nextOffset) this.#start = position
    this.#end = position + batchSize(bytes, at)
    this.#nextOffset = next
    if (!isPlain) this.#start = this.#end
  }

  /** Removes the batches from `position` on. */
  truncateTo(position: number): void {
    if (position >= this.#end) return
    this.#start = Math.min(this.#start, position)
    this.#end = position
    this.#nextOffset = -1
  }
}
