import { KafkaError } from '../../../protocol/errors.ts'
import type { LogRecord } from '../../../protocol/records/index.ts'
import { MetadataRequest, MetadataResponse } from '../../../protocol/schema/metadata.ts'
import { AclOperation } from '../../../security/authorizer.ts'
import type { ClusterClient } from '../cluster-client.ts'
import { LATEST, timestampQuery } from '../list-offsets.ts'
import { METADATA_VERSION, partitionsIn } from '../metadata.ts'
import { ignoreDamage } from './fetched-records.ts'
import { PartitionScan } from './partition-scan.ts'

/** The last offsets can be transaction markers and tombstones. */
const SAMPLED_OFFSETS = 10

/**
 * Returns the last records with a value of a topic's longest partitions. It sends no request that an ACL would deny.
 *
 * @param wanted the number of records after which it reads no further partition
 * @returns no records if it cannot read the topic
 */
export async function findRecentRecords(
  brokers: ClusterClient,
  topic: string,
  wanted: number,
): Promise<LogRecord[]> {
  const records: LogRecord[] = []
  try {
    const { topics } = await brokers.client.send(
      MetadataRequest,
      MetadataResponse,
      METADATA_VERSION,
      {
        topics: [{ name: topic }],
        allowAutoTopicCreation: false,
        includeTopicAuthorizedOperations: true,
      },
    )
    if ((topics[0]!.topicAuthorizedOperations & (1 << AclOperation.READ)) === 0) return []
    const led = partitionsIn(topics).filter(({ leader }) => leader >= 0)
    for (const [leader, partitions] of Map.groupBy(led, (each) => each.leader)) {
      const ends = await timestampQuery(LATEST)(brokers.broker(leader), partitions)
      const longest = ends.filter(({ offset }) => offset > 0).sort((a, b) => b.offset - a.offset)
      for (const { partition, offset } of longest.slice(0, wanted)) {
        records.push(...(await lastWithValue(brokers, topic, partition, offset)))
        if (records.length >= wanted) return records
      }
    }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
  }
  return records
}

async function lastWithValue(
  brokers: ClusterClient,
  topic: string,
  partition: number,
  to: number,
): Promise<LogRecord[]> {
  const range = { topic, partition, from: Math.max(0, to - SAMPLED_OFFSETS), to }
  const options = { isolation: 'read_uncommitted', onDamage: ignoreDamage } as const
  const last: LogRecord[] = []
  await new PartitionScan(brokers, range, options).read((_batch, _at, record) => {
    if (record.value !== null) last.push(record)
    return true
  })
  return last
}
