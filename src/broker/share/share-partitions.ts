import { NO_START_OFFSET, type SharePersister } from '../../coordinator/share/persister.ts'
import type { Clocks } from '../../env/time/clock.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { ErrorCode, errorText, KafkaError } from '../../protocol/errors.ts'
import { explained, otherReason, RejectionError } from '../../protocol/rejection.ts'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts'
import { findOffset } from '../fetch/offset-lookup.ts'
import type { Partition } from '../partition.ts'
import type { ReplicaManager } from '../replica-manager.ts'
import type { DeadLetterQueue } from './dead-letter-queue.ts'
import { type AcknowledgedBatch, InFlightRecords, type ShareProgress } from './in-flight-records.ts'
import type { Run } from './run-list.ts'
import { ShareGroupSettings } from './share-group-settings.ts'
import { SharePartition } from './share-partition.ts'

export interface SharePartitionsOptions {
  readonly replicas: ReplicaManager
  readonly metadata: MetadataImage
  readonly config: DynamicBrokerConfig
  readonly clocks: Clocks
  readonly persister: Pick<SharePersister, 'read' | 'write'>
  readonly deadLetters: Pick<DeadLetterQueue, 'write' | 'close'>
}

export interface TopicIdPartition {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
}

/** A group's progress in a partition, for inspection. */
export interface InspectedProgress {
  readonly progress: ShareProgress
  /** If false, `progress` shows where the group would start now. */
  readonly hasStarted: boolean
  /** The offset that `share.auto.offset.reset` has selected, unless the progress was loaded. */
  readonly resetOffset?: number | undefined
}

/** Called for records that a share group has completed, before they are removed. */
export type CompletionListener = (groupId: string, id: TopicIdPartition, run: Run) => void

const keyOf = ({ topicId, partition }: TopicIdPartition): string => `${partition}/${topicId}`

/** Errors that mean a newer leader or group epoch has fenced this share partition. */
const FENCED: readonly ErrorCode[] = [
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.GROUP_ID_NOT_FOUND,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
]

/**
 * Manages the share partitions that this broker leads (Kafka's `SharePartitionManager`). Each is
 * cached while its group has share sessions on this broker.
 */
export class SharePartitions {
  onComplete: CompletionListener | undefined
  /** Number of acknowledged records, by `AcknowledgeType`. */
  readonly acknowledged = new Map<number, number>()
  readonly #groups = new Map<string, Map<string, SharePartition>>()
  readonly #resetOffsets = new WeakMap<SharePartition, number>()
  private readonly options: SharePartitionsOptions

  constructor(options: SharePartitionsOptions) {
    this.options = options
  }

  settingsOf(groupId: string): ShareGroupSettings {
    return new ShareGroupSettings(groupId, this.options.metadata, this.options.config)
  }

  /**
   * Returns the share partition for a fetch. It may still be loading.
   *
   * @throws KafkaError as {@link Partition.leaderLog}
   */
  open(groupId: string, id: TopicIdPartition): SharePartition {
    const replica = this.options.replicas.partition(id.topic, id.partition)
    replica.leaderLog()
    return this.#current(groupId, id, replica) ?? this.#add(groupId, id, replica)
  }

  /** Rejects with KafkaError UNKNOWN_TOPIC_OR_PARTITION, or as {@link SharePartition.acknowledge}. */
  async acknowledge(
    groupId: string,
    id: TopicIdPartition,
    memberId: string,
    batches: readonly AcknowledgedBatch[],
  ): Promise<void> {
    await this.#change(groupId, id, (partition) => partition.acknowledge(memberId, batches))
    for (const { acknowledgeTypes: types, firstOffset, lastOffset } of batches) {
      const each = types.length === 1 ? lastOffset - firstOffset + 1 : 1
      for (const type of types) {
        this.acknowledged.set(type, (this.acknowledged.get(type) ?? 0) + each)
      }
    }
  }

  /** Releases a member's records in a partition. Rejects as {@link acknowledge}. */
  release(groupId: string, id: TopicIdPartition, memberId: string): Promise<void> {
    return this.#change(groupId, id, (partition) => partition.release(memberId))
  }

  /** Iterates over all cached share partitions. */
  *[Symbol.iterator](): Iterator<SharePartition> {
    for (const partitions of this.#groups.values()) yield* partitions.values()
  }

  /** Returns the share partition if it is active. */
  get(groupId: string, id: TopicIdPartition): SharePartition | undefined {
    const partition = this.#groups.get(groupId)?.get(keyOf(id))
    return partition?.isActive ? partition : undefined
  }

  /**
   * Returns a group's progress without changing it, even if it has no active members. Rejects with
   * KafkaError.
   *
   * @param isInitialized whether the share coordinator has state for the partition
   */
  async inspect(
    groupId: string,
    id: TopicIdPartition,
    isInitialized: boolean,
  ): Promise<InspectedProgress> {
    const known = this.get(groupId, id)
    if (known !== undefined)
      return {
        progress: known.progress,
        hasStarted: true,
        resetOffset: this.#resetOffsets.get(known),
      }
    const { persister, replicas } = this.options
    const replica = replicas.partition(id.topic, id.partition)
    const { leaderEpoch } = replica
    const requested = [{ topicId: id.topicId, partition: id.partition, leaderEpoch }]
    const [state] = isInitialized ? await persister.read(groupId, requested) : []
    if (state?.errorCode === ErrorCode.NONE && state.startOffset !== NO_START_OFFSET) {
      return {
        progress: new InFlightRecords(state.startOffset, state.stateBatches),
        hasStarted: true,
      }
    }
    const start = await this.#resetOffset(replica, this.settingsOf(groupId))
    return { progress: new InFlightRecords(start), hasStarted: false, resetOffset: start }
  }

  /** Evicts a group that has no sessions left on this broker. */
  evictGroup(groupId: string): void {
    for (const partition of this.#groups.get(groupId)?.values() ?? []) partition.close()
    this.#groups.delete(groupId)
  }

  close(): void {
    this.options.deadLetters.close()
    for (const groupId of this.#groups.keys()) this.evictGroup(groupId)
  }

  async #change(
    groupId: string,
    id: TopicIdPartition,
    change: (partition: SharePartition) => Promise<void>,
  ): Promise<void> {
    const replica = this.options.replicas.partition(id.topic, id.partition)
    const partition = this.#current(groupId, id, replica)
    if (partition === undefined) {
      const { UNKNOWN_TOPIC_OR_PARTITION: code } = ErrorCode
      const reason = otherReason(
        replica.isLeader
          ? 'the member holds no records of the partition: it has acquired none from this leader, or its session has ended'
          : "this broker is not the partition's leader, and a leader change releases the acquired records",
      )
      throw new RejectionError(code, reason, errorText(code))
    }
    try {
      await change(partition)
    } catch (error) {
      const isFenced = error instanceof KafkaError && FENCED.includes(error.code)
      if (isFenced) this.#evict(groupId, id, partition)
      throw error
    }
  }

  /**
   * Returns the cached share partition, or evicts it if this broker has lost leadership since loading
   * it. A new leader epoch alone, as after a reassignment, keeps the acquired records.
   */
  #current(groupId: string, id: TopicIdPartition, replica: Partition): SharePartition | undefined {
    const known = this.#groups.get(groupId)?.get(keyOf(id))
    if (known === undefined) return undefined
    if (replica.isLeader && known.leaderEpoch >= replica.leadership.firstEpoch) return known
    this.#evict(groupId, id, known)
    return undefined
  }

  #add(groupId: string, id: TopicIdPartition, replica: Partition): SharePartition {
    const { clocks, persister, replicas, deadLetters } = this.options
    const settings = this.settingsOf(groupId)
    const onChange = (): void => replicas.purgatory.checkAndComplete(replica)
    const partition: SharePartition = new SharePartition({
      groupId,
      topicId: id.topicId,
      partition: id.partition,
      leaderEpoch: replica.leaderEpoch,
      persister,
      clock: clocks.logical,
      settings,
      resetOffset: async () => {
        const offset = await this.#resetOffset(replica, settings)
        this.#resetOffsets.set(partition, offset)
        return offset
      },
      writeDeadLetters: async (ranges) => {
        const { deadLetterTopic, copiesRecords } = settings
        const source = { groupId, ...id, replica: copiesRecords ? replica : undefined }
        return deadLetterTopic === undefined || deadLetters.write(deadLetterTopic, source, ranges)
      },
      onChange,
      onComplete: (run) => this.onComplete?.(groupId, id, run),
    })
    const partitions = this.#groups.getOrInsertComputed(groupId, () => new Map())
    partitions.set(keyOf(id), partition)
    partition.load().then(onChange, () => {
      this.#evict(groupId, id, partition)
      onChange()
    })
    return partition
  }

  async #resetOffset(replica: Partition, settings: ShareGroupSettings): Promise<number> {
    const lookup = settings.firstOffset(this.options.clocks.logical.now())
    const found = await findOffset(replica, lookup, {
      onlyLeader: true,
      currentLeaderEpoch: replica.leaderEpoch,
      isConsumer: true,
      readCommitted: false,
    })
    if (found === undefined) {
      throw explained(
        ErrorCode.OFFSET_NOT_AVAILABLE,
        'no record is as recent as share.auto.offset.reset requires',
      )
    }
    return found.offset
  }

  #evict(groupId: string, id: TopicIdPartition, partition: SharePartition): void {
    partition.close()
    const partitions = this.#groups.get(groupId)
    if (partitions?.get(keyOf(id)) === partition) partitions.delete(keyOf(id))
  }
}
