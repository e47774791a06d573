/** The rules by which a write uses the schemas of its topic without an option. */
import { isUtf8 } from '../../../env/values.ts'
import { encodedData } from '../../schema-registry/decoding/framing.ts'
import { unlessAbsent } from '../../schema-registry/registry-error.ts'
import type { SourceRecord } from '../read/record-source.ts'
import type { Part } from './schema-id-evidence.ts'

interface SubjectVersions {
  versions(subject: string, which: Record<string, never>): Promise<readonly number[]>
}

export async function hasSubject(schemas: SubjectVersions, subject: string): Promise<boolean> {
  return Boolean((await unlessAbsent(schemas.versions(subject, {})))?.length)
}

/** Tests whether a key or value is bytes, which a topic's schema leaves unchanged. */
export function isStoredBytes({ record, isBase64 }: SourceRecord, part: Part): boolean {
  if (part === 'value' && isBase64) return true
  return encodedData(record, part) !== undefined || !isUtf8(record[part]!)
}

/** Explains why a schema applies although no option names it. */
export function defaultSchemaText(names: readonly string[]): string {
  const text = `The topic uses the schema of ${names.join(' and ')}`
  const hasFile = names.some((name) => /\.(avsc|json|proto)$/i.test(name))
  return hasFile ? `${text} (if you have edited it, run samsa up)` : text
}
