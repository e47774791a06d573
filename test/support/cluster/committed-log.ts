import {
  baseOffset,
  nextOffset,
  partitionLeaderEpoch,
} from '../../../src/protocol/records/index.ts'
import { assertInvariant } from '../broken-invariant.ts'

/** Every batch committed in one partition, as held by the first replica that reported it. */
export class CommittedLog {
  readonly #batches = new Map<number, Buffer>()
  #endOffset = 0
  readonly name: string
  /** Receives each batch once, in order. */
  private readonly onCommitted: (batch: Buffer) => void
  /** Whether a snapshot may replace committed batches before they were observed on any replica. */
  private readonly hasSnapshots

  constructor(name: string, onCommitted: (batch: Buffer) => void, hasSnapshots = false) {
    this.name = name
    this.onCommitted = onCommitted
    this.hasSnapshots = hasSnapshots
  }

  get endOffset(): number {
    return this.#endOffset
  }

  /** Records that a replica reports this batch as committed. */
  add(batch: Buffer, nodeId: number): void {
    const offset = baseOffset(batch, 0)
    const known = this.#batches.get(offset)
    if (offset === this.#endOffset || (this.hasSnapshots && known === undefined)) {
      this.#batches.set(offset, batch)
      this.#endOffset = Math.max(this.#endOffset, nextOffset(batch, 0))
      this.onCommitted(batch)
      return
    }
    assertInvariant(
      this.hasSnapshots
        ? 'the metadata log never diverges'
        : 'replicas are equal up to the high watermark',
      known?.equals(batch) === true,
      () =>
        `${this.name} has ${describe(batch)} on node ${nodeId}, and had ${known && describe(known)}`,
    )
  }
}

const describe = (batch: Buffer): string =>
  `${baseOffset(batch, 0)} to ${nextOffset(batch, 0)} of epoch ${partitionLeaderEpoch(batch, 0)}`
