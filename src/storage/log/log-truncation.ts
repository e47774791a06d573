import type { DiskError, FileRegions } from '../../env/disk/disk.ts'
import { runInSlices, yieldToEventLoop } from '../../env/time/scheduler.ts'
import { completed } from '../../util/completed.ts'
import { ProducerState } from '../producer/producer-state.ts'
import type { LogSegment } from '../segment/segment.ts'
import type { LogAvailability } from './log-availability.ts'
import type { LogContext, LogLocation } from './log-context.ts'
import type { LogFiles, LogOffsets } from './log-files.ts'
import { replayProducers } from './log-loader.ts'
import type { LogReader } from './log-reader.ts'
import type { LogWriter } from './log-writer.ts'

export interface TruncatedLog extends LogLocation {
  readonly directory: string
  readonly files: LogFiles
  readonly offsets: LogOffsets
  readonly availability: LogAvailability
  cleanedTo: number | undefined
  truncations: number
}

/**
 * Truncates a log while no append, flush, retention or segment swap runs. Reads continue, so the state
 * in memory changes in one step. The files change in an order that leaves a prefix of the old log
 * after a crash at any point:
 *
 * 1. The recovery point is lowered, so that recovery rebuilds the affected indexes.
 * 2. Segments are deleted, newest first.
 * 3. The last remaining segment and the leader epochs are truncated.
 * 4. The other checkpoints are lowered.
 *
 * Methods reject with a DiskError, or with a KafkaError if the log goes offline.
 */
export class LogTruncation {
  private readonly context: LogContext
  private readonly log: TruncatedLog
  private readonly reader: LogReader
  private readonly writer: LogWriter

  constructor(context: LogContext, log: TruncatedLog, reader: LogReader, writer: LogWriter) {
    this.context = context
    this.log = log
    this.reader = reader
    this.writer = writer
  }

  /** See `Log.truncateTo`. */
  async truncateTo(offset: number): Promise<void> {
    const { files, offsets } = this.log
    const { segments, epochs, producers } = files
    if (offset >= offsets.end) {
      // The leader may not know an epoch in which this replica led but wrote no records.
      epochs.truncateFromEnd(offsets.end)
      if (segments.count > 0) await this.#await(completed((done) => epochs.flush(done)))
      return
    }
    if (offset < segments.first!.baseOffset) return this.truncateFullyAndStartAt(offset)
    await this.#lowerRecoveryPoint(offset)
    producers.replaceWith(await this.#producersAt(offset))
    epochs.truncateFromEnd(offset)
    await this.#truncateSegments(offset, offset)
    await this.#await(this.context.checkpoint(this.log))
  }

  /** See `Log.truncateFullyAndStartAt`. */
  async truncateFullyAndStartAt(offset: number): Promise<void> {
    const { files, offsets } = this.log
    const { segments, epochs, producers, snapshots } = files
    if (segments.count === 0) {
      this.writer.roller.startAt(0)
      await this.#await(this.writer.idle())
    }
    await this.#lowerRecoveryPoint(0)
    producers.clear(offset)
    epochs.clear()
    offsets.start = offset
    await this.#truncateSegments(segments.first!.baseOffset, offset)
    snapshots.removeAll()
    this.writer.roller.rollAt(offset)
    await this.#await(completed((done) => this.writer.flush(done)))
    await this.#await(this.context.checkpoint(this.log))
  }

  async #lowerRecoveryPoint(offset: number): Promise<void> {
    if (offset >= this.writer.flusher.recoveryPoint) return
    this.writer.flusher.endAt(offset)
    await this.#await(this.context.checkpoint(this.log))
  }

  /** Rebuilds the producer state in a copy, so that readers keep a correct last stable offset. */
  async #producersAt(offset: number): Promise<ProducerState> {
    const { clock, disk, producerStateConfig } = this.context
    const { files, offsets } = this.log
    const producers = new ProducerState(producerStateConfig)
    files.snapshots.loadInto(producers, Math.min(offsets.start, offset), offset, clock.now())
    await this.#await(runInSlices(disk, replayProducers(producers, files.segments, offset)))
    return producers
  }

  /** Removes the batches from `offset` on and sets the log end offset: first in memory, then on disk. */
  #truncateSegments(offset: number, endOffset: number): Promise<void> {
    const { log } = this
    const removed = log.files.segments.removeFrom(offset + 1)
    for (const segment of removed) segment.takeOffline()
    const active = log.files.segments.active!
    active.indexes.activate()
    active.truncateTo(offset)
    log.truncations++
    log.offsets.endAt(endOffset)
    if (log.cleanedTo !== undefined) log.cleanedTo = Math.min(log.cleanedTo, endOffset)
    this.writer.endAt(endOffset)
    this.reader.onTruncated(Math.min(offset, endOffset))
    return this.#truncateFiles(offset, removed)
  }

  async #truncateFiles(offset: number, removed: LogSegment[]): Promise<void> {
    const { disk } = this.context
    const { segments, epochs, snapshots } = this.log.files
    const flushDirectory = (): Promise<void> =>
      this.#await(completed((done) => disk.flushDirectory(this.log.directory, done)))
    for (const segment of removed.reverse()) {
      segment.removeFiles()
      snapshots.remove(segment.baseOffset)
      // A file system may reorder deletions, which would leave a gap after a power loss.
      await flushDirectory()
      await this.#await(yieldToEventLoop(disk))
    }
    snapshots.removeAfter(offset)
    await flushDirectory()
    const { file, size } = segments.active!
    if (file.regions) await this.#await(this.#prepareTruncation(file.regions, size))
    segments.active!.truncateFile()
    await this.#await(completed((done) => segments.active!.sync(done)))
    await this.#await(completed((done) => epochs.flush(done)))
  }

  /** Only an I/O error takes the log offline. A full or read-only file, for example, can still be truncated. */
  async #prepareTruncation(regions: FileRegions, size: number): Promise<void> {
    try {
      await completed((done) => regions.prepareTruncation(size, done))
    } catch (error) {
      const { code, message: reason } = error as DiskError
      if (code === 'EIO') throw error
      this.context.logger.warn(
        { directory: this.log.directory, reason },
        'Disabled sendfile after a direct write failed; the truncation may change records that a client on this machine has not read yet',
      )
    }
  }

  /** Waits for `work`, and stops if the log was deleted: its paths may belong to a recreated topic. */
  async #await(work: Promise<void>): Promise<void> {
    await work
    this.log.availability.requireOnline()
  }
}
