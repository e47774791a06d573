import { ErrorCode } from '../../protocol/errors.ts'
import { NO_LEADER } from '../client.ts'
import { NO_DIRECTORY_ID, type ReplicaKey } from '../voter-set.ts'
import type { RequestToken } from './effects.ts'
import { becomeLeader } from './leader.ts'
import type { VoteRequest, VoteResponse } from './messages.ts'
import type { Replica, ReplicaStart } from './replica.ts'
import {
  type Ballot,
  type EpochState,
  isGranted,
  isRejected,
  type Prospective,
  votedKeyOf,
} from './state.ts'

/** Fraction of the election timeout that a prospective voter yields to a competing one. */
const HEAD_START = 0.2

/**
 * Returns the state at startup (Kafka's `QuorumState.initialize`). A former leader must not lead
 * the same epoch again, because it may have lost records that it appended.
 *
 * Apache Kafka resumes a candidacy that a crash interrupted. Here the replica keeps its vote but
 * abandons the candidacy, which is equally safe and simpler.
 */
export function initialState(start: ReplicaStart, nowMs: number): EpochState {
  const { quorumState, log, config, key, membership, random } = start
  const timeout = config.electionTimeoutMs
  const electionDeadlineMs = nowMs + timeout + random.int(Math.max(1, timeout))
  const lastEpoch = log.epochs.at(-1)?.epoch ?? log.base?.epoch ?? 0
  const epoch = quorumState?.epoch ?? 0
  if (epoch < lastEpoch) {
    return {
      name: 'unattached',
      epoch: lastEpoch,
      leaderId: undefined,
      votedKey: undefined,
      electionDeadlineMs,
      leaderlessVoters: new Set(),
    }
  }
  if (quorumState?.leaderId === key.id) {
    const unacknowledged = new Set(membership.voters.othersThan(key.id))
    return { name: 'resigned', epoch, electionDeadlineMs, unacknowledged, preferredCandidates: [] }
  }
  const leaderId = quorumState?.leaderId ?? NO_LEADER
  return {
    name: 'unattached',
    epoch,
    leaderId: leaderId >= 0 ? leaderId : undefined,
    votedKey: quorumState?.votedKey,
    electionDeadlineMs,
    leaderlessVoters: new Set(),
  }
}

/** Becomes unattached, in a new epoch or in the same one after a failed election. */
export function becomeUnattached(r: Replica, epoch: number, leaderId?: number): void {
  const { state } = r
  r.transitionTo({
    name: 'unattached',
    epoch,
    leaderId,
    votedKey: epoch === state.epoch ? votedKeyOf(state, r.key) : undefined,
    electionDeadlineMs: unattachedDeadline(r, state),
  })
}

function unattachedDeadline(r: Replica, state: EpochState): number {
  switch (state.name) {
    case 'candidate':
    case 'unattached':
    case 'resigned':
      if (state.electionDeadlineMs > r.nowMs) return state.electionDeadlineMs
      break
    case 'prospective':
      if (!isRejected(state.ballot, r.voters) && state.electionDeadlineMs > r.nowMs) {
        return state.electionDeadlineMs
      }
  }
  return r.randomElectionDeadline()
}

/**
 * Notes that a voter knows no leader. If a majority has just started, an election begins without
 * waiting for the timeout. A replica that has already voted keeps waiting for its candidate.
 */
export function handleNoLeader(r: Replica, from: number): void {
  const { state } = r
  if (state.name !== 'unattached' || state.leaderlessVoters === undefined || state.votedKey) return
  if (!r.isVoter || r.voters.get(from) === undefined) return
  state.leaderlessVoters.add(from)
  if (state.leaderlessVoters.size + 1 >= r.voters.majority && !r.shuttingDown) becomeProspective(r)
}

/** Starts a pre-vote, which tests for a majority before bumping the epoch (KIP-996). */
export function becomeProspective(r: Replica): void {
  const { state } = r
  const leaderId =
    state.name === 'follower' || state.name === 'unattached' ? state.leaderId : undefined
  r.transitionTo({
    name: 'prospective',
    epoch: r.epoch,
    leaderId,
    votedKey: votedKeyOf(state, r.key),
    electionDeadlineMs: r.randomElectionDeadline(),
    earliestCandidacyMs: r.nowMs,
    ballot: ownBallot(r),
  })
  // Do not delay the pre-vote because these voters rejected earlier fetches.
  for (const id of r.voters.othersThan(r.key.id)) r.requests.clearBackoff(id)
  decide(r)
}

/** Returns a new ballot. A replica that is no longer a voter does not count its own vote. */
const ownBallot = (r: Replica): Ballot => ({
  granted: new Set(r.isVoter ? [r.key.id] : []),
  rejected: new Set(),
})

function becomeCandidate(r: Replica): void {
  r.transitionTo({
    name: 'candidate',
    epoch: r.epoch + 1,
    electionDeadlineMs: r.randomElectionDeadline(),
    ballot: ownBallot(r),
  })
  decide(r)
}

function decide(r: Replica): void {
  const { state } = r
  if (state.name === 'prospective') {
    if (isGranted(state.ballot, r.voters)) {
      if (r.nowMs >= state.earliestCandidacyMs) becomeCandidate(r)
    } else if (isRejected(state.ballot, r.voters)) abandonPreVote(r, state)
  } else if (state.name === 'candidate' && isGranted(state.ballot, r.voters)) {
    becomeLeader(r, state.ballot.granted)
  }
}

/** Abandons a pre-vote, because the other voters have a leader or a longer log. */
function abandonPreVote(r: Replica, state: Prospective): void {
  if (state.leaderId !== undefined) becomeFollower(r, state.epoch, state.leaderId)
  else becomeUnattached(r, state.epoch)
}

export function becomeFollower(r: Replica, epoch: number, leaderId: number): void {
  r.transitionTo({
    name: 'follower',
    epoch,
    leaderId,
    votedKey: epoch === r.epoch ? votedKeyOf(r.state, r.key) : undefined,
    fetchDeadlineMs: r.nowMs + r.config.fetchTimeoutMs,
    hasFetched: false,
    leaderHighWatermark: -1,
    snapshot: undefined,
  })
  r.requests.clearBackoff(leaderId)
}

/**
 * Applies the epoch and leader from a message.
 *
 * @returns false if they are stale or inconsistent, in which case the message must be ignored
 */
export function observe(r: Replica, epoch: number, leaderId: number): boolean {
  if (epoch < r.epoch) return false
  // Responses to EndQuorumEpoch still name the resigning leader.
  const hasLed = r.state.name === 'leader' || r.state.name === 'resigned'
  if (leaderId === r.key.id) return hasLed && epoch === r.epoch
  if (epoch > r.epoch) {
    if (leaderId >= 0) becomeFollower(r, epoch, leaderId)
    else becomeUnattached(r, epoch)
    return true
  }
  if (leaderId < 0) return true
  if (hasLed) return false
  const known = r.leaderId
  if (known !== undefined && known !== leaderId) return false
  if (r.state.name !== 'follower' && (known === undefined || r.state.name === 'unattached')) {
    becomeFollower(r, epoch, leaderId)
  }
  return true
}

function canGrant(r: Replica, candidate: ReplicaKey, upToDate: boolean, preVote: boolean): boolean {
  const { state } = r
  switch (state.name) {
    case 'leader':
      return false
    case 'candidate':
    case 'resigned':
      return preVote && upToDate
    case 'follower':
      return preVote && upToDate && !state.hasFetched
    case 'unattached':
    case 'prospective': {
      if (preVote) return upToDate
      const voted = state.votedKey
      if (voted !== undefined) {
        const sameDirectory =
          voted.directoryId === NO_DIRECTORY_ID || voted.directoryId === candidate.directoryId
        return voted.id === candidate.id && sameDirectory
      }
      return state.leaderId === undefined && upToDate
    }
  }
}

export function handleVote(r: Replica, token: RequestToken, request: VoteRequest): void {
  const respond = (error: ErrorCode, granted: boolean): void =>
    r.reply(token, { type: 'Vote', ...r.header(error), granted })
  const { epoch, lastEpoch, preVote } = request
  if (epoch < r.epoch) {
    respond(ErrorCode.FENCED_LEADER_EPOCH, false)
    return
  }
  const illegalEpoch = preVote ? lastEpoch > epoch : lastEpoch >= epoch
  if (illegalEpoch || lastEpoch < 0 || request.lastOffset < 0 || request.candidateId < 0) {
    respond(ErrorCode.INVALID_REQUEST, false)
    return
  }
  if (epoch > r.epoch) becomeUnattached(r, epoch)
  const isMisaddressed =
    (request.voterId >= 0 && request.voterId !== r.key.id) ||
    (request.voterDirectoryId !== NO_DIRECTORY_ID && request.voterDirectoryId !== r.key.directoryId)
  if (isMisaddressed) {
    respond(ErrorCode.INVALID_VOTER_KEY, false)
    return
  }
  const candidate = { id: request.candidateId, directoryId: request.candidateDirectoryId }
  const upToDate =
    lastEpoch > r.log.lastEpoch ||
    (lastEpoch === r.log.lastEpoch && request.lastOffset >= r.log.endOffset)
  const granted = candidate.id !== r.key.id && canGrant(r, candidate, upToDate, preVote)
  if (granted && preVote) yieldHeadStart(r, candidate)
  else if (granted) recordOwnVote(r, candidate)
  respond(ErrorCode.NONE, granted)
}

/**
 * Defers to a competitor with a lower id. Followers time out together, because the leader responded
 * to them together. If all became candidates, the vote would split until the election timed out.
 */
function yieldHeadStart(r: Replica, candidate: ReplicaKey): void {
  if (r.state.name !== 'prospective' || candidate.id > r.key.id) return
  r.state.earliestCandidacyMs = r.nowMs + HEAD_START * r.config.electionTimeoutMs
}

function recordOwnVote(r: Replica, candidate: ReplicaKey): void {
  const { state } = r
  if (state.name !== 'unattached' && state.name !== 'prospective') return
  if (state.votedKey !== undefined) return
  // Restart the election timer to give the candidate time to win.
  r.transitionTo({ ...state, votedKey: candidate, electionDeadlineMs: r.randomElectionDeadline() })
}

/** Counts a vote. It belongs to this state, because a transition drops the requests in flight. */
export function handleVoteResponse(r: Replica, from: number, response: VoteResponse): void {
  const { state } = r
  if (state.name !== 'prospective' && state.name !== 'candidate') return
  const ballot: Ballot = state.ballot
  const side = response.granted ? ballot.granted : ballot.rejected
  if (!ballot.granted.has(from) && !ballot.rejected.has(from)) side.add(from)
  decide(r)
}

/** Skips to a real election, because a voter older than Kafka 4 does not support pre-vote. */
export function handlePreVoteUnsupported(r: Replica, from: number): void {
  if (r.state.name !== 'prospective') return
  r.requests.clearBackoff(from)
  becomeCandidate(r)
}

export function pollElection(r: Replica): void {
  const { state } = r
  if (state.name !== 'prospective' && state.name !== 'candidate') return
  if (!r.shuttingDown) {
    if (r.nowMs >= state.electionDeadlineMs) {
      if (state.name === 'candidate') becomeProspective(r)
      else abandonPreVote(r, state)
      return
    }
    r.wakeAt(state.electionDeadlineMs)
    if (state.name === 'prospective' && isGranted(state.ballot, r.voters)) {
      if (r.nowMs >= state.earliestCandidacyMs) becomeCandidate(r)
      else r.wakeAt(state.earliestCandidacyMs)
      return
    }
  }
  if (isRejected(state.ballot, r.voters)) return
  for (const to of r.voters.othersThan(r.key.id)) {
    if (state.ballot.granted.has(to) || state.ballot.rejected.has(to)) continue
    r.send(to, {
      type: 'Vote',
      epoch: state.epoch,
      candidateId: r.key.id,
      candidateDirectoryId: r.key.directoryId,
      voterId: to,
      voterDirectoryId: r.voters.get(to)?.directoryId ?? NO_DIRECTORY_ID,
      lastEpoch: r.log.lastEpoch,
      lastOffset: r.log.endOffset,
      preVote: state.name === 'prospective',
    })
  }
}
