import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import {
  baseOffset,
  HEADER_SIZE,
  isChecksumValid,
  isControl,
  type LogRecord,
  lastOffset,
  MAGIC_V2,
  magic,
  maxTimestamp,
  partitionLeaderEpoch,
  recordsCount,
  type SkipRecord,
  shownRecords,
} from '../../../protocol/records/index.ts'
import { nextMessage } from '../../../protocol/records/legacy/message.ts'
import { partitionName, type TopicPartition } from '../../../protocol/topic-partition.ts'
import { AbortedTransactions } from './aborted-transactions.ts'
import type { FetchedPartition, FetchPosition } from './fetch.ts'
import { isInRange, mayBeInRange, type TimeRange } from './time-range.ts'

const NO_BYTES = Buffer.alloc(0)

export interface OffsetRange extends TopicPartition {
  readonly from: number
  /** Exclusive. */
  readonly to: number
}

export const offsetsText = (range: OffsetRange): string =>
  `offsets ${range.from} to ${range.to - 1} of ${partitionName(range)}`

/** A batch that does not match its CRC, or records in a message format from before Kafka 0.11. */
export interface Damage extends OffsetRange {
  readonly kind: 'corrupt' | 'old format'
}

/** Decides how a read continues, or throws to end it. An old format can only be skipped. */
export type OnDamage = (damage: Damage) => 'read' | 'skip'

export const damageText = (damage: Damage): string =>
  damage.kind === 'corrupt'
    ? `the batch with the ${offsetsText(damage)} does not match its CRC (CORRUPT_MESSAGE)`
    : `the ${offsetsText(damage)} have records from before Kafka 0.11 (UNSUPPORTED_FOR_MESSAGE_FORMAT)`

/** @param advice the text after the description */
export function damageError(
  damage: Damage,
  advice = `. To continue, read that partition from offset ${damage.to}`,
): KafkaError {
  const isCorrupt = damage.kind === 'corrupt'
  const code = isCorrupt ? ErrorCode.CORRUPT_MESSAGE : ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT
  return new KafkaError(code, damageText(damage) + advice)
}

const failOnDamage: OnDamage = (damage) => {
  throw damageError(damage)
}

/** For callers that only count or sample records. */
export const ignoreDamage: OnDamage = () => 'read'

/** Receives records that are outside a time range. For a whole batch, the timestamp is the highest. */
export type OnOmitted = (timestampMs: number, count: number) => void

/** A buffer, the position of a batch in it, and whether the batch belongs to an aborted transaction. */
export type FetchedBatch = readonly [batch: Buffer, at: number, isAborted: boolean]

type FetchedRecord = readonly [batch: Buffer, at: number, record: LogRecord]

/** The records of one partition in a Fetch response. It can be iterated once. */
export class FetchedRecords {
  /** The offset after the last batch visited. */
  nextOffset: number
  /** The leader epoch of that batch, or -1. */
  leaderEpoch: number
  private readonly position: FetchPosition
  private readonly fetched: FetchedPartition
  private readonly onDamage: OnDamage
  private readonly endOffset
  private readonly times: TimeRange | undefined
  private readonly onOmitted: OnOmitted | undefined

  /**
   * @param endOffset the exclusive end of the iteration
   * @param times selects the records of the iteration by their timestamps
   */
  constructor(
    position: FetchPosition,
    fetched: FetchedPartition,
    onDamage: OnDamage = failOnDamage,
    endOffset = Number.POSITIVE_INFINITY,
    times?: TimeRange,
    onOmitted?: OnOmitted,
  ) {
    this.position = position
    this.fetched = fetched
    this.onDamage = onDamage
    this.endOffset = endOffset
    this.times = times
    this.onOmitted = onOmitted
    this.nextOffset = position.offset
    this.leaderEpoch = position.lastEpoch ?? -1
  }

  get bytes(): number {
    return this.fetched.records?.length ?? 0
  }

  [Symbol.iterator](): Generator<FetchedRecord> {
    return this.records()
  }

  /**
   * Yields the records that a consumer receives, without control and aborted batches.
   *
   * @param skips receives only records that would otherwise be yielded
   */
  *records(skips?: SkipRecord): Generator<FetchedRecord> {
    const { position, endOffset, times, onOmitted } = this
    const skipsInRange: SkipRecord | undefined =
      skips &&
      ((span) =>
        position.offset <= span.offset &&
        span.offset < endOffset &&
        (times === undefined || isInRange(times, span.timestamp)) &&
        skips(span))
    for (const [batch, at, isAborted] of this.batches()) {
      if (isAborted || isControl(batch, at) || this.#omitsBatch(batch, at)) continue
      try {
        for (const record of shownRecords(batch, at, skipsInRange)) {
          if (record.offset >= endOffset) return
          if (record.offset < position.offset) continue
          if (times === undefined || isInRange(times, record.timestamp)) yield [batch, at, record]
          else onOmitted?.(record.timestamp, 1)
        }
      } catch (cause) {
        if (!(cause instanceof KafkaError)) throw cause
        const range = { ...position, from: baseOffset(batch, at), to: this.nextOffset }
        const message = `cannot decode the batch with the ${offsetsText(range)}: ${cause.message}. To continue, read that partition from offset ${range.to}`
        throw new KafkaError(cause.code, message, { cause })
      }
    }
  }

  /** Tests whether a batch's header excludes the time range, and reports its records if so. */
  #omitsBatch(batch: Buffer, at: number): boolean {
    const { position, times, onOmitted } = this
    // The header of a damaged batch, which has no epoch here, proves nothing.
    if (!times || this.leaderEpoch < 0 || mayBeInRange(times, batch, at)) return false
    // Adjacent reads can share a batch.
    const startsInRead = baseOffset(batch, at) >= position.offset
    if (startsInRead) onOmitted?.(maxTimestamp(batch, at), recordsCount(batch, at))
    return true
  }

  /** Yields every batch, after checking its CRC. */
  *batches(): Generator<FetchedBatch> {
    const bytes = this.fetched.records ?? NO_BYTES
    const aborted = new AbortedTransactions(this.fetched.abortedTransactions ?? [])
    let at = 0
    // Every message format starts with the offset and the size. The last batch can be incomplete.
    while (this.nextOffset < this.endOffset && nextMessage(bytes, at) !== -1) {
      if (magic(bytes, at) < MAGIC_V2) {
        at = this.#skipOldFormat(bytes, at)
        continue
      }
      const end = nextMessage(bytes, at)
      if (baseOffset(bytes, at) >= this.endOffset) this.nextOffset = this.endOffset
      else if (this.#enter(bytes, at, end)) yield [bytes, at, aborted.has(bytes, at)]
      at = end
    }
  }

  /** Moves past a batch. @returns whether to read it */
  #enter(bytes: Buffer, at: number, end: number): boolean {
    const hasHeader = end - at >= HEADER_SIZE
    if (hasHeader && isChecksumValid(bytes, at)) {
      this.nextOffset = Math.max(this.nextOffset, lastOffset(bytes, at) + 1)
      this.leaderEpoch = partitionLeaderEpoch(bytes, at)
      return true
    }
    const from = Math.max(this.nextOffset, baseOffset(bytes, at))
    // The batch's last offset may be the damaged field, so the start of the next batch is more reliable.
    const claimedEnd = hasHeader ? lastOffset(bytes, at) + 1 : from
    const next = bytes.length - end >= HEADER_SIZE ? baseOffset(bytes, end) : claimedEnd
    const to = Math.max(from + 1, Math.min(next, this.fetched.highWatermark))
    return this.#report('corrupt', from, to) === 'read' && hasHeader
  }

  /** @returns the position after the consecutive messages in an old format */
  #skipOldFormat(bytes: Buffer, start: number): number {
    let at = start
    let to = this.nextOffset
    while (nextMessage(bytes, at) !== -1 && magic(bytes, at) < MAGIC_V2) {
      to = baseOffset(bytes, at) + 1
      at = nextMessage(bytes, at)
    }
    this.#report('old format', this.nextOffset, to)
    return at
  }

  #report(kind: Damage['kind'], from: number, to: number): ReturnType<OnDamage> {
    const { topic, partition } = this.position
    const decision = this.onDamage({ topic, partition, from, to, kind })
    this.nextOffset = to
    this.leaderEpoch = -1
    return decision
  }
}
