import { readInt32, readInt64, writeInt32, writeInt64 } from '../../protocol/big-endian.ts'
import { IndexEntries } from './index-entries.ts'

/** An int64 timestamp, and an int32 offset relative to the base offset. */
const ENTRY_SIZE = 12
const NO_TIMESTAMP = -1

export interface TimestampOffset {
  readonly timestamp: number
  readonly offset: number
}

/**
 * A segment's sparse time index (Kafka's `TimeIndex`). No record before an entry's offset has a later
 * timestamp than the entry.
 */
export class TimeIndex {
  readonly #entries: IndexEntries
  readonly baseOffset: number

  constructor(baseOffset: number, entries = new IndexEntries(ENTRY_SIZE)) {
    this.baseOffset = baseOffset
    this.#entries = entries
  }

  /**
   * Parses an index file, which may be padded with zeros (see `OffsetIndex.load`).
   *
   * @returns undefined if the index is corrupt and must be rebuilt
   */
  static load(baseOffset: number, bytes: Buffer): TimeIndex | undefined {
    if (bytes.length % ENTRY_SIZE !== 0) return undefined
    const entries = new IndexEntries(ENTRY_SIZE, bytes)
    entries.count = entries.lastWhere((at) => !isZero(bytes, at)) + 1
    const index = new TimeIndex(baseOffset, entries)
    const last = index.last
    if (entries.count > 0) {
      if (last.offset < baseOffset || last.timestamp < readInt64(bytes, 0)) return undefined
    }
    return index
  }

  get entryCount(): number {
    return this.#entries.count
  }

  get memoryBytes(): number {
    return this.#entries.capacity
  }

  /** The last entry, or timestamp -1 at the base offset if the index is empty. */
  get last(): TimestampOffset {
    return this.#entry(this.#entries.count - 1)
  }

  entries(): readonly TimestampOffset[] {
    return Array.from({ length: this.#entries.count }, (_, slot) => this.#entry(slot))
  }

  /** Returns whether the index is full. One slot is reserved for the entry added when the segment is sealed. */
  isFull(maxBytes: number): boolean {
    return this.#entries.size + 2 * ENTRY_SIZE > maxBytes
  }

  /** Appends an entry if its timestamp is later than that of the last entry. */
  maybeAppend(timestamp: number, offset: number): void {
    if (timestamp <= this.last.timestamp) return
    const at = this.#entries.add()
    writeInt64(this.#entries.buffer, at, timestamp)
    writeInt32(this.#entries.buffer, at + 8, offset - this.baseOffset)
  }

  /** Returns the last entry at or before `timestamp`, or timestamp -1 at the base offset. */
  lookup(timestamp: number): TimestampOffset {
    const bytes = this.#entries.buffer
    return this.#entry(this.#entries.lastWhere((at) => readInt64(bytes, at) <= timestamp))
  }

  /** Removes the entries at and after `offset`. */
  truncateTo(offset: number): void {
    const relative = offset - this.baseOffset
    const bytes = this.#entries.buffer
    this.#entries.count = this.#entries.lastWhere((at) => readInt32(bytes, at + 8) < relative) + 1
  }

  toBuffer(): Buffer {
    return this.#entries.toBuffer()
  }

  #entry(slot: number): TimestampOffset {
    if (slot < 0) return { timestamp: NO_TIMESTAMP, offset: this.baseOffset }
    const at = this.#entries.at(slot)
    const bytes = this.#entries.buffer
    return { timestamp: readInt64(bytes, at), offset: this.baseOffset + readInt32(bytes, at + 8) }
  }
}

function isZero(bytes: Buffer, at: number): boolean {
  return readInt64(bytes, at) === 0 && readInt32(bytes, at + 8) === 0
}
