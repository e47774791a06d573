import { requireNoWriteRule } from '../../schema-registry/contracts.ts'
import { framed } from '../../schema-registry/decoding/framing.ts'
import type { ValueWork } from '../../schema-registry/decoding/value-job.ts'
import type { SchemaSource } from '../../schema-registry/format.ts'
import type { Formats } from '../../schema-registry/formats.ts'
import type { SchemaContent, SubjectSchema } from '../../schema-registry/model.ts'
import type { JoinedValues } from '../read/event-block.ts'
import { type FileSchema, isFileSchema, type TopicSchema } from './topic-binding.ts'

/** Limits on the values in one worker job, which must finish within its timeout. */
const MAX_JOB_VALUES = 2000
const MAX_JOB_CHARACTERS = 1024 * 1024

/** The lookups of a `SchemaRegistry` or `RemoteSchemas` that serialization needs. */
export interface SubjectLookup {
  version(subject: string, version: number | 'latest'): Promise<SubjectSchema>
  source(schema: SchemaContent): Promise<SchemaSource>
}

/** A value that is not valid JSON or does not match its schema. */
export class InvalidValueError extends TypeError {
  /** The position of the value in the input. */
  readonly index: number

  constructor(index: number, message: string) {
    super(message)
    this.index = index
  }
}

/** A record of a file whose key or value does not match its schema. */
export class MismatchError extends TypeError {}

/** The parts of a schema that a serializer needs. It may not be registered yet. */
export interface WriterSchema
  extends Pick<SubjectSchema, 'schemaType'>,
    Partial<Pick<SubjectSchema, 'id' | 'subject' | 'version' | 'ruleSet'>> {
  /** Replaces the id, which the data then lacks. */
  readonly file?: FileSchema
}

/** JSON texts, each of which ends with LF. */
type JsonLines = JoinedValues

/** Serializes JSON text with a schema, as Confluent's serializers do. Numbers stay exact. */
export class SchemaSerializer {
  readonly #warningKinds = new Set<string>()
  private readonly formats: Pick<Formats, 'encode'>
  readonly schema: WriterSchema
  readonly source: SchemaSource
  readonly message: string | undefined

  /** @throws RegistryError if the schema has a rule for writing */
  constructor(
    formats: Pick<Formats, 'encode'>,
    schema: WriterSchema,
    source: SchemaSource,
    message?: string,
  ) {
    this.formats = formats
    this.schema = schema
    this.source = source
    this.message = message
    requireNoWriteRule(schema.ruleSet, schema.subject)
  }

  /** The subject or the file. */
  get name(): string {
    return this.schema.file?.file ?? this.schema.subject ?? 'the schema'
  }

  /** Adds the schema id, unless the schema is a file. */
  framed(payload: Buffer): Buffer {
    return this.schema.file ? payload : framed(this.schema.id!, payload)
  }

  /**
   * Validates and encodes values, and returns them {@link framed}.
   *
   * @param onWarning receives this serializer's first warning of each kind, and its value's position
   * @throws InvalidValueError for the first invalid value
   */
  async serialize(
    texts: readonly string[],
    onWarning?: (index: number, message: string) => void,
  ): Promise<Buffer[]> {
    const values: Buffer[] = []
    for (const { data, ends } of await this.encode(texts, onWarning)) {
      for (const [i, end] of ends.entries())
        values.push(this.framed(data.subarray(ends[i - 1] ?? 0, end)))
    }
    return values
  }

  /** Like {@link serialize}, but returns groups of concatenated payloads, without the schema id. */
  async encode(
    texts: readonly string[] | JsonLines,
    onWarning?: (index: number, message: string) => void,
  ): Promise<JoinedValues[]> {
    const { formats, schema, source, message } = this
    const groups: JoinedValues[] = []
    let count = 0
    do {
      const job = nextJob(texts, count)
      const { data, ends, warnings, problem } = await formats.encode(
        schema.schemaType,
        source,
        job,
        message,
        schema.file !== undefined,
      )
      if (problem !== undefined) throw new InvalidValueError(count + ends.length, problem)
      for (const warning of warnings.filter(({ kind }) => !this.#warningKinds.has(kind))) {
        this.#warningKinds.add(warning.kind)
        onWarning?.(count + warning.index, warning.message)
      }
      groups.push({ data, ends })
      count += ends.length
    } while (count < ('ends' in texts ? texts.ends : texts).length)
    return groups
  }
}

/** Returns the values of a job, given the first. */
function nextJob(texts: readonly string[] | JsonLines, first: number): ValueWork['values'] {
  if (!('ends' in texts))
    return texts.slice(
      first,
      jobEnd(first, texts.length, (index) => texts[index]!.length),
    )
  const startOf = (index: number): number => (index === 0 ? 0 : texts.ends[index - 1]!)
  const end = jobEnd(first, texts.ends.length, (index) => startOf(index + 1) - startOf(index))
  return texts.data.subarray(startOf(first), startOf(end))
}

function jobEnd(first: number, count: number, lengthOf: (index: number) => number): number {
  const max = Math.min(count, first + MAX_JOB_VALUES)
  let end = first
  for (let length = 0; end < max && length < MAX_JOB_CHARACTERS; end++) length += lengthOf(end)
  return end
}

/**
 * Creates the serializer of a registered schema or of a file.
 *
 * @throws RegistryError if the subject or version does not exist
 * @throws TypeError if the schema has no such message
 */
export async function schemaSerializer(
  schemas: SubjectLookup,
  formats: Pick<Formats, 'encode'>,
  choice: TopicSchema,
): Promise<SchemaSerializer> {
  if (isFileSchema(choice)) return fileSerializer(formats, choice)
  const schema = await schemas.version(choice.subject, choice.version ?? 'latest')
  const source = await schemas.source(schema)
  return withKnownMessage(new SchemaSerializer(formats, schema, source, choice.message))
}

/** @throws TypeError if the schema has no such message */
export function fileSerializer(
  formats: Pick<Formats, 'encode'>,
  file: FileSchema,
): Promise<SchemaSerializer> {
  const schema = { schemaType: file.type, file }
  return withKnownMessage(new SchemaSerializer(formats, schema, file.source, file.message))
}

/** @throws TypeError if the serializer's schema lacks its message */
export async function withKnownMessage(serializer: SchemaSerializer): Promise<SchemaSerializer> {
  const { schema, message, name } = serializer
  if (message === undefined) return serializer
  if (schema.schemaType !== 'PROTOBUF') {
    throw new TypeError(`A message name requires Protobuf, but ${name} is ${schema.schemaType}`)
  }
  try {
    await serializer.serialize([])
  } catch (error) {
    if (!(error instanceof InvalidValueError)) throw error
    const place = schema.file ? name : `Subject ${name}`
    throw new TypeError(`${place}: ${error.message}`, { cause: error })
  }
  return serializer
}
