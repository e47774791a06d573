// Decides whether a file has stored bytes, or text that the topic's schema serializes.

import type { Formats } from '../../schema-registry/formats.ts'
import type { RecordData } from '../display/record-filter.ts'
import type { RecordSource, SourceRecord } from '../read/record-source.ts'
import { findPlainData, fittingRecords, isPrintable } from './plain-data.ts'
import type { Part } from './schema-id-evidence.ts'
import { fileSerializer } from './schema-serializer.ts'
import { textConverter } from './schema-text.ts'
import { isFileSchema, type SchemaResolver, schemaName, type TopicSchema } from './topic-binding.ts'
import { isStoredBytes } from './topic-schemas.ts'

/**
 * `stored` keeps its bytes, and `text` is serialized. `plain` is a dump that does not fit the topic's schema, and
 * `ambiguous` has both readings.
 */
export type InputEncoding =
  | { readonly kind: 'stored' | 'text' }
  | { readonly kind: 'plain'; readonly problem: string; readonly schema: TopicSchema }
  | { readonly kind: 'ambiguous'; readonly problem: string; readonly isProvenDump: boolean }

type OpenFormats = () => Promise<Pick<Formats, 'decode' | 'encode'>>

const STORED: InputEncoding = { kind: 'stored' }
const TEXT: InputEncoding = { kind: 'text' }

/** Makes an ambiguous file `text`, at every entry point. */
export const AS_TEXT_ADVICE =
  "To serialize them as text, keep only the fields key, value and headers in its rows (rename kcat's payload to value)"

/** @param formats called only if the schema is a file */
export async function inputEncoding(
  rows: RecordSource,
  part: Part,
  topicResolver: SchemaResolver,
  formats: OpenFormats,
): Promise<InputEncoding> {
  const first = await firstChunk(rows)
  const isNamed = topicResolver.isNamed(part)
  const isAvroFile = part === 'value' && first[0]?.avroSchema !== undefined
  // Its values get a schema id, unless another schema applies.
  if (isAvroFile && (isNamed || topicResolver.fileOf(part))) return TEXT
  const origins = new Set(first.map(({ origin }) => origin))
  const isProvenDump = isAvroFile || origins.has('proven dump')
  const isDump = isProvenDump || origins.has('dump')
  if (!isDump && !origins.has('possible dump')) return TEXT
  const keepsBytes = isDump && !isNamed
  const resolver = keepsBytes ? await topicResolver.confirmed(part) : topicResolver
  const misfit = keepsBytes
    ? await findPlainData(recordsIn(rows), part, resolver, formats)
    : undefined
  const fits = keepsBytes && misfit === undefined
  if (fits && (isProvenDump || resolver.fileOf(part) === undefined)) return STORED
  const schema = await resolver.resolve(part)
  if (schema === undefined) return STORED
  return sampledEncoding(rows, part, schema, formats, { isNamed, isProvenDump, fits, misfit })
}

interface Findings {
  readonly isNamed: boolean
  readonly isProvenDump: boolean
  /** Whether the file is a dump whose bytes fit the schema. */
  readonly fits: boolean
  /** The problem of a dump whose bytes do not. */
  readonly misfit: string | undefined
}

/** Decides by the first keys or values that are not null. */
async function sampledEncoding(
  rows: RecordSource,
  part: Part,
  schema: TopicSchema,
  formats: OpenFormats,
  { isNamed, isProvenDump, fits, misfit }: Findings,
): Promise<InputEncoding> {
  const chunk = await firstChunk(rows, ({ record }) => record[part] !== null)
  const sample = chunk.filter(({ record }) => record[part] !== null)
  const records = sample.map(({ record }) => record)
  const count = (await fittingRecords(records, part, schema, formats)).length
  if (count === 0 && !fits) return misfit ? { kind: 'plain', problem: misfit, schema } : TEXT
  const isAll = count === sample.length
  // The verdict on the whole input overrules a sample that matches by accident.
  if (isAll && misfit) return { kind: 'plain', problem: misfit, schema }
  if (!isNamed && (isAll || fits)) {
    if (!(await hasTextReading(sample, part, schema, formats))) return STORED
    const problem = `The file's ${part}s are valid for ${schemaName(schema)} both as stored bytes and as text`
    return { kind: 'ambiguous', problem, isProvenDump }
  }
  // Valid JSON is its own serialization, so only its invalid records matter.
  if (isFileSchema(schema) && schema.type === 'JSON') return TEXT
  const problem = `The file looks like a dump of stored records, and ${isAll ? 'its' : 'some of its'} ${part}s are already serialized with ${schemaName(schema)}`
  return { kind: 'ambiguous', problem, isProvenDump }
}

/** Tests whether all rows are printable and valid as text, and would then get other bytes. */
async function hasTextReading(
  sample: readonly SourceRecord[],
  part: Part,
  schema: TopicSchema,
  formats: OpenFormats,
): Promise<boolean> {
  if (!isFileSchema(schema) || schema.type === 'JSON') return false
  if (sample.some((row) => isStoredBytes(row, part) || !isPrintable(row.record[part]!)))
    return false
  const serializer = await fileSerializer(await formats(), schema)
  const toJson = await textConverter(serializer, { part, mayBeJson: part === 'value' })
  try {
    const texts = sample.map(({ at, record }) => toJson(record[part]!.toString(), at))
    const serialized = await serializer.serialize(texts)
    return serialized.some((bytes, i) => !bytes.equals(sample[i]!.record[part]!))
  } catch (error) {
    if (error instanceof TypeError) return false
    throw error
  }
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
