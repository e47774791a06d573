import { type ApiError, apiError, duplicates, toApiError } from '../../controller/api-error.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { type Handler, handler, type RequestContext } from '../../network/handler.ts'
import { ZERO_UUID } from '../../protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { DeleteTopicsRequest, DeleteTopicsResponse } from '../../protocol/schema/delete-topics.ts'
import {
  AclOperation,
  type Authorizer,
  isAllowedOnTopicOrCluster,
} from '../../security/authorizer.ts'
import type { DeletedTopics } from '../cluster/deleted-topics.ts'
import { type ForwardingServices, forward } from '../cluster/forwarding.ts'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts'

/** First version that supports TOPIC_DELETION_DISABLED. */
const VERSION_WITH_DELETION_DISABLED = 3
/** First version that identifies topics by id. */
const VERSION_WITH_TOPIC_IDS = 6

const { DELETE, DESCRIBE } = AclOperation

const { INVALID_REQUEST } = ErrorCode
const NEITHER = apiError(INVALID_REQUEST, 'Neither topic name nor id were specified.')
const BOTH = apiError(INVALID_REQUEST, 'You may not specify both topic name and topic id.')
const DUPLICATE_NAME = apiError(INVALID_REQUEST, 'Duplicate topic name.')
const DUPLICATE_ID = apiError(INVALID_REQUEST, 'Duplicate topic id.')
const DUPLICATE_TOPIC = apiError(
  INVALID_REQUEST,
  'The provided topic name maps to an ID that was already supplied.',
)
const FORBIDDEN = apiError(ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'Topic authorization failed.')
const UNKNOWN_NAME = apiError(
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  'This server does not host this topic-partition.',
)
const UNKNOWN_ID = apiError(ErrorCode.UNKNOWN_TOPIC_ID, 'This server does not host this topic ID.')

export interface DeleteTopicsServices extends ForwardingServices {
  readonly metadata: MetadataImage
  readonly authorizer: Authorizer
  readonly config: DynamicBrokerConfig
  readonly deletedTopics: DeletedTopics
}

type TopicResponse = DeleteTopicsResponse['responses'][number]

/** Deletes topics by name or id (Kafka's `ControllerApis.deleteTopics`). */
export const deleteTopics = (services: DeleteTopicsServices): Handler =>
  handler(DeleteTopicsRequest, DeleteTopicsResponse, {
    handle: (context, request) => new Deletion(services, context, request).run(),
    refuse: (request, error) => ({
      responses: requestedTopics(request).map((topic) => ({ ...topic, ...toApiError(error) })),
    }),
  })

interface NamedTopic {
  readonly name: string | null
  readonly topicId: string
}

function requestedTopics({ topicNames, topics }: DeleteTopicsRequest): NamedTopic[] {
  return [...topicNames.map((name) => ({ name, topicId: ZERO_UUID })), ...topics]
}

class Deletion {
  readonly #results: TopicResponse[] = []
  /** Topic names by id. */
  readonly #deletable = new Map<string, string>()
  private readonly services: DeleteTopicsServices
  private readonly context: RequestContext
  private readonly request: DeleteTopicsRequest

  constructor(
    services: DeleteTopicsServices,
    context: RequestContext,
    request: DeleteTopicsRequest,
  ) {
    this.services = services
    this.context = context
    this.request = request
  }

  async run() {
    const { request, context } = this
    this.#requireEnabled()
    this.#resolve(requestedTopics(request))
    if (this.#deletable.size > 0 || request.timeoutMs <= 0) {
      const { apiVersion } = context
      const { timeoutMs } = request
      const forwarded = { ...this.#deletion(), timeoutMs }
      const response = await forward(
        this.services,
        'DeleteTopics',
        apiVersion,
        forwarded,
        context,
        timeoutMs,
      )
      for (const each of response.responses) {
        const name = this.#deletable.get(each.topicId) ?? each.name
        this.#results.push({ ...each, name })
        if (name !== null && each.errorCode === ErrorCode.NONE) {
          this.services.deletedTopics.add(context.peer, name)
        }
      }
    }
    return { responses: this.#results }
  }

  /** Uses the client's version, which tells the controller which errors the client supports. */
  #deletion(): Pick<DeleteTopicsRequest, 'topics' | 'topicNames'> {
    if (this.context.apiVersion < VERSION_WITH_TOPIC_IDS) {
      return { topics: [], topicNames: [...this.#deletable.values()] }
    }
    const ids = [...this.#deletable.keys()]
    return { topics: ids.map((topicId) => ({ name: null, topicId })), topicNames: [] }
  }

  #requireEnabled(): void {
    if (this.services.config.current.get('delete.topic.enable')) return
    if (this.context.apiVersion >= VERSION_WITH_DELETION_DISABLED) {
      throw new KafkaError(ErrorCode.TOPIC_DELETION_DISABLED)
    }
    throw new KafkaError(INVALID_REQUEST, 'Topic deletion is disabled.')
  }

  #resolve(topics: readonly NamedTopic[]): void {
    const names: string[] = []
    const ids: string[] = []
    for (const { name, topicId } of topics) {
      if (name !== null && topicId !== ZERO_UUID) this.#reject(name, topicId, BOTH)
      else if (name !== null) names.push(name)
      else if (topicId !== ZERO_UUID) ids.push(topicId)
      else this.#reject(null, ZERO_UUID, NEITHER)
    }
    const repeatedNames = duplicates(names, (name) => name)
    const repeatedIds = duplicates(ids, (id) => id)
    for (const name of repeatedNames) this.#reject(name, ZERO_UUID, DUPLICATE_NAME)
    for (const id of repeatedIds) this.#reject(null, id, DUPLICATE_ID)
    for (const id of ids) if (!repeatedIds.has(id)) this.#addId(id)
    for (const name of names) if (!repeatedNames.has(name)) this.#addName(name, repeatedIds)
  }

  #addId(id: string): void {
    const name = this.services.metadata.topicsById.get(id)?.name
    if (name === undefined) this.#reject(null, id, UNKNOWN_ID)
    else if (this.#isAllowed(DELETE, name)) this.#deletable.set(id, name)
    else this.#reject(this.#isAllowed(DESCRIBE, name) ? name : null, id, FORBIDDEN)
  }

  /** Does not reveal a topic's existence or id to clients that may not describe or delete it. */
  #addName(name: string, repeatedIds: ReadonlySet<string>): void {
    const id = this.services.metadata.topicsByName.get(name)?.id
    if (!this.#isAllowed(DESCRIBE, name)) this.#reject(name, ZERO_UUID, FORBIDDEN)
    else if (id === undefined) this.#reject(name, ZERO_UUID, UNKNOWN_NAME)
    else if (!this.#isAllowed(DELETE, name)) this.#reject(name, ZERO_UUID, FORBIDDEN)
    else if (!repeatedIds.has(id) && !this.#deletable.has(id)) this.#deletable.set(id, name)
    else {
      this.#deletable.delete(id)
      this.#reject(name, id, DUPLICATE_TOPIC)
    }
  }

  #isAllowed(operation: AclOperation, topic: string): boolean {
    const { authorizer } = this.services
    return isAllowedOnTopicOrCluster(authorizer, this.context, operation, topic, DELETE)
  }

  #reject(name: string | null, topicId: string, error: ApiError): void {
    this.#results.push({ name, topicId, ...error })
  }
}
