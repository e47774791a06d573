import { readInt32, writeInt32 } from '../../protocol/big-endian.ts'
import { IndexEntries } from './index-entries.ts'

/** An int32 offset relative to the base offset, and an int32 file position. */
const ENTRY_SIZE = 8
export const MAX_RELATIVE_OFFSET = 0x7fffffff

/** The position at which a scan for an offset starts. */
export interface OffsetPosition {
  readonly offset: number
  readonly position: number
}

/**
 * A segment's sparse offset index (Kafka's `OffsetIndex`). Each entry maps the last offset of a batch to the
 * batch's position.
 */
export class OffsetIndex {
  readonly #entries: IndexEntries
  readonly baseOffset: number

  constructor(baseOffset: number, entries = new IndexEntries(ENTRY_SIZE)) {
    this.baseOffset = baseOffset
    this.#entries = entries
  }

  /**
   * Parses an index file. After a crash of Apache Kafka, the active index is 10 MB long and padded with
   * zeros.
   *
   * @returns undefined if the index is corrupt and must be rebuilt
   */
  static load(baseOffset: number, bytes: Buffer): OffsetIndex | undefined {
    if (bytes.length % ENTRY_SIZE !== 0) return undefined
    const entries = new IndexEntries(ENTRY_SIZE, bytes)
    entries.count = entries.lastWhere((at) => at === 0 || readInt32(bytes, at) > 0) + 1
    // The first batch of a segment is never indexed, so a valid position is never 0.
    if (entries.count === 1 && readInt32(bytes, 4) === 0) entries.count = 0
    const index = new OffsetIndex(baseOffset, entries)
    return index.#isSane() ? index : undefined
  }

  get entryCount(): number {
    return this.#entries.count
  }

  get memoryBytes(): number {
    return this.#entries.capacity
  }

  /** Offset of the last entry, or the base offset if the index is empty. */
  get lastOffset(): number {
    return this.baseOffset + this.#relative(this.#entries.count - 1)
  }

  entries(): readonly OffsetPosition[] {
    return Array.from({ length: this.#entries.count }, (_, slot) => this.#entry(slot))
  }

  isFull(maxBytes: number): boolean {
    return this.#entries.size + ENTRY_SIZE > maxBytes
  }

  /** Returns whether the offset fits the index's 32-bit relative offsets. */
  canHold(offset: number): boolean {
    const relative = offset - this.baseOffset
    return relative >= 0 && relative <= MAX_RELATIVE_OFFSET
  }

  append(offset: number, position: number): void {
    if (this.#entries.count > 0 && offset <= this.lastOffset) {
      throw new RangeError(`index entry for ${offset} after the one for ${this.lastOffset}`)
    }
    const at = this.#entries.add()
    writeInt32(this.#entries.buffer, at, offset - this.baseOffset)
    writeInt32(this.#entries.buffer, at + 4, position)
  }

  /** Returns the last entry at or before `offset`, or the start of the segment. */
  lookup(offset: number): OffsetPosition {
    return this.#entry(this.#slot(offset))
  }

  /** Returns the position of the first entry after `offset`, if any. */
  positionAfter(offset: number): number | undefined {
    const slot = this.#slot(offset) + 1
    return slot < this.#entries.count ? this.#entry(slot).position : undefined
  }

  /** Returns the position of the last entry at or before `position`, or the start of the segment. */
  positionUpTo(position: number): number {
    const bytes = this.#entries.buffer
    return this.#entry(this.#entries.lastWhere((at) => readInt32(bytes, at + 4) <= position))
      .position
  }

  /**
   * Returns the offset of the first entry at or after `position`, if any. The index's first entry matches
   * only if it is after `position`, as in Kafka's `AbstractIndex.binarySearch`.
   */
  offsetFrom(position: number): number | undefined {
    const bytes = this.#entries.buffer
    const isBefore = (at: number) => readInt32(bytes, at + 4) < position + (at === 0 ? 1 : 0)
    const slot = this.#entries.lastWhere(isBefore) + 1
    return slot < this.#entries.count ? this.#entry(slot).offset : undefined
  }

  /** Removes the entries at and after `offset`. */
  truncateTo(offset: number): void {
    const slot = this.#slot(offset)
    this.#entries.count = slot >= 0 && this.#entry(slot).offset === offset ? slot : slot + 1
  }

  toBuffer(): Buffer {
    return this.#entries.toBuffer()
  }

  #slot(offset: number): number {
    const relative = offset - this.baseOffset
    const bytes = this.#entries.buffer
    return this.#entries.lastWhere((at) => readInt32(bytes, at) <= relative)
  }

  #relative(slot: number): number {
    return slot < 0 ? 0 : readInt32(this.#entries.buffer, this.#entries.at(slot))
  }

  #entry(slot: number): OffsetPosition {
    if (slot < 0) return { offset: this.baseOffset, position: 0 }
    const at = this.#entries.at(slot)
    return {
      offset: this.baseOffset + readInt32(this.#entries.buffer, at),
      position: readInt32(this.#entries.buffer, at + 4),
    }
  }

  // Checks that offsets and positions increase. Like Kafka, compares only the first and last entries.
  #isSane(): boolean {
    const count = this.#entries.count
    if (count === 0) return true
    const last = this.#entry(count - 1)
    if (last.offset < this.baseOffset || last.position < 0) return false
    return count === 1 || (last.offset > this.#entry(0).offset && last.position > 0)
  }
}
