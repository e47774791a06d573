// Decides whether a file has stored bytes, or text that the topic's schema serializes.

import type { Formats } from '../../schema-registry/formats.ts'
import type { RecordData } from '../display/record-filter.ts'
import type { RecordSource, SourceRecord } from '../read/record-source.ts'
import { countFitting, findPlainData } from './plain-data.ts'
import type { Part } from './schema-id-evidence.ts'
import { isFileSchema, type SchemaResolver, schemaName } from './topic-binding.ts'

/**
 * `stored` keeps its bytes, and `text` is serialized. `plain` is a dump that does not fit the topic's schema, and
 * `ambiguous` has both readings.
 */
export type InputEncoding =
  | { readonly kind: 'stored' | 'text' }
  | { readonly kind: 'plain' | 'ambiguous'; readonly problem: string }

const STORED: InputEncoding = { kind: 'stored' }
const TEXT: InputEncoding = { kind: 'text' }

/** Makes an ambiguous file `text`, at every entry point. */
export const AS_TEXT_ADVICE =
  'To serialize them as text, keep only the fields key, value and headers in its rows'

/** @param formats called only if the schema is a file */
export async function inputEncoding(
  rows: RecordSource,
  part: Part,
  resolver: SchemaResolver,
  formats: () => Promise<Pick<Formats, 'decode'>>,
): Promise<InputEncoding> {
  const first = await firstChunk(rows)
  const isNamed = resolver.isNamed(part)
  const isAvroFile = part === 'value' && first[0]?.avroSchema !== undefined
  // Its values get a schema id, unless another schema applies.
  if (isAvroFile && (isNamed || resolver.fileOf(part))) return TEXT
  const isDump = isAvroFile || first.some(({ origin }) => origin === 'dump')
  if (isDump && !isNamed) {
    const problem = await findPlainData(recordsIn(rows), part, resolver, formats)
    return problem === undefined ? STORED : { kind: 'plain', problem }
  }
  if (!first.some(({ origin }) => origin !== undefined)) return TEXT
  const schema = await resolver.resolve(part)
  if (schema === undefined) return STORED
  const chunk = await firstChunk(rows, ({ record }) => record[part] !== null)
  const sample = chunk.map(({ record }) => record).filter((record) => record[part] !== null)
  const count = await countFitting(sample, part, schema, formats)
  if (count === 0) return TEXT
  const isAll = count === sample.length
  if (isAll && !isNamed) return STORED
  // Valid JSON is its own serialization, so only its invalid records matter.
  if (isFileSchema(schema) && schema.type === 'JSON') return TEXT
  const problem = `The file looks like a dump of stored records, and ${isAll ? 'its' : 'some of its'} ${part}s are already serialized with ${schemaName(schema)}`
  return { kind: 'ambiguous', problem }
}

async function firstChunk(
  rows: RecordSource,
  isWanted: (row: SourceRecord) => boolean = () => true,
): Promise<readonly SourceRecord[]> {
  try {
    for await (const chunk of rows()) if (chunk.some(isWanted)) return chunk
  } catch {
    // The actual read reports the error.
  }
  return []
}

async function* recordsIn(rows: RecordSource): AsyncGenerator<readonly RecordData[]> {
  for await (const chunk of rows()) yield chunk.map(({ record }) => record)
}
