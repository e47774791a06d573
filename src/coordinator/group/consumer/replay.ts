import { bucketsOfCopiedSet, inHashOrder } from '../../../protocol/java/hash.ts'
import {
  ConsumerGroupCurrentMemberAssignmentKey,
  ConsumerGroupMemberMetadataKey,
  ConsumerGroupMetadataKey,
  ConsumerGroupPartitionMetadataKey,
  ConsumerGroupRegularExpressionKey,
  type ConsumerGroupRegularExpressionValue,
  ConsumerGroupTargetAssignmentMemberKey,
  type ConsumerGroupTargetAssignmentMemberValue,
  ConsumerGroupTargetAssignmentMetadataKey,
} from '../../../protocol/schema/consumer-group-records.ts'
import type { GroupStore } from '../group-store.ts'
import type { MemberAssignment } from '../modern/assignor.ts'
import { NO_PARTITIONS } from '../modern/current-assignment.ts'
import { type ExtraRecordHandler, GroupReplay, type MemberRemoved } from '../modern/group-replay.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { withCurrentAssignment, withSubscription } from './consumer-group-member.ts'

const types = {
  group: ConsumerGroupMetadataKey.key,
  member: ConsumerGroupMemberMetadataKey.key,
  currentAssignment: ConsumerGroupCurrentMemberAssignmentKey.key,
  target: ConsumerGroupTargetAssignmentMemberKey.key,
  targetMetadata: ConsumerGroupTargetAssignmentMetadataKey.key,
}

const extraRecords = new Map<number, ExtraRecordHandler<ConsumerGroup>>([
  [
    ConsumerGroupPartitionMetadataKey.key,
    (group, _, value) => {
      group.hasSubscriptionMetadataRecord = value !== null
    },
  ],
  [
    ConsumerGroupRegularExpressionKey.key,
    (group, { regularExpression }, value: ConsumerGroupRegularExpressionValue | null) =>
      group.resolve(
        regularExpression,
        value === null
          ? undefined
          : {
              topics: new Set(value.topics),
              version: value.version,
              timestampMs: value.timestamp,
            },
      ),
  ],
])

/** Creates the replayer for consumer group records. */
export const consumerGroupReplay = (store: GroupStore, onMemberRemoved: MemberRemoved) =>
  new GroupReplay(
    {
      types,
      extraRecords,
      groups: store.consumer,
      persisted: (groupId) => store.persistedConsumer(groupId),
      unassigned: { assignedPartitions: NO_PARTITIONS, partitionsPendingRevocation: NO_PARTITIONS },
      withMetadata: withSubscription,
      withAssignment: withCurrentAssignment,
      targetOf: ({ topicPartitions }: ConsumerGroupTargetAssignmentMemberValue): MemberAssignment =>
        new Map(topicPartitions.map((each) => [each.topicId, inSetOrder(each.partitions)])),
    },
    onMemberRemoved,
  )

/** Orders the partitions like the Java set over which Kafka's assignors iterate. */
function inSetOrder(partitions: readonly number[]): ReadonlySet<number> {
  return new Set(inHashOrder(partitions, (hash) => hash, bucketsOfCopiedSet(partitions.length)))
}
