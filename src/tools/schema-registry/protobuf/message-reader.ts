import { WireType } from '@bufbuild/protobuf/wire'
import { MapWriter } from '../decoding/map-writer.ts'
import type { FieldTable } from './layout.ts'
import { WireReader } from './wire-reader.ts'

const VALUES_MAX = 100_000

/** Identifies a range of the data. The ranges of one field form a list, in the order of the data. */
export type Part = number
export const NO_PART: Part = -1
/** Identifies the parts of each field of a message. The slot after the last field has the unknown ones. */
export type Index = number

/**
 * Finds the fields of data that has passed its check, so that they can be written in the schema's order. A part
 * is a value without its length, a packed list, a map's entry, or an unknown field with its tag.
 */
export class MessageReader extends WireReader {
  readonly maps = new MapWriter(true)
  /** The number of enclosing `Any` messages. */
  anyDepth = 0
  #values = 0
  /** A stack. A part has three cells: its start, its end and the next part. An index has each slot's first and last part. */
  readonly #cells: number[] = []
  #top = 0

  /** Starts another record. @returns its only part */
  reset(bytes: Buffer, start: number, end: number): Part {
    this.bytes = bytes
    this.#values = 0
    this.#top = 0
    this.maps.top = 0
    return this.createPart(start, end)
  }

  /** @throws Error if the record has too many values */
  count(): void {
    if (++this.#values > VALUES_MAX)
      throw new Error(`the record has more than ${VALUES_MAX} values`)
  }

  createPart(start: number, end: number): Part {
    const part = this.#top
    this.#cells[part] = start
    this.#cells[part + 1] = end
    this.#cells[part + 2] = NO_PART
    this.#top = part + 3
    return part
  }

  /** Limits the reader to a part. */
  seek(part: Part): void {
    this.position = this.#cells[part]!
    this.end = this.#cells[part + 1]!
  }

  next(part: Part): Part {
    return this.#cells[part + 2]!
  }

  /** Separates a part from the rest of its list. @returns that rest */
  detach(part: Part): Part {
    const next = this.next(part)
    this.#cells[part + 2] = NO_PART
    return next
  }

  /** Returns the bytes of a list of parts. */
  join(parts: Part): Buffer {
    const views: Buffer[] = []
    for (let part = parts; part !== NO_PART; part = this.next(part))
      views.push(this.bytes.subarray(this.#cells[part], this.#cells[part + 1]))
    return Buffer.concat(views)
  }

  first(index: Index, slot: number): Part {
    return this.#cells[index + 2 * slot]!
  }

  last(index: Index, slot: number): Part {
    return this.#cells[index + 2 * slot + 1]!
  }

  /** Finds the fields in a list of parts. A message that occurs several times is merged. */
  index(table: FieldTable, parts: Part): Index {
    const index = this.#top
    const unknown = table.fields.length
    this.#top += 2 * (unknown + 1)
    for (let cell = index; cell < this.#top; cell++) this.#cells[cell] = NO_PART
    for (let part = parts; part !== NO_PART; part = this.next(part)) {
      this.seek(part)
      for (let tagStart = this.position; this.nextTag(); tagStart = this.position) {
        const field = table.fieldAt(this)
        if (field === undefined) {
          this.skip()
          this.#append(index, unknown, this.createPart(tagStart, this.position))
          continue
        }
        if (field.oneof !== undefined) this.#clearOthers(index, field.oneof, field.slot)
        if (field.kind === 'single' && field.message === undefined) this.count()
        this.#append(index, field.slot, this.#valuePart())
      }
    }
    return index
  }

  /** Frees an index, and all that was created after it. */
  release(index: Index): void {
    this.#top = index
  }

  #valuePart(): Part {
    let start = this.position
    if (this.wireType === WireType.StartGroup) return this.createPart(start, this.skipGroup())
    if (this.wireType === WireType.LengthDelimited) start = this.skipDelimited()
    else this.skip()
    return this.createPart(start, this.position)
  }

  #append(index: Index, slot: number, part: Part): void {
    const last = this.last(index, slot)
    if (last === NO_PART) this.#cells[index + 2 * slot] = part
    else this.#cells[last + 2] = part
    this.#cells[index + 2 * slot + 1] = part
  }

  #clearOthers(index: Index, oneof: readonly number[], kept: number): void {
    for (const slot of oneof) {
      if (slot === kept) continue
      this.#cells[index + 2 * slot] = NO_PART
      this.#cells[index + 2 * slot + 1] = NO_PART
    }
  }
}
