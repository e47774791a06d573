import { hasCode } from '../../../client/retry.ts'
import { yieldToEventLoop } from '../../../env/time/scheduler.ts'
import { ErrorCode } from '../../../protocol/errors.ts'
import { withAdvice } from '../../../util/error-message.ts'
import { shellOption } from '../../../util/shell-quote.ts'
import { type LineChunk, lineChunks } from '../../../util/text.ts'
import { badRequest, withBadRequestErrors } from '../../http/http-error.ts'
import { type Route, route } from '../../http/route.ts'
import {
  anyObject,
  either,
  flag,
  integer,
  list,
  mapOf,
  type Of,
  object,
  text,
} from '../../http/schema.ts'
import { parseJsonLines } from '../../record-io/json/json-lines.ts'
import { MIB, UPLOAD_LIMITS } from '../../record-io/read/read-limits.ts'
import { type FileOptions, recordFile } from '../../record-io/read/record-file.ts'
import { partitionedByKey, type RecordSource } from '../../record-io/read/record-source.ts'
import {
  checkRowOptions,
  flagOf,
  type Reading,
  ReadingError,
  ROW_OPTIONS,
  type RowOptions,
} from '../../record-io/read/row-options.ts'
import {
  checkExportedSchemas,
  type ExportedSchema,
} from '../../record-io/schemas/exported-schemas.ts'
import { schemaSerializer } from '../../record-io/schemas/schema-serializer.ts'
import { isFileSchema } from '../../record-io/schemas/topic-binding.ts'
import { TopicSerializers } from '../../record-io/schemas/topic-serializers.ts'
import { objectAt } from '../../record-io/values/record-seed.ts'
import { refuseExpiries } from '../../record-io/write/expiry.ts'
import { importCommand } from '../../record-io/write/import-command.ts'
import {
  type PreviewRecord,
  previewDecoder,
  previewOf,
} from '../../record-io/write/import-preview.ts'
import { describeTarget, RecordImport } from '../../record-io/write/record-import.ts'
import type { ProducedBatch } from '../../record-io/write/topic-writer.ts'
import { settleToken } from '../../record-io/write/unconfirmed-rows.ts'
import { requireUnusedToken } from '../../record-io/write/used-token.ts'
import type { SerializerAdvice } from '../../record-io/write/validation-advice.ts'
import { RegistryError } from '../../schema-registry/registry-error.ts'
import type { ConsoleContext } from '../context.ts'
import { ResumeAdviser } from './resume-adviser.ts'
import { RunningWrite, type RunningWrites } from './running-writes.ts'
import { resolverOf } from './schema-routes.ts'

const FILE_LIMITS = { ...UPLOAD_LIMITS, fileBytes: 256 * MIB }
const SLICE_LENGTH = 64 * 1024

/**
 * The page sends a large export twice, in chunks: first with `dryRun`, and then with all the `schemas` that the dry
 * runs returned.
 */
const ImportRequest = object(
  { lines: text(), firstLine: integer() },
  { dryRun: flag(), partitionByKey: flag(), resume: text(), schemas: list(anyObject()) },
)

/** A whole data file, or the first lines of a large one. */
const FileRequest = object(
  { name: text(), base64: text() },
  {
    dryRun: flag(),
    partitionByKey: flag(),
    resume: text(),
    options: mapOf(either(text(), integer())),
    valueSubject: text(),
    skipSchemas: flag(),
  },
)

export type FileResult = CheckedFile | UnclearFile

export interface CheckedFile extends ImportResult {
  readonly layout: string
  /** Whether the file is JSON Lines of records, which can be sent in chunks. */
  readonly hasRecordLines: boolean
  readonly preview: readonly PreviewRecord[]
}

/** The result of a dry run if the file needs other options. Each reading has the complete options. */
export interface UnclearFile {
  readonly problem: string
  readonly readings: readonly Reading[]
}

export interface ImportResult {
  /** The number of records in the lines. */
  readonly count: number
  readonly produced: readonly ProducedBatch[]
  /** The schemas of the request and of its lines. */
  readonly schemas: readonly ExportedSchema[]
  readonly warnings: readonly string[]
}

export const importRoutes = (writes: RunningWrites): readonly Route<ConsoleContext>[] => [
  route({
    method: 'POST',
    path: '/topics/{topic}/import',
    body: ImportRequest,
    handle: ({ context, params, body }) =>
      withBadRequestErrors(() =>
        importRecords(
          context,
          params.topic!,
          linesSource(body, params.topic!),
          body,
          valueSubjectAdvice(params.topic!, 'FILE', {}),
        ),
      ),
  }),
  route({
    method: 'POST',
    path: '/topics/{topic}/import-file',
    query: { writeId: text() },
    body: FileRequest,
    handle: ({ context, params, query, body, onAbandoned }) => {
      const abort = new AbortController()
      // A real import stops only on request, because its response reports the written records.
      if (body.dryRun) onAbandoned(() => abort.abort(badRequest('The request was cancelled')))
      const write = writes.get(query.writeId)
      return withBadRequestErrors(() =>
        importFile(context, params.topic!, body, abort.signal, write),
      )
    },
  }),
]

const labelOf = (option: string): string => flagOf(option).replace('-', ' ')

function advise(changes: RowOptions): string {
  const given = Object.entries(changes).filter(([, value]) => value !== undefined)
  return given
    .map(([name, value]) => `set ${labelOf(name)} to ${JSON.stringify(value)}`)
    .join(' and ')
}

async function importFile(
  context: ConsoleContext,
  topic: string,
  body: Of<typeof FileRequest>,
  signal: AbortSignal,
  write: RunningWrite,
): Promise<FileResult> {
  const given: RowOptions = objectAt('options', body.options ?? {}, ROW_OPTIONS)
  checkRowOptions(given, labelOf)
  const content = Buffer.from(body.base64, 'base64')
  const decision = { layout: '', hasRecordLines: false }
  const onLayout: FileOptions['onLayout'] = (description, { syntax, rows }) => {
    const convertsTimes = (given.timestampUnit ?? given.dateOrder) !== undefined
    decision.layout = description
    decision.hasRecordLines =
      syntax === 'jsonl' && rows === 'records' && !convertsTimes && !serializer && !serializers.key
  }
  const read = (more: Partial<FileOptions>): RecordSource =>
    recordFile(content, body.name, () => topic, {
      ...given,
      decodesAvro: body.valueSubject !== undefined,
      advise,
      limits: FILE_LIMITS,
      ...more,
    })
  const serializers = await importSerializers(context, topic, read({}), body)
  const { value: serializer } = serializers
  const open = (isPreview: boolean): RecordSource =>
    read({
      hasSchema: serializer !== undefined,
      decodesAvro: serializer !== undefined,
      isPreview,
      onLayout,
    })
  try {
    const rows = cancellable(open(false), signal)
    const source = serializers.apply(rows)
    const result = await importRecords(
      context,
      topic,
      source,
      body,
      valueSubjectAdvice(topic, body.name, given),
      write,
    )
    // The preview shows the data as the schemas store it.
    const { formats } = await context.schemas()
    const decode = previewDecoder(formats, result.schemas, serializer, serializers.key)
    const preview = await previewOf(serializers.apply(open(true), false), decode)
    return { ...result, ...decision, preview }
  } catch (error) {
    serializers.explain(error, 'To write plain text on purpose, select Skip schemas')
    if (!(error instanceof ReadingError) || !body.dryRun) throw error
    const readings = error.readings.map(({ action, options }) => ({
      action,
      options: { ...given, ...options },
    }))
    return { problem: error.problem, readings }
  }
}

/** @throws HttpError if the subject does not exist, or has a rule for writing */
async function importSerializers(
  context: ConsoleContext,
  topic: string,
  rows: RecordSource,
  { valueSubject, skipSchemas }: Of<typeof FileRequest>,
): Promise<TopicSerializers> {
  const registry = await context.schemas()
  try {
    const unnamed = skipSchemas ? null : undefined
    const value = valueSubject === undefined ? unnamed : { subject: valueSubject }
    return await TopicSerializers.open(rows, {
      resolver: resolverOf(context, topic, { key: unnamed, value }),
      formats: registry.formats,
      open: (schema) => schemaSerializer(registry, registry.formats, schema),
      skip: 'select Skip schemas',
      refuse: (problem, part, schema) => {
        const serialize =
          part === 'value' && !isFileSchema(schema)
            ? ` To serialize them, set Value subject to ${schema.subject}.`
            : ''
        return badRequest(
          `${problem}. To store the bytes unchanged, select Skip schemas.${serialize}`,
        )
      },
    })
  } catch (error) {
    throw error instanceof RegistryError && error.status < 500
      ? badRequest(error.message, error)
      : error
  }
}

function valueSubjectAdvice(topic: string, file: string, options: RowOptions): SerializerAdvice {
  return (part, subject) => {
    if (part === 'key') return undefined
    const command = importCommand([topic, file], options, [shellOption('--value-subject', subject)])
    return `set value subject to ${subject}, or run: ${command}`
  }
}

const cancellable = (source: RecordSource, signal: AbortSignal): RecordSource =>
  async function* () {
    for await (const chunk of source()) {
      signal.throwIfAborted()
      yield chunk
    }
  }

/** Parses lines in slices, between which the broker serves its clients. */
function linesSource({ lines, firstLine }: LineChunk, topic: string): RecordSource {
  const slices: string[] = []
  for (let at = 0; at < lines.length; at += SLICE_LENGTH)
    slices.push(lines.slice(at, at + SLICE_LENGTH))
  return async function* () {
    for await (const chunk of lineChunks(slices)) {
      yield parseJsonLines({ ...chunk, firstLine: firstLine + chunk.firstLine - 1 }, () => topic)
      await yieldToEventLoop()
    }
  }
}

async function importRecords(
  context: ConsoleContext,
  topic: string,
  source: RecordSource,
  { dryRun, partitionByKey, resume, firstLine, schemas = [] }: Partial<Of<typeof ImportRequest>>,
  serializerAdvice: SerializerAdvice,
  write = new RunningWrite(),
): Promise<ImportResult> {
  const brokers = context.brokers()
  const input = await RecordImport.read(partitionByKey ? partitionedByKey(source) : source)
  input.schemas.add('the file', checkExportedSchemas('schemas', schemas))
  const topics = new Map([[topic, await describeTarget(brokers, topic)]])
  const warnings = withPartitionAdvice(() => input.check(topics, context.nowMs()))
  refuseExpiries(input.findExpiries(topic, topics.get(topic)!, context.nowMs()), (settings) => [
    `To keep the records, first set ${settings.join(' and ')} in the topic's configs`,
  ])
  await input.checkSchemas(context.schemas)
  warnings.push(
    ...(await input.validate(topics, { brokers, registry: context.schemas, serializerAdvice })),
  )
  // The page skips the chunks before this line, and returns the rest of the token.
  const adviser = new ResumeAdviser(firstLine === undefined ? '' : `${firstLine}@`)
  const { advise } = adviser
  const progress = input.progress(topics, resume && (await settleToken(brokers, resume, advise)))
  await requireUnusedToken(brokers, resume, topics)
  const produced: ProducedBatch[] = []
  if (!dryRun) {
    const sending = write.begin()
    warnings.push(...(await input.registerSchemas(brokers)))
    const producer = await context.admin.initProducerId(null)
    const onWritten = (name: string, batch: ProducedBatch): void => {
      produced.push(batch)
      sending.onWritten(name, batch)
    }
    const nowMs = (): number => context.nowMs()
    const writing = input.reportingProgress(
      () => input.write({ ...sending, brokers, topics, nowMs, producer, onWritten, progress }),
      advise,
      write.eventOf,
    )
    await adviser.track(writing)
  }
  return { count: input.count, produced, schemas: input.schemas.schemas, warnings }
}

/** Names the remedy for a file whose records have partitions that the topic lacks. */
function withPartitionAdvice<T>(check: () => T): T {
  try {
    return check()
  } catch (error) {
    if (!hasCode(error, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)) throw error
    throw withAdvice(error as Error, 'Select Partition by key, or add partitions to the topic.')
  }
}
