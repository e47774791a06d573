import type { SchemaSource } from '../../schema-registry/format.ts'
import type { SchemaReference, SubjectSchema } from '../../schema-registry/model.ts'
import { SchemaState } from '../../schema-registry/state/schema-state.ts'
import { referredSubject } from '../../schema-registry/state/subject-name.ts'
import { type ExportedSchema, versionKey } from './exported-schemas.ts'

/** The version of an Avro file's schema. */
export const NEW_VERSION = 0

/**
 * The lookups of schema validation, as they will be after an import has registered its schemas. These
 * keep the ids that they have in the file, so the records can be checked before their renumbering.
 */
export class PlannedState extends SchemaState {
  override readonly settings: SchemaState['settings']
  readonly #planned: readonly SubjectSchema[]
  /** Cached, because the validator groups payloads by the identity of their version. */
  readonly #versions = new Map<string, readonly SubjectSchema[]>()
  private readonly current: SchemaState

  constructor(current: SchemaState, planned: readonly ExportedSchema[]) {
    super()
    this.current = current
    this.settings = current.settings
    this.#planned = planned.map((each) => ({ ...each, timestamp: 0, deleted: false }))
  }

  override versions(subject: string): readonly SubjectSchema[] {
    return this.#versions.getOrInsertComputed(subject, () => this.#merge(subject))
  }

  override withId(context: string, id: number): Iterable<SubjectSchema> {
    return [...this.#planned.filter((each) => each.id === id), ...this.current.withId(context, id)]
  }

  override withGuid(guid: string): Iterable<SubjectSchema> {
    return [...this.#planned.filter((each) => each.guid === guid), ...this.current.withGuid(guid)]
  }

  override source(subject: string, schema: SubjectSchema): SchemaSource {
    const isPlanned = this.#planned.includes(schema)
    return isPlanned ? super.source(subject, schema) : this.current.source(subject, schema)
  }

  /** Resolves a reference of a planned schema: in the file, or else in the registry. */
  override referred(referrer: string, reference: SchemaReference): SubjectSchema {
    const key = versionKey({ ...reference, subject: referredSubject(referrer, reference.subject) })
    return (
      this.#planned.find((each) => versionKey(each) === key) ??
      this.current.referred(referrer, reference)
    )
  }

  #merge(subject: string): readonly SubjectSchema[] {
    const registered = this.current.versions(subject)
    const added = this.#planned.filter((planned) => {
      const same = registered.filter(
        (each) => each.guid === planned.guid || each.schema === planned.schema,
      )
      // Equal schemas share an id across subjects.
      if (same.some(({ deleted }) => !deleted)) return true
      // A deleted version is restored for an Avro file, but not for an export.
      return planned.subject === subject && (same.length === 0 || planned.version === NEW_VERSION)
    })
    const ids = new Set(this.#planned.map(({ id }) => id))
    return [...registered.filter(({ id }) => !ids.has(id)), ...added]
  }
}
