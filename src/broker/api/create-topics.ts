import { type ApiError, apiError, duplicates, toApiError } from '../../controller/api-error.ts'
import { type Handler, handler, type RequestContext } from '../../network/handler.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { METADATA_TOPIC } from '../../protocol/metadata-topic.ts'
import { CreateTopicsRequest, CreateTopicsResponse } from '../../protocol/schema/create-topics.ts'
import { addDenial } from '../../security/acl/standard-authorizer.ts'
import {
  AclOperation,
  type Authorizer,
  isAllowedOnTopicOrCluster,
  ResourceType,
} from '../../security/authorizer.ts'
import { type ForwardingServices, forward } from '../cluster/forwarding.ts'

const { CREATE, DESCRIBE_CONFIGS } = AclOperation
const { TOPIC } = ResourceType

export interface CreateTopicsServices extends ForwardingServices {
  readonly authorizer: Authorizer
}

type TopicResponse = CreateTopicsResponse['topics'][number]

/**
 * Creates topics. They are usable when the response is sent (Kafka's
 * `ControllerApis.createTopics`).
 */
export const createTopics = (services: CreateTopicsServices): Handler =>
  handler(CreateTopicsRequest, CreateTopicsResponse, {
    handle: async (context, request) => {
      const errors = validateTopics(services, context, request)
      const topics = request.topics.filter(({ name }) => !errors.has(name))
      const refused = [...errors].map(([name, error]) => ({ name, ...error, configs: [] }))
      if (topics.length === 0) return { topics: refused }
      const forwarded = { ...request, topics }
      const { apiVersion } = context
      const response = await forward(
        services,
        'CreateTopics',
        apiVersion,
        forwarded,
        context,
        request.timeoutMs,
      )
      const created = response.topics.map((topic) =>
        hideUnauthorizedConfigs(services, context, topic),
      )
      return { ...response, topics: [...created, ...refused] }
    },
    refuse: ({ topics }, error) => ({
      topics: topics.map(({ name }) => ({ name, ...toApiError(error), configs: [] })),
    }),
  })

/** Returns the errors of the topics that are rejected without forwarding, by name. */
function validateTopics(
  { authorizer }: CreateTopicsServices,
  context: RequestContext,
  { topics }: CreateTopicsRequest,
): Map<string, ApiError> {
  const errors = new Map<string, ApiError>()
  const repeated = duplicates(topics, ({ name }) => name)
  for (const { name } of topics) {
    if (repeated.has(name)) {
      errors.set(name, apiError(ErrorCode.INVALID_REQUEST, 'Duplicate topic name.'))
    } else if (name === METADATA_TOPIC) {
      const message = `Creation of internal topic ${name} is prohibited.`
      errors.set(name, apiError(ErrorCode.INVALID_REQUEST, message))
    } else if (!isAllowedOnTopicOrCluster(authorizer, context, CREATE, name)) {
      errors.set(name, apiError(ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'Authorization failed.'))
    }
  }
  return errors
}

/** Hides the topic's configs from clients without DESCRIBE_CONFIGS permission. */
function hideUnauthorizedConfigs(
  { authorizer }: CreateTopicsServices,
  context: RequestContext,
  topic: TopicResponse,
): TopicResponse {
  const { name, errorCode } = topic
  if (errorCode !== ErrorCode.NONE) return topic
  if (authorizer.isAllowed(context, DESCRIBE_CONFIGS, TOPIC, name, 'optional')) return topic
  addDenial(context, { operation: DESCRIBE_CONFIGS, type: TOPIC, resourceName: name })
  return {
    ...topic,
    topicConfigErrorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
    numPartitions: -1,
    replicationFactor: -1,
    configs: [],
  }
}
