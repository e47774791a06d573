import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import type { MemberAssignment } from './assignor.ts'

/** A member's reconciliation state (Kafka's `MemberState`). */
export const MemberState = {
  /** The member has the full assignment of its epoch. */
  STABLE: 0,
  /** The member must revoke partitions and has not yet acknowledged that. */
  UNREVOKED_PARTITIONS: 1,
  /** Other members still own some of the member's target partitions. */
  UNRELEASED_PARTITIONS: 2,
  /** A state written by a newer version. */
  UNKNOWN: 127,
} as const
export type MemberState = (typeof MemberState)[keyof typeof MemberState]

/** By topic id and partition, the member epoch at which the partition was assigned (KIP-1251). */
export type EpochAssignment = ReadonlyMap<string, ReadonlyMap<number, number>>

export const NO_PARTITIONS: EpochAssignment = new Map()
/** The epoch of a partition without an owner. */
export const UNASSIGNED_EPOCH = -1

/** The member fields that reconciliation changes. */
export interface ReconciledMember {
  readonly memberEpoch: number
  readonly previousMemberEpoch: number
  readonly state: MemberState
  readonly assignedPartitions: EpochAssignment
  readonly partitionsPendingRevocation: EpochAssignment
}

/** The partitions that a member reports as owned, or null if it omits them. */
export type OwnedPartitions =
  readonly { readonly topicId: string; readonly partitions: readonly number[] }[] | null

export interface Reconciliation {
  readonly targetAssignmentEpoch: number
  readonly targetAssignment: MemberAssignment
  /** Ids of the topics that the member currently subscribes to. */
  readonly subscribedTopicIds: ReadonlySet<string>
  readonly hasSubscriptionChanged: boolean
  /** Returns the epoch of a partition's owner, or -1. */
  readonly partitionEpoch: (topicId: string, partition: number) => number
  readonly owned: OwnedPartitions
}

type Epochs = Map<string, Map<number, number>>

/**
 * Moves a member as close to its target assignment as is currently possible (Kafka's
 * `CurrentAssignmentBuilder`). The member first revokes partitions. Only then does it advance to
 * the target epoch and receive the target partitions that are free.
 *
 * @returns the same member object if nothing changes
 * @throws KafkaError FENCED_MEMBER_EPOCH
 */
export function reconcile<Member extends ReconciledMember>(
  member: Member,
  input: Reconciliation,
): Member {
  switch (member.state) {
    case MemberState.STABLE:
      if (member.memberEpoch !== input.targetAssignmentEpoch) return nextAssignment(member, input)
      return input.hasSubscriptionChanged ? withoutUnsubscribed(member, input) : member
    case MemberState.UNREVOKED_PARTITIONS:
      if (!ownsAny(input.owned, member.partitionsPendingRevocation)) {
        return nextAssignment(member, input)
      }
      return input.hasSubscriptionChanged ? withoutUnsubscribed(member, input) : member
    case MemberState.UNRELEASED_PARTITIONS:
      return nextAssignment(member, input)
    case MemberState.UNKNOWN:
      // Only a newer version understands this state, so the member must rejoin with no partitions.
      if (input.owned?.length !== 0) {
        throw new KafkaError(
          ErrorCode.FENCED_MEMBER_EPOCH,
          'The consumer group member is in a unknown state. ' +
            'The member must abandon all its partitions and rejoin.',
        )
      }
      return nextAssignment({ ...member, memberEpoch: input.targetAssignmentEpoch }, input, member)
  }
}

/** A member that omits its owned partitions may still own them. */
function ownsAny(owned: OwnedPartitions, assignment: EpochAssignment): boolean {
  if (owned === null) return true
  return owned.some(({ topicId, partitions }) => {
    const of = assignment.get(topicId)
    return of !== undefined && partitions.some((partition) => of.has(partition))
  })
}

/** Revokes the partitions of unsubscribed topics without waiting for a new target assignment. */
function withoutUnsubscribed<Member extends ReconciledMember>(
  member: Member,
  { subscribedTopicIds, owned }: Reconciliation,
): Member {
  const assigned = new Map(member.assignedPartitions)
  const pendingRevocation = new Map(member.partitionsPendingRevocation)
  for (const [topicId, partitions] of member.assignedPartitions) {
    if (subscribedTopicIds.has(topicId)) continue
    assigned.delete(topicId)
    pendingRevocation.set(
      topicId,
      new Map([...(pendingRevocation.get(topicId) ?? []), ...partitions]),
    )
  }
  if (assigned.size === member.assignedPartitions.size) return member
  const { memberEpoch } = member
  const moved = { ...member, previousMemberEpoch: memberEpoch, assignedPartitions: assigned }
  if (!ownsAny(owned, pendingRevocation)) return moved
  return {
    ...moved,
    state: MemberState.UNREVOKED_PARTITIONS,
    partitionsPendingRevocation: pendingRevocation,
  }
}

/** @param from the member whose epoch becomes the previous epoch */
function nextAssignment<Member extends ReconciledMember>(
  member: Member,
  input: Reconciliation,
  from = member,
): Member {
  const { targetAssignmentEpoch, owned } = input
  const { subscribedTopicIds, targetAssignment, partitionEpoch } = input
  const { assignedPartitions, partitionsPendingRevocation } = member
  // The target may be older than the member's subscription.
  const target = ofTopics(targetAssignment, subscribedTopicIds)
  const found = differences(assignedPartitions, target, (topicId, partition) => {
    const isOwn = partitionsPendingRevocation.get(topicId)?.has(partition) ?? false
    return isOwn || partitionEpoch(topicId, partition) === UNASSIGNED_EPOCH
  })
  const { kept, toRevoke, hasUnreleased } = found
  if (toRevoke.size > 0 && ownsAny(owned, toRevoke)) {
    return {
      ...member,
      previousMemberEpoch: from.memberEpoch,
      state: MemberState.UNREVOKED_PARTITIONS,
      assignedPartitions: kept,
      partitionsPendingRevocation: toRevoke,
    }
  }
  return {
    ...member,
    memberEpoch: targetAssignmentEpoch,
    previousMemberEpoch: from.memberEpoch,
    state: hasUnreleased ? MemberState.UNRELEASED_PARTITIONS : MemberState.STABLE,
    assignedPartitions: assigned(found, targetAssignmentEpoch),
    partitionsPendingRevocation: NO_PARTITIONS,
  }
}

function ofTopics(assignment: MemberAssignment, topicIds: ReadonlySet<string>): MemberAssignment {
  for (const topicId of assignment.keys()) {
    if (!topicIds.has(topicId)) return new Map([...assignment].filter(([id]) => topicIds.has(id)))
  }
  return assignment
}

/** The difference between a current assignment and its target. */
export interface Differences {
  readonly kept: EpochAssignment
  readonly toRevoke: EpochAssignment
  /** Target partitions that are free. */
  readonly toAssign: ReadonlyMap<string, readonly number[]>
  /** Whether other members still own some target partitions. */
  readonly hasUnreleased: boolean
}

const NO_DIFFERENCES: Differences = {
  kept: NO_PARTITIONS,
  toRevoke: NO_PARTITIONS,
  toAssign: new Map(),
  hasUnreleased: false,
}

/** @param isFree checks whether a target partition has no other owner */
export function differences(
  current: EpochAssignment,
  target: MemberAssignment,
  isFree: (id: string, partition: number) => boolean,
): Differences {
  if (current.size === 0 && target.size === 0) return NO_DIFFERENCES
  const kept: Epochs = new Map()
  const toRevoke: Epochs = new Map()
  const toAssign = new Map<string, number[]>()
  let hasUnreleased = false
  for (const [id, wanted] of target) {
    const owned = current.get(id)
    owned?.forEach((epoch, partition) => {
      put(wanted.has(partition) ? kept : toRevoke, id, partition, epoch)
    })
    const free: number[] = []
    for (const partition of wanted) {
      if (owned?.has(partition)) continue
      if (isFree(id, partition)) free.push(partition)
      else hasUnreleased = true
    }
    if (free.length > 0) toAssign.set(id, free)
  }
  for (const [id, owned] of current) {
    if (target.has(id)) continue
    for (const [partition, epoch] of owned) put(toRevoke, id, partition, epoch)
  }
  return { kept, toRevoke, toAssign, hasUnreleased }
}

/** Combines the retained partitions with the free ones, which are assigned at `epoch`. */
export function assigned(
  { kept, toAssign }: Pick<Differences, 'kept' | 'toAssign'>,
  epoch: number,
): EpochAssignment {
  if (toAssign.size === 0) return kept
  const next = new Map(kept)
  for (const [id, partitions] of toAssign) {
    const epochs = new Map(kept.get(id))
    for (const partition of partitions) epochs.set(partition, epoch)
    next.set(id, inOrder(epochs))
  }
  return next
}

function put(assignment: Epochs, topicId: string, partition: number, epoch: number): void {
  assignment.getOrInsertComputed(topicId, () => new Map()).set(partition, epoch)
}

function inOrder(epochs: ReadonlyMap<number, number>): ReadonlyMap<number, number> {
  let last = -1
  for (const partition of epochs.keys()) {
    if (partition < last) return new Map([...epochs].sort(([a], [b]) => a - b))
    last = partition
  }
  return epochs
}

/** Sets the assignment epoch of all partitions to `epoch`. */
export function atEpoch(
  assignment: ReadonlyMap<string, { keys(): Iterable<number> }>,
  epoch: number,
): EpochAssignment {
  return new Map(
    [...assignment].map(([topicId, partitions]) => [
      topicId,
      new Map([...partitions.keys()].map((partition) => [partition, epoch])),
    ]),
  )
}

export function sameAssignment(a: EpochAssignment, b: EpochAssignment): boolean {
  if (a === b) return true
  if (a.size !== b.size) return false
  for (const [topicId, partitions] of a) {
    const others = b.get(topicId)
    if (others?.size !== partitions.size) return false
    for (const [partition, epoch] of partitions) if (others.get(partition) !== epoch) return false
  }
  return true
}
