import { encodedData, messagePath } from '../../schema-registry/decoding/framing.ts'
import type { SchemaType } from '../../schema-registry/model.ts'
import type { RecordSource } from '../read/record-source.ts'

/** Removes the schema id and Protobuf's message indexes from values, for consumers without a registry. */
export function unframedSource(source: RecordSource, type: SchemaType): RecordSource {
  return async function* () {
    for await (const chunk of source()) {
      yield chunk.map((each) => {
        if (each.record.value === null) return each
        const { data } = encodedData(each.record, 'value')!
        const value = type === 'PROTOBUF' ? data.subarray(messagePath(data)[1]) : data
        return { ...each, record: { ...each.record, value } }
      })
    }
  }
}
