import {
  baseOffset,
  baseSequence,
  isControl,
  isTransactional,
  lastOffset,
  lastSequence,
  maxTimestamp,
  producerEpoch,
  producerId,
} from '../../protocol/records/batch.ts'
import {
  ControlRecordType,
  controlRecordType,
  endTxnMarkerCoordinatorEpoch,
} from '../../protocol/records/control-records.ts'
import { type LogRecord, recordsOf } from '../../protocol/records/record.ts'
import type { AbortedTxn } from '../index/transaction-index.ts'
import { AppendOrigin, type ProducerSummary, type TransactionContext } from '../log/log.ts'
import { checkProducerBatch, isInTransaction, requireCurrentEpoch } from './producer-check.ts'
import { type ProducerBatch, ProducerEntry } from './producer-entry.ts'
import { decodeProducerSnapshot, encodeProducerSnapshot } from './producer-snapshot.ts'
import type { TransactionalBatch } from './transaction-verification.ts'
import { type VerificationGuard, Verifications } from './transaction-verification.ts'

/** Broker settings for producer state. They may change while logs are open. */
export interface ProducerStateConfig {
  /** `producer.id.expiration.ms` */
  readonly expirationMs: number
  /** `transaction.partition.verification.enable` */
  readonly verifiesTransactions: boolean
}

/** A committed or aborted transaction. `lastOffset` is the offset of its marker. */
export interface CompletedTxn {
  readonly producerId: number
  readonly firstOffset: number
  readonly lastOffset: number
  readonly isAborted: boolean
}

/** A producer's last write, which compaction must retain. */
export interface LastRecord {
  /** Last offset of the producer's last batch, or undefined if its epoch has only a marker. */
  readonly lastDataOffset: number | undefined
  readonly producerEpoch: number
}

/**
 * The producers of one log (Kafka's `ProducerStateManager`). Detects duplicate and out-of-order batches
 * (KIP-98), and tracks open transactions.
 */
export class ProducerState {
  /** The state reflects all batches before this offset. */
  endOffset = 0
  #producers = new Map<number, ProducerEntry>()
  /** Maps the first offset of each open transaction to its producer ID, in offset order. */
  #ongoing = new Map<number, number>()
  /** Completed transactions whose marker is not yet below the high watermark. */
  #unreplicated: CompletedTxn[] = []

  #verifications = new Verifications()
  private readonly config: () => ProducerStateConfig

  /** @param config returns the current settings */
  constructor(config: () => ProducerStateConfig) {
    this.config = config
  }

  get size(): number {
    return this.#producers.size
  }

  /** First offset of the earliest transaction that is open or whose marker is not yet replicated (KIP-98). */
  get firstUnstableOffset(): number | undefined {
    const ongoing = this.#ongoing.keys().next().value
    let first = ongoing
    for (const txn of this.#unreplicated) {
      if (first === undefined || txn.firstOffset < first) first = txn.firstOffset
    }
    return first
  }

  /**
   * Validates a producer's batch before it is appended.
   *
   * @returns the original batch if this one is a duplicate
   * @throws KafkaError as {@link checkProducerBatch}
   */
  check(
    batches: Buffer,
    at: number,
    origin: AppendOrigin,
    context: TransactionContext = {},
  ): ProducerBatch | undefined {
    const id = producerId(batches, at)
    const entry = this.#producers.get(id)
    if (origin === AppendOrigin.CLIENT) {
      const sequence = baseSequence(batches, at)
      const epoch = producerEpoch(batches, at)
      const duplicate = entry?.findDuplicate(epoch, sequence, lastSequence(batches, at))
      if (duplicate !== undefined) return duplicate
    }
    checkProducerBatch(batches, at, {
      entry,
      verification: this.#verifications.get(id),
      requiresVerification: isTransactional(batches, at) && this.config().verifiesTransactions,
      origin,
      context,
    })
    return undefined
  }

  /** Takes over the pending verifications of a log that this log replaces. */
  takeVerifications(from: ProducerState): void {
    this.#verifications = from.#verifications
  }

  /** See `Log.beginVerification`. */
  beginVerification(batch: TransactionalBatch, nowMs: number): VerificationGuard | undefined {
    const entry = this.#producers.get(batch.producerId)
    if (entry !== undefined) requireCurrentEpoch(entry, batch.producerEpoch)
    if (isInTransaction(entry, batch.producerEpoch)) return undefined
    return this.#verifications.begin(batch, nowMs)
  }

  /**
   * Applies a batch with assigned offsets, without validating it. Also used to replay a log.
   *
   * @returns the transaction that the batch ends, if any; the caller must pass it to {@link completeTxn}
   */
  add(batches: Buffer, at: number): CompletedTxn | undefined {
    this.endOffset = lastOffset(batches, at) + 1
    const id = producerId(batches, at)
    if (id < 0) return undefined
    if (isControl(batches, at)) {
      this.#verifications.endBefore(id, producerEpoch(batches, at))
      return this.#addMarker(batches, at, id)
    }
    if (isTransactional(batches, at)) this.#verifications.end(id)
    const first = baseOffset(batches, at)
    const last = lastOffset(batches, at)
    const entry = this.#entryOf(id)
    entry.addBatch(
      producerEpoch(batches, at),
      lastSequence(batches, at),
      last,
      last - first,
      maxTimestamp(batches, at),
    )
    if (entry.currentTxnFirstOffset < 0 && isTransactional(batches, at)) {
      entry.currentTxnFirstOffset = first
      this.#ongoing.set(first, id)
    }
    return undefined
  }

  /** Returns the last stable offset after this transaction completes (KIP-98). */
  lastStableOffsetAfter(completed: CompletedTxn): number {
    for (const [firstOffset, id] of this.#ongoing)
      if (id !== completed.producerId) return firstOffset
    return completed.lastOffset + 1
  }

  /** Completes a transaction. If it was aborted, returns the entry for the transaction index. */
  completeTxn(completed: CompletedTxn): AbortedTxn | undefined {
    const lastStableOffset = this.lastStableOffsetAfter(completed)
    this.#ongoing.delete(completed.firstOffset)
    this.#unreplicated.push(completed)
    const { producerId, firstOffset, lastOffset, isAborted } = completed
    return isAborted ? { producerId, firstOffset, lastOffset, lastStableOffset } : undefined
  }

  onHighWatermarkUpdated(highWatermark: number): void {
    if (this.#unreplicated.length === 0) return
    this.#unreplicated = this.#unreplicated.filter((txn) => txn.lastOffset >= highWatermark)
  }

  removeExpired(nowMs: number): void {
    this.#verifications.removeExpired(nowMs, this.config().expirationMs)
    for (const [id, entry] of this.#producers) {
      if (this.#isExpired(entry, nowMs)) this.#producers.delete(id)
    }
  }

  hasExpired(nowMs: number): boolean {
    return [...this.#producers.values()].some((entry) => this.#isExpired(entry, nowMs))
  }

  clear(endOffset: number): void {
    this.#producers.clear()
    this.#ongoing.clear()
    this.#unreplicated = []
    this.endOffset = endOffset
  }

  /** Takes over the state of `rebuilt`, which must not be used afterwards. */
  replaceWith(rebuilt: ProducerState): void {
    this.#producers = rebuilt.#producers
    this.#ongoing = rebuilt.#ongoing
    this.#unreplicated = rebuilt.#unreplicated
    this.endOffset = rebuilt.endOffset
  }

  /** Returns the content of the snapshot file for {@link endOffset}. */
  snapshot(): Buffer {
    return encodeProducerSnapshot(this.#producers)
  }

  /**
   * Loads a snapshot file.
   *
   * @returns false if the file is corrupt, in which case the state is empty
   */
  load(endOffset: number, bytes: Buffer, nowMs: number): boolean {
    this.clear(endOffset)
    const entries = decodeProducerSnapshot(bytes)
    if (entries === undefined) return false
    for (const entry of entries) {
      if (!this.#isExpired(entry, nowMs)) this.#producers.set(entry.producerId, entry)
    }
    const open = entries.filter((entry) => entry.currentTxnFirstOffset >= 0)
    open.sort((a, b) => a.currentTxnFirstOffset - b.currentTxnFirstOffset)
    for (const entry of open) this.#ongoing.set(entry.currentTxnFirstOffset, entry.producerId)
    return true
  }

  /** Returns each producer's last write, by producer ID. */
  lastRecords(): Map<number, LastRecord> {
    const records = new Map<number, LastRecord>()
    for (const [id, { lastBatch, epoch }] of this.#producers) {
      records.set(id, { lastDataOffset: lastBatch?.lastOffset, producerEpoch: epoch })
    }
    return records
  }

  summaries(): ProducerSummary[] {
    return [...this.#producers.values()].map((entry) => ({
      producerId: entry.producerId,
      producerEpoch: entry.epoch,
      lastSequence: entry.lastSequence,
      lastTimestamp: entry.lastTimestamp,
      coordinatorEpoch: entry.coordinatorEpoch,
      currentTxnStartOffset: entry.currentTxnFirstOffset,
    }))
  }

  #addMarker(batches: Buffer, at: number, id: number): CompletedTxn | undefined {
    // Compaction may have left an empty control batch after removing the whole transaction.
    const marker = recordsOf(batches, at).next().value as LogRecord | undefined
    if (marker === undefined) return undefined
    const type = controlRecordType(marker.key)
    if (type !== ControlRecordType.COMMIT && type !== ControlRecordType.ABORT) return undefined
    const entry = this.#entryOf(id)
    const firstOffset = entry.currentTxnFirstOffset
    entry.startEpoch(producerEpoch(batches, at))
    entry.coordinatorEpoch = endTxnMarkerCoordinatorEpoch(marker.value)
    entry.lastTimestamp = marker.timestamp
    entry.currentTxnFirstOffset = -1
    if (firstOffset < 0) return undefined
    const isAborted = type === ControlRecordType.ABORT
    return { producerId: id, firstOffset, lastOffset: marker.offset, isAborted }
  }

  #entryOf(id: number): ProducerEntry {
    let entry = this.#producers.get(id)
    if (entry === undefined) {
      entry = new ProducerEntry(id)
      this.#producers.set(id, entry)
    }
    return entry
  }

  #isExpired(entry: ProducerEntry, nowMs: number): boolean {
    if (entry.currentTxnFirstOffset >= 0) return false
    return nowMs - entry.lastTimestamp >= this.config().expirationMs
  }
}
