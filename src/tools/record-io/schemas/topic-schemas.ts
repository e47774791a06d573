/** The rules by which a write uses the schemas of its topic without an option. */
import { isUtf8 } from '../../../env/values.ts'
import { encodedData } from '../../schema-registry/decoding/framing.ts'
import { unlessAbsent } from '../../schema-registry/registry-error.ts'
import type { RecordSource, SourceRecord } from '../read/record-source.ts'

type Part = 'key' | 'value'

interface SubjectVersions {
  versions(subject: string, which: Record<string, never>): Promise<readonly number[]>
}

/** Returns the subject that serializers use for a topic's keys or values, if it exists. */
export async function topicSubject(
  schemas: SubjectVersions,
  topic: string,
  part: Part,
): Promise<string | undefined> {
  const subject = `${topic}-${part}`
  return (await unlessAbsent(schemas.versions(subject, {})))?.length ? subject : undefined
}

/** Tests whether a key or value is bytes, which a topic's schema leaves unchanged. */
export function isStoredBytes({ record, isBase64 }: SourceRecord, part: Part): boolean {
  if (part === 'value' && isBase64) return true
  return encodedData(record, part) !== undefined || !isUtf8(record[part]!)
}

/** Tests whether the keys or values of an input keep their bytes: all of an export, and the values of an Avro file. */
export async function hasOwnEncoding(source: RecordSource, part: Part): Promise<boolean> {
  try {
    for await (const chunk of source()) {
      if (chunk.length === 0) continue
      if (part === 'value' && chunk[0]!.avroSchema !== undefined) return true
      return chunk.some((each) => each.partitionCount ?? each.schemas)
    }
  } catch {
    // The actual read reports the error.
  }
  return false
}

/** Explains why a schema applies although no option names it. */
export const defaultSchemaText = (subjects: readonly string[]): string =>
  `The topic uses the schema of ${subjects.join(' and ')}`
