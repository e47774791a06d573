// The schemas that a seed binds to a topic, and the order in which every entry point selects a schema.

import type { ReaderSchema } from '../../schema-registry/decoding/data-job.ts'
import type { Part } from './schema-id-evidence.ts'

/** Selects a registered schema. */
export interface SchemaChoice {
  readonly subject: string
  /** Default: the latest version. */
  readonly version?: number | undefined
  /** The name of a Protobuf message, with or without its package (default: the first message). */
  readonly message?: string | undefined
}

/** A schema file with its imports. It needs no registry, and its data has no schema id. */
export interface FileSchema extends ReaderSchema {
  /** The path, for messages. */
  readonly file: string
  /** The path for an option, if a seed names the file. For an upload, it is the sender's path. */
  readonly path?: string | undefined
}

export type TopicSchema = SchemaChoice | FileSchema

/** An absent part uses the subject `TOPIC-key` or `TOPIC-value`, if that exists. */
export type TopicBinding = { readonly [P in Part]?: TopicSchema | undefined } & {
  /** The parts for which the last seed has selected no schema. That is the default only of the test API's topic. */
  readonly plain?: { readonly [P in Part]?: boolean } | undefined
  /** Whether it comes from the project file, and the cluster has not confirmed it. */
  readonly isAssumed?: boolean
}
export type TopicBindings = ReadonlyMap<string, TopicBinding>
/** {@link TopicBindings} as JSON. */
export type BindingEntries = readonly (readonly [topic: string, binding: TopicBinding])[]

/** The options of one command or call. A version or a message alone applies to the topic's schema. */
export type SchemaOverride = FileSchema | Partial<SchemaChoice> | null | undefined
export type SchemaOverrides = { readonly [P in Part]?: SchemaOverride }

export const isFileSchema = (schema: SchemaOverride): schema is FileSchema =>
  schema !== null && schema !== undefined && 'file' in schema

/** Returns the subject or the file. */
export const schemaName = (schema: TopicSchema): string =>
  isFileSchema(schema) ? schema.file : schema.subject

export interface ResolverOptions {
  readonly topic: string
  readonly binding: TopicBinding | undefined
  readonly overrides?: SchemaOverrides
  /** Tests whether the registry has a subject that the caller has not named (default: it has none). */
  readonly hasSubject?: (subject: string, part: Part) => Promise<boolean>
  /** Throws if the cluster contradicts the file of an assumed binding. */
  readonly checkAssumed?: (schema: FileSchema, part: Part) => Promise<void>
}

/** Selects the schema of a topic's keys or values: that of the caller, of the binding, or of the topic's name. */
export class SchemaResolver {
  readonly topic: string
  readonly #checks = new Map<Part, Promise<void> | undefined>()
  private readonly options: ResolverOptions

  constructor(options: ResolverOptions) {
    this.topic = options.topic
    this.options = options
  }

  /** Tests whether the caller has requested a schema. */
  isNamed(part: Part): boolean {
    return Boolean(this.options.overrides?.[part])
  }

  /** Returns the schema if it is a file. A reader needs no other, because the data has its id. */
  fileOf(part: Part): FileSchema | undefined {
    const schema = this.#select(part)
    return isFileSchema(schema) ? schema : undefined
  }

  /** Returns the file if only the project names it, so that the cluster can contradict it. */
  assumedFileOf(part: Part): FileSchema | undefined {
    const { binding, overrides } = this.options
    return binding?.isAssumed && !isFileSchema(overrides?.[part]) ? this.fileOf(part) : undefined
  }

  /** Returns a resolver without the project's file, if the cluster contradicts it. */
  async confirmed(part: Part): Promise<SchemaResolver> {
    if (this.assumedFileOf(part) === undefined) return this
    return this.resolve(part).then(
      () => this,
      () => new SchemaResolver({ ...this.options, binding: undefined }),
    )
  }

  /** @returns undefined for plain data */
  async resolve(part: Part): Promise<TopicSchema | undefined> {
    const schema = this.#select(part)
    if (schema === null) return undefined
    const assumed = this.assumedFileOf(part)
    if (assumed)
      await this.#checks.getOrInsertComputed(part, () => this.options.checkAssumed?.(assumed, part))
    if (isFileSchema(schema) || this.isNamed(part)) return schema
    // A restore or a deletion can also remove the subject of a binding.
    const choice = schema ?? { subject: `${this.topic}-${part}` }
    return (await this.options.hasSubject?.(choice.subject, part)) ? choice : undefined
  }

  /** @throws TypeError for the version of a file */
  #select(part: Part): TopicSchema | null | undefined {
    const override = this.options.overrides?.[part]
    const bound = this.options.binding?.[part]
    if (override === undefined) return bound
    if (override === null) return null
    if (isFileSchema(override)) {
      const inherited = override.type === 'PROTOBUF' ? bound?.message : undefined
      return { ...override, message: override.message ?? inherited }
    }
    const { subject, version, message } = override
    const isOther = subject !== undefined && (!bound || subject !== schemaName(bound))
    if (isOther || !bound) return { subject: subject ?? `${this.topic}-${part}`, version, message }
    if (!isFileSchema(bound)) return { ...bound, version, message: message ?? bound.message }
    if (version === undefined) return { ...bound, message: message ?? bound.message }
    throw new TypeError(
      `A version requires a subject, but the ${part} schema of topic ${this.topic} is the file ${bound.file}`,
    )
  }
}
