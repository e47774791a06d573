import { isInternalTopic } from '../../../broker/internal-topic.ts'
import { isRetriablePartitionError } from '../../../client/retry.ts'
import type { Clock } from '../../../env/time/clock.ts'
import { ConfigResourceType } from '../../../metadata/config/resource.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { mapInBatches } from '../../../util/map-in-batches.ts'
import { Admin } from '../../admin/admin.ts'
import {
  applyInOrder,
  type Change,
  requireAllApplied,
  withFailureNote,
} from '../../admin/changes.ts'
import { configTexts } from '../../admin/config-texts.ts'
import {
  byName,
  ConfigSource,
  describeChangedConfigs,
  visibleTopicConfigs,
} from '../../admin/configs.ts'
import { requireEmpty } from '../../admin/groups.ts'
import { type Listing, requireComplete } from '../../admin/inspect/coordinators.ts'
import { describeGroup, describeVisibleGroup, groupIdListing } from '../../admin/inspect/groups.ts'
import { InspectedGroup } from '../../admin/inspect/inspected-group.ts'
import { shareProgress } from '../../admin/inspect/share-groups.ts'
import { transactionListing } from '../../admin/inspect/transactions.ts'
import type { NewTopic } from '../../admin/models.ts'
import { missingModel, partitionModel, topicSummary } from '../../admin/models.ts'
import type { OffsetsByTopic } from '../../admin/offsets-by-topic.ts'
import { commitsOf } from '../../admin/offsets-by-topic.ts'
import { partitionViews } from '../../admin/partitions.ts'
import type { GroupDescription } from '../../admin/views.ts'
import { type ClusterClient, unknownPartitionError } from '../../cluster-client/cluster-client.ts'
import { partitionsOf, requireKnown, topicError } from '../../cluster-client/metadata.ts'
import type { Of } from '../../http/schema.ts'
import { PURGE_NEEDS_DELETE_POLICY } from '../../protocol-reference/error-remedies.ts'

export type TopicToCreate = Of<typeof NewTopic> & { readonly replicationFactor?: number }

const DONE = { done: true }

/**
 * Implements the operations with the Kafka protocol, so they work with any Kafka. Error responses are thrown
 * as KafkaError.
 */
export class KafkaOperations {
  readonly #admin: Admin
  readonly brokers: ClusterClient
  /** Used for timeouts. */
  private readonly clock: Clock

  constructor(brokers: ClusterClient, clock: Clock) {
    this.brokers = brokers
    this.clock = clock
    this.#admin = new Admin(() => brokers)
  }

  async topics() {
    const views = [...(await partitionViews(this.brokers))]
    const topics = views
      .filter(([name]) => !isInternalTopic(name))
      .map(([name, partitions]) => topicSummary(name, partitions))
    return { topics: topics.sort(byName) }
  }

  async topic(name: string) {
    const partitions = (await partitionViews(this.brokers, [name])).get(name)!
    const configs = await visibleTopicConfigs(this.brokers, name)
    const own = (configs ?? []).filter(
      ({ configSource }) => configSource === ConfigSource.DYNAMIC_TOPIC_CONFIG,
    )
    return {
      name,
      configs: Object.fromEntries(own.map((each) => [each.name, each.value])),
      partitions: partitions.map(partitionModel),
      ...(configs === undefined && { configsDenied: true }),
    }
  }

  async createTopic({ name, partitions, replicationFactor, configs }: TopicToCreate) {
    const topic = { name, partitions, replicationFactor, configs: configTexts(configs) }
    await this.#admin.createTopics([topic])
    return withFailureNote(`topic ${name} was created`, () =>
      this.brokers.withRetries(() => this.topic(name), isRetriablePartitionError),
    )
  }

  /** Checks that {@link createTopic} would succeed. */
  async validateTopic({
    name,
    partitions,
    replicationFactor,
    configs,
  }: TopicToCreate): Promise<void> {
    await this.#admin.validateTopic({
      name,
      partitions,
      replicationFactor,
      configs: configTexts(configs),
    })
  }

  /** @param partitions the new partition count, which cannot be lower than the current one */
  async alterTopic(
    name: string,
    partitions: number | undefined,
    set: ReadonlyMap<string, string>,
    remove: readonly string[],
  ) {
    const before = await this.topic(name)
    const changes: Change[] = []
    if (set.size + remove.length > 0) {
      const apply = () => this.#admin.setTopicConfigs(name, set, remove)
      changes.push({ name: 'the configs', apply })
    }
    // New partitions cannot be removed, so they come last.
    if (partitions !== undefined && partitions !== before.partitions.length) {
      if (changes.length > 0) await this.#admin.createPartitions(name, partitions, true)
      const apply = () => this.#admin.createPartitions(name, partitions)
      changes.push({ name: 'the partition count', apply })
    }
    await applyInOrder('changed', changes)
    const describe = async () => {
      if (set.size + remove.length > 0 && !before.configsDenied)
        await describeChangedConfigs(this.brokers, ConfigResourceType.TOPIC, name, set, remove)
      const topic = await this.topic(name)
      const isKnown = topic.partitions.length >= (partitions ?? 0)
      if (!isKnown) throw new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
      return topic
    }
    return withFailureNote(`topic ${name} was altered`, () =>
      this.brokers.withRetries(describe, isRetriablePartitionError),
    )
  }

  /**
   * Deletes the topics before the first that is missing or not accessible.
   *
   * @param onDeleted is called for each deleted topic, also if others fail
   * @throws the first error, with the state of all topics
   */
  async deleteTopics(names: readonly string[], onDeleted?: (name: string) => void): Promise<void> {
    const metadata = await this.brokers.topics(names)
    const errors = new Map(metadata.map((topic) => [topic.name, topicError(topic)]))
    const missing = names.find((name) => errors.get(name) !== undefined)
    const known = missing === undefined ? names : names.slice(0, names.indexOf(missing))
    const outcomes = await this.#admin.tryDeleteTopics(known)
    for (const { name, error } of outcomes) if (error === undefined) onDeleted?.(name)
    if (missing !== undefined && outcomes.length === known.length) {
      outcomes.push({ name: missing, error: errors.get(missing) })
    }
    requireAllApplied('deleted', outcomes, names.slice(outcomes.length))
  }

  async purgeTopic(name: string) {
    const partitions = await partitionsOf(this.brokers, name)
    await withFailureNote('nothing was deleted', () => this.brokers.topicWithLeaders(name))
    try {
      await this.#admin.purge(name, partitions)
      return DONE
    } catch (error) {
      if (error instanceof KafkaError && error.code === ErrorCode.POLICY_VIOLATION) {
        error.message += `: ${PURGE_NEEDS_DELETE_POLICY}`
      }
      throw error
    }
  }

  /**
   * Returns a topic's partition count. Like any client's metadata request, this may auto-create the topic.
   * @param timeoutMs maximum time to wait for the topic to exist
   */
  partitionCount(name: string, timeoutMs?: number): Promise<number> {
    return this.brokers.withRetries(
      async () => {
        // An unavailable broker may take longer than topic creation, so it has its own retry timeout.
        const request = async () => {
          const [topic] = await this.brokers.topics([name], true)
          requireKnown(topic!)
          return topic!.partitions.length
        }
        return this.brokers.withFailover(request)
      },
      isRetriablePartitionError,
      timeoutMs,
    )
  }

  /** Returns an identity for idempotent writes. */
  newProducer() {
    return this.brokers.withFailover(() => this.#admin.initProducerId(null))
  }

  async groups() {
    const listing = await this.#list(groupIdListing)
    const gaps = [...listing.gaps]
    const describe = (groupId: string): Promise<GroupDescription | []> =>
      describeVisibleGroup(this.brokers, groupId).catch((error: unknown) => {
        if (!(error instanceof KafkaError)) throw error
        gaps.push({ groupId, error })
        return []
      })
    // A connection rejects requests beyond its limit, and each would be retried until it fits.
    const groups = (await mapInBatches(listing.items, describe)).flat()
    return { groups, ...missingModel(gaps) }
  }

  async group(groupId: string): Promise<GroupDescription> {
    const group = await describeVisibleGroup(this.brokers, groupId)
    if (group.state !== 'Dead') return group
    throw new KafkaError(ErrorCode.GROUP_ID_NOT_FOUND, `Group ${groupId} does not exist`)
  }

  async deleteGroup(groupId: string) {
    requireEmpty(await this.group(groupId))
    await this.#admin.deleteGroups([groupId])
    return DONE
  }

  /** @param description the group's description, if the caller has just fetched it */
  async offsets(groupId: string, topic?: string, description?: GroupDescription) {
    const group = new InspectedGroup(groupId, {
      brokers: () => this.brokers,
      clock: this.clock,
      partitions: (topics) => partitionViews(this.brokers, topics),
      topics: async () =>
        (await this.brokers.topics())
          .map(({ name }) => name!)
          .filter((name) => !isInternalTopic(name)),
      shareProgress: (group, of) => shareProgress(this.brokers, group.groupId, of),
    })
    const report = await group.report(topic, description)
    // A group without offsets may not exist; `group` then throws.
    if (report.offsets.length === 0 && description === undefined) await this.group(groupId)
    return report
  }

  async commitOffsets(groupId: string, offsets: OffsetsByTopic) {
    const group = await describeGroup(this.brokers, groupId)
    const topics = await this.brokers.topics(Object.keys(offsets))
    topics.forEach(requireKnown)
    const partitions = new Map(
      topics.map((each) => [each.name, each.partitions.map((one) => one.partitionIndex)]),
    )
    const commits = commitsOf(offsets, (topic) => partitions.get(topic)!)
    for (const { topic, partition } of commits) {
      if (!partitions.get(topic)!.includes(partition)) throw unknownPartitionError(topic, partition)
    }
    await this.#admin.resetOffsets(group, commits)
    return withFailureNote('the offsets were committed', () => this.offsets(groupId))
  }

  async transactions() {
    const { items, gaps } = await this.#list(transactionListing)
    return { transactions: items, ...missingModel(gaps) }
  }

  fenceProducer(transactionalId: string) {
    return this.brokers.withRetries(() => this.#admin.initProducerId(transactionalId))
  }

  /** Repeats an incomplete listing for the duration of a failover, and returns the last one. */
  async #list<T>(list: (brokers: ClusterClient) => Promise<Listing<T>>): Promise<Listing<T>> {
    let last: Listing<T> | undefined
    try {
      await this.brokers.withRetries(async () => {
        await this.brokers.topics([])
        last = await list(this.brokers)
        requireComplete(last)
      })
    } catch (error) {
      if (last === undefined) throw error
    }
    return last!
  }

  changeConfigs(
    type: ConfigResourceType,
    name: string,
    set: ReadonlyMap<string, string>,
    remove: readonly string[] = [],
  ): Promise<void> {
    return this.#admin.changeConfigs(type, name, set, remove)
  }
}
