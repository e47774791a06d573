import { ApiKey } from '../../../../protocol/api-keys.ts'
import { partitionName, type TopicPartition } from '../../../../protocol/topic-partition.ts'
import { counted, formatDuration, listed } from '../../../../util/format.ts'
import type { JoinAttempt } from '../../history/lookup-history.ts'
import { NEVER } from '../../history/read-history.ts'
import type { ClientRun } from './client-run.ts'
import { type ActivityContext, type ObservedClient, topicsText } from './context.ts'
import { sumOf } from './partition-reads.ts'
import { type Clause, namesOf, offsetsText, otherOwners, topicClauses } from './topic-clauses.ts'

/** Further topics of a consumer are only counted. */
const MAX_TOPICS = 3
/** A shorter wait for the first assignment, in ms, is not mentioned. A new group waits 3 s by default. */
const SLOW_JOIN_MS = 7000
const MANY_ASSIGNMENTS = 4
/** A fetch that waits at least this long for its minimum size, in ms, delays records noticeably. */
export const LONG_WAIT_MS = 1000

export const joinClauses = (clauses: readonly Clause[]): string =>
  clauses.filter(Boolean).join('; ')

export const receivedBy = ({ run, reads }: ObservedClient): number =>
  sumOf(reads, ({ received }) => received) +
  sumOf([...run.connections], ({ acquired }) => sumOf([...acquired.values()], (count) => count))

export async function consumerClauses(
  client: ObservedClient,
  context: ActivityContext,
): Promise<readonly Clause[]> {
  const { run, reads } = client
  const deliveries =
    reads.length > 0 ? await deliveryClauses(client, context) : [withoutFetches(client, context)]
  return [
    ...deliveries,
    minBytesClause(run),
    commitClause(client, context),
    ...membershipClauses(run),
  ]
}

async function deliveryClauses(
  client: ObservedClient,
  context: ActivityContext,
): Promise<readonly Clause[]> {
  const { run, reads, isIncomplete } = client
  const topics = [...Map.groupBy(reads, ({ topic }) => topic)]
    .map(([topic, own]) => ({ topic, own, count: sumOf(own, ({ received }) => received) }))
    .sort((a, b) => Math.sign(a.count) - Math.sign(b.count) || a.topic.localeCompare(b.topic))
  const isPartial = isIncomplete || run.hasUncertainReaders || reads.some(({ isSplit }) => isSplit)
  const received = (count: number): string =>
    `received ${isPartial ? 'at least ' : ''}${counted(count, 'record')}`
  const clauses: Clause[] = []
  for (const { topic, own, count } of topics.slice(0, MAX_TOPICS)) {
    const reasons = joinClauses(await topicClauses(own, client, context))
    clauses.push(`${received(count)} from ${topic}${reasons && `: ${reasons}`}`)
  }
  const rest = topics.slice(MAX_TOPICS)
  if (rest.length > 0) {
    const names = listed(rest.map(({ topic }) => topic))
    clauses.push(`${received(sumOf(rest, ({ count }) => count))} from ${names}`)
  }
  if (isPartial) return clauses
  return [...clauses, ...unfetchedClauses(client, context)]
}

function assignmentOf(
  { members }: ClientRun,
  { evidence }: ActivityContext,
): readonly TopicPartition[] {
  const { assignment = [] } = members.findLast((each) => each.assignment.length > 0) ?? {}
  return assignment.map(({ topic, partition }) => ({
    topic: evidence.history.topicName(topic),
    partition,
  }))
}

/** Describes the partitions and topics of a member that it has never fetched. */
function unfetchedClauses(
  { run, reads }: ObservedClient,
  context: ActivityContext,
): readonly Clause[] {
  const assignment = assignmentOf(run, context)
  const fetched = new Set(reads.map(partitionName))
  const unfetched = assignment.filter((each) => !fetched.has(partitionName(each)))
  const covered = new Set([...assignment, ...reads].map(({ topic }) => topic))
  const unassigned = run.join?.topics?.filter((topic) => !covered.has(topic)) ?? []
  return [
    unfetched.length > 0 && `it was also assigned ${namesOf(unfetched)}, which it never fetched`,
    unassigned.length > 0 && `it was assigned no partition of ${topicsText(unassigned, context)}`,
  ]
}

function withoutFetches(client: ObservedClient, context: ActivityContext): string {
  const { run, isIncomplete } = client
  const { join, members } = run
  if (join?.protocolType === 'share')
    return `acquired ${counted(receivedBy(client), 'record')} from ${subscriptionText(join, context)} as a share consumer`
  if (join !== undefined && join.protocolType !== 'consumer')
    return `used its group with the protocol type ${join.protocolType}, and fetched no records for it`
  const assignment = assignmentOf(run, context)
  const hasJoined = members.some(({ assignments }) => assignments > 0)
  if (!hasJoined && join?.isMember) return 'sent heartbeats of a member that had joined earlier'
  if (!hasJoined) return `received 0 records: ${unfinishedJoin(run, context)}`
  if (assignment.length === 0) return `received 0 records: ${noAssignment(client, context)}`
  const start = `was assigned ${namesOf(assignment)}`
  if (isIncomplete) return start
  if (run.hasUncertainReaders)
    return `${start}; its fetches cannot be attributed with certainty, and are listed separately`
  const endMs = Math.min(run.closedMs, context.evidence.nowMs)
  const time = formatDuration(Math.max(0, endMs - members.at(-1)!.assignedMs))
  const when = run.isConnected ? `in the ${time} since` : `before it disconnected ${time} later`
  const offsets = [...run.offsets.values()]
  const isUncommitted = offsets.length > 0 && offsets.every(({ fetched }) => fetched === NEVER)
  const hasListed = [...run.connections].some((each) => each.succeededMs[ApiKey.ListOffsets])
  return joinClauses([
    `${start}, but sent no Fetch request with this client id ${when}`,
    isUncommitted &&
      `its group had no committed offset${hasListed ? '' : ', and it looked up no other'}`,
  ])
}

function subscriptionText(join: JoinAttempt | undefined, context: ActivityContext): string {
  if (join?.pattern !== undefined) return `the pattern ${join.pattern}`
  if (join?.topics === undefined) return 'its topics'
  return join.topics.length > 0
    ? topicsText(join.topics, context)
    : 'no topics, as with a pattern that matches none, a subscribe() that is not awaited, or a NestJS client that only emits'
}

function unfinishedJoin(run: ClientRun, context: ActivityContext): string {
  const { join, closedMs, openedMs, isConnected } = run
  const endMs = Math.min(closedMs, context.evidence.nowMs)
  const time = formatDuration(Math.max(0, endMs - (join?.firstMs ?? openedMs)))
  const outcome = isConnected
    ? `has not completed its group join after ${time}`
    : `disconnected ${time} into its group join, before it had an assignment`
  if (join?.topics === undefined && join?.pattern === undefined) return `it ${outcome}`
  return `it subscribed to ${subscriptionText(join, context)}, and ${outcome}`
}

function noAssignment(client: ObservedClient, context: ActivityContext): string {
  const { join } = client.run
  const partitions = (join?.topics ?? []).flatMap((name) => context.evidence.topics.get(name) ?? [])
  const owners = otherOwners(partitions, client, context)
  return joinClauses([
    `it subscribed to ${subscriptionText(join, context)}, and was assigned no partition`,
    owners &&
      `the ${partitions.length === 1 ? 'only partition' : `${partitions.length} partitions`} went to ${owners}`,
  ])
}

function minBytesClause({ readers }: ClientRun): Clause {
  const reader = readers.findLast(
    ({ connection: { minBytes, maxWaitMs, heldFetches } }) =>
      minBytes > 1 && (maxWaitMs >= LONG_WAIT_MS || heldFetches > 0),
  )
  if (reader === undefined) return undefined
  const { minBytes, maxWaitMs } = reader.connection
  return `each fetch waits up to ${formatDuration(maxWaitMs)} for its minimum size of ${minBytes} bytes`
}

function commitClause(client: ObservedClient, { groups }: ActivityContext): Clause {
  const { run, reads } = client
  const commits = [...run.offsets.values()].filter(({ committed }) => committed !== undefined)
  if (commits.length > 0) {
    if (commits.some(({ topic }) => topic !== commits[0]!.topic))
      return `it committed offsets in ${counted(commits.length, 'partition')}`
    const delivered = reads.filter(({ received }) => received > 0)
    const isStuck =
      delivered.length > 0 &&
      delivered.every((each) => each.groupOffset?.committed === each.startOffset)
    return `it committed ${offsetsText(commits, ({ committed }) => committed!)}${isStuck ? ', without passing a received record' : ''}`
  }
  const group = groups.get(run.groupId!)
  if (group === undefined || reads.every(({ received }) => received === 0)) return undefined
  // A transactional producer or another connection can commit for it.
  const hasMoved = group.partitions.some((each) => {
    const { fetched } = run.offsets.get(partitionName(each)) ?? {}
    return each.committed !== null && each.committed !== fetched
  })
  return !hasMoved && (run.isConnected ? 'it has not committed' : 'it did not commit')
}

function membershipClauses({ members, join, isConnected, closedMs }: ClientRun): readonly Clause[] {
  const last = members.at(-1)
  if (last === undefined) return []
  const { firstAssignedMs } = members[0]!
  const joinMs = join && firstAssignedMs !== undefined ? firstAssignedMs - join.firstMs : 0
  const assignments = sumOf(members, (each) => each.assignments)
  const hasLeftEarly = last.leftMs !== undefined && closedMs - last.leftMs >= SLOW_JOIN_MS
  return [
    joinMs >= SLOW_JOIN_MS && `it waited ${formatDuration(joinMs)} for its first partitions`,
    assignments >= MANY_ASSIGNMENTS && `it went through ${assignments} rebalances`,
    hasLeftEarly &&
      `it left its group${last.leaveReason && ` ("${last.leaveReason}")`}, but ${isConnected ? 'is still' : 'stayed'} connected`,
  ]
}
