import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import {
  baseOffset,
  lastOffset,
  lastOffsetDelta,
  maxTimestamp,
  NO_TIMESTAMP,
  nextBatch,
  setBaseOffset,
  setPartitionLeaderEpoch,
} from '../../protocol/records/batch.ts'

/** A summary of batches that are about to be appended. */
export interface BatchAnalysis {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly maxTimestamp: number
  /** Size of the complete batches. A follower may receive a partial batch after them. */
  readonly bytes: number
}

/**
 * Assigns offsets from `firstOffset` and the leader epoch, in place.
 *
 * @throws KafkaError CORRUPT_MESSAGE, MESSAGE_TOO_LARGE
 */
export function assignOffsets(
  batches: Buffer,
  firstOffset: number,
  leaderEpoch: number,
  maxBatchBytes: number,
): BatchAnalysis {
  let offset = firstOffset
  let largestTimestamp = NO_TIMESTAMP
  let at = 0
  while (at < batches.length) {
    const next = nextBatch(batches, at)
    if (next === -1) {
      throw new KafkaError(ErrorCode.CORRUPT_MESSAGE, 'The records end with an incomplete batch')
    }
    if (next - at > maxBatchBytes) throw tooLarge(next - at, maxBatchBytes)
    setBaseOffset(batches, at, offset)
    setPartitionLeaderEpoch(batches, at, leaderEpoch)
    offset += lastOffsetDelta(batches, at) + 1
    const timestamp = maxTimestamp(batches, at)
    if (timestamp > largestTimestamp) largestTimestamp = timestamp
    at = next
  }
  if (at === 0) throw new KafkaError(ErrorCode.INVALID_RECORD, 'There are no records to append')
  return { firstOffset, lastOffset: offset - 1, maxTimestamp: largestTimestamp, bytes: at }
}

/**
 * Analyzes batches whose offsets the leader has assigned.
 *
 * @throws KafkaError OFFSET_OUT_OF_RANGE if the offsets do not increase from `endOffset`;
 *   CORRUPT_MESSAGE if there is no complete batch
 */
export function analyzeReplicated(batches: Buffer, endOffset: number): BatchAnalysis {
  let largestTimestamp = NO_TIMESTAMP
  let last = endOffset - 1
  let at = 0
  for (let next = nextBatch(batches, at); next !== -1; next = nextBatch(batches, at)) {
    const first = baseOffset(batches, at)
    if (first <= last) {
      throw new KafkaError(
        ErrorCode.OFFSET_OUT_OF_RANGE,
        `Out of order offsets: a batch at offset ${first} cannot follow offset ${last}`,
      )
    }
    last = lastOffset(batches, at)
    const timestamp = maxTimestamp(batches, at)
    if (timestamp > largestTimestamp) largestTimestamp = timestamp
    at = next
  }
  if (at === 0)
    throw new KafkaError(ErrorCode.CORRUPT_MESSAGE, 'The records contain no complete batch')
  return {
    firstOffset: baseOffset(batches, 0),
    lastOffset: last,
    maxTimestamp: largestTimestamp,
    bytes: at,
  }
}

function tooLarge(bytes: number, maxBytes: number): KafkaError {
  return new KafkaError(
    ErrorCode.MESSAGE_TOO_LARGE,
    `The batch size of ${bytes} bytes exceeds max.message.bytes (${maxBytes})`,
  )
}
