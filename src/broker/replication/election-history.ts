import type { MetadataDelta } from '../../metadata/delta.ts'
import type { MetadataPublisher } from '../../metadata/loader.ts'
import { LeaderRecoveryState, NO_LEADER, type PartitionImage } from '../../metadata/topic.ts'

/**
 * Tracks since when each partition's leadership has only passed between in-sync replicas. A broker leaves the
 * ISR when it restarts, so such a leader has every committed record. Any other leader may have been stopped,
 * and its files may have changed.
 *
 * Install it before the metadata log is replayed. A snapshot has no history, and counts as an interruption.
 */
export class ElectionHistory implements MetadataPublisher {
  readonly #firstEpochs = new WeakMap<PartitionImage, number>()

  /** Returns the earliest leader epoch whose committed records the current leader is certain to have. */
  firstTrustedEpoch(partition: PartitionImage): number {
    return this.#firstEpochs.get(partition) ?? partition.leaderEpoch
  }

  onMetadataUpdate({ partitions }: MetadataDelta): void {
    for (const { before, after } of partitions) {
      if (before === undefined || after === undefined) continue
      if (after.leaderEpoch === before.leaderEpoch || isCleanFailover(before, after)) {
        this.#firstEpochs.set(after, this.firstTrustedEpoch(before))
      }
    }
  }
}

function isCleanFailover(before: PartitionImage, after: PartitionImage): boolean {
  if (before.leader === NO_LEADER || after.leaderEpoch !== before.leaderEpoch + 1) return false
  if (after.leaderRecoveryState !== LeaderRecoveryState.RECOVERED) return false
  if (before.elr.includes(after.leader)) return false
  // The record that completes a reassignment can add a replica to the ISR and elect it.
  return before.isr.includes(after.leader) || before.addingReplicas.includes(after.leader)
}
