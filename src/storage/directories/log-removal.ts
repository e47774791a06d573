import { type Disk, DiskError } from '../../env/disk/disk.ts'
import { backoffMs, SHARING_TIMEOUT_MS } from '../../env/disk/sharing-retry.ts'
import { type Clock, pause } from '../../env/time/clock.ts'
import { runInSlices, type Slices } from '../../env/time/scheduler.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import type { TopicPartition } from '../../protocol/topic-partition.ts'
import {
  deletedDirectoryName,
  LEADER_EPOCH_FILE,
  logDirectoryName,
  offsetOfFile,
  PARTITION_METADATA_FILE,
  uniqueId,
} from '../file-names.ts'
import type { LogContext } from '../log/log-context.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { DataDirectory } from './data-directory.ts'
import { DeferredDisk } from './deferred-disk.ts'

export interface LogRemovalOptions {
  readonly context: LogContext
  /** The pacing clock. */
  readonly clock: Clock
  readonly isClosed: () => boolean
  readonly takeOffline: (directory: DataDirectory, cause: Error) => void
  /** Called after a series of removals, so that the checkpoints drop the removed logs. */
  readonly onRemoved: () => void
  /** Schedules `task`. It is cancelled if the log manager closes first. */
  readonly after: (delayMs: number, task: () => void) => void
}

/** Number of logs to rename between two yields to the event loop. */
const LOGS_PER_TURN = 8
/**
 * Maximum number of directory deletions in flight. The rest are queued here, so that a shutdown can leave
 * them to the next startup.
 */
const MAX_DISCARDS = 4

interface Removal {
  readonly log: PartitionLog
  readonly directory: DataDirectory
  readonly code: ErrorCode
}

/** A deleted log whose directory cannot be renamed yet, because a file in it is open. */
interface BlockedRemoval {
  /** Resolves when the rename has succeeded or timed out. */
  readonly ended: Promise<void>
  /** The new log that waits for the rename, if any. */
  successor?: { readonly disk: DeferredDisk; readonly directory: DataDirectory } | undefined
}

/**
 * Identifies the logs that must not be on disk at the same time: those with the same path, and the future logs
 * of a partition.
 */
function conflictKey(directory: DataDirectory, id: TopicPartition, path: string): string {
  const name = logDirectoryName(id.topic, id.partition)
  if (path !== `${directory.path}/${name}`) return name
  return directory.isCaseInsensitive ? path.toLowerCase() : path
}

interface Discard {
  readonly path: string
  readonly directory: DataDirectory
}

/**
 * Deletes logs. Their directories are renamed in the background and deleted after `file.delete.delay.ms`.
 * After a crash before the rename, the node finds logs of a deleted topic.
 *
 * On Windows, a rename must wait until the operations in flight have completed and other processes have closed
 * the log's files. A new log with the same name accepts appends in the meantime, but does not write them.
 */
export class LogRemoval {
  /** Logs that are not renamed yet, by lowercase path, because the file system may ignore case. */
  readonly #waiting = new Map<string, Removal>()
  /** By {@link conflictKey}. */
  readonly #blocked = new Map<string, BlockedRemoval>()
  #running: Promise<void> | undefined
  readonly #toDiscard: Discard[] = []
  #discards = 0
  private readonly options: LogRemovalOptions

  constructor(options: LogRemovalOptions) {
    this.options = options
  }

  /** Resolves when all pending renames are done. */
  async ended(): Promise<void> {
    await this.#running
    for (const { ended } of this.#blocked.values()) await ended
  }

  /** @param code the error for operations in flight on the log */
  remove(
    log: PartitionLog,
    directory: DataDirectory,
    code: ErrorCode = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ): void {
    directory.remove(log)
    // On a case-sensitive file system, another log may be waiting under the same key.
    this.freePath(log.directory)
    this.#waiting.set(log.directory.toLowerCase(), { log, directory, code })
    this.#running ??= runInSlices(this.options.context.disk, this.#takeAll())
  }

  /** Removes a log durably, and synchronously unless it is in use. */
  removeDurably(log: PartitionLog, directory: DataDirectory): void {
    this.remove(log, directory)
    this.freePath(log.directory)
    this.#attempt(directory, () => this.options.context.disk.syncDirectory(directory.path))
  }

  /**
   * Removes a log synchronously and durably.
   *
   * @returns false, and leaves the log unchanged, if it is in use
   */
  removeUnlessInUse(log: PartitionLog, directory: DataDirectory, code: ErrorCode): boolean {
    if (this.isBlocked(directory, log, log.directory)) return false
    if (hasFiles(log, directory) && this.#rename(log, directory) !== undefined) return false
    log.abandon(code)
    this.remove(log, directory, code)
    this.#attempt(directory, () => this.options.context.disk.syncDirectory(directory.path))
    return true
  }

  /** Returns whether a log at this path must wait for the rename of a deleted one. */
  isBlocked(directory: DataDirectory, id: TopicPartition, path: string): boolean {
    return this.#blocked.has(conflictKey(directory, id, path))
  }

  /** Returns the disk for a new log at this path. Call {@link freePath} first. */
  diskFor(directory: DataDirectory, id: TopicPartition, path: string): Disk {
    const { context, takeOffline } = this.options
    const blocked = this.#blocked.get(conflictKey(directory, id, path))
    if (blocked === undefined) return context.disk
    const disk = new DeferredDisk(context.disk, (error) => takeOffline(directory, error))
    blocked.successor = { disk, directory }
    return disk
  }

  /** Frees a path for a new log, by renaming a deleted log that still occupies it. */
  freePath(path: string): void {
    const key = path.toLowerCase()
    const removal = this.#waiting.get(key)
    if (removal === undefined) return
    this.#waiting.delete(key)
    this.#take(removal)
  }

  /** Yields after the last rename too, so that further removals share one checkpoint write. */
  *#takeAll(): Slices<void> {
    while (this.#waiting.size > 0) {
      let count = 0
      for (const path of this.#waiting.keys()) {
        this.freePath(path)
        if (++count === LOGS_PER_TURN) break
      }
      yield
    }
    this.#running = undefined
    if (!this.options.isClosed()) this.options.onRemoved()
  }

  #take({ log, directory, code }: Removal): void {
    const needsRename = hasFiles(log, directory)
    log.abandon(code)
    const key = conflictKey(directory, log, log.directory)
    const blocked = this.#blocked.get(key)
    if (blocked !== undefined) {
      // This log is the successor, and has never reached the disk.
      blocked.successor?.disk.cancel()
      blocked.successor = undefined
    } else if (needsRename && this.#rename(log, directory) !== undefined) {
      this.#blocked.set(key, { ended: this.#renameLater(key, log, directory) })
    }
  }

  async #renameLater(key: string, log: PartitionLog, directory: DataDirectory): Promise<void> {
    const { clock, context, takeOffline } = this.options
    const startMs = clock.monotonicMs()
    while (true) {
      await pause(clock, backoffMs(clock.monotonicMs() - startMs))
      const inUse = directory.offline ? undefined : this.#rename(log, directory)
      if (inUse === undefined) break
      if (clock.monotonicMs() - startMs >= SHARING_TIMEOUT_MS) takeOffline(directory, inUse)
    }
    if (!directory.offline)
      this.#attempt(directory, () => context.disk.syncDirectory(directory.path))
    const { successor } = this.#blocked.get(key)!
    this.#blocked.delete(key)
    if (successor?.directory.offline) successor.disk.cancel()
    else successor?.disk.resume()
  }

  /**
   * Renames the log's directory and schedules its deletion. A disk failure takes the log directory offline.
   *
   * @returns the error if an open file prevents the rename
   */
  #rename(log: PartitionLog, directory: DataDirectory): DiskError | undefined {
    const { disk, random } = this.options.context
    const name = deletedDirectoryName(log.topic, log.partition, uniqueId(random))
    const path = `${directory.path}/${name}`
    try {
      directory.checkpoints.beforeRemoval(log)
      disk.rename(log.directory, path, { failIfInUse: true })
    } catch (error) {
      if (error instanceof DiskError && error.code === 'EBUSY') return error
      this.options.takeOffline(directory, error as Error)
      return undefined
    }
    const discard = (): void => this.#discard({ path, directory })
    const { fileDeleteDelayMs } = log.config
    if (fileDeleteDelayMs > 0 && !disk.isMemoryStore) this.options.after(fileDeleteDelayMs, discard)
    else discard()
    return undefined
  }

  #discard(next: Discard): void {
    this.#toDiscard.push(next)
    if (this.#discards < MAX_DISCARDS) this.#discardNext()
  }

  #discardNext(): void {
    const next = this.options.isClosed() ? undefined : this.#toDiscard.shift()
    if (next === undefined) return
    this.#discards++
    const discarded = (error: Error | null): void => {
      if (error !== null) this.options.takeOffline(next.directory, error)
      this.#discards--
      this.#discardNext()
    }
    const { disk } = this.options.context
    const paths = [next.path]
    this.#attempt(next.directory, () => paths.push(...linkedLogFiles(disk, next.path)))
    const discardLast = (error: Error | null): void => {
      if (error !== null || paths.length === 0) discarded(error)
      else disk.discard(paths.pop()!, discardLast)
    }
    discardLast(null)
  }

  #attempt(directory: DataDirectory, work: () => void): void {
    try {
      work()
    } catch (error) {
      this.options.takeOffline(directory, error as Error)
    }
  }
}

function hasFiles(log: PartitionLog, directory: DataDirectory): boolean {
  return log.hasDirectory && !log.offline && !directory.offline
}

/** Lists a log's own files if its directory is a symbolic link, because deletion does not follow links. */
export function linkedLogFiles(disk: Disk, path: string): string[] {
  const isOwn = (name: string): boolean =>
    offsetOfFile(name) !== undefined ||
    name === LEADER_EPOCH_FILE ||
    name === PARTITION_METADATA_FILE
  const entries = (disk.stat(path)?.isLink && disk.list(path)) || []
  return entries.filter(({ name }) => isOwn(name)).map(({ name }) => `${path}/${name}`)
}
