import { t } from '#tap'
import {
  buildBatch,
  CompressionType,
  compressionType,
  HEADER_SIZE,
  nextOffset,
  recordsCount,
} from '../../../src/protocol/records/index.ts'
import { truncatedBatch } from '../../../src/protocol/records/truncated-batch.ts'

/** A batch from which compaction has removed the offsets 10 to 14. */
const compacted = buildBatch({
  baseOffset: 10,
  compression: CompressionType.LZ4,
  records: [5, 6].map((offsetDelta) => ({ offsetDelta, key: null, value: Buffer.from('v') })),
})

t.test('a truncated batch keeps its codec', async (t) => {
  const batch = truncatedBatch(compacted, 0, 0, 16)
  t.equal(recordsCount(batch, 0), 1)
  t.equal(compressionType(batch, 0), CompressionType.LZ4)
})

t.test('a batch without records is not compressed, because librdkafka would abort', async (t) => {
  const batch = truncatedBatch(compacted, 0, 0, 13)
  t.equal(nextOffset(batch, 0), 13)
  t.equal(compressionType(batch, 0), CompressionType.NONE)
  t.equal(batch.length, HEADER_SIZE)
})
