import type { ReplicaKey } from '../voter-set.ts'
import type { Replica } from './replica.ts'
import type { Leader, ReplicaProgress } from './state.ts'

/** Time without a fetch after which an observer is removed (five minutes, as in Kafka). */
const OBSERVER_SESSION_MS = 300_000

/** Returns a replica's map key. A statically configured voter matches any directory id. */
function nameOf({ voters }: Replica, key: ReplicaKey): string {
  const { id, directoryId } = voters.has(key) ? voters.get(key.id)! : key
  return `${id}-${directoryId}`
}

/** Returns a replica's progress. A voter's id with another directory id is a different replica. */
export function progressOf(
  r: Replica,
  state: Leader,
  key: ReplicaKey,
): ReplicaProgress | undefined {
  return state.replicas.get(nameOf(r, key))
}

/** Starts tracking a replica whose progress is unknown. */
function track(r: Replica, replicas: Leader['replicas'], key: ReplicaKey): ReplicaProgress {
  const progress = {
    key: { id: key.id, directoryId: key.directoryId },
    endOffset: -1,
    leaderEndOffset: Number.POSITIVE_INFINITY,
    lastFetchMs: Number.NEGATIVE_INFINITY,
    lastCaughtUpMs: Number.NEGATIVE_INFINITY,
  }
  replicas.set(nameOf(r, key), progress)
  return progress
}

/** Returns the initial progress of all voters. */
export function newProgress(r: Replica): Leader['replicas'] {
  const replicas = new Map<string, ReplicaProgress>()
  for (const voter of r.voters.voters()) track(r, replicas, voter)
  return replicas
}

/** @returns undefined for a new observer if the observer limit is reached */
function admit(r: Replica, state: Leader, key: ReplicaKey): ReplicaProgress | undefined {
  const known = progressOf(r, state, key)
  if (known) return known
  const isFull = state.replicas.size >= r.voters.size + r.config.observersMax
  return isFull ? undefined : track(r, state.replicas, key)
}

/** Records a fetch, which acknowledges all records before its offset as durable. */
export function recordProgress(
  r: Replica,
  state: Leader,
  key: ReplicaKey,
  fetchOffset: number,
): void {
  if (key.id < 0 || key.id === r.key.id) return
  recordContact(r, state, key)
  const progress = admit(r, state, key)
  if (progress === undefined) return
  const leaderEndOffset = r.log.durableEndOffset
  if (fetchOffset >= leaderEndOffset) progress.lastCaughtUpMs = r.nowMs
  else if (fetchOffset >= progress.leaderEndOffset) progress.lastCaughtUpMs = progress.lastFetchMs
  progress.leaderEndOffset = leaderEndOffset
  progress.lastFetchMs = r.nowMs
  state.votersToNotify.delete(key.id)
  // Use the latest offset, not the highest: a replica that loses its disk loses its records.
  progress.endOffset = fetchOffset
}

/** Lowers the progress of a replica whose log is not a prefix of this one. */
export function recordLoss(r: Replica, state: Leader, key: ReplicaKey, fetchOffset: number): void {
  const progress = progressOf(r, state, key)
  if (progress) progress.endOffset = Math.min(progress.endOffset, fetchOffset)
}

/** Returns 1.5 fetch timeouts, as in Kafka, so that followers time out before the leader does. */
export function checkQuorumTimeout(r: Replica): number {
  return Math.floor(r.config.fetchTimeoutMs * 1.5)
}

/** Counts a voter's request towards the majority that the leader needs to stay leader. */
export function recordContact(r: Replica, state: Leader, key: ReplicaKey): void {
  if (!r.voters.has(key)) return
  state.fetchedVoters.add(key.id)
  const needed = r.voters.majority - (r.isVoter ? 1 : 0)
  if (state.fetchedVoters.size < needed) return
  state.fetchedVoters.clear()
  state.checkQuorumDeadlineMs = r.nowMs + checkQuorumTimeout(r)
}

export function removeIdleObservers(r: Replica, state: Leader): void {
  for (const [name, { key, lastFetchMs }] of state.replicas) {
    const isRetained = r.voters.has(key) || key.id === r.key.id
    if (!isRetained && r.nowMs - lastFetchMs > OBSERVER_SESSION_MS) state.replicas.delete(name)
  }
}
