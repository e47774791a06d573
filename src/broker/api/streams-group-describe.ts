import { streamsDescribeError } from '../../coordinator/group/streams/description.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import {
  StreamsGroupDescribeRequest,
  StreamsGroupDescribeResponse,
} from '../../protocol/schema/streams-group-describe.ts'
import { describeGroups } from '../groups/group-descriptions.ts'
import { requireStreamsProtocol, topicsOf } from '../groups/streams-protocol.ts'
import type { StreamsGroupServices } from './streams-group-heartbeat.ts'

/** The status of every topology description, because only a Java plug-in can store one (KIP-1331). */
const NOT_STORED = 1

/** Describes the state, topology, members and tasks of streams groups (KIP-1071). */
export const streamsGroupDescribe = ({
  groups,
  metadata,
  config,
  authorizer,
}: StreamsGroupServices): Handler =>
  handler(StreamsGroupDescribeRequest, StreamsGroupDescribeResponse, {
    handle: async (context, request) => {
      requireStreamsProtocol(metadata, config)
      const described = describeGroups(authorizer, context, request, {
        describe: async (groupIds) => {
          const found = await groups.streams.describe(groupIds)
          if (!request.includeTopologyDescription) return found
          return found.map((group) =>
            group.errorCode === ErrorCode.NONE
              ? { ...group, topologyDescriptionStatus: NOT_STORED }
              : group,
          )
        },
        errorResult: streamsDescribeError,
        topicsOf: ({ topology }) => topicsOf(topology),
        forbiddenTopics:
          'The described group uses topics that the client is not authorized to describe.',
      })
      return { groups: await described }
    },
    refuse: ({ groupIds }, { code }) => ({
      groups: groupIds.map((groupId) => streamsDescribeError(groupId, code, null)),
    }),
  })
