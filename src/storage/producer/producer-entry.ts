import {
  incrementSequence,
  NO_PRODUCER_EPOCH,
  NO_SEQUENCE,
  NO_TIMESTAMP,
} from '../../protocol/records/batch.ts'

/** Number of batches retained per producer for duplicate detection (KIP-98). */
export const BATCHES_RETAINED = 5

/** The metadata retained for a batch. */
export interface ProducerBatch {
  readonly firstSequence: number
  readonly lastSequence: number
  readonly lastOffset: number
  /** The last offset minus the base offset. */
  readonly offsetDelta: number
  readonly timestamp: number
}

/** The state of one producer in one partition (Kafka's `ProducerStateEntry`). */
export class ProducerEntry {
  epoch = NO_PRODUCER_EPOCH
  coordinatorEpoch = -1
  lastTimestamp = NO_TIMESTAMP
  /** -1 if no transaction is open. */
  currentTxnFirstOffset = -1
  /** Batches of the current epoch, oldest first. */
  #batches: ProducerBatch[] = []
  readonly producerId: number

  constructor(producerId: number) {
    this.producerId = producerId
  }

  get lastBatch(): ProducerBatch | undefined {
    return this.#batches[this.#batches.length - 1]
  }

  get lastSequence(): number {
    return this.lastBatch?.lastSequence ?? NO_SEQUENCE
  }

  addBatch(
    epoch: number,
    lastSequence: number,
    lastOffset: number,
    offsetDelta: number,
    timestamp: number,
  ): void {
    this.startEpoch(epoch)
    if (this.#batches.length === BATCHES_RETAINED) this.#batches.shift()
    const firstSequence =
      lastSequence === NO_SEQUENCE ? NO_SEQUENCE : decrementSequence(lastSequence, offsetDelta)
    this.#batches.push({ firstSequence, lastSequence, lastOffset, offsetDelta, timestamp })
    this.lastTimestamp = timestamp
  }

  /** Returns the retained batch with this epoch and these sequence numbers. */
  findDuplicate(
    epoch: number,
    firstSequence: number,
    lastSequence: number,
  ): ProducerBatch | undefined {
    if (epoch !== this.epoch) return undefined
    for (const batch of this.#batches) {
      if (batch.firstSequence === firstSequence && batch.lastSequence === lastSequence) return batch
    }
    return undefined
  }

  /** Returns whether `sequence` is the next one in the current epoch. */
  isNextSequence(sequence: number): boolean {
    return sequence === incrementSequence(this.lastSequence, 1)
  }

  /** Sets the epoch and drops the batches of the previous one. */
  startEpoch(epoch: number): void {
    if (this.epoch === epoch) return
    this.epoch = epoch
    this.#batches = []
  }
}

function decrementSequence(sequence: number, decrement: number): number {
  const difference = sequence - decrement
  return difference < 0 ? difference + 0x80000000 : difference
}
