import { textsInHashOrder } from '../../../protocol/java/hash.ts'
import {
  StreamsGroupCurrentMemberAssignmentKey,
  StreamsGroupMemberMetadataKey,
  StreamsGroupMetadataKey,
  type StreamsGroupMetadataValue,
  StreamsGroupTargetAssignmentMemberKey,
  type StreamsGroupTargetAssignmentMemberValue,
  StreamsGroupTargetAssignmentMetadataKey,
  StreamsGroupTopologyKey,
  type StreamsGroupTopologyValue,
} from '../../../protocol/schema/streams-group-records.ts'
import type { GroupStore } from '../group-store.ts'
import { type ExtraRecordHandler, GroupReplay, type MemberRemoved } from '../modern/group-replay.ts'
import type { StreamsGroup } from './streams-group.ts'
import { NO_CURRENT_TASKS, tagsOf, withCurrentTasks, withMetadata } from './streams-group-member.ts'
import { type TaskIds, taskIdsOf } from './tasks.ts'

const types = {
  group: StreamsGroupMetadataKey.key,
  member: StreamsGroupMemberMetadataKey.key,
  currentAssignment: StreamsGroupCurrentMemberAssignmentKey.key,
  target: StreamsGroupTargetAssignmentMemberKey.key,
  targetMetadata: StreamsGroupTargetAssignmentMetadataKey.key,
}

const extraRecords = new Map<number, ExtraRecordHandler<StreamsGroup>>([
  [
    StreamsGroupTopologyKey.key,
    (group, _, value: StreamsGroupTopologyValue | null) => {
      group.topology = value ?? undefined
    },
  ],
])

/** Creates the replayer for streams group records. */
export const streamsGroupReplay = (store: GroupStore, onMemberRemoved: MemberRemoved) =>
  new GroupReplay(
    {
      types,
      extraRecords,
      groups: store.streams,
      persisted: (groupId) => store.persistedStreams(groupId),
      unassigned: { assignedTasks: NO_CURRENT_TASKS, tasksPendingRevocation: NO_CURRENT_TASKS },
      withMetadata,
      withAssignment: withCurrentTasks,
      targetOf: (value: StreamsGroupTargetAssignmentMemberValue) => ({
        active: taskIds(value.activeTasks),
        standby: taskIds(value.standbyTasks),
        warmup: taskIds(value.warmupTasks),
      }),
      onGroup: (group, value: StreamsGroupMetadataValue) => {
        group.validatedTopologyEpoch = value.validatedTopologyEpoch
        const { storedDescriptionTopologyEpoch, failedDescriptionTopologyEpoch } = value
        group.descriptionEpochs = { storedDescriptionTopologyEpoch, failedDescriptionTopologyEpoch }
        group.assignmentConfigs = tagsOf(value.lastAssignmentConfigs ?? [])
      },
    },
    onMemberRemoved,
  )

/** Orders the subtopologies like the Java map over which Kafka's assignor iterates. */
function taskIds(recorded: StreamsGroupTargetAssignmentMemberValue['activeTasks']): TaskIds {
  const byId = taskIdsOf(recorded)
  if (byId.size < 2) return byId
  return new Map(textsInHashOrder(byId.keys()).map((id) => [id, byId.get(id)!]))
}
