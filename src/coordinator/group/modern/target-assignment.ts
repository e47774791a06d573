import type { Logger } from '../../../env/logger.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { invariant } from '../../../util/invariant.ts'
import type { CoordinatorRecord } from '../../runtime/record.ts'
import type { GroupMetadata } from '../group-metadata.ts'
import type { GroupServices } from '../group-services.ts'
import {
  type GroupSpec,
  type MemberAssignment,
  type MemberSubscription,
  NO_TARGET,
  type PartitionAssignor,
  PartitionAssignorError,
  type SubscribedTopicDescriber,
  type SubscriptionType,
} from './assignor.ts'
import { sameSet } from './collections.ts'
import type { ModernGroup } from './modern-group.ts'
import type { ModernMember, SubscribingMember } from './modern-member.ts'
import type { SubscribingGroup } from './subscribing-group.ts'
import { subscribedTopicIds, subscriptionAfter, subscriptionTypeAfter } from './subscriptions.ts'

/** A member's target assignment and its epoch. */
export interface Target {
  readonly epoch: number
  readonly assignment: MemberAssignment
}

interface ComputedTarget extends Target {
  /** The group epoch after the records are replayed. */
  readonly groupEpoch: number
  readonly records: readonly CoordinatorRecord[]
}

interface Epoch {
  readonly groupEpoch: number
  readonly subscriptionType: () => SubscriptionType
  readonly records: readonly CoordinatorRecord[]
}

/** The parts of assignment that differ between group types. */
export interface GroupKind<Group extends SubscribingGroup<Member>, Member extends SubscribingMember>
  extends TargetRecords<MemberAssignment> {
  /** Returns the group's assignor after a member update. */
  assignorAfter(group: Group, before: Member, updated: Member): PartitionAssignor
  /** Checks whether a partition of an existing topic can be assigned. */
  isAssignable(group: Group, topicId: string, partition: number): boolean
  /** Returns the minimum time in ms between two target assignments (KIP-1263). */
  assignmentIntervalMs(groupId: string): number
  groupEpochRecord(groupId: string, epoch: number, metadataHash: bigint): CoordinatorRecord
  /** Returns tombstones for topic metadata records written by older Kafka versions. */
  outdatedRecords(group: Group): readonly CoordinatorRecord[]
}

/**
 * Keeps target assignments up to date: a member or topic change bumps the group epoch, and an
 * assignor computes the target for that epoch (Kafka's `TargetAssignmentBuilder`).
 */
export class TargetAssignments<
  Group extends SubscribingGroup<Member>,
  Member extends SubscribingMember,
> {
  private readonly services: Pick<GroupServices, 'clocks' | 'logger' | 'metadata' | 'topicHashes'>
  private readonly kind: GroupKind<Group, Member>

  constructor(
    services: Pick<GroupServices, 'clocks' | 'logger' | 'metadata' | 'topicHashes'>,
    kind: GroupKind<Group, Member>,
  ) {
    this.services = services
    this.kind = kind
  }

  /**
   * Returns the member's current target and the records that establish it.
   *
   * @param before the member before the update
   * @param hasChanged whether the member's subscription changed
   * @throws KafkaError UNKNOWN_SERVER_ERROR if the assignor fails
   */
  update(group: Group, before: Member, updated: Member, hasChanged: boolean): ComputedTarget {
    const epoch = this.bumpEpoch(group, before, updated, hasChanged)
    const target = this.#target(group, before, updated, epoch)
    return {
      epoch: target.epoch,
      assignment: target.assignment,
      groupEpoch: epoch.groupEpoch,
      records: [...epoch.records, ...target.records],
    }
  }

  /** Checks whether a member update makes the group prefer another assignor. */
  changesAssignor(group: Group, before: Member, updated: Member): boolean {
    if (before === updated) return false
    const { kind } = this
    return kind.assignorAfter(group, before, before) !== kind.assignorAfter(group, before, updated)
  }

  /** Bumps the group epoch if the subscription or a subscribed topic has changed. */
  bumpEpoch(group: Group, before: Member, updated: Member, hasChanged: boolean): Epoch {
    const { groupId, groupEpoch } = group
    const nowMs = this.services.clocks.logical.monotonicMs()
    if (!hasChanged && !group.hasMetadataExpired(nowMs)) {
      // The member may still be new. Apache Kafka computes the type without it.
      const subscriptionType = () =>
        subscriptionTypeAfter(group, updated, subscriptionAfter(group, before, updated))
      return { groupEpoch, subscriptionType, records: [] }
    }
    const subscription = subscriptionAfter(group, before, updated)
    const metadataHash = this.services.topicHashes.ofGroup(subscription.topics.keys())
    const subscriptionType = () => subscriptionTypeAfter(group, updated, subscription)
    const isBumped = hasChanged || metadataHash !== group.metadataHash
    const nextEpoch = isBumped ? groupEpoch + 1 : groupEpoch
    const records: CoordinatorRecord[] = []
    if (isBumped) records.push(this.kind.groupEpochRecord(groupId, nextEpoch, metadataHash))
    group.setMetadataRefreshed(nowMs, nextEpoch)
    records.push(...this.kind.outdatedRecords(group))
    return { groupEpoch: nextEpoch, subscriptionType, records }
  }

  #target(
    group: Group,
    before: Member,
    updated: Member,
    { groupEpoch, subscriptionType }: Epoch,
  ): Omit<ComputedTarget, 'groupEpoch'> {
    const nowMs = this.services.clocks.logical.now()
    const { kind } = this
    if (
      group.assignmentEpoch >= groupEpoch ||
      !mayAssign(group, kind.assignmentIntervalMs(group.groupId), nowMs)
    ) {
      return { epoch: group.assignmentEpoch, assignment: group.targetOf(updated), records: [] }
    }
    const spec = new UpdatedGroupSpec({
      group,
      updatedMember: updated,
      subscriptionType: subscriptionType(),
      metadata: this.services.metadata,
      isAssignable: (topicId, partition) => kind.isAssignable(group, topicId, partition),
    })
    const assigned = runAssignor(
      () =>
        kind
          .assignorAfter(group, before, updated)
          .assign(spec, new MetadataDescriber(this.services.metadata)),
      group,
      groupEpoch,
      this.services.logger,
    )
    const targetOf = (memberId: string) => assigned.get(memberId) ?? NO_TARGET
    const { memberIds } = spec
    return {
      epoch: groupEpoch,
      assignment: targetOf(updated.memberId),
      records: newTargetRecords(
        group,
        { epoch: groupEpoch, nowMs, memberIds, targetOf, isSame: sameTarget },
        kind,
      ),
    }
  }
}

export function sameTarget(a: MemberAssignment, b: MemberAssignment): boolean {
  if (a === b) return true
  if (a.size !== b.size) return false
  for (const [topicId, partitions] of a) {
    const others = b.get(topicId)
    if (others === undefined || !sameSet(partitions, others)) return false
  }
  return true
}

/** Builders for the records of a target assignment. */
export interface TargetRecords<Target> {
  targetAssignmentRecord(groupId: string, memberId: string, target: Target): CoordinatorRecord
  targetAssignmentMetadataRecord(
    groupId: string,
    assignmentEpoch: number,
    assignmentTimestampMs: number,
  ): CoordinatorRecord
}

export interface NewTarget<Target> {
  /** The group epoch for which it was computed. */
  readonly epoch: number
  readonly nowMs: number
  /** The members of the group after the update. */
  readonly memberIds: Iterable<string>
  readonly targetOf: (memberId: string) => Target
  readonly isSame: (a: Target, b: Target) => boolean
}

/** Returns the records of a new target assignment, skipping members whose target is unchanged. */
export function newTargetRecords<Target>(
  { groupId, targetAssignment, assignmentEpoch }: ModernGroup<ModernMember, Target>,
  { epoch, nowMs, memberIds, targetOf, isSame }: NewTarget<Target>,
  records: TargetRecords<Target>,
): CoordinatorRecord[] {
  invariant(epoch > assignmentEpoch, 'a new target assignment has a higher epoch')
  const written: CoordinatorRecord[] = []
  for (const memberId of memberIds) {
    const target = targetOf(memberId)
    const former = targetAssignment.get(memberId)
    if (former !== undefined && isSame(target, former)) continue
    written.push(records.targetAssignmentRecord(groupId, memberId, target))
  }
  written.push(records.targetAssignmentMetadataRecord(groupId, epoch, nowMs))
  return written
}

/** Enforces the assignment interval, so that members that join together are assigned together. */
export function mayAssign(
  { assignmentTimestampMs }: ModernGroup,
  intervalMs: number,
  nowMs: number,
): boolean {
  // The timestamp is stored, so it is wall time. A backward step must not delay the assignment.
  const elapsedMs = nowMs - assignmentTimestampMs
  return assignmentTimestampMs === 0 || elapsedMs < 0 || elapsedMs >= intervalMs
}

/**
 * Runs an assignor.
 *
 * @throws KafkaError UNKNOWN_SERVER_ERROR if the assignor fails
 */
export function runAssignor<Assignment>(
  assign: () => Assignment,
  { groupId }: ModernGroup,
  groupEpoch: number,
  logger: Logger,
): Assignment {
  try {
    return assign()
  } catch (error) {
    if (!(error instanceof PartitionAssignorError)) throw error
    const message = `Failed to compute a new target assignment for epoch ${groupEpoch}`
    logger.error({ groupId, err: error }, message)
    throw new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, `${message}: ${error.message}`)
  }
}

export interface UpdatedGroup {
  readonly group: SubscribingGroup
  /** The member after the update. It may be new to the group. */
  readonly updatedMember: SubscribingMember
  readonly subscriptionType: SubscriptionType
  readonly metadata: GroupMetadata
  readonly isAssignable: (topicId: string, partition: number) => boolean
}

/** The assignor's view of the group, including the updated member. */
class UpdatedGroupSpec implements GroupSpec {
  readonly memberIds: readonly string[]
  readonly subscriptionType: SubscriptionType
  /** Cached on first use. */
  readonly #subscriptions = new Map<string, MemberSubscription>()
  /** By topic id, a 1 for each assigned partition. */
  readonly #assigned = new Map<string, Uint8Array>()
  /** The id of the static member that the updated member replaces. */
  readonly #replaced: string | undefined
  private readonly options: UpdatedGroup

  constructor(options: UpdatedGroup) {
    this.options = options
    const { group, updatedMember, subscriptionType } = options
    this.subscriptionType = subscriptionType
    const { memberId, instanceId } = updatedMember
    const former = instanceId === null ? undefined : group.staticMembers.get(instanceId)
    this.#replaced = former === memberId ? undefined : former
    this.memberIds = group.memberIdsToAssign(memberId, this.#replaced)
    this.#collectAssigned()
  }

  isPartitionAssigned(topicId: string, partition: number): boolean {
    return this.#assigned.get(topicId)?.[partition] === 1
  }

  isPartitionAssignable(topicId: string, partition: number): boolean {
    return this.options.isAssignable(topicId, partition)
  }

  memberSubscription(memberId: string): MemberSubscription {
    const known = this.#subscriptions.get(memberId)
    if (known !== undefined) return known
    const { group, updatedMember } = this.options
    const isUpdated = memberId === updatedMember.memberId
    const subscription = this.#subscription(isUpdated ? updatedMember : group.member(memberId)!)
    this.#subscriptions.set(memberId, subscription)
    return subscription
  }

  memberAssignment(memberId: string): MemberAssignment {
    const { group, updatedMember } = this.options
    const holder = memberId === updatedMember.memberId ? (this.#replaced ?? memberId) : memberId
    return group.targetAssignment.get(holder) ?? NO_TARGET
  }

  #collectAssigned(): void {
    const { group, metadata } = this.options
    for (const target of group.targetAssignment.values()) {
      for (const [topicId, partitions] of target) {
        const of = this.#assigned.getOrInsertComputed(
          topicId,
          () => new Uint8Array(metadata.topicById(topicId)?.partitionCount ?? 0),
        )
        // If the topic has shrunk, writes beyond the array's end are ignored, as intended.
        for (const partition of partitions) of[partition] = 1
      }
    }
  }

  #subscription(member: SubscribingMember): MemberSubscription {
    const { group, metadata } = this.options
    const { rackId, instanceId } = member
    return {
      rackId,
      instanceId,
      subscribedTopicIds: subscribedTopicIds(member, group.resolvedRegularExpressions, metadata),
    }
  }
}

class MetadataDescriber implements SubscribedTopicDescriber {
  private readonly metadata: GroupMetadata

  constructor(metadata: GroupMetadata) {
    this.metadata = metadata
  }

  numPartitions(topicId: string): number {
    return this.metadata.topicById(topicId)?.partitionCount ?? -1
  }

  racksForPartition(topicId: string, partition: number): ReadonlySet<string> {
    return new Set(this.metadata.topicById(topicId)?.racksOf(partition))
  }
}
