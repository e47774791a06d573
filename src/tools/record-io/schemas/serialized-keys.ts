import { isUtf8 } from '../../../env/values.ts'
import { encodedData } from '../../schema-registry/decoding/framing.ts'
import type { RecordSource } from '../read/record-source.ts'
import { InvalidValueError, MismatchError, type SchemaSerializer } from './schema-serializer.ts'
import { textConverter } from './schema-text.ts'
import { isStoredBytes } from './topic-schemas.ts'

/**
 * Serializes the keys of a source with a schema.
 *
 * @param keepsBytes whether keys that are bytes stay unchanged, instead of being an error
 */
export function withSerializedKeys(
  source: RecordSource,
  serializer: SchemaSerializer,
  { keepsBytes = false } = {},
): RecordSource {
  return async function* () {
    const toJson = await textConverter(serializer, { part: 'key', mayBeJson: false })
    for await (const chunk of source()) {
      const keyed = chunk.filter(
        (each) => each.record.key !== null && !(keepsBytes && isStoredBytes(each, 'key')),
      )
      const warnings = [...(chunk[0]?.warnings ?? [])]
      const texts = keyed.map(({ at, record }) => {
        if (encodedData(record, 'key') !== undefined)
          throw new TypeError(`${at}.key is already serialized with a schema: omit --key-subject`)
        const { key } = record
        if (!isUtf8(key!)) throw new TypeError(`${at}.key is binary data, not JSON or text`)
        return toJson(key!.toString(), `${at}.key`)
      })
      const keys = await serializer
        .serialize(texts, (i, text) => warnings.push(`${keyed[i]!.at}.key: ${text}`))
        .catch((error: unknown) => {
          if (!(error instanceof InvalidValueError)) throw error
          const message = `${keyed[error.index]?.at}.key does not match the key schema: ${error.message}`
          throw new MismatchError(message, { cause: error })
        })
      let next = 0
      yield chunk.map((each, i) => {
        const key = each === keyed[next] ? keys[next++]! : each.record.key
        const record = { ...each.record, key }
        return i === 0 ? { ...each, record, warnings } : { ...each, record }
      })
    }
  }
}
