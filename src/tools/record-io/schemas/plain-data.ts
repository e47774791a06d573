// Finds stored bytes that would enter a topic although none of them fits its schema.

import { encodedData } from '../../schema-registry/decoding/framing.ts'
import type { Formats } from '../../schema-registry/formats.ts'
import type { RecordData } from '../display/record-filter.ts'
import { decodeWithFile, isDecoded } from './local-schema.ts'
import type { Part } from './schema-id-evidence.ts'
import { isFileSchema, type SchemaResolver, type TopicSchema } from './topic-binding.ts'

/**
 * Stops at the first key or value that fits, so a backup with some invalid records passes.
 *
 * @param formats called only if the schema is a file
 * @returns the problem, if the topic has a schema that no key or no value fits
 */
export async function findPlainData(
  chunks: AsyncIterable<readonly RecordData[]>,
  part: Part,
  resolver: SchemaResolver,
  formats: () => Promise<Pick<Formats, 'decode'>>,
): Promise<string | undefined> {
  let schema: TopicSchema | undefined
  for await (const chunk of chunks) {
    const records = chunk.filter((record) => record[part] !== null)
    if (records.length === 0) continue
    const hasSchemaId = records.some((record) => encodedData(record, part) !== undefined)
    if (hasSchemaId && resolver.fileOf(part) === undefined) return undefined
    schema ??= await resolver.resolve(part)
    if (schema === undefined) return undefined
    if ((await countFitting(records, part, schema, formats)) > 0) return undefined
  }
  if (schema === undefined) return undefined
  return isFileSchema(schema)
    ? `No ${part} matches ${schema.file}, which topic ${resolver.topic} uses without a schema id`
    : `No ${part} has a schema id, but topic ${resolver.topic} uses the schema of ${schema.subject}`
}

/** Counts the keys or values that have a schema id or, for a schema file, that match it without one. */
export async function countFitting(
  records: readonly RecordData[],
  part: Part,
  schema: TopicSchema,
  formats: () => Promise<Pick<Formats, 'decode'>>,
): Promise<number> {
  if (!isFileSchema(schema)) return records.filter((record) => encodedData(record, part)).length
  const { results, hasSkippedId } = await decodeWithFile(await formats(), schema, records, part)
  const decoded = records.filter((_, i) => isDecoded(results[i]))
  // Plain Avro can start like a schema id.
  return decoded.filter((record) => !hasSkippedId || !encodedData(record, part)).length
}
