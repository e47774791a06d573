import type { Random } from '../../env/random.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { invariant } from '../../util/invariant.ts'
import { NO_LEADER } from '../client.ts'
import type { VoterHistory } from '../voter-history.ts'
import {
  KRAFT_VERSIONS,
  type ReplicaKey,
  type Voter,
  type VoterEndpoint,
  type VoterSet,
} from '../voter-set.ts'
import type { Effect, Entries, QuorumState, RequestToken } from './effects.ts'
import { type LogStart, LogView } from './log-view.ts'
import type { FetchResponse, RaftRequest, RaftResponse } from './messages.ts'
import { PendingRequests } from './pending-requests.ts'
import { type EpochState, leaderIdOf, votedKeyOf } from './state.ts'

/** Timeouts and limits, each with the name of its Kafka config if there is one. */
export interface RaftConfig {
  /** `controller.quorum.election.timeout.ms` */
  readonly electionTimeoutMs: number
  /** `controller.quorum.fetch.timeout.ms` */
  readonly fetchTimeoutMs: number
  /** `controller.quorum.election.backoff.max.ms` */
  readonly electionBackoffMaxMs: number
  /** `controller.quorum.request.timeout.ms` */
  readonly requestTimeoutMs: number
  /** `controller.quorum.retry.backoff.ms` */
  readonly retryBackoffMs: number
  readonly fetchMaxWaitMs: number
  /** `controller.quorum.fetch.max.bytes` */
  readonly fetchMaxBytes: number
  /** `controller.quorum.fetch.snapshot.max.bytes` */
  readonly fetchSnapshotMaxBytes: number
  /** Maximum number of fetches waiting at the leader. Further ones complete immediately. */
  readonly parkedFetchesMax: number
  /** Maximum number of observers that the leader tracks. */
  readonly observersMax: number
}

/** Kafka's defaults. */
export const defaultRaftConfig: RaftConfig = {
  electionTimeoutMs: 1000,
  fetchTimeoutMs: 2000,
  electionBackoffMaxMs: 1000,
  requestTimeoutMs: 2000,
  retryBackoffMs: 20,
  fetchMaxWaitMs: 500,
  fetchMaxBytes: 1024 * 1024,
  fetchSnapshotMaxBytes: 1024 * 1024,
  parkedFetchesMax: 1000,
  observersMax: 1000,
}

/** A replica's state at startup. */
export interface ReplicaStart {
  readonly key: ReplicaKey
  /** This replica's endpoints. May be omitted if no other replica needs them. */
  readonly endpoints?: readonly VoterEndpoint[]
  /** The voter sets in the log and snapshots. It is updated with every change to the log. */
  readonly membership: VoterHistory
  /** Placeholder ids of the bootstrap servers, which the transport resolves to addresses. */
  readonly bootstrapServers?: readonly number[]
  readonly quorumState: QuorumState | undefined
  readonly log: LogStart
  readonly config: RaftConfig
  readonly random: Random
}

/**
 * One replica's state, and the transitions common to all roles. The rules of each role are in
 * `elections`, `leader` and `follower`.
 */
export class Replica {
  readonly key: ReplicaKey
  /** This replica's entry in a voter set. */
  readonly asVoter: Voter
  readonly config: RaftConfig
  readonly log: LogView
  readonly requests: PendingRequests
  readonly #random: Random
  readonly #bootstrapServers: readonly number[]
  readonly #membership: VoterHistory
  #state: EpochState
  #persisted: QuorumState
  #effects: Effect[] = []
  #shuttingDown = false
  #committedOffset: number
  nowMs: number
  /** Earlier records are committed and locally durable. Undefined for a new leader. */
  highWatermark: number | undefined
  /** The time of the next timeout. */
  wakeAtMs = Number.POSITIVE_INFINITY

  constructor(start: ReplicaStart, nowMs: number, initial: EpochState) {
    this.key = start.key
    this.asVoter = { ...start.key, endpoints: start.endpoints ?? [], ...KRAFT_VERSIONS }
    this.#membership = start.membership
    this.#bootstrapServers = start.bootstrapServers ?? []
    this.config = start.config
    this.#random = start.random
    this.nowMs = nowMs
    this.log = new LogView(start.log)
    this.requests = new PendingRequests(start.config)
    this.#state = initial
    this.#persisted = start.quorumState ?? { epoch: 0, leaderId: NO_LEADER, votedKey: undefined }
    this.highWatermark = start.log.latestSnapshotId?.offset
    this.#committedOffset = this.highWatermark ?? 0
    this.#persist()
  }

  get state(): EpochState {
    return this.#state
  }

  get epoch(): number {
    return this.#state.epoch
  }

  get leaderId(): number | undefined {
    return leaderIdOf(this.#state, this.key.id)
  }

  get voters(): VoterSet {
    return this.#membership.voters
  }

  get kraftVersion(): number {
    return this.#membership.kraftVersion
  }

  /** The offset of the latest voter set, or -1 if it comes from the initial snapshot. */
  get lastVotersOffset(): number {
    return this.#membership.lastChangeOffset
  }

  /** The peers that can report the current leader. */
  get discoveryPeers(): readonly number[] {
    return [...this.voters.othersThan(this.key.id), ...this.#bootstrapServers]
  }

  get isVoter(): boolean {
    return this.voters.has(this.key)
  }

  /** Whether this replica is a voter, or a removed one that may still be needed as leader. */
  get isEligible(): boolean {
    return this.#membership.isEligible(this.key, this.#committedOffset)
  }

  /** The last known commit point, which stays valid while the high watermark is undefined. */
  get committedOffset(): number {
    return this.#committedOffset
  }

  get shuttingDown(): boolean {
    return this.#shuttingDown
  }

  beginShutdown(): void {
    this.#shuttingDown = true
  }

  /** Randomized, so that voters rarely start elections at the same time. */
  randomElectionDeadline(): number {
    const timeout = this.config.electionTimeoutMs
    return this.nowMs + timeout + this.#random.int(Math.max(1, timeout))
  }

  pick<T>(items: readonly T[]): T {
    return items[this.#random.int(items.length)]!
  }

  emit(effect: Effect): void {
    this.#membership.apply(effect)
    this.#effects.push(effect)
  }

  takeEffects(): Effect[] {
    const effects = this.#effects
    this.#effects = []
    return effects
  }

  wakeAt(timeMs: number): void {
    this.wakeAtMs = Math.min(this.wakeAtMs, timeMs)
  }

  /** Transitions to another state. The election state is persisted before any later effect. */
  transitionTo(next: EpochState): void {
    const previous = this.#state
    const previousLeader = this.leaderId
    this.#state = next
    this.requests.reset(this.nowMs)
    this.#persist()
    if (previous.name === 'leader') {
      for (const { token } of previous.parked) {
        this.replyToFetch(token, ErrorCode.NOT_LEADER_OR_FOLLOWER)
      }
    }
    if (next.epoch !== previous.epoch || this.leaderId !== previousLeader) {
      this.emit({
        type: 'leaderChange',
        leaderId: this.leaderId ?? NO_LEADER,
        epoch: next.epoch,
        ...(next.name === 'leader' ? { epochStartOffset: next.epochStartOffset } : {}),
      })
    }
  }

  #persist(): void {
    const leaderId = this.#state.name === 'resigned' ? this.key.id : (this.leaderId ?? NO_LEADER)
    const votedKey = votedKeyOf(this.#state, this.key)
    const { epoch } = this.#state
    const persisted = this.#persisted
    if (
      persisted.epoch === epoch &&
      persisted.leaderId === leaderId &&
      persisted.votedKey?.id === votedKey?.id &&
      persisted.votedKey?.directoryId === votedKey?.directoryId
    ) {
      return
    }
    invariant(epoch >= persisted.epoch, 'the quorum epoch never decreases')
    if (epoch === persisted.epoch) {
      const leaders = [persisted.leaderId, leaderId]
      invariant(
        leaders.includes(NO_LEADER) || leaderId === persisted.leaderId,
        'an epoch has one leader',
      )
      // A leader no longer stores its vote.
      const isVoteKept = votedKey?.id === persisted.votedKey?.id || leaderId === this.key.id
      invariant(persisted.votedKey === undefined || isVoteKept, 'a replica votes once per epoch')
    }
    this.#persisted = { epoch, leaderId, votedKey }
    this.#dropSupersededPersist()
    this.emit({ type: 'persist', state: this.#persisted })
  }

  /** Drops a superseded persist that no effect depends on, so a single voter writes only once. */
  #dropSupersededPersist(): void {
    const last = this.#effects.findLastIndex(({ type }) => type !== 'leaderChange')
    if (this.#effects[last]?.type === 'persist') this.#effects.splice(last, 1)
  }

  append(epoch: number, endOffset: number, entries: Entries): void {
    const role = entries.kind === 'fetched' ? 'follower' : 'leader'
    invariant(
      this.#state.name === role,
      'only the leader creates records, and only followers copy them',
    )
    invariant(epoch <= this.epoch, 'the metadata log has no records of a future epoch')
    const baseOffset = this.log.endOffset
    const appendId = this.log.beginAppend(epoch, endOffset)
    this.emit({ type: 'append', appendId, epoch, baseOffset, endOffset, entries })
  }

  advanceHighWatermark(offset: number): boolean {
    if (offset < this.#committedOffset || offset === this.highWatermark) return false
    invariant(offset <= this.log.endOffset, 'the high watermark is within the metadata log')
    this.highWatermark = offset
    this.#committedOffset = offset
    this.emit({ type: 'commit', highWatermark: offset })
    return true
  }

  /** @returns false if a request to that peer is in flight or the peer is backing off */
  send(to: number, request: RaftRequest): boolean {
    const correlationId = this.requests.begin(to, request, this.nowMs)
    if (correlationId === undefined) {
      this.wakeAt(this.requests.readyAt(to))
      return false
    }
    this.emit({ type: 'send', to, correlationId, request })
    this.wakeAt(this.requests.readyAt(to))
    return true
  }

  reply(token: RequestToken, response: RaftResponse): void {
    this.emit({ type: 'reply', token, response })
  }

  /** Returns the fields common to all responses. */
  header(error: ErrorCode): { error: ErrorCode; leaderId: number; epoch: number } {
    return { error, leaderId: this.leaderId ?? NO_LEADER, epoch: this.epoch }
  }

  fetchResponse(error: ErrorCode): FetchResponse {
    return {
      type: 'Fetch',
      ...this.header(error),
      highWatermark: error === ErrorCode.NONE ? (this.highWatermark ?? -1) : -1,
      logStartOffset: this.log.startOffset,
      batches: [],
    }
  }

  replyToFetch(token: RequestToken, error: ErrorCode): void {
    this.reply(token, this.fetchResponse(error))
  }
}
