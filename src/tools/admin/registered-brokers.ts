import type { ClusterClient } from '../cluster-client/cluster-client.ts'
import { describeAllBrokers } from '../cluster-client/describe-cluster.ts'
import { ifSupported } from './if-supported.ts'

export interface RegisteredBroker {
  readonly nodeId: number
  readonly host: string
  readonly port: number
  readonly rack: string | null
  /** Whether the broker has shut down, stopped sending heartbeats, or not finished starting. */
  readonly isFenced: boolean
}

/**
 * Returns the brokers in the client's metadata and the fenced ones, which metadata omits, sorted by id.
 * Apache Kafka reports fenced brokers since 4.0.
 */
export async function registeredBrokers(
  brokers: ClusterClient,
): Promise<readonly RegisteredBroker[]> {
  const response = await ifSupported(describeAllBrokers(brokers.client))
  const byId = new Map<number, RegisteredBroker>()
  for (const { nodeId, host, port, rack = null } of brokers.addresses) {
    byId.set(nodeId, { nodeId, host, port, rack, isFenced: false })
  }
  for (const { brokerId: nodeId, ...broker } of response?.brokers ?? []) {
    byId.set(nodeId, { nodeId, ...broker })
  }
  return [...byId.values()].sort((a, b) => a.nodeId - b.nodeId)
}
