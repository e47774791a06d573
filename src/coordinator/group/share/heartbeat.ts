import type { Input } from '../../../protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import type {
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse,
} from '../../../protocol/schema/share-group-heartbeat.ts'
import { messageOf } from '../../response-error.ts'
import type { CoordinatorRecord } from '../../runtime/record.ts'
import type { Outcome } from '../../runtime/state-machine.ts'
import type { GroupMetadata } from '../group-metadata.ts'
import type { GroupRequestContext, GroupServices } from '../group-services.ts'
import type { MemberAssignment } from '../modern/assignor.ts'
import { sameSet } from '../modern/collections.ts'
import type { GroupSettings } from '../modern/group-settings.ts'
import { requireCapacity } from '../modern/modern-group.ts'
import { JOINING_MEMBER_EPOCH, LEAVING_MEMBER_EPOCH } from '../modern/modern-member.ts'
import { invalidRequest, requireNotBlank } from '../modern/request-validation.ts'
import { subscriptionAfter } from '../modern/subscriptions.ts'
import { sameTarget, type Target, type TargetAssignments } from '../modern/target-assignment.ts'
import { currentAssignmentRecord, memberSubscriptionRecord } from './records.ts'
import { ShareGroup, type ShareGroupMember, sameSubscription } from './share-group.ts'
import { partitionsToInitialize, type StateInitialization } from './state-initialization.ts'

export type ShareHeartbeatResponse = Input<typeof ShareGroupHeartbeatResponse>

export type ShareGroupTargets = TargetAssignments<ShareGroup, ShareGroupMember>

/**
 * ShareGroupHeartbeat from a member that joins or stays (Kafka's
 * `GroupMetadataManager.shareGroupHeartbeat`).
 */
export class ShareGroupHeartbeat {
  private readonly services: GroupServices
  private readonly settings: GroupSettings
  private readonly targets: ShareGroupTargets
  private readonly initialization: StateInitialization
  private readonly restartSession: (groupId: string, memberId: string) => void

  constructor(
    services: GroupServices,
    settings: GroupSettings,
    targets: ShareGroupTargets,
    initialization: StateInitialization,
    restartSession: (groupId: string, memberId: string) => void,
  ) {
    this.services = services
    this.settings = settings
    this.targets = targets
    this.initialization = initialization
    this.restartSession = restartSession
  }

  /** @throws KafkaError the error for the response */
  run(
    context: GroupRequestContext,
    request: ShareGroupHeartbeatRequest,
  ): Outcome<ShareHeartbeatResponse> {
    const { groupId, memberId, memberEpoch } = request
    const group = this.#groupOf(groupId, memberEpoch)
    requireCapacity(group, memberId, this.services.config.share.maxSize, 'share')
    const member = memberOf(group, memberId, memberEpoch)
    const updated = updatedMember(member, request, context)
    const records: CoordinatorRecord[] = []
    if (!sameSubscription(updated, member)) {
      records.push(memberSubscriptionRecord(groupId, updated))
    }
    const hasChanged = !sameSet(updated.subscribedTopicNames, member.subscribedTopicNames)
    const isPending = group.assignmentEpoch >= group.groupEpoch && group.hasUnassigned
    const target = this.targets.update(group, member, updated, hasChanged || isPending)
    records.push(...target.records)
    const isBumped = target.groupEpoch > group.groupEpoch
    const next = reconciled(updated, target, isBumped, this.services.metadata)
    if (next !== updated) records.push(currentAssignmentRecord(groupId, next))
    const { topics } = subscriptionAfter(group, member, updated)
    const missing = this.initialization.missing(group, topics.keys())
    records.push(...this.initialization.initializingRecords(group, missing))
    const toInitialize = partitionsToInitialize(group, target.groupEpoch, missing)
    this.restartSession(groupId, memberId)
    return {
      records,
      response: this.#response(request, member, next),
      completed: (error) => {
        if (error === null) this.initialization.start(groupId, toInitialize)
      },
    }
  }

  /** @throws KafkaError GROUP_ID_NOT_FOUND */
  #groupOf(groupId: string, memberEpoch: number): ShareGroup {
    const { groups } = this.services
    if (memberEpoch === JOINING_MEMBER_EPOCH && !groups.has(groupId)) return new ShareGroup(groupId)
    return groups.requireShare(groupId, memberEpoch)
  }

  /** Builds the response, including the assignment if the member may not have it. */
  #response(
    { groupId, memberEpoch, subscribedTopicNames }: ShareGroupHeartbeatRequest,
    before: ShareGroupMember,
    after: ShareGroupMember,
  ): ShareHeartbeatResponse {
    const sendsAssignment =
      memberEpoch === JOINING_MEMBER_EPOCH ||
      subscribedTopicNames !== null ||
      !sameTarget(before.assignedPartitions, after.assignedPartitions)
    return {
      errorCode: ErrorCode.NONE,
      memberId: after.memberId,
      memberEpoch: after.memberEpoch,
      heartbeatIntervalMs: this.services.connections.heartbeatIntervalMs(
        groupId,
        this.settings.heartbeatIntervalMs(groupId),
      ),
      assignment: sendsAssignment ? toResponseAssignment(after.assignedPartitions) : null,
    }
  }
}

function toResponseAssignment(assignment: MemberAssignment): ShareHeartbeatResponse['assignment'] {
  return {
    topicPartitions: [...assignment].map(([topicId, partitions]) => ({
      topicId,
      partitions: [...partitions].sort((a, b) => a - b),
    })),
  }
}

export function shareHeartbeatError(error: KafkaError): ShareHeartbeatResponse {
  return {
    errorCode: error.code,
    errorMessage: messageOf(error),
    memberId: null,
    memberEpoch: 0,
    heartbeatIntervalMs: 0,
    assignment: null,
  }
}

/**
 * Returns the member after validating its epoch. The previous epoch is accepted, since a response
 * may have been lost.
 *
 * @throws KafkaError UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH
 */
function memberOf(group: ShareGroup, memberId: string, received: number): ShareGroupMember {
  if (received === JOINING_MEMBER_EPOCH) return group.memberOrNew(memberId)
  const member = group.requireMember(memberId)
  const { memberEpoch, previousMemberEpoch } = member
  if (received === memberEpoch || received === previousMemberEpoch) return member
  const [comparison, detail] =
    received > memberEpoch
      ? ['greater', '']
      : ['smaller', `, and it does not match the previous member epoch (${previousMemberEpoch})`]
  throw new KafkaError(
    ErrorCode.FENCED_MEMBER_EPOCH,
    `The share group member has a ${comparison} member epoch (${received}) than the one known by the ` +
      `group coordinator (${memberEpoch})${detail}. The member must abandon all its partitions and rejoin.`,
  )
}

/** Applies the request's fields to the member. Omitted fields keep their values. */
function updatedMember(
  member: ShareGroupMember,
  { rackId, subscribedTopicNames }: ShareGroupHeartbeatRequest,
  { clientId, clientAddress }: GroupRequestContext,
): ShareGroupMember {
  return {
    ...member,
    rackId: rackId ?? member.rackId,
    subscribedTopicNames:
      subscribedTopicNames === null ? member.subscribedTopicNames : new Set(subscribedTopicNames),
    clientId: clientId ?? '',
    clientHost: `/${clientAddress}`,
  }
}

/**
 * Performs the checks that do not depend on group state (Kafka's
 * `GroupCoordinatorService.throwIfShareGroupHeartbeatRequestIsInvalid`).
 *
 * @throws KafkaError INVALID_REQUEST
 */
export function requireValidShareHeartbeat(request: ShareGroupHeartbeatRequest): void {
  const { memberEpoch, subscribedTopicNames } = request
  requireNotBlank(request.memberId, 'MemberId')
  requireNotBlank(request.groupId, 'GroupId')
  requireNotBlank(request.rackId, 'RackId')
  if (memberEpoch === JOINING_MEMBER_EPOCH) {
    if ((subscribedTopicNames ?? []).length > 0) return
    throw invalidRequest('SubscribedTopicNames must be set in first request.')
  }
  if (memberEpoch < LEAVING_MEMBER_EPOCH) throw invalidRequest('MemberEpoch is invalid.')
}

/**
 * Moves a member to its target, limited to its subscribed topics (Kafka's
 * `ShareGroupAssignmentBuilder`). Share groups have no revocation step.
 *
 * @param isBumped whether this heartbeat bumped the group epoch
 * @returns the same member object if nothing changes
 */
function reconciled(
  member: ShareGroupMember,
  { epoch, assignment }: Target,
  isBumped: boolean,
  metadata: GroupMetadata,
): ShareGroupMember {
  const hasMoved = member.memberEpoch !== epoch
  if (!hasMoved && !isBumped) return member
  const assignedPartitions = subscribedOf(member, assignment, metadata)
  if (hasMoved) {
    const { memberEpoch: previousMemberEpoch } = member
    return { ...member, memberEpoch: epoch, previousMemberEpoch, assignedPartitions }
  }
  if (sameTarget(member.assignedPartitions, assignedPartitions)) return member
  return { ...member, assignedPartitions }
}

function subscribedOf(
  { subscribedTopicNames }: ShareGroupMember,
  assignment: MemberAssignment,
  metadata: GroupMetadata,
): MemberAssignment {
  return new Map(
    [...assignment].filter(([topicId]) => {
      const name = metadata.topicById(topicId)?.name
      return name !== undefined && subscribedTopicNames.has(name)
    }),
  )
}
