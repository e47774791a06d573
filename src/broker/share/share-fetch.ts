import type { Clock } from '../../env/time/clock.ts'
import type { RequestContext } from '../../network/handler.ts'
import { addRejection } from '../../network/rejections.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import type { FetchMemory } from '../fetch/fetch-memory.ts'
import type { FetchPartition } from '../fetch/fetch-partition.ts'
import { type FetchedData, FetchReader, type FetchReaderServices } from '../fetch/fetch-reader.ts'
import type { Partition } from '../partition.ts'
import { type FetchIsolation, viewOf } from '../partition.ts'
import type { DelayedOperation } from '../purgatory.ts'
import type { AcquiredRecords } from './acquisition.ts'
import { abortedBatches, batchesIn, sliceOf } from './fetched-batches.ts'
import type { SharePartition } from './share-partition.ts'
import type { SharePartitions, TopicIdPartition } from './share-partitions.ts'

/** Reads that may lose the race to other members before an empty response is returned. */
const MAX_EMPTY_READS = 10
const UNKNOWN = -1
const NO_RECORDS = Buffer.alloc(0)

export interface ShareFetchServices extends FetchReaderServices {
  readonly shares: SharePartitions
  readonly memory: FetchMemory
  /** The pacing clock. */
  readonly clock: Clock
}

/** The parameters of one member's fetch. */
export interface ShareFetchParams {
  readonly groupId: string
  readonly memberId: string
  readonly partitions: readonly TopicIdPartition[]
  readonly isolation: FetchIsolation
  readonly maxWaitMs: number
  readonly minBytes: number
  readonly maxBytes: number
  readonly maxRecords: number
  readonly batchSize: number
  /** Never exceed `maxRecords`. */
  readonly isExact: boolean
}

export interface SharedRecords {
  readonly id: TopicIdPartition
  readonly errorCode: ErrorCode
  readonly records: Buffer
  readonly acquiredRecords: readonly AcquiredRecords[]
}

export interface ShareFetched {
  readonly partitions: readonly SharedRecords[]
  /** Returns the record buffers to the pool. */
  readonly release: () => void
}

interface OpenPartition {
  readonly id: TopicIdPartition
  readonly replica: Partition
  readonly share: SharePartition
}

/** Waits until records are available to a member, then acquires them (Kafka's `DelayedShareFetch`). */
export class ShareFetch implements DelayedOperation<Partition> {
  readonly #opened: OpenPartition[] = []
  readonly #failed: SharedRecords[] = []
  #proceed = (): void => {}
  #isExpired = false
  private readonly services: ShareFetchServices
  private readonly params: ShareFetchParams
  private readonly context: Pick<RequestContext, 'peer' | 'fetchControl' | 'rejections'>

  constructor(
    services: ShareFetchServices,
    params: ShareFetchParams,
    context: Pick<RequestContext, 'peer' | 'fetchControl' | 'rejections'>,
  ) {
    this.services = services
    this.params = params
    this.context = context
  }

  async run(): Promise<ShareFetched> {
    const { maxRecords, maxBytes, maxWaitMs, partitions } = this.params
    if (maxRecords <= 0 || maxBytes <= 0) return { partitions: [], release: () => {} }
    for (const id of partitions) this.#open(id)
    const { clock } = this.services
    const dueMs = clock.monotonicMs() + maxWaitMs
    for (let reads = 0; ;) {
      await this.#wait(dueMs - clock.monotonicMs())
      // Acquire nothing for a disconnected client: the records would stay locked.
      if (this.context.peer.hasEnded) return { partitions: [], release: () => {} }
      this.#isExpired ||= this.context.fetchControl?.mustRespond === true
      // Another member may have acquired the records in the meantime.
      if (!this.#isExpired && !this.#isEnough()) continue
      const fetched = await this.#read()
      const hasResult = fetched.partitions.some(
        ({ errorCode, acquiredRecords }) => errorCode !== 0 || acquiredRecords.length > 0,
      )
      if (hasResult || this.#isExpired || ++reads >= MAX_EMPTY_READS) return fetched
      fetched.release()
    }
  }

  tryComplete(): boolean {
    if (!this.#isEnough()) return false
    this.#proceed()
    return true
  }

  onExpiration(): void {
    this.#isExpired = true
    this.#proceed()
  }

  #open(id: TopicIdPartition): void {
    const { replicas, shares } = this.services
    try {
      const share = shares.open(this.params.groupId, id)
      this.#opened.push({ id, share, replica: replicas.partition(id.topic, id.partition) })
    } catch (error) {
      this.#failed.push(this.#fail(id, error))
    }
  }

  #fail(id: TopicIdPartition, error: unknown): SharedRecords {
    if (!(error instanceof KafkaError)) return emptyResult(id, ErrorCode.UNKNOWN_SERVER_ERROR)
    addRejection(this.context, error, id)
    return emptyResult(id, error.code)
  }

  #wait(ms: number): Promise<void> {
    const { purgatory } = this.services.replicas
    const { peer, fetchControl } = this.context
    const { endListeners } = peer
    return new Promise((resolve) => {
      let stopWaiting = (): void => {}
      const onEnd = (): void => {
        stopWaiting()
        this.#proceed()
      }
      this.#proceed = () => {
        endListeners.delete(onEnd)
        if (fetchControl) fetchControl.onMustRespond = undefined
        resolve()
      }
      endListeners.add(onEnd)
      if (fetchControl) fetchControl.onMustRespond = onEnd
      const keys = this.#opened.map(({ replica }) => replica)
      stopWaiting = purgatory.tryCompleteElseWatch(this, keys, Math.max(0, ms))
    })
  }

  /** Returns whether `minBytes` are available or there is an error to report immediately. */
  #isEnough(): boolean {
    const { peer, fetchControl } = this.context
    if (this.#opened.length === 0 || peer.hasEnded || fetchControl?.mustRespond) return true
    try {
      return this.#hasEnough()
    } catch {
      // Let the read report the log's error, instead of throwing it to the purgatory's caller.
      return true
    }
  }

  /** Returns the partitions that no injected fault withholds. */
  #available(): readonly OpenPartition[] {
    const { fetchControl } = this.context
    if (fetchControl === undefined) return this.#opened
    return this.#opened.filter(({ id }) => !fetchControl.withholds(id.topic, id.partition))
  }

  #hasEnough(): boolean {
    const { isolation, minBytes } = this.params
    let bytes = 0
    for (const { replica, share } of this.#available()) {
      if (share.failure !== undefined || !replica.isLeader) return true
      const { fetchOffset } = share
      const { endOffset } = viewOf(replica, isolation)
      if (fetchOffset === undefined || fetchOffset === endOffset) continue
      if (fetchOffset > endOffset || fetchOffset < replica.log.logStartOffset) return true
      bytes += Math.min(this.#partitionBytes, replica.log.bytesBetween(fetchOffset, endOffset))
    }
    return bytes > 0 && bytes >= minBytes
  }

  /** Divides `maxBytes` evenly among the fetchable partitions, so that none is starved. */
  get #partitionBytes(): number {
    const open = this.#opened.filter(({ share }) => share.fetchOffset !== undefined)
    return Math.max(1, Math.floor(this.params.maxBytes / Math.max(1, open.length)))
  }

  async #read(): Promise<ShareFetched> {
    const readable: OpenPartition[] = []
    const partitions = [...this.#failed]
    for (const opened of this.#available()) {
      const { failure, fetchOffset } = opened.share
      if (failure !== undefined) partitions.push(this.#fail(opened.id, failure))
      else if (fetchOffset !== undefined) readable.push(opened)
    }
    if (readable.length === 0) return { partitions, release: () => {} }
    const data = await this.#readLogs(readable)
    if (this.context.peer.hasEnded) {
      data.release()
      return { partitions, release: () => {} }
    }
    let remaining = this.params.maxRecords
    for (const [index, { request, response }] of data.partitions.entries()) {
      const { id, replica, share } = readable[index]!
      const { errorCode, abortedTransactions } = response
      // A share fetch does not accept regions.
      const records = response.records as Buffer
      if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
        share.moveStart(replica.log.logStartOffset)
        // As with Apache Kafka, the member fetches again.
        this.#isExpired = true
        partitions.push(emptyResult(id, ErrorCode.NONE))
      } else if (errorCode !== ErrorCode.NONE) {
        partitions.push(emptyResult(id, errorCode as ErrorCode))
      } else {
        const aborted = abortedTransactions ?? []
        const shared = this.#acquire(id, share, request.fetchOffset, records, aborted, remaining)
        for (const { firstOffset, lastOffset } of shared.acquiredRecords) {
          remaining -= lastOffset - firstOffset + 1
        }
        partitions.push(shared)
      }
    }
    return { partitions, release: () => data.release() }
  }

  #readLogs(readable: readonly OpenPartition[]): FetchedData | Promise<FetchedData> {
    const { maxBytes, isolation } = this.params
    const requested = readable.map((opened): FetchPartition => {
      return {
        ...opened.id,
        fetchOffset: opened.share.fetchOffset!,
        logStartOffset: UNKNOWN,
        maxBytes: this.#bytesToRead(opened),
        currentLeaderEpoch: UNKNOWN,
        lastFetchedEpoch: UNKNOWN,
      }
    })
    const reservation = this.services.memory.reserve(maxBytes)
    const limits = { maxBytes: reservation.maxBytes, reservation, isolation, onlyLeader: true }
    return new FetchReader(this.services, requested, limits).read()
  }

  /** Limits the read to the records that can be acquired. Reading more would be wasted. */
  #bytesToRead({ share, replica: { log } }: OpenPartition): number {
    if (log.offline) return this.#partitionBytes
    const from = Math.max(share.fetchOffset!, log.logStartOffset)
    const bytes = log.bytesThrough(from, share.endOffset + this.params.maxRecords - 1)
    return Math.min(this.#partitionBytes, Math.max(1, bytes))
  }

  #acquire(
    id: TopicIdPartition,
    share: SharePartition,
    fetchOffset: number,
    records: Buffer,
    transactions: Parameters<typeof abortedBatches>[2],
    maxRecords: number,
  ): SharedRecords {
    const { memberId, batchSize, isExact } = this.params
    const batches = batchesIn(records)
    const acquiredRecords = share.acquire({
      memberId,
      fetchOffset,
      batches,
      maxRecords,
      batchSize,
      isExact,
      aborted: abortedBatches(records, batches, transactions),
    })
    const [first] = acquiredRecords
    if (first === undefined) return emptyResult(id, ErrorCode.NONE)
    const { lastOffset } = acquiredRecords.at(-1)!
    const range = { firstOffset: first.firstOffset, lastOffset }
    const slice = sliceOf(records, batches, range)
    return { id, errorCode: ErrorCode.NONE, records: slice, acquiredRecords }
  }
}

function emptyResult(id: TopicIdPartition, errorCode: ErrorCode): SharedRecords {
  return { id, errorCode, records: NO_RECORDS, acquiredRecords: [] }
}
