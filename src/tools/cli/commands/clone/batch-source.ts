import { isRetriablePartitionError } from '../../../../client/retry.ts'
import { pause } from '../../../../env/time/clock.ts'
import {
  baseOffset,
  batchesOf,
  batchSize,
  LOG_OVERHEAD,
  MAGIC_V2,
  magic,
  nextBatch,
  nextOffset,
} from '../../../../protocol/records/index.ts'
import { partitionName } from '../../../../protocol/topic-partition.ts'
import type { ClusterClient } from '../../../cluster-client/cluster-client.ts'
import { AbortedTransactions } from '../../../cluster-client/consumer/aborted-transactions.ts'
import { fetchPartition } from '../../../cluster-client/consumer/fetch.ts'
import type { OffsetRange } from '../../../cluster-client/consumer/fetched-records.ts'
import {
  EMPTY_BACKOFF_MS,
  MAX_EMPTY_RESPONSES,
} from '../../../cluster-client/consumer/partition-scan.ts'

const MAX_FETCH_BYTES = 2 * 1024 * 1024
const MIN_FETCH_BYTES = 4096
const SAMPLE_BYTES = 128 * 1024
/** Under a rate limit, a fetch has at most this fraction of a second's bytes. */
const FETCH_SHARE = 1 / 32
/** Tiered storage responds without records unless the fetch can wait. */
const MAX_WAIT_MS = 500
/** The leader epoch, which precedes the magic byte in every message format. */
const MAGIC_POSITION = LOG_OVERHEAD + 4

export interface FetchedBatches {
  /** Has at least one whole batch, and can end with a partial one. */
  readonly records: Buffer
  readonly aborted: AbortedTransactions
}

/** Fetches the undecoded batches of a cluster, within a rate limit. */
export class BatchSource {
  readonly #fetchBytes: number
  /** The monotonic time at which the rate allows the bytes that have been fetched. */
  #allowedAtMs: number
  private readonly brokers: ClusterClient
  private readonly bytesPerSecond

  constructor(brokers: ClusterClient, bytesPerSecond = Infinity) {
    this.brokers = brokers
    this.bytesPerSecond = bytesPerSecond
    const share = Math.floor(bytesPerSecond * FETCH_SHARE)
    this.#fetchBytes = Math.max(MIN_FETCH_BYTES, Math.min(MAX_FETCH_BYTES, share))
    this.#allowedAtMs = brokers.clock.monotonicMs()
  }

  /** Estimates the size of a range from its first batches. @throws KafkaError */
  async estimate(range: OffsetRange): Promise<number> {
    if (range.from >= range.to) return 0
    const { records } = await this.fetch(range, range.from, SAMPLE_BYTES)
    const first = Math.min(range.from, baseOffset(records, 0))
    let [bytes, next] = [0, first]
    for (const at of batchesOf(records)) {
      if (baseOffset(records, at) >= range.to) return bytes
      bytes += batchSize(records, at)
      next = nextOffset(records, at)
    }
    return Math.round((bytes * (range.to - first)) / (next - first))
  }

  /** @param offset must be below the last stable offset @throws KafkaError */
  async fetch(range: OffsetRange, offset: number, maxBytes = Infinity): Promise<FetchedBatches> {
    const { brokers } = this
    const { topic, partition } = range
    const topicId = brokers.knownTopicId(topic)
    const route = { channel: 'fetch', topicId, isRetriable: isRetriablePartitionError } as const
    for (let attempt = 0; attempt < MAX_EMPTY_RESPONSES; attempt++) {
      const { records, abortedTransactions } = await fetchPartition(
        brokers.leader(topic, partition, route),
        { topic, partition, offset, topicId },
        {
          isolation: 'read_committed',
          maxBytes: Math.min(maxBytes, this.#fetchBytes),
          maxWaitMs: MAX_WAIT_MS,
        },
      )
      if (records !== null && records.length > MAGIC_POSITION) {
        await this.#pace(records.length)
        requireCurrentFormat(range, records, 0)
        if (nextBatch(records, 0) !== -1)
          return { records, aborted: new AbortedTransactions(abortedTransactions ?? []) }
      }
      await pause(brokers.clock, EMPTY_BACKOFF_MS)
    }
    throw new Error(`${partitionName(range)}: the leader returns no records at offset ${offset}`)
  }

  async #pace(bytes: number): Promise<void> {
    const { clock } = this.brokers
    const nowMs = clock.monotonicMs()
    this.#allowedAtMs = Math.max(this.#allowedAtMs, nowMs) + (1000 * bytes) / this.bytesPerSecond
    if (this.#allowedAtMs > nowMs) await pause(clock, this.#allowedAtMs - nowMs)
  }
}

/** @throws Error for a message format that Kafka 4 and samsa cannot store */
export function requireCurrentFormat(range: OffsetRange, records: Buffer, at: number): void {
  if (magic(records, at) === MAGIC_V2) return
  throw new Error(
    `${partitionName(range)} has message format v${magic(records, at)} at offset ${baseOffset(records, at)}, and a clone holds only v2. Select later records with --from`,
  )
}
