import type { Logger } from '../../env/logger.ts'
import type { Executor } from '../../env/threads/executor.ts'
import type { Clocks } from '../../env/time/clock.ts'
import type { Brokers } from '../cluster-client/brokers.ts'
import { findByGuid, findById, idsOf, namesOf } from './by-id.ts'
import { decideSubjectDeletion, decideVersionDeletion } from './deletion.ts'
import type { SchemaSource } from './format.ts'
import { Formats } from './formats.ts'
import { flatMapInSlices } from './long-steps.ts'
import {
  type Config,
  type ConfigUpdate,
  type Mode,
  SCHEMA_TYPES,
  type SchemaContent,
  type SchemaRequest,
  type SchemaType,
  type SubjectSchema,
} from './model.ts'
import { checkRegistration, decideRegistration, problemsWith } from './registration.ts'
import { registryError } from './registry-error.ts'
import { findSame, parseSchemaRequest } from './schema-request.ts'
import { SchemasLog } from './schemas-log.ts'
import {
  configOf,
  decideConfig,
  decideConfigDeletion,
  decideMode,
  decideModeDeletion,
  modeOf,
} from './setting-changes.ts'
import { removedContext } from './state/records.ts'
import type { SchemaState } from './state/schema-state.ts'
import { contextOf, DEFAULT_CONTEXT } from './state/subject-name.ts'
import { isLeaderUnavailable, withRegistryErrors } from './store-errors.ts'
import {
  type DeletedFilter,
  findVersion,
  hasPrefix,
  matchesFilter,
  subjectOf,
  type VersionName,
  validateSubject,
  versionsOf,
} from './subjects.ts'
import { type Decision, Writer } from './writer.ts'

export type { DeletedFilter, VersionName } from './subjects.ts'

export interface RegistryOptions {
  /** Called on each use. */
  readonly brokers: () => Brokers
  /** The logical clock timestamps schemas, and the pacing clock times the waits for brokers. */
  readonly clocks: Clocks
  readonly logger: Logger
  /** Runs schema parsing and comparison (default: dedicated worker threads). */
  readonly executor?: Executor
}

/**
 * The output format of a schema, such as `resolved`, `ignore_extensions` or `serialized`. A format
 * that the schema type lacks is ignored.
 */
export interface FormatOption {
  readonly format?: string
}

export interface CompatibilityVerdict {
  readonly isCompatible: boolean
  /** The incompatibilities, which `verbose` returns. */
  readonly messages: readonly string[]
}

/**
 * A schema registry backed by the `_schemas` topic, like Confluent Schema Registry.
 *
 * Subjects are named as in URL paths: `orders-value`, or `:.context:orders-value` outside the default
 * context. `:.context:` alone is the context itself, and undefined is the default context. A result
 * reflects every write that was committed before the call.
 *
 * Methods reject with a RegistryError, or with the original error in case of a bug. Lists are complete
 * and in display order.
 */
export class SchemaRegistry {
  readonly #log: SchemasLog
  /** The Avro, JSON Schema and Protobuf operations. */
  readonly formats: Formats
  readonly #writer: Writer
  #isLoaded = false

  constructor({ brokers, clocks, logger, executor }: RegistryOptions) {
    this.#log = new SchemasLog(brokers, clocks, logger)
    this.formats = new Formats(executor)
    this.#writer = new Writer(this.#log, clocks.pacing)
  }

  // Schemas

  /** @param options.subject selects the context in which the id is looked up */
  async schemaById(
    id: number,
    { subject, format }: { subject?: string } & FormatOption = {},
  ): Promise<SubjectSchema> {
    const state = await this.#read()
    const schemas = findById(state, id, subject)
    const requested = subject === undefined ? undefined : subjectOf(state, subject)
    const schema = schemas.find((each) => each.subject === requested) ?? schemas[0]!
    return this.#present(state, schema, format)
  }

  /** Returns the highest id assigned in a context, for `fetchMaxId`. */
  async maxId(subject = ''): Promise<number> {
    return (await this.#read()).lastId(contextOf(subject))
  }

  async schemaByGuid(guid: string, { format }: FormatOption = {}): Promise<SubjectSchema> {
    const state = await this.#read()
    return this.#present(state, findByGuid(state, guid)[0]!, format)
  }

  async idsOfGuid(guid: string): Promise<readonly { context: string; id: number }[]> {
    return idsOf(findByGuid(await this.#read(), guid))
  }

  async subjectsOfId(
    id: number,
    options: { subject?: string } & DeletedFilter = {},
  ): Promise<readonly string[]> {
    const versions = await this.versionsOfId(id, options)
    return [...new Set(versions.map(({ subject }) => subject))]
  }

  async versionsOfId(
    id: number,
    { subject, ...which }: { subject?: string } & DeletedFilter = {},
  ): Promise<readonly { subject: string; version: number }[]> {
    return namesOf(
      findById(await this.#read(), id, subject).filter((each) => matchesFilter(each, which)),
    )
  }

  /** @param options.subjectPrefix `:*:` selects all contexts, and '' the default context */
  async schemas({
    subjectPrefix,
    latestOnly,
    ...which
  }: { subjectPrefix?: string; latestOnly?: boolean } & DeletedFilter = {}): Promise<
    readonly SubjectSchema[]
  > {
    const state = await this.#read()
    return flatMapInSlices(state.subjects.filter(hasPrefix(subjectPrefix)), (subject) => {
      const versions = state.versions(subject).filter((each) => matchesFilter(each, which))
      return latestOnly ? versions.slice(-1) : versions
    })
  }

  types(): readonly SchemaType[] {
    return SCHEMA_TYPES
  }

  /** Returns a schema with all its references, as needed for decoding data. */
  async source(
    schema: Pick<SchemaContent, 'schema' | 'references'> & { subject?: string },
  ): Promise<SchemaSource> {
    return (await this.#read()).source(schema.subject ?? '', schema)
  }

  // Subjects and versions

  async contexts(): Promise<readonly string[]> {
    return (await this.#read()).contexts
  }

  async deleteContext(context: string): Promise<void> {
    await this.#write((state) => {
      if (
        context === DEFAULT_CONTEXT ||
        state.subjects.some((each) => contextOf(each) === context)
      ) {
        throw registryError('CONTEXT_NOT_EMPTY', `The specified context '${context}' is not empty.`)
      }
      return {
        records: state.isNamedContext(context) ? [removedContext(context)] : [],
        result: () => {},
      }
    })
  }

  /** @param options.subjectPrefix as for {@link schemas} */
  async subjects({
    subjectPrefix,
    deleted,
    deletedOnly,
  }: { subjectPrefix?: string } & DeletedFilter = {}): Promise<readonly string[]> {
    const state = await this.#read()
    const isLive = (subject: string) => state.versions(subject).some((each) => !each.deleted)
    return flatMapInSlices(state.subjects.filter(hasPrefix(subjectPrefix)), (each) =>
      (deletedOnly ? !isLive(each) : deleted || isLive(each)) ? [each] : [],
    )
  }

  async versions(subject: string, which: DeletedFilter = {}): Promise<readonly number[]> {
    const state = await this.#read()
    return versionsOf(state, subjectOf(state, subject), which).map(({ version }) => version)
  }

  async version(
    subject: string,
    version: VersionName,
    { format, ...which }: DeletedFilter & FormatOption = {},
  ): Promise<SubjectSchema> {
    const state = await this.#read()
    return this.#present(
      state,
      findVersion(state, subjectOf(state, subject), version, which),
      format,
    )
  }

  /** Returns the latest version whose metadata has these properties. */
  async latestWithMetadata(
    subject: string,
    properties: Readonly<Record<string, string>>,
    { format, ...which }: DeletedFilter & FormatOption = {},
  ): Promise<SubjectSchema> {
    const state = await this.#read()
    const wanted = Object.entries(properties)
    const found = versionsOf(state, subjectOf(state, subject), which).findLast(({ metadata }) =>
      wanted.every(([name, value]) => metadata?.properties?.[name] === value),
    )
    if (found === undefined) throw registryError('SCHEMA_NOT_FOUND', 'Schema not found')
    return this.#present(state, found, format)
  }

  /** @returns the ids of the schemas that refer to this version */
  async referencedBy(
    subject: string,
    name: VersionName,
    which: DeletedFilter = {},
  ): Promise<readonly number[]> {
    const state = await this.#read()
    const target = findVersion(state, subjectOf(state, subject), name, { deleted: true })
    const referrers = [...state.referrers(target.subject, target.version)]
    const ids = referrers.filter((each) => matchesFilter(each, which)).map(({ id }) => id)
    return [...new Set(ids)].sort((a, b) => a - b)
  }

  /** Finds the version of a subject that has this schema. */
  async lookUp(
    subject: string,
    sent: SchemaRequest,
    { normalize, format, ...which }: { normalize?: boolean } & DeletedFilter & FormatOption = {},
  ): Promise<SubjectSchema> {
    const state = await this.#read()
    const name = subjectOf(state, subject)
    const versions = versionsOf(state, name, which)
    const find = async (isNormal: boolean) => {
      const read = await parseSchemaRequest(state, this.formats, name, sent, { isNormal })
      return findSame(state, this.formats, versions, read)
    }
    const isNormal = (normalize || state.settings.effectiveConfig(name).normalize) === true
    // The schema may have been registered with normalization but looked up without it.
    const found = (await find(isNormal)) ?? (isNormal ? undefined : await find(true))
    if (found === undefined) throw registryError('SCHEMA_NOT_FOUND', 'Schema not found')
    return this.#present(state, found, format)
  }

  /** @returns the new version, or the existing version that has this schema */
  async register(
    subject: string,
    sent: SchemaRequest,
    { normalize, format }: { normalize?: boolean } & FormatOption = {},
  ): Promise<SubjectSchema> {
    const requested = (state: SchemaState) =>
      [state, this.formats, subjectOf(state, subject), sent, normalize] as const
    // Most schemas are already registered. The expensive checks run here, outside the write queue, and
    // the queued decision then reuses their cached results.
    const { same } = await checkRegistration(...requested(await this.#read()))
    const schema = same ?? (await this.#write((state) => decideRegistration(...requested(state))))
    return this.#present(this.#log.state, schema, format)
  }

  /** @param options.permanent hard-deletes a soft-deleted version */
  deleteVersion(
    subject: string,
    version: VersionName,
    { permanent = false }: { permanent?: boolean } = {},
  ): Promise<number> {
    return this.#write((state) =>
      decideVersionDeletion(state, subjectOf(state, subject), version, permanent),
    )
  }

  /** @returns the deleted versions */
  deleteSubject(
    subject: string,
    { permanent = false }: { permanent?: boolean } = {},
  ): Promise<readonly number[]> {
    return this.#write((state) =>
      decideSubjectDeletion(state, subjectOf(state, subject), permanent),
    )
  }

  // Compatibility

  /** @param version if undefined, the subject's compatibility level selects the versions */
  async compatibility(
    subject: string,
    version: VersionName | undefined,
    sent: SchemaRequest,
    { normalize }: { normalize?: boolean } = {},
  ): Promise<CompatibilityVerdict> {
    const state = await this.#read()
    const name = subjectOf(state, subject)
    const earlier =
      version === undefined
        ? state.versions(name).filter(({ deleted }) => !deleted)
        : [findVersion(state, name, version, {})]
    const config = state.settings.effectiveConfig(name)
    const reading = { isNormal: normalize || config.normalize, isNew: true }
    const schema = await parseSchemaRequest(state, this.formats, name, sent, reading)
    const messages = await problemsWith(state, this.formats, schema, earlier, config)
    return { isCompatible: messages.length === 0, messages }
  }

  // Settings

  /** @param options.defaultToGlobal returns the effective value even if the subject has no override */
  async config(subject?: string, options: { defaultToGlobal?: boolean } = {}): Promise<Config> {
    return configOf(await this.#read(), validateSubject(subject ?? ''), options.defaultToGlobal)
  }

  /** @returns the update, which the API echoes */
  updateConfig(subject: string | undefined, update: ConfigUpdate): Promise<ConfigUpdate> {
    return this.#write((state) => decideConfig(state, validateSubject(subject ?? ''), update))
  }

  /** @returns the deleted config */
  deleteConfig(subject?: string): Promise<Config> {
    return this.#write((state) => decideConfigDeletion(state, validateSubject(subject ?? '')))
  }

  /** @param options.defaultToGlobal returns the effective value even if the subject has no override */
  async mode(subject?: string, options: { defaultToGlobal?: boolean } = {}): Promise<Mode> {
    return modeOf(await this.#read(), validateSubject(subject ?? ''), options.defaultToGlobal)
  }

  /** @param options.force switches to IMPORT even if schemas exist */
  setMode(
    subject: string | undefined,
    mode: string,
    { force = false }: { force?: boolean } = {},
  ): Promise<Mode> {
    return this.#write((state) => decideMode(state, validateSubject(subject ?? ''), mode, force))
  }

  /** @param options.recursive also deletes the modes of all subjects in the context */
  deleteMode(subject?: string, { recursive = false }: { recursive?: boolean } = {}): Promise<Mode> {
    return this.#write((state) =>
      decideModeDeletion(state, validateSubject(subject ?? ''), recursive),
    )
  }

  /** Aborts running schema operations. */
  close(): Promise<void> {
    return this.formats.close()
  }

  /** Returns the up-to-date state, or the last known state while no broker is reachable. */
  async #read(): Promise<SchemaState> {
    const reading = this.#log.catchUp()
    const mayFail = this.#isLoaded
    await withRegistryErrors(
      reading.catch((error) => {
        if (!mayFail || !isLeaderUnavailable(error)) throw error
      }),
    )
    this.#isLoaded = true
    return this.#log.state
  }

  #write<Result>(
    decide: (state: SchemaState) => Decision<Result> | Promise<Decision<Result>>,
  ): Promise<Result> {
    return withRegistryErrors(this.#writer.write(decide))
  }

  async #present(
    state: SchemaState,
    schema: SubjectSchema,
    format: string | undefined,
  ): Promise<SubjectSchema> {
    if (!format) return schema
    const source = state.source(schema.subject, schema)
    const text = await this.formats.present(schema.schemaType, source, format)
    return text === undefined ? schema : { ...schema, schema: text }
  }
}
