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
 * Returns the last record with a value of one of a topic's partitions. It sends no request that an ACL would deny.
 *
 * @returns undefined if it finds none, or cannot read the topic
 */
export async function findRecentRecord(
  brokers: ClusterClient,
  topic: string,
): Promise<LogRecord | undefined> {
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
    if ((topics[0]!.topicAuthorizedOperations & (1 << AclOperation.READ)) === 0) return undefined
    const led = partitionsIn(topics).filter(({ leader }) => leader >= 0)
    for (const [leader, partitions] of Map.groupBy(led, (each) => each.leader)) {
      const ends = await timestampQuery(LATEST)(brokers.broker(leader), partitions)
      const [longest] = ends.toSorted((a, b) => b.offset - a.offset)
      if (longest === undefined || longest.offset <= 0) continue
      return await lastWithValue(brokers, topic, longest.partition, longest.offset)
    }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
  }
  return undefined
}

async function lastWithValue(
  brokers: ClusterClient,
  topic: string,
  partition: number,
  to: number,
): Promise<LogRecord | undefined> {
  const range = { topic, partition, from: Math.max(0, to - SAMPLED_OFFSETS), to }
  const options = { isolation: 'read_uncommitted', onDamage: ignoreDamage } as const
  let last: LogRecord | undefined
  await new PartitionScan(brokers, range, options).read((_batch, _at, record) => {
    if (record.value !== null) last = record
    return true
  })
  return last
}
