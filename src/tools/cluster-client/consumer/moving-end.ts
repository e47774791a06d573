// Compaction removes a record only if its key has a newer one below the last stable offset. A read that meets a gap
// therefore has every key once it reaches the last stable offset of that moment. This needs no knowledge of the
// topic's policy, and a producer alone never moves the end.

import {
  baseOffset,
  HEADER_SIZE,
  MAGIC_V2,
  magic,
  nextOffset,
  recordsCount,
} from '../../../protocol/records/index.ts'
import { nextMessage } from '../../../protocol/records/legacy/message.ts'
import type { FetchedPartition } from './fetch.ts'

/** The number of times that a read follows the log to a new end. A slow read would otherwise never finish. */
export const MAX_PASSES = 20

/** The end of a read that must have the latest record of each key. */
export class MovingEnd {
  /** Exclusive. */
  offset: number
  /** Whether the read has given up, so that keys can be missing. */
  isOvertaken = false
  /** Whether compaction may have replaced a record with one after a fixed end. */
  hasGap = false
  readonly #isFixed: boolean
  #passEnd: number
  #passes = 0

  /** @param isFixed whether the user has named the end, which then stays */
  constructor(offset: number, isFixed: boolean) {
    this.#isFixed = isFixed
    this.offset = offset
    this.#passEnd = offset
  }

  /** Moves the end if a response shows compaction. Call this before its batches are read. */
  update(fetchOffset: number, fetched: FetchedPartition): void {
    const { records, lastStableOffset } = fetched
    if (!records || lastStableOffset <= this.offset) return
    if (!hasGap(records, fetchOffset, this.offset)) return
    if (this.#isFixed) {
      this.hasGap = true
      return
    }
    if (fetchOffset >= this.#passEnd) {
      this.#passEnd = lastStableOffset
      this.isOvertaken = ++this.#passes > MAX_PASSES
    }
    if (!this.isOvertaken) this.offset = lastStableOffset
  }
}

/** Tests whether the batches omit an offset, from the fetch offset to the batch that reaches the end. */
function hasGap(batches: Buffer, fetchOffset: number, end: number): boolean {
  let expected = fetchOffset
  for (
    let at = 0;
    expected < end && nextMessage(batches, at) !== -1;
    at = nextMessage(batches, at)
  ) {
    // The reader reports such a batch.
    if (magic(batches, at) < MAGIC_V2 || nextMessage(batches, at) - at < HEADER_SIZE) continue
    const first = baseOffset(batches, at)
    if (first > expected) return true
    expected = nextOffset(batches, at)
    if (recordsCount(batches, at) < expected - first) return true
  }
  return false
}
