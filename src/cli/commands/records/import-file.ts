import { Admin } from '../../../admin/admin.js'
import { fileChunks, namedPathType } from '../../../env/disk/host-files.js'
import { systemClock } from '../../../env/time/clock.js'
import type { KafkaOperations } from '../../../operations/kafka-operations.js'
import { ErrorCode, KafkaError } from '../../../protocol/errors.js'
import type { FileContent } from '../../../record-io/read/file-content.js'
import { type FileOptions, recordFile } from '../../../record-io/read/record-file.js'
import { partitionedByKey, type RecordSource } from '../../../record-io/read/record-source.js'
import { checkRowOptions, flagOf, ROW_OPTIONS } from '../../../record-io/read/row-options.js'
import {
  type Part,
  RENUMBERINGS,
  type Renumbering,
  type RenumberingChoice,
} from '../../../record-io/schemas/schema-id-evidence.js'
import {
  type SchemaSerializer,
  schemaSerializer,
} from '../../../record-io/schemas/schema-serializer.js'
import { serializedSource } from '../../../record-io/schemas/serialized-source.js'
import { importCommand, resumeCommand } from '../../../record-io/write/import-command.js'
import {
  type PreviewRecord,
  previewDecoder,
  previewOf,
  type Shown,
} from '../../../record-io/write/import-preview.js'
import {
  describeTarget,
  type ImportTopic,
  RecordImport,
  type WriteOptions,
} from '../../../record-io/write/record-import.js'
import type { WriteProgress } from '../../../record-io/write/write-progress.js'
import { listed } from '../../../util/format.js'
import { shellOption } from '../../../util/shell-quote.js'
import type { CommandContext, CommandOutput } from '../../context/command.js'
import { openSchemaStore, type SchemaStore } from '../../context/schema-store.js'
import { UsageError, withUsageErrors } from '../../parsing/usage.js'
import { Progress } from '../../terminal/progress.js'
import { cell, table, timeText } from '../../terminal/table.js'
import { errorLine } from '../../terminal/terminal.js'
import { guardedWrite } from './guarded-write.js'
import { plainValueWarnings } from './subject-warning.js'

/** A pipe cannot be read twice, so it is held in memory. */
const MAX_PIPE_MIB = 1024
const SCHEMA_OPTIONS = ['schema-registry', 'renumber-keys', 'renumber-values', 'value-subject']
/** The options that a suggested command repeats. */
const REPEATED_OPTIONS = [
  'bootstrap',
  'command-config',
  'control',
  'renumber-keys',
  'renumber-values',
  'resume',
  'schema-registry',
  'value-subject',
  'value-version',
  'value-message',
]
const REPEATED_FLAGS = ['dry-run', 'partition-by-key', 'skip-schemas', 'json']

/** The arguments and connections of one import. */
interface ImportContext {
  readonly call: CommandContext
  readonly topic: string
  readonly file: string
  readonly options: FileOptions
  /** Undefined with `--skip-schemas`. */
  readonly renumbering: RenumberingChoice | undefined
  readonly kafka: KafkaOperations
  readonly store: SchemaStore
  readonly progress: Progress
}

type PlannedTopic = ImportTopic & { readonly isNew?: boolean }

/** A file whose records are valid for the topic. */
interface CheckedFile {
  readonly input: RecordImport
  readonly target: PlannedTopic
  readonly written: WriteProgress
  readonly warnings: readonly string[]
  readonly serializer: SchemaSerializer | undefined
  /** Reads the file again, with additional options. */
  readonly open: (more: Partial<FileOptions>) => RecordSource
}

/** Runs `samsa import`. */
export async function importFile(call: CommandContext): Promise<CommandOutput> {
  const [topic, file] = call.args as [string, string]
  if (/\.ya?ml$/i.test(file) && !call.has('format'))
    throw new UsageError(`${file}: load YAML with samsa seed`)
  const options = fileOptions(call)
  const renumbering = renumberingChoice(call)
  const kafka = await call.kafka()
  const progress = new Progress(systemClock)
  const store = await openSchemaStore(call)
  const context: ImportContext = { call, topic, file, options, renumbering, kafka, store, progress }
  try {
    const checked = await checkFile(context)
    if (call.has('dry-run')) return await previewImport(context, checked)
    return await runImport(context, checked)
  } catch (error) {
    progress.clear()
    if (error instanceof Error) error.message = `${file}: ${error.message}`
    throw error
  } finally {
    await store.formats.close()
  }
}

/** Reads and validates the whole file, without changing the cluster. */
async function checkFile(context: ImportContext): Promise<CheckedFile> {
  const { call, topic, file, options, renumbering, kafka, store, progress } = context
  const content = await contentOf(call, file)
  const onLayout = (layout: string): void =>
    call.printStderr(errorLine(`reading ${file} as ${layout}`))
  const serializer = await serializerOf(call, store)
  const open = (more: Partial<FileOptions>): RecordSource => {
    const source = recordFile(content, file, () => topic, { ...options, ...more })
    const rows = call.has('partition-by-key') ? partitionedByKey(source) : source
    return serializer ? serializedSource(rows, serializer) : rows
  }
  const input = await RecordImport.read(open({ onLayout }), (count) =>
    progress.update(`checked ${count} records`),
  )
  if (renumbering) await input.checkSchemas(async () => store, renumbering)
  const target = await planTopic(kafka, topic, input)
  const topics = new Map([[topic, target]])
  const written = input.progress(topics, call.value('resume'))
  if (target.isNew && written.total > 0) {
    throw new Error(`topic ${topic} no longer exists: import the whole file, without --resume`)
  }
  const warnings = [
    ...input.check(topics, call.clock.now()),
    ...(await input.validate(topics, {
      brokers: kafka.brokers,
      registry: async () => store,
      serializerAdvice: (part, subject) =>
        part === 'value' ? valueSubjectAdvice(context, subject) : undefined,
    })),
  ]
  const isAppendTime = target.configs('message.timestamp.type') === 'LogAppendTime'
  if (isAppendTime && input.summaries.get(topic)?.hasTimestamps) {
    warnings.push(
      `Topic ${topic} replaces the timestamps, because its message.timestamp.type is LogAppendTime`,
    )
  }
  return { input, target, written, warnings, serializer, open }
}

async function previewImport(context: ImportContext, checked: CheckedFile): Promise<CommandOutput> {
  const { call, topic, store, progress } = context
  const { input, serializer, open } = checked
  progress.finish(`checked ${input.count} records`)
  const warnings = [...checked.warnings, ...(await subjectWarnings(call, topic, input))]
  printWarnings(context, warnings)
  const decode = previewDecoder(store.formats, input.schemas.schemas, serializer)
  const records = await previewOf(open({ isPreview: true }), decode)
  const count = input.count - checked.written.total
  const subjects = call.has('skip-schemas') ? [] : input.subjects
  return {
    json: { imported: 0, count, records, warnings },
    lines: [
      ...previewTable(records),
      ...subjects.map((each) => `would register any missing schemas of ${cell(each)}`),
      `would import ${count} to ${cell(topic)}`,
    ],
  }
}

async function runImport(context: ImportContext, checked: CheckedFile): Promise<CommandOutput> {
  const { call, topic, kafka } = context
  const { input, target } = checked
  const changes: string[] = []
  let schemaWarnings: readonly string[]
  let { written } = checked
  try {
    const subjects = call.has('skip-schemas') ? [] : input.subjects
    if (subjects.length > 0) changes.push(`may have registered schemas of ${listed(subjects)}`)
    schemaWarnings = await input.registerSchemas(kafka.brokers)
    if (target.isNew) {
      await createTopic(kafka, topic, target.partitions)
      changes.push(`has created topic ${topic}`)
      const topicId = kafka.brokers.knownTopicId(topic)
      written = input.progress(new Map([[topic, { ...target, topicId }]]))
    }
    await write(context, { ...checked, written })
  } catch (error) {
    if (changes.length > 0) call.notify(`the import ${changes.join(', and ')}`)
    throw error
  }
  const warnings = [
    ...checked.warnings,
    ...schemaWarnings,
    ...(await subjectWarnings(call, topic, input)),
  ]
  printWarnings(context, warnings)
  const imported = input.written
  return { json: { imported, warnings }, lines: [`imported ${imported} to ${cell(topic)}`] }
}

function printWarnings({ call, file }: ImportContext, warnings: readonly string[]): void {
  for (const warning of warnings) call.printStderr(errorLine(`warning: ${file}: ${warning}`))
}

async function serializerOf(
  call: CommandContext,
  store: SchemaStore,
): Promise<SchemaSerializer | undefined> {
  const subject = call.value('value-subject')
  if (subject === undefined) return undefined
  const schema = {
    subject,
    version: call.integer('value-version'),
    message: call.value('value-message'),
  }
  return schemaSerializer(store.schemas, store.formats, schema)
}

async function createTopic(
  kafka: KafkaOperations,
  name: string,
  partitions: number,
): Promise<void> {
  try {
    await kafka.brokers.withFailover(() => kafka.createTopic({ name, partitions }))
  } catch (error) {
    // The request is repeated if its response is lost.
    const exists = error instanceof KafkaError && error.code === ErrorCode.TOPIC_ALREADY_EXISTS
    if (!exists || (await kafka.partitionCount(name)) !== partitions) throw error
  }
}

async function write(
  context: ImportContext,
  { input, target, written }: CheckedFile,
): Promise<void> {
  const { call, topic, kafka, progress } = context
  const status = (): string => `imported ${written.total} of ${input.count} records`
  await guardedWrite(call, (producer, guard) => {
    const options: WriteOptions = {
      brokers: kafka.brokers,
      topics: new Map([[topic, target]]),
      progress: written,
      nowMs: () => call.clock.now(),
      identify: (...batch) => producer.identify(...batch),
      guard,
      onWritten: () => progress.update(status()),
    }
    return input.reportingProgress(() => input.write(options), resumeCommand)
  })
  progress.finish(status())
}

async function subjectWarnings(
  call: CommandContext,
  topic: string,
  input: RecordImport,
): Promise<string[]> {
  const isPlain = input.hasPlainValues && input.schemas.schemas.length === 0
  return isPlain && !call.has('skip-schemas') ? plainValueWarnings(call, topic) : []
}

function previewTable(records: readonly PreviewRecord[]): readonly string[] {
  const textOf = (shown: Shown) =>
    shown === null || typeof shown === 'string' ? shown : JSON.stringify(shown)
  const rows = records.map(({ timestampMs, key, value }) => [
    timestampMs === null ? 'now' : timeText(timestampMs),
    textOf(key),
    textOf(value),
  ])
  return table(['TIME', 'KEY', 'VALUE'], rows)
}

/** Returns how to renumber schema ids, or undefined if schemas are skipped. @throws UsageError */
function renumberingChoice(call: CommandContext): RenumberingChoice | undefined {
  if (!call.has('skip-schemas')) {
    return { key: renumberingOf(call, 'key'), value: renumberingOf(call, 'value') }
  }
  const conflict = SCHEMA_OPTIONS.find((name) => call.has(name))
  if (conflict) throw new UsageError(`--skip-schemas cannot be used with --${conflict}`)
  return undefined
}

/** @throws UsageError */
function renumberingOf(call: CommandContext, part: Part): Renumbering | undefined {
  const text = call.value(`renumber-${part}s`)
  const mode = RENUMBERINGS.find((each) => each === text)
  if (mode === text) return mode
  throw new UsageError(`--renumber-${part}s ${text}: expected one of ${RENUMBERINGS.join(', ')}`)
}

/** @throws UsageError */
function fileOptions(call: CommandContext): FileOptions {
  const options = Object.fromEntries(ROW_OPTIONS.map((name) => [name, call.value(flagOf(name))]))
  withUsageErrors('invalid option', () => checkRowOptions(options, (name) => `--${flagOf(name)}`))
  const dependent = ['value-version', 'value-message'].find((name) => call.has(name))
  if (dependent && !call.has('value-subject'))
    throw new UsageError(`--${dependent} requires --value-subject`)
  const repeated = repeatedOptions(call)
  return {
    ...options,
    decodesAvro: call.has('skip-schemas') || call.has('value-subject'),
    advise: (changes) => `run: ${importCommand(call.args, { ...options, ...changes }, repeated)}`,
  }
}

function repeatedOptions(call: CommandContext): string[] {
  const repeated = REPEATED_OPTIONS.flatMap((name) =>
    call.has(name)
      ? shellOption(`--${name}`, call.value(name)!.replace(/[^/]*@/, 'USER:PASSWORD@'))
      : [],
  )
  const flags = REPEATED_FLAGS.filter((name) => call.has(name)).map((name) => `--${name}`)
  return [...repeated, ...flags]
}

function valueSubjectAdvice({ call, options }: ImportContext, subject: string): string {
  const repeated = repeatedOptions(call).filter((each) => each !== '--skip-schemas')
  return `run: ${importCommand(call.args, options, [...repeated, shellOption('--value-subject', subject)])}`
}

async function contentOf(call: CommandContext, file: string): Promise<FileContent> {
  const type = file === '-' ? 'other' : namedPathType(file)
  if (type === undefined) throw new Error('no such file')
  if (type === 'file') return () => fileChunks(file)
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of file === '-' ? call.input() : fileChunks(file)) {
    chunks.push(chunk)
    bytes += chunk.length
    if (bytes <= MAX_PIPE_MIB * 2 ** 20) continue
    throw new Error(`piped input exceeds the limit of ${MAX_PIPE_MIB} MiB: save it to a file first`)
  }
  return Buffer.concat(chunks)
}

/**
 * Describes the topic without creating it. A new one has the exported partition count, or else the default
 * or as many as the records need.
 */
async function planTopic(
  { brokers }: KafkaOperations,
  name: string,
  input: RecordImport,
): Promise<PlannedTopic> {
  try {
    return await describeTarget(brokers, name)
  } catch (error) {
    const isNew = error instanceof KafkaError && error.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    if (!isNew) throw error
  }
  const summary = input.summaries.get(name)
  const partitions = summary?.exportedPartitions(name)
  const planned = await brokers.withFailover(() =>
    new Admin(() => brokers).validateTopic({ name, partitions, configs: new Map() }),
  )
  return {
    isNew: true,
    partitions:
      partitions ?? Math.max(planned.numPartitions, summary?.impliedPartitions(name) ?? 1),
    configs: (config) => planned.configs?.find((each) => each.name === config)?.value,
  }
}
