import type { RecordSource } from '../read/record-source.ts'
import type { Part } from './schema-id-evidence.ts'
import { MismatchError, type SchemaSerializer } from './schema-serializer.ts'
import { withSerializedKeys } from './serialized-keys.ts'
import { serializedSource } from './serialized-source.ts'
import { defaultSchemaText, hasOwnEncoding } from './topic-schemas.ts'

/** The schema that an import would use for its keys or values. */
export interface SerializerChoice {
  /** Whether the user has named it. Otherwise, it is the topic's own, and leaves bytes unchanged. */
  readonly isNamed: boolean
  open(): Promise<SchemaSerializer>
}

/** The schemas with which an import writes: those that the user names, or else those of its topic. */
export class TopicSerializers {
  key: SchemaSerializer | undefined
  value: SchemaSerializer | undefined
  readonly #defaults = new Set<Part>()

  /** @param rows the file, unless a template replaces its records */
  static async open(
    rows: RecordSource | undefined,
    choose: (part: Part) => Promise<SerializerChoice | undefined>,
  ): Promise<TopicSerializers> {
    const serializers = new TopicSerializers()
    for (const part of ['value', 'key'] as const) {
      const choice = await choose(part)
      if (choice === undefined) continue
      if (!choice.isNamed && rows && (await hasOwnEncoding(rows, part))) continue
      if (!choice.isNamed) serializers.#defaults.add(part)
      serializers[part] = await choice.open()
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
    const subjects = [...this.#defaults].map((part) => this[part]!.schema.subject)
    error.message += `. ${defaultSchemaText(subjects)}. ${advice}`
  }
}
