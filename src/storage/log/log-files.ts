import { parseUuid } from '../../protocol/codec/uuid.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { invariant } from '../../util/invariant.ts'
import { LEADER_EPOCH_FILE } from '../file-names.ts'
import { ProducerSnapshots } from '../producer/producer-snapshots.ts'
import { ProducerState } from '../producer/producer-state.ts'
import type { RollMarker } from '../segment/roll-marker.ts'
import { LeaderEpochCache } from './leader-epoch-cache.ts'
import type { LogContext } from './log-context.ts'
import { LogSegments } from './log-segments.ts'

/** The persistent parts of a log. */
export interface LogFiles {
  readonly segments: LogSegments
  readonly epochs: LeaderEpochCache
  readonly producers: ProducerState
  readonly snapshots: ProducerSnapshots
}

/** A log's state as loaded from its files. */
export interface LoadedLog extends LogFiles {
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly recoveryPoint: number
  /**
   * Whether recovery ran. The log must then be flushed before its first append: what a killed process
   * wrote, truncated or renamed may exist only in the page cache.
   */
  readonly isRecovered: boolean
  /** The markers found at load time, to be removed once the log has been flushed. */
  readonly rollMarkers: readonly RollMarker[]
}

/** Returns the state of a log that has no files. */
export function emptyLog(context: LogContext, directory: string): LoadedLog {
  return {
    segments: new LogSegments(),
    epochs: new LeaderEpochCache(context.disk, `${directory}/${LEADER_EPOCH_FILE}`),
    producers: new ProducerState(context.producerStateConfig),
    snapshots: new ProducerSnapshots(context.disk, directory, []),
    logStartOffset: 0,
    logEndOffset: 0,
    recoveryPoint: 0,
    isRecovered: false,
    rollMarkers: [],
  }
}

const VERSION = 0

/** Encodes `partition.metadata`, which links a log's directory to its topic ID. */
export function encodePartitionMetadata(topicId: string): Buffer {
  return Buffer.from(`version: ${VERSION}\ntopic_id: ${topicId}`)
}

/** Returns the topic ID in `partition.metadata`, or undefined if the file is malformed. */
export function decodePartitionMetadata(content: Buffer): string | undefined {
  const fields = new Map(
    content
      .toString('utf8')
      .split('\n')
      .map((line) => line.split(':', 2).map((part) => part.trim()) as [string, string]),
  )
  const topicId = fields.get('topic_id')
  if (Number(fields.get('version')) !== VERSION || topicId === undefined) return undefined
  return parseUuid(topicId)
}

/** A log's start offset, end offset and high watermark. See `Log`. */
export class LogOffsets {
  start: number
  end: number
  highWatermark = 0
  readonly #files: LogFiles
  private readonly onStartAdvanced: () => void

  constructor(loaded: LoadedLog, onStartAdvanced: () => void) {
    this.onStartAdvanced = onStartAdvanced
    this.start = loaded.logStartOffset
    this.end = loaded.logEndOffset
    this.#files = loaded
    this.#setHighWatermark(this.start)
  }

  get lastStable(): number {
    const unstable = this.#files.producers.firstUnstableOffset
    if (unstable === undefined) return this.highWatermark
    // The first records of the transaction may have been deleted.
    return Math.min(Math.max(unstable, this.start), this.highWatermark)
  }

  /** See `Log.updateHighWatermark`. */
  updateHighWatermark(offset: number): boolean {
    const highWatermark = Math.min(Math.max(offset, this.start), this.end)
    if (highWatermark === this.highWatermark) return false
    this.#setHighWatermark(highWatermark)
    return true
  }

  /** See `Log.advanceLogStartOffset`. */
  advanceStart(offset: number): boolean {
    if (offset > this.highWatermark) {
      throw new KafkaError(
        ErrorCode.OFFSET_OUT_OF_RANGE,
        `Cannot advance the log start offset to ${offset}, which is after the high watermark ${this.highWatermark}`,
      )
    }
    if (offset <= this.start) return false
    this.start = offset
    this.#files.epochs.truncateFromStart(offset)
    this.onStartAdvanced()
    return true
  }

  /** Applies a truncation, after the producer state has been rebuilt. */
  endAt(offset: number): void {
    this.start = Math.min(this.start, offset)
    this.end = offset
    // Even if the value stays: the rebuilt state counts every replayed transaction as unreplicated.
    this.#setHighWatermark(Math.min(Math.max(this.highWatermark, this.start), offset))
  }

  #setHighWatermark(offset: number): void {
    invariant(this.start <= offset && offset <= this.end, 'the high watermark is within the log')
    this.highWatermark = offset
    this.#files.producers.onHighWatermarkUpdated(offset)
  }
}
