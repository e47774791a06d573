import type { DescribedGroup, GroupCoordinator } from '../../coordinator/group/group-coordinator.ts'
import { describeError } from '../../coordinator/group/group-queries.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import {
  DescribeGroupsRequest,
  DescribeGroupsResponse,
} from '../../protocol/schema/describe-groups.ts'
import { AclOperation, type Authorizer, ResourceType } from '../../security/authorizer.ts'
import { authorizedOperations } from '../authorized-operations.ts'

/** Describes the state and members of classic groups. */
export const describeGroups = ({
  groups,
  authorizer,
}: {
  readonly groups: GroupCoordinator
  readonly authorizer: Authorizer
}): Handler =>
  handler(DescribeGroupsRequest, DescribeGroupsResponse, {
    handle: async (context, { groups: groupIds, includeAuthorizedOperations }) => {
      const { GROUP } = ResourceType
      const isAllowed = (groupId: string) =>
        authorizer.isAllowed(context, AclOperation.DESCRIBE, GROUP, groupId)
      const refused = groupIds.filter((groupId) => !isAllowed(groupId))
      const described = await groups.describeGroups(context, groupIds.filter(isAllowed))
      const withOperations = (group: DescribedGroup): DescribedGroup => {
        if (!includeAuthorizedOperations || group.errorCode !== ErrorCode.NONE) return group
        const operations = authorizedOperations(authorizer, context, GROUP, group.groupId)
        return { ...group, authorizedOperations: operations }
      }
      return {
        groups: [
          ...refused.map((groupId) => describeError(groupId, ErrorCode.GROUP_AUTHORIZATION_FAILED)),
          ...described.map(withOperations),
        ],
      }
    },
    refuse: ({ groups: groupIds }, { code }) => ({
      groups: groupIds.map((groupId) => describeError(groupId, code)),
    }),
  })
