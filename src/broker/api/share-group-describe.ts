import {
  type DescribedShareGroup,
  shareDescribeError,
} from '../../coordinator/group/share/description.ts'
import { type Handler, handler } from '../../network/handler.ts'
import {
  ShareGroupDescribeRequest,
  ShareGroupDescribeResponse,
} from '../../protocol/schema/share-group-describe.ts'
import { describeGroups } from '../groups/group-descriptions.ts'
import { requireShareProtocol } from '../share/share-protocol.ts'
import type { ShareGroupServices } from './share-group-heartbeat.ts'

/** Describes the state, members and assignments of share groups (KIP-932). */
export const shareGroupDescribe = ({ groups, metadata, authorizer }: ShareGroupServices): Handler =>
  handler(ShareGroupDescribeRequest, ShareGroupDescribeResponse, {
    handle: async (context, request) => {
      requireShareProtocol(metadata)
      const kind = {
        describe: (groupIds: readonly string[]) => groups.share.describe(groupIds),
        errorResult: shareDescribeError,
        topicsOf,
        forbiddenTopics:
          'The group has described topic(s) that the client is not authorized to describe.',
      }
      return { groups: await describeGroups(authorizer, context, request, kind) }
    },
    refuse: ({ groupIds }, { code }) => ({
      groups: groupIds.map((groupId) => shareDescribeError(groupId, code, null)),
    }),
  })

function topicsOf({ members }: DescribedShareGroup): string[] {
  return members.flatMap(({ assignment }) =>
    assignment.topicPartitions.map(({ topicName }) => topicName),
  )
}
