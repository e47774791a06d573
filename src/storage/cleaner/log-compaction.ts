import { type Executor, inlineExecutor, type Job } from '../../env/threads/executor.ts'
import {
  batchesOf,
  CompressionType,
  compressionType,
  hasProducerId,
  isControl,
  lastOffset,
  producerEpoch,
  producerId,
} from '../../protocol/records/batch.ts'
import { completed } from '../../util/completed.ts'
import { CLEANED_SUFFIX } from '../file-names.ts'
import type { AbortedTxn } from '../index/transaction-index.ts'
import type { LogConfig } from '../log/log-config.ts'
import type { LogContext } from '../log/log-context.ts'
import { collectAbortedTxns, isSliceEnd } from '../log/log-segments.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { LastRecord } from '../producer/producer-state.ts'
import { LogSegment } from '../segment/segment.ts'
import { type BatchesToClean, BatchFlag, cleanBatches } from './batch-cleaner.ts'
import { CleanedTransactions } from './cleaned-transactions.ts'
import type { CleanerConfig } from './cleaner-config.ts'
import { type CleanerThrottler, CleaningAborted } from './cleaner-throttler.ts'
import { noteKeys } from './key-notes.ts'
import { type CleanableRange, segmentsBetween } from './log-to-clean.ts'
import { BYTES_PER_KEY, offsetTable } from './offset-map.ts'
import { chunksOf } from './segment-chunks.ts'

/** Chunks up to this size are processed inline, which avoids starting a worker thread and its memory. */
const MAX_INLINE_BYTES = 16 * 1024

export interface CleaningResult {
  readonly bytesBefore: number
  readonly bytesAfter: number
}

/** The state that all segments of a cleaning share. */
interface CleaningState {
  readonly transactions: CleanedTransactions
  /** The last write of each active producer, by producer ID. */
  readonly lastRecords: ReadonlyMap<number, LastRecord>
  readonly rules: Omit<BatchesToClean, 'batches' | 'flags'>
}

/**
 * One cleaning of one log (Kafka's `Cleaner`). Builds a map of each key's last offset in the dirty section,
 * then rewrites all segments without the superseded records. Segments are replaced group by group, and
 * offsets do not change.
 *
 * The per-record work runs as jobs on chunks of batches.
 */
export class LogCompaction {
  /** The memory of the `OffsetMap`, shared with the jobs. */
  readonly #table: Uint8Array
  readonly #maxKeys: number
  /** Chunks are small, because with few cores a worker thread can delay the event loop for a whole job. */
  readonly #chunkBytes: number
  readonly #truncations: number
  /** The segments that are being read. */
  #reading: readonly LogSegment[] = []
  private readonly context: LogContext
  private readonly log: PartitionLog
  private readonly range: CleanableRange
  private readonly pace: CleanerThrottler

  constructor(
    context: LogContext,
    log: PartitionLog,
    range: CleanableRange,
    config: CleanerConfig,
    pace: CleanerThrottler,
  ) {
    this.context = context
    this.log = log
    this.range = range
    this.pace = pace
    this.#truncations = log.truncations
    this.#chunkBytes = config.ioBufferBytes / 4
    const { firstDirtyOffset, firstUncleanableOffset } = range
    const { dedupeBufferBytes, dedupeBufferLoadFactor } = config
    // There are at most as many keys as offsets, so most cleanings need only part of the buffer.
    const keys = Math.ceil((firstUncleanableOffset - firstDirtyOffset) / dedupeBufferLoadFactor) + 1
    const slots = Math.min(Math.floor(dedupeBufferBytes / BYTES_PER_KEY), keys)
    this.#table = offsetTable(slots)
    this.#maxKeys = Math.floor(slots * dedupeBufferLoadFactor)
  }

  /**
   * @throws CleaningAborted; DiskError; KafkaError CORRUPT_MESSAGE or INVALID_RECORD, or another Error, if
   *   the log is uncleanable
   */
  async run(): Promise<CleaningResult> {
    try {
      const latestOffset = await this.#noteKeys()
      if (latestOffset < this.range.firstDirtyOffset) {
        throw new Error('log.cleaner.dedupe.buffer.size leaves no room for a single key')
      }
      const result = await this.#cleanTo(latestOffset)
      this.#requireUnchanged()
      this.log.cleanedTo = latestOffset + 1
      return result
    } catch (error) {
      // An error from a segment that was deleted during the read is neither corruption nor a disk failure.
      throw this.#isUnchanged() ? error : new CleaningAborted()
    }
  }

  /** Fills the offset map from the dirty section, and returns the last offset that it covers. */
  async #noteKeys(): Promise<number> {
    const { firstDirtyOffset: firstOffset, firstUncleanableOffset } = this.range
    const { segments } = this.log.files
    const dirty = segmentsBetween(segments, firstOffset, firstUncleanableOffset)
    const transactions = new CleanedTransactions()
    const first = segments.indexOf(firstOffset)
    transactions.add(collectAbortedTxns(segments, first, firstOffset, firstUncleanableOffset))
    this.#reading = dirty
    let noted = { size: 0, isFull: false, latestOffset: -1 }
    for (const segment of dirty) {
      const from = segment.offsetIndex.lookup(firstOffset).position
      for await (const batches of chunksOf(segment, from, this.#chunkBytes)) {
        await this.#afterBytes(batches.length)
        const counts = eachBatch(batches, (at) => {
          if (!isControl(batches, at)) return transactions.onBatch(batches, at) ? 0 : 1
          transactions.onControlBatch(batches, at)
          return 0
        })
        const keys = { batches, counts, table: this.#table, maxSize: this.#maxKeys, firstOffset }
        const { latestOffset } = noted
        noted = await this.#run(noteKeys, batches, { ...keys, size: noted.size })
        if (noted.isFull) return Math.max(noted.latestOffset, latestOffset)
      }
    }
    // The map also covers any gap at the end of the section.
    return firstUncleanableOffset - 1
  }

  async #cleanTo(latestOffset: number): Promise<CleaningResult> {
    const { firstUncleanableOffset } = this.range
    const { log } = this
    const { config, files } = log
    const segments = segmentsBetween(files.segments, 0, latestOffset + 1)
    let target: CleanedSegment | undefined
    const state: CleaningState = {
      transactions: new CleanedTransactions((txn) => target!.addAbortedTxn(txn)),
      lastRecords: files.producers.lastRecords(),
      rules: {
        table: this.#table,
        firstOffset: this.range.firstDirtyOffset,
        latestOffset,
        nowMs: this.context.clock.now(),
        deleteRetentionMs: config.deleteRetentionMs,
      },
    }
    let bytesAfter = 0
    this.#reading = segments
    const pause = (): Promise<void> => this.#afterBytes(0)
    for (const group of await groupSegments(segments, config, firstUncleanableOffset, pause)) {
      this.#reading = group
      target = new CleanedSegment(this.context, log, group[0]!.baseOffset)
      try {
        for (const segment of group) await this.#cleanSegment(segment, target, state)
        await target.finish(group)
        await this.#afterBytes(0)
      } catch (error) {
        target.discard()
        throw error
      }
      // Once the swap has started, the cleaned segment must not be discarded, even after an error.
      if (!(await log.replaceSegments(group, target.segment))) {
        target.discard()
        throw new CleaningAborted()
      }
      this.#reading = []
      this.#requireUnchanged()
      bytesAfter += target.segment.size
    }
    return { bytesBefore: segments.reduce((sum, { size }) => sum + size, 0), bytesAfter }
  }

  async #cleanSegment(
    segment: LogSegment,
    target: CleanedSegment,
    state: CleaningState,
  ): Promise<void> {
    const { segments } = this.log.files
    const { transactions, rules } = state
    const index = segments.indexOf(segment.baseOffset)
    const upToOffset = segments.at(index + 1)?.baseOffset ?? segment.readNextOffset()
    transactions.add(collectAbortedTxns(segments, index, segment.baseOffset, upToOffset))
    for await (const batches of chunksOf(segment, 0, this.#chunkBytes)) {
      await this.#afterBytes(batches.length)
      const flags = eachBatch(batches, (at) => this.#flagsOf(batches, at, state))
      const cleaned = await this.#run(cleanBatches, batches, { batches, flags, ...rules })
      await this.#afterBytes(await target.write(cleaned.batches))
    }
  }

  /**
   * Returns a batch's flags. A producer's last batch is retained for its sequence number, and the last batch
   * of the cleaning for its offset, even if they become empty.
   */
  #flagsOf(bytes: Buffer, at: number, { transactions, lastRecords }: CleaningState): number {
    const isDiscardable = isControl(bytes, at)
      ? transactions.onControlBatch(bytes, at)
      : transactions.onBatch(bytes, at)
    const isLast = lastOffset(bytes, at) + 1 === this.range.firstUncleanableOffset
    const retainsEmpty = isLast || isLastOfProducer(bytes, at, lastRecords)
    return (isDiscardable ? BatchFlag.DISCARDABLE : 0) | (retainsEmpty ? BatchFlag.RETAIN_EMPTY : 0)
  }

  #run<Input extends object, Output extends object>(
    job: Job<Input, Output>,
    batches: Buffer,
    input: Input,
  ): Promise<Output> {
    // A few kilobytes of zstd can decompress to hundreds of megabytes.
    const isQuick =
      batches.length <= MAX_INLINE_BYTES &&
      [...batchesOf(batches)].every((at) => compressionType(batches, at) !== CompressionType.ZSTD)
    const executor: Executor = isQuick ? inlineExecutor : this.context.executor
    return executor.run(job, input)
  }

  async #afterBytes(bytes: number): Promise<void> {
    await this.pace.afterBytes(bytes)
    this.#requireUnchanged()
  }

  #requireUnchanged(): void {
    if (!this.#isUnchanged()) throw new CleaningAborted()
  }

  /** Retention, truncation, topic deletion and a change of `cleanup.policy` abort the cleaning. */
  #isUnchanged(): boolean {
    const { log } = this
    if (log.offline || !log.config.compact || log.truncations !== this.#truncations) return false
    // Retention deletes the oldest segments first.
    const [first] = this.#reading
    return first === undefined || log.files.segments.has(first)
  }
}

function isLastOfProducer(
  bytes: Buffer,
  at: number,
  lastRecords: ReadonlyMap<number, LastRecord>,
): boolean {
  if (!hasProducerId(bytes, at)) return false
  const last = lastRecords.get(producerId(bytes, at))
  if (last === undefined) return false
  if (last.lastDataOffset !== undefined) return lastOffset(bytes, at) === last.lastDataOffset
  // The producer's last write is a marker, whose epoch fences older producers.
  return isControl(bytes, at) && producerEpoch(bytes, at) === last.producerEpoch
}

/** Maps each batch to one byte. */
function eachBatch(batches: Buffer, of: (at: number) => number): Uint8Array {
  return Uint8Array.from(batchesOf(batches), of)
}

/** Maximum difference between a segment's first and last offsets. */
const MAX_OFFSET_RANGE = 0x7fffffff

/**
 * Groups consecutive segments that together fit into one, so that compaction does not leave ever smaller
 * segments (Kafka's `groupSegmentsBySize`).
 *
 * @param endOffset the offset after the last segment
 * @param pause awaited periodically, because indexes may have to be read from disk
 */
export async function groupSegments(
  segments: readonly LogSegment[],
  config: LogConfig,
  endOffset: number,
  pause: () => Promise<void>,
): Promise<LogSegment[][]> {
  const groups: LogSegment[][] = []
  let bytes = 0
  let offsetIndexBytes = 0
  let timeIndexBytes = 0
  for (const [i, segment] of segments.entries()) {
    if (isSliceEnd(i)) await pause()
    const group = groups.at(-1)
    const nextOffset = segments[i + 1]?.baseOffset ?? endOffset
    const offsets = segment.offsetIndex.toBuffer().length
    const times = segment.timeIndex.toBuffer().length
    const fits =
      group !== undefined &&
      bytes + segment.size <= config.segmentBytes &&
      offsetIndexBytes + offsets <= config.segmentIndexBytes &&
      timeIndexBytes + times <= config.segmentIndexBytes &&
      (segment.size === 0 || nextOffset - 1 - group[0]!.baseOffset <= MAX_OFFSET_RANGE)
    if (fits) group.push(segment)
    else {
      groups.push([segment])
      bytes = 0
      offsetIndexBytes = 0
      timeIndexBytes = 0
    }
    bytes += segment.size
    offsetIndexBytes += offsets
    timeIndexBytes += times
  }
  return groups
}

/** The cleaned copy of a group of segments. Its files have the suffix `.cleaned` until the swap. */
export class CleanedSegment {
  readonly segment: LogSegment
  private readonly context: LogContext
  private readonly log: PartitionLog

  /** Overwrites any file that an earlier cleaning left behind. */
  constructor(context: LogContext, log: PartitionLog, baseOffset: number) {
    this.context = context
    this.log = log
    const { directory } = log
    this.segment = LogSegment.create(context, directory, baseOffset, CLEANED_SUFFIX)
  }

  addAbortedTxn(txn: AbortedTxn): void {
    this.segment.addAbortedTxn(txn)
  }

  /**
   * Appends complete batches and returns their size.
   *
   * @throws DiskError
   */
  async write(batches: Buffer): Promise<number> {
    if (batches.length === 0) return 0
    const { segment } = this
    const position = segment.size
    for (const at of batchesOf(batches)) segment.append(batches, at, this.log.config)
    await completed((done) => segment.file.write([batches], position, done))
    segment.setSize(segment.size)
    return batches.length
  }

  /**
   * Makes the segment and its indexes durable.
   *
   * @throws DiskError
   */
  async finish(sources: readonly LogSegment[]): Promise<void> {
    const { segment, context } = this
    await completed((done) => segment.file.sync(done))
    segment.syncedSize = segment.size
    for (const { path, content } of segment.takeIndexFiles() ?? []) {
      await completed((done) => context.disk.replaceFile(path, content, done))
    }
    segment.indexes.seal()
    // Retention uses this time if no record has a timestamp.
    segment.modifiedMs = sources.at(-1)!.modifiedMs
  }

  discard(): void {
    this.segment.removeFiles()
  }
}
