import { mergePartition } from '../../metadata/partition-record.ts'
import { decodeRecord, encodeRecord, type NewRecord } from '../../metadata/record.ts'
import type { PartitionImage } from '../../metadata/topic.ts'
import { LeaderRecoveryState, NO_LEADER } from '../../metadata/topic.ts'
import { invariant } from '../../util/invariant.ts'
import { type Assignment, completeReassignment } from './reassignment.ts'

type ChangeRecord = Extract<NewRecord, { type: 'PartitionChangeRecord' }>
type Change = { -readonly [K in keyof ChangeRecord['data']]: ChangeRecord['data'][K] }

/** The target state of a partition, and the rules for reaching it. */
export interface PartitionTarget {
  readonly topicId: string
  readonly partitionId: number
  readonly partition: PartitionImage
  readonly isr: readonly number[]
  /** The new replica assignment, if it changes. */
  readonly assignment?: Omit<Assignment, 'isr'>
  readonly leaderRecoveryState?: number
  /** Replicas that may have lost data. */
  readonly uncleanShutdown?: readonly number[]
  /** Returns whether a replica's log directory is missing or has failed. */
  readonly hasLostLog?: (replica: number) => boolean
  readonly isAcceptableLeader: (replica: number) => boolean
  /** Whether to elect the first replica in place of a valid leader. Never an unclean election. */
  readonly preferredElection?: boolean
  /** `unclean.leader.election.enable` of the topic. */
  readonly uncleanElection: boolean
  /** Whether eligible leader replicas are enabled (KIP-966). */
  readonly elrEnabled: boolean
  readonly minIsr: number
  /** Whether shrinking the ISR must bump the leader epoch. */
  readonly epochOnIsrShrink: boolean
  /** Version of the record to write. */
  readonly version: number
}

interface Election {
  readonly leader: number
  readonly unclean: boolean
}

const same = <T>(a: readonly T[], b: readonly T[]): boolean =>
  a.length === b.length && a.every((item, index) => b[index] === item)

const hasAll = (some: readonly number[], others: readonly number[]): boolean =>
  others.every((replica) => some.includes(replica))

/**
 * Returns the record that moves a partition to its target state, electing a leader if needed
 * (Kafka's `PartitionChangeBuilder`). Returns undefined if nothing changes.
 */
export function partitionChange(target: PartitionTarget): NewRecord | undefined {
  const { partition, elrEnabled } = target
  const assignment = completeReassignment({ ...(target.assignment ?? partition), isr: target.isr })
  let { isr } = assignment
  let elr = targetElr(target, assignment)
  const data: Change = { topicId: target.topicId, partitionId: target.partitionId }

  const { leader, unclean } = elect(target, { ...assignment, elr })
  if (leader !== partition.leader) {
    data.leader = leader
    if (elr.includes(leader)) {
      isr = [leader]
      elr = elr.filter((replica) => replica !== leader)
    }
    if (unclean) {
      // The other replicas may have longer or diverging logs, so only the leader is in sync.
      data.isr = [leader]
      if (partition.leaderRecoveryState !== LeaderRecoveryState.RECOVERING) {
        data.leaderRecoveryState = LeaderRecoveryState.RECOVERING
      }
    }
  }
  if (data.isr || !elrEnabled) elr = []
  if (!same(elr, partition.elr)) data.eligibleLeaderReplicas = elr
  if (!data.isr && (isr.length > 0 || elrEnabled) && !same(isr, partition.isr)) data.isr = isr
  if (data.leader === undefined && needsNewEpoch(target, assignment.replicas, data.isr)) {
    data.leader = partition.leader
  }
  const lastKnownElr = elrEnabled ? nextLastKnownElr(target, data.leader) : undefined
  if (lastKnownElr) data.lastKnownElr = lastKnownElr
  setAssignment(data, target, assignment)
  const recovery = target.leaderRecoveryState
  if (recovery !== undefined && recovery !== partition.leaderRecoveryState) {
    data.leaderRecoveryState = recovery
  }
  // The topic id and partition id are always present.
  if (Object.keys(data).length === 2) return undefined
  const newIsr = data.isr ?? partition.isr
  invariant([partition.leader, NO_LEADER, ...newIsr].includes(leader), 'a new leader is in the ISR')
  // A state that another controller wrote may be inconsistent already, and must remain changeable.
  invariant(
    hasAll(assignment.replicas, newIsr) || !hasAll(partition.replicas, partition.isr),
    'the ISR is a subset of the replicas',
  )
  return { type: 'PartitionChangeRecord', version: target.version, data }
}

/** Checks whether the change needs a leader epoch bump although the leader stays the same. */
function needsNewEpoch(
  { partition, epochOnIsrShrink }: PartitionTarget,
  replicas: readonly number[],
  isr: readonly number[] | null = null,
): boolean {
  if (!hasAll(replicas, partition.replicas)) return true
  return epochOnIsrShrink && isr !== null && !hasAll(isr, partition.isr)
}

function setAssignment(data: Change, target: PartitionTarget, assignment: Assignment): void {
  const { partition, version } = target
  const { replicas, directories, removingReplicas, addingReplicas } = assignment
  // Version 0 has no directories field.
  if (version > 0 && !same(directories, partition.directories)) data.directories = directories
  if (!same(replicas, partition.replicas)) data.replicas = replicas
  if (!same(removingReplicas, partition.removingReplicas)) data.removingReplicas = removingReplicas
  if (!same(addingReplicas, partition.addingReplicas)) data.addingReplicas = addingReplicas
}

/**
 * Returns the replicas that left the ISR cleanly while it is below its minimum size.
 * Unlike Kafka, it drops a replica that is added again after a reassignment removed it: that log is empty.
 */
function targetElr(target: PartitionTarget, { isr, replicas }: Assignment): readonly number[] {
  const { partition, minIsr, uncleanShutdown = [] } = target
  if (!target.elrEnabled) return partition.elr
  if (isr.length >= minIsr) return []
  const candidates = [...new Set([...partition.elr, ...partition.isr])]
  return candidates
    .filter((replica) => partition.replicas.includes(replica) || !replicas.includes(replica))
    .filter((replica) => !isr.includes(replica) && !uncleanShutdown.includes(replica))
    .sort((a, b) => a - b)
}

/** Keeps the current leader if valid, or else elects the first replica with all committed data. */
function elect(
  target: PartitionTarget,
  { replicas, isr, elr }: Pick<PartitionImage, 'replicas' | 'isr' | 'elr'>,
): Election {
  const { partition, isAcceptableLeader, preferredElection = false } = target
  const isValid = (replica: number): boolean =>
    (isr.includes(replica) || (isr.length === 0 && elr.includes(replica))) &&
    isAcceptableLeader(replica)
  const [preferred] = replicas
  const keepsLeader = !preferredElection || preferred === undefined || !isValid(preferred)
  if (keepsLeader && isValid(partition.leader)) return { leader: partition.leader, unclean: false }
  const clean = replicas.find(isValid)
  if (clean !== undefined) return { leader: clean, unclean: false }
  const [lastKnown, ...others] = partition.lastKnownElr
  // Unlike Kafka, this does not wait for an ELR member that a reassignment removed: it can never lead.
  const hasElr = elr.some((replica) => replicas.includes(replica))
  const noneEligible = target.elrEnabled && isr.length === 0 && !hasElr
  if (noneEligible && lastKnown !== undefined && others.length === 0) {
    if (replicas.includes(lastKnown) && isAcceptableLeader(lastKnown))
      return { leader: lastKnown, unclean: true }
  }
  const mayBeUnclean = target.uncleanElection && !preferredElection
  const any = mayBeUnclean ? replicas.find(isAcceptableLeader) : undefined
  return any === undefined ? { leader: NO_LEADER, unclean: false } : { leader: any, unclean: true }
}

/** Tracks the last known leader for as long as the partition is leaderless. */
function nextLastKnownElr(
  target: PartitionTarget,
  leader: number | undefined,
): number[] | undefined {
  if (leader === undefined) return replaceLostLeader(target)
  const { partition } = target
  const isKnown = partition.lastKnownElr.length > 0
  if (leader !== NO_LEADER) return isKnown ? [] : undefined
  return isKnown || partition.leader === NO_LEADER ? undefined : [partition.leader]
}

/**
 * Replaces a last known leader that has lost its log with a replica that leaves the ELR. That replica had all
 * committed records when it crashed. Kafka leaves such a partition without a leader.
 */
function replaceLostLeader(target: PartitionTarget): number[] | undefined {
  const { partition, uncleanShutdown = [], hasLostLog } = target
  const [lastKnown] = partition.lastKnownElr
  if (lastKnown === undefined || !hasLostLog?.(lastKnown)) return undefined
  const successor = uncleanShutdown.find(
    (id) => partition.elr.includes(id) && partition.replicas.includes(id),
  )
  return successor === undefined ? undefined : [successor]
}

/** Returns the partition's state after applying the record. */
export function partitionAfter(partition: PartitionImage, record: NewRecord): PartitionImage {
  const change = decodeRecord(encodeRecord(record))
  return change.type === 'PartitionChangeRecord'
    ? mergePartition(partition, change.data)
    : partition
}
