import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { partitionName } from '../../../protocol/topic-partition.ts'
import type { ClusterClient } from '../cluster-client.ts'
import { EARLIEST, LATEST, offsetIn, offsetsByName, timestampQuery } from '../list-offsets.ts'
import { namedError } from '../response-errors.ts'
import { type ConsumerFailures, isTemporary } from './consumer-failures.ts'
import {
  type FetchedPartition,
  type FetchPosition,
  fetchPartitions,
  type Isolation,
  isolationLevelOf,
  isRetriableFetchError,
  truncationOffset,
} from './fetch.ts'
import { FetchedRecords, type OnDamage, offsetsText } from './fetched-records.ts'
import type { PartitionPosition } from './partition-position.ts'
import type { PendingRequests } from './pending-requests.ts'
import type { Subscription } from './subscription.ts'

const MAX_WAIT_MS = 500
const SIZE_LIMITS = { maxBytes: 16 * 1024 * 1024, partitionMaxBytes: 1024 * 1024 }
export const RETRY_BACKOFF_MS = 100

export interface FetcherSettings {
  readonly isolation: Isolation
  /** Returns the ListOffsets timestamp for `auto.offset.reset`. Undefined for `none`. */
  readonly resetTo: (() => bigint) | undefined
  /** Whether a poll waits for every leader, so that the order of the records does not depend on latency. */
  readonly fetchesInRounds?: boolean
  /** By default, a damaged batch is an error. */
  readonly onDamage?: OnDamage
  readonly warn: (message: string) => void
}

/** Fetched records. The caller moves the position once it has processed them. */
export interface Delivery {
  readonly position: PartitionPosition
  readonly records: FetchedRecords
}

/** The result of looking up a position. */
interface Lookup {
  /** The position's offset when the lookup started. */
  readonly before: number | undefined
  /** The offset at which to continue; undefined if the reset policy is `none`. */
  readonly offset: number | undefined
}

/** Looks up a consumer's offsets and fetches its records, with one Fetch in flight per leader. */
export class Fetcher {
  /** Set after a failure, which may result from a change of leader. */
  needsMetadata = false
  #hadRecords = false
  readonly #deliveries = new Map<PartitionPosition, FetchedRecords>()
  private readonly brokers: ClusterClient
  private readonly subscription: Subscription
  private readonly requests: PendingRequests
  private readonly failures: ConsumerFailures
  private readonly settings: FetcherSettings

  constructor(
    brokers: ClusterClient,
    subscription: Subscription,
    requests: PendingRequests,
    failures: ConsumerFailures,
    settings: FetcherSettings,
  ) {
    this.brokers = brokers
    this.subscription = subscription
    this.requests = requests
    this.failures = failures
    this.settings = settings
  }

  /** @throws KafkaError if a partition has had no leader for too long */
  sendRequests(): void {
    const nowMs = this.brokers.clock.monotonicMs()
    const { positions, list } = this.subscription
    const due = positions.filter(
      ({ topic, retryAtMs }) => retryAtMs <= nowMs && !list?.hasFailed(topic),
    )
    for (const [leader, own] of Map.groupBy(due, (each) => this.subscription.leaderOf(each))) {
      const unknown = own.filter(({ needsLookup }) => needsLookup)
      if (typeof leader !== 'number') this.#fail(own, leader)
      else if (unknown.length > 0) this.#startLookup(leader, unknown)
      else this.#startFetch(leader, own)
    }
  }

  /** Returns the records of the responses that have been handled since the last call. */
  takeDeliveries(): Delivery[] {
    const deliveries = [...this.#deliveries].map(([position, records]) => ({ position, records }))
    this.#deliveries.clear()
    this.#hadRecords = deliveries.length > 0
    return deliveries.filter(({ position, records }) => this.#isAt(position, records.nextOffset))
  }

  /** Whether a response for this offset still applies, despite rebalances and changes of leader. */
  #isAt(position: PartitionPosition, offset: number | undefined): boolean {
    return this.subscription.has(position) && position.offset === offset
  }

  #startFetch(leader: number, positions: readonly PartitionPosition[]): void {
    const requested = positions.map(({ topic, partition, offset, leaderEpoch }) => {
      const topicId = this.subscription.topicId(topic)
      return { topic, topicId, partition, offset: offset!, lastEpoch: leaderEpoch }
    })
    const client = this.brokers.broker(leader, { channel: 'fetch' })
    // The first response shows whether a position is at the end, which the caller may be waiting for.
    const isFirst = positions.some(({ endOffset }) => endOffset === undefined)
    const { isolation, fetchesInRounds } = this.settings
    // While one leader has records, an idle one must not delay the round.
    const isUrgent = isFirst || (fetchesInRounds && this.#hadRecords)
    const limits = { ...SIZE_LIMITS, isolation, maxWaitMs: isUrgent ? 0 : MAX_WAIT_MS }
    this.requests.start(
      `leader ${leader}`,
      () => fetchPartitions(client, requested, limits),
      (results) => {
        for (const [i, each] of positions.entries())
          this.#onFetched(each, requested[i]!, results[i]!)
      },
      (error) => this.#fail(positions, error),
    )
  }

  #onFetched(
    position: PartitionPosition,
    requested: FetchPosition,
    fetched: FetchedPartition,
  ): void {
    if (!this.#isAt(position, requested.offset)) return
    const { isolation, onDamage } = this.settings
    const name = partitionName(position)
    const truncatedTo = truncationOffset(fetched, requested.offset)
    if (fetched.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      position.isOutOfRange = true
    } else if (fetched.errorCode !== ErrorCode.NONE) {
      this.#fail([position], namedError(name, fetched.errorCode))
    } else if (truncatedTo === requested.offset) {
      // The new leader lacks only an epoch without records.
      position.moveTo(truncatedTo)
    } else if (truncatedTo !== undefined) {
      this.#rewind(position, truncatedTo)
    } else {
      this.failures.clear(name)
      position.endOffset =
        isolation === 'read_committed' ? fetched.lastStableOffset : fetched.highWatermark
      if (!fetched.records?.length) return
      this.#deliveries.set(position, new FetchedRecords(requested, fetched, onDamage))
      this.subscription.moveToEnd(position)
    }
  }

  #rewind(position: PartitionPosition, offset: number): void {
    const isFromCommit = position.endOffset === undefined && position.committed !== undefined
    const alternative = isFromCommit ? ', or a client has committed an outdated leader epoch' : ''
    this.settings.warn(
      `${partitionName(position)} was truncated, as after an unclean leader election${alternative}; continuing at offset ${offset} instead of ${position.offset}`,
    )
    position.isRewound = true
    position.moveTo(offset)
  }

  #startLookup(leader: number, unknown: readonly PartitionPosition[]): void {
    const timestampOf = (each: PartitionPosition) => (each.isOutOfRange ? undefined : each.startAt)
    const startAt = timestampOf(unknown[0]!)
    const positions = unknown.filter((each) => timestampOf(each) === startAt)
    this.requests.start(
      `leader ${leader}`,
      () => this.#lookUp(leader, positions, startAt ?? this.settings.resetTo?.()),
      (results) => {
        for (const [i, each] of positions.entries()) this.#onLookedUp(each, results[i]!)
      },
      (error) => this.#fail(positions, error),
    )
  }

  async #lookUp(
    leader: number,
    positions: readonly PartitionPosition[],
    timestamp: bigint | undefined,
  ): Promise<Lookup[]> {
    const before = positions.map(({ offset }) => offset)
    const list = async (time: bigint): Promise<number[]> => {
      const query = timestampQuery(time, isolationLevelOf(this.settings.isolation))
      const offsets = offsetsByName(await query(this.brokers.broker(leader), positions))
      return positions.map(({ topic, partition }) => offsetIn(offsets, topic, partition))
    }
    const ends = await list(LATEST)
    const starts = positions.some(({ isOutOfRange }) => isOutOfRange) ? await list(EARLIEST) : []
    const found = timestamp === undefined ? [] : timestamp === LATEST ? ends : await list(timestamp)
    return before.map((offset, i) => {
      const isValid = offset !== undefined && starts[i]! <= offset && offset <= ends[i]!
      if (isValid) return { before: offset, offset }
      // Without a record at or after the timestamp, the next one is at the end.
      return { before: offset, offset: found[i] === -1 ? ends[i] : found[i] }
    })
  }

  #onLookedUp(position: PartitionPosition, { before, offset }: Lookup): void {
    if (!this.#isAt(position, before)) return
    const { topic, partition } = position
    const name = partitionName(position)
    if (offset === undefined) {
      const message = `No valid offset for ${name}, and auto.offset.reset is none`
      throw new KafkaError(ErrorCode.OFFSET_OUT_OF_RANGE, message)
    }
    position.moveTo(offset)
    if (before === undefined) return
    if (offset === before) {
      this.#fail([position], namedError(name, ErrorCode.OFFSET_OUT_OF_RANGE))
    } else if (offset > before) {
      const skipped = offsetsText({ topic, partition, from: before, to: offset })
      this.settings.warn(`skipped ${skipped}, because offset ${before} has been deleted`)
    } else {
      position.isRewound = true
      this.settings.warn(
        `offset ${before} of ${name} is out of range; continuing at offset ${offset}`,
      )
    }
  }

  #fail(positions: readonly PartitionPosition[], error: unknown): void {
    this.needsMetadata = true
    const mayRetry = isTemporary(error) || isRetriableFetchError(error)
    for (const position of positions) {
      position.retryAtMs = this.brokers.clock.monotonicMs() + RETRY_BACKOFF_MS
      if (!this.subscription.has(position)) continue
      this.subscription.checkTopic(position.topic, () =>
        this.failures.add(partitionName(position), error, mayRetry),
      )
    }
  }
}
