import { isArray, isObject, type Json, parseJson } from '../../../util/json.ts'
import type { RecordView } from '../../admin/views.ts'
import { type DecodingContext, decodedParts } from '../../record-io/display/decoded-rows.ts'
import { InvalidValueError, schemaSerializer } from '../../record-io/schemas/schema-serializer.ts'
import { serializeListed } from '../../record-io/schemas/serialized-list.ts'
import { isFileSchema, type TopicSchema } from '../../record-io/schemas/topic-binding.ts'
import { plainValue } from '../../record-io/values/exact-records.ts'
import type { RecordSeed } from '../../record-io/values/record-seed.ts'
import { isBytes } from '../../record-io/values/seed-value.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'

/** Maximum number of records in one decoding job. */
const CHUNK_RECORDS = 2000

/**
 * Serializes the keys or the values of records. Null and bytes are unchanged.
 * @throws TypeError that names the record, or RegistryError
 */
export async function serializeRecords(
  registry: SchemaRegistry,
  schema: TopicSchema,
  part: 'key' | 'value',
  records: readonly RecordSeed[],
  onWarning: (message: string) => void,
): Promise<readonly RecordSeed[]> {
  if (records.every((record) => isBytes(record[part]))) return records
  const serializer = await schemaSerializer(registry, registry.formats, schema)
  const placeOf = (index: number): string => `records[${index}].${part}`
  const warn = (at: string, warning: string): void => onWarning(`${at}: ${warning}`)
  try {
    return (await serializeListed(records, part, serializer, placeOf, warn)).records
  } catch (error) {
    if (!(error instanceof InvalidValueError)) throw error
    const name = isFileSchema(schema) ? schema.file : `subject ${schema.subject}`
    const message = `${placeOf(error.index)} does not match ${name}: ${error.message}. To write it without the schema, pass bytes`
    throw new TypeError(message, { cause: error })
  }
}

/** Adds `decodedKey` and `decodedValue` to the records of a topic that have a schema. */
export async function decodeRecords<R extends RecordView>(
  context: DecodingContext,
  topic: string,
  records: readonly R[],
): Promise<readonly R[]> {
  const result: R[] = []
  while (result.length < records.length) {
    const chunk = records.slice(result.length, result.length + CHUNK_RECORDS)
    const parts = await decodedParts(context, topic, chunk.map(recordData))
    for (const [i, { key, value }] of parts.entries()) {
      result.push({
        ...chunk[i]!,
        ...(key !== undefined && { decodedKey: plainData(parseJson(key)) }),
        ...(value !== undefined && { decodedValue: plainData(parseJson(value)) }),
      })
    }
  }
  return result
}

const recordData = ({ keyBytes, valueBytes, headers }: RecordView) => ({
  key: keyBytes,
  value: valueBytes,
  headers: headers.map(({ name, value, valueBase64 }) => ({
    key: name,
    value:
      value === null ? null : Buffer.from(valueBase64 ?? value, valueBase64 ? 'base64' : 'utf8'),
  })),
})

/** Like `plainValue`, but no member name has a special meaning. */
function plainData(json: Json): unknown {
  if (isArray(json)) return json.map(plainData)
  if (!isObject(json)) return plainValue(json)
  return Object.fromEntries([...json].map(([name, member]) => [name, plainData(member)]))
}
