import type { SchemaCheck } from '../../../broker/schema-validator.ts'
import { type EncodedData, messagePath } from '../decoding/framing.ts'
import type { Formats } from '../formats.ts'
import type { SubjectSchema } from '../model.ts'
import type { SchemaState } from '../state/schema-state.ts'
import { DEFAULT_CONTEXT, normalizeSubject } from '../state/subject-name.ts'

/** The causes of a rejection for which an import has advice. */
export type RejectionCause =
  | { readonly code: 'no-schema-id'; readonly part: SchemaCheck['part'] }
  | { readonly code: 'not-in-subject'; readonly id: number | string; readonly subject: string }

/** The registered version that a key or value references, or the reason why there is none. */
export type Lookup =
  { readonly schema: SubjectSchema } | { readonly problem: string; readonly cause?: RejectionCause }

/** Finds a record's schema under the subject that the topic's subject name strategy selects. */
export class SubjectLookup {
  /** The record names of each schema, by Protobuf message indexes. */
  readonly #names = new WeakMap<SubjectSchema, Map<string, string>>()
  private readonly formats: Formats

  constructor(formats: Formats) {
    this.formats = formats
  }

  /** @returns a promise only if a worker must first find the schema's record name */
  find(
    state: SchemaState,
    topic: string,
    { part, strategy }: SchemaCheck,
    { schema: id, data }: EncodedData,
  ): Lookup | Promise<Lookup> {
    if (strategy === 'TopicNameStrategy') return findInSubject(state, `${topic}-${part}`, id)
    const schema = findAnywhere(state, id)
    if (schema === undefined) return unknownSchema(id)
    const path = schema.schemaType === 'PROTOBUF' ? messageIndexes(data) : []
    if (path === undefined) return { problem: 'has invalid Protobuf message indexes' }
    const withName = (name: string | undefined): Lookup => {
      if (name === undefined) {
        return { problem: `has schema id ${id}, but no record name, which ${strategy} requires` }
      }
      return findInSubject(state, strategy === 'RecordNameStrategy' ? name : `${topic}-${name}`, id)
    }
    const cached = this.#names.get(schema)?.get(path.join())
    if (cached !== undefined) return withName(cached)
    return this.#loadName(state, schema, path).then(withName)
  }

  async #loadName(
    state: SchemaState,
    schema: SubjectSchema,
    path: readonly number[],
  ): Promise<string | undefined> {
    const source = state.source(schema.subject, schema)
    const name = await this.formats.recordName(schema.schemaType, source, path)
    if (name === undefined) return undefined
    const names = this.#names.getOrInsertComputed(schema, () => new Map())
    names.set(path.join(), name)
    return name
  }
}

function findInSubject(state: SchemaState, subject: string, id: number | string): Lookup {
  const alias = state.settings.config(subject)?.alias
  const versions = state.versions(alias ? normalizeSubject(alias) : subject)
  const schema = versions.findLast((each) => !each.deleted && (each.id === id || each.guid === id))
  if (schema !== undefined) return { schema }
  if (findAnywhere(state, id) === undefined) return unknownSchema(id)
  return {
    problem: `has schema id ${id}, which is not registered under subject ${subject}`,
    cause: { code: 'not-in-subject', id, subject },
  }
}

function findAnywhere(state: SchemaState, id: number | string): SubjectSchema | undefined {
  const [first] = typeof id === 'string' ? state.withGuid(id) : state.withId(DEFAULT_CONTEXT, id)
  return first
}

function unknownSchema(id: number | string): Lookup {
  return { problem: `has schema id ${id}, which is not in the schema registry` }
}

function messageIndexes(data: Buffer): readonly number[] | undefined {
  try {
    return messagePath(data)[0]
  } catch {
    return undefined
  }
}
