import { ConfigResourceType } from '../../../../metadata/config/resource.ts'
import { requireNone } from '../../../../protocol/errors.ts'
import type { TopicPartition } from '../../../../protocol/topic-partition.ts'
import { alterConfigs } from '../../../admin/configs.ts'
import type { ClusterClient } from '../../../cluster-client/cluster-client.ts'

/** The node ids of a partition's existing and new replicas. */
export interface Move extends TopicPartition {
  readonly sources: readonly number[]
  readonly destinations: readonly number[]
}

/** Limits the replication of the moves to a rate in bytes per second. */
export async function setThrottles(
  brokers: ClusterClient,
  moves: readonly Move[],
  rate: number,
): Promise<void> {
  const topics = new Map<string, [leaders: string[], followers: string[]]>()
  for (const { topic, partition, sources, destinations } of moves) {
    const lists = topics.getOrInsert(topic, [[], []])
    lists[0].push(...sources.map((id) => `${partition}:${id}`))
    lists[1].push(...destinations.map((id) => `${partition}:${id}`))
  }
  for (const [topic, [leaders, followers]] of topics) {
    await alter(brokers, topic, leaders.sort().join(), followers.sort().join())
  }
  const involved = new Set(moves.flatMap((move) => [...move.sources, ...move.destinations]))
  for (const { nodeId } of brokers.addresses) {
    if (involved.has(nodeId)) await alter(brokers, nodeId, `${rate}`, `${rate}`)
  }
}

/**
 * Removes the throttles of brokers (by node id) and topics (by name).
 *
 * @throws the first error, after trying all resources
 */
export async function clearThrottles(
  brokers: ClusterClient,
  resources: readonly (number | string)[],
): Promise<void> {
  const errors: unknown[] = []
  for (const resource of resources) {
    await alter(brokers, resource, null, null).catch((error: unknown) => errors.push(error))
  }
  if (errors.length > 0) throw errors[0]
}

async function alter(
  brokers: ClusterClient,
  resource: number | string,
  leader: string | null,
  follower: string | null,
): Promise<void> {
  const isBroker = typeof resource === 'number'
  const suffix = `replication.throttled.${isBroker ? 'rate' : 'replicas'}`
  const values = { [`leader.${suffix}`]: leader, [`follower.${suffix}`]: follower }
  if (isBroker && leader === null) values['replica.alter.log.dirs.io.max.bytes.per.second'] = null
  const resourceType = isBroker ? ConfigResourceType.BROKER : ConfigResourceType.TOPIC
  const client = isBroker ? brokers.broker(resource) : brokers.client
  const result = await alterConfigs(client, resourceType, `${resource}`, Object.entries(values))
  requireNone(result.errorCode, result.errorMessage)
}
