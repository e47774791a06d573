import type { MetadataImage } from '../../metadata/image.ts'
import { isTopicName } from '../../metadata/topic-name.ts'
import { type Handler, handler, type RequestContext } from '../../network/handler.ts'
import { type Input, ZERO_UUID } from '../../protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import {
  DescribeTopicPartitionsRequest,
  DescribeTopicPartitionsResponse,
} from '../../protocol/schema/describe-topic-partitions.ts'
import { AclOperation, type Authorizer, ResourceType } from '../../security/authorizer.ts'
import { AUTHORIZED_OPERATIONS_OMITTED, authorizedOperations } from '../authorized-operations.ts'
import { describedPartition, reachableBrokers } from '../cluster/metadata-view.ts'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts'
import { isInternalTopic } from '../internal-topic.ts'

export interface DescribeTopicPartitionsServices {
  readonly metadata: MetadataImage
  readonly authorizer: Authorizer
  readonly config: DynamicBrokerConfig
}

type TopicResponse = Input<typeof DescribeTopicPartitionsResponse>['topics'][number]
type Cursor = NonNullable<DescribeTopicPartitionsRequest['cursor']>

/**
 * Describes topics and their partitions, with pagination (Kafka's
 * `DescribeTopicPartitionsRequestHandler`).
 */
export const describeTopicPartitions = (services: DescribeTopicPartitionsServices): Handler =>
  handler(DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse, {
    handle: (context, request) => new Page(services, context, request).fill(),
    refuse: ({ topics }, { code }) => ({
      topics: topics.map(({ name }) => failed(code, name)),
    }),
  })

function failed(errorCode: ErrorCode, name: string): TopicResponse {
  return {
    errorCode,
    name,
    topicId: ZERO_UUID,
    isInternal: false,
    partitions: [],
    topicAuthorizedOperations: AUTHORIZED_OPERATIONS_OMITTED,
  }
}

class Page {
  readonly #topics: TopicResponse[] = []
  readonly #brokers: ReturnType<typeof reachableBrokers>
  #remaining: number
  private readonly services: DescribeTopicPartitionsServices
  private readonly context: RequestContext
  private readonly request: DescribeTopicPartitionsRequest

  constructor(
    services: DescribeTopicPartitionsServices,
    context: RequestContext,
    request: DescribeTopicPartitionsRequest,
  ) {
    this.services = services
    this.context = context
    this.request = request
    this.#brokers = reachableBrokers(services.metadata, context.listener)
    const limit = services.config.current.get('max.request.partition.size.limit')
    this.#remaining = Math.max(1, Math.min(limit, request.responsePartitionLimit))
  }

  fill() {
    const { cursor } = this.request
    const unauthorized: TopicResponse[] = []
    let nextCursor: Cursor | null = null
    for (const name of this.#names()) {
      if (nextCursor !== null) break
      if (!this.#isAllowed(name)) {
        // Do not reveal a topic's existence to unauthorized clients.
        if (!this.#all) unauthorized.push(failed(ErrorCode.TOPIC_AUTHORIZATION_FAILED, name))
        continue
      }
      nextCursor = this.#add(name, name === cursor?.topicName ? cursor.partitionIndex : 0)
    }
    return { topics: [...this.#topics, ...unauthorized], nextCursor }
  }

  get #all(): boolean {
    return this.request.topics.length === 0
  }

  /** Returns the sorted topic names, starting at the cursor. */
  #names(): string[] {
    const { topics, cursor } = this.request
    const all = this.#all
      ? [...this.services.metadata.topicsByName.keys()]
      : [...new Set(topics.map(({ name }) => name))]
    const names = all.filter((name) => cursor === null || name >= cursor.topicName).sort()
    if (cursor === null) return names
    if (!this.#all && !names.includes(cursor.topicName)) {
      const message = `The request does not include the cursor's topic: ${cursor.topicName}`
      throw new KafkaError(ErrorCode.INVALID_REQUEST, message)
    }
    if (cursor.partitionIndex < 0) {
      const message = `The partition index of the cursor is negative: ${cursor.partitionIndex}`
      throw new KafkaError(ErrorCode.INVALID_REQUEST, message)
    }
    return names
  }

  /** Adds a topic to the page. Returns the next cursor if the page is full, otherwise null. */
  #add(name: string, first: number): Cursor | null {
    if (this.#remaining === 0) return { topicName: name, partitionIndex: 0 }
    const topic = this.services.metadata.topicsByName.get(name)
    if (topic === undefined) {
      const { UNKNOWN_TOPIC_OR_PARTITION, INVALID_TOPIC_EXCEPTION } = ErrorCode
      const code = isTopicName(name) ? UNKNOWN_TOPIC_OR_PARTITION : INVALID_TOPIC_EXCEPTION
      this.#topics.push({
        ...failed(code, name),
        isInternal: isInternalTopic(name),
        topicAuthorizedOperations: this.#operationsOn(name),
      })
      return null
    }
    const end = Math.min(topic.partitions.size, first + this.#remaining)
    const partitions = Array.from({ length: Math.max(0, end - first) }, (_, at) =>
      describedPartition(topic, first + at, this.#brokers),
    )
    this.#topics.push({
      ...failed(ErrorCode.NONE, name),
      topicId: topic.id,
      isInternal: isInternalTopic(name),
      partitions,
      topicAuthorizedOperations: this.#operationsOn(name),
    })
    this.#remaining -= partitions.length
    return end < topic.partitions.size ? { topicName: name, partitionIndex: end } : null
  }

  #isAllowed(topic: string): boolean {
    const { authorizer } = this.services
    const purpose = this.#all ? 'optional-logged' : 'required'
    return authorizer.isAllowed(
      this.context,
      AclOperation.DESCRIBE,
      ResourceType.TOPIC,
      topic,
      purpose,
    )
  }

  #operationsOn(topic: string): number {
    return authorizedOperations(this.services.authorizer, this.context, ResourceType.TOPIC, topic)
  }
}
