import {
  DeleteRecordsRequest,
  DeleteRecordsResponse,
} from '../../protocol/schema/delete-records.ts'
import { groupByTopic, type TopicPartition } from '../../protocol/topic-partition.ts'
import type { PartitionQuery } from '../cluster-client/brokers.ts'
import { inOrderOf } from '../cluster-client/partition-query.ts'

const DELETE_RECORDS_VERSION = 2
const TIMEOUT_MS = 30_000

interface Deletion extends TopicPartition {
  /** The first offset that is retained. */
  readonly offset: number
}

interface DeletionResult {
  readonly errorCode: number
  readonly lowWatermark: number
}

export const DELETE_RECORDS: PartitionQuery<Deletion, DeletionResult> = {
  key: 'DeleteRecords',
  send: async (leader, deletions) => {
    const topics = groupByTopic(deletions).map(([name, own]) => ({
      name,
      partitions: own.map(({ partition, offset }) => ({ partitionIndex: partition, offset })),
    }))
    const request = { topics, timeoutMs: TIMEOUT_MS }
    const response = await leader.send(
      DeleteRecordsRequest,
      DeleteRecordsResponse,
      DELETE_RECORDS_VERSION,
      request,
    )
    const results = response.topics.flatMap(({ name: topic, partitions }) =>
      partitions.map((each) => ({ topic, partition: each.partitionIndex, ...each })),
    )
    return inOrderOf(deletions, results)
  },
}
