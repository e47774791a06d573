import { recording } from '../../../network/rejections.ts'
import { ErrorCode, errorText, type KafkaError } from '../../../protocol/errors.ts'
import type { AlterShareGroupOffsetsRequest } from '../../../protocol/schema/alter-share-group-offsets.ts'
import type { DeleteShareGroupOffsetsRequest } from '../../../protocol/schema/delete-share-group-offsets.ts'
import type { ShareGroupHeartbeatRequest } from '../../../protocol/schema/share-group-heartbeat.ts'
import { messageOf } from '../../response-error.ts'
import type { GroupPartitions } from '../group-partitions.ts'
import type { GroupRequestContext } from '../group-services.ts'
import { type DescribedShareGroup, shareDescribeError } from './description.ts'
import {
  requireValidShareHeartbeat,
  type ShareHeartbeatResponse,
  shareHeartbeatError,
} from './heartbeat.ts'
import type {
  DescribedOffsets,
  OffsetDescriptions,
  OffsetsToDescribe,
} from './offset-descriptions.ts'
import type { AlterOffsetsResponse, DeleteOffsetsResponse } from './offsets.ts'

/** The share group APIs (KIP-932). There is one method per API, and none of them rejects. */
export class ShareGroupCoordinator {
  private readonly partitions: GroupPartitions
  private readonly descriptions: OffsetDescriptions

  constructor(partitions: GroupPartitions, descriptions: OffsetDescriptions) {
    this.partitions = partitions
    this.descriptions = descriptions
  }

  heartbeat(
    context: GroupRequestContext,
    request: ShareGroupHeartbeatRequest,
  ): Promise<ShareHeartbeatResponse> {
    try {
      requireValidShareHeartbeat(request)
    } catch (error) {
      return Promise.resolve(
        recording(context, shareHeartbeatError)(this.partitions.responseError(error)),
      )
    }
    return this.partitions.runHeartbeat(
      context,
      request,
      ({ share }) => share.heartbeat(context, request),
      shareHeartbeatError,
      ({ memberId }) => memberId,
    )
  }

  /** @returns one entry per group, in request order */
  describe(groupIds: readonly string[]): Promise<DescribedShareGroup[]> {
    return Promise.all(
      groupIds.map(async (groupId) => {
        if (groupId === '') return shareDescribeError(groupId, ErrorCode.INVALID_GROUP_ID, null)
        return this.partitions.read(
          groupId,
          ({ queries }) => queries.describeShare(groupId),
          (error) =>
            shareDescribeError(groupId, error.code, messageOf(error) ?? errorText(error.code)),
        )
      }),
    )
  }

  /** @param group null topics means all topics with state; unknown topics get offset -1 */
  async describeOffsets({ groupId, topics }: OffsetsToDescribe): Promise<DescribedOffsets> {
    if (topics !== null) return this.descriptions.ofTopics(groupId, topics)
    return this.partitions.read<DescribedOffsets>(
      groupId,
      ({ queries }) => this.descriptions.of(groupId, queries.initializedPartitions(groupId)),
      ({ code }) => ({ groupId, topics: [], errorCode: code, errorMessage: errorText(code) }),
    )
  }

  /** @param request only existing and authorized topics */
  alterOffsets({ groupId, topics }: AlterShareGroupOffsetsRequest): Promise<AlterOffsetsResponse> {
    if (groupId === '') return Promise.resolve(errorResponse(ErrorCode.INVALID_GROUP_ID))
    return this.partitions.run<AlterOffsetsResponse>(
      groupId,
      ({ share }) => share.offsets.alter(groupId, topics),
      toErrorResponse,
    )
  }

  /** @param request only authorized topics */
  deleteOffsets(request: DeleteShareGroupOffsetsRequest): Promise<DeleteOffsetsResponse> {
    if (request.groupId === '') return Promise.resolve(errorResponse(ErrorCode.INVALID_GROUP_ID))
    return this.partitions.run<DeleteOffsetsResponse>(
      request.groupId,
      ({ share }) => share.offsets.delete(request),
      toErrorResponse,
    )
  }
}

function errorResponse(errorCode: ErrorCode, errorMessage = errorText(errorCode)) {
  return { errorCode, errorMessage, responses: [] }
}

function toErrorResponse(error: KafkaError) {
  return errorResponse(error.code, messageOf(error) ?? undefined)
}
