import { SWAP_SUFFIX } from '../file-names.ts'
import type { LogFiles } from '../log/log-files.ts'
import { isSliceEnd } from '../log/log-segments.ts'
import type { LogSegment } from '../segment/segment.ts'

/** Returns whether these are consecutive, inactive segments of the log. */
export function canBeReplaced({ segments }: LogFiles, old: readonly LogSegment[]): boolean {
  const first = segments.all.indexOf(old[0]!)
  if (first === -1 || first + old.length >= segments.count) return false
  return old.every((segment, i) => segments.at(first + i) === segment)
}

/**
 * Replaces segments with their cleaned segment (Kafka's `LocalLog.replaceSegments`). The commit point is when
 * all cleaned files have the suffix `.swap`: recovery completes the swap after it, and discards the cleaned
 * files before it.
 *
 * Yields when the caller must sync the directory or yield to the event loop. Reads and appends may run in
 * between, but no segment may be removed.
 *
 * @throws DiskError, after which only recovery can restore a consistent state
 */
export function* swapSegments(
  { segments, snapshots }: LogFiles,
  old: readonly LogSegment[],
  cleaned: LogSegment,
): Generator<'sync' | 'turn', void> {
  const merged = new Set(old.slice(1).map(({ baseOffset }) => baseOffset))
  const endOffset = segments.at(segments.indexOf(cleaned.baseOffset) + old.length)!.baseOffset
  // Compaction removes markers, so a replay from such a snapshot would never end its transaction.
  snapshots.discardWithOpenTransactions((offset) => {
    return offset >= cleaned.baseOffset && offset < endOffset && !merged.has(offset)
  })
  cleaned.changeSuffix(SWAP_SUFFIX)
  yield 'sync'
  segments.replace(old, cleaned)
  for (const [count, segment] of old.entries()) {
    if (isSliceEnd(count)) yield 'turn'
    segment.markDeleted()
  }
  // The old segments must be gone first, or a crash could leave the same offsets twice.
  yield 'sync'
  cleaned.changeSuffix('')
  yield 'sync'
  for (const [count, baseOffset] of [...merged].entries()) {
    if (isSliceEnd(count)) yield 'turn'
    snapshots.discard(baseOffset)
  }
}
