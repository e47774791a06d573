import type { BrokerServices } from '../../../broker/services.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'

const GROUP_READS: ReadonlySet<number> = new Set([
  ApiKey.OffsetFetch,
  ApiKey.ListGroups,
  ApiKey.DescribeGroups,
  ApiKey.ConsumerGroupDescribe,
  ApiKey.ShareGroupDescribe,
  ApiKey.StreamsGroupDescribe,
  ApiKey.DescribeShareGroupOffsets,
])
const TRANSACTION_READS: ReadonlySet<number> = new Set([
  ApiKey.ListTransactions,
  ApiKey.DescribeTransactions,
])

/**
 * Returns the coordinator writes for which a read of the test API waits. Some of them follow a client's
 * response, such as the markers of a transaction, and a test expects to see their effect.
 */
export function pendingCommits(
  { groups, transactions }: BrokerServices,
  apiKey: number,
): Promise<void>[] {
  if (GROUP_READS.has(apiKey)) return groups.partitions.pendingCommits()
  return TRANSACTION_READS.has(apiKey) ? transactions.pendingCommits() : []
}
