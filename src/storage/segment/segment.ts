import { type DiskCallback, DiskError, type DiskFile } from '../../env/disk/disk.ts'
import {
  baseOffset,
  batchSize,
  lastOffset,
  maxTimestamp,
  NO_TIMESTAMP,
} from '../../protocol/records/batch.ts'
import { invariant } from '../../util/invariant.ts'
import { DELETED_SUFFIX, LOG_SUFFIX } from '../file-names.ts'
import type { OffsetIndex } from '../index/offset-index.ts'
import type { TimeIndex, TimestampOffset } from '../index/time-index.ts'
import type { AbortedTxn, TransactionIndex } from '../index/transaction-index.ts'
import type { LogConfig } from '../log/log-config.ts'
import type { LogContext } from '../log/log-context.ts'
import { scanHeaders } from './batch-scan.ts'
import { PlainBatches } from './plain-batches.ts'
import { SegmentFiles, SegmentIndexes } from './segment-indexes.ts'

/** A log file and its indexes (Kafka's `LogSegment`). The last segment of a log is the active one. */
export class LogSegment {
  /** Size in bytes, including appends in flight. */
  size: number
  /** Number of bytes that have been written and can be read. */
  visibleSize: number
  /** Number of bytes that are durable. */
  syncedSize = 0
  readonly createdMs: number
  readonly indexes: SegmentIndexes
  /** Known only for the batches that this process has appended or recovered. */
  readonly plainBatches = new PlainBatches()
  readonly #files: SegmentFiles
  #file: DiskFile | undefined
  #isOffline = false
  #bytesSinceLastIndexEntry = 0
  /** Undefined until it has been read from the files. */
  #max: TimestampOffset | undefined
  /** The maximum of the readable batches, if an append in flight has a larger timestamp. */
  #visibleMax: TimestampOffset | undefined
  /** Timestamp of the first batch, which determines the segment's age. Undefined until it has been read. */
  #firstTimestamp: number | undefined
  #modifiedMs: number | undefined
  private readonly context: LogContext
  readonly baseOffset: number

  private constructor(
    context: LogContext,
    directory: string,
    baseOffset: number,
    size: number,
    suffix = '',
  ) {
    this.context = context
    this.baseOffset = baseOffset
    this.size = size
    this.visibleSize = size
    this.createdMs = context.clock.now()
    this.#files = new SegmentFiles(context.disk, directory, baseOffset, suffix)
    this.indexes = new SegmentIndexes(context.disk, context.indexes, this.#files, baseOffset)
  }

  /**
   * Creates an empty segment, overwriting any existing file.
   *
   * @param suffix an extra suffix, such as `.cleaned`, while the segment is not part of the log
   */
  static create(
    context: LogContext,
    directory: string,
    baseOffset: number,
    suffix = '',
  ): LogSegment {
    const segment = new LogSegment(context, directory, baseOffset, 0, suffix)
    const file = context.disk.open(segment.#files.path(LOG_SUFFIX), { create: true })
    if (file.length > 0) file.truncate(0)
    segment.#file = file
    segment.reset()
    segment.indexes.activate()
    return segment
  }

  /** Opens an existing segment. */
  static open(
    context: LogContext,
    directory: string,
    baseOffset: number,
    size: number,
  ): LogSegment {
    return new LogSegment(context, directory, baseOffset, size)
  }

  /** @throws DiskError */
  get file(): DiskFile {
    if (this.#isOffline) throw new DiskError('EBADF', `${this.#files.path(LOG_SUFFIX)} is closed`)
    this.#file ??= this.context.disk.open(this.#files.path(LOG_SUFFIX))
    return this.#file
  }

  get offsetIndex(): OffsetIndex {
    return this.indexes.offsets
  }

  get timeIndex(): TimeIndex {
    return this.indexes.times
  }

  /** The transactions aborted by markers in this segment. */
  get txnIndex(): TransactionIndex {
    return this.indexes.txns
  }

  /** The largest timestamp (or -1), and the last offset of the first batch that has it. That batch can be empty. */
  get max(): TimestampOffset {
    this.#max ??= this.#readMax()
    return this.#max
  }

  /** Whether {@link max} is available without reading the files. */
  get isMaxKnown(): boolean {
    return this.#max !== undefined
  }

  /** Like {@link max}, but excludes appends in flight. */
  get visibleMax(): TimestampOffset {
    return this.#visibleMax ?? this.max
  }

  /** The timestamp for retention: the largest batch timestamp, or else the file's modification time. */
  get largestTimestamp(): number {
    const { timestamp } = this.max
    return timestamp >= 0 ? timestamp : this.modifiedMs
  }

  /** The largest timestamp of the first batch, or -1. */
  get firstTimestamp(): number {
    if (this.#firstTimestamp === undefined) {
      this.#firstTimestamp = NO_TIMESTAMP
      scanHeaders(this.file, 0, this.visibleSize, (bytes, at) => {
        this.#firstTimestamp = maxTimestamp(bytes, at)
        return false
      })
    }
    return this.#firstTimestamp
  }

  /** The file's modification time. */
  get modifiedMs(): number {
    const { disk } = this.context
    return this.#modifiedMs ?? disk.stat(this.#files.path(LOG_SUFFIX))?.modifiedMs ?? this.createdMs
  }

  /** A cleaned segment inherits the modification time of its sources. */
  set modifiedMs(modifiedMs: number) {
    this.#modifiedMs = modifiedMs
  }

  /** Whether the segment is inactive and durable. */
  get isSealed(): boolean {
    return !this.indexes.areActive && this.syncedSize >= this.visibleSize
  }

  /** Whether the segment has been removed from the log. */
  get isDeleted(): boolean {
    return this.#files.areDeleted
  }

  /** Accounts for the batch at `at` and indexes it. {@link write} writes it later. */
  append(bytes: Buffer, at: number, config: LogConfig): void {
    const last = lastOffset(bytes, at)
    const timestamp = maxTimestamp(bytes, at)
    if (this.size === 0) this.#firstTimestamp = timestamp
    if (timestamp > this.max.timestamp) {
      this.#visibleMax ??= this.max
      this.#max = { timestamp, offset: last }
    }
    if (this.#bytesSinceLastIndexEntry > config.indexIntervalBytes) {
      this.offsetIndex.append(last, this.size)
      const max = this.max
      this.timeIndex.maybeAppend(max.timestamp, max.offset)
      this.#bytesSinceLastIndexEntry = 0
    }
    const size = batchSize(bytes, at)
    this.#bytesSinceLastIndexEntry += size
    this.indexes.markChanged()
    this.plainBatches.add(bytes, at, this.size)
    this.size += size
  }

  /** Writes appended batches after the visible ones. */
  write(buffers: readonly Buffer[], done: DiskCallback): void {
    this.#fileOrFail(done)?.write(buffers, this.visibleSize, done)
  }

  /** Makes the visible batches durable. */
  sync(done: DiskCallback): void {
    const size = this.visibleSize
    this.#fileOrFail(done)?.sync((error) => {
      if (error === null) this.syncedSize = Math.max(this.syncedSize, size)
      done(error)
    })
  }

  /** Makes the next appended batches visible, after their write has completed. */
  written(bytes: Buffer): void {
    this.visibleSize += bytes.length
    if (this.#visibleMax === undefined) return
    if (this.visibleSize === this.size) {
      this.#visibleMax = undefined
      return
    }
    for (let at = 0; at < bytes.length; at += batchSize(bytes, at)) {
      const timestamp = maxTimestamp(bytes, at)
      if (timestamp <= this.#visibleMax.timestamp) continue
      this.#visibleMax = { timestamp, offset: lastOffset(bytes, at) }
    }
  }

  /** Indexes the transaction that the last appended marker aborted. */
  addAbortedTxn(txn: AbortedTxn): void {
    this.indexes.addAbortedTxn(txn)
  }

  /** Returns whether an append needs a new segment (Kafka's `LogSegment.shouldRoll`). */
  shouldRoll(
    bytes: number,
    last: number,
    timestamp: number,
    config: LogConfig,
    maxAgeMs: number,
  ): boolean {
    return (
      (this.size > 0 && this.size > config.segmentBytes - bytes) ||
      (this.size > 0 && this.#ageFor(timestamp) > maxAgeMs) ||
      this.offsetIndex.isFull(config.segmentIndexBytes) ||
      this.timeIndex.isFull(config.segmentIndexBytes) ||
      !this.offsetIndex.canHold(last)
    )
  }

  /** Returns the offset after the last batch. */
  readNextOffset(): number {
    let next = this.baseOffset
    const from = this.offsetIndex.lookup(this.offsetIndex.lastOffset).position
    scanHeaders(this.file, from, this.size, (bytes, at) => {
      next = lastOffset(bytes, at) + 1
      return true
    })
    return next
  }

  /** Returns the position of the first batch that ends at or after `offset`, or else the visible size. */
  positionOf(offset: number): number {
    const from = this.offsetIndex.lookup(offset).position
    return scanHeaders(
      this.file,
      from,
      this.visibleSize,
      (bytes, at) => lastOffset(bytes, at) < offset,
    )
  }

  /** Returns the position of the first batch that starts after `offset`, or else the visible size. */
  positionAfter(offset: number): number {
    const from = this.offsetIndex.lookup(offset).position
    return scanHeaders(
      this.file,
      from,
      this.visibleSize,
      (bytes, at) => baseOffset(bytes, at) <= offset,
    )
  }

  /** Returns bytes that start with the header of the last readable batch, if there is one. */
  readLastHeader(): Buffer | undefined {
    let header: Buffer | undefined
    const from = this.offsetIndex.lookup(Number.MAX_SAFE_INTEGER).position
    scanHeaders(this.file, from, this.visibleSize, (bytes, at) => {
      header = bytes.subarray(at)
      return true
    })
    return header
  }

  /** Resets the state to that of an empty segment, without changing the file. */
  reset(): void {
    this.indexes.reset()
    this.#max = { timestamp: NO_TIMESTAMP, offset: this.baseOffset }
    this.#visibleMax = undefined
    this.#firstTimestamp = undefined
    this.#bytesSinceLastIndexEntry = 0
    this.plainBatches.truncateTo(0)
    this.size = 0
  }

  /** Hides the batches that end at `offset` or later. {@link truncateFile} then deletes them. */
  truncateTo(offset: number): void {
    invariant(this.size === this.visibleSize, 'no write is in flight during a truncation')
    const position = this.positionOf(offset)
    this.indexes.truncateTo(offset)
    this.setSize(position)
    this.#max = undefined
    if (position === 0) this.#firstTimestamp = undefined
    this.#bytesSinceLastIndexEntry = 0
  }

  /** Truncates the file to the segment's size. */
  truncateFile(): void {
    this.file.truncate(this.size)
    // Even an empty file needs a sync, or a power loss could bring the truncated batches back.
    this.syncedSize = -1
  }

  /** Sets the number of valid bytes in the file. No write may be in flight. */
  setSize(size: number): void {
    this.plainBatches.truncateTo(size)
    this.size = size
    this.visibleSize = size
    this.#visibleMax = undefined
  }

  /** Returns the content of the index files, or undefined if they are up to date. */
  takeIndexFiles(): { path: string; content: Buffer }[] | undefined {
    return this.indexes.areChanged ? this.indexes.takeFiles(this.max) : undefined
  }

  /** Writes the index files synchronously and durably, because later startups trust them. */
  writeIndexes(): void {
    for (const { path, content } of this.takeIndexFiles() ?? []) {
      this.context.disk.replaceFileSync(path, content)
    }
  }

  close(): void {
    this.#file?.close()
    this.#file = undefined
    this.indexes.release()
  }

  /** Closes the segment for good: its path may soon belong to a recreated topic. */
  takeOffline(): void {
    this.close()
    this.#isOffline = true
  }

  /** Updates the paths after the log's directory has been renamed. */
  moveTo(directory: string): void {
    this.#file?.close()
    this.#file = undefined
    this.#files.directory = directory
  }

  /** Renames the files so that they are never loaded as a segment again. */
  markDeleted(): void {
    this.changeSuffix(DELETED_SUFFIX)
  }

  /** Replaces the extra suffix of the files. */
  changeSuffix(suffix: string): void {
    this.close()
    this.#files.rename(suffix)
  }

  removeFiles(remove = (path: string) => this.context.disk.remove(path)): void {
    this.close()
    this.#files.remove(remove)
  }

  /** Opens the file, reporting a failure to `done`: I/O callbacks have no caller that could catch it. */
  #fileOrFail(done: DiskCallback): DiskFile | undefined {
    try {
      return this.file
    } catch (error) {
      done(error as DiskError)
      return undefined
    }
  }

  #ageFor(timestamp: number): number {
    if (this.firstTimestamp >= 0) return timestamp - this.firstTimestamp
    return this.context.clock.now() - this.createdMs
  }

  #readMax(): TimestampOffset {
    let max = this.timeIndex.last
    const from = this.offsetIndex.lookup(max.offset).position
    scanHeaders(this.file, from, this.visibleSize, (bytes, at) => {
      const timestamp = maxTimestamp(bytes, at)
      if (timestamp > max.timestamp) max = { timestamp, offset: lastOffset(bytes, at) }
      return true
    })
    return max
  }
}
