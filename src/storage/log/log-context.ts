import type { Disk } from '../../env/disk/disk.ts'
import type { Logger } from '../../env/logger.ts'
import type { Random } from '../../env/random.ts'
import type { Executor } from '../../env/threads/executor.ts'
import type { Clock } from '../../env/time/clock.ts'
import type { TopicPartition } from '../../protocol/topic-partition.ts'
import type { BufferPool } from '../../util/buffer-pool.ts'
import type { MemoryQuota } from '../directories/memory-quota.ts'
import type { ProducerStateConfig } from '../producer/producer-state.ts'
import type { IndexCache } from '../segment/segment-indexes.ts'
import type { TruncationListener } from './log.ts'
import type { LogConfig } from './log-config.ts'

export interface LogLocation extends TopicPartition {
  /** The entry of `log.dirs` that contains the log. */
  readonly logDirectory: string
}

/** The dependencies that all logs of a node share. */
export interface LogContext {
  readonly disk: Disk
  /** Like `Disk.atTurnEnd`, but all logs write before any response is sent, which saves CPU time. */
  readonly atTurnEnd: (write: () => void) => void
  /** The logical clock, for retention, segment age and producer expiration. */
  readonly clock: Clock
  readonly random: Random
  readonly executor: Executor
  readonly logger: Logger
  readonly buffers: BufferPool
  /** Undefined unless the disk is a memory store. */
  readonly memoryQuota?: MemoryQuota | undefined
  readonly indexes: IndexCache
  readonly producerStateConfig: () => ProducerStateConfig
  /** Updates the checkpoints of the log's directory. A failure takes the log offline. */
  readonly checkpoint: (log: LogLocation) => Promise<void>
  /** Returns whether the checkpoints list the partition. For a new log, they describe a deleted one. */
  readonly isCheckpointed: (log: LogLocation) => boolean
  readonly beforeTruncation?: TruncationListener | undefined
  /** Reports a disk failure in an entry of `log.dirs`. */
  readonly onFailure: (logDirectory: string, error: Error) => void
}

export interface PartitionLogOptions {
  readonly context: LogContext
  /** The entry of `log.dirs` that contains the log. */
  readonly logDirectory: string
  /** The log's own directory. */
  readonly directory: string
  readonly topic: string
  readonly partition: number
  readonly topicId: string | undefined
  readonly config: LogConfig
}
