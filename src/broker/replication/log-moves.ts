import type { Logger } from '../../env/logger.ts'
import type { Clock } from '../../env/time/clock.ts'
import { DirectoryId } from '../../metadata/partition-record.ts'
import type { FutureLogs } from '../../storage/directories/future-logs.ts'
import type { LogManager } from '../../storage/directories/log-manager.ts'
import type { Log, LogDirectory } from '../../storage/log/log.ts'
import type { DirectoryAssignment } from '../cluster/directory-assignments.ts'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts'
import type { Partition } from '../partition.ts'
import { LogMove, type MoveLimits } from './log-move.ts'
import { moveQuota } from './replication-quota.ts'

export function moveLimits(clock: Clock, config: DynamicBrokerConfig): MoveLimits {
  return {
    quota: moveQuota(clock, config),
    maxRunning: config.current.get('num.replica.alter.log.dirs.threads'),
    copyBytes: config.current.get('replica.fetch.max.bytes'),
  }
}

const NO_LIMITS: MoveLimits = { maxRunning: null, copyBytes: 1024 * 1024 }

export interface LogMovesOptions {
  /** The pacing clock. */
  readonly clock: Clock
  readonly logger: Logger
  readonly logs: LogManager
  readonly limits: MoveLimits | undefined
  /** Reports a directory assignment to the controller. */
  readonly onPlaced: ((placed: DirectoryAssignment) => void) | undefined
  /** Returns the id of the directory assigned in the metadata log. */
  readonly expectedDirectory: (partition: Partition) => string | undefined
}

/**
 * Manages the moves of local replicas between log directories (Kafka's
 * `ReplicaAlterLogDirsManager`).
 */
export class LogMoves {
  /** Running and queued moves, in request order. */
  readonly #moves = new Map<Partition, LogMove>()
  readonly #running = new Set<LogMove>()
  readonly #options: LogMovesOptions
  readonly #limits: MoveLimits
  readonly #futures: FutureLogs
  #isClosed = false

  constructor(options: LogMovesOptions) {
    this.#options = options
    this.#limits = options.limits ?? NO_LIMITS
    this.#futures = options.logs.futures
  }

  /**
   * Starts moving a partition. If it is already in that directory, cancels any move in progress.
   *
   * @throws KafkaError KAFKA_STORAGE_ERROR while any directory is offline
   */
  begin(partition: Partition, directory: LogDirectory): void {
    const { topic, topicId, partition: number, log, settings } = partition
    const { logs } = this.#options
    const future = this.#futures.log(topic, number)
    if (future !== undefined && logs.directoryOf(future) === directory) {
      if (!this.#moves.has(partition)) this.#add(partition, future)
      return
    }
    this.cancelMove(partition)
    if (logs.directoryOf(log) === directory) return
    const id = { topic, partition: number }
    this.#add(partition, this.#futures.create(id, directory, { topicId, config: settings.log }))
  }

  /** Resumes a move that a restart interrupted. */
  resume(partition: Partition): void {
    const future = this.#futures.log(partition.topic, partition.partition)
    if (future !== undefined && !this.#moves.has(partition)) this.#add(partition, future)
  }

  /** Handles a change in the partition's metadata. */
  update(partition: Partition): void {
    const move = this.#moves.get(partition)
    move?.wake()
    if (partition.log.offline) return
    // A delayed request or a reassignment may have overwritten the reported directory.
    const future = move?.hasCaughtUp && this.#futures.log(partition.topic, partition.partition)
    const log = future || partition.log
    if (!this.#isExpected(partition, log)) this.#reportDirectory(partition, log)
  }

  /** Cancels the partition's move and keeps the current directory. */
  cancelMove(partition: Partition): void {
    const hadCaughtUp = this.#moves.get(partition)?.hasCaughtUp
    this.remove(partition)
    if (hadCaughtUp) this.#reportDirectory(partition)
  }

  /** Drops the move of a partition that has left this broker. */
  remove(partition: Partition): void {
    this.#moves.get(partition)?.cancel()
    this.#moves.delete(partition)
    this.#futures.delete(partition.topic, partition.partition)
  }

  close(): void {
    this.#isClosed = true
    for (const move of this.#moves.values()) move.cancel()
  }

  #add(partition: Partition, future: Log): void {
    const move = new LogMove(partition, future, {
      clock: this.#options.clock,
      limits: this.#limits,
      onCaughtUp: () => this.#reportDirectory(partition, future),
      isExpected: () => this.#isExpected(partition, future),
      promote: () => this.#futures.promote(partition.topic, partition.partition),
    })
    this.#moves.set(partition, move)
    this.#runNext()
  }

  #runNext(): void {
    const maxRunning = this.#limits.maxRunning ?? this.#options.logs.directories.length
    for (const [partition, move] of this.#moves) {
      if (this.#isClosed || this.#running.size >= maxRunning) return
      if (!this.#running.has(move)) void this.#run(partition, move)
    }
  }

  async #run(partition: Partition, move: LogMove): Promise<void> {
    const { logger } = this.#options
    const { name } = partition
    this.#running.add(move)
    try {
      const isDone = await move.run()
      if (isDone) {
        // A request from before a restart may have reported a different directory in the meantime.
        this.#reportDirectory(partition)
        logger.info(
          { partition: name, directory: partition.log.directory },
          'Moved replica to another log directory',
        )
      }
    } catch (error) {
      // If the source disk failed, keep the copy: it may be the only one after a restart.
      if (!this.#isClosed && this.#moves.get(partition) === move) {
        logger.warn(
          { partition: name, reason: String(error) },
          'Failed to move replica to another log directory',
        )
        if (!partition.log.offline) this.cancelMove(partition)
        else if (move.hasCaughtUp) this.#reportLost(partition)
      }
    }
    this.#running.delete(move)
    if (this.#moves.get(partition) === move) this.#moves.delete(partition)
    this.#runNext()
  }

  /** Reports that a replica is offline, although the directory in the metadata is online. */
  #reportLost({ topicId, partition }: Partition): void {
    this.#options.onPlaced?.({ topicId, partition, directoryId: DirectoryId.LOST })
  }

  #isExpected(partition: Partition, log: Log): boolean {
    const { logs, expectedDirectory, onPlaced } = this.#options
    if (onPlaced === undefined) return true
    return expectedDirectory(partition) === logs.directoryOf(log).directoryId
  }

  #reportDirectory({ topicId, partition, log: current }: Partition, log = current): void {
    const { directoryId } = this.#options.logs.directoryOf(log)
    this.#options.onPlaced?.({ topicId, partition, directoryId })
  }
}
