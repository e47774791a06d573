import { isUtf8 } from '../../../env/values.ts'
import { GrowingBuffer } from '../../../util/growing-buffer.ts'
import { EventBlock } from '../read/event-block.ts'
import {
  chunksOf,
  type RecordSource,
  type SourceChunk,
  type SourceRecord,
  sourceOf,
} from '../read/record-source.ts'
import { schemaFields } from './field-types.ts'
import { InvalidValueError, MismatchError, type SchemaSerializer } from './schema-serializer.ts'
import { type ConvertText, textConverter } from './schema-text.ts'
import { isStoredBytes } from './topic-schemas.ts'
import { RowConverter } from './typed-cells.ts'

/** Enough to keep the workers busy while the next chunk is parsed. */
const CHUNKS_AHEAD = 3

/**
 * Serializes the values of a source with a schema. Tombstones are unchanged.
 *
 * @param readsAhead must be false for a source that waits, or else each chunk would wait for the next
 * @param keepsBytes whether values that are bytes stay unchanged, instead of being an error
 */
export function serializedSource(
  source: RecordSource,
  serializer: SchemaSerializer,
  { readsAhead = true, keepsBytes = false } = {},
): RecordSource {
  return sourceOf(async function* () {
    const { schema, message } = serializer
    const fields = await schemaFields(schema.schemaType, serializer.source, message)
    const cells = new RowConverter(fields)
    const toJson = await textConverter(serializer, { part: 'value', mayBeJson: true })
    // New buffers for each block would cause a full garbage collection every few megabytes.
    const slots = Array.from({ length: CHUNKS_AHEAD + 1 }, () => new BlockSlot(serializer, cells))
    let blockCount = 0
    const serialize = (chunk: SourceChunk): Promise<SourceChunk> =>
      chunk instanceof EventBlock
        ? slots[blockCount++ % slots.length]!.serialize(chunk)
        : serializeRecords(chunk, serializer, cells, toJson, keepsBytes)
    // The events of a block are JSON, which a schema for text may read as text.
    const chunks = fields.kinds.has('string') ? source() : chunksOf(source)
    yield* mapAhead(chunks, serialize, readsAhead ? CHUNKS_AHEAD : 0)
  })
}

async function serializeRecords(
  chunk: readonly SourceRecord[],
  serializer: SchemaSerializer,
  rows: RowConverter,
  toJson: ConvertText,
  keepsBytes: boolean,
): Promise<SourceRecord[]> {
  if (serializer.schema.file && chunk[0]?.avroSchema !== undefined) {
    throw new TypeError(
      `the rows of an Avro file would get a schema id, but the topic uses ${serializer.name} without one. Set valueSchema beside the file in a seed, or use samsa import`,
    )
  }
  const present = chunk.filter(
    (each) => each.record.value !== null && !(keepsBytes && isStoredBytes(each, 'value')),
  )
  const warnings = [...new Set(chunk.flatMap((each) => each.warnings ?? []))]
  const texts = present.map(({ at, cells, record: { value } }) => {
    const text = cells ? rows.convert(at, cells()) : toJson(value!.toString(), at)
    // Invalid UTF-8 is decoded to this character.
    if (!text.includes('\ufffd') || isUtf8(value!)) return text
    throw new TypeError(`${at}.value is binary data, not JSON`)
  })
  const values = await withPlaces(
    (index) => present[index]?.at,
    warnings,
    (onWarning) => serializer.serialize(texts, onWarning),
  )
  let next = 0
  return chunk.map((each, i) => {
    const value = each === present[next] ? values[next++]! : each.record.value
    const record = { ...each.record, value }
    return i === 0 ? { ...each, record, warnings } : { ...each, record }
  })
}

/** Serializes one block at a time. Its values are always JSON, so none is a tombstone or keeps its bytes. */
class BlockSlot {
  readonly #input = new EventBlock()
  readonly #lines = new GrowingBuffer()
  readonly #output = new EventBlock()
  private readonly serializer: SchemaSerializer
  private readonly rows: RowConverter

  constructor(serializer: SchemaSerializer, rows: RowConverter) {
    this.serializer = serializer
    this.rows = rows
  }

  /** Copies the block immediately. The next call overwrites the result. */
  async serialize(block: EventBlock): Promise<EventBlock> {
    const { serializer, rows } = this
    this.#input.copyFrom(block)
    const { records, cellsOf } = this.#input
    const texts = cellsOf
      ? records.rows().map((row) => rows.convert(records.placeOf(row)!, cellsOf(row)))
      : block.valueLines(this.#lines)
    const warnings = [...block.warnings]
    const groups = await withPlaces(records.placeOf, warnings, (onWarning) =>
      serializer.encode(texts, onWarning),
    )
    this.#output.copyWithValues(this.#input, serializer.framed(Buffer.alloc(0)), groups)
    this.#output.warnings = warnings
    return this.#output
  }
}

/** Adds the place of a value to the warnings and errors of its serialization. @throws MismatchError */
async function withPlaces<T>(
  placeOf: (index: number) => string | undefined,
  warnings: string[],
  serialize: (onWarning: (index: number, message: string) => void) => Promise<T>,
): Promise<T> {
  try {
    return await serialize((index, message) => warnings.push(`${placeOf(index)}: ${message}`))
  } catch (error) {
    if (!(error instanceof InvalidValueError)) throw error
    throw new MismatchError(`${placeOf(error.index)}: ${error.message}`, { cause: error })
  }
}

/** Converts items in order, and reads the next ones while workers convert the earlier ones. */
async function* mapAhead<T, R>(
  items: AsyncIterable<T> | Iterable<T>,
  convert: (item: T) => Promise<R>,
  ahead: number,
): AsyncGenerator<R> {
  const pending: Promise<R>[] = []
  try {
    for await (const item of items) {
      const result = convert(item)
      // A failure is thrown when its turn comes.
      result.catch(() => {})
      pending.push(result)
      if (pending.length > ahead) yield await pending.shift()!
    }
    for (const result of pending) yield await result
  } finally {
    await Promise.allSettled(pending)
  }
}
