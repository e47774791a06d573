// Finds stored bytes that would enter a topic although they do not fit its schema.

import { isUtf8 } from '../../../env/values.ts'
import { encodedData } from '../../schema-registry/decoding/framing.ts'
import type { Formats } from '../../schema-registry/formats.ts'
import type { RecordData } from '../display/record-filter.ts'
import { decodeWithFile, isDecoded } from './local-schema.ts'
import type { Part } from './schema-id-evidence.ts'
import {
  type FileSchema,
  isFileSchema,
  type SchemaResolver,
  type TopicSchema,
} from './topic-binding.ts'

const EMPTY: RecordData = { key: Buffer.alloc(0), value: Buffer.alloc(0), headers: [] }

const WHITESPACE = Buffer.from('\t\n\r')

/** Text rarely starts with a tab or a line break, which are common as the first byte of Avro and Protobuf. */
export const isPrintable = (bytes: Buffer): boolean =>
  isUtf8(bytes) && bytes.every((byte, i) => byte >= 0x20 || (i > 0 && WHITESPACE.includes(byte)))

/** Tests whether data that fits a schema proves its use. Printable text can be valid Avro or Protobuf by accident. */
export function provesSchema(bytes: Buffer, schema: TopicSchema): boolean {
  return !isFileSchema(schema) || schema.type === 'JSON' || !isPrintable(bytes)
}

/**
 * Stops at the first key or value that proves the schema, so a backup with some invalid records passes. Without one,
 * half of the input must fit.
 *
 * @param formats called only if the schema is a file
 * @returns the problem, if the topic has a schema that its keys or its values do not fit
 */
export async function findPlainData(
  chunks: AsyncIterable<readonly RecordData[]>,
  part: Part,
  resolver: SchemaResolver,
  formats: () => Promise<Pick<Formats, 'decode'>>,
): Promise<string | undefined> {
  let schema: TopicSchema | undefined
  let total = 0
  let matches = 0
  for await (const chunk of chunks) {
    const records = chunk.filter((record) => record[part] !== null)
    if (records.length === 0) continue
    const hasSchemaId = records.some((record) => encodedData(record, part) !== undefined)
    if (hasSchemaId && resolver.fileOf(part) === undefined) return undefined
    schema ??= await resolver.resolve(part)
    if (schema === undefined) return undefined
    const fitting = await fittingRecords(records, part, schema, formats)
    for (const record of fitting) {
      if (provesSchema(record[part]!, schema)) return undefined
    }
    total += records.length
    matches += fitting.length
  }
  if (schema === undefined || 2 * matches >= total) return undefined
  const verdict = matches > 0 ? `Most ${part}s do not match` : `No ${part} matches`
  return isFileSchema(schema)
    ? `${verdict} ${schema.file}, which topic ${resolver.topic} uses without a schema id`
    : `No ${part} has a schema id, but topic ${resolver.topic} uses the schema of ${schema.subject}`
}

/** Returns the records whose part has a schema id or, for a schema file, matches it without one. */
export async function fittingRecords(
  records: readonly RecordData[],
  part: Part,
  schema: TopicSchema,
  formats: () => Promise<Pick<Formats, 'decode'>>,
): Promise<RecordData[]> {
  if (!isFileSchema(schema)) return records.filter((record) => encodedData(record, part))
  const { results, hasSkippedId } = await decodeWithFile(await formats(), schema, records, part)
  const unknownStart = await unknownMessageStart(await formats(), schema)
  return records.filter((record, i) => {
    const result = results[i]
    if (!isDecoded(result) || (unknownStart && result.json.startsWith(unknownStart))) return false
    // Plain Avro can start like a schema id.
    return !hasSkippedId || !encodedData(record, part)
  })
}

/** Returns the start of the JSON of a Protobuf message that has only unknown fields, which follow the defaults. */
async function unknownMessageStart(
  formats: Pick<Formats, 'decode'>,
  schema: FileSchema,
): Promise<string | undefined> {
  if (schema.type !== 'PROTOBUF') return undefined
  const { UNKNOWN_FIELDS } = await import('../../schema-registry/protobuf/json-mapping.ts')
  const [empty] = (await decodeWithFile(formats, schema, [EMPTY], 'value')).results
  if (!isDecoded(empty)) return undefined
  const defaults = empty.json === '{}' ? '{' : `${empty.json.slice(0, -1)},`
  return `${defaults}"${UNKNOWN_FIELDS}":`
}
