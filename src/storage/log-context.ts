import type { Clock } from '../env/clock.js'
import type { Disk } from '../env/disk.js'
import type { Executor } from '../env/executor.js'
import type { Logger } from '../env/logger.js'
import type { Random } from '../env/random.js'
import type { BufferPool } from './buffer-pool.js'
import type { IndexCache } from './index-cache.js'
import type { Log } from './log.js'
import type { LogConfig } from './log-config.js'
import type { ProducerStateConfig } from './producer-state.js'

/** What the logs of a node share. */
export interface LogContext {
  readonly disk: Disk
  /** As the disk's, but all logs write before anybody hears of it: that takes less processor time. */
  readonly atTurnEnd: (write: () => void) => void
  /** The logical one: retention, segment age, producer expiry. */
  readonly clock: Clock
  readonly random: Random
  readonly executor: Executor
  readonly logger: Logger
  readonly buffers: BufferPool
  readonly indexes: IndexCache
  readonly producerStateConfig: () => ProducerStateConfig
  /** Brings the checkpoints that have the log's offsets up to date. Rejects with a DiskError. */
  readonly checkpoint: (log: Log) => Promise<void>
  /** The disk has failed under a log of this directory (one of `log.dirs`). */
  readonly onFailure: (logDirectory: string, error: Error) => void
}

/** What a partition's log is made with. */
export interface PartitionLogOptions {
  readonly context: LogContext
  /** The one of `log.dirs` that it is in. */
  readonly logDirectory: string
  /** Its own directory. */
  readonly directory: string
  readonly topic: string
  readonly partition: number
  readonly topicId: string | undefined
  readonly config: LogConfig
}
