// The schemas with which the commands write.

import { ErrorCode, KafkaError } from '../../../../protocol/errors.ts'
import { withAdvice } from '../../../../util/error-message.ts'
import { shellOption } from '../../../../util/shell-quote.ts'
import type { RecordSource } from '../../../record-io/read/record-source.ts'
import { PARTS, type Part } from '../../../record-io/schemas/schema-id-evidence.ts'
import {
  type SchemaSerializer,
  schemaSerializer,
} from '../../../record-io/schemas/schema-serializer.ts'
import {
  type FileSchema,
  isFileSchema,
  type SchemaOverride,
  SchemaResolver,
  type TopicBindings,
  type TopicSchema,
} from '../../../record-io/schemas/topic-binding.ts'
import { hasSubject } from '../../../record-io/schemas/topic-schemas.ts'
import { TopicSerializers } from '../../../record-io/schemas/topic-serializers.ts'
import { RegistryError } from '../../../schema-registry/registry-error.ts'
import type { CommandContext } from '../../context/command.ts'
import type { SchemaStore } from '../../context/schema-store.ts'
import { ProjectBindingsError } from '../../discovery/project-bindings.ts'
import { UsageError } from '../../parsing/usage.ts'
import { findContradiction, likelySchemaId, recentRecords } from './cluster-evidence.ts'
import type { SubjectCall } from './options.ts'
import { protoPathError, schemaFileOption } from './schema-file-option.ts'

export const PLAIN_ADVICE = 'To write plain text on purpose, add --skip-schemas'

const optionsOf = (part: Part) =>
  [`${part}-subject`, `${part}-version`, `${part}-message`, `${part}-schema`] as const

/** Tests whether the options request a schema, so that the topic's default is not optional. */
export const namesSchema = (call: SubjectCall, part: Part): boolean =>
  optionsOf(part).some(call.isGiven)

/** `--skip-schemas` leaves a named schema in use, so that only the other part is plain. @throws UsageError */
export function checkSubjectOptions(call: SubjectCall): void {
  const isNamed = namesSchema(call, 'key') || namesSchema(call, 'value')
  if (call.has('skip-schemas') && call.isGiven('schema-registry') && !isNamed)
    throw new UsageError('--skip-schemas cannot be used with --schema-registry')
  for (const part of PARTS) {
    const conflict = ([`${part}-subject`, `${part}-version`] as const).find(call.isGiven)
    if (conflict && call.isGiven(`${part}-schema`))
      throw new UsageError(`--${part}-schema cannot be used with --${conflict}`)
  }
}

/** @throws UsageError */
export function checkProtoPath(call: SubjectCall): void {
  if (call.isGiven('proto-path') && !PARTS.some((part) => call.isGiven(`${part}-schema`)))
    throw protoPathError()
}

/** Returns the resolver for the command's topic and options. @throws Error if a schema file is invalid */
export async function commandResolver(
  call: SubjectCall,
  store: SchemaStore,
): Promise<SchemaResolver> {
  const topic = call.args[0]!
  const overrideOf = async (part: Part): Promise<SchemaOverride> => {
    if (!namesSchema(call, part)) return call.has('skip-schemas') ? null : undefined
    const [subject, message] = [call.value(`${part}-subject`), call.value(`${part}-message`)]
    const file = await schemaFileOption(call, store.formats, part)
    return file ?? { subject, version: call.integer(`${part}-version`), message }
  }
  const overrides = { key: await overrideOf('key'), value: await overrideOf('value') }
  const bindings = call.has('skip-schemas') ? undefined : await requiredBindings(call)
  return new SchemaResolver({
    topic,
    binding: bindings?.get(topic),
    overrides,
    hasSubject: subjectTest(call, store, topic),
    checkAssumed: assumptionCheck(call, store, topic, true),
  })
}

/** @param canSerialize whether the command has options that select a schema for writing */
export const assumptionCheck =
  (call: CommandContext, store: SchemaStore, topic: string, canSerialize: boolean) =>
  async (schema: FileSchema, part: Part): Promise<void> => {
    const { problem, subject } = (await findContradiction(call, store, topic, part, schema)) ?? {}
    if (problem === undefined) return
    const withSubject = subject
      ? [`To serialize with that subject, add ${shellOption(`--${part}-subject`, subject)}`]
      : []
    const withFile = `To serialize with the file anyway, add ${shellOption(`--${part}-schema`, schema.file)}`
    throw withAdvice(
      new Error(problem),
      ...(canSerialize ? [...withSubject, withFile] : []),
      'To write the data unchanged, add --skip-schemas',
    )
  }

export function requiredBindings(call: CommandContext): Promise<TopicBindings> {
  return call.topicBindings().catch((error: unknown) => {
    throw error instanceof ProjectBindingsError ? withAdvice(error, PLAIN_ADVICE) : error
  })
}

/** Returns a test for a topic's own subjects, which throws an Error if plain data could be wrong. */
export const subjectTest =
  (call: CommandContext, store: SchemaStore, topic: string) =>
  async (subject: string, part: Part): Promise<boolean> => {
    const bound = (await call.topicBindings()).get(topic)?.[part]
    const isBound = bound !== undefined && !isFileSchema(bound)
    let denial: string | undefined
    try {
      if (await store.mayHaveSchemas()) {
        const exists = await hasSubject(store.schemas, subject)
        if (exists || !isBound) return exists
      }
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      denial = `cannot tell whether topic ${topic} has a ${part} schema: ${error.message}`
      // A producer of plain text needs no access to the schemas of other topics.
      if (store.isRemote || !isDenial(error.cause))
        throw withAdvice(new Error(denial, { cause: error }), PLAIN_ADVICE)
    }
    if (isBound) {
      const problem = `a seed of the broker or the project names the subject ${subject} as the ${part} schema of topic ${topic}, but it is not in the registry, or this user cannot read it`
      throw withAdvice(
        new Error(problem),
        'Register it, or add --schema-registry URL',
        PLAIN_ADVICE,
      )
    }
    if (part === 'key') return false
    await refuseSerializedTopic(call, topic)
    if (denial) call.notify(`warning: ${denial}; the records are written as they are`)
    return false
  }

/** Without a registry, only the topic's data shows that it has a schema. @throws Error */
async function refuseSerializedTopic(call: CommandContext, topic: string): Promise<void> {
  const record = (await recentRecords(call, topic, 1)).at(-1)
  const id = record && likelySchemaId(record, 'value')
  if (id === undefined) return
  throw withAdvice(
    new Error(
      `the values of topic ${topic} have the schema id ${id}, but this user can read no schema registry`,
    ),
    'To serialize the values, add --schema-registry URL, or grant Read on the topic _schemas',
    PLAIN_ADVICE,
  )
}

const isDenial = (error: unknown): boolean =>
  error instanceof KafkaError && error.code === ErrorCode.TOPIC_AUTHORIZATION_FAILED

/** @throws RegistryError, also if the schema has a rule for writing */
export async function serializerOf(
  store: SchemaStore,
  schema: TopicSchema,
): Promise<SchemaSerializer> {
  if (!isFileSchema(schema)) await store.requireRegistry()
  return schemaSerializer(store.schemas, store.formats, schema)
}

/** @returns undefined for plain data */
export async function partSerializer(
  resolver: SchemaResolver,
  store: SchemaStore,
  part: Part,
): Promise<SchemaSerializer | undefined> {
  const schema = await resolver.resolve(part)
  return schema && serializerOf(store, schema)
}

/** @param rows the file, unless a template replaces its records */
export async function importSerializers(
  call: SubjectCall,
  store: SchemaStore,
  rows: RecordSource | undefined,
): Promise<TopicSerializers> {
  return TopicSerializers.open(rows, {
    resolver: await commandResolver(call, store),
    formats: store.formats,
    open: (schema) => serializerOf(store, schema),
    skip: 'add --skip-schemas',
    refuse: (problem, part, schema) => {
      const option = isFileSchema(schema)
        ? shellOption(`--${part}-schema`, schema.path ?? schema.file)
        : shellOption(`--${part}-subject`, schema.subject)
      return withAdvice(
        new TypeError(problem),
        `To serialize the ${part}s, add ${option}`,
        'To store their bytes unchanged, add --skip-schemas',
      )
    },
  })
}
