import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import type { TopicPartition } from '../../protocol/topic-partition.ts'
import { logDirectoryName } from '../file-names.ts'
import type { Log, LogDirectory, NewLogOptions } from '../log/log.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { DataDirectory } from './data-directory.ts'
import type { LogRemoval } from './log-removal.ts'

/** The log manager operations that {@link FutureLogs} needs. */
export interface FutureLogsOwner {
  readonly directories: readonly DataDirectory[]
  /** Returns the partition's current log. */
  readonly log: (topic: string, partition: number) => PartitionLog | undefined
  readonly make: (home: DataDirectory, id: TopicPartition, options: NewLogOptions) => PartitionLog
  /** Frees the log's final path. Throws KAFKA_STORAGE_ERROR if another topic uses it. */
  readonly preparePath: (log: PartitionLog) => void
  readonly removal: LogRemoval
  /** Installs a log as the partition's current log. */
  readonly put: (log: PartitionLog) => void
}

/**
 * Replicas that are moving to another log directory (KIP-113). Each is copied into a directory with the
 * suffix `-future`, and replaces the current log when it has caught up.
 */
export class FutureLogs {
  /** Future logs by partition name. */
  readonly #logs = new Map<string, PartitionLog>()
  private readonly owner: FutureLogsOwner

  constructor(owner: FutureLogsOwner) {
    this.owner = owner
  }

  all(): Iterable<Log> {
    return this.#logs.values()
  }

  log(topic: string, partition: number): Log | undefined {
    return this.#logs.get(logDirectoryName(topic, partition))
  }

  /** Registers a future log. */
  add(log: PartitionLog): void {
    this.#logs.set(logDirectoryName(log.topic, log.partition), log)
  }

  /**
   * Creates a future log.
   *
   * @throws KafkaError KAFKA_STORAGE_ERROR if any directory is offline, because it might contain another one
   */
  create(id: TopicPartition, directory: LogDirectory, options: NewLogOptions): Log {
    const { directories } = this.owner
    const failed = directories.find(({ offline }) => offline)
    if (failed !== undefined) {
      throw new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, `${failed.path} is offline`)
    }
    const home = directory as DataDirectory
    const log = this.owner.make(home, id, options)
    this.add(log)
    home.add(log)
    return log
  }

  delete(topic: string, partition: number): void {
    const log = this.#take(topic, partition)
    if (log !== undefined) this.owner.removal.removeDurably(log, this.#directoryOf(log))
  }

  /**
   * Replaces the partition's current log, if any, with its future log. Both must be idle, and the future log
   * must have caught up.
   *
   * @returns undefined if an open file prevents a rename, which the caller can retry
   */
  promote(topic: string, partition: number): Log | undefined {
    const { removal } = this.owner
    const name = logDirectoryName(topic, partition)
    const log = this.#logs.get(name)!
    const home = this.#directoryOf(log)
    const path = `${home.path}/${name}`
    this.owner.preparePath(log)
    if ([log.directory, path].some((each) => removal.isBlocked(home, log, each))) return undefined
    const current = this.owner.log(topic, partition)
    if (current !== undefined) {
      const code = ErrorCode.NOT_LEADER_OR_FOLLOWER
      log.availability.requireWritable()
      if (!removal.removeUnlessInUse(current, this.#directoryOf(current), code)) return undefined
      // After a crash from here on, only the future log is found, which shows that it is complete.
      log.succeed(current)
    }
    this.#logs.delete(name)
    log.moveTo(path)
    this.owner.put(log)
    return log
  }

  #directoryOf({ logDirectory }: PartitionLog): DataDirectory {
    return this.owner.directories.find(({ path }) => path === logDirectory)!
  }

  #take(topic: string, partition: number): PartitionLog | undefined {
    const name = logDirectoryName(topic, partition)
    const log = this.#logs.get(name)
    this.#logs.delete(name)
    return log
  }
}
