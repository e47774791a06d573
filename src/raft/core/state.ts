import type { OffsetAndEpoch } from '../client.ts'
import type { ReplicaKey, VoterSet } from '../voter-set.ts'
import type { RequestToken } from './effects.ts'
import type { FetchRequest } from './messages.ts'

/** The votes in an election, including this replica's own. */
export interface Ballot {
  readonly granted: Set<number>
  readonly rejected: Set<number>
}

/** The leader's view of another replica. */
export interface ReplicaProgress {
  readonly key: ReplicaKey
  /**
   * The end of the replica's durable log that matches the leader's, or -1 before its first fetch.
   */
  endOffset: number
  /** The leader's end offset at the replica's last fetch. */
  leaderEndOffset: number
  /** -Infinity before the first fetch. */
  lastFetchMs: number
  /** The last time at which the replica had all of the leader's records. */
  lastCaughtUpMs: number
}

/** A fetch that waits for new records or a new high watermark. */
export interface ParkedFetch {
  readonly token: RequestToken
  readonly request: FetchRequest
  readonly deadlineMs: number
}

export interface Resigned {
  readonly name: 'resigned'
  readonly epoch: number
  readonly electionDeadlineMs: number
  /** Voters that have not acknowledged the end of the epoch. */
  readonly unacknowledged: Set<number>
  readonly preferredCandidates: readonly ReplicaKey[]
}

export interface Unattached {
  readonly name: 'unattached'
  readonly epoch: number
  readonly leaderId: number | undefined
  readonly votedKey: ReplicaKey | undefined
  readonly electionDeadlineMs: number
  /** Only in the initial state after startup: the voters that reported knowing no leader. */
  readonly leaderlessVoters?: Set<number>
}

export interface Prospective {
  readonly name: 'prospective'
  readonly epoch: number
  readonly leaderId: number | undefined
  readonly votedKey: ReplicaKey | undefined
  readonly electionDeadlineMs: number
  /** The earliest time to become a candidate, which gives a competitor a head start. */
  earliestCandidacyMs: number
  readonly ballot: Ballot
}

export interface Candidate {
  readonly name: 'candidate'
  readonly epoch: number
  readonly electionDeadlineMs: number
  readonly ballot: Ballot
}

export interface Follower {
  readonly name: 'follower'
  readonly epoch: number
  readonly leaderId: number
  readonly votedKey: ReplicaKey | undefined
  fetchDeadlineMs: number
  /** Whether the leader has responded to a fetch, which shows that it is alive. */
  hasFetched: boolean
  /** The leader's last reported high watermark, which may exceed the local durable end offset. */
  leaderHighWatermark: number
  snapshot: { readonly id: OffsetAndEpoch; position: number } | undefined
}

export interface Leader {
  readonly name: 'leader'
  readonly epoch: number
  readonly epochStartOffset: number
  /** Keyed by node id and directory id; see `progress.ts`. */
  replicas: Map<string, ReplicaProgress>
  parked: ParkedFetch[]
  /** The leader resigns unless a majority fetches before this time. */
  checkQuorumDeadlineMs: number
  /** The time of the next check for voters that may not know this epoch. */
  nextBeginQuorumMs: number
  /** Voters that need a BeginQuorumEpoch request. */
  readonly votersToNotify: Set<number>
  /** Voters that have fetched since the deadline was set. */
  readonly fetchedVoters: Set<number>
  /** The last voter change: its offset, and the time until which it blocks other changes. */
  change: { readonly offset: number; readonly deadlineMs: number } | undefined
  /** With a static voter set: the details that voters have reported, for the upgrade. */
  announcedVoters: VoterSet
}

/** KRaft's states (KIP-595, KIP-996). */
export type EpochState = Resigned | Unattached | Prospective | Candidate | Follower | Leader

export function leaderIdOf(state: EpochState, localId: number): number | undefined {
  switch (state.name) {
    case 'leader':
      return localId
    case 'resigned':
    case 'candidate':
      return undefined
    default:
      return state.leaderId
  }
}

/** Returns this node's vote in the state's epoch, if the state retains it. */
export function votedKeyOf(state: EpochState, local: ReplicaKey): ReplicaKey | undefined {
  switch (state.name) {
    case 'leader':
    case 'resigned':
      return undefined
    case 'candidate':
      return local
    default:
      return state.votedKey
  }
}

export function isGranted(ballot: Ballot, voters: VoterSet): boolean {
  return ballot.granted.size >= voters.majority
}

export function isRejected(ballot: Ballot, voters: VoterSet): boolean {
  return ballot.rejected.size > voters.size - voters.majority
}
