import { isAscii } from 'node:buffer'
import { FileReplacement } from '../../../../env/disk/file-replacement.ts'
import { createNamedFile, type FileWriter } from '../../../../env/disk/host-files.ts'
import { exitProcess } from '../../../../env/process/signals.ts'
import { systemClock } from '../../../../env/time/clock.ts'
import { gzipSync } from '../../../../env/zlib.ts'
import { CompressionType, compressionType } from '../../../../protocol/records/index.ts'
import { spanRecord } from '../../../../protocol/records/record.ts'
import { addToMessage } from '../../../../util/error-message.ts'
import { counted } from '../../../../util/format.ts'
import type { Visit } from '../../../cluster-client/consumer/partition-scan.ts'
import { ExportLines } from '../../../record-io/display/export-lines.ts'
import { SchemaCollector } from '../../../record-io/schemas/exported-schemas.ts'
import type { CommandContext, CommandOutput } from '../../context/command.ts'
import { openSchemaStore } from '../../context/schema-store.ts'
import { type OptionName, optionNames } from '../../parsing/options.ts'
import { UsageError } from '../../parsing/usage.ts'
import { Progress } from '../../terminal/progress.ts'
import { cell } from '../../terminal/table.ts'
import { errorLine, escapeJson } from '../../terminal/terminal.ts'
import { ExportText } from './export-text.ts'
import { exportOptions, FILTER_OPTIONS, localSchemaOptions } from './options.ts'
import { parseRange } from './record-range.ts'
import { selectRecords } from './record-reader.ts'
import type { TopicRanges } from './topic-ranges.ts'
import { openSelection, readWhole } from './whole-selection.ts'

type ExportCall = CommandContext<typeof exportOptions>

const DELETE = 0x7f
const STDOUT_NAMES = ['-', '/dev/stdout', '/dev/fd/1']
/** The options that {@link readAll} supports. Any other one needs the reader of `samsa records`. */
const WHOLE_RANGE_OPTIONS: readonly OptionName<typeof exportOptions>[] = [
  'partition',
  'until',
  'by-position',
  'schema-registry',
  'skip-schemas',
  'on-corrupt',
  'allow-incomplete',
]
const SELECTION_OPTIONS = optionNames(exportOptions).filter(
  (name) => !WHOLE_RANGE_OPTIONS.includes(name),
)

/** Runs `samsa export`. */
export async function exportTopic(call: ExportCall): Promise<CommandOutput> {
  const [topic, file = '-'] = call.args as [string, string?]
  checkOptions(call, file)
  const warnings: string[] = []
  const warn = (warning: string): void => void warnings.push(warning)
  const selection = await openSelection(call, parseRange(call), warn)
  const store = await openSchemaStore(call)
  const collector = call.has('skip-schemas')
    ? undefined
    : new SchemaCollector(async () => store.schemas, topic)
  const isStdout = STDOUT_NAMES.includes(file)
  const replacement = isStdout ? undefined : FileReplacement.open(file)
  // Any other file is opened only when the selection has proved valid.
  let output: FileWriter | undefined = isStdout ? stdout(call) : replacement
  const progress = new Progress(systemClock)
  const text = new ExportText(async (part) => {
    output ??= await createNamedFile(file)
    await output.write(encoded(file, part))
  })
  const lines = new ExportLines(
    collector,
    selection.reader.partitionCount,
    async (bytes, count) => {
      await text.append(bytes, count)
      progress.update(`exported ${text.count} records`)
    },
  )
  const describeResult = (): string => {
    if (replacement) return replacement.isPending ? ` (${file} is unchanged)` : ''
    if (output === undefined) return ''
    return ` (the export is incomplete after ${counted(text.completeCount, 'record')})`
  }
  let isRunning = true
  call.onStopSignal((exitCode) => {
    if (!isRunning) return
    // An empty output would be a complete export. This write is synchronous for a file or a pipe.
    if (text.count === 0 && output !== undefined) void text.abandon().catch(() => {})
    void replacement?.close()
    progress.clear()
    call.printStderr(errorLine(`interrupted${describeResult()}`))
    // An export cannot be resumed, so it does not wait for a slow broker or output.
    exitProcess(exitCode)
  })
  try {
    const read = SELECTION_OPTIONS.some(call.isGiven) ? readSelection : readAll
    await readWhole(call, selection, async () => {
      await read(selection, lines, call)
      return text.count
    })
    await text.finish()
    replacement?.commit()
    progress.finish(`exported ${text.count} records`)
  } catch (error) {
    if (output !== undefined && !(error instanceof UsageError)) await text.abandon().catch(() => {})
    for (const warning of warnings) call.notify(`warning: ${warning}`)
    if (error instanceof Error && !(error instanceof UsageError)) {
      addToMessage(error, describeResult())
    }
    throw error
  } finally {
    isRunning = false
    progress.clear()
    await Promise.all([output?.close(), store.formats.close()])
  }
  warnings.push(...(collector?.warnings ?? []))
  for (const warning of warnings) call.printStderr(errorLine(`warning: ${warning}`))
  if (isStdout) return { json: undefined, lines: [] }
  const exported = text.count
  return { json: { exported, warnings }, lines: [`exported ${exported} to ${cell(file)}`] }
}

/** Compresses each part of a gzip file separately, because such a file can consist of several members. */
const encoded = (file: string, part: Buffer): Buffer =>
  /\.gz$/i.test(file) ? gzipSync(part, { level: -1 }) : part

function checkOptions(call: ExportCall, file: string): void {
  if (/\.([ct]sv|ya?ml)$/i.test(file)) {
    throw new UsageError(
      `${file}: an export is JSON Lines, so use the extension .jsonl. For other text formats, use samsa records --format`,
    )
  }
  if (/\.(bz2|lz4|xz|zip|zst)$/i.test(file)) {
    throw new UsageError(
      `${file}: an export can be compressed only with gzip, so use the extension .gz`,
    )
  }
  if (FILTER_OPTIONS.some(call.isGiven)) return
  if (call.has('skip-schemas') && call.isGiven('schema-registry')) {
    throw new UsageError('--skip-schemas cannot be used with --schema-registry')
  }
  const unused = optionNames(localSchemaOptions).find(call.isGiven)
  if (unused)
    throw new UsageError(`--${unused} requires a filter, because an export keeps the stored bytes`)
}

async function readAll({ reader, ranges }: TopicRanges, lines: ExportLines): Promise<void> {
  reader.expect(ranges)
  for (const range of ranges) {
    const visit: Visit = (batch, at, record) => {
      lines.add(range.partition, record, compressionType(batch, at) !== CompressionType.NONE)
      return true
    }
    const flush = (): Promise<void> => lines.flush()
    await reader.read(range, visit, flush).finally(flush)
  }
}

function readSelection(topic: TopicRanges, lines: ExportLines, call: ExportCall): Promise<void> {
  return selectRecords(call, topic, {
    addSpan: ({ partition }, span) => lines.add(partition, spanRecord(span), true),
    add: (records) => {
      for (const { model, data } of records)
        lines.add(model.partition, { ...data, timestamp: model.timestampMs }, true)
      return lines.flush()
    },
  })
}

const stdout = (call: ExportCall): FileWriter => ({
  write: (data) => {
    const bytes = data as Buffer
    // JSON has already escaped the ASCII control characters, apart from DEL.
    if (isAscii(bytes) && !bytes.includes(DELETE)) return call.write(bytes)
    return call.write(bytes.toString().replace(/[\x7f-\uffff]+/g, escapeJson))
  },
  close: async () => {},
})
