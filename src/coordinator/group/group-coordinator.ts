import { addReason, addRejection, recording } from '../../network/rejections.ts'
import type { Input } from '../../protocol/codec/index.ts'
import { ErrorCode, type KafkaError } from '../../protocol/errors.ts'
import { fieldReason } from '../../protocol/rejection.ts'
import type { ConsumerGroupHeartbeatRequest } from '../../protocol/schema/consumer-group-heartbeat.ts'
import type { DeleteGroupsResponse } from '../../protocol/schema/delete-groups.ts'
import type { HeartbeatRequest, HeartbeatResponse } from '../../protocol/schema/heartbeat.ts'
import type { JoinGroupRequest, JoinGroupResponse } from '../../protocol/schema/join-group.ts'
import type { LeaveGroupRequest, LeaveGroupResponse } from '../../protocol/schema/leave-group.ts'
import type { ListGroupsRequest, ListGroupsResponse } from '../../protocol/schema/list-groups.ts'
import type { OffsetCommitRequest } from '../../protocol/schema/offset-commit.ts'
import type { OffsetDeleteRequest } from '../../protocol/schema/offset-delete.ts'
import type { SyncGroupRequest, SyncGroupResponse } from '../../protocol/schema/sync-group.ts'
import type { TxnOffsetCommitRequest } from '../../protocol/schema/txn-offset-commit.ts'
import { messageOf } from '../response-error.ts'
import { joinError, syncError } from './classic/responses.ts'
import { consumerDescribeError, type DescribedConsumerGroup } from './consumer/description.ts'
import {
  type ConsumerHeartbeatResponse,
  consumerHeartbeatError,
  requireValidHeartbeat,
} from './consumer/heartbeat.ts'
import type { MayDescribe } from './consumer/regex-subscriptions.ts'
import type { GroupCoordinatorConfig } from './group-config.ts'
import { type GroupCoordinatorOptions, GroupPartitions } from './group-partitions.ts'
import { type DescribedGroup, describeError } from './group-queries.ts'
import type { GroupRequestContext } from './group-services.ts'
import { fetchOffsets } from './offsets/offset-fetch.ts'
import {
  type OffsetCommitResult,
  type OffsetDeleteResult,
  type OffsetFetchGroup,
  type OffsetFetchGroupResult,
  offsetCommitError,
  type TxnOffsetCommitResult,
  txnOffsetCommitError,
  txnOffsetCommitOperation,
} from './offsets/responses.ts'
import { type LatestOffsets, OffsetDescriptions } from './share/offset-descriptions.ts'
import { ShareGroupCoordinator } from './share/share-group-coordinator.ts'
import { StreamsGroupCoordinator } from './streams/streams-group-coordinator.ts'

export type { DescribedConsumerGroup } from './consumer/description.ts'
export type { DescribedGroup } from './group-queries.ts'
export type {
  OffsetFetchGroup,
  OffsetFetchGroupResult,
} from './offsets/responses.ts'

export type DeletedGroup = Input<typeof DeleteGroupsResponse>['results'][number]

/**
 * Coordinates the groups and offsets in the `__consumer_offsets` partitions that this node leads.
 *
 * There is one method per API. Each resolves with a response, including errors, and never rejects.
 * As with Kafka's `KafkaApis`, the caller handles everything that needs cluster metadata or the
 * authorizer: unknown topics, topic ids and visibility.
 */
export class GroupCoordinator {
  readonly partitions: GroupPartitions
  readonly share: ShareGroupCoordinator
  readonly streams: StreamsGroupCoordinator
  readonly #config: GroupCoordinatorConfig

  /** @param latestOffsets looks up the end offsets of the partitions that share groups read */
  constructor(options: GroupCoordinatorOptions & { readonly latestOffsets: LatestOffsets }) {
    const { metadata, sharePersister, latestOffsets } = options
    this.partitions = new GroupPartitions(options)
    const descriptions = new OffsetDescriptions(metadata, sharePersister, latestOffsets)
    this.share = new ShareGroupCoordinator(this.partitions, descriptions)
    this.streams = new StreamsGroupCoordinator(this.partitions)
    this.#config = options.config
  }

  /** @param mayDescribe checks whether the client is authorized to describe a topic */
  joinGroup(
    context: GroupRequestContext,
    request: JoinGroupRequest,
    mayDescribe: MayDescribe,
  ): Promise<Input<typeof JoinGroupResponse>> {
    const { groupId, memberId, sessionTimeoutMs } = request
    const { groupMinSessionTimeoutMs, groupMaxSessionTimeoutMs } = this.#config
    if (groupId === '') return Promise.resolve(joinError(ErrorCode.INVALID_GROUP_ID, memberId))
    if (
      sessionTimeoutMs < groupMinSessionTimeoutMs ||
      sessionTimeoutMs > groupMaxSessionTimeoutMs
    ) {
      const expected = `${groupMinSessionTimeoutMs} to ${groupMaxSessionTimeoutMs}`
      const reason = fieldReason('sessionTimeoutMs', expected, sessionTimeoutMs)
      return Promise.resolve(
        joinError(addReason(context, ErrorCode.INVALID_SESSION_TIMEOUT, reason), memberId),
      )
    }
    return this.partitions.runJoin(
      context,
      { groupId, memberId, instanceId: request.groupInstanceId },
      ({ classicProtocol }) => classicProtocol.join(context, request, mayDescribe),
      ({ code }) => joinError(code),
      (response) => response.memberId,
    )
  }

  syncGroup(
    context: GroupRequestContext,
    request: SyncGroupRequest,
  ): Promise<Input<typeof SyncGroupResponse>> {
    const { groupId } = request
    if (groupId === '') return Promise.resolve(syncError(ErrorCode.INVALID_GROUP_ID))
    return this.partitions.runForMember(
      context,
      request,
      ({ classicProtocol }) => classicProtocol.sync(context, request),
      ({ code }) => syncError(code),
    )
  }

  async heartbeat(
    context: GroupRequestContext,
    request: HeartbeatRequest,
  ): Promise<Input<typeof HeartbeatResponse>> {
    const { groupId } = request
    if (groupId === '') return { errorCode: addReason(context, ErrorCode.INVALID_GROUP_ID) }
    const errorCode = await this.partitions.runForMember(
      context,
      request,
      ({ classicProtocol }) => classicProtocol.heartbeat(request),
      // The member need not react, and its session starts only when loading completes.
      ({ code }) => (code === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS ? ErrorCode.NONE : code),
    )
    return { errorCode }
  }

  /** @param request normalized to the form of version 3 and later */
  leaveGroup(
    context: GroupRequestContext,
    request: LeaveGroupRequest,
  ): Promise<Input<typeof LeaveGroupResponse>> {
    const { groupId, members } = request
    const errorResponse = (errorCode: ErrorCode) => ({ errorCode, members: [] })
    if (groupId === '') return Promise.resolve(errorResponse(ErrorCode.INVALID_GROUP_ID))
    return this.partitions.run(
      groupId,
      ({ classicProtocol }) => classicProtocol.leave(context, groupId, members),
      recording(context, ({ code }) => {
        if (code !== ErrorCode.UNKNOWN_MEMBER_ID) return errorResponse(code)
        // The group does not exist, so every member is unknown.
        const errorCode = ErrorCode.UNKNOWN_MEMBER_ID
        return {
          ...errorResponse(ErrorCode.NONE),
          members: members.map(({ memberId, groupInstanceId }) => ({
            memberId,
            groupInstanceId,
            errorCode,
          })),
        }
      }),
    )
  }

  /** @param request only existing and authorized topics, each with both its name and its id */
  offsetCommit(
    context: GroupRequestContext,
    request: OffsetCommitRequest,
  ): Promise<OffsetCommitResult> {
    return this.partitions.runForMember(
      context,
      request,
      ({ offsets }) => offsets.commit(context, request),
      ({ code }) => offsetCommitError(request, code),
    )
  }

  /**
   * Commits offsets in a transaction. The group's partition must already be in the transaction
   * (KIP-447) or is added by this request (KIP-890).
   *
   * @param request only existing and authorized topics
   */
  async txnOffsetCommit(
    context: GroupRequestContext,
    request: TxnOffsetCommitRequest,
  ): Promise<TxnOffsetCommitResult> {
    const { groupId, transactionalId, producerId, producerEpoch } = request
    if (groupId === '')
      return txnOffsetCommitError(request, addReason(context, ErrorCode.INVALID_GROUP_ID))
    const operation = txnOffsetCommitOperation(context.apiVersion)
    return this.partitions.runTransactional(
      groupId,
      { transactionalId, producerId, producerEpoch, operation },
      ({ offsets }) => offsets.commitTransactional(context, request),
      recording(context, ({ code }) => txnOffsetCommitError(request, code)),
    )
  }

  /**
   * Fetches the committed offsets of one group.
   *
   * @param group null topics means all; otherwise each topic has its name filled in. Response
   *   topics carry the name and the requested id.
   * @param requireStable whether pending transactional offsets cause UNSTABLE_OFFSET_COMMIT
   *   (KIP-447). The response then includes the commits in flight, and waits for them.
   */
  offsetFetch(
    context: GroupRequestContext,
    group: OffsetFetchGroup,
    requireStable: boolean,
  ): Promise<OffsetFetchGroupResult> {
    const { groupId } = group
    const onError = (error: KafkaError): OffsetFetchGroupResult => {
      addRejection(context, error, { key: groupId })
      // Consumers before Kafka 3.9 do not expect this error here, but retry NOT_COORDINATOR.
      const isUnavailable = error.code === ErrorCode.COORDINATOR_NOT_AVAILABLE
      return {
        groupId,
        topics: [],
        errorCode: isUnavailable ? ErrorCode.NOT_COORDINATOR : error.code,
      }
    }
    if (!requireStable) {
      return this.partitions.read(
        groupId,
        ({ committed }) => fetchOffsets(context, committed, group, false),
        onError,
      )
    }
    return this.partitions.run(
      groupId,
      (machine) => ({ records: [], response: fetchOffsets(context, machine, group, true) }),
      onError,
    )
  }

  offsetDelete(
    context: GroupRequestContext,
    request: OffsetDeleteRequest,
  ): Promise<OffsetDeleteResult> {
    const errorResponse = (errorCode: ErrorCode) => ({ errorCode, topics: [] })
    if (request.groupId === '') return Promise.resolve(errorResponse(ErrorCode.INVALID_GROUP_ID))
    return this.partitions.run(
      request.groupId,
      ({ offsets }) => offsets.delete(request),
      recording(context, ({ code }) => errorResponse(code)),
    )
  }

  /** @param mayDescribe checks whether the client is authorized to describe a topic */
  consumerGroupHeartbeat(
    context: GroupRequestContext,
    request: ConsumerGroupHeartbeatRequest,
    mayDescribe: MayDescribe,
  ): Promise<ConsumerHeartbeatResponse> {
    const { consumerGroupAssignors } = this.#config
    try {
      requireValidHeartbeat(request, context.apiVersion, consumerGroupAssignors)
    } catch (error) {
      return Promise.resolve(
        recording(context, consumerHeartbeatError)(this.partitions.responseError(error)),
      )
    }
    const heartbeat = () =>
      this.partitions.runHeartbeat(
        context,
        request,
        ({ consumer }) => consumer.heartbeat(context, request, mayDescribe),
        consumerHeartbeatError,
        ({ memberId }) => memberId,
      )
    const { regularExpressions } = this.partitions
    return (
      regularExpressions.check(request.subscribedTopicRegex)?.then(heartbeat, heartbeat) ??
      heartbeat()
    )
  }

  /** @returns one entry per group, in request order */
  describeConsumerGroups(
    _context: GroupRequestContext,
    groupIds: readonly string[],
  ): Promise<DescribedConsumerGroup[]> {
    return Promise.all(
      groupIds.map(async (groupId) => {
        if (groupId === '') return consumerDescribeError(groupId, ErrorCode.INVALID_GROUP_ID, null)
        return this.partitions.read(
          groupId,
          ({ queries }) => queries.describeConsumer(groupId),
          (error) => consumerDescribeError(groupId, error.code, messageOf(error)),
        )
      }),
    )
  }

  /** @returns one entry per group, in request order */
  describeGroups(
    { apiVersion }: GroupRequestContext,
    groupIds: readonly string[],
  ): Promise<DescribedGroup[]> {
    return Promise.all(
      groupIds.map((groupId) =>
        this.partitions.read(
          groupId,
          ({ queries }) => queries.describe(groupId, apiVersion),
          ({ code }) => describeError(groupId, code),
        ),
      ),
    )
  }

  async listGroups(
    _context: GroupRequestContext,
    request: ListGroupsRequest,
  ): Promise<Input<typeof ListGroupsResponse>> {
    const filter = {
      states: new Set(request.statesFilter.map((state) => state.toLowerCase().trim())),
      types: new Set(request.typesFilter.map((type) => type.toLowerCase())),
    }
    try {
      const lists = await this.partitions.readAll(({ queries }) => queries.list(filter))
      return { errorCode: ErrorCode.NONE, groups: lists.flat() }
    } catch (error) {
      return { errorCode: this.partitions.responseError(error).code, groups: [] }
    }
  }

  /** @returns one entry per group, in request order */
  deleteGroups(context: GroupRequestContext, groupIds: readonly string[]): Promise<DeletedGroup[]> {
    return Promise.all(
      groupIds.map(async (groupId) => ({
        groupId,
        errorCode: await this.#deleteGroup(context, groupId),
      })),
    )
  }

  /** Deletes the share state first, so that a failure leaves no orphaned state. */
  async #deleteGroup(context: GroupRequestContext, groupId: string): Promise<ErrorCode> {
    const { partitions } = this
    const codeOf = recording(context, ({ code }) => code, groupId)
    const errorCode = await partitions.run<ErrorCode>(
      groupId,
      ({ share }) => share.offsets.deleteState(groupId),
      codeOf,
    )
    if (errorCode !== ErrorCode.NONE) return errorCode
    return partitions.run<ErrorCode>(
      groupId,
      (machine) => ({ ...machine.deleteGroup(groupId), response: ErrorCode.NONE }),
      codeOf,
    )
  }
}
