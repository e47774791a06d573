import {
  bucketsOfCapacity,
  bucketsOfCopiedSet,
  bucketsOfGrownMap,
  bucketsOfMapFor,
  inHashOrder,
} from '../../../protocol/java/hash.ts'
import { compareUuids, uuidHashCode } from '../../../protocol/java/uuid.ts'
import {
  type GroupAssignment,
  type GroupSpec,
  type MemberAssignment,
  type PartitionAssignor,
  PartitionAssignorError,
  type SubscribedTopicDescriber,
} from '../modern/assignor.ts'

/** Spreads partitions evenly while moving as few as possible (Kafka's `UniformAssignor`). */
export const uniformAssignor: PartitionAssignor = {
  name: 'uniform',

  assign(group: GroupSpec, topics: SubscribedTopicDescriber): GroupAssignment {
    if (group.memberIds.length === 0) return new Map()
    return group.subscriptionType === 'homogeneous'
      ? new HomogeneousAssignment(group, topics).build()
      : new HeterogeneousAssignment(group, topics).build()
  },
}

/**
 * Balances a group whose members all have the same subscription (Kafka's
 * `UniformHomogeneousAssignmentBuilder`). Members keep their partitions up to their quota, and the
 * rest go to members below quota. Ties follow the iteration order of Kafka's hash maps.
 */
class HomogeneousAssignment {
  readonly #topicIds: ReadonlySet<string>
  readonly #unassigned: { readonly topicId: string; readonly partition: number }[] = []
  readonly #unfilled: { readonly target: TargetPartitions; readonly capacity: number }[] = []
  readonly #targets = new Map<string, TargetPartitions>()
  readonly #hashes = new Map<string, number>()
  /** Number of remaining members that get one extra partition. */
  #extras = 0
  private readonly group: GroupSpec
  private readonly topics: SubscribedTopicDescriber

  constructor(group: GroupSpec, topics: SubscribedTopicDescriber) {
    this.group = group
    this.topics = topics
    this.#topicIds = group.memberSubscription(group.memberIds[0]!).subscribedTopicIds
  }

  /** @throws PartitionAssignorError if a subscribed topic does not exist */
  build(): GroupAssignment {
    if (this.#topicIds.size === 0) return new Map()
    const partitions = this.#collectUnassigned()
    const members = this.group.memberIds.length
    this.#extras = partitions % members
    this.#keepUpToQuota(Math.trunc(partitions / members))
    this.#assignRemaining()
    const assignment = new Map<string, MemberAssignment>()
    for (const [memberId, target] of this.#targets) assignment.set(memberId, target.assignment)
    return assignment
  }

  /** @returns the total number of partitions */
  #collectUnassigned(): number {
    let total = 0
    const buckets = bucketsOfCopiedSet(this.#topicIds.size)
    for (const topicId of inHashOrder(this.#topicIds, this.#hashOf, buckets)) {
      const partitions = this.topics.numPartitions(topicId)
      if (partitions === -1) {
        throw new PartitionAssignorError(
          `Members are subscribed to topic ${topicId} which doesn't exist in the topic metadata.`,
        )
      }
      for (let partition = 0; partition < partitions; partition++) {
        if (!this.group.isPartitionAssigned(topicId, partition)) {
          this.#unassigned.push({ topicId, partition })
        }
      }
      total += partitions
    }
    return total
  }

  #keepUpToQuota(minQuota: number): void {
    let membersLeft = this.group.memberIds.length
    for (const memberId of this.group.memberIds) {
      const old = this.group.memberAssignment(memberId)
      const target = new TargetPartitions(old)
      this.#targets.set(memberId, target)
      let hasExtra = this.#extras > 0
      let capacity = this.#keep(old, target, minQuota + (hasExtra ? 1 : 0))
      // Leave the extra partition to a member that already has it, while enough members remain.
      if (capacity > 0 && hasExtra && membersLeft > this.#extras) {
        capacity--
        hasExtra = false
      }
      if (capacity > 0) this.#unfilled.push({ target, capacity })
      if (hasExtra) this.#extras--
      membersLeft--
    }
  }

  /** @returns the member's remaining quota */
  #keep(old: MemberAssignment, target: TargetPartitions, quota: number): number {
    let capacity = quota
    for (const topicId of this.#inOrder(old, quota)) {
      if (!this.#topicIds.has(topicId)) {
        target.removeTopic(topicId)
        continue
      }
      const partitions = old.get(topicId)!
      if (partitions.size <= capacity) {
        capacity -= partitions.size
        continue
      }
      const buckets = bucketsOfCopiedSet(partitions.size)
      for (const partition of inHashOrder(partitions, (hash) => hash, buckets)) {
        if (capacity > 0) {
          capacity--
          continue
        }
        target.remove(topicId, partition)
        this.#unassigned.push({ topicId, partition })
      }
    }
    return capacity
  }

  /** Returns a member's topics, in Kafka's order if partitions must be revoked. */
  #inOrder(old: MemberAssignment, quota: number): Iterable<string> {
    let size = 0
    for (const partitions of old.values()) size += partitions.size
    if (size <= quota) return old.keys()
    return inHashOrder(old.keys(), this.#hashOf, bucketsOfGrownMap(old.size))
  }

  #assignRemaining(): void {
    let next = 0
    for (const { target, capacity } of this.#unfilled) {
      for (let count = 0; count < capacity && next < this.#unassigned.length; count++) {
        const { topicId, partition } = this.#unassigned[next++]!
        target.add(topicId, partition)
      }
    }
    if (next < this.#unassigned.length) {
      throw new PartitionAssignorError('Partitions were left unassigned')
    }
  }

  readonly #hashOf = (topicId: string): number =>
    this.#hashes.getOrInsertComputed(topicId, uuidHashCode)
}

/** Maximum number of balancing passes over all topics. */
const MAX_ROUNDS = 16

const UNOWNED = -1

interface SubscribedTopic {
  readonly id: string
  /** Member indices, ascending. */
  readonly subscribers: number[]
  /** The owner's member index, by partition. */
  readonly owners: Int32Array
}

/**
 * Balances a group whose members have different subscriptions (Kafka's
 * `UniformHeterogeneousAssignmentBuilder`). Members keep their partitions, unassigned ones go to
 * the least loaded subscribers, and then each topic's partitions move from its most loaded to its
 * least loaded subscribers.
 */
class HeterogeneousAssignment {
  readonly #topics: ReadonlyMap<string, SubscribedTopic>
  readonly #targets: TargetPartitions[] = []
  /** The partition count of each member. */
  readonly #sizes: Int32Array
  readonly #balancer: MemberBalancer
  private readonly group: GroupSpec

  /** @throws PartitionAssignorError if a subscribed topic does not exist */
  constructor(group: GroupSpec, topics: SubscribedTopicDescriber) {
    this.group = group
    this.#topics = subscribedTopics(group, topics)
    this.#sizes = new Int32Array(group.memberIds.length)
    this.#balancer = new MemberBalancer(this.#sizes)
  }

  build(): GroupAssignment {
    if (this.#topics.size === 0) return new Map()
    this.#keepSubscribed()
    const sorted = [...this.#topics.values()].sort(compareTopics)
    for (const topic of sorted) this.#assignUnowned(topic)
    this.#balance(sorted.filter(({ subscribers }) => subscribers.length >= 2))
    const assignment = new Map<string, MemberAssignment>()
    for (const [index, memberId] of this.group.memberIds.entries()) {
      assignment.set(memberId, this.#targets[index]!.assignment)
    }
    return assignment
  }

  #keepSubscribed(): void {
    for (const [index, memberId] of this.group.memberIds.entries()) {
      const old = this.group.memberAssignment(memberId)
      const { subscribedTopicIds } = this.group.memberSubscription(memberId)
      const target = new TargetPartitions(old)
      this.#targets.push(target)
      for (const [topicId, partitions] of old) {
        if (!subscribedTopicIds.has(topicId)) {
          target.removeTopic(topicId)
          continue
        }
        this.#sizes[index]! += partitions.size
        const { owners } = this.#topics.get(topicId)!
        for (const partition of partitions) owners[partition] = index
      }
    }
  }

  #assignUnowned(topic: SubscribedTopic): void {
    let isInitialized = false
    for (const [partition, owner] of topic.owners.entries()) {
      if (owner !== UNOWNED) continue
      if (!isInitialized) this.#balancer.initialize(topic.subscribers)
      isInitialized = true
      this.#assign(topic, partition, this.#balancer.nextLeastLoaded())
    }
  }

  /** Balances the topics in turn until a full pass moves nothing. */
  #balance(topics: readonly SubscribedTopic[]): void {
    let lastMoved = -1
    for (let round = 0; round < MAX_ROUNDS; round++) {
      for (const [index, topic] of topics.entries()) {
        if (index === lastMoved) return
        const moved = this.#balanceTopic(topic)
        if (moved || lastMoved === -1) lastMoved = index
      }
    }
  }

  /** @returns whether a partition was moved */
  #balanceTopic(topic: SubscribedTopic): boolean {
    const balancer = this.#balancer
    if (balancer.initialize(topic.subscribers) <= 1) return false
    const owned = partitionsByOwner(topic)
    let moved = false
    while (!balancer.isBalanced) {
      let from = balancer.nextMostLoaded()
      while (from !== -1 && !owned.get(from)?.length) {
        balancer.excludeMostLoaded()
        from = balancer.nextMostLoaded()
      }
      if (from === -1) break
      const partition = owned.get(from)!.pop()!
      const to = balancer.nextLeastLoaded()
      if (balancer.isBalanced) break
      this.#assign(topic, partition, to)
      moved = true
    }
    return moved
  }

  #assign(topic: SubscribedTopic, partition: number, to: number): void {
    const from = topic.owners[partition]!
    if (from !== UNOWNED) {
      this.#targets[from]!.remove(topic.id, partition)
      this.#sizes[from]!--
    }
    const expected = Math.ceil(topic.owners.length / topic.subscribers.length)
    this.#targets[to]!.add(topic.id, partition, expected)
    this.#sizes[to]!++
    topic.owners[partition] = to
  }
}

function subscribedTopics(
  group: GroupSpec,
  topics: SubscribedTopicDescriber,
): Map<string, SubscribedTopic> {
  const subscribed = new Map<string, SubscribedTopic>()
  for (const [index, memberId] of group.memberIds.entries()) {
    for (const id of group.memberSubscription(memberId).subscribedTopicIds) {
      const topic = subscribed.get(id)
      if (topic !== undefined) {
        topic.subscribers.push(index)
        continue
      }
      const partitions = topics.numPartitions(id)
      if (partitions === -1) {
        throw new PartitionAssignorError(
          `Members are subscribed to topic ${id} which doesn't exist in the topic metadata.`,
        )
      }
      const owners = new Int32Array(partitions).fill(UNOWNED)
      subscribed.set(id, { id, subscribers: [index], owners })
    }
  }
  return subscribed
}

/** Sorts topics with more partitions per subscriber first, as they need the most capacity. */
function compareTopics(a: SubscribedTopic, b: SubscribedTopic): number {
  return (
    b.owners.length / b.subscribers.length - a.owners.length / a.subscribers.length ||
    a.subscribers.length - b.subscribers.length ||
    compareUuids(a.id, b.id)
  )
}

/** Groups a topic's partitions, ascending, by their owner's member index. */
function partitionsByOwner({ owners }: SubscribedTopic): Map<number, number[]> {
  const owned = new Map<number, number[]>()
  for (const [partition, owner] of owners.entries()) {
    owned.getOrInsert(owner, []).push(partition)
  }
  return owned
}

/**
 * Yields the least and most loaded members, assuming that each one yielded then gains or loses one
 * partition (Kafka's `MemberAssignmentBalancer`).
 *
 * Members are sorted by partition count. Two ranges of equally loaded members grow towards each
 * other. The left one rises a level when all its members have gained a partition, and the right one
 * drops a level when all its members have lost one.
 */
class MemberBalancer {
  #sorted: number[] = []
  #leastEnd = 0
  #leastLevel = 0
  #nextLeast = 0
  #mostStart = 0
  /** Members from this index on have no partition to give up. */
  #mostEnd = 0
  #mostLevel = 0
  #nextMost = 0
  private readonly sizes: Int32Array

  /** @param sizes the partition count of each member, by member index */
  constructor(sizes: Int32Array) {
    this.sizes = sizes
  }

  /**
   * Restarts with another set of members.
   *
   * @param members member indices, at least one
   * @returns the difference between the largest and smallest partition count
   */
  initialize(members: readonly number[]): number {
    const { sizes } = this
    this.#sorted = [...members].sort((a, b) => sizes[a]! - sizes[b]! || a - b)
    const count = this.#sorted.length
    const least = this.#sizeAt(0)
    const most = this.#sizeAt(count - 1)
    this.#leastEnd = 0
    this.#leastLevel = least - 1
    this.#nextLeast = 0
    this.#mostStart = count
    this.#mostEnd = count
    this.#mostLevel = most + 1
    this.#nextMost = count - 1
    return most - least
  }

  nextLeastLoaded(): number {
    if (this.#nextLeast >= this.#leastEnd) {
      this.#leastLevel++
      while (
        this.#leastEnd < this.#sorted.length &&
        this.#sizeAt(this.#leastEnd) === this.#leastLevel
      ) {
        this.#leastEnd++
      }
      this.#nextLeast = 0
    }
    return this.#sorted[this.#nextLeast++]!
  }

  /** Returns -1 if no member has a partition to give up. */
  nextMostLoaded(): number {
    if (this.#nextMost < this.#mostStart) {
      // If the whole range was excluded, continue at the level of the next member to the left.
      if (this.#mostEnd <= this.#mostStart && this.#mostStart > 0) {
        this.#mostLevel = this.#sizeAt(this.#mostStart - 1)
      } else {
        this.#mostLevel--
      }
      while (this.#mostStart > 0 && this.#sizeAt(this.#mostStart - 1) === this.#mostLevel) {
        this.#mostStart--
      }
      this.#nextMost = this.#mostEnd - 1
    }
    return this.#nextMost < 0 ? -1 : this.#sorted[this.#nextMost--]!
  }

  /** Excludes the member last returned by `nextMostLoaded`, which has nothing to give up. */
  excludeMostLoaded(): void {
    const at = this.#nextMost + 1
    const excluded = this.#sorted[at]!
    this.#mostEnd--
    this.#sorted[at] = this.#sorted[this.#mostEnd]!
    this.#sorted[this.#mostEnd] = excluded
  }

  get isBalanced(): boolean {
    return this.#mostLevel - this.#leastLevel <= 1
  }

  #sizeAt(index: number): number {
    return this.sizes[this.#sorted[index]!]!
  }
}

/** The partitions of one topic, with the bucket count of the equivalent Java set. */
interface JavaSet {
  readonly partitions: Set<number>
  buckets: number
}

/** A member's target partitions, copied on first write. */
class TargetPartitions {
  #changed: Map<string, JavaSet> | undefined
  /** The bucket count of the equivalent Java map by topic. */
  #buckets = 0
  /** The topic ids. Those in the same bucket are in bucket order. */
  #topicIds: string[] = []
  private readonly old: MemberAssignment

  constructor(old: MemberAssignment) {
    this.old = old
  }

  /** @param expected the initial capacity of Kafka's set for this topic, if it specifies one */
  add(topicId: string, partition: number, expected?: number): void {
    const topics = this.#copied()
    let set = topics.get(topicId)
    if (set === undefined) {
      const buckets = expected === undefined ? bucketsOfGrownMap(0) : bucketsOfMapFor(expected)
      set = { partitions: new Set(), buckets }
      // Java's `computeIfAbsent` resizes first, and inserts at the head of the bucket.
      this.#buckets = bucketsOfGrownMap(topics.size, this.#buckets)
      this.#topicIds.unshift(topicId)
      topics.set(topicId, set)
    }
    set.partitions.add(partition)
    set.buckets = bucketsOfGrownMap(set.partitions.size, set.buckets)
  }

  remove(topicId: string, partition: number): void {
    const topics = this.#copied()
    const partitions = topics.get(topicId)?.partitions
    if (partitions === undefined) return
    partitions.delete(partition)
    if (partitions.size === 0) this.removeTopic(topicId)
  }

  removeTopic(topicId: string): void {
    if (!this.#copied().delete(topicId)) return
    this.#topicIds = this.#topicIds.filter((each) => each !== topicId)
  }

  /** The assignment in Kafka's order, or the original object if nothing changed. */
  get assignment(): MemberAssignment {
    const topics = this.#changed
    if (topics === undefined) return this.old
    const assignment = new Map<string, ReadonlySet<number>>()
    for (const topicId of inHashOrder(this.#topicIds, uuidHashCode, this.#buckets)) {
      const { partitions, buckets } = topics.get(topicId)!
      assignment.set(topicId, new Set(inHashOrder(partitions, (hash) => hash, buckets)))
    }
    return assignment
  }

  #copied(): Map<string, JavaSet> {
    if (this.#changed !== undefined) return this.#changed
    const copy = new Map<string, JavaSet>()
    for (const [topicId, partitions] of this.old) {
      const buckets = bucketsOfCopiedSet(partitions.size)
      copy.set(topicId, { partitions: new Set(partitions), buckets })
    }
    this.#changed = copy
    this.#topicIds = [...copy.keys()]
    this.#buckets = bucketsOfGrownMap(copy.size, bucketsOfCapacity(copy.size))
    return copy
  }
}
