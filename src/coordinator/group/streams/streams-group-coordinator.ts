import { recording } from '../../../network/rejections.ts'
import { ErrorCode } from '../../../protocol/errors.ts'
import type { StreamsGroupHeartbeatRequest } from '../../../protocol/schema/streams-group-heartbeat.ts'
import { messageOf } from '../../response-error.ts'
import type { GroupPartitions } from '../group-partitions.ts'
import type { GroupRequestContext } from '../group-services.ts'
import { type DescribedStreamsGroup, streamsDescribeError } from './description.ts'
import { type StreamsHeartbeat, streamsHeartbeatError } from './heartbeat.ts'
import { requireValidStreamsHeartbeat } from './heartbeat-validation.ts'

/** The streams group APIs (KIP-1071). There is one method per API, and none of them rejects. */
export class StreamsGroupCoordinator {
  private readonly partitions: GroupPartitions

  constructor(partitions: GroupPartitions) {
    this.partitions = partitions
  }

  /** @param request the client must be authorized to describe the topics in it */
  async heartbeat(
    context: GroupRequestContext,
    request: StreamsGroupHeartbeatRequest,
  ): Promise<StreamsHeartbeat> {
    const onError = (error: unknown): StreamsHeartbeat => ({
      response: streamsHeartbeatError(this.partitions.responseError(error)),
      missingTopics: [],
    })
    try {
      requireValidStreamsHeartbeat(request)
    } catch (error) {
      return recording(context, onError)(this.partitions.responseError(error))
    }
    return this.partitions.runHeartbeat(
      context,
      request,
      ({ streams }) => streams.heartbeat(context, request),
      onError,
      ({ response }) => response.memberId,
    )
  }

  /** @returns one entry per group, in request order */
  describe(groupIds: readonly string[]): Promise<DescribedStreamsGroup[]> {
    return Promise.all(
      groupIds.map(async (groupId) => {
        if (groupId === '') {
          return streamsDescribeError(groupId, ErrorCode.INVALID_GROUP_ID, null)
        }
        return this.partitions.read(
          groupId,
          ({ queries }) => queries.describeStreams(groupId),
          (error) => streamsDescribeError(groupId, error.code, messageOf(error)),
        )
      }),
    )
  }
}
