import { ErrorCode, type KafkaError } from '../../../protocol/errors.ts'
import { partitionName, type TopicPartition } from '../../../protocol/topic-partition.ts'
import type { ClusterClient } from '../cluster-client.ts'
import { EARLIEST } from '../list-offsets.ts'
import {
  isOtherTopicId,
  type LedPartition,
  noLeaderError,
  partitionsIn,
  type TopicMetadata,
  topicError,
} from '../metadata.ts'
import { PartitionPosition } from './partition-position.ts'

/** Topics of which some can fail, while the consumer continues with the others. */
export interface TopicList {
  /** Omits the topics that have failed. */
  fetchMetadata(brokers: ClusterClient): Promise<readonly TopicMetadata[]>
  hasFailed(topic: string): boolean
  /** @throws the error, if it ends the consumer */
  fail(topic: string, error: unknown): void
}

export interface SubscriptionSettings {
  /** A topic name, a pattern, or a list. */
  readonly topics: string | RegExp | TopicList
  readonly includesInternalTopics?: boolean
  readonly mayCreateTopic?: boolean
  /** Restricts a consumer without a group to one partition. */
  readonly partition?: number | undefined
  /** Start offsets or special ListOffsets timestamps, by partition name. */
  readonly starts?: ReadonlyMap<string, bigint> | undefined
  /** The leader epochs at those offsets, with which a truncation is detected. */
  readonly startEpochs?: ReadonlyMap<string, number>
  /** The ids that the topics had when the caller looked up their offsets. */
  readonly topicIds?: ReadonlyMap<string, string>
  readonly warn: (message: string) => void
}

interface KnownTopic {
  readonly topicId: string
  readonly partitions: Map<number, LedPartition>
  /** The number of partitions that existed when the consumer started. */
  readonly initialCount: number
  readonly isRecreated: boolean
}

/** A consumer's topics, the leaders of their partitions, and its positions in those that are assigned. */
export class Subscription {
  /** The sorted names of the topics; undefined before the first metadata. */
  names: readonly string[] | undefined
  /** By partition name, in the order in which they are fetched. */
  readonly #positions = new Map<string, PartitionPosition>()
  readonly #topics = new Map<string, KnownTopic>()
  /** The errors of the last metadata, by topic. */
  readonly #errors = new Map<string, KafkaError>()
  /** The ids of deleted topics, which a broker with stale metadata may still return. */
  readonly #formerIds = new Set<string>()
  /** The topics that existed when the consumer started. */
  #initialNames: ReadonlySet<string> = new Set()
  private readonly settings: SubscriptionSettings
  private readonly hasGroup: boolean

  constructor(settings: SubscriptionSettings, hasGroup: boolean) {
    this.settings = settings
    this.hasGroup = hasGroup
  }

  /** The number of times that a topic has been recreated. */
  get recreations(): number {
    return this.#formerIds.size
  }

  get positions(): readonly PartitionPosition[] {
    return [...this.#positions.values()]
  }

  /** Omits the start of a topic that has failed before its first fetch, because its commit would fail too. */
  get uncommitted(): readonly PartitionPosition[] {
    return this.positions.filter(
      ({ topic, isUncommitted, endOffset }) =>
        isUncommitted && !(endOffset === undefined && this.list?.hasFailed(topic)),
    )
  }

  get errors(): ReadonlyMap<string, KafkaError> {
    return this.#errors
  }

  /** The known partitions that the settings select. */
  get partitions(): readonly TopicPartition[] {
    const only = this.settings.partition
    const all = [...this.#topics.values()].flatMap(({ partitions }) => [...partitions.values()])
    return all.filter(({ partition }) => partition === (only ?? partition))
  }

  get list(): TopicList | undefined {
    const { topics } = this.settings
    return typeof topics === 'object' && 'fetchMetadata' in topics ? topics : undefined
  }

  /** Runs a check, whose error ends the consumer, or with a {@link TopicList} only the topic. */
  checkTopic(topic: string, check: () => void): void {
    try {
      check()
    } catch (error) {
      if (this.list === undefined) throw error
      this.list.fail(topic, error)
    }
  }

  has(position: PartitionPosition): boolean {
    return this.#positions.get(partitionName(position)) === position
  }

  topicId(topic: string): string | undefined {
    return this.#topics.get(topic)?.topicId
  }

  /** Returns the leader's node id, or the reason why there is none. */
  leaderOf({ topic, partition }: TopicPartition): number | KafkaError {
    const leader = this.#topics.get(topic)?.partitions.get(partition)?.leader ?? -1
    return this.#errors.get(topic) ?? (leader < 0 ? noLeaderError(topic, partition) : leader)
  }

  /** Requests the metadata for {@link update}. */
  async fetchMetadata(brokers: ClusterClient): Promise<readonly TopicMetadata[]> {
    const { topics, mayCreateTopic, includesInternalTopics } = this.settings
    if (typeof topics === 'string') return brokers.topics([topics], mayCreateTopic)
    if ('fetchMetadata' in topics) return topics.fetchMetadata(brokers)
    return (await brokers.topics()).filter(
      ({ name, isInternal }) => topics.test(name!) && (includesInternalTopics || !isInternal),
    )
  }

  update(found: readonly TopicMetadata[]): void {
    if (this.names === undefined) {
      const existing = found.filter(
        (each) => each.errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      )
      this.#initialNames = new Set(existing.map(({ name }) => name!))
    }
    this.names = found.map(({ name }) => name!).sort()
    this.#errors.clear()
    for (const metadata of found) {
      const error = topicError(metadata)
      if (error !== undefined) this.#errors.set(metadata.name!, error)
      else if (!this.#formerIds.has(metadata.topicId)) this.#updateTopic(metadata)
    }
    const matching = new Set(this.names)
    for (const [name, { partitions }] of this.#topics) if (!matching.has(name)) partitions.clear()
  }

  /** Replaces the assignment, and retains the positions that it includes. @returns the other positions */
  assign(partitions: readonly TopicPartition[]): readonly PartitionPosition[] {
    const names = new Set(partitions.map(partitionName))
    const revoked = this.positions.filter((each) => !names.has(partitionName(each)))
    for (const each of revoked) this.#positions.delete(partitionName(each))
    for (const each of partitions) if (!this.#positions.has(partitionName(each))) this.#add(each)
    return revoked
  }

  /** Fetches a partition last from now on, so that the size limit of a response starves no other. */
  moveToEnd(position: PartitionPosition): void {
    this.#positions.delete(partitionName(position))
    this.#positions.set(partitionName(position), position)
  }

  #updateTopic(metadata: TopicMetadata): void {
    const { topicId } = metadata
    const name = metadata.name!
    const formerId = this.topicId(name) ?? this.settings.topicIds?.get(name) ?? topicId
    const isRecreated = isOtherTopicId(formerId, topicId)
    if (isRecreated || !this.#topics.has(name)) {
      // A group starts in a recreated topic as in any other: at its offsets, or by its reset policy.
      const isInitial = isRecreated ? this.hasGroup : this.#initialNames.has(name)
      const initialCount = isInitial ? metadata.partitions.length : 0
      this.#topics.set(name, { topicId, partitions: new Map(), initialCount, isRecreated })
    }
    const { partitions } = this.#topics.get(name)!
    for (const each of partitionsIn([metadata])) partitions.set(each.partition, each)
    if (!isRecreated) return
    this.#formerIds.add(formerId)
    this.settings.warn(
      `topic ${name} was deleted and recreated, so any unread records are gone; continuing in the new topic`,
    )
    for (const position of this.positions) if (position.topic === name) this.#add(position)
  }

  #add(partition: TopicPartition): void {
    const { initialCount = 0, isRecreated = false } = this.#topics.get(partition.topic) ?? {}
    const given = isRecreated ? undefined : this.settings.starts?.get(partitionName(partition))
    // All records of a partition that appears later are new.
    const isNew = this.#topics.has(partition.topic) && partition.partition >= initialCount
    const position = new PartitionPosition(partition, given ?? (isNew ? EARLIEST : undefined))
    position.isRewound = isRecreated
    if (!isRecreated)
      position.leaderEpoch = this.settings.startEpochs?.get(partitionName(partition)) ?? -1
    this.#positions.set(partitionName(partition), position)
  }
}
