import { SizeLimitError } from '../../../util/text.ts'
import { MapWriter } from '../decoding/map-writer.ts'
import { BinaryReader } from './binary-reader.ts'

/** Maximum number of values, beyond one for each byte read. Nulls and empty records take no bytes. */
const MAX_EMPTY_VALUES = 100_000
/** Limits the time to skip a row that consists mostly of values without bytes. */
const MAX_SKIPPED_PER_BYTE = 32
/** Enough for any record of the default `max.message.bytes`. */
export const MAX_VALUES = 1_200_000
/** Maximum total length of the field names and enum symbols in a value's JSON, which take no bytes. */
const MAX_NAMES_LENGTH = 32_000_000
/** Maximum size of a file's row, whose JSON can be six times as large. */
const MAX_ROW_BYTES = 32 * 2 ** 20
/** Maximum nesting of records, arrays and maps. */
export const MAX_DEPTH = 500

/** A reader that enforces the limits of one value. The methods throw an Error if it exceeds one. */
export class ValueReader extends BinaryReader {
  /** The number of values so far, including nested ones. */
  valueCount = 0
  /** The total length of the field names and enum symbols so far. */
  namesLength = 0
  readonly maps = new MapWriter(false)
  #depth = 0
  #maxValues = MAX_VALUES
  #isRow = false

  /** Starts another value. */
  override reset(bytes: Buffer, start: number, end: number, maxBytes?: number): void {
    super.reset(bytes, start, end, maxBytes)
    this.valueCount = 0
    this.namesLength = 0
    this.#depth = 0
    this.maps.top = 0
  }

  /** Starts a file's row, whose end is unknown. Its skipped values count too. */
  resetToRow(bytes: Buffer, start: number, maxValues: number): void {
    this.reset(bytes, start, bytes.length, MAX_ROW_BYTES)
    this.#maxValues = maxValues
    this.#isRow = true
  }

  /** Counts a value before it is written. */
  count(maxPerByte = 1): void {
    const count = ++this.valueCount
    if (count > this.#maxValues || count > MAX_EMPTY_VALUES) this.#checkCount(maxPerByte)
  }

  countSkipped(): void {
    if (this.#isRow) this.count(MAX_SKIPPED_PER_BYTE)
  }

  #checkCount(maxPerByte: number): void {
    if (this.valueCount > this.#maxValues)
      throw new SizeLimitError(`there are more than ${this.#maxValues} values`)
    if (this.valueCount - maxPerByte * this.position <= MAX_EMPTY_VALUES) return
    throw new Error(`there are more than ${MAX_EMPTY_VALUES} values that take no bytes`)
  }

  countName(length: number): void {
    this.namesLength += length
    if (this.namesLength > MAX_NAMES_LENGTH)
      throw new Error(`the names in the value exceed ${MAX_NAMES_LENGTH} characters`)
  }

  descend(): void {
    if (++this.#depth > MAX_DEPTH)
      throw new Error(`the value is nested more than ${MAX_DEPTH} levels deep`)
  }

  ascend(): void {
    this.#depth--
  }
}
