import { withFailureNote } from '../../../admin/changes.js'
import { parseReference, requireNoOtherWriter } from '../../../schema-registry/administration.js'
import { schemaTypeOfFile } from '../../../schema-registry/file-type.js'
import type { SchemaContent } from '../../../schema-registry/model.js'
import { SCHEMA_TYPES, type SubjectSchema } from '../../../schema-registry/model.js'
import { REGISTRY_ERRORS, RegistryError } from '../../../schema-registry/registry-error.js'
import { importsOf } from '../../../schema-registry/schema-imports.js'
import { plural } from '../../../util/format.js'
import { indentJson } from '../../../util/json.js'
import { mapInBatches } from '../../../util/map-in-batches.js'
import {
  type CommandContext,
  type CommandForm,
  type CommandOutput,
  withOptions,
} from '../../context/command.js'
import type { SchemaStore } from '../../context/schema-store.js'
import type { Flag } from '../../parsing/options.js'
import type { Options } from '../../parsing/parser.js'
import { UsageError, withUsageErrors } from '../../parsing/usage.js'
import { cell, table } from '../../terminal/table.js'
import { escapeJson } from '../../terminal/terminal.js'
import { registryOption } from '../common/record-options.js'

type Schemas = SchemaStore['schemas']

const ALREADY_DELETED: readonly number[] = [
  REGISTRY_ERRORS.SUBJECT_SOFT_DELETED[1],
  REGISTRY_ERRORS.SCHEMA_VERSION_SOFT_DELETED[1],
]

const registry = { 'schema-registry': registryOption } satisfies Options
const deleted = { deleted: { help: 'Include soft-deleted schemas' }, ...registry } satisfies Options
const schemaOptions = {
  type: {
    value: 'TYPE',
    choices: ['avro', 'protobuf', 'json'],
    help: 'Schema type: avro, protobuf or json (default: by extension .avsc, .proto or .json)',
  },
  reference: {
    value: 'NAME=SUBJECT:VERSION',
    help: 'Resolve an import, type or $ref with a registered schema',
    multiple: true,
  },
  normalize: { help: 'Normalize the schema first' },
  ...registry,
} satisfies Options

const SUBJECT_ALIAS = { '--subject': 'SUBJECT' }
const VERSION_ALIASES = { '--schema-version, --version': 'VERSION' }
const FILE_ALIASES = { ...SUBJECT_ALIAS, '--schema, --file': 'FILE' }

export const schemaCommands: readonly CommandForm[] = [
  withOptions({
    words: 'schemas',
    help: 'List subjects with their latest versions',
    options: deleted,
    run: withSchemas(async (call, schemas) => {
      const which = { deleted: call.has('deleted') }
      const latest = async (subject: string) =>
        schemas.version(subject, (await schemas.versions(subject, which)).at(-1)!, which)
      const subjects = await lookUpAll(
        await schemas.subjects({ subjectPrefix: ':*:', ...which }),
        latest,
      )
      return { json: { subjects }, lines: versionTable(subjects) }
    }),
  }),
  withOptions({
    words: 'schemas versions',
    args: ['SUBJECT'],
    help: 'List the versions of a subject',
    options: deleted,
    run: withSchemas(async (call, schemas) => {
      const [subject, which] = [call.args[0]!, { deleted: call.has('deleted') }]
      const numbers = await schemas.versions(subject, which)
      const versions = await lookUpAll(numbers, (each) => schemas.version(subject, each, which))
      return { json: { versions }, lines: versionTable(versions) }
    }),
  }),
  withOptions({
    words: 'schemas show',
    args: ['SUBJECT', '[VERSION]'],
    help: 'Print a schema (default: the latest version)',
    options: deleted,
    aliases: { ...SUBJECT_ALIAS, ...VERSION_ALIASES, '--print-schema': '' },
    hints: { '--id': 'samsa schemas and samsa schemas versions SUBJECT list the ids' },
    run: withSchemas(async (call, schemas) => {
      const version = parseVersion(call.args[1]) ?? 'latest'
      const found = await schemas.version(call.args[0]!, version, { deleted: call.has('deleted') })
      const { schema, references, schemaType } = found
      const text = schemaType === 'PROTOBUF' ? schema.trimEnd() : indentJson(schema)
      const json = { ...summaryOf(found), references, schema }
      return { json, lines: text.split('\n').map(escapeJson) }
    }),
  }),
  withOptions({
    words: 'schemas register',
    args: ['SUBJECT', 'FILE'],
    help: 'Register a schema as the next version of a subject',
    options: schemaOptions,
    aliases: FILE_ALIASES,
    run: withSchemas(async (call, schemas) => {
      const [subject, request] = [call.args[0]!, await requestOf(call)]
      await requireWritable(call)
      const { id, version } = await withReferenceAdvice(
        request,
        schemas.register(subject, request, normalization(call)),
      )
      const line = `registered ${cell(subject)} version ${version} with id ${id}`
      return { json: { subject, version, id }, lines: [line] }
    }),
  }),
  withOptions({
    words: 'schemas check',
    args: ['SUBJECT', 'FILE', '[VERSION]'],
    help: 'Check whether a schema is compatible with a subject, and exit with code 1 if not',
    options: schemaOptions,
    aliases: { ...FILE_ALIASES, ...VERSION_ALIASES },
    run: withSchemas(check),
  }),
  withOptions({
    words: 'schemas delete',
    args: ['SUBJECT', '[VERSION]'],
    help: 'Soft-delete one version of a subject, or all of them',
    options: {
      permanent: { help: 'Delete permanently; records that use the schema become undecodable' },
      ...registry,
    },
    aliases: { ...SUBJECT_ALIAS, ...VERSION_ALIASES },
    run: withSchemas(remove),
  }),
]

function withSchemas<O extends typeof registry>(
  run: (call: CommandContext<O>, schemas: Schemas) => Promise<CommandOutput>,
): CommandForm<O>['run'] {
  return async (call) => {
    const { schemas, formats } = await (
      await import('../../context/schema-store.js')
    ).openSchemaStore(call)
    try {
      return await run(call, schemas)
    } finally {
      await formats.close()
    }
  }
}

/** Adds advice if the registry rejects a schema that uses a name without a `--reference`. */
async function withReferenceAdvice<T>(request: SchemaContent, response: Promise<T>): Promise<T> {
  try {
    return await response
  } catch (error) {
    if (!(error instanceof RegistryError) || error.errorCode !== REGISTRY_ERRORS.INVALID_SCHEMA[1])
      throw error
    const { schemaType, schema, references } = request
    const imports = await importsOf(schemaType, schema)
    if (imports.every((used) => references.some(({ name }) => name === used))) throw error
    // An unknown Avro type can also be a misspelling.
    const action = schemaType === 'AVRO' ? 'If another file defines it, register' : 'Register'
    error.message += `. ${action} that file, and add --reference NAME=SUBJECT:VERSION`
    throw error
  }
}

async function check(
  call: CommandContext<typeof schemaOptions>,
  schemas: Schemas,
): Promise<CommandOutput> {
  const [subject, file, version] = [call.args[0]!, call.args[1]!, parseVersion(call.args[2])]
  const request = await requestOf(call)
  const json = await withReferenceAdvice(
    request,
    schemas.compatibility(subject, version, request, normalization(call)),
  )
  if (json.isCompatible) return { json, lines: [cell(`${file} is compatible with ${subject}`)] }
  const lines = call.has('json') ? [escapeJson(JSON.stringify(json))] : json.messages.map(cell)
  for (const line of lines) call.print(line)
  await call.write('')
  throw new Error(`${file} is not compatible with ${subject}`)
}

async function remove(
  call: CommandContext<typeof registry & { permanent: Flag }>,
  schemas: Schemas,
): Promise<CommandOutput> {
  const [subject, given, permanent] = [
    call.args[0]!,
    parseVersion(call.args[1]),
    call.has('permanent'),
  ]
  await requireWritable(call)
  // After the soft delete, `latest` would refer to another version.
  const version = given === 'latest' ? (await schemas.version(subject, given)).version : given
  const send = async (options: { permanent: boolean }): Promise<readonly number[]> =>
    version === undefined
      ? schemas.deleteSubject(subject, options)
      : [await schemas.deleteVersion(subject, version, options)]
  if (permanent) {
    // The registry permanently deletes only soft-deleted versions.
    await send({ permanent: false }).catch((error) => {
      if (!(error instanceof RegistryError && ALREADY_DELETED.includes(error.errorCode)))
        throw error
    })
  }
  const versions = permanent
    ? await withFailureNote('only the soft delete has taken effect', () => send({ permanent }))
    : await send({ permanent })
  const what = `${cell(subject)} ${plural(versions.length, 'version')} ${versions.join(', ')}`
  return {
    json: { subject, versions, permanent },
    lines: [`${permanent ? 'permanently ' : 'soft-'}deleted ${what}`],
  }
}

async function requireWritable(call: CommandContext<typeof registry>): Promise<void> {
  if (!call.isGiven('schema-registry')) await requireNoOtherWriter((await call.kafka()).brokers)
}

const normalization = (call: CommandContext<typeof schemaOptions>) => ({
  normalize: call.has('normalize'),
})

async function requestOf(call: CommandContext<typeof schemaOptions>): Promise<SchemaContent> {
  const file = call.args[1]!
  const schema = (await import('../../context/schema-store.js')).readSchemaFile(file)
  const type = call.value('type')?.toUpperCase() ?? schemaTypeOfFile(file, schema)
  const schemaType = SCHEMA_TYPES.find((each) => each === type)
  if (schemaType === undefined) {
    throw new UsageError(`specify the type of ${file} with --type avro, protobuf or json`)
  }
  const references = withUsageErrors('--reference', () =>
    call.values('reference').map(parseReference),
  )
  return { schemaType, schema, references }
}

function parseVersion(text: string | undefined): number | 'latest' | undefined {
  if (text === undefined || text === 'latest') return text
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text)
  throw new UsageError(`invalid VERSION '${text}': expected a positive integer or latest`)
}

const summaryOf = ({ subject, version, id, schemaType, deleted }: SubjectSchema) => {
  return { subject, version, id, schemaType, deleted: deleted === true }
}
type Summary = ReturnType<typeof summaryOf>

async function lookUpAll<T>(
  items: readonly T[],
  lookUp: (item: T) => Promise<SubjectSchema>,
): Promise<readonly Summary[]> {
  return (await mapInBatches(items, lookUp)).map(summaryOf)
}

const versionTable = (versions: readonly Summary[]): readonly string[] =>
  table(
    ['SUBJECT', 'VERSION', 'ID', 'TYPE'],
    versions.map(({ subject, version, id, schemaType, deleted }) => {
      return [subject, version, id, deleted ? `${schemaType} (deleted)` : schemaType]
    }),
  )
