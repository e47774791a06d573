import {
  attributes,
  baseOffset,
  baseSequence,
  baseTimestamp,
  COMPRESSION_MASK,
  CompressionType,
  compressionType,
  HEADER_SIZE,
  NO_TIMESTAMP,
  partitionLeaderEpoch,
  producerEpoch,
  producerId,
  writeHeader,
} from './batch.ts'
import { compress } from './compression.ts'
import { type RecordSpan, recordsOf } from './record.ts'

/**
 * Returns a copy of a batch with only the records from `startOffset` to before `endOffset`. They keep their bytes, and the
 * batch its base offset, as after compaction.
 *
 * @throws KafkaError if the batch is corrupt
 */
export function truncatedBatch(
  buffer: Buffer,
  at: number,
  startOffset: number,
  endOffset: number,
): Buffer {
  let kept: Buffer = Buffer.alloc(0)
  let [start, count, maxTimestamp] = [0, 0, NO_TIMESTAMP]
  const skip = ({ bytes, end, offset, timestamp }: RecordSpan): boolean => {
    if (offset >= endOffset) return false
    if (offset < startOffset) {
      start = end
      return true
    }
    kept = bytes.subarray(start, end)
    count++
    maxTimestamp = Math.max(maxTimestamp, timestamp)
    return true
  }
  recordsOf(buffer, at, undefined, false, skip).next()
  // Kafka's cleaner never compresses an empty batch, and librdkafka aborts on one.
  const type = count > 0 ? (compressionType(buffer, at) as CompressionType) : CompressionType.NONE
  const batch =
    type === CompressionType.NONE
      ? Buffer.concat([Buffer.alloc(HEADER_SIZE), kept])
      : compress(type, kept, undefined, HEADER_SIZE)
  writeHeader(batch, 0, batch.length, {
    baseOffset: baseOffset(buffer, at),
    partitionLeaderEpoch: partitionLeaderEpoch(buffer, at),
    attributes: (attributes(buffer, at) & ~COMPRESSION_MASK) | type,
    lastOffsetDelta: endOffset - 1 - baseOffset(buffer, at),
    baseTimestamp: baseTimestamp(buffer, at),
    maxTimestamp,
    producerId: producerId(buffer, at),
    producerEpoch: producerEpoch(buffer, at),
    baseSequence: baseSequence(buffer, at),
    recordsCount: count,
  })
  return batch
}
