import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import {
  isSameVoter,
  NO_DIRECTORY_ID,
  type ReplicaKey,
  type Voter,
  type VoterSet,
} from '../voter-set.ts'
import { checkQuorumTimeout, newProgress, progressOf } from './progress.ts'
import type { Replica } from './replica.ts'
import type { Leader } from './state.ts'

/** A new voter must have caught up once, and must have fetched within this time. */
const CAUGHT_UP_WITHIN_MS = 3_600_000

/** A change to the voter set or to a voter's details (KIP-853). */
export type VoterChange =
  | { readonly type: 'add'; readonly voter: Voter }
  | { readonly type: 'remove'; readonly key: ReplicaKey }
  /** Updates a voter's endpoints or supported versions. */
  | { readonly type: 'update'; readonly voter: Voter }
  /** Upgrades `kraft.version` from 0 to 1, which moves the voter set from the config to the log. */
  | { readonly type: 'upgrade' }

/**
 * Validates a change against the leader's state. Only {@link changeVoters} checks that a new voter
 * has caught up, after its supported versions are known.
 *
 * @returns the voter set after the change
 * @throws KafkaError with Kafka's code and message
 */
export function votersAfter(r: Replica, change: VoterChange): VoterSet {
  const { state } = r
  if (state.name !== 'leader' || r.shuttingDown) {
    throw new KafkaError(ErrorCode.NOT_LEADER_OR_FOLLOWER)
  }
  if (change.type === 'upgrade') return upgraded(r, state)
  const highWatermark = requireNoPendingChange(r, state)
  if (r.kraftVersion === 0) {
    if (change.type === 'update') return updated(r, state.announcedVoters, change.voter)
    const action = change.type === 'add' ? 'adding' : 'removing'
    throw new KafkaError(
      ErrorCode.UNSUPPORTED_VERSION,
      `Cluster doesn't support ${action} voter because the kraft.version feature is 0`,
    )
  }
  if (r.lastVotersOffset >= highWatermark) {
    throw tooEarly(
      `Request timed out waiting for voters to commit the latest voter change at Optional[${r.lastVotersOffset}] with HWM ${highWatermark}`,
    )
  }
  if (change.type === 'update') return updated(r, r.voters, change.voter)
  return change.type === 'add' ? added(r, change.voter) : removed(r, change.key)
}

/** @returns the high watermark */
function requireNoPendingChange({ highWatermark, nowMs }: Replica, { change }: Leader): number {
  if (change && nowMs < change.deadlineMs && change.offset >= (highWatermark ?? 0)) {
    throw tooEarly('Request timed out waiting for leader to handle previous voter change request')
  }
  if (highWatermark !== undefined) return highWatermark
  throw tooEarly(
    'Request timed out waiting for leader to establish HWM and fence previous voter changes',
  )
}

/** Kafka returns this timeout error immediately, without waiting. */
const tooEarly = (message: string): KafkaError =>
  new KafkaError(ErrorCode.REQUEST_TIMED_OUT, message)

function added({ voters }: Replica, voter: Voter): VoterSet {
  if (voters.get(voter.id) === undefined) return voters.with(voter)
  throw new KafkaError(
    ErrorCode.DUPLICATE_VOTER,
    `The voter id for ${nameOf(voter)} is already part of the set of voters ${namesOf(voters)}.`,
  )
}

function removed({ voters }: Replica, key: ReplicaKey): VoterSet {
  const voter = voters.get(key.id)
  if (voter?.directoryId === key.directoryId && voters.size > 1) return voters.without(key.id)
  throw new KafkaError(
    ErrorCode.VOTER_NOT_FOUND,
    `Cannot remove voter ${nameOf(key)} from the set of voters ${namesOf(voters)}`,
  )
}

function updated({ kraftVersion }: Replica, voters: VoterSet, voter: Voter): VoterSet {
  if (kraftVersion < voter.kraftVersionMin || kraftVersion > voter.kraftVersionMax) {
    throw new KafkaError(ErrorCode.INVALID_REQUEST)
  }
  const isKnown = kraftVersion === 0 ? voters.get(voter.id) !== undefined : voters.has(voter)
  if (!isKnown) throw new KafkaError(ErrorCode.VOTER_NOT_FOUND)
  return voters.with(voter)
}

function upgraded(r: Replica, { announcedVoters }: Leader): VoterSet {
  if (r.kraftVersion > 0) return r.voters
  const canUpgrade = announcedVoters
    .voters()
    .every((voter) => voter.kraftVersionMax >= 1 && voter.directoryId !== NO_DIRECTORY_ID)
  if (canUpgrade) return announcedVoters
  throw new KafkaError(
    ErrorCode.INVALID_UPDATE_VERSION,
    'Invalid upgrade of kraft.version to KRAFT_VERSION_1 because not all of the voters support it',
  )
}

/**
 * Appends the new voter set. It takes effect immediately, and the change is complete on commit.
 *
 * @returns the offset of the record, or undefined if none is needed
 * @throws KafkaError with Kafka's code and message
 */
export function changeVoters(r: Replica, change: VoterChange): number | undefined {
  const voters = votersAfter(r, change)
  const state = r.state as Leader
  if (change.type === 'upgrade') return r.kraftVersion > 0 ? undefined : upgrade(r, state, voters)
  if (r.kraftVersion === 0) {
    state.announcedVoters = voters
    return undefined
  }
  if (change.type === 'add') requireReady(r, state, change.voter)
  // A single voter had no check-quorum timer running.
  if (r.voters.size === 1) state.checkQuorumDeadlineMs = r.nowMs + checkQuorumTimeout(r)
  const offset = r.log.endOffset
  r.append(state.epoch, offset + 1, { kind: 'voters', votersRecord: voters, isUpgrade: false })
  // An update does not block other changes.
  if (change.type !== 'update') {
    state.change = { offset, deadlineMs: r.nowMs + r.config.requestTimeoutMs }
  }
  return offset
}

function upgrade(r: Replica, state: Leader, votersRecord: VoterSet): number {
  const endOffset = r.log.endOffset + 2
  r.append(state.epoch, endOffset, { kind: 'voters', votersRecord, isUpgrade: true })
  // Voters are now identified by their directory ids too.
  state.replicas = newProgress(r)
  return endOffset - 1
}

function requireReady(r: Replica, state: Leader, voter: Voter): void {
  const { kraftVersionMin: min, kraftVersionMax: max } = voter
  if (r.kraftVersion < min || r.kraftVersion > max) {
    throw new KafkaError(
      ErrorCode.INVALID_REQUEST,
      `Aborted add voter operation for ${nameOf(voter)} since the kraft.version range (min: ${min}, max: ${max} doesn't support the finalized version ${r.kraftVersion}`,
    )
  }
  const progress = progressOf(r, state, voter)
  const isCaughtUp =
    progress !== undefined &&
    progress.lastCaughtUpMs > 0 &&
    progress.lastFetchMs > r.nowMs - CAUGHT_UP_WITHIN_MS
  if (isCaughtUp) return
  throw tooEarly(`Aborted add voter operation for ${nameOf(voter)} since it is lagging behind`)
}

/**
 * Returns the voter set to write at the start of an epoch, if any. The first leader writes the
 * bootstrap voters (KIP-853). A later leader corrects its own entry.
 */
export function votersAtEpochStart(r: Replica): VoterSet | undefined {
  const { voters, asVoter } = r
  if (r.kraftVersion === 0) return undefined
  const recorded = voters.get(asVoter.id)
  // A leader that was removed from the voter set must not add itself back.
  const isKnown =
    asVoter.endpoints.length === 0 || recorded === undefined || isSameVoter(recorded, asVoter)
  if (r.log.endOffset > 0 && isKnown) return undefined
  return isKnown ? voters : voters.with(asVoter)
}

/** Formats a key like Kafka's `ReplicaKey.toString`. */
function nameOf({ id, directoryId }: ReplicaKey): string {
  const directory = directoryId === NO_DIRECTORY_ID ? '<undefined>' : directoryId
  return `ReplicaKey(id=${id}, directoryId=${directory})`
}

const namesOf = (voters: VoterSet): string => `[${voters.voters().map(nameOf).join(', ')}]`
