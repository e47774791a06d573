import type { LagRow } from '../../../admin/inspect/lag-rates.ts'
import type { ReadPartition } from './group-detail.ts'

/** Returns the partitions in which a group's position is known. */
export const lagRows = (partitions: readonly ReadPartition[]): readonly LagRow[] =>
  partitions.flatMap((each) => {
    const { topic, partition, owner, committed, logStartOffset = 0, highWatermark } = each
    const lag = each.lag ?? each.uncommittedLag
    if (lag === undefined || highWatermark === undefined) return []
    const { lastStableOffset = highWatermark } = each
    const position = committed ?? highWatermark - lag
    return {
      topic,
      partition,
      owner,
      position,
      lag,
      logStartOffset,
      highWatermark,
      lastStableOffset,
    }
  })
