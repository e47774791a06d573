import { hasCode } from '../../client/retry.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import {
  DescribeProducersRequest,
  DescribeProducersResponse,
} from '../../protocol/schema/describe-producers.ts'
import { groupByTopic, partitionName, type TopicPartition } from '../../protocol/topic-partition.ts'
import type { Brokers, PartitionQuery } from './brokers.ts'
import { EARLIEST, timestampQuery } from './list-offsets.ts'
import { inOrderOf, queryPartition } from './partition-query.ts'
import { namedError } from './response-errors.ts'

type PartitionResult = DescribeProducersResponse['topics'][number]['partitions'][number]

const QUERY: PartitionQuery<TopicPartition, PartitionResult & TopicPartition> = {
  key: 'DescribeProducers',
  async send(leader, wanted) {
    const topics = groupByTopic(wanted).map(([name, own]) => ({
      name,
      partitionIndexes: own.map(({ partition }) => partition),
    }))
    const response = await leader.send(DescribeProducersRequest, DescribeProducersResponse, 0, {
      topics,
    })
    // A follower also responds to DescribeProducers, with a state that can lag. Only the leader lists offsets.
    const offsets = inOrderOf(wanted, await timestampQuery(EARLIEST)(leader, wanted))
    const results = response.topics.flatMap(({ name: topic, partitions }) =>
      partitions.map((each) => ({ topic, partition: each.partitionIndex, ...each })),
    )
    return inOrderOf(wanted, results).map((each, i) => ({
      ...each,
      errorCode: each.errorCode || offsets[i]!.errorCode,
    }))
  },
}

/**
 * Returns the producers whose state a partition's leader has (KIP-664). Concurrent calls share their requests.
 *
 * @returns undefined if the cluster lacks the API, or the user the permission
 * @throws KafkaError
 */
export async function describeProducers(
  brokers: Brokers,
  partition: TopicPartition,
): Promise<PartitionResult['activeProducers'] | undefined> {
  try {
    const { errorCode, activeProducers } = await queryPartition(brokers, QUERY, partition)
    if (errorCode !== ErrorCode.NONE) throw namedError(partitionName(partition), errorCode)
    return activeProducers
  } catch (error) {
    if (hasCode(error, ErrorCode.UNSUPPORTED_VERSION, ErrorCode.TOPIC_AUTHORIZATION_FAILED))
      return undefined
    throw error
  }
}
