import { openSegment } from './log-detail.ts'
import type { LogLocation } from './log-files.ts'

/** Numbers the contents of segments. The positions of batches stay valid as long as the number is the same. */
export class SegmentRevisions {
  readonly #seen = new WeakMap<object, { readonly revision: number; readonly size: number }>()
  #last = 0

  /** Returns a new number after a compaction or a truncation, or 0 if the segment is not open. */
  of({ log }: LogLocation, baseOffset: number): number {
    const segment = openSegment(log, baseOffset)
    if (segment === undefined) return 0
    const size = segment.visibleSize
    const seen = this.#seen.get(segment)
    const revision = seen !== undefined && seen.size <= size ? seen.revision : ++this.#last
    this.#seen.set(segment, { revision, size })
    return revision
  }
}
