import type { Brokers } from '../../client/brokers.js'
import { ignoreDamage, type OffsetRange } from '../../client/consumer/fetched-records.js'
import { PartitionScan } from '../../client/consumer/partition-scan.js'
import type { TopicPartition } from '../../protocol/topic-partition.js'
import type { PartitionOffsets } from './offsets.js'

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
  const unread = { topic, partition, from: highWatermark - lag, to: highWatermark }
  return (await hasUnread(brokers, unread)) ? lag : 0
}

/** Whether a range has records that a consumer receives, including those of open transactions. */
export async function hasUnread(brokers: Brokers, range: OffsetRange): Promise<boolean> {
  const committed = new PartitionScan(brokers, range, { onDamage: ignoreDamage })
  if (await committed.hasRecord()) return true
  const options = { isolation: 'read_uncommitted', onDamage: ignoreDamage } as const
  return new PartitionScan(brokers, { ...range, from: committed.offset }, options).hasRecord()
}
