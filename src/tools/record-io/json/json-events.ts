import { GrowingBuffer } from '../../../util/growing-buffer.ts'
import { parseJson } from '../../../util/json.ts'
import { DECLINED, JsonScanner, removeSpaces } from '../../../util/json-scanner.ts'
import type { LineChunk } from '../../../util/text.ts'
import { EventBlock } from '../read/event-block.ts'
import { EventConverter, pathNamesOf } from '../read/events.ts'
import type { RowOptions } from '../read/row-options.ts'
import { EXACT_JSON } from '../values/exact-records.ts'
import { isBlankLine, parseItem, placeOf } from './json-lines.ts'
import type { JsonItem } from './json-splitter.ts'

const LINE_FEED = 0x0a
const CARRIAGE_RETURN = 0x0d

const isLineEnd = (bytes: Buffer, at: number): boolean =>
  at === bytes.length || bytes[at] === LINE_FEED || bytes[at] === CARRIAGE_RETURN

function lineEnd(bytes: Buffer, start: number): number {
  let at = start
  while (!isLineEnd(bytes, at)) at++
  return at
}

/** Finds a field that is either a top-level member or a path, as the previous events suggest. */
class FieldSearch {
  scanner: JsonScanner
  #other: JsonScanner

  constructor(field: string | undefined) {
    const path = field === undefined ? undefined : pathNamesOf(field)
    this.scanner = new JsonScanner(field)
    this.#other = path === undefined ? this.scanner : new JsonScanner(path)
  }

  /** Tests whether the last scan has found the field. If not, the next one tries the other reading. */
  confirm(): boolean {
    const { scanner } = this
    if (scanner.hasMember) return true
    this.scanner = this.#other
    this.#other = scanner
    return false
  }
}

/**
 * Converts the JSON events of one file to blocks. It copies an event that the scanner accepts, and parses any other,
 * so that all errors come from the parser and the `EventConverter`.
 */
export class JsonEventReader {
  readonly #events: EventConverter
  /** Its scanner also checks the event. */
  readonly #key: FieldSearch
  readonly #time: FieldSearch | undefined
  readonly #hasKeys: boolean
  readonly #text = new GrowingBuffer()
  readonly #block: EventBlock

  /** @param layout the options after detection */
  constructor(topic: string, layout: RowOptions) {
    const { keyField, timestampField } = layout
    this.#block = new EventBlock(topic)
    this.#events = new EventConverter(layout)
    this.#key = new FieldSearch(keyField)
    this.#time = timestampField === undefined ? undefined : new FieldSearch(timestampField)
    this.#hasKeys = keyField !== undefined
  }

  /** Reads one event from each line that is not blank. @throws TypeError */
  readLines({ lines, firstLine, isUnterminated }: LineChunk): EventBlock {
    const bytes = this.#bytesOf(lines)
    this.#block.records.truncate(0)
    for (let start = 0, line = firstLine; start < bytes.length; line++) {
      let end = this.#key.scanner.scanFrom(bytes, start)
      const isScanned = end !== DECLINED && isLineEnd(bytes, end)
      if (!isScanned) end = lineEnd(bytes, start)
      const isAdded = isScanned && this.#addScanned(bytes, start, end, line)
      if (!isAdded) {
        const text = bytes.toString(undefined, start, end)
        if (!isBlankLine(text))
          this.#addParsed({ text, line, column: 1, isLine: true, isUnterminated })
      }
      const isCrlf =
        end + 1 < bytes.length && bytes[end] === CARRIAGE_RETURN && bytes[end + 1] === LINE_FEED
      start = end + (isCrlf ? 2 : 1)
    }
    return this.#block
  }

  /** Reads documents, or the elements of an array. @throws TypeError */
  readItems(items: readonly JsonItem[]): EventBlock {
    this.#block.records.truncate(0)
    this.#block.places = items.map((item) => `${placeOf(item)}: the event`)
    for (const item of items) {
      const bytes = this.#bytesOf(item.text)
      const isScanned = this.#key.scanner.scan(bytes)
      const isAdded = isScanned && this.#addScanned(bytes, 0, bytes.length, item.line)
      if (!isAdded) this.#addParsed(item)
    }
    return this.#block
  }

  /** The next call overwrites the result. */
  #bytesOf(text: string): Buffer {
    this.#text.appendText(text)
    return this.#text.take()
  }

  #addParsed(item: JsonItem): void {
    const block = this.#block
    block.add(this.#events.record(block.nextPlace(item.line), parseItem(item)), item.line)
  }

  /** Adds the event that was scanned last. Returns false instead if the scan has not found a field. */
  #addScanned(bytes: Buffer, start: number, end: number, line: number): boolean {
    const block = this.#block
    const { scanner } = this.#key
    if (this.#hasKeys && !this.#key.confirm()) return false
    let timestamp: number | undefined
    if (this.#time !== undefined) {
      this.#time.scanner.scanFrom(bytes, start)
      if (!this.#time.confirm()) return false
      const time = parseJson(this.#time.scanner.memberText(bytes)!, EXACT_JSON)
      timestamp = this.#events.timestampFrom(block.nextPlace(line), time)
    }
    if (this.#hasKeys) this.#appendKey(bytes, line)
    else block.append(null)
    block.appendRange(bytes, start, scanner.hasSpaces ? removeSpaces(bytes, start, end) : end)
    block.endEvent(line, timestamp)
    return true
  }

  #appendKey(bytes: Buffer, line: number): void {
    const block = this.#block
    const { scanner } = this.#key
    scanner.findScalar(bytes)
    if (scanner.scalarEnd > scanner.scalarStart) {
      block.appendRange(bytes, scanner.scalarStart, scanner.scalarEnd)
      return
    }
    const key = parseJson(scanner.memberText(bytes)!, EXACT_JSON)
    block.append(this.#events.keyFrom(block.nextPlace(line), key))
  }
}
