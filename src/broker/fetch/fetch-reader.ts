import type { Disk } from '../../env/disk/disk.ts'
import type { Logger } from '../../env/logger.ts'
import { yieldToEventLoop } from '../../env/time/scheduler.ts'
import type { FetchControl } from '../../network/handler.ts'
import { addRejection, type Rejections } from '../../network/rejections.ts'
import { asKafkaError } from '../../network/unexpected-error.ts'
import { ZERO_UUID } from '../../protocol/codec/index.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { explained, invalidField, RejectionError } from '../../protocol/rejection.ts'
import type { CommittedSlice, Log, LogSlice, RegionSlice } from '../../storage/log/log.ts'
import { isPromise } from '../../util/is-promise.ts'
import {
  type FetchIsolation,
  NO_LEADER_EPOCH,
  PARTITIONS_PER_SLICE,
  type Partition,
  viewOf,
} from '../partition.ts'
import type { ReplicaManager } from '../replica-manager.ts'
import type { LeaderThrottle } from '../replication/leader-throttle.ts'
import type { Follower } from '../replication/leadership.ts'
import type { NearestReplica } from '../replication/nearest-replica.ts'
import type { FetchReservation } from './fetch-memory.ts'
import {
  emptyPartition,
  type FetchedPartition,
  type FetchPartition,
  type FetchPartitionResponse,
  failedPartition,
  isRedirected,
} from './fetch-partition.ts'
import type { ReadPosition } from './read-position.ts'

/** Bytes read before yielding to the event loop. */
const MAX_BYTES_PER_SLICE = 8 * 1024 * 1024

type Slice = LogSlice | RegionSlice

export interface FetchLimits {
  /** Limit for all partitions together. The first batch is returned even if it is larger. */
  readonly maxBytes: number
  readonly reservation: FetchReservation
  readonly isolation: FetchIsolation
  /** Whether the local replica must be the leader. */
  readonly onlyLeader: boolean
  /** Selects a preferred read replica for a consumer. */
  readonly nearest?: NearestReplica | undefined
  /** The follower whose progress to record. Undefined for a consumer, or if already recorded. */
  readonly follower?: Follower | undefined
  /** Set for a follower. */
  readonly throttle?: LeaderThrottle | undefined
  /**
   * Truncates even the first batch at the limit. Before version 3 (KIP-74), that is how a client
   * learns that it must raise its fetch size.
   */
  readonly isHardLimit?: boolean
  /** Whether records may stay in their file. */
  readonly acceptsRegions?: boolean
  /** Selects partitions that return no records, for fault injection. */
  readonly control?: Pick<FetchControl, 'withholds'> | undefined
  /** Receives the errors. */
  readonly context?: Rejections
}

/** The data read for one fetch. It holds pooled buffers and regions until {@link release}. */
export class FetchedData {
  readonly reservation: FetchReservation
  private readonly isHardLimit

  /**
   * @param reservation covers all partitions
   * @param isHardLimit as in {@link FetchLimits}
   */
  constructor(reservation: FetchReservation, isHardLimit = false) {
    this.reservation = reservation
    this.isHardLimit = isHardLimit
  }

  readonly partitions: FetchedPartition[] = []
  readonly positions: ReadPosition[] = []
  readonly #slices: Slice[] = []
  bytes = 0
  /** Whether the response has an error or a redirect, and so must not be delayed. */
  mustRespondNow = false

  /** Adds a partition that could not be read. */
  fail(request: FetchPartition, response: FetchPartitionResponse): void {
    this.mustRespondNow = true
    this.partitions.push({ request, response })
  }

  add(request: FetchPartition, response: FetchPartitionResponse, slice: Slice | undefined): void {
    this.partitions.push({ request, response })
    if (isRedirected(response)) this.mustRespondNow = true
    if (slice === undefined || slice.records.length === 0) return
    // Omit a partial first batch, which clients would treat as an error (KIP-74).
    if (slice.firstEntryIncomplete && !this.isHardLimit) {
      response.abortedTransactions = null
      slice.release()
      return
    }
    response.records = slice.records
    this.bytes += slice.records.length
    this.#slices.push(slice)
  }

  /** Releases the buffers and regions. Idempotent. */
  release(): void {
    for (const slice of this.#slices.splice(0)) slice.release()
    this.reservation.release()
  }
}

export interface FetchReaderServices {
  readonly replicas: ReplicaManager
  readonly disk: Disk
  readonly logger: Logger
}

interface PartitionRead {
  readonly response: FetchPartitionResponse
  readonly slice: Slice | undefined | Promise<Slice>
}

/** Reads the partitions of one fetch in order (Kafka's `ReplicaManager.readFromLog`). */
export class FetchReader {
  readonly #data: FetchedData
  #bytesLeft: number
  /** Bytes and partitions that had been read at the last yield. */
  #bytesAtLastYield = 0
  #partitionsAtLastYield = 0
  private readonly services: FetchReaderServices
  private readonly requested: readonly FetchPartition[]
  private readonly limits: FetchLimits

  constructor(
    services: FetchReaderServices,
    requested: readonly FetchPartition[],
    limits: FetchLimits,
  ) {
    this.services = services
    this.requested = requested
    this.limits = limits
    this.#data = new FetchedData(limits.reservation, limits.isHardLimit)
    this.#bytesLeft = limits.maxBytes
  }

  /**
   * Returns synchronously if the data is probably in the page cache. The caller releases the
   * result.
   */
  read(): FetchedData | Promise<FetchedData> {
    return this.#readFrom(0)
  }

  #readFrom(index: number): FetchedData | Promise<FetchedData> {
    for (let at = index; at < this.requested.length; at++) {
      if (this.#shouldYield(at)) return this.#yieldAndContinue(at)
      const request = this.requested[at]!
      const opened = this.#open(request)
      if (opened === undefined) continue
      const { response, slice } = opened
      if (isPromise(slice)) return this.#continue(at, response, slice)
      this.#add(request, response, slice)
    }
    this.limits.reservation.settle(this.#data.bytes)
    return this.#data
  }

  #shouldYield(at: number): boolean {
    return (
      this.#data.bytes - this.#bytesAtLastYield >= MAX_BYTES_PER_SLICE ||
      at - this.#partitionsAtLastYield >= PARTITIONS_PER_SLICE
    )
  }

  #yieldAndContinue(at: number): Promise<FetchedData> {
    this.#partitionsAtLastYield = at
    this.#bytesAtLastYield = this.#data.bytes
    return yieldToEventLoop(this.services.disk).then(() => this.#readFrom(at))
  }

  async #continue(
    at: number,
    response: FetchPartitionResponse,
    pending: Promise<Slice>,
  ): Promise<FetchedData> {
    const request = this.requested[at]!
    try {
      this.#add(request, response, await pending)
    } catch (error) {
      this.#fail(request, error)
    }
    return this.#readFrom(at + 1)
  }

  #add(request: FetchPartition, response: FetchPartitionResponse, slice: Slice | undefined): void {
    this.#data.add(request, response, slice)
    this.#bytesLeft = Math.max(0, this.#bytesLeft - response.records.length)
  }

  #fail(request: FetchPartition, cause: unknown): void {
    this.#bytesLeft = Math.max(0, this.#bytesLeft)
    const error = asKafkaError(
      cause,
      this.services.logger,
      'Unexpected error while processing a fetch',
    )
    const { topic, partition } = request
    if (this.limits.context) addRejection(this.limits.context, error, { topic, partition })
    this.#data.fail(request, failedPartition(request.partition, error.code))
  }

  /** Starts reading a partition. Returns undefined if that failed. */
  #open(request: FetchPartition): PartitionRead | undefined {
    try {
      return this.#openPartition(request)
    } catch (error) {
      this.#fail(request, error)
      return undefined
    }
  }

  #openPartition(request: FetchPartition): PartitionRead {
    const partition = this.services.replicas.partition(request.topic!, request.partition)
    if (request.topicId !== ZERO_UUID && request.topicId !== partition.topicId) {
      throw explained(
        ErrorCode.INCONSISTENT_TOPIC_ID,
        `the topic has the id ${partition.topicId}, but the request has ${request.topicId}`,
      )
    }
    const { follower, isolation, nearest, onlyLeader } = this.limits
    const epoch = Math.max(request.currentLeaderEpoch, NO_LEADER_EPOCH)
    const log = onlyLeader ? partition.leaderLog(epoch) : partition.replicaLog(epoch)
    const recordProgress = follower && partition.leadership.followerFetch(follower, request)
    const response = emptyPartition(request.partition)
    response.highWatermark = log.highWatermark
    response.lastStableOffset = log.lastStableOffset
    response.logStartOffset = log.logStartOffset
    const preferredReplica = nearest?.of(partition, request.fetchOffset)
    if (preferredReplica !== undefined) {
      response.preferredReadReplica = preferredReplica
      return { response, slice: undefined }
    }
    const diverging = divergingEpoch(log, request)
    if (diverging !== undefined) {
      response.divergingEpoch = diverging
      return { response, slice: undefined }
    }
    if (isolation === 'lastStable') response.abortedTransactions = []
    if (this.limits.control?.withholds(partition.topic, partition.partition)) {
      return { response, slice: undefined }
    }
    const slice = this.#slice(partition, log, request, response)
    if (recordProgress === undefined) return { response, slice }
    if (isPromise(slice)) void slice.then(recordProgress, () => {})
    else recordProgress()
    return { response, slice }
  }

  #slice(
    partition: Partition,
    log: Log,
    request: FetchPartition,
    response: FetchPartitionResponse,
  ): Slice | Promise<Slice> {
    const view = viewOf(partition, this.limits.isolation)
    const changeCount = partition.changes.count
    const isThrottled = this.limits.throttle?.shouldThrottle(partition)
    const endOffset = isThrottled ? request.fetchOffset : view.endOffset
    const maxBytes = Math.min(request.maxBytes, this.#bytesLeft)
    const { fetchOffset } = request
    if (maxBytes < 0 && fetchOffset >= log.logStartOffset && fetchOffset < endOffset) {
      const field = request.maxBytes < 0 ? 'partitionMaxBytes' : 'maxBytes'
      throw invalidField(ErrorCode.UNKNOWN_SERVER_ERROR, field, '0 or more', maxBytes)
    }
    const slice = this.#readLog(log, fetchOffset, maxBytes, endOffset)
    const recordPosition = (read: Slice | CommittedSlice): Slice => {
      const { firstEntryIncomplete, records } = read
      const readableBytes = firstEntryIncomplete ? request.maxBytes : records.length
      this.#data.positions.push({ partition, request, response, readableBytes, view, changeCount })
      if (this.limits.isolation === 'lastStable' && 'abortedTransactions' in read) {
        response.abortedTransactions = read.abortedTransactions
      }
      return read
    }
    return isPromise(slice) ? slice.then(recordPosition) : recordPosition(slice)
  }

  #readLog(log: Log, offset: number, maxBytes: number, endOffset: number): Slice | Promise<Slice> {
    const { acceptsRegions, isolation, isHardLimit } = this.limits
    const isCommitted = isolation === 'lastStable'
    const precedingBytes = this.#data.bytes
    const region =
      acceptsRegions &&
      log.readRegion({ offset, maxBytes, upToOffset: endOffset, isCommitted, precedingBytes })
    if (region) return region
    const minOneBatch = precedingBytes === 0 && isHardLimit !== true
    return isCommitted
      ? log.readCommitted(offset, maxBytes, endOffset, minOneBatch)
      : log.read(offset, maxBytes, endOffset, minOneBatch)
  }
}

/** Returns where the client's log diverges from this one, if it does (KIP-595). */
function divergingEpoch(
  log: Log,
  { fetchOffset, lastFetchedEpoch }: FetchPartition,
): { epoch: number; endOffset: number } | undefined {
  if (lastFetchedEpoch < 0) return undefined
  const { leaderEpoch, endOffset } = log.endOffsetForEpoch(lastFetchedEpoch)
  if (leaderEpoch < 0 || endOffset < 0) {
    const expected = '-1 or a leader epoch of the log'
    throw invalidField(
      ErrorCode.OFFSET_OUT_OF_RANGE,
      'lastFetchedEpoch',
      expected,
      lastFetchedEpoch,
    )
  }
  if (fetchOffset < log.logStartOffset) {
    throw new RejectionError(ErrorCode.OFFSET_OUT_OF_RANGE, {
      kind: 'offset-out-of-range',
      offset: fetchOffset,
      startOffset: log.logStartOffset,
      endOffset: log.logEndOffset,
    })
  }
  if (leaderEpoch >= lastFetchedEpoch && endOffset >= fetchOffset) return undefined
  return { epoch: leaderEpoch, endOffset }
}
