import { isUtf8 } from '../../../env/values.ts'
import { encodedData } from '../../schema-registry/decoding/framing.ts'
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

type Serializer = SchemaSerializer<WriterSchema>

/**
 * Serializes the keys of a source with a schema. A key is text if the schema accepts that, and otherwise JSON.
 * A key that is no JSON object fills the field of a schema that has only one.
 *
 * @param keepsBytes whether keys that are bytes stay unchanged, instead of being an error
 */
export function withSerializedKeys(
  source: RecordSource,
  serializer: Serializer,
  { keepsBytes = false } = {},
): RecordSource {
  return async function* () {
    const { schema, message } = serializer
    const fields = await schemaFields(schema.schemaType, serializer.source, message)
    const onlyField = fields.types.size === 1 ? [...fields.types.keys()][0] : undefined
    const cells = new RowConverter(fields)
    for await (const chunk of source()) {
      const keyed = chunk.filter(
        (each) => each.record.key !== null && !(keepsBytes && isStoredBytes(each, 'key')),
      )
      const warnings = [...(chunk[0]?.warnings ?? [])]
      const warn = (warning: string): void => void warnings.push(warning)
      const texts = keyed.map(({ at, record }) => {
        if (encodedData(record, 'key') !== undefined)
          throw new TypeError(`${at}.key is already serialized with a schema: omit --key-subject`)
        const { key } = record
        if (!isUtf8(key!)) throw new TypeError(`${at}.key is binary data, not JSON or text`)
        const text = key!.toString()
        if (onlyField === undefined || /^\s*\{/.test(text)) return text
        return cells.convert(`${at}.key`, new Map([[onlyField, text]]))
      })
      const forms =
        fields.types.size > 0 ? [texts] : [texts.map((each) => JSON.stringify(each)), texts]
      const keys = await serializeAny(serializer, forms, keyed, warn)
      let next = 0
      yield chunk.map((each, i) => {
        const key = each === keyed[next] ? keys[next++]! : each.record.key
        const record = { ...each.record, key }
        return i === 0 ? { ...each, record, warnings } : { ...each, record }
      })
    }
  }
}

/** Serializes the first form of the keys that the schema accepts. @throws TypeError */
async function serializeAny(
  serializer: Serializer,
  forms: readonly (readonly string[])[],
  rows: readonly SourceRecord[],
  warn: (warning: string) => void,
): Promise<Buffer[]> {
  let furthest: InvalidValueError | undefined
  for (const texts of forms) {
    try {
      return await serializer.serialize(texts, (i, text) => warn(`${rows[i]!.at}.key: ${text}`))
    } catch (error) {
      if (!(error instanceof InvalidValueError)) throw error
      if (furthest === undefined || error.index > furthest.index) furthest = error
    }
  }
  const { index, message } = furthest!
  throw new MismatchError(`${rows[index]?.at}.key does not match the key schema: ${message}`, {
    cause: furthest,
  })
}
