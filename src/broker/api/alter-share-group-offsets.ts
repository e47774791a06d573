import { type Handler, handler } from '../../network/handler.ts'
import { ZERO_UUID } from '../../protocol/codec/index.ts'
import { ErrorCode, errorText } from '../../protocol/errors.ts'
import {
  AlterShareGroupOffsetsRequest,
  AlterShareGroupOffsetsResponse,
} from '../../protocol/schema/alter-share-group-offsets.ts'
import { AclOperation, ResourceType } from '../../security/authorizer.ts'
import { requireGroup } from '../groups/group-access.ts'
import { requireShareProtocol } from '../share/share-protocol.ts'
import type { ShareGroupServices } from './share-group-heartbeat.ts'

type Topics = AlterShareGroupOffsetsRequest['topics']

/** Sets the start offsets of an empty share group (KIP-932). */
export const alterShareGroupOffsets = (services: ShareGroupServices): Handler =>
  handler(AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse, {
    handle: async (context, request) => {
      const { groups, metadata, authorizer } = services
      requireShareProtocol(metadata)
      requireGroup(authorizer, context, AclOperation.READ, request.groupId)
      const errorOf = (topic: string): ErrorCode => {
        const mayRead = authorizer.isAllowed(context, AclOperation.READ, ResourceType.TOPIC, topic)
        if (!mayRead) return ErrorCode.TOPIC_AUTHORIZATION_FAILED
        return metadata.topicsByName.has(topic)
          ? ErrorCode.NONE
          : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
      }
      const topics = mergeByName(request.topics)
      const refused = topics.flatMap(({ topicName, partitions }) => {
        const errorCode = errorOf(topicName)
        if (errorCode === ErrorCode.NONE || partitions.length === 0) return []
        const errorMessage = errorText(errorCode)
        return {
          topicName,
          topicId: metadata.topicsByName.get(topicName)?.id ?? ZERO_UUID,
          partitions: partitions.map(({ partitionIndex }) => ({
            partitionIndex,
            errorCode,
            errorMessage,
          })),
        }
      })
      const valid = topics.filter(({ topicName }) => errorOf(topicName) === ErrorCode.NONE)
      const response = await groups.share.alterOffsets({ ...request, topics: valid })
      if (response.errorCode !== ErrorCode.NONE) return response
      return { ...response, responses: [...refused, ...response.responses] }
    },
    refuse: (_, { code }) => ({
      errorCode: code,
      errorMessage: errorText(code),
      responses: [],
    }),
  })

/** Merges duplicate topics in the request. */
function mergeByName(topics: Topics): Topics {
  const byName = new Map<string, Topics[number]>()
  for (const { topicName, partitions } of topics) {
    const topic = byName.getOrInsertComputed(topicName, () => ({ topicName, partitions: [] }))
    for (const partition of partitions) topic.partitions.push(partition)
  }
  return [...byName.values()]
}
