// The evidence on how another cluster's topic is serialized, which can contradict the project file.

import type { LogRecord } from '../../../../protocol/records/index.ts'
import { findRecentRecords } from '../../../cluster-client/consumer/recent-record.ts'
import { fittingRecords, provesSchema } from '../../../record-io/schemas/plain-data.ts'
import type { Part } from '../../../record-io/schemas/schema-id-evidence.ts'
import type { FileSchema } from '../../../record-io/schemas/topic-binding.ts'
import { hasSubject } from '../../../record-io/schemas/topic-schemas.ts'
import { encodedData, hasSizeOfLong } from '../../../schema-registry/decoding/framing.ts'
import { RegistryError } from '../../../schema-registry/registry-error.ts'
import type { CommandContext } from '../../context/command.ts'
import type { SchemaStore } from '../../context/schema-store.ts'

/** One invalid record can come from a faulty producer. */
const MIN_MISMATCHES = 2
/** Binary data can start with a zero by chance, but rarely with two. */
const MAX_LIKELY_ID = 2 ** 24

export interface Contradiction {
  readonly problem: string
  /** The topic's subject, if the cluster has one. */
  readonly subject?: string
}

export async function recentRecords(
  call: CommandContext,
  topic: string,
  wanted: number,
): Promise<LogRecord[]> {
  // A test's broker hides nothing, and would count this as a read of its output.
  if (call.commandConfig() === undefined && (await call.findTestApi())) return []
  return findRecentRecords((await call.kafka()).brokers, topic, wanted)
}

/** Returns the schema id or GUID of a key or value, unless other binary data is as likely. */
export function likelySchemaId(record: LogRecord, part: Part): number | string | undefined {
  const encoded = encodedData(record, part)
  if (encoded === undefined || hasSizeOfLong(encoded)) return undefined
  if (!encoded.isInHeader && Number(encoded.schema) >= MAX_LIKELY_ID) return undefined
  return encoded.schema
}

/** Returns the evidence that a topic does not use the project's schema file. Unreadable data is no evidence. */
export async function findContradiction(
  call: CommandContext,
  store: SchemaStore,
  topic: string,
  part: Part,
  schema: FileSchema,
): Promise<Contradiction | undefined> {
  const claim = `the project names ${schema.file} for the ${part}s of topic ${topic}, without a schema id`
  const subject = `${topic}-${part}`
  try {
    if ((await store.mayHaveSchemas()) && (await hasSubject(store.schemas, subject)))
      return { problem: `${claim}, but this cluster has the subject ${subject}`, subject }
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
  }
  const recent = await recentRecords(call, topic, MIN_MISMATCHES)
  const records = recent.filter((record) => record[part] !== null)
  if (records.length === 0) return undefined
  const fitting = await fittingRecords(records, part, schema, async () => store.formats)
  if (fitting.some((record) => provesSchema(record[part]!, schema))) return undefined
  const hasSchemaId = records.some((record) => likelySchemaId(record, part) !== undefined)
  const mismatches = records.length - fitting.length
  // Every single character is a valid Avro number.
  const matches = fitting.filter((record) => record[part]!.length > 1).length
  if (!hasSchemaId && (mismatches < MIN_MISMATCHES || mismatches <= matches)) return undefined
  const verdict =
    fitting.length === 0
      ? `no recent ${part} on this cluster matches`
      : `not all recent ${part}s on this cluster match`
  return { problem: `${claim}, but ${verdict} that file` }
}
