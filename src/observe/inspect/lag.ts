import type { Brokers } from '../../client/brokers.js'
import type { TopicPartition } from '../../protocol/topic-partition.js'
import type { PartitionOffsets } from './offsets.js'
import { hasUnread } from './records.js'

/**
 * Returns the high watermark minus the offset, as Kafka does, or 0 if that range has no readable
 * records.
 *
 * @param maxSearched a larger range is assumed to contain records and is not fetched
 */
export async function lagAt(
  brokers: Brokers,
  { topic, partition, offset }: TopicPartition & { readonly offset: number },
  { logStartOffset, highWatermark }: Pick<PartitionOffsets, 'logStartOffset' | 'highWatermark'>,
  maxSearched = Number.POSITIVE_INFINITY,
): Promise<number> {
  const lag = highWatermark - Math.max(offset, logStartOffset)
  if (lag <= 0) return 0
  if (lag > maxSearched) return lag
  const unread = { topic, partition, from: offset, logStartOffset, endOffset: highWatermark }
  return (await hasUnread(brokers.leader(topic, partition), unread)) ? lag : 0
}
