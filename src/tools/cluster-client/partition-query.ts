// Lets code that handles one partition run for many at once, with one request per leader. Concurrent requests alone
// would not help, because a broker processes the requests of a connection one at a time.

import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { partitionName, type TopicPartition } from '../../protocol/topic-partition.ts'
import type { Brokers, PartitionQuery, RouteOptions } from './brokers.ts'

/**
 * Runs a query for one partition. Over sockets, the concurrent calls for one leader share their requests.
 *
 * @returns the partition's result, which can have an error code
 * @throws KafkaError
 */
export async function queryPartition<Item extends TopicPartition, Result>(
  brokers: Pick<Brokers, 'leader' | 'queryLeader'>,
  query: PartitionQuery<Item, Result>,
  item: Item,
  options?: RouteOptions,
): Promise<Result> {
  if (brokers.queryLeader) return brokers.queryLeader(query, item, options)
  const [result] = await query.send(brokers.leader(item.topic, item.partition, options), [item])
  return result!
}

/** Sorts the results of a response as the partitions of its request. @throws KafkaError if one is missing */
export function inOrderOf<Result extends TopicPartition>(
  partitions: readonly TopicPartition[],
  results: readonly Result[],
): Result[] {
  const byName = new Map(results.map((each) => [partitionName(each), each]))
  return partitions.map(partitionName).map((name) => {
    const result = byName.get(name)
    if (result !== undefined) return result
    throw new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, `${name} is missing from the response`)
  })
}
