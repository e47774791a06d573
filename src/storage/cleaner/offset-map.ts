import { type Key, KeyHash } from './key-hash.ts'

/** A slot has four 32-bit words of hash, and the low and high words of the offset. */
const SLOT_WORDS = 6
const HASH_WORDS = 4
/** The last byte position at which a 32-bit probe value can start within a hash. */
const LAST_WITHIN = HASH_WORDS * 4 - 4
/** Number of offsets that the bitmap covers per slot. */
const RECORDS_PER_SLOT = 16
/** Number of keys that are inserted together. */
const QUEUE_SLOTS = 64
const TWO_32 = 2 ** 32

/** Memory per key: a slot and its share of the bitmap. */
export const BYTES_PER_KEY = SLOT_WORDS * 4 + RECORDS_PER_SLOT / 8

/** Allocates shared memory for an offset map. */
export function offsetTable(slots: number): Uint8Array {
  return new Uint8Array(new SharedArrayBuffer(slots * BYTES_PER_KEY))
}

/**
 * Maps each key to its last offset (Kafka's `SkimpyOffsetMap`). It is an open-addressing table of MD5 hashes
 * without deletion, so two keys with the same hash count as one.
 *
 * A bitmap after the table marks the offsets that a later record supersedes, which saves a second lookup of
 * their keys.
 */
export class OffsetMap {
  readonly slots: number
  readonly #words: Int32Array
  readonly #outdated: Uint8Array
  readonly #hash = new KeyHash()
  /** Slots that wait to be inserted. */
  readonly #queue = new Int32Array(QUEUE_SLOTS * SLOT_WORDS)
  #queued = 0
  #size: number
  private readonly firstOffset: number

  /**
   * @param table memory from {@link offsetTable}
   * @param firstOffset the lowest offset that will be inserted
   * @param size number of keys already in the table
   */
  constructor(table: Uint8Array, firstOffset: number, size = 0) {
    this.firstOffset = firstOffset
    this.slots = table.length / BYTES_PER_KEY
    const { buffer, byteOffset } = table
    this.#words = new Int32Array(buffer, byteOffset, this.slots * SLOT_WORDS)
    this.#outdated = table.subarray(this.#words.byteLength)
    this.#size = size
  }

  /** Returns whether the bitmap covers this offset. */
  reaches(offset: number): boolean {
    return offset - this.firstOffset < this.#outdated.length * 8
  }

  /** Returns whether the map contains at least this many keys. */
  holds(keys: number): boolean {
    return this.#size + this.#queued >= keys && this.flush() >= keys
  }

  /**
   * Adds a record. Offsets must ascend and satisfy {@link reaches}. The key can be looked up after {@link
   * flush}.
   *
   * @param key contains the key from `start` to `end`
   * @throws RangeError as {@link flush}
   */
  put(key: Key, offset: number, start = 0, end = key.length): void {
    this.#hash.take(key, start, end)
    const queue = this.#queue
    const at = this.#queued++ * SLOT_WORDS
    for (let i = 0; i < HASH_WORDS; i++) queue[at + i] = this.#hash.words[i]!
    queue[at + HASH_WORDS] = offset
    queue[at + HASH_WORDS + 1] = offset / TWO_32
    if (this.#queued === QUEUE_SLOTS) this.flush()
  }

  /**
   * Inserts the queued keys.
   *
   * @returns the number of keys in the map
   * @throws RangeError if the map is full
   */
  flush(): number {
    const queue = this.#queue
    const words = this.#words
    const end = this.#queued * SLOT_WORDS
    this.#queued = 0
    this.#prefetch(end)
    for (let from = 0; from < end; from += SLOT_WORDS) {
      const at = this.#find(queue, from)
      if (at === -1) throw new RangeError(`the offset map is full with ${this.#size} keys`)
      if (this.#isEmpty(at)) this.#size++
      else this.outdate(this.#offsetAt(at))
      for (let i = 0; i < SLOT_WORDS; i++) words[at + i] = queue[from + i]!
    }
    return this.#size
  }

  /** Marks a record as removable. */
  outdate(offset: number): void {
    const bit = offset - this.firstOffset
    this.#outdated[Math.floor(bit / 8)]! |= 1 << (bit & 7)
  }

  /**
   * Returns whether the record is superseded or has no key.
   *
   * @param key contains the key from `start` to `end`, and is looked up only for offsets before the map's
   *   range. A `start` of -1 means a null key.
   */
  isOutdated(key: Key, offset: number, start = 0, end = key.length): boolean {
    const bit = offset - this.firstOffset
    if (bit >= 0) return (this.#outdated[Math.floor(bit / 8)]! & (1 << (bit & 7))) !== 0
    return start === -1 || this.get(key, start, end) !== -1
  }

  /** Returns the key's last offset, or -1. */
  get(key: Key, start = 0, end = key.length): number {
    this.#hash.take(key, start, end)
    const at = this.#find(this.#hash.words, 0)
    return at === -1 || this.#isEmpty(at) ? -1 : this.#offsetAt(at)
  }

  /**
   * Touches the first probe of each queued key. The table exceeds the CPU caches, and independent loads
   * overlap their cache misses.
   */
  #prefetch(end: number): void {
    const queue = this.#queue
    let seen = 0
    for (let from = 0; from < end; from += SLOT_WORDS) {
      const at = (integerAt(queue, from, 0) % this.slots) * SLOT_WORDS
      seen |= this.#words[at]! | this.#words[at + SLOT_WORDS - 1]!
    }
    // Use the result, or V8 would remove the loads.
    this.#hash.words[0] = seen
  }

  #offsetAt(at: number): number {
    const words = this.#words
    return words[at + HASH_WORDS + 1]! * TWO_32 + (words[at + HASH_WORDS]! >>> 0)
  }

  /** Returns the position of the hash at `from` or of an empty slot for it, or -1 if the table is full. */
  #find(hashes: Int32Array, from: number): number {
    // Probe with successive integers from the hash, then linearly.
    let slot = 0
    for (let within = 0; within <= LAST_WITHIN; within++) {
      slot = integerAt(hashes, from, within) % this.slots
      if (this.#isPlaceOf(hashes, from, slot * SLOT_WORDS)) return slot * SLOT_WORDS
    }
    for (let left = this.slots; left > 0; left--) {
      slot = slot + 1 === this.slots ? 0 : slot + 1
      if (this.#isPlaceOf(hashes, from, slot * SLOT_WORDS)) return slot * SLOT_WORDS
    }
    return -1
  }

  #isPlaceOf(hashes: Int32Array, from: number, at: number): boolean {
    const words = this.#words
    const isMatch =
      words[at] === hashes[from] &&
      words[at + 1] === hashes[from + 1] &&
      words[at + 2] === hashes[from + 2] &&
      words[at + 3] === hashes[from + 3]
    return isMatch || this.#isEmpty(at)
  }

  /** An all-zero hash marks an empty slot. */
  #isEmpty(at: number): boolean {
    const words = this.#words
    return words[at] === 0 && words[at + 1] === 0 && words[at + 2] === 0 && words[at + 3] === 0
  }
}

/** Returns 31 bits of the hash at `from`, starting at `byte`. */
function integerAt(hashes: Int32Array, from: number, byte: number): number {
  const at = from + (byte >> 2)
  const shift = (byte & 3) * 8
  const word = hashes[at]!
  const integer = shift === 0 ? word : (word >>> shift) | (hashes[at + 1]! << (32 - shift))
  return integer & 0x7fffffff
}
