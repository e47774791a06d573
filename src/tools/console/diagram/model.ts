import type { TopicPartition } from '../../../protocol/topic-partition.ts'
import type { Tone } from '../../capture/explain/story/sentence.ts'
import type { ReplicaChanges } from '../replication.ts'

/** Number of offsets at the end of a log that the diagram describes. */
export const TAIL_OFFSETS = 24

/** One frame of the diagram. Throughout, an undefined value is unknown. */
export interface DiagramState {
  /** The cluster's time in ms, from which ages are derived. */
  readonly nowMs: number
  /** The faults that a user can inject: all, or only the restart of a standalone broker. */
  readonly controls: 'cluster' | 'restart' | 'none'
  readonly nodes: readonly DiagramNode[]
  readonly partitions: readonly DiagramPartition[]
  readonly clients: readonly DiagramClient[]
  readonly groups: readonly DiagramGroup[]
  /** Newest first. */
  readonly requests: readonly DiagramRequest[]
  /** Newest first. */
  readonly events: readonly DiagramEvent[]
  /** Sentences about omitted or unavailable data. */
  readonly notes: readonly string[]
}

export interface DiagramNode {
  readonly nodeId: number
  readonly role: 'broker' | 'controller'
  /** A `remote` node runs in another process. */
  readonly state:
    | 'starting'
    | 'running'
    | 'isolated'
    | 'paused'
    | 'stopped'
    | 'killed'
    | 'failed'
    | 'remote'
  readonly isFenced?: boolean | undefined
  readonly rack?: string | undefined
  /** A controller's own view of the quorum. */
  readonly quorum?: QuorumRole | undefined
}

export interface QuorumRole {
  /** A KRaft state, or `voter` for a remote controller that is not known to lead. */
  readonly name: string
  readonly epoch?: number
  readonly votedFor?: number | undefined
  readonly logEndOffset?: number
}

export interface LogOffsets {
  readonly logStartOffset: number
  readonly logEndOffset?: number
  readonly highWatermark: number
  readonly lastStableOffset: number
}

export interface DiagramRecord {
  readonly offset: number
  readonly leaderEpoch: number
  /** Whether it is known to be the first record of its leader epoch. Never true in epoch 0. */
  readonly startsEpoch?: boolean
  /** An `open` record belongs to an open transaction. `commit` and `abort` are transaction markers. */
  readonly kind: 'data' | 'tombstone' | 'open' | 'aborted' | 'commit' | 'abort' | 'unknown'
  /** The start of the key and value, if they are text. */
  readonly preview?: string | undefined
}

/** The last records that a replica removed. */
export interface Truncation {
  readonly fromOffset: number
  /** Exclusive. */
  readonly toOffset: number
  readonly records: readonly DiagramRecord[]
}

export interface DiagramReplica {
  readonly nodeId: number
  readonly offsets?: LogOffsets | undefined
  /** The records in the last {@link TAIL_OFFSETS} offsets. */
  readonly records?: readonly DiagramRecord[] | undefined
  readonly truncation?: Truncation | undefined
  /** Whether this is the log of a broker at the time when it stopped. */
  readonly isLastKnown?: boolean
  /** Whether the broker has not yet learned that it lost the leadership. */
  readonly isStaleLeader?: boolean
}

export interface DiagramPartition extends TopicPartition, ReplicaChanges {
  readonly topicId: string
  /** -1 if the partition is offline. */
  readonly leader: number
  readonly leaderEpoch: number
  readonly isr: readonly number[]
  /** `min.insync.replicas`, but at most the replication factor. */
  readonly minIsr: number | undefined
  readonly replicas: readonly DiagramReplica[]
}

/** A producer, or a consumer that is not a member of a drawn group. */
export interface DiagramClient {
  readonly clientId: string
  readonly role: 'producer' | 'consumer'
  readonly acks?: number
  /** Time of its last Produce or Fetch request. */
  readonly atMs: number
}

export interface DiagramMember {
  readonly memberId: string
  readonly clientId: string
  readonly assignment: readonly TopicPartition[]
  /** The member's step in a rebalance, or its role. */
  readonly status?: string | undefined
  /** Time in ms since its last heartbeat, if that is more than half of its session timeout. */
  readonly silentMs?: number | undefined
}

export interface GroupProgress extends TopicPartition {
  readonly committed?: number | undefined
  /** The offset of the owner's last Fetch request, or a higher offset that the group has committed since. */
  readonly position?: number | undefined
  readonly lag?: number | undefined
}

export interface DiagramGroup {
  readonly groupId: string
  readonly type: string
  readonly state: string
  /** The generation of a classic group, or else the group epoch. */
  readonly generation?: number
  readonly coordinator: number | undefined
  readonly members: readonly DiagramMember[]
  readonly progress: readonly GroupProgress[]
}

/** The last request of one API between two parties. */
export interface DiagramRequest {
  /** The number in the capture. */
  readonly number: number
  readonly api: string
  /** See {@link anchorOf}. Undefined if the sender is not drawn. */
  readonly from: string | undefined
  readonly to: string | undefined
  readonly kind: 'client' | 'replication' | 'quorum'
  /** Whether it changed nothing, like a heartbeat or an empty Fetch. */
  readonly isRoutine: boolean
  readonly isPending: boolean
  readonly hasResponse: boolean
  /** Time of the response, or else of the request. */
  readonly atMs: number
  /** Present for the requests that are listed. */
  readonly summary?: { readonly text: string; readonly tone: Tone }
}

export interface DiagramEvent {
  readonly id: number
  readonly atMs: number
  readonly text: string
  readonly tone: 'plain' | 'good' | 'warn' | 'bad'
}

/** Returns the name by which requests refer to a box in the diagram. */
export const anchorOf = (
  kind: DiagramNode['role'] | DiagramClient['role'] | 'group' | 'member',
  id: string | number,
): string => `${kind} ${id}`

export const leaderOf = ({ replicas, leader }: DiagramPartition): DiagramReplica | undefined =>
  replicas.find(({ nodeId }) => nodeId === leader)

export const isSamePartition = (a: TopicPartition, b: TopicPartition): boolean =>
  a.topic === b.topic && a.partition === b.partition

export const isDown = ({ state }: DiagramNode): boolean =>
  ['starting', 'stopped', 'killed', 'failed'].includes(state)

/** Whether other nodes can reach it. A remote node is assumed to be reachable. */
export const isReachable = ({ state }: DiagramNode): boolean =>
  state === 'running' || state === 'remote'

/** Describes the loss of the controllers' majority. Returns undefined if they have one, or are unknown. */
export function describeLostQuorum(nodes: readonly DiagramNode[]): string | undefined {
  const controllers = nodes.filter(({ role }) => role === 'controller')
  const reachable = controllers.filter(isReachable).length
  if (controllers.length === 0 || reachable * 2 > controllers.length) return undefined
  return `No active controller: a majority is not reachable (${reachable} of ${controllers.length}). Failed partition leaders are not replaced, and ISRs cannot change.`
}

/** Lists the offsets before a replica's last described record that have no record. */
export function compactedOffsets({ offsets, records = [] }: DiagramReplica): number[] {
  const end = records.at(-1)?.offset ?? 0
  const start = Math.max(
    offsets?.logStartOffset ?? 0,
    Math.max(end + 1, offsets?.logEndOffset ?? 0) - TAIL_OFFSETS,
  )
  return Array.from({ length: end - start }, (_, index) => start + index).filter(
    (offset) => !records.some((each) => each.offset === offset),
  )
}
