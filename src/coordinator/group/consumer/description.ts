import type { Input } from '../../../protocol/codec/index.ts'
import { ErrorCode } from '../../../protocol/errors.ts'
import type { ConsumerGroupDescribeResponse } from '../../../protocol/schema/consumer-group-describe.ts'
import type { GroupMetadata } from '../group-metadata.ts'
import { NO_TARGET } from '../modern/assignor.ts'
import { describedAssignment } from '../modern/described-assignment.ts'
import { preferredAssignor } from './assignors.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { type ConsumerGroupMember, usesClassicProtocol } from './consumer-group-member.ts'

export type DescribedConsumerGroup = Input<typeof ConsumerGroupDescribeResponse>['groups'][number]
type DescribedMember = DescribedConsumerGroup['members'][number]

/** The protocol that a member uses (KIP-1099). */
const MemberType = { CLASSIC: 0, CONSUMER: 1 } as const

/** Builds a group's entry in the ConsumerGroupDescribe response. */
export function describedConsumerGroup(
  group: ConsumerGroup,
  defaultAssignor: string,
  metadata: GroupMetadata,
): DescribedConsumerGroup {
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    groupId: group.groupId,
    groupState: group.state,
    groupEpoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    assignorName: preferredAssignor(group) ?? defaultAssignor,
    members: group.membersInOrder().map((member) => describedMember(group, member, metadata)),
  }
}

export function consumerDescribeError(
  groupId: string,
  errorCode: ErrorCode,
  errorMessage: string | null,
): DescribedConsumerGroup {
  return {
    errorCode,
    errorMessage,
    groupId,
    groupState: '',
    groupEpoch: 0,
    assignmentEpoch: 0,
    assignorName: '',
    members: [],
  }
}

function describedMember(
  group: ConsumerGroup,
  member: ConsumerGroupMember,
  metadata: GroupMetadata,
): DescribedMember {
  const { memberId, assignedPartitions, partitionsPendingRevocation } = member
  const assigned = new Map<string, number[]>()
  for (const assignment of [assignedPartitions, partitionsPendingRevocation]) {
    for (const [topicId, partitions] of assignment) {
      assigned.set(topicId, [...(assigned.get(topicId) ?? []), ...partitions.keys()])
    }
  }
  return {
    memberId,
    instanceId: member.instanceId,
    rackId: member.rackId,
    memberEpoch: member.memberEpoch,
    clientId: member.clientId,
    clientHost: member.clientHost,
    subscribedTopicNames: [...member.subscribedTopicNames],
    subscribedTopicRegex: member.subscribedTopicRegex,
    assignment: describedAssignment(assigned, metadata),
    targetAssignment: describedAssignment(
      group.targetAssignment.get(memberId) ?? NO_TARGET,
      metadata,
    ),
    memberType: usesClassicProtocol(member) ? MemberType.CLASSIC : MemberType.CONSUMER,
  }
}
