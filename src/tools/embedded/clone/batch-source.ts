import { pause } from '../../../env/time/clock.ts'
import { baseOffset, batchSize } from '../../../protocol/records/index.ts'
import { mapInBatches } from '../../../util/map-in-batches.ts'
import { Mutex } from '../../../util/mutex.ts'
import type { ClusterClient } from '../../cluster-client/cluster-client.ts'
import {
  damageError,
  type FetchedRecords,
  type OffsetRange,
} from '../../cluster-client/consumer/fetched-records.ts'
import type { PartitionScan } from '../../cluster-client/consumer/partition-scan.ts'
import { type LogRange, TopicReader } from '../../cluster-client/consumer/topic-reader.ts'

/** The maximum number of partitions that are read at once, and the size of one fetch from each of them. */
const MAX_PARTITIONS = 256
const MAX_ROUND_BYTES = 128 * 1024 * 1024
/** Under a rate limit, that size is at most this fraction of a second's bytes. */
const ROUND_SHARE = 1 / 4
/** The limits on a fetch from one partition. */
const MIN_FETCH_BYTES = 4096
const USUAL_FETCH_BYTES = 64 * 1024
const MAX_FETCH_BYTES = 2 * 1024 * 1024

export interface BatchListener {
  /** Iterates the batches of a response. @param end the current end of the range @returns false to stop */
  onResponse(fetched: FetchedRecords, end: number): Promise<boolean>
  /** Receives the offsets that the source has deleted before they were read. */
  onDeleted(deleted: OffsetRange): void
  /** Is called if compaction may have replaced records with ones after a named end. */
  onMissingKeys?(): void
}

/** Reads the undecoded batches of many partitions at once, within a rate limit. */
export class BatchSource {
  readonly #roundBytes: number
  readonly #separateFetches = new Mutex()
  #fetchBytes = MIN_FETCH_BYTES
  /** The monotonic time at which the rate allows the bytes that have been fetched. */
  #allowedAtMs = 0
  #failure: { readonly error: unknown } | undefined
  private readonly readers: ReadonlyMap<string, TopicReader>
  private readonly bytesPerSecond: number

  private constructor(readers: ReadonlyMap<string, TopicReader>, bytesPerSecond: number) {
    this.readers = readers
    this.bytesPerSecond = bytesPerSecond
    this.#roundBytes = Math.min(MAX_ROUND_BYTES, bytesPerSecond * ROUND_SHARE)
  }

  /** Waits until the topics have leaders. @throws KafkaError */
  static async open(
    brokers: ClusterClient,
    topics: readonly string[],
    bytesPerSecond = Infinity,
  ): Promise<BatchSource> {
    const readers = await mapInBatches(topics, async (topic) => {
      const reader = await TopicReader.open(brokers, {
        topic,
        partition: undefined,
        isolation: 'read_committed',
        onDamage: (damage) => {
          throw damageError(damage, '. Exclude these records with --from or --until')
        },
        warn: (loss) => {
          throw new Error(`the clone would be incomplete: ${loss}`)
        },
      })
      return [topic, reader] as const
    })
    return new BatchSource(new Map(readers), bytesPerSecond)
  }

  /**
   * Runs a task for each range. The tasks of a group start together, so that their fetches share requests.
   * After the first error, it waits until the other reads have stopped.
   */
  async map<Range, Result>(
    ranges: readonly Range[],
    task: (range: Range) => Promise<Result>,
  ): Promise<Result[]> {
    const size = Math.min(MAX_PARTITIONS, Math.ceil(this.#roundBytes / USUAL_FETCH_BYTES))
    const results: Result[] = []
    for (let start = 0; start < ranges.length; start += size) {
      const group = ranges.slice(start, start + size)
      const share = Math.floor(this.#roundBytes / group.length)
      this.#fetchBytes = Math.max(MIN_FETCH_BYTES, Math.min(MAX_FETCH_BYTES, share))
      const tasks = group.map(async (range, index) => {
        try {
          results[start + index] = await task(range)
        } catch (error) {
          this.#failure ??= { error }
        }
      })
      await Promise.all(tasks)
      if (this.#failure !== undefined) throw this.#failure.error
    }
    return results
  }

  /** Estimates the size of a range from its first batches. @throws KafkaError */
  async estimate({ topic, partition, from, to }: OffsetRange): Promise<number> {
    let estimate = 0
    const onResponse = async (fetched: FetchedRecords): Promise<boolean> => {
      let [first, bytes] = [fetched.nextOffset, 0]
      for (const [batches, at] of fetched.batches()) {
        first = Math.min(first, baseOffset(batches, at))
        bytes += batchSize(batches, at)
      }
      if (bytes === 0) return true
      estimate = Math.round(bytes * Math.max(1, (to - first) / (fetched.nextOffset - first)))
      return false
    }
    await this.read({ topic, partition, from, to }, { onResponse, onDeleted: () => {} })
    return estimate
  }

  /** @returns the offset at which the range has ended @throws KafkaError */
  async read(range: LogRange, listener: BatchListener): Promise<number> {
    const reader = this.readers.get(range.topic)!
    let end = range.to
    const readResponses = async (scan: PartitionScan): Promise<boolean> => {
      for await (const fetched of scan.responses()) {
        if (this.#failure !== undefined) throw this.#failure.error
        end = scan.end
        if (!(await listener.onResponse(fetched, end))) return false
      }
      return true
    }
    await reader.scan(range, readResponses, {
      sharesRequests: true,
      separateFetches: this.#separateFetches,
      maxFetchBytes: this.#fetchBytes,
      onDeleted: listener.onDeleted,
      onMissingKeys: () => listener.onMissingKeys?.(),
      pace: (bytes) => this.#pace(reader.brokers, bytes),
    })
    return end
  }

  async #pace({ clock }: ClusterClient, bytes: number): Promise<void> {
    const nowMs = clock.monotonicMs()
    this.#allowedAtMs = Math.max(this.#allowedAtMs, nowMs) + (1000 * bytes) / this.bytesPerSecond
    if (this.#allowedAtMs > nowMs) await pause(clock, this.#allowedAtMs - nowMs)
  }
}
