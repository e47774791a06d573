import { ErrorCode, KafkaError } from '../../../../protocol/errors.ts'
import { withAdvice } from '../../../../util/error-message.ts'
import type { RecordSource } from '../../../record-io/read/record-source.ts'
import type { Part } from '../../../record-io/schemas/schema-id-evidence.ts'
import {
  type SchemaSerializer,
  schemaSerializer,
} from '../../../record-io/schemas/schema-serializer.ts'
import { topicSubject } from '../../../record-io/schemas/topic-schemas.ts'
import { TopicSerializers } from '../../../record-io/schemas/topic-serializers.ts'
import { RegistryError } from '../../../schema-registry/registry-error.ts'
import type { SchemaStore } from '../../context/schema-store.ts'
import { UsageError } from '../../parsing/usage.ts'
import type { SubjectCall } from './options.ts'

export const PLAIN_ADVICE = 'To write plain text on purpose, add --skip-schemas'

const optionsOf = (part: Part) => [`${part}-subject`, `${part}-version`, `${part}-message`] as const

/** Tests whether the options request a schema, so that the topic's default is not optional. */
export const namesSchema = (call: SubjectCall, part: Part): boolean =>
  optionsOf(part).some(call.isGiven)

/** `--skip-schemas` leaves a named subject in use, so that only the other part is plain. @throws UsageError */
export function checkSubjectOptions(call: SubjectCall): void {
  const hasSubject = namesSchema(call, 'key') || namesSchema(call, 'value')
  if (call.has('skip-schemas') && call.isGiven('schema-registry') && !hasSubject)
    throw new UsageError('--skip-schemas cannot be used with --schema-registry')
}

/** Returns the subject of the options, or else the topic's own, if it exists. */
export async function subjectOf(
  call: SubjectCall,
  store: SchemaStore,
  part: Part,
): Promise<string | undefined> {
  const topic = call.args[0]!
  if (namesSchema(call, part)) {
    await store.requireRegistry()
    return call.value(`${part}-subject`) ?? `${topic}-${part}`
  }
  if (call.has('skip-schemas') || !(await store.mayHaveSchemas())) return undefined
  try {
    return await topicSubject(store.schemas, topic, part)
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
    const problem = `cannot tell whether topic ${topic} has a ${part} schema: ${error.message}`
    // A producer of plain text needs no access to the schemas of other topics.
    if (store.isRemote || !isDenial(error.cause))
      throw withAdvice(new Error(problem, { cause: error }), PLAIN_ADVICE)
    if (part === 'value') call.notify(`warning: ${problem}; the records are written as they are`)
    return undefined
  }
}

const isDenial = (error: unknown): boolean =>
  error instanceof KafkaError && error.code === ErrorCode.TOPIC_AUTHORIZATION_FAILED

/** @throws RegistryError, also if the schema has a rule for writing */
export function serializerOf(
  call: SubjectCall,
  { schemas, formats }: SchemaStore,
  part: Part,
  subject: string,
): Promise<SchemaSerializer> {
  const [version, message] = [call.integer(`${part}-version`), call.value(`${part}-message`)]
  return schemaSerializer(schemas, formats, { subject, version, message })
}

/** Returns the serializer of {@link subjectOf}. */
export async function subjectSerializer(
  call: SubjectCall,
  store: SchemaStore,
  part: Part,
): Promise<SchemaSerializer | undefined> {
  const subject = await subjectOf(call, store, part)
  return subject === undefined ? undefined : serializerOf(call, store, part, subject)
}

/** @param rows the file, unless a template replaces its records */
export function importSerializers(
  call: SubjectCall,
  store: SchemaStore,
  rows: RecordSource | undefined,
): Promise<TopicSerializers> {
  return TopicSerializers.open(rows, async (part) => {
    const subject = await subjectOf(call, store, part)
    if (subject === undefined) return undefined
    const open = () => serializerOf(call, store, part, subject)
    return { isNamed: namesSchema(call, part), open }
  })
}
