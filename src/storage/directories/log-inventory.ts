import type { Disk } from '../../env/disk/disk.ts'
import { logDirectoryName, parseFutureDirectoryName } from '../file-names.ts'
import type { DataDirectory } from './data-directory.ts'

/** The partition directories of a node before it opens its logs, by names such as `orders-0`. */
export interface LogInventory {
  readonly present: ReadonlySet<string>
  /** The logs that a checkpoint lists but no directory has, each with the ID of its log directory. */
  readonly deleted: ReadonlyMap<string, string>
}

/**
 * Lists the logs of the online directories, and changes no file.
 *
 * @param onFailure called for a directory that cannot be listed
 */
export function takeInventory(
  disk: Disk,
  directories: readonly DataDirectory[],
  onFailure: (directory: DataDirectory, cause: Error) => void,
): LogInventory {
  const present = new Set<string>()
  const deleted = new Map<string, string>()
  for (const directory of directories.filter(({ offline }) => !offline)) {
    try {
      for (const { name } of disk.list(directory.path) ?? []) present.add(name)
      for (const name of checkpointedLogs(directory)) deleted.set(name, directory.directoryId)
    } catch (error) {
      onFailure(directory, error as Error)
    }
  }
  for (const name of present) {
    // Between the two renames that complete a move, only the future log exists.
    const future = parseFutureDirectoryName(name)
    deleted.delete(future ? logDirectoryName(future.topic, future.partition) : name)
  }
  return { present, deleted }
}

function checkpointedLogs({ checkpoints }: DataDirectory): Iterable<string> {
  try {
    return checkpoints.listsRemovedLogs ? [] : checkpoints.files.highWatermark.read().keys()
  } catch {
    // Loading the directory reports an unreadable or malformed checkpoint.
    return []
  }
}
