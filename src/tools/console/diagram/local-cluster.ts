import type { BrokerServices } from '../../../broker/services.ts'
import type { RequestClient } from '../../../client/node-client.ts'
import { OFFSETS_TOPIC } from '../../../coordinator/group/offsets-topic.ts'
import type { MetadataImage } from '../../../metadata/image.ts'
import type { RaftDriver } from '../../../raft/driver.ts'
import type { ControlContext } from '../../embedded/control/context.ts'
import type { BrokerNode } from '../../embedded/nodes/broker-node.ts'
import type { LocalGroup } from './local-groups.ts'
import type { DiagramNode, QuorumRole } from './model.ts'

/** Reads the nodes in this process without requests or timers, so it works while they are paused or isolated. */
export class LocalCluster {
  #lastImage: MetadataImage | undefined
  private readonly context: Pick<ControlContext, 'nodes' | 'clusterParts'>

  constructor(context: Pick<ControlContext, 'nodes' | 'clusterParts'>) {
    this.context = context
  }

  get brokers(): readonly BrokerNode[] {
    return this.parts?.nodes ?? this.context.nodes
  }

  /** Undefined for a standalone broker. */
  get parts(): ControlContext['clusterParts'] {
    return this.context.clusterParts
  }

  /** The services of the running brokers, the one with the newest metadata first. */
  get services(): readonly BrokerServices[] {
    return this.brokers
      .flatMap((node) => (node.isRunning ? node.running.services : []))
      .sort(newestFirst)
  }

  /** The newest committed metadata on any node, or the last known if none is running. */
  get metadata(): MetadataImage | undefined {
    const [newest] = [...this.services, ...(this.parts?.controllers ?? [])].sort(newestFirst)
    this.#lastImage = newest?.metadata ?? this.#lastImage
    return this.#lastImage
  }

  broker(nodeId: number): BrokerNode | undefined {
    return this.brokers.find((node) => node.nodeId === nodeId)
  }

  /** Returns connections to the unfenced brokers in other processes, by node id. */
  remoteBrokers(): ReadonlyMap<number, RequestClient> {
    const server = this.brokers.find(({ isRunning }) => isRunning)?.running.server
    const entries = [...(this.metadata?.brokers ?? [])].flatMap(([nodeId, { fenced }]) => {
      const client = fenced || this.broker(nodeId) ? undefined : server?.others.to(nodeId)
      return client ? [[nodeId, client] as const] : []
    })
    return new Map(entries)
  }

  nodes(): DiagramNode[] {
    const registered = this.metadata?.brokers
    const ids = new Set([
      ...this.brokers.map(({ nodeId }) => nodeId),
      ...(registered?.keys() ?? []),
    ])
    const brokers = [...ids].map(
      (nodeId): DiagramNode => ({
        nodeId,
        role: 'broker',
        state: this.#brokerState(nodeId),
        isFenced: registered?.get(nodeId)?.fenced,
        rack: registered?.get(nodeId)?.rack ?? undefined,
      }),
    )
    return [...brokers, ...this.#controllers()].sort((a, b) => a.nodeId - b.nodeId)
  }

  /** Yields the groups with the given ids (default: all), skipping the copies of deposed coordinators. */
  *groups(ids?: readonly string[]): Generator<LocalGroup> {
    const partitions = this.metadata?.topicsByName.get(OFFSETS_TOPIC)?.partitions
    for (const services of this.services) {
      for (const { partition, machine } of services.groups.partitions.loaded()) {
        if (partitions?.get(partition)?.leader !== services.nodeId) continue
        const { groups } = machine
        const found = ids?.flatMap((id) => groups.findWithOffsets(id) ?? groups.share.get(id) ?? [])
        for (const group of found ?? [...groups.all(), ...groups.share.values()])
          yield { services, machine, group }
      }
    }
  }

  #brokerState(nodeId: number): DiagramNode['state'] {
    const node = this.broker(nodeId)
    if (node === undefined) return 'remote'
    if (node.isStarting) return 'starting'
    if (node.isKilled) return 'killed'
    if (!node.isRunning) return 'stopped'
    if (node.failure !== undefined) return 'failed'
    return node.isPaused ? 'paused' : this.#connectivity(nodeId)
  }

  #connectivity(nodeId: number): DiagramNode['state'] {
    return this.parts?.isolated.has(nodeId) ? 'isolated' : 'running'
  }

  #controllers(): DiagramNode[] {
    const role = 'controller'
    if (this.parts !== undefined) {
      return this.parts.controllerNodes.map(({ nodeId, server, isKilled }) =>
        server === undefined
          ? { nodeId, role, state: isKilled ? 'killed' : 'stopped' }
          : { nodeId, role, state: this.#connectivity(nodeId), quorum: quorumRole(server.raft) },
      )
    }
    const raft = this.brokers.find(({ isRunning }) => isRunning)?.running.server.raft
    if (raft === undefined) return []
    const { leaderId, epoch } = raft.leaderAndEpoch
    return raft.voters.ids().map((nodeId) => {
      if (nodeId === raft.nodeId)
        return { nodeId, role, state: this.#brokerState(nodeId), quorum: quorumRole(raft) }
      const quorum = nodeId === leaderId ? { name: 'leader', epoch } : { name: 'voter' }
      return { nodeId, role, state: 'remote', quorum }
    })
  }
}

const newestFirst = (a: { metadata: MetadataImage }, b: { metadata: MetadataImage }): number =>
  b.metadata.provenance.offset - a.metadata.provenance.offset

function quorumRole({ core: { state }, logEndOffset }: RaftDriver): QuorumRole {
  const votedFor = 'votedKey' in state ? state.votedKey?.id : undefined
  return { name: state.name, epoch: state.epoch, votedFor, logEndOffset }
}
