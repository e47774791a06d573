import { OFFSETS_TOPIC } from '../../../coordinator/group/offsets-topic.ts'
import { TRANSACTION_STATE_TOPIC } from '../../../coordinator/transaction/transaction-config.ts'
import {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse,
} from '../../../protocol/schema/alter-partition-reassignments.ts'
import {
  ElectLeadersRequest,
  ElectLeadersResponse,
} from '../../../protocol/schema/elect-leaders.ts'
import {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from '../../../protocol/schema/find-coordinator.ts'
import type { EmbeddedCluster } from '../../embedded/embedded-cluster.ts'

/** The broker of each role. Broker 0 is the bootstrap server: it takes over, and never stops. */
const NODES = { leader: 1, coordinator: 2 } as const
/** Indexed by the key type of FindCoordinator. */
const COORDINATOR_TOPICS = [OFFSETS_TOPIC, TRANSACTION_STATE_TOPIC]
const WAIT = { timeoutMs: 30_000 }

type Role = keyof typeof NODES

/** Moves the partition leaders and the coordinators of a cluster with three brokers. */
export class Leadership {
  stoppedNode: number | undefined
  private readonly cluster: EmbeddedCluster

  constructor(cluster: EmbeddedCluster) {
    this.cluster = cluster
  }

  /** Gives each role its own broker, so that a trial does not depend on random placement. */
  async prepare(): Promise<void> {
    const { client } = this.cluster.parts.running
    for (const [keyType, topic] of COORDINATOR_TOPICS.entries()) {
      const request = { key: 'samsa-explore', keyType, coordinatorKeys: [] }
      await client.send(FindCoordinatorRequest, FindCoordinatorResponse, 3, request)
      await this.cluster.waitForLeader(topic, 0, WAIT)
    }
    await this.#elect((role) => NODES[role])
  }

  move(moved: Role): Promise<void> {
    return this.#elect((role, leader) => {
      if (role !== moved) return leader
      return leader === 0 ? NODES[role] : 0
    })
  }

  /** Resolves when the broker leads nothing and is shutting down. It stays down. */
  async stop(role: Role): Promise<void> {
    const nodeId = NODES[role]
    await this.#elect((_, leader) => (leader === nodeId ? 0 : leader))
    this.stoppedNode = nodeId
    // The shutdown waits for the requests that the caller is holding.
    this.cluster.brokers[nodeId]!.stop().catch(() => {})
  }

  /** Also replicates each partition to all brokers first, so that no acknowledged record is lost. */
  async #elect(choose: (role: Role, leader: number) => number): Promise<void> {
    if (this.stoppedNode !== undefined) throw new Error('a broker has already been stopped')
    const { running } = this.cluster.parts
    const topics = [...running.services.metadata.topicsByName.values()].map(
      ({ name, partitions }) => ({
        name,
        partitions: [...partitions].map(([partitionIndex, { leader }]) => {
          const role = name.startsWith('__') ? 'coordinator' : 'leader'
          return { partitionIndex, replicas: [...new Set([choose(role, leader), 0, 1, 2])] }
        }),
      }),
    )
    await running.client.send(
      AlterPartitionReassignmentsRequest,
      AlterPartitionReassignmentsResponse,
      0,
      { topics },
    )
    await running.waitForMetadata()
    await this.cluster.waitForInSync(undefined, WAIT)
    await running.client.send(ElectLeadersRequest, ElectLeadersResponse, 2, {
      electionType: 0,
      topicPartitions: null,
    })
    await running.waitForMetadata()
  }
}
