import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ListGroupsRequest, ListGroupsResponse } from '../../protocol/schema/list-groups.ts'
import {
  AclOperation,
  type Authorizer,
  CLUSTER_NAME,
  ResourceType,
} from '../../security/authorizer.ts'

/** Lists the groups that this broker coordinates. */
export const listGroups = ({
  groups,
  authorizer,
}: {
  readonly groups: GroupCoordinator
  readonly authorizer: Authorizer
}): Handler =>
  handler(ListGroupsRequest, ListGroupsResponse, {
    handle: async (context, request) => {
      const response = await groups.listGroups(context, request)
      const may = (type: ResourceType, name: string) =>
        authorizer.isAllowed(context, AclOperation.DESCRIBE, type, name, 'optional')
      if (may(ResourceType.CLUSTER, CLUSTER_NAME)) return response
      const visible = response.groups.filter(({ groupId }) => may(ResourceType.GROUP, groupId))
      return { ...response, groups: visible }
    },
    refuse: (_, { code }) => ({ errorCode: code, groups: [] }),
  })
