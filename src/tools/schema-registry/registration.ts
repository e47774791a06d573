import { incompatibilities } from './compatibility.ts'
import { checkRuleSet, withSettings } from './contracts.ts'
import type { Formats } from './formats.ts'
import { yieldIfLarge } from './long-steps.ts'
import type { Config, SchemaRequest, SubjectSchema } from './model.ts'
import { registryError } from './registry-error.ts'
import { findSame, type ParsedSchema, parseSchemaRequest } from './schema-request.ts'
import { guidOf } from './state/content.ts'
import { schemaRecord } from './state/records.ts'
import type { SchemaState } from './state/schema-state.ts'
import { contextOf } from './state/subject-name.ts'
import type { Decision } from './writer.ts'

const MAX_ID = 2 ** 31 - 1
const NO_ID = -1

/**
 * Rejects writes in a read-only mode.
 *
 * @throws RegistryError OPERATION_NOT_PERMITTED
 */
export function requireWritable(state: SchemaState, subject: string): void {
  const mode = state.settings.effectiveMode(subject)
  if (mode !== 'READONLY' && mode !== 'READONLY_OVERRIDE') return
  throw registryError('OPERATION_NOT_PERMITTED', `Subject ${subject} is in read-only mode`)
}

type IdentifiedSchema = ParsedSchema & Pick<SubjectSchema, 'guid'>

/** A submitted schema that has passed all checks. */
interface Candidate {
  readonly schema: ParsedSchema
  /** The existing version of the subject with the same schema, if any. */
  readonly same?: SubjectSchema
}

/** Checks whether a schema can be registered, and whether it already is. */
export async function checkRegistration(
  state: SchemaState,
  formats: Formats,
  subject: string,
  sent: SchemaRequest,
  isNormal: boolean | undefined,
): Promise<Candidate> {
  const config = state.settings.effectiveConfig(subject)
  const options = { isNormal: isNormal || config.normalize, isNew: true }
  const schema = await parseSchemaRequest(state, formats, subject, sent, options)
  await yieldIfLarge(schema.schema.length)
  if (isImported(state, subject, sent)) {
    checkRuleSet(schema.ruleSet)
    return { schema }
  }
  const live = state.versions(subject).filter(({ deleted }) => !deleted)
  const same = await findSame(state, formats, live, schema)
  if (same !== undefined) return { schema, same }
  requireWritable(state, subject)
  const whole = { ...schema, ...contractOf(schema, live.at(-1), config) }
  checkRuleSet(whole.ruleSet)
  await requireCompatible(state, formats, subject, whole, live, config)
  return { schema: whole }
}

/** Assigns a schema its version in the subject and its id in the context. */
export async function decideRegistration(
  state: SchemaState,
  formats: Formats,
  subject: string,
  sent: SchemaRequest,
  isNormal: boolean | undefined,
): Promise<Decision<SubjectSchema>> {
  const { schema, same } = await checkRegistration(state, formats, subject, sent, isNormal)
  if (same !== undefined) return { records: [], result: () => same }
  const { length } = schema.schema
  await yieldIfLarge(length)
  const content = { ...schema, guid: guidOf(schema) }
  const next = nextVersion(state, subject)
  const wanted = sent.version != null && sent.version > 0 ? sent.version : next
  const isImport = isImported(state, subject, sent)
  if (!isImport && wanted !== next) {
    throw registryError(
      'INVALID_SCHEMA',
      `Version ${wanted} is not the next version, which is ${next}`,
    )
  }
  const context = contextOf(subject)
  const id = isImport
    ? importedId(state, context, content, sent.id!)
    : (state.idOf(context, content) ?? nextId(state, context))
  await yieldIfLarge(length)
  return registrationDecision(subject, wanted, id, content)
}

/** Returns whether a schema is imported from another registry with its id and optionally its version. */
function isImported(state: SchemaState, subject: string, { id }: SchemaRequest): boolean {
  const isImport = state.settings.effectiveMode(subject) === 'IMPORT'
  if (isImport === (id ?? NO_ID) > NO_ID) return isImport
  const reason = isImport ? 'is in import mode: a schema id is required' : 'is not in import mode'
  throw registryError('OPERATION_NOT_PERMITTED', `Subject ${subject} ${reason}`)
}

/** Omitted metadata or rules are inherited from the previous version. */
function contractOf(
  { metadata, ruleSet }: ParsedSchema,
  latest: SubjectSchema | undefined,
  config: Config,
): Pick<SubjectSchema, 'metadata' | 'ruleSet'> {
  const own = { metadata: metadata ?? latest?.metadata, ruleSet: ruleSet ?? latest?.ruleSet }
  return withSettings(own, config)
}

/** @throws RegistryError OPERATION_NOT_PERMITTED if another schema has this id */
function importedId(
  state: SchemaState,
  context: string,
  { guid }: IdentifiedSchema,
  id: number,
): number {
  const [user] = state.withId(context, id)
  if (user === undefined || user.guid === guid) return id
  const message = `Overwrite new schema with id ${id} is not permitted.`
  throw registryError('OPERATION_NOT_PERMITTED', message)
}

function registrationDecision(
  subject: string,
  version: number,
  id: number,
  { source: _, ...content }: IdentifiedSchema,
): Decision<SubjectSchema> {
  const schema = { ...content, subject, version, id, timestamp: 0, deleted: false }
  return {
    records: [schemaRecord(schema)],
    result: (state) => state.version(subject, version) ?? schema,
  }
}

/** Follows all existing versions, including soft-deleted ones. */
const nextVersion = (state: SchemaState, subject: string): number =>
  (state.versions(subject).at(-1)?.version ?? 0) + 1

function nextId(state: SchemaState, context: string): number {
  const id = state.lastId(context) + 1
  if (id <= MAX_ID) return id
  throw registryError('STORE_ERROR', `schema ids are exhausted: ${MAX_ID} is already assigned`)
}

async function requireCompatible(
  state: SchemaState,
  formats: Formats,
  subject: string,
  schema: ParsedSchema,
  live: readonly SubjectSchema[],
  config: Config,
): Promise<void> {
  const messages = await problemsWith(state, formats, schema, live, config)
  if (messages.length === 0) return
  const what = `Schema being registered is incompatible with an earlier schema for subject "${subject}"`
  throw registryError('INCOMPATIBLE_SCHEMA', `${what}, details: [${messages.join(', ')}]`)
}

/** Returns the incompatibilities of a schema with earlier versions, under the subject's config. */
export function problemsWith(
  state: SchemaState,
  formats: Formats,
  schema: ParsedSchema,
  earlier: readonly SubjectSchema[],
  { compatibilityLevel = 'BACKWARD', compatibilityGroup: group }: Config,
): Promise<readonly string[]> {
  const groupOf = ({ metadata }: Pick<SubjectSchema, 'metadata'>) =>
    group === undefined ? undefined : metadata?.properties?.[group]
  const compared = earlier.filter((each) => groupOf(each) === groupOf(schema))
  const sourceOf = (each: SubjectSchema) => state.source(each.subject, each)
  return incompatibilities(formats, compatibilityLevel, schema, compared, sourceOf)
}
