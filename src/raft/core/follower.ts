import { ErrorCode } from '../../protocol/errors.ts'
import type { OffsetAndEpoch } from '../client.ts'
import { NO_DIRECTORY_ID, type ReplicaKey } from '../voter-set.ts'
import type { RequestToken } from './effects.ts'
import { becomeFollower, becomeProspective, becomeUnattached, observe } from './elections.ts'
import type {
  BeginQuorumEpochRequest,
  EndQuorumEpochRequest,
  EntryBatch,
  FetchRequest,
  FetchResponse,
  FetchSnapshotResponse,
} from './messages.ts'
import type { Replica } from './replica.ts'
import type { Follower, Resigned, Unattached } from './state.ts'

/** An inconsistency between this log and the leader's. Continuing would lose committed records. */
export class RaftFault extends Error {
  constructor(message: string) {
    super(message)
    this.name = 'RaftFault'
  }
}

export function handleBeginQuorumEpoch(
  r: Replica,
  token: RequestToken,
  request: BeginQuorumEpochRequest,
): void {
  const respond = (error: ErrorCode): void =>
    r.reply(token, { type: 'BeginQuorumEpoch', ...r.header(error) })
  if (request.epoch < r.epoch) {
    respond(ErrorCode.FENCED_LEADER_EPOCH)
    return
  }
  if (request.leaderId < 0) {
    respond(ErrorCode.INVALID_REQUEST)
    return
  }
  const isMisaddressed =
    (request.voterId >= 0 && request.voterId !== r.key.id) ||
    (request.voterDirectoryId !== NO_DIRECTORY_ID && request.voterDirectoryId !== r.key.directoryId)
  if (isMisaddressed) {
    respond(ErrorCode.INVALID_VOTER_KEY)
    return
  }
  if (!observe(r, request.epoch, request.leaderId)) {
    respond(ErrorCode.INVALID_REQUEST)
    return
  }
  // The leader is alive, so abandon the pre-vote.
  if (r.state.name === 'prospective') becomeFollower(r, request.epoch, request.leaderId)
  respond(ErrorCode.NONE)
}

export function handleEndQuorumEpoch(
  r: Replica,
  token: RequestToken,
  request: EndQuorumEpochRequest,
): void {
  const respond = (error: ErrorCode): void =>
    r.reply(token, { type: 'EndQuorumEpoch', ...r.header(error) })
  if (request.epoch < r.epoch) {
    respond(ErrorCode.FENCED_LEADER_EPOCH)
    return
  }
  if (request.leaderId < 0) {
    respond(ErrorCode.INVALID_REQUEST)
    return
  }
  if (!observe(r, request.epoch, request.leaderId)) {
    respond(ErrorCode.INVALID_REQUEST)
    return
  }
  const { state } = r
  if (state.name === 'follower' && state.leaderId === request.leaderId) {
    state.fetchDeadlineMs = r.nowMs + successionDelay(r, request.preferredCandidates)
    // Allow pre-votes to be granted, since this leader has resigned.
    state.hasFetched = false
  }
  respond(ErrorCode.NONE)
}

/**
 * Returns the delay before standing for election. The first preferred candidate starts immediately,
 * each later one gives its predecessors time to win, and unlisted voters wait longest
 * (`KafkaRaftClient.endEpochElectionBackoff`).
 */
function successionDelay(r: Replica, candidates: readonly ReplicaKey[]): number {
  const { electionBackoffMaxMs } = r.config
  if (candidates.length === 0) return 0
  const position = candidates.findIndex(
    ({ id, directoryId }) =>
      id === r.key.id && (directoryId === NO_DIRECTORY_ID || directoryId === r.key.directoryId),
  )
  if (position < 0) return electionBackoffMaxMs
  if (position === 0) return 0
  const firstMs = Math.floor(electionBackoffMaxMs / 2 ** (candidates.length - 1))
  return firstMs * 2 ** (position - 1)
}

export function handleFetchResponse(
  r: Replica,
  request: FetchRequest,
  response: FetchResponse,
): void {
  const { state } = r
  if (state.name !== 'follower' || request.fetchOffset !== r.log.endOffset) return
  state.hasFetched = true
  state.fetchDeadlineMs = r.nowMs + r.config.fetchTimeoutMs
  if (response.divergingEpoch) {
    truncate(r, r.log.truncationPoint(response.divergingEpoch))
  } else if (response.snapshotId) {
    beginSnapshot(r, state, response.snapshotId)
  } else {
    appendFetched(r, response)
    state.leaderHighWatermark = Math.max(state.leaderHighWatermark, response.highWatermark)
    updateFollowerHighWatermark(r, state)
  }
}

function beginSnapshot(r: Replica, state: Follower, id: OffsetAndEpoch): void {
  // Like a batch of a future epoch, such a snapshot is ignored.
  if (id.epoch > r.epoch) return
  if (id.offset < r.committedOffset) {
    throw new RaftFault(
      `the leader of epoch ${r.epoch} sent a snapshot that ends at ${id.offset}, below the high watermark ${r.committedOffset}`,
    )
  }
  state.snapshot = { id, position: 0 }
}

function truncate(r: Replica, offset: number): void {
  if (offset < r.committedOffset) {
    throw new RaftFault(
      `the leader of epoch ${r.epoch} requested truncation to ${offset}, below the high watermark ${r.committedOffset}`,
    )
  }
  if (offset >= r.log.endOffset) return
  r.log.truncateTo(offset)
  r.emit({ type: 'truncate', endOffset: offset })
}

function appendFetched(r: Replica, response: FetchResponse): void {
  let run: EntryBatch[] = []
  const flush = (): void => {
    const last = run.at(-1)
    if (!last) return
    r.append(last.epoch, last.endOffset, { kind: 'fetched', batches: run })
    run = []
  }
  let endOffset = r.log.endOffset
  let lastEpoch = r.log.lastEpoch
  for (const batch of response.batches) {
    const follows = batch.baseOffset === endOffset && batch.endOffset > endOffset
    if (!follows || batch.epoch < lastEpoch || batch.epoch > response.epoch) break
    if (batch.epoch !== run.at(-1)?.epoch) flush()
    run.push(batch)
    endOffset = batch.endOffset
    lastEpoch = batch.epoch
  }
  flush()
}

export function updateFollowerHighWatermark(r: Replica, state: Follower): void {
  r.advanceHighWatermark(Math.min(state.leaderHighWatermark, r.log.durableEndOffset))
}

export function handleFetchSnapshotResponse(r: Replica, response: FetchSnapshotResponse): void {
  const { state } = r
  if (state.name !== 'follower' || !state.snapshot) return
  state.hasFetched = true
  state.fetchDeadlineMs = r.nowMs + r.config.fetchTimeoutMs
  const { id, position } = state.snapshot
  const expected =
    response.snapshotId.offset === id.offset && response.snapshotId.epoch === id.epoch
  if (
    response.error !== ErrorCode.NONE ||
    !expected ||
    response.position !== position ||
    response.bytes.length === 0
  ) {
    // The leader no longer has this snapshot. The next fetch returns the current one.
    state.snapshot = undefined
    return
  }
  r.emit({ type: 'storeSnapshotChunk', snapshotId: id, position, bytes: response.bytes })
  state.snapshot.position = position + response.bytes.length
  if (state.snapshot.position < response.size) return
  state.snapshot = undefined
  r.emit({ type: 'installSnapshot', snapshotId: id })
  r.log.resetTo(id)
  r.advanceHighWatermark(id.offset)
}

export function pollFollower(r: Replica, state: Follower): void {
  if (r.shuttingDown) return
  const { requests, nowMs } = r
  const isLate = nowMs >= state.fetchDeadlineMs
  if (isLate && r.isEligible) {
    becomeProspective(r)
    return
  }
  if (!isLate) r.wakeAt(state.fetchDeadlineMs)
  // Wait for pending appends: a fetch acknowledges all records before its offset as durable.
  if (r.log.appending) return
  if (isLate) {
    // Ask the old leader too: it may be back, and may not be in the local voter set yet.
    discoverLeader(r, [...new Set([...r.discoveryPeers, state.leaderId])])
    return
  }
  const hasFailed = nowMs < requests.readyAt(state.leaderId)
  if (hasFailed && !requests.isInFlight(state.leaderId, nowMs)) {
    r.wakeAt(requests.readyAt(state.leaderId))
    discoverLeader(
      r,
      r.discoveryPeers.filter((id) => id !== state.leaderId),
    )
    return
  }
  if (!state.snapshot) {
    r.send(state.leaderId, fetchRequest(r))
    return
  }
  r.send(state.leaderId, {
    type: 'FetchSnapshot',
    epoch: state.epoch,
    replicaId: r.key.id,
    replicaDirectoryId: r.key.directoryId,
    snapshotId: state.snapshot.id,
    position: state.snapshot.position,
    maxBytes: r.config.fetchSnapshotMaxBytes,
  })
}

function fetchRequest(r: Replica): FetchRequest {
  const { fetchMaxWaitMs, fetchTimeoutMs, requestTimeoutMs } = r.config
  // An idle leader must respond before the fetch or request timeout expires.
  const waitLimitMs = Math.ceil(Math.min(fetchTimeoutMs, requestTimeoutMs) / 2)
  return {
    type: 'Fetch',
    epoch: r.epoch,
    replicaId: r.key.id,
    replicaDirectoryId: r.key.directoryId,
    fetchOffset: r.log.endOffset,
    lastFetchedEpoch: r.log.lastEpoch,
    maxWaitMs: Math.min(fetchMaxWaitMs, waitLimitMs),
    maxBytes: r.config.fetchMaxBytes,
    highWatermark: r.highWatermark ?? -1,
  }
}

export function pollUnattached(r: Replica, state: Unattached): void {
  if (r.shuttingDown) return
  if (r.isEligible) {
    if (r.nowMs >= state.electionDeadlineMs) {
      becomeProspective(r)
      return
    }
    r.wakeAt(state.electionDeadlineMs)
  }
  // Any voter can report the current leader, if there is one.
  if (!r.log.appending) discoverLeader(r, r.discoveryPeers)
}

/** Sends a fetch to one of the peers, once all of them are idle and past their backoff. */
function discoverLeader(r: Replica, peers: readonly number[]): void {
  if (peers.length === 0) return
  const readyMs = Math.max(...peers.map((id) => r.requests.readyAt(id)))
  if (r.nowMs < readyMs) {
    r.wakeAt(readyMs)
    return
  }
  const responsive = peers.filter((id) => !r.requests.isUnresponsive(id, r.nowMs))
  r.send(r.pick(responsive.length > 0 ? responsive : peers), fetchRequest(r))
}

export function pollResigned(r: Replica, state: Resigned): void {
  if (!r.shuttingDown) {
    if (r.nowMs >= state.electionDeadlineMs) {
      becomeUnattached(r, state.epoch + 1)
      return
    }
    r.wakeAt(state.electionDeadlineMs)
  }
  for (const to of state.unacknowledged) {
    r.send(to, {
      type: 'EndQuorumEpoch',
      epoch: state.epoch,
      leaderId: r.key.id,
      preferredCandidates: state.preferredCandidates,
    })
  }
}

export function handleEndQuorumEpochResponse(r: Replica, from: number): void {
  if (r.state.name === 'resigned') r.state.unacknowledged.delete(from)
}
