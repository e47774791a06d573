import { NO_TARGET } from '../modern/assignor.ts'
import { type Counts, count } from '../modern/collections.ts'
import { type ReconciledMember, UNASSIGNED_EPOCH } from '../modern/current-assignment.ts'
import { SubscribingGroup } from '../modern/subscribing-group.ts'
import { type ConsumerGroupMember, isReconciledTo, newMember } from './consumer-group-member.ts'

/** Kafka's `ConsumerGroupState`. */
export type ConsumerGroupState = 'Empty' | 'Assigning' | 'Reconciling' | 'Stable'

/** A consumer group of KIP-848 (Kafka's `ConsumerGroup`). */
export class ConsumerGroup extends SubscribingGroup<ConsumerGroupMember> {
  /** Whether the log has a ConsumerGroupPartitionMetadata record, written by Kafka before 4.1. */
  hasSubscriptionMetadataRecord = false
  /** Number of members that request each assignor. */
  readonly serverAssignors: Counts = new Map()
  /** Number of classic members that support each embedded protocol. */
  readonly classicProtocols: Counts = new Map()
  classicMemberCount = 0
  readonly #partitionEpochs = new PartitionEpochs()

  get state(): ConsumerGroupState {
    if (this.isEmpty) return 'Empty'
    if (this.groupEpoch > this.assignmentEpoch) return 'Assigning'
    for (const member of this.members.values()) {
      if (!isReconciledTo(member, this.assignmentEpoch)) return 'Reconciling'
    }
    return 'Stable'
  }

  memberOrNew(memberId: string): ConsumerGroupMember {
    return this.member(memberId) ?? newMember(memberId)
  }

  /** Returns the epoch of the partition's owner, or {@link UNASSIGNED_EPOCH}. */
  partitionEpoch(topicId: string, partition: number): number {
    return this.#partitionEpochs.of(topicId, partition)
  }

  /** Checks whether another member still owns a partition of this member's target. */
  isWaitingOnUnreleased(member: ConsumerGroupMember): boolean {
    for (const [topicId, partitions] of this.targetAssignment.get(member.memberId) ?? NO_TARGET) {
      const assigned = member.assignedPartitions.get(topicId)
      for (const partition of partitions) {
        if (assigned?.has(partition)) continue
        if (this.partitionEpoch(topicId, partition) !== UNASSIGNED_EPOCH) return true
      }
    }
    return false
  }

  protected override count(member: ConsumerGroupMember, by: 1 | -1): void {
    super.count(member, by)
    const { serverAssignorName, classicMemberMetadata } = member
    if (serverAssignorName !== null) count(this.serverAssignors, serverAssignorName, by)
    if (by === 1) this.#partitionEpochs.own(member)
    else this.#partitionEpochs.release(member)
    if (classicMemberMetadata === null) return
    this.classicMemberCount += by
    for (const { name } of classicMemberMetadata.supportedProtocols) {
      count(this.classicProtocols, name, by)
    }
  }

  protected override recount(before: ConsumerGroupMember, after: ConsumerGroupMember): void {
    // Most member records change only the current assignment.
    const hasSameSubscription =
      before.subscribedTopicNames === after.subscribedTopicNames &&
      before.subscribedTopicRegex === after.subscribedTopicRegex &&
      before.serverAssignorName === after.serverAssignorName &&
      before.classicMemberMetadata === after.classicMemberMetadata
    if (hasSameSubscription) this.#partitionEpochs.replace(before, after)
    else super.recount(before, after)
  }
}

type Owner = Pick<
  ReconciledMember,
  'memberEpoch' | 'assignedPartitions' | 'partitionsPendingRevocation'
>

const owns = (owner: Owner, topicId: string, partition: number): boolean =>
  owner.assignedPartitions.get(topicId)?.has(partition) === true ||
  owner.partitionsPendingRevocation.get(topicId)?.has(partition) === true

/** The member epoch of each partition's current owner (Kafka's `currentPartitionEpoch`). */
export class PartitionEpochs {
  /** By topic id and partition. */
  readonly #epochs = new Map<string, Map<number, number>>()

  /** Returns {@link UNASSIGNED_EPOCH} if the partition has no owner. */
  of(topicId: string, partition: number): number {
    return this.#epochs.get(topicId)?.get(partition) ?? UNASSIGNED_EPOCH
  }

  own({ memberEpoch, assignedPartitions, partitionsPendingRevocation }: Owner): void {
    for (const assignment of [assignedPartitions, partitionsPendingRevocation]) {
      for (const [topicId, partitions] of assignment) {
        const epochs = this.#epochs.getOrInsertComputed(topicId, () => new Map())
        for (const partition of partitions.keys()) {
          epochs.set(partition, Math.max(memberEpoch, epochs.get(partition) ?? memberEpoch))
        }
      }
    }
  }

  /** Releases a member's partitions, except those that another member has taken over. */
  release(member: Owner): void {
    this.#release(member, undefined)
  }

  /** Like `release` then `own`, but does not delete retained entries: V8 would rehash the maps. */
  replace(before: Owner, after: Owner): void {
    this.#release(before, after)
    this.own(after)
  }

  #release(member: Owner, after: Owner | undefined): void {
    for (const assignment of [member.assignedPartitions, member.partitionsPendingRevocation]) {
      for (const [topicId, partitions] of assignment) {
        const epochs = this.#epochs.get(topicId)
        if (epochs === undefined) continue
        for (const partition of partitions.keys()) {
          if (epochs.get(partition) !== member.memberEpoch) continue
          if (after && owns(after, topicId, partition)) epochs.set(partition, after.memberEpoch)
          else epochs.delete(partition)
        }
        if (epochs.size === 0) this.#epochs.delete(topicId)
      }
    }
  }
}
