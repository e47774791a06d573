import type { Disk } from '../../../env/disk/disk.js'
import type { Logger } from '../../../env/logger.js'

/** The state before the last reset, including passwords in dynamic configs. Apache Kafka ignores the file. */
export const UNDO_FILE = 'samsa-undo'
export const NEXT_UNDO_FILE = `${UNDO_FILE}.next`
/** The file that `Disk.replaceFile` writes and then renames to {@link NEXT_UNDO_FILE}. */
export const TEMPORARY_UNDO_FILE = `${NEXT_UNDO_FILE}.tmp`

/** Restricts undo files to their owner: earlier releases left them readable by all users. */
export function protectUndoFiles(disk: Disk, directory: string, logger: Logger): void {
  for (const name of [UNDO_FILE, NEXT_UNDO_FILE, TEMPORARY_UNDO_FILE]) {
    const path = `${directory}/${name}`
    try {
      disk.makePrivate?.(path)
    } catch (error) {
      logger.warn({ err: error }, `Cannot restrict ${path} to its owner; it may contain passwords`)
    }
  }
}
