import { pause } from '../../../env/time/clock.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import type { ClusterClient } from '../cluster-client.ts'
import type { TopicMetadata } from '../metadata.ts'
import { ConsumerFailures, type FailureSettings, isTemporary } from './consumer-failures.ts'
import { type Delivery, Fetcher, type FetcherSettings, RETRY_BACKOFF_MS } from './fetcher.ts'
import { GroupMember, type GroupSettings, requiresRejoin } from './group-member.ts'
import type { PartitionPosition } from './partition-position.ts'
import { PendingRequests } from './pending-requests.ts'
import { Subscription, type SubscriptionSettings } from './subscription.ts'

export interface ConsumerSettings extends SubscriptionSettings, FetcherSettings, FailureSettings {
  readonly group?: GroupSettings | undefined
  /** The interval in ms at which new topics and partitions are found. */
  readonly metadataMaxAgeMs: number
}

const isUnknownTopic = (error: unknown): boolean =>
  error instanceof KafkaError &&
  (error.code === ErrorCode.UNKNOWN_TOPIC_ID || error.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)

/** Follows topics, alone or as a member of a group, through failovers, restarts and recreations. */
export class TopicConsumer {
  readonly #subscription: Subscription
  readonly #requests: PendingRequests
  readonly #failures: ConsumerFailures
  readonly #fetcher: Fetcher
  readonly #member: GroupMember | undefined
  #metadataMs = 0
  #isClosed = false
  #lastPollMs: number | undefined
  private readonly brokers: ClusterClient
  private readonly settings: ConsumerSettings

  constructor(brokers: ClusterClient, settings: ConsumerSettings) {
    this.brokers = brokers
    this.settings = settings
    const { group } = settings
    this.#subscription = new Subscription(settings, group !== undefined)
    this.#requests = new PendingRequests(brokers.clock)
    this.#failures = new ConsumerFailures(brokers.clock, settings)
    this.#fetcher = new Fetcher(
      brokers,
      this.#subscription,
      this.#requests,
      this.#failures,
      settings,
    )
    this.#member = group && new GroupMember(brokers, this.#subscription, this.#failures, group)
  }

  /** The positions in the assigned partitions. */
  get positions(): readonly PartitionPosition[] {
    return this.#subscription.positions
  }

  /** Whether the group needs this member to poll. The caller can drop the records that it still holds. */
  get isRebalancing(): boolean {
    return this.#member?.isStable === false
  }

  /** Returns the records of the leaders that have responded. The result may be empty. @throws KafkaError */
  async poll(): Promise<readonly Delivery[]> {
    const { clock } = this.brokers
    if (this.#member?.failure !== undefined) throw this.#member.failure
    if (this.#lastPollMs !== undefined)
      this.#failures.exclude(clock.monotonicMs() - this.#lastPollMs)
    if (this.isRebalancing && this.#subscription.names !== undefined) await this.#rebalance()
    else if (!this.#requests.hasResults) await this.#sendRequests()
    // The caller can close the consumer without waiting for its last poll.
    if (this.#isClosed) return []
    this.#requests.handleResults()
    this.#lastPollMs = clock.monotonicMs()
    const deliveries = this.#fetcher.takeDeliveries()
    return this.isRebalancing ? [] : deliveries
  }

  /** Commits the positions and leaves the group. @throws KafkaError if the commit has failed */
  async close(): Promise<void> {
    this.#isClosed = true
    const member = this.#member
    if (member === undefined) return
    try {
      const mayRecover = (error: unknown) => requiresRejoin(error) || isUnknownTopic(error)
      await this.brokers.withFailover(() => this.#commitLast(member), mayRecover)
    } finally {
      await member.leave().catch((error: Error) => this.#failures.warnOnce(error.message))
    }
  }

  async #commitLast(member: GroupMember): Promise<void> {
    try {
      await member.commit()
    } catch (error) {
      const subscription = this.#subscription
      if (requiresRejoin(error)) await this.#rebalance()
      else if (!isUnknownTopic(error)) throw error
      else subscription.update(await this.brokers.withFailover(() => this.#fetchMetadata()))
      await member.commit()
    }
  }

  async #rebalance(): Promise<void> {
    const { clock } = this.brokers
    const startMs = clock.monotonicMs()
    try {
      await this.#member!.rebalance()
      this.#failures.clear('group')
      this.#failures.exclude(clock.monotonicMs() - startMs)
    } catch (error) {
      if (!this.#isClosed) this.#failures.add('group', error)
      await pause(clock, RETRY_BACKOFF_MS)
    }
  }

  async #sendRequests(): Promise<void> {
    const { needsMetadata } = this.#fetcher
    const maxAgeMs = needsMetadata ? RETRY_BACKOFF_MS : this.settings.metadataMaxAgeMs
    if (this.brokers.clock.monotonicMs() - this.#metadataMs >= maxAgeMs) this.#refreshMetadata()
    this.#fetcher.sendRequests()
    do await this.#requests.wait(RETRY_BACKOFF_MS)
    while (this.settings.fetchesInRounds && this.#requests.isWaiting && !this.isRebalancing)
  }

  #refreshMetadata(): void {
    this.#metadataMs = this.brokers.clock.monotonicMs()
    this.#requests.start(
      'metadata',
      () => this.#fetchMetadata(),
      (found) => this.#applyMetadata(found),
      (error) => this.#onMetadataError(error),
    )
  }

  async #fetchMetadata(): Promise<readonly TopicMetadata[]> {
    await this.#member?.checkAssignment()
    return this.#subscription.fetchMetadata(this.brokers)
  }

  #applyMetadata(found: readonly TopicMetadata[]): void {
    const subscription = this.#subscription
    const isFirst = subscription.names === undefined
    subscription.update(found)
    const { errors, list } = subscription
    this.#fetcher.needsMetadata = errors.size > 0
    // The topics of a list fail separately.
    const subjectOf = (topic: string): string => (list ? `metadata of ${topic}` : 'metadata')
    if (list || errors.size === 0) this.#failures.clear('metadata')
    for (const { name } of list ? found : []) {
      if (!errors.has(name!)) this.#failures.clear(subjectOf(name!))
    }
    for (const [topic, error] of errors) {
      // A topic that is being created is no reason for a warning.
      if (isFirst && isTemporary(error)) continue
      subscription.checkTopic(topic, () => this.#failures.add(subjectOf(topic), error))
    }
    if (this.#member !== undefined) return
    subscription.assign(subscription.partitions)
    const { topics, partition } = this.settings
    if (partition !== undefined && !list && errors.size === 0 && this.positions.length === 0) {
      this.#failures.warnOnce(`${topics} has no partition ${partition}`)
    }
  }

  #onMetadataError(error: unknown): void {
    this.#fetcher.needsMetadata = true
    this.#failures.add('metadata', error)
  }
}
