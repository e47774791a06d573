import { ConfigResourceType } from '../../../metadata/config/resource.ts'
import {
  DescribeConfigsRequest,
  DescribeConfigsResponse,
} from '../../../protocol/schema/describe-configs.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import type { TopicMetadata } from '../../cluster-client/metadata.ts'

const DESCRIBE_CONFIGS_VERSION = 4

/** Returns `min.insync.replicas` of the under-replicated topics whose configs are accessible. */
export async function minIsrOf(
  { client }: Brokers,
  topics: readonly TopicMetadata[],
): Promise<ReadonlyMap<string, number>> {
  const resources = topics
    .filter(({ partitions }) =>
      partitions.some((each) => each.isrNodes.length < each.replicaNodes.length),
    )
    .map(({ name }) => ({
      resourceType: ConfigResourceType.TOPIC,
      resourceName: name!,
      configurationKeys: ['min.insync.replicas'],
    }))
  if (resources.length === 0) return new Map()
  const { results } = await client.send(
    DescribeConfigsRequest,
    DescribeConfigsResponse,
    DESCRIBE_CONFIGS_VERSION,
    { resources },
  )
  return new Map(
    results.flatMap(({ resourceName, configs }) =>
      configs.map(({ value }) => [resourceName, Number(value)] as const),
    ),
  )
}
