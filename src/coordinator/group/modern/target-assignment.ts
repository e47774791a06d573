import type { CoordinatorRecord } from '../../runtime/record.js'
import type { GroupServices } from '../group-services.js'
import {
  type MemberAssignment,
  NO_TARGET,
  type PartitionAssignor,
  type SubscriptionType,
} from './assignor.js'
import { MetadataDescriber, UpdatedGroupSpec } from './group-spec.js'
import type { SubscribingMember } from './modern-member.js'
import { assignedBy, mayAssign, newTargetRecords, type TargetRecords } from './new-target.js'
import { sameSet } from './same-set.js'
import type { SubscribingGroup } from './subscribing-group.js'
import { subscriptionAfter, subscriptionTypeAfter } from './subscriptions.js'

/** What a member is on its way to. */
export interface Target {
  readonly epoch: number
  readonly assignment: MemberAssignment
}

interface ComputedTarget extends Target {
  /** Of the group, once the records are on the log. */
  readonly groupEpoch: number
  readonly records: readonly CoordinatorRecord[]
}

interface Epoch {
  readonly groupEpoch: number
  readonly subscriptionType: () => SubscriptionType
  readonly records: readonly CoordinatorRecord[]
}

/** What a kind of groups has of its own where its members are assigned: its records, mostly. */
export interface GroupKind<Group extends SubscribingGroup<Member>, Member extends SubscribingMember>
  extends TargetRecords<MemberAssignment> {
  /** By whom a group is assigned once a member has changed. */
  assignorAfter(group: Group, before: Member, updated: Member): PartitionAssignor
  /** Whether members can be given a partition of a topic that is there. */
  isAssignable(group: Group, topicId: string, partition: number): boolean
  /** So long a target assignment stands at least, ms (KIP-1263). */
  assignmentIntervalMs(groupId: string): number
  groupEpochRecord(groupId: string, epoch: number, metadataHash: bigint): CoordinatorRecord
  /** Tombstones of what an earlier version kept of the topics, which have just been looked at. */
  outdatedRecords(group: Group): readonly CoordinatorRecord[]
}

/**
 * Sees to it that groups have a target assignment for what their members and topics are now: a change
 * bumps the group epoch, and an assignor computes the target for that (Kafka's
 * `TargetAssignmentBuilder`).
 */
export class TargetAssignments<
  Group extends SubscribingGroup<Member>,
  Member extends SubscribingMember,
> {
  constructor(
    private readonly services: Pick<
      GroupServices,
      'clocks' | 'logger' | 'metadata' | 'topicHashes'
    >,
    private readonly kind: GroupKind<Group, Member>,
  ) {}

  /**
   * The target of a member as it is now, and the records that lead to it.
   *
   * @param before the member as the group has it
   * @param hasChanged what the member subscribes to
   * @throws KafkaError UNKNOWN_SERVER_ERROR when the group can't be assigned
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

  /** Bumps the group epoch when the subscription, or a topic in it, has changed. */
  bumpEpoch(group: Group, before: Member, updated: Member, hasChanged: boolean): Epoch {
    const { groupId, groupEpoch } = group
    const nowMs = this.services.clocks.logical.now()
    if (!hasChanged && !group.hasMetadataExpired(nowMs)) {
      // Even so, the member may be new. Apache Kafka takes the type without it.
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
    const assigned = assignedBy(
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
