import type { Job } from '../../env/threads/executor.ts'
import {
  attributesOf,
  baseOffset,
  baseSequence,
  baseTimestamp,
  batchAt,
  batchesOf,
  CompressionType,
  compressionType,
  deleteHorizonMs,
  HEADER_SIZE,
  isChecksumValid,
  isControl,
  isTransactional,
  lastOffset,
  lastOffsetDelta,
  maxTimestamp,
  NO_TIMESTAMP,
  partitionLeaderEpoch,
  producerEpoch,
  producerId,
  recordsCount,
  TimestampType,
  timestampType,
  writeHeader,
} from '../../protocol/records/batch.ts'
import { compress, compressStream } from '../../protocol/records/compression.ts'
import { rewriteRecords } from '../../protocol/records/recompression.ts'
import { RecordCursor, type RecordOutline } from '../../protocol/records/record-scan.ts'
import {
  sizeOfVarint,
  sizeOfVarlong,
  writeVarint,
  writeVarlong,
} from '../../protocol/records/varint.ts'
import { type Key, scanKeys } from './key-hash.ts'
import { OffsetMap } from './offset-map.ts'

/** Flags that a batch's header and the earlier batches determine. */
export const BatchFlag = {
  /** The batch belongs to an aborted transaction, or is a marker whose transaction has no batches left. */
  DISCARDABLE: 1,
  /** The batch header is retained even if no record is. */
  RETAIN_EMPTY: 2,
} as const

export interface BatchesToClean {
  /** Complete batches. */
  readonly batches: Buffer
  /** The {@link BatchFlag}s of each batch. */
  readonly flags: Uint8Array
  /** The shared memory of an {@link OffsetMap}. */
  readonly table: Uint8Array
  /** The map covers all keys from this offset to `latestOffset`. */
  readonly firstOffset: number
  readonly latestOffset: number
  /** Start time of the cleaning. */
  readonly nowMs: number
  /** `delete.retention.ms` */
  readonly deleteRetentionMs: number
}

/**
 * Filters batches, preserving offsets and sequence numbers (Kafka's `MemoryRecords.filterTo` with the
 * cleaner's filter).
 *
 * @throws Error for an invalid CRC, which rewriting the batch would hide; KafkaError CORRUPT_MESSAGE,
 *   INVALID_RECORD
 */
export const cleanBatches: Job<BatchesToClean, { readonly batches: Buffer }> = {
  name: 'cleanBatches',
  run: async (input) => {
    const { batches, flags } = input
    const map = new OffsetMap(input.table, input.firstOffset)
    const kept: Buffer[] = []
    let index = 0
    for (const at of batchesOf(batches)) {
      if (!isChecksumValid(batches, at)) {
        throw new Error(`the batch up to offset ${lastOffset(batches, at)} has a wrong checksum`)
      }
      const filter = new BatchFilter(batchAt(batches, at), flags[index++]!, map, input)
      const cleaned = filter.cleanInMemory() ?? (await filter.cleanStreamed())
      kept.push(cleaned)
    }
    return { batches: Buffer.concat(kept) }
  },
}

const NOTHING = Buffer.alloc(0)

/** A retained record and the position of its key, value and headers in the decompressed batch. */
type RetainedRecord = Pick<RecordOutline, 'offsetDelta' | 'payloadStart' | 'end'> & {
  readonly timestamp: number
}

/**
 * Cleans one batch. The result is empty, the batch itself, or a new batch.
 *
 * A tombstone, or a marker whose transaction is gone, is retained for `delete.retention.ms` after the
 * first cleaning that finds it. Until then the batch header carries the delete horizon (KIP-534).
 */
class BatchFilter {
  readonly #isMarker: boolean
  readonly #horizonMs: number | undefined
  readonly #isPastHorizon: boolean
  readonly #baseOffset: number
  readonly #baseTimestamp: number
  /** The timestamp of all records in a LogAppendTime batch. */
  readonly #appendTime: number | undefined
  /** These describe the records retained so far. */
  #count = 0
  #hasTombstones = false
  #firstTimestamp = NO_TIMESTAMP
  #maxTimestamp = Number.NEGATIVE_INFINITY
  private readonly batch: Buffer
  private readonly flags: number
  private readonly map: OffsetMap
  private readonly rules: BatchesToClean

  constructor(batch: Buffer, flags: number, map: OffsetMap, rules: BatchesToClean) {
    this.batch = batch
    this.flags = flags
    this.map = map
    this.rules = rules
    this.#isMarker = isControl(batch, 0)
    this.#horizonMs = deleteHorizonMs(batch, 0)
    this.#isPastHorizon = this.#horizonMs !== undefined && this.#horizonMs <= rules.nowMs
    this.#baseOffset = baseOffset(batch, 0)
    this.#baseTimestamp = baseTimestamp(batch, 0)
    const isAppendTime = timestampType(batch, 0) === TimestampType.LOG_APPEND_TIME
    this.#appendTime = isAppendTime ? maxTimestamp(batch, 0) : undefined
  }

  /** Returns undefined if the records are too large to hold in memory. */
  cleanInMemory(): Buffer | undefined {
    const { batch } = this
    const isDiscarded =
      this.flags & BatchFlag.DISCARDABLE && (!this.#isMarker || this.#isPastHorizon)
    if (isDiscarded) return this.#withoutRecords()
    const cursor = RecordCursor.open(batch, 0)
    if (cursor === undefined) return undefined
    const { record, content } = cursor
    const records: RetainedRecord[] = []
    while (cursor.next()) {
      if (!this.#retain(record, content)) continue
      const { offsetDelta, payloadStart, end } = record
      records.push({ timestamp: this.#timestampOf(record), offsetDelta, payloadStart, end })
    }
    const result = this.#withoutRewrite()
    if (result !== undefined) return result
    const plain = encodeRecords(content, records, this.#newBaseTimestamp())
    const type = compressionType(batch, 0) as CompressionType
    if (type === CompressionType.NONE) return this.#withHeader(plain)
    return this.#withHeader(compress(type, plain.subarray(HEADER_SIZE), undefined, HEADER_SIZE))
  }

  /** Selects the records in one pass and copies them in another, in bounded memory. */
  async cleanStreamed(): Promise<Buffer> {
    const { batch } = this
    const retainedBits = new Uint8Array(Math.ceil(recordsCount(batch, 0) / 8))
    for await (const [record, key] of scanKeys(batch)) {
      if (this.#retain(record, key)) retainedBits[record.index >> 3]! |= 1 << (record.index & 7)
    }
    const result = this.#withoutRewrite()
    if (result !== undefined) return result
    const base = this.#newBaseTimestamp()
    const content = rewriteRecords(batch, (record) =>
      retainedBits[record.index >> 3]! & (1 << (record.index & 7))
        ? { offsetDelta: record.offsetDelta, timestampDelta: this.#timestampOf(record) - base }
        : undefined,
    )
    const type = compressionType(batch, 0) as CompressionType
    return this.#withHeader(await compressStream(type, content, undefined, HEADER_SIZE))
  }

  /** Decides whether a record is retained, and counts it if so. */
  #retain(record: RecordOutline, key: Key): boolean {
    const { offsetDelta, keyStart, keySize, valueSize } = record
    const offset = this.#baseOffset + offsetDelta
    const isTombstone = valueSize < 0
    if (!this.#isMarker && offset <= this.rules.latestOffset) {
      if (isTombstone && this.#isPastHorizon) return false
      const start = keySize < 0 ? -1 : keyStart
      if (this.map.isOutdated(key, offset, start, keyStart + keySize)) return false
    }
    const timestamp = this.#timestampOf(record)
    if (this.#count++ === 0) this.#firstTimestamp = timestamp
    if (timestamp > this.#maxTimestamp) this.#maxTimestamp = timestamp
    this.#hasTombstones ||= isTombstone
    return true
  }

  #timestampOf({ timestampDelta }: RecordOutline): number {
    return this.#appendTime ?? this.#baseTimestamp + timestampDelta
  }

  #newHorizonMs(): number | undefined {
    if (this.#horizonMs !== undefined) return this.#horizonMs
    const needsHorizon =
      this.#hasTombstones || (this.#isMarker && this.flags & BatchFlag.DISCARDABLE)
    const { nowMs, deleteRetentionMs } = this.rules
    return needsHorizon ? Math.min(nowMs + deleteRetentionMs, Number.MAX_SAFE_INTEGER) : undefined
  }

  #newBaseTimestamp(): number {
    return this.#newHorizonMs() ?? this.#firstTimestamp
  }

  /** Returns the result, unless the retained records have to be encoded again. */
  #withoutRewrite(): Buffer | undefined {
    if (this.#count === 0) return this.#withoutRecords()
    const isUnchanged =
      this.#count === recordsCount(this.batch, 0) && this.#newHorizonMs() === this.#horizonMs
    return isUnchanged ? this.batch : undefined
  }

  #withoutRecords(): Buffer {
    return this.flags & BatchFlag.RETAIN_EMPTY ? emptied(this.batch, 0) : NOTHING
  }

  /** Writes the header into the space that is reserved before the retained records. */
  #withHeader(cleaned: Buffer): Buffer {
    const { batch } = this
    const type = compressionType(batch, 0) as CompressionType
    writeHeader(cleaned, 0, cleaned.length, {
      ...headerOf(batch, 0, type, this.#newHorizonMs()),
      baseTimestamp: this.#newBaseTimestamp(),
      maxTimestamp: this.#maxTimestamp,
      recordsCount: this.#count,
    })
    return cleaned
  }
}

/** Encodes the records after space for a batch header. */
function encodeRecords(content: Buffer, records: readonly RetainedRecord[], base: number): Buffer {
  let size = 0
  for (const { timestamp, offsetDelta, payloadStart, end } of records) {
    const bodySize = sizeOfBody(timestamp - base, offsetDelta, end - payloadStart)
    size += sizeOfVarint(bodySize) + bodySize
  }
  const plain = Buffer.allocUnsafe(HEADER_SIZE + size)
  let to = HEADER_SIZE
  for (const { timestamp, offsetDelta, payloadStart, end } of records) {
    to = writeVarint(plain, to, sizeOfBody(timestamp - base, offsetDelta, end - payloadStart))
    plain[to++] = 0
    to = writeVarlong(plain, to, timestamp - base)
    to = writeVarint(plain, to, offsetDelta)
    to += content.copy(plain, to, payloadStart, end)
  }
  return plain
}

/** Returns a record's size without its length field. The first byte holds the unused attributes. */
const sizeOfBody = (timestampDelta: number, offsetDelta: number, contentSize: number): number =>
  1 + sizeOfVarlong(timestampDelta) + sizeOfVarint(offsetDelta) + contentSize

/** Returns the batch's header without any records. */
function emptied(bytes: Buffer, at: number): Buffer {
  const batch = Buffer.allocUnsafe(HEADER_SIZE)
  writeHeader(batch, 0, HEADER_SIZE, {
    ...headerOf(bytes, at, CompressionType.NONE, undefined),
    baseTimestamp: NO_TIMESTAMP,
    maxTimestamp: maxTimestamp(bytes, at),
    recordsCount: 0,
  })
  return batch
}

/** Returns the header fields that cleaning preserves. */
function headerOf(
  bytes: Buffer,
  at: number,
  compression: CompressionType,
  horizonMs: number | undefined,
) {
  return {
    baseOffset: baseOffset(bytes, at),
    partitionLeaderEpoch: partitionLeaderEpoch(bytes, at),
    attributes: attributesOf({
      compression,
      timestampType: timestampType(bytes, at),
      transactional: isTransactional(bytes, at),
      control: isControl(bytes, at),
      deleteHorizon: horizonMs !== undefined,
    }),
    lastOffsetDelta: lastOffsetDelta(bytes, at),
    producerId: producerId(bytes, at),
    producerEpoch: producerEpoch(bytes, at),
    baseSequence: baseSequence(bytes, at),
  }
}
