import { heapLimitBytes } from '../../../env/process/heap.ts'
import { isUtf8 } from '../../../env/values.ts'
import { tooLarge } from '../../http/http-error.ts'
import type { StoredRecord } from '../../record-io/display/message-row.ts'

/** The share of the heap for the text of one response, of which several copies exist at a time. */
const HEAP_SHARE = 1 / 8
/** V8 cannot create a much longer string. */
const MAX_TEXT_BYTES = 500_000_000
/** A line is JSON within the JSON of the response, so these characters are escaped twice. */
const CONTROL_LENGTH = String.raw`\\u0001`.length
const QUOTE_LENGTH = String.raw`\\\"`.length
/** The heap usage of a header apart from its text. */
const HEADER_BYTES = 50
const SPACE = 0x20
const QUOTE = 0x22
const BACKSLASH = 0x5c
/** In UTF-8, a higher byte starts a character outside Latin-1, with which a string takes twice the memory. */
const LAST_LATIN1_BYTE = 0xc3

/** Rejects records whose exported text could exhaust the heap, which aborts the broker. @throws HttpError 413 */
export function requireHeapForExport(topic: string, records: readonly StoredRecord[]): void {
  const maxBytes = Math.min(Math.floor(HEAP_SHARE * heapLimitBytes()), MAX_TEXT_BYTES)
  const size = new TextSize()
  for (const { partition, record } of records) {
    size.add(record.key)
    size.add(record.value)
    for (const { key, value } of record.headers) size.addHeader(key, value)
    if (size.bytes <= maxBytes) continue
    throw tooLarge(
      `At offset ${record.offset} of ${topic}-${partition}, the exported text exceeds the ${maxBytes} bytes that the broker's heap allows. Use samsa export, which runs in its own process`,
    )
  }
}

/** An estimate of the memory that data takes as text in a response. */
class TextSize {
  #length = 0
  #isLatin1 = true

  get bytes(): number {
    return this.#isLatin1 ? this.#length : 2 * this.#length
  }

  addHeader(name: string, value: Buffer | null): void {
    this.#length += HEADER_BYTES
    this.add(Buffer.from(name))
    this.add(value)
  }

  add(data: Buffer | null): void {
    if (data === null) return
    if (!isUtf8(data)) {
      // Binary data is written in Base64.
      this.#length += Math.ceil(data.length / 3) * 4
      return
    }
    let length = data.length
    for (let i = 0; i < data.length; i++) {
      const byte = data[i]!
      if (byte < SPACE) length += CONTROL_LENGTH - 1
      else if (byte === QUOTE || byte === BACKSLASH) length += QUOTE_LENGTH - 1
      else if (byte > LAST_LATIN1_BYTE) this.#isLatin1 = false
    }
    this.#length += length
  }
}
