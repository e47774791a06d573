import type { MetadataImage } from '../../metadata/image.ts'
import { isTopicName } from '../../metadata/topic-name.ts'
import { type Handler, handler, type RequestContext } from '../../network/handler.ts'
import { ZERO_UUID } from '../../protocol/codec/index.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { explained } from '../../protocol/rejection.ts'
import { MetadataRequest, MetadataResponse } from '../../protocol/schema/metadata.ts'
import {
  AclOperation,
  type Authorizer,
  CLUSTER_NAME,
  isAllowedOnTopicOrCluster,
  ResourceType,
} from '../../security/authorizer.ts'
import { AUTHORIZED_OPERATIONS_OMITTED, authorizedOperations } from '../authorized-operations.ts'
import {
  AutoTopicCreation,
  type AutoTopicCreationServices,
} from '../cluster/auto-topic-creation.ts'
import type { DeletedTopics } from '../cluster/deleted-topics.ts'
import {
  aliveNodes,
  controllerIdFor,
  type TopicMetadata,
  TopicView,
} from '../cluster/metadata-view.ts'
import { isInternalTopic } from '../internal-topic.ts'
import { addResponseReason } from '../response-reasons.ts'

/** In this version, an empty topic list means all topics. */
const VERSION_WITHOUT_NULL = 0
/** First version that distinguishes a missing listener from a missing leader. */
const VERSION_WITH_LISTENER_NOT_FOUND = 6
/** First version that can identify topics by id (KIP-516). */
const VERSION_WITH_TOPIC_IDS = 12
/** First version with a top-level error code. */
const VERSION_WITH_ERROR_CODE = 13

const { UNKNOWN_TOPIC_OR_PARTITION, INVALID_TOPIC_EXCEPTION } = ErrorCode

export interface MetadataServices extends AutoTopicCreationServices {
  readonly metadata: MetadataImage
  readonly authorizer: Authorizer
  readonly deletedTopics: DeletedTopics
}

/**
 * Returns the brokers, topics and partition leaders (Kafka's
 * `KafkaApis.handleTopicMetadataRequest`).
 */
export const metadata = (services: MetadataServices): Handler => {
  const creation = new AutoTopicCreation(services)
  return handler(MetadataRequest, MetadataResponse, {
    handle: (context, request) => new MetadataQuery(services, context, request).run(creation),
    refuse: ({ topics }, { code }, { apiVersion }) => ({
      brokers: [],
      topics: (topics ?? []).map(({ name, topicId }) => failed(code, name ?? '', topicId)),
      errorCode: apiVersion >= VERSION_WITH_ERROR_CODE ? code : ErrorCode.NONE,
    }),
  })
}

function failed(errorCode: ErrorCode, name: string | null, topicId = ZERO_UUID): TopicMetadata {
  return {
    errorCode,
    name,
    topicId,
    isInternal: name !== null && isInternalTopic(name),
    partitions: [],
    topicAuthorizedOperations: AUTHORIZED_OPERATIONS_OMITTED,
  }
}

class MetadataQuery {
  readonly #image: MetadataImage
  readonly #all: boolean
  private readonly services: MetadataServices
  private readonly context: RequestContext
  private readonly request: MetadataRequest

  constructor(services: MetadataServices, context: RequestContext, request: MetadataRequest) {
    this.services = services
    this.context = context
    this.request = request
    const { topics } = request
    this.#image = services.metadata
    this.#all =
      topics === null || (topics.length === 0 && context.apiVersion === VERSION_WITHOUT_NULL)
  }

  run(creation: AutoTopicCreation) {
    this.#requireNames()
    const { found, failures } = this.#byId() ?? { found: this.#names(), failures: [] }
    const refused = [...failures]
    const described: string[] = []
    const created: string[] = []
    for (const name of found) {
      if (!this.#mayDescribe(name)) {
        if (!this.#all) refused.push(this.#unauthorized(name))
      } else if (!this.#shouldAutoCreate(name)) {
        described.push(name)
      } else if (!this.#mayCreate(name)) {
        refused.push(failed(ErrorCode.TOPIC_AUTHORIZATION_FAILED, name))
      } else {
        if (isTopicName(name)) created.push(name)
        if (this.#wasDeletedByClient(name)) refused.push(failed(UNKNOWN_TOPIC_OR_PARTITION, name))
        else described.push(name)
      }
    }
    const respond = (collisions: readonly string[] = []) =>
      this.#buildResponse([...refused, ...this.#describe(described, collisions)])
    // Respond after the creation, so that the client can use the new topics immediately.
    return created.length === 0 ? respond() : creation.create(created, this.context).then(respond)
  }

  #requireNames(): void {
    if (this.#all || this.context.apiVersion >= VERSION_WITH_TOPIC_IDS) return
    for (const { name, topicId } of this.request.topics ?? []) {
      if (name !== null && topicId === ZERO_UUID) continue
      const description = `before version ${VERSION_WITH_TOPIC_IDS}, a topic must have a name and the zero topicId`
      throw explained(ErrorCode.INVALID_REQUEST, description)
    }
  }

  /** Resolves topics by id, ignoring any names in the request. Returns undefined if it has no ids. */
  #byId(): { found: string[]; failures: TopicMetadata[] } | undefined {
    const given = (this.request.topics ?? []).map(({ topicId }) => topicId)
    const ids = [...new Set(given)].filter((id) => id !== ZERO_UUID)
    if (ids.length === 0) return undefined
    const { topicsById } = this.#image
    return {
      found: ids.flatMap((id) => topicsById.get(id)?.name ?? []),
      failures: ids
        .filter((id) => !topicsById.has(id))
        .map((id) => failed(ErrorCode.UNKNOWN_TOPIC_ID, null, id)),
    }
  }

  #names(): string[] {
    if (this.#all) return [...this.#image.topicsByName.keys()]
    const names = (this.request.topics ?? []).map(({ name }) => {
      // Apache Kafka fails on a null name with this generic error.
      if (name === null)
        throw explained(ErrorCode.UNKNOWN_SERVER_ERROR, 'a topic has neither a name nor an id')
      return name
    })
    return [...new Set(names)]
  }

  /**
   * Builds an authorization error that reveals the topic's existence only to a client that knows
   * its id.
   */
  #unauthorized(name: string): TopicMetadata {
    const byId = (this.request.topics ?? []).some(({ topicId }) => topicId !== ZERO_UUID)
    const error = ErrorCode.TOPIC_AUTHORIZATION_FAILED
    if (!byId) return { ...failed(error, name), isInternal: false }
    return failed(error, null, this.#image.topicsByName.get(name)?.id)
  }

  #shouldAutoCreate(name: string): boolean {
    const enabled = this.services.config.current.get('auto.create.topics.enable')
    if (this.#all || !enabled || !this.request.allowAutoTopicCreation) return false
    return !this.#image.topicsByName.has(name)
  }

  #wasDeletedByClient(name: string): boolean {
    return this.services.deletedTopics.take(this.context.peer, name)
  }

  #mayCreate(name: string): boolean {
    const { authorizer } = this.services
    return isAllowedOnTopicOrCluster(authorizer, this.context, AclOperation.CREATE, name)
  }

  #mayDescribe(topic: string): boolean {
    const { authorizer } = this.services
    const purpose = this.#all ? 'optional' : 'required'
    return authorizer.isAllowed(
      this.context,
      AclOperation.DESCRIBE,
      ResourceType.TOPIC,
      topic,
      purpose,
    )
  }

  /** @param collisions names that cannot be auto-created, so clients should not retry them */
  #describe(names: readonly string[], collisions: readonly string[]): TopicMetadata[] {
    const { apiVersion, listener } = this.context
    const view = new TopicView(this.#image, listener, {
      errorUnavailableEndpoints: apiVersion === 0,
      errorUnavailableListeners: apiVersion >= VERSION_WITH_LISTENER_NOT_FOUND,
    })
    return names.map((name) => {
      const topic = this.#image.topicsByName.get(name)
      const described = topic
        ? view.metadataOf(topic)
        : failed(
            isTopicName(name) && !collisions.includes(name)
              ? UNKNOWN_TOPIC_OR_PARTITION
              : INVALID_TOPIC_EXCEPTION,
            name,
          )
      if (!this.request.includeTopicAuthorizedOperations) return described
      return { ...described, topicAuthorizedOperations: this.#operationsOn(name) }
    })
  }

  #operationsOn(topic: string): number {
    return authorizedOperations(this.services.authorizer, this.context, ResourceType.TOPIC, topic)
  }

  #operationsOnCluster(): number {
    const { authorizer } = this.services
    const { CLUSTER } = ResourceType
    if (!this.request.includeClusterAuthorizedOperations) return AUTHORIZED_OPERATIONS_OMITTED
    if (
      !authorizer.isAllowed(
        this.context,
        AclOperation.DESCRIBE,
        CLUSTER,
        CLUSTER_NAME,
        'optional-logged',
      )
    )
      return 0
    return authorizedOperations(authorizer, this.context, CLUSTER, CLUSTER_NAME)
  }

  #buildResponse(topics: TopicMetadata[]) {
    for (const topic of topics) {
      if (topic.errorCode !== ErrorCode.NONE) addResponseReason(this.context, this.#image, topic)
    }
    return {
      brokers: aliveNodes(this.#image, this.context.listener),
      clusterId: this.#image.clusterId,
      controllerId: controllerIdFor(this.#image),
      topics,
      clusterAuthorizedOperations: this.#operationsOnCluster(),
    }
  }
}
