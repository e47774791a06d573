import { type RecordList, sizeOfContent, writeContent } from '../../../protocol/records/builder.ts'
import { type LogRecord, readContent } from '../../../protocol/records/record.ts'
import { VarintReader } from '../../../protocol/records/varint.ts'
import { GrowingBuffer, RangeCopier } from '../../../util/growing-buffer.ts'
import { partitionForKey } from '../../cluster-client/partitioner.ts'

/** The bytes of a record. */
export type RecordContent = Pick<LogRecord, 'key' | 'value' | 'headers'>

/** A record that is ready to be produced. */
export interface PreparedRecord extends RecordContent {
  readonly partition: number | undefined
  /** Undefined stands for the time of writing. */
  readonly timestamp: number | undefined
  /** Whether the record is so large that it needs compression. */
  readonly isCompressed?: boolean
}

/** The size of the records that are divided among partitions together. More records give fuller batches. */
export const FULL_BYTES = 16 * 1024 * 1024
const FULL_ROWS = 200_000

// The numbers of a row. NaN stands for a missing one.
const END = 0
const PARTITION = 1
const TIMESTAMP = 2
const SOURCE = 3
const POSITION = 4
const NUMBERS_PER_ROW = 5

/** Views of the memory of packed records. */
export interface PackedData {
  readonly bytes: Buffer
  readonly numbers: Buffer
}

/** Records without objects of their own. Each row has a key, a value and headers in the format of a batch. */
export class PackedRecords {
  count = 0
  readonly content = new GrowingBuffer()
  /** The rows that are so large that they need compression. */
  compressed = new Set<number>()
  /** Returns a record's name in errors. */
  placeOf: (row: number) => string | undefined = () => undefined
  #numbers: Float64Array = new Float64Array(0)
  readonly #reader = new VarintReader(this.content.bytes)

  static of(records: readonly PreparedRecord[]): PackedRecords {
    const packed = new PackedRecords()
    for (const record of records) packed.add(record)
    return packed
  }

  get data(): PackedData {
    return {
      bytes: this.content.bytes.subarray(0, this.content.length),
      numbers: Buffer.from(
        this.#numbers.buffer,
        0,
        NUMBERS_PER_ROW * Float64Array.BYTES_PER_ELEMENT * this.count,
      ),
    }
  }

  /** Replaces all rows. The caller then fills {@link data} with that of records of this count and size. */
  resize(count: number, size: number): void {
    this.truncate(0)
    this.content.reserve(size)
    this.content.length = size
    this.count = count
    if (this.#numbers.length < NUMBERS_PER_ROW * count)
      this.#numbers = new Float64Array(NUMBERS_PER_ROW * count)
  }

  get isFull(): boolean {
    return this.content.length >= FULL_BYTES || this.count >= FULL_ROWS
  }

  /** Returns the numbers of all rows. */
  rows(): number[] {
    const rows = new Array<number>(this.count)
    for (let row = 0; row < this.count; row++) rows[row] = row
    return rows
  }

  /** Removes the rows from a number on, and keeps their memory. */
  truncate(count: number): void {
    this.count = count
    this.content.length = this.startOf(count)
    for (const row of this.compressed) if (row >= count) this.compressed.delete(row)
  }

  /** Adds a record, with the parameters of {@link endRow}. */
  add(record: PreparedRecord, position = this.count, source = Number.NaN): void {
    const { content, count: row } = this
    content.length = writeContent(content.reserve(sizeOfContent(record)), content.length, record)
    this.endRow(position, source)
    this.#numbers[NUMBERS_PER_ROW * row + PARTITION] = record.partition ?? Number.NaN
    this.#numbers[NUMBERS_PER_ROW * row + TIMESTAMP] = record.timestamp ?? Number.NaN
    if (record.isCompressed) this.compressed.add(row)
  }

  /**
   * Turns the bytes that were appended to {@link content} into a row without a partition or a timestamp.
   *
   * @param position the record's index in its input, or its offset
   * @param source the partition from which it was read
   */
  endRow(position: number, source = Number.NaN): void {
    const at = NUMBERS_PER_ROW * this.count++
    if (at === this.#numbers.length) this.#growNumbers(at + NUMBERS_PER_ROW)
    const numbers = this.#numbers
    numbers[at + END] = this.content.length
    numbers[at + PARTITION] = Number.NaN
    numbers[at + TIMESTAMP] = Number.NaN
    numbers[at + SOURCE] = source
    numbers[at + POSITION] = position
  }

  /** Adds all rows of other records. @param firstPosition the first of their new positions (default: unchanged) */
  addAll(other: PackedRecords, firstPosition?: number): void {
    const { content, count: firstRow } = this
    const offset = content.length
    content.appendRange(other.content.bytes, 0, other.content.length)
    this.count += other.count
    if (this.#numbers.length < NUMBERS_PER_ROW * this.count)
      this.#growNumbers(NUMBERS_PER_ROW * this.count)
    const numbers = this.#numbers
    numbers.set(
      other.#numbers.subarray(0, NUMBERS_PER_ROW * other.count),
      NUMBERS_PER_ROW * firstRow,
    )
    for (let index = 0; index < other.count; index++) {
      const at = NUMBERS_PER_ROW * (firstRow + index)
      numbers[at + END]! += offset
      if (firstPosition !== undefined) numbers[at + POSITION] = firstPosition + index
    }
    for (const row of other.compressed) this.compressed.add(firstRow + row)
  }

  startOf(row: number): number {
    return row === 0 ? 0 : this.endOf(row - 1)
  }

  endOf(row: number): number {
    return this.#numbers[NUMBERS_PER_ROW * row + END]! >>> 0
  }

  sizeOf(row: number): number {
    return this.endOf(row) - this.startOf(row)
  }

  positionOf(row: number): number {
    return this.#numbers[NUMBERS_PER_ROW * row + POSITION]!
  }

  sourceOf(row: number): number | undefined {
    return this.#optional(row, SOURCE)
  }

  timestampOf(row: number): number | undefined {
    return this.#optional(row, TIMESTAMP)
  }

  partitionOf(row: number): number | undefined {
    return this.#optional(row, PARTITION)
  }

  setPartition(row: number, partition: number): void {
    this.#numbers[NUMBERS_PER_ROW * row + PARTITION] = partition
  }

  setTimestamp(row: number, timestamp: number): void {
    this.#numbers[NUMBERS_PER_ROW * row + TIMESTAMP] = timestamp
  }

  /** Returns the position after a record's key. */
  keyEndOf(row: number): number {
    const reader = this.#readerOf(row)
    const length = reader.varint()
    return reader.position + Math.max(0, length)
  }

  /** Appends the bytes of a value that is not null. */
  appendValueTo(target: GrowingBuffer, row: number): void {
    const reader = this.#readerOf(row)
    reader.skip(Math.max(0, reader.varint()))
    const length = reader.varint()
    target.appendRange(reader.buffer, reader.position, reader.position + length)
  }

  /** Returns the size of a record's key and value, without their lengths. */
  dataSizeOf(row: number): number {
    const reader = this.#readerOf(row)
    const keySize = Math.max(0, reader.varint())
    reader.skip(keySize)
    return keySize + Math.max(0, reader.varint())
  }

  hasKey(row: number): boolean {
    return this.#readerOf(row).varint() >= 0
  }

  hasHeaders(row: number): boolean {
    const reader = this.#readerOf(row)
    reader.skip(Math.max(0, reader.varint()))
    reader.skip(Math.max(0, reader.varint()))
    return reader.varint() > 0
  }

  /** Returns the partition that the Java client chooses for a record's key, if it has one. */
  partitionByKey(row: number, partitions: number): number | undefined {
    const reader = this.#readerOf(row)
    const length = reader.varint()
    if (length < 0) return undefined
    return partitionForKey(reader.buffer, partitions, reader.position, reader.position + length)
  }

  /** Decodes a row. The record has its own bytes, because those of the rows are reused. */
  recordAt(row: number): PreparedRecord {
    const bytes = Buffer.from(this.content.bytes.subarray(this.startOf(row), this.endOf(row)))
    this.#reader.reset(bytes, 0, bytes.length)
    const { key, value, headers } = readContent(this.#reader, false)
    const record = {
      key,
      value,
      headers,
      partition: this.partitionOf(row),
      timestamp: this.timestampOf(row),
    }
    return this.compressed.has(row) ? { ...record, isCompressed: true } : record
  }

  #growNumbers(minLength: number): void {
    const larger = new Float64Array(Math.max(minLength, 4 * this.#numbers.length))
    larger.set(this.#numbers)
    this.#numbers = larger
  }

  #readerOf(row: number): VarintReader {
    this.#reader.reset(this.content.bytes, this.startOf(row), this.endOf(row))
    return this.#reader
  }

  #optional(row: number, field: number): number | undefined {
    const value = this.#numbers[NUMBERS_PER_ROW * row + field]!
    return Number.isNaN(value) ? undefined : value
  }
}

/** Some rows of packed records, as the content of a batch. */
export class PackedList implements RecordList {
  readonly count: number
  readonly #copier = new RangeCopier()
  private readonly records: PackedRecords
  private readonly rows: readonly number[]

  constructor(records: PackedRecords, rows: readonly number[]) {
    this.records = records
    this.rows = rows
    this.count = rows.length
  }

  timestampOf(index: number): number | undefined {
    return this.records.timestampOf(this.rows[index]!)
  }

  offsetDeltaOf(index: number): number {
    return index
  }

  contentSizeOf(index: number): number {
    return this.records.sizeOf(this.rows[index]!)
  }

  writeContent(index: number, target: Buffer, at: number): number {
    const { records } = this
    const row = this.rows[index]!
    return this.#copier.copy(
      records.content.bytes,
      records.startOf(row),
      records.endOf(row),
      target,
      at,
    )
  }
}

/** The rows of packed records that are for one topic. */
export interface TopicRows {
  readonly topic: string
  readonly records: PackedRecords
  readonly rows: readonly number[]
}

/** Reads an input from its start. The records of a step are valid until the next one. */
export type PackedSource = () => AsyncIterable<TopicRows>
