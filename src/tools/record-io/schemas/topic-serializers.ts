import type { Formats } from '../../schema-registry/formats.ts'
import type { RecordSource } from '../read/record-source.ts'
import { AS_TEXT_ADVICE, inputEncoding } from './input-encoding.ts'
import type { Part } from './schema-id-evidence.ts'
import { MismatchError, type SchemaSerializer } from './schema-serializer.ts'
import { withSerializedKeys } from './serialized-keys.ts'
import { serializedSource } from './serialized-source.ts'
import type { SchemaResolver, TopicSchema } from './topic-binding.ts'
import { defaultSchemaText } from './topic-schemas.ts'

export interface SerializerOptions {
  readonly resolver: SchemaResolver
  readonly formats: Formats
  open(schema: TopicSchema): Promise<SchemaSerializer>
  /** Returns the error for an export that does not fit the topic's schema, with the remedies. */
  refuse(problem: string, part: Part, schema: TopicSchema): Error
  /** The instruction that selects no schema, such as `add --skip-schemas`. */
  readonly skip: string
}

/** The schemas with which an import writes: those that the user names, or else those of its topic. */
export class TopicSerializers {
  key: SchemaSerializer | undefined
  value: SchemaSerializer | undefined
  /** The parts whose schema the user has not named. Their bytes stay unchanged. */
  readonly #defaults = new Set<Part>()

  /** @param rows the file, unless a template replaces its records */
  static async open(
    rows: RecordSource | undefined,
    { resolver, formats, open, refuse, skip }: SerializerOptions,
  ): Promise<TopicSerializers> {
    const serializers = new TopicSerializers()
    for (const part of ['value', 'key'] as const) {
      const encoding = rows && (await inputEncoding(rows, part, resolver, async () => formats))
      if (encoding?.kind === 'stored') continue
      if (encoding?.kind === 'plain') throw refuse(encoding.problem, part, encoding.schema)
      const schema = await resolver.resolve(part)
      if (schema === undefined) continue
      const isNamed = resolver.isNamed(part)
      if (encoding?.kind === 'ambiguous') {
        const omit = `do not name a ${part} schema${encoding.isProvenDump ? '' : `, and ${skip}`}`
        const keep = isNamed ? omit : skip
        throw new TypeError(`${encoding.problem}. To keep their bytes, ${keep}. ${AS_TEXT_ADVICE}`)
      }
      if (!isNamed) serializers.#defaults.add(part)
      serializers[part] = await open(schema)
    }
    return serializers
  }

  /** @param readsAhead as for {@link serializedSource} */
  apply(records: RecordSource, readsAhead = true): RecordSource {
    const { key, value } = this
    const keyed = key
      ? withSerializedKeys(records, key, { keepsBytes: this.#defaults.has('key') })
      : records
    if (value === undefined) return keyed
    return serializedSource(keyed, value, { readsAhead, keepsBytes: this.#defaults.has('value') })
  }

  /** Adds the topic's schemas to the error about a record that does not match. */
  explain(error: unknown, advice: string): void {
    if (!(error instanceof MismatchError) || this.#defaults.size === 0) return
    const names = [...this.#defaults].map((part) => this[part]!.name)
    error.message += `. ${defaultSchemaText(names)}. ${advice}`
  }
}
