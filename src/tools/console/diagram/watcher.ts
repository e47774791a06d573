import { partitionName } from '../../../protocol/topic-partition.ts'
import type { Log } from '../../../storage/log/log.ts'
import type { Exchange } from '../../capture/exchange.ts'
import { clientNameOf } from '../../capture/explain/story/story.ts'
import { isToController } from '../../capture/inter-broker.ts'
import { IDLE_MS } from '../../capture/recording.ts'
import { TokenBucket } from '../../capture/token-bucket.ts'
import { MEMBERSHIP_APIS } from '../../diagnostics/attribution.ts'
import type { BrokerNode } from '../../embedded/nodes/broker-node.ts'
import type { ConsoleContext } from '../context.ts'
import { replicaChanges } from '../replication.ts'
import { EventLog } from './events.ts'
import { describeLocalGroup } from './local-groups.ts'
import type { DiagramPartition } from './model.ts'
import { RecentMap } from './recent-map.ts'
import type { ClusterLayout } from './remote-cluster.ts'
import { ReplicaLogs } from './replica-logs.ts'
import type { Selection } from './selection.ts'

const MAX_WATCHED_TOPICS = 12
const MAX_SAMPLES_PER_SECOND = 200

/**
 * Observes the changes that fall between two frames: elections, rebalances, truncations and stops. It sets no
 * timer: the first callback after the diagram has closed removes all of them.
 */
export class Watcher {
  readonly events: EventLog
  readonly logs = new ReplicaLogs()
  readonly #watched = new RecentMap<string, readonly number[]>(MAX_WATCHED_TOPICS)
  readonly #samples = new TokenBucket(MAX_SAMPLES_PER_SECOND)
  readonly #nowMs: () => number
  #viewedMs: number
  private readonly context: ConsoleContext
  private readonly onClose: () => void

  constructor(context: ConsoleContext, onClose: () => void) {
    this.context = context
    this.onClose = onClose
    this.#nowMs = context.recording.capture.nowMs
    this.#viewedMs = this.#nowMs()
    this.events = new EventLog(this.#nowMs)
  }

  /** Starts or continues to observe the nodes and the given partitions. */
  watch(partitions: Selection['partitions']): void {
    this.#viewedMs = this.#nowMs()
    for (const [topic, indexes] of partitions) {
      if (!this.#watched.has(topic)) this.events.evict(topic)
      this.#watched.set(topic, indexes)
    }
    this.context.recording.capture.observer ??= (exchange) =>
      void this.#guarded(() => this.#onExchange(exchange))
    for (const node of this.context.local?.brokers ?? []) {
      node.logObserver ??= {
        beforeTruncation: (log, offset) =>
          this.#guarded(() => this.#onTruncation(node, log, offset)),
        beforeStop: ({ services }) =>
          void this.#guarded(() => this.#onStop(node, [...services.logs.logs()])),
      }
    }
  }

  /** Stops observing if no diagram is open. @returns whether it stopped */
  closeIfIdle(): boolean {
    if (this.#nowMs() - this.#viewedMs < IDLE_MS) return false
    this.context.recording.capture.observer = undefined
    for (const node of this.context.local?.brokers ?? []) node.logObserver = undefined
    this.onClose()
    return true
  }

  /** Describes partitions with the offsets of their local replicas. */
  partitions(
    layout: ClusterLayout | undefined,
    selected: Selection['partitions'],
  ): DiagramPartition[] {
    const { local } = this.context
    return [...selected].flatMap(([topic, indexes]) => {
      const image = layout?.topicsByName.get(topic)
      if (image === undefined) return []
      const configured = local?.services
        .find(({ metadata }) => metadata.topicsById.has(image.id))
        ?.replicas.minInsyncReplicas(topic)
      return indexes
        .filter((index) => image.partitions.has(index))
        .map((partition) => {
          const { leader, leaderEpoch, isr, replicas: ids } = image.partitions.get(partition)!
          const id = { topic, topicId: image.id, partition }
          const replicas = ids
            .toSorted((a, b) => a - b)
            .map((nodeId) => {
              const node = local?.broker(nodeId)
              return node ? this.logs.describe(node, id, leader) : { nodeId }
            })
          return {
            ...id,
            leader,
            leaderEpoch,
            isr,
            ...replicaChanges(image.partitions.get(partition)),
            replicas,
            minIsr: configured && Math.min(configured, ids.length),
          }
        })
    })
  }

  /** Keeps the diagram's errors away from the broker's work. */
  async #guarded(observe: () => void | Promise<void>): Promise<void> {
    try {
      if (!this.closeIfIdle()) await observe()
    } catch (error) {
      this.context.logger.warn({ err: error }, 'Failed to observe the cluster for the diagram')
    }
  }

  #onExchange(exchange: Exchange): void {
    if (exchange.api === 'Produce' && exchange.outcome === 'closed') {
      const text = `${clientNameOf(exchange)} received no response to a Produce request: the connection closed.`
      for (const topic of this.#topicNames(exchange))
        this.events.add([['bad', text, `${topic}/${text}`]], { topic })
    }
    const isMembership = MEMBERSHIP_APIS.has(exchange.api ?? '')
    const isDecision = exchange.api !== 'BrokerHeartbeat' && isToController(exchange)
    if ((isMembership || isDecision) && this.#samples.take(1, this.#nowMs()))
      this.#sample(isMembership ? exchange.groups : [])
  }

  #topicNames({ topics }: Exchange): string[] {
    return topics.map((each) => this.context.local?.metadata?.topicsById.get(each)?.name ?? each)
  }

  #sample(groupIds: readonly string[] = []): void {
    const { local } = this.context
    if (local === undefined) return
    const groups = [...local.groups(groupIds)].map((group) => describeLocalGroup(group, []))
    if (groups.length === 0) for (const id of groupIds) this.events.noteAbsent(id)
    this.events.observe(local.nodes(), this.partitions(local.metadata, this.#watched), groups)
  }

  async #onTruncation(node: BrokerNode, log: Log, offset: number): Promise<void> {
    const { topic, partition } = log
    const last = log.logEndOffset - 1
    // Skip the metadata log, and the copy of a replica that is moving to another directory.
    if (offset > last || (node.isRunning && node.running.log(topic, partition) !== log)) return
    const range = offset === last ? `offset ${last}` : `offsets ${offset} to ${last}`
    const text = `${partitionName(log)}: broker ${node.nodeId} truncated ${range} to match the leader's log.`
    await this.logs.retainTruncated(node, log, offset)
    this.events.add([['bad', text]], { topic })
  }

  #onStop(node: BrokerNode, logs: Log[]): void {
    const priority = ({ topic, partition }: Log) =>
      Number(this.#watched.get(topic)?.includes(partition) ?? false)
    this.logs.retainStopped(
      node,
      logs.sort((a, b) => priority(b) - priority(a)),
    )
    this.#sample()
  }
}
