import type { MetadataImage } from '../../metadata/image.ts'
import { addReason } from '../../network/rejections.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { missingPartition, unknownTopicId } from '../../protocol/rejection.ts'
import {
  type AclOperation,
  type Authorizer,
  ResourceType,
  type Subject,
} from '../../security/authorizer.ts'

/** A topic in an offset request, identified by name or id depending on the version. */
export interface RequestedTopic {
  readonly name: string
  readonly topicId: string
}

/** A topic that exists and that the client may access. */
export interface FoundTopic {
  readonly name: string
  readonly topicId: string
}

/** Resolves and authorizes the topics of one offset request. */
export class GroupTopics {
  private readonly metadata: MetadataImage
  private readonly authorizer: Authorizer
  private readonly subject: Subject
  private readonly byId: boolean

  constructor(metadata: MetadataImage, authorizer: Authorizer, subject: Subject, byId: boolean) {
    this.metadata = metadata
    this.authorizer = authorizer
    this.subject = subject
    this.byId = byId
  }

  /** @returns a topic-level error code if the topic does not exist or access is denied */
  find(requested: RequestedTopic, operation: AclOperation): FoundTopic | ErrorCode {
    const { topicsById, topicsByName } = this.metadata
    const known = this.byId ? topicsById.get(requested.topicId) : topicsByName.get(requested.name)
    if (this.byId && known === undefined) {
      const { topicId } = requested
      return addReason(this.subject, ErrorCode.UNKNOWN_TOPIC_ID, unknownTopicId(topicId), {
        topic: topicId,
      })
    }
    const name = known?.name ?? requested.name
    if (!this.authorizer.isAllowed(this.subject, operation, ResourceType.TOPIC, name)) {
      return ErrorCode.TOPIC_AUTHORIZATION_FAILED
    }
    if (known === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    return { name, topicId: known.id }
  }

  /**
   * Returns the topic with its existing partitions, and adds errors for the others to `results`.
   *
   * @returns undefined if no partition remains
   */
  existing<P extends { readonly partitionIndex: number }>(
    requested: RequestedTopic,
    operation: AclOperation,
    partitions: readonly P[],
    results: TopicResults,
  ): (FoundTopic & { readonly partitions: P[] }) | undefined {
    const found = this.find(requested, operation)
    if (typeof found === 'number') {
      if (found === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
        const topic = requested.name
        addReason(this.subject, found, { kind: 'unknown-topic', topic }, { topic })
      }
      results.fail(requested, partitions, found)
      return undefined
    }
    const known = this.metadata.topicsByName.get(found.name)
    const exists = ({ partitionIndex }: P) => known?.partitions.has(partitionIndex) ?? false
    const missing = partitions.filter((each) => !exists(each))
    for (const { partitionIndex: partition } of missing) {
      const reason = missingPartition(found.name, partition, known)
      addReason(this.subject, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, reason, {
        topic: found.name,
        partition,
      })
    }
    results.fail(requested, missing, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    const present = partitions.filter(exists)
    return present.length === 0 ? undefined : { ...found, partitions: present }
  }
}

interface PartitionResult {
  readonly partitionIndex: number
  readonly errorCode: number
}

interface TopicResult extends RequestedTopic {
  readonly partitions: PartitionResult[]
}

/** Groups partition results by topic, in insertion order. */
export class TopicResults {
  readonly topics: TopicResult[] = []
  readonly #byKey = new Map<string, TopicResult>()
  private readonly byId: boolean

  constructor(byId: boolean) {
    this.byId = byId
  }

  add(topic: RequestedTopic, partitions: readonly PartitionResult[]): void {
    if (partitions.length === 0) return
    const key = this.byId ? topic.topicId : topic.name
    const known = this.#byKey.get(key)
    if (known !== undefined) {
      known.partitions.push(...partitions)
      return
    }
    const result = { name: topic.name, topicId: topic.topicId, partitions: [...partitions] }
    this.#byKey.set(key, result)
    this.topics.push(result)
  }

  fail(
    topic: RequestedTopic,
    partitions: readonly { readonly partitionIndex: number }[],
    errorCode: ErrorCode,
  ): void {
    const failed = partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode }))
    this.add(topic, failed)
  }
}
