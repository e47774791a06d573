import type { MetadataImage } from '../../metadata/image.ts'
import { aliveNodeOf } from '../cluster/metadata-view.ts'
import type { Partition } from '../partition.ts'
import type { ReadableFollower } from './leader-replicas.ts'

/** The `replica.selector.class` that directs consumers to a replica in their rack. */
export const RACK_AWARE_SELECTOR = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'

/** Selects a consumer's preferred read replica for partitions that this broker leads (KIP-392). */
export class NearestReplica {
  private readonly metadata: MetadataImage
  private readonly rack: string
  private readonly listener: string

  /**
   * @param rack the consumer's rack; not empty
   * @param listener the listener that the consumer connected to
   */
  constructor(metadata: MetadataImage, rack: string, listener: string) {
    this.metadata = metadata
    this.rack = rack
    this.listener = listener
  }

  /** Returns the broker to fetch `offset` from, or undefined for this broker. */
  of(partition: Partition, offset: number): number | undefined {
    if (!partition.isLeader || this.#isInRack(partition.leader)) return undefined
    const candidates = partition.leadership
      .readableFrom(offset)
      .filter(({ id }) => this.#isInRack(id))
    return candidates.sort(byProgress)[0]?.id
  }

  #isInRack(brokerId: number): boolean {
    return aliveNodeOf(this.metadata, brokerId, this.listener)?.rack === this.rack
  }
}

/** Sorts the most caught-up replica first. */
function byProgress(one: ReadableFollower, other: ReadableFollower): number {
  if (one.endOffset !== other.endOffset) return other.endOffset - one.endOffset
  if (one.lastCaughtUpMs !== other.lastCaughtUpMs) return other.lastCaughtUpMs - one.lastCaughtUpMs
  return other.id - one.id
}
