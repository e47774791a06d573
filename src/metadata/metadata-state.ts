import { brokerOf, controllerOf, mergeBroker } from './broker-record.ts'
import { ChangeTracker } from './change-tracker.ts'
import type { BrokerRegistration, ControllerRegistration } from './cluster.ts'
import { removedTopicConfigs } from './config/release-configs.ts'
import { ConfigResourceType } from './config/resource.ts'
import type { MetadataDelta } from './delta.ts'
import { unsupportedLevel } from './features.ts'
import type { MetadataImage, MetadataProvenance } from './image.ts'
import { mergePartition, partitionOf } from './partition-record.ts'
import { type MetadataRecord, type RecordData, UnsupportedMetadataError } from './record.ts'
import { SecurityState } from './security-state.ts'
import type { PartitionImage, TopicImage } from './topic.ts'

type MutableTopic = TopicImage & { readonly partitions: Map<number, PartitionImage> }

const NO_CONFIGS: ReadonlyMap<string, string> = new Map()
const EMPTY_PROVENANCE: MetadataProvenance = { offset: -1, epoch: -1, timestampMs: -1 }

/** A record contradicts earlier records, so the metadata log is corrupt. */
export class InvalidMetadataError extends Error {
  constructor(message: string) {
    super(message)
    this.name = 'InvalidMetadataError'
  }
}

/** The mutable state built by replaying the metadata log. Readers see it as a {@link MetadataImage}. */
export class MetadataState implements MetadataImage {
  readonly features = new Map<string, number>()
  readonly brokers = new Map<number, BrokerRegistration>()
  readonly controllers = new Map<number, ControllerRegistration>()
  readonly topicsByName = new Map<string, TopicImage>()
  readonly topicsById = new Map<string, TopicImage>()
  nextProducerId = 0
  provenance = EMPTY_PROVENANCE
  readonly security: SecurityState

  #revision = Symbol()
  readonly #configs = new Map<ConfigResourceType, Map<string, ReadonlyMap<string, string>>>()
  readonly #changes = new ChangeTracker()
  /** Topic objects created since the last delta. They are unpublished, so they can be modified in place. */
  readonly #drafts = new Map<string, MutableTopic>()
  readonly clusterId: string
  private readonly keepsRemovedConfigs

  /**
   * @param keepsRemovedConfigs whether to apply the topic configs that Apache Kafka 4 ignores
   * @param from the state to copy; it is not modified
   */
  constructor(clusterId: string, keepsRemovedConfigs = false, from?: MetadataState) {
    this.clusterId = clusterId
    this.keepsRemovedConfigs = keepsRemovedConfigs
    this.security = new SecurityState(from?.security)
    if (!from) return
    for (const [name, level] of from.features) this.features.set(name, level)
    for (const [id, broker] of from.brokers) this.brokers.set(id, broker)
    for (const [id, controller] of from.controllers) this.controllers.set(id, controller)
    for (const topic of from.topicsById.values()) this.#putTopic(topic)
    for (const [type, resources] of from.#configs) this.#configs.set(type, new Map(resources))
    this.nextProducerId = from.nextProducerId
    this.provenance = from.provenance
  }

  get revision(): symbol {
    return this.#revision
  }

  configs(type: ConfigResourceType, name: string): ReadonlyMap<string, string> {
    return this.#configs.get(type)?.get(name) ?? NO_CONFIGS
  }

  configuredResources(type: ConfigResourceType): readonly string[] {
    return [...(this.#configs.get(type)?.keys() ?? [])]
  }

  copy(): MetadataState {
    return new MetadataState(this.clusterId, this.keepsRemovedConfigs, this)
  }

  /** Returns and clears the changes since the last call. */
  takeDelta(): MetadataDelta {
    this.#drafts.clear()
    return this.#changes.take()
  }

  /** Like {@link takeDelta}, but discards the changes. */
  discardChanges(): void {
    this.#drafts.clear()
    this.#changes.clear()
  }

  /**
   * @throws InvalidMetadataError if the record contradicts earlier records
   * @throws UnsupportedMetadataError if the record requires an unsupported feature level
   */
  replay(record: MetadataRecord): void {
    if (record.type !== 'NoOpRecord') this.#revision = Symbol()
    if (this.security.replay(record)) {
      if (record.type === 'ClientQuotaRecord') this.#changes.quotaChanged()
      return
    }
    switch (record.type) {
      case 'TopicRecord':
        this.#createTopic(record.data)
        return
      case 'PartitionRecord':
        this.#createPartition(record.data)
        return
      case 'PartitionChangeRecord':
        this.#changePartition(record.data)
        return
      case 'RemoveTopicRecord':
        this.#removeTopic(record.data.topicId)
        return
      case 'ClearElrRecord':
        this.#clearElr(record.data.topicName)
        return
      case 'ConfigRecord':
        this.#setConfig(record.data)
        return
      case 'FeatureLevelRecord':
        this.#setFeature(record.data)
        return
      case 'ProducerIdsRecord':
        this.nextProducerId = record.data.nextProducerId
        return
      default:
        this.#replayNode(record)
        return
    }
  }

  #replayNode(record: MetadataRecord): void {
    switch (record.type) {
      case 'RegisterBrokerRecord':
        this.#putBroker(brokerOf(record.data))
        return
      case 'UnregisterBrokerRecord':
        this.#broker(record.data.brokerId)
        this.brokers.delete(record.data.brokerId)
        this.#changes.brokerChanged(record.data.brokerId)
        return
      case 'FenceBrokerRecord':
        this.#putBroker({ ...this.#broker(record.data.id), fenced: true })
        return
      case 'UnfenceBrokerRecord':
        this.#putBroker({ ...this.#broker(record.data.id), fenced: false })
        return
      case 'BrokerRegistrationChangeRecord':
        this.#putBroker(mergeBroker(this.#broker(record.data.brokerId), record.data))
        return
      case 'RegisterControllerRecord':
        this.controllers.set(record.data.controllerId, controllerOf(record.data))
        return
      case 'UnregisterControllerRecord':
        this.controllers.delete(record.data.controllerId)
        return
      case 'NoOpRecord':
      case 'ZkMigrationStateRecord':
        return
      default:
        throw new InvalidMetadataError(`Unexpected ${record.type} in the metadata log.`)
    }
  }

  #putTopic(topic: TopicImage): void {
    this.topicsByName.set(topic.name, topic)
    this.topicsById.set(topic.id, topic)
  }

  #topic(id: string): TopicImage {
    const topic = this.topicsById.get(id)
    if (topic) return topic
    throw new InvalidMetadataError(`The metadata log refers to an unknown topic with id ${id}.`)
  }

  /** Returns a mutable version of the topic, copying it on first use. */
  #draft(id: string): MutableTopic {
    const known = this.#drafts.get(id)
    if (known) return known
    const topic = this.#topic(id)
    const draft = { ...topic, partitions: new Map(topic.partitions) }
    this.#drafts.set(id, draft)
    this.#putTopic(draft)
    this.#changes.topicReplaced(topic, draft)
    return draft
  }

  #createTopic({ name, topicId }: RecordData<'TopicRecord'>): void {
    if (this.topicsByName.has(name)) {
      throw new InvalidMetadataError(`The metadata log creates the topic ${name} twice.`)
    }
    const topic: MutableTopic = { name, id: topicId, partitions: new Map() }
    this.#drafts.set(topicId, topic)
    this.#putTopic(topic)
    this.#changes.topicCreated(topic)
  }

  #putPartition(topicId: string, id: number, partition: PartitionImage): void {
    this.#draft(topicId).partitions.set(id, partition)
    this.#changes.partitionChanged(topicId, id)
  }

  #createPartition(data: RecordData<'PartitionRecord'>): void {
    this.#putPartition(data.topicId, data.partitionId, partitionOf(data))
  }

  #changePartition(data: RecordData<'PartitionChangeRecord'>): void {
    const { topicId, partitionId } = data
    const topic = this.#topic(topicId)
    const partition = topic.partitions.get(partitionId)
    if (!partition) {
      throw new InvalidMetadataError(
        `The metadata log changes the unknown partition ${topic.name}-${partitionId}.`,
      )
    }
    this.#putPartition(topicId, partitionId, mergePartition(partition, data))
  }

  #removeTopic(id: string): void {
    const topic = this.#topic(id)
    this.topicsById.delete(id)
    this.topicsByName.delete(topic.name)
    this.#drafts.delete(id)
    this.#configs.get(ConfigResourceType.TOPIC)?.delete(topic.name)
    this.#changes.topicDeleted(topic)
  }

  /** @param name the topic name, or empty for all topics */
  #clearElr(name: string): void {
    const topics = name === '' ? this.topicsByName.values() : [this.topicsByName.get(name)]
    for (const topic of [...topics]) {
      if (!topic) throw new InvalidMetadataError(`Unable to find a topic named ${name}.`)
      for (const [id, partition] of topic.partitions) {
        if (partition.elr.length === 0 && partition.lastKnownElr.length === 0) continue
        // All nodes must agree on the partition epoch, so this increments it like any other change.
        const partitionEpoch = partition.partitionEpoch + 1
        this.#putPartition(topic.id, id, {
          ...partition,
          elr: [],
          lastKnownElr: [],
          partitionEpoch,
        })
      }
    }
  }

  #setConfig(data: RecordData<'ConfigRecord'>): void {
    const type = data.resourceType as ConfigResourceType
    const isRemoved =
      type === ConfigResourceType.TOPIC && Object.hasOwn(removedTopicConfigs, data.name)
    if (isRemoved && !this.keepsRemovedConfigs) return
    const resources = this.#configs.get(type) ?? new Map()
    const settings = new Map(resources.get(data.resourceName))
    if (data.value === null) settings.delete(data.name)
    else settings.set(data.name, data.value)
    if (settings.size > 0) resources.set(data.resourceName, settings)
    else resources.delete(data.resourceName)
    this.#configs.set(type, resources)
    this.#changes.configChanged(type, data.resourceName)
  }

  #setFeature({ name, featureLevel }: RecordData<'FeatureLevelRecord'>): void {
    const problem = unsupportedLevel(name, featureLevel)
    if (problem) throw new UnsupportedMetadataError(problem)
    if (featureLevel === 0) this.features.delete(name)
    else this.features.set(name, featureLevel)
    this.#changes.featureChanged()
  }

  #putBroker(broker: BrokerRegistration): void {
    this.brokers.set(broker.id, broker)
    this.#changes.brokerChanged(broker.id)
  }

  #broker(id: number): BrokerRegistration {
    const broker = this.brokers.get(id)
    if (broker) return broker
    throw new InvalidMetadataError(`The metadata log refers to an unknown broker with id ${id}.`)
  }
}
