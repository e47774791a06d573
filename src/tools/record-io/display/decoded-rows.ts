import type { Logger } from '../../../env/logger.ts'
import { type DecodedData, decodedData } from '../../schema-registry/decoding/decoder.ts'
import { type EncodedData, encodedData } from '../../schema-registry/decoding/framing.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'
import { RegistryError } from '../../schema-registry/registry-error.ts'
import { type MessageRow, messageRow, type StoredRecord } from './message-row.ts'
import { type DecodedParts, partsOf, type RecordData } from './record-filter.ts'

const PARTS = ['key', 'value'] as const

interface DecodingContext {
  readonly schemas: () => Promise<SchemaRegistry>
  readonly logger: Logger
}

/** A row whose key and value have not been decoded with their schemas yet. */
export interface EncodedRow extends MessageRow {
  readonly encoded: { readonly [P in (typeof PARTS)[number]]: EncodedData | undefined }
}

/** Builds a {@link messageRow} that keeps the encoded key and value. */
export function encodedRow(stored: StoredRecord, maxLength: number): EncodedRow {
  const row = messageRow(stored, maxLength)
  const [key, value] = PARTS.map((part) => {
    const found = row.control === undefined ? encodedData(stored.record, part) : undefined
    // Copy the data, so that it does not retain the whole batch.
    return found && { ...found, data: Buffer.from(found.data) }
  })
  return { ...row, encoded: { key, value } }
}

/**
 * Decodes keys and values with the schemas they reference. The registry is loaded only if one does.
 *
 * @param maxLength maximum length of the decoded JSON text
 */
export async function decodedRows(
  context: DecodingContext,
  topic: string,
  rows: readonly EncodedRow[],
  maxLength: number,
): Promise<readonly MessageRow[]> {
  const [keys, values] = await Promise.all(
    PARTS.map((part) => {
      const data = rows.map(({ encoded }) => encoded[part])
      return decoded(context, `${topic}-${part}`, data)
    }),
  )
  return rows.map(({ encoded: _, ...row }, i) => ({
    ...row,
    key: { ...row.key, ...truncated(keys![i], maxLength) },
    value: { ...row.value, ...truncated(values![i], maxLength) },
  }))
}

/** Returns the decoded key and value of each record, for a filter. */
export async function decodedParts(
  context: DecodingContext,
  topic: string,
  records: readonly RecordData[],
): Promise<readonly DecodedParts[]> {
  const [keys, values] = await Promise.all(
    PARTS.map((part) => {
      const data = records.map((record) => encodedData(record, part))
      return decoded(context, `${topic}-${part}`, data, true)
    }),
  )
  return records.map((_, i) => partsOf(keys![i], values![i]))
}

async function decoded(
  { schemas, logger }: DecodingContext,
  subject: string,
  data: readonly (EncodedData | undefined)[],
  withTypes = false,
): Promise<readonly (DecodedData | undefined)[]> {
  if (data.every((each) => each === undefined)) return []
  try {
    const registry = await schemas()
    return await decodedData(registry, registry.formats, subject, data, { withTypes })
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
    logger.debug({ err: error }, `Failed to look up the schemas of ${subject}`)
    return []
  }
}

function truncated(data: DecodedData | undefined, maxLength: number) {
  if (data === undefined || 'problem' in data) return data && { decoded: data }
  if (data.json.length <= maxLength) return { decoded: data }
  return { decoded: { ...data, json: data.json.slice(0, maxLength) }, isDecodedTruncated: true }
}
