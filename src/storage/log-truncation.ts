import type { LogAvailability } from './log-availability.js'
import type { LogFiles } from './log-files.js'
import type { FileContent } from './log-flusher.js'
import { replayProducers } from './log-loader.js'
import { SEGMENTS_A_TURN } from './log-segments.js'
import type { Slices } from './slices.js'

/** What a truncation asks of its log. */
export interface TruncatedLog {
  readonly files: LogFiles
  readonly availability: LogAvailability
  readonly logStartOffset: number
  truncations: number
}

/**
 * Takes segments off the end, a few in each slice, until only a few are left after the one of `offset`, or after
 * the first. A crash in between leaves a shorter log.
 */
function* shorten(log: TruncatedLog, offset: number): Slices<void> {
  const { segments, snapshots } = log.files
  const kept = Math.max(0, segments.indexOf(offset)) + 1
  while (segments.count - kept > SEGMENTS_A_TURN) {
    for (const segment of segments.removeLast(SEGMENTS_A_TURN).reverse()) {
      segment.removeFiles()
      snapshots.remove(segment.baseOffset)
    }
    yield
    // After a deletion, the directory of that name may be another log's.
    log.availability.needOnline()
    // For a compaction that has begun meanwhile.
    log.truncations++
  }
}

/**
 * Removes everything from `offset` on, which lies within the log. Producer state is rebuilt from the
 * newest snapshot before it.
 *
 * @throws DiskError; KafkaError when the log goes offline meanwhile
 */
export function* truncateLog(log: TruncatedLog, offset: number, nowMs: number): Slices<void> {
  const { segments, epochs, producers, snapshots } = log.files
  yield* shorten(log, offset)
  for (const segment of segments.removeFrom(offset + 1)) segment.removeFiles()
  const active = segments.active!
  active.indexes.activate()
  active.truncateTo(offset)
  epochs.truncateFromEnd(offset)
  snapshots.removeAfter(offset)
  snapshots.loadInto(producers, Math.min(log.logStartOffset, offset), offset, nowMs)
  yield* replayProducers(producers, segments, offset)
}

/** What a log that is to be closed has only in memory: its indexes and producers. */
export function unwrittenFiles(
  { segments, producers, snapshots }: LogFiles,
  log: { readonly logStartOffset: number; readonly logEndOffset: number },
): FileContent[] {
  const endOffset = log.logEndOffset
  const indexes = segments.all.flatMap((segment) => segment.takeIndexFiles() ?? [])
  producers.endOffset = endOffset
  if (snapshots.latest === endOffset || endOffset <= log.logStartOffset) return indexes
  // A log that was closed without any snapshot has no producers, to Kafka as well.
  if (snapshots.latest === undefined && producers.size === 0) return indexes
  snapshots.add(endOffset)
  return [...indexes, { path: snapshots.path(endOffset), content: producers.snapshot() }]
}

/** Removes everything; what comes next is at `offset`. @throws as {@link truncateLog} */
export function* truncateLogFully(log: TruncatedLog, offset: number): Slices<void> {
  const { files } = log
  yield* shorten(log, -1)
  for (const segment of files.segments.removeFrom(0)) segment.removeFiles()
  files.epochs.clear()
  files.snapshots.removeAll()
  files.producers.clear(offset)
}
