import type {
  ShareGroupCurrentMemberAssignmentValue,
  ShareGroupMemberMetadataValue,
} from '../../../protocol/schema/share-group-records.ts'
import { type MemberAssignment, NO_TARGET } from '../modern/assignor.ts'
import { sameSet } from '../modern/collections.ts'
import { JOINING_MEMBER_EPOCH, type SubscribingMember } from '../modern/modern-member.ts'
import { SubscribingGroup } from '../modern/subscribing-group.ts'
import { NO_STATE, type StatePartitions } from './state-partitions.ts'

/** A share group of KIP-932 (Kafka's `ShareGroup`). */
export class ShareGroup extends SubscribingGroup<ShareGroupMember> {
  /** Undefined if the group has no state partition metadata record. */
  recordedState: StatePartitions | undefined

  get state(): 'Empty' | 'Stable' {
    return this.isEmpty ? 'Empty' : 'Stable'
  }

  get statePartitions(): StatePartitions {
    return this.recordedState ?? NO_STATE
  }

  memberOrNew(memberId: string): ShareGroupMember {
    return this.member(memberId) ?? newMember(memberId)
  }

  /** Whether the target assignment differs from the initialized partitions of subscribed topics. */
  get hasUnassigned(): boolean {
    if (this.isEmpty) return false
    const assigned = new Map<string, Set<number>>()
    for (const target of this.targetAssignment.values()) {
      for (const [topicId, partitions] of target) {
        assigned.set(topicId, new Set([...(assigned.get(topicId) ?? []), ...partitions]))
      }
    }
    return [...this.statePartitions.initialized].some(
      ([topicId, { name, partitions }]) =>
        this.isSubscribedTo(name) && !sameSet(assigned.get(topicId) ?? new Set(), partitions),
    )
  }
}

/**
 * A share group member (Kafka's `ShareGroupMember`). Partitions are not exclusive, so it reaches
 * its target in one step.
 */
export interface ShareGroupMember extends SubscribingMember {
  readonly assignedPartitions: MemberAssignment
}

function newMember(memberId: string): ShareGroupMember {
  return {
    memberId,
    memberEpoch: JOINING_MEMBER_EPOCH,
    previousMemberEpoch: -1,
    instanceId: null,
    rackId: null,
    clientId: '',
    clientHost: '',
    subscribedTopicNames: new Set(),
    subscribedTopicRegex: null,
    assignedPartitions: NO_TARGET,
  }
}

export function withSubscription(
  member: ShareGroupMember,
  { rackId, clientId, clientHost, subscribedTopicNames }: ShareGroupMemberMetadataValue,
): ShareGroupMember {
  const topics = new Set(subscribedTopicNames)
  return { ...member, rackId, clientId, clientHost, subscribedTopicNames: topics }
}

export function withCurrentAssignment(
  member: ShareGroupMember,
  value: ShareGroupCurrentMemberAssignmentValue,
): ShareGroupMember {
  const { memberEpoch, previousMemberEpoch, assignedPartitions } = value
  return {
    ...member,
    memberEpoch,
    previousMemberEpoch,
    assignedPartitions: new Map(
      assignedPartitions.map(({ topicId, partitions }) => [topicId, new Set(partitions)]),
    ),
  }
}

/** Compares the fields of the member metadata record. */
export function sameSubscription(a: ShareGroupMember, b: ShareGroupMember): boolean {
  return (
    a.rackId === b.rackId &&
    a.clientId === b.clientId &&
    a.clientHost === b.clientHost &&
    sameSet(a.subscribedTopicNames, b.subscribedTopicNames)
  )
}
