import type { Logger } from '../../env/logger.ts'
import type { Clocks } from '../../env/time/clock.ts'
import { failureFields } from '../../network/failure-fields.ts'
import { asKafkaError } from '../../network/unexpected-error.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import {
  buildBatch,
  type CompressionType,
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
} from '../../protocol/records/index.ts'
import { CommitQueue } from '../../storage/log/commit-queue.ts'
import type { TransactionContext } from '../../storage/log/log.ts'
import { invariant } from '../../util/invariant.ts'
import { Queue } from '../../util/queue.ts'
import { isLeadershipLoss } from '../response-error.ts'
import type { CoordinatorLog } from './coordinator-log.ts'
import { LogReplay, type ReplayLimits } from './log-replay.ts'
import { type CoordinatorRecordTypes, encodeCoordinatorRecords } from './record.ts'
import {
  EMPTY_OUTCOME,
  type Operation,
  type Outcome,
  type StateMachine,
  type StateMachineContext,
} from './state-machine.ts'
import { PartitionTimers } from './timers.ts'
import { markerOf, type TransactionalProducer, type TransactionEnd } from './transaction.ts'

export interface PartitionCoordinatorOptions<S extends StateMachine> {
  readonly log: CoordinatorLog
  readonly clocks: Clocks
  readonly logger: Logger
  readonly recordTypes: CoordinatorRecordTypes
  /** The compression of appended batches. */
  readonly compression: CompressionType
  /** The base sequence of appended batches. Defaults to 0, as in Kafka's `CoordinatorRuntime`. */
  readonly baseSequence?: number
  /** Maximum number of bytes per read while loading. */
  readonly loadBytes: number
  readonly replayLimits: ReplayLimits
  /** Maximum time that an operation waits for its records to be committed. */
  readonly commitTimeoutMs: number
  readonly create: (context: StateMachineContext) => S
}

const FIRST_SEQUENCE = 0

/**
 * Maximum number of responses per partition that wait for the high watermark. Further requests fail
 * immediately with the retriable COORDINATOR_NOT_AVAILABLE, as on a commit timeout.
 */
export const MAX_WAITING_FOR_COMMIT = 20_000

/** Maximum number of uncommitted records per partition. Further writes fail in the same way. */
export const MAX_UNCOMMITTED_RECORDS = 200_000

/** Maximum time in ms that {@link PartitionCoordinator.pendingCommits} waits for a replica. */
const PENDING_COMMITS_MS = 1000

type State = 'loading' | 'active' | 'failed' | 'closed'

/** The outcome of an operation, with the callbacks that deliver its response. */
interface PendingResponse<R> {
  readonly outcome: Outcome<R>
  readonly resolve: (response: R | Promise<R>) => void
  readonly reject: (error: KafkaError) => void
}

/** An update of the state that reads see, which applies when `offset` is committed. */
interface UncommittedUpdate {
  readonly offset: number
  readonly update: () => void
}

/** A batch to append, and its effect on the state. */
interface Append {
  /** @throws KafkaError RECORD_LIST_TOO_LARGE */
  readonly batch: () => Buffer
  readonly context: TransactionContext
  readonly replay: (endOffset: number) => void
}

/**
 * Drives one partition's state machine (Kafka's `CoordinatorRuntime.CoordinatorContext`). Loads it
 * from the log, runs operations, appends and replays their records, and responds after the commit.
 */
export class PartitionCoordinator<S extends StateMachine> {
  readonly machine: S
  /** Resolves when loading has completed, failed or been cancelled. */
  readonly loaded: Promise<void>
  #state: State = 'loading'
  /** All records before this offset have been replayed. */
  #appliedOffset: number
  /** The log end offset when loading completed. */
  #loadedOffset = 0
  readonly #timers: PartitionTimers
  readonly #commits: CommitQueue
  readonly #reads: CommitQueue
  readonly #watchers: CommitQueue
  /** The high watermark at which a wait for the pending commits last timed out. */
  #stalledOffset = -1
  readonly #uncommitted = new Queue<UncommittedUpdate>()
  /** Operations triggered by the running operation, which run after it. */
  readonly #next = new Queue<() => void>()
  #isRunning = false
  readonly #replay: LogReplay
  readonly #unwatch: () => void
  private readonly options: PartitionCoordinatorOptions<S>

  constructor(options: PartitionCoordinatorOptions<S>) {
    this.options = options
    const { log, clocks, logger } = options
    this.#appliedOffset = log.logStartOffset
    const timeout = { clock: clocks.pacing, ms: options.commitTimeoutMs }
    this.#commits = new CommitQueue(MAX_WAITING_FOR_COMMIT, timeout)
    this.#reads = new CommitQueue(MAX_WAITING_FOR_COMMIT, timeout)
    this.#watchers = new CommitQueue(Infinity, { ...timeout, ms: PENDING_COMMITS_MS })
    const schedule: StateMachineContext['schedule'] = (key, name, operation) =>
      this.#schedule(key, name, operation)
    this.#timers = new PartitionTimers(schedule)
    this.machine = options.create({
      get leaderEpoch() {
        return log.leaderEpoch
      },
      timers: this.#timers,
      schedule,
      whenCommitted: (update) => this.#whenCommitted(update),
    })
    this.#replay = new LogReplay({
      log,
      machine: this.machine,
      recordTypes: options.recordTypes,
      readBytes: options.loadBytes,
      limits: options.replayLimits,
      logger,
    })
    this.#unwatch = log.watchHighWatermark((highWatermark) => this.#advance(highWatermark))
    this.loaded = this.#load()
  }

  get isActive(): boolean {
    return this.#state === 'active'
  }

  get isLoading(): boolean {
    return this.#state === 'loading'
  }

  /**
   * Runs an operation immediately, or after the running operation that triggered it.
   *
   * @param producer the producer whose transaction the records belong to, if any
   * @returns rejects with a KafkaError: the operation's error, an append or commit error,
   *   COORDINATOR_LOAD_IN_PROGRESS or NOT_COORDINATOR
   */
  run<R>(operation: Operation<R>, producer?: TransactionalProducer): Promise<R> {
    return this.#run(operation, producer, false)
  }

  /**
   * @param isInternal exempts the operation from the queue limits: the state bounds the number of
   *   internal operations, and no client would retry them
   */
  #run<R>(
    operation: Operation<R>,
    producer: TransactionalProducer | undefined,
    isInternal: boolean,
  ): Promise<R> {
    const rejection = this.#rejection(!isInternal && this.#isFull)
    if (rejection !== undefined) return Promise.reject(rejection)
    return new Promise((resolve, reject) => {
      this.#next.push(() => this.#execute(operation, resolve, reject, producer))
      if (!this.#isRunning) this.#drain()
    })
  }

  #drain(): void {
    this.#isRunning = true
    while (this.#next.size > 0) this.#next.shift()!()
    this.#isRunning = false
  }

  /**
   * Runs a query of the committed state (Kafka's `scheduleReadOperation`).
   *
   * @returns rejects like {@link run}
   */
  read<R>(query: () => R | Promise<R>): Promise<R> {
    const rejection = this.#rejection(this.#reads.isFull)
    if (rejection !== undefined) return Promise.reject(rejection)
    const { log } = this.options
    // A former leader may have acknowledged the loaded records, so a read must include them. Without
    // replicas it includes all records, as in Kafka, where the append itself commits them.
    const offset = log.isReplicated ? this.#loadedOffset : this.#appliedOffset
    return new Promise((resolve, reject) => {
      const respond = (error: KafkaError | null): void => {
        try {
          if (error === null) resolve(query())
          else reject(error)
        } catch (failure) {
          reject(this.#asKafkaError(failure))
        }
      }
      if (log.highWatermark >= offset) respond(null)
      else this.#reads.add(offset, respond)
    })
  }

  /** Waits briefly until the appended records are committed. Returns undefined if they are, or if replication is stalled. */
  pendingCommits(): Promise<void> | undefined {
    const { highWatermark } = this.options.log
    const isPending = this.isActive && highWatermark < this.#appliedOffset
    if (!isPending || highWatermark === this.#stalledOffset) return undefined
    return new Promise((resolve) => {
      this.#watchers.add(this.#appliedOffset, (error) => {
        if (error !== null) this.#stalledOffset = this.options.log.highWatermark
        resolve()
      })
    })
  }

  /**
   * Appends a transaction marker, and commits or discards the transaction's pending state.
   *
   * @returns resolves on commit; rejects like {@link run}
   */
  completeTransaction(end: TransactionEnd): Promise<void> {
    const rejection = this.#rejection(this.#isFull)
    if (rejection !== undefined) return Promise.reject(rejection)
    const { producerId, committed, transactionVersion } = end
    return new Promise((resolve, reject) => {
      this.#append(
        { outcome: EMPTY_OUTCOME, resolve, reject },
        {
          batch: () => markerOf(end, this.options.clocks.logical.now()),
          context: { transactionVersion },
          replay: () => this.machine.replayEndTransaction?.(producerId, committed),
        },
      )
    })
  }

  /** Unloads the partition. Pending requests fail with NOT_COORDINATOR. */
  close(): void {
    this.#unload('closed')
  }

  get #isFull(): boolean {
    return this.#commits.isFull || this.#uncommitted.size >= MAX_UNCOMMITTED_RECORDS
  }

  #rejection(isOverloaded: boolean): KafkaError | undefined {
    if (this.#state === 'active') {
      return isOverloaded ? new KafkaError(ErrorCode.COORDINATOR_NOT_AVAILABLE) : undefined
    }
    return new KafkaError(
      this.#state === 'loading'
        ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
        : ErrorCode.NOT_COORDINATOR,
    )
  }

  #load(): Promise<void> {
    const { log, logger } = this.options
    return this.#replay
      .run((endOffset) => {
        this.#appliedOffset = endOffset
        this.#loadedOffset = endOffset
        this.#state = 'active'
        this.machine.onLoaded()
        logger.debug({ log: log.name, endOffset }, 'coordinator loaded')
      })
      .catch((error: unknown) => {
        // A read in flight fails if the replica is deleted or closed after the resignation.
        if (this.#state === 'closed') return
        logger.error({ log: log.name, err: error }, 'failed to load the coordinator log')
        this.#unload('failed')
      })
  }

  #schedule(key: string, name: string, operation: Operation<void>): Promise<void> {
    return this.#run(operation, undefined, true).catch((error: unknown) => {
      if (isLeadershipLoss(error)) return
      const { log, logger } = this.options
      logger.warn(
        { log: log.name, key, ...failureFields(error) },
        `coordinator operation "${name}" failed`,
      )
    })
  }

  #execute<R>(
    operation: Operation<R>,
    resolve: PendingResponse<R>['resolve'],
    reject: PendingResponse<R>['reject'],
    producer?: TransactionalProducer,
  ): void {
    let outcome: Outcome<R>
    try {
      if (!this.isActive) throw new KafkaError(ErrorCode.NOT_COORDINATOR)
      outcome = operation()
    } catch (error) {
      reject(this.#asKafkaError(error))
      return
    }
    const pending = { outcome, resolve, reject }
    // Any outcome can depend on the loaded records.
    const isImmediate = outcome.isImmediate && this.options.log.highWatermark >= this.#loadedOffset
    if (outcome.records.length === 0) {
      if (isImmediate) this.#respond(pending, null)
      else this.#respondAt(this.#appliedOffset, pending)
      return
    }
    if (isImmediate) resolve(outcome.response)
    const parts = outcome.isSplittable ? this.#split(outcome.records) : [outcome.records]
    for (const records of parts) {
      const part = { records, response: undefined }
      const append: Append = {
        batch: () => this.#batchOf(part, producer),
        context: { guard: producer?.guard },
        replay: (endOffset) => this.#replayAll(part, endOffset, producer),
      }
      if (!this.#append(pending, append, records === parts.at(-1))) return
    }
  }

  /** Halves the records until each part fits in a batch. */
  #split(records: Outcome<unknown>['records']): Outcome<unknown>['records'][] {
    try {
      if (records.length > 1) this.#batchOf({ records, response: undefined }, undefined)
      return [records]
    } catch {
      const half = records.length >> 1
      return [...this.#split(records.slice(0, half)), ...this.#split(records.slice(half))]
    }
  }

  /**
   * Replays records as soon as they are appended. If the write fails, all state is discarded.
   *
   * @returns whether the operation can append another batch
   */
  #append<R>(
    pending: PendingResponse<R>,
    { batch, context, replay }: Append,
    isLast = true,
  ): boolean {
    let endOffset: number
    try {
      endOffset = this.options.log.append(batch(), this.#onAppended, context)
    } catch (error) {
      this.#respond(pending, this.#asKafkaError(error))
      return false
    }
    try {
      invariant(endOffset > this.#appliedOffset, 'a coordinator appends after its replayed state')
      this.#appliedOffset = endOffset
      replay(endOffset)
    } catch (error) {
      this.#respond(pending, this.#asKafkaError(error))
      this.#unload('failed')
      return false
    }
    if (!this.isActive) this.#respond(pending, new KafkaError(ErrorCode.NOT_COORDINATOR))
    else if (isLast) this.#respondAt(endOffset, pending)
    return this.isActive
  }

  /** After a write error the log's contents are unknown, so the next leader must replay it. */
  readonly #onAppended = (error: KafkaError | null): void => {
    if (error !== null) this.#unload('failed')
  }

  #batchOf({ records }: Outcome<unknown>, producer: TransactionalProducer | undefined): Buffer {
    const { log, clocks, recordTypes, compression, baseSequence } = this.options
    const batch = buildBatch({
      records: encodeCoordinatorRecords(recordTypes, records),
      timestamp: clocks.logical.now(),
      compression,
      baseSequence: baseSequence ?? FIRST_SEQUENCE,
      producerId: producer?.producerId ?? NO_PRODUCER_ID,
      producerEpoch: producer?.producerEpoch ?? NO_PRODUCER_EPOCH,
      transactional: producer !== undefined,
    })
    if (batch.length <= log.maxBatchBytes) return batch
    throw new KafkaError(
      ErrorCode.RECORD_LIST_TOO_LARGE,
      `A batch of ${records.length} records and ${batch.length} bytes exceeds the maximum batch size of ${log.name}`,
    )
  }

  #replayAll(
    { records }: Outcome<unknown>,
    endOffset: number,
    producer: TransactionalProducer | undefined,
  ): void {
    const producerId = producer?.producerId ?? NO_PRODUCER_ID
    let offset = endOffset - records.length
    for (const record of records) this.machine.replay(record, { offset: offset++, producerId })
  }

  #whenCommitted(update: () => void): void {
    // Reads wait for the loaded records, so these need no queue.
    if (this.isLoading) update()
    else this.#uncommitted.push({ offset: this.#appliedOffset, update })
    this.#applyCommitted()
  }

  #applyCommitted(): void {
    const { highWatermark } = this.options.log
    const uncommitted = this.#uncommitted
    while (uncommitted.size > 0 && uncommitted.first!.offset <= highWatermark) {
      uncommitted.shift()!.update()
    }
  }

  #advance(highWatermark: number): void {
    this.#applyCommitted()
    this.#reads.advance(highWatermark)
    this.#watchers.advance(highWatermark)
    this.#commits.advance(highWatermark)
  }

  /** Responds once all records before `offset` are committed. */
  #respondAt<R>(offset: number, pending: PendingResponse<R>): void {
    if (this.options.log.highWatermark >= offset) this.#respond(pending, null)
    else this.#commits.add(offset, (error) => this.#respond(pending, error))
  }

  #respond<R>({ outcome, resolve, reject }: PendingResponse<R>, error: KafkaError | null): void {
    try {
      outcome.completed?.(error)
    } catch (failure) {
      this.options.logger.error({ err: failure }, 'coordinator completion callback failed')
    }
    if (error === null) resolve(outcome.response)
    else reject(error)
  }

  #unload(state: 'failed' | 'closed'): void {
    if (this.#state === 'closed' || this.#state === 'failed') return
    this.#state = state
    const error = new KafkaError(ErrorCode.NOT_COORDINATOR)
    this.#replay.cancel()
    this.#unwatch()
    this.#timers.cancelAll()
    this.#commits.fail(error)
    this.#reads.fail(error)
    this.#watchers.fail(error)
    this.machine.onUnloaded(error)
    this.#timers.cancelAll()
  }

  #asKafkaError(error: unknown): KafkaError {
    return asKafkaError(error, this.options.logger, 'unexpected coordinator error')
  }
}
