import { parseReference } from '../../../schema-registry/administration.ts'
import type { Formats } from '../../../schema-registry/formats.ts'
import {
  COMPATIBILITY_LEVELS,
  type CompatibilityLevel,
  SCHEMA_TYPES,
  type SchemaType,
} from '../../../schema-registry/model.ts'
import type { CommandContext, CommandForm, CommandOutput } from '../../context/command.ts'
import type { SchemaStore } from '../../context/schema-store.ts'
import type { Options } from '../../parsing/parser.ts'
import { UsageError, withUsageErrors } from '../../parsing/usage.ts'
import { protoPathOption, registryOption } from '../common/record-options.ts'
import type { FileOptions, SchemaFile } from '../common/schema-file.ts'

export const registry = { 'schema-registry': registryOption } satisfies Options

export const schemaOptions = {
  type: {
    value: 'TYPE',
    choices: ['avro', 'protobuf', 'json'],
    help: 'Schema type: avro, protobuf or json (default: by extension .avsc, .proto or .json)',
  },
  reference: {
    value: 'NAME=SUBJECT:VERSION',
    help: 'Resolve an import, type or $ref with a registered schema (default: with its file)',
    multiple: true,
  },
  'proto-path': protoPathOption,
  normalize: { help: 'Normalize the schema first' },
  ...registry,
} satisfies Options

export const checkOptions = {
  against: {
    value: 'REVISION',
    help: 'Compare files or directories with their versions at this git revision',
  },
  level: {
    value: 'LEVEL',
    help: "Check this compatibility level (default: the subject's, or BACKWARD for files)",
  },
  'if-exists': { help: 'Succeed without a comparison if the subject does not exist' },
  ...schemaOptions,
} satisfies Options

type FileCall = CommandContext<typeof schemaOptions>

export function withStore<O extends typeof registry>(
  run: (call: CommandContext<O>, store: SchemaStore) => Promise<CommandOutput>,
): CommandForm<O>['run'] {
  return async (call) => {
    const { openSchemaStore } = await import('../../context/schema-store.ts')
    const store = await openSchemaStore(call)
    try {
      await store.requireRegistry()
      return await run(call, store)
    } finally {
      await store.formats.close()
    }
  }
}

/** Loads the argument `FILE` for the argument `SUBJECT`. */
export function loadForSubject(call: FileCall, store: SchemaStore): Promise<SchemaFile> {
  const references = withUsageErrors('--reference', () =>
    call.values('reference').map(parseReference),
  )
  const overrides = { references, subject: call.args[0]!, schemas: store.schemas }
  return loadFile(call, store.formats, call.args[1]!, { overrides })
}

interface LoadOptions extends Partial<Omit<FileOptions, 'typeOf'>> {
  /** The type if the file does not show one. */
  readonly byDefault?: SchemaType
}

export async function loadFile(
  call: FileCall,
  formats: Formats,
  file: string,
  { byDefault, ...options }: LoadOptions = {},
): Promise<SchemaFile> {
  const { loadSchemaFile } = await import('../common/schema-file.ts')
  const typeOf = (shown: SchemaType | undefined): SchemaType => {
    const name = call.value('type')?.toUpperCase() ?? shown ?? byDefault
    const type = SCHEMA_TYPES.find((each) => each === name)
    if (type !== undefined) return type
    throw new UsageError(`specify the type of ${file} with --type avro, protobuf or json`)
  }
  return loadSchemaFile(formats, file, {
    typeOf,
    protoPaths: call.values('proto-path'),
    ...options,
  })
}

export function parseVersion(text: string | undefined): number | 'latest' | undefined {
  if (text === undefined || text === 'latest') return text
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text)
  throw new UsageError(`invalid VERSION '${text}': expected a positive integer or latest`)
}

export function parseLevel(text: string): CompatibilityLevel {
  const level = COMPATIBILITY_LEVELS.find((each) => each === text.toUpperCase().replace('-', '_'))
  if (level !== undefined) return level
  throw new UsageError(
    `invalid level '${text}': expected one of ${COMPATIBILITY_LEVELS.join(', ')}`,
  )
}
