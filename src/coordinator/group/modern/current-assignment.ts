import { ErrorCode, KafkaError } from '../../../protocol/errors.js'
import type { MemberAssignment } from './assignor.js'

/** How far a member has come on the way to its target assignment (Kafka's `MemberState`). */
export const MemberState = {
  /** It is where it should be, as far as its epoch goes. */
  STABLE: 0,
  /** It was told to give up partitions, and hasn't said yet that it has. */
  UNREVOKED_PARTITIONS: 1,
  /** Partitions that it is to have are still another member's. */
  UNRELEASED_PARTITIONS: 2,
  /** One that a later version wrote. */
  UNKNOWN: 127,
} as const
export type MemberState = (typeof MemberState)[keyof typeof MemberState]

/** By topic id and partition, the member epoch at which the partition was assigned (KIP-1251). */
export type EpochAssignment = ReadonlyMap<string, ReadonlyMap<number, number>>

export const NO_PARTITIONS: EpochAssignment = new Map()
/** Of a partition that is nobody's. */
export const UNASSIGNED_EPOCH = -1

/** A member on its way to what it is to have. */
export interface ReconciledMember {
  readonly memberEpoch: number
  readonly previousMemberEpoch: number
  readonly state: MemberState
  readonly assignedPartitions: EpochAssignment
  readonly partitionsPendingRevocation: EpochAssignment
}

/** The partitions that a member says it has; null when it says nothing of them. */
export type OwnedPartitions =
  | readonly { readonly topicId: string; readonly partitions: readonly number[] }[]
  | null

export interface Reconciliation {
  readonly targetAssignmentEpoch: number
  readonly targetAssignment: MemberAssignment
  /** Ids of the topics that the member subscribes to at present. */
  readonly subscribedTopicIds: ReadonlySet<string>
  /** They have just changed. */
  readonly hasSubscriptionChanged: boolean
  /** Epoch of the member that has a partition; -1 when it is nobody's. */
  readonly partitionEpoch: (topicId: string, partition: number) => number
  readonly owned: OwnedPartitions
}

type Epochs = Map<string, Map<number, number>>

/**
 * Takes a member as far towards its target assignment as it can go now (Kafka's
 * `CurrentAssignmentBuilder`): first it gives up what it isn't to have any more, and only then does it
 * come to the target's epoch and get what is free of the rest.
 *
 * @returns the member itself when it stays where it is
 * @throws KafkaError FENCED_MEMBER_EPOCH
 */
export function reconcile<Member extends ReconciledMember>(
  member: Member,
  with_: Reconciliation,
): Member {
  switch (member.state) {
    case MemberState.STABLE:
      if (member.memberEpoch !== with_.targetAssignmentEpoch) return nextAssignment(member, with_)
      return with_.hasSubscriptionChanged ? withoutUnsubscribed(member, with_) : member
    case MemberState.UNREVOKED_PARTITIONS:
      if (!ownsAny(with_.owned, member.partitionsPendingRevocation)) {
        return nextAssignment(member, with_)
      }
      return with_.hasSubscriptionChanged ? withoutUnsubscribed(member, with_) : member
    case MemberState.UNRELEASED_PARTITIONS:
      return nextAssignment(member, with_)
    case MemberState.UNKNOWN:
      // Only a later version knows how to go on from there, so it begins anew, with nothing.
      if (with_.owned?.length !== 0) {
        throw new KafkaError(
          ErrorCode.FENCED_MEMBER_EPOCH,
          'The consumer group member is in a unknown state. ' +
            'The member must abandon all its partitions and rejoin.',
        )
      }
      return nextAssignment({ ...member, memberEpoch: with_.targetAssignmentEpoch }, with_, member)
  }
}

/** A member that says nothing of its partitions may still have them. */
function ownsAny(owned: OwnedPartitions, assignment: EpochAssignment): boolean {
  if (owned === null) return true
  return owned.some(({ topicId, partitions }) => {
    const of = assignment.get(topicId)
    return of !== undefined && partitions.some((partition) => of.has(partition))
  })
}

/** Before there is another target assignment, the member gives up what it has unsubscribed from. */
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

/** @param from the member whose epoch becomes the previous one */
function nextAssignment<Member extends ReconciledMember>(
  member: Member,
  with_: Reconciliation,
  from = member,
): Member {
  const { targetAssignmentEpoch, owned } = with_
  const { subscribedTopicIds, targetAssignment, partitionEpoch } = with_
  const { assignedPartitions, partitionsPendingRevocation } = member
  // The target may be older than what the member subscribes to.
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

/** What separates an assignment from its target. */
export interface Differences {
  readonly kept: EpochAssignment
  readonly toRevoke: EpochAssignment
  /** They are free. */
  readonly toAssign: ReadonlyMap<string, readonly number[]>
  /** Others aren't yet. */
  readonly hasUnreleased: boolean
}

const NO_DIFFERENCES: Differences = {
  kept: NO_PARTITIONS,
  toRevoke: NO_PARTITIONS,
  toAssign: new Map(),
  hasUnreleased: false,
}

/** @param isFree whether nobody has what is to be assigned, any more */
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

/** What is kept and what is free, from that member epoch on. */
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
  const epochs = assignment.get(topicId)
  if (epochs === undefined) assignment.set(topicId, new Map<number, number>().set(partition, epoch))
  else epochs.set(partition, epoch)
}

function inOrder(epochs: ReadonlyMap<number, number>): ReadonlyMap<number, number> {
  let last = -1
  for (const partition of epochs.keys()) {
    if (partition < last) return new Map([...epochs].sort(([a], [b]) => a - b))
    last = partition
  }
  return epochs
}

/** Partitions as if all of them had been assigned at the same member epoch. */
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
