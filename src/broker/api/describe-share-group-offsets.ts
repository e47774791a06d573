import type {
  DescribedOffsets,
  OffsetsToDescribe,
} from '../../coordinator/group/share/offset-descriptions.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { addReason } from '../../network/rejections.ts'
import { ZERO_UUID } from '../../protocol/codec/index.ts'
import { ErrorCode, errorText } from '../../protocol/errors.ts'
import { otherReason } from '../../protocol/rejection.ts'
import {
  DescribeShareGroupOffsetsRequest,
  DescribeShareGroupOffsetsResponse,
} from '../../protocol/schema/describe-share-group-offsets.ts'
import { AclOperation, type Purpose, ResourceType } from '../../security/authorizer.ts'
import { requireShareProtocol } from '../share/share-protocol.ts'
import type { ShareGroupServices } from './share-group-heartbeat.ts'

type Topic = NonNullable<OffsetsToDescribe['topics']>[number]

/** Describes the start offsets and lag of share groups (KIP-932, KIP-1226). */
export const describeShareGroupOffsets = (services: ShareGroupServices): Handler =>
  handler(DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse, {
    handle: async (context, request) => {
      const { groups, metadata, authorizer } = services
      const { GROUP, TOPIC } = ResourceType
      requireShareProtocol(metadata)
      const may = (type: ResourceType, name: string, purpose?: Purpose) =>
        authorizer.isAllowed(context, AclOperation.DESCRIBE, type, name, purpose)
      const describe = async (group: OffsetsToDescribe): Promise<DescribedOffsets> => {
        const { groupId, topics } = group
        if (!may(GROUP, groupId)) return refused(groupId, ErrorCode.GROUP_AUTHORIZATION_FAILED)
        if (topics === null) {
          const described = await groups.share.describeOffsets(group)
          const visible = described.topics.filter(({ topicName }) =>
            may(TOPIC, topicName, 'optional-logged'),
          )
          return { ...described, topics: visible }
        }
        const allowed = topics.filter(({ topicName }) => may(TOPIC, topicName))
        const described = await groups.share.describeOffsets({ groupId, topics: allowed })
        if (described.errorCode === ErrorCode.UNKNOWN_SERVER_ERROR) {
          const reason = otherReason(
            'the group id or a list of partitions is empty, or a partition is negative',
          )
          addReason(context, described.errorCode, reason, { key: groupId })
        }
        if (described.errorCode !== ErrorCode.NONE) return described
        const forbidden = topics.filter((topic) => !allowed.includes(topic)).map(forbiddenTopic)
        return { ...described, topics: [...described.topics, ...forbidden] }
      }
      return { groups: await Promise.all(request.groups.map(describe)) }
    },
    refuse: ({ groups }, { code }) => ({
      groups: groups.map(({ groupId }) => refused(groupId, code)),
    }),
  })

function refused(groupId: string, errorCode: ErrorCode): DescribedOffsets {
  return { groupId, topics: [], errorCode }
}

function forbiddenTopic({ topicName, partitions }: Topic): DescribedOffsets['topics'][number] {
  const errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED
  return {
    topicName,
    topicId: ZERO_UUID,
    partitions: partitions.map((partitionIndex) => ({
      partitionIndex,
      startOffset: -1,
      leaderEpoch: 0,
      errorCode,
      errorMessage: errorText(errorCode),
    })),
  }
}
