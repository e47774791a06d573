import {
  attributesOf,
  CompressionType,
  HEADER_SIZE,
  NO_PARTITION_LEADER_EPOCH,
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  NO_SEQUENCE,
  NO_TIMESTAMP,
  TimestampType,
  writeHeader,
} from './batch.ts'
import { compress } from './compression.ts'
import { sizeOfVarint, sizeOfVarlong, writeVarint, writeVarlong } from './varint.ts'

const ATTRIBUTES_SIZE = 1

export interface RecordInput {
  readonly key?: Buffer | null
  readonly value?: Buffer | null
  readonly headers?: readonly { readonly key: string; readonly value: Buffer | null }[]
  /** Milliseconds since the Unix epoch; the batch's `timestamp` if left out. */
  readonly timestamp?: number
  /** Defaults to the record's index. It is larger where compaction left gaps. */
  readonly offsetDelta?: number
}

export interface BatchInput {
  readonly baseOffset?: number
  readonly records: readonly RecordInput[]
  /** Default timestamp of the records (default: -1). */
  readonly timestamp?: number
  readonly timestampType?: TimestampType
  readonly compression?: CompressionType
  /** Defaults to the codec's default level. */
  readonly compressionLevel?: number
  readonly partitionLeaderEpoch?: number
  readonly producerId?: number
  readonly producerEpoch?: number
  readonly baseSequence?: number
  readonly transactional?: boolean
  readonly control?: boolean
  /** Exceeds the last record's delta if compaction removed the records after it. */
  readonly lastOffsetDelta?: number
  /** The time after which compaction may remove tombstones and markers (KIP-534). */
  readonly deleteHorizonMs?: number
}

/** The records of a batch, by index. They need not exist as objects. */
export interface RecordList {
  readonly count: number
  /** Undefined stands for the batch's `timestamp`. */
  timestampOf(index: number): number | undefined
  offsetDeltaOf(index: number): number
  /** Returns the encoded size of a record's key, value and headers. */
  contentSizeOf(index: number): number
  /** Writes them, and returns the position after them. */
  writeContent(index: number, target: Buffer, at: number): number
}

class InputList implements RecordList {
  private readonly records: readonly RecordInput[]

  constructor(records: readonly RecordInput[]) {
    this.records = records
  }

  get count(): number {
    return this.records.length
  }

  timestampOf(index: number): number | undefined {
    return this.records[index]!.timestamp
  }

  offsetDeltaOf(index: number): number {
    return this.records[index]!.offsetDelta ?? index
  }

  contentSizeOf(index: number): number {
    return sizeOfContent(this.records[index]!)
  }

  writeContent(index: number, target: Buffer, at: number): number {
    return writeContent(target, at, this.records[index]!)
  }
}

/** Encodes the records as one v2 batch, including its checksum. */
export const buildBatch = (input: BatchInput): Buffer =>
  buildBatchOf(new InputList(input.records), input)

/** Like {@link buildBatch}, for records in any form. */
export function buildBatchOf(records: RecordList, input: Omit<BatchInput, 'records'>): Buffer {
  const { count } = records
  const timestamp = input.timestamp ?? NO_TIMESTAMP
  const timestampType = input.timestampType ?? TimestampType.CREATE_TIME
  let maxTimestamp = count === 0 ? timestamp : (records.timestampOf(0) ?? timestamp)
  const baseTimestamp = input.deleteHorizonMs ?? maxTimestamp
  const bodySizes: number[] = []
  let recordsSize = 0
  for (let index = 0; index < count; index++) {
    const recordTimestamp = records.timestampOf(index) ?? timestamp
    maxTimestamp = Math.max(maxTimestamp, recordTimestamp)
    const deltasSize =
      sizeOfVarlong(recordTimestamp - baseTimestamp) + sizeOfVarint(records.offsetDeltaOf(index))
    const bodySize = ATTRIBUTES_SIZE + deltasSize + records.contentSizeOf(index)
    bodySizes.push(bodySize)
    recordsSize += sizeOfVarint(bodySize) + bodySize
  }
  const compression = input.compression ?? CompressionType.NONE
  const isPlain = compression === CompressionType.NONE
  let at = isPlain ? HEADER_SIZE : 0
  const plain = Buffer.allocUnsafe(at + recordsSize)
  for (let index = 0; index < count; index++) {
    at = writeVarint(plain, at, bodySizes[index]!)
    plain[at++] = 0
    at = writeVarlong(plain, at, (records.timestampOf(index) ?? timestamp) - baseTimestamp)
    at = writeVarint(plain, at, records.offsetDeltaOf(index))
    at = records.writeContent(index, plain, at)
  }
  const batch = isPlain ? plain : compress(compression, plain, input.compressionLevel, HEADER_SIZE)
  writeHeader(batch, 0, batch.length, {
    baseOffset: input.baseOffset ?? 0,
    partitionLeaderEpoch: input.partitionLeaderEpoch ?? NO_PARTITION_LEADER_EPOCH,
    attributes: attributesOf({
      compression,
      timestampType,
      transactional: input.transactional ?? false,
      control: input.control ?? false,
      deleteHorizon: input.deleteHorizonMs !== undefined,
    }),
    lastOffsetDelta: input.lastOffsetDelta ?? (count === 0 ? 0 : records.offsetDeltaOf(count - 1)),
    baseTimestamp,
    maxTimestamp: timestampType === TimestampType.LOG_APPEND_TIME ? timestamp : maxTimestamp,
    producerId: input.producerId ?? NO_PRODUCER_ID,
    producerEpoch: input.producerEpoch ?? NO_PRODUCER_EPOCH,
    baseSequence: input.baseSequence ?? NO_SEQUENCE,
    recordsCount: count,
  })
  return batch
}

/** Returns the encoded size of a record's key, value and headers. */
export function sizeOfContent({ key, value, headers = [] }: RecordInput): number {
  let size = sizeOfNullable(key) + sizeOfNullable(value) + sizeOfVarint(headers.length)
  for (const header of headers) {
    const keyLength = Buffer.byteLength(header.key)
    size += sizeOfVarint(keyLength) + keyLength + sizeOfNullable(header.value)
  }
  return size
}

function sizeOfNullable(bytes: Buffer | null | undefined): number {
  return bytes ? sizeOfVarint(bytes.length) + bytes.length : 1
}

/** Writes a record's key, value and headers. @returns the position after them */
export function writeContent(target: Buffer, start: number, record: RecordInput): number {
  const { key, value, headers = [] } = record
  let at = writeNullable(target, start, key)
  at = writeNullable(target, at, value)
  at = writeVarint(target, at, headers.length)
  for (const header of headers) {
    at = writeVarint(target, at, Buffer.byteLength(header.key))
    at += target.write(header.key, at)
    at = writeNullable(target, at, header.value)
  }
  return at
}

function writeNullable(target: Buffer, at: number, bytes: Buffer | null | undefined): number {
  if (!bytes) return writeVarint(target, at, -1)
  const start = writeVarint(target, at, bytes.length)
  target.set(bytes, start)
  return start + bytes.length
}
