import { yieldToEventLoop } from '../../../../env/time/scheduler.ts'
import { KafkaError } from '../../../../protocol/errors.ts'
import {
  baseOffset,
  batchesOf,
  isControl,
  nextOffset,
  recordsCount,
  TimestampType,
  timestampType,
} from '../../../../protocol/records/batch.ts'
import { contentBytes, recordsOf } from '../../../../protocol/records/record.ts'
import type { Brokers } from '../../../cluster-client/brokers.ts'
import { fetchPartition } from '../../../cluster-client/consumer/fetch.ts'
import { skipOlder } from '../../../cluster-client/consumer/record-search.ts'
import { fingerprintOf } from '../../history/rejected-writes.ts'
import type { PartitionState } from './topic-state.ts'

/** The limits for the reads of one diagnosis. */
const MAX_PARTITIONS = 200
const MAX_OFFSETS = 10_000
const MAX_BYTES = 4 * 1024 * 1024
/** The number of older offsets that are also read in each partition. */
const OLDER_OFFSETS = 100
const FETCH_LIMITS = { isolation: 'read_uncommitted', maxBytes: 256 * 1024 } as const

/** By fingerprint, the highest timestamp of the records that have it. */
export type Timestamps = Map<number, number>

/** Reads the fingerprints of the latest records of topics. */
export class RecentRecords {
  #partitions = 0
  #offsets = 0
  #bytes = 0
  private readonly brokers: Brokers

  constructor(brokers: Brokers) {
    this.brokers = brokers
  }

  /** Returns undefined unless it can read every record that was written with at least this timestamp. */
  async since(
    timestamp: number,
    partitions: readonly PartitionState[],
  ): Promise<Timestamps | undefined> {
    if (partitions.length === 0 || partitions[0]!.isTopicIncomplete) return undefined
    if (this.#partitions + partitions.length > MAX_PARTITIONS) return undefined
    this.#partitions += partitions.length
    const found: Timestamps = new Map()
    try {
      for (const each of partitions) {
        if (!(await this.#read(each, timestamp, found))) return undefined
      }
    } catch (error) {
      if (error instanceof KafkaError) return undefined
      throw error
    }
    return found
  }

  /** @returns whether `found` now has all of the partition's records from that timestamp on */
  async #read(state: PartitionState, timestamp: number, found: Timestamps): Promise<boolean> {
    const { topic, partition, logStartOffset, highWatermark: to } = state
    const whole = { topic, partition, from: logStartOffset, to }
    const { from } = await skipOlder(this.brokers, whole, timestamp, {})
    // An older record shows that no newer one has been deleted.
    if (from === logStartOffset && from > 0) return false
    let offset = Math.max(logStartOffset, from - OLDER_OFFSETS)
    if (this.#offsets + to - offset > MAX_OFFSETS) return false
    this.#offsets += to - offset
    while (offset < to) {
      const leader = this.brokers.leader(topic, partition)
      const { records } = await fetchPartition(leader, { topic, partition, offset }, FETCH_LIMITS)
      const fetchOffset = offset
      for (const at of records ? batchesOf(records) : []) {
        if (!isUnchanged(records!, at, offset) || !this.#add(records!, at, found)) return false
        offset = nextOffset(records!, at)
      }
      if (offset === fetchOffset) return false
      await yieldToEventLoop()
    }
    return true
  }

  /** @returns false at the limit */
  #add(batches: Buffer, at: number, found: Timestamps): boolean {
    if (isControl(batches, at)) return true
    for (const record of recordsOf(batches, at, MAX_BYTES)) {
      this.#bytes += contentBytes(record)
      if (this.#bytes > MAX_BYTES) return false
      const fingerprint = fingerprintOf(record)
      found.set(fingerprint, Math.max(record.timestamp, found.get(fingerprint) ?? -1))
    }
    return true
  }
}

/** Whether a batch has the producer's timestamps, and compaction has removed nothing from `offset` to its end. */
const isUnchanged = (batches: Buffer, at: number, offset: number): boolean =>
  timestampType(batches, at) === TimestampType.CREATE_TIME &&
  baseOffset(batches, at) <= offset &&
  baseOffset(batches, at) + recordsCount(batches, at) === nextOffset(batches, at)
