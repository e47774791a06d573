import { ErrorCode } from '../../protocol/errors.ts'
import { invariant } from '../../util/invariant.ts'
import { type LeaderAndEpoch, NO_LEADER, NotLeaderError, type OffsetAndEpoch } from '../client.ts'
import type { Voter } from '../voter-set.ts'
import type { Effect, RequestToken } from './effects.ts'
import {
  becomeProspective,
  handleNoLeader,
  handlePreVoteUnsupported,
  handleVote,
  handleVoteResponse,
  initialState,
  observe,
  pollElection,
} from './elections.ts'
import {
  handleBeginQuorumEpoch,
  handleEndQuorumEpoch,
  handleEndQuorumEpochResponse,
  handleFetchResponse,
  handleFetchSnapshotResponse,
  pollFollower,
  pollResigned,
  pollUnattached,
  updateFollowerHighWatermark,
} from './follower.ts'
import {
  handleFetch,
  handleFetchSnapshot,
  leaderAppendCompleted,
  pollLeader,
  resign,
} from './leader.ts'
import type { LogView } from './log-view.ts'
import type { RaftRequest, RaftResponse } from './messages.ts'
import { Replica, type ReplicaStart } from './replica.ts'
import type { EpochState } from './state.ts'
import { changeVoters, type VoterChange, votersAfter } from './voter-changes.ts'

/**
 * The KRaft protocol (KIP-595, KIP-996) as a synchronous state machine without its own clock,
 * network, disk or randomness. Each event carries the time, and {@link takeEffects} returns the
 * resulting actions.
 *
 * The caller performs effects as {@link Effect} specifies, reports each completed append, and calls
 * {@link tick} no later than {@link wakeAtMs}.
 */
export class RaftCore {
  readonly #replica: Replica

  constructor(start: ReplicaStart, nowMs: number) {
    this.#replica = new Replica(start, nowMs, initialState(start, nowMs))
    // A single voter need not wait for an election timeout.
    if (start.membership.voters.isOnlyVoter(start.key)) becomeProspective(this.#replica)
    this.#poll()
  }

  get state(): EpochState {
    return this.#replica.state
  }

  get log(): LogView {
    return this.#replica.log
  }

  get leaderAndEpoch(): LeaderAndEpoch {
    return { leaderId: this.#replica.leaderId ?? NO_LEADER, epoch: this.#replica.epoch }
  }

  /** This replica's entry in a voter set. */
  get asVoter(): Voter {
    return this.#replica.asVoter
  }

  /** `kraft.version`: 0 for a static voter set, 1 if the log stores it. */
  get kraftVersion(): number {
    return this.#replica.kraftVersion
  }

  get highWatermark(): number | undefined {
    return this.#replica.highWatermark
  }

  /** The time in ms at which the next {@link tick} is due. */
  get wakeAtMs(): number {
    return this.#replica.wakeAtMs
  }

  /** Removes and returns the pending effects, in execution order. */
  takeEffects(): Effect[] {
    return this.#replica.takeEffects()
  }

  tick(nowMs: number): void {
    this.#handleEvent(nowMs, () => {})
  }

  /** Handles an inbound request. Exactly one reply effect will carry `token`. */
  handleRequest(token: RequestToken, request: RaftRequest, nowMs: number): void {
    this.#handleEvent(nowMs, (r) => {
      switch (request.type) {
        case 'Vote':
          return handleVote(r, token, request)
        case 'BeginQuorumEpoch':
          return handleBeginQuorumEpoch(r, token, request)
        case 'EndQuorumEpoch':
          return handleEndQuorumEpoch(r, token, request)
        case 'Fetch':
          return handleFetch(r, token, request)
        case 'FetchSnapshot':
          return handleFetchSnapshot(r, token, request)
      }
    })
  }

  handleResponse(from: number, correlationId: number, response: RaftResponse, nowMs: number): void {
    this.#handleEvent(nowMs, (r) => {
      const request = r.requests.complete(from, correlationId)
      if (!request || request.type !== response.type) return
      const { state } = r
      const isBehind = response.error === ErrorCode.UNKNOWN_LEADER_EPOCH
      const isConsistent = !isBehind && observe(r, response.epoch, response.leaderId)
      // Back off after an error, unless the response caused a state transition.
      if (response.error !== ErrorCode.NONE && r.state === state) r.requests.backOff(from, r.nowMs)
      if (request.type === 'Fetch' && response.leaderId === NO_LEADER) handleNoLeader(r, from)
      if (!isConsistent) return
      // After a transition the response is obsolete, except that a new follower can use a fetch.
      if (r.state !== state && request.type !== 'Fetch') return
      if (response.error === ErrorCode.UNSUPPORTED_VERSION && isPreVote(request)) {
        handlePreVoteUnsupported(r, from)
      }
      if (response.error !== ErrorCode.NONE && response.type !== 'FetchSnapshot') return
      this.#dispatchResponse(r, from, request, response)
    })
  }

  #dispatchResponse(r: Replica, from: number, request: RaftRequest, response: RaftResponse): void {
    switch (response.type) {
      case 'Vote':
        handleVoteResponse(r, from, response)
        return
      case 'BeginQuorumEpoch':
        // The voter's next fetch serves as the acknowledgement.
        return
      case 'EndQuorumEpoch':
        handleEndQuorumEpochResponse(r, from)
        return
      case 'Fetch':
        if (request.type === 'Fetch') handleFetchResponse(r, request, response)
        return
      case 'FetchSnapshot':
        handleFetchSnapshotResponse(r, response)
        return
    }
  }

  /** Reports that a request will get no response. */
  requestFailed(to: number, correlationId: number, nowMs: number): void {
    this.#handleEvent(nowMs, (r) => r.requests.fail(to, correlationId, r.nowMs))
  }

  /** Reports that this append, and so every earlier one, is durable. */
  appendCompleted(appendId: number, nowMs: number): void {
    this.#handleEvent(nowMs, (r) => {
      r.log.completeAppend(appendId)
      const { state } = r
      if (state.name === 'leader') leaderAppendCompleted(r, state)
      else if (state.name === 'follower') updateFollowerHighWatermark(r, state)
    })
  }

  /**
   * Appends the records as one batch.
   *
   * @returns the offset of the last record
   * @throws NotLeaderError if this replica is not the leader of `epoch`
   */
  append(epoch: number, records: readonly Buffer[], nowMs: number): number {
    if (records.length === 0) throw new RangeError('an append needs at least one record')
    let lastOffset = -1
    this.#handleEvent(nowMs, (r) => {
      if (r.state.name !== 'leader' || r.epoch !== epoch || r.shuttingDown) {
        throw new NotLeaderError(
          `replica ${r.key.id} is ${r.state.name} in epoch ${r.epoch}, not the leader of epoch ${epoch}`,
        )
      }
      const endOffset = r.log.endOffset + records.length
      r.append(epoch, endOffset, { kind: 'data', records })
      lastOffset = endOffset - 1
    })
    return lastOffset
  }

  /**
   * @throws KafkaError if the leader would reject the change regardless of the new voter's state
   */
  checkVoterChange(change: VoterChange, nowMs: number): void {
    this.#replica.nowMs = nowMs
    votersAfter(this.#replica, change)
  }

  /** See {@link changeVoters}. */
  changeVoters(change: VoterChange, nowMs: number): number | undefined {
    let offset: number | undefined
    this.#handleEvent(nowMs, (r) => {
      offset = changeVoters(r, change)
    })
    return offset
  }

  resign(epoch: number, nowMs: number): void {
    this.#handleEvent(nowMs, (r) => {
      if (r.epoch === epoch) resign(r)
    })
  }

  /** Stops participating in elections. A leader resigns and notifies the voters. */
  shutdown(nowMs: number): void {
    this.#handleEvent(nowMs, (r) => r.beginShutdown())
  }

  /** Reports a local snapshot of the committed records before `id.offset`. */
  snapshotCreated(id: OffsetAndEpoch): void {
    this.#replica.log.snapshotCreated(id)
  }

  /** Reports that the log before the snapshot was deleted. */
  logStartAdvanced(snapshotId: OffsetAndEpoch): void {
    this.#replica.log.advanceStart(snapshotId)
  }

  #handleEvent(nowMs: number, event: (r: Replica) => void): void {
    const r = this.#replica
    const { committedOffset } = r
    r.nowMs = nowMs
    event(r)
    this.#poll()
    invariant(r.committedOffset >= committedOffset, 'the high watermark never decreases')
    invariant(r.log.endOffset >= committedOffset, 'committed records are never truncated')
  }

  /** Runs the current state's time-driven work until the state stops changing. */
  #poll(): void {
    const r = this.#replica
    let state: EpochState
    do {
      state = r.state
      r.wakeAtMs = Number.POSITIVE_INFINITY
      this.#pollState(r, state)
    } while (r.state !== state)
  }

  #pollState(r: Replica, state: EpochState): void {
    switch (state.name) {
      case 'leader':
        pollLeader(r, state)
        return
      case 'follower':
        pollFollower(r, state)
        return
      case 'unattached':
        pollUnattached(r, state)
        return
      case 'resigned':
        pollResigned(r, state)
        return
      default:
        pollElection(r)
        return
    }
  }
}

const isPreVote = (request: RaftRequest): boolean => request.type === 'Vote' && request.preVote
