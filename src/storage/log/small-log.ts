import type { Disk } from '../../env/disk/disk.ts'
import { lastOffset, partitionLeaderEpoch } from '../../protocol/records/batch.ts'
import { INDEX_SUFFIX, TEMPORARY_SUFFIX, TIME_INDEX_SUFFIX } from '../file-names.ts'
import { scanHeaders } from '../segment/batch-scan.ts'
import type { LogSegment } from '../segment/segment.ts'
import type { LeaderEpochCache } from './leader-epoch-cache.ts'
import type { LogFiles } from './log-files.ts'
import type { FileContent } from './log-flusher.ts'

/*
 * Most logs of a development broker are a single segment that is too short for an offset index entry. Startup
 * reads all batch headers of such a segment anyway, and they determine its time index and leader epochs. A
 * shutdown therefore writes those files without syncing them, which saves two slow flushes per log on macOS.
 */

/** Writes the files of a small log that startup can derive. Returns the files that must still be synced. */
export function writeDerivedFiles(
  disk: Disk,
  { segments, epochs }: LogFiles,
  files: readonly FileContent[],
): readonly FileContent[] {
  if (files.length === 0 || segments.count > 1) return files
  if (segments.active!.offsetIndex.entryCount > 0) return files
  // If the old offset index came back after a power loss, startup would trust all the files.
  const index = files.find(({ path }) => path.endsWith(INDEX_SUFFIX))
  if (index === undefined || (disk.stat(index.path)?.size ?? 0) > 0) return files
  const derived = files.filter((file) => file === index || file.path.endsWith(TIME_INDEX_SUFFIX))
  for (const { path, content } of [...derived, ...epochs.takeFile()]) {
    // A power loss must not leave a mix of the old and the new content.
    disk.writeFile(path + TEMPORARY_SUFFIX, content)
    disk.rename(path + TEMPORARY_SUFFIX, path)
  }
  return files.filter((file) => !derived.includes(file))
}

/** Derives the state that {@link writeDerivedFiles} may have lost, after a clean shutdown. */
export function deriveFromBatches(active: LogSegment, epochs: LeaderEpochCache): void {
  if (active.size === 0 || active.offsetIndex.entryCount > 0) return
  active.indexes.distrustTimeIndex()
  let startOffset = active.baseOffset
  scanHeaders(active.file, 0, active.size, (bytes, at) => {
    epochs.recover(partitionLeaderEpoch(bytes, at), startOffset, lastOffset(bytes, at))
    startOffset = lastOffset(bytes, at) + 1
    return true
  })
  epochs.markUnsynced()
}
