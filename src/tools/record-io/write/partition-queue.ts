import { hasCode } from '../../../client/retry.ts'
import { ErrorCode } from '../../../protocol/errors.ts'
import { incrementSequence, maxTimestamp } from '../../../protocol/records/batch.ts'
import { buildBatchOf } from '../../../protocol/records/builder.ts'
import { CompressionType } from '../../../protocol/records/index.ts'
import type { LogPosition, Producer } from '../../cluster-client/producer-batches.ts'
import type { BatchFailure } from './batch-failure.ts'
import { DuplicateWatch } from './duplicate-watch.ts'
import { type Fence, rowId } from './late-batches.ts'
import { PackedList } from './packed-records.ts'
import { type BatchRows, batchesOf, type PartitionRows } from './partitioning.ts'

/** A broker recognizes the repetition of this number of a producer's last batches in a partition. */
const MAX_IN_FLIGHT = 5
/** Far below the default `producer.id.expiration.ms`, which a broker compares with record timestamps. */
const MAX_STATE_AGE_MS = 10 * 60_000

export interface QueuedBatch extends BatchRows {
  readonly queue: PartitionQueue
  /** That of the queue, or of an earlier attempt; see {@link Fence}. */
  readonly producer: Producer | undefined
  readonly baseSequence: number
  /** The default for its records. */
  readonly timestamp: number
  /** Set by its first attempt. */
  bytes?: Buffer
  /** The outcome of its last attempt, unless that only follows from an earlier batch. */
  failure?: BatchFailure | undefined
  /** Whether an attempt has ended without proof that the log lacks the batch. */
  mayBeAppended: boolean
  /** Whether the leader has acknowledged it although an earlier batch has failed. */
  isAhead: boolean
  /** Whether it is repeated although neither the leader's state nor the log may prevent a duplicate. */
  isUnchecked?: boolean
}

/** The batches of a partition that have not been acknowledged, in order. */
export class PartitionQueue {
  batches: QueuedBatch[] = []
  /** The number of leading batches that have been sent since the last retry. */
  #sentCount = 0
  #nextSequence = 0
  /** The timestamp by which the leader expires the producer's state. */
  #stateTimeMs = Number.NEGATIVE_INFINITY
  /** The offset after the last acknowledged batch. */
  nextOffset: number | undefined
  /** One for each producer whose batch can arrive again after its state has expired. */
  readonly watches: DuplicateWatch[] = []
  readonly #fence: Fence | undefined
  readonly partition: number
  readonly producer: Producer | undefined

  constructor(partition: number, producer: Producer | undefined, fence?: Fence) {
    this.#fence = fence
    this.partition = partition
    this.producer = producer
  }

  add(part: PartitionRows, maxBytes: number, timestamp: number, mayBeAppended = false): void {
    const { producer } = this
    const common = { queue: this, timestamp, mayBeAppended, isAhead: false }
    const [late] = this.#fence?.open.toSorted((a, b) => a.timestamp - b.timestamp) ?? []
    if (late !== undefined && timestamp - late.timestamp >= MAX_STATE_AGE_MS)
      this.watch(late, late.producer!, late.sequence)
    let claimed = 0
    for (const row of this.#fence === undefined ? [] : part.rows) {
      const identity = this.#fence!.claim(rowId(part.records, row))
      if (identity === undefined) break
      const [rows] = batchesOf({ ...part, rows: [row] }, maxBytes)
      this.batches.push({ ...rows!, ...common, ...identity })
      claimed++
    }
    const rest = claimed === 0 ? part : { ...part, rows: part.rows.slice(claimed) }
    for (const rows of batchesOf(rest, maxBytes)) {
      const baseSequence = this.#nextSequence
      this.#nextSequence = incrementSequence(baseSequence, rows.rows.length)
      this.batches.push({ ...rows, ...common, producer, baseSequence })
    }
  }

  watch(from: LogPosition, { producerId }: Producer, sequence: number): void {
    if (this.watches.some((each) => each.producerId === producerId)) return
    this.watches.push(new DuplicateWatch(from, producerId, sequence))
  }

  /** Returns where the log can have the first batch. */
  positionIn(topic: string): LogPosition {
    const { records, rows, timestamp } = this.batches[0]!
    const earliest = Math.min(records.timestampOf(rows[0]!) ?? timestamp, timestamp)
    return { topic, partition: this.partition, offset: this.nextOffset, timestamp: earliest }
  }

  /** Tests whether the leader may have both appended a batch and expired its producer, and so would append it again. */
  mayDuplicate(nowMs: number): boolean {
    if (this.producer === undefined || this.producer.transactionalId !== undefined) return false
    return this.batches.some(
      ({ mayBeAppended, bytes }) =>
        mayBeAppended && bytes !== undefined && nowMs - maxTimestamp(bytes, 0) >= MAX_STATE_AGE_MS,
    )
  }

  get hasUnsent(): boolean {
    return this.#sentCount < this.batches.length
  }

  /** Returns the next batch, if it may be sent now. */
  peek(nowMs: number): QueuedBatch | undefined {
    if (this.#sentCount > 0 && !this.#keepsOrder(nowMs)) return undefined
    return this.batches[this.#sentCount]
  }

  /**
   * Tests whether the leader would reject a further batch if one in flight failed. It needs the producer's
   * state for that: without one, it accepts any sequence number, which would leave a gap.
   */
  #keepsOrder(nowMs: number): boolean {
    if (this.producer === undefined || this.#sentCount >= MAX_IN_FLIGHT) return false
    const sent = this.batches.slice(0, this.#sentCount)
    const timesMs = sent.map(({ bytes }) => maxTimestamp(bytes!, 0))
    return nowMs - Math.min(this.#stateTimeMs, ...timesMs) < MAX_STATE_AGE_MS
  }

  /** Encodes the result of {@link peek}, and counts it as sent. */
  take(): QueuedBatch {
    const batch = this.batches[this.#sentCount++]!
    const { records, rows, timestamp, producer, baseSequence } = batch
    const identity = producer && {
      producerId: producer.producerId,
      producerEpoch: producer.producerEpoch,
      transactional: producer.transactionalId !== undefined,
      baseSequence,
    }
    const isCompressed = records.compressed.has(rows[0]!)
    const compression = isCompressed ? CompressionType.GZIP : CompressionType.NONE
    const list = new PackedList(records, rows)
    batch.bytes ??= buildBatchOf(list, { timestamp, compression, ...identity })
    return batch
  }

  /** Removes the first batch. */
  acknowledge(offset: number): void {
    const { producer, bytes, rows } = this.batches.shift()!
    if (producer === this.producer) this.#stateTimeMs = maxTimestamp(bytes!, 0)
    else this.#fence!.onAcknowledged()
    for (const watch of this.watches) watch.onAcknowledged(offset, rows.length)
    this.nextOffset = offset + rows.length
    this.#sentCount = Math.max(0, this.#sentCount - 1)
  }

  /** Prepares a retry. No batch may be in flight. */
  rewind(): void {
    this.#sentCount = 0
    for (const batch of this.batches) batch.failure = undefined
  }

  /** Replaces the batches with smaller ones. The leader rejects the parts of one that it has appended. */
  split(maxBytes: number): void {
    const { batches } = this
    this.batches = []
    this.#nextSequence = batches[0]!.baseSequence
    for (const batch of batches) this.add(batch, maxBytes, batch.timestamp, batch.mayBeAppended)
    this.rewind()
  }

  /** Returns a batch that the log lacks although it contains a later one, with that one. */
  findGap(): [missing: QueuedBatch, written: QueuedBatch] | undefined {
    const ahead = this.batches.findLastIndex(({ isAhead }) => isAhead)
    const missing = this.batches.find(({ mayBeAppended, failure }, index) => {
      const isRefused = hasCode(failure?.error, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)
      return index < ahead && (isRefused || !mayBeAppended)
    })
    return missing && [missing, this.batches[ahead]!]
  }

  /** The batches that the log may contain. If it contains one, it also contains those before it. */
  get unconfirmed(): QueuedBatch[] {
    const end = this.batches.findIndex(({ mayBeAppended }) => !mayBeAppended)
    return this.batches.slice(0, end < 0 ? undefined : end)
  }
}
