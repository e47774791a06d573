import type {
  GroupCoordinator,
  OffsetFetchGroup,
  OffsetFetchGroupResult,
} from '../../coordinator/group/group-coordinator.ts'
import { NO_OFFSET, partitionWithoutOffset } from '../../coordinator/group/offsets/responses.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { type Handler, handler, type RequestContext } from '../../network/handler.ts'
import { ZERO_UUID } from '../../protocol/codec/index.ts'
import { ErrorCode, type KafkaError } from '../../protocol/errors.ts'
import { OffsetFetchRequest, OffsetFetchResponse } from '../../protocol/schema/offset-fetch.ts'
import { AclOperation, type Authorizer, ResourceType } from '../../security/authorizer.ts'
import { GroupTopics } from '../groups/group-topics.ts'

/** First version with a group-level error code. */
const VERSION_WITH_ERROR = 2
/** First version that can query several groups (KIP-709). */
const VERSION_WITH_GROUPS = 8
/** First version that identifies topics by id (KIP-848). */
const VERSION_WITH_TOPIC_IDS = 10

type FetchTopic = NonNullable<OffsetFetchGroup['topics']>[number]
type TopicResponse = OffsetFetchGroupResult['topics'][number]
type PartitionResponse = TopicResponse['partitions'][number]

export interface OffsetFetchServices {
  readonly groups: GroupCoordinator
  readonly metadata: MetadataImage
  readonly authorizer: Authorizer
}

/** Returns the committed offsets of groups (Kafka's `KafkaApis.handleOffsetFetchRequest`). */
export const offsetFetch = (services: OffsetFetchServices): Handler =>
  handler(OffsetFetchRequest, OffsetFetchResponse, {
    handle: async (context, request) => {
      const query = new OffsetQuery(services, context, request.requireStable)
      const requested = groupsOf(context, request)
      const results = await Promise.all(requested.map((group) => query.run(group)))
      return buildResponse(context, requested, results)
    },
    refuse: (request, error, context) => {
      const requested = groupsOf(context, request)
      return buildResponse(
        context,
        requested,
        requested.map((group) => failedGroup(group, error)),
      )
    },
  })

class OffsetQuery {
  readonly #topics: GroupTopics
  readonly #byId: boolean
  private readonly services: OffsetFetchServices
  private readonly context: RequestContext
  private readonly requireStable: boolean

  constructor(services: OffsetFetchServices, context: RequestContext, requireStable: boolean) {
    this.services = services
    this.context = context
    this.requireStable = requireStable
    this.#byId = context.apiVersion >= VERSION_WITH_TOPIC_IDS
    const { metadata, authorizer } = services
    this.#topics = new GroupTopics(metadata, authorizer, context, this.#byId)
  }

  async run(group: OffsetFetchGroup): Promise<OffsetFetchGroupResult> {
    const { authorizer } = this.services
    const { DESCRIBE } = AclOperation
    if (!authorizer.isAllowed(this.context, DESCRIBE, ResourceType.GROUP, group.groupId)) {
      return { ...group, topics: [], errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED }
    }
    return group.topics === null ? this.#all(group) : this.#some(group, group.topics)
  }

  async #all(group: OffsetFetchGroup): Promise<OffsetFetchGroupResult> {
    const { groups, metadata } = this.services
    const response = await groups.offsetFetch(this.context, group, this.requireStable)
    const topics = response.topics.flatMap((topic): TopicResponse[] => {
      const name = topic.name ?? ''
      if (!this.#mayDescribe(name)) return []
      if (!this.#byId) return [topic]
      const topicId = metadata.topicsByName.get(name)?.id
      return topicId === undefined ? [] : [{ ...topic, topicId }]
    })
    return { ...response, topics }
  }

  async #some(
    group: OffsetFetchGroup,
    requested: readonly FetchTopic[],
  ): Promise<OffsetFetchGroupResult> {
    const found: FetchTopic[] = []
    const failed: TopicResponse[] = []
    for (const topic of requested) {
      const result = this.#topics.find(topic, AclOperation.DESCRIBE)
      // A deleted topic may still have committed offsets.
      if (typeof result !== 'number') found.push({ ...topic, ...result })
      else if (result === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) found.push(topic)
      else failed.push(failedTopic(topic, result))
    }
    const response = await this.services.groups.offsetFetch(
      this.context,
      { ...group, topics: found },
      this.requireStable,
    )
    if (response.errorCode !== ErrorCode.NONE) return response
    return { ...response, topics: [...response.topics, ...failed] }
  }

  #mayDescribe(topic: string): boolean {
    const { DESCRIBE } = AclOperation
    return this.services.authorizer.isAllowed(this.context, DESCRIBE, ResourceType.TOPIC, topic)
  }
}

/** Normalizes the request to the multi-group form of later versions. */
function groupsOf(
  { apiVersion }: RequestContext,
  { groupId, topics, groups }: OffsetFetchRequest,
): readonly OffsetFetchGroup[] {
  if (apiVersion >= VERSION_WITH_GROUPS) return groups
  const withIds = topics?.map((topic) => ({ ...topic, topicId: ZERO_UUID })) ?? null
  return [{ groupId, memberId: null, memberEpoch: -1, topics: withIds }]
}

function buildResponse(
  { apiVersion }: RequestContext,
  requested: readonly OffsetFetchGroup[],
  results: readonly OffsetFetchGroupResult[],
) {
  if (apiVersion >= VERSION_WITH_GROUPS) return { groups: [...results] }
  const { topics, errorCode = ErrorCode.NONE } = results[0]!
  const named = (of: readonly TopicResponse[]) =>
    of.map(({ name, partitions }) => ({
      name: name ?? '',
      partitions: apiVersion === 0 ? partitions.map(toVersion0) : partitions,
    }))
  if (errorCode === ErrorCode.NONE || apiVersion >= VERSION_WITH_ERROR) {
    return { topics: named(topics), errorCode }
  }
  const failed = requested[0]!.topics?.map((topic) => failedTopic(topic, errorCode)) ?? []
  return { topics: named(failed) }
}

/** Version 0 reports a partition without a committed offset as unknown. */
function toVersion0(partition: PartitionResponse): PartitionResponse {
  const isMissing =
    partition.committedOffset === NO_OFFSET && partition.errorCode === ErrorCode.NONE
  if (!isMissing) return partition
  return { ...partition, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }
}

function failedGroup({ groupId }: OffsetFetchGroup, { code }: KafkaError): OffsetFetchGroupResult {
  return { groupId, topics: [], errorCode: code }
}

function failedTopic({ name, topicId, partitionIndexes }: FetchTopic, code: number): TopicResponse {
  return {
    name,
    topicId,
    partitions: partitionIndexes.map((partition) => partitionWithoutOffset(partition, code)),
  }
}
