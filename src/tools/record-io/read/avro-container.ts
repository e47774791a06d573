import { yieldToEventLoop } from '../../../env/time/scheduler.ts'
import { crc32, inflateRawSync } from '../../../env/zlib.ts'
import { CompressionType, decompress } from '../../../protocol/records/index.ts'
import { TooLargeError } from '../../../protocol/records/record-error.ts'
import { exceedsMaxOutput } from '../../../protocol/records/zlib-stream.ts'
import { buildJson, type Json } from '../../../util/json.ts'
import { SizeLimitError } from '../../../util/text.ts'
import { decoderOf } from '../../schema-registry/avro/decoder.ts'
import { SchemaParser } from '../../schema-registry/avro/parse.ts'
import { toPayload } from '../../schema-registry/avro/payload.ts'
import type { Decoder } from '../../schema-registry/avro/scalar-decoders.ts'
import type { Schema } from '../../schema-registry/avro/schema.ts'
import { MAX_DEPTH, MAX_VALUES, ValueReader } from '../../schema-registry/avro/value-reader.ts'
import { JsonOutput } from '../../schema-registry/decoding/json-output.ts'
import { type JsonText, typedBuilder } from '../../schema-registry/decoding/typed-json.ts'
import { DEFAULT_LIMITS, MIB, requireFileSize, requireRowValues } from './read-limits.ts'

const MAGIC_BYTES = 4
const SYNC_BYTES = 16
const MAX_BLOCK_ROWS = 10_000_000
/** Limits the rows of a file that take no bytes, because its size does not. */
const MAX_EMPTY_ROWS = 100_000
/** The number of bytes, decoded values and characters of names after which a chunk ends. */
const CHUNK_SIZE = 64 * 1024
const MAX_PREVIEW_VALUES = 20_000
/** Each level, and the innermost value, can be inside the name of a union branch. */
const JSON_OPTIONS = { maxDepth: 2 * (MAX_DEPTH + 1) }

const CODECS = new Map<string, (block: Buffer, maxBytes: number) => Buffer>([
  ['null', (block) => block],
  ['deflate', (block, maxBytes) => inflateRawSync(block, { maxOutputLength: maxBytes })],
  ['snappy', checkedSnappy],
  ['zstandard', (block, maxBytes) => decompress(CompressionType.ZSTD, block, maxBytes)],
])

/** The rows whose JSON is needed. The others are only checked. */
export type DecodedRows = 'all' | 'preview' | 'none'

export interface AvroValue {
  /** The 1-based position in the file. */
  readonly number: number
  /** Undefined if the row was not decoded. */
  readonly text: JsonText | undefined
  /** The data that follows the schema id in a record. */
  readonly bytes: Buffer
  readonly schema: string
}

export const parseRow = ({ json, types }: JsonText): Json =>
  buildJson(json, typedBuilder(types), JSON_OPTIONS)

/**
 * Reads an Avro object container file, one block at a time.
 *
 * @param isForRegistry whether its schema must be valid for a registration
 * @throws TypeError
 */
export async function* avroValues(
  chunks: AsyncIterator<Uint8Array>,
  isForRegistry: boolean,
  decoded: DecodedRows,
  limits = DEFAULT_LIMITS,
): AsyncGenerator<AvroValue[]> {
  const input = new ByteReader(chunks, limits.blockBytes)
  let rows: RowReader | undefined
  try {
    const metadata = await readMetadata(input)
    const sync = await input.take(SYNC_BYTES)
    const [schema = '', codec = 'null'] = [metadata.get('avro.schema'), metadata.get('avro.codec')]
    const inflate = CODECS.get(codec)
    if (inflate === undefined) {
      throw new Error(`the codec ${codec} is not supported; use ${[...CODECS.keys()].join(', ')}`)
    }
    requireRowValues(schema, 1, limits)
    const parsed = new SchemaParser(false).parse(schema)
    if (isForRegistry) requireRegistrable(schema)
    rows = new RowReader(parsed, schema, limits.rowValues, decoded)
    let bytes = 0
    while (await input.has(1)) {
      const [count, block] = [await input.long(), await input.sized()]
      if (!sync.equals(await input.take(SYNC_BYTES))) throw new Error('invalid sync marker')
      const data = inflate(block, limits.blockBytes)
      bytes += data.length
      requireFileSize(bytes, limits)
      for (const values of rows.read(data, count)) {
        yield values
        await yieldToEventLoop()
      }
    }
  } catch (error) {
    const place = rows === undefined ? 'the Avro header' : `row ${rows.number}`
    throw errorAt(place, error as Error, limits.blockBytes)
  }
}

function errorAt(place: string, cause: Error, blockBytes: number): TypeError {
  if (cause instanceof TooLargeError || exceedsMaxOutput(cause)) {
    const problem = `the block exceeds the limit of ${blockBytes / MIB} MiB. If the file is not damaged, write it with smaller blocks`
    return new SizeLimitError(`${place}: ${problem}`, { cause })
  }
  const message = `${place}: ${cause.message}`
  return cause instanceof SizeLimitError
    ? new SizeLimitError(message, { cause })
    : new TypeError(message, { cause })
}

class RowReader {
  /** The 1-based position of the next row. */
  number = 1
  #emptyRows = 0
  readonly #decoder: Decoder
  readonly #input = new ValueReader(Buffer.alloc(0))
  readonly #output = new JsonOutput(true)
  private readonly parsed: Schema
  private readonly schema: string
  private readonly maxValues: number
  private readonly decoded: DecodedRows

  constructor(parsed: Schema, schema: string, maxValues: number, decoded: DecodedRows) {
    this.parsed = parsed
    this.schema = schema
    this.maxValues = maxValues
    this.decoded = decoded
    this.#decoder = decoderOf(parsed, 'row')
  }

  *read(block: Buffer, count: number): Generator<AvroValue[]> {
    this.#checkCount(count, block.length)
    const { parsed, schema } = this
    const values: AvroValue[] = []
    let start = 0
    let size = 0
    for (let i = 0; i < count; i++) {
      const text = this.#readRow(block, start)
      const { position: length, valueCount, namesLength } = this.#input
      values.push({
        number: this.number++,
        text,
        bytes: toPayload(parsed, block.subarray(start, start + length)),
        schema,
      })
      start += length
      size += length + valueCount + namesLength
      if (size < CHUNK_SIZE) continue
      size = 0
      yield values.splice(0)
    }
    if (start < block.length)
      throw new Error(`the block has ${block.length - start} trailing bytes`)
    yield values
  }

  /** Leaves the input at the end of the row. */
  #readRow(block: Buffer, start: number): JsonText | undefined {
    if (this.decoded === 'all') return this.#decodeRequired(block, start)
    this.#skip(block, start)
    if (this.decoded === 'none') return undefined
    try {
      return this.#decode(block, start, MAX_PREVIEW_VALUES)
    } catch {
      // The row is valid, so it only exceeds a limit of the decoder.
      this.#skip(block, start)
      return undefined
    }
  }

  #skip(block: Buffer, start: number): void {
    this.#input.resetToRow(block, start, this.maxValues)
    this.#input.countSkipped()
    this.#decoder.skip(this.#input)
  }

  #decode(block: Buffer, start: number, maxValues: number): JsonText {
    this.#input.resetToRow(block, start, maxValues)
    this.#input.count()
    this.#output.truncate(0)
    this.#decoder.write(this.#input, this.#output)
    return this.#output.result()
  }

  #decodeRequired(block: Buffer, start: number): JsonText {
    try {
      return this.#decode(block, start, Math.min(this.maxValues, MAX_VALUES))
    } catch (error) {
      if (error instanceof SizeLimitError) {
        error.message +=
          '. To store the row without decoding it, run samsa import without --key-field, --timestamp-field, --value-subject and --skip-schemas'
      }
      throw error
    }
  }

  #checkCount(count: number, bytes: number): void {
    const declared = `the block declares ${count} rows`
    if (count < 0) throw new Error(`${declared}, so the file is damaged`)
    if (count > MAX_BLOCK_ROWS) throw new Error(`${declared}, but the limit is ${MAX_BLOCK_ROWS}`)
    this.#emptyRows += Math.max(0, count - bytes)
    if (this.#emptyRows <= MAX_EMPTY_ROWS) return
    throw new Error(
      `${declared} in ${bytes} bytes, but a file may have only ${MAX_EMPTY_ROWS} empty rows`,
    )
  }
}

function requireRegistrable(schema: string): void {
  try {
    new SchemaParser(true).parse(schema)
  } catch (error) {
    throw new Error(
      `the schema cannot be registered: ${(error as Error).message}. To load the rows as JSON, use samsa import --skip-schemas`,
    )
  }
}

async function readMetadata(input: ByteReader): Promise<Map<string, string>> {
  await input.take(MAGIC_BYTES)
  const metadata = new Map<string, string>()
  for (let count = await input.long(); count !== 0; count = await input.long()) {
    // A size in bytes follows a negative count.
    if (count < 0) await input.long()
    for (let i = 0; i < Math.abs(count); i++) {
      const [key, value] = [String(await input.sized()), await input.sized()]
      if (key === 'avro.schema' || key === 'avro.codec') metadata.set(key, String(value))
    }
  }
  return metadata
}

function checkedSnappy(block: Buffer, maxBytes: number): Buffer {
  const data = decompress(CompressionType.SNAPPY, block.subarray(0, -4), maxBytes)
  if (crc32(data) === block.readUInt32BE(block.length - 4)) return data
  throw new Error('the block has an invalid checksum')
}

class ByteReader {
  #held: Buffer = Buffer.alloc(0)
  private readonly chunks: AsyncIterator<Uint8Array>
  private readonly maxBytes: number

  constructor(chunks: AsyncIterator<Uint8Array>, maxBytes: number) {
    this.chunks = chunks
    this.maxBytes = maxBytes
  }

  async has(length: number): Promise<boolean> {
    const parts: Uint8Array[] = [this.#held]
    for (let size = this.#held.length; size < length; size += parts.at(-1)!.length) {
      const { done, value } = await this.chunks.next()
      if (done) return false
      parts.push(value)
    }
    if (parts.length > 1) this.#held = Buffer.concat(parts)
    return true
  }

  async take(length: number): Promise<Buffer> {
    if (length > this.maxBytes) throw new TooLargeError(this.maxBytes)
    if (length < 0) throw new Error(`invalid length ${length}`)
    if (!(await this.has(length))) throw new Error('the file is truncated')
    const taken = this.#held.subarray(0, length)
    this.#held = this.#held.subarray(length)
    return taken
  }

  async sized(): Promise<Buffer> {
    return this.take(await this.long())
  }

  /** Reads a count or a length. */
  async long(): Promise<number> {
    for (let value = 0, shift = 0; shift < 35; shift += 7) {
      const byte = (await this.take(1))[0]!
      value += (byte & 0x7f) * 2 ** shift
      if (byte < 0x80) return value % 2 === 0 ? value / 2 : -(value + 1) / 2
    }
    throw new Error('invalid count or length')
  }
}
