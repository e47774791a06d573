import { type Disk, DiskError, type DiskFile } from '../../env/disk/disk.js'
import { LOG_SUFFIX, offsetOfFile } from '../file-names.js'
import { type BatchVisitor, scanBatches, scanHeaders } from '../segment/batch-scan.js'

export interface StoredSegment {
  readonly path: string
  readonly baseOffset: number
  readonly bytes: number
  readonly modifiedMs: number
}

/** Lists the segments of a log that another process may have open, oldest first. */
export function listStoredSegments(disk: Disk, directory: string): readonly StoredSegment[] {
  const names = (disk.list(directory) ?? []).map(({ name }) => name).sort()
  return names.flatMap((name) => {
    const [path, baseOffset] = [`${directory}/${name}`, offsetOfFile(name)]
    if (baseOffset === undefined || !name.endsWith(LOG_SUFFIX)) return []
    const stat = disk.stat(path)
    return stat ? { path, baseOffset, bytes: stat.size, modifiedMs: stat.modifiedMs } : []
  })
}

/**
 * Tests whether a segment has a batch that matches. A segment that was deleted in the meantime has none.
 *
 * @param part how much of each batch `matches` reads
 * @throws DiskError
 */
export function hasStoredBatch(
  disk: Disk,
  { path }: StoredSegment,
  part: 'header' | 'records',
  matches: (bytes: Buffer, at: number) => boolean,
): boolean {
  let file: DiskFile
  try {
    file = disk.open(path)
  } catch (error) {
    if (error instanceof DiskError && error.code === 'ENOENT') return false
    throw error
  }
  let isFound = false
  const visit: BatchVisitor = (bytes, at) => {
    isFound = matches(bytes, at)
    return !isFound
  }
  try {
    if (part === 'header') scanHeaders(file, 0, file.length, visit)
    else Array.from(scanBatches(file, 0, file.length, visit))
    return isFound
  } finally {
    file.close()
  }
}
