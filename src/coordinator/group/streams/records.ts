import type { AnyMessage } from '../../../protocol/codec/index.ts'
import {
  StreamsGroupCurrentMemberAssignmentKey,
  type StreamsGroupCurrentMemberAssignmentValue,
  StreamsGroupMemberMetadataKey,
  type StreamsGroupMemberMetadataValue,
  StreamsGroupMetadataKey,
  type StreamsGroupMetadataValue,
  StreamsGroupTargetAssignmentMemberKey,
  type StreamsGroupTargetAssignmentMemberValue,
  StreamsGroupTargetAssignmentMetadataKey,
  type StreamsGroupTargetAssignmentMetadataValue,
  StreamsGroupTopologyKey,
} from '../../../protocol/schema/streams-group-records.ts'
import type { CoordinatorRecord } from '../../runtime/record.ts'
import type { EpochAssignment } from '../modern/current-assignment.ts'
import type { StreamsGroup } from './streams-group.ts'
import { type StreamsGroupMember, stateValue } from './streams-group-member.ts'
import type { Tasks } from './tasks.ts'
import { taskFields, taskLists } from './tasks.ts'
import type { StreamsTopology } from './topology.ts'

/** The streams group records (Kafka's `StreamsCoordinatorRecordHelpers`). */

/** The version of all these records in Kafka 4.4. */
const VERSION = 0

function record<V>(schema: AnyMessage, key: unknown, value: V | null): CoordinatorRecord {
  return { type: schema.key, key, version: VERSION, value }
}

export function memberMetadataRecord(
  groupId: string,
  member: StreamsGroupMember,
): CoordinatorRecord {
  const { memberId } = member
  return record<StreamsGroupMemberMetadataValue>(
    StreamsGroupMemberMetadataKey,
    { groupId, memberId },
    {
      instanceId: member.instanceId,
      rackId: member.rackId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeoutMs: member.rebalanceTimeoutMs,
      topologyEpoch: member.topologyEpoch,
      processId: member.processId,
      userEndpoint: member.userEndpoint,
      clientTags: [...member.clientTags]
        .map(([key, value]) => ({ key, value }))
        .sort((a, b) => (a.key < b.key ? -1 : 1)),
    },
  )
}

export interface GroupEpoch {
  readonly epoch: number
  readonly metadataHash: bigint
  readonly validatedTopologyEpoch: number
  readonly assignmentConfigs: ReadonlyMap<string, string>
}

export function groupEpochRecord(
  { groupId, descriptionEpochs }: StreamsGroup,
  { epoch, metadataHash, validatedTopologyEpoch, assignmentConfigs }: GroupEpoch,
): CoordinatorRecord {
  return record<StreamsGroupMetadataValue>(
    StreamsGroupMetadataKey,
    { groupId },
    {
      epoch,
      metadataHash,
      validatedTopologyEpoch,
      ...descriptionEpochs,
      lastAssignmentConfigs: [...assignmentConfigs].map(([key, value]) => ({ key, value })),
    },
  )
}

export function topologyRecord(groupId: string, topology: StreamsTopology): CoordinatorRecord {
  return record(StreamsGroupTopologyKey, { groupId }, topology)
}

export function targetAssignmentRecord(
  groupId: string,
  memberId: string,
  tasks: Tasks,
): CoordinatorRecord {
  return record<StreamsGroupTargetAssignmentMemberValue>(
    StreamsGroupTargetAssignmentMemberKey,
    { groupId, memberId },
    taskFields(tasks),
  )
}

export function targetAssignmentMetadataRecord(
  groupId: string,
  assignmentEpoch: number,
  assignmentTimestamp: number,
): CoordinatorRecord {
  return record<StreamsGroupTargetAssignmentMetadataValue>(
    StreamsGroupTargetAssignmentMetadataKey,
    { groupId },
    { assignmentEpoch, assignmentTimestamp },
  )
}

export function currentAssignmentRecord(
  groupId: string,
  member: StreamsGroupMember,
): CoordinatorRecord {
  const { memberId, assignedTasks, tasksPendingRevocation } = member
  return record<StreamsGroupCurrentMemberAssignmentValue>(
    StreamsGroupCurrentMemberAssignmentKey,
    { groupId, memberId },
    {
      memberEpoch: member.memberEpoch,
      previousMemberEpoch: member.previousMemberEpoch,
      state: stateValue(member.state),
      activeTasks: withEpochs(assignedTasks.active),
      standbyTasks: withoutEpochs(assignedTasks.standby),
      warmupTasks: withoutEpochs(assignedTasks.warmup),
      activeTasksPendingRevocation: withEpochs(tasksPendingRevocation.active),
      standbyTasksPendingRevocation: withoutEpochs(tasksPendingRevocation.standby),
      warmupTasksPendingRevocation: withoutEpochs(tasksPendingRevocation.warmup),
    },
  )
}

function withEpochs(tasks: EpochAssignment) {
  return taskLists(tasks).map(({ subtopologyId, partitions }) => {
    const epochs = tasks.get(subtopologyId)!
    const assignmentEpochs = partitions.map((partition) => epochs.get(partition)!)
    return { subtopologyId, partitions, assignmentEpochs }
  })
}

function withoutEpochs(tasks: EpochAssignment) {
  return taskLists(tasks).map((each) => ({ ...each, assignmentEpochs: null }))
}

export function memberTombstones(groupId: string, memberId: string): CoordinatorRecord[] {
  const key = { groupId, memberId }
  return [
    record(StreamsGroupCurrentMemberAssignmentKey, key, null),
    record(StreamsGroupTargetAssignmentMemberKey, key, null),
    record(StreamsGroupMemberMetadataKey, key, null),
  ]
}

/** Returns the tombstones of an empty group. */
export function groupTombstones({ groupId }: StreamsGroup): CoordinatorRecord[] {
  return [
    record(StreamsGroupTargetAssignmentMetadataKey, { groupId }, null),
    record(StreamsGroupMetadataKey, { groupId }, null),
    record(StreamsGroupTopologyKey, { groupId }, null),
  ]
}
