import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts'
import {
  type StreamsHeartbeat,
  type StreamsHeartbeatResponse,
  streamsHeartbeatError,
} from '../../coordinator/group/streams/heartbeat.ts'
import { StreamsStatus } from '../../coordinator/group/streams/topology.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { isTopicName } from '../../metadata/topic-name.ts'
import { type Handler, handler, type RequestContext } from '../../network/handler.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import {
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse,
} from '../../protocol/schema/streams-group-heartbeat.ts'
import {
  AclOperation,
  type Authorizer,
  isAllowedOnTopicOrCluster,
  ResourceType,
} from '../../security/authorizer.ts'
import type { AutoTopicCreationServices } from '../cluster/auto-topic-creation.ts'
import { requireGroup } from '../groups/group-access.ts'
import { StreamsInternalTopics } from '../groups/streams-internal-topics.ts'
import { requireStreamsProtocol, topicsOf } from '../groups/streams-protocol.ts'
import { isInternalTopic } from '../internal-topic.ts'

const { CREATE, DESCRIBE, READ } = AclOperation
const { TOPIC } = ResourceType

/** Maximum number of failures listed in a status. The rest are only counted. */
const MAX_LISTED_FAILURES = 3

export interface StreamsGroupServices extends AutoTopicCreationServices {
  readonly groups: GroupCoordinator
  readonly metadata: MetadataImage
  readonly authorizer: Authorizer
}

/**
 * Joins, refreshes or leaves a streams group, and returns the member's tasks (KIP-1071). Creates
 * any missing internal topics.
 */
export const streamsGroupHeartbeat = (services: StreamsGroupServices): Handler => {
  const { groups, metadata, config, authorizer } = services
  const internalTopics = new StreamsInternalTopics(services)
  return handler(StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse, {
    handle: async (context, request) => {
      requireStreamsProtocol(metadata, config)
      requireGroup(authorizer, context, READ, request.groupId)
      const topics = topicsOf(request.topology)
      requireUsable(topics)
      const mayDescribe = (topic: string) => authorizer.isAllowed(context, DESCRIBE, TOPIC, topic)
      if (!topics.every(mayDescribe)) throw new KafkaError(ErrorCode.TOPIC_AUTHORIZATION_FAILED)
      const heartbeat = await groups.streams.heartbeat(context, request)
      return withInternalTopics(heartbeat, context, authorizer, internalTopics)
    },
    refuse: (_, error) => streamsHeartbeatError(error),
  })
}

/** @throws KafkaError STREAMS_INVALID_TOPOLOGY */
function requireUsable(topics: readonly string[]): void {
  const prohibited = topics.filter(isInternalTopic)
  if (prohibited.length > 0) {
    throw new KafkaError(
      ErrorCode.STREAMS_INVALID_TOPOLOGY,
      `Use of Kafka internal topics ${prohibited.join(',')} in a Kafka Streams topology is prohibited.`,
    )
  }
  const invalid = topics.filter((topic) => !isTopicName(topic))
  if (invalid.length === 0) return
  throw new KafkaError(
    ErrorCode.STREAMS_INVALID_TOPOLOGY,
    `Topic names ${invalid.join(',')} are not valid topic names.`,
  )
}

/** Starts creating the missing topics if the member is authorized, and reports any failures. */
function withInternalTopics(
  { response, missingTopics }: StreamsHeartbeat,
  context: RequestContext,
  authorizer: Authorizer,
  internalTopics: StreamsInternalTopics,
): StreamsHeartbeatResponse {
  if (missingTopics.length === 0) return response
  const names = missingTopics.map(({ name }) => name)
  const refused = names.filter(
    (name) => !isAllowedOnTopicOrCluster(authorizer, context, CREATE, name),
  )
  if (refused.length > 0) {
    return withDetail(response, `Unauthorized to CREATE on topics ${refused.join(', ')}.`)
  }
  // Retry after two heartbeat intervals.
  internalTopics.create(missingTopics, context, 2 * response.heartbeatIntervalMs)
  const failures = names.flatMap((name) => {
    const failure = internalTopics.failureOf(name)
    return failure === undefined ? [] : `${name} (${failure})`
  })
  if (failures.length === 0) return response
  const listed = failures.slice(0, MAX_LISTED_FAILURES).join(', ')
  const others = failures.length - MAX_LISTED_FAILURES
  return withDetail(
    response,
    `Creation failed: ${listed}${others > 0 ? ` and ${others} more` : ''}.`,
  )
}

/** Appends to the detail of the MISSING_INTERNAL_TOPICS status. */
function withDetail(response: StreamsHeartbeatResponse, detail: string): StreamsHeartbeatResponse {
  const status = response.status?.map((each) =>
    each.statusCode === StreamsStatus.MISSING_INTERNAL_TOPICS
      ? { ...each, statusDetail: `${each.statusDetail}; ${detail}` }
      : each,
  )
  return { ...response, status: status ?? [] }
}
