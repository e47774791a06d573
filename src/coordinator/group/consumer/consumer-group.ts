import { NO_TARGET } from '../modern/assignor.js'
import { type Counts, count } from '../modern/counts.js'
import { UNASSIGNED_EPOCH } from '../modern/current-assignment.js'
import { SubscribingGroup } from '../modern/subscribing-group.js'
import { type ConsumerGroupMember, isReconciledTo, newMember } from './consumer-group-member.js'
import { PartitionEpochs } from './partition-epochs.js'

/** Kafka's `ConsumerGroupState`, as it is named to clients. */
export type ConsumerGroupState = 'Empty' | 'Assigning' | 'Reconciling' | 'Stable'

/** A consumer group of KIP-848 (Kafka's `ConsumerGroup`). */
export class ConsumerGroup extends SubscribingGroup<ConsumerGroupMember> {
  /** There is a ConsumerGroupPartitionMetadata record, which Kafka wrote before 4.1. */
  hasSubscriptionMetadataRecord = false
  /** How many members ask for an assignor. */
  readonly serverAssignors: Counts = new Map()
  /** How many of the members with the classic protocol support an embedded protocol. */
  readonly classicProtocols: Counts = new Map()
  /** Members with the classic protocol. */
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

  /** Epoch of the member that has the partition, {@link UNASSIGNED_EPOCH} when none has. */
  partitionEpoch(topicId: string, partition: number): number {
    return this.#partitionEpochs.of(topicId, partition)
  }

  /** Whether a partition that the member is to have is another's at present. */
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
    // Most records of a member say only what it has.
    const subscribesAsBefore =
      before.subscribedTopicNames === after.subscribedTopicNames &&
      before.subscribedTopicRegex === after.subscribedTopicRegex &&
      before.serverAssignorName === after.serverAssignorName &&
      before.classicMemberMetadata === after.classicMemberMetadata
    if (subscribesAsBefore) this.#partitionEpochs.replace(before, after)
    else super.recount(before, after)
  }
}
