import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { LeaveGroupRequest, LeaveGroupResponse } from '../../protocol/schema/leave-group.ts'
import { AclOperation, type Authorizer } from '../../security/authorizer.ts'
import { requireGroup } from '../groups/group-access.ts'

/** First version in which several members can leave at once (KIP-345). */
const VERSION_WITH_MEMBERS = 3

/** Removes members from a group, at their own or an administrator's request. */
export const leaveGroup = ({
  groups,
  authorizer,
}: {
  readonly groups: GroupCoordinator
  readonly authorizer: Authorizer
}): Handler =>
  handler(LeaveGroupRequest, LeaveGroupResponse, {
    handle: async (context, request) => {
      requireGroup(authorizer, context, AclOperation.READ, request.groupId)
      if (context.apiVersion >= VERSION_WITH_MEMBERS) return groups.leaveGroup(context, request)
      const members = [{ memberId: request.memberId, groupInstanceId: null, reason: null }]
      const { errorCode, members: left = [] } = await groups.leaveGroup(context, {
        ...request,
        members,
      })
      const failed = errorCode === ErrorCode.NONE ? left[0]?.errorCode : errorCode
      return { errorCode: failed ?? ErrorCode.NONE, members: [] }
    },
    refuse: (_, { code }) => ({ errorCode: code, members: [] }),
  })
