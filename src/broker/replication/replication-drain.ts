import { type Clock, pause } from '../../env/time/clock.js'
import { NO_LEADER } from '../../metadata/topic.js'
import type { Partition } from '../partition.js'
import type { ReplicaManager } from '../replica-manager.js'

/** Maximum time in ms for each of the two waits. */
const MAX_WAIT_MS = 1000
const POLL_MS = 5

/**
 * Finishes replication around a controlled shutdown, so that the replicas that can be elected are equal. If the
 * whole cluster stops, the next start then has no unreplicated records to set aside.
 */
export class ReplicationDrain {
  constructor(
    private readonly replicas: ReplicaManager,
    private readonly nodeId: number,
    private readonly clock: Clock,
  ) {}

  /** Rejects further appends, and waits for the followers. Call it before leadership moves. */
  finishLeading(): Promise<void> {
    this.replicas.isDraining = true
    return this.#waitWhileAny(hasUnreplicatedRecords)
  }

  /**
   * Waits while this broker follows a partition that it is still eligible to lead. The leader accepts records
   * until it learns that the ISR has become too small.
   */
  finishFollowing(): Promise<void> {
    return this.#waitWhileAny(({ isLeader, image, log }) => {
      if (isLeader || image.leader === NO_LEADER || log.nextOffset === 0) return false
      return image.isr.includes(this.nodeId) || image.elr.includes(this.nodeId)
    })
  }

  async #waitWhileAny(isPending: (partition: Partition) => boolean): Promise<void> {
    const { clock, replicas } = this
    const deadlineMs = clock.monotonicMs() + MAX_WAIT_MS
    while (clock.monotonicMs() < deadlineMs && replicas.onlinePartitions().some(isPending)) {
      await pause(clock, POLL_MS)
    }
  }
}

function hasUnreplicatedRecords(partition: Partition): boolean {
  const { isLeader, image, log } = partition
  if (!isLeader || log.highWatermark === log.nextOffset) return false
  // Below `min.insync.replicas`, the high watermark does not advance.
  return [...image.isr, ...image.elr].some((id) => partition.leadership.isBehind(id))
}
