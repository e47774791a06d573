import {
  baseOffset,
  isControl,
  isTransactional,
  type LogRecord,
  producerId,
} from '../../../../src/protocol/records/index.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import { describeBatch, outcomeOf, recordsIn, type TransactionOutcome } from './batch.ts'

/** The part of a transaction that is in one partition. */
export interface Transaction {
  readonly firstOffset: number
  /** Infinite until the marker is committed. */
  markerOffset: number
  /** The first outcome that the marker, the producer or a consumer reported. */
  outcome?: TransactionOutcome
}

/** A committed record. */
export interface Entry {
  readonly record: LogRecord
  /** Its batch, before any compaction. */
  readonly batch: Buffer
  readonly transaction: Transaction | undefined
  /** The next entry with the same key. */
  successor?: Entry
}

/** The model of a partition: every record that was ever below a high watermark. */
export class PartitionHistory {
  /** Indexed by offset. */
  readonly entries: Entry[] = []
  /** DeleteRecords or retention allowed the deletion of the records below this offset. */
  deletableEnd = 0
  /** The highest last stable offset that a replica had while compaction was enabled. */
  compactableEnd = 0
  /** The highest end offset that any replica has written in each leader epoch. */
  readonly appendedEnds = new Map<number, number>()
  readonly #transactions: Transaction[] = []
  readonly #openByProducer = new Map<number, Transaction>()
  readonly #latestByKey = new Map<string, Entry>()
  readonly topic: string
  readonly name: string
  /** The offsets sent in DeleteRecords requests. */
  readonly requestedStarts: Set<number>
  private readonly onCommitted: (batch: Buffer, history: PartitionHistory) => void

  constructor(
    topic: string,
    name: string,
    requestedStarts: Set<number>,
    onCommitted: (batch: Buffer, history: PartitionHistory) => void,
  ) {
    this.topic = topic
    this.name = name
    this.requestedStarts = requestedStarts
    this.onCommitted = onCommitted
  }

  get endOffset(): number {
    return this.entries.length
  }

  append(batch: Buffer): void {
    assertInvariant(
      'committed offsets are contiguous',
      baseOffset(batch, 0) === this.endOffset,
      () => {
        return `${this.name} ends at ${this.endOffset} and continues with ${describeBatch(batch)}`
      },
    )
    const isMarker = isControl(batch, 0)
    if (isMarker) this.#endTransaction(batch)
    const transaction = isMarker ? undefined : this.#transactionOf(batch)
    for (const record of recordsIn(batch)) {
      const entry = { record, batch, transaction }
      this.entries.push(entry)
      if (isMarker || record.key === null) continue
      const key = record.key.toString('latin1')
      const previous = this.#latestByKey.get(key)
      if (previous !== undefined) previous.successor = entry
      this.#latestByKey.set(key, entry)
    }
    this.onCommitted(batch, this)
  }

  /** Records the outcome of the transaction at `offset`. All sources must report the same one. */
  reportOutcome(offset: number, outcome: TransactionOutcome, source: string): void {
    const transaction = this.entries[offset]!.transaction!
    transaction.outcome ??= outcome
    assertInvariant('a transaction has one outcome', transaction.outcome === outcome, () => {
      return `${this.name} offset ${offset} is ${transaction.outcome}, but ${outcome} for ${source}`
    })
  }

  lastStableOffset(highWatermark: number): number {
    const open = this.#transactions.find(({ markerOffset }) => markerOffset >= highWatermark)
    return Math.min(open?.firstOffset ?? highWatermark, highWatermark)
  }

  /**
   * Returns whether compaction may have removed a record, because it is aborted or superseded.
   * Tombstones and markers do not expire: a run is shorter than `delete.retention.ms`.
   */
  isCompactable(offset: number): boolean {
    const entry = this.entries[offset]!
    if (isAborted(entry)) return offset < this.compactableEnd
    let { successor } = entry
    while (successor !== undefined && isAborted(successor)) successor = successor.successor
    return successor !== undefined && successor.record.offset < this.compactableEnd
  }

  #transactionOf(batch: Buffer): Transaction | undefined {
    if (!isTransactional(batch, 0)) return undefined
    let transaction = this.#openByProducer.get(producerId(batch, 0))
    if (transaction === undefined) {
      transaction = { firstOffset: this.endOffset, markerOffset: Number.POSITIVE_INFINITY }
      this.#openByProducer.set(producerId(batch, 0), transaction)
      this.#transactions.push(transaction)
    }
    return transaction
  }

  #endTransaction(marker: Buffer): void {
    const transaction = this.#openByProducer.get(producerId(marker, 0))
    if (transaction === undefined) return
    this.#openByProducer.delete(producerId(marker, 0))
    transaction.markerOffset = this.endOffset
    this.reportOutcome(transaction.firstOffset, outcomeOf(marker), 'its marker')
  }
}

const isAborted = ({ transaction }: Entry): boolean => transaction?.outcome === 'aborted'
