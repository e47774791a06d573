import { isUtf8 } from '../../../env/values.ts'
import { encodedData } from '../../schema-registry/decoding/framing.ts'
import type { Formats } from '../../schema-registry/formats.ts'
import type { RecordSource } from '../read/record-source.ts'
import type { ExportedSchema } from '../schemas/exported-schemas.ts'
import { exportedSchema, type KnownSchema } from '../schemas/known-schema.ts'
import { decodeWithFile } from '../schemas/local-schema.ts'
import type { RecordContent } from './packed-records.ts'

const PREVIEW_RECORDS = 5

/** A record as a dry run shows it. Binary data is in Base64. */
export interface PreviewRecord {
  readonly key: Shown
  readonly value: Shown
  readonly headers: readonly { readonly name: string; readonly value: Shown }[]
  /** Null stands for the time of writing. */
  readonly timestampMs: number | null
}

export type Shown = string | null | { readonly base64: string }

type Decode = (record: RecordContent, part: 'key' | 'value') => Promise<string | undefined>

/** Returns a decoder for data that uses a file's schemas, or the one that serializes its values or keys. */
export function previewDecoder(
  formats: Formats,
  exported: readonly ExportedSchema[],
  serializer: KnownSchema | undefined,
  keySerializer?: KnownSchema,
): Decode {
  return async (record, part) => {
    const own = part === 'value' ? serializer : keySerializer
    if (own?.schema.file) {
      const [text] = (await decodeWithFile(formats, own.schema.file, [record], part)).results
      return text && 'json' in text ? text.json : undefined
    }
    const encoded = encodedData(record, part)
    if (encoded === undefined) return undefined
    const known = own ?? exportedSchema(encoded.schema, exported)
    if (known === undefined) return undefined
    const [text] = await formats.decode(known.schema.schemaType, known.source, [encoded.data])
    return text && 'json' in text ? text.json : undefined
  }
}

/** Returns the first records of a source. */
export async function previewOf(source: RecordSource, decode?: Decode): Promise<PreviewRecord[]> {
  const records: PreviewRecord[] = []
  for await (const chunk of source()) {
    for (const { record } of chunk.slice(0, PREVIEW_RECORDS - records.length)) {
      records.push({
        key: (await decode?.(record, 'key')) ?? shown(record.key),
        value: (await decode?.(record, 'value')) ?? shown(record.value),
        headers: record.headers.map(({ key, value }) => ({ name: key, value: shown(value) })),
        timestampMs: record.timestamp ?? null,
      })
    }
    if (records.length === PREVIEW_RECORDS) break
  }
  return records
}

function shown(bytes: Buffer | null): Shown {
  if (bytes === null) return null
  return isUtf8(bytes) && !bytes.includes(0)
    ? bytes.toString()
    : { base64: bytes.toString('base64') }
}
