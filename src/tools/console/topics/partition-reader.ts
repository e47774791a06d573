import { monotonicMs } from '../../../env/time/machine-time.ts'
import { SLICE_MS, yieldToEventLoop } from '../../../env/time/scheduler.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import {
  batchSize,
  ControlRecordType,
  controlRecordType,
  isControl,
  isTransactional,
  type LogRecord,
  lastOffset,
  producerId,
  type SkipRecord,
  shownRecords,
} from '../../../protocol/records/index.ts'
import { contentBytes, recordsOf } from '../../../protocol/records/record.ts'
import { TooLargeError } from '../../../protocol/records/record-error.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import {
  damageError,
  type FetchedBatch,
  type OffsetRange,
  type OnDamage,
} from '../../cluster-client/consumer/fetched-records.ts'
import { PartitionScan } from '../../cluster-client/consumer/partition-scan.ts'
import type { ReadAhead } from '../../cluster-client/consumer/read-ahead.ts'
import {
  isInRange,
  mayBeInRange,
  type TimeRange,
} from '../../cluster-client/consumer/time-range.ts'
import type { StoredRecord, TransactionState } from '../../record-io/display/message-row.ts'

/** Limits the data decoded per event-loop iteration. */
const MAX_FETCH_BYTES = 1024 * 1024
/** Maximum bytes after the last stable offset that are scanned for transaction markers. */
const MAX_UNSTABLE_BYTES = 16 * 1024 * 1024
/** The limit on a batch after decompression. */
const MAX_BATCH_MIB = 64
/** Every record at this interval is decoded, so that the read can yield or stop. */
const SKIPS_PER_VISIT = 1000

export interface PartitionBounds {
  readonly start: number
  /** The last stable offset. All transactions before it are complete. */
  readonly stable: number
  /** The high watermark. */
  readonly end: number
}

interface Marker {
  readonly offset: number
  readonly producerId: number
  readonly type: number
}

export interface ReadPart {
  /** The offset up to which (exclusive) all records were visited. */
  readonly reached: number
  readonly bytes: number
}

/** Resumes concurrent readers in turn, one per event-loop iteration, so that their slices do not add up. */
export class ReaderQueue {
  #last: Promise<void> = Promise.resolve()

  wait(): Promise<void> {
    this.#last = this.#last.then(() => yieldToEventLoop())
    return this.#last
  }
}

/** Reads a partition as stored, including control records and uncommitted or aborted records. */
export class PartitionReader {
  /** Set when a read has skipped records. */
  warning: string | undefined
  /** Has the first responses for a {@link committedRange} that is read next. */
  readAhead: ReadAhead | undefined
  #markers: Promise<readonly Marker[]> | undefined
  #sliceEndMs = monotonicMs() + SLICE_MS
  private readonly brokers: Brokers
  private readonly topic: string
  readonly partition: number
  readonly bounds: PartitionBounds
  private readonly queue: ReaderQueue
  /** Selects the visited records by their timestamps. */
  readonly times: TimeRange

  constructor(
    brokers: Brokers,
    topic: string,
    partition: number,
    bounds: PartitionBounds,
    queue: ReaderQueue,
    times: TimeRange = {},
  ) {
    this.brokers = brokers
    this.topic = topic
    this.partition = partition
    this.bounds = bounds
    this.queue = queue
    this.times = times
  }

  /**
   * Visits records in offset order.
   *
   * @param maxBytes stops at the next batch boundary after this many decompressed bytes
   * @param visit returns false to stop after this record
   * @param skips omits records before they are decoded. The visitor must still reject those that it receives.
   * @throws KafkaError
   */
  async read(
    from: number,
    to: number,
    maxBytes: number,
    visit: (stored: StoredRecord) => boolean | Promise<boolean>,
    skips?: SkipRecord,
  ): Promise<ReadPart> {
    let reached = from
    let bytes = 0
    let expandedBytes = 0
    let offered = 0
    const skipsInRange: SkipRecord = (span) => {
      if (span.offset < from || span.offset >= to) return false
      if (++offered % SKIPS_PER_VISIT === 0 || !skips!(span)) return false
      expandedBytes += span.contentBytes
      return true
    }
    for await (const [batch, at, isAborted] of this.#batches(from, to)) {
      const transaction = await this.#stateOf(batch, at, isAborted)
      expandedBytes = 0
      for (const record of this.#records(batch, at, skips && skipsInRange)) {
        expandedBytes += contentBytes(record)
        if (monotonicMs() > this.#sliceEndMs) await this.#endSlice()
        if (record.offset < from) continue
        if (record.offset >= to) return { reached: to, bytes }
        if (!isInRange(this.times, record.timestamp)) continue
        const { partition } = this
        const continues = visit({ partition, batch, at, record, transaction })
        if (continues === true || (await continues)) continue
        return { reached: record.offset + 1, bytes }
      }
      reached = lastOffset(batch, at) + 1
      bytes += Math.max(batchSize(batch, at), expandedBytes)
      if (bytes >= maxBytes && reached < to) return { reached, bytes }
    }
    return { reached: to, bytes }
  }

  /** Returns the part of a range that is read with `read_committed`. */
  committedRange(from: number, to: number): OffsetRange {
    const { topic, partition, bounds } = this
    return { topic, partition, from, to: Math.min(to, bounds.stable) }
  }

  async #endSlice(): Promise<void> {
    await this.queue.wait()
    this.#sliceEndMs = monotonicMs() + SLICE_MS
  }

  /** Like `shownRecords`, with a lower limit. Omits a batch outside the time range. */
  *#records(batch: Buffer, at: number, skips: SkipRecord | undefined): Generator<LogRecord> {
    if (!mayBeInRange(this.times, batch, at)) return
    try {
      yield* recordsOf(batch, at, MAX_BATCH_MIB * 2 ** 20, true, skips)
    } catch (error) {
      if (!(error instanceof TooLargeError)) throw error
      throw new KafkaError(
        ErrorCode.MESSAGE_TOO_LARGE,
        `The batch that ends at offset ${lastOffset(batch, at)} of ${this.topic}-${this.partition} expands to more than the console's limit of ${MAX_BATCH_MIB} MiB. Read it with samsa records`,
      )
    }
  }

  /** Yields each batch from `from` to `to`. Only `read_committed` reveals aborted transactions. */
  async *#batches(from: number, to: number): AsyncGenerator<FetchedBatch> {
    const { topic, partition } = this
    const skipOldFormat: OnDamage = (damage) => {
      if (damage.kind !== 'old format') throw damageError(damage)
      this.warning = `Skipped the records of ${topic}-${partition} that have a format from before Kafka 0.11, which samsa cannot read`
      return 'skip'
    }
    let offset = from
    for (const isolation of ['read_committed', 'read_uncommitted'] as const) {
      const range =
        isolation === 'read_committed'
          ? this.committedRange(from, to)
          : { topic, partition, from: offset, to }
      const scan = new PartitionScan(this.brokers, range, {
        isolation,
        maxFetchBytes: MAX_FETCH_BYTES,
        onDamage: skipOldFormat,
        prefetched:
          isolation === 'read_committed' ? ((await this.readAhead?.take(range)) ?? []) : [],
      })
      for await (const fetched of scan.responses()) {
        yield* fetched.batches()
        // An in-process broker responds without I/O, so yield to let it serve its other clients.
        await this.#endSlice()
      }
      offset = Math.max(scan.offset, range.to)
    }
  }

  async #stateOf(
    batch: Buffer,
    at: number,
    isAborted: boolean,
  ): Promise<TransactionState | undefined> {
    if (!isTransactional(batch, at) || isControl(batch, at)) return undefined
    const last = lastOffset(batch, at)
    if (last < this.bounds.stable) return isAborted ? 'aborted' : 'committed'
    this.#markers ??= this.#unstableMarkers()
    const marker = (await this.#markers).find(
      (each) => each.producerId === producerId(batch, at) && each.offset > last,
    )
    if (marker === undefined) return 'open'
    return marker.type === ControlRecordType.ABORT ? 'aborted' : 'committed'
  }

  /** Returns the transaction markers after the last stable offset. */
  async #unstableMarkers(): Promise<readonly Marker[]> {
    const markers: Marker[] = []
    let bytes = 0
    for await (const [batch, at] of this.#batches(this.bounds.stable, this.bounds.end)) {
      bytes += batchSize(batch, at)
      if (bytes > MAX_UNSTABLE_BYTES) break
      if (!isControl(batch, at)) continue
      for (const { offset, key } of shownRecords(batch, at)) {
        markers.push({ offset, producerId: producerId(batch, at), type: controlRecordType(key) })
      }
    }
    return markers
  }
}
