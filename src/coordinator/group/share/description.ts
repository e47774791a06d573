import type { Input } from '../../../protocol/codec/index.js'
import { ErrorCode } from '../../../protocol/errors.js'
import type { ShareGroupDescribeResponse } from '../../../protocol/schema/share-group-describe.js'
import type { GroupMetadata } from '../group-metadata.js'
import { describedAssignment } from '../modern/described-assignment.js'
import type { ShareGroup } from './share-group.js'
import { simpleAssignor } from './simple-assignor.js'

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
