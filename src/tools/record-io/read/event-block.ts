import { writeVarint } from '../../../protocol/records/varint.ts'
import { RangeCopier } from '../../../util/growing-buffer.ts'
import { PackedRecords, type PreparedRecord } from '../write/packed-records.ts'

const MAX_VARINT_BYTES = 5
const NULL_LENGTH = -1

/** Returns the name of an event in errors. */
export const eventAt = (line: number): string => `line ${line}: the event`

/** Concatenated values, and the end of each. */
interface JoinedValues {
  readonly data: Buffer
  readonly ends: readonly number[]
}

/**
 * Consecutive events of a text file, without an object each. They have no partitions and no headers. A reader may
 * reuse the block for its next events, so a caller that reads ahead needs a {@link copy}.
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
  readonly topic: string

  /** @param expectedBytes the size for which to reserve memory */
  constructor(topic: string, expectedBytes = 0) {
    this.topic = topic
    this.records.content.reserve(expectedBytes)
    this.records.placeOf = (row) => this.#placeOf(row, this.records.positionOf(row))
  }

  copy(): EventBlock {
    const block = this.#emptyCopy()
    block.records.addAll(this.records)
    return block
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

  /**
   * Returns a copy with other values.
   *
   * @param prefix the start of each value
   * @param groups the rests of the values, in the order of the rows
   */
  withValues(prefix: Buffer, groups: readonly JoinedValues[]): EventBlock {
    const { records } = this
    const block = this.#emptyCopy()
    const { content } = block.records
    // A copier is quick only while its source stays the same.
    const keys = new RangeCopier()
    for (const { data, ends } of groups) {
      let start = 0
      for (const end of ends) {
        const row = block.records.count
        const [keyStart, keyEnd] = [records.startOf(row), records.keyEndOf(row)]
        const target = content.reserve(keyEnd - keyStart)
        content.length = keys.copy(records.content.bytes, keyStart, keyEnd, target, content.length)
        block.#appendLength(prefix.length + end - start)
        content.append(prefix)
        content.appendRange(data, start, end)
        block.endEvent(records.positionOf(row), records.timestampOf(row))
        start = end
      }
    }
    return block
  }

  #emptyCopy(): EventBlock {
    const block = new EventBlock(this.topic, this.records.content.length)
    block.places = this.places
    block.cellsOf = this.cellsOf
    block.warnings = this.warnings
    return block
  }

  #appendLength(length: number): void {
    const { content } = this.records
    content.length = writeVarint(content.reserve(MAX_VARINT_BYTES), content.length, length)
  }

  #placeOf(row: number, line: number): string {
    return this.places?.[row] ?? eventAt(line)
  }
}
