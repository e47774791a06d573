import { ApiKey } from '../../../../protocol/api-keys.ts'
import { counted, listed } from '../../../../util/format.ts'
import type { WriteHistory } from '../../history/connection-history.ts'
import { NEVER } from '../../history/read-history.ts'
import { isOpen } from '../evidence/history-view.ts'
import type { ClientRun } from './client-run.ts'
import { type ActivityContext, type ObservedClient, topicsText } from './context.ts'
import { sumOf } from './partition-reads.ts'
import type { Clause } from './topic-clauses.ts'

const MAX_TOPICS = 4
/** Records whose timestamps were older when they were written, in ms, can expire early. */
const OLD_TIMESTAMP_MS = 24 * 3_600_000

/** Returns a producer's writes by topic name. */
export function writesOf(
  { connections }: ClientRun,
  { evidence }: ActivityContext,
): ReadonlyMap<string, readonly WriteHistory[]> {
  const all = [...connections].flatMap(({ writes }) =>
    [...writes].map(([topic, write]) => ({ ...write, topic: evidence.history.topicName(topic) })),
  )
  return Map.groupBy(all, ({ topic }) => topic)
}

export const recordsIn = (writes: readonly WriteHistory[]): number =>
  sumOf(writes, ({ records }) => records)

export const hasUncertainWrite = ({ connections }: ClientRun): boolean =>
  [...connections].some((each) => each.hasUncertainWrite)

export function producerClauses(
  client: ObservedClient,
  context: ActivityContext,
): readonly Clause[] {
  const { run, isIncomplete } = client
  const writes = writesOf(run, context)
  const parts = [...writes].map(([topic, own]) => describeWrites(topic, own, context))
  const requested = new Set([...run.connections].flatMap(({ lookups }) => [...lookups.topics]))
  const unwritten = [...requested.difference(writes)]
  // A consumer that shares its client also requests metadata.
  const isShared = [...run.connections].some(
    (each) => each.reads.length + each.lookups.groups.size > 0,
  )
  const isUncertain = hasUncertainWrite(run)
  const isLowerBound = isIncomplete || isUncertain
  return [
    isUncertain && parts.length === 0
      ? 'sent records that were not acknowledged'
      : `wrote ${isLowerBound ? 'at least ' : ''}${parts.length > 0 ? listed(parts, MAX_TOPICS) : '0 records'}`,
    unwritten.length > 0 &&
      !isShared &&
      !isLowerBound &&
      `it requested metadata for ${topicsText(unwritten, context)}${parts.length > 0 ? ', and wrote nothing there' : ''}`,
    timestampClause(run, [...writes.values()].flat(), context),
    transactionClause(run),
    !run.isConnected &&
      [...run.connections].some(isOpen) &&
      'a connection with its client id is still open, and may belong to another client that has not produced',
  ]
}

export function describeWrites(
  topic: string,
  writes: readonly WriteHistory[],
  { evidence }: ActivityContext,
): string {
  const count = recordsIn(writes)
  const amount = Number.isNaN(count) ? 'records in a legacy format' : counted(count, 'record')
  const { partition } = writes[0]!
  const isOneOfSeveral =
    partition !== undefined &&
    writes.every((each) => each.partition === partition) &&
    (evidence.topics.get(topic)?.length ?? 0) > 1
  return `${amount} to ${topic}${isOneOfSeveral ? ` (only partition ${partition})` : ''}`
}

function timestampClause(
  { openedMs }: ClientRun,
  writes: readonly WriteHistory[],
  { evidence: { wallMs, nowMs } }: ActivityContext,
): Clause {
  const limit = wallMs - (nowMs - openedMs) - OLD_TIMESTAMP_MS
  const old = writes.find(({ firstTimestamp }) => firstTimestamp >= 0 && firstTimestamp < limit)
  return old && `a batch had the timestamp ${new Date(old.firstTimestamp).toISOString()}`
}

function transactionClause({ first, connections, isConnected }: ClientRun): Clause {
  if (!first.transactionalId) return undefined
  const all = [...connections]
  const lastMs = (apiKey: ApiKey): number =>
    Math.max(...all.map(({ succeededMs }) => succeededMs[apiKey] ?? NEVER))
  const commits = sumOf(all, (each) => each.commits)
  const aborts = sumOf(all, (each) => each.aborts)
  const isOpen = lastMs(ApiKey.Produce) > lastMs(ApiKey.EndTxn)
  const outcomes = [
    commits > 0 && `committed ${counted(commits, 'transaction')}`,
    aborts > 0 && `aborted ${counted(aborts, 'transaction')}`,
    isOpen && `${isConnected ? 'has not committed' : 'did not commit'} its last transaction`,
  ].filter((each) => each !== false)
  return `as ${first.transactionalId}, it ${outcomes.length > 0 ? listed(outcomes) : 'ended no transaction'}`
}
