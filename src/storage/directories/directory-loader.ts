import { DiskError } from '../../env/disk/disk.ts'
import { yieldToEventLoop } from '../../env/time/scheduler.ts'
import { logDirectoryName } from '../file-names.ts'
import type { LogConfig } from '../log/log-config.ts'
import type { LogContext } from '../log/log-context.ts'
import { type LogOrigin, openPartitionLog } from '../log/open-partition-log.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { DataDirectory } from './data-directory.ts'
import type { FoundLog } from './found-logs.ts'

/** Interval in ms between progress messages. */
const PROGRESS_INTERVAL_MS = 5000

export interface LoadOptions {
  readonly context: LogContext
  readonly configOf: (topic: string) => LogConfig
  /** Returns the monotonic time in ms, for progress messages. */
  readonly nowMs: () => number
  readonly isCancelled: () => boolean
  /** @param isFuture whether the log is a future replica that is moving to this directory */
  readonly onLoaded: (directory: DataDirectory, log: PartitionLog, isFuture: boolean) => void
}

/** Offsets by log directory name. A future replica is listed under its final name. */
type Offsets = ReadonlyMap<string, number>

/**
 * Opens the logs found in a directory, yielding between them. After an unclean shutdown, recovers each from its
 * recovery point.
 *
 * @throws DiskError
 */
export async function loadDirectory(
  directory: DataDirectory,
  found: readonly FoundLog[],
  options: LoadOptions,
): Promise<void> {
  const { context, isCancelled, nowMs } = options
  const { logger } = context
  const { path, hadCleanShutdown } = directory
  const { files } = directory.checkpoints
  const recoveryPoints = readOffsets(files.recoveryPoint, context)
  const logStarts = readOffsets(files.logStartOffset, context)
  const highWatermarks = readOffsets(files.highWatermark, context)
  const cleanedOffsets = readOffsets(files.cleanedTo, context)
  const startedMs = nowMs()
  let loggedMs = startedMs
  let done = 0
  const flushes: Promise<void>[] = []
  const endOffsets = new Map<string, number>()
  for (const { path: logPath, topic, partition, isFuture } of found) {
    if (isCancelled()) break
    const key = logDirectoryName(topic, partition)
    const origin: LogOrigin = {
      directory,
      topic,
      partition,
      config: options.configOf(topic),
      logStartOffset: logStarts.get(key) ?? 0,
      recoveryPoint: recoveryPoints.get(key) ?? 0,
      hadCleanShutdown,
    }
    const log = await openPartitionLog(context, origin, logPath)
    log.updateHighWatermark(highWatermarks.get(key) ?? 0)
    const cleanedTo = cleanedOffsets.get(key)
    if (cleanedTo !== undefined && cleanedTo <= log.logEndOffset) log.cleanedTo = cleanedTo
    options.onLoaded(directory, log, isFuture)
    // A failed flush takes the directory offline.
    if (log.files.isRecovered) flushes.push(new Promise((resolve) => log.flush(() => resolve())))
    endOffsets.set(key, log.logEndOffset)
    done++
    if (nowMs() - loggedMs >= PROGRESS_INTERVAL_MS) {
      loggedMs = nowMs()
      logger.info({ directory: path, done, of: found.length, hadCleanShutdown }, 'Loading logs')
    }
    await yieldToEventLoop(context.disk)
  }
  await Promise.all(flushes)
  if (done < found.length || directory.offline) return
  directory.isLoaded = true
  // Otherwise the next startup would apply the stale offsets to records written from now on.
  const all = [recoveryPoints, logStarts, highWatermarks, cleanedOffsets]
  const isStale = all.some((offsets) => isAhead(offsets, endOffsets))
  // Without an entry, the next startup could not detect the deletion of a log that was copied here.
  const hasUnlistedLog = [...endOffsets.keys()].some((key) => !highWatermarks.has(key))
  if (isStale || hasUnlistedLog || directory.checkpoints.listsRemovedLogs) {
    await directory.checkpoints.write()
  }
  if (done === 0) return
  logger.info(
    { directory: path, logs: done, hadCleanShutdown, tookMs: nowMs() - startedMs },
    'Loaded logs',
  )
}

/** Returns whether a checkpoint has an offset past the end of its log, or for a log that no longer exists. */
function isAhead(offsets: Offsets, endOffsets: Offsets): boolean {
  for (const [key, offset] of offsets) if (offset > (endOffsets.get(key) ?? 0)) return true
  return false
}

/** Reads a checkpoint. Ignoring a malformed one is safe: it only causes extra recovery work. */
function readOffsets(file: { path: string; read(): Offsets }, { logger }: LogContext): Offsets {
  try {
    return file.read()
  } catch (error) {
    if (error instanceof DiskError) throw error
    logger.warn(
      { file: file.path, reason: (error as Error).message },
      'Ignoring malformed checkpoint file',
    )
    return new Map()
  }
}
