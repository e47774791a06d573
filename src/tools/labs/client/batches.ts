import type { Random } from '../../../env/random.ts'
import type { RecordInput } from '../../../protocol/records/index.ts'
import { partitionForKey } from '../../cluster-client/partitioner.ts'
import { OpenBatch } from './open-batch.ts'

/** The Java producer's default `batch.size`. */
export const DEFAULT_BATCH_SIZE = 16_384

export interface BatchesOptions {
  readonly partitionCount: number
  /** `batch.size` */
  readonly batchSize: number
  readonly random: Random
}

/** Unsent record batches for one topic (Kafka's `RecordAccumulator`). */
export class Batches {
  readonly #queues = new Map<number, OpenBatch[]>()
  readonly #sticky: StickyPartition
  private readonly options: BatchesOptions

  constructor(options: BatchesOptions) {
    this.options = options
    this.#sticky = new StickyPartition(options)
  }

  /** @returns the partition: the given one, else the key's, else the sticky one */
  add(record: RecordInput, partition?: number): number {
    const { partitionCount } = this.options
    const fixed =
      partition ?? (record.key ? partitionForKey(record.key, partitionCount) : undefined)
    for (;;) {
      const chosen = fixed ?? this.#sticky.current
      const last = this.#queues.get(chosen)?.at(-1)
      const isFull = last?.isFull ?? true
      if (fixed === undefined && isFull && this.#sticky.add(0, true)) continue
      const batch = isFull ? this.#begin(chosen) : last!
      const bytes = batch.add(record)
      if (bytes === undefined) continue
      if (fixed === undefined) this.#sticky.add(bytes, batch.isFull)
      return chosen
    }
  }

  get pending(): readonly OpenBatch[] {
    return [...this.#queues.values()].flat()
  }

  /** Removes and returns the oldest batch of each selected partition. */
  take(isSelected: (partition: number) => boolean = () => true): readonly OpenBatch[] {
    const selected = [...this.#queues].filter(([partition]) => isSelected(partition))
    return selected.map(([partition, queue]) => {
      if (queue.length === 1) this.#queues.delete(partition)
      return queue.shift()!
    })
  }

  #begin(partition: number): OpenBatch {
    const batch = new OpenBatch(partition, this.options.batchSize)
    this.#queues.getOrInsert(partition, []).push(batch)
    return batch
  }
}

/**
 * The current partition for records without a key (Kafka's `BuiltInPartitioner`, KIP-794). It is chosen at
 * random and kept until it has received `batch.size` bytes and its last batch is full.
 *
 * When batches queue up, the Java producer prefers partitions with shorter queues
 * (`partitioner.adaptive.partitioning.enable`). That is not modelled here.
 */
class StickyPartition {
  #current: number
  #bytes = 0
  private readonly options: BatchesOptions

  constructor(options: BatchesOptions) {
    this.options = options
    this.#current = this.#choose()
  }

  get current(): number {
    return this.#current
  }

  /**
   * Counts appended bytes and switches partitions when due.
   * @param isFull whether the last batch is full; if not, the switch waits for up to twice the batch size
   * @returns whether a partition was chosen again (possibly the same one)
   */
  add(bytes: number, isFull: boolean): boolean {
    const { batchSize } = this.options
    this.#bytes += bytes
    if (this.#bytes < (isFull ? batchSize : 2 * batchSize)) return false
    this.#current = this.#choose()
    this.#bytes = 0
    return true
  }

  #choose(): number {
    return this.options.random.int(this.options.partitionCount)
  }
}
