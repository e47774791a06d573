import { LATEST_VERSION } from '../../client/node-client.ts'
import type { SocketTransport } from '../../client/socket-transport.ts'
import type { Logger } from '../../env/logger.ts'
import { NetworkError } from '../../env/net/network.ts'
import type { Clock, Timer } from '../../env/time/clock.ts'
import { ErrorCode, errorName, KafkaError } from '../../protocol/errors.ts'
import { FetchRequest, FetchResponse } from '../../protocol/schema/fetch.ts'
import { INITIAL_EPOCH } from '../fetch/fetch-session.ts'
import type { Partition } from '../partition.ts'
import { FetcherSession, type SessionRequest } from './fetcher-session.ts'
import { FollowedPartition, type LeaderResponse } from './followed-partition.ts'
import { LeaderOffsetLookup } from './leader-offset-lookup.ts'
import type { ReplicationQuota } from './replication-quota.ts'
import type { TruncationGuard } from './truncation-guard.ts'

/** `replica.fetch.*` and `replica.socket.timeout.ms` */
export interface FetcherConfig {
  readonly maxWaitMs: number
  readonly minBytes: number
  /** Limit per response. */
  readonly maxBytes: number
  /** Limit per partition. */
  readonly partitionMaxBytes: number
  /** Delay before fetching a partition again after an error. */
  readonly backoffMs: number
  readonly timeoutMs: number
}

export interface ReplicaFetcherOptions {
  readonly nodeId: number
  /** Epoch of this broker's registration. */
  readonly brokerEpoch: () => number
  readonly config: FetcherConfig
  /** The pacing clock. */
  readonly clock: Clock
  readonly logger: Logger
  readonly guard: TruncationGuard
  /** Quota for throttled partitions. Unlimited if omitted. */
  readonly quota?: ReplicationQuota
  /** @throws NetworkError if the leader's address is unknown */
  readonly leader: () => SocketTransport
}

/** Errors that are expected until both brokers have the same metadata. */
const TRANSIENT_ERRORS: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
])

/** Replicates partitions from one leader broker (Kafka's `AbstractFetcherThread`). */
export class ReplicaFetcher {
  readonly #options: ReplicaFetcherOptions
  /** Keyed by topic id and partition. */
  readonly #followed = new Map<string, FollowedPartition>()
  /** Timers of the partitions that are delayed by an error or by throttling. */
  readonly #retries = new Map<string, Timer>()
  readonly #session = new FetcherSession()
  readonly #lookup: LeaderOffsetLookup
  #isRunning = false
  #wake: () => void = () => {}

  constructor(options: ReplicaFetcherOptions) {
    this.#options = options
    this.#lookup = new LeaderOffsetLookup(options)
  }

  /** Starts fetching a partition. A new leader epoch resets its state. */
  add(partition: Partition): void {
    const key = keyOf(partition.topicId, partition.partition)
    if (this.#followed.get(key)?.isCurrent) return
    this.#stop(key)
    const followed = new FollowedPartition(partition, this.#options.guard)
    this.#followed.set(key, followed)
    this.#schedule(key, followed)
  }

  remove({ topicId, partition }: Partition): void {
    this.#stop(keyOf(topicId, partition))
  }

  get followed(): Iterable<FollowedPartition> {
    return this.#followed.values()
  }

  close(): void {
    for (const key of [...this.#followed.keys()]) this.#stop(key)
    this.#wake()
  }

  #schedule(key: string, followed: FollowedPartition): void {
    if (this.#shouldThrottle(followed)) {
      this.#scheduleAfterBackoff(key, followed)
      return
    }
    const { topicId, partition } = followed.partition
    this.#session.add(key, { topicId, partition, ...followed.position })
    this.#wake()
    if (!this.#isRunning) void this.#run()
  }

  #scheduleAfterBackoff(key: string, followed: FollowedPartition): void {
    const { clock, config } = this.#options
    this.#session.remove(key)
    const retry = clock.after(config.backoffMs, () => {
      this.#retries.delete(key)
      this.#schedule(key, followed)
    })
    this.#retries.set(key, retry)
  }

  /** An in-sync replica is never throttled, because it would drop out of the ISR. */
  #shouldThrottle(followed: FollowedPartition): boolean {
    return followed.lag !== 0 && this.#isThrottled(followed) && this.#options.quota!.isExceeded
  }

  #isThrottled({ partition: { partition, settings } }: FollowedPartition): boolean {
    const { quota, nodeId } = this.#options
    return quota !== undefined && settings.throttledFollowers.has(partition, nodeId)
  }

  #stop(key: string): void {
    this.#followed.delete(key)
    this.#retries.get(key)?.cancel()
    this.#retries.delete(key)
    this.#session.remove(key)
  }

  async #run(): Promise<void> {
    this.#isRunning = true
    while (this.#followed.size > 0) {
      const shouldContinue = !this.#session.isEmpty && (await this.#fetch())
      if (!shouldContinue && this.#followed.size > 0) await this.#backOff()
    }
    this.#isRunning = false
  }

  /** @returns whether to fetch again without a backoff */
  async #fetch(): Promise<boolean> {
    const sessionRequest = this.#session.next(this.#options.config.partitionMaxBytes)
    try {
      const response = await this.#send(sessionRequest)
      if (!this.#session.handleResponse(response)) {
        // The leader may have evicted the session, so retry with a new one. A full fetch fails only
        // for other reasons.
        if (sessionRequest.sessionEpoch !== INITIAL_EPOCH) return true
        throw new KafkaError(response.errorCode as ErrorCode)
      }
      const processed = response.responses.flatMap(({ topicId, partitions }) =>
        partitions.map((each) => this.#processPartition(keyOf(topicId, each.partitionIndex), each)),
      )
      // Within a session the leader does not repeat values such as the high watermark, so start a
      // new session if any were dropped.
      if ((await Promise.all(processed)).includes(false)) this.#session.reset()
      return true
    } catch (error) {
      this.#session.reset()
      // Closing the fetcher, or moving its last partition, interrupts the request in flight.
      if (this.#followed.size > 0) {
        this.#options.logger.warn({ reason: reasonOf(error) }, 'Replica fetch request failed')
      }
      return false
    }
  }

  #send(sessionRequest: SessionRequest): Promise<FetchResponse> {
    const { nodeId, brokerEpoch, config, leader } = this.#options
    const { maxWaitMs, minBytes, maxBytes, timeoutMs } = config
    const replicaState = { replicaId: nodeId, replicaEpoch: brokerEpoch() }
    const request = { replicaState, maxWaitMs, minBytes, maxBytes, ...sessionRequest }
    return leader().send(FetchRequest, FetchResponse, LATEST_VERSION, request, timeoutMs)
  }

  /** @returns false if the response was dropped, although the leader assumes that it was applied */
  async #processPartition(key: string, response: LeaderResponse): Promise<boolean> {
    const followed = this.#followed.get(key)
    // The replica's role may have changed while the request was in flight.
    const position = this.#session.sentPosition(key)
    if (!followed?.isCurrent || position === undefined) return false
    const errorCode = response.errorCode as ErrorCode
    // After an error, the leader sends all values again.
    let isApplied = errorCode !== ErrorCode.NONE
    try {
      if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) await this.#reset(followed)
      else if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode)
      else {
        isApplied = await followed.applyResponse(position, response)
        if (this.#isThrottled(followed)) this.#options.quota!.record(response.records?.length ?? 0)
      }
      if (this.#followed.get(key) === followed) this.#schedule(key, followed)
    } catch (error) {
      if (this.#followed.get(key) === followed) this.#onPartitionError(key, followed, error)
    }
    return isApplied
  }

  /** Handles OFFSET_OUT_OF_RANGE by looking up the leader's log start and end offsets. */
  async #reset(followed: FollowedPartition): Promise<void> {
    const offsets = await this.#lookup.offsetsOf(followed)
    if (followed.isCurrent) await followed.reset(offsets)
  }

  #onPartitionError(key: string, followed: FollowedPartition, error: unknown): void {
    const { logger } = this.#options
    const code = error instanceof KafkaError ? error.code : undefined
    const { name, log } = followed.partition
    if (code === undefined || !TRANSIENT_ERRORS.has(code)) {
      logger.warn({ partition: name, reason: reasonOf(error) }, 'Failed to replicate partition')
    }
    // Stop until the next leader epoch, or a replacement disk, adds the partition again.
    if (code === ErrorCode.FENCED_LEADER_EPOCH || log.offline) {
      this.#stop(key)
      return
    }
    this.#scheduleAfterBackoff(key, followed)
  }

  /** Waits for the backoff, or until a partition is added. */
  #backOff(): Promise<void> {
    const { clock, config } = this.#options
    return new Promise((resolve) => {
      const timer: Timer = clock.after(config.backoffMs, () => this.#wake())
      this.#wake = () => {
        timer.cancel()
        resolve()
      }
    })
  }
}

function keyOf(topicId: string, partition: number): string {
  return `${partition}/${topicId}`
}

function reasonOf(error: unknown): string {
  if (error instanceof KafkaError) {
    const isUnauthorized = error.code === ErrorCode.TOPIC_AUTHORIZATION_FAILED
    const remedy = isUnauthorized
      ? ": add this broker's principal to super.users on the leader"
      : ''
    return `${errorName(error.code)}${remedy}`
  }
  return error instanceof NetworkError ? error.message : String(error)
}
