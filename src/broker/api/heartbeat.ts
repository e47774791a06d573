import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { HeartbeatRequest, HeartbeatResponse } from '../../protocol/schema/heartbeat.ts'
import { AclOperation, type Authorizer } from '../../security/authorizer.ts'
import { requireGroup } from '../groups/group-access.ts'

/** Keeps a member's session alive and reports whether its group is rebalancing. */
export const heartbeat = ({
  groups,
  authorizer,
}: {
  readonly groups: GroupCoordinator
  readonly authorizer: Authorizer
}): Handler =>
  handler(HeartbeatRequest, HeartbeatResponse, {
    handle: (context, request) => {
      requireGroup(authorizer, context, AclOperation.READ, request.groupId)
      return groups.heartbeat(context, request)
    },
    refuse: (_, { code }) => ({ errorCode: code }),
  })
