// The console's pages import this module, so it has no runtime imports.

import type { ReadPartition } from './group-detail.ts'

/** Returns the number of offsets that a group has yet to commit in a partition, or null if it is unknown. */
export const partitionLag = (place: ReadPartition): number | null =>
  isBeyondEnd(place) ? null : (place.lag ?? place.uncommittedLag ?? null)

const isBeyondEnd = ({ committed, highWatermark = Infinity }: ReadPartition): boolean =>
  committed !== null && committed > highWatermark

/** Returns the sum of the known lags, as `GroupView.lag` does. */
export const knownLag = (partitions: readonly ReadPartition[]): number =>
  partitions.reduce((sum, each) => sum + (partitionLag(each) ?? 0), 0)

/** Returns the reason why a partition's lag is unknown, if it is. */
export function unknownLagReason(partition: ReadPartition): string | undefined {
  if (partition.leader < 0) return 'a partition has no leader'
  if (isBeyondEnd(partition)) return 'a committed offset is beyond the end of the log'
  if (partition.isLagUnreported) return 'the coordinator does not report it'
  return partition.isStartUnknown ? 'a partition has no committed offset' : undefined
}

export const hasUnknownLag = (partition: ReadPartition): boolean =>
  unknownLagReason(partition) !== undefined

/** Returns null if the lag of a partition is unknown, or no partition has one. */
export function totalLag(partitions: readonly ReadPartition[]): number | null {
  const isKnown =
    !partitions.some(hasUnknownLag) && partitions.some((each) => partitionLag(each) !== null)
  return isKnown ? knownLag(partitions) : null
}
