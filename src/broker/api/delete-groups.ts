import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { DeleteGroupsRequest, DeleteGroupsResponse } from '../../protocol/schema/delete-groups.ts'
import { AclOperation, type Authorizer, ResourceType } from '../../security/authorizer.ts'

/** Deletes empty groups and their offsets (KIP-229). */
export const deleteGroups = ({
  groups,
  authorizer,
}: {
  readonly groups: GroupCoordinator
  readonly authorizer: Authorizer
}): Handler =>
  handler(DeleteGroupsRequest, DeleteGroupsResponse, {
    handle: async (context, { groupsNames }) => {
      const groupIds = [...new Set(groupsNames)]
      const isAllowed = (groupId: string) =>
        authorizer.isAllowed(context, AclOperation.DELETE, ResourceType.GROUP, groupId)
      const deleted = await groups.deleteGroups(context, groupIds.filter(isAllowed))
      const errorCode = ErrorCode.GROUP_AUTHORIZATION_FAILED
      const refused = groupIds.filter((groupId) => !isAllowed(groupId))
      return {
        results: [...deleted, ...refused.map((groupId) => ({ groupId, errorCode }))],
      }
    },
    refuse: ({ groupsNames }, { code }) => ({
      results: groupsNames.map((groupId) => ({ groupId, errorCode: code })),
    }),
  })
