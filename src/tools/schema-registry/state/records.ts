import type { Config, Mode, SubjectSchema } from '../model.ts'

/** The parsed key of a `_schemas` record. */
export type RegistryKey =
  | { readonly keytype: 'SCHEMA'; readonly subject: string; readonly version: number }
  /** `subject` is '' for the default context. */
  | { readonly keytype: 'CONFIG' | 'MODE'; readonly subject: string }
  | { readonly keytype: 'DELETE_SUBJECT'; readonly subject: string }
  | { readonly keytype: 'CONTEXT'; readonly context: string }

/** A record read from `_schemas`. */
export interface StoredRecord {
  readonly offset?: number
  readonly key: Buffer | null
  readonly value: Buffer | null
  /** Milliseconds since the Unix epoch. */
  readonly timestamp: number
  readonly headers: readonly { readonly key: string; readonly value: Buffer | null }[]
}

/** A record to write to `_schemas`. */
export interface RegistryRecord {
  readonly key: Buffer
  /** Null is a tombstone. */
  readonly value: Buffer | null
  readonly headers?: readonly { readonly key: string; readonly value: Buffer }[]
}

/**
 * Stores the highest id of a context after its schema is permanently deleted, so that the id is never
 * reused. The record looks like the config of an unused context, which every registry tolerates and
 * compaction retains. The id is in a header.
 */
export const LAST_ID_CONTEXT = '.__LAST_ID'
export const LAST_ID_HEADER = 'last-id'

/**
 * Serializes a key. A record and its tombstone need identical key bytes, because compaction compares
 * them.
 */
export function keyBytes(key: RegistryKey): Buffer {
  const { keytype } = key
  switch (keytype) {
    case 'SCHEMA':
      return json({ keytype, subject: key.subject, version: key.version, magic: 1 })
    case 'CONFIG':
    case 'MODE':
      return json({ keytype, subject: key.subject === '' ? null : key.subject, magic: 0 })
    case 'DELETE_SUBJECT':
      return json({ keytype, subject: key.subject, magic: 0 })
    case 'CONTEXT':
      return json({ keytype, tenant: 'default', context: key.context, magic: 0 })
  }
}

export const schemaRecord = (schema: SubjectSchema): RegistryRecord => {
  const { subject, version, id, schemaType, references, metadata, ruleSet, deleted } = schema
  const value = {
    subject,
    version,
    id,
    ...(schemaType !== 'AVRO' && { schemaType }),
    ...(references.length > 0 && { references }),
    ...(metadata && { metadata }),
    ...(ruleSet && { ruleSet }),
    schema: schema.schema,
    deleted,
  }
  return { key: keyBytes({ keytype: 'SCHEMA', subject, version }), value: json(value) }
}

export const removedSchema = (subject: string, version: number): RegistryRecord => ({
  key: keyBytes({ keytype: 'SCHEMA', subject, version }),
  value: null,
})

/** Soft-deletes all versions of a subject up to and including `version`. */
export const deletedSubject = (subject: string, version: number): RegistryRecord => ({
  key: keyBytes({ keytype: 'DELETE_SUBJECT', subject }),
  value: json({ subject, version }),
})

/** @param subject '' for the default context */
export const configRecord = (subject: string, config: Config | null): RegistryRecord => ({
  key: keyBytes({ keytype: 'CONFIG', subject }),
  value: config && json(config),
})

/** @param subject '' for the default context */
export const modeRecord = (subject: string, mode: Mode | null): RegistryRecord => ({
  key: keyBytes({ keytype: 'MODE', subject }),
  value: mode && json({ mode }),
})

export const lastIdRecord = (context: string, id: number): RegistryRecord => ({
  ...configRecord(`:${LAST_ID_CONTEXT}:${context}`, { compatibilityLevel: 'NONE' }),
  headers: [{ key: LAST_ID_HEADER, value: Buffer.from(String(id)) }],
})

export const removedContext = (context: string): RegistryRecord => ({
  key: keyBytes({ keytype: 'CONTEXT', context }),
  value: null,
})

const json = (value: object): Buffer => Buffer.from(JSON.stringify(value))
