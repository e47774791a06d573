import type { Disk } from '../../env/disk/disk.ts'
import { yieldToEventLoop } from '../../env/time/scheduler.ts'
import { METADATA_TOPIC } from '../../protocol/metadata-topic.ts'
import type { TopicPartition } from '../../protocol/topic-partition.ts'
import {
  isDeletedDirectoryName,
  META_PROPERTIES_FILE,
  PARTITION_METADATA_FILE,
  parseFutureDirectoryName,
  parseLogDirectoryName,
  STRAY_DIRECTORY_SUFFIX,
} from '../file-names.ts'
import type { LogContext } from '../log/log-context.ts'
import { decodePartitionMetadata } from '../log/log-files.ts'
import { describeStrayRemedies } from '../log/stray-directory.ts'
import type { DataDirectory } from './data-directory.ts'
import { linkedLogFiles } from './log-removal.ts'

/** Number of logs to identify between two yields to the event loop. */
const LOGS_PER_TURN = 64

/** A log on disk that has not been opened. */
export interface FoundLog extends TopicPartition {
  readonly directory: DataDirectory
  readonly path: string
  /** Undefined if `partition.metadata` is missing or malformed. */
  readonly topicId: string | undefined
  /** Whether the log is a future replica that is moving to this directory. */
  readonly isFuture: boolean
}

/**
 * Lists the partition logs in a directory, and removes the directories of deleted logs.
 *
 * @throws DiskError, or Error with a message for the user
 */
export async function findLogs(
  directory: DataDirectory,
  { disk, logger }: LogContext,
): Promise<FoundLog[]> {
  const found: FoundLog[] = []
  for (const name of subdirectories(directory, disk)) {
    const path = `${directory.path}/${name}`
    const id = partitionOf(name)
    if (id !== undefined) {
      const metadata = disk.readFile(`${path}/${PARTITION_METADATA_FILE}`)
      // Another node's directory, such as `broker-0`, has the name of a partition.
      if (metadata === undefined && disk.stat(`${path}/${META_PROPERTIES_FILE}`)) continue
      const topicId = metadata && decodePartitionMetadata(metadata)
      const isFuture = parseFutureDirectoryName(name) !== undefined
      found.push({ ...id, directory, path, topicId, isFuture })
      if (found.length % LOGS_PER_TURN === 0) await yieldToEventLoop(disk)
    } else if (isDeletedDirectoryName(name)) {
      for (const each of [...linkedLogFiles(disk, path), path]) disk.remove(each)
      await yieldToEventLoop(disk)
    } else if (name.endsWith(STRAY_DIRECTORY_SUFFIX)) {
      logger.warn({ directory: path }, `Found a stray log. ${describeStrayRemedies(path)}`)
    } else if (name !== 'lost+found') {
      logger.warn({ directory: path }, 'Ignoring a directory that is not a partition log')
    }
  }
  return found
}

/** Parses the directory name of a current or future log. */
const partitionOf = (name: string): TopicPartition | undefined =>
  parseFutureDirectoryName(name) ?? parseLogDirectoryName(name)

/** Yields the names of the subdirectories and linked logs, except for the metadata log. */
function* subdirectories(directory: DataDirectory, disk: Disk): Generator<string> {
  for (const { name, isDirectory } of disk.list(directory.path) ?? []) {
    if (partitionOf(name)?.topic === METADATA_TOPIC) continue
    if (isDirectory || isLinkedLog(directory, name, disk)) yield name
  }
}

/**
 * Returns whether an entry is a symbolic link to the directory of a log, for example on another disk.
 *
 * @throws Error if the target is missing, unless the log is deleted
 */
function isLinkedLog(directory: DataDirectory, name: string, disk: Disk): boolean {
  const isPartition = partitionOf(name) !== undefined
  if (!isPartition && !isDeletedDirectoryName(name)) return false
  const path = `${directory.path}/${name}`
  const target = disk.stat(path)
  if (isPartition && target === undefined) {
    throw new Error(
      `${path} is a link to a missing directory. Mount or restore its target, or delete the link to accept the loss of its records.`,
    )
  }
  return target?.isDirectory ?? false
}
