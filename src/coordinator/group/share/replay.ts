import type { Clock } from '../../../env/time/clock.ts'
import {
  ShareGroupCurrentMemberAssignmentKey,
  ShareGroupMemberMetadataKey,
  ShareGroupMetadataKey,
  ShareGroupStatePartitionMetadataKey,
  type ShareGroupStatePartitionMetadataValue,
  ShareGroupTargetAssignmentMemberKey,
  type ShareGroupTargetAssignmentMemberValue,
  ShareGroupTargetAssignmentMetadataKey,
} from '../../../protocol/schema/share-group-records.ts'
import type { GroupStore } from '../group-store.ts'
import { type MemberAssignment, NO_TARGET } from '../modern/assignor.ts'
import { type ExtraRecordHandler, GroupReplay, type MemberRemoved } from '../modern/group-replay.ts'
import type { ShareGroup } from './share-group.ts'
import { withCurrentAssignment, withSubscription } from './share-group.ts'
import { statePartitionsOf } from './state-partitions.ts'

const types = {
  group: ShareGroupMetadataKey.key,
  member: ShareGroupMemberMetadataKey.key,
  currentAssignment: ShareGroupCurrentMemberAssignmentKey.key,
  target: ShareGroupTargetAssignmentMemberKey.key,
  targetMetadata: ShareGroupTargetAssignmentMetadataKey.key,
}

/** Creates the replayer for share group records. */
export function shareGroupReplay(store: GroupStore, clock: Clock, onMemberRemoved: MemberRemoved) {
  const replayState: ExtraRecordHandler<ShareGroup> = (
    group,
    _,
    value: ShareGroupStatePartitionMetadataValue | null,
  ) => {
    group.recordedState = value === null ? undefined : statePartitionsOf(value, clock.monotonicMs())
  }
  return new GroupReplay(
    {
      types,
      groups: store.share,
      persisted: (groupId) => store.persistedShare(groupId),
      unassigned: { assignedPartitions: NO_TARGET },
      withMetadata: withSubscription,
      withAssignment: withCurrentAssignment,
      targetOf: ({ topicPartitions }: ShareGroupTargetAssignmentMemberValue): MemberAssignment =>
        new Map(topicPartitions.map((each) => [each.topicId, new Set(each.partitions)])),
      extraRecords: new Map([[ShareGroupStatePartitionMetadataKey.key, replayState]]),
    },
    onMemberRemoved,
  )
}
