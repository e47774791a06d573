import { ErrorCode } from '../../protocol/errors.ts'
import { NO_DIRECTORY_ID, type ReplicaKey } from '../voter-set.ts'
import type { RequestToken } from './effects.ts'
import type { Validation } from './log-view.ts'
import type { FetchRequest, FetchSnapshotRequest } from './messages.ts'
import {
  checkQuorumTimeout,
  newProgress,
  progressOf,
  recordContact,
  recordLoss,
  recordProgress,
  removeIdleObservers,
} from './progress.ts'
import type { Replica } from './replica.ts'
import type { Leader, ParkedFetch } from './state.ts'
import { votersAtEpochStart } from './voter-changes.ts'

export function becomeLeader(r: Replica, grantingVoters: Iterable<number>): void {
  const { epoch } = r
  const epochStartOffset = r.log.endOffset
  // A new leader learns the commit point only when a record of its own epoch commits. It reports no
  // high watermark until then, so that the high watermark never decreases.
  r.highWatermark = undefined
  r.transitionTo({
    name: 'leader',
    epoch,
    epochStartOffset,
    replicas: newProgress(r),
    parked: [],
    checkQuorumDeadlineMs: r.nowMs + checkQuorumTimeout(r),
    nextBeginQuorumMs: r.nowMs,
    votersToNotify: new Set(),
    fetchedVoters: new Set(),
    change: undefined,
    announcedVoters: r.voters.get(r.key.id) ? r.voters.with(r.asVoter) : r.voters,
  })
  const votersRecord = votersAtEpochStart(r)
  const entries = {
    kind: 'leaderChange',
    leaderId: r.key.id,
    voters: r.voters.ids(),
    grantingVoters: [...grantingVoters],
    votersRecord,
  } as const
  r.append(epoch, epochStartOffset + (votersRecord ? 3 : 1), entries)
}

export function handleFetch(r: Replica, token: RequestToken, request: FetchRequest): void {
  const error = validateLeaderOnlyRequest(r, request.epoch)
  if (error !== ErrorCode.NONE) {
    r.replyToFetch(token, error)
    return
  }
  if (
    request.maxWaitMs < 0 ||
    request.fetchOffset < 0 ||
    request.lastFetchedEpoch < 0 ||
    request.lastFetchedEpoch > request.epoch
  ) {
    r.replyToFetch(token, ErrorCode.INVALID_REQUEST)
    return
  }
  const state = r.state as Leader
  const validation = validate(r, request)
  const key = keyOf(request)
  if (validation.kind !== 'valid') recordLoss(r, state, key, request.fetchOffset)
  if (validation.kind === 'diverging') {
    const response = r.fetchResponse(ErrorCode.NONE)
    r.reply(token, { ...response, divergingEpoch: validation.end })
    return
  }
  if (validation.kind === 'snapshot') {
    const response = r.fetchResponse(ErrorCode.NONE)
    r.reply(token, { ...response, snapshotId: validation.id })
    return
  }
  recordProgress(r, state, key, request.fetchOffset)
  updateLeaderHighWatermark(r)
  if (tryCompleteFetch(r, token, request)) return
  if (request.maxWaitMs === 0 || state.parked.length >= r.config.parkedFetchesMax) {
    r.replyToFetch(token, ErrorCode.NONE)
    return
  }
  state.parked.push({ token, request, deadlineMs: r.nowMs + request.maxWaitMs })
}

function validate({ log }: Replica, { fetchOffset, lastFetchedEpoch }: FetchRequest): Validation {
  const snapshotId = log.latestSnapshotId
  // An empty replica catches up faster from a snapshot, even if the log starts at offset 0.
  if (fetchOffset === 0 && snapshotId && snapshotId.offset > 0) {
    return { kind: 'snapshot', id: snapshotId }
  }
  return log.validate(fetchOffset, lastFetchedEpoch)
}

function keyOf(request: FetchRequest | FetchSnapshotRequest): ReplicaKey {
  return { id: request.replicaId, directoryId: request.replicaDirectoryId }
}

/** Checks that this replica is the leader of that epoch (Kafka's `validateLeaderOnlyRequest`). */
function validateLeaderOnlyRequest(r: Replica, epoch: number): ErrorCode {
  if (epoch < r.epoch) return ErrorCode.FENCED_LEADER_EPOCH
  if (epoch > r.epoch) return ErrorCode.UNKNOWN_LEADER_EPOCH
  if (r.state.name !== 'leader') return ErrorCode.NOT_LEADER_OR_FOLLOWER
  if (r.shuttingDown) return ErrorCode.BROKER_NOT_AVAILABLE
  return ErrorCode.NONE
}

/** Responds if there are new records or a new high watermark. */
function tryCompleteFetch(r: Replica, token: RequestToken, request: FetchRequest): boolean {
  const upToOffset = r.log.durableEndOffset
  if (upToOffset > request.fetchOffset) {
    r.emit({
      type: 'replyWithEntries',
      token,
      response: r.fetchResponse(ErrorCode.NONE),
      fromOffset: request.fetchOffset,
      upToOffset,
      maxBytes: Math.min(request.maxBytes, r.config.fetchMaxBytes),
    })
    return true
  }
  if ((r.highWatermark ?? -1) <= request.highWatermark) return false
  r.replyToFetch(token, ErrorCode.NONE)
  return true
}

/**
 * Advances the high watermark to the offset that a majority has, but only within the leader's own
 * epoch. A record of an earlier epoch can be overwritten even if a majority has it (Raft §5.4.2).
 */
export function updateLeaderHighWatermark(r: Replica): void {
  const { state } = r
  if (state.name !== 'leader') return
  const ends = r.voters
    .voters()
    .map((voter) =>
      voter.id === r.key.id
        ? r.log.durableEndOffset
        : (progressOf(r, state, voter)?.endOffset ?? -1),
    )
    .sort((a, b) => b - a)
  const majorityEnd = ends[r.voters.majority - 1]!
  if (majorityEnd <= state.epochStartOffset) return
  if (r.advanceHighWatermark(majorityEnd)) completeParkedFetches(r, state)
}

function completeParkedFetches(r: Replica, state: Leader): void {
  const waiting = state.parked
  state.parked = []
  for (const parked of waiting) {
    if (!tryCompleteFetch(r, parked.token, parked.request)) state.parked.push(parked)
  }
}

export function leaderAppendCompleted(r: Replica, state: Leader): void {
  completeParkedFetches(r, state)
  updateLeaderHighWatermark(r)
}

export function handleFetchSnapshot(
  r: Replica,
  token: RequestToken,
  request: FetchSnapshotRequest,
): void {
  const error = validateLeaderOnlyRequest(r, request.epoch)
  const response = {
    type: 'FetchSnapshot',
    ...r.header(error),
    snapshotId: request.snapshotId,
    size: 0,
    position: request.position,
    bytes: Buffer.alloc(0),
  } as const
  if (error !== ErrorCode.NONE) {
    r.reply(token, response)
    return
  }
  const state = r.state as Leader
  recordContact(r, state, keyOf(request))
  const progress = progressOf(r, state, keyOf(request))
  if (progress) progress.lastFetchMs = r.nowMs
  const maxBytes = Math.min(request.maxBytes, r.config.fetchSnapshotMaxBytes)
  r.emit({ type: 'replyWithSnapshot', token, response, maxBytes })
}

/** Resigns and notifies the voters, preferring those with the longest logs as successors. */
export function resign(r: Replica): void {
  const { state } = r
  if (state.name !== 'leader') return
  const others = r.voters.othersThan(r.key.id)
  const successors = others.flatMap((id) => progressOf(r, state, r.voters.get(id)!) ?? [])
  r.transitionTo({
    name: 'resigned',
    epoch: state.epoch,
    electionDeadlineMs: r.randomElectionDeadline(),
    unacknowledged: new Set(others),
    preferredCandidates: successors.sort((a, b) => b.endOffset - a.endOffset).map(({ key }) => key),
  })
}

export function pollLeader(r: Replica, state: Leader): void {
  const others = r.voters.othersThan(r.key.id)
  if (others.length > 0 && r.nowMs >= state.checkQuorumDeadlineMs) {
    resign(r)
    return
  }
  // A removed leader continues to lead until its removal is committed.
  const isRemoved = !r.isVoter && r.lastVotersOffset < (r.highWatermark ?? 0)
  if (r.shuttingDown || isRemoved) {
    resign(r)
    return
  }
  if (others.length > 0) r.wakeAt(state.checkQuorumDeadlineMs)
  sendBeginQuorumEpoch(r, state, others)
  expireParked(r, state)
  removeIdleObservers(r, state)
}

/** Announces the epoch to voters that are not fetching, every half fetch timeout. */
function sendBeginQuorumEpoch(r: Replica, state: Leader, others: readonly number[]): void {
  if (others.length === 0) return
  const periodMs = Math.floor(r.config.fetchTimeoutMs / 2)
  if (r.nowMs >= state.nextBeginQuorumMs) {
    state.nextBeginQuorumMs = r.nowMs + periodMs
    for (const id of others) {
      const progress = progressOf(r, state, r.voters.get(id)!)
      if (progress && r.nowMs - progress.lastFetchMs < periodMs) continue
      state.votersToNotify.add(id)
    }
  }
  for (const id of state.votersToNotify) {
    const isSent = r.send(id, {
      type: 'BeginQuorumEpoch',
      epoch: state.epoch,
      leaderId: r.key.id,
      voterId: id,
      voterDirectoryId: r.voters.get(id)?.directoryId ?? NO_DIRECTORY_ID,
    })
    if (isSent) state.votersToNotify.delete(id)
  }
  r.wakeAt(state.nextBeginQuorumMs)
}

function expireParked(r: Replica, state: Leader): void {
  const waiting: ParkedFetch[] = []
  for (const parked of state.parked) {
    if (r.nowMs >= parked.deadlineMs) {
      r.replyToFetch(parked.token, ErrorCode.NONE)
      continue
    }
    waiting.push(parked)
    r.wakeAt(parked.deadlineMs)
  }
  state.parked = waiting
}
