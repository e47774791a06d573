import type { ShareStateBatch } from '../../coordinator/share/persister.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { fieldReason, RejectionError } from '../../protocol/rejection.ts'
import { type AcquiredRecords, type Acquisition, RecordAcquirer } from './acquisition.ts'
import { type OffsetRange, RecordState, Run, RunList } from './run-list.ts'

/** Kafka's `AcknowledgeType`. */
export const AcknowledgeType = { GAP: 0, ACCEPT: 1, RELEASE: 2, REJECT: 3, RENEW: 4 } as const

export interface AcknowledgedBatch extends OffsetRange {
  /** One type for the whole batch, or one per offset. */
  readonly acknowledgeTypes: readonly number[]
}

/** The settings that decide when and how a group gives up on records. */
export interface DeliveryTerms {
  readonly maxDeliveryCount: number
  /** If set, records pass through ARCHIVING before they are archived. */
  readonly deadLetterTopic?: string | undefined
}

export interface AcknowledgeTerms extends DeliveryTerms {
  /** New lock expiry for renewed records, or undefined if the group does not allow renewal. */
  readonly renewedUntilMs: number | undefined
}

/** A read-only view of a share group's progress in a partition, as runs in offset order. */
export interface ShareProgress extends Iterable<Run> {
  readonly startOffset: number
  readonly completeCount: number
}

/**
 * One share group's record states in one partition, from the first incomplete record to the last
 * fetched one. This class is synchronous and has no clock.
 *
 * A change that must be persisted takes two steps. Its runs are returned to the caller, and they
 * cannot be acquired until the caller reports the outcome of the write to {@link settle}.
 */
export class InFlightRecords implements ShareProgress {
  /** Called for each complete run before it is removed. */
  onComplete: ((run: Run) => void) | undefined
  readonly #runs = new RunList()
  #startOffset: number
  #endOffset: number
  /** Whether in-flight records were deleted. Kafka keeps them in its cache, which affects an error code. */
  #hasDeletedRuns = false

  /** @param batches the persisted state; offsets that no batch covers have not been delivered */
  constructor(startOffset: number, batches: readonly ShareStateBatch[] = []) {
    this.#startOffset = startOffset
    this.#endOffset = startOffset
    for (const batch of batches) {
      if (batch.firstOffset > this.#endOffset) this.#append(batch.firstOffset - 1)
      this.#append(batch.lastOffset, batch.deliveryState as RecordState, batch.deliveryCount)
    }
    this.advanceStartOffset()
  }

  get startOffset(): number {
    return this.#startOffset
  }

  /** The first offset that has never been fetched. */
  get endOffset(): number {
    return this.#endOffset
  }

  /** Offset of the next acquirable record. */
  get fetchOffset(): number {
    for (const run of this.#runs) if (run.isAvailable) return run.firstOffset
    return this.#endOffset
  }

  get completeCount(): number {
    let count = 0
    for (const run of this.#runs) if (run.isComplete) count += run.length
    return count
  }

  /** Expiry of the earliest lock, or Infinity if nothing is locked. */
  get lockedUntilMs(): number {
    let first = Number.POSITIVE_INFINITY
    for (const run of this.#runs) {
      if (run.state === RecordState.ACQUIRED) first = Math.min(first, run.lockedUntilMs)
    }
    return first
  }

  [Symbol.iterator](): Iterator<Run> {
    return this.#runs[Symbol.iterator]()
  }

  /** @param maxLocks maximum number of in-flight records */
  canAcquire(maxLocks: number): boolean {
    return this.fetchOffset < this.#endOffset || this.#endOffset - this.#startOffset < maxLocks
  }

  /** Acquires the available records among those that were read. */
  acquire(request: Acquisition, maxLocks: number): AcquiredRecords[] {
    const { fetchOffset, batches, maxRecords } = request
    const firstOffset = batches[0]?.firstOffset ?? 0
    let lastOffset = batches.at(-1)?.lastOffset ?? -1
    let remaining = Math.min(maxRecords, maxLocks - (this.#endOffset - this.#startOffset))
    if (remaining <= 0) {
      // At the in-flight limit, only released records can be acquired.
      remaining = Math.min(maxRecords, this.#endOffset - fetchOffset)
      lastOffset = Math.min(lastOffset, this.#endOffset - 1)
    }
    if (remaining <= 0 || lastOffset < this.#startOffset) return []
    if (fetchOffset < firstOffset) {
      // Compaction removed these offsets.
      const removed = { firstOffset: fetchOffset, lastOffset: firstOffset - 1 }
      this.discard(removed, RecordState.AVAILABLE)
    }
    const range = { firstOffset: Math.max(firstOffset, this.#startOffset), lastOffset }
    const acquirer = new RecordAcquirer(this.#runs, request, remaining)
    acquirer.acquireRange(range)
    if (acquirer.remaining > 0 && lastOffset >= this.#endOffset) {
      this.#endOffset = Math.max(this.#endOffset, range.firstOffset)
      const newRange = { firstOffset: this.#endOffset, lastOffset }
      this.#append(acquirer.endOfNew(newRange.firstOffset, lastOffset))
      acquirer.acquireRange(newRange)
    }
    this.advanceStartOffset()
    return acquirer.acquired
  }

  /** Archives the records in the range that are in the given state. */
  discard(range: OffsetRange, state: RecordState): void {
    for (const run of this.#runs.overlapping(range)) {
      if (run.state !== state || run.isChanging) continue
      const part = this.#runs.cut(run, range)
      part.state = RecordState.ARCHIVED
      part.memberId = ''
    }
    this.advanceStartOffset()
  }

  /** Follows an increase of the log start offset. */
  moveStart(offset: number): void {
    if (offset <= this.#startOffset) return
    const { first } = this.#runs
    if (first !== undefined && first.lastOffset < offset) this.#hasDeletedRuns = true
    this.#runs.dropBefore(offset)
    this.#endOffset = Math.max(this.#endOffset, offset)
    this.#startOffset = offset
    this.advanceStartOffset()
  }

  /**
   * @returns the runs to persist
   * @throws KafkaError INVALID_REQUEST, INVALID_RECORD_STATE; all changes except lock renewals are
   * then rolled back
   */
  acknowledge(
    memberId: string,
    batches: readonly AcknowledgedBatch[],
    terms: AcknowledgeTerms,
  ): Run[] {
    const changed: Run[] = []
    try {
      for (const batch of batches) {
        if (batch.lastOffset < this.#startOffset) continue
        this.#requireFetched(batch)
        for (const { type, ...range } of rangesByType(batch)) {
          for (const run of this.#acquiredBy(memberId, range)) {
            if (type === AcknowledgeType.RENEW) renew(run, terms)
            else changed.push(change(run, type, terms))
          }
        }
      }
    } catch (error) {
      for (const run of changed) rollBack(run)
      throw error
    }
    return changed
  }

  /**
   * Releases all records that a member holds.
   *
   * @returns the runs to persist
   */
  release(memberId: string, terms: DeliveryTerms): Run[] {
    const changed: Run[] = []
    for (const run of this.#runs) {
      if (run.state !== RecordState.ACQUIRED || run.memberId !== memberId) continue
      changed.push(change(run, AcknowledgeType.RELEASE, terms))
    }
    return changed
  }

  /**
   * Releases the records whose locks have expired. This takes effect immediately, because no
   * request waits for the write.
   *
   * @returns the runs to persist
   */
  expire(nowMs: number, terms: DeliveryTerms): Run[] {
    const expired: Run[] = []
    for (const run of this.#runs) {
      if (run.state !== RecordState.ACQUIRED || run.lockedUntilMs > nowMs) continue
      run.state = returnedState(run, terms)
      run.memberId = ''
      expired.push(run)
    }
    return expired
  }

  /**
   * Marks the locks in the range as expired.
   *
   * @returns the number of locked records
   */
  unlock(range: OffsetRange): number {
    let count = 0
    for (const run of this.#runs.overlapping(range)) {
      if (run.state !== RecordState.ACQUIRED) continue
      const part = this.#runs.cut(run, range)
      part.lockedUntilMs = 0
      count += part.length
    }
    return count
  }

  /** Completes the transition of persisted runs. If the write failed, their members keep them. */
  settle(runs: readonly Run[], isWritten: boolean): void {
    for (const run of runs) {
      if (!run.isChanging) continue
      if (isWritten) finish(run)
      else rollBack(run)
    }
    this.advanceStartOffset()
  }

  /** Advances the start offset past records whose completion has been persisted. */
  advanceStartOffset(): void {
    let start = this.#endOffset
    for (const run of this.#runs) {
      if (!run.isComplete || run.isChanging) {
        start = run.firstOffset
        break
      }
      this.onComplete?.(run)
    }
    this.#runs.dropBefore(start)
    this.#startOffset = start
  }

  #append(lastOffset: number, state: RecordState = RecordState.AVAILABLE, deliveryCount = 0): void {
    this.#runs.push(new Run(this.#endOffset, lastOffset, state, deliveryCount))
    this.#endOffset = lastOffset + 1
  }

  #requireFetched(batch: OffsetRange): void {
    const notFound = 'Batch record not found.'
    if (this.#runs.first === undefined && !this.#hasDeletedRuns) {
      const message = `${notFound} The request batch offsets are not found in the cache.`
      const reason = {
        kind: 'not-acquired',
        offset: batch.lastOffset,
        state: NEVER_DELIVERED,
      } as const
      throw new RejectionError(ErrorCode.INVALID_RECORD_STATE, reason, message)
    }
    const last = this.#runs.overlapping(batch).at(-1)
    if (last !== undefined && last.lastOffset >= batch.lastOffset) return
    const which = last === undefined ? 'first' : 'last'
    const message = `${notFound} The ${which} offset in request is past acquired records.`
    const expected = `at most ${this.#endOffset - 1}, the last offset that the group has acquired`
    const reason = fieldReason('lastOffset', expected, batch.lastOffset)
    throw new RejectionError(ErrorCode.INVALID_REQUEST, reason, message)
  }

  /**
   * Returns the runs in the range, split at its bounds.
   *
   * @throws KafkaError unless the member holds all of them
   */
  #acquiredBy(memberId: string, range: OffsetRange): Run[] {
    const runs = this.#runs.overlapping(range)
    for (const run of runs) {
      const message = ownershipError(run, memberId)
      if (message === undefined) continue
      const offset = Math.max(run.firstOffset, range.firstOffset)
      const reason = { kind: 'not-acquired', offset, state: describeState(run) } as const
      throw new RejectionError(ErrorCode.INVALID_RECORD_STATE, reason, message)
    }
    return runs.map((run) => this.#runs.cut(run, range))
  }
}

/** Returns why a member cannot acknowledge the run, or undefined if it can. */
function ownershipError(run: Run, memberId: string): string | undefined {
  const isOwner = run.memberId === memberId
  if (run.state === RecordState.ACQUIRED && !run.isChanging && isOwner) return undefined
  if (run.length === run.batch.length) {
    return isOwner
      ? 'The record state is invalid. The acknowledgement of delivery could not be completed.'
      : 'Member is not the owner of batch record'
  }
  return run.state === RecordState.ACQUIRED
    ? 'Member is not the owner of offset'
    : 'The offset cannot be acknowledged. The offset is not acquired.'
}

const NEVER_DELIVERED = 'the current leader has not delivered'

/** Describes a run that a member cannot acknowledge. */
function describeState({ state, isChanging, deliveryCount }: Run): string {
  if (isChanging) return 'has just been acknowledged, by this request or by one in flight'
  if (state === RecordState.ACQUIRED) return 'another member has acquired'
  if (state === RecordState.ACKNOWLEDGED) return 'has already been accepted'
  if (state !== RecordState.AVAILABLE) return 'has been archived'
  return deliveryCount === 0 ? NEVER_DELIVERED : 'has been released, or whose lock has expired'
}

/** Groups adjacent offsets with the same acknowledge type. */
function* rangesByType(
  batch: AcknowledgedBatch,
): Iterable<OffsetRange & { readonly type: number }> {
  const { acknowledgeTypes: types, firstOffset, lastOffset } = batch
  if (types.length === 1) {
    yield { type: types[0]!, firstOffset, lastOffset }
    return
  }
  for (let index = 0; index < types.length;) {
    const type = types[index]!
    let end = index + 1
    while (end < types.length && types[end] === type) end++
    yield { type, firstOffset: firstOffset + index, lastOffset: firstOffset + end - 1 }
    index = end
  }
}

function renew(run: Run, { renewedUntilMs }: AcknowledgeTerms): void {
  if (renewedUntilMs === undefined) {
    const message = 'Renewing acquisition locks is not enabled for the group.'
    throw new KafkaError(ErrorCode.INVALID_RECORD_STATE, message)
  }
  run.lockedUntilMs = renewedUntilMs
}

/** Records that reached the delivery limit are archived instead of becoming available. */
function returnedState({ deliveryCount }: Run, terms: DeliveryTerms): RecordState {
  return deliveryCount >= terms.maxDeliveryCount ? failedState(terms) : RecordState.AVAILABLE
}

const failedState = ({ deadLetterTopic }: DeliveryTerms): RecordState =>
  deadLetterTopic === undefined ? RecordState.ARCHIVED : RecordState.ARCHIVING

function change(run: Run, type: number, terms: DeliveryTerms): Run {
  run.isChanging = true
  run.isRejected = type === AcknowledgeType.REJECT
  if (type === AcknowledgeType.ACCEPT) run.state = RecordState.ACKNOWLEDGED
  else if (type === AcknowledgeType.RELEASE) run.state = returnedState(run, terms)
  else run.state = run.isRejected ? failedState(terms) : RecordState.ARCHIVED
  return run
}

function finish(run: Run): void {
  run.isChanging = false
  run.memberId = ''
}

function rollBack(run: Run): void {
  run.isChanging = false
  run.isRejected = false
  run.state = RecordState.ACQUIRED
}
