import { errorAt, type Problem, problemAt } from '../../../util/key-path.ts'
import type { GeneratorSchema } from '../../record-io/generate/model.ts'
import type { RecordSource } from '../../record-io/read/record-source.ts'
import {
  fileSerializer,
  InvalidValueError,
  SchemaSerializer,
  withKnownMessage,
} from '../../record-io/schemas/schema-serializer.ts'
import { withSerializedKeys } from '../../record-io/schemas/serialized-keys.ts'
import { type SerializedValues, serializeListed } from '../../record-io/schemas/serialized-list.ts'
import { serializedSource } from '../../record-io/schemas/serialized-source.ts'
import {
  isFileSchema,
  schemaName,
  type TopicSchema,
} from '../../record-io/schemas/topic-binding.ts'
import type { RecordSeed } from '../../record-io/values/record-seed.ts'
import { requireNoWriteRule } from '../../schema-registry/contracts.ts'
import { setSchemaId } from '../../schema-registry/decoding/framing.ts'
import type { SchemaSource } from '../../schema-registry/format.ts'
import type { SchemaContent } from '../../schema-registry/model.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'
import { RegistryError, unlessAbsent } from '../../schema-registry/registry-error.ts'
import { PlannedSubjects } from './planned-subjects.ts'
import type { ResolvedTopic } from './resolved-topics.ts'
import type { SubjectSeed } from './schema-seed.ts'
import { RejectedSchemaError, registerSubjects } from './subject-registration.ts'
import type { SeedVersions } from './subject-updates.ts'

/** A subject's latest schema. It has no id until the seed has registered it. */
type PlannedSchema = SchemaContent & { readonly id?: number }

/**
 * Serializes keys and values with files, or with the latest schemas of a seed's subjects before the seed registers any.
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
  async records(topic: string, seed: ResolvedTopic): Promise<readonly RecordSeed[]> {
    let records: readonly RecordSeed[] = seed.records ?? []
    for (const part of ['key', 'value'] as const) {
      const schema = seed[`${part}Schema`]
      if (schema === undefined) continue
      const at = (i: number) => `topics.${topic}.records[${i}].${part}`
      const warn = (place: string, text: string) => this.warnings.push(problemAt(place, text))
      try {
        const serializer = await this.#serializer(schema, () => serialized.values)
        const serialized: SerializedValues = await serializeListed(
          records,
          part,
          serializer,
          at,
          warn,
        )
        records = serialized.records
      } catch (error) {
        if (error instanceof InvalidValueError) {
          const advice = `To store it without the schema of ${schemaName(schema)}, write it as { base64 }. If the topic has no schema, set its ${part}Schema to null`
          throw errorAt(at(error.index), `${error.message}. ${advice}`, { cause: error })
        }
        if (error instanceof RegistryError && !(error instanceof RejectedSchemaError)) {
          Object.assign(error, problemAt(`topics.${topic}.${part}Schema`, error.message))
        }
        throw error
      }
    }
    return records
  }

  /** Returns a schema for a generator. */
  async schema(choice: TopicSchema): Promise<GeneratorSchema> {
    if (isFileSchema(choice)) return choice
    const { schema, source } = await this.#latest(choice.subject)
    return { type: schema.schemaType, source, message: choice.message }
  }

  /** Serializes the values of a file or a generator. Reads after {@link assignIds} use the final schema id. */
  async file(records: RecordSource, schema: TopicSchema): Promise<RecordSource> {
    return serializedSource(records, await this.#serializer(schema), { keepsBytes: true })
  }

  /** Like {@link file}, for the keys. */
  async keys(records: RecordSource, schema: TopicSchema): Promise<RecordSource> {
    return withSerializedKeys(records, await this.#serializer(schema), { keepsBytes: true })
  }

  /** @param written returns the data that it has serialized before {@link assignIds} */
  async #serializer(
    choice: TopicSchema,
    written: () => readonly Buffer[] = () => [],
  ): Promise<SchemaSerializer> {
    const { formats } = this.registry
    if (isFileSchema(choice)) return fileSerializer(formats, choice)
    const { subject, message } = choice
    const { schema, source } = await this.#latest(subject)
    const target = { subject, schemaType: schema.schemaType, id: schema.id ?? 0 }
    const assign = (id: number): void => {
      target.id = id
      for (const data of written()) setSchemaId(data, id)
    }
    if (schema.id === undefined) this.#withoutId.push({ subject, schema, assign })
    return withKnownMessage(new SchemaSerializer(formats, target, source, message))
  }

  /** Writes the ids of the newly registered schemas into the serialized values. */
  async assignIds(): Promise<void> {
    for (const { subject, schema, assign } of this.#withoutId) {
      const { id } = await this.registry.lookUp(subject, schema)
      assign(id)
    }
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
