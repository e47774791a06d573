import type { Executor } from '../env/threads/executor.ts'
import type { PartitionImage } from '../metadata/topic.ts'
import { ErrorCode, KafkaError } from '../protocol/errors.ts'
import { maxTimestamp, setMaxTimestamp } from '../protocol/records/batch.ts'
import { explained, invalidField, otherReason, RejectionError } from '../protocol/rejection.ts'
import {
  type AppendCallback,
  AppendOrigin,
  type Log,
  type LogAppendInfo,
  type LogCallback,
  type LogSlice,
  type TransactionContext,
} from '../storage/log/log.ts'
import type {
  TransactionalBatch,
  VerificationGuard,
} from '../storage/producer/transaction-verification.ts'
import { type PreparedBatch, prepareBatch } from '../storage/validation/batch-preparation.ts'
import { completed } from '../util/completed.ts'
import { isPromise } from '../util/is-promise.ts'
import { ChangeWatchers } from './change-watchers.ts'
import type { TopicSettings } from './config/topic-settings.ts'
import { compareDuplicate } from './duplicate-comparison.ts'
import { Leadership, type LeadershipOptions } from './replication/leadership.ts'

/** Partitions of one request that are processed before yielding. Each may have to open its log. */
export const PARTITIONS_PER_SLICE = 128

/** `currentLeaderEpoch` sent by a client that does not know the epoch. */
export const NO_LEADER_EPOCH = -1

/** DeleteRecords offset that means the high watermark. */
const UP_TO_HIGH_WATERMARK = -1

export interface PartitionOptions extends LeadershipOptions {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  readonly image: PartitionImage
  readonly settings: TopicSettings
  readonly log: Log
  /** Validates and compresses large batches off the event loop. */
  readonly executor: Executor
  /** Returns whether the broker is finishing its replication before a shutdown. */
  readonly isDraining: () => boolean
  /** Called when the log end offset, high watermark or low watermark advances. */
  readonly onProgress: (partition: Partition) => void
}

/**
 * A partition with a replica on this broker (Kafka's `Partition`): its leader, log and high
 * watermark.
 */
export class Partition {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  /** Display name, such as `topic-0`. */
  readonly name: string
  log: Log
  readonly bytes = new LogBytes()
  readonly changes = new ChangeWatchers()
  /** Blocks produce and follower appends while a future log replaces the current one. */
  readonly pause = new Pause()
  #image: PartitionImage
  #settings: TopicSettings
  /** Defined while this broker is the leader. */
  #leadership: Leadership | undefined
  #leaderCallback: (() => void) | undefined
  /** Number of follower truncations in progress. */
  #truncations = 0
  readonly #options: PartitionOptions
  readonly #listeners = new Set<(highWatermark: number) => void>()

  constructor(options: PartitionOptions) {
    this.topic = options.topic
    this.topicId = options.topicId
    this.partition = options.partition
    this.name = `${options.topic}-${options.partition}`
    this.log = options.log
    this.#options = options
    this.#image = options.image
    this.#settings = options.settings
    this.log.config = options.settings.log
    this.log.onChange = this.changes.notify
    this.#applyRole()
  }

  /** Switches to a copy of the log in another directory. */
  moveTo(log: Log): void {
    this.log = log
    log.config = this.#settings.log
    log.onChange = this.changes.notify
    this.changes.notify()
    if (this.isLeader) log.assignEpochStartOffset(this.leaderEpoch, log.nextOffset)
  }

  /** Reads at least one batch, up to the log end offset. Retries if the log moves to another directory. */
  readToEnd(offset: number, maxBytes: number): LogSlice | Promise<LogSlice> {
    const { log } = this
    const slice = log.read(offset, maxBytes, log.logEndOffset, true)
    if (!isPromise(slice)) return slice
    return slice.catch((error: unknown) => {
      if (this.log === log) throw error
      return this.readToEnd(offset, maxBytes)
    })
  }

  get settings(): TopicSettings {
    return this.#settings
  }

  set settings(settings: TopicSettings) {
    this.#settings = settings
    this.log.config = settings.log
  }

  /** The partition's state in the metadata log. */
  get image(): PartitionImage {
    return this.#image
  }

  get isLeader(): boolean {
    return this.#leadership !== undefined
  }

  /** Id of the leader according to the metadata log, or NO_LEADER. */
  get leader(): number {
    return this.#image.leader
  }

  /** Whether this broker is the leader and the only replica. */
  get isSoleReplica(): boolean {
    return this.isLeader && this.#image.replicas.length === 1
  }

  /** Whether this broker is still the leader, but rejects appends because it is shutting down. */
  get isResigning(): boolean {
    return this.#options.isDraining() && this.isLeader && !this.isSoleReplica
  }

  /** Whether the metadata log lists this node in the ISR. */
  get isInIsr(): boolean {
    return this.#image.isr.includes(this.#options.nodeId)
  }

  get leaderEpoch(): number {
    return this.#image.leaderEpoch
  }

  get highWatermark(): number {
    return this.log.highWatermark
  }

  /** Whether the high watermark is still below the start offset of the current leader epoch. */
  get isHighWatermarkLagging(): boolean {
    return (this.#leadership?.epochStartOffset ?? -1) > this.log.highWatermark
  }

  /** Applies the partition's latest metadata. */
  update(image: PartitionImage): void {
    if (image === this.#image) return
    // An AlterPartition response can arrive before the corresponding metadata record.
    if (image.partitionEpoch < (this.#leadership?.partitionEpoch ?? -1)) return
    this.#image = image
    this.#applyRole()
  }

  /**
   * Returns the log for an operation that requires the leader.
   *
   * @param currentLeaderEpoch the epoch that the client sent, or -1
   * @throws KafkaError FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH, NOT_LEADER_OR_FOLLOWER
   */
  leaderLog(currentLeaderEpoch = NO_LEADER_EPOCH): Log {
    this.replicaLog(currentLeaderEpoch)
    if (!this.isLeader) {
      throw new KafkaError(
        ErrorCode.NOT_LEADER_OR_FOLLOWER,
        `The leader of ${this.name} is broker ${this.#image.leader}`,
      )
    }
    return this.log
  }

  /**
   * Returns the log on any replica. Consumers may fetch committed records from a follower
   * (KIP-392).
   *
   * @param currentLeaderEpoch as in {@link leaderLog}
   * @throws KafkaError FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH
   */
  replicaLog(currentLeaderEpoch: number): Log {
    const epoch = this.#image.leaderEpoch
    if (currentLeaderEpoch !== NO_LEADER_EPOCH && currentLeaderEpoch !== epoch) {
      const { FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH } = ErrorCode
      throw new RejectionError(
        currentLeaderEpoch < epoch ? FENCED_LEADER_EPOCH : UNKNOWN_LEADER_EPOCH,
        otherReason(`expected leader epoch ${epoch}, but received ${currentLeaderEpoch}`),
        `${this.name} has leader epoch ${epoch}`,
      )
    }
    return this.log
  }

  /**
   * The leader's replication state.
   *
   * @throws KafkaError as {@link leaderLog}
   */
  get leadership(): Leadership {
    this.leaderLog()
    return this.#leadership!
  }

  /**
   * Calls back when this broker, once elected, acts as leader and can read its whole log. That is
   * immediate unless a truncation or follower append is in progress. A later callback replaces this
   * one, and the election of another broker cancels it.
   */
  whenLeading(callback: () => void): void {
    this.#leaderCallback = callback
    this.#notifyIfLeading()
  }

  /** Removes lagging followers from the ISR if this broker is the leader. */
  shrinkIsr(stallMs = 0): void {
    this.#leadership?.shrinkIsr(stallMs)
  }

  /**
   * Validates a produced batch for {@link append}, on a worker thread if that is expensive.
   *
   * @param records already checked by `validateRequest`; must not change until they are appended
   * @param size the result of `validateRequest`
   * @param acks as in {@link append}
   * @param behindMs extends the limit on future timestamps; see `Clock.behindMs`
   * @throws KafkaError (or rejects with it) if the batch is invalid or the partition cannot accept
   * it
   */
  prepare(
    records: Buffer,
    size: number,
    acks: number,
    nowMs: number,
    behindMs = 0,
  ): PreparedBatch | Promise<PreparedBatch> {
    const { leadership, pause } = this
    if (pause.end) return pause.end.then(() => this.prepare(records, size, acks, nowMs, behindMs))
    if (acks === -1) leadership.requireInSync()
    const { validation, compressionLevel, schemaChecks } = this.#settings
    const messageTimestampAfterMaxMs = validation.messageTimestampAfterMaxMs + behindMs
    const config = behindMs === 0 ? validation : { ...validation, messageTimestampAfterMaxMs }
    const rules = { topicPartition: this.name, config, nowMs }
    const hasSchemas = schemaChecks.length > 0
    return prepareBatch(this.#options.executor, records, size, rules, compressionLevel, hasSchemas)
  }

  /**
   * Appends a producer's batch. Offsets are assigned before this returns.
   *
   * @param acks -1 requires `min.insync.replicas` in-sync replicas
   * @param guard the result of {@link beginVerification} for a transactional batch
   * @throws KafkaError if the batch is rejected, in which case `done` is not called
   */
  append(
    { records, logAppendTimeMs }: PreparedBatch,
    acks: number,
    done: ProduceCallback,
    guard?: VerificationGuard,
  ): void {
    const log = this.#logForAppend(acks)
    const epoch = this.#image.leaderEpoch
    const appended: AppendCallback = (error, info) => {
      this.#onAppended(error, info, records.length)
      done(error, {
        baseOffset: info.firstOffset,
        endOffset: info.lastOffset + 1,
        logAppendTimeMs: info.duplicate ? info.maxTimestamp : logAppendTimeMs,
        isDuplicate: info.duplicate,
      })
    }
    log.append(records, epoch, AppendOrigin.CLIENT, appended, { guard })
  }

  /** See {@link compareDuplicate}. Rejects if the original's offset cannot be read. */
  async compareDuplicate(duplicate: Buffer, baseOffset: number): Promise<string | undefined> {
    const stored = await this.readToEnd(baseOffset, 1)
    return compareDuplicate(this.#options.executor, stored, duplicate)
  }

  /**
   * See {@link Log.beginVerification}.
   *
   * @throws KafkaError INVALID_PRODUCER_EPOCH; as {@link leaderLog}
   */
  beginVerification(batch: TransactionalBatch): VerificationGuard | undefined {
    return this.leaderLog().beginVerification(batch)
  }

  /**
   * Appends one batch of a coordinator, which needs no validation.
   *
   * @param acks as in {@link append}
   * @param done called when it is written, which can be before it is committed
   * @throws KafkaError as {@link append}
   */
  appendAsCoordinator(
    batch: Buffer,
    acks: number,
    done: AppendCallback,
    context?: TransactionContext,
  ): LogAppendInfo {
    const log = this.#logForAppend(acks)
    // The coordinator's timestamp is already the time of the append.
    const { messageTimestampType } = this.#settings.validation
    setMaxTimestamp(batch, 0, messageTimestampType, maxTimestamp(batch, 0))
    const appended: AppendCallback = (error, info) => {
      this.#onAppended(error, info, batch.length)
      done(error, info)
    }
    const epoch = this.#image.leaderEpoch
    return log.append(batch, epoch, AppendOrigin.COORDINATOR, appended, context)
  }

  /**
   * Appends batches that already have offsets, as a follower does. Used to restore records.
   *
   * @param done called when they are written
   * @throws KafkaError as {@link Log.appendAsFollower} and {@link leaderLog}
   */
  appendWithOffsets(batches: Buffer, done: AppendCallback): LogAppendInfo {
    return this.leaderLog().appendAsFollower(batches, (error, info) => {
      this.#onAppended(error, info, batches.length)
      done(error, info)
    })
  }

  /**
   * Advances the log start offset to `offset` (-1 for the high watermark). A lower offset has no
   * effect.
   *
   * @returns the resolved offset; all replicas have applied it when the low watermark reaches it
   * @throws KafkaError POLICY_VIOLATION for a compact-only topic; OFFSET_OUT_OF_RANGE; as
   * {@link leaderLog}
   */
  deleteRecords(offset: number): number {
    const log = this.leaderLog()
    if (log.config.compact && !log.config.delete) {
      throw explained(
        ErrorCode.POLICY_VIOLATION,
        "the topic's cleanup.policy does not include delete",
      )
    }
    const before = offset === UP_TO_HIGH_WATERMARK ? log.highWatermark : offset
    if (before < 0)
      throw invalidField(ErrorCode.OFFSET_OUT_OF_RANGE, 'offset', '-1 or more', offset)
    log.advanceLogStartOffset(before)
    return before
  }

  /**
   * Truncates a follower's log. If this broker is elected meanwhile, it becomes leader only
   * afterwards.
   *
   * @throws KafkaError any error from the log
   */
  async truncateLog(truncate: (log: Log, done: LogCallback) => void): Promise<void> {
    this.#truncations++
    try {
      await completed((done) => truncate(this.log, done))
    } finally {
      this.#truncations--
      this.#applyRole()
    }
  }

  /**
   * Appends batches fetched from the leader.
   *
   * @throws KafkaError any error from the log
   */
  async appendFetched(batches: Buffer): Promise<void> {
    if (this.pause.end) await this.pause.end
    return new Promise((resolve, reject) => {
      this.log.appendAsFollower(batches, (error, info) => {
        if (error === null) this.#options.counts.bytesIn += batches.length
        // This broker may have become the leader in the meantime.
        this.#onAppended(error, info, batches.length)
        if (error === null) resolve()
        else reject(error)
      })
    })
  }

  /** Applies the leader's high watermark and log start offset. */
  followLeader(highWatermark: number, logStartOffset: number): void {
    const { log } = this
    const hasMoved = log.updateHighWatermark(highWatermark)
    this.bytes.commit(log.highWatermark)
    if (hasMoved) this.notifyProgress()
    log.advanceLogStartOffset(Math.min(logStartOffset, log.highWatermark))
  }

  /**
   * Calls `listener` with each new high watermark.
   *
   * @returns a function that removes the listener
   */
  watchHighWatermark(listener: (highWatermark: number) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /**
   * Advances the high watermark if possible and notifies waiters.
   *
   * @returns whether it advanced
   */
  commit(): boolean {
    const { log } = this
    const isBehind = log.highWatermark < log.logEndOffset
    const committed = isBehind ? this.#leadership?.committedOffset : undefined
    const canAdvance = committed !== undefined && committed > log.highWatermark
    const hasMoved = canAdvance && log.updateHighWatermark(committed)
    this.bytes.commit(log.highWatermark)
    if (!hasMoved) return false
    this.notifyProgress()
    for (const listener of this.#listeners) listener(log.highWatermark)
    return true
  }

  /** Rechecks the delayed requests that wait for this partition. */
  notifyProgress(): void {
    this.changes.notify()
    this.#options.onProgress(this)
  }

  #logForAppend(acks: number): Log {
    const log = this.leaderLog()
    if (this.isResigning) {
      throw new KafkaError(
        ErrorCode.NOT_LEADER_OR_FOLLOWER,
        `The leader of ${this.name} is shutting down`,
      )
    }
    if (acks === -1) this.leadership.requireInSync()
    return log
  }

  #onAppended(error: KafkaError | null, info: LogAppendInfo, bytes: number): void {
    if (error !== null || info.duplicate) return
    this.bytes.append(info.lastOffset + 1, bytes)
    // Appends complete in groups, and the first advances the log end offset for the whole group.
    if (!this.commit()) this.notifyProgress()
    if (this.#leaderCallback !== undefined) this.#notifyIfLeading()
  }

  #applyRole(): void {
    this.changes.notify()
    const isElected = this.leader === this.#options.nodeId
    if (!isElected) this.#leaderCallback = undefined
    if (!isElected || this.#truncations > 0) {
      this.#leadership = undefined
      // Stop tracking uncommitted bytes: they are the next leader's concern.
      this.bytes.commit(Number.POSITIVE_INFINITY)
      return
    }
    const { log } = this
    this.#leadership ??= new Leadership(this, this.#options)
    this.#leadership.update(this.#image)
    log.assignEpochStartOffset(this.#image.leaderEpoch, log.nextOffset)
    this.commit()
    this.#notifyIfLeading()
  }

  #notifyIfLeading(): void {
    if (!this.isLeader || this.log.logEndOffset < this.log.nextOffset) return
    const callback = this.#leaderCallback
    this.#leaderCallback = undefined
    callback?.()
  }
}

/** Blocks appends for a short time. */
class Pause {
  #end: Promise<void> | undefined

  /** Resolves when the pause ends. Undefined while not paused. */
  get end(): Promise<void> | undefined {
    return this.#end
  }

  /** @returns a function that ends the pause */
  begin(): () => void {
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#end = promise
    return () => {
      this.#end = undefined
      resolve()
    }
  }
}

/** The result of appending a produced batch. */
export interface ProducedBatch {
  /** Offset of the first record. For a duplicate, that of the original append. */
  readonly baseOffset: number
  /** Offset after the last record. The batch is committed when the high watermark reaches it. */
  readonly endOffset: number
  /**
   * The LogAppendTime timestamp, or -1 for CreateTime. For a duplicate it is always the maximum
   * timestamp, as in Kafka.
   */
  readonly logAppendTimeMs: number
  readonly isDuplicate: boolean
}

/** Called once, when the batch is written to the leader's log or the append fails. */
export type ProduceCallback = (error: KafkaError | null, batch: ProducedBatch) => void

/** Maximum number of uncommitted appends tracked separately. Later ones are merged into one. */
const MAX_UNCOMMITTED = 1000

/**
 * Counts the bytes appended and committed since the log was opened, so that a delayed fetch can
 * check `minBytes` without searching the log.
 */
export class LogBytes {
  #appended = 0
  #committed = 0
  /** The end offset of each uncommitted append, and the total bytes appended up to it. */
  readonly #uncommitted: { endOffset: number; appended: number }[] = []

  get appended(): number {
    return this.#appended
  }

  get committed(): number {
    return this.#committed
  }

  append(endOffset: number, bytes: number): void {
    this.#appended += bytes
    if (this.#uncommitted.length === MAX_UNCOMMITTED) this.#uncommitted.pop()
    this.#uncommitted.push({ endOffset, appended: this.#appended })
  }

  /** Counts all appends up to the high watermark as committed. */
  commit(highWatermark: number): void {
    while (this.#uncommitted.length > 0 && this.#uncommitted[0]!.endOffset <= highWatermark) {
      this.#committed = this.#uncommitted.shift()!.appended
    }
  }
}

/**
 * How much of a log a fetch can see (Kafka's `FetchIsolation`). Followers read up to the log end
 * offset, consumers up to the high watermark, and `read_committed` consumers up to the last stable
 * offset.
 */
export type FetchIsolation = 'logEnd' | 'highWatermark' | 'lastStable'

export interface LogView {
  /** The first offset that is not visible. */
  readonly endOffset: number
  /** Bytes appended before `endOffset` since the log was opened, or undefined if not tracked. */
  readonly bytes: number | undefined
}

/** Returns the currently visible part of the log. */
export function viewOf({ log, bytes }: Partition, isolation: FetchIsolation): LogView {
  if (isolation === 'logEnd') return { endOffset: log.logEndOffset, bytes: bytes.appended }
  const endOffset = isolation === 'lastStable' ? log.lastStableOffset : log.highWatermark
  return { endOffset, bytes: endOffset === log.highWatermark ? bytes.committed : undefined }
}
