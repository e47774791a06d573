import { plural } from '../../../../util/format.ts'
import { indentJson } from '../../../../util/json.ts'
import { mapInBatches } from '../../../../util/map-in-batches.ts'
import { withFailureNote } from '../../../admin/changes.ts'
import type { SubjectSchema } from '../../../schema-registry/model.ts'
import { REGISTRY_ERRORS, RegistryError } from '../../../schema-registry/registry-error.ts'
import {
  type CommandContext,
  type CommandForm,
  type CommandOutput,
  withOptions,
} from '../../context/command.ts'
import type { SchemaStore } from '../../context/schema-store.ts'
import type { Flag } from '../../parsing/options.ts'
import type { Options } from '../../parsing/parser.ts'
import { cell, table } from '../../terminal/table.ts'
import { escapeJson } from '../../terminal/terminal.ts'
import { levelCommands } from './levels.ts'
import {
  checkOptions,
  loadForSubject,
  parseVersion,
  registry,
  schemaOptions,
  withStore,
} from './options.ts'

const ALREADY_DELETED: readonly number[] = [
  REGISTRY_ERRORS.SUBJECT_SOFT_DELETED[1],
  REGISTRY_ERRORS.SCHEMA_VERSION_SOFT_DELETED[1],
]

const deleted = { deleted: { help: 'Include soft-deleted schemas' }, ...registry } satisfies Options

const SUBJECT_ALIAS = { '--subject': 'SUBJECT' }
const VERSION_ALIASES = { '--schema-version, --version': 'VERSION' }
const FILE_ALIASES = { ...SUBJECT_ALIAS, '--schema, --file': 'FILE' }

export const schemaCommands: readonly CommandForm[] = [
  withOptions({
    words: 'schemas',
    help: 'List subjects with their latest versions',
    options: deleted,
    run: withStore(async (call, { schemas }) => {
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
    run: withStore(async (call, { schemas }) => {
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
    run: withStore(async (call, { schemas }) => {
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
    run: withStore(register),
  }),
  withOptions({
    words: 'schemas check',
    args: ['SUBJECT|OLD_FILE', '[FILE]', '[VERSION]'],
    allowsExcess: true,
    usage: 'SUBJECT|OLD_FILE FILE [VERSION] [options]',
    examples: [
      ['samsa schemas check old.avsc new.avsc', 'Compare two files'],
      ['samsa schemas check orders-value new.avsc', 'Compare a file with a subject'],
      [
        'samsa schemas check --against origin/main schemas',
        'Compare any files or directories with git',
      ],
    ],
    help: 'Explain how a schema change affects consumers, and exit with code 1 if it breaks them',
    options: checkOptions,
    aliases: { ...FILE_ALIASES, '--subject': 'SUBJECT|OLD_FILE', ...VERSION_ALIASES },
    run: async (call) => (await import('./check.ts')).checkSchema(call),
  }),
  ...levelCommands,
  withOptions({
    words: 'schemas delete',
    args: ['SUBJECT', '[VERSION]'],
    help: 'Soft-delete one version of a subject, or all of them',
    options: {
      permanent: { help: 'Delete permanently; records that use the schema become undecodable' },
      ...registry,
    },
    aliases: { ...SUBJECT_ALIAS, ...VERSION_ALIASES },
    run: withStore(remove),
  }),
]

async function register(
  call: CommandContext<typeof schemaOptions>,
  store: SchemaStore,
): Promise<CommandOutput> {
  const subject = call.args[0]!
  const file = await loadForSubject(call, store)
  const { registerFile } = await import('../common/file-registration.ts')
  const { schema, imported } = await registerFile(store, subject, file, call.has('normalize'))
  const { version, id } = schema
  const lines = [...imported, { subject, version, id }].map(
    (each) => `registered ${cell(each.subject)} version ${each.version} with id ${each.id}`,
  )
  const imports = imported.length > 0 && { imports: imported.map(summaryOf) }
  return { json: { subject, version, id, ...imports }, lines }
}

async function remove(
  call: CommandContext<typeof registry & { permanent: Flag }>,
  { schemas, requireWritable }: SchemaStore,
): Promise<CommandOutput> {
  const [subject, given, permanent] = [
    call.args[0]!,
    parseVersion(call.args[1]),
    call.has('permanent'),
  ]
  await requireWritable()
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
