import { isUtf8 } from '../../../env/values.ts'
import type { RecordSource, SourceRecord } from '../read/record-source.ts'
import { schemaFields } from './field-types.ts'
import {
  InvalidValueError,
  MismatchError,
  type SchemaSerializer,
  type WriterSchema,
} from './schema-serializer.ts'
import { isStoredBytes } from './topic-schemas.ts'
import { RowConverter } from './typed-cells.ts'

/** Enough to keep the workers busy while the next chunk is parsed. */
const CHUNKS_AHEAD = 3

/**
 * Serializes the JSON values of a source with a schema. Tombstones are unchanged.
 *
 * @param readsAhead must be false for a source that waits, or else each chunk would wait for the next
 * @param keepsBytes whether values that are bytes stay unchanged, instead of being an error
 */
export function serializedSource(
  source: RecordSource,
  serializer: SchemaSerializer<WriterSchema>,
  { readsAhead = true, keepsBytes = false } = {},
): RecordSource {
  return async function* () {
    const fields = await schemaFields(
      serializer.schema.schemaType,
      serializer.source,
      serializer.message,
    )
    const rows = new RowConverter(fields)
    const serialize = async (chunk: readonly SourceRecord[]): Promise<SourceRecord[]> => {
      const present = chunk.filter(
        (each) => each.record.value !== null && !(keepsBytes && isStoredBytes(each, 'value')),
      )
      const warnings = [...new Set(chunk.flatMap((each) => each.warnings ?? []))]
      const warn = (warning: string): void => void warnings.push(warning)
      const texts = present.map(({ at, cells, record: { value } }) => {
        const text = cells ? rows.convert(at, cells()) : value!.toString()
        // Invalid UTF-8 is decoded to this character.
        if (!text.includes('\ufffd') || isUtf8(value!)) return text
        throw new TypeError(`${at}.value is binary data, not JSON`)
      })
      const values = await serializer
        .serialize(texts, (index, warning) => warn(`${present[index]!.at}: ${warning}`))
        .catch((error: unknown) => {
          if (!(error instanceof InvalidValueError)) throw error
          throw new MismatchError(`${present[error.index]?.at}: ${error.message}`, { cause: error })
        })
      let next = 0
      return chunk.map((each, i) => {
        const value = each === present[next] ? values[next++]! : each.record.value
        const record = { ...each.record, value }
        return i === 0 ? { ...each, record, warnings } : { ...each, record }
      })
    }
    yield* mapAhead(source(), serialize, readsAhead ? CHUNKS_AHEAD : 0)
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
