// Reads the records that `samsa records` and `samsa consume` show, or that `samsa export` selects.

import { isRetriable } from '../../../../client/retry.ts'
import { withFewerCollections } from '../../../../env/process/heap-growth.ts'
import { TopicReader } from '../../../cluster-client/consumer/topic-reader.ts'
import { TopicGoneError } from '../../../cluster-client/metadata.ts'
import type { CommandOutput } from '../../context/command.ts'
import { UsageError } from '../../parsing/usage.ts'
import { refuseRepeated } from '../common/common-options.ts'
import { printLast } from './last-records.ts'
import { countingLateRecords, warnAboutOmittedRecords } from './late-records.ts'
import { restrictToLatest } from './latest-per-key.ts'
import { LimitedOutput } from './limited-output.ts'
import { type OnRangeError, printMerged } from './merged-read.ts'
import type { ReadCall, ReadOption } from './options.ts'
import { FILTER_OPTIONS } from './options.ts'
import { type RecordPrinter, recordPrinter, streamPrinter } from './record-printer.ts'
import { parseRange, type RecordRange, selectedTimes } from './record-range.ts'
import { RecordSelector, type SelectorMode } from './record-selector.ts'
import { requireFields } from './required-fields.ts'
import { DetailFinder } from './result-details.ts'
import {
  openTransactionsIn,
  type ReadReports,
  readOptions,
  resolveRanges,
  type TopicRanges,
} from './topic-ranges.ts'
import { type OpenTopics, TopicSet } from './topic-set.ts'

/** `--last` holds the places of its records in memory. */
const MAX_LAST = 1_000_000

/** A read of this number of offsets is long enough to gain from fewer garbage collections. */
const MIN_BULK_OFFSETS = 100_000

/** An option, and the options that it excludes. */
const CONFLICTS: readonly (readonly [ReadOption, ...ReadOption[]])[] = [
  ['all', 'num', 'last', 'follow'],
  ['exit', 'follow'],
  ['group', 'partition', 'last'],
  ['latest-per-key', 'follow', 'tombstones'],
  ['format', 'json'],
  ['raw', 'value-schema', 'key-schema', 'schema-registry'],
]
/** The default limit of a table on a terminal. */
const MAX_SHOWN = 1000

interface ReadMode extends Omit<SelectorMode, 'isSeveral'>, ReadReports {
  /** The maximum number of records in the output. */
  readonly max: number
  /** Whether the output states that the limit has omitted records. */
  readonly reportsLimit?: boolean
  /** The ranges to read, if the caller has resolved them. */
  readonly topic?: TopicRanges
}

interface Reading extends ReadMode {
  readonly call: ReadCall
  readonly set: TopicSet
  readonly range: RecordRange
  readonly selector: RecordSelector
  readonly printer: RecordPrinter
}

const warningsOf = (call: ReadCall) => (warning: string) => call.notify(`warning: ${warning}`)

/** @throws UsageError, KafkaError, ControlApiError, OutputError */
export async function showRecords(call: ReadCall): Promise<CommandOutput> {
  const lifting = ['num', 'all', 'last', 'follow', 'json', 'format'] as const
  const isCapped = call.isTerminal && !lifting.some(call.isGiven)
  const printer = recordPrinter(call)
  const finish: RecordPrinter['finish'] = (isTruncated) => {
    if (isCapped && isTruncated) {
      call.notify(
        `the table stops at ${MAX_SHOWN} records; use --all for all records, --num N for another limit, or --last N for the newest`,
      )
    }
    return printer.finish(isTruncated)
  }
  return readSelected(
    call,
    { ...printer, finish },
    {
      follows: call.has('follow'),
      max: isCapped ? MAX_SHOWN : printedLimit(call),
      reportsLimit: !call.has('follow'),
      isRaw: call.has('raw'),
      warn: warningsOf(call),
      onCorrupt: 'read',
    },
  )
}

/** As in rpk and kcat, a count of 0 is no limit. */
const printedLimit = (call: ReadCall): number => call.integer('num') || Number.POSITIVE_INFINITY

/** @throws as {@link showRecords} */
export function consumeRecords(call: ReadCall): Promise<CommandOutput> {
  const hasEnd = call.has('exit') || call.isGiven('last') || parseRange(call).until !== undefined
  return readSelected(call, streamPrinter(call), {
    follows: call.has('follow') || !hasEnd,
    max: printedLimit(call),
    isRaw: call.has('raw'),
    warn: warningsOf(call),
  })
}

/** Passes the records that the options select to a sink. @throws as {@link showRecords} */
export async function selectRecords(
  call: ReadCall,
  topic: TopicRanges,
  sink: Pick<RecordPrinter, 'add' | 'addSpan'>,
): Promise<void> {
  const { warn, onLoss = warn } = topic.reader.options
  const isRaw = !FILTER_OPTIONS.some(call.isGiven)
  const max = call.integer('num') ?? Number.POSITIVE_INFINITY
  const printer: RecordPrinter = { ...sink, finish: async () => ({ json: undefined, lines: [] }) }
  await readSelected(call, printer, {
    follows: false,
    isWritten: true,
    max,
    isRaw,
    warn,
    onLoss,
    topic,
  })
}

async function readSelected(
  call: ReadCall,
  output: RecordPrinter,
  mode: ReadMode,
): Promise<CommandOutput> {
  checkOptions(call)
  const range = parseRange(call)
  // A relative time has moved since the caller has parsed it.
  const times = mode.topic?.reader.options.times ?? selectedTimes(range)
  const printer = mode.follows ? output : countingLateRecords(call, times, output)
  const set = new TopicSet(call, mode.topic ? [mode.topic.reader.options.topic] : call.args)
  const selector = await RecordSelector.open(call, { ...mode, isSeveral: set.isSeveral })
  const reading: Reading = { ...mode, call, set, range, selector, printer }
  try {
    if (mode.topic !== undefined) await requireFields(selector, mode.topic)
    const isTruncated = await scan(reading)
    await selector.finish()
    return await printer.finish(isTruncated)
  } finally {
    await selector.close()
  }
}

function checkOptions(call: ReadCall): void {
  for (const [name, ...others] of CONFLICTS) {
    const other = call.isGiven(name) && others.find(call.isGiven)
    if (other) throw new UsageError(`--${name} cannot be used with --${other}`)
  }
  refuseRepeated(call, ['partition', 'key'])
}

/** @param awaitsLeadersLater whether to omit the partitions without a leader, as a group that follows does */
async function openTopics(reading: Reading, awaitsLeadersLater = false): Promise<OpenTopics> {
  const { call, set, range, topic, follows, warn } = reading
  const restrict = (all: TopicRanges) =>
    call.has('latest-per-key') ? restrictToLatest(all, range) : all
  if (topic !== undefined) {
    const { brokers, options } = topic.reader
    return { brokers, options, set, opened: [await restrict(topic)] }
  }
  const options = readOptions(call, range, reading)
  const { brokers } = await call.kafka()
  const open = async (name: string, omitsLeaderless: boolean): Promise<TopicRanges> => {
    for (;;) {
      const reader = await TopicReader.open(brokers, { ...options, topic: name, omitsLeaderless })
      try {
        return await restrict({ reader, ranges: await resolveRanges(reader, range) })
      } catch (error) {
        if (!awaitsLeadersLater || !isRetriable(error)) throw error
        warn(`${(error as Error).message}; retrying`)
      }
    }
  }
  const opened = await set.open({ partition: range.partition, follows, awaitsLeadersLater, open })
  const ranges = opened.flatMap((each) => each.ranges)
  if (!follows) for (const stop of openTransactionsIn(ranges)) warn(`the read of ${stop}`)
  return { brokers, options, set, opened }
}

/** Adds the details of each result, where the output of several topics has a place for them. */
function detailedPrinter({ call, set, selector, printer }: Reading): RecordPrinter {
  if (!printer.showsDetails) return printer
  const details = new DetailFinder(call, set, selector)
  return {
    ...printer,
    addSpan: undefined,
    add: async (records) => printer.add(await details.addTo(records)),
  }
}

/** Prints the selected records, up to a total. @returns whether records were left out */
async function scan(reading: Reading): Promise<boolean> {
  const { call, set, selector, follows, max } = reading
  const last = call.integer('last', MAX_LAST)
  const output = new LimitedOutput(selector, detailedPrinter(reading), max)
  if (call.isGiven('group')) await printAsGroup(reading, output)
  else if (follows) await printAndFollow(reading, output, last)
  else {
    const onError: OnRangeError = async (_, { topic }, error) => set.fail(topic, error)
    const topics = await openTopics(reading)
    await printExisting(reading, topics, output, last, onError)
    warnAboutOmittedRecords(topics)
  }
  return output.isTruncated
}

async function printExisting(
  { selector, printer, reportsLimit }: Reading,
  topics: OpenTopics,
  output: LimitedOutput,
  last: number | undefined,
  onError: OnRangeError,
): Promise<void> {
  await output.print([])
  if (last !== undefined) return printLast(topics, selector, last, output)
  for (const { reader, ranges } of topics.opened) reader.expect(ranges)
  if (topics.set.isSeveral || printer.mergesPartitions)
    return printMerged(topics.opened, selector, output, onError)
  const { reader, ranges } = topics.opened[0]!
  const printRanges = async (): Promise<void> => {
    for (const range of ranges) {
      if (reportsLimit ? output.isTruncated : output.isFull) return
      try {
        await output.printRange(reader, range)
      } catch (error) {
        await onError(reader, range, error)
        if (error instanceof TopicGoneError) return
      }
    }
  }
  const offsets = ranges.reduce((sum, { from, to }) => sum + to - from, 0)
  const isBulk = printer.addSpan && Math.min(offsets, output.capacity) >= MIN_BULK_OFFSETS
  return isBulk ? withFewerCollections(printRanges) : printRanges()
}

async function printAndFollow(
  reading: Reading,
  output: LimitedOutput,
  last: number | undefined,
): Promise<void> {
  const { followTopics } = await import('./follow-topic.ts')
  const topics = await openTopics(reading)
  await followTopics(topics, output, (onError) =>
    printExisting(reading, topics, output, last, onError),
  )
}

async function printAsGroup(reading: Reading, output: LimitedOutput): Promise<void> {
  const { GroupConsumer, resetTimestamp } = await import('./group-consumer.ts')
  const { call, range, follows } = reading
  const resetTo = resetTimestamp(range)
  const topics = await openTopics(reading, follows)
  if (topics.opened.length === 0 && (!follows || topics.set.isExhausted)) return
  await new GroupConsumer(call, topics, resetTo, follows).run(output)
}
