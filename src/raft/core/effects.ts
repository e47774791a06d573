import type { OffsetAndEpoch } from '../client.ts'
import type { ReplicaKey, VoterSet } from '../voter-set.ts'
import type { EntryBatch, RaftRequest, RaftResponse } from './messages.ts'

/** The election state, which must survive a crash so that a voter never votes twice in an epoch. */
export interface QuorumState {
  readonly epoch: number
  /** -1 when unknown. */
  readonly leaderId: number
  readonly votedKey: ReplicaKey | undefined
}

/** Identifies an inbound request until its reply. Opaque to the core. */
export type RequestToken = number

/** The entries of an append. */
export type Entries =
  | { readonly kind: 'data'; readonly records: readonly Buffer[] }
  /** The first entry of an epoch (KIP-595's LeaderChangeMessage). */
  | {
      readonly kind: 'leaderChange'
      readonly leaderId: number
      readonly voters: readonly number[]
      readonly grantingVoters: readonly number[]
      /** The new voter set, written in the same batch along with `kraft.version` 1. */
      readonly votersRecord: VoterSet | undefined
    }
  /** A new voter set (KIP-853's VotersRecord). */
  | {
      readonly kind: 'voters'
      readonly votersRecord: VoterSet
      /** Whether a `kraft.version` 1 record precedes it in the same batch. */
      readonly isUpgrade: boolean
    }
  | { readonly kind: 'fetched'; readonly batches: readonly EntryBatch[] }

/**
 * An action that the core asks the driver to perform. Effects run in order. A `persist`, `truncate`
 * or `installSnapshot` must be durable before any later effect starts. An `append` does not block
 * later effects, but appends complete in order.
 */
export type Effect =
  | { readonly type: 'persist'; readonly state: QuorumState }
  | {
      readonly type: 'send'
      readonly to: number
      readonly correlationId: number
      readonly request: RaftRequest
    }
  | { readonly type: 'reply'; readonly token: RequestToken; readonly response: RaftResponse }
  /** Replies with at least one batch from `fromOffset`, up to `upToOffset`. */
  | {
      readonly type: 'replyWithEntries'
      readonly token: RequestToken
      readonly response: Extract<RaftResponse, { type: 'Fetch' }>
      readonly fromOffset: number
      readonly upToOffset: number
      readonly maxBytes: number
    }
  /** Replies with a chunk of the snapshot, or with an error if the request is invalid. */
  | {
      readonly type: 'replyWithSnapshot'
      readonly token: RequestToken
      readonly response: Extract<RaftResponse, { type: 'FetchSnapshot' }>
      readonly maxBytes: number
    }
  /** Requires a call to `appendCompleted(appendId)` once the entries are durable. */
  | {
      readonly type: 'append'
      readonly appendId: number
      readonly epoch: number
      readonly baseOffset: number
      /** The offset after the last entry. */
      readonly endOffset: number
      readonly entries: Entries
    }
  | { readonly type: 'truncate'; readonly endOffset: number }
  /** All records before `highWatermark` are committed and locally durable. */
  | { readonly type: 'commit'; readonly highWatermark: number }
  | {
      readonly type: 'leaderChange'
      readonly leaderId: number
      readonly epoch: number
      /** The start offset of this node's epoch. Absent unless this node is the leader. */
      readonly epochStartOffset?: number
    }
  | {
      readonly type: 'storeSnapshotChunk'
      readonly snapshotId: OffsetAndEpoch
      readonly position: number
      readonly bytes: Buffer
    }
  /** Completes the snapshot from its stored chunks, and restarts the log empty after it. */
  | { readonly type: 'installSnapshot'; readonly snapshotId: OffsetAndEpoch }
