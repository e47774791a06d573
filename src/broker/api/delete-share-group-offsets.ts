import { type Handler, handler } from '../../network/handler.ts'
import { ZERO_UUID } from '../../protocol/codec/index.ts'
import { ErrorCode, errorText } from '../../protocol/errors.ts'
import {
  DeleteShareGroupOffsetsRequest,
  DeleteShareGroupOffsetsResponse,
} from '../../protocol/schema/delete-share-group-offsets.ts'
import { AclOperation, ResourceType } from '../../security/authorizer.ts'
import { requireGroup } from '../groups/group-access.ts'
import { requireShareProtocol } from '../share/share-protocol.ts'
import type { ShareGroupServices } from './share-group-heartbeat.ts'

/** Deletes an empty share group's offsets for the given topics (KIP-932). */
export const deleteShareGroupOffsets = (services: ShareGroupServices): Handler =>
  handler(DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse, {
    handle: async (context, request) => {
      const { groups, metadata, authorizer } = services
      requireShareProtocol(metadata)
      requireGroup(authorizer, context, AclOperation.DELETE, request.groupId)
      const mayRead = ({ topicName }: { readonly topicName: string }) =>
        authorizer.isAllowed(context, AclOperation.READ, ResourceType.TOPIC, topicName)
      const errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED
      const refused = request.topics
        .filter((topic) => !mayRead(topic))
        .map(({ topicName }) => ({
          topicName,
          topicId: ZERO_UUID,
          errorCode,
          errorMessage: errorText(errorCode),
        }))
      const topics = request.topics.filter(mayRead)
      const response = await groups.share.deleteOffsets({ ...request, topics })
      if (response.errorCode !== ErrorCode.NONE) return response
      return { ...response, responses: [...refused, ...response.responses] }
    },
    refuse: (_, { code }) => ({
      errorCode: code,
      errorMessage: errorText(code),
      responses: [],
    }),
  })
