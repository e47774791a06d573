// The files in which a broker saves its contents and its unfinished changes. Apache Kafka ignores them.

import type { BrokerServices } from '../../../broker/services.ts'
import type { Disk } from '../../../env/disk/disk.ts'
import type { Logger } from '../../../env/logger.ts'
import { METADATA_DIRECTORY } from '../../../raft/quorum.ts'
import { ROLLBACK_MARKER_FILE } from '../../../storage/file-names.ts'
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
  readonly broker: BrokerServices
  readonly disk: Disk
  readonly path: string
}

/** Returns the directory of these files for each running broker. */
export function contentDirectories({ each }: LocalBrokers): readonly ContentDirectory[] {
  return each.flatMap((broker) => {
    const directory = broker.logs.directories.find(({ offline }) => !offline)
    return directory === undefined ? [] : { broker, disk: broker.disk, path: directory.path }
  })
}

const rollbackMarker = ({ logs }: BrokerServices): string =>
  `${logs.metadataDirectory.path}/${METADATA_DIRECTORY}/${ROLLBACK_MARKER_FILE}`

/** Tests that no other program has opened the data since {@link allowRollback}. A rollback would delete its records. */
export const mayRollBack = (broker: BrokerServices): boolean =>
  broker.disk.stat(rollbackMarker(broker)) !== undefined

/** Lets the next start roll back a change. Call this before the directory records that change. @throws DiskError */
export function allowRollback({ broker, disk }: ContentDirectory): void {
  if (!mayRollBack(broker)) disk.replaceFileSync(rollbackMarker(broker), Buffer.alloc(0))
}
