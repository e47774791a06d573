import type { ErrorCode } from '../../protocol/errors.ts'
import type { OffsetAndEpoch } from '../client.ts'
import type { ReplicaKey } from '../voter-set.ts'

/**
 * The KRaft messages. Each is the single partition entry of the wire message with the same name.
 * The transport adds the envelope and serializes it.
 */
export interface VoteRequest {
  readonly type: 'Vote'
  readonly epoch: number
  readonly candidateId: number
  readonly candidateDirectoryId: string
  /** The intended recipient, or -1 if unspecified. */
  readonly voterId: number
  readonly voterDirectoryId: string
  readonly lastEpoch: number
  readonly lastOffset: number
  /** Asks whether a vote would be granted, without binding the voter (KIP-996). */
  readonly preVote: boolean
}

export interface BeginQuorumEpochRequest {
  readonly type: 'BeginQuorumEpoch'
  readonly epoch: number
  readonly leaderId: number
  readonly voterId: number
  readonly voterDirectoryId: string
}

export interface EndQuorumEpochRequest {
  readonly type: 'EndQuorumEpoch'
  readonly epoch: number
  readonly leaderId: number
  /** The voters, longest log first. */
  readonly preferredCandidates: readonly ReplicaKey[]
}

export interface FetchRequest {
  readonly type: 'Fetch'
  readonly epoch: number
  readonly replicaId: number
  readonly replicaDirectoryId: string
  readonly fetchOffset: number
  readonly lastFetchedEpoch: number
  readonly maxWaitMs: number
  readonly maxBytes: number
  /** The replica's high watermark, so that the leader responds as soon as it changes (KIP-1166). */
  readonly highWatermark: number
}

export interface FetchSnapshotRequest {
  readonly type: 'FetchSnapshot'
  readonly epoch: number
  readonly replicaId: number
  readonly replicaDirectoryId: string
  readonly snapshotId: OffsetAndEpoch
  readonly position: number
  readonly maxBytes: number
}

export type RaftRequest =
  | VoteRequest
  | BeginQuorumEpochRequest
  | EndQuorumEpochRequest
  | FetchRequest
  | FetchSnapshotRequest

/** The fields common to all responses. */
interface ResponseOf<T extends RaftRequest['type']> {
  readonly type: T
  readonly error: ErrorCode
  /** -1 if the sender knows no leader. */
  readonly leaderId: number
  readonly epoch: number
}

export interface VoteResponse extends ResponseOf<'Vote'> {
  readonly granted: boolean
}

export type BeginQuorumEpochResponse = ResponseOf<'BeginQuorumEpoch'>
export type EndQuorumEpochResponse = ResponseOf<'EndQuorumEpoch'>

/** Consecutive entries of one epoch in their stored form. */
export interface EntryBatch {
  readonly baseOffset: number
  /** The offset after the last entry. */
  readonly endOffset: number
  readonly epoch: number
  readonly bytes: Buffer
}

export interface FetchResponse extends ResponseOf<'Fetch'> {
  /** -1 if the leader does not know it yet. */
  readonly highWatermark: number
  readonly logStartOffset: number
  /** Set if the follower's log diverges: the leader's end offset for that epoch. */
  readonly divergingEpoch?: OffsetAndEpoch
  /** Set if the fetch offset is no longer in the log: the snapshot to fetch instead. */
  readonly snapshotId?: OffsetAndEpoch
  readonly batches: readonly EntryBatch[]
}

export interface FetchSnapshotResponse extends ResponseOf<'FetchSnapshot'> {
  readonly snapshotId: OffsetAndEpoch
  /** The size of the whole snapshot in bytes. */
  readonly size: number
  readonly position: number
  readonly bytes: Buffer
}

export type RaftResponse =
  | VoteResponse
  | BeginQuorumEpochResponse
  | EndQuorumEpochResponse
  | FetchResponse
  | FetchSnapshotResponse
