import { partitionName } from '../../../protocol/topic-partition.ts'
import type { DeliveryWatch } from '../../diagnostics/watch/delivery-watch.ts'
import { listLast, MAX_LISTED } from '../checks/summaries.ts'
import { formatExcessCommit, formatOffset, subscriptionsOf } from './condition-waiter.ts'
import type { PartitionEnd, TestRecords } from './test-records.ts'
import type { Progress } from './test-warnings.ts'

export interface Evidence {
  readonly records: TestRecords
  readonly deliveryWatch: DeliveryWatch
}

export const consumedTopics = (active: readonly Progress[]): ReadonlySet<string> =>
  new Set(
    active.flatMap(({ group, report }) => [
      ...subscriptionsOf(group),
      ...[...report.offsets, ...report.uncommitted].map(({ topic }) => topic),
    ]),
  )

/**
 * Describes the lag that keeps a wait from resolving. Returns undefined if there is none.
 * @param topic the only topic that the wait covers
 */
export function describeLag(
  evidence: Evidence,
  progress: Progress,
  topic?: string,
): string | undefined {
  const { group, report } = progress
  const { offsets, uncommitted, lag } = report
  const excess = describeExcessCommits(evidence, progress)
  if (excess !== undefined || lag === 0) return excess
  const total = lag === null ? 'a partition without a leader' : `a lag of ${lag}`
  if (offsets.length === 0) return `${total}: nothing committed`
  const topics = topic === undefined ? consumedTopics([progress]) : new Set([topic])
  const reported = new Set([...offsets, ...uncommitted].map(partitionName))
  const unassigned = [...evidence.records.ends().values()].filter(
    (end) =>
      topics.has(end.topic) &&
      !reported.has(partitionName(end)) &&
      end.highWatermark > end.logStartOffset,
  )
  const isCaughtUp = lag !== null && offsets.every((each) => each.lag === 0)
  const isSimple = group.members.length === 0 && unassigned.length > 0
  if (
    isCaughtUp &&
    isSimple &&
    unassigned.every((end) => startedAtEnd(evidence, group.groupId, end))
  )
    return undefined
  const reason = group.members.length > 0 ? 'is assigned to no member' : 'has no committed offset'
  // A long list loses its first entries.
  const shown = offsets.length > MAX_LISTED ? offsets.filter((each) => each.lag !== 0) : offsets
  const entries = [
    ...shown.map(formatOffset),
    ...uncommitted
      .filter((each) => each.lag)
      .map((each) => `${partitionName(each)} has no committed offset, lag ${each.lag}`),
    ...unassigned.map((end) => `${partitionName(end)} ${reason}`),
  ]
  return `${total}: ${listLast(entries, String)}`
}

/** Describes the committed offsets beyond the end of their partitions. They show a lag of 0, but prove nothing. */
function describeExcessCommits(
  { records, deliveryWatch }: Evidence,
  { group, report }: Progress,
): string | undefined {
  const caughtUp = report.offsets.filter(({ lag }) => lag === 0)
  if (report.lag === null || caughtUp.length === 0) return undefined
  const ends = new Map([...records.ends().values()].map((end) => [partitionName(end), end]))
  const excess = caughtUp.flatMap((commit) => {
    const end = ends.get(partitionName(commit))
    if (end === undefined || commit.offset <= end.logEndOffset) return []
    // A consumer replaces its position from before a reset only when it receives a record.
    const isIdle =
      end.logEndOffset === end.logStartOffset &&
      deliveryWatch.isRepositioning(group.groupId, end, commit.offset)
    return isIdle ? [] : formatExcessCommit(commit, end.logEndOffset)
  })
  return excess.length === 0 ? undefined : listLast(excess, String)
}

/** Reports open connections that may be a lagging group's, but started at different offsets of one partition. */
export function describeSharedClientId(
  { records, deliveryWatch }: Evidence,
  all: readonly Progress[],
): string | undefined {
  const ends = new Map([...records.ends().values()].map((end) => [partitionName(end), end]))
  for (const { group, report } of all) {
    for (const lagging of [...report.offsets, ...report.uncommitted].filter(({ lag }) => lag)) {
      const end = ends.get(partitionName(lagging))
      const readers = end === undefined ? [] : deliveryWatch.readersOf(group.groupId, end)
      const open = readers.filter(
        ({ connection, position }) => connection.isOpen && position.runs.length > 0,
      )
      for (const [clientId, same] of Map.groupBy(open, ({ connection }) => connection.clientId)) {
        if (new Set(same.map(({ position }) => position.runs[0]!.from)).size < 2) continue
        const id = clientId ? `share the client id ${clientId}` : 'have no client id'
        return `consumers of ${lagging.topic} that ${id}, so the start of group ${group.groupId} is unknown. Give each group its own client id.`
      }
    }
  }
  return undefined
}

/** Whether a consumer after `assign()` started behind a partition's records, none of which are the test's. */
function startedAtEnd(
  { records, deliveryWatch }: Evidence,
  groupId: string,
  end: PartitionEnd,
): boolean {
  if (!deliveryWatch.commitsWithoutMembers(groupId)) return false
  if (records.firstOffset(end) < end.highWatermark || records.seededRange(end)) return false
  const readers = deliveryWatch.readersOf(groupId, end)
  const open = readers.filter(({ connection }) => connection.isOpen)
  const runs = (open.length > 0 ? open : readers).flatMap(({ position }) => position.runs)
  return runs.length > 0 && runs.every(({ from }) => from >= end.highWatermark)
}
