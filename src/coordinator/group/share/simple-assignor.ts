import { bucketsOfCapacity, bucketsOfGrownMap, inHashOrder } from '../../../protocol/java/hash.ts'
import { uuidHashCode } from '../../../protocol/java/uuid.ts'
import {
  type GroupAssignment,
  type GroupSpec,
  type MemberAssignment,
  type PartitionAssignor,
  PartitionAssignorError,
  type SubscribedTopicDescriber,
} from '../modern/assignor.ts'

/**
 * Balances partitions per member and members per partition, moving as few as possible (Kafka's
 * `SimpleAssignor`). With identical subscriptions all partitions are distributed together;
 * otherwise each topic is distributed separately.
 */
export const simpleAssignor: PartitionAssignor = {
  name: 'simple',

  assign(group: GroupSpec, topics: SubscribedTopicDescriber): GroupAssignment {
    const shares = group.memberIds.map((memberId) => new Share(group.memberAssignment(memberId)))
    const subscriptions = group.memberIds.map(
      (memberId) => group.memberSubscription(memberId).subscribedTopicIds,
    )
    const topicIds = new Set(subscriptions.flatMap((each) => [...each]))
    if (topicIds.size === 0) return new Map()
    const assignable = new Map(
      [...topicIds].map((topicId) => [topicId, assignablePartitions(topicId, group, topics)]),
    )
    if (group.subscriptionType === 'homogeneous') {
      for (const share of shares) share.keepTopics(topicIds)
      const allMembers = [...shares.keys()]
      const all = [...assignable.values()].flat()
      new PartitionDistributor(shares, allMembers, topicIds, all, topicPartitionHash).run()
    } else {
      for (const [topicId, partitions] of assignable) {
        const subscribed = [...shares.keys()].filter((at) => subscriptions[at]!.has(topicId))
        const only = new Set([topicId])
        new PartitionDistributor(
          shares,
          subscribed,
          only,
          partitions,
          ({ partition }) => partition,
        ).run()
      }
    }
    return new Map(group.memberIds.map((memberId, at) => [memberId, shares[at]!.assignment]))
  },
}

/** @throws PartitionAssignorError if the topic does not exist */
function assignablePartitions(
  topicId: string,
  group: GroupSpec,
  topics: SubscribedTopicDescriber,
): TopicIdPartition[] {
  const count = topics.numPartitions(topicId)
  if (count === -1) {
    throw new PartitionAssignorError(
      `Members are subscribed to topic ${topicId} which doesn't exist in the topic metadata.`,
    )
  }
  return Array.from({ length: count }, (_, partition) => ({ topicId, partition })).filter(
    ({ partition }) => group.isPartitionAssignable(topicId, partition),
  )
}

/** A member's assignment, copied on first write. */
class Share {
  #changed: Map<string, Set<number>> | undefined
  private readonly old: MemberAssignment

  constructor(old: MemberAssignment) {
    this.old = old
  }

  get assignment(): MemberAssignment {
    return this.#changed ?? this.old
  }

  keepTopics(topicIds: ReadonlySet<string>): void {
    for (const topicId of this.old.keys()) {
      if (!topicIds.has(topicId)) this.#copied().delete(topicId)
    }
  }

  add({ topicId, partition }: TopicIdPartition): void {
    const topics = this.#copied()
    topics.getOrInsertComputed(topicId, () => new Set()).add(partition)
  }

  /** Keeps a topic even when its last partition is removed, as Kafka does. */
  remove({ topicId, partition }: TopicIdPartition): void {
    this.#copied().get(topicId)?.delete(partition)
  }

  #copied(): Map<string, Set<number>> {
    this.#changed ??= new Map([...this.old].map(([topicId, each]) => [topicId, new Set(each)]))
    return this.#changed
  }
}

export interface TopicIdPartition {
  readonly topicId: string
  readonly partition: number
}

/** A member's mutable assignment. */
export interface MemberShare {
  readonly assignment: MemberAssignment
  add(partition: TopicIdPartition): void
  remove(partition: TopicIdPartition): void
}

/** A partition and its current members. */
interface PartitionOwners {
  readonly partition: TopicIdPartition
  members: number[]
  /** The peak number of members, since Java's sets never shrink. */
  peakSize: number
}

/**
 * Distributes partitions among members, balancing both partitions per member and members per
 * partition. Ties follow the iteration order of Kafka's hash maps. Members are identified by their
 * index in `shares`.
 */
class PartitionDistributor {
  /** In Kafka's insertion order. */
  readonly #owners = new Map<string, PartitionOwners>()
  readonly #partitionsOf = new Map<number, Map<string, TopicIdPartition>>()
  /** The target number of members per partition. */
  readonly #sharing: number
  /** The target number of partitions per member. Zero for members not in the map. */
  readonly #quotas = new Map<number, number>()
  private readonly shares: readonly MemberShare[]
  private readonly members: readonly number[]
  private readonly topicIds: ReadonlySet<string>
  private readonly partitions: readonly TopicIdPartition[]
  private readonly hashOf: (partition: TopicIdPartition) => number

  /**
   * @param shares the assignments of all members of the group
   * @param members the members that receive these partitions
   * @param topicIds the topics of the partitions
   * @param partitions the partitions to distribute; members may keep others of the same topics
   * @param hashOf the hash code by which Kafka's maps order the partitions
   */
  constructor(
    shares: readonly MemberShare[],
    members: readonly number[],
    topicIds: ReadonlySet<string>,
    partitions: readonly TopicIdPartition[],
    hashOf: (partition: TopicIdPartition) => number,
  ) {
    this.shares = shares
    this.members = members
    this.topicIds = topicIds
    this.partitions = partitions
    this.hashOf = hashOf
    const { length } = partitions
    this.#sharing = length === 0 ? 0 : Math.ceil(members.length / length)
    const average = (this.#sharing * length) / members.length
    for (const [at, member] of members.entries()) {
      this.#quotas.set(member, Math.ceil(average * (at + 1)) - Math.ceil(average * at))
    }
  }

  run(): void {
    this.#indexCurrent()
    this.#revokeOverfilled()
    this.#revokeOvershared()
    for (const partition of this.partitions) this.#ownersOf(partition)
    this.#assignRemaining()
  }

  #indexCurrent(): void {
    for (const [member, { assignment }] of this.shares.entries()) {
      for (const [topicId, partitions] of assignment) {
        if (!this.topicIds.has(topicId)) continue
        for (const partition of partitions) {
          const owners = this.#ownersOf({ topicId, partition })
          owners.peakSize = owners.members.push(member)
          this.#assignedTo(member).set(keyOf({ topicId, partition }), { topicId, partition })
        }
      }
    }
  }

  #revokeOverfilled(): void {
    for (const [member, partitions] of this.#partitionsOf) {
      const surplus = partitions.size - this.#quotaOf(member)
      if (surplus <= 0) continue
      const buckets = bucketsOfGrownMap(partitions.size)
      for (const each of inHashOrder(partitions.values(), this.hashOf, buckets).slice(0, surplus)) {
        const owners = this.#ownersOf(each)
        owners.members = owners.members.filter((other) => other !== member)
        this.#revoke(member, each)
      }
    }
  }

  #revokeOvershared(): void {
    for (const owners of this.#owners.values()) {
      const surplus = owners.members.length - this.#sharing
      if (surplus <= 0) continue
      const buckets = bucketsOfGrownMap(owners.peakSize)
      const members = inHashOrder(owners.members, (member) => member, buckets)
      for (const member of members.slice(0, surplus)) this.#revoke(member, owners.partition)
      owners.members = members.slice(surplus)
    }
  }

  /** Makes one pass over the partitions, cycling through the members below their quota. */
  #assignRemaining(): void {
    const unfilled = this.members.filter(
      (each) => this.#assignedTo(each).size < this.#quotaOf(each),
    )
    let next = 0
    let hasAssigned = false
    for (const { partition, members } of this.#inOrder()) {
      for (let missing = this.#sharing - members.length; missing > 0;) {
        if (unfilled.length === 0) return
        if (next >= unfilled.length) {
          // No remaining member can take this partition.
          if (!hasAssigned) break
          next = 0
          hasAssigned = false
        }
        const member = unfilled[next++]!
        if (members.includes(member)) continue
        this.shares[member]!.add(partition)
        this.#assignedTo(member).set(keyOf(partition), partition)
        missing--
        hasAssigned = true
        if (this.#assignedTo(member).size >= this.#quotaOf(member)) unfilled.splice(--next, 1)
      }
    }
  }

  /** Java's `computeIfAbsent` resizes first, and inserts at the head of the bucket. */
  #inOrder(): PartitionOwners[] {
    const capacity = Math.trunc((this.partitions.length + 1) / 0.75 + 1)
    const buckets = bucketsOfGrownMap(this.#owners.size - 1, bucketsOfCapacity(capacity))
    const newestFirst = [...this.#owners.values()].reverse()
    return inHashOrder(newestFirst, ({ partition }) => this.hashOf(partition), buckets)
  }

  #revoke(member: number, partition: TopicIdPartition): void {
    this.shares[member]!.remove(partition)
    this.#assignedTo(member).delete(keyOf(partition))
  }

  #quotaOf(member: number): number {
    return this.#quotas.get(member) ?? 0
  }

  #assignedTo(member: number): Map<string, TopicIdPartition> {
    return this.#partitionsOf.getOrInsertComputed(member, () => new Map())
  }

  #ownersOf(partition: TopicIdPartition): PartitionOwners {
    const key = keyOf(partition)
    return this.#owners.getOrInsertComputed(key, () => ({ partition, members: [], peakSize: 0 }))
  }
}

function keyOf({ topicId, partition }: TopicIdPartition): string {
  return `${topicId}:${partition}`
}

/** `hashCode` of Kafka's `TopicIdPartition`. */
function topicPartitionHash({ topicId, partition }: TopicIdPartition): number {
  return (Math.imul(31, uuidHashCode(topicId)) + partition) | 0
}
