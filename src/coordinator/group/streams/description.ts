import type { Input } from '../../../protocol/codec/index.ts'
import { ErrorCode } from '../../../protocol/errors.ts'
import type { StreamsGroupDescribeResponse } from '../../../protocol/schema/streams-group-describe.ts'
import { stickyTaskAssignor } from './sticky-task-assignor.ts'
import type { StreamsGroup } from './streams-group.ts'
import type { StreamsGroupMember } from './streams-group-member.ts'
import { taskFields } from './tasks.ts'
import { describeTopology } from './topology.ts'

export type DescribedStreamsGroup = Input<typeof StreamsGroupDescribeResponse>['groups'][number]
type DescribedMember = DescribedStreamsGroup['members'][number]

/**
 * Builds a group's entry in the StreamsGroupDescribe response.
 *
 * @param latest the same group at the log end offset, which has the soft state
 */
export function describedStreamsGroup(group: StreamsGroup, latest = group): DescribedStreamsGroup {
  const { topology } = group
  const { configured } = latest
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    groupId: group.groupId,
    groupState: group.state,
    groupEpoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    topology: topology === undefined ? null : describeTopology(topology, configured),
    members: group.membersInOrder().map((member) => describedMember(group, latest, member)),
    assignorName: stickyTaskAssignor.name,
  }
}

export function streamsDescribeError(
  groupId: string,
  errorCode: ErrorCode,
  errorMessage: string | null,
): DescribedStreamsGroup {
  return {
    errorCode,
    errorMessage,
    groupId,
    groupState: '',
    groupEpoch: 0,
    assignmentEpoch: 0,
    topology: null,
    members: [],
  }
}

function describedMember(
  group: StreamsGroup,
  latest: StreamsGroup,
  member: StreamsGroupMember,
): DescribedMember {
  const { memberId, assignedTasks, clientTags } = member
  return {
    memberId,
    memberEpoch: member.memberEpoch,
    instanceId: member.instanceId,
    rackId: member.rackId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    topologyEpoch: member.topologyEpoch,
    processId: member.processId,
    userEndpoint: member.userEndpoint,
    clientTags: [...clientTags].map(([key, value]) => ({ key, value })),
    ...latest.offsetsOf(memberId),
    assignment: taskFields(assignedTasks),
    targetAssignment: taskFields(group.targetOf(memberId)),
    isClassic: false,
  }
}
