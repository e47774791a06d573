import type { RecordSeed } from '../values/record-seed.ts'
import { isBytes, jsonTextOf } from '../values/seed-value.ts'
import type { Part } from './schema-id-evidence.ts'
import { InvalidValueError, type SchemaSerializer } from './schema-serializer.ts'
import { textConverter } from './schema-text.ts'

export interface SerializedValues {
  readonly records: readonly RecordSeed[]
  /** The keys or values that the serializer has written. */
  readonly values: readonly Buffer[]
}

/**
 * Serializes the keys or the values that a seed or a test lists. Null and bytes are unchanged.
 *
 * @param placeOf returns the name of a record's key or value
 * @throws InvalidValueError with the index of the record
 */
export async function serializeListed(
  records: readonly RecordSeed[],
  part: Part,
  serializer: SchemaSerializer,
  placeOf: (index: number) => string,
  onWarning: (at: string, message: string) => void,
): Promise<SerializedValues> {
  const indexes = [...records.keys()].filter((i) => !isBytes(records[i]![part]))
  const hasText = indexes.some((i) => typeof records[i]![part] === 'string')
  const toJson = hasText ? await textConverter(serializer, { part, mayBeJson: false }) : undefined
  const texts = indexes.map((i) => {
    const value = records[i]![part]
    if (typeof value === 'string') return toJson!(value, placeOf(i))
    return jsonTextOf(placeOf(i), value, '-0')
  })
  try {
    const values = await serializer.serialize(texts, (n, message) =>
      onWarning(placeOf(indexes[n]!), message),
    )
    const result = [...records]
    for (const [n, i] of indexes.entries()) result[i] = { ...records[i], [part]: values[n]! }
    return { records: result, values }
  } catch (error) {
    if (!(error instanceof InvalidValueError)) throw error
    throw new InvalidValueError(indexes[error.index] ?? 0, error.message)
  }
}
