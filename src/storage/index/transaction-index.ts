import { readInt64, writeInt64 } from '../../protocol/big-endian.ts'
import { IndexEntries } from './index-entries.ts'

/** An int16 version, then int64 producer id, first offset, last offset and last stable offset. */
const ENTRY_SIZE = 34
const VERSION = 0
const PRODUCER_ID = 2
const FIRST_OFFSET = 10
const LAST_OFFSET = 18
const LAST_STABLE_OFFSET = 26

export interface AbortedTxn {
  readonly producerId: number
  /** Offset of the transaction's first record. */
  readonly firstOffset: number
  /** Offset of the abort marker. */
  readonly lastOffset: number
  /** The last stable offset after the transaction ended. */
  readonly lastStableOffset: number
}

/** The result of searching one segment's index. */
export interface AbortedTxnSearch {
  readonly transactions: AbortedTxn[]
  /** Whether later segments cannot contain further matches. */
  readonly isComplete: boolean
}

/**
 * The transactions whose abort marker is in a segment, in marker order (Kafka's `TransactionIndex`). A
 * segment without aborted transactions has no index file.
 */
export class TransactionIndex {
  readonly #entries: IndexEntries

  constructor(entries = new IndexEntries(ENTRY_SIZE)) {
    this.#entries = entries
  }

  /** Returns undefined if the index is corrupt and must be rebuilt. */
  static load(baseOffset: number, bytes: Buffer): TransactionIndex | undefined {
    if (bytes.length % ENTRY_SIZE !== 0) return undefined
    for (let at = 0; at < bytes.length; at += ENTRY_SIZE) {
      if (bytes.readInt16BE(at) !== VERSION || readInt64(bytes, at + LAST_OFFSET) < baseOffset) {
        return undefined
      }
    }
    return new TransactionIndex(new IndexEntries(ENTRY_SIZE, bytes))
  }

  get isEmpty(): boolean {
    return this.#entries.count === 0
  }

  entries(): readonly AbortedTxn[] {
    return Array.from({ length: this.#entries.count }, (_, i) => this.#read(this.#entries.at(i)))
  }

  get memoryBytes(): number {
    return this.#entries.capacity
  }

  /** Appends a transaction. Its marker must follow those of all other entries. */
  append(txn: AbortedTxn): void {
    const at = this.#entries.add()
    const bytes = this.#entries.buffer
    bytes.writeInt16BE(VERSION, at)
    writeInt64(bytes, at + PRODUCER_ID, txn.producerId)
    writeInt64(bytes, at + FIRST_OFFSET, txn.firstOffset)
    writeInt64(bytes, at + LAST_OFFSET, txn.lastOffset)
    writeInt64(bytes, at + LAST_STABLE_OFFSET, txn.lastStableOffset)
  }

  /** Returns the transactions that overlap `[offset, upToOffset)`. */
  search(offset: number, upToOffset: number): AbortedTxnSearch {
    const transactions: AbortedTxn[] = []
    for (let i = 0; i < this.#entries.count; i++) {
      const txn = this.#read(this.#entries.at(i))
      if (txn.lastOffset >= offset && txn.firstOffset < upToOffset) transactions.push(txn)
      // Later entries start at or after this last stable offset.
      if (txn.lastStableOffset >= upToOffset) return { transactions, isComplete: true }
    }
    return { transactions, isComplete: false }
  }

  /** Removes the transactions whose marker is at or after `offset`. */
  truncateTo(offset: number): void {
    const bytes = this.#entries.buffer
    const isKept = (at: number): boolean => readInt64(bytes, at + LAST_OFFSET) < offset
    this.#entries.count = this.#entries.lastWhere(isKept) + 1
  }

  toBuffer(): Buffer {
    return this.#entries.toBuffer()
  }

  #read(at: number): AbortedTxn {
    const bytes = this.#entries.buffer
    return {
      producerId: readInt64(bytes, at + PRODUCER_ID),
      firstOffset: readInt64(bytes, at + FIRST_OFFSET),
      lastOffset: readInt64(bytes, at + LAST_OFFSET),
      lastStableOffset: readInt64(bytes, at + LAST_STABLE_OFFSET),
    }
  }
}
