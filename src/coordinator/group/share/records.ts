import type { AnyMessage } from '../../../protocol/codec/index.ts'
import {
  ShareGroupCurrentMemberAssignmentKey,
  type ShareGroupCurrentMemberAssignmentValue,
  ShareGroupMemberMetadataKey,
  type ShareGroupMemberMetadataValue,
  ShareGroupMetadataKey,
  type ShareGroupMetadataValue,
  ShareGroupStatePartitionMetadataKey,
  type ShareGroupStatePartitionMetadataValue,
  ShareGroupTargetAssignmentMemberKey,
  type ShareGroupTargetAssignmentMemberValue,
  ShareGroupTargetAssignmentMetadataKey,
  type ShareGroupTargetAssignmentMetadataValue,
} from '../../../protocol/schema/share-group-records.ts'
import type { CoordinatorRecord } from '../../runtime/record.ts'
import type { GroupMetadata } from '../group-metadata.ts'
import type { MemberAssignment } from '../modern/assignor.ts'
import type { ShareGroup, ShareGroupMember } from './share-group.ts'
import { type StatePartitions, statePartitionsValue } from './state-partitions.ts'

/** The share group records (Kafka's `GroupCoordinatorRecordHelpers`). */

/** The version of all these records in Kafka 4.4. */
const VERSION = 0
/** The only member state, since share group members reconcile in one step. */
const STABLE = 0

function record<V>(schema: AnyMessage, key: unknown, value: V | null): CoordinatorRecord {
  return { type: schema.key, key, version: VERSION, value }
}

export function memberSubscriptionRecord(
  groupId: string,
  { memberId, rackId, clientId, clientHost, subscribedTopicNames }: ShareGroupMember,
): CoordinatorRecord {
  return record<ShareGroupMemberMetadataValue>(
    ShareGroupMemberMetadataKey,
    { groupId, memberId },
    { rackId, clientId, clientHost, subscribedTopicNames: [...subscribedTopicNames].sort() },
  )
}

export function groupEpochRecord(
  groupId: string,
  epoch: number,
  metadataHash: bigint,
): CoordinatorRecord {
  const value = { epoch, metadataHash }
  return record<ShareGroupMetadataValue>(ShareGroupMetadataKey, { groupId }, value)
}

export function targetAssignmentRecord(
  groupId: string,
  memberId: string,
  assignment: MemberAssignment,
): CoordinatorRecord {
  return record<ShareGroupTargetAssignmentMemberValue>(
    ShareGroupTargetAssignmentMemberKey,
    { groupId, memberId },
    { topicPartitions: topicPartitions(assignment) },
  )
}

export function targetAssignmentMetadataRecord(
  groupId: string,
  assignmentEpoch: number,
  assignmentTimestamp: number,
): CoordinatorRecord {
  return record<ShareGroupTargetAssignmentMetadataValue>(
    ShareGroupTargetAssignmentMetadataKey,
    { groupId },
    { assignmentEpoch, assignmentTimestamp },
  )
}

export function currentAssignmentRecord(
  groupId: string,
  { memberId, memberEpoch, previousMemberEpoch, assignedPartitions }: ShareGroupMember,
): CoordinatorRecord {
  return record<ShareGroupCurrentMemberAssignmentValue>(
    ShareGroupCurrentMemberAssignmentKey,
    { groupId, memberId },
    {
      memberEpoch,
      previousMemberEpoch,
      state: STABLE,
      assignedPartitions: topicPartitions(assignedPartitions),
    },
  )
}

export function statePartitionsRecord(
  groupId: string,
  state: StatePartitions,
  metadata: GroupMetadata,
): CoordinatorRecord {
  const value = statePartitionsValue(state, metadata)
  return record<ShareGroupStatePartitionMetadataValue>(
    ShareGroupStatePartitionMetadataKey,
    { groupId },
    value,
  )
}

export function memberTombstones(groupId: string, memberId: string): CoordinatorRecord[] {
  const key = { groupId, memberId }
  return [
    record(ShareGroupCurrentMemberAssignmentKey, key, null),
    record(ShareGroupTargetAssignmentMemberKey, key, null),
    record(ShareGroupMemberMetadataKey, key, null),
  ]
}

/** Returns the tombstones of an empty group. */
export function groupTombstones({ groupId }: ShareGroup): CoordinatorRecord[] {
  return [
    record(ShareGroupTargetAssignmentMetadataKey, { groupId }, null),
    record(ShareGroupStatePartitionMetadataKey, { groupId }, null),
    record(ShareGroupMetadataKey, { groupId }, null),
  ]
}

function topicPartitions(assignment: MemberAssignment) {
  return [...assignment].map(([topicId, partitions]) => ({ topicId, partitions: [...partitions] }))
}
