import type { Logger } from '../../../env/logger.ts'
import { decodedData } from '../../schema-registry/decoding/decoder.ts'
import { encodedData, HEADERS } from '../../schema-registry/decoding/framing.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'
import { RegistryError } from '../../schema-registry/registry-error.ts'
import { decodeWithFile, isDecoded } from '../schemas/local-schema.ts'
import { PARTS, type Part } from '../schemas/schema-id-evidence.ts'
import { type FileSchema, SchemaResolver, type TopicBindings } from '../schemas/topic-binding.ts'
import type { DecodedPart } from './display-bytes.ts'
import { type MessageRow, messageRow, type StoredRecord } from './message-row.ts'
import { withReadableTimes } from './readable-times.ts'
import { type DecodedParts, partsOf, type RecordData } from './record-filter.ts'

const NO_DATA: RecordData = { key: null, value: null, headers: [] }

export interface DecodingContext {
  readonly schemas: () => Promise<SchemaRegistry>
  /** The schemas that seeds have bound to topics. */
  readonly bindings?: () => TopicBindings
  readonly logger: Logger
}

/** A row whose key and value have not been decoded with their schemas yet. */
export interface EncodedRow extends MessageRow {
  readonly encoded: RecordData
}

const fileOf = ({ bindings }: DecodingContext, topic: string, part: Part): FileSchema | undefined =>
  new SchemaResolver({ topic, binding: bindings?.().get(topic) }).fileOf(part)

/** Tests whether a topic's data is decoded although it has no schema id. */
export const hasSchemaFile = (context: DecodingContext, topic: string): boolean =>
  PARTS.some((part) => fileOf(context, topic, part) !== undefined)

/** Builds a {@link messageRow} that keeps the data to decode. @param hasFile see {@link hasSchemaFile} */
export function encodedRow(stored: StoredRecord, maxLength: number, hasFile = false): EncodedRow {
  const row = messageRow(stored, maxLength)
  if (row.control !== undefined) return { ...row, encoded: NO_DATA }
  const { record } = stored
  // The copies do not retain the whole batch.
  const copy = (bytes: Buffer | null): Buffer | null => bytes && Buffer.from(bytes)
  const dataOf = (part: Part): Buffer | null =>
    hasFile || encodedData(record, part) ? copy(record[part]) : null
  const headers = record.headers
    .filter(({ key }) => key === HEADERS.key || key === HEADERS.value)
    .map(({ key, value }) => ({ key, value: copy(value) }))
  return { ...row, encoded: { key: dataOf('key'), value: dataOf('value'), headers } }
}

/**
 * Decodes the keys and values of rows. The registry is loaded only if one has a schema.
 *
 * @param maxLength maximum length of the decoded JSON text
 */
export async function decodedRows(
  context: DecodingContext,
  topic: string,
  rows: readonly EncodedRow[],
  maxLength: number,
): Promise<readonly MessageRow[]> {
  const records = rows.map(({ encoded }) => encoded)
  const [keys, values] = await decodeBoth(context, topic, records)
  return rows.map(({ encoded: _, ...row }, i) => ({
    ...row,
    key: { ...row.key, ...displayed(keys![i], maxLength) },
    value: { ...row.value, ...displayed(values![i], maxLength) },
  }))
}

/** Returns the decoded key and value of each record, for a filter. */
export async function decodedParts(
  context: DecodingContext,
  topic: string,
  records: readonly RecordData[],
): Promise<readonly DecodedParts[]> {
  const [keys, values] = await decodeBoth(context, topic, records)
  return records.map((_, i) => partsOf(keys![i], values![i]))
}

type Results = readonly (DecodedPart | undefined)[]

const decodeBoth = (context: DecodingContext, topic: string, records: readonly RecordData[]) =>
  Promise.all(
    PARTS.map(async (part): Promise<Results> => {
      try {
        return await decodePart(context, topic, records, part)
      } catch (error) {
        if (!(error instanceof RegistryError)) throw error
        context.logger.debug({ err: error }, `Failed to look up the schemas of ${topic}-${part}`)
        return []
      }
    }),
  )

/** The topic's file decodes the data that no registered schema does. @throws RegistryError */
async function decodePart(
  context: DecodingContext,
  topic: string,
  records: readonly RecordData[],
  part: Part,
): Promise<Results> {
  const file = fileOf(context, topic, part)
  const data = records.map((record) => encodedData(record, part))
  if (file === undefined && data.every((each) => each === undefined)) return []
  const registry = await context.schemas()
  const { formats } = registry
  const subject = `${topic}-${part}`
  const registered = await decodedData(registry, formats, subject, data, { withTypes: true })
  if (file === undefined) return registered
  const others = records.map((record, i) => (isDecoded(registered[i]) ? NO_DATA : record))
  const { results } = await decodeWithFile(formats, file, others, part)
  const schema = { schemaType: file.type, file: file.file }
  return results.map((result, i) => (result ? { schema, ...result } : registered[i]))
}

function displayed(data: DecodedPart | undefined, maxLength: number) {
  if (data === undefined || 'problem' in data) return data && { decoded: data }
  const { types: _, json, ...rest } = data
  const readable = withReadableTimes(data)
  const decoded: DecodedPart = {
    ...rest,
    json: json.slice(0, maxLength),
    ...(readable !== json && { readable: readable.slice(0, maxLength) }),
  }
  const isTruncated = Math.max(json.length, readable.length) > maxLength
  return isTruncated ? { decoded, isDecodedTruncated: true } : { decoded }
}
