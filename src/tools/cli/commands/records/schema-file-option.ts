// Loads the files of `--key-schema` and `--value-schema`, for reading and for writing.

import type { Part } from '../../../record-io/schemas/schema-id-evidence.ts'
import type { FileSchema } from '../../../record-io/schemas/topic-binding.ts'
import type { Formats } from '../../../schema-registry/formats.ts'
import type { SchemaType } from '../../../schema-registry/model.ts'
import type { CommandContext } from '../../context/command.ts'
import { UsageError } from '../../parsing/usage.ts'
import type { localSchemaOptions } from './options.ts'

export const messageError = (part: Part): UsageError =>
  new UsageError(`--${part}-message requires a .proto file in --${part}-schema`)

export const protoPathError = (): UsageError =>
  new UsageError('--proto-path requires a .proto file in --value-schema or --key-schema')

/** @throws Error if the file is invalid */
export async function schemaFileOption(
  call: CommandContext<Partial<typeof localSchemaOptions>>,
  formats: Formats,
  part: Part,
): Promise<FileSchema | undefined> {
  const [file, message] = [call.value(`${part}-schema`), call.value(`${part}-message`)]
  if (file === undefined) return undefined
  const typeOf = (type: SchemaType = 'AVRO'): SchemaType => {
    if (message === undefined || type === 'PROTOBUF') return type
    throw messageError(part)
  }
  const { loadSchemaFile } = await import('../common/schema-file.ts')
  const protoPaths = call.values('proto-path')
  const load = (choose: typeof typeOf) =>
    loadSchemaFile(formats, file, { typeOf: choose, protoPaths })
  // Avro schemas are often saved as .json, and only Avro needs the file to decode.
  const asAvro = /\.json$/i.test(file) && (await load(() => typeOf('AVRO')).catch(() => undefined))
  const { schemaType: type, source } = asAvro || (await load(typeOf))
  const schema = { file, type, source, message }
  await requireMessage(formats, schema)
  return schema
}

/** @throws Error if a Protobuf file lacks the message */
export async function requireMessage(formats: Formats, schema: FileSchema): Promise<void> {
  if (schema.type !== 'PROTOBUF') return
  const { problem } = await formats.encode(schema.type, schema.source, [], schema.message)
  if (problem !== undefined) throw new Error(`${schema.file}: ${problem}`)
}
