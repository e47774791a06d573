// Reads the records that `samsa records` and `samsa consume` show, or that `samsa export` selects.

import { offsetIn, offsetsOf } from '../../../admin/position.js'
import type { RecordQuery } from '../../../admin/views.js'
import type { ClusterClient } from '../../../client/cluster-client.js'
import { partitionsOf } from '../../../client/metadata.js'
import { systemClock } from '../../../env/time/clock.js'
import { MAX_RECORDS } from '../../../harness/control/models.js'
import { partitionOffsets } from '../../../observe/inspect/offsets.js'
import { readTopic } from '../../../observe/inspect/read-topic.js'
import { readRecords, recordView, type Visit } from '../../../observe/inspect/records.js'
import { DEFAULT_MAX_RECORDS, type RecordModel, recordModel } from '../../../operations/models.js'
import { ErrorCode, KafkaError } from '../../../protocol/errors.js'
import { obstacleFinder } from '../../../record-io/display/filter-obstacle.js'
import {
  allOf,
  type Condition,
  parseCondition,
  type RecordFilter,
  recordFilter,
  TypeMismatches,
  unquoted,
} from '../../../record-io/display/record-filter.js'
import {
  mergeUntested,
  NO_UNTESTED,
  summarizeUntested,
  untestedWarnings,
} from '../../../record-io/display/untested-records.js'
import { groupBy } from '../../../util/group-by.js'
import type { CommandContext, CommandOutput } from '../../context/command.js'
import { ControlApiError } from '../../context/control-client.js'
import { isUnsignedInteger, UsageError, withUsageErrors } from '../../parsing/usage.js'
import { type DecodedRecord, RecordDecoder } from './record-decoder.js'
import { type RecordPrinter, recordPrinter, streamPrinter } from './record-printer.js'
import { parseRange, type RecordRange, startOffsets } from './record-range.js'

/** Maximum number of records that are decoded together. */
const CHUNK_RECORDS = 2000
/** Maximum number of offsets per step when reading backwards. */
const MAX_STEP = 50_000
/** `--last` holds its records in memory. */
const MAX_LAST = 1_000_000

/** Options that exclude each other. */
const CONFLICTS: Readonly<Record<string, readonly string[]>> = {
  all: ['max', 'num', 'last', 'follow'],
  num: ['max'],
  exit: ['follow'],
  group: ['partition', 'last'],
  format: ['json'],
  raw: ['value-schema', 'key-schema', 'schema-registry'],
}
export const FILTER_OPTIONS = ['key', 'search', 'filter', 'key-filter']
/** With these options, `--max` is the total instead of a limit per partition. */
const SCAN_OPTIONS = [...FILTER_OPTIONS, 'follow', 'last', 'all', 'format', 'num', 'until']

interface ReadMode {
  /** Whether to wait for new records. */
  readonly follows: boolean
  /** Whether all matches are wanted, unless a limit is specified. */
  readonly isUnlimited: boolean
  /** Whether to leave keys and values undecoded. */
  readonly isRaw: boolean
  /** Receives the warning about records that the filter could not test (default: print it). */
  readonly warn?: ((warning: string) => void) | undefined
}

interface Reading extends ReadMode {
  readonly topic: string
  readonly query: Pick<RecordQuery, 'partition' | 'isolation'>
  readonly range: RecordRange
  /** Decodes and filters records. */
  readonly select: (models: readonly RecordModel[]) => AsyncIterable<readonly DecodedRecord[]>
  /** Rules out most records that `select` would, at less cost. */
  readonly mayMatch: RecordFilter
  readonly printer: RecordPrinter
}

/** @throws UsageError, KafkaError, ControlApiError */
export const showRecords = (call: CommandContext): Promise<CommandOutput> =>
  selectRecords(call, recordPrinter(call), false)

/** @throws as {@link showRecords} */
export function consumeRecords(call: CommandContext): Promise<CommandOutput> {
  const hasEnd = call.has('exit') || call.has('last') || parseRange(call).until !== undefined
  const follows = call.has('follow') || !hasEnd
  return readSelected(call, streamPrinter(call), {
    follows,
    isUnlimited: true,
    isRaw: call.has('raw'),
  })
}

/** Passes the records that the options select to a printer. @throws as {@link showRecords} */
export async function selectRecords(
  call: CommandContext,
  printer: RecordPrinter,
  isExport: boolean,
  warn?: ReadMode['warn'],
): Promise<CommandOutput> {
  const hasFilter = FILTER_OPTIONS.some((name) => call.has(name))
  const isRaw = isExport ? !hasFilter : call.has('raw')
  return readSelected(call, printer, {
    follows: call.has('follow'),
    isUnlimited: isExport,
    isRaw,
    warn,
  })
}

async function readSelected(
  call: CommandContext,
  printer: RecordPrinter,
  mode: ReadMode,
): Promise<CommandOutput> {
  checkOptions(call)
  const range = parseRange(call)
  const { partition } = range
  const mismatches = new TypeMismatches()
  const filter = filterOf(call, mismatches)
  const findObstacle = obstacleFinder(mode.isRaw ? [] : conditionsOf(call))
  let untested = NO_UNTESTED
  const matches = ({ model: { partition, offset }, data, decoded }: DecodedRecord): boolean => {
    const isMatch = filter(data, decoded)
    const problem = findObstacle(data, decoded, isMatch)
    if (problem !== undefined) {
      untested = mergeUntested(
        untested,
        summarizeUntested([{ partition, offset, problem, isMatch }]),
      )
    }
    return isMatch
  }
  const { warn = (warning: string) => call.notify(`warning: ${warning}`) } = mode
  const reported = new Set<string>()
  const reportMismatches = (): void => {
    const messages = [
      ...mismatches.messages.map((message) => `${message}; such values match only !=`),
      ...mismatches.absentFields.map((path) => `no record tested has the field ${path}`),
    ]
    for (const message of messages) {
      if (!reported.has(message)) call.notify(message)
      reported.add(message)
    }
    for (const warning of untestedWarnings(untested, 'command')) warn(warning)
    untested = NO_UNTESTED
  }
  const decoder = await RecordDecoder.open(call, mode.isRaw)
  const reading: Reading = {
    topic: call.args[0]!,
    query: {
      ...(partition === undefined ? {} : { partition }),
      ...(call.has('uncommitted') ? { isolation: 'read_uncommitted' } : {}),
    },
    range,
    async *select(models) {
      for (let start = 0; start < models.length; start += CHUNK_RECORDS) {
        const records = await decoder.decode(models.slice(start, start + CHUNK_RECORDS))
        yield records.filter(matches)
      }
      if (mode.follows) reportMismatches()
    },
    mayMatch: (record) => !decoder.ignores(record) || filter(record),
    ...mode,
    printer,
  }
  const isScan =
    mode.isUnlimited ||
    SCAN_OPTIONS.some((name) => call.has(name)) ||
    range.until !== undefined ||
    !isUnsignedInteger(call.value('from') ?? '0')
  try {
    const isTruncated = await (isScan ? scan : queryPartitions)(call, reading)
    withUsageErrors('invalid filter', () => mismatches.check())
    reportMismatches()
    return await printer.finish(isTruncated)
  } finally {
    await decoder.close()
  }
}

function checkOptions(call: CommandContext): void {
  for (const [name, others] of Object.entries(CONFLICTS)) {
    const other = call.has(name) && others.find((each) => call.has(each))
    if (other) throw new UsageError(`--${name} cannot be used with --${other}`)
  }
  if (call.has('last') && call.has('max') && !call.has('follow')) {
    throw new UsageError('--last cannot be used with --max, except with --follow')
  }
  for (const name of ['partition', 'key']) {
    if (new Set(call.values(name)).size > 1) call.notify(`warning: only the last --${name} applies`)
  }
}

function conditionsOf(call: CommandContext): Condition[] {
  const keys = call.values('key').slice(-1)
  return [
    ...keys.map((text): Condition => ({ place: 'key', operator: 'is', text })),
    ...searchesOf(call),
    ...call.values('filter').map((text) => parseCondition('json', text)),
    ...call.values('key-filter').map((text) => parseCondition('key json', text)),
  ]
}

const searchesOf = (call: CommandContext): Condition[] =>
  call.values('search').map((text) => ({ place: 'any', operator: 'contains', text }))

function filterOf(call: CommandContext, mismatches: TypeMismatches): RecordFilter {
  const fields = (option: string, place: 'json' | 'key json') =>
    call
      .values(option)
      .map((text) =>
        withUsageErrors(`--${option} ${text}`, () =>
          recordFilter([parseCondition(place, text)], mismatches),
        ),
      )
  const filters = [
    ...searchesOf(call).map((each) => recordFilter([each])),
    ...fields('filter', 'json'),
    ...fields('key-filter', 'key json'),
  ]
  const key = call.value('key')
  const hasKey: RecordFilter = (data, decoded) =>
    key === data.key?.toString() || (decoded?.key !== undefined && key === unquoted(decoded.key))
  return allOf(key === undefined ? filters : [hasKey, ...filters])
}

/** Prints the first records of each partition. @returns whether records were left out */
async function queryPartitions(call: CommandContext, reading: Reading): Promise<boolean> {
  const { topic, select, printer } = reading
  const max = call.integer('max') ?? DEFAULT_MAX_RECORDS
  const query = { ...reading.query, from: call.integer('from') ?? 0 }
  const operations = await (max > MAX_RECORDS ? call.kafka() : call.operations())
  const { records } = await operations.records(topic, { ...query, max }).catch(async (error) => {
    if (!exceedsResultLimit(error)) throw error
    const { brokers } = await call.kafka()
    return { records: await firstRecords(brokers, reading, max) }
  })
  for await (const chunk of select(records)) await printer.add(chunk)
  for (const [partition, shown] of groupBy(records, (record) => record.partition)) {
    if (shown.length < max) continue
    const from = shown.at(-1)!.offset + 1
    const next = await operations.records(topic, { ...query, partition, from, max: 1 })
    if (next.records.length === 0) continue
    call.notify(`the output stops at ${max} records per partition; ${HOW_TO_CONTINUE}`)
    return true
  }
  return false
}

const exceedsResultLimit = (error: unknown): boolean =>
  error instanceof ControlApiError && error.code === 'MESSAGE_TOO_LARGE'

/** Fetches up to `max` records of each partition, without the size limit that protects a broker's heap. */
async function firstRecords(
  brokers: ClusterClient,
  { topic, query, range }: Reading,
  max: number,
): Promise<RecordModel[]> {
  const partitions =
    query.partition === undefined ? await partitionsOf(brokers, topic) : [query.partition]
  const records: RecordModel[] = []
  for (const partition of partitions) {
    const maxLength = records.length + max
    await readTopic(brokers, systemClock, {
      topic,
      ...query,
      partition,
      from: range.from,
      follows: false,
      onRecord: (record) => {
        records.push(recordModel(record))
        return records.length < maxLength
      },
    })
  }
  return records
}

const HOW_TO_CONTINUE =
  'use --all for all records, --max N for another limit, or --last N for the newest'

/** Stops a read from one of its callbacks, because the output has reached its limit. */
class LimitReached extends Error {}

/** Selects and prints records up to a total. Its methods throw {@link LimitReached}. */
class LimitedOutput {
  readonly #pending: RecordModel[] = []
  #remaining: number

  constructor(
    private readonly reading: Reading,
    max: number,
  ) {
    this.#remaining = max
  }

  /** Queues a record for the next {@link flush}. */
  add(record: RecordModel): void {
    if (this.isFull) throw new LimitReached()
    this.#pending.push(record)
  }

  get isFull(): boolean {
    return this.#remaining === 0
  }

  async flush(): Promise<void> {
    for await (const chunk of this.reading.select(this.#pending.splice(0))) await this.print(chunk)
  }

  async print(selected: readonly DecodedRecord[]): Promise<void> {
    const shown = selected.slice(0, this.#remaining)
    await this.reading.printer.add(shown)
    this.#remaining -= shown.length
    if (shown.length < selected.length || (this.reading.follows && this.isFull))
      throw new LimitReached()
  }
}

/** Prints the selected records, up to a total. @returns whether records were left out */
async function scan(call: CommandContext, reading: Reading): Promise<boolean> {
  const isUnlimited =
    reading.isUnlimited || ['follow', 'last', 'all', 'format'].some((name) => call.has(name))
  // As in rpk and kcat, a count of 0 is no limit.
  const limit = call.has('num')
    ? call.integer('num') || Number.POSITIVE_INFINITY
    : call.integer('max')
  const max = limit ?? (isUnlimited ? Number.POSITIVE_INFINITY : DEFAULT_MAX_RECORDS)
  if (call.has('group')) {
    const { consumeAsGroup } = await import('./group-consumer.js')
    await consumeAsGroup(call, reading, max)
    return false
  }
  try {
    await readInto(new LimitedOutput(reading, max), call, reading)
    return false
  } catch (error) {
    if (!(error instanceof LimitReached)) throw error
    if (reading.follows || reading.isUnlimited) return false
    if (call.has('num')) return true
    call.notify(
      `the output stops at ${max} records, before the end of the topic; ${HOW_TO_CONTINUE}`,
    )
    return true
  }
}

/** @throws LimitReached, KafkaError */
async function readInto(
  output: LimitedOutput,
  call: CommandContext,
  reading: Reading,
): Promise<void> {
  const { topic, query, range, follows } = reading
  const last = call.integer('last', MAX_LAST)
  const { brokers } = await call.kafka()
  await brokers.topicWithLeaders(topic, query.partition)
  const tail = last === undefined ? undefined : await lastRecords(brokers, reading, last)
  await output.print(tail?.records ?? [])
  if (tail !== undefined && !follows) return
  await readTopic(brokers, systemClock, {
    topic,
    ...query,
    from: range.from,
    until: range.until,
    follows,
    resumeAt:
      tail?.ends ?? (range.shift === 0 ? new Map() : await startOffsets(brokers, topic, range)),
    // Looking for one more match could scan the whole topic, so any unread record counts.
    accepts: (record) => output.isFull || reading.mayMatch(record),
    onRecord: (record) => {
      output.add(recordModel(record))
      return true
    },
    onPause: () => output.flush(),
  })
  await output.flush()
}

/** Returns the newest selected records in timestamp order, and the offset at which each partition ended. */
async function lastRecords(brokers: ClusterClient, reading: Reading, count: number) {
  const {
    topic,
    query,
    range: { until },
  } = reading
  const { partitions } = await brokers.topicWithLeaders(topic, query.partition)
  const indexes = partitions
    .map(({ partitionIndex }) => partitionIndex)
    .filter((index) => index === (query.partition ?? index))
    .sort((a, b) => a - b)
  const starts = await startOffsets(brokers, topic, reading.range)
  const limits = until && (await offsetsOf(brokers, [topic], until))
  const bounds = await partitionOffsets(brokers, new Map([[topic, indexes]]))
  const ends = new Map<number, number>()
  let records: readonly DecodedRecord[] = []
  for (const partition of indexes) {
    const found = bounds.get(topic, partition)
    if (found === undefined) {
      throw new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, `${topic}-${partition} has no leader`)
    }
    const end =
      query.isolation === 'read_uncommitted' ? found.highWatermark : found.lastStableOffset
    ends.set(partition, end)
    const limit = limits === undefined ? end : offsetIn(limits, topic, partition)
    const range = { partition, start: starts.get(partition) ?? 0, end: Math.min(end, limit) }
    records = mergeNewest(records, await readBackward(brokers, reading, range, count), count)
  }
  return { records, ends }
}

/** Reads growing ranges from the end, because filters, compaction and transactions leave gaps. */
async function readBackward(
  brokers: ClusterClient,
  { topic, query, select, mayMatch }: Reading,
  { partition, start, end }: Readonly<Record<'partition' | 'start' | 'end', number>>,
  count: number,
): Promise<readonly DecodedRecord[]> {
  let newest: readonly DecodedRecord[] = []
  let [endOffset, step] = [end, Math.min(count, MAX_STEP)]
  while (newest.length < count && endOffset > start) {
    const logStartOffset = Math.max(start, endOffset - step)
    const pending: RecordModel[] = []
    let found: readonly DecodedRecord[] = []
    const visit: Visit = (batch, at, record) => {
      if (mayMatch(record)) {
        pending.push(recordModel(recordView(topic, partition, batch, at, record)))
      }
      return true
    }
    const flush = async (): Promise<void> => {
      for await (const chunk of select(pending.splice(0))) {
        found = found.concat(chunk).slice(newest.length - count)
      }
    }
    const range = { ...query, topic, partition, logStartOffset, endOffset }
    await readRecords(brokers.leader(topic, partition), range, visit, flush)
    await flush()
    newest = found.concat(newest)
    endOffset = logStartOffset
    step = Math.min(4 * step, MAX_STEP)
  }
  return newest
}

/** Merges the ends of two lists by timestamp, and keeps the order within each. */
function mergeNewest(
  a: readonly DecodedRecord[],
  b: readonly DecodedRecord[],
  count: number,
): readonly DecodedRecord[] {
  const merged: DecodedRecord[] = []
  let [i, j] = [a.length - 1, b.length - 1]
  while (merged.length < count && (i >= 0 || j >= 0)) {
    const takesA = j < 0 || (i >= 0 && a[i]!.model.timestampMs > b[j]!.model.timestampMs)
    merged.push(takesA ? a[i--]! : b[j--]!)
  }
  return merged.reverse()
}
