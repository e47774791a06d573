// The files in which a broker saves its contents and its unfinished changes. Apache Kafka ignores them.

import type { Disk } from '../../../env/disk/disk.ts'
import type { Logger } from '../../../env/logger.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'

/** The contents before the last reset, including passwords in dynamic configs. */
export const UNDO_FILE = 'samsa-undo'
/** The contents before a reset that is in progress. The next start restores them. */
export const PENDING_UNDO_FILE = `${UNDO_FILE}.pending`
export const TEMPORARY_UNDO_FILE = `${UNDO_FILE}.next.tmp`
/** The fingerprint of the contents after the last reset. */
export const RESET_FILE = 'samsa-reset'
/** The topics and groups of a load that is in progress. The next start removes what it has written. */
export const LOADING_FILE = 'samsa-loading'

/** Restricts undo files to their owner: earlier releases left them readable by all users. */
export function protectUndoFiles(disk: Disk, directory: string, logger: Logger): void {
  for (const name of [UNDO_FILE, `${UNDO_FILE}.next`, TEMPORARY_UNDO_FILE]) {
    const path = `${directory}/${name}`
    try {
      disk.makePrivate?.(path)
    } catch (error) {
      logger.warn({ err: error }, `Cannot restrict ${path} to its owner; it may contain passwords`)
    }
  }
}

/**
 * Keeps a later start from rolling back an unfinished change. Call this before clients can write. The contents
 * before a reset become its undo.
 * @throws DiskError
 */
export function cancelRollback(disk: Disk, directory: string, logger: Logger): void {
  const pending = `${directory}/${PENDING_UNDO_FILE}`
  const loading = `${directory}/${LOADING_FILE}`
  const isPending = disk.stat(pending) !== undefined
  if (!isPending && disk.stat(loading) === undefined) return
  if (isPending) disk.rename(pending, `${directory}/${UNDO_FILE}`)
  disk.remove(loading)
  disk.syncDirectory(directory)
  const message = isPending
    ? 'A reset, restore or undo did not finish. To return to the earlier data, run samsa reset --undo'
    : 'A seed did not finish loading, so its topics can be incomplete. Delete them, and load it again'
  logger.warn({ startup: true }, message)
}

export interface ContentDirectory {
  readonly disk: Disk
  readonly path: string
}

/** Returns the directory of these files for each running broker. */
export function contentDirectories({ each }: LocalBrokers): readonly ContentDirectory[] {
  return each.flatMap(({ disk, logs }) => {
    const directory = logs.directories.find(({ offline }) => !offline)
    return directory === undefined ? [] : { disk, path: directory.path }
  })
}
