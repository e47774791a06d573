import { CompressionType, compressionType, HEADER_SIZE, recordsCount } from './batch.ts'
import { decompressStream, MAX_BUFFERED_BYTES } from './compression.ts'
import { enterRecord, leaveRecord, recordBytes } from './record.ts'
import { invalid, TooLargeError } from './record-error.ts'
import { VarintReader } from './varint.ts'

/** A record without its key, value and headers. Positions refer to the batch's decompressed records. */
export interface RecordOutline {
  /** Zero-based index in the batch. */
  index: number
  /** Relative to the batch's base timestamp, in ms. */
  timestampDelta: number
  offsetDelta: number
  /** Position of the key's length, which starts the key, value and headers. */
  payloadStart: number
  keyStart: number
  /** Negative for a null key. */
  keySize: number
  valueStart: number
  /** Negative for a null value. */
  valueSize: number
  end: number
}

export const emptyOutline = (index = 0): RecordOutline => ({
  index,
  timestampDelta: 0,
  offsetDelta: 0,
  payloadStart: 0,
  keyStart: 0,
  keySize: 0,
  valueStart: 0,
  valueSize: 0,
  end: 0,
})

const MAX_VARINT_BYTES = 5
/** Length, attributes, timestamp delta, offset delta and key length. */
const MAX_PREFIX_BYTES = 1 + 10 + 3 * MAX_VARINT_BYTES
/** Outlines are yielded in pages, because an asynchronous step costs more than reading a record. */
const PAGE_RECORDS = 1024

/** Reads the record at the reader's position and verifies its declared length. */
export function readOutline(reader: VarintReader, outline: RecordOutline): void {
  const bound = reader.end
  const end = enterRecord(reader)
  readFields(reader, outline)
  leaveRecord(reader, end, bound)
}

/**
 * Like {@link readOutline}, but ignores the declared length. Kafka does so when it validates a
 * compressed batch, so stored compressed batches can contain wrong lengths.
 */
function readOutlineUnsized(reader: VarintReader, outline: RecordOutline): void {
  reader.varint()
  reader.int8()
  readFields(reader, outline)
}

function readFields(reader: VarintReader, outline: RecordOutline): void {
  outline.timestampDelta = reader.varlong()
  outline.offsetDelta = reader.varint()
  outline.payloadStart = reader.position
  outline.keySize = reader.varint()
  outline.keyStart = reader.position
  if (outline.keySize > 0) reader.skip(outline.keySize)
  outline.valueSize = reader.varint()
  outline.valueStart = reader.position
  if (outline.valueSize > 0) reader.skip(outline.valueSize)
  for (let headers = checkHeaderCount(reader.varint()); headers > 0; headers--) {
    reader.skip(checkHeaderKeySize(reader.varint()))
    reader.skip(Math.max(0, reader.varint()))
  }
  outline.end = reader.position
}

function checkHeaderCount(count: number): number {
  if (count < 0) throw invalid(`Found invalid number of record headers ${count}`)
  return count
}

function checkHeaderKeySize(size: number): number {
  if (size < 0) throw invalid(`Invalid negative header key size ${size}`)
  return size
}

/** Creates the error for data after the last record that the batch header counts. */
function surplusRecords(): Error {
  return invalid('Incorrect declared batch size, records still remaining in file')
}

/** Iterates over decompressed records that are in memory, without allocating. */
export class RecordCursor {
  /** The current record. The object is reused. */
  readonly record = emptyOutline(-1)
  readonly #reader: VarintReader
  readonly content: Buffer
  private readonly count: number
  private readonly verifyLengths: boolean

  /** @param verifyLengths whether to verify each record's declared length; see {@link readOutlineUnsized} */
  constructor(content: Buffer, count: number, verifyLengths: boolean) {
    this.content = content
    this.count = count
    this.verifyLengths = verifyLengths
    if (count < 0) throw invalid(`Found invalid record count ${count}`)
    this.#reader = new VarintReader(content)
    this.#reader.end = content.length
  }

  /**
   * Opens a stored batch. The cursor accepts all records that Produce accepts.
   *
   * @returns undefined if the batch decompresses to more than `maxBytes`; use {@link scanRecords} then
   * @throws KafkaError as {@link recordBytes}
   */
  static open(buffer: Buffer, at: number, maxBytes = MAX_BUFFERED_BYTES): RecordCursor | undefined {
    const isPlain = compressionType(buffer, at) === CompressionType.NONE
    try {
      return new RecordCursor(recordBytes(buffer, at, maxBytes), recordsCount(buffer, at), isPlain)
    } catch (error) {
      if (error instanceof TooLargeError) return undefined
      throw error
    }
  }

  /**
   * Advances to the next record, and returns false if there is none.
   *
   * @throws KafkaError INVALID_RECORD
   */
  next(): boolean {
    const { record } = this
    if (record.index + 1 === this.count) {
      if (this.#reader.position !== this.content.length) throw surplusRecords()
      return false
    }
    record.index++
    if (this.verifyLengths) readOutline(this.#reader, record)
    else readOutlineUnsized(this.#reader, record)
    return true
  }
}

/**
 * Yields the outlines of a batch's records, in memory that is independent of their number and size.
 *
 * @param batch exactly one batch
 * @param verifyLengths whether to verify each record's declared length; see {@link readOutlineUnsized}
 * @throws KafkaError as {@link decompressStream}; INVALID_RECORD if the records do not match the header
 */
export async function* scanRecords(
  batch: Buffer,
  verifyLengths = false,
): AsyncGenerator<readonly RecordOutline[]> {
  const content = new ContentReader(batch)
  const { window } = content
  const count = recordsCount(batch, 0)
  try {
    let page: RecordOutline[] = []
    for (let index = 0; index < count; index++) {
      const outline = emptyOutline(index)
      // Awaiting only when the window runs out keeps small records fast.
      if (!content.has(MAX_PREFIX_BYTES)) await content.fill(MAX_PREFIX_BYTES)
      const length = window.varint()
      const declaredEnd = content.position + length
      window.int8()
      outline.timestampDelta = window.varlong()
      outline.offsetDelta = window.varint()
      outline.payloadStart = content.position
      outline.keySize = window.varint()
      outline.keyStart = content.position
      if (!content.trySkip(outline.keySize)) await content.skip(outline.keySize)
      outline.valueSize = window.varint()
      outline.valueStart = content.position
      if (!content.trySkip(outline.valueSize)) await content.skip(outline.valueSize)
      for (let fields = 2 * checkHeaderCount(window.varint()); fields > 0; fields--) {
        if (!content.has(MAX_VARINT_BYTES)) await content.fill(MAX_VARINT_BYTES)
        const size = fields % 2 === 0 ? checkHeaderKeySize(window.varint()) : window.varint()
        if (!content.trySkip(size)) await content.skip(size)
      }
      outline.end = content.position
      if (verifyLengths && outline.end !== declaredEnd) {
        throw invalid(`Record ${index} does not match its declared length of ${length} bytes`)
      }
      if (page.push(outline) < PAGE_RECORDS) continue
      yield page
      page = []
    }
    await content.fill(1)
    if (content.has(1)) throw surplusRecords()
    yield page
  } finally {
    await content.close()
  }
}

/** A forward-only reader of a batch's decompressed records. The caller must close it. */
export class ContentReader {
  /** The buffered bytes. */
  readonly window = new VarintReader(Buffer.alloc(0))
  readonly #chunks: AsyncGenerator<Buffer, void>
  /** Position of the window's first byte in the decompressed records. */
  #windowStart = 0

  /** @param batch exactly one batch */
  constructor(batch: Buffer) {
    this.#chunks = decompressStream(compressionType(batch, 0), batch.subarray(HEADER_SIZE))
  }

  get position(): number {
    return this.#windowStart + this.window.position
  }

  /** Whether at least `size` bytes are buffered. */
  has(size: number): boolean {
    return this.window.end - this.window.position >= size
  }

  /** Buffers at least `size` bytes, or all that remain. */
  async fill(size: number): Promise<void> {
    const { window } = this
    while (!this.has(size)) {
      const { value, done } = await this.#chunks.next()
      if (done) return
      const rest = window.buffer.subarray(window.position, window.end)
      const joined = rest.length === 0 ? value : Buffer.concat([rest, value])
      this.#windowStart += window.position
      window.reset(joined, 0, joined.length)
    }
  }

  /** Like {@link skip}, but does nothing and returns false if that needs more input. */
  trySkip(size: number): boolean {
    if (!this.has(Math.max(0, size) + MAX_VARINT_BYTES)) return false
    if (size > 0) this.window.position += size
    return true
  }

  /** Skips `size` bytes (none if negative) and buffers the varint that follows them. */
  async skip(size: number): Promise<void> {
    const end = this.position + size
    while (this.position < end) await this.#take(end)
    await this.fill(MAX_VARINT_BYTES)
  }

  /** Yields the bytes from `start`, which must not be before the current position, to `end`. */
  async *range(start: number, end: number): AsyncGenerator<Buffer> {
    while (this.position < start) await this.#take(start)
    while (this.position < end) yield await this.#take(end)
  }

  async close(): Promise<void> {
    await this.#chunks.return()
  }

  /** Consumes the next buffered bytes, at most up to position `end`. */
  async #take(end: number): Promise<Buffer> {
    const { window } = this
    if (!this.has(1)) await this.fill(1)
    if (!this.has(1)) throw invalid('Record is truncated')
    return window.bytes(Math.min(end - this.position, window.end - window.position))
  }
}
