import { type OffsetRange, RecordState, type Run, type RunList } from './run-list.ts'

/** Lowest delivery count at which redelivery is throttled, regardless of the delivery limit. */
const MIN_THROTTLED_COUNT = 2
/** Lowest delivery limit at which a record's final delivery is isolated from other records. */
const MIN_LIMIT_FOR_ISOLATION = 3

/** A member's request to acquire records that were read for it. */
export interface Acquisition {
  readonly memberId: string
  /** The offset at which the read started. */
  readonly fetchOffset: number
  /** The record batches that were read, in order. */
  readonly batches: readonly OffsetRange[]
  /** Without `isExact`, this may be exceeded to complete a batch. */
  readonly maxRecords: number
  /** New records are acquired in ranges of at least this size that end on a record batch boundary. */
  readonly batchSize: number
  /** Never exceed `maxRecords` (the "record limit" acquire mode, KIP-1206). */
  readonly isExact: boolean
  readonly lockedUntilMs: number
  readonly maxDeliveryCount: number
}

export interface AcquiredRecords extends OffsetRange {
  /** Includes this delivery. */
  readonly deliveryCount: number
}

/**
 * Acquires records for one member. Records that were redelivered often come in ever smaller
 * batches, and alone on the final attempt, so that one poison record does not cause others to be
 * archived.
 */
export class RecordAcquirer {
  readonly acquired: AcquiredRecords[] = []
  readonly #throttledCount: number
  private readonly runs: RunList
  private readonly request: Acquisition
  /** Number of records that may still be acquired. */
  remaining: number

  constructor(runs: RunList, request: Acquisition, remaining: number) {
    this.runs = runs
    this.request = request
    this.remaining = remaining
    this.#throttledCount = Math.max(MIN_THROTTLED_COUNT, Math.ceil(request.maxDeliveryCount / 2))
  }

  /** Acquires the available records in the range. */
  acquireRange(range: OffsetRange): void {
    const available = this.runs.overlapping(range).filter((run) => run.isAvailable)
    for (const batch of batchesOf(available)) {
      if (this.remaining <= 0) return
      if (!batch[0]!.batch.isDelivered) this.#acquireNew(batch[0]!, range)
      else this.#reacquire(batch, range)
    }
  }

  /** @param run records that have never been delivered */
  #acquireNew(run: Run, range: OffsetRange): void {
    const firstOffset = Math.max(run.firstOffset, range.firstOffset)
    const lastOffset = this.endOfNew(firstOffset, Math.min(run.lastOffset, range.lastOffset))
    let piece = this.runs.cut(run, { firstOffset, lastOffset })
    if (this.request.isExact) {
      this.#acquirePart(piece)
      return
    }
    this.remaining -= piece.length
    for (const { firstOffset: start } of this.request.batches) {
      if (start > lastOffset) break
      if (start - piece.firstOffset < Math.max(1, this.request.batchSize)) continue
      const rest = this.runs.cut(piece, { firstOffset: start, lastOffset })
      this.#acquireWhole(piece)
      piece = rest
    }
    this.#acquireWhole(piece)
  }

  /** Returns the last offset of the record batch in which new records reach the record limit. */
  endOfNew(firstOffset: number, lastOffset: number): number {
    const limit = firstOffset + this.remaining - 1
    if (limit >= lastOffset) return lastOffset
    const batch = this.request.batches.find(
      (each) => each.firstOffset <= limit && limit <= each.lastOffset,
    )
    return Math.min(lastOffset, batch?.lastOffset ?? limit)
  }

  #acquireWhole(run: Run): void {
    run.batch = { length: run.length, isDelivered: true }
    this.#acquire(run)
    this.acquired.push(toAcquiredRecords(run))
  }

  /** Acquires up to the record limit. The remaining records stay in the same batch. */
  #acquirePart(run: Run): void {
    run.batch = { length: run.length, isDelivered: true }
    const { firstOffset } = run
    const lastOffset = Math.min(run.lastOffset, firstOffset + this.remaining - 1)
    const part = this.runs.cut(run, { firstOffset, lastOffset })
    this.#acquire(part)
    this.remaining -= part.length
    this.acquired.push(toAcquiredRecords(part))
  }

  /** @param batch the available records of a range that was first acquired together */
  #reacquire(batch: readonly Run[], range: OffsetRange): void {
    const isThrottled = batch.some((run) => run.deliveryCount >= this.#throttledCount)
    if (isThrottled && this.acquired.length > 0) {
      this.remaining = 0
      return
    }
    const taken = this.#take(batch, range)
    for (const run of taken) {
      this.#acquire(run)
      this.remaining -= run.length
    }
    this.acquired.push(...mergeAdjacent(taken))
    if (isThrottled) this.remaining = 0
  }

  #take(batch: readonly Run[], range: OffsetRange): Run[] {
    const { isExact, maxDeliveryCount } = this.request
    const taken: Run[] = []
    let count = 0
    let limit = isExact ? this.remaining : Number.POSITIVE_INFINITY
    let isHalved = false
    for (const run of batch) {
      const isLast =
        maxDeliveryCount >= MIN_LIMIT_FOR_ISOLATION && run.deliveryCount === maxDeliveryCount - 1
      if (isLast && count > 0) break
      if (run.deliveryCount >= this.#throttledCount && !isHalved) {
        isHalved = true
        const halvings = run.deliveryCount - this.#throttledCount + 1
        const share = Math.max(1, Math.floor(run.batch.length / 2 ** halvings))
        if (share > count) limit = Math.min(limit, share)
      }
      const first = Math.max(run.firstOffset, range.firstOffset)
      const last = Math.min(range.lastOffset, first + (isLast ? 1 : limit - count) - 1)
      const part = this.runs.cut(run, { firstOffset: first, lastOffset: last })
      taken.push(part)
      count += part.length
      if (isLast || count >= limit) break
    }
    return taken
  }

  #acquire(run: Run): void {
    run.state = RecordState.ACQUIRED
    run.deliveryCount++
    run.memberId = this.request.memberId
    run.lockedUntilMs = this.request.lockedUntilMs
  }
}

function* batchesOf(runs: readonly Run[]): Iterable<Run[]> {
  let batch: Run[] = []
  for (const run of runs) {
    if (batch.length > 0 && batch[0]!.batch !== run.batch) {
      yield batch
      batch = []
    }
    batch.push(run)
  }
  if (batch.length > 0) yield batch
}

const toAcquiredRecords = ({ firstOffset, lastOffset, deliveryCount }: Run): AcquiredRecords => ({
  firstOffset,
  lastOffset,
  deliveryCount,
})

/** Merges adjacent runs with the same delivery count. */
function mergeAdjacent(runs: readonly Run[]): AcquiredRecords[] {
  const records: AcquiredRecords[] = []
  for (const run of runs) {
    const last = records.at(-1)
    const isNext = last?.lastOffset === run.firstOffset - 1
    if (isNext && last.deliveryCount === run.deliveryCount) {
      records[records.length - 1] = { ...last, lastOffset: run.lastOffset }
    } else {
      records.push(toAcquiredRecords(run))
    }
  }
  return records
}
