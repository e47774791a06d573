import type { SchemaType, SubjectSchema } from '../model.ts'
import { guidOf, normalizeMetadata, normalizeRuleSet } from './content.ts'
import type { RegistryKey, StoredRecord } from './records.ts'
import { normalizeSubject } from './subject-name.ts'

/**
 * @returns undefined for keys without lasting effect: NOOP, CLEAR_SUBJECT and unknown types
 * @throws Error if the key is malformed
 */
export function readKey(bytes: Buffer): RegistryKey | undefined {
  const { keytype, subject, version, context } = JSON.parse(bytes.toString())
  switch (keytype) {
    case 'SCHEMA':
      return { keytype, subject: normalizeSubject(text(subject)), version: number(version) }
    case 'CONFIG':
    case 'MODE':
      return { keytype, subject: normalizeSubject(text(subject ?? '')) }
    case 'DELETE_SUBJECT':
      return { keytype, subject: normalizeSubject(text(subject)) }
    case 'CONTEXT':
      return { keytype, context: text(context) }
    default:
      return undefined
  }
}

/** Returns the `seq` of a key that Redpanda has written. */
export const expectedOffset = (key: Buffer): number | undefined =>
  key.includes('"seq"') ? JSON.parse(key.toString()).seq : undefined

/** @throws Error if the value is malformed */
export function readSchema(
  { subject, version }: { readonly subject: string; readonly version: number },
  { value, timestamp }: StoredRecord,
): SubjectSchema {
  const {
    id,
    guid,
    schemaType = 'AVRO',
    schema,
    references,
    metadata,
    ruleSet,
    deleted,
  } = JSON.parse(value!.toString())
  const content = {
    schema: text(schema),
    references: (references ?? []).map((each: Record<string, unknown>) => ({
      name: text(each.name),
      subject: text(each.subject),
      version: number(each.version),
    })),
    metadata: normalizeMetadata(metadata),
    ruleSet: normalizeRuleSet(ruleSet),
  }
  return {
    ...content,
    schemaType: text(schemaType) as SchemaType,
    subject,
    version,
    id: number(id),
    guid: typeof guid === 'string' ? guid : guidOf(content),
    timestamp,
    deleted: deleted === true,
  }
}

function text(value: unknown): string {
  if (typeof value === 'string') return value
  throw new TypeError(`${JSON.stringify(value)} is not a string`)
}

function number(value: unknown): number {
  if (Number.isSafeInteger(value)) return value as number
  throw new TypeError(`${JSON.stringify(value)} is not an integer`)
}
