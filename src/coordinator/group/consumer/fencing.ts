import type { ConsumerGroupHeartbeatRequest } from '../../../protocol/schema/consumer-group-heartbeat.ts'
import type { CoordinatorRecord } from '../../runtime/record.ts'
import type { GroupServices } from '../group-services.ts'
import { atEpoch, NO_PARTITIONS } from '../modern/current-assignment.ts'
import { LEAVING_STATIC_MEMBER_EPOCH } from '../modern/modern-member.ts'
import { orphanedRegexes, topicsWithout } from '../modern/subscriptions.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerGroupMember } from './consumer-group-member.ts'
import type { Downgrade } from './downgrade.ts'
import {
  currentAssignmentRecord,
  groupEpochRecord,
  memberTombstones,
  regularExpressionTombstone,
  targetAssignmentMetadataRecord,
} from './records.ts'

/** Removes members that leave the group or time out. */
export class Fencing {
  private readonly services: GroupServices
  private readonly downgrade: Downgrade

  constructor(services: GroupServices, downgrade: Downgrade) {
    this.services = services
    this.downgrade = downgrade
  }

  /** The records that remove members (Kafka's `GroupMetadataManager.consumerGroupFenceMembers`). */
  fence(group: ConsumerGroup, members: readonly ConsumerGroupMember[]): CoordinatorRecord[] {
    if (members.length === 0) return []
    const { groupId, groupEpoch } = group
    if (this.downgrade.isDueWithout(group, members)) {
      const reason = 'the last consumer protocol member left the group'
      return this.downgrade.withoutMembers(group, members, reason)
    }
    const regexes = orphanedRegexes(group, members)
    const topics = topicsWithout(group, members, regexes)
    const metadataHash = this.services.topicHashes.ofGroup(topics.keys())
    return [
      ...members.flatMap(({ memberId }) => memberTombstones(groupId, memberId)),
      ...regexes.map((regex) => regularExpressionTombstone(groupId, regex)),
      groupEpochRecord(groupId, groupEpoch + 1, metadataHash),
      // An empty group has nothing to assign, and its next member does not wait for the interval.
      ...(members.length < group.size
        ? []
        : [targetAssignmentMetadataRecord(groupId, groupEpoch + 1, 0)]),
    ]
  }
}

/**
 * Removes a member (Kafka's `GroupMetadataManager.consumerGroupLeave`). A static member may leave
 * temporarily, and then keeps its partitions until its session expires.
 *
 * @throws KafkaError UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID
 */
export function leave(
  group: ConsumerGroup,
  { memberId, instanceId, memberEpoch }: ConsumerGroupHeartbeatRequest,
  fencing: Fencing,
): readonly CoordinatorRecord[] {
  if (instanceId === null) return fencing.fence(group, [group.requireMember(memberId)])
  const member = group.requireStaticMember(memberId, instanceId)
  return memberEpoch === LEAVING_STATIC_MEMBER_EPOCH
    ? [currentAssignmentRecord(group.groupId, asLeftStaticMember(member))]
    : fencing.fence(group, [member])
}

/** Keeps the partitions at assignment epoch 0, so they are valid for any returning member. */
function asLeftStaticMember(member: ConsumerGroupMember): ConsumerGroupMember {
  return {
    ...member,
    memberEpoch: LEAVING_STATIC_MEMBER_EPOCH,
    assignedPartitions: atEpoch(member.assignedPartitions, 0),
    partitionsPendingRevocation: NO_PARTITIONS,
  }
}
