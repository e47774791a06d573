import type { MetadataDelta } from '../metadata/delta.js'
import type { MetadataImage } from '../metadata/image.js'
import type { MetadataPublisher } from '../metadata/loader.js'
import type { CommittedBatch } from '../raft/client.js'
import type { ElectionHistory } from './replication/election-history.js'

interface MissedChanges {
  /** The partition's leader epoch before the first missed change. */
  readonly leaderEpoch: number
  readonly isRemoved: boolean
}

/**
 * Finds the replicas that were deleted or reassigned while this broker was down. Only newly fetched metadata
 * records count: after a removal that the broker has already applied, a log can only be a restored backup.
 *
 * Install it before the metadata log is replayed, and remove it when the logs are loaded.
 */
export class MissedRemovals implements MetadataPublisher {
  /** By topic ID and partition. */
  readonly #changes = new Map<string, MissedChanges>()
  #isNewBatch = false

  /** @param storedEndOffset the end of the broker's metadata log at startup; 0 if it has no history */
  constructor(
    private readonly nodeId: number,
    private readonly storedEndOffset: number,
    private readonly elections: ElectionHistory,
  ) {}

  onBatchCommitted({ baseOffset }: CommittedBatch): void {
    this.#isNewBatch = this.storedEndOffset > 0 && baseOffset >= this.storedEndOffset
  }

  onMetadataUpdate({ partitions }: MetadataDelta): void {
    // A snapshot does not show why it lacks a replica.
    if (!this.#isNewBatch) return
    this.#isNewBatch = false
    for (const { topicId, partition, before, after } of partitions) {
      if (!before?.replicas.includes(this.nodeId)) continue
      const key = `${topicId} ${partition}`
      const { leaderEpoch } = this.#changes.get(key) ?? before
      this.#changes.set(key, { leaderEpoch, isRemoved: !after?.replicas.includes(this.nodeId) })
    }
  }

  /** Returns whether a log's topic was deleted, or its committed records have moved to other brokers. */
  isObsolete({ topicsById }: MetadataImage, topicId: string, partition: number): boolean {
    const missed = this.#changes.get(`${topicId} ${partition}`)
    if (!missed?.isRemoved) return false
    const current = topicsById.get(topicId)?.partitions.get(partition)
    if (current === undefined) return true
    if (current.replicas.includes(this.nodeId)) return false
    return this.elections.firstTrustedEpoch(current) <= missed.leaderEpoch
  }
}
