import { javaTrim } from '../../metadata/config/java-text.ts'
import { ConfigResourceType } from '../../metadata/config/resource.ts'
import { offsetResetDurationMs } from '../../metadata/config/validators.ts'
import { SHARE_VERSION } from '../../metadata/features.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts'
import type { OffsetLookup } from '../fetch/offset-lookup.ts'
import type { FetchIsolation } from '../partition.ts'
import type { SharePartitionSettings } from './share-partition.ts'

/** The first `share.version` with dead-letter topics (KIP-1191). */
const VERSION_WITH_DEAD_LETTERS = 2

type Limited = 'delivery.count.limit' | 'partition.max.record.locks' | 'record.lock.duration.ms'

/**
 * The configs that a share group's partitions use: the group's overrides, clamped to the broker's
 * limits, or the broker's defaults (Kafka's `ShareGroupConfigProvider`).
 */
export class ShareGroupSettings implements SharePartitionSettings {
  private readonly groupId: string
  private readonly metadata: MetadataImage
  private readonly config: DynamicBrokerConfig

  constructor(groupId: string, metadata: MetadataImage, config: DynamicBrokerConfig) {
    this.groupId = groupId
    this.metadata = metadata
    this.config = config
  }

  get maxDeliveryCount(): number {
    return this.#clamped('delivery.count.limit')
  }

  get maxRecordLocks(): number {
    return this.#clamped('partition.max.record.locks')
  }

  get recordLockMs(): number {
    return this.#clamped('record.lock.duration.ms')
  }

  get mayRenew(): boolean {
    return this.#override('share.renew.acknowledge.enable')?.toLowerCase() !== 'false'
  }

  /** The dead-letter topic, if the group has one and the cluster supports it. */
  get deadLetterTopic(): string | undefined {
    if ((this.metadata.features.get(SHARE_VERSION) ?? 0) < VERSION_WITH_DEAD_LETTERS)
      return undefined
    return this.#override('errors.deadletterqueue.topic.name') || undefined
  }

  /** Whether dead letters contain the key and value of the original record. */
  get copiesRecords(): boolean {
    const text = this.#override('errors.deadletterqueue.copy.record.enable')
    return text?.toLowerCase() === 'true'
  }

  get isolation(): FetchIsolation {
    const isCommitted = this.#override('share.isolation.level') === 'read_committed'
    return isCommitted ? 'lastStable' : 'highWatermark'
  }

  /** Returns where the group starts in a partition that it has not consumed yet. */
  firstOffset(nowMs: number): OffsetLookup {
    const reset = this.#override('share.auto.offset.reset') ?? 'latest'
    const durationMs = offsetResetDurationMs(reset)
    if (durationMs !== undefined) return nowMs - durationMs
    return reset === 'earliest' ? 'EARLIEST' : 'LATEST'
  }

  #override(name: string): string | undefined {
    const text = this.metadata.configs(ConfigResourceType.GROUP, this.groupId).get(name)
    return text && javaTrim(text)
  }

  /** Clamps the value, because the broker's limits may have changed since it was set. */
  #clamped(name: Limited): number {
    const { current } = this.config
    const text = this.#override(`share.${name}`)
    if (text === undefined) return current.get(`group.share.${name}`)
    const max = current.get(`group.share.max.${name}`)
    return Math.min(max, Math.max(current.get(`group.share.min.${name}`), Number(text)))
  }
}
