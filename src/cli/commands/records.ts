import { isUtf8 } from 'node:buffer'
import { systemClock } from '../../env/time/clock.js'
import { FIRST } from '../../observe/admin/position.js'
import { readTopic } from '../../observe/inspect/read-topic.js'
import { DEFAULT_MAX_RECORDS, recordModel } from '../../runtime/control/models.js'
import type { ApiResponse } from '../control/client.js'
import { inputLines } from '../input-lines.js'
import type { Options } from '../parser.js'
import { isStdinTerminal, printStderr } from '../terminal.js'
import { parseKeyValue, UsageError } from '../usage.js'
import type { CommandContext, CommandForm, CommandOutput } from './command.js'
import type { RecordDecoder } from './record-decoder.js'
import { cell, table, timeText } from './table.js'
import { parsePosition } from './values.js'

const COLUMNS = ['PARTITION', 'OFFSET', 'TIME', 'KEY', 'VALUE'] as const
/** Fixed column widths for `--follow`, which cannot measure later rows. */
const WIDTHS = [9, 8, 24, 12, 0]

/** Options that select records. */
export const recordOptions: Options = {
  partition: { value: 'N', help: 'Read only this partition' },
  from: { value: 'OFFSET', help: 'Start at this offset' },
  max: { value: 'N', help: 'Maximum records per partition (default: 1000)' },
  uncommitted: { help: 'Include records of open and aborted transactions' },
}

export const recordQuery = (call: CommandContext) => ({
  partition: call.integer('partition'),
  from: call.integer('from'),
  max: call.integer('max'),
  isolation: isolationLevel(call),
})

export const recordCommands: readonly CommandForm[] = [
  {
    words: 'records',
    args: ['TOPIC'],
    help: 'Show the records of a topic',
    options: {
      ...recordOptions,
      from: {
        value: 'PLACE',
        help: 'Start at earliest, latest, an offset, a date, or a duration ago such as 1h',
      },
      key: { value: 'TEXT', help: 'Show only records with this key' },
      follow: { help: 'Print new records until Ctrl-C, or until --max in total' },
      'schema-registry': {
        value: 'URL',
        help: 'Look up schemas in this registry (default: the _schemas topic)',
      },
    },
    run: (call) => {
      const [from, key] = [call.value('from'), call.value('key')]
      const isPlain = from === undefined || /^\d+$/.test(from)
      if (!isPlain || key !== undefined || call.has('follow')) return readRecords(call)
      return queryRecords(call)
    },
  },
  {
    words: 'records produce',
    args: ['TOPIC', '[VALUE...]'],
    help: 'Produce one record per value, or per line of stdin',
    options: {
      key: { value: 'TEXT', help: 'Set the key' },
      header: { value: 'NAME=TEXT', help: 'Add a header', multiple: true },
      partition: { value: 'N', help: 'Produce to this partition' },
    },
    run: async (call) => {
      const [topic, ...values] = call.args
      const pairs = call.values('header').map((text) => parseKeyValue('--header', text))
      const headers = Object.fromEntries(pairs)
      if (Object.keys(headers).length < pairs.length) {
        throw new UsageError('--header: duplicate header names are not supported')
      }
      const [key, partition] = [call.value('key'), call.integer('partition')]
      const common = {
        headers,
        ...(key === undefined ? {} : { key }),
        ...(partition === undefined ? {} : { partition }),
      }
      const operations = await call.operations()
      if (values.length === 0 && isStdinTerminal())
        printStderr('Enter one record per line. Press Ctrl-D to finish.')
      let produced = 0
      for await (const batch of values.length > 0 ? [values] : inputLines()) {
        await operations.produce(
          topic!,
          batch.map((value) => ({ value: exactValue(value), ...common })),
        )
        produced += batch.length
      }
      return { json: { produced }, lines: [`produced ${produced} to ${cell(topic)}`] }
    },
  },
]

/** Returns a value in a form that also survives the JSON of the control API. */
function exactValue(value: string | Buffer): string | { readonly base64: string } {
  return typeof value === 'string' || isUtf8(value)
    ? value.toString()
    : { base64: value.toString('base64') }
}

async function queryRecords(call: CommandContext): Promise<CommandOutput> {
  const query = Object.entries(recordQuery(call)).filter(([, value]) => value !== undefined)
  const operations = await call.operations()
  const { records } = await operations.records(call.args[0]!, Object.fromEntries(query))
  return withDecoder(call, async (decoded) => recordsOutput({ records: await decoded(records) }))
}

type Decode = (records: readonly ApiResponse[]) => Promise<readonly ApiResponse[]>

/** Calls `run` with a function that decodes records, and opens the decoder on first use. */
async function withDecoder<T>(
  call: CommandContext,
  run: (decoded: Decode) => Promise<T>,
): Promise<T> {
  let decoder: RecordDecoder | undefined
  try {
    return await run(async (records) => {
      if (!records.some(mayReferenceSchema)) return records
      decoder ??= await (await import('./record-decoder.js')).RecordDecoder.open(call)
      return decoder.decoded(call.args[0]!, records)
    })
  } finally {
    await decoder?.close()
  }
}

/** A cheap check that avoids loading the decoder for most records. */
const mayReferenceSchema = ({ key, value, headers }: ApiResponse): boolean =>
  key?.startsWith('\0') ||
  value?.startsWith('\0') ||
  headers.some(({ name }: ApiResponse) => name.endsWith('_schema_id'))

const readRecords = (call: CommandContext): Promise<CommandOutput> =>
  withDecoder(call, (decoded) => readDecoded(call, decoded))

/** Reads over the Kafka protocol. With `--follow`, prints records as they arrive. */
async function readDecoded(call: CommandContext, decoded: Decode): Promise<CommandOutput> {
  const [from, key, partition] = [call.value('from'), call.value('key'), call.integer('partition')]
  const follows = call.has('follow')
  const isJson = call.has('json')
  const max = call.integer('max') ?? (follows ? Number.POSITIVE_INFINITY : DEFAULT_MAX_RECORDS)
  const position = from === undefined ? FIRST : parsePosition('from', from)
  const kafka = await call.kafka()
  const records: ApiResponse[] = []
  let count = 0
  const print = async (): Promise<void> => {
    for (const each of await decoded(records.splice(0))) {
      call.print(isJson ? JSON.stringify(each) : fixedWidthLine(recordRow(each)))
    }
  }
  if (follows && !isJson) call.print(fixedWidthLine(COLUMNS))
  await readTopic(kafka.brokers, systemClock, {
    topic: call.args[0]!,
    ...(partition === undefined ? {} : { partition }),
    isolation: isolationLevel(call) ?? 'read_committed',
    from: position,
    follows,
    onRecord: (record) => {
      if (key !== undefined && record.key !== key) return true
      records.push(recordModel(record))
      return ++count < max
    },
    ...(follows && { onPause: print }),
  })
  if (!follows) return recordsOutput({ records: await decoded(records) })
  await print()
  return { json: undefined, lines: [] }
}

export function recordsOutput(json: ApiResponse) {
  return { json, lines: table(COLUMNS, json.records.map(recordRow)) }
}

const isolationLevel = (call: CommandContext) =>
  !call.has('uncommitted') ? undefined : 'read_uncommitted'

const recordRow = (record: ApiResponse): readonly unknown[] => [
  record.partition,
  record.offset,
  timeText(record.timestampMs),
  record.decodedKey === undefined ? record.key : JSON.stringify(record.decodedKey),
  record.decodedValue === undefined ? record.value : JSON.stringify(record.decodedValue),
]

const fixedWidthLine = (row: readonly unknown[]): string =>
  row.map((value, i) => cell(value).padEnd(WIDTHS[i]!)).join('  ')
