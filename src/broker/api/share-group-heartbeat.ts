import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts'
import { shareHeartbeatError } from '../../coordinator/group/share/heartbeat.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import {
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse,
} from '../../protocol/schema/share-group-heartbeat.ts'
import { AclOperation, type Authorizer, ResourceType } from '../../security/authorizer.ts'
import { requireGroup } from '../groups/group-access.ts'
import { requireShareMemberId, requireShareProtocol } from '../share/share-protocol.ts'

export interface ShareGroupServices {
  readonly groups: GroupCoordinator
  readonly metadata: MetadataImage
  readonly authorizer: Authorizer
}

/** Joins, refreshes or leaves a share group, and returns the member's assignment (KIP-932). */
export const shareGroupHeartbeat = ({
  groups,
  metadata,
  authorizer,
}: ShareGroupServices): Handler =>
  handler(ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse, {
    handle: (context, request) => {
      requireShareProtocol(metadata)
      requireGroup(authorizer, context, AclOperation.READ, request.groupId)
      requireShareMemberId(request.memberId)
      const mayDescribe = (topic: string) =>
        authorizer.isAllowed(context, AclOperation.DESCRIBE, ResourceType.TOPIC, topic)
      if (request.subscribedTopicNames?.every(mayDescribe) === false) {
        throw new KafkaError(ErrorCode.TOPIC_AUTHORIZATION_FAILED)
      }
      return groups.share.heartbeat(context, request)
    },
    refuse: (_, error) => ({ ...shareHeartbeatError(error), errorMessage: null }),
  })
