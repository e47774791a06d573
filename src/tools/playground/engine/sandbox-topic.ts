import { ConfigResourceType } from '../../../metadata/config/resource.ts'
import { Admin } from '../../admin/admin.ts'
import { reassign } from '../../admin/reassignments.ts'
import type { EmbeddedCluster } from '../../embedded/embedded-cluster.ts'
import { TOPIC, type TopicState } from '../messages.ts'

const MIN_ISR = 'min.insync.replicas'

/** Reads the sandbox's topic from the cluster's metadata, and changes it with admin requests. */
export class SandboxTopic {
  readonly admin = new Admin(() => this.cluster.parts.running)
  private readonly cluster: EmbeddedCluster

  constructor(cluster: EmbeddedCluster) {
    this.cluster = cluster
  }

  get state(): TopicState | undefined {
    const assignments = this.#assignments
    if (assignments.length === 0) return undefined
    return {
      partitions: assignments.length,
      replicationFactor: assignments[0]!.replicas.length,
      minInsyncReplicas: Number(
        this.#metadata!.configs(ConfigResourceType.TOPIC, TOPIC).get(MIN_ISR) ?? 1,
      ),
    }
  }

  async create(): Promise<void> {
    await this.cluster.createTopic(TOPIC, { partitions: 3, replicas: 3, configs: { [MIN_ISR]: 2 } })
  }

  setPartitions(count: number): Promise<void> {
    return this.admin.createPartitions(TOPIC, count)
  }

  setMinInsyncReplicas(count: number): Promise<void> {
    return this.admin.setTopicConfigs(TOPIC, new Map([[MIN_ISR, `${count}`]]))
  }

  /** Kafka has no setting for this: a reassignment adds or removes replicas. */
  setReplicationFactor(count: number): Promise<void> {
    return this.#reassign((replicas) =>
      [...new Set([...replicas, ...this.#brokersFrom(replicas[0]!)])].slice(0, count),
    )
  }

  /** Distributes the replicas over all brokers. Kafka never moves them to a new broker by itself. */
  spreadReplicas(): Promise<void> {
    const stride = Math.max(1, this.cluster.brokers.length / this.#assignments.length)
    return this.#reassign(({ length }, partition) =>
      this.#brokersFrom(Math.floor(partition * stride)).slice(0, length),
    )
  }

  get #metadata() {
    const { nodes, view } = this.cluster.parts
    return nodes.some(({ isRunning }) => isRunning) ? view.services.metadata : undefined
  }

  /** The replicas of each partition once its reassignment has completed. */
  get #assignments() {
    const partitions = this.#metadata?.topicsByName.get(TOPIC)?.partitions ?? []
    return [...partitions].map(([partition, { replicas, removingReplicas }]) => ({
      partition,
      replicas: replicas.filter((id) => !removingReplicas.includes(id)),
    }))
  }

  /** Returns all broker ids, rotated to start at `first`. */
  #brokersFrom(first: number): number[] {
    return this.cluster.brokers.map((_, at, { length }) => (first + at) % length)
  }

  #reassign(place: (replicas: number[], partition: number) => number[]): Promise<void> {
    const assignments = this.#assignments.map(({ partition, replicas }) => {
      return { topic: TOPIC, partition, replicas: place(replicas, partition) }
    })
    return reassign(this.cluster.parts.running, assignments)
  }
}
