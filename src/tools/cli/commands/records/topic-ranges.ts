// Resolves the options of a read to a range of offsets in each partition.

import { pause } from '../../../../env/time/clock.ts'
import { partitionName } from '../../../../protocol/topic-partition.ts'
import { withAdvice } from '../../../../util/error-message.ts'
import { listed } from '../../../../util/format.ts'
import { waitForMarkers } from '../../../admin/inspect/transactions.ts'
import { END, type Position, resolvePosition, searchWarning } from '../../../admin/position.ts'
import { hasCommittedRecord } from '../../../cluster-client/consumer/committed-records.ts'
import {
  damageError,
  damageText,
  type OffsetRange,
  type OnDamage,
  offsetsText,
} from '../../../cluster-client/consumer/fetched-records.ts'
import { findRecord, skipOlder } from '../../../cluster-client/consumer/record-search.ts'
import { testedRange } from '../../../cluster-client/consumer/time-range.ts'
import type {
  LogRange,
  TopicReader,
  TopicReaderOptions,
} from '../../../cluster-client/consumer/topic-reader.ts'
import { EARLIEST, LATEST, type Offsets, offsetIn } from '../../../cluster-client/list-offsets.ts'
import { UsageError } from '../../parsing/usage.ts'
import { refuseTimestamp } from '../../parsing/values.ts'
import type { ReadCall } from './options.ts'
import { type RecordRange, selectedTimes } from './record-range.ts'

const TRANSACTION_POLL_MS = 250
const DAMAGE_ACTIONS = ['fail', 'skip', 'read'] as const
type DamageAction = (typeof DAMAGE_ACTIONS)[number]

export interface ReadReports {
  /** Receives the warnings about records that are omitted or damaged. */
  readonly warn: (warning: string) => void
  /** Replaces `warn` for selected records that are missing. */
  readonly onLoss?: ((message: string) => void) | undefined
  /** The default of `--on-corrupt` (default: fail). */
  readonly onCorrupt?: DamageAction
}

export interface PartitionRange extends LogRange {
  /** Whether an open transaction ends the range early. */
  readonly hasOpenTransaction: boolean
}

export interface TopicRanges {
  readonly reader: TopicReader
  readonly ranges: readonly PartitionRange[]
}

/** The options that apply to every topic of a read. */
export type ReadOptions = Omit<TopicReaderOptions, 'topic' | 'omitsLeaderless'>

/** @throws UsageError */
export const readOptions = (
  call: ReadCall,
  range: RecordRange,
  reports: ReadReports,
): ReadOptions => ({
  partition: range.partition,
  isolation: call.has('uncommitted') ? 'read_uncommitted' : 'read_committed',
  times: selectedTimes(range),
  onDamage: damagePolicy(call, reports),
  warn: reports.warn,
  onLoss: reports.onLoss,
})

function damagePolicy(call: ReadCall, { warn, onCorrupt = 'fail' }: ReadReports): OnDamage {
  const text = call.value('on-corrupt') ?? onCorrupt
  const action = DAMAGE_ACTIONS.find((each) => each === text)
  if (action === undefined) {
    throw new UsageError(`--on-corrupt ${text}: expected one of ${DAMAGE_ACTIONS.join(', ')}`)
  }
  return (damage) => {
    const isReadable = damage.kind === 'corrupt'
    if (action === 'fail') {
      const reading = isReadable ? ['To read them as they are, add --on-corrupt read'] : []
      throw withAdvice(
        damageError(damage, ''),
        'To omit these records, add --on-corrupt skip',
        ...reading,
      )
    }
    if (action === 'read' && isReadable) {
      warn(`${damageText(damage)}, so its records may be damaged`)
      return 'read'
    }
    const reason = isReadable ? 'do not match their CRC' : 'have records from before Kafka 0.11'
    warn(`skipped ${offsetsText(damage)}, which ${reason}`)
    return 'skip'
  }
}

interface TransactionPolicy {
  /** The maximum time in ms to wait for the open transactions within the ranges. */
  readonly waitMs?: number
  /** Whether an open transaction counts only if a committed record follows it. */
  readonly needsOnlyCommitted?: boolean
}

/**
 * Returns the range of each selected partition. It is empty if it starts after its end.
 *
 * @throws KafkaError, UsageError
 */
export async function resolveRanges(
  reader: TopicReader,
  range: RecordRange,
  { waitMs = 0, needsOnlyCommitted = false }: TransactionPolicy = {},
): Promise<PartitionRange[]> {
  const { clock } = reader.brokers
  const deadlineMs = clock.monotonicMs() + waitMs
  // Later transactions are after these ends, so a busy topic does not prolong the wait.
  const ends = await reader.offsetsAt(LATEST)
  for (const [name, position] of Object.entries({ from: range.from, until: range.until })) {
    refuseTimestamp(name, position, [...ends.values()].map(Number))
  }
  let stableEnds = await readableEnds(reader, ends)
  // The starts are fixed too, so that records which are deleted during the wait are reported.
  const lookups = await lookUpBounds(reader, range, ends)
  for (;;) {
    let ranges = await rangesWithin(reader, range, lookups, stableEnds)
    if (needsOnlyCommitted) ranges = await withoutTrailingTransactions(reader, ranges, ends)
    if (!ranges.some((each) => each.hasOpenTransaction) || clock.monotonicMs() >= deadlineMs) {
      warnAboutOpenEnds(reader, endOf(range), ranges, [ends, stableEnds])
      return ranges
    }
    await pause(clock, TRANSACTION_POLL_MS)
    stableEnds = await readableEnds(reader, ends)
  }
}

/** Clears `hasOpenTransaction` of the ranges that have every committed record before `ends`. */
function withoutTrailingTransactions(
  { brokers, topicId }: TopicReader,
  ranges: readonly PartitionRange[],
  ends: Offsets,
): Promise<PartitionRange[]> {
  const check = async (range: PartitionRange): Promise<PartitionRange> => {
    if (!range.hasOpenTransaction) return range
    const { topic, partition, to: from } = range
    const rest = { topic, partition, from, to: offsetIn(ends, topic, partition) }
    return { ...range, hasOpenTransaction: await hasCommittedRecord(brokers, rest, topicId) }
  }
  return Promise.all(ranges.map(check))
}

/** The offsets of each partition, and the part of them in which its start is searched. */
interface Lookups {
  readonly allBounds: readonly OffsetRange[]
  readonly searched: readonly OffsetRange[]
}

async function lookUpBounds(
  reader: TopicReader,
  range: RecordRange,
  ends: Offsets,
): Promise<Lookups> {
  const { topic } = reader.options
  const needsStarts = range.from !== END || range.shift !== 0 || range.until !== undefined
  const starts = needsStarts ? await reader.offsetsAt(EARLIEST) : ends
  const { brokers, topicId } = reader
  const { from } = range
  const allBounds = reader.partitions.map((partition) => {
    const at = (offsets: Offsets): number => offsetIn(offsets, topic, partition)
    return { topic, partition, from: Math.min(at(starts), at(ends)), to: at(ends) }
  })
  // All lookups precede the first search, so that records which are deleted during a search are reported.
  const searched =
    'timeMs' in from
      ? await Promise.all(
          allBounds.map((each) => skipOlder(brokers, each, from.timeMs, { topicId })),
        )
      : allBounds
  return { allBounds, searched }
}

async function rangesWithin(
  reader: TopicReader,
  range: RecordRange,
  { allBounds, searched }: Lookups,
  stableEnds: Offsets,
): Promise<PartitionRange[]> {
  const ranges = await Promise.all(
    allBounds.map(async (bounds, i) => {
      const start = await resolveStart(reader, range, searched[i]!)
      const stableEnd = offsetIn(stableEnds, bounds.topic, bounds.partition)
      return resolveEnd(reader, range, bounds, start, stableEnd)
    }),
  )
  await reader.requireSameTopic()
  return ranges
}

/** Returns the position at which a read ends. A record before an end time can follow any other. */
const endOf = ({ until = END, isByPosition }: RecordRange): Position =>
  'timeMs' in until && !isByPosition ? END : until

/** Warns if the position of an end time can still move, so that the next range would not start where this one ends. */
function warnAboutOpenEnds(
  { options: { warn } }: TopicReader,
  end: Position,
  ranges: readonly PartitionRange[],
  ends: readonly Offsets[],
): void {
  if (!('timeMs' in end)) return
  const open = ranges.filter(({ topic, partition, to, hasOpenTransaction }) => {
    return !hasOpenTransaction && ends.some((each) => to >= offsetIn(each, topic, partition))
  })
  if (open.length === 0) return
  const time = new Date(end.timeMs).toISOString()
  warn(
    `no committed record of ${listed(open.map(partitionName))} is at or after ${time} yet, so the range stops at the current end. An older record that arrives first is in neither this range nor the next, and a trim at that time deletes it`,
  )
}

async function resolveStart(
  { brokers, topicId, options: { isolation } }: TopicReader,
  { from, shift }: RecordRange,
  bounds: OffsetRange,
): Promise<number> {
  if ('timeMs' in from) {
    // The read meets any obstacle of the search too, and reports it.
    const times = { fromMs: from.timeMs }
    return (await findRecord(brokers, bounds, times, { isolation, topicId })).offset
  }
  const { offset: unshifted } = await resolvePosition(brokers, bounds, from)
  const { offset } = await resolvePosition(brokers, bounds, { offset: unshifted + shift })
  // The read reports a specified offset that has been deleted. 0 usually just means the beginning.
  return 'offset' in from && from.offset > 0 ? Math.min(offset, from.offset) : offset
}

async function resolveEnd(
  reader: TopicReader,
  range: RecordRange,
  bounds: OffsetRange,
  start: number,
  stableEnd: number,
): Promise<PartitionRange> {
  const { brokers, topicId, options } = reader
  const { times, isolation } = options
  const found = await resolvePosition(brokers, bounds, endOf(range), { isolation, topicId })
  const warning = searchWarning(bounds, endOf(range), found)
  if (warning) reader.reportLoss(`the end at ${warning}`)
  const limit = found.offset
  const to = Math.min(limit, stableEnd)
  const unstable = { ...bounds, from: Math.max(start, to), to: limit }
  const tested = testedRange(times)
  const { offset: firstOmitted } = tested
    ? await findRecord(brokers, unstable, tested, { topicId })
    : { offset: unstable.from }
  return { ...bounds, from: start, to, hasOpenTransaction: firstOmitted < limit }
}

/** Returns the last stable offsets for `read_committed`, including transactions that have just ended. */
async function readableEnds(reader: TopicReader, highWatermarks: Offsets): Promise<Offsets> {
  const { brokers } = reader
  const { topic, isolation } = reader.options
  if (isolation === 'read_uncommitted') return highWatermarks
  const stable = await reader.offsetsAt(LATEST, isolation)
  if ([...stable].every(([name, offset]) => offset >= highWatermarks.get(name)!)) return stable
  await waitForMarkers(() => brokers, [topic], brokers.clock)
  return reader.offsetsAt(LATEST, isolation)
}

/** Describes each range that an open transaction ends, as in `orders-0 stops at offset 5, where…`. */
export const openTransactionsIn = (ranges: readonly PartitionRange[]): string[] =>
  ranges
    .filter(({ hasOpenTransaction }) => hasOpenTransaction)
    .map(({ topic, partition, to }) => {
      return `${topic}-${partition} stops at offset ${to}, where a transaction is open`
    })
