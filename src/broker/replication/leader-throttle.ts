import type { FetchPartitionResponse } from '../fetch/fetch-partition.ts'
import type { Partition } from '../partition.ts'
import type { ReplicationQuota } from './replication-quota.ts'

/** Throttles a follower's replication of the partitions that this broker leads (KIP-73). */
export class LeaderThrottle {
  private readonly quota: ReplicationQuota
  private readonly followerId: number

  constructor(quota: ReplicationQuota, followerId: number) {
    this.quota = quota
    this.followerId = followerId
  }

  /** An in-sync follower is never throttled, because it would drop out of the ISR. */
  shouldThrottle(partition: Partition): boolean {
    if (!isThrottled(partition) || !this.quota.isExceeded) return false
    return partition.isLeader && !partition.leadership.isInSync(this.followerId)
  }

  /** Records the throttled bytes of a response that is being sent. */
  record(positions: readonly { partition: Partition; response: FetchPartitionResponse }[]): void {
    let bytes = 0
    for (const { partition, response } of positions) {
      if (isThrottled(partition)) bytes += response.records.length
    }
    if (bytes > 0) this.quota.record(bytes)
  }
}

function isThrottled({ partition, leader, settings }: Partition): boolean {
  return settings.throttledLeaders.has(partition, leader)
}
