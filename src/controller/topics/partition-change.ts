import { mergePartition } from '../../metadata/partition-record.js'
import { decodeRecord, encodeRecord, type NewRecord } from '../../metadata/record.js'
import type { PartitionImage } from '../../metadata/topic.js'
import { LeaderRecoveryState, NO_LEADER } from '../../metadata/topic.js'
import { type Assignment, completeReassignment } from './reassignment.js'

type ChangeRecord = Extract<NewRecord, { type: 'PartitionChangeRecord' }>
type Change = { -readonly [K in keyof ChangeRecord['data']]: ChangeRecord['data'][K] }

/** What is to become of a partition, and by which rules. */
export interface PartitionTarget {
  readonly topicId: string
  readonly partitionId: number
  readonly partition: PartitionImage
  readonly isr: readonly number[]
  /** Who is to hold the partition, where that is to change. */
  readonly assignment?: Omit<Assignment, 'isr'>
  readonly leaderRecoveryState?: number
  /** Replicas that may have lost what they had written. */
  readonly uncleanShutdown?: readonly number[]
  readonly isAcceptableLeader: (replica: number) => boolean
  /** The first replica is to lead if it can, though another one does (never an unclean election). */
  readonly preferredElection?: boolean
  /** `unclean.leader.election.enable` of the topic. */
  readonly uncleanElection: boolean
  /** KIP-966 */
  readonly elrEnabled: boolean
  readonly minIsr: number
  /** Whether brokers have to be told by a new leader epoch that the ISR is smaller. */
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
 * The record that changes a partition to what is wanted, with a leader elected where it needs one
 * (Kafka's `PartitionChangeBuilder`); undefined when nothing changes.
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
      // Only the new leader is known to have what it has: others may have more, or something else.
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
  const lastKnownElr = elrEnabled ? nextLastKnownElr(partition, data.leader) : undefined
  if (lastKnownElr) data.lastKnownElr = lastKnownElr
  setAssignment(data, target, assignment)
  const recovery = target.leaderRecoveryState
  if (recovery !== undefined && recovery !== partition.leaderRecoveryState) {
    data.leaderRecoveryState = recovery
  }
  // Topic and partition are always there.
  if (Object.keys(data).length === 2) return undefined
  return { type: 'PartitionChangeRecord', version: target.version, data }
}

/** Whether brokers learn of the change only by a new leader epoch, though the leader stays. */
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
  // Version 0 has no place for them.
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

/** Keeps the leader if it can, else takes the first replica that has everything committed. */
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
  const nobodyEligible = target.elrEnabled && isr.length === 0 && !hasElr
  if (nobodyEligible && lastKnown !== undefined && others.length === 0) {
    if (replicas.includes(lastKnown) && isAcceptableLeader(lastKnown))
      return { leader: lastKnown, unclean: true }
  }
  const mayBeUnclean = target.uncleanElection && !preferredElection
  const any = mayBeUnclean ? replicas.find(isAcceptableLeader) : undefined
  return any === undefined ? { leader: NO_LEADER, unclean: false } : { leader: any, unclean: true }
}

/** The last leader is remembered from when a partition loses it until there is a leader again. */
function nextLastKnownElr(
  partition: PartitionImage,
  leader: number | undefined,
): number[] | undefined {
  if (leader === undefined) return undefined
  const isKnown = partition.lastKnownElr.length > 0
  if (leader !== NO_LEADER) return isKnown ? [] : undefined
  return isKnown || partition.leader === NO_LEADER ? undefined : [partition.leader]
}

/** What a partition comes to by such a record. */
export function partitionAfter(partition: PartitionImage, record: NewRecord): PartitionImage {
  const change = decodeRecord(encodeRecord(record))
  return change.type === 'PartitionChangeRecord'
    ? mergePartition(partition, change.data)
    : partition
}
