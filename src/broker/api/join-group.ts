import {
  explainInterruption,
  type JoinResponse,
  joinError,
} from '../../coordinator/group/classic/responses.ts'
import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts'
import { type Handler, handler, type RequestContext } from '../../network/handler.ts'
import { JoinGroupRequest, JoinGroupResponse } from '../../protocol/schema/join-group.ts'
import { AclOperation, type Authorizer, ResourceType } from '../../security/authorizer.ts'
import { requireGroup } from '../groups/group-access.ts'

/** First version whose response may have a null protocol name. */
const VERSION_WITH_NULL_PROTOCOL = 7

/** Joins a group. The response is delayed until all members have joined. */
export const joinGroup = ({
  groups,
  authorizer,
}: {
  readonly groups: GroupCoordinator
  readonly authorizer: Authorizer
}): Handler =>
  handler(JoinGroupRequest, JoinGroupResponse, {
    handle: async (context, request) => {
      requireGroup(authorizer, context, AclOperation.READ, request.groupId)
      const mayDescribe = (topic: string) =>
        authorizer.isAllowed(
          context,
          AclOperation.DESCRIBE,
          ResourceType.TOPIC,
          topic,
          'optional-logged',
        )
      const response = await groups.joinGroup(context, request, mayDescribe)
      explainInterruption(context, response.errorCode)
      return forVersion(context, response)
    },
    refuse: (_, { code }, context) => forVersion(context, joinError(code)),
  })

function forVersion({ apiVersion }: RequestContext, response: JoinResponse) {
  const isNull = response.protocolName === null && apiVersion < VERSION_WITH_NULL_PROTOCOL
  return isNull ? { ...response, protocolName: '' } : response
}
