import type { DiskEntry } from '../../env/disk/disk.ts'
import type { Slices } from '../../env/time/scheduler.ts'
import { lastOffset, partitionLeaderEpoch } from '../../protocol/records/batch.ts'
import {
  CLEANED_SUFFIX,
  DELETED_SUFFIX,
  fileName,
  INDEX_SUFFIX,
  LEADER_EPOCH_FILE,
  LOG_SUFFIX,
  offsetOfFile,
  RAFT_SNAPSHOT_DELETED_SUFFIX,
  ROLLBACK_MARKER_FILE,
  SWAP_SUFFIX,
  TEMPORARY_SUFFIX,
  TIME_INDEX_SUFFIX,
  TXN_INDEX_SUFFIX,
} from '../file-names.ts'
import { ProducerSnapshots } from '../producer/producer-snapshots.ts'
import { ProducerState } from '../producer/producer-state.ts'
import { scanBatches } from '../segment/batch-scan.ts'
import { parseRollMarker, type RollMarker } from '../segment/roll-marker.ts'
import { LogSegment } from '../segment/segment.ts'
import { recoverSegment } from '../segment/segment-recovery.ts'
import { LeaderEpochCache } from './leader-epoch-cache.ts'
import type { LogConfig } from './log-config.ts'
import type { LogContext } from './log-context.ts'
import type { LoadedLog } from './log-files.ts'
import { LogSegments } from './log-segments.ts'
import { deriveFromBatches } from './small-log.ts'

export interface LogLoadOptions {
  readonly context: LogContext
  readonly directory: string
  readonly config: LogConfig
  /** From `log-start-offset-checkpoint`, or 0. */
  readonly logStartOffset: number
  /** From `recovery-point-offset-checkpoint`, or 0. */
  readonly recoveryPoint: number
  readonly hadCleanShutdown: boolean
}

/**
 * Loads a log from its files (Kafka's `LogLoader`).
 *
 * After a clean shutdown, it reads only the end of the last segment and any segments without indexes.
 * Otherwise it scans the segments from the recovery point on, rebuilds indexes, epochs and producer state,
 * and truncates the log at the first incomplete or corrupt batch.
 *
 * @throws DiskError
 */
export function* loadLog(options: LogLoadOptions): Slices<LoadedLog> {
  return yield* new LogLoader(options).load()
}

class LogLoader {
  readonly #segments = new LogSegments()
  readonly #epochs: LeaderEpochCache
  readonly #producers: ProducerState
  readonly #snapshots: ProducerSnapshots
  readonly #rollMarkers: RollMarker[] = []
  #logEndOffset = 0
  /** Whether recovery has rebuilt the producer state up to the log end offset. */
  #hasProducers = false
  private readonly options: LogLoadOptions

  constructor(options: LogLoadOptions) {
    this.options = options
    const { context, directory } = options
    const names = this.#sweep(context.disk.list(directory) ?? [])
    for (const name of names.filter((name) => name.endsWith(LOG_SUFFIX)).sort()) {
      const base = offsetOfFile(name)
      const size = context.disk.stat(`${directory}/${name}`)?.size
      if (base === undefined || size === undefined) continue
      this.#segments.push(LogSegment.open(context, directory, base, size))
    }
    this.#epochs = new LeaderEpochCache(context.disk, `${directory}/${LEADER_EPOCH_FILE}`)
    this.#producers = new ProducerState(context.producerStateConfig)
    this.#snapshots = new ProducerSnapshots(context.disk, directory, names)
  }

  *load(): Slices<LoadedLog> {
    const { context, directory, hadCleanShutdown } = this.options
    const first = this.#firstToRecover()
    const hadSnapshots = this.#snapshots.latest !== undefined
    const hasRebuilt = yield* this.#rebuildIndexes(first)
    yield* this.#loadEpochs(first, hasRebuilt)
    yield* this.#recoverFrom(first)
    this.#dropIfBeforeLogStart()
    const { logStartOffset: checkpointed } = this.options
    if (this.#segments.count === 0) {
      this.#segments.push(LogSegment.create(context, directory, checkpointed))
      this.#logEndOffset = checkpointed
    }
    this.#segments.active!.indexes.activate()
    if (hadCleanShutdown) deriveFromBatches(this.#segments.active!, this.#epochs)
    else this.#epochs.markUnsynced()
    const logStartOffset = Math.max(checkpointed, this.#segments.first!.baseOffset)
    this.#epochs.truncateFromEnd(this.#logEndOffset)
    this.#epochs.truncateFromStart(logStartOffset)
    this.#snapshots.removeAfter(this.#logEndOffset)
    this.#removeStraySnapshots()
    // Like Kafka, assume that a log that was closed cleanly without a snapshot has no producers.
    if (hadCleanShutdown && !hadSnapshots) this.#producers.clear(this.#logEndOffset)
    else if (!this.#hasProducers) yield* this.#loadProducers(logStartOffset)
    // Kafka reloads the recovered state from a snapshot, which omits expired producers.
    else this.#producers.removeExpired(context.clock.now())
    return {
      segments: this.#segments,
      epochs: this.#epochs,
      producers: this.#producers,
      snapshots: this.#snapshots,
      isRecovered: !hadCleanShutdown || hasRebuilt,
      rollMarkers: this.#rollMarkers,
      logStartOffset,
      logEndOffset: this.#logEndOffset,
      recoveryPoint: hadCleanShutdown
        ? this.#logEndOffset
        : Math.min(this.options.recoveryPoint, this.#logEndOffset),
    }
  }

  /** Removes deleted and temporary files, completes interrupted swaps, and returns the remaining file names. */
  #sweep(entries: readonly DiskEntry[]): string[] {
    const { context, directory } = this.options
    const names: string[] = []
    for (const name of this.#removeIncompleteSwaps(entries)) {
      if (name === ROLLBACK_MARKER_FILE) continue
      const isLeftover =
        (name.endsWith(DELETED_SUFFIX) && !name.endsWith(RAFT_SNAPSHOT_DELETED_SUFFIX)) ||
        name.endsWith(CLEANED_SUFFIX) ||
        name.endsWith(TEMPORARY_SUFFIX)
      const marker = this.options.hadCleanShutdown ? undefined : parseRollMarker(name)
      if (marker !== undefined) this.#rollMarkers.push(marker)
      else if (isLeftover) context.disk.remove(`${directory}/${name}`)
      else names.push(name)
    }
    return this.#removeOrphans(finishSwaps(this.options, names))
  }

  /**
   * Rolls back swaps that had not renamed all their files to `.swap`, and returns the other file names. The
   * `.cleaned` files identify such swaps, so they must be deleted last.
   */
  #removeIncompleteSwaps(entries: readonly DiskEntry[]): string[] {
    const { context, directory } = this.options
    const names = entries.filter(({ isDirectory }) => !isDirectory).map(({ name }) => name)
    const cleaned = names.filter((name) => name.endsWith(CLEANED_SUFFIX))
    const from = Math.min(...cleaned.map((name) => offsetOfFile(name) ?? Infinity))
    return names.filter((name) => {
      const isHalf = name.endsWith(SWAP_SUFFIX) && (offsetOfFile(name) ?? -1) >= from
      if (isHalf) context.disk.remove(`${directory}/${name}`)
      return !isHalf
    })
  }

  /** Removes indexes without a segment, which a crash during a deletion leaves behind. */
  #removeOrphans(names: readonly string[]): string[] {
    const { context, directory } = this.options
    const logs = new Set(names.filter((name) => name.endsWith(LOG_SUFFIX)).map(offsetOfFile))
    return names.filter((name) => {
      const isOrphan = isSegmentFile(name) && !logs.has(offsetOfFile(name))
      if (isOrphan) context.disk.remove(`${directory}/${name}`)
      return !isOrphan
    })
  }

  /** Returns the index of the first segment that a crash may have left incomplete. */
  #firstToRecover(): number {
    const { hadCleanShutdown, recoveryPoint } = this.options
    if (hadCleanShutdown) return this.#segments.count
    // A flush can move the recovery point past a rolled segment before its indexes are written.
    const from = Math.min(recoveryPoint, ...this.#rollMarkers.map((marker) => marker.baseOffset))
    return Math.max(0, this.#segments.indexOf(from))
  }

  /**
   * Loads the leader epochs. If their file is malformed, or was lost together with indexes, rebuilds
   * them from the first `count` segments; recovery adds the rest.
   */
  *#loadEpochs(count: number, hasLostIndexes: boolean): Slices<void> {
    const epochs = this.#epochs
    if (!epochs.load()) {
      this.options.context.logger.warn(
        { file: epochs.path },
        'Rebuilding malformed leader epoch checkpoint',
      )
    } else if (epochs.latestEpoch !== undefined || !hasLostIndexes) return
    let startOffset = this.#segments.first?.baseOffset ?? 0
    for (const { file, size } of this.#segments.all.slice(0, count)) {
      yield* scanBatches(file, 0, size, (bytes, at) => {
        epochs.assign(partitionLeaderEpoch(bytes, at), startOffset)
        startOffset = lastOffset(bytes, at) + 1
        return true
      })
    }
  }

  /**
   * Rebuilds missing or corrupt indexes of the first `count` segments, which are durable. As in Kafka, a
   * segment with a corrupt batch is truncated there, and later segments are kept.
   *
   * @returns whether any index was rebuilt
   */
  *#rebuildIndexes(count: number): Slices<boolean> {
    let hasRebuilt = false
    const { context, directory, logStartOffset, hadCleanShutdown } = this.options
    const producers = new ProducerState(context.producerStateConfig)
    for (const segment of this.#segments.all.slice(0, count)) {
      segment.syncedSize = segment.size
      // Like Kafka, trust the indexes after a clean shutdown. Reading them all would slow down startup.
      const { indexes, baseOffset } = segment
      if (hadCleanShutdown ? indexes.filesExist : indexes.areValid()) continue
      hasRebuilt = true
      if (producers.endOffset !== baseOffset) {
        this.#snapshots.loadInto(producers, logStartOffset, baseOffset, context.clock.now())
        yield* replayProducers(producers, this.#segments, baseOffset)
      }
      const lost = yield* this.#recover(segment, producers)
      if (lost === 0) continue
      context.logger.warn(
        { directory, segment: baseOffset, bytes: lost, from: this.#logEndOffset },
        'Truncated segment at a corrupt batch; later segments are kept',
      )
    }
    return hasRebuilt
  }

  *#recoverFrom(first: number): Slices<void> {
    const { context, directory } = this.options
    const last = this.#segments.count - 1
    if (first > last) {
      this.#logEndOffset = this.#segments.active?.readNextOffset() ?? 0
      return
    }
    yield* this.#loadProducersBefore(this.#segments.at(first)!)
    this.#logEndOffset =
      first === 0
        ? this.#segments.first!.baseOffset
        : this.#segments.at(first - 1)!.readNextOffset()
    for (let i = first; i <= last; i++) {
      const segment = this.#segments.at(i)!
      const lost = yield* this.#recover(segment, this.#producers, this.#epochs)
      // The previous process may have been killed between a write or truncation and its sync.
      segment.syncedSize = -1
      if (lost === 0 && !this.#isIncomplete(segment) && !this.#isUnfinishedRoll(i + 1)) continue
      context.logger.warn(
        { directory, segment: segment.baseOffset, bytes: lost, logEndOffset: this.#logEndOffset },
        `Truncated log at an incomplete ${lost > 0 ? 'batch' : 'segment'}`,
      )
      this.#removeSegmentsFrom(segment.baseOffset + 1)
      return
    }
  }

  /** Returns whether a {@link RollMarker} proves that a crash lost the end of the segment. */
  #isIncomplete({ baseOffset, size }: LogSegment): boolean {
    return this.#rollMarkers.some(
      (marker) => marker.baseOffset === baseOffset && marker.size > size,
    )
  }

  /**
   * Returns whether only empty, unflushed segments follow a gap. Their files can reach the disk before
   * the roll marker does. Removing them discards no batch.
   */
  #isUnfinishedRoll(index: number): boolean {
    const baseOffset = this.#segments.at(index)?.baseOffset ?? 0
    if (baseOffset <= Math.max(this.#logEndOffset, this.options.recoveryPoint)) return false
    return this.#segments.all.slice(index).every(({ size }) => size === 0)
  }

  /** @returns the number of bytes truncated */
  *#recover(
    segment: LogSegment,
    producers: ProducerState,
    epochs?: LeaderEpochCache,
  ): Slices<number> {
    const { config } = this.options
    const length = segment.size
    const previousEndOffset = this.#logEndOffset
    const next = yield* recoverSegment(segment, { config, producers, epochs, previousEndOffset })
    if (segment !== this.#segments.active) segment.writeIndexes()
    this.#logEndOffset = next
    return length - segment.size
  }

  // If segments were deleted by hand, restart the log empty at its log start offset.
  #dropIfBeforeLogStart(): void {
    if (this.#segments.count === 0 || this.#logEndOffset >= this.options.logStartOffset) return
    this.#removeSegmentsFrom(0)
    this.#epochs.clear()
    this.#snapshots.removeAll()
    this.#hasProducers = false
  }

  /** Deletes segments durably. They must not reappear after a crash, when their offsets have been reused. */
  #removeSegmentsFrom(offset: number): void {
    const { context, directory } = this.options
    for (const segment of this.#segments.removeFrom(offset).reverse()) segment.removeFiles()
    context.disk.syncDirectory(directory)
  }

  #removeStraySnapshots(): void {
    this.#snapshots.removeStray(new Set(this.#segments.all.map(({ baseOffset }) => baseOffset)))
  }

  /** Loads the producer state before a segment, which determines the transactions that its markers end. */
  *#loadProducersBefore({ baseOffset }: LogSegment): Slices<void> {
    const { context, logStartOffset } = this.options
    this.#removeStraySnapshots()
    this.#snapshots.loadInto(this.#producers, logStartOffset, baseOffset, context.clock.now())
    yield* replayProducers(this.#producers, this.#segments, baseOffset)
    this.#hasProducers = true
  }

  *#loadProducers(logStartOffset: number): Slices<void> {
    const { context } = this.options
    const end = this.#logEndOffset
    this.#snapshots.loadInto(this.#producers, logStartOffset, end, context.clock.now())
    yield* replayProducers(this.#producers, this.#segments, end)
  }
}

/** Replays the log's batches into the producer state, up to `endOffset`. */
export function* replayProducers(
  producers: ProducerState,
  segments: LogSegments,
  endOffset: number,
): Slices<void> {
  const first = Math.max(0, segments.indexOf(producers.endOffset))
  for (const segment of segments.all.slice(first)) {
    if (producers.endOffset >= endOffset) break
    const from = segment.positionOf(producers.endOffset)
    yield* scanBatches(segment.file, from, segment.visibleSize, (bytes, at) => {
      if (lastOffset(bytes, at) >= endOffset) return false
      const completed = producers.add(bytes, at)
      if (completed !== undefined) producers.completeTxn(completed)
      return true
    })
  }
  producers.endOffset = endOffset
}

/**
 * Completes interrupted swaps. A `.swap` file is a complete compacted segment: deletes the segments that it
 * replaces, then renames it.
 */
function finishSwaps(options: LogLoadOptions, names: readonly string[]): string[] {
  const swaps = names.filter((name) => name.endsWith(SWAP_SUFFIX))
  if (swaps.length === 0) return [...names]
  const { context, directory } = options
  const { disk } = context
  const logSwaps = swaps.filter((name) => name.endsWith(LOG_SUFFIX + SWAP_SUFFIX))
  const ranges = logSwaps.map((name) => {
    const base = offsetOfFile(name)!
    const aside = `${directory}/${fileName(base, LOG_SUFFIX)}`
    const next = nextOffsetOf(context, `${aside}${SWAP_SUFFIX}`, base)
    return { base, end: Math.max(next, base + 1) }
  })
  const from = Math.min(...ranges.map(({ base }) => base))
  const to = Math.max(...ranges.map(({ end }) => end))
  const kept = names.filter((name) => {
    if (name.endsWith(SWAP_SUFFIX)) return false
    const offset = offsetOfFile(name)
    if (offset === undefined || offset < from || offset >= to || !isSegmentFile(name)) return true
    disk.remove(`${directory}/${name}`)
    return false
  })
  // As in a normal swap, the deletions must be durable before the renames.
  disk.syncDirectory(directory)
  // Rename batches first: after a crash, a remaining `.log.swap` would delete its own renamed indexes.
  for (const name of new Set([...logSwaps, ...swaps])) {
    const finalName = name.slice(0, -SWAP_SUFFIX.length)
    disk.rename(`${directory}/${name}`, `${directory}/${finalName}`)
    kept.push(finalName)
  }
  disk.syncDirectory(directory)
  return kept
}

function isSegmentFile(name: string): boolean {
  const suffixes = [LOG_SUFFIX, INDEX_SUFFIX, TIME_INDEX_SUFFIX, TXN_INDEX_SUFFIX]
  return suffixes.some((suffix) => name.endsWith(suffix))
}

function nextOffsetOf(context: LogContext, path: string, baseOffset: number): number {
  const file = context.disk.open(path)
  let next = baseOffset
  for (const _ of scanBatches(file, 0, file.length, (bytes, at) => {
    next = lastOffset(bytes, at) + 1
    return true
  })) {
    // Do not yield: the swap must complete before the rest of the log is loaded.
  }
  file.close()
  return next
}
