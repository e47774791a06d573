import {
  baseOffset,
  batchesOf,
  checksum,
  deleteHorizonMs,
  isChecksumValid,
  lastOffset,
  maxTimestamp,
  partitionLeaderEpoch,
  recordsCount,
} from '../../protocol/records/batch.ts'
import type { Log } from '../../storage/log/log.ts'

/**
 * Returns whether the leader has another batch in the place of a follower's last one, although their leader
 * epochs agree. That happens if the controllers lose metadata, and then assign an epoch again.
 *
 * @param fetched the leader's batches from {@link Log.lastBatchOffset} on
 */
export async function hasOtherLastBatch(log: Log, fetched: Buffer): Promise<boolean> {
  const offset = log.lastBatchOffset()
  if (!startsWithOffset(fetched, offset)) return false
  const own = await log.read(offset, 0, log.logEndOffset, true)
  try {
    return startsWithOffset(own.records, offset) && differ(own.records, fetched, log.config.compact)
  } finally {
    own.release()
  }
}

/** False if compaction has removed the batch, or a limit has omitted it from a response. */
function startsWithOffset(batches: Buffer, offset: number): boolean {
  const [first] = batchesOf(batches)
  return first !== undefined && isChecksumValid(batches, 0) && baseOffset(batches, 0) <= offset
}

function differ(one: Buffer, other: Buffer, isCompacted: boolean): boolean {
  const differsIn = (field: typeof baseOffset): boolean => field(one, 0) !== field(other, 0)
  // The next fetch reports an ordinary divergence.
  if (differsIn(partitionLeaderEpoch)) return false
  if (differsIn(baseOffset) || differsIn(lastOffset)) return true
  // Each replica compacts its log independently, which removes records and rewrites headers.
  if (differsIn(recordsCount)) return false
  // A delete horizon remains when the topic's policy no longer includes compaction.
  const mayBeRewritten = isCompacted || deleteHorizonMs(one, 0) !== deleteHorizonMs(other, 0)
  return differsIn(mayBeRewritten ? maxTimestamp : checksum)
}
