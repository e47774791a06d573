import { randomUuid } from '../../../env/random.ts'
import type { Input } from '../../../protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { otherReason, RejectionError } from '../../../protocol/rejection.ts'
import type {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../../protocol/schema/consumer-group-heartbeat.ts'
import { messageOf } from '../../response-error.ts'
import type { CoordinatorRecord } from '../../runtime/record.ts'
import type { Outcome } from '../../runtime/state-machine.ts'
import { groupTombstone } from '../group-records.ts'
import type { GroupRequestContext, GroupServices } from '../group-services.ts'
import { sameSet } from '../modern/collections.ts'
import { type EpochAssignment, sameAssignment } from '../modern/current-assignment.ts'
import type { GroupSettings } from '../modern/group-settings.ts'
import { requireCapacity } from '../modern/modern-group.ts'
import {
  JOINING_MEMBER_EPOCH,
  LEAVING_MEMBER_EPOCH,
  LEAVING_STATIC_MEMBER_EPOCH,
} from '../modern/modern-member.ts'
import { invalidRequest, requireNotBlank } from '../modern/request-validation.ts'
import { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerGroupTargets } from './consumer-group-kind.ts'
import { type ConsumerGroupMember, sameMember } from './consumer-group-member.ts'
import { joiningMember, requireMemberEpoch } from './membership.ts'
import type { MemberReconciliation } from './reconciliation.ts'
import { memberSubscriptionRecord } from './records.ts'
import type { MayDescribe, RegexSubscriptions } from './regex-subscriptions.ts'
import type { MemberTimeouts } from './timeouts.ts'
import type { Upgrade, Upgraded } from './upgrade.ts'

export type ConsumerHeartbeatResponse = Input<typeof ConsumerGroupHeartbeatResponse>

/** The `rebalanceTimeoutMs` that means "same as in the previous heartbeat". */
const UNCHANGED = -1

/**
 * ConsumerGroupHeartbeat from a member that joins or stays (Kafka's
 * `GroupMetadataManager.consumerGroupHeartbeat`). Updates the member, updates the target assignment
 * if needed, and reconciles the member with it.
 */
export class ConsumerGroupHeartbeat {
  private readonly services: GroupServices
  private readonly settings: GroupSettings
  private readonly timeouts: MemberTimeouts
  private readonly regexes: RegexSubscriptions
  private readonly targets: ConsumerGroupTargets
  private readonly reconciliation: MemberReconciliation
  private readonly upgrade: Upgrade

  constructor(
    services: GroupServices,
    settings: GroupSettings,
    timeouts: MemberTimeouts,
    regexes: RegexSubscriptions,
    targets: ConsumerGroupTargets,
    reconciliation: MemberReconciliation,
    upgrade: Upgrade,
  ) {
    this.services = services
    this.settings = settings
    this.timeouts = timeouts
    this.regexes = regexes
    this.targets = targets
    this.reconciliation = reconciliation
    this.upgrade = upgrade
  }

  /** @throws KafkaError the error for the response */
  run(
    context: GroupRequestContext,
    request: ConsumerGroupHeartbeatRequest,
    mayDescribe: MayDescribe,
  ): Outcome<ConsumerHeartbeatResponse> {
    const { groupId, topicPartitions: owned } = request
    const records: CoordinatorRecord[] = []
    const { group, completed } = this.#groupOf(request, records)
    const { maxSize } = this.services.config.consumer
    requireCapacity(group, request.memberId, maxSize, 'consumer', request.instanceId)
    const member = this.#memberOf(group, request, records)
    const updated = updatedMember(member, request, context)
    if (!sameMember(updated, member)) records.push(memberSubscriptionRecord(groupId, updated))
    const topicsChanged = !sameSet(updated.subscribedTopicNames, member.subscribedTopicNames)
    const regex = this.regexes.update(group, member, updated, mayDescribe)
    records.push(...regex.records)
    const target = this.targets.update(
      group,
      member,
      updated,
      topicsChanged ||
        regex.change === 'resolved' ||
        this.targets.changesAssignor(group, member, updated),
    )
    records.push(...target.records)
    const reconciled = this.reconciliation.run(group, updated, target, {
      owned,
      hasSubscriptionChanged: topicsChanged || regex.change !== 'none',
    })
    records.push(...reconciled.records)
    this.timeouts.restartSession(groupId, updated.memberId)
    return {
      records,
      response: this.#response(request, member, reconciled.member),
      completed: (error) => {
        if (error === null) completed?.()
      },
    }
  }

  /** @throws KafkaError GROUP_ID_NOT_FOUND */
  #groupOf(
    { groupId, memberEpoch }: ConsumerGroupHeartbeatRequest,
    records: CoordinatorRecord[],
  ): Pick<Upgraded, 'group'> & Partial<Upgraded> {
    const { groups } = this.services
    const group = groups.find(groupId)
    if (group instanceof ConsumerGroup) return { group }
    const isJoining = memberEpoch === JOINING_MEMBER_EPOCH
    if (isJoining && group?.state === 'Empty') {
      // A consumer group replaces an empty or offsets-only classic group.
      records.push(groupTombstone(groupId))
      return { group: new ConsumerGroup(groupId) }
    }
    if (isJoining && group !== undefined) {
      const upgraded = this.upgrade.run(group)
      records.push(...upgraded.records)
      return upgraded
    }
    if (isJoining && !groups.has(groupId)) return { group: new ConsumerGroup(groupId) }
    throw groups.notFound(groupId, 'consumer', memberEpoch)
  }

  #memberOf(
    group: ConsumerGroup,
    request: ConsumerGroupHeartbeatRequest,
    records: CoordinatorRecord[],
  ): ConsumerGroupMember {
    const { instanceId, memberEpoch, topicPartitions } = request
    if (memberEpoch === JOINING_MEMBER_EPOCH) {
      const memberId = request.memberId || randomUuid(this.services.random)
      return joiningMember(group, memberId, instanceId, records)
    }
    const member =
      instanceId === null
        ? group.requireMember(request.memberId)
        : group.requireStaticMember(request.memberId, instanceId)
    requireMemberEpoch(member, memberEpoch, topicPartitions)
    return member
  }

  /** Builds the response, including the assignment if the member may not have it. */
  #response(
    request: ConsumerGroupHeartbeatRequest,
    before: ConsumerGroupMember,
    { memberId, memberEpoch, assignedPartitions }: ConsumerGroupMember,
  ): ConsumerHeartbeatResponse {
    const isFullRequest =
      request.rebalanceTimeoutMs !== UNCHANGED &&
      (request.subscribedTopicNames !== null || request.subscribedTopicRegex !== null) &&
      request.topicPartitions !== null
    const sendsAssignment =
      request.memberEpoch === JOINING_MEMBER_EPOCH ||
      isFullRequest ||
      this.services.connections.mayLackAssignment(request.groupId, memberId) ||
      !sameAssignment(before.assignedPartitions, assignedPartitions)
    return {
      errorCode: ErrorCode.NONE,
      memberId,
      memberEpoch,
      heartbeatIntervalMs: this.services.connections.heartbeatIntervalMs(
        request.groupId,
        this.settings.heartbeatIntervalMs(request.groupId),
      ),
      assignment: sendsAssignment ? toResponseAssignment(assignedPartitions) : null,
    }
  }
}

function toResponseAssignment(
  assignedPartitions: EpochAssignment,
): ConsumerHeartbeatResponse['assignment'] {
  return {
    topicPartitions: [...assignedPartitions].map(([topicId, partitions]) => ({
      topicId,
      partitions: [...partitions.keys()],
    })),
  }
}

export function consumerHeartbeatError(error: KafkaError): ConsumerHeartbeatResponse {
  return {
    errorCode: error.code,
    errorMessage: messageOf(error),
    memberId: null,
    memberEpoch: 0,
    heartbeatIntervalMs: 0,
    assignment: null,
  }
}

/** Applies the request's fields to the member. Omitted fields keep their values. */
function updatedMember(
  member: ConsumerGroupMember,
  request: ConsumerGroupHeartbeatRequest,
  context: GroupRequestContext,
): ConsumerGroupMember {
  const { rebalanceTimeoutMs, subscribedTopicNames } = request
  const clientId = context.clientId ?? ''
  const clientHost = `/${context.clientAddress}`
  const hasNoUpdates =
    request.instanceId === null &&
    request.rackId === null &&
    rebalanceTimeoutMs === UNCHANGED &&
    request.serverAssignor === null &&
    subscribedTopicNames === null &&
    request.subscribedTopicRegex === null
  // Most heartbeats carry no changes.
  if (
    hasNoUpdates &&
    member.clientId === clientId &&
    member.clientHost === clientHost &&
    member.classicMemberMetadata === null
  ) {
    return member
  }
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
    subscribedTopicNames:
      subscribedTopicNames === null ? member.subscribedTopicNames : new Set(subscribedTopicNames),
    subscribedTopicRegex: request.subscribedTopicRegex ?? member.subscribedTopicRegex,
    serverAssignorName: request.serverAssignor ?? member.serverAssignorName,
    assignedPartitions: member.assignedPartitions,
    partitionsPendingRevocation: member.partitionsPendingRevocation,
    // A classic member switches protocol with its first ConsumerGroupHeartbeat.
    classicMemberMetadata: null,
  }
}

/** The first version in which clients generate their own member ids (KIP-1082). */
const VERSION_WITH_CLIENT_MEMBER_ID = 1

/**
 * Performs the checks that do not depend on group state (Kafka's
 * `GroupCoordinatorService.throwIfConsumerGroupHeartbeatRequestIsInvalid`).
 *
 * @throws KafkaError INVALID_REQUEST, UNSUPPORTED_ASSIGNOR
 */
export function requireValidHeartbeat(
  request: ConsumerGroupHeartbeatRequest,
  apiVersion: number,
  assignors: readonly string[],
): void {
  const { memberEpoch, serverAssignor } = request
  const hasMemberId =
    apiVersion >= VERSION_WITH_CLIENT_MEMBER_ID ||
    memberEpoch > JOINING_MEMBER_EPOCH ||
    memberEpoch === LEAVING_MEMBER_EPOCH
  if (hasMemberId) requireNotBlank(request.memberId, 'MemberId')
  requireNotBlank(request.groupId, 'GroupId')
  requireNotBlank(request.instanceId, 'InstanceId')
  requireNotBlank(request.rackId, 'RackId')
  if (memberEpoch === JOINING_MEMBER_EPOCH) requireComplete(request)
  else if (memberEpoch === LEAVING_STATIC_MEMBER_EPOCH) {
    if (request.instanceId === null) throw invalidRequest("InstanceId can't be null.")
  } else if (memberEpoch < LEAVING_STATIC_MEMBER_EPOCH)
    throw invalidRequest('MemberEpoch is invalid.')
  if (serverAssignor !== null && !assignors.includes(serverAssignor)) {
    throw new KafkaError(
      ErrorCode.UNSUPPORTED_ASSIGNOR,
      `ServerAssignor ${serverAssignor} is not supported. ` +
        `Supported assignors: ${assignors.join(', ')}.`,
    )
  }
}

/** A joining member must send all its fields and own no partitions. */
function requireComplete(request: ConsumerGroupHeartbeatRequest): void {
  if (request.rebalanceTimeoutMs === UNCHANGED) {
    throw invalidRequest('RebalanceTimeoutMs must be provided in first request.')
  }
  if (request.topicPartitions?.length !== 0) {
    const description = `topicPartitions must be an empty array with the epoch 0, but is ${request.topicPartitions === null ? 'null' : 'not empty'}`
    const message = 'TopicPartitions must be empty when (re-)joining.'
    throw new RejectionError(ErrorCode.INVALID_REQUEST, otherReason(description), message)
  }
  if (request.subscribedTopicNames === null && request.subscribedTopicRegex === null) {
    throw invalidRequest(
      'Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.',
    )
  }
}
