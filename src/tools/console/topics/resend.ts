import { ReadAhead } from '../../cluster-client/consumer/read-ahead.ts'
import { isInRange } from '../../cluster-client/consumer/time-range.ts'
import { partitionsOf } from '../../cluster-client/metadata.ts'
import { partitionForKey } from '../../cluster-client/partitioner.ts'
import { badRequest } from '../../http/http-error.ts'
import type { StoredRecord } from '../../record-io/display/message-row.ts'
import {
  mergeUntested,
  NO_UNTESTED,
  summarizeUntested,
  untestedWarnings,
} from '../../record-io/display/untested-records.ts'
import type { RecordSeed } from '../../record-io/values/record-seed.ts'
import { originOf } from '../../record-io/write/dead-letter-headers.ts'
import { planResend } from '../../record-io/write/record-resend.ts'
import {
  fixedPartition,
  hasAttempts,
  retryWarnings,
  type TopicCount,
} from '../../record-io/write/resend-rules.ts'
import { ResendSelection } from '../../record-io/write/resend-selection.ts'
import type { ConsoleContext } from '../context.ts'
import { FilteredReader, lackingKeysWarning } from './filtered-reader.ts'
import { type PageQuery, requireLeaders } from './message-page.ts'
import type { PartitionReader } from './partition-reader.ts'
import { type Offsets, readable } from './positions.ts'
import { ResumeAdviser } from './resume-adviser.ts'
import type { RunningWrite } from './running-writes.ts'
import { resolverOf } from './schema-routes.ts'
import { prepareTyped } from './typed-record.ts'

/** The summary of a selection, shown for confirmation. */
export interface ResendPreview {
  readonly count: number
  /** The number of matching records that are omitted because their transaction is open or aborted. */
  readonly uncommitted: number
  /** The number of selected records that are older than the start time. */
  readonly late: number
  readonly origins: readonly TopicCount[]
  /** The end of the selection. The confirmation repeats it, which excludes newer records. */
  readonly until: Offsets
  readonly warnings: readonly string[]
}

export interface ResendResult {
  /** Absent if warnings prevented the write. */
  readonly resent?: readonly TopicCount[]
  readonly warnings: readonly string[]
}

export interface EditedPlan {
  /** Absent if any partition will do. */
  readonly partition: number | undefined
  readonly warnings: readonly string[]
}

interface ResendQuery extends PageQuery {
  readonly topicId: string
  /** Exclusive end offsets (default: the current ends). */
  readonly until?: Offsets | undefined
}

interface PreviewedSelection {
  readonly records: ResendSelection
  readonly preview: ResendPreview
}

interface Confirmation {
  readonly count: number
  readonly to?: string | undefined
  readonly resume?: string | undefined
  readonly ignoreWarnings?: boolean | undefined
}

/**
 * Reads all committed records that match a query. Like `samsa resend`, it reads each partition once, in order.
 *
 * @throws HttpError, TypeError, KafkaError
 */
export async function selectForResend(
  context: ConsoleContext,
  query: ResendQuery,
  signal: AbortSignal,
): Promise<PreviewedSelection> {
  const { topic, partitions, times = {} } = query
  const brokers = context.brokers()
  const { readers } = await readable(brokers, topic, partitions, query)
  const ends = Object.fromEntries(readers.map(({ partition, bounds }) => [partition, bounds.end]))
  requireLeaders(query, ends)
  const { until = ends } = query
  const endOf = ({ partition, bounds }: PartitionReader): number =>
    Math.min(until[partition] ?? 0, bounds.end)
  const starts = readers.map((each) => each.committedRange(each.bounds.start, endOf(each)))
  const readAhead = new ReadAhead(brokers, query.topicId, 'read_committed', starts)
  const records = new ResendSelection(topic)
  let uncommitted = 0
  let late = 0
  const add = ({ partition, record, transaction }: StoredRecord): void => {
    if (transaction === 'open' || transaction === 'aborted') {
      uncommitted++
      return
    }
    records.add(partition, record.offset, record)
    if (!isInRange(times, record.timestamp)) late++
  }
  let untested = NO_UNTESTED
  const readWarnings = new Set<string>()
  for (const reader of readers) {
    const [from, to] = [reader.bounds.start, endOf(reader)]
    const filtered = new FilteredReader(reader, query)
    reader.readAhead = readAhead
    await filtered.read(from, to, Number.POSITIVE_INFINITY, (stored) => {
      if (stored !== undefined) add(stored)
      return !signal.aborted
    })
    if (signal.aborted) throw badRequest('The request was cancelled')
    untested = mergeUntested(untested, summarizeUntested(filtered.untested))
    if (reader.warning !== undefined) readWarnings.add(reader.warning)
    if (filtered.lacksListedRecord(from, to)) readWarnings.add(lackingKeysWarning(topic))
  }
  const { count } = records
  const origins = await records.origins()
  const warnings = [...readWarnings, ...untestedWarnings(untested, 'console')]
  return { records, preview: { count, uncommitted, late, origins, until, warnings } }
}

/** Writes the records if their number is still the confirmed one. @throws HttpError, TypeError, KafkaError */
export async function resendConfirmed(
  context: ConsoleContext,
  records: ResendSelection,
  { count, to, resume, ignoreWarnings }: Confirmation,
  write: RunningWrite,
): Promise<ResendResult> {
  if (records.count !== count) {
    throw badRequest(
      `Nothing was resent, because the number of selected records changed from ${count} to ${records.count}. Open the dialog again`,
    )
  }
  const { nowMs, schemas: registry } = context
  const adviser = new ResumeAdviser()
  const plan = await planResend(records, {
    brokers: context.brokers(),
    registry,
    to,
    resume,
    advise: adviser.advise,
    nowMs,
    schemas: {
      resolverOf: (topic) => resolverOf(context, topic),
      formats: async () => (await registry()).formats,
    },
  })
  const { targets } = plan
  const warnings = [...plan.warnings, ...plan.plainData]
  if (warnings.length > 0 && !ignoreWarnings) return { warnings }
  const writing = plan.write(
    { ...write.begin(), producer: await context.admin.initProducerId(null) },
    write.eventOf,
  )
  await adviser.track(writing)
  return { resent: targets, warnings }
}

/** Applies the rules of a resend to an edited record, unless it has a partition. @throws TypeError, KafkaError */
export async function planEdited(
  context: ConsoleContext,
  topic: string,
  seed: RecordSeed,
  isKeyEdited: boolean,
): Promise<EditedPlan> {
  const record = prepareTyped(seed)
  const warnings = retryWarnings(Number(hasAttempts(record)))
  if (record.partition !== undefined) return { partition: record.partition, warnings }
  const { length: partitions } = await partitionsOf(context.brokers(), topic)
  // The original partition says nothing about another key.
  const origin = isKeyEdited ? undefined : originOf(record.headers)
  const byKey = record.key === null ? undefined : partitionForKey(record.key, partitions)
  return { partition: fixedPartition(byKey, origin, topic, partitions), warnings }
}
