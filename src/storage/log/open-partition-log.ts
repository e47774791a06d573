import { runInSlices } from '../../env/time/scheduler.ts'
import { partitionLeaderEpoch } from '../../protocol/records/batch.ts'
import type { DataDirectory } from '../directories/data-directory.ts'
import { PARTITION_METADATA_FILE } from '../file-names.ts'
import type { LogConfig } from './log-config.ts'
import type { LogContext } from './log-context.ts'
import { decodePartitionMetadata, emptyLog, type LoadedLog } from './log-files.ts'
import { type LogLoadOptions, loadLog } from './log-loader.ts'
import { PartitionLog } from './partition-log.ts'
import { hasBatches } from './stray-directory.ts'

/** The state of a log that is stored outside its directory. */
export interface LogOrigin {
  readonly directory: DataDirectory
  readonly topic: string
  readonly partition: number
  /** Used if `partition.metadata` is missing. */
  readonly topicId?: string
  readonly config: LogConfig
  readonly logStartOffset: number
  readonly recoveryPoint: number
  readonly hadCleanShutdown: boolean
}

/**
 * Opens a log from an existing directory.
 *
 * @throws DiskError
 */
export async function openPartitionLog(
  context: LogContext,
  origin: LogOrigin,
  path: string,
): Promise<PartitionLog> {
  const { topic, partition, config } = origin
  const metadata = context.disk.readFile(`${path}/${PARTITION_METADATA_FILE}`)
  const { recoveryPoint, hadCleanShutdown } = origin
  // If a crash interrupted the log's creation, the checkpoint belongs to a deleted topic of this name.
  const isUnfinished =
    metadata === undefined && !hadCleanShutdown && !hasBatches(context.disk, path)
  const logStartOffset = isUnfinished ? 0 : origin.logStartOffset
  const options = {
    context,
    directory: path,
    config,
    logStartOffset,
    recoveryPoint,
    hadCleanShutdown,
  }
  const topicId = metadata && decodePartitionMetadata(metadata)
  const isUnused =
    topicId !== undefined &&
    recoveryPoint === 0 &&
    logStartOffset === 0 &&
    context.disk.list(path)?.length === 1
  const loaded = isUnused ? emptyLog(context, path) : await loadOrRecover(options)
  const log = new PartitionLog(
    {
      context,
      logDirectory: origin.directory.path,
      directory: path,
      topic,
      partition,
      config,
      topicId,
    },
    loaded,
  )
  log.hasEmptyDirectory = isUnused
  if (topicId === undefined && origin.topicId !== undefined) log.assignTopicId(origin.topicId)
  return log
}

async function loadOrRecover(options: LogLoadOptions): Promise<LoadedLog> {
  const { context, hadCleanShutdown, recoveryPoint } = options
  const loaded = await runInSlices(context.disk, loadLog(options))
  if (!hadCleanShutdown || !wasReplaced(loaded, recoveryPoint)) return loaded
  for (const segment of loaded.segments.all) segment.takeOffline()
  const recovery = { ...options, recoveryPoint: loaded.logEndOffset, hadCleanShutdown: false }
  return runInSlices(context.disk, loadLog(recovery))
}

/**
 * Returns whether a log is not the one that the clean shutdown closed. In a copy from a running or killed broker,
 * the leader epochs and indexes do not cover the last segment.
 */
function wasReplaced(log: LoadedLog, recoveryPoint: number): boolean {
  const { logEndOffset, segments, epochs } = log
  if (logEndOffset !== recoveryPoint) return true
  const active = segments.active!
  // Without index entries, the loader has derived the epochs from the batches.
  if (active.offsetIndex.entryCount === 0) return false
  const header = active.readLastHeader()
  return header === undefined || partitionLeaderEpoch(header, 0) > (epochs.latestEpoch ?? -1)
}
