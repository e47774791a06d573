import type { DiskCallback } from '../../env/disk/disk.ts'
import { PARTITION_METADATA_FILE } from '../file-names.ts'
import type { AppendQueue } from '../log/append-queue.ts'
import type { LogAvailability } from '../log/log-availability.ts'
import { type LogConfig, maxSegmentMs } from '../log/log-config.ts'
import type { LogContext, LogLocation } from '../log/log-context.ts'
import type { LoadedLog, LogOffsets } from '../log/log-files.ts'
import { encodePartitionMetadata } from '../log/log-files.ts'
import type { LogFlusher } from '../log/log-flusher.ts'
import { hasBatches, markStray } from '../log/stray-directory.ts'
import type { BatchAnalysis } from '../validation/batch-analysis.ts'
import { type RollMarker, rollMarkerPath } from './roll-marker.ts'
import { LogSegment } from './segment.ts'

/** The parts of a log that {@link SegmentRoller} uses. */
export interface RolledLog extends LogLocation {
  readonly directory: string
  readonly topicId: string | undefined
  readonly config: LogConfig
  readonly files: LoadedLog
  readonly offsets: LogOffsets
  readonly availability: LogAvailability
}

/** A rolled segment that is sealed when its last write completes. */
interface UnsealedSegment {
  readonly segment: LogSegment
  readonly endOffset: number
  readonly snapshot: Buffer
}

/** Creates, rolls and seals a log's segments. */
export class SegmentRoller {
  readonly #unsealed: UnsealedSegment[] = []
  readonly #recoveredMarkers: RollMarker[]
  #jitterMs: number
  private readonly context: LogContext
  private readonly log: RolledLog
  private readonly flusher: LogFlusher
  private readonly queue: AppendQueue

  constructor(context: LogContext, log: RolledLog, flusher: LogFlusher, queue: AppendQueue) {
    this.context = context
    this.log = log
    this.flusher = flusher
    this.queue = queue
    this.#recoveredMarkers = [...log.files.rollMarkers]
    this.#jitterMs = this.#drawJitter()
  }

  /**
   * Returns the segment for an append at `nextOffset`, rolling the log if necessary.
   *
   * @throws DiskError
   */
  segmentFor(batches: BatchAnalysis, nextOffset: number): LogSegment {
    const { bytes, firstOffset, lastOffset, maxTimestamp } = batches
    const { config } = this.log
    const active = this.log.files.segments.active ?? this.startAt(nextOffset)
    const maxAgeMs = maxSegmentMs(config) - this.#jitterMs
    if (!active.shouldRoll(bytes, lastOffset, maxTimestamp, config, maxAgeMs)) return active
    return this.rollAt(Math.max(firstOffset, nextOffset))
  }

  /** Creates the first segment and, if necessary, the log's directory. */
  startAt(baseOffset: number): LogSegment {
    const { directory } = this.log
    const { disk } = this.context
    if (disk.stat(directory) !== undefined && hasBatches(disk, directory)) {
      markStray(this.context, this.log, directory, 'it appeared while the broker was running')
    }
    // The directory of an empty log may exist, but is not durable yet.
    disk.makeDirectory(directory)
    this.flusher.directoryCreated()
    this.writeMetadata()
    this.log.availability.requireOnline()
    return this.#addSegment(baseOffset)
  }

  /** Creates a segment in the log's existing directory. */
  #addSegment(baseOffset: number): LogSegment {
    const segment = LogSegment.create(this.context, this.log.directory, baseOffset)
    this.log.files.segments.push(segment)
    this.flusher.directoryChanged()
    return segment
  }

  /** Starts a new active segment. */
  rollAt(baseOffset: number): LogSegment {
    const { segments, producers, snapshots } = this.log.files
    const segment = segments.active!
    // An empty segment is replaced instead, for example if the offset is beyond its index's range.
    if (segment.size === 0) {
      segments.removeFrom(segment.baseOffset)
      segment.removeFiles()
      return this.#addSegment(baseOffset)
    }
    this.#writeRollMarker(segment)
    // The last shutdown may have written the indexes without syncing them.
    segment.indexes.markChanged()
    producers.endOffset = baseOffset
    this.#unsealed.push({ segment, endOffset: baseOffset, snapshot: producers.snapshot() })
    snapshots.add(baseOffset)
    this.#jitterMs = this.#drawJitter()
    const next = this.#addSegment(baseOffset)
    this.sealWritten()
    return next
  }

  /** Writes wait for the marker: a power loss must not keep later batches without it. */
  #writeRollMarker(segment: LogSegment): void {
    const { disk } = this.context
    disk.writeFile(rollMarkerPath(this.log.directory, segment), Buffer.alloc(0))
    disk.flushDirectory(this.log.directory, this.#pauseWrites())
  }

  /** Holds back writes until the returned callback is called. An error takes the log offline. */
  #pauseWrites(): DiskCallback {
    const resume = this.queue.pause()
    return (error) => {
      if (error !== null) this.log.availability.fail(error)
      resume()
    }
  }

  /** Seals the rolled segments whose last write has completed. */
  sealWritten(): void {
    for (;;) {
      const head = this.#unsealed[0]
      if (head === undefined || head.segment.visibleSize < head.segment.size) return
      this.#unsealed.shift()
      this.#seal(head)
    }
  }

  /** Makes a rolled segment durable, with its indexes and the producer snapshot at its end. */
  #seal({ segment, endOffset, snapshot: content }: UnsealedSegment): void {
    const { availability, directory, files } = this.log
    const indexes = segment.takeIndexFiles() ?? []
    const snapshot = { path: files.snapshots.path(endOffset), content }
    // On a follower, the next segment may start after a gap that the log has not reached yet.
    const writtenOffset = Math.min(endOffset, this.log.offsets.end)
    this.flusher.flush(directory, writtenOffset, [...indexes, snapshot], (error) => {
      if (error !== null) availability.fail(error)
      if (availability.failure !== undefined) return
      const obsolete = [rollMarkerPath(directory, segment)]
      // Retention may have deleted this segment, or the next, before the files were written.
      if (segment.isDeleted) obsolete.push(...indexes.map(({ path }) => path))
      else segment.indexes.seal()
      if (!files.snapshots.has(endOffset)) obsolete.push(snapshot.path)
      this.#remove(obsolete)
    })
  }

  /** Removes the roll markers of the previous process. The log must have been flushed. */
  removeRecoveredMarkers(): void {
    const markers = this.#recoveredMarkers.splice(0)
    this.#remove(markers.map((marker) => rollMarkerPath(this.log.directory, marker)))
  }

  #remove(paths: readonly string[]): void {
    const { availability } = this.log
    // After a deletion, the paths may belong to a recreated topic.
    if (availability.failure !== undefined) return
    try {
      for (const path of paths) this.context.disk.remove(path)
    } catch (error) {
      availability.fail(error as Error)
    }
  }

  /**
   * Writes `partition.metadata`, after replacing any checkpoints of a deleted topic with this name.
   * Appends wait for both, so recovery never mixes the records or offsets of two topics.
   */
  writeMetadata(): void {
    const { context, log } = this
    const { availability, topicId } = log
    if (topicId === undefined) return
    const done = this.#pauseWrites()
    const write = (): void => {
      const path = `${log.directory}/${PARTITION_METADATA_FILE}`
      if (availability.failure !== undefined) done(null)
      else context.disk.replaceFile(path, encodePartitionMetadata(topicId), done)
    }
    const isNew = log.files.segments.count === 0
    if (isNew && context.isCheckpointed(log)) void context.checkpoint(log).then(write)
    else write()
  }

  #drawJitter(): number {
    const { segmentJitterMs, segmentMs } = this.log.config
    const bound = Math.min(segmentJitterMs, segmentMs)
    return bound <= 0 ? 0 : Math.floor(this.context.random.fraction() * bound)
  }
}
