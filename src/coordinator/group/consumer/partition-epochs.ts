import { type ReconciledMember, UNASSIGNED_EPOCH } from '../modern/current-assignment.js'

type Owner = Pick<
  ReconciledMember,
  'memberEpoch' | 'assignedPartitions' | 'partitionsPendingRevocation'
>

const owns = (owner: Owner, topicId: string, partition: number): boolean =>
  owner.assignedPartitions.get(topicId)?.has(partition) === true ||
  owner.partitionsPendingRevocation.get(topicId)?.has(partition) === true

/** For each partition that a member of a group has, that member's epoch (Kafka's `currentPartitionEpoch`). */
export class PartitionEpochs {
  /** By topic id and partition. */
  readonly #epochs = new Map<string, Map<number, number>>()

  /** {@link UNASSIGNED_EPOCH} when nobody has it. */
  of(topicId: string, partition: number): number {
    return this.#epochs.get(topicId)?.get(partition) ?? UNASSIGNED_EPOCH
  }

  own({ memberEpoch, assignedPartitions, partitionsPendingRevocation }: Owner): void {
    for (const assignment of [assignedPartitions, partitionsPendingRevocation]) {
      for (const [topicId, partitions] of assignment) {
        let epochs = this.#epochs.get(topicId)
        if (epochs === undefined) {
          epochs = new Map()
          this.#epochs.set(topicId, epochs)
        }
        for (const partition of partitions.keys()) {
          epochs.set(partition, Math.max(memberEpoch, epochs.get(partition) ?? memberEpoch))
        }
      }
    }
  }

  /** What another member has taken over meanwhile stays that one's. */
  release(member: Owner): void {
    this.#release(member, undefined)
  }

  /** Releases, then owns. What stays isn't taken out in between: V8 would build the tables anew. */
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
