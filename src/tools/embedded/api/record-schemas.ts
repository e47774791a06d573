import type { Logger } from '../../../env/logger.ts'
import { isArray, isObject, type Json, parseJson } from '../../../util/json.ts'
import type { RecordView } from '../../admin/views.ts'
import { decodedParts } from '../../record-io/display/decoded-rows.ts'
import {
  InvalidValueError,
  type SchemaChoice,
  schemaSerializer,
} from '../../record-io/schemas/schema-serializer.ts'
import { plainValue } from '../../record-io/values/exact-records.ts'
import type { RecordSeed } from '../../record-io/values/record-seed.ts'
import { isBytes, jsonTextOf } from '../../record-io/values/seed-value.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'

/** Maximum number of records in one decoding job. */
const CHUNK_RECORDS = 2000

/**
 * Serializes the keys or the values of records. Null and bytes are unchanged.
 * @throws TypeError that names the record, or RegistryError
 */
export async function serializeRecords(
  registry: SchemaRegistry,
  schema: SchemaChoice,
  part: 'key' | 'value',
  records: readonly RecordSeed[],
  onWarning: (message: string) => void,
): Promise<readonly RecordSeed[]> {
  const result = records.map((record) => ({ ...record }))
  const pending = result
    .map((record, i) => ({ record, at: `records[${i}].${part}` }))
    .filter(({ record }) => !isBytes(record[part]))
  if (pending.length === 0) return records
  const serializer = await schemaSerializer(registry, registry.formats, schema)
  try {
    const values = await serializer.serialize(
      pending.map(({ record, at }) => jsonTextOf(at, record[part], '-0')),
      (i, warning) => onWarning(`${pending[i]!.at}: ${warning}`),
    )
    for (const [i, { record }] of pending.entries()) record[part] = values[i]!
    return result
  } catch (error) {
    if (!(error instanceof InvalidValueError)) throw error
    const message = `${pending[error.index]!.at} does not match subject ${schema.subject}: ${error.message}. To write it without the schema, pass bytes`
    throw new TypeError(message, { cause: error })
  }
}

/** Adds `decodedKey` and `decodedValue` to the records of a topic that reference a schema. */
export async function decodeRecords<R extends RecordView>(
  context: { readonly schemas: () => Promise<SchemaRegistry>; readonly logger: Logger },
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
