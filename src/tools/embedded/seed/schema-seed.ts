import { errorAt, invalidKey } from '../../../util/key-path.ts'
import { objectAt, requireInteger } from '../../record-io/values/record-seed.ts'
import {
  COMPATIBILITY_LEVELS,
  type CompatibilityLevel,
  type SchemaContent,
  type SchemaReference,
  type SchemaType,
} from '../../schema-registry/model.ts'

/** A schema version of a subject. */
export interface SchemaSeed {
  /** The schema, as a string or a JSON object, or the path of an `.avsc`, `.json` or `.proto` file. */
  readonly schema: string | object
  /** The schema format (default: that of the file, or else `AVRO`). */
  readonly schemaType?: SchemaType
  /** Referenced schemas, whose subjects must come earlier in the seed (default: the imports of the file). */
  readonly references?: readonly SchemaReference[]
  /** The schema id. A version with an id is not checked for compatibility (default: the next free id). */
  readonly id?: number
  /** The version number, which requires `id` (default: the next number). */
  readonly version?: number
}

/** A schema registry subject. */
export interface SubjectSeed {
  /** The compatibility level, which also applies to `versions` (default: the global level). */
  readonly compatibility?: CompatibilityLevel
  /** The schema versions, oldest first. */
  readonly versions?: readonly SchemaSeed[]
}

export type SubjectSeeds = Readonly<Record<string, SubjectSeed>>

/** The version number with which a reference selects a subject's latest version. */
export const LATEST_VERSION = -1
/** The subject prefix that selects the subjects of every context. */
export const ALL_CONTEXTS = ':*:'
/** No schema text has this form. */
const SCHEMA_PATH = /^[^\n"{;]+\.(avsc|json|proto)$/i
const FILE_NAME = /^[\w./\\-]+\.[a-z]+$/i

/** Returns the path of a schema's file, or undefined if the schema is inline. */
export const schemaPathOf = ({ schema }: SchemaSeed): string | undefined =>
  typeof schema === 'string' && SCHEMA_PATH.test(schema) ? schema : undefined

export const hasSchemaFiles = (subjects: SubjectSeeds = {}): boolean =>
  Object.values(subjects).some(({ versions = [] }) => versions.some(schemaPathOf))

const TYPES: readonly SchemaType[] = ['AVRO', 'JSON', 'PROTOBUF']

/** @throws TypeError that names the invalid field */
export function checkSubject(at: string, value: unknown): void {
  const { compatibility, versions = [] } = objectAt(at, value, ['compatibility', 'versions'])
  if (compatibility !== undefined) {
    requireOneOf(`${at}.compatibility`, compatibility, COMPATIBILITY_LEVELS)
  }
  if (!Array.isArray(versions)) throw invalidKey(`${at}.versions`, 'must be a list')
  for (const [i, version] of versions.entries()) checkSchema(`${at}.versions[${i}]`, version)
}

function checkSchema(at: string, value: unknown): void {
  const fields = ['schema', 'schemaType', 'references', 'id', 'version']
  const { schema, schemaType, references = [], id, version } = objectAt(at, value, fields)
  if (id !== undefined) requireInteger(`${at}.id`, id, 0)
  if (version !== undefined) requireInteger(`${at}.version`, version, 1)
  if (version !== undefined && id === undefined) throw invalidKey(`${at}.version`, 'requires id')
  if (typeof schema !== 'string' && (typeof schema !== 'object' || schema === null)) {
    throw invalidKey(`${at}.schema`, 'must be a string or a JSON object')
  }
  if (typeof schema === 'string' && FILE_NAME.test(schema) && !SCHEMA_PATH.test(schema)) {
    throw errorAt(
      `${at}.schema`,
      `${schema}: the name of a schema file must end in .avsc, .json or .proto`,
    )
  }
  if (schemaType !== undefined) requireOneOf(`${at}.schemaType`, schemaType, TYPES)
  if (!Array.isArray(references)) throw invalidKey(`${at}.references`, 'must be a list')
  for (const [i, each] of references.entries()) {
    const place = `${at}.references[${i}]`
    const reference = objectAt(place, each, ['name', 'subject', 'version'])
    if (typeof reference.name !== 'string' || typeof reference.subject !== 'string') {
      throw invalidKey(place, 'must have a name and a subject')
    }
  }
}

function requireOneOf(at: string, value: unknown, values: readonly string[]): void {
  if (values.includes(value as string)) return
  throw invalidKey(at, `must be one of ${values.join(', ')}`)
}

export const schemaContent = (seed: SchemaSeed): SchemaContent => ({
  schemaType: seed.schemaType ?? 'AVRO',
  schema: typeof seed.schema === 'string' ? seed.schema : JSON.stringify(seed.schema),
  references: seed.references ?? [],
})
