import type { KafkaError } from '../../protocol/errors.ts'
import type { RecordRegion } from '../../protocol/records/record-region.ts'
import { isPromise } from '../../util/is-promise.ts'
import type { AbortedTxn } from '../index/transaction-index.ts'
import type { TransactionalBatch, VerificationGuard } from '../producer/transaction-verification.ts'
import type { LogConfig } from './log-config.ts'

/** An entry of `log.dirs`, or the metadata log directory. */
export interface LogDirectory {
  /** Absolute path. */
  readonly path: string
  /** The 22-character ID from `meta.properties`. */
  readonly directoryId: string
  /** Whether a disk failure has taken the directory and all its logs offline. */
  readonly offline: boolean
  /** True if its file system ignores the case of names, the default on macOS and Windows. */
  readonly isCaseInsensitive: boolean
}

export interface NewLogOptions {
  readonly topicId: string
  readonly config: LogConfig
  /** The directory for a new log. If omitted or unknown, the one with the fewest logs. */
  readonly directoryId?: string
}

/** Called once, possibly synchronously. */
export type LogCallback = (error: KafkaError | null) => void

/**
 * Called before {@link Log.truncateTo} removes the records from `offset` on. They stay readable until a
 * returned promise resolves. It must not reject.
 */
export type TruncationListener = (log: Log, offset: number) => Promise<void> | undefined

/** The source of an append, which determines its validation (Kafka's `AppendOrigin`). */
export const AppendOrigin = {
  /** A producer. Sequence numbers and producer epochs are validated. */
  CLIENT: 'client',
  /** A coordinator on this broker, for its records and for transaction markers. */
  COORDINATOR: 'coordinator',
  /** The leader of the metadata quorum. */
  RAFT_LEADER: 'raftLeader',
} as const
export type AppendOrigin = (typeof AppendOrigin)[keyof typeof AppendOrigin]

/** Information about a transaction that is not in its batches (KIP-890). */
export interface TransactionContext {
  /**
   * The result of {@link Log.beginVerification}, after the coordinator has confirmed that the transaction
   * includes the partition.
   */
  readonly guard?: VerificationGuard | undefined
  /** The version of the transaction that a marker ends, or 0 if unknown. */
  readonly transactionVersion?: number
}

/** The result of an append. Each append gets its own object. */
export interface LogAppendInfo {
  /** Offset of the first record. For a duplicate, the offsets and timestamp are those of the original. */
  readonly firstOffset: number
  /** Offset of the last record. */
  readonly lastOffset: number
  /** The largest timestamp in the batches, or -1. */
  readonly maxTimestamp: number
  /** Whether an idempotent producer had already sent this batch, so that nothing was written (KIP-98). */
  readonly duplicate: boolean
}

/**
 * Called when the append is written and readable, or has failed with KAFKA_STORAGE_ERROR or, if the log was
 * deleted, UNKNOWN_TOPIC_OR_PARTITION. `append` throws all other errors.
 */
export type AppendCallback = (error: KafkaError | null, info: LogAppendInfo) => void

/** Record batches read from a log. */
export interface LogSlice {
  /**
   * The batches from the one that contains or follows the requested offset. As in Kafka, `maxBytes` may end
   * the slice inside a batch. Valid until `release` is called.
   */
  readonly records: Buffer
  /** Whether even the first batch is incomplete. Never true with `minOneBatch`. */
  readonly firstEntryIncomplete: boolean
  /** Returns the buffer to its pool. Call it once, after the bytes have been sent or copied. */
  release(): void
}

/** A slice for a `read_committed` consumer (KIP-98). */
export interface CommittedSlice extends LogSlice {
  /** Every aborted transaction with records in the slice, and possibly some that start after it. */
  readonly abortedTransactions: AbortedTxn[]
}

/** A read that may return a region. `Log.read` describes the limits. */
export interface RegionRequest {
  readonly offset: number
  readonly maxBytes: number
  readonly upToOffset: number
  /** Whether the read stops at the last stable offset. */
  readonly isCommitted: boolean
  /** The size of the records before these in the same response. */
  readonly precedingBytes: number
}

/** Like a {@link LogSlice}, but the batches are still in their file. */
export interface RegionSlice extends Omit<LogSlice, 'records'> {
  readonly records: RecordRegion
  /** As in {@link CommittedSlice}. Empty unless the read was for a `read_committed` consumer. */
  readonly abortedTransactions: AbortedTxn[]
}

/** The end of a leader epoch (KIP-320). Both fields are -1 if it is unknown. */
export interface EpochEndOffset {
  readonly leaderEpoch: number
  readonly endOffset: number
}

/** The result of a timestamp lookup. */
export interface TimestampAndOffset {
  readonly timestamp: number
  readonly offset: number
  /** -1 when unknown. */
  readonly leaderEpoch: number
}

/** A segment's start offset and modification time. */
export interface SegmentStart {
  readonly offset: number
  readonly modifiedMs: number
}

/** A producer's state as returned by DescribeProducers. */
export interface ProducerSummary {
  readonly producerId: number
  readonly producerEpoch: number
  /** The last sequence number, or -1. */
  readonly lastSequence: number
  readonly lastTimestamp: number
  readonly coordinatorEpoch: number
  /** First offset of the open transaction, or -1. */
  readonly currentTxnStartOffset: number
}

/**
 * One partition's log (Kafka's `UnifiedLog`). The first append creates its directory and files.
 *
 * Appends from one event-loop iteration are written together, and one write is in flight at a time.
 * `logEndOffset` advances and callbacks run only when a write has completed, in submission order. A failed
 * write fails all pending appends and takes the log offline: further calls fail with KAFKA_STORAGE_ERROR
 * until it is reopened.
 */
export interface Log {
  readonly topic: string
  readonly partition: number
  /** Undefined until it is read from `partition.metadata` or assigned. */
  readonly topicId: string | undefined
  /** Absolute path of the log's directory, which may not exist yet. */
  readonly directory: string
  config: LogConfig
  readonly offline: boolean
  /** Called when the log start offset advances or the log goes offline, which its owner may not have caused. */
  onChange: (() => void) | undefined

  readonly logStartOffset: number
  /** The offset after the last written record. */
  readonly logEndOffset: number
  /** The base offset of the next append. Unlike `logEndOffset`, it includes appends in flight. */
  readonly nextOffset: number
  /** All records before this offset are committed. See {@link updateHighWatermark}. */
  readonly highWatermark: number
  /** First offset of the oldest open transaction, but at most the high watermark (KIP-98). */
  readonly lastStableOffset: number
  /** All records before this offset are durable. */
  readonly recoveryPoint: number
  /** The latest leader epoch, if any. */
  readonly latestEpoch: number | undefined
  /** Whether the log is writable and has no operation in flight. */
  readonly isQuiet: boolean
  /** Total size of the segments in bytes. */
  readonly size: number
  readonly segmentCount: number
  /** In bytes, including writes in flight. */
  readonly activeSegmentSize: number

  /**
   * Appends validated v2 batches as the leader. Sets the base offset and partition leader epoch in place; the
   * CRC covers neither. The buffer must not be modified or reused until `done` is called.
   *
   * @returns the same result that `done` receives
   * @throws KafkaError RECORD_LIST_TOO_LARGE, CORRUPT_MESSAGE, INVALID_PRODUCER_EPOCH, INVALID_TXN_STATE,
   *   TRANSACTION_COORDINATOR_FENCED, KAFKA_STORAGE_ERROR; for CLIENT also OUT_OF_ORDER_SEQUENCE_NUMBER and
   *   MESSAGE_TOO_LARGE
   */
  append(
    batches: Buffer,
    leaderEpoch: number,
    origin: AppendOrigin,
    done: AppendCallback,
    context?: TransactionContext,
  ): LogAppendInfo
  /**
   * Appends batches fetched from the leader, keeping their offsets and epochs. A partial batch at the end is
   * ignored. No size limit applies: the leader has accepted the batches, possibly before `segment.bytes` was
   * lowered.
   *
   * @throws KafkaError as `append`; OFFSET_OUT_OF_RANGE if the first offset is before `nextOffset`
   */
  appendAsFollower(batches: Buffer, done: AppendCallback): LogAppendInfo

  /**
   * Reads from the batch that contains `offset`, or the next one after a gap. A read that overlaps retention,
   * compaction or truncation is retried on the changed log. It never returns records that were appended after
   * the call.
   *
   * @param maxBytes maximum size, except for a larger first batch with `minOneBatch`
   * @param upToOffset exclusive upper bound: the log end offset, high watermark or last stable offset
   * @returns the slice if the bytes are probably cached, otherwise a promise
   * @throws KafkaError (or rejects with) OFFSET_OUT_OF_RANGE, KAFKA_STORAGE_ERROR, CORRUPT_MESSAGE
   */
  read(
    offset: number,
    maxBytes: number,
    upToOffset: number,
    minOneBatch: boolean,
  ): LogSlice | Promise<LogSlice>

  /**
   * Like {@link read}, but stops at the last stable offset. The records and their aborted transactions
   * come from the same state of the log.
   */
  readCommitted(
    offset: number,
    maxBytes: number,
    upToOffset: number,
    minOneBatch: boolean,
  ): CommittedSlice | Promise<CommittedSlice>

  /**
   * Returns the batches of {@link read} or {@link readCommitted} without reading them.
   *
   * @returns undefined if the caller must use those methods, which also report an invalid offset
   * @throws KafkaError KAFKA_STORAGE_ERROR
   */
  readRegion(request: RegionRequest): RegionSlice | undefined

  /**
   * Returns the size of the batches from the one that contains `offset` up to, but excluding, the one that
   * contains `upToOffset`. Returns Infinity if they are in different segments.
   *
   * @throws KafkaError KAFKA_STORAGE_ERROR
   */
  bytesBetween(offset: number, upToOffset: number): number
  /** Like {@link bytesBetween}, but includes the batch that contains `lastOffset`. */
  bytesThrough(offset: number, lastOffset: number): number
  /** Returns an entry for each segment, in order. A log has no segments before its first append. */
  segmentStarts(): SegmentStart[]

  /** Sets the high watermark, clamped to the log's range, and returns whether it changed. */
  updateHighWatermark(offset: number): boolean
  /** Syncs all completed writes and advances the recovery point. */
  flush(done: LogCallback): void
  /**
   * Returns the offset at which the last batch can be read: its base offset, or the log start offset if that is
   * higher. Returns the log end offset if there is no batch or the log is offline.
   */
  lastBatchOffset(): number
  /** Starts a new segment, unless the active one is empty. */
  roll(): void
  /**
   * Waits for writes in flight, then removes the records and leader epochs from `offset` on. An offset before
   * the first segment empties the log and restarts it there.
   */
  truncateTo(offset: number, done: LogCallback): void
  /**
   * Copies the batches from `offset` on to a durable stray log. A later truncation waits for the copy. If the
   * copy fails, the log goes offline, and `onCopied` is not called.
   *
   * @throws Error if the disk has no space for the copy, which leaves the log online; KafkaError if it is offline
   */
  copyToStrayLog(offset: number, onCopied: (path: string, bytes: number) => void): void
  /** Empties the log and restarts it at `offset`, for a follower that is too far behind or a raft snapshot. */
  truncateFullyAndStartAt(offset: number, done: LogCallback): void
  /**
   * Advances the log start offset, for DeleteRecords and raft snapshots. The next {@link deleteOldSegments}
   * deletes the segments before it.
   *
   * @returns whether the offset changed
   * @throws KafkaError OFFSET_OUT_OF_RANGE if `offset` is after the high watermark
   */
  advanceLogStartOffset(offset: number): boolean
  /**
   * Applies retention by time, size and log start offset.
   *
   * @returns the number of deleted segments
   * @throws KafkaError KAFKA_STORAGE_ERROR
   */
  deleteOldSegments(): number

  /**
   * Finds the first record whose timestamp is at least `timestamp` (ListOffsets).
   *
   * @throws KafkaError KAFKA_STORAGE_ERROR, CORRUPT_MESSAGE, INVALID_RECORD; ExecutorFullError
   */
  offsetForTimestamp(timestamp: number): Promise<TimestampAndOffset | undefined>
  /**
   * Finds the first record with the log's largest timestamp (ListOffsets -3, KIP-734). Fails like {@link
   * offsetForTimestamp}.
   */
  offsetForMaxTimestamp(): Promise<TimestampAndOffset | undefined>
  /** Returns the end offset of `leaderEpoch`, or of the latest earlier epoch (OffsetForLeaderEpoch). */
  endOffsetForEpoch(leaderEpoch: number): EpochEndOffset
  /** Returns the leader epoch of `offset`, if it is known. */
  epochForOffset(offset: number): number | undefined
  /** Records the start of an epoch when this broker becomes the leader. */
  assignEpochStartOffset(leaderEpoch: number, startOffset: number): void

  /**
   * Starts verifying that the batch's transaction includes this partition (Kafka's
   * `UnifiedLog.maybeStartTransactionVerification`).
   *
   * @returns the guard to pass to the append, or undefined if the transaction is already open in this log
   * @throws KafkaError INVALID_PRODUCER_EPOCH
   */
  beginVerification(batch: TransactionalBatch): VerificationGuard | undefined
  /** Returns the producers whose state has not expired. */
  activeProducers(): ProducerSummary[]
  /** Removes producers that have not written for `producer.id.expiration.ms`. */
  removeExpiredProducers(): void

  /** Waits for writes in flight, flushes, writes the indexes and a producer snapshot, and closes the files. */
  close(done: LogCallback): void
}

/**
 * Runs a read at `offset` as one step of a scan. Returns undefined, instead of failing, if the log
 * start offset has passed `offset` before or during the read.
 */
export function readIfRetained<Slice extends LogSlice>(
  log: Pick<Log, 'logStartOffset'>,
  offset: number,
  read: () => Slice | Promise<Slice>,
): Slice | undefined | Promise<Slice | undefined> {
  if (offset < log.logStartOffset) return undefined
  const slice = read()
  if (!isPromise(slice)) return slice
  return slice.catch((error: unknown) => {
    if (offset < log.logStartOffset) return undefined
    throw error
  })
}
