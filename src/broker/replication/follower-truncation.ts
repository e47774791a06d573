import { baseOffset, nextOffset } from '../../protocol/records/batch.ts'
import type { Log } from '../../storage/log/log.ts'

// Operations on a log that replicates another, on a different broker or in a different directory.

/**
 * Returns the offset from which the leader does not have the log's records. Truncation can take several
 * rounds if the logs diverged in an epoch that only one of them knows.
 *
 * @param epoch the leader's largest epoch that is not above the epoch of the last local record
 * @param endOffset the end offset of that epoch in the leader's log
 */
export function divergingOffset(log: Log, epoch: number, endOffset: number): number {
  const own = log.endOffsetForEpoch(epoch)
  const isShared = own.leaderEpoch === epoch
  const common = isShared ? Math.min(own.endOffset, endOffset) : own.endOffset
  return Math.min(common < 0 ? endOffset : common, log.logEndOffset)
}

/**
 * Returns the offset at which an empty log must restart to accept `records`, or undefined if it can
 * accept them as it is. The leader's log start offset can be in the middle of a batch.
 */
export function restartOffsetFor(log: Log, records: Buffer): number | undefined {
  if (log.logStartOffset !== log.nextOffset) return undefined
  const first = baseOffset(records, 0)
  return first < log.nextOffset && nextOffset(records, 0) > log.nextOffset ? first : undefined
}
