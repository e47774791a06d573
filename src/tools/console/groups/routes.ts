import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { requireEmpty } from '../../admin/groups.ts'
import { describeGroup } from '../../admin/inspect/groups.ts'
import { END, FIRST, type Position } from '../../admin/position.ts'
import { fetchMetadata } from '../../cluster-client/metadata.ts'
import {
  type GroupDetail,
  groupDetail,
  groupDetails,
} from '../../diagnostics/diagnosis/evidence/group-detail.ts'
import type { LagPoint } from '../../diagnostics/diagnosis/evidence/lag-history.ts'
import { affecting } from '../../diagnostics/diagnosis/report/diagnose.ts'
import type { ProblemMonitor } from '../../diagnostics/diagnosis/report/monitor.ts'
import type { Problem } from '../../diagnostics/diagnosis/report/problems.ts'
import type { Finding } from '../../diagnostics/diagnosis/rules/finding.ts'
import { notFound } from '../../http/http-error.ts'
import { type Route, route } from '../../http/route.ts'
import { flag, integer, list, nullable, number, object, oneOf, text } from '../../http/schema.ts'
import type { ConsoleContext } from '../context.ts'
import { requireSameTopic, targetChanged, topicIdOf } from '../target.ts'
import { describeCommits } from './commits.ts'
import { type GroupPartition, groupPartition } from './coordinator.ts'
import { groupFindings, groupsOverview } from './overview.ts'
import { rebalancesOf } from './rebalances.ts'
import { planReset, type ResetPlan, reset } from './reset.ts'
import { shareRecordRows } from './share-records.ts'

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

const PlanRequest = object(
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
    body: object({ commits: text() }),
    handle: async ({ context, params, body }) => {
      const group = await groupDetail(context.brokers(), params.groupId!)
      requireEmpty(group)
      if (describeCommits(group.partitions) !== body.commits)
        throw targetChanged(`An offset of group ${params.groupId} has changed`)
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
  ...resetRoutes(),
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
  const group = (await groupDetails(brokers, [groupId], localState))[0]!
  if (group.state === 'Dead' && observation.evidence.isCoordinatorMissing) {
    const message = `Group ${groupId} cannot be described, because a group coordinator is unavailable. Start the stopped brokers, or wait for the election of a new coordinator.`
    throw new KafkaError(ErrorCode.COORDINATOR_NOT_AVAILABLE, message)
  }
  // The coordinator deletes an empty group without offsets, although its expired member still runs.
  if (group.state === 'Dead' && group.partitions.length + problems.length === 0)
    throw new KafkaError(ErrorCode.GROUP_ID_NOT_FOUND, `there is no group ${groupId}`)
  return {
    ...group,
    storedIn: await groupPartition(brokers, groupId),
    atMs: capture.nowMs,
    problems,
    findings: groupFindings(group, observation),
    lagHistory: monitor.lagOf(groupId, capture.nowMs),
  }
}

/** A reset commits the offsets of its preview, even if the ends of the partitions have moved since. */
const resetRoutes = (): readonly Route<ConsoleContext>[] => [
  route({
    method: 'POST',
    path: '/groups/{groupId}/plan',
    body: PlanRequest,
    handle: async ({ context, params, body }): Promise<ResetPlan> => {
      const { to, offset = 0, timestampMs = 0, topic, partitions } = body
      const targets = {
        earliest: FIRST,
        latest: END,
        offset: { offset },
        time: { timeMs: Math.trunc(timestampMs) },
      } satisfies Record<typeof to, Position>
      const brokers = context.brokers()
      const topicId = await topicIdOf(brokers, topic)
      const steps = await planReset(brokers, params.groupId!, topic, partitions, targets[to])
      return { topic, topicId, steps }
    },
  }),
  route({
    method: 'POST',
    path: '/groups/{groupId}/reset',
    body: object({
      topic: text(),
      topicId: text(),
      steps: list(object({ partition: integer(), from: nullable(integer()), to: integer() })),
    }),
    handle: async ({ context, params, body: { topic, topicId, steps } }) => {
      const brokers = context.brokers()
      await requireSameTopic(brokers, topic, topicId)
      const changes = steps.map((step) => ({ topic, ...step }))
      await reset(brokers, context.admin, params.groupId!, changes)
      return DONE
    },
  }),
]
