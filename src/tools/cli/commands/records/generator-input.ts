// The schema of `samsa generate`.

import {
  fileSerializer,
  SchemaSerializer,
  type WriterSchema,
} from '../../../record-io/schemas/schema-serializer.ts'
import type { SchemaResolver } from '../../../record-io/schemas/topic-binding.ts'
import { requireNoWriteRule } from '../../../schema-registry/contracts.ts'
import { UNREGISTERED_ID } from '../../../schema-registry/decoding/framing.ts'
import type { SchemaType } from '../../../schema-registry/model.ts'
import { unlessAbsent } from '../../../schema-registry/registry-error.ts'
import type { SchemaStore } from '../../context/schema-store.ts'
import { UsageError } from '../../parsing/usage.ts'
import { registerFile } from '../common/file-registration.ts'
import { loadSchemaFile } from '../common/schema-file.ts'
import type { GenerateCall } from './options.ts'
import { checkProtoPath, namesSchema, partSerializer } from './subject-serializer.ts'
import { templateArgument } from './template-input.ts'

const REGISTRY_OPTIONS = [
  'value-subject',
  'value-version',
  'key-subject',
  'schema-registry',
] as const

export interface ValueSchema {
  /** The subject under which a file is registered. */
  readonly subject?: string
  /** The subjects of the files that a schema file imports. */
  readonly imported?: readonly string[]
  /** A noun phrase, such as `version 2 of orders-value`. */
  readonly description: string
  /** Until a file is registered, it writes a placeholder for the schema id. */
  readonly serializer: SchemaSerializer
  /** Registers a file, and returns the serializer with its id. */
  readonly register?: () => Promise<SchemaSerializer>
}

/** @throws UsageError */
export function checkSchemaOptions(call: GenerateCall): void {
  if (call.isGiven('schema')) {
    const conflict = (['value-version', 'value-schema'] as const).find(call.isGiven)
    if (conflict) throw new UsageError(`--${conflict} cannot be used with --schema`)
  } else {
    checkProtoPath(call)
  }
  if (!call.has('skip-schemas')) return
  if (call.isGiven('schema')) {
    const conflict = REGISTRY_OPTIONS.find(call.isGiven)
    if (conflict)
      throw new UsageError(`--skip-schemas with --schema cannot be used with --${conflict}`)
  } else if (templateArgument(call) === undefined && !namesSchema(call, 'value')) {
    throw new UsageError('--skip-schemas requires --template, --schema or --value-subject')
  }
}

/** Returns the schema of the values. A template needs none, but uses that of the topic if it has one. */
export async function valueSchemaOf(
  call: GenerateCall,
  store: SchemaStore,
  resolver: SchemaResolver,
): Promise<ValueSchema | undefined> {
  const file = call.value('schema')
  const usual = call.value('value-subject') ?? `${call.args[0]}-value`
  if (file !== undefined) return fileSchema(call, store, file, usual)
  const serializer = await partSerializer(resolver, store, 'value')
  if (serializer === undefined) {
    if (templateArgument(call) !== undefined) return undefined
    throw new Error(
      `there is no subject ${usual} to generate values from: add --template FILE, --schema FILE or --value-subject SUBJECT, or name another registry with --schema-registry URL`,
    )
  }
  const { schema, name } = serializer
  return { description: schema.file ? name : `version ${schema.version} of ${name}`, serializer }
}

async function fileSchema(
  call: GenerateCall,
  store: SchemaStore,
  name: string,
  subject: string,
): Promise<ValueSchema> {
  const message = call.value('value-message')
  const typeOf = (type: SchemaType | undefined): SchemaType => {
    if (type === undefined)
      throw new UsageError(
        `--schema ${name}: expected a name that ends with .avsc, .proto or .json`,
      )
    if (message !== undefined && type !== 'PROTOBUF')
      throw new UsageError(`--value-message requires Protobuf, but ${name} is ${type}`)
    return type
  }
  const protoPaths = call.values('proto-path')
  const file = await loadSchemaFile(store.formats, name, { typeOf, protoPaths })
  const { schemaType, source } = file
  if (call.has('skip-schemas')) {
    const schema = { file: name, type: schemaType, source, message }
    return { description: name, serializer: await fileSerializer(store.formats, schema) }
  }
  const serializerFor = (schema: Omit<WriterSchema, 'schemaType'>): SchemaSerializer =>
    new SchemaSerializer(store.formats, { ...schema, schemaType }, source, message)
  const unregistered = {
    subject,
    imported: [...file.imports.keys()],
    description: name,
    serializer: serializerFor({ id: UNREGISTERED_ID }),
  }
  await store.requireRegistry()
  // A new version inherits the rules of the latest one.
  const latest = await unlessAbsent(store.schemas.version(subject, 'latest'))
  requireNoWriteRule(latest?.ruleSet, subject)
  const register = async () => serializerFor((await registerFile(store, subject, file)).schema)
  return { ...unregistered, register }
}
