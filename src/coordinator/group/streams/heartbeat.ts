import type { Input } from '../../../protocol/codec/index.ts'
import { ErrorCode, type KafkaError } from '../../../protocol/errors.ts'
import type {
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse,
} from '../../../protocol/schema/streams-group-heartbeat.ts'
import { messageOf } from '../../response-error.ts'
import type { CoordinatorRecord } from '../../runtime/record.ts'
import type { Outcome } from '../../runtime/state-machine.ts'
import { groupTombstone } from '../group-records.ts'
import type { GroupRequestContext, GroupServices } from '../group-services.ts'
import type { MemberTimeouts } from '../modern/member-timeouts.ts'
import { requireCapacity } from '../modern/modern-group.ts'
import { JOINING_MEMBER_EPOCH } from '../modern/modern-member.ts'
import { partitionsByEndpoint } from './endpoints.ts'
import { hasOtherTasks, requireTasks, resolveMember, tasksOf, updatedMember } from './membership.ts'
import { reconcileTasks } from './reconciliation.ts'
import {
  currentAssignmentRecord,
  groupEpochRecord,
  memberMetadataRecord,
  topologyRecord,
} from './records.ts'
import { requiredTagsOf, type StreamsSettings } from './settings.ts'
import { StreamsGroup } from './streams-group.ts'
import {
  type StreamsGroupMember,
  sameEndpoint,
  sameMetadata,
  samePlacement,
  sameProgress,
  sameTasks,
} from './streams-group-member.ts'
import type { AssignedEpoch, MemberUpdate, StreamsTargets, TaskTarget } from './targets.ts'
import { updatedOffsets } from './task-offsets.ts'
import { type Tasks, taskFields } from './tasks.ts'
import { type InternalTopic, StreamsStatus, type StreamsTopology } from './topology.ts'
import { type CurrentTopology, currentTopology, topologyAfter } from './topology-updates.ts'

export type StreamsHeartbeatResponse = Input<typeof StreamsGroupHeartbeatResponse>
type Statuses = NonNullable<StreamsHeartbeatResponse['status']>

export interface StreamsHeartbeat {
  readonly response: StreamsHeartbeatResponse
  /** Internal topics for the broker to create, if the client is authorized. */
  readonly missingTopics: readonly InternalTopic[]
}

const NO_TOPOLOGY_EPOCH = -1
/** The first version whose clients understand the status MISSING_CLIENT_TAGS. */
const VERSION_WITH_MISSING_TAGS = 1

/**
 * StreamsGroupHeartbeat from a member that joins or stays (Kafka's
 * `GroupMetadataManager.streamsGroupHeartbeat`).
 */
export class StreamsGroupHeartbeat {
  private readonly services: GroupServices
  private readonly settings: StreamsSettings
  private readonly targets: StreamsTargets
  private readonly timeouts: MemberTimeouts<StreamsGroupMember>

  constructor(
    services: GroupServices,
    settings: StreamsSettings,
    targets: StreamsTargets,
    timeouts: MemberTimeouts<StreamsGroupMember>,
  ) {
    this.services = services
    this.settings = settings
    this.targets = targets
    this.timeouts = timeouts
  }

  /** @throws KafkaError the error for the response */
  run(
    context: GroupRequestContext,
    request: StreamsGroupHeartbeatRequest,
  ): Outcome<StreamsHeartbeat> {
    const { groupId, memberId } = request
    const records: CoordinatorRecord[] = []
    const group = this.#groupOf(request, records)
    const member = resolveMember(group, request, records)
    const updated = updatedMember(member, request, context)
    const hasChanged = !sameMetadata(updated, member)
    if (hasChanged) records.push(memberMetadataRecord(groupId, updated))
    const topology = topologyAfter(group, request.topology)
    if (group.topology === undefined) records.push(topologyRecord(groupId, topology))
    const current = currentTopology(group, topology, this.services)
    const { configured } = current
    if (configured.problem === null) requireTasks(configured, request)
    const offsets = updatedOffsets(group.offsetsOf(memberId), request)
    // A static member can restart on another host without a rebalance.
    const isMoved = hasChanged && (request.instanceId === null || !samePlacement(updated, member))
    const epoch = this.#epoch(group, topology, current, isMoved, records)
    const target = this.#target(group, { member: updated, offsets }, epoch)
    records.push(...target.records)
    const owned = tasksOf(request)
    const reconciled = this.#reconcile(group, updated, target, owned)
    if (reconciled !== updated) records.push(currentAssignmentRecord(groupId, reconciled))
    this.timeouts.restartSession(groupId, memberId)
    if (request.shutdownApplication) group.shutdownRequestedBy ??= memberId
    const hasNewTasks = !sameTasks(member.assignedTasks, reconciled.assignedTasks)
    if ((hasNewTasks && reconciled.userEndpoint !== null) || !sameEndpoint(member, reconciled)) {
      group.endpointEpoch++
    }
    const sendsAssignment =
      request.memberEpoch === JOINING_MEMBER_EPOCH ||
      hasNewTasks ||
      hasOtherTasks(owned, reconciled)
    const status = [
      ...statusesOf(group, updated, target, configured.problem),
      ...(context.apiVersion >= VERSION_WITH_MISSING_TAGS ? missingTagsStatus(updated, epoch) : []),
    ]
    const response = this.#response(group, reconciled, request, sendsAssignment, status)
    group.taskOffsets.set(memberId, offsets)
    const { missingInternalTopics: missingTopics } = configured
    return { records, response: { response, missingTopics } }
  }

  /** @throws KafkaError GROUP_ID_NOT_FOUND, GROUP_MAX_SIZE_REACHED */
  #groupOf(
    { groupId, memberId, instanceId, memberEpoch }: StreamsGroupHeartbeatRequest,
    records: CoordinatorRecord[],
  ): StreamsGroup {
    const { groups, config } = this.services
    if (memberEpoch !== JOINING_MEMBER_EPOCH) {
      return groups.requireStreams(groupId, memberEpoch)
    }
    if (!groups.has(groupId)) return new StreamsGroup(groupId)
    if (groups.get(groupId)?.state === 'Empty') {
      // A streams group replaces an empty or offsets-only classic group.
      records.push(groupTombstone(groupId))
      return new StreamsGroup(groupId)
    }
    const group = groups.requireStreams(groupId)
    requireCapacity(group, memberId, config.streams.maxSize, 'streams', instanceId)
    return group
  }

  /** Bumps the group epoch if tasks may need to be reassigned. */
  #epoch(
    group: StreamsGroup,
    { epoch }: StreamsTopology,
    { configured, metadataHash }: CurrentTopology,
    hasChanged: boolean,
    records: CoordinatorRecord[],
  ): AssignedEpoch {
    const { groupId } = group
    const configs = this.settings.assignmentConfigs(groupId)
    const validatedTopologyEpoch = configured.problem === null ? epoch : NO_TOPOLOGY_EPOCH
    const isBumped =
      hasChanged ||
      metadataHash !== group.metadataHash ||
      validatedTopologyEpoch !== group.validatedTopologyEpoch ||
      !sameConfigs(configs, group.assignmentConfigs)
    const groupEpoch = isBumped ? group.groupEpoch + 1 : group.groupEpoch
    if (isBumped) {
      const written = { metadataHash, validatedTopologyEpoch, assignmentConfigs: configs }
      records.push(groupEpochRecord(group, { epoch: groupEpoch, ...written }))
      group.setMetadataRefreshed(this.services.clocks.logical.monotonicMs(), groupEpoch)
    }
    return { groupEpoch, topology: configured, configs }
  }

  #target(group: StreamsGroup, updated: MemberUpdate, epoch: AssignedEpoch): TaskTarget {
    const { groupId } = group
    if (group.isEmpty) this.targets.delay(group, () => this.#assignDelayed(groupId))
    return this.targets.update(group, updated, epoch)
  }

  /** Computes the first assignment after the initial rebalance delay. */
  #assignDelayed(groupId: string): readonly CoordinatorRecord[] {
    const group = this.services.groups.streams.get(groupId)
    // The topology is not configured until a second heartbeat arrives.
    if (group?.configured === undefined || group.isEmpty) return []
    const { groupEpoch, configured: topology, assignmentConfigs: configs } = group
    return this.targets.update(group, undefined, { groupEpoch, topology, configs }).records
  }

  #reconcile(
    { groupId, owners }: StreamsGroup,
    member: StreamsGroupMember,
    { epoch: targetEpoch, tasks: target }: TaskTarget,
    owned: Tasks | null,
  ): StreamsGroupMember {
    const next = reconcileTasks(member, { targetEpoch, target, owners, owned })
    if (sameProgress(next, member)) return member
    this.timeouts.afterReconciliation(groupId, next, member)
    return next
  }

  /** Builds the response, including the assignment if the member may not have it. */
  #response(
    group: StreamsGroup,
    member: StreamsGroupMember,
    { groupId, endpointInformationEpoch }: StreamsGroupHeartbeatRequest,
    sendsAssignment: boolean,
    status: Statuses,
  ): StreamsHeartbeatResponse {
    const { memberId, memberEpoch, assignedTasks } = member
    const { groups, metadata } = this.services
    const { endpointEpoch } = group
    const tasks = sendsAssignment ? taskFields(assignedTasks) : undefined
    return {
      errorCode: ErrorCode.NONE,
      memberId,
      memberEpoch,
      heartbeatIntervalMs: this.services.connections.heartbeatIntervalMs(
        groupId,
        this.settings.heartbeatIntervalMs(groupId),
      ),
      taskOffsetIntervalMs: this.settings.taskOffsetIntervalMs(groupId),
      acceptableRecoveryLag: this.settings.acceptableRecoveryLag(groupId),
      status,
      activeTasks: tasks?.activeTasks ?? null,
      standbyTasks: tasks?.standbyTasks ?? null,
      warmupTasks: tasks?.warmupTasks ?? null,
      // A new group reports its endpoint epoch only after it is persisted.
      endpointInformationEpoch: groups.has(groupId) ? endpointEpoch : 0,
      partitionsByUserEndpoint:
        endpointEpoch === endpointInformationEpoch
          ? null
          : partitionsByEndpoint(group, member, metadata),
    }
  }
}

function statusesOf(
  { topology, shutdownRequestedBy }: StreamsGroup,
  { topologyEpoch }: StreamsGroupMember,
  { delayedBy }: TaskTarget,
  problem: { readonly status: StreamsStatus; readonly detail: string } | null,
): Statuses {
  const statuses: Statuses[number][] = []
  const add = (statusCode: StreamsStatus, statusDetail: string) =>
    statuses.push({ statusCode, statusDetail })
  if (topology !== undefined && topologyEpoch < topology.epoch) {
    add(
      StreamsStatus.STALE_TOPOLOGY,
      `The member's topology epoch ${topologyEpoch} is behind the group's topology epoch ${topology.epoch}.`,
    )
  }
  if (delayedBy !== undefined) {
    add(StreamsStatus.ASSIGNMENT_DELAYED, `Assignment delayed due to the configured ${delayedBy}.`)
  }
  if (problem !== null) add(problem.status, problem.detail)
  if (shutdownRequestedBy !== undefined) {
    add(
      StreamsStatus.SHUTDOWN_APPLICATION,
      `Streams group member ${shutdownRequestedBy} encountered a fatal error and requested a ` +
        'shutdown for the entire application.',
    )
  }
  return statuses
}

function missingTagsStatus(
  { clientTags }: StreamsGroupMember,
  { configs }: AssignedEpoch,
): Statuses {
  const missing = requiredTagsOf(configs).filter((tag) => !clientTags.has(tag))
  if (missing.length === 0) return []
  const statusDetail =
    `Missing required client tags for rack-aware standby assignment: [${missing.join(', ')}]. ` +
    "Configure them via 'client.tag.<tagKey>' in your Streams config."
  return [{ statusCode: StreamsStatus.MISSING_CLIENT_TAGS, statusDetail }]
}

function sameConfigs(a: ReadonlyMap<string, string>, b: ReadonlyMap<string, string>): boolean {
  if (a.size !== b.size) return false
  for (const [name, value] of a) if (b.get(name) !== value) return false
  return true
}

const EMPTY_RESPONSE: StreamsHeartbeatResponse = {
  errorCode: ErrorCode.NONE,
  memberId: '',
  memberEpoch: 0,
  heartbeatIntervalMs: 0,
  taskOffsetIntervalMs: 0,
  status: [],
  endpointInformationEpoch: 0,
}

export function streamsLeaveResponse(
  memberId: string,
  memberEpoch: number,
): StreamsHeartbeatResponse {
  return { ...EMPTY_RESPONSE, memberId, memberEpoch }
}

export function streamsHeartbeatError(error: KafkaError): StreamsHeartbeatResponse {
  return { ...EMPTY_RESPONSE, errorCode: error.code, errorMessage: messageOf(error) }
}
