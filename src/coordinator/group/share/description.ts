import type { Input } from '../../../protocol/codec/index.ts'
import { ErrorCode } from '../../../protocol/errors.ts'
import type { ShareGroupDescribeResponse } from '../../../protocol/schema/share-group-describe.ts'
import type { GroupMetadata } from '../group-metadata.ts'
import { describedAssignment } from '../modern/described-assignment.ts'
import type { ShareGroup } from './share-group.ts'
import { simpleAssignor } from './simple-assignor.ts'

export type DescribedShareGroup = Input<typeof ShareGroupDescribeResponse>['groups'][number]

/** Builds a group's entry in the ShareGroupDescribe response. */
export function describedShareGroup(
  group: ShareGroup,
  metadata: GroupMetadata,
): DescribedShareGroup {
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    groupId: group.groupId,
    groupState: group.state,
    groupEpoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    assignorName: simpleAssignor.name,
    members: group.membersInOrder().map((member) => ({
      memberId: member.memberId,
      rackId: member.rackId,
      memberEpoch: member.memberEpoch,
      clientId: member.clientId,
      clientHost: member.clientHost,
      subscribedTopicNames: [...member.subscribedTopicNames],
      assignment: describedAssignment(member.assignedPartitions, metadata),
    })),
  }
}

export function shareDescribeError(
  groupId: string,
  errorCode: ErrorCode,
  errorMessage: string | null,
): DescribedShareGroup {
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
