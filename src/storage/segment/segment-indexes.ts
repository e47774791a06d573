import type { Disk } from '../../env/disk/disk.ts'
import {
  DELETED_SUFFIX,
  fileName,
  INDEX_SUFFIX,
  LOG_SUFFIX,
  TIME_INDEX_SUFFIX,
  TXN_INDEX_SUFFIX,
} from '../file-names.ts'
import { OffsetIndex } from '../index/offset-index.ts'
import { TimeIndex, type TimestampOffset } from '../index/time-index.ts'
import { type AbortedTxn, TransactionIndex } from '../index/transaction-index.ts'

/**
 * The three indexes of a segment. The active segment's are kept in memory and written when it is rolled or
 * closed, because recovery rebuilds them anyway. Sealed segments load theirs on demand.
 */
export class SegmentIndexes implements IndexHolder {
  #offsets: OffsetIndex | undefined
  #times: TimeIndex | undefined
  #txns: TransactionIndex | undefined
  #isActive = false
  #isChanged = false
  private readonly disk: Disk
  private readonly cache: IndexCache
  private readonly files: SegmentFiles
  private readonly baseOffset: number

  constructor(disk: Disk, cache: IndexCache, files: SegmentFiles, baseOffset: number) {
    this.disk = disk
    this.cache = cache
    this.files = files
    this.baseOffset = baseOffset
  }

  get offsets(): OffsetIndex {
    if (this.#offsets === undefined) this.#load()
    else if (!this.#isActive) this.cache.touch(this)
    return this.#offsets!
  }

  get times(): TimeIndex {
    if (this.#times === undefined) this.#load()
    else if (!this.#isActive) this.cache.touch(this)
    return this.#times!
  }

  /** The transactions aborted by markers in this segment. */
  get txns(): TransactionIndex {
    if (this.#txns === undefined) {
      const bytes = this.disk.readFile(this.files.path(TXN_INDEX_SUFFIX)) ?? Buffer.alloc(0)
      // The index was validated when the log was opened.
      this.#txns = TransactionIndex.load(this.baseOffset, bytes) ?? new TransactionIndex()
      if (!this.#isActive && !this.#txns.isEmpty) this.cache.touch(this)
    }
    return this.#txns
  }

  /** Whether the segment receives appends. */
  get areActive(): boolean {
    return this.#isActive
  }

  /** Whether the files are out of date. */
  get areChanged(): boolean {
    return this.#isChanged
  }

  get indexMemoryBytes(): number {
    const indexes = [this.#offsets, this.#times, this.#txns]
    return indexes.reduce((bytes, index) => bytes + (index?.memoryBytes ?? 0), 0)
  }

  /** Whether the index files exist. If not, they must be rebuilt. */
  get filesExist(): boolean {
    const exists = (ending: string): boolean => {
      return this.disk.stat(this.files.path(ending)) !== undefined
    }
    return [INDEX_SUFFIX, TIME_INDEX_SUFFIX].every(exists) && this.#hasValidTxns()
  }

  /** Returns whether the index files exist and are valid. If not, they must be rebuilt. */
  areValid(): boolean {
    const offsets = this.disk.readFile(this.files.path(INDEX_SUFFIX))
    const times = this.disk.readFile(this.files.path(TIME_INDEX_SUFFIX))
    if (offsets === undefined || times === undefined) return false
    this.#offsets = OffsetIndex.load(this.baseOffset, offsets)
    this.#times = TimeIndex.load(this.baseOffset, times)
    this.cache.touch(this)
    if (this.#offsets === undefined || this.#times === undefined) return false
    return this.#hasValidTxns()
  }

  /** Pins the indexes in memory, because the segment now receives appends. */
  activate(): void {
    this.offsets
    this.txns
    this.#isActive = true
    this.cache.remove(this)
  }

  /** Allows eviction, after the segment has been rolled and the files written. */
  seal(): void {
    this.#isActive = false
    this.cache.touch(this)
  }

  /** Empties the indexes. */
  reset(): void {
    this.#offsets = new OffsetIndex(this.baseOffset)
    this.#times = new TimeIndex(this.baseOffset)
    this.#txns = new TransactionIndex()
    this.#isChanged = true
  }

  /** Ignores the time index file of an active segment. An empty index is slow but correct. */
  distrustTimeIndex(): void {
    this.#times = new TimeIndex(this.baseOffset)
  }

  /** Marks the files as out of date, for example after an append that adds no index entry. */
  markChanged(): void {
    this.#isChanged = true
  }

  addAbortedTxn(txn: AbortedTxn): void {
    this.txns.append(txn)
    this.#isChanged = true
  }

  /** Removes the entries at and after `offset`. */
  truncateTo(offset: number): void {
    this.offsets.truncateTo(offset)
    this.times.truncateTo(offset)
    this.txns.truncateTo(offset)
    this.#isChanged = true
  }

  /**
   * Returns the content of the index files and marks them as written.
   *
   * @param max the largest timestamp, which gets an entry because retention uses it
   */
  takeFiles(max: TimestampOffset): { path: string; content: Buffer }[] {
    this.#isChanged = false
    this.times.maybeAppend(max.timestamp, max.offset)
    const files = [
      { path: this.files.path(INDEX_SUFFIX), content: this.offsets.toBuffer() },
      { path: this.files.path(TIME_INDEX_SUFFIX), content: this.times.toBuffer() },
    ]
    const txns = { path: this.files.path(TXN_INDEX_SUFFIX), content: this.txns.toBuffer() }
    const hasTxns = txns.content.length > 0 || this.disk.stat(txns.path) !== undefined
    return hasTxns ? [...files, txns] : files
  }

  unloadIndexes(): void {
    if (this.#isActive || this.#isChanged) return
    this.#offsets = undefined
    this.#times = undefined
    // Keep an empty transaction index, because every read_committed fetch checks it.
    if (this.#txns?.isEmpty === false) this.#txns = undefined
  }

  /** Removes the indexes from the cache. */
  release(): void {
    this.cache.remove(this)
  }

  #hasValidTxns(): boolean {
    const bytes = this.disk.readFile(this.files.path(TXN_INDEX_SUFFIX))
    if (bytes !== undefined) return TransactionIndex.load(this.baseOffset, bytes) !== undefined
    // Compaction and read_committed fetches check all segments, so cache the empty index.
    this.#txns ??= new TransactionIndex()
    return true
  }

  #load(): void {
    const offsets = this.disk.readFile(this.files.path(INDEX_SUFFIX)) ?? Buffer.alloc(0)
    const times = this.disk.readFile(this.files.path(TIME_INDEX_SUFFIX)) ?? Buffer.alloc(0)
    // The indexes were validated when the log was opened. An empty index is slow but correct.
    this.#offsets = OffsetIndex.load(this.baseOffset, offsets) ?? new OffsetIndex(this.baseOffset)
    this.#times = TimeIndex.load(this.baseOffset, times) ?? new TimeIndex(this.baseOffset)
    if (!this.#isActive) this.cache.touch(this)
  }
}

const FILE_SUFFIXES = [LOG_SUFFIX, INDEX_SUFFIX, TIME_INDEX_SUFFIX, TXN_INDEX_SUFFIX]

/** The current names of a segment's files. */
export class SegmentFiles {
  private readonly disk: Disk
  directory: string
  private readonly baseOffset: number
  private suffix

  /** @param suffix an extra suffix, such as `.cleaned`, while the segment is not part of the log */
  constructor(disk: Disk, directory: string, baseOffset: number, suffix = '') {
    this.disk = disk
    this.directory = directory
    this.baseOffset = baseOffset
    this.suffix = suffix
  }

  /** Whether the files are deleted or scheduled for deletion. */
  get areDeleted(): boolean {
    return this.suffix === DELETED_SUFFIX
  }

  path(ending: string): string {
    return `${this.directory}/${fileName(this.baseOffset, ending)}${this.suffix}`
  }

  /** Replaces the extra suffix of each file. */
  rename(suffix: string): void {
    for (const ending of FILE_SUFFIXES) {
      const path = this.path(ending)
      const renamed = path.slice(0, path.length - this.suffix.length) + suffix
      if (this.disk.stat(path) !== undefined) this.disk.rename(path, renamed)
    }
    this.suffix = suffix
  }

  remove(remove: (path: string) => void): void {
    for (const ending of FILE_SUFFIXES) remove(this.path(ending))
    this.suffix = DELETED_SUFFIX
  }
}

/** A segment whose indexes can be evicted from memory. */
export interface IndexHolder {
  readonly indexMemoryBytes: number
  unloadIndexes(): void
}

const DEFAULT_MAX_BYTES = 64 * 1024 * 1024

/** Limits the memory used by the indexes of sealed segments, by evicting the least recently used. */
export class IndexCache {
  readonly #holders = new Map<IndexHolder, number>()
  #bytes = 0
  private readonly maxBytes

  constructor(maxBytes = DEFAULT_MAX_BYTES) {
    this.maxBytes = maxBytes
  }

  get bytes(): number {
    return this.#bytes
  }

  /** Marks the holder's indexes as recently used. */
  touch(holder: IndexHolder): void {
    this.remove(holder)
    const bytes = holder.indexMemoryBytes
    this.#holders.set(holder, bytes)
    this.#bytes += bytes
    while (this.#bytes > this.maxBytes && this.#holders.size > 1) {
      const oldest = this.#holders.keys().next().value!
      this.remove(oldest)
      oldest.unloadIndexes()
    }
  }

  remove(holder: IndexHolder): void {
    const bytes = this.#holders.get(holder)
    if (bytes === undefined) return
    this.#holders.delete(holder)
    this.#bytes -= bytes
  }
}
