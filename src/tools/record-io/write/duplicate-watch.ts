// A leader that has expired a producer appends a late copy of its batch. No client can prevent that, but the log shows it.

import { partitionName } from '../../../protocol/topic-partition.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { findProducerBatches, type LogPosition } from '../../cluster-client/producer-batches.ts'

/** Looks for further copies of a producer's batches in one partition, from a sequence number on. */
export class DuplicateWatch {
  /** The start of the part of the log that can have such a copy. */
  #from: LogPosition
  /** The base offsets of the acknowledged batches in that part. */
  readonly #acknowledged = new Set<number>()
  /** The offset after the last of them. */
  #end = 0
  readonly producerId: number
  readonly #sequence: number

  constructor(from: LogPosition, producerId: number, sequence: number) {
    this.#from = from
    this.producerId = producerId
    this.#sequence = sequence
  }

  onAcknowledged(offset: number, count: number): void {
    this.#end = offset + count
    if (offset === this.#from.offset) this.#from = { ...this.#from, offset: this.#end }
    else this.#acknowledged.add(offset)
  }

  /**
   * @param isComplete whether every sent batch has been acknowledged
   * @returns the description of a duplicate, if the log has one and is readable
   * @throws KafkaError
   */
  async find(brokers: Brokers, isComplete: boolean): Promise<string | undefined> {
    if (!isComplete && this.#acknowledged.size === 0) return undefined
    const logged = await findProducerBatches(brokers, this.#from, this.producerId)
    const copy = logged?.find(
      ({ offset, baseSequence }) =>
        baseSequence >= this.#sequence &&
        !this.#acknowledged.has(offset) &&
        (isComplete || offset < this.#end),
    )
    if (this.#acknowledged.size > 0) this.#from = { ...this.#from, offset: this.#end }
    this.#acknowledged.clear()
    if (copy === undefined) return undefined
    const last = copy.offset + copy.lastSequence - copy.baseSequence
    return `${partitionName(this.#from)} has duplicates at the offsets ${copy.offset} to ${last}. The leader has appended a repeated batch, as it does once it has expired the producer of records with old timestamps`
  }
}
