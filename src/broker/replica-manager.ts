import type { Logger } from '../env/logger.ts'
import type { Executor } from '../env/threads/executor.ts'
import type { Clocks, Timer } from '../env/time/clock.ts'
import { ConfigResourceType } from '../metadata/config/resource.ts'
import type { TopicConfig } from '../metadata/config/topic-config.ts'
import type { MetadataDelta, PartitionChange } from '../metadata/delta.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { MetadataPublisher } from '../metadata/loader.ts'
import type { TopicImage } from '../metadata/topic.ts'
import { ErrorCode, errorName, KafkaError } from '../protocol/errors.ts'
import {
  explained,
  missingPartition,
  RejectionError,
  type RejectionReason,
} from '../protocol/rejection.ts'
import type { LogManager } from '../storage/directories/log-manager.ts'
import type { LogConfig } from '../storage/log/log-config.ts'
import type { DirectoryAssignment } from './cluster/directory-assignments.ts'
import { type TopicSettings, topicSettings } from './config/topic-settings.ts'
import { assignedDirectory, assignedReplica, LogPlacement } from './log-placement.ts'
import { Partition } from './partition.ts'
import { type DelayedOperation, Purgatory } from './purgatory.ts'
import { type LeadershipOptions, ReplicationCounts } from './replication/leadership.ts'
import type { MoveLimits } from './replication/log-move.ts'
import { LogMoves } from './replication/log-moves.ts'
import type { FollowerLag, ReplicaFetchers } from './replication/replica-fetchers.ts'
import type { WithheldReplicas } from './withheld-replicas.ts'

export interface ReplicationOptions {
  /** `replica.lag.time.max.ms` */
  readonly maxLagMs: number
  readonly onIsrChange: LeadershipOptions['onIsrChange']
  /** Replicates the partitions that other brokers lead. */
  readonly fetchers?: Pick<ReplicaFetchers, 'update' | 'remove' | 'lags'>
}

const SINGLE_BROKER: ReplicationOptions = {
  maxLagMs: 0,
  onIsrChange: () => {},
}

export interface ReplicaManagerOptions {
  readonly nodeId: number
  readonly clocks: Clocks
  readonly executor: Executor
  readonly logger: Logger
  readonly logs: LogManager
  /** Omitted if this is the only broker in the cluster. */
  readonly replication?: ReplicationOptions
  readonly withheld?: WithheldReplicas
  /** Limits for moving replicas between log directories. Unlimited if omitted. */
  readonly moves?: MoveLimits
  /** Called for a partition that is not in the directory assigned in the metadata log. */
  readonly onPlaced?: (placed: DirectoryAssignment) => void
  /** Applies a topic's overrides to the broker's defaults. */
  readonly topicConfig: (overrides: ReadonlyMap<string, string>) => TopicConfig
}

/**
 * Manages this broker's partitions (Kafka's `ReplicaManager`). Install it as a metadata publisher
 * before any publisher that uses its partitions.
 *
 * On a broker with only one directory, a partition with a single replica is opened on first use, or at
 * startup if its log exists. Until then it uses no resources.
 */
export class ReplicaManager implements MetadataPublisher {
  /** Delayed requests, keyed by the partitions they wait for. */
  readonly purgatory: Purgatory<Partition>
  readonly logs: LogManager
  /** Moves of replicas between log directories. */
  readonly moves: LogMoves
  readonly counts = new ReplicationCounts()
  readonly placement: LogPlacement
  /** Whether replicated partitions reject appends, because the broker is shutting down. */
  isDraining = false
  readonly #options: ReplicaManagerOptions
  readonly #replication: ReplicationOptions
  readonly #partitions = new Map<string, Map<number, Partition>>()
  readonly #settings = new Map<string, TopicSettings>()
  /** Topic names in creation order, by lowercase name. Empty unless a log directory ignores case. */
  readonly #caseVariants = new Map<string, string[]>()
  readonly #onProgress = (partition: Partition): void => {
    this.purgatory.checkAndComplete(partition)
  }
  readonly #brokers = (): MetadataImage['brokers'] => this.#image!.brokers
  readonly #isDraining = (): boolean => this.isDraining
  #image: MetadataImage | undefined
  #isrCheck: Timer | undefined

  constructor(options: ReplicaManagerOptions) {
    this.#options = options
    this.#replication = options.replication ?? SINGLE_BROKER
    this.logs = options.logs
    this.moves = new LogMoves({
      limits: options.moves,
      clock: options.clocks.pacing,
      logger: options.logger,
      logs: options.logs,
      onPlaced: options.onPlaced,
      expectedDirectory: ({ topic, partition }) => {
        const image = this.#image?.topicsByName.get(topic)?.partitions.get(partition)
        return image && assignedDirectory(image, options.nodeId)
      },
    })
    this.placement = new LogPlacement(options.nodeId, options.logs, options.onPlaced)
    this.purgatory = new Purgatory(options.clocks.pacing)
  }

  get executor(): Executor {
    return this.#options.executor
  }

  /**
   * Returns the local replica of a partition.
   *
   * @throws KafkaError UNKNOWN_TOPIC_OR_PARTITION; NOT_LEADER_OR_FOLLOWER if there is no local
   * replica; KAFKA_STORAGE_ERROR if its log directory is offline
   */
  partition(topic: string, partition: number): Partition {
    const known = this.#partitions.get(topic)?.get(partition) ?? this.#open(topic, partition)
    if (known.log.offline) {
      throw new KafkaError(
        ErrorCode.KAFKA_STORAGE_ERROR,
        `Log directory of ${known.name} is offline`,
      )
    }
    return known
  }

  /** Returns the open replicas whose logs are online. */
  onlinePartitions(): Partition[] {
    const all = [...this.#partitions.values()].flatMap((partitions) => [...partitions.values()])
    return all.filter(({ log }) => !log.offline)
  }

  topicById(id: string): TopicImage | undefined {
    return this.#image?.topicsById.get(id)
  }

  /** Returns whether the partition exists on any broker. */
  exists(topic: string, partition: number): boolean {
    return this.#image?.topicsByName.get(topic)?.partitions.has(partition) ?? false
  }

  /** Describes a partition that does not exist. */
  whyMissing(topic: string, partition: number): RejectionReason {
    return missingPartition(topic, partition, this.#image?.topicsByName.get(topic))
  }

  /** Returns whether the partition exists but has no replica on this broker. */
  isRemote(topic: string, partition: number): boolean {
    const image = this.#image?.topicsByName.get(topic)?.partitions.get(partition)
    return image !== undefined && !image.replicas.includes(this.#options.nodeId)
  }

  /** Returns the codec in a topic's `compression.type`, or undefined for `producer`. */
  compressionType(topic: string): number | undefined {
    return this.#settingsOf(topic).validation.compressionType
  }

  /** Returns a topic's log configuration, even if the topic is not in the metadata yet. */
  logConfig(topic: string): LogConfig {
    return this.#settingsOf(topic).log
  }

  minInsyncReplicas(topic: string): number {
    return this.#settingsOf(topic).minInsyncReplicas
  }

  /** Returns the lag of each follower replica on this broker. */
  lags(): Iterable<FollowerLag> {
    return this.#replication.fetchers?.lags() ?? []
  }

  /**
   * Waits until the records before `endOffset` satisfy `acks=all`.
   *
   * @param done called once, possibly synchronously; its error is NOT_ENOUGH_REPLICAS_AFTER_APPEND,
   * REQUEST_TIMED_OUT, or the reason why this broker no longer leads the partition
   */
  whenCommitted(
    partition: Partition,
    endOffset: number,
    timeoutMs: number,
    done: (error: KafkaError | null) => void,
  ): void {
    if (partition.isSoleReplica) {
      done(null)
      return
    }
    const isCommitted = (): boolean => partition.leadership.isCommitted(endOffset)
    this.whenReached(partition, isCommitted, timeoutMs, done)
  }

  /**
   * Waits for a condition on the partition's followers.
   *
   * @param isReached throws a KafkaError if the condition can no longer be met
   * @param done as in {@link whenCommitted}
   */
  whenReached(
    partition: Partition,
    isReached: () => boolean,
    timeoutMs: number,
    done: (error: KafkaError | null) => void,
  ): void {
    const isStillReached = (): boolean => {
      if (this.partition(partition.topic, partition.partition) === partition) return isReached()
      throw explained(
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        'the partition was removed while the request waited',
      )
    }
    const operation = new DelayedReplication(isStillReached, done)
    this.purgatory.tryCompleteElseWatch(operation, [partition], timeoutMs)
  }

  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage): void {
    const isFirst = this.#image === undefined
    this.#image = image
    this.#options.withheld?.update(delta.partitions)
    this.#refreshSettings(delta)
    for (const topic of delta.deletedTopics) this.#deleteTopic(topic)
    if (isFirst) this.#openExistingLogs(image)
    for (const change of delta.partitions) this.#changePartition(change)
    for (const { name, partitions } of delta.deletedTopics) {
      for (const partition of partitions.keys()) this.#openCaseVariants(name, partition)
    }
  }

  /**
   * Starts removing lagging followers from ISRs periodically (Kafka's `isr-expiration`).
   *
   * @param clock schedules the checks. The time by which they are late does not count as lag, because
   *   no fetch is processed while this process is stalled.
   */
  watchIsr(clock = this.#options.clocks.pacing, previousStallMs = 0): void {
    const { pacing } = this.#options.clocks
    const intervalMs = this.#replication.maxLagMs / 2
    const dueMs = pacing.monotonicMs() + intervalMs
    this.#isrCheck = clock.after(intervalMs, () => {
      const stallMs = Math.max(0, pacing.monotonicMs() - dueMs)
      for (const partitions of this.#partitions.values()) {
        for (const partition of partitions.values()) partition.shrinkIsr(previousStallMs + stallMs)
      }
      this.watchIsr(clock, stallMs)
    })
  }

  /** Completes all delayed requests. The log manager closes the logs. */
  close(): void {
    this.#isrCheck?.cancel()
    this.moves.close()
    this.purgatory.close()
  }

  #open(topic: string, partition: number): Partition {
    const topicImage = this.#image?.topicsByName.get(topic)
    const image = topicImage?.partitions.get(partition)
    if (topicImage === undefined || image === undefined) {
      throw new RejectionError(
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        this.whyMissing(topic, partition),
        `Partition ${topic}-${partition} does not exist`,
      )
    }
    if (!image.replicas.includes(this.#options.nodeId)) {
      throw new KafkaError(
        ErrorCode.NOT_LEADER_OR_FOLLOWER,
        `${topic}-${partition} has no replica on node ${this.#options.nodeId}`,
      )
    }
    if (this.#options.withheld?.has(topic, partition)) {
      throw new KafkaError(
        ErrorCode.KAFKA_STORAGE_ERROR,
        `The log of ${topic}-${partition} is missing. The replica is offline until another broker leads the partition.`,
      )
    }
    const settings = this.#settingsOf(topic)
    const opened = new Partition({
      topic,
      topicId: topicImage.id,
      partition,
      nodeId: this.#options.nodeId,
      image,
      settings,
      log: this.placement.open(topicImage, partition, settings.log),
      executor: this.#options.executor,
      clock: this.#options.clocks.pacing,
      maxLagMs: this.#replication.maxLagMs,
      brokers: this.#brokers,
      onIsrChange: this.#replication.onIsrChange,
      counts: this.counts,
      isDraining: this.#isDraining,
      onProgress: this.#onProgress,
    })
    this.#partitions.getOrInsertComputed(topic, () => new Map()).set(partition, opened)
    this.#replication.fetchers?.update(opened)
    return opened
  }

  #settingsOf(topic: string): TopicSettings {
    let settings = this.#settings.get(topic)
    if (settings === undefined) {
      const overrides = this.#image?.configs(ConfigResourceType.TOPIC, topic) ?? new Map()
      settings = topicSettings(this.#options.topicConfig(overrides))
      this.#settings.set(topic, settings)
    }
    return settings
  }

  #refreshSettings(delta: MetadataDelta): void {
    for (const { type, name } of delta.configs) {
      if (type === ConfigResourceType.BROKER) {
        // The broker's topic defaults may have changed.
        this.#settings.clear()
        for (const topic of this.#image!.topicsByName.keys()) this.#applySettings(topic)
        // `num.replica.fetchers` may have changed.
        this.#reassignFetchers()
      } else if (type === ConfigResourceType.TOPIC) {
        this.#settings.delete(name)
        this.#applySettings(name)
      }
    }
  }

  #reassignFetchers(): void {
    const { fetchers } = this.#replication
    if (fetchers === undefined) return
    for (const partitions of this.#partitions.values()) {
      for (const partition of partitions.values()) fetchers.update(partition)
    }
  }

  #applySettings(topic: string): void {
    for (const partition of this.#partitions.get(topic)?.values() ?? []) {
      partition.settings = this.#settingsOf(topic)
    }
    // Retention and compaction also apply to a loaded log whose replica could not be opened.
    for (const partition of this.#image!.topicsByName.get(topic)?.partitions.keys() ?? []) {
      const log = this.logs.log(topic, partition)
      if (log !== undefined) log.config = this.logConfig(topic)
    }
  }

  #deleteTopic({ name, partitions }: TopicImage): void {
    for (const partition of partitions.keys()) this.#remove(name, partition)
    this.#partitions.delete(name)
    this.#settings.delete(name)
    this.#removeCaseVariant(name)
  }

  /** Deletes the local replica. */
  #remove(topic: string, partition: number): void {
    const siblings = this.#partitions.get(topic)
    const opened = siblings?.get(partition)
    siblings?.delete(partition)
    this.placement.remove(topic, partition)
    this.logs.deleteLog(topic, partition)
    this.logs.futures.delete(topic, partition)
    if (opened === undefined) return
    this.moves.remove(opened)
    this.#replication.fetchers?.remove(opened)
    opened.notifyProgress()
  }

  #changePartition({ topicName, topicId, partition, after }: PartitionChange): void {
    if (after === undefined) return
    if (!after.replicas.includes(this.#options.nodeId)) {
      this.#remove(topicName, partition)
      this.#openCaseVariants(topicName, partition)
      return
    }
    this.#addCaseVariant(topicName)
    if (this.#options.withheld?.has(topicName, partition)) return
    const opened = this.#partitions.get(topicName)?.get(partition)
    const hasVariants = this.#openCaseVariants(topicName, partition)
    // Replication and the directory assignment must not wait for a client.
    const isLazy = after.replicas.length === 1 && this.placement.isSettled(after)
    if (opened === undefined && !isLazy && !hasVariants) this.#tryOpen(topicName, partition)
    const log = isLazy ? undefined : this.logs.log(topicName, partition)
    if (log !== undefined) this.logs.createDirectory(log)
    if (opened?.topicId !== topicId) return
    opened.update(after)
    this.placement.update(opened, after)
    this.#replication.fetchers?.update(opened)
    this.moves.update(opened)
    opened.notifyProgress()
  }

  #addCaseVariant(topic: string): void {
    if (!this.logs.directories.some(({ isCaseInsensitive }) => isCaseInsensitive)) return
    const key = topic.toLowerCase()
    const names = this.#caseVariants.get(key) ?? []
    if (!names.includes(topic)) this.#caseVariants.set(key, [...names, topic])
  }

  #removeCaseVariant(topic: string): void {
    const key = topic.toLowerCase()
    const names = this.#caseVariants.get(key)?.filter((name) => name !== topic) ?? []
    if (names.length > 0) this.#caseVariants.set(key, names)
    else this.#caseVariants.delete(key)
  }

  /**
   * Opens the local replicas whose directory names differ from this partition's at most in case,
   * oldest topic first. The oldest thus gets the directory even if no client has used it yet, and the
   * next one takes over when it is removed.
   *
   * @returns false, without opening anything, if no other topic has such a name
   */
  #openCaseVariants(topic: string, partition: number): boolean {
    const names = this.#caseVariants.get(topic.toLowerCase())
    if (!names?.some((name) => name !== topic)) return false
    for (const name of names) {
      const isLocal = this.exists(name, partition) && !this.isRemote(name, partition)
      if (isLocal && !this.#partitions.get(name)?.has(partition)) this.#tryOpen(name, partition)
    }
    return true
  }

  #tryOpen(topic: string, partition: number): Partition | undefined {
    try {
      return this.#open(topic, partition)
    } catch (error) {
      const reason =
        error instanceof KafkaError ? `${errorName(error.code)}: ${error.message}` : String(error)
      this.#options.logger.warn({ topic, partition, reason }, 'Failed to open replica')
      return undefined
    }
  }

  /**
   * Opens the logs found at startup. The log manager has set the stray ones aside, so a log without a
   * replica was deleted in the metadata while the logs were loading.
   */
  #openExistingLogs(image: MetadataImage): void {
    const { futures } = this.logs
    this.placement.start(image)
    for (const log of [...this.logs.logs(), ...futures.all()]) {
      const replica = assignedReplica(image, this.#options.nodeId, log)
      if (replica === undefined || (log.topicId ?? replica.topicId) !== replica.topicId) {
        this.#remove(log.topic, log.partition)
        continue
      }
      const known = this.#partitions.get(log.topic)?.get(log.partition)
      const opened = known ?? this.#tryOpen(log.topic, log.partition)
      if (opened !== undefined) this.moves.resume(opened)
    }
  }
}

/**
 * A request that waits for a partition's followers (Kafka's `DelayedProduce` and
 * `DelayedDeleteRecords`).
 */
class DelayedReplication implements DelayedOperation {
  private readonly isReached: () => boolean
  private readonly done: (error: KafkaError | null) => void

  /**
   * @param isReached returns whether the followers have caught up; throws to fail the request
   * @param done called once
   */
  constructor(isReached: () => boolean, done: (error: KafkaError | null) => void) {
    this.isReached = isReached
    this.done = done
  }

  tryComplete(): boolean {
    try {
      if (!this.isReached()) return false
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      this.done(error)
      return true
    }
    this.done(null)
    return true
  }

  onExpiration(): void {
    this.done(new KafkaError(ErrorCode.REQUEST_TIMED_OUT))
  }
}
