import type {
  SharePersisted,
  SharePersister,
  ShareStateRead,
} from '../../coordinator/share/persister.ts'
import { NO_START_OFFSET } from '../../coordinator/share/persister.ts'
import type { Clock, Timer } from '../../env/time/clock.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { otherReason, RejectionError } from '../../protocol/rejection.ts'
import type { AcquiredRecords, Acquisition } from './acquisition.ts'
import type { DeadLetters } from './dead-letter-records.ts'
import {
  type AcknowledgedBatch,
  type DeliveryTerms,
  InFlightRecords,
  type ShareProgress,
} from './in-flight-records.ts'
import { type OffsetRange, RecordState, type Run } from './run-list.ts'

/** A share group's settings. They are dynamic, so they are read on each use. */
export interface SharePartitionSettings extends DeliveryTerms {
  /** `share.partition.max.record.locks` */
  readonly maxRecordLocks: number
  /** `share.record.lock.duration.ms` */
  readonly recordLockMs: number
  /** `share.renew.acknowledge.enable` */
  readonly mayRenew: boolean
}

export interface SharePartitionOptions {
  readonly groupId: string
  readonly topicId: string
  readonly partition: number
  /** The leader epoch at load time. Writes keep it, so that any later leader fences them. */
  readonly leaderEpoch: number
  readonly persister: Pick<SharePersister, 'read' | 'write'>
  /** Drives lock expiry. */
  readonly clock: Clock
  readonly settings: SharePartitionSettings
  /** Returns the start offset for a group without state. May reject with KafkaError. */
  readonly resetOffset: () => Promise<number>
  /** Writes to the dead-letter topic. Resolves with false if that must be left to the next leader. */
  readonly writeDeadLetters: (ranges: readonly DeadLetters[]) => Promise<boolean>
  /** Called when more records may have become acquirable. */
  readonly onChange: () => void
  /** Called for complete records before they are removed. */
  readonly onComplete?: (run: Run) => void
}

/** The caller's part of an acquisition. The partition supplies the rest. */
export type AcquireRequest = Omit<Acquisition, 'lockedUntilMs' | 'maxDeliveryCount'> & {
  /** Batches of aborted transactions, which are never delivered. */
  readonly aborted?: readonly OffsetRange[]
}

/**
 * One share group's state in a partition (Kafka's `SharePartition`): acquired records, delivery
 * counts and completed records. It lives on the partition leader. State that must survive a restart
 * or leader change goes through the `SharePersister`.
 */
export class SharePartition {
  #records = new InFlightRecords(0)
  #stateEpoch = 0
  #loading: Promise<void> | undefined
  #isActive = false
  #isClosed = false
  #failure: KafkaError | undefined
  #lockTimer: Timer | undefined
  #locksUntilMs = Number.POSITIVE_INFINITY
  #expiredCount = 0
  /** The last write to the dead-letter topic. Writes run one at a time. */
  #archiving = Promise.resolve()
  private readonly options: SharePartitionOptions

  constructor(options: SharePartitionOptions) {
    this.options = options
  }

  get id(): Pick<SharePartitionOptions, 'groupId' | 'topicId' | 'partition'> {
    return this.options
  }

  /** Number of records whose locks have expired. */
  get expiredCount(): number {
    return this.#expiredCount
  }

  get leaderEpoch(): number {
    return this.options.leaderEpoch
  }

  /** Whether the state is loaded and the partition is not closed. */
  get isActive(): boolean {
    return this.#isActive
  }

  /** The error from loading the state, if any. */
  get failure(): KafkaError | undefined {
    return this.#failure
  }

  /** Offset of the first incomplete record. */
  get startOffset(): number {
    return this.#records.startOffset
  }

  /** Offset of the next acquirable record, or undefined if none can be acquired. */
  get fetchOffset(): number | undefined {
    if (!this.#isActive) return undefined
    const { maxRecordLocks } = this.options.settings
    return this.#records.canAcquire(maxRecordLocks) ? this.#records.fetchOffset : undefined
  }

  /** The first offset that has never been fetched. */
  get endOffset(): number {
    return this.#records.endOffset
  }

  get progress(): ShareProgress {
    return this.#records
  }

  /** Loads the state once, however often it is called. Rejects with KafkaError. */
  load(): Promise<void> {
    this.#loading ??= this.#load().catch((error: unknown) => {
      this.#failure =
        error instanceof KafkaError ? error : new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR)
      throw error
    })
    return this.#loading
  }

  /** Acquires records that were read at {@link fetchOffset}. */
  acquire(request: AcquireRequest): AcquiredRecords[] {
    if (!this.#isActive) return []
    const { maxDeliveryCount, maxRecordLocks, recordLockMs } = this.options.settings
    const lockedUntilMs = this.options.clock.monotonicMs() + recordLockMs
    const terms = { ...request, lockedUntilMs, maxDeliveryCount }
    let acquired = this.#records.acquire(terms, maxRecordLocks)
    for (const range of request.aborted ?? []) {
      this.#records.discard(range, RecordState.ACQUIRED)
      acquired = acquired.flatMap((records) => without(records, range))
    }
    this.#watchLocks()
    return acquired
  }

  /**
   * Applies a member's acknowledgements. Rejects with KafkaError: INVALID_REQUEST or
   * INVALID_RECORD_STATE, or NOT_LEADER_OR_FOLLOWER, COORDINATOR_NOT_AVAILABLE and others if the
   * write fails.
   */
  async acknowledge(memberId: string, batches: readonly AcknowledgedBatch[]): Promise<void> {
    const { maxDeliveryCount, deadLetterTopic, recordLockMs, mayRenew } = this.options.settings
    const renewedUntilMs = mayRenew ? this.options.clock.monotonicMs() + recordLockMs : undefined
    const terms = { maxDeliveryCount, deadLetterTopic, renewedUntilMs }
    await this.#writeAndSettle(this.#records.acknowledge(memberId, batches, terms))
  }

  /** Releases all records of a member that has left. Rejects as {@link acknowledge}. */
  async release(memberId: string): Promise<void> {
    await this.#writeAndSettle(this.#records.release(memberId, this.options.settings))
  }

  /**
   * Expires the locks in the range immediately.
   *
   * @returns the number of records affected
   */
  expireLocks(range: OffsetRange): number {
    const count = this.#records.unlock(range)
    this.#lockTimer?.cancel()
    this.#expireLocks()
    return count
  }

  /** Follows an increase of the log start offset. */
  moveStart(offset: number): void {
    this.#records.moveStart(offset)
  }

  /** Stops all acquisitions, after a leader change or the removal of the group. */
  close(): void {
    this.#isClosed = true
    this.#isActive = false
    this.#lockTimer?.cancel()
  }

  async #load(): Promise<void> {
    const { groupId, topicId, partition, leaderEpoch, persister } = this.options
    const read = await persister.read(groupId, [{ topicId, partition, leaderEpoch }])
    const state = requirePersisted(read) as ShareStateRead
    const { startOffset, stateBatches, stateEpoch } = state
    const start = startOffset === NO_START_OFFSET ? await this.options.resetOffset() : startOffset
    this.#records = new InFlightRecords(start, stateBatches)
    this.#records.onComplete = this.options.onComplete
    this.#stateEpoch = stateEpoch
    this.#isActive = !this.#isClosed
    // The reason is not persisted, so infer it as Kafka does.
    const { maxDeliveryCount } = this.options.settings
    for (const run of this.#records) {
      run.isRejected = run.state === RecordState.ARCHIVING && run.deliveryCount < maxDeliveryCount
    }
    if (this.#isActive) this.#archive([...this.#records])
  }

  async #writeAndSettle(changed: readonly Run[]): Promise<void> {
    if (changed.length === 0) return
    let isWritten = false
    try {
      await this.#write(changed)
      isWritten = true
    } finally {
      this.#records.settle(changed, isWritten)
      this.#watchLocks()
      this.options.onChange()
    }
    this.#archive(changed)
  }

  /** Writes the runs in state ARCHIVING to the dead-letter topic, and then archives them. */
  #archive(changed: readonly Run[]): void {
    const runs = changed.filter(({ state }) => state === RecordState.ARCHIVING)
    if (runs.length === 0) return
    this.#archiving = this.#archiving.then(async () => {
      if (!(await this.options.writeDeadLetters(runs))) return
      for (const run of runs) run.state = RecordState.ARCHIVED
      // If the write fails, the next leader writes the dead letters again.
      await this.#write(runs).catch(() => {})
      this.#records.advanceStartOffset()
      this.options.onChange()
    })
  }

  /** Rejects with KafkaError. */
  async #write(changed: readonly Run[]): Promise<void> {
    const { groupId, topicId, partition, leaderEpoch, persister } = this.options
    const { startOffset, completeCount } = this.#records
    const written = await persister.write(groupId, [
      {
        topicId,
        partition,
        stateEpoch: this.#stateEpoch,
        leaderEpoch,
        startOffset,
        deliveryCompleteCount: completeCount,
        stateBatches: changed.map(({ firstOffset, lastOffset, state, deliveryCount }) => ({
          firstOffset,
          lastOffset,
          deliveryState: state,
          deliveryCount,
        })),
      },
    ])
    requirePersisted(written)
  }

  /** Keeps one timer, for the earliest lock expiry. */
  #watchLocks(): void {
    const { lockedUntilMs } = this.#records
    if (!this.#isActive || lockedUntilMs >= this.#locksUntilMs) return
    this.#lockTimer?.cancel()
    this.#locksUntilMs = lockedUntilMs
    const { clock } = this.options
    this.#lockTimer = clock.after(Math.max(0, lockedUntilMs - clock.monotonicMs()), () =>
      this.#expireLocks(),
    )
  }

  #expireLocks(): void {
    this.#locksUntilMs = Number.POSITIVE_INFINITY
    const { clock, settings, onChange } = this.options
    const expired = this.#records.expire(clock.monotonicMs(), settings)
    this.#watchLocks()
    if (expired.length === 0) return
    for (const { length } of expired) this.#expiredCount += length
    // If the write fails, the next leader delivers these records one extra time.
    this.#write(expired)
      .catch(() => {})
      .finally(() => {
        this.#records.advanceStartOffset()
        this.#archive(expired)
      })
    onChange()
  }
}

/** @throws KafkaError the client-facing error if the share coordinator rejected the request */
function requirePersisted([response]: readonly SharePersisted[]): SharePersisted {
  if (response?.errorCode === ErrorCode.NONE) return response
  const code = clientError(response?.errorCode)
  const message = response?.errorMessage ?? undefined
  if (response?.errorCode !== ErrorCode.INVALID_REQUEST) throw new KafkaError(code, message)
  const description =
    'the group has no state for the partition: fetch it only after a heartbeat has assigned it'
  throw new RejectionError(code, otherReason(description), message)
}

function clientError(errorCode: ErrorCode | undefined): ErrorCode {
  switch (errorCode) {
    case ErrorCode.NOT_COORDINATOR:
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
    case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
    case ErrorCode.NETWORK_EXCEPTION:
      return ErrorCode.COORDINATOR_NOT_AVAILABLE
    case ErrorCode.FENCED_LEADER_EPOCH:
    case ErrorCode.FENCED_STATE_EPOCH:
      return ErrorCode.NOT_LEADER_OR_FOLLOWER
    case ErrorCode.GROUP_ID_NOT_FOUND:
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
      return errorCode
    default:
      return ErrorCode.UNKNOWN_SERVER_ERROR
  }
}

function without(records: AcquiredRecords, { firstOffset, lastOffset }: OffsetRange) {
  if (records.lastOffset < firstOffset || records.firstOffset > lastOffset) return [records]
  const before = { ...records, lastOffset: firstOffset - 1 }
  const after = { ...records, firstOffset: lastOffset + 1 }
  return [before, after].filter((each) => each.firstOffset <= each.lastOffset)
}
