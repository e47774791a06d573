import { addressText } from '../../../env/net/address-text.ts'
import { describeQuorum } from '../../admin/quorum.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'

export interface QuorumReplica {
  readonly nodeId: number
  /** ID of the metadata log directory. A node with a new disk is a different replica. */
  readonly directoryId: string
  /** Controller endpoint of a voter; null for observers. */
  readonly address: string | null
  readonly role: 'leader' | 'voter' | 'observer'
  readonly logEndOffset: number
  /** Number of offsets behind the leader. */
  readonly lag: number
  /** Unix time in ms at which the replica was last caught up; -1 if unknown. */
  readonly caughtUpMs: number
}

export interface QuorumView {
  /** ID of the active controller; -1 during an election. */
  readonly leaderId: number
  readonly epoch: number
  /** All records before this offset are committed. */
  readonly highWatermark: number
  /** Voters first. */
  readonly replicas: readonly QuorumReplica[]
}

/** Describes the controller quorum and each replica's progress. @throws KafkaError */
export async function quorumView({ client }: Pick<Brokers, 'client'>): Promise<QuorumView> {
  const { quorum, nodes } = await describeQuorum(client)
  const { leaderId, leaderEpoch, highWatermark, currentVoters, observers } = quorum
  const end = Math.max(...currentVoters.map(({ logEndOffset }) => logEndOffset))
  type Replica = (typeof observers)[number]
  const addressOf = (id: number): string | null => {
    const endpoint = nodes.find(({ nodeId }) => nodeId === id)?.listeners[0]
    return endpoint === undefined ? null : addressText(endpoint)
  }
  const view = (role: QuorumReplica['role']) => (each: Replica) => ({
    nodeId: each.replicaId,
    directoryId: each.replicaDirectoryId,
    address: role === 'voter' ? addressOf(each.replicaId) : null,
    role: each.replicaId === leaderId ? ('leader' as const) : role,
    logEndOffset: each.logEndOffset,
    lag: Math.max(0, end - each.logEndOffset),
    caughtUpMs: each.lastCaughtUpTimestamp,
  })
  const byId = (a: QuorumReplica, b: QuorumReplica) => a.nodeId - b.nodeId
  return {
    leaderId,
    epoch: leaderEpoch,
    highWatermark,
    replicas: [
      ...currentVoters.map(view('voter')).sort(byId),
      ...observers.map(view('observer')).sort(byId),
    ],
  }
}
