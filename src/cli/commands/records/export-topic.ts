import { END, FIRST, offsetIn, offsetsOf } from '../../../admin/position.js'
import type { RequestClient } from '../../../client/node-client.js'
import { createNamedFile, type FileWriter } from '../../../env/disk/host-files.js'
import { systemClock } from '../../../env/time/clock.js'
import { partitionOffsets } from '../../../observe/inspect/offsets.js'
import { type PartitionRead, readRecords, type Visit } from '../../../observe/inspect/records.js'
import {
  type ExportedLine,
  exportedLine,
  exportText,
  recordLine,
} from '../../../record-io/display/export-lines.js'
import { SchemaCollector } from '../../../record-io/schemas/exported-schemas.js'
import type { CommandContext, CommandOutput } from '../../context/command.js'
import { openSchemaStore } from '../../context/schema-store.js'
import { UsageError } from '../../parsing/usage.js'
import { Progress } from '../../terminal/progress.js'
import { cell } from '../../terminal/table.js'
import { errorLine, escapeJson } from '../../terminal/terminal.js'
import { localSchemaOptions } from '../common/record-options.js'
import type { RecordPrinter } from './record-printer.js'
import { FILTER_OPTIONS, selectRecords } from './record-reader.js'

/** Maximum number of characters per write, apart from the last line. */
const CHUNK_LENGTH = 8_000_000
const SELECTION_OPTIONS = [...FILTER_OPTIONS, 'from', 'max', 'last', 'uncommitted']

type Write = (lines: readonly ExportedLine[]) => Promise<void>
/** The offset at which an open transaction ends the export, by partition. */
type Stops = ReadonlyMap<number, number>

/** Runs `samsa export`. */
export async function exportTopic(call: CommandContext): Promise<CommandOutput> {
  const [topic, file = '-'] = call.args as [string, string?]
  checkOptions(call, file)
  const { brokers } = await call.kafka()
  const chosen = call.integer('partition')
  const { partitions } = await brokers.topicWithLeaders(topic, chosen)
  const indexes = chosen === undefined ? [...partitions.keys()] : [chosen]
  const store = await openSchemaStore(call)
  const collector = call.has('skip-schemas')
    ? undefined
    : new SchemaCollector(async () => store.schemas, topic)
  // The file is replaced only when the selection has proved valid.
  let output = file === '-' ? stdout(call) : undefined
  const progress = new Progress(systemClock)
  const warnings: string[] = []
  let exported = 0
  const write = async (lines: readonly ExportedLine[]): Promise<void> => {
    if (lines.length === 0) return
    output ??= await createNamedFile(file)
    await output.write(
      await exportText(lines, collector, exported === 0 ? partitions.length : undefined),
    )
    exported += lines.length
    progress.update(`exported ${exported} records`)
  }
  try {
    const read = SELECTION_OPTIONS.some((name) => call.has(name)) ? readSelection : readAll
    const stops = await read(call, indexes, write, warnings)
    output ??= await createNamedFile(file)
    progress.finish(`exported ${exported} records`)
    for (const [partition, end] of stops) {
      warnings.push(
        `The export of ${topic}-${partition} stops at offset ${end}, where a transaction is open. Export again when it has ended`,
      )
    }
  } catch (error) {
    if (error instanceof Error && output && !(error instanceof UsageError))
      error.message += ` (the export is incomplete after ${exported} records)`
    throw error
  } finally {
    progress.clear()
    await Promise.all([output?.close(), store.formats.close()])
  }
  warnings.push(...(collector?.warnings ?? []))
  for (const warning of warnings) call.printStderr(errorLine(`warning: ${warning}`))
  if (file === '-') return { json: undefined, lines: [] }
  return { json: { exported, warnings }, lines: [`exported ${exported} to ${cell(file)}`] }
}

function checkOptions(call: CommandContext, file: string): void {
  if (/\.([ct]sv|ya?ml)$/i.test(file)) {
    throw new UsageError(
      `${file}: an export is JSON Lines, so use the extension .jsonl. For other text formats, use samsa records --format`,
    )
  }
  if (FILTER_OPTIONS.some((name) => call.has(name))) return
  if (call.has('skip-schemas') && call.has('schema-registry')) {
    throw new UsageError('--skip-schemas cannot be used with --schema-registry')
  }
  const unused = Object.keys(localSchemaOptions).find((name) => call.has(name))
  if (unused)
    throw new UsageError(`--${unused} requires a filter, because an export keeps the stored bytes`)
}

async function readAll(
  call: CommandContext,
  partitions: readonly number[],
  write: Write,
): Promise<Stops> {
  const topic = call.args[0]!
  const { brokers } = await call.kafka()
  const starts = await offsetsOf(brokers, [topic], FIRST)
  const ends = await offsetsOf(brokers, [topic], END)
  const stops = new Map<number, number>()
  for (const partition of partitions) {
    const logStartOffset = offsetIn(starts, topic, partition)
    const range = { topic, partition, logStartOffset, endOffset: offsetIn(ends, topic, partition) }
    const end = await readLines(brokers.leader(topic, partition), range, write)
    if (end < range.endOffset) stops.set(partition, end)
  }
  return stops
}

async function readSelection(
  call: CommandContext,
  partitions: readonly number[],
  write: Write,
  warnings: string[],
): Promise<Stops> {
  const topic = call.args[0]!
  const { brokers } = await call.kafka()
  const offsets = await partitionOffsets(brokers, new Map([[topic, partitions]]))
  const printer: RecordPrinter = {
    add: async (records) => {
      let length = 0
      const lines: ExportedLine[] = []
      for (const { model, data } of records) {
        lines.push(recordLine(model.partition, { ...data, timestamp: model.timestampMs }, true))
        length += lines.at(-1)!.line.length
        if (length < CHUNK_LENGTH) continue
        length = 0
        await write(lines.splice(0))
      }
      await write(lines)
    },
    finish: async () => ({ json: undefined, lines: [] }),
  }
  await selectRecords(call, printer, true, (warning) => warnings.push(warning))
  const stops = new Map<number, number>()
  for (const partition of call.has('uncommitted') ? [] : partitions) {
    const { lastStableOffset = 0, highWatermark = 0 } = offsets.get(topic, partition) ?? {}
    if (lastStableOffset < highWatermark) stops.set(partition, lastStableOffset)
  }
  return stops
}

/** Passes a partition's committed records to `write` in chunks. Returns the next offset to read. */
async function readLines(
  leader: RequestClient,
  range: PartitionRead,
  write: Write,
): Promise<number> {
  const { partition } = range
  const lines: ExportedLine[] = []
  let length = 0
  const flush = (): Promise<void> => {
    length = 0
    return write(lines.splice(0))
  }
  const visit: Visit = (batch, at, record) => {
    const exported = exportedLine({ partition, batch, at, record })
    lines.push(exported)
    length += exported.line.length
    return length < CHUNK_LENGTH
  }
  for (let from = range.logStartOffset; ; ) {
    from = await readRecords(leader, { ...range, from }, visit, flush)
    const isAtEnd = length < CHUNK_LENGTH
    await flush()
    if (isAtEnd) return from
  }
}

const stdout = (call: CommandContext): FileWriter => ({
  // JSON has already escaped the ASCII control characters.
  write: (text) => call.write(text.replace(/[\x7f-\uffff]+/g, escapeJson)),
  close: async () => {},
})
