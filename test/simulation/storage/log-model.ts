import assert from 'node:assert/strict'
import {
  baseOffset,
  baseSequence,
  batchesOf,
  isChecksumValid,
  lastOffset,
  partitionLeaderEpoch,
} from '../../../src/protocol/records/batch.ts'
import { recordsOf } from '../../../src/protocol/records/record.ts'
import type { AbortedTxn } from '../../../src/storage/index/transaction-index.ts'

export interface ModelRecord {
  readonly offset: number
  readonly key: string
  readonly value: string | null
  readonly batch: ModelBatch
  /** Compaction has been allowed to remove the record at some point. */
  isRemovable: boolean
}

export interface ModelBatch {
  readonly baseOffset: number
  readonly lastOffset: number
  readonly epoch: number
  readonly sequence: number
  readonly timestamp: number
  readonly transaction: ModelTransaction | undefined
  readonly marker: 'COMMIT' | 'ABORT' | undefined
  readonly records: ModelRecord[]
}

export interface ModelTransaction {
  readonly producerId: number
  readonly firstOffset: number
  end: ModelBatch | undefined
}

const text = (bytes: Buffer | null) => bytes?.toString('hex') ?? null

/**
 * The expected content of a log: every submitted batch, acknowledged or not, that has not been
 * truncated. A record may be absent only before the log start offset, or if compaction may remove it.
 */
export class LogModel {
  batches: ModelBatch[] = []
  records: ModelRecord[] = []
  transactions: ModelTransaction[] = []
  startOffset = 0
  nextOffset = 0
  /** Records before this offset were acknowledged, and must survive a process kill. */
  writtenOffset = 0
  /** Records before this offset were flushed, and must survive a power loss. */
  durableOffset = 0
  /** The log end offset when the producer state was last rebuilt. */
  #rebuiltOffset = 0

  openTransaction(producerId: number): ModelTransaction | undefined {
    return this.transactions.find((each) => each.producerId === producerId && !each.end)
  }

  /** Adds a batch whose offsets are assigned. It is transactional if it has a `producerId`. */
  append(bytes: Buffer, timestamp: number, producerId?: number, marker?: ModelBatch['marker']) {
    const first = baseOffset(bytes, 0)
    assert.ok(first >= this.nextOffset, `offset ${first} was assigned twice`)
    if (producerId !== undefined && !this.openTransaction(producerId)) {
      this.transactions.push({ producerId, firstOffset: first, end: undefined })
    }
    const batch: ModelBatch = {
      baseOffset: first,
      lastOffset: lastOffset(bytes, 0),
      epoch: partitionLeaderEpoch(bytes, 0),
      sequence: baseSequence(bytes, 0),
      timestamp,
      transaction: producerId === undefined ? undefined : this.openTransaction(producerId),
      marker,
      records: [],
    }
    for (const { offset, key, value } of recordsOf(bytes, 0)) {
      batch.records.push({ offset, key: text(key)!, value: text(value), batch, isRemovable: false })
    }
    if (marker) batch.transaction!.end = batch
    this.batches.push(batch)
    this.records.push(...batch.records)
    this.nextOffset = batch.lastOffset + 1
  }

  /** Checks that a batch reported as a duplicate repeats the sequence of the one at `offset`. */
  checkDuplicate(bytes: Buffer, producerId: number | undefined, offset: number): void {
    const original = this.batches.find((batch) => batch.baseOffset === offset)
    assert.deepEqual(
      [original?.transaction?.producerId, original?.sequence, original?.records.length],
      [producerId, baseSequence(bytes, 0), [...recordsOf(bytes, 0)].length],
    )
  }

  /** Applies a completed truncation or recovery. */
  truncateTo(offset: number): void {
    this.batches = this.batches.filter((batch) => batch.lastOffset < offset)
    this.records = this.batches.flatMap((batch) => batch.records)
    this.transactions = this.transactions.filter((each) => each.firstOffset < offset)
    for (const each of this.transactions) {
      if (each.end && each.end.lastOffset >= offset) each.end = undefined
    }
    this.startOffset = Math.min(this.startOffset, offset)
    this.nextOffset = offset
    this.writtenOffset = offset
    this.durableOffset = Math.min(this.durableOffset, offset)
    this.#rebuiltOffset = offset
  }

  /** Marks the records that a compaction up to `endOffset` may remove. */
  allowCompaction(endOffset: number): void {
    const stable = this.records.filter(({ offset }) => offset < endOffset)
    const laterKeys = new Set<string>()
    const retained = new Set<ModelTransaction | undefined>()
    for (const record of stable.filter(({ batch }) => !batch.marker).reverse()) {
      const { key, value, batch, offset } = record
      const isAborted = batch.transaction?.end?.marker === 'ABORT'
      if (isAborted || value === null || laterKeys.has(key)) record.isRemovable = true
      if (!isAborted) laterKeys.add(key)
      if (!record.isRemovable && offset >= this.startOffset) retained.add(batch.transaction)
    }
    for (const record of stable) {
      if (record.batch.marker && !retained.has(record.batch.transaction)) record.isRemovable = true
    }
  }

  /** Returns the records that must be present from `from` up to, but not including, `to`. */
  required(from: number, to: number): ModelRecord[] {
    return this.records.filter(
      (each) => !each.isRemovable && each.offset >= from && each.offset < to,
    )
  }

  /** Checks that `bytes` hold only expected batches, in order and unchanged, and returns them. */
  identify(bytes: Buffer): { batches: ModelBatch[]; records: Set<ModelRecord> } {
    const batches: ModelBatch[] = []
    const records = new Set<ModelRecord>()
    for (const at of batchesOf(bytes)) {
      const first = baseOffset(bytes, at)
      const batch = this.batches.find((each) => each.baseOffset === first)
      assert.ok(batch && isChecksumValid(bytes, at), `unexpected batch at offset ${first}`)
      assert.ok(first > (batches.at(-1)?.lastOffset ?? -1), `offset ${first} is out of order`)
      assert.equal(partitionLeaderEpoch(bytes, at), batch.epoch, `epoch of offset ${first}`)
      batches.push(batch)
      for (const { offset, key, value, timestamp } of recordsOf(bytes, at)) {
        const record: ModelRecord | undefined = batch.records[offset - first]
        const isSame: boolean = record?.key === text(key) && record.value === text(value)
        assert.ok(isSame && timestamp === batch.timestamp, `the record at ${offset} has changed`)
        records.add(record!)
      }
    }
    return { batches, records }
  }

  checkComplete(found: ReadonlySet<ModelRecord>, from: number, to: number): void {
    const lost = this.required(from, to).find((record) => !found.has(record))
    assert.ok(!lost, `offset ${lost?.offset} is missing from the range ${from} to ${to}`)
  }

  /** Checks that no tombstone or marker was removed while records that depend on it remain. */
  checkCompaction(found: ReadonlySet<ModelRecord>): void {
    const presentKeys = new Set<string>()
    for (const record of this.records.filter(({ offset }) => offset >= this.startOffset)) {
      const { key, offset, batch } = record
      const end = batch.transaction?.end
      if (found.has(record)) {
        assert.ok(!end || found.has(end.records[0]!), `the marker for offset ${offset} is missing`)
        if (!batch.marker && end?.marker !== 'ABORT') presentKeys.add(key)
      } else if (record.value === null && !batch.transaction) {
        assert.ok(!presentKeys.has(key), `a value outlived its tombstone at offset ${offset}`)
      }
    }
  }

  /** Filters a response as a `read_committed` consumer does, and checks what it would deliver. */
  checkIsolation(found: ReadonlySet<ModelRecord>, from: number, aborted: readonly AbortedTxn[]) {
    const ahead = [...aborted].sort((a, b) => a.firstOffset - b.firstOffset)
    const aborting = new Set<number>()
    for (const { offset, batch } of found) {
      while (ahead[0] && ahead[0].firstOffset <= offset) aborting.add(ahead.shift()!.producerId)
      if (!batch.transaction || offset < from) continue
      const { producerId, end } = batch.transaction
      if (batch.marker === 'ABORT') aborting.delete(producerId)
      if (batch.marker) continue
      const seen = aborting.has(producerId) ? 'ABORT' : 'COMMIT'
      assert.ok(seen === end?.marker, `offset ${offset} is read as ${seen}, not as ${end?.marker}`)
    }
  }

  /**
   * Returns the bounds of the last stable offset. They differ only after the producer state has been
   * rebuilt. As in Kafka, a rebuild cannot see deleted or compacted records, and a snapshot does not
   * record whether a marker was replicated.
   */
  lastStableRange(startOffset: number, highWatermark: number): [number, number] {
    let [lowest, highest] = [highWatermark, highWatermark]
    for (const transaction of this.transactions) {
      const markerOffset = transaction.end?.lastOffset ?? Infinity
      if (markerOffset < highWatermark) continue
      lowest = Math.min(lowest, transaction.firstOffset)
      if (markerOffset < this.#rebuiltOffset) continue
      const known = this.records.find(({ batch, offset, isRemovable }) => {
        if (batch.transaction !== transaction || batch.marker) return false
        return offset >= this.#rebuiltOffset || (offset >= startOffset && !isRemovable)
      })
      highest = Math.min(highest, known?.batch.baseOffset ?? Infinity)
    }
    return [Math.max(lowest, startOffset), Math.max(highest, startOffset)]
  }

  /** Notes that a truncation in progress may rebuild the producer state at any moment. */
  expectRebuild(): void {
    this.#rebuiltOffset = this.nextOffset
  }
}
