import { systemClock } from '../../../env/time/clock.ts'
import { isInRange } from '../../cluster-client/consumer/time-range.ts'
import { partitionsOf } from '../../cluster-client/metadata.ts'
import { partitionForKey } from '../../cluster-client/partitioner.ts'
import { badRequest } from '../../http/http-error.ts'
import type { StoredRecord } from '../../record-io/display/message-row.ts'
import {
  mergeUntested,
  NO_UNTESTED,
  untestedWarnings,
} from '../../record-io/display/untested-records.ts'
import type { RecordSeed } from '../../record-io/values/record-seed.ts'
import { originOf } from '../../record-io/write/dead-letter-headers.ts'
import { IdempotentProducer } from '../../record-io/write/idempotent-producer.ts'
import { prepareRecord } from '../../record-io/write/produce-records.ts'
import { planResend } from '../../record-io/write/record-resend.ts'
import {
  fixedPartition,
  hasAttempts,
  retryWarnings,
  type TopicCount,
} from '../../record-io/write/resend-rules.ts'
import { ResendSelection } from '../../record-io/write/resend-selection.ts'
import type { ConsoleContext } from '../context.ts'
import { messagePage, type PageQuery, requireLeaders } from './message-page.ts'
import type { Offsets } from './positions.ts'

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

const rowOf = (stored: StoredRecord) => ({
  ...stored,
  offset: stored.record.offset,
  timestampMs: stored.record.timestamp,
})

/**
 * Reads all committed records that match a query.
 *
 * @param until exclusive end offsets (default: the current ends)
 * @throws HttpError, TypeError, KafkaError
 */
export async function selectForResend(
  context: ConsoleContext,
  query: PageQuery,
  until: Offsets | undefined,
  signal: AbortSignal,
): Promise<PreviewedSelection> {
  const { topic, partitions, times = {} } = query
  const records = new ResendSelection(topic)
  let { at, starts } = query
  let limits = until
  let uncommitted = 0
  let late = 0
  let untested = NO_UNTESTED
  const pageWarnings = new Set<string>()
  for (;;) {
    const page = await messagePage(context.brokers(), systemClock, { ...query, at, starts }, rowOf)
    if (signal.aborted) throw badRequest('The request was cancelled')
    requireLeaders(query, page)
    limits ??= page.ends
    untested = mergeUntested(untested, page.untested)
    for (const warning of page.warnings ?? []) pageWarnings.add(warning)
    const endOf = (partition: number): number =>
      Math.min(limits?.[partition] ?? 0, page.ends[partition]!)
    for (const { partition, offset, record, transaction } of page.rows) {
      if (offset >= endOf(partition)) continue
      if (transaction === 'open' || transaction === 'aborted') {
        uncommitted++
        continue
      }
      records.add(partition, offset, record)
      if (!isInRange(times, record.timestamp)) late++
    }
    if (partitions.every((each) => page.after[each]! >= endOf(each))) {
      const { count } = records
      const origins = await records.origins()
      const warnings = [...pageWarnings, ...untestedWarnings(untested, 'console')]
      return { records, preview: { count, uncommitted, late, origins, until: limits, warnings } }
    }
    at = { offsets: page.after }
    starts = page.starts
  }
}

/** Writes the records if their number is still the confirmed one. @throws HttpError, TypeError, KafkaError */
export async function resendConfirmed(
  context: ConsoleContext,
  records: ResendSelection,
  { count, to, resume, ignoreWarnings }: Confirmation,
): Promise<ResendResult> {
  if (records.count !== count) {
    throw badRequest(
      `Nothing was resent, because the number of selected records changed from ${count} to ${records.count}. Open the dialog again`,
    )
  }
  const { nowMs, schemas: registry } = context
  const plan = await planResend(records, {
    brokers: context.brokers(),
    registry,
    to,
    resume,
    nowMs,
  })
  const { targets, warnings } = plan
  if (warnings.length > 0 && !ignoreWarnings) return { warnings }
  await plan.write(
    await IdempotentProducer.create(context.admin),
    (token) => `enter the resume token ${token}`,
  )
  return { resent: targets, warnings }
}

/** Applies the rules of a resend to an edited record, unless it has a partition. @throws TypeError, KafkaError */
export async function planEdited(
  context: ConsoleContext,
  topic: string,
  seed: RecordSeed,
  isKeyEdited: boolean,
): Promise<EditedPlan> {
  const record = prepareRecord('records[0]', seed)
  const warnings = retryWarnings(Number(hasAttempts(record)))
  if (record.partition !== undefined) return { partition: record.partition, warnings }
  const { length: partitions } = await partitionsOf(context.brokers(), topic)
  // The original partition says nothing about another key.
  const origin = isKeyEdited ? undefined : originOf(record.headers)
  const byKey = record.key === null ? undefined : partitionForKey(record.key, partitions)
  return { partition: fixedPartition(byKey, origin, topic, partitions), warnings }
}
