import { fileChunks, namedPathType } from '../../../../env/disk/host-files.ts'
import { systemClock } from '../../../../env/time/clock.ts'
import { formatDuration, listed } from '../../../../util/format.ts'
import { shellOption } from '../../../../util/shell-quote.ts'
import { MAX_RANDOM_SEED } from '../../../record-io/generate/model.ts'
import type { Layout } from '../../../record-io/layout/layout.ts'
import type { FileContent } from '../../../record-io/read/file-content.ts'
import { type FileOptions, recordFile } from '../../../record-io/read/record-file.ts'
import {
  partitionedByKey,
  type RecordSource,
  type SourceStage,
} from '../../../record-io/read/record-source.ts'
import { checkRowOptions, flagOf, ROW_OPTIONS } from '../../../record-io/read/row-options.ts'
import { withoutWaiting } from '../../../record-io/replay/pacer.ts'
import { Replay, type ReplayOptions } from '../../../record-io/replay/replay.ts'
import { mergedByTime, sortedByTime } from '../../../record-io/replay/time-order.ts'
import { ValueEditor } from '../../../record-io/replay/value-editor.ts'
import { avroFileSchema, type KnownSchema } from '../../../record-io/schemas/known-schema.ts'
import {
  type Part,
  RENUMBERINGS,
  type Renumbering,
  type RenumberingChoice,
} from '../../../record-io/schemas/schema-id-evidence.ts'
import type { SchemaSerializer } from '../../../record-io/schemas/schema-serializer.ts'
import type { TopicSerializers } from '../../../record-io/schemas/topic-serializers.ts'
import { importCommand, resumeCommand } from '../../../record-io/write/import-command.ts'
import {
  type PreviewRecord,
  previewDecoder,
  previewOf,
} from '../../../record-io/write/import-preview.ts'
import { RecordImport } from '../../../record-io/write/record-import.ts'
import { RecordSpool } from '../../../record-io/write/record-spool.ts'
import { RetainedSource } from '../../../record-io/write/retained-source.ts'
import { settleToken } from '../../../record-io/write/unconfirmed-rows.ts'
import { requireUnusedToken } from '../../../record-io/write/used-token.ts'
import type { WriteProgress } from '../../../record-io/write/write-progress.ts'
import type { CommandOutput } from '../../context/command.ts'
import type { KafkaOperations } from '../../context/kafka-operations.ts'
import { openSchemaStore, type SchemaStore } from '../../context/schema-store.ts'
import { type Options, optionNames } from '../../parsing/options.ts'
import type { UncheckedArguments } from '../../parsing/parser.ts'
import { UsageError, withUsageErrors } from '../../parsing/usage.ts'
import { Progress } from '../../terminal/progress.ts'
import { cell } from '../../terminal/table.ts'
import { errorLine } from '../../terminal/terminal.ts'
import { beforeWrite } from './guarded-write.ts'
import { type ImportCall, importOptions } from './options.ts'
import { previewTable } from './preview-table.ts'
import { replayOptionsOf } from './replay-options.ts'
import {
  checkProtoPath,
  checkSubjectOptions,
  importSerializers,
  namesSchema,
  PLAIN_ADVICE,
} from './subject-serializer.ts'
import { checkForTopic, createTopic, type PlannedTopic, planTopic } from './target-topic.ts'
import { readTemplate, templateArgument } from './template-input.ts'
import { writeInput } from './write-input.ts'

/** A pipe cannot be read twice, so it is held in memory. */
const MAX_PIPE_MIB = 1024
const SCHEMA_OPTIONS = ['renumber-keys', 'renumber-values'] as const
const firstWord = (name: string): string => name.split('-')[0]!
const ROW_FLAGS: readonly string[] = ROW_OPTIONS.map(flagOf)
/** The options that a suggested command repeats, sorted by their first words. It has its own row options. */
const REPEATED_OPTIONS = optionNames(importOptions)
  .filter((name) => !ROW_FLAGS.includes(name))
  .sort((a, b) => Number(firstWord(a) > firstWord(b)) - Number(firstWord(a) < firstWord(b)))
const EXPIRED_ADVICE =
  'To give them current timestamps instead, replay them with --speed FACTOR, or with --rate N and --shift-field FIELD'
const VALUE_COLUMN_NOTICE =
  'only the column value becomes the value, because the columns are named like the fields of a record. To send each whole row as JSON, add --rows events, or name a --timestamp-field'

/** The arguments and connections of one import. */
interface ImportContext {
  readonly call: ImportCall
  readonly topic: string
  readonly file: string
  readonly options: FileOptions
  /** Undefined with `--skip-schemas`. */
  readonly renumbering: RenumberingChoice | undefined
  readonly replayOptions: ReplayOptions | undefined
  /** Builds the records from the rows. */
  readonly template: SourceStage | undefined
  readonly content: FileContent
  readonly serializers: TopicSerializers
  readonly spool: RecordSpool
  readonly kafka: KafkaOperations
  readonly store: SchemaStore
  readonly progress: Progress
}

/** A file whose records are valid for the topic. */
interface CheckedFile {
  readonly input: RecordImport
  readonly target: PlannedTopic
  readonly written: WriteProgress
  readonly warnings: readonly string[]
  readonly serializer: SchemaSerializer | undefined
  readonly keySerializer: SchemaSerializer | undefined
  readonly source: RecordSource
  readonly replay: Replay | undefined
  /** Reads the file again, with additional options. */
  readonly open: (more: Partial<FileOptions>) => RecordSource
}

/** Runs `samsa import`. */
export async function importFile(call: ImportCall): Promise<CommandOutput> {
  const [topic, file] = call.args as [string, string]
  if (/\.ya?ml$/i.test(file) && !call.isGiven('format'))
    throw new UsageError(`${file}: load YAML with samsa seed`)
  const given = fileOptions(call)
  const renumbering = renumberingChoice(call)
  const replayOptions = replayOptionsOf(call, given)
  const compileTemplate = await rowTemplate(call, given)
  const kafka = await call.kafka()
  const progress = new Progress(systemClock)
  const store = await openSchemaStore(call)
  const spool = new RecordSpool()
  let serializers: TopicSerializers | undefined
  try {
    const content = await beforeWrite(call, () => contentOf(call, file))
    const rows = compileTemplate ? undefined : recordFile(content, file, () => topic, given)
    serializers = await beforeWrite(call, () => importSerializers(call, store, rows))
    const hasSchema = serializers.value !== undefined
    const context: ImportContext = {
      call,
      topic,
      file,
      options: { ...given, hasSchema, ...(hasSchema && { decodesAvro: true }) },
      renumbering,
      replayOptions,
      template: compileTemplate?.(hasSchema),
      content,
      serializers,
      spool,
      kafka,
      store,
      progress,
    }
    const checked = await beforeWrite(call, () => checkFile(context))
    if (call.has('dry-run')) return await previewImport(context, checked)
    return await runImport(context, checked)
  } catch (error) {
    progress.clear()
    serializers?.explain(error, PLAIN_ADVICE)
    if (error instanceof Error) error.message = `${file}: ${error.message}`
    throw error
  } finally {
    await store.formats.close()
    await spool.close()
  }
}

/** Reads and validates the whole file, without changing the cluster. */
async function checkFile(context: ImportContext): Promise<CheckedFile> {
  const { call, topic, file, options, renumbering, replayOptions, kafka, store, progress } = context
  const { template, spool, content, serializers } = context
  let isRecordTable = false
  const onLayout = (description: string, { syntax, rows }: Layout): void => {
    isRecordTable = syntax === 'table' && rows === 'records'
    call.printStderr(errorLine(`reading ${file} as ${description}`))
  }
  const { value: serializer, key: keySerializer } = serializers
  const isPaced = (replayOptions?.rate ?? replayOptions?.speed) !== undefined
  const isSorted = call.has('sort-by-time')
  const encoded = (records: RecordSource, readsAhead: boolean): RecordSource => {
    const routed = call.has('partition-by-key') ? partitionedByKey(records) : records
    return serializers.apply(routed, readsAhead)
  }
  // A replay applies the template to each row when it is due, so that every lap has new values and times.
  const whenDue: SourceStage | undefined =
    template && replayOptions && ((rows) => encoded(template(rows), !isPaced))
  const open = (more: Partial<FileOptions>): RecordSource => {
    const read = recordFile(content, file, () => topic, { ...options, ...more })
    const rows = isPaced && !isSorted ? mergedByTime(read, spool) : read
    const records = whenDue ? rows : encoded(template?.(rows) ?? rows, true)
    return isSorted ? sortedByTime(records, spool) : records
  }
  const opened = open({ onLayout })
  // A replay edits the cells of a row that has no schema, and a dry run reads only the first rows again.
  const retains = replayOptions
    ? serializer && !whenDue && !isSorted
    : !isSorted && (serializer || !call.has('dry-run'))
  const retained = retains ? new RetainedSource(opened, spool) : undefined
  const source = retained?.source ?? opened
  const editor = new ValueEditor(store.formats, serializer)
  const replay =
    replayOptions && new Replay(replayOptions, editor, () => call.recordTimeMs(), whenDue)
  const input = await RecordImport.read(replay?.checked(source) ?? source, (count) =>
    progress.update(`checked ${count} records`),
  )
  input.packed = retained?.packed
  if (renumbering)
    await input.checkSchemas(() => store.requireRegistry().then(() => store), renumbering)
  const isShifted = call.isGiven('speed') || call.isGiven('shift-field')
  const target = await planTopic(call, topic, input, ...(isShifted ? [] : [EXPIRED_ADVICE]))
  const topics = new Map([[topic, target]])
  const token = call.value('resume')
  const settled = token && (await settleToken(kafka.brokers, token, resumeCommand))
  const written = input.progress(topics, settled)
  if (target.isNew && written.total > 0) {
    throw new Error(`topic ${topic} no longer exists: import the whole file, without --resume`)
  }
  if (!target.isNew) await requireUnusedToken(kafka.brokers, token, topics)
  const warnings = await checkForTopic(input, topic, target, call.recordTimeMs(), {
    brokers: kafka.brokers,
    registry: async () => store,
    serializerAdvice: (part, subject) =>
      part === 'value' ? valueSubjectAdvice(context, subject) : undefined,
  })
  if (replay !== undefined) {
    if (replay.lateCount > 0) warnings.push(lateWarning(replay.lateCount, input.count))
    const mayBeEvents =
      isRecordTable && !call.isGiven('rows') && !input.hasPlainKeys && !keySerializer
    if (mayBeEvents) call.printStderr(errorLine(VALUE_COLUMN_NOTICE))
  }
  return { input, target, written, warnings, serializer, keySerializer, open, source, replay }
}

function lateWarning(lateCount: number, count: number): string {
  const percent = Math.floor((1000 * lateCount) / count) / 10
  return `${lateCount} of ${count} records (${percent || 'under 0.1'}%) are older than an earlier one, and are sent without a pause. To replay the file in time order, add --sort-by-time`
}

async function previewImport(context: ImportContext, checked: CheckedFile): Promise<CommandOutput> {
  const { call, topic, progress, replayOptions } = context
  const { input, replay } = checked
  progress.finish(`checked ${input.count} records`)
  const { warnings } = checked
  printWarnings(context, warnings)
  const records = await firstRecords(context, checked)
  const count = input.count - checked.written.total
  const subjects = call.has('skip-schemas') ? [] : input.subjects
  const duration =
    replay?.durationMs && !call.isGiven('resume') ? ` in ${formatDuration(replay.durationMs)}` : ''
  const repetition = replayOptions?.isLoop ? ', and repeat them' : ''
  return {
    json: { imported: 0, count, records, warnings },
    lines: [
      ...previewTable(records),
      ...subjects.map((each) => `would register any missing schemas of ${cell(each)}`),
      `would import ${count} to ${cell(topic)}${duration}${repetition}`,
    ],
  }
}

function firstRecords(
  { call, topic, store, template }: ImportContext,
  { input, serializer, keySerializer, open, source, replay }: CheckedFile,
): Promise<PreviewRecord[]> {
  const decoderFor = (values: KnownSchema | undefined) =>
    previewDecoder(store.formats, input.schemas.schemas, values, keySerializer)
  if (replay === undefined) {
    return previewOf(template ? source : open({ isPreview: true }), decoderFor(serializer))
  }
  const startMs = call.recordTimeMs()
  const timing = withoutWaiting((dueMs) => startMs + dueMs)
  const avro = input.avroSchemaOf(topic)
  const decode = decoderFor(avro === undefined ? serializer : avroFileSchema(avro))
  return previewOf(replay.timed(source, timing, input.count), decode)
}

async function runImport(context: ImportContext, checked: CheckedFile): Promise<CommandOutput> {
  const { call, topic, kafka } = context
  const { input, target, replay } = checked
  const changes: string[] = []
  const warnings = [...checked.warnings]
  let { written } = checked
  try {
    const subjects = call.has('skip-schemas') ? [] : input.subjects
    if (subjects.length > 0) changes.push(`may have registered schemas of ${listed(subjects)}`)
    warnings.push(...(await beforeWrite(call, () => input.registerSchemas(kafka.brokers))))
    if (target.isNew) {
      const created = await beforeWrite(call, () => createTopic(kafka, topic, target))
      changes.push(`has created topic ${topic}`)
      written = input.progress(new Map([[topic, created]]))
    }
    // A replay can take long, or never end.
    if (replay !== undefined) printWarnings(context, warnings)
    warnings.push(...(await write(context, { ...checked, written })))
  } catch (error) {
    if (changes.length > 0) call.notify(`the import ${changes.join(', and ')}`)
    throw error
  }
  if (replay === undefined) printWarnings(context, warnings)
  const imported = input.written
  return { json: { imported, warnings }, lines: [`imported ${imported} to ${cell(topic)}`] }
}

function write(
  { call, topic, progress, replayOptions, template }: ImportContext,
  { input, target, written, source, replay }: CheckedFile,
): Promise<readonly string[]> {
  const isLoop = replayOptions?.isLoop ?? false
  return writeInput(call, progress, {
    input,
    topic,
    target,
    written,
    verb: 'imported',
    count: isLoop ? replayOptions!.count : input.count,
    isResumable: !isLoop && template === undefined,
    timed: replay && ((timing) => replay.timed(source, timing, input.count, written.total)),
  })
}

function printWarnings({ call, file }: ImportContext, warnings: readonly string[]): void {
  for (const warning of warnings) call.printStderr(errorLine(`warning: ${file}: ${warning}`))
}

/** Returns how to renumber schema ids, or undefined if schemas are skipped. @throws UsageError */
function renumberingChoice(call: ImportCall): RenumberingChoice | undefined {
  if (!call.has('skip-schemas')) {
    return { key: renumberingOf(call, 'key'), value: renumberingOf(call, 'value') }
  }
  const conflict = SCHEMA_OPTIONS.find(call.isGiven)
  if (conflict) throw new UsageError(`--skip-schemas cannot be used with --${conflict}`)
  return undefined
}

/** @throws UsageError */
function renumberingOf(call: ImportCall, part: Part): Renumbering | undefined {
  const text = call.value(`renumber-${part}s`)
  const mode = RENUMBERINGS.find((each) => each === text)
  if (mode === text) return mode
  throw new UsageError(`--renumber-${part}s ${text}: expected one of ${RENUMBERINGS.join(', ')}`)
}

/** Returns the function that compiles the template. @throws UsageError, or TypeError for an invalid template */
async function rowTemplate(
  call: ImportCall,
  rows: FileOptions,
): Promise<((hasSchema: boolean) => SourceStage) | undefined> {
  if (!rows.isForTemplate) return undefined
  if (call.args[1] === '-' && templateArgument(call) === '-') {
    throw new UsageError('the file and the template cannot both be stdin')
  }
  if (call.isGiven('resume')) throw new UsageError('--resume cannot be used with a template')
  if (rows.rows === 'records') throw new UsageError('--rows records cannot be used with a template')
  const { template, isRecordTemplate } = await readTemplate(call)
  const { compileRowTemplate } = await import('../../../record-io/generate/row-template.ts')
  const compile = (hasSchema: boolean) =>
    compileRowTemplate({
      template: template!,
      isRecordTemplate,
      keyField: rows.keyField,
      timestampField: rows.timestampField,
      randomSeed: call.random.int(MAX_RANDOM_SEED),
      hasSchema,
      nowMs: () => call.recordTimeMs(),
    })
  const timed = (['speed', 'sort-by-time'] as const).find(call.isGiven)
  const { setsTimestamp } = compile(false)
  if (!setsTimestamp || timed === undefined) return (hasSchema) => compile(hasSchema).apply
  throw new UsageError(
    `--${timed} reads the times before the template applies: remove its timestamp, and add --timestamp-field FIELD`,
  )
}

/** @throws UsageError */
function fileOptions(call: ImportCall): FileOptions {
  const options = Object.fromEntries(ROW_OPTIONS.map((name) => [name, call.value(flagOf(name))]))
  withUsageErrors('invalid option', () => checkRowOptions(options, (name) => `--${flagOf(name)}`))
  checkSubjectOptions(call)
  checkProtoPath(call)
  const repeated = repeatedOptions(call)
  return {
    ...options,
    decodesAvro: call.has('skip-schemas') || namesSchema(call, 'value'),
    hasSchema: namesSchema(call, 'value'),
    isForTemplate: templateArgument(call) !== undefined,
    advise: (changes) => `run: ${importCommand(call.args, { ...options, ...changes }, repeated)}`,
  }
}

function repeatedOptions(call: UncheckedArguments): string[] {
  const single: string[] = []
  const multiple: string[] = []
  const flags: string[] = []
  for (const name of ['bootstrap', 'command-config', 'control', ...REPEATED_OPTIONS, 'json']) {
    const text = call.value(name)
    if (text === undefined) continue
    if (call.has(name)) flags.push(`--${name}`)
    else if ((importOptions as Options)[name]?.multiple)
      multiple.push(...call.values(name).map((each) => shellOption(`--${name}`, each)))
    else if (name.endsWith('template')) single.push(shellOption(`--${name}`, text))
    else single.push(shellOption(`--${name}`, text.replace(/[^/]*@/, 'USER:PASSWORD@')))
  }
  return [...single, ...multiple, ...flags]
}

function valueSubjectAdvice({ call, options }: ImportContext, subject: string): string {
  const repeated = repeatedOptions(call).filter((each) => each !== '--skip-schemas')
  return `run: ${importCommand(call.args, options, [...repeated, shellOption('--value-subject', subject)])}`
}

async function contentOf(call: ImportCall, file: string): Promise<FileContent> {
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
