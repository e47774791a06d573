import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import type { StreamsGroupHeartbeatRequest } from '../../../protocol/schema/streams-group-heartbeat.ts'
import type { CoordinatorRecord } from '../../runtime/record.ts'
import type { GroupRequestContext } from '../group-services.ts'
import type { EpochAssignment } from '../modern/current-assignment.ts'
import { JOINING_MEMBER_EPOCH, requireReleased } from '../modern/modern-member.ts'
import { invalidRequest } from '../modern/request-validation.ts'
import {
  currentAssignmentRecord,
  memberMetadataRecord,
  memberTombstones,
  targetAssignmentRecord,
} from './records.ts'
import type { StreamsGroup } from './streams-group.ts'
import { type StreamsGroupMember, tagsOf } from './streams-group-member.ts'
import { type TaskIds, type Tasks, taskIdsOf } from './tasks.ts'
import type { ConfiguredTopology } from './topology.ts'

/** The `rebalanceTimeoutMs` that means "same as in the previous heartbeat". */
const UNCHANGED = -1

type OwnedTasks = StreamsGroupHeartbeatRequest['activeTasks']

/**
 * Returns the joining member, or the existing one after validating its epoch.
 *
 * @param records receives the records with which a static member replaces its previous incarnation
 * @throws KafkaError UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, FENCED_INSTANCE_ID, UNRELEASED_INSTANCE_ID
 */
export function resolveMember(
  group: StreamsGroup,
  request: StreamsGroupHeartbeatRequest,
  records: CoordinatorRecord[],
): StreamsGroupMember {
  const { memberId, instanceId, memberEpoch: received } = request
  if (received === JOINING_MEMBER_EPOCH) {
    const former = group.staticMember(instanceId)
    return former ? successorOf(group, former, memberId, records) : group.memberOrNew(memberId)
  }
  const member = requestingMember(group, request)
  if (received === member.memberEpoch || hasMissedResponse(member, request)) return member
  throw new KafkaError(
    ErrorCode.FENCED_MEMBER_EPOCH,
    `The streams group member has a ${received > member.memberEpoch ? 'greater' : 'smaller'} ` +
      `member epoch (${received}) than the one known by the group coordinator ` +
      `(${member.memberEpoch}). The member must abandon all its partitions and rejoin.`,
  )
}

/** @throws KafkaError UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID */
export function requestingMember(
  group: StreamsGroup,
  { memberId, instanceId }: StreamsGroupHeartbeatRequest,
): StreamsGroupMember {
  return instanceId === null
    ? group.requireMember(memberId)
    : group.requireStaticMember(memberId, instanceId)
}

/** Returns a member that inherits the tasks of a static member that has left. */
function successorOf(
  group: StreamsGroup,
  former: StreamsGroupMember,
  memberId: string,
  records: CoordinatorRecord[],
): StreamsGroupMember {
  requireReleased(former, memberId)
  const { groupId } = group
  const member = {
    ...former,
    memberId,
    memberEpoch: JOINING_MEMBER_EPOCH,
    previousMemberEpoch: JOINING_MEMBER_EPOCH,
  }
  // If the id is unchanged, the member and its session must not be removed.
  if (former.memberId !== memberId) records.push(...memberTombstones(groupId, former.memberId))
  records.push(
    memberMetadataRecord(groupId, member),
    targetAssignmentRecord(groupId, memberId, group.targetOf(former.memberId)),
    currentAssignmentRecord(groupId, member),
  )
  return member
}

/** Checks whether the member missed its epoch bump and owns only tasks assigned to it. */
function hasMissedResponse(
  { memberEpoch, previousMemberEpoch, assignedTasks }: StreamsGroupMember,
  { memberEpoch: received, activeTasks, standbyTasks, warmupTasks }: StreamsGroupHeartbeatRequest,
): boolean {
  return (
    received < memberEpoch &&
    received === previousMemberEpoch &&
    isContained(activeTasks, assignedTasks.active) &&
    isContained(standbyTasks, assignedTasks.standby) &&
    isContained(warmupTasks, assignedTasks.warmup)
  )
}

function isContained(owned: OwnedTasks, assigned: EpochAssignment): boolean {
  if (owned === null) return false
  return owned.every(({ subtopologyId, partitions }) => {
    const of = assigned.get(subtopologyId)
    return of !== undefined && partitions.every((partition) => of.has(partition))
  })
}

/** Applies the request's fields to the member. Omitted fields keep their values. */
export function updatedMember(
  member: StreamsGroupMember,
  request: StreamsGroupHeartbeatRequest,
  context: GroupRequestContext,
): StreamsGroupMember {
  const { rebalanceTimeoutMs, clientTags } = request
  const clientId = context.clientId ?? ''
  const clientHost = `/${context.clientAddress}`
  const isJoining = request.memberEpoch === JOINING_MEMBER_EPOCH
  const hasNoUpdates =
    (request.instanceId ?? member.instanceId) === member.instanceId &&
    request.rackId === null &&
    rebalanceTimeoutMs === UNCHANGED &&
    request.topology === null &&
    request.processId === null &&
    request.userEndpoint === null &&
    clientTags === null
  // Most heartbeats carry no changes.
  if (hasNoUpdates && member.clientId === clientId && member.clientHost === clientHost)
    return member
  return {
    memberId: member.memberId,
    memberEpoch: member.memberEpoch,
    previousMemberEpoch: member.previousMemberEpoch,
    state: member.state,
    instanceId: request.instanceId ?? member.instanceId,
    rackId: request.rackId ?? member.rackId,
    clientId,
    clientHost,
    rebalanceTimeoutMs:
      rebalanceTimeoutMs === UNCHANGED ? member.rebalanceTimeoutMs : rebalanceTimeoutMs,
    topologyEpoch: request.topology?.epoch ?? member.topologyEpoch,
    processId: request.processId ?? member.processId,
    userEndpoint: request.userEndpoint ?? (isJoining ? null : member.userEndpoint),
    clientTags: clientTags === null ? member.clientTags : tagsOf(clientTags),
    assignedTasks: member.assignedTasks,
    tasksPendingRevocation: member.tasksPendingRevocation,
  }
}

/** Returns the tasks that the member reports as owned, or null if it omits them. */
export function tasksOf(request: StreamsGroupHeartbeatRequest): Tasks | null {
  const { activeTasks, standbyTasks, warmupTasks } = request
  if (activeTasks === null || standbyTasks === null || warmupTasks === null) return null
  return {
    active: taskIdsOf(activeTasks),
    standby: taskIdsOf(standbyTasks),
    warmup: taskIdsOf(warmupTasks),
  }
}

/**
 * Checks whether the reported tasks differ from the assigned ones. This happens after a lost
 * response, which may have carried the assignment.
 */
export function hasOtherTasks(owned: Tasks | null, { assignedTasks }: StreamsGroupMember): boolean {
  if (owned === null) return false
  return !(
    sameIds(owned.active, assignedTasks.active) &&
    sameIds(owned.standby, assignedTasks.standby) &&
    sameIds(owned.warmup, assignedTasks.warmup)
  )
}

function sameIds(owned: TaskIds, assigned: EpochAssignment): boolean {
  if (owned.size !== assigned.size) return false
  for (const [subtopologyId, partitions] of owned) {
    const epochs = assigned.get(subtopologyId)
    if (epochs?.size !== partitions.size) return false
    for (const partition of partitions) if (!epochs.has(partition)) return false
  }
  return true
}

/**
 * Checks that the reported tasks exist in the topology.
 *
 * @throws KafkaError INVALID_REQUEST
 */
export function requireTasks(
  topology: ConfiguredTopology,
  { activeTasks, standbyTasks, warmupTasks }: StreamsGroupHeartbeatRequest,
): void {
  for (const tasks of [activeTasks, standbyTasks, warmupTasks]) {
    if (tasks !== null) requireInTopology(topology, tasks)
  }
}

function requireInTopology(
  { subtopologies }: ConfiguredTopology,
  tasks: NonNullable<OwnedTasks>,
): void {
  for (const { subtopologyId, partitions } of tasks) {
    const taskCount = subtopologies?.get(subtopologyId)?.taskCount
    if (taskCount === undefined) {
      throw invalidRequest(`Subtopology ${subtopologyId} does not exist in the topology.`)
    }
    const unknown = partitions.find((partition) => partition < 0 || partition >= taskCount)
    if (unknown === undefined) continue
    throw invalidRequest(
      `Task ${unknown} for subtopology ${subtopologyId} is invalid. ` +
        `Number of tasks for this subtopology: ${taskCount}`,
    )
  }
}
