import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import type { CoordinatorRecord } from '../../runtime/record.ts'
import { NO_TARGET } from '../modern/assignor.ts'
import type { EpochAssignment, OwnedPartitions } from '../modern/current-assignment.ts'
import { JOINING_MEMBER_EPOCH, requireReleased } from '../modern/modern-member.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { type ConsumerGroupMember, usesClassicProtocol } from './consumer-group-member.ts'
import {
  currentAssignmentRecord,
  memberSubscriptionRecord,
  memberTombstones,
  targetAssignmentRecord,
} from './records.ts'

/**
 * Returns the member for a join. A static member inherits its previous incarnation's assignment.
 *
 * @param records receives the records for that replacement
 * @param protocol the protocol of the join; classic members never release their instance id
 * @throws KafkaError UNRELEASED_INSTANCE_ID
 */
export function joiningMember(
  group: ConsumerGroup,
  memberId: string,
  instanceId: string | null,
  records: CoordinatorRecord[],
  protocol: 'consumer' | 'classic' = 'consumer',
): ConsumerGroupMember {
  const former = group.staticMember(instanceId)
  if (former === undefined) return group.memberOrNew(memberId)
  if (protocol === 'consumer' && !usesClassicProtocol(former)) {
    requireReleased(former, memberId)
  }
  const member: ConsumerGroupMember = {
    ...former,
    memberId,
    memberEpoch: JOINING_MEMBER_EPOCH,
    previousMemberEpoch: JOINING_MEMBER_EPOCH,
  }
  const { groupId, targetAssignment } = group
  const target = targetAssignment.get(former.memberId) ?? NO_TARGET
  // If the id is unchanged, the member and its session must not be removed.
  if (former.memberId !== memberId) records.push(...memberTombstones(groupId, former.memberId))
  records.push(
    memberSubscriptionRecord(groupId, member),
    targetAssignmentRecord(groupId, memberId, target),
    currentAssignmentRecord(groupId, member),
  )
  return member
}

/**
 * Validates the member epoch. The previous epoch is accepted, since a response may have been lost,
 * provided that the member owns only partitions assigned to it.
 *
 * @throws KafkaError FENCED_MEMBER_EPOCH
 */
export function requireMemberEpoch(
  member: ConsumerGroupMember,
  received: number,
  owned: OwnedPartitions,
): void {
  const { memberEpoch, previousMemberEpoch, assignedPartitions } = member
  if (received === memberEpoch) return
  const isGreater = received > memberEpoch
  const hasMissedResponse = received === previousMemberEpoch && isSubset(owned, assignedPartitions)
  if (!isGreater && hasMissedResponse) return
  throw new KafkaError(
    ErrorCode.FENCED_MEMBER_EPOCH,
    `The consumer group member has a ${isGreater ? 'greater' : 'smaller'} member epoch ` +
      `(${received}) than the one known by the group coordinator (${memberEpoch}). ` +
      'The member must abandon all its partitions and rejoin.',
  )
}

function isSubset(owned: OwnedPartitions, assigned: EpochAssignment): boolean {
  if (owned === null) return false
  return owned.every(({ topicId, partitions }) => {
    const of = assigned.get(topicId)
    return of !== undefined && partitions.every((partition) => of.has(partition))
  })
}
