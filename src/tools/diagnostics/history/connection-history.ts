import type { Peer } from '../../../network/handler.ts'
import {
  HEADER_SIZE,
  MAGIC_V2,
  magic,
  maxTimestamp,
  recordsCount,
} from '../../../protocol/records/batch.ts'
import type { FetchRequest, FetchResponse } from '../../../protocol/schema/fetch.ts'
import type { JoinGroupRequest } from '../../../protocol/schema/join-group.ts'
import type { ShareFetchResponse } from '../../../protocol/schema/share-fetch.ts'
import { evictOldest } from '../../../util/evict-oldest.ts'
import { bounded } from './bounds.ts'
import { FetchTracker, type FetchTracking } from './fetch-tracker.ts'
import { LookupHistory } from './lookup-history.ts'
import { NEVER, type ReadHistory } from './read-history.ts'

/** Maximum number of a connection's produced topics, groups and members. */
const MAX_NAMES = 100
const READ_COMMITTED = 1

/** A connection's successful writes to one topic. */
export interface WriteHistory {
  lastMs: number
  /** The size of the largest batch. */
  maxBytes: number
  /** The record timestamp of the first batch. */
  readonly firstTimestamp: number
  /** A batch counts each time that it is accepted. NaN if one had a legacy format, which has no count. */
  records: number
  /** Undefined if the batches went to several partitions. */
  partition: number | undefined
}

/** A summary of one connection's requests. Times are monotonic, in ms. */
export class ConnectionHistory {
  /** Empty until a request has one. */
  clientId = ''
  /** The name from ApiVersions (KIP-511), or `unknown`. */
  software = 'unknown'
  /** Whether the ApiVersions response has listed ConsumerGroupHeartbeat v1, as in Kafka 4. */
  isOfferedConsumerProtocol: boolean | undefined
  /** The local port, if it is that of a controller listener. */
  controllerPort: number | undefined
  /** Whether it has sent the controller a request that only nodes send. */
  isNode = false
  /** The reason for which the broker closed it. */
  refusalReason: string | undefined
  /** The encoding mistake in its latest malformed request, which may have succeeded. */
  mistake: string | undefined
  principal = ''
  lastApiKey = NEVER
  lastMs: number
  closedMs: number | undefined
  isClosedByClient = false
  /** The time of the last request without errors, by API key. */
  readonly succeededMs: (number | undefined)[] = []
  readonly groupIds = new Set<string>()
  readonly memberIds = new Set<string>()
  /** Its JoinGroup request that has no response yet. The member id can be empty. */
  pendingJoin:
    | { readonly groupId: string; readonly memberId: string; readonly atMs: number }
    | undefined
  transactionalId: string | undefined
  isReadCommitted = false
  /** The arrival of its latest Fetch. */
  fetchedMs = NEVER
  /** The time by which a consumer that keeps fetching gets its next response. */
  nextFetchMs = NEVER
  /** By topic name or id. */
  readonly writes = new Map<string, WriteHistory>()
  /** Whether it has sent a Produce request, with any result. */
  hasProduced = false
  /** Whether a write without a successful response may have been applied. {@link writes} omits it. */
  hasUncertainWrite = false
  /** The `acks` of its latest Produce request. */
  acks = 0
  /** The numbers of its successful EndTxn requests. */
  commits = 0
  aborts = 0
  /** The time of its latest abort. */
  abortedMs = NEVER
  /** The `ID:EPOCH` that its last EndTxn request has replaced with a new epoch (KIP-890). */
  endedProducer: string | undefined
  readonly fetches = new FetchTracker()
  /** The limits of its latest Fetch. */
  minBytes = 0
  maxWaitMs = 0
  /** The start of the Fetch that has no response yet. */
  waitingSinceMs = NEVER
  /** The number of fetches that had records, but waited in vain for {@link minBytes}. */
  heldFetches = 0
  /** The number of records that it has acquired as a share consumer, by topic id. */
  readonly acquired = new Map<string, number>()
  lookups = new LookupHistory()
  /** The longest delay that a quota has imposed on it. */
  maxThrottleMs = 0
  predatesReset = false
  /** Whether a topic was evicted, or a frame was truncated. */
  hasOmissions = false
  readonly broker: number
  /** The connection id in the log, the journal and the capture. */
  readonly id: string
  readonly address: string
  readonly port: number
  readonly openedMs: number

  constructor(broker: number, peer: Peer, openedMs: number) {
    this.broker = broker
    this.id = peer.connectionId
    this.address = peer.clientAddress
    this.port = peer.clientPort
    this.openedMs = openedMs
    this.lastMs = openedMs
  }

  /** The keys of the APIs that have succeeded. */
  get succeededApiKeys(): number[] {
    return [...this.succeededMs.keys()].filter((apiKey) => this.succeededMs[apiKey] !== undefined)
  }

  get reads(): readonly ReadHistory[] {
    return this.fetches.reads
  }

  /** Whether it has used more topics or partitions than are recorded. */
  get isIncomplete(): boolean {
    return this.hasOmissions || this.fetches.isIncomplete
  }

  addMember(groupId: string, memberId: string): void {
    evictOldest(this.groupIds.add(bounded(groupId)), MAX_NAMES)
    if (memberId !== '') evictOldest(this.memberIds.add(bounded(memberId)), MAX_NAMES)
  }

  addJoinRequest({ groupId, memberId }: JoinGroupRequest): void {
    this.pendingJoin = { groupId: bounded(groupId), memberId: bounded(memberId), atMs: this.lastMs }
  }

  addWrite(topic: string, partition: number, batch: Buffer): void {
    const records = hasHeader(batch) ? recordsCount(batch, 0) : Number.NaN
    const write = this.writes.get(topic)
    if (write === undefined) {
      const firstTimestamp = hasHeader(batch) ? maxTimestamp(batch, 0) : NEVER
      this.writes.set(bounded(topic), {
        lastMs: this.lastMs,
        maxBytes: batch.length,
        firstTimestamp,
        records,
        partition,
      })
      this.hasOmissions ||= this.writes.size > MAX_NAMES
      evictOldest(this.writes, MAX_NAMES)
      return
    }
    write.lastMs = this.lastMs
    write.records += records
    if (write.partition !== partition) write.partition = undefined
    write.maxBytes = Math.max(batch.length, write.maxBytes)
  }

  addFetchRequest(request: FetchRequest, tracking: FetchTracking): void {
    this.isReadCommitted = request.isolationLevel === READ_COMMITTED
    this.minBytes = request.minBytes
    this.maxWaitMs = request.maxWaitMs
    this.fetchedMs = this.lastMs
    this.waitingSinceMs = this.lastMs
    this.nextFetchMs = this.lastMs + request.maxWaitMs
    this.fetches.requested(request, tracking)
    this.#dateNewReads()
    // The cost of an incremental fetch must not depend on the size of its session.
    if (request.sessionEpoch > 0 && request.forgottenTopicsData.length === 0) return
    for (const read of this.reads) {
      if (!read.isFetched && read.omittedMs === NEVER) read.omittedMs = this.lastMs
    }
  }

  /** @returns whether the response has an error */
  addFetch(request: FetchRequest, response: FetchResponse): boolean {
    if (this.minBytes > 1 && this.#wasHeld(response)) this.heldFetches++
    this.waitingSinceMs = NEVER
    this.nextFetchMs = this.lastMs + request.maxWaitMs
    // A client that has disconnected does not receive the records.
    if (this.closedMs !== undefined) return false
    const hasError = this.fetches.responded(response, this.lastMs)
    this.#dateNewReads()
    return hasError
  }

  addShareFetch({ responses = [] }: ShareFetchResponse): void {
    if (this.closedMs !== undefined) return
    for (const { topicId, partitions } of responses) {
      let count = this.acquired.get(topicId) ?? 0
      for (const { acquiredRecords = [] } of partitions) {
        for (const { firstOffset, lastOffset } of acquiredRecords)
          count += lastOffset - firstOffset + 1
      }
      this.hasOmissions ||= this.acquired.set(topicId, count).size > MAX_NAMES
      evictOldest(this.acquired, MAX_NAMES)
    }
  }

  clear(): void {
    this.predatesReset = true
    this.fetches.clearReads()
    this.writes.clear()
    this.acquired.clear()
    this.lookups = new LookupHistory()
    this.hasProduced = false
    this.hasUncertainWrite = false
    this.hasOmissions = false
    this.commits = 0
    this.aborts = 0
    this.heldFetches = 0
    this.maxThrottleMs = 0
  }

  #dateNewReads(): void {
    const { reads } = this
    for (let i = reads.length - 1; i >= 0 && reads[i]!.firstMs === NEVER; i--)
      reads[i]!.firstMs = this.lastMs
  }

  #wasHeld({ responses = [] }: FetchResponse): boolean {
    // An error or the end of a segment also ends the wait.
    const isEarly = this.lastMs - this.waitingSinceMs < this.maxWaitMs / 2
    if (isEarly && this.closedMs === undefined) return false
    let bytes = 0
    for (const { partitions } of responses) {
      for (const { records } of partitions) bytes += records?.length ?? 0
    }
    return bytes > 0 && bytes < this.minBytes
  }
}

const hasHeader = (batch: Buffer): boolean =>
  batch.length >= HEADER_SIZE && magic(batch, 0) === MAGIC_V2
