import { withSchemaIds } from '../../schema-registry/decoding/framing.ts'
import type { SchemaSource } from '../../schema-registry/format.ts'
import type { Formats } from '../../schema-registry/formats.ts'
import type { SchemaContent, SchemaReference, SubjectSchema } from '../../schema-registry/model.ts'
import { fetchSource } from '../../schema-registry/references.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'
import { unlessAbsent } from '../../schema-registry/registry-error.ts'
import type { RemoteSchemas } from '../../schema-registry/remote-schemas.ts'
import { referredSubject } from '../../schema-registry/state/subject-name.ts'
import type { RecordSource, SourceRecord } from '../read/record-source.ts'
import { type ExportedSchema, versionKey } from './exported-schemas.ts'
import { registerWithId } from './schema-copy.ts'
import {
  type PrefixGroup,
  prefixGroups,
  type Renumbering,
  type RenumberingChoice,
  SchemaIdEvidence,
} from './schema-id-evidence.ts'

/** The registry that receives the schemas of an import. */
export interface SchemaTarget {
  readonly schemas: SchemaRegistry | RemoteSchemas
  readonly formats: Pick<Formats, 'decode'>
}

/** The schemas of an export, on their way into a registry. */
export class SchemaImport {
  readonly #schemas: ReadonlyMap<string, ExportedSchema>
  readonly #registered = new Map<string, SubjectSchema>()
  /** The registered schemas whose id or GUID differs from the exported one, by the exported one. */
  readonly #renamed = new Map<number | string, SubjectSchema>()
  /** By the name of a {@link PrefixGroup}. */
  readonly #evidence = new Map<string, SchemaIdEvidence>()
  readonly #examined = new Set<number>()
  readonly #sources = new Map<number, SchemaSource>()
  private readonly schemas: readonly ExportedSchema[]
  private readonly records: RecordSource
  private readonly target: SchemaTarget
  private readonly choice: RenumberingChoice

  constructor(
    schemas: readonly ExportedSchema[],
    records: RecordSource,
    target: SchemaTarget,
    choice: RenumberingChoice,
  ) {
    this.schemas = schemas
    this.records = records
    this.target = target
    this.choice = choice
    this.#schemas = new Map(schemas.map((each) => [versionKey(each), each]))
  }

  /**
   * Determines which records use the schemas whose ids may change. Writes nothing.
   *
   * @throws TypeError if that is ambiguous
   */
  async check(): Promise<void> {
    const registry = this.target.schemas
    const existing = await this.#subjects()
    const missing: number[] = []
    let keepsIds = isLocal(registry)
    for (const { id, subject, schema } of this.schemas) {
      const holder = await unlessAbsent(registry.schemaById(id, { subject }))
      if (holder?.schema === schema) continue
      missing.push(id)
      keepsIds &&= holder === undefined && !existing.has(subject)
    }
    if (keepsIds) return
    const shared = missing.find((id) => new Set(this.#withId(id).map(({ guid }) => guid)).size > 1)
    if (shared !== undefined) {
      throw new TypeError(
        `the file has schemas of several contexts with id ${shared}, and their ids may change in this registry. No record was written. Import it into a samsa broker that lacks their subjects and ids`,
      )
    }
    await this.#examine(missing)
  }

  /**
   * Registers the schemas that the registry lacks. A new subject keeps its ids and versions if the ids
   * are free, unless the registry is remote. Otherwise it gets ordinary new versions, which must be compatible.
   *
   * @param beforeWrite throws if the `_schemas` topic must not be changed
   * @returns warnings
   * @throws RegistryError
   */
  async register(beforeWrite: () => Promise<void>): Promise<string[]> {
    const registry = this.target.schemas
    const existing = await this.#subjects()
    const pending = new Set<ExportedSchema>()
    const visit = async (schema: ExportedSchema): Promise<void> => {
      if (pending.has(schema)) return
      pending.add(schema)
      const references: SchemaReference[] = []
      for (const reference of schema.references) {
        const key = referenceKey(schema, reference)
        const target = this.#schemas.get(key)
        if (target !== undefined) await visit(target)
        const { version } = this.#registered.get(key) ?? reference
        references.push({ ...reference, version })
      }
      const adapted = { ...schema, references }
      const same = await unlessAbsent(
        registry.lookUp(schema.subject, contentOf(adapted), { deleted: true }),
      )
      if (same === undefined && isLocal(registry)) await beforeWrite()
      const registered =
        same ?? (await registerOne(registry, adapted, !existing.has(schema.subject)))
      this.#registered.set(versionKey(schema), registered)
      if (registered.id !== schema.id) this.#renamed.set(schema.id, registered)
      if (registered.guid && registered.guid !== schema.guid)
        this.#renamed.set(schema.guid, registered)
    }
    for (const schema of this.schemas.toSorted((a, b) => a.version - b.version)) await visit(schema)
    const ids = this.#changedIds
    await this.#examine(ids)
    return [
      ...ids.map(
        (id) =>
          `Schema ${id} has id ${this.#renamed.get(id)!.id} in this registry, so its records now use that id`,
      ),
      ...[...this.#evidence.values()].flatMap(({ id, warnings }) =>
        this.#renamed.has(id) ? warnings : [],
      ),
    ]
  }

  /** Makes records reference their schemas as they are registered. */
  async adapt(records: readonly SourceRecord[]): Promise<readonly SourceRecord[]> {
    if (this.#renamed.size === 0) return records
    const withId = { key: new Set<number>(), value: new Set<number>() }
    for (const group of prefixGroups(records, new Set(this.#changedIds))) {
      const mode: Renumbering = this.choice[group.part] ?? this.#evidence.get(group.name)!.decide()
      if (mode === 'none') continue
      const problems = mode === 'all' ? [] : await this.#problems(group)
      for (const [i, { index }] of group.members.entries()) {
        if (problems[i] === undefined) withId[group.part].add(index)
      }
    }
    return records.map((each, index) => ({
      ...each,
      record: withSchemaIds(each.record, this.#renamed, (part) => withId[part].has(index)),
    }))
  }

  get #changedIds(): number[] {
    return [...this.#renamed.keys()].filter((name) => typeof name === 'number')
  }

  async #subjects(): Promise<ReadonlySet<string>> {
    const { schemas } = this.target
    return new Set(
      isLocal(schemas) ? await schemas.subjects({ subjectPrefix: ':*:', deleted: true }) : [],
    )
  }

  /** Decodes all keys and values that start like one of the ids. @throws TypeError if one is ambiguous */
  async #examine(ids: readonly number[]): Promise<void> {
    const pending = new Set(ids.filter((id) => !this.#examined.has(id)))
    if (pending.size === 0) return
    for (const id of pending) this.#examined.add(id)
    for await (const chunk of this.records()) {
      for (const group of prefixGroups(chunk, pending)) {
        if (this.choice[group.part] !== undefined) continue
        const evidence = this.#evidence.getOrInsertComputed(
          group.name,
          () => new SchemaIdEvidence(group, this.#withId(group.id)),
        )
        const problems = await this.#problems(group)
        for (const [i, { at, encoded }] of group.members.entries())
          evidence.add(at, encoded, problems[i])
      }
    }
    for (const evidence of this.#evidence.values()) evidence.decide()
  }

  #withId(id: number): readonly ExportedSchema[] {
    return this.schemas.filter((each) => each.id === id)
  }

  /** Returns for each member why the schema does not decode it, or undefined if it does. */
  async #problems({ id, members }: PrefixGroup): Promise<(string | undefined)[]> {
    const schema = this.#withId(id)[0]!
    if (!this.#sources.has(id)) this.#sources.set(id, await this.#source(schema))
    const data = members.map(({ encoded }) => encoded.data)
    const texts = await this.target.formats.decode(schema.schemaType, this.#sources.get(id)!, data)
    return texts.map((each) => ('problem' in each ? each.problem : undefined))
  }

  /** Resolves references in the export, or else in the registry. */
  #source(root: ExportedSchema): Promise<SchemaSource> {
    return fetchSource(
      root.subject,
      root,
      (reference) =>
        this.#schemas.get(versionKey(reference)) ??
        this.target.schemas.version(reference.subject, reference.version),
    )
  }
}

export const isLocal = (registry: SchemaTarget['schemas']): registry is SchemaRegistry =>
  'setMode' in registry

const referenceKey = (from: ExportedSchema, { subject, version }: SchemaReference): string =>
  versionKey({ subject: referredSubject(from.subject, subject), version })

const contentOf = ({
  subject,
  id,
  version,
  guid,
  topic,
  ...content
}: ExportedSchema): SchemaContent => content

async function registerOne(
  registry: SchemaTarget['schemas'],
  schema: ExportedSchema,
  isNewSubject: boolean,
): Promise<SubjectSchema> {
  const { subject, id, version, guid } = schema
  const content = contentOf(schema)
  if (!isLocal(registry)) return registry.register(subject, content)
  const isWritable = (await registry.mode(subject, { defaultToGlobal: true })) === 'READWRITE'
  if (!isNewSubject || !isWritable) return registry.register(subject, content)
  const holder = await unlessAbsent(registry.schemaById(id, { subject }))
  const isTaken = holder !== undefined && holder.guid !== guid
  const hasVersion = await unlessAbsent(registry.version(subject, version, { deleted: true }))
  if (isTaken || hasVersion) return registry.register(subject, content)
  return registerWithId(registry, subject, { ...content, id, version })
}
