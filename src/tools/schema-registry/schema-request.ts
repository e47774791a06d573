import type { SchemaSource } from './format.ts'
import type { Formats } from './formats.ts'
import {
  type Metadata,
  SCHEMA_TYPES,
  type SchemaContent,
  type SchemaReference,
  type SchemaRequest,
  type SchemaType,
  type SubjectSchema,
} from './model.ts'
import { registryError } from './registry-error.ts'
import { normalizeMetadata, normalizeRuleSet } from './state/content.ts'
import type { SchemaState } from './state/schema-state.ts'

/** A metadata property that requests a specific version, even if an earlier one has the same text. */
const VERSION_PROPERTY = 'confluent:version'

/** A submitted schema in the form in which it would be stored. */
export interface ParsedSchema extends SchemaContent {
  readonly source: SchemaSource
}

export interface ParseOptions {
  readonly isNormal?: boolean | undefined
  /** Whether the schema is being registered, and so cannot reference soft-deleted versions. */
  readonly isNew?: boolean
}

/** @throws RegistryError INVALID_SCHEMA */
export async function parseSchemaRequest(
  state: SchemaState,
  formats: Formats,
  subject: string,
  sent: SchemaRequest,
  { isNormal, isNew }: ParseOptions,
): Promise<ParsedSchema> {
  const { schema, schemaType, references } = sent.schema ? sent : textOfLatest(state, subject, sent)
  const type = typeOf(schemaType)
  // Pin version -1 to the current latest version.
  const fixed = (references ?? []).map(({ name, subject: where, version }): SchemaReference => {
    const { version: found } = state.referred(subject, { name, subject: where, version }, isNew)
    return { name, subject: where, version: found }
  })
  const sentSource = state.source(subject, { schema: schema!, references: fixed }, isNew)
  const text = await formats.print(type, sentSource, isNormal)
  return {
    schemaType: type,
    schema: text,
    references: fixed,
    metadata: normalizeMetadata(sent.metadata),
    ruleSet: normalizeRuleSet(sent.ruleSet),
    source: { ...sentSource, schema: text },
  }
}

/** Clients can update the metadata or rules of a schema without resending its text. */
function textOfLatest(state: SchemaState, subject: string, sent: SchemaRequest): SchemaRequest {
  const latest = state.versions(subject).findLast(({ deleted }) => !deleted)
  if (latest !== undefined && (sent.metadata || sent.ruleSet)) return latest
  throw registryError('INVALID_SCHEMA', 'Empty schema')
}

function typeOf(name: string | undefined): SchemaType {
  const type = SCHEMA_TYPES.find((each) => each === (name ?? 'AVRO').toUpperCase())
  if (type !== undefined) return type
  throw registryError('INVALID_SCHEMA', `Invalid schema type ${name}`)
}

/**
 * Finds the latest version that equals the submitted schema. A schema without metadata or rules
 * matches a version with any, because producers send none and must receive those that users have
 * added.
 */
export async function findSame(
  state: SchemaState,
  formats: Formats,
  versions: readonly SubjectSchema[],
  sent: ParsedSchema,
): Promise<SubjectSchema | undefined> {
  const references = text(sent.references)
  for (const version of [...versions].reverse()) {
    if (version.schemaType !== sent.schemaType) continue
    const isSameText = version.schema === sent.schema && text(version.references) === references
    if (!isSameText && !(await isResolved(state, formats, version, sent))) continue
    if (hasSameContract(version, sent)) return version
  }
  return undefined
}

/** Returns whether a schema equals a stored one with its references inlined, as in generated classes. */
async function isResolved(
  state: SchemaState,
  formats: Formats,
  stored: SubjectSchema,
  { schemaType, schema, references }: ParsedSchema,
): Promise<boolean> {
  if (schemaType !== 'AVRO' || references.length > 0 || stored.references.length === 0) return false
  const source = state.source(stored.subject, stored)
  return (await formats.present(schemaType, source, 'resolved')) === schema
}

function hasSameContract(stored: SubjectSchema, { metadata, ruleSet }: SchemaContent): boolean {
  if (ruleSet !== undefined && text(ruleSet) !== text(stored.ruleSet)) return false
  if (metadata === undefined) return true
  const wanted = metadata.properties?.[VERSION_PROPERTY]
  const own = stored.metadata?.properties?.[VERSION_PROPERTY] ?? String(stored.version)
  if (wanted !== undefined && wanted !== own) return false
  return text(withoutVersion(metadata)) === text(withoutVersion(stored.metadata))
}

function withoutVersion(metadata: Metadata = {}): Metadata | undefined {
  const { [VERSION_PROPERTY]: _, ...properties } = metadata.properties ?? {}
  return normalizeMetadata({ ...metadata, properties })
}

/** Equal values have equal text, because they are all normalized. */
const text = (value: unknown): string => JSON.stringify(value ?? null)
