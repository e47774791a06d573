import { END, FIRST, type Position } from '../../admin/position.js'
import { fetchMetadata } from '../../client/metadata.js'
import { notFound } from '../../http/http-error.js'
import { type Route, route } from '../../http/route.js'
import { flag, integer, list, number, object, oneOf, text } from '../../http/schema.js'
import {
  type GroupDetail,
  groupDetail,
  groupDetails,
} from '../../observe/diagnosis/evidence/group-detail.js'
import type { LagPoint } from '../../observe/diagnosis/evidence/lag-history.js'
import { affecting } from '../../observe/diagnosis/report/diagnose.js'
import type { ProblemMonitor } from '../../observe/diagnosis/report/monitor.js'
import type { Problem } from '../../observe/diagnosis/report/problems.js'
import type { Finding } from '../../observe/diagnosis/rules/finding.js'
import { describeGroup } from '../../observe/inspect/groups.js'
import { ErrorCode, KafkaError } from '../../protocol/errors.js'
import type { ConsoleContext } from '../context.js'
import { type GroupPartition, groupPartition } from './coordinator.js'
import { groupFindings, groupsOverview } from './overview.js'
import { rebalancesOf } from './rebalances.js'
import { planReset, reset } from './reset.js'
import { shareRecordRows } from './share-records.js'

/** A group with its diagnostics. */
export interface DiagnosedGroup extends GroupDetail {
  /** Time of the lookup on the capture's clock. */
  readonly atMs: number
  readonly storedIn: GroupPartition | undefined
  readonly problems: readonly Problem[]
  /** The evidence of its problems and notes. */
  readonly findings: readonly Finding[]
  /** Oldest first, on the clock of `atMs`. */
  readonly lagHistory: readonly LagPoint[]
}

const DONE = { done: true }

const ResetRequest = object(
  { topic: text(), to: oneOf(['earliest', 'latest', 'offset', 'time']) },
  {
    partitions: list(integer(undefined, 0)),
    offset: integer(undefined, 0),
    timestampMs: number(),
  },
)

export const groupsRoutes = (monitor: ProblemMonitor): readonly Route<ConsoleContext>[] => [
  route({
    method: 'GET',
    path: '/groups',
    query: { filter: text(), all: flag() },
    handle: async ({ context, query }) => {
      // Start capturing now, so that the group's page has data when the user opens it.
      context.recording.keepAlive()
      context.startJournal?.()
      return groupsOverview(await monitor.observe(), query.filter, query.all)
    },
  }),
  route({
    method: 'GET',
    path: '/groups/{groupId}',
    handle: ({ context, params }) => diagnosedGroup(context, monitor, params.groupId!),
  }),
  route({
    method: 'DELETE',
    path: '/groups/{groupId}',
    handle: async ({ context, params }) => {
      await context.admin.deleteGroups([params.groupId!])
      return DONE
    },
  }),
  route({
    method: 'GET',
    path: '/groups/{groupId}/rebalances',
    handle: async ({ context, params }) => {
      context.recording.keepAlive()
      const { topics } = await fetchMetadata(context.brokers())
      const names = new Map(topics.map(({ topicId, name }) => [topicId, name!]))
      const { capture } = context.recording
      return { rebalances: rebalancesOf(capture, params.groupId!, names), gaps: capture.gaps }
    },
  }),
  route({
    method: 'GET',
    path: '/groups/{groupId}/records',
    handle: async ({ context, params }) => {
      const { shareRecords } = context
      if (shareRecords === undefined)
        throw notFound('Share group record states are available only for samsa brokers')
      return { records: await shareRecordRows(params.groupId!, shareRecords) }
    },
  }),
  resetRoute('/groups/{groupId}/plan', false),
  resetRoute('/groups/{groupId}/reset', true),
  route({
    method: 'DELETE',
    path: '/groups/{groupId}/members/{memberId}',
    handle: async ({ context, params }) => {
      const group = await describeGroup(context.brokers(), params.groupId!)
      const members = group.members.filter(({ memberId }) => memberId === params.memberId)
      if (members.length === 0) {
        throw new KafkaError(
          ErrorCode.UNKNOWN_MEMBER_ID,
          `Member ${params.memberId} is not in group ${params.groupId}`,
        )
      }
      await context.admin.removeMembers({ ...group, members })
      return DONE
    },
  }),
]

async function diagnosedGroup(
  context: ConsoleContext,
  monitor: ProblemMonitor,
  groupId: string,
): Promise<DiagnosedGroup> {
  context.recording.keepAlive()
  context.startJournal?.()
  const observation = await monitor.observe()
  const { brokers, localState, capture } = observation.evidence
  const problems = affecting(groupId, observation.diagnosis.problems)
  // The coordinator deletes an empty group without offsets, although its expired member still runs.
  const group =
    problems.length > 0
      ? (await groupDetails(brokers, [groupId], localState))[0]!
      : await groupDetail(brokers, groupId, localState)
  return {
    ...group,
    storedIn: await groupPartition(brokers, groupId),
    atMs: capture.nowMs,
    problems,
    findings: groupFindings(group, observation),
    lagHistory: monitor.lagOf(groupId, capture.nowMs),
  }
}

/** @param applies false to return the plan without applying it */
function resetRoute(path: string, applies: boolean): Route<ConsoleContext> {
  return route({
    method: 'POST',
    path,
    body: ResetRequest,
    handle: async ({ context, params, body }) => {
      const { to, offset = 0, timestampMs = 0, topic, partitions } = body
      const targets = {
        earliest: FIRST,
        latest: END,
        offset: { offset },
        time: { timeMs: Math.trunc(timestampMs) },
      } satisfies Record<typeof to, Position>
      const brokers = context.brokers()
      const groupId = params.groupId!
      const steps = await planReset(brokers, groupId, topic, partitions, targets[to])
      if (applies) await reset(brokers, context.admin, groupId, steps)
      return { steps }
    },
  })
}
