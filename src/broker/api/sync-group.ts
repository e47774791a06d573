import { explainInterruption, syncError } from '../../coordinator/group/classic/responses.ts'
import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { invalidField } from '../../protocol/rejection.ts'
import { SyncGroupRequest, SyncGroupResponse } from '../../protocol/schema/sync-group.ts'
import { AclOperation, type Authorizer } from '../../security/authorizer.ts'
import { requireGroup } from '../groups/group-access.ts'

/** First version in which members must send the protocol type and name (KIP-559). */
const VERSION_WITH_PROTOCOL = 5

/** Stores the leader's assignment, and returns each member's part once it is available. */
export const syncGroup = ({
  groups,
  authorizer,
}: {
  readonly groups: GroupCoordinator
  readonly authorizer: Authorizer
}): Handler =>
  handler(SyncGroupRequest, SyncGroupResponse, {
    handle: async (context, request) => {
      const { groupId, protocolType, protocolName } = request
      const hasProtocol = protocolType !== null && protocolName !== null
      if (context.apiVersion >= VERSION_WITH_PROTOCOL && !hasProtocol) {
        const field = protocolType === null ? 'protocolType' : 'protocolName'
        throw invalidField(
          ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
          field,
          'that of the JoinGroup response',
          null,
        )
      }
      requireGroup(authorizer, context, AclOperation.READ, groupId)
      const response = await groups.syncGroup(context, request)
      explainInterruption(context, response.errorCode)
      return response
    },
    refuse: (_, { code }) => syncError(code),
  })
