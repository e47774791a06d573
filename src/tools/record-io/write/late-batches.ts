// A request of a failed write can reach the leader while the next attempt is running. That attempt therefore writes its
// first row with the producer and the sequence number of the late batch, so that the leader accepts only one of them.

import { incrementSequence } from '../../../protocol/records/batch.ts'
import { partitionName } from '../../../protocol/topic-partition.ts'
import type { LogPosition, Producer } from '../../cluster-client/producer-batches.ts'
import type { PackedRecords } from './packed-records.ts'

/** The consecutive batches of a partition that may have been written. */
export interface UnconfirmedRows extends LogPosition {
  readonly producer: Producer | undefined
  /** The sequence number of the first row. */
  readonly sequence: number
  /** Names the rows, such as `from line 5 to line 90`. */
  readonly places: string
  /** The record count of each batch, and the text with which a token counts it as written. A single row also has its id. */
  readonly batches: readonly (readonly [count: number, step: string, rowId?: string])[]
}

/** Identifies a row in its input. */
export const rowId = (records: PackedRecords, row: number): string =>
  `${records.sourceOf(row) ?? ''}:${records.positionOf(row)}`

/** Returns the batches after some that have been written, or nothing if there are none. */
export function withoutFirst(rows: UnconfirmedRows, batchCount: number): UnconfirmedRows[] {
  const written = rows.batches.slice(0, batchCount).reduce((sum, [count]) => sum + count, 0)
  const batches = rows.batches.slice(batchCount)
  const sequence = incrementSequence(rows.sequence, written)
  return batches.length === 0 ? [] : [{ ...rows, sequence, batches }]
}

/** Returns what can still follow a batch of one row. The leader takes a late batch of one row for its duplicate. */
const afterOneRow = (attempts: readonly UnconfirmedRows[]): UnconfirmedRows[] =>
  attempts.flatMap((each) => (each.batches[0]![0] === 1 ? withoutFirst(each, 1) : []))

/** The batches that earlier attempts have sent to one partition, and that its leader can still accept. */
export class Fence {
  /** One entry for each attempt. All start with the same sequence number. */
  open: readonly UnconfirmedRows[]
  /** The same, once the claimed rows have been acknowledged. */
  #unclaimed: readonly UnconfirmedRows[]

  constructor(attempts: readonly UnconfirmedRows[]) {
    this.open = attempts
    this.#unclaimed = attempts
  }

  /** Returns the identity for the partition's next row, if that needs a batch of its own. */
  claim(id: string): { producer: Producer; baseSequence: number } | undefined {
    const [first] = this.#unclaimed
    if (first === undefined) return undefined
    // A resend can read its sources in another order. A different row must not count as a duplicate.
    const isOtherRow = this.#unclaimed.some(({ batches }) => (batches[0]![2] ?? id) !== id)
    this.#unclaimed = isOtherRow ? [] : afterOneRow(this.#unclaimed)
    if (!isOtherRow) return { producer: first.producer!, baseSequence: first.sequence }
    this.open = []
    return undefined
  }

  onAcknowledged(): void {
    this.open = afterOneRow(this.open)
  }
}

/** The fences of a resumed write. */
export class LateBatches {
  readonly #fences = new Map<string, Fence>()

  constructor(unconfirmed: readonly UnconfirmedRows[] = []) {
    for (const [name, attempts] of Map.groupBy(unconfirmed, partitionName))
      this.#fences.set(name, new Fence(attempts))
  }

  fenceOf(topic: string, partition: number): Fence | undefined {
    return this.#fences.get(partitionName({ topic, partition }))
  }

  /** The batches that the next token must list again. */
  get open(): UnconfirmedRows[] {
    return [...this.#fences.values()].flatMap(({ open }) => open)
  }
}
