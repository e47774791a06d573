import { errorAt, type Problem, problemAt } from '../../../util/key-path.ts'
import type { GeneratorSchema } from '../../record-io/generate/model.ts'
import type { RecordSource } from '../../record-io/read/record-source.ts'
import { InvalidValueError, SchemaSerializer } from '../../record-io/schemas/schema-serializer.ts'
import { withSerializedKeys } from '../../record-io/schemas/serialized-keys.ts'
import { serializedSource } from '../../record-io/schemas/serialized-source.ts'
import type { RecordSeed } from '../../record-io/values/record-seed.ts'
import { isBytes, jsonTextOf } from '../../record-io/values/seed-value.ts'
import { requireNoWriteRule } from '../../schema-registry/contracts.ts'
import { setSchemaId } from '../../schema-registry/decoding/framing.ts'
import type { SchemaSource } from '../../schema-registry/format.ts'
import type { SchemaContent, SubjectSchema } from '../../schema-registry/model.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'
import { RegistryError, unlessAbsent } from '../../schema-registry/registry-error.ts'
import { PlannedSubjects } from './planned-subjects.ts'
import type { SubjectSeed } from './schema-seed.ts'
import type { TopicSeed } from './seed.ts'
import { RejectedSchemaError, registerSubjects } from './subject-registration.ts'
import type { SeedVersions } from './subject-updates.ts'

/** A subject's latest schema. It has no id until the seed has registered it. */
type PlannedSchema = SchemaContent & { readonly id?: number }

/**
 * Serializes keys and values with the latest schemas of a seed's subjects, before the seed registers any.
 * An invalid record therefore leaves the registry unchanged.
 */
export class SeedSerializer {
  readonly warnings: Problem[] = []
  readonly #planned: PlannedSubjects
  readonly #withoutId: { subject: string; schema: SchemaContent; assign(id: number): void }[] = []
  private readonly registry: SchemaRegistry
  private readonly subjects: Readonly<Record<string, SubjectSeed>>
  private readonly versions: SeedVersions

  constructor(
    registry: SchemaRegistry,
    subjects: Readonly<Record<string, SubjectSeed>>,
    versions: SeedVersions = new Map(),
  ) {
    this.registry = registry
    this.subjects = subjects
    this.versions = versions
    this.#planned = new PlannedSubjects(registry, subjects)
  }

  /**
   * Returns a topic's records with serialized keys and values. Null and bytes are unchanged.
   * @throws TypeError that names the record, or RegistryError that names the topic
   */
  async records(topic: string, seed: TopicSeed): Promise<readonly RecordSeed[]> {
    const records = [...(seed.records ?? [])]
    for (const part of ['key', 'value'] as const) {
      const subject = seed[`${part}Schema`]
      if (subject === undefined || subject === null) continue
      const indexes = [...records.keys()].filter((i) => !isBytes(records[i]![part]))
      const at = (i: number) => `topics.${topic}.records[${i}].${part}`
      const texts = indexes.map((i) => jsonTextOf(at(i), records[i]![part], '-0'))
      try {
        const values = await this.#serialize(subject, texts, (n) => at(indexes[n]!))
        for (const [n, i] of indexes.entries()) records[i] = { ...records[i], [part]: values[n]! }
      } catch (error) {
        if (error instanceof InvalidValueError) {
          const advice = `To write it without the subject ${subject}, set the topic's ${part}Schema to null`
          throw errorAt(at(indexes[error.index]!), `${error.message}. ${advice}`, { cause: error })
        }
        if (error instanceof RegistryError && !(error instanceof RejectedSchemaError)) {
          Object.assign(error, problemAt(`topics.${topic}.${part}Schema`, error.message))
        }
        throw error
      }
    }
    return records
  }

  /** Returns a subject's latest schema, for a generator. */
  async schema(subject: string): Promise<GeneratorSchema> {
    const { schema, source } = await this.#latest(subject)
    return { type: schema.schemaType, source }
  }

  /** Serializes the values of a file or a generator. Reads after {@link assignIds} use the final schema id. */
  async file(records: RecordSource, subject: string): Promise<RecordSource> {
    return serializedSource(records, await this.#serializer(subject), { keepsBytes: true })
  }

  /** Like {@link file}, for the keys of a generator. */
  async keys(records: RecordSource, subject: string): Promise<RecordSource> {
    return withSerializedKeys(records, await this.#serializer(subject), { keepsBytes: true })
  }

  async #serializer(
    subject: string,
  ): Promise<SchemaSerializer<Pick<SubjectSchema, 'id' | 'schemaType'>>> {
    const { schema, source } = await this.#latest(subject)
    const target = { schemaType: schema.schemaType, id: schema.id ?? 0 }
    const assign = (id: number) => Object.assign(target, { id })
    if (schema.id === undefined) this.#withoutId.push({ subject, schema, assign })
    return new SchemaSerializer(this.registry.formats, target, source)
  }

  /** Writes the ids of the newly registered schemas into the serialized values. */
  async assignIds(): Promise<void> {
    for (const { subject, schema, assign } of this.#withoutId) {
      const { id } = await this.registry.lookUp(subject, schema)
      assign(id)
    }
  }

  async #serialize(
    subject: string,
    texts: readonly string[],
    at: (index: number) => string,
  ): Promise<Buffer[]> {
    const { schema, source } = await this.#latest(subject)
    const { schemaType, id = 0 } = schema
    const serializer = new SchemaSerializer(this.registry.formats, { schemaType, id }, source)
    const values = await serializer.serialize(texts, (index, warning) =>
      this.warnings.push(problemAt(at(index), warning)),
    )
    const assign = (id: number): void => {
      for (const value of values) setSchemaId(value, id)
    }
    if (schema.id === undefined) this.#withoutId.push({ subject, schema, assign })
    return values
  }

  async #latest(subject: string): Promise<{ schema: PlannedSchema; source: SchemaSource }> {
    const { registry } = this
    // A new version inherits the rules of the latest one.
    requireNoWriteRule((await unlessAbsent(registry.version(subject, 'latest')))?.ruleSet, subject)
    const planned = (await this.#planned.newVersions(subject)).at(-1)
    if (planned !== undefined) {
      try {
        const source = await this.#planned.source(subject, planned)
        await registry.formats.print(planned.schemaType, source)
        return { schema: planned, source }
      } catch (error) {
        if (!(error instanceof RegistryError)) throw error
        // Registration reports which schema is invalid.
        await registerSubjects(registry, this.subjects)
      }
    }
    const schema = await registry.version(subject, this.versions.get(subject) ?? 'latest')
    return { schema, source: await registry.source(schema) }
  }
}
