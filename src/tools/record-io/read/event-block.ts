import { writeVarint } from '../../../protocol/records/varint.ts'
import { type GrowingBuffer, RangeCopier } from '../../../util/growing-buffer.ts'
import { PackedRecords, type PreparedRecord } from '../write/packed-records.ts'

const MAX_VARINT_BYTES = 5
const NULL_LENGTH = -1
const LINE_FEED = 0x0a

/** Returns the name of an event in errors. */
export const eventAt = (line: number): string => `line ${line}: the event`

/** Concatenated values, and the end of each. */
export interface JoinedValues {
  readonly data: Buffer
  readonly ends: readonly number[]
}

/**
 * Consecutive events of a text file, without an object each. They have no partitions and no headers. A reader may
 * reuse the block for its next events, so a caller that reads ahead must copy it.
 */
export class EventBlock {
  /** A row's position is the number of its line. */
  readonly records = new PackedRecords()
  /** The names of the events in errors, if their lines do not identify them. */
  places: readonly string[] | undefined
  /** Returns the cells of a CSV event, by column. */
  cellsOf: ((row: number) => ReadonlyMap<string, string>) | undefined
  /** Warnings about the input as a whole. */
  warnings: readonly string[] = []
  topic: string

  /** @param expectedBytes the size for which to reserve memory */
  constructor(topic = '', expectedBytes = 0) {
    this.topic = topic
    this.records.content.reserve(expectedBytes)
    this.records.placeOf = (row) => this.#placeOf(row, this.records.positionOf(row))
  }

  /** Replaces the events with those of another block. */
  copyFrom(other: EventBlock): void {
    this.#clearFor(other)
    this.records.addAll(other.records)
  }

  /** Returns the name of the event that is added next. */
  nextPlace(line: number): string {
    return this.#placeOf(this.records.count, line)
  }

  add(record: PreparedRecord, line: number): void {
    this.records.add(record, line)
  }

  /** Appends the key of the next event, or after that its value. */
  appendRange(bytes: Buffer, start: number, end: number): void {
    this.#appendLength(end - start)
    this.records.content.appendRange(bytes, start, end)
  }

  /** Like {@link appendRange}, for a whole buffer or null. */
  append(bytes: Buffer | null): void {
    this.#appendLength(bytes === null ? NULL_LENGTH : bytes.length)
    if (bytes !== null) this.records.content.append(bytes)
  }

  /** Completes the event whose key and value have been appended. */
  endEvent(line: number, timestamp: number | undefined): void {
    const { records } = this
    const headerCount = 0
    this.#appendLength(headerCount)
    records.endRow(line)
    if (timestamp !== undefined) records.setTimestamp(records.count - 1, timestamp)
  }

  /** Returns the values, each followed by LF, in the memory of a buffer. */
  valueLines(lines: GrowingBuffer): JoinedValues {
    const { records } = this
    // A row has more than one byte apart from its value.
    const bytes = lines.reserve(records.content.length)
    const ends: number[] = []
    for (let row = 0; row < records.count; row++) {
      records.appendValueTo(lines, row)
      bytes[lines.length++] = LINE_FEED
      ends.push(lines.length)
    }
    return { data: lines.take(), ends }
  }

  /**
   * Like {@link copyFrom}, with other values.
   *
   * @param prefix the start of each value
   * @param groups the rests of the values, in the order of the rows
   */
  copyWithValues(other: EventBlock, prefix: Buffer, groups: readonly JoinedValues[]): void {
    this.#clearFor(other)
    const { records } = other
    const { content } = this.records
    // A copier is quick only while its source stays the same.
    const keys = new RangeCopier()
    for (const { data, ends } of groups) {
      let start = 0
      for (const end of ends) {
        const row = this.records.count
        const [keyStart, keyEnd] = [records.startOf(row), records.keyEndOf(row)]
        const target = content.reserve(keyEnd - keyStart)
        content.length = keys.copy(records.content.bytes, keyStart, keyEnd, target, content.length)
        this.#appendLength(prefix.length + end - start)
        content.append(prefix)
        content.appendRange(data, start, end)
        this.endEvent(records.positionOf(row), records.timestampOf(row))
        start = end
      }
    }
  }

  #clearFor(other: EventBlock): void {
    this.records.truncate(0)
    this.topic = other.topic
    this.places = other.places
    this.cellsOf = other.cellsOf
    this.warnings = other.warnings
  }

  #appendLength(length: number): void {
    const { content } = this.records
    content.length = writeVarint(content.reserve(MAX_VARINT_BYTES), content.length, length)
  }

  #placeOf(row: number, line: number): string {
    return this.places?.[row] ?? eventAt(line)
  }
}
